//! The format's objects: a struct here is declared with its keys, and is read and printed by them.

mod fault;
mod pause;
mod service;
mod step;

pub(super) use service::pair;

use serde_json::{Map, Value};

use crate::protocol::{LeaseChoices, Ttl};
use crate::resource::{Check, Checks};
use crate::scenario::error::Place;
use crate::scenario::read::{self, Object};
use crate::scenario::{Errors, Word};
use crate::setting::{self, Kind, Setting, Typed as _};
use crate::time::{Duration, Instant, Offset};

/// A type that stands in a scenario.
pub(super) trait Format: Sized {
    /// Reads it, or tells what is wrong.
    fn read(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<Self>;

    /// Its JSON.
    fn print(&self) -> Value;
}

/// Declares structs with their keys. A key that is `need`ed must be there; one that `may` be there is
/// an `Option`; an omitted `own` one is its type's default, and a default is not printed. A field
/// that is called otherwise than its key has the key behind it.
macro_rules! objects {
    ($($(#[$meta:meta])* pub struct $name:ident {
        $($(#[$about:meta])* $mode:ident $field:ident $($key:literal)?: $type:ty,)*
    })*) => {$(
        $(#[$meta])*
        #[derive(Clone, Debug, Default, PartialEq, Eq)]
        pub struct $name {
            $($(#[$about])* pub $field: $crate::scenario::format::key!(type $mode $type),)*
        }

        impl $name {
            /// Its keys, in the order of printing.
            pub const KEYS: &'static [&'static str] =
                &[$($crate::scenario::format::key!(name $field $($key)?)),*];

            /// Reads the keys of an object that may have others, too.
            pub(super) fn read_keys(
                object: &$crate::scenario::read::Object<'_>,
                errors: &mut $crate::scenario::Errors,
            ) -> Self {
                $(let $field = $crate::scenario::format::key!(
                    read $mode object errors ($crate::scenario::format::key!(name $field $($key)?))
                );)*
                Self { $($field),* }
            }

            /// Puts its keys into an object.
            pub(super) fn print_keys(&self, object: &mut serde_json::Map<String, serde_json::Value>) {
                $(if let Some(value) =
                    $crate::scenario::format::key!(print $mode (&self.$field))
                {
                    let key = $crate::scenario::format::key!(name $field $($key)?);
                    object.insert(key.to_owned(), value);
                })*
            }
        }

        impl $crate::scenario::format::Format for $name {
            fn read(
                value: &serde_json::Value,
                place: &$crate::scenario::error::Place<'_>,
                errors: &mut $crate::scenario::Errors,
            ) -> Option<Self> {
                let object =
                    $crate::scenario::read::Object::open(value, place, Self::KEYS, errors)?;
                Some(Self::read_keys(&object, errors))
            }

            fn print(&self) -> serde_json::Value {
                let mut object = serde_json::Map::new();
                self.print_keys(&mut object);
                object.into()
            }
        }
    )*};
}

/// The parts of [`objects`] that differ from key to key.
macro_rules! key {
    (type may $type:ty) => { Option<$type> };
    (type $mode:ident $type:ty) => { $type };
    (name $field:ident) => { stringify!($field) };
    (name $field:ident $key:literal) => { $key };
    (read need $object:ident $errors:ident ($key:expr)) => {
        $object.need($key, $errors, $crate::scenario::format::Format::read).unwrap_or_default()
    };
    (read may $object:ident $errors:ident ($key:expr)) => {
        $object.get($key, $errors, $crate::scenario::format::Format::read)
    };
    (read own $object:ident $errors:ident ($key:expr)) => {
        $object.get($key, $errors, $crate::scenario::format::Format::read).unwrap_or_default()
    };
    (print need ($field:expr)) => { Some($crate::scenario::format::Format::print($field)) };
    (print may ($field:expr)) => { $field.as_ref().map($crate::scenario::format::Format::print) };
    (print own ($field:expr)) => { $crate::scenario::format::unless_default($field) };
}
pub(super) use {key, objects};

/// The JSON of a value, unless it is what an omitted key means.
pub(super) fn unless_default<T: Format + Default + PartialEq>(value: &T) -> Option<Value> {
    (*value != T::default()).then(|| value.print())
}

/// Types that are read by one function and printed by one expression.
macro_rules! plain {
    ($($type:ty: $read:expr, |$value:ident| $print:expr;)*) => {$(
        impl Format for $type {
            fn read(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<Self> {
                $read(value, place, errors)
            }

            fn print(&self) -> Value {
                let $value = self;
                $print.into()
            }
        }
    )*};
}

plain! {
    String: read::text, |text| text.as_str();
    bool: read::flag, |flag| *flag;
    u32: read::whole, |number| *number;
    u64: read::whole, |number| *number;
    i32: read::signed, |number| *number;
    Duration: read::duration, |length| length.to_string();
    Instant: read::instant, |at| at.to_string();
    Offset: read::offset, |offset| offset.to_string();
    [String; 2]: pair, |pair| pair.to_vec();
}

impl<T: Word> Format for T {
    fn read(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<Self> {
        read::word(value, place, errors)
    }

    fn print(&self) -> Value {
        self.format_word().into()
    }
}

impl<T: Format + Clone + Default> Format for Vec<T> {
    fn read(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<Self> {
        Some(read::list(value, place, errors, T::read, T::default()))
    }

    fn print(&self) -> Value {
        self.iter().map(T::print).collect()
    }
}

/// One word, or a list of several.
impl Format for Checks {
    fn read(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<Self> {
        let Value::Array(items) = value else {
            return read::word::<Check>(value, place, errors).map(Self::from);
        };
        let word = |(i, item)| read::word(item, &place.item(i), errors);
        // All of them are read, so that all errors are told.
        let checks: Vec<Option<Check>> = items.iter().enumerate().map(word).collect();
        checks.into_iter().collect::<Option<Vec<Check>>>().map(Self::from)
    }

    fn print(&self) -> Value {
        match self.only() {
            Some(check) => check.print(),
            None => self.as_slice().iter().map(Check::print).collect(),
        }
    }
}

impl Format for Ttl {
    fn read(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<Self> {
        read::setting(Kind::OR_NEVER, value, place, errors).and_then(Self::from_value)
    }

    fn print(&self) -> Value {
        self.to_value().to_string().into()
    }
}

impl Format for LeaseChoices {
    fn read(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<Self> {
        let object = Object::open(value, place, Self::KEYS, errors)?;
        let mut lease = Self::default();
        for Setting { key, kind, .. } in Self::SETTINGS {
            let chosen = object.value(key);
            let value = chosen.and_then(|it| read::setting(*kind, it, &place.key(key), errors));
            value.into_iter().for_each(|value| lease.set(key, value));
        }
        Some(lease)
    }

    fn print(&self) -> Value {
        let chosen = |it: &Setting| Some((it.key.to_owned(), self.get(it.key)?.print()));
        Value::Object(Self::SETTINGS.iter().filter_map(chosen).collect())
    }
}

impl setting::Value {
    /// The value as JSON.
    pub(super) fn print(self) -> Value {
        match self {
            Self::Number(number) => number.into(),
            text => text.to_string().into(),
        }
    }
}

/// An object that is printed key by key.
#[derive(Default)]
struct Printed(Map<String, Value>);

impl Printed {
    fn json(&mut self, key: &str, value: Value) {
        self.0.insert(key.to_owned(), value);
    }

    fn put(&mut self, key: &str, value: &impl Format) {
        self.json(key, value.print());
    }

    fn some(&mut self, key: &str, value: &Option<impl Format>) {
        value.iter().for_each(|value| self.put(key, value));
    }

    fn done(self) -> Value {
        Value::Object(self.0)
    }
}

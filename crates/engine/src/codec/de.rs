//! The strict deserializer. All scenario types share it, so each derived `Deserialize`
//! implementation is monomorphized only once.
//!
//! It differs from `serde_json` in three ways:
//!
//! - An error collects the path to the wrong value as it propagates.
//! - A struct receives its declared fields first, in declaration order, so that one key can decide
//!   how later keys are parsed.
//! - A field named [`FLATTEN`] is read from the enclosing object itself. It sees the keys that its
//!   *siblings*, the other fields of the enclosing struct, do not declare.

use std::{fmt, iter, slice};

use serde::de::value::{MapAccessDeserializer, StrDeserializer};
use serde::de::{self, DeserializeOwned, DeserializeSeed, Error as _, Visitor};
use serde_json::Value;

use super::{FLATTEN, describe_value, quoted_list, unknown};

/// The names of a struct's fields or of an enum's variants.
type Keys = &'static [&'static str];
type Result<T> = std::result::Result<T, Error>;
/// Boxing the error keeps the derived deserializers small, and the page downloads all of them.
type Error = Box<ShapeError>;

/// Deserializes a value of the scenario format, stopping at the first error.
pub(crate) fn from_value<T: DeserializeOwned>(value: &Value) -> Result<T> {
    T::deserialize(Deserializer::new(value))
}

/// One component of the path to a value.
#[derive(Debug)]
pub(crate) enum Segment {
    Key(String),
    Index(usize),
}

/// A value of the wrong shape.
#[derive(Debug, thiserror::Error)]
#[error("{message}")]
pub(crate) struct ShapeError {
    /// The path from the deserialized value to the wrong one. It grows as the error propagates.
    pub(crate) path: Vec<Segment>,
    pub(crate) message: String,
    /// The allowed keys, if the error is an unknown key.
    allowed: Option<Keys>,
}

impl ShapeError {
    pub(crate) const fn is_unknown_key(&self) -> bool {
        self.allowed.is_some()
    }

    fn prepend_key(mut self: Box<Self>, key: &str) -> Box<Self> {
        self.path.insert(0, Segment::Key(key.to_owned()));
        self
    }

    /// Adds the enclosing object's keys to the suggestions for an unknown key in a flattened field.
    fn with_siblings(mut self: Box<Self>, siblings: Keys) -> Box<Self> {
        if let ([Segment::Key(key)], Some(allowed)) = (&self.path[..], self.allowed) {
            let mut keys = [allowed, siblings].concat();
            keys.retain(|key| *key != FLATTEN);
            self.message = unknown(key, "key", &keys);
        }
        self
    }
}

impl de::Error for Error {
    fn custom<T: fmt::Display>(message: T) -> Self {
        Self::new(ShapeError { path: Vec::new(), message: message.to_string(), allowed: None })
    }

    fn unknown_field(key: &str, allowed: Keys) -> Self {
        let mut error = Self::custom(unknown(key, "key", allowed));
        error.allowed = Some(allowed);
        error.prepend_key(key)
    }

    fn missing_field(key: &'static str) -> Self {
        Self::custom("is missing").prepend_key(key)
    }
}

#[derive(Clone, Copy)]
struct Deserializer<'a> {
    value: &'a Value,
    /// Whether the value is a struct field, whose outermost `Option` means "omitted", not `null`.
    is_field: bool,
    /// For a flattened field, the keys of the enclosing struct.
    siblings: Keys,
    /// Whether the value is the content of an enum variant. serde reads a struct variant as a map,
    /// so this flag is needed to treat the map's entries as struct fields.
    is_variant: bool,
}

impl<'a> Deserializer<'a> {
    const fn new(value: &'a Value) -> Self {
        Self { value, is_field: false, siblings: &[], is_variant: false }
    }

    fn expected(self, description: &str) -> Error {
        Error::custom(format!("must be {description} (found {})", describe_value(self.value)))
    }

    /// Returns the entries named in `fields`, in that order, followed by the remaining entries.
    /// If there is a flattened field, the remaining entries go to that field instead.
    fn entries(self, fields: Keys) -> Result<Entries<'a>> {
        let object = self.value.as_object().ok_or_else(|| self.expected("an object"))?;

        let mut entries = Vec::new();
        for &key in fields {
            if key == FLATTEN {
                entries.push(Entry { key, value: Self { siblings: fields, ..self } });
            } else if let Some(value) = object.get(key) {
                entries.push(Entry { key, value: Self { is_field: true, ..Self::new(value) } });
            }
        }

        if !fields.contains(&FLATTEN) {
            for (key, value) in object {
                let key = key.as_str();
                let is_declared = fields.contains(&key) || self.siblings.contains(&key);
                // A file that spells out the marker as a key must get an "unknown key" error.
                if !is_declared || key == FLATTEN {
                    let value = Self { is_field: self.is_variant, ..Self::new(value) };
                    entries.push(Entry { key, value });
                }
            }
        }
        Ok(Entries::new(self.value, entries))
    }

    /// Returns the one entry that selects a variant.
    fn variant(self, name: &str, variants: Keys) -> Result<Entries<'a>> {
        // This enum has no tag in the file. The type of the value selects the variant.
        if name == "ShortOrLong" {
            let is_long = self.value.is_array() || self.value.is_object();
            let key = if is_long { "Long" } else { "Short" };
            return Ok(Entries::new(self.value, vec![Entry { key, value: self }]));
        }

        // Any other variant is an object with exactly one key, as in `{ "work": "1s" }`.
        let mut object = self.entries(&[])?;
        let keys: Vec<&str> = object.entries.iter().map(|entry| entry.key).collect();
        if let Some(key) = keys.iter().find(|key| !variants.contains(key)) {
            return Err(Error::unknown_field(key, variants));
        }
        match keys.len() {
            0 => Err(Error::custom(format!("must have {}", quoted_list(variants, "or")))),
            1 => {
                object.entries[0].value.is_variant = true;
                Ok(object)
            }
            _ => Err(Error::custom(format!("must have only one of {}", quoted_list(&keys, "and")))),
        }
    }
}

impl<'de> de::Deserializer<'de> for Deserializer<'de> {
    type Error = Error;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        self.value.deserialize_any(visitor).map_err(Error::custom)
    }

    fn deserialize_bool<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        visitor.visit_bool(self.value.as_bool().ok_or_else(|| self.expected("true or false"))?)
    }

    fn deserialize_u64<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        // serde_json parses an integer that is too large as a float.
        let error = || match self.value.as_f64() {
            Some(number) if number >= u64::MAX as f64 => {
                self.expected(&format!("a whole number, at most {}", u64::MAX))
            }
            _ => self.expected("a whole number, 0 or more"),
        };
        visitor.visit_u64(self.value.as_u64().ok_or_else(error)?)
    }

    fn deserialize_string<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        visitor.visit_str(self.value.as_str().ok_or_else(|| self.expected("a string"))?)
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        if self.value.is_null() && !self.is_field {
            visitor.visit_none()
        } else {
            visitor.visit_some(Self::new(self.value))
        }
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        let items = self.value.as_array().ok_or_else(|| self.expected("a list"))?;
        visitor.visit_seq(Items(items.iter().enumerate()))
    }

    fn deserialize_tuple<V: Visitor<'de>>(self, len: usize, visitor: V) -> Result<V::Value> {
        match self.value.as_array().map(Vec::len) {
            Some(n) if n != len => Err(Error::custom(format!("must have {len} items (found {n})"))),
            _ => self.deserialize_seq(visitor),
        }
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value> {
        visitor.visit_map(self.entries(&[])?)
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &str,
        fields: Keys,
        visitor: V,
    ) -> Result<V::Value> {
        visitor.visit_map(self.entries(fields)?)
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        name: &str,
        variants: Keys,
        visitor: V,
    ) -> Result<V::Value> {
        visitor.visit_enum(MapAccessDeserializer::new(self.variant(name, variants)?))
    }

    serde::forward_to_deserialize_any! {
        i8 i16 i32 i64 u8 u16 u32 f32 f64 char str bytes byte_buf unit unit_struct newtype_struct
        tuple_struct identifier ignored_any
    }
}

/// The remaining items of a list, with their indexes.
struct Items<'a>(iter::Enumerate<slice::Iter<'a, Value>>);

impl<'de> de::SeqAccess<'de> for Items<'de> {
    type Error = Error;

    fn next_element_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<Option<S::Value>> {
        let Some((index, item)) = self.0.next() else { return Ok(None) };
        seed.deserialize(Deserializer::new(item)).map(Some).map_err(|mut error| {
            error.path.insert(0, Segment::Index(index));
            error
        })
    }
}

/// A key of an object, and the deserializer of its value.
#[derive(Clone, Copy)]
struct Entry<'a> {
    key: &'a str,
    value: Deserializer<'a>,
}

/// The entries of an object, in the order in which the visitor receives them.
struct Entries<'a> {
    /// The object itself.
    parent: &'a Value,
    entries: Vec<Entry<'a>>,
    /// The number of entries whose value has been requested.
    consumed: usize,
}

// `next_value_seed` is instantiated for every field of the format. Doing its work in these
// non-generic methods keeps the WebAssembly module small.
impl<'a> Entries<'a> {
    const fn new(parent: &'a Value, entries: Vec<Entry<'a>>) -> Self {
        Self { parent, entries, consumed: 0 }
    }

    /// Consumes an entry and returns its value.
    fn advance(&mut self) -> Deserializer<'a> {
        let value = self.entries[self.consumed].value;
        self.consumed += 1;
        value
    }

    /// Adds the context of this object to an error in the value that was consumed last.
    fn locate_in_value(&self, error: Error) -> Error {
        let Entry { key, value: inner } = self.entries[self.consumed - 1];
        // Flattened fields and the variants of `ShortOrLong` have no key in the file.
        if std::ptr::eq(inner.value, self.parent) {
            error.with_siblings(inner.siblings)
        } else {
            error.prepend_key(key)
        }
    }
}

impl<'de> de::MapAccess<'de> for Entries<'de> {
    type Error = Error;

    fn next_key_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<Option<S::Value>> {
        let Some(Entry { key, .. }) = self.entries.get(self.consumed) else { return Ok(None) };
        // An "unknown key" error already has the key in its path.
        let locate =
            |error: Error| if error.path.is_empty() { error.prepend_key(key) } else { error };
        seed.deserialize(StrDeserializer::new(key)).map(Some).map_err(locate)
    }

    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<S::Value> {
        seed.deserialize(self.advance()).map_err(|error| self.locate_in_value(error))
    }
}

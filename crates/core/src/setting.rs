//! Settings as data: their names in the scenario format, what may stand there, and what they mean.
//!
//! One table of settings serves the reader, the printer, the rules, the form on the page, the JSON
//! Schema and the documentation.

use std::fmt;

use crate::time::Duration;

/// One setting of the scenario format.
#[derive(Clone, Copy, Debug)]
pub struct Setting {
    /// Its key.
    pub key: &'static str,
    /// What may stand there.
    pub kind: Kind,
    /// What it means, in a sentence.
    pub about: &'static str,
}

/// What a setting may be.
#[derive(Clone, Copy, Debug)]
pub enum Kind {
    /// A length of time; zero only with `zero`, and the word "never" only with `never`.
    Duration {
        /// Whether zero is allowed.
        zero: bool,
        /// Whether "never" is allowed.
        never: bool,
    },
    /// A whole number up to this one.
    Number(u64),
    /// One of a few words, in the order of the menu.
    Word(fn() -> Vec<&'static str>),
}

/// What a setting is set to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Value {
    /// A length of time.
    Duration(Duration),
    /// The word "never".
    Never,
    /// A whole number.
    Number(u64),
    /// One of the setting's words.
    Word(&'static str),
}

/// As the format writes it.
impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Duration(length) => length.fmt(f),
            Self::Never => f.write_str("never"),
            Self::Number(number) => number.fmt(f),
            Self::Word(word) => f.write_str(word),
        }
    }
}

impl Kind {
    /// A length of time that is longer than zero.
    pub const POSITIVE: Self = Self::Duration { zero: false, never: false };
    /// A length of time, zero included.
    pub const LENGTH: Self = Self::Duration { zero: true, never: false };
    /// A length of time that is longer than zero, or "never".
    pub const OR_NEVER: Self = Self::Duration { zero: false, never: true };
}

/// A type whose values the format writes as words.
pub trait Word: Copy + PartialEq + 'static {
    /// Every value, in the order of the menus.
    const VALUES: &'static [Self];

    /// The word for it.
    fn format_word(self) -> &'static str;

    /// The value of a word.
    fn from_format_word(word: &str) -> Option<Self> {
        Self::VALUES.iter().copied().find(|value| value.format_word() == word)
    }

    /// Every word, in the order of the menus.
    fn words() -> Vec<&'static str> {
        Self::VALUES.iter().map(|value| value.format_word()).collect()
    }
}

/// Declares enums whose values the format writes as words, each word beside its value.
#[macro_export]
macro_rules! word_enums {
    ($($(#[$meta:meta])* pub enum $name:ident {
        $($(#[$about:meta])* $value:ident = $word:literal,)*
    })*) => {$(
        $(#[$meta])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum $name {
            $($(#[$about])* $value,)*
        }

        impl $name {
            /// All of them, in the order of the format.
            pub const ALL: [Self; [$($word),*].len()] = [$(Self::$value),*];

            /// The format's word for it.
            pub const fn word(self) -> &'static str {
                match self {
                    $(Self::$value => $word,)*
                }
            }
        }

        impl $crate::setting::Word for $name {
            const VALUES: &'static [Self] = &Self::ALL;

            fn format_word(self) -> &'static str {
                self.word()
            }
        }
    )*};
}
pub use word_enums;

/// A type that a setting can have.
pub trait Typed: Sized {
    /// The setting's value for it.
    fn to_value(self) -> Value;

    /// What the setting's value means; none if it is of another type.
    fn from_value(value: Value) -> Option<Self>;
}

impl<T: Word> Typed for T {
    fn to_value(self) -> Value {
        Value::Word(self.format_word())
    }

    fn from_value(value: Value) -> Option<Self> {
        match value {
            Value::Word(word) => Self::from_format_word(word),
            _ => None,
        }
    }
}

impl Typed for Duration {
    fn to_value(self) -> Value {
        Value::Duration(self)
    }

    fn from_value(value: Value) -> Option<Self> {
        match value {
            Value::Duration(length) => Some(length),
            _ => None,
        }
    }
}

/// None is "never".
impl Typed for Option<Duration> {
    fn to_value(self) -> Value {
        self.map_or(Value::Never, Value::Duration)
    }

    fn from_value(value: Value) -> Option<Self> {
        match value {
            Value::Duration(length) => Some(Some(length)),
            Value::Never => Some(None),
            _ => None,
        }
    }
}

impl Typed for u16 {
    fn to_value(self) -> Value {
        Value::Number(self.into())
    }

    fn from_value(value: Value) -> Option<Self> {
        match value {
            Value::Number(number) => Self::try_from(number).ok(),
            _ => None,
        }
    }
}

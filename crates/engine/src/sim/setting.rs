//! Metadata for settings: their keys, allowed values and descriptions.
//!
//! One table drives parsing, serialization, validation, the form on the page, the JSON Schema and
//! the documentation.

use std::fmt;

use crate::sim::time::Duration;

/// One setting of the scenario format.
#[derive(Clone, Copy, Debug)]
pub struct Setting {
    /// The key in a scenario file.
    pub key: &'static str,
    /// The allowed values.
    pub kind: SettingKind,
    /// The help text, in Markdown.
    pub description: &'static str,
}

/// The type and allowed values of a setting.
#[derive(Clone, Copy, Debug)]
pub enum SettingKind {
    /// A duration.
    Duration {
        /// Whether zero is allowed.
        allow_zero: bool,
        /// Whether "never" is allowed.
        allow_never: bool,
    },
    /// An integer from 0 to the given maximum.
    Number(u64),
    /// One of the keywords that the function returns, in menu order.
    Keyword(fn() -> Vec<&'static str>),
}

/// The value of a setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum SettingValue {
    /// A duration.
    Duration(Duration),
    /// The keyword "never".
    Never,
    /// A non-negative integer.
    Number(u64),
    /// One of the setting's keywords.
    Keyword(&'static str),
}

/// Formats the value as in scenario files.
impl fmt::Display for SettingValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Duration(duration) => duration.fmt(f),
            Self::Never => f.write_str("never"),
            Self::Number(number) => number.fmt(f),
            Self::Keyword(keyword) => f.write_str(keyword),
        }
    }
}

impl SettingKind {
    /// A duration greater than zero.
    pub(crate) const POSITIVE: Self = Self::Duration { allow_zero: false, allow_never: false };
    /// A duration that may be zero.
    pub(crate) const NON_NEGATIVE: Self = Self::Duration { allow_zero: true, allow_never: false };
    /// A duration greater than zero, or "never".
    pub const POSITIVE_OR_NEVER: Self = Self::Duration { allow_zero: false, allow_never: true };
}

/// A type whose values are serialized as keywords.
pub trait Keyword: Copy + PartialEq + 'static {
    /// All values, in menu order.
    const VALUES: &'static [Self];

    /// Returns the keyword for this value.
    fn as_keyword(self) -> &'static str;

    /// Parses a keyword, or returns `None` if it is unknown.
    fn from_keyword(keyword: &str) -> Option<Self> {
        Self::VALUES.iter().copied().find(|value| value.as_keyword() == keyword)
    }

    /// Returns all keywords, in menu order.
    fn keywords() -> Vec<&'static str> {
        Self::VALUES.iter().map(|value| value.as_keyword()).collect()
    }
}

/// Declares enums that implement [`Keyword`]. Each variant is written as `Name = "keyword"`.
#[macro_export]
macro_rules! keyword_enums {
    ($($(#[$meta:meta])* pub enum $name:ident {
        $($(#[$doc:meta])* $value:ident = $keyword:literal,)*
    })*) => {$(
        $(#[$meta])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum $name {
            $($(#[$doc])* $value,)*
        }

        impl $name {
            /// All variants, in declaration order.
            pub const ALL: [Self; [$($keyword),*].len()] = [$(Self::$value),*];

            /// Returns the keyword used in scenario files.
            pub const fn keyword(self) -> &'static str {
                match self {
                    $(Self::$value => $keyword,)*
                }
            }
        }

        impl $crate::sim::setting::Keyword for $name {
            const VALUES: &'static [Self] = &Self::ALL;

            fn as_keyword(self) -> &'static str {
                self.keyword()
            }
        }
    )*};
}
pub use keyword_enums;

/// A Rust type that converts to and from a setting's [`SettingValue`].
pub trait SettingType: Sized {
    /// Converts `self` to a value.
    fn to_value(self) -> SettingValue;

    /// Converts from a value, or returns `None` if it does not fit this type.
    fn from_value(value: SettingValue) -> Option<Self>;
}

impl<T: Keyword> SettingType for T {
    fn to_value(self) -> SettingValue {
        SettingValue::Keyword(self.as_keyword())
    }

    fn from_value(value: SettingValue) -> Option<Self> {
        match value {
            SettingValue::Keyword(keyword) => Self::from_keyword(keyword),
            _ => None,
        }
    }
}

impl SettingType for Duration {
    fn to_value(self) -> SettingValue {
        SettingValue::Duration(self)
    }

    fn from_value(value: SettingValue) -> Option<Self> {
        match value {
            SettingValue::Duration(duration) => Some(duration),
            _ => None,
        }
    }
}

/// `None` represents "never".
impl SettingType for Option<Duration> {
    fn to_value(self) -> SettingValue {
        self.map_or(SettingValue::Never, SettingValue::Duration)
    }

    fn from_value(value: SettingValue) -> Option<Self> {
        match value {
            SettingValue::Duration(duration) => Some(Some(duration)),
            SettingValue::Never => Some(None),
            _ => None,
        }
    }
}

impl SettingType for u16 {
    fn to_value(self) -> SettingValue {
        SettingValue::Number(self.into())
    }

    fn from_value(value: SettingValue) -> Option<Self> {
        match value {
            SettingValue::Number(number) => Self::try_from(number).ok(),
            _ => None,
        }
    }
}

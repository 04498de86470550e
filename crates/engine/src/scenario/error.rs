//! Errors in scenario files, and the paths that locate them.

use std::fmt;

use crate::codec::quoted_in_full;
use std::ops::Range;

use serde::{Deserialize, Serialize};

/// The number of errors after which [`Errors::add`] drops further ones. It bounds the work on a
/// hostile file.
const MAX_ERRORS: usize = 100;

/// An error such as `clients[1].pauses[0].for: must be longer than 0s (found "0s")`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Error {
    /// The kind of problem. Match on this rather than on the message, whose wording may change.
    pub kind: ErrorKind,
    /// The path of the value, such as `clients[1].name`. It is empty if the error concerns the
    /// whole file. For a syntax error, it holds the line and column instead.
    pub path: String,
    /// A description of the problem, including the actual and the allowed values.
    pub message: String,
    /// The byte range in the source text, if the scenario was parsed from text.
    pub range: Option<Range<usize>>,
}

/// The kind of an [`Error`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum ErrorKind {
    /// The text is not valid JSON.
    Syntax,
    /// An object has a key that the format does not define there.
    UnknownKey,
    /// A value is missing or cannot be parsed as its key's type.
    Malformed,
    /// A well-formed value breaks a rule, such as a name that is used twice.
    Invalid,
}

/// All errors in a file, displayed one per line.
#[derive(Clone, Debug, Default, PartialEq, Eq, thiserror::Error)]
pub struct Errors(pub Vec<Error>);

impl Errors {
    /// Creates a list with one [`ErrorKind::Invalid`] error.
    pub fn single(path: impl fmt::Display, message: impl Into<String>) -> Self {
        let mut errors = Self::default();
        errors.add(path, message);
        errors
    }

    /// Adds an [`ErrorKind::Invalid`] error, unless the list is full.
    pub(crate) fn add(&mut self, path: impl fmt::Display, message: impl Into<String>) {
        if !self.is_full() {
            self.0.push(Error::new(ErrorKind::Invalid, path, message));
        }
    }

    /// Returns whether any of the errors is of the given kind.
    pub fn has_kind(&self, kind: ErrorKind) -> bool {
        self.0.iter().any(|error| error.kind == kind)
    }

    /// Returns `Ok(value)` if there are no errors, and `Err(self)` otherwise.
    pub(crate) fn into_result<T>(self, value: T) -> Result<T, Self> {
        if self.0.is_empty() { Ok(value) } else { Err(self) }
    }

    /// Returns whether [`Self::add`] drops further errors.
    pub(crate) const fn is_full(&self) -> bool {
        self.0.len() >= MAX_ERRORS
    }

    /// Returns the value of `result`, or appends its errors to `self` and returns `None`.
    ///
    /// Unlike [`Self::add`], this keeps errors even if the list is full. They have already been
    /// computed, so dropping them would save no work.
    pub(crate) fn ok_or_append<T>(&mut self, result: Result<T, Self>) -> Option<T> {
        match result {
            Ok(value) => Some(value),
            Err(errors) => {
                self.0.extend(errors.0);
                None
            }
        }
    }
}

impl Error {
    /// Creates an error without a range in the text.
    pub fn new(kind: ErrorKind, path: impl fmt::Display, message: impl Into<String>) -> Self {
        Self { kind, path: path.to_string(), message: message.into(), range: None }
    }

    /// Formats the error for callers that print their own line number.
    pub fn without_line_number(&self) -> String {
        if self.kind == ErrorKind::Syntax { self.message.clone() } else { self.to_string() }
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.path.is_empty() {
            f.write_str(&self.message)
        } else {
            write!(f, "{}: {}", self.path, self.message)
        }
    }
}

impl fmt::Display for Errors {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (i, error) in self.0.iter().enumerate() {
            if i > 0 {
                f.write_str("\n")?;
            }
            error.fmt(f)?;
        }
        Ok(())
    }
}

/// The path of a value in a file. Each path borrows its parent, so building one does not allocate.
/// It is formatted only when an error is reported.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Path<'a> {
    /// The whole file.
    Root,
    /// The value of a key.
    Key(&'a Self, &'a str),
    /// An item of a list.
    Item(&'a Self, usize),
}

impl<'a> Path<'a> {
    /// Returns the path of the value of `key`.
    pub(crate) const fn key(&'a self, key: &'a str) -> Self {
        Self::Key(self, key)
    }

    /// Returns the last segment of the path: `name`, `["fencing off"]` or `[3]`.
    pub(crate) fn last_segment(&self) -> String {
        match self {
            Self::Root => String::new(),
            Self::Key(_, key) => Path::Root.key(key).to_string(),
            Self::Item(_, i) => Path::Root.item(*i).to_string(),
        }
    }

    /// Returns the path of item `i`.
    pub(crate) const fn item(&'a self, i: usize) -> Self {
        Self::Item(self, i)
    }
}

impl fmt::Display for Path<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Root => Ok(()),
            Self::Item(parent, i) => write!(f, "{parent}[{i}]"),
            Self::Key(parent, key) if !is_plain(key) => {
                write!(f, "{parent}[{}]", quoted_in_full(key))
            }
            Self::Key(Self::Root, key) => f.write_str(key),
            Self::Key(parent, key) => write!(f, "{parent}.{key}"),
        }
    }
}

/// Returns whether a key can appear in a path without quotes.
fn is_plain(key: &str) -> bool {
    !key.is_empty() && key.chars().all(|c| c.is_ascii_alphanumeric() || c == '_' || c == '-')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn path_displays_keys_and_indexes() {
        let variants = Path::Root.key("variants");
        let variant = variants.key("fencing off");
        let patch = variant.key("patch");
        assert_eq!(patch.item(0).to_string(), r#"variants["fencing off"].patch[0]"#);
        let error = Errors::single(Path::Root, "is empty");
        assert_eq!(error.to_string(), "is empty");
    }
}

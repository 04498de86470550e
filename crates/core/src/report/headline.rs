//! The headline of a report.

use std::fmt;

use crate::sim::id::RecordId;

/// What happened in a run, and at most one reason. Displays as one or two sentences: "Storage
/// rejected A's late write. Token 33 is lower than 34."
///
/// Both sentences are ready to print. Do not capitalize them, because they may start with a name.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Headline {
    /// The outcome, as a full sentence.
    pub outcome: String,
    /// The most telling reason for the outcome, as a full sentence.
    pub reason: Option<String>,
}

/// The reads and writes that a headline is about. Each is identified as in a
/// [`Harm`](super::Harm).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Focus {
    /// The operation that did harm, was rejected or was late.
    pub main: Option<RecordId>,
    /// The earlier operation that it conflicts with.
    pub earlier: Option<RecordId>,
}

impl Focus {
    /// Returns whether the headline is about the operation with this record.
    pub fn contains(self, record: RecordId) -> bool {
        [self.main, self.earlier].contains(&Some(record))
    }
}

impl Headline {
    /// The most words in a headline, unless names have several words. Units count as words.
    #[doc(hidden)]
    pub const MAX_WORDS: usize = 22;

    /// Returns the number of words in both sentences.
    #[doc(hidden)]
    pub fn word_count(&self) -> usize {
        let sentences = [&self.outcome].into_iter().chain(&self.reason);
        sentences.flat_map(|sentence| sentence.split_whitespace()).count()
    }
}

impl fmt::Display for Headline {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.reason {
            Some(reason) => write!(f, "{} {reason}", self.outcome),
            None => f.write_str(&self.outcome),
        }
    }
}

//! The answer about a design.

use std::fmt;

use leaseline_analysis::explore::Conclusion;
use leaseline_engine as engine;
use leaseline_engine::trace::describe::plain;

use crate::{Error, Run};

/// The rating of a design, with its evidence.
///
/// Printing it, with `{}` or `{:?}`, gives the reason, the assumptions and the counterexample.
pub struct Exploration {
    rating: Rating,
    reason: String,
    assumptions: Vec<String>,
    counterexample: Option<Run>,
}

/// Whether a design can do harm. The first value that applies is the rating.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rating {
    /// Some run does harm.
    Unprotected,
    /// No harm was found, but some client can never get the lock, or never have a write accepted.
    Blocked,
    /// No harm was found, but nothing proves that there is none.
    Unknown,
    /// There is nothing to protect, because no client writes.
    NoData,
    /// No run does harm, as long as the [assumptions](Exploration::assumptions) hold.
    Protected,
}

impl Exploration {
    pub(crate) fn new(conclusion: Conclusion) -> Result<Self, Error> {
        let rating = match conclusion.rating {
            engine::Rating::Unprotected => Rating::Unprotected,
            engine::Rating::Blocked => Rating::Blocked,
            engine::Rating::Unknown => Rating::Unknown,
            engine::Rating::NoData => Rating::NoData,
            engine::Rating::Protected => Rating::Protected,
        };
        let counterexample = conclusion.counterexample.or(conclusion.blocked_run);
        Ok(Self {
            rating,
            reason: plain(&conclusion.sentence),
            assumptions: conclusion.assumes.iter().map(|it| plain(&it.sentence)).collect(),
            counterexample: counterexample.as_ref().map(Run::of).transpose()?,
        })
    }

    /// Returns whether the design can do harm.
    pub fn rating(&self) -> Rating {
        self.rating
    }

    /// Returns the reason for the rating, in a few sentences. The wording may change.
    pub fn reason(&self) -> &str {
        &self.reason
    }

    /// Returns what the protection relies on, as clauses that can follow "Assumes that".
    pub fn assumptions(&self) -> &[String] {
        &self.assumptions
    }

    /// Returns a run that does harm, or else one in which a client is blocked, if any was found.
    ///
    /// Its clients may start at other times than yours, and one may run twice, as in a deployment.
    /// To be easy to read, its faults may be longer than the shortest ones in [`Self::reason`].
    pub fn counterexample(&self) -> Option<&Run> {
        self.counterexample.as_ref()
    }

    /// Asserts that the design is [`Rating::Protected`].
    ///
    /// # Panics
    ///
    /// Panics with the reason and the counterexample if it is not.
    #[track_caller]
    pub fn assert_protected(&self) {
        assert!(self.rating == Rating::Protected, "the design is not protected:\n\n{self}");
    }
}

impl fmt::Display for Exploration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}: {}", self.rating, self.reason)?;
        for assumption in &self.assumptions {
            write!(f, "\nAssumes that {assumption}.")?;
        }
        if let Some(run) = &self.counterexample {
            write!(f, "\n\nFor example:\n{run}")?;
        }
        Ok(())
    }
}

impl fmt::Debug for Exploration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

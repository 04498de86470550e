//! The checks that guard a resource.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::codec::ShortOrLong;
use crate::sim::setting::keyword_enums;

keyword_enums! {
    /// A condition that a resource checks before it accepts a write.
    pub enum Check {
        /// No check, although one could be added.
        None = "none",
        /// Rejects tokens lower than the highest one accepted (Kleppmann, "How to do distributed
        /// locking", 2016).
        Token = "token",
        /// Accepts only the first token seen. This common mistake locks out every later holder.
        TokenEqual = "token-equal",
        /// Compare-and-set on the version that the writer last saw.
        Version = "version",
        /// Returns the original result for a repeated idempotency key.
        IdempotencyKey = "idempotency-key",
        /// Like [`Check::Token`], but also rejects an equal token from a different client.
        TokenOneWriter = "token-one-writer",
        /// Requires the writer to hold the lock. The resource must be in the lock service's store.
        LockKey = "lock-key",
        /// No check, and none can be added.
        External = "external",
    }
}

impl Check {
    /// Returns the name shown in menus and summaries.
    pub const fn label(self) -> &'static str {
        match self {
            Self::None => "Unchecked",
            Self::Token => "Fenced by token",
            Self::TokenEqual => "Token equality",
            Self::Version => "Compare-and-set",
            Self::IdempotencyKey => "Idempotency key",
            Self::TokenOneWriter => "Token, one writer",
            Self::LockKey => "Lock key",
            Self::External => "External API",
        }
    }

    /// Returns whether the check tracks the highest token.
    pub const fn is_fence(self) -> bool {
        matches!(self, Self::Token | Self::TokenOneWriter)
    }

    /// Returns whether the check compares tokens.
    pub const fn compares_tokens(self) -> bool {
        self.is_fence() || matches!(self, Self::TokenEqual)
    }

    /// Returns whether the check accepts everything.
    pub const fn is_noop(self) -> bool {
        matches!(self, Self::None | Self::External)
    }
}

/// The checks of one resource, in evaluation order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(from = "OneOrMany", into = "OneOrMany")]
pub struct Checks(Vec<Check>);

type OneOrMany = ShortOrLong<Check, Vec<Check>>;

impl From<OneOrMany> for Checks {
    fn from(checks: OneOrMany) -> Self {
        match checks {
            OneOrMany::Short(check) => check.into(),
            OneOrMany::Long(checks) => checks.into(),
        }
    }
}

impl From<Checks> for OneOrMany {
    fn from(checks: Checks) -> Self {
        checks.only().map_or(Self::Long(checks.0), Self::Short)
    }
}

impl Default for Checks {
    fn default() -> Self {
        Check::None.into()
    }
}

impl From<Check> for Checks {
    fn from(check: Check) -> Self {
        Self(vec![check])
    }
}

impl From<Vec<Check>> for Checks {
    fn from(checks: Vec<Check>) -> Self {
        Self(checks)
    }
}

impl Checks {
    /// Returns whether the list contains `check`.
    pub fn contains(&self, check: Check) -> bool {
        self.0.contains(&check)
    }

    /// Returns the checks in evaluation order.
    pub fn as_slice(&self) -> &[Check] {
        &self.0
    }

    /// Returns the check if there is exactly one.
    pub fn only(&self) -> Option<Check> {
        match self.0[..] {
            [check] => Some(check),
            _ => None,
        }
    }

    /// Returns the first check that tracks the highest token.
    pub(crate) fn fence(&self) -> Option<Check> {
        self.0.iter().copied().find(|check| check.is_fence())
    }
}

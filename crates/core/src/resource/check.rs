//! What resources check before they accept, one row each, and several checks at one resource.

use crate::setting::word_enums;

word_enums! {
    /// What a resource checks before it accepts.
    pub enum Check {
        /// Nothing, though it could.
        None = "none",
        /// The fencing token: the highest one seen passes, and a higher one raises it.
        Token = "token",
        /// That the token equals the first one it saw: the classic mistake.
        TokenEqual = "token-equal",
        /// The version the writer learned: compare-and-set.
        Version = "version",
        /// The idempotency key: a repetition gets the first result back.
        IdempotencyKey = "idempotency-key",
        /// As [`Check::Token`], and an equal token from another client is refused.
        TokenOneWriter = "token-one-writer",
        /// That the writer holds the lock, in the lock service's own store.
        LockKey = "lock-key",
        /// Nothing, and it cannot.
        External = "external",
    }
}

impl Check {
    /// Whether it keeps the highest token seen as a fence.
    pub const fn is_fence(self) -> bool {
        matches!(self, Self::Token | Self::TokenOneWriter)
    }

    /// Whether it compares tokens.
    pub const fn compares_tokens(self) -> bool {
        self.is_fence() || matches!(self, Self::TokenEqual)
    }

    /// Whether it stands for having no check.
    pub const fn is_nothing(self) -> bool {
        matches!(self, Self::None | Self::External)
    }
}

/// The checks of one resource, in the order in which it makes them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Checks(Vec<Check>);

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
    /// Whether this check is among them.
    pub fn has(&self, check: Check) -> bool {
        self.0.contains(&check)
    }

    /// All of them, in order.
    pub fn as_slice(&self) -> &[Check] {
        &self.0
    }

    /// The check, if there is only one.
    pub fn only(&self) -> Option<Check> {
        match self.0[..] {
            [check] => Some(check),
            _ => None,
        }
    }

    /// The one that keeps a fence.
    pub fn fence(&self) -> Option<Check> {
        self.0.iter().copied().find(|check| check.is_fence())
    }
}

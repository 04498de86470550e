//! A lease and a fence, as a textbook states them.
//!
//! There are two rules:
//!
//! 1. A [`LockService`] grants one lease at a time. The lease ends when its time is up, whether or
//!    not its holder has noticed, and every grant has a higher token than the one before.
//! 2. A [`Fence`] rejects a token that is lower than the highest one that it has seen.
//!
//! The first rule alone does not protect a [`Storage`]: a holder can be paused past the end of its
//! lease, and write afterward. The second one stops that write as soon as the next holder has
//! written, and needs no clock. Clients are trusted not to make up tokens.
//!
//! This is the simulator's specification. Its generic lock service and its resources are tested to
//! give the same answers as these.

use std::fmt;
use std::time::Duration;

/// The number that a [`LockService`] issues with a lease, for a [`Fence`] to check.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct FencingToken(pub u64);

impl fmt::Display for FencingToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// Grants one lock as a lease.
///
/// Each method takes `now`, the time on the service's own clock since any fixed point. It must never
/// go back.
#[derive(Clone, Debug)]
pub struct LockService {
    /// The latest lease, even if it has expired, unless it was released.
    lease: Option<Lease>,
    next_token: FencingToken,
}

#[derive(Clone, Debug)]
struct Lease {
    holder: String,
    token: FencingToken,
    /// The time of the grant or of the latest renewal.
    starts: Duration,
    ttl: Duration,
}

impl Lease {
    fn is_valid(&self, now: Duration) -> bool {
        now.saturating_sub(self.starts) < self.ttl
    }
}

/// The reason that a [`LockService`] denies a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Denial {
    /// Another client has a valid lease.
    #[error("another client holds the lock")]
    Held,
    /// The lease has expired, although nobody has taken it over yet.
    #[error("the lease has expired")]
    Expired,
    /// The lease was released or replaced.
    #[error("the token is not that of the current lease")]
    NotHolder,
}

impl LockService {
    /// Creates a service whose first grant gets `first_token`.
    pub const fn new(first_token: FencingToken) -> Self {
        Self { lease: None, next_token: first_token }
    }

    /// Grants `client` a lease that lasts for `ttl`, and returns its token. A holder that asks
    /// again gets a new lease, with a new token.
    ///
    /// # Errors
    ///
    /// Fails with [`Denial::Held`] while another client's lease is valid.
    ///
    /// # Panics
    ///
    /// Panics when the 64-bit tokens run out, because a repeated token would defeat the fence.
    pub fn acquire(
        &mut self,
        client: &str,
        ttl: Duration,
        now: Duration,
    ) -> Result<FencingToken, Denial> {
        if let Some(lease) = &self.lease
            && lease.is_valid(now)
            && lease.holder != client
        {
            return Err(Denial::Held);
        }

        let token = self.next_token;
        self.next_token = FencingToken(token.0.checked_add(1).expect("the tokens have run out"));
        self.lease = Some(Lease { holder: client.to_owned(), token, starts: now, ttl });
        Ok(token)
    }

    /// Makes the lease with `token` last for `ttl` from now. It keeps its token.
    ///
    /// # Errors
    ///
    /// Fails if that lease has ended.
    pub fn renew(
        &mut self,
        token: FencingToken,
        ttl: Duration,
        now: Duration,
    ) -> Result<(), Denial> {
        let lease = self.valid_lease(token, now)?;
        lease.starts = now;
        lease.ttl = ttl;
        Ok(())
    }

    /// Ends the lease with `token`, so that the next client need not wait for it to expire.
    ///
    /// # Errors
    ///
    /// Fails if that lease has ended, so a former holder cannot release its successor's lock.
    pub fn release(&mut self, token: FencingToken, now: Duration) -> Result<(), Denial> {
        self.valid_lease(token, now)?;
        self.lease = None;
        Ok(())
    }

    fn valid_lease(&mut self, token: FencingToken, now: Duration) -> Result<&mut Lease, Denial> {
        let lease = self.lease.as_mut().filter(|lease| lease.token == token);
        let lease = lease.ok_or(Denial::NotHolder)?;
        if lease.is_valid(now) { Ok(lease) } else { Err(Denial::Expired) }
    }
}

/// Remembers the highest token that a resource has seen on an accepted request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Fence {
    /// That token, or 0 before the first one.
    pub highest: FencingToken,
}

/// The error for a token that a later holder has superseded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("stale fencing token")]
pub struct StaleToken {
    /// The highest token that the fence has seen.
    pub highest: FencingToken,
}

impl Fence {
    /// Checks a token. An equal one passes, because a holder may write more than once.
    ///
    /// # Errors
    ///
    /// Fails if `token` is lower than the highest one.
    pub fn check(self, token: FencingToken) -> Result<(), StaleToken> {
        if token < self.highest { Err(StaleToken { highest: self.highest }) } else { Ok(()) }
    }

    /// Shuts out every token below `token`.
    pub fn raise(&mut self, token: FencingToken) {
        self.highest = self.highest.max(token);
    }
}

/// The resource that the lock should protect. It never hears from the lock service.
#[derive(Clone, Debug)]
pub struct Storage {
    fence: Option<Fence>,
    data: Vec<String>,
}

impl Storage {
    /// Creates storage that accepts every write.
    pub fn without_fencing() -> Self {
        Self { fence: None, data: Vec::new() }
    }

    /// Creates storage that checks the token of every write.
    pub fn with_fencing() -> Self {
        Self { fence: Some(Fence::default()), data: Vec::new() }
    }

    /// Appends `value`. The check and the write are one atomic step.
    ///
    /// # Errors
    ///
    /// With fencing, fails if a write with a higher token has been accepted.
    pub fn write(&mut self, token: FencingToken, value: &str) -> Result<(), StaleToken> {
        if let Some(fence) = &mut self.fence {
            fence.check(token)?;
            fence.raise(token);
        }
        self.data.push(value.to_owned());
        Ok(())
    }

    /// Returns the accepted values, oldest first.
    pub fn data(&self) -> &[String] {
        &self.data
    }
}

//! The promises that a lock service makes about its tokens and its `lock-key` check.

use crate::model::service::lease::faults::RESTART_WITHOUT_STATE;
use crate::model::service::{
    KeywordSetting, ServiceFault, ServiceSettings, advisory, kafka, kafka_group,
};
use crate::sim::id::{FencingToken, GrantId, IdentityId};

/// The properties of a configured lock service on which the guarantee analysis relies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Promises {
    /// The ordering guarantee of the fencing tokens.
    pub tokens: Tokens,
    /// The value that the `lock-key` check compares, if the system supports that check.
    pub lock_key: ComparedValue,
    /// Whether ordinary use of the client library gives two grants the same owner ID.
    pub reuses_owner_ids: bool,
    /// Whether the compared value is an epoch, which stays valid after its grant ends, until the next
    /// grant.
    pub checks_epoch: bool,
    /// Whether the service tells a holder that its grant has ended only if it has. Consul, for
    /// example, also reports a failed watch.
    pub reports_only_real_losses: bool,
    /// Whether a successor gets the holder's input again unless the holder has committed it in the
    /// service's own store. The simulator does not model that input.
    pub redelivers_uncommitted: bool,
    /// The keyword of a token-resetting fault that also happens by itself, if the lock is left idle
    /// for long enough.
    pub idle_reset: Option<&'static str>,
    /// A limit of the service's own store that the simulator does not model, as a lowercase clause.
    /// Every answer that relies on `lock-key` ends with it.
    pub caveat: Option<&'static str>,
    /// The conditions that clients must meet for the `lock-key` check to protect them.
    pub preconditions: &'static [Precondition],
    /// The conditions that clients must meet for the tokens to increase.
    pub token_preconditions: &'static [Precondition],
}

/// A condition on the code or configuration of a lock service's clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Precondition {
    /// The ID of the assumption.
    pub id: &'static str,
    /// A clause that completes the sentence "Assumes that ...".
    pub clause: &'static str,
    /// The way to simulate clients that do not meet the condition, if there is one.
    pub violation: Option<Violation>,
}

/// A change to a design that stands for an unmet [`Precondition`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Violation {
    pub change: Change,
    /// A clause that can follow "if".
    pub clause: &'static str,
}

/// The edit behind a violation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    /// Changes a service setting.
    Setting(KeywordSetting),
    /// Turns every work step into a wait step, during which the client polls.
    PollDuringWork,
}

/// A random value identifies a grant only if it is sent once. Observed with redis-py 8.2: a delayed
/// first `SET NX` restored the value of a former holder, whose write then passed.
pub(super) const SINGLE_LOCK_REQUEST: Precondition = Precondition {
    id: "no-resend",
    clause: "the client never resends a lock request (its automatic retries are off)",
    violation: None,
};

impl Precondition {
    /// The preconditions of all lock services.
    pub const ALL: [Self; 5] = [
        SINGLE_LOCK_REQUEST,
        advisory::COMMITTED_TOKEN,
        kafka::READ_COMMITTED,
        kafka_group::REBALANCE_LISTENER,
        kafka_group::NO_POLL_BEFORE_COMMIT,
    ];
}

impl Promises {
    pub(super) const fn new(tokens: Tokens, lock_key: ComparedValue) -> Self {
        Self {
            tokens,
            lock_key,
            reuses_owner_ids: false,
            checks_epoch: false,
            reports_only_real_losses: false,
            redelivers_uncommitted: false,
            idle_reset: None,
            caveat: None,
            preconditions: &[],
            token_preconditions: &[],
        }
    }
}

/// The ordering guarantee of a lock service's tokens, from weakest to strongest.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tokens {
    /// The service issues no tokens.
    Absent,
    /// Two holders can get the same token even if no service fault occurs.
    Repeating,
    /// The [ordinary](TokenReset::Ordinary) fault with this keyword resets the counter.
    ResetBy(&'static str),
    /// Like [`Tokens::Counter`], but consecutive grants to one owner ID share a token.
    PerOwner,
    /// Each grant has a higher token than the last, unless an
    /// [exceptional](TokenReset::Exceptional) fault resets the node's counter.
    Counter,
    /// Each grant has a higher token than the last, under all of the system's faults.
    Durable,
}

/// The value that the `lock-key` check compares to decide whether a writer holds the lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ComparedValue {
    /// A value that belongs to one grant only, such as a revision or a random number.
    Grant,
    /// The token, which identifies a grant only until the counter is reset.
    Token,
    /// The owner ID, which stays the same when its owner acquires the lock again.
    Identity,
    /// The writer's membership in a group, whether or not the writer holds the lock.
    Membership {
        /// Whether a former holder rejoins only when it polls, and not with a heartbeat.
        needs_poll: bool,
    },
}

/// The effect of a service fault on the token counter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TokenReset {
    /// The fault leaves the counter alone.
    Never,
    /// The fault can reset the counter, and it occurs in normal operation of a default
    /// installation.
    Ordinary,
    /// Like [`TokenReset::Ordinary`], but only while the lock has no holder or waiter.
    WhenIdle,
    /// The fault can reset the counter, but a design may assume that it does not happen. The text
    /// completes the sentence "Assumes that ...".
    Exceptional(&'static str),
}

impl ServiceSettings {
    /// Returns the promises that the lock service makes with these settings.
    pub fn promises(&self) -> Promises {
        (self.system.promises)(self)
    }

    /// Returns whether `fault` can occur in normal operation with these settings.
    pub fn is_ordinary(&self, fault: &ServiceFault) -> bool {
        // A Redis server that logs every write to disk keeps its state in a restart. After a crash
        // with everything committed, a database does too.
        let is_prevented = (fault.keyword == RESTART_WITHOUT_STATE.keyword
            && self.is_set_to("appendonly", "yes"))
            || (fault.keyword == advisory::CRASH.keyword && self.commits_automatically());
        !is_prevented && !matches!(fault.token_reset, TokenReset::Exceptional(_))
    }

    /// Returns whether an ordinary crash of a server erases its locks.
    pub fn is_volatile(&self) -> bool {
        self.system.fault(RESTART_WITHOUT_STATE.keyword).is_some_and(|it| self.is_ordinary(it))
    }
}

/// The owner ID and token of every grant of a single-node service, in order.
///
/// A real write carries these values itself. A simulated write carries only the ID of its grant.
#[derive(Clone, Debug, Default)]
pub(super) struct Credentials {
    by_grant: Vec<Credential>,
}

#[derive(Clone, Copy, Debug)]
struct Credential {
    identity: IdentityId,
    token: Option<FencingToken>,
}

impl Credentials {
    pub(super) fn clear(&mut self) {
        self.by_grant.clear();
    }

    /// Records the next grant.
    pub(super) fn push(&mut self, identity: IdentityId, token: Option<FencingToken>) {
        self.by_grant.push(Credential { identity, token });
    }

    /// Returns whether the `lock-key` check accepts a write made under `grant` while `current`
    /// holds the lock.
    pub(super) fn matches(
        &self,
        settings: &ServiceSettings,
        grant: GrantId,
        current: GrantId,
    ) -> bool {
        let writer = self.by_grant[grant.index()];
        let holder = self.by_grant[current.index()];
        match settings.promises().lock_key {
            ComparedValue::Grant => grant == current,
            ComparedValue::Token => writer.token == holder.token,
            ComparedValue::Identity | ComparedValue::Membership { .. } => {
                writer.identity == holder.identity
            }
        }
    }
}

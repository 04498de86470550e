//! The state machine of a resource.
//!
//! A resource keeps only what its checks need, and not the data itself. Its *fence* is the highest
//! fencing token that it has accepted; a token check rejects anything lower.

use crate::model::resource::{Check, ResourceSettings};
use crate::sim::copy::clone_in_place;
use crate::sim::id::{FencingToken, GrantId, KeyId, ProcessId, ValueId};
use crate::sim::kernel::{Effect, Label, Readings, Thread, Wake};
use crate::sim::protocol::{
    Decision, Effects, MessageName, Note, Outcome, Payload, Reason, RequestKind, WriteRequest,
};
use crate::sim::time::LocalTime;

/// The stored result for an idempotency key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct StoredResult {
    key: KeyId,
    stored_at: LocalTime,
    version: u32,
}

/// The reason for not applying a write.
enum Failure {
    Rejected(Reason),
    Duplicate { version: u32 },
}

/// A resource that checks and applies operations in arrival order. Can be reused across runs.
#[derive(Debug, Default, PartialEq, Eq, Hash)]
pub struct ResourceMachine {
    /// It rises only if the resource has a token check.
    fence: FencingToken,
    /// The first token accepted, for [`Check::TokenEqual`].
    first_token: Option<FencingToken>,
    /// The last client to present the highest token.
    raised_by: Option<ProcessId>,
    /// The number of writes accepted.
    version: u32,
    /// The result of the last accepted write with each idempotency key.
    results: Vec<StoredResult>,
    /// The clients that are fenced out, as a bit set.
    fenced_out: u64,
}

clone_in_place!(ResourceMachine { fence, first_token, raised_by, version, results, fenced_out });

impl ResourceMachine {
    /// Resets the resource for a new run.
    pub(crate) fn reset(&mut self, settings: &ResourceSettings) {
        self.fence = settings.highest_token;
        self.first_token = None;
        self.raised_by = None;
        self.version = 0;
        self.results.clear();
        self.fenced_out = 0;
    }

    /// Handles one request outside a simulation, as a model checker does. `holds_lock` is the
    /// result of [`Check::LockKey`]. Returns the response, or `None` if `payload` is not a request
    /// to a resource.
    pub fn handle(
        &mut self,
        settings: &ResourceSettings,
        now: Readings,
        from: ProcessId,
        payload: Payload,
        holds_lock: bool,
    ) -> Option<Payload> {
        // The checks read only the client from the message name, so any kind and number will do.
        let label = MessageName::new(from, RequestKind::Write, 1).label();
        let wake = Wake::Message { from, thread: Thread::Worker, label, payload };
        let mut out = Effects::default();
        self.wake(settings, now, wake, |grant| grant.is_some() && holds_lock, &mut out);
        out.iter().find_map(|effect| match effect {
            Effect::Send { payload, .. } => Some(*payload),
            _ => None,
        })
    }

    /// Handles one event. `holds` reports whether a write, with or without a grant, passes
    /// [`Check::LockKey`].
    pub(crate) fn wake(
        &mut self,
        settings: &ResourceSettings,
        now: Readings,
        wake: Wake<Payload>,
        holds: impl Fn(Option<GrantId>) -> bool,
        out: &mut Effects,
    ) {
        // The only fault that a resource implements itself is the loss of its fence.
        if let Wake::Fault { .. } = wake {
            self.forget_fence();
            return out.push(Effect::Note(Note::FenceForgotten));
        }

        let Wake::Message { from, thread, label, payload } = wake else { return };
        let request = MessageName::from_label(label);
        let response = match payload {
            Payload::Write(write) => self.write(settings, now, request, write, holds, out),
            Payload::Read { grant, token } => self.read(settings, request, grant, token, out),
            Payload::FenceOut { client } => {
                self.fenced_out |= 1 << client.index();
                out.push(Effect::Note(Note::FencedOut { client }));
                Payload::FencedOut { client }
            }
            _ => return,
        };
        respond(from, thread, label, response, out);
    }

    fn write(
        &mut self,
        settings: &ResourceSettings,
        now: Readings,
        request: MessageName,
        write: WriteRequest,
        holds: impl Fn(Option<GrantId>) -> bool,
        out: &mut Effects,
    ) -> Payload {
        let client = request.client;
        let highest_before = self.reference_token();
        let failure = self.run_checks(settings, now, client, &write, holds);
        let (outcome, rejection, version) = match failure {
            Some(Failure::Rejected(reason)) => (Outcome::Rejected, Some(reason), self.version),
            Some(Failure::Duplicate { version }) => (Outcome::Deduplicated, None, version),
            None => {
                self.accept(settings, now, client, &write);
                (Outcome::Accepted, None, self.version)
            }
        };

        out.push(Effect::Note(Note::Decided(Decision {
            request,
            is_write: true,
            client,
            grant: write.grant,
            token: write.token,
            value: write.value,
            key: write.key,
            version,
            lock_denied: write.lock_denied,
            computed_from: write.computed_from,
            outcome,
            reason: rejection,
            highest_before,
            highest_after: self.reference_token(),
        })));
        Payload::WriteResponse { outcome, reason: rejection, version }
    }

    fn read(
        &mut self,
        settings: &ResourceSettings,
        request: MessageName,
        grant: Option<GrantId>,
        token: Option<FencingToken>,
        out: &mut Effects,
    ) -> Payload {
        let client = request.client;
        let highest_before = self.reference_token();
        let rejection = self.admit_read(settings, client, token);
        let outcome = if rejection.is_some() { Outcome::Rejected } else { Outcome::Accepted };
        out.push(Effect::Note(Note::Decided(Decision {
            request,
            is_write: false,
            client,
            grant,
            token,
            value: ValueId::default(),
            key: None,
            version: self.version,
            lock_denied: false,
            computed_from: None,
            outcome,
            reason: rejection,
            highest_before,
            highest_after: self.reference_token(),
        })));
        Payload::ReadResponse { rejection, version: self.version }
    }

    /// Checks a read and returns the reason to reject it, if any. With `fence_on_reads`, an
    /// accepted read raises the fence.
    fn admit_read(
        &mut self,
        settings: &ResourceSettings,
        client: ProcessId,
        token: Option<FencingToken>,
    ) -> Option<Reason> {
        if self.is_fenced_out(client) {
            return Some(Reason::FencedOut);
        }
        if settings.fence_on_reads
            && let Some(fence) = settings.checks.fence()
            && let Some(token) = token
        {
            if let Some(reason) = self.check_fence(fence, client, token) {
                return Some(reason);
            }
            self.raise_fence(client, token);
        }
        None
    }

    /// Runs the checks in order and returns the first failure.
    fn run_checks(
        &self,
        settings: &ResourceSettings,
        now: Readings,
        client: ProcessId,
        write: &WriteRequest,
        holds: impl Fn(Option<GrantId>) -> bool,
    ) -> Option<Failure> {
        if self.is_fenced_out(client) {
            return Some(Failure::Rejected(Reason::FencedOut));
        }
        settings.checks.as_slice().iter().find_map(|check| {
            if *check == Check::IdempotencyKey {
                let result = self.stored_result(settings, now, write.key)?;
                return Some(Failure::Duplicate { version: result.version });
            }
            self.run_check(*check, client, write, &holds).map(Failure::Rejected)
        })
    }

    /// Returns the reason for which `check` rejects the write, if it does.
    fn run_check(
        &self,
        check: Check,
        client: ProcessId,
        write: &WriteRequest,
        holds: &impl Fn(Option<GrantId>) -> bool,
    ) -> Option<Reason> {
        match check {
            // An idempotency key never causes a rejection. `run_checks` detects duplicates.
            Check::None | Check::External | Check::IdempotencyKey => None,
            Check::Token | Check::TokenOneWriter => match write.token {
                None => Some(Reason::NoToken),
                Some(token) => self.check_fence(check, client, token),
            },
            Check::TokenEqual => match (write.token, self.first_token) {
                (None, _) => Some(Reason::NoToken),
                (Some(token), Some(first_token)) if token != first_token => {
                    Some(Reason::TokenDiffers)
                }
                _ => None,
            },
            Check::Version => (write.version != self.version).then_some(Reason::VersionChanged),
            Check::LockKey => (!holds(write.grant)).then_some(Reason::NotTheHolder),
        }
    }

    /// Applies the fence. With [`Check::TokenOneWriter`], two clients cannot share a token either.
    fn check_fence(&self, check: Check, client: ProcessId, token: FencingToken) -> Option<Reason> {
        if token < self.fence {
            return Some(Reason::StaleToken);
        }
        let is_other_writer =
            token == self.fence && self.raised_by.is_some_and(|writer| writer != client);
        (check == Check::TokenOneWriter && is_other_writer).then_some(Reason::NotTheHolder)
    }

    fn accept(
        &mut self,
        settings: &ResourceSettings,
        now: Readings,
        client: ProcessId,
        write: &WriteRequest,
    ) {
        self.version += 1;
        if let Some(token) = write.token {
            if settings.checks.contains(Check::TokenEqual) {
                self.first_token = Some(token);
            }
            if settings.checks.fence().is_some() {
                self.raise_fence(client, token);
            }
        }
        if let Some(key) = write.key.filter(|_| settings.checks.contains(Check::IdempotencyKey)) {
            self.results.retain(|result| result.key != key);
            self.results.push(StoredResult {
                key,
                stored_at: now.monotonic,
                version: self.version,
            });
        }
    }

    /// Forgets all tokens and fenced-out clients. The data and the idempotency keys are durable.
    pub fn forget_fence(&mut self) {
        self.fence = FencingToken::default();
        self.first_token = None;
        self.raised_by = None;
        self.fenced_out = 0;
    }

    fn raise_fence(&mut self, client: ProcessId, token: FencingToken) {
        self.fence = self.fence.max(token);
        self.raised_by = Some(client);
    }

    /// Returns the stored result for `key`, unless its retention period has passed.
    fn stored_result(
        &self,
        settings: &ResourceSettings,
        now: Readings,
        key: Option<KeyId>,
    ) -> Option<StoredResult> {
        let result = self.results.iter().find(|result| Some(result.key) == key)?;
        let is_kept =
            settings.retention.is_none_or(|retention| now.monotonic < result.stored_at + retention);
        is_kept.then_some(*result)
    }

    fn is_fenced_out(&self, client: ProcessId) -> bool {
        self.fenced_out & (1 << client.index()) != 0
    }

    /// Returns the token that incoming tokens are compared with.
    fn reference_token(&self) -> FencingToken {
        self.first_token.unwrap_or(self.fence)
    }
}

fn respond(to: ProcessId, thread: Thread, label: Label, payload: Payload, out: &mut Effects) {
    let label = MessageName::from_label(label).response().label();
    out.push(Effect::Send { to, thread, label, payload });
}

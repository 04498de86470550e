//! A resource's state machine: it decides about each operation as it arrives.

use crate::copy::clone_in_place;
use crate::id::{FencingToken, GrantNo, KeyId, ProcessId};
use crate::kernel::{Effect, Label, Readings, Thread, Wake};
use crate::protocol::{Decision, MessageName, Note, Outcome, Payload, Reason, WriteRequest};
use crate::resource::{Check, Settings};
use crate::time::LocalTime;

type Effects = Vec<Effect<Payload, Note>>;

/// The first result under an idempotency key.
#[derive(Clone, Copy, Debug)]
struct Remembered {
    key: KeyId,
    at: LocalTime,
    version: u32,
}

/// Why a write is not applied.
enum Objection {
    Refused(Reason),
    /// Its key is known: it gets the first result back.
    Known {
        version: u32,
    },
}

/// One resource. One value serves many runs and keeps its memory.
#[derive(Debug, Default)]
pub struct Resource {
    highest: FencingToken,
    /// For the check of equality: the first token it saw.
    adopted: Option<FencingToken>,
    /// Who raised the fence to where it stands.
    raised_by: Option<ProcessId>,
    version: u32,
    remembered: Vec<Remembered>,
    /// The clients refused from now on, one bit each.
    fenced_out: u64,
}

clone_in_place!(Resource { highest, adopted, raised_by, version, remembered, fenced_out });

impl Resource {
    /// Prepares a run.
    pub fn begin(&mut self, settings: &Settings) {
        self.highest = settings.highest_token;
        self.adopted = None;
        self.raised_by = None;
        self.version = 0;
        self.remembered.clear();
        self.fenced_out = 0;
    }

    /// Handles what woke the resource. `holds` answers, for a resource in the lock service's own
    /// store, whether a grant is current.
    pub fn wake(
        &mut self,
        settings: &Settings,
        now: Readings,
        wake: Wake<Payload>,
        holds: impl Fn(GrantNo) -> bool,
        out: &mut Effects,
    ) {
        let Wake::Message { from, thread, label, payload } = wake else { return };
        let request = MessageName::from_label(label);
        let answer = match payload {
            Payload::Write(write) => self.write(settings, now, request, write, holds, out),
            Payload::Read { grant, token } => self.read(settings, request, grant, token, out),
            Payload::FenceOut { client } => {
                self.fenced_out |= 1 << client.index();
                out.push(Effect::Note(Note::FencedOut { client }));
                Payload::FencedOut { client }
            }
            _ => return,
        };
        reply(from, thread, label, answer, out);
    }

    fn write(
        &mut self,
        settings: &Settings,
        now: Readings,
        request: MessageName,
        write: WriteRequest,
        holds: impl Fn(GrantNo) -> bool,
        out: &mut Effects,
    ) -> Payload {
        let client = request.client;
        let highest_before = self.highest_seen();
        let objection = self.objection(settings, now, client, &write, holds);
        let (outcome, refused, version) = match objection {
            Some(Objection::Refused(reason)) => (Outcome::Rejected, Some(reason), self.version),
            Some(Objection::Known { version }) => (Outcome::Deduplicated, None, version),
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
            lock_refused: write.lock_refused,
            computed_from: write.computed_from,
            outcome,
            reason: refused,
            highest_before,
            highest_after: self.highest_seen(),
        })));
        Payload::WriteAnswer { outcome, reason: refused, version }
    }

    fn read(
        &mut self,
        settings: &Settings,
        request: MessageName,
        grant: Option<GrantNo>,
        token: Option<FencingToken>,
        out: &mut Effects,
    ) -> Payload {
        let client = request.client;
        let highest_before = self.highest_seen();
        let fence = settings.checks.fence().filter(|_| settings.fence_on_reads);
        let refused = match (fence, token) {
            _ if self.is_fenced_out(client) => Some(Reason::FencedOut),
            (Some(fence), Some(token)) => self.fence(fence, client, token),
            _ => None,
        };
        if let (None, Some(_), Some(token)) = (refused, fence, token) {
            self.raise(client, token);
        }
        let outcome = if refused.is_some() { Outcome::Rejected } else { Outcome::Accepted };
        out.push(Effect::Note(Note::Decided(Decision {
            request,
            is_write: false,
            client,
            grant,
            token,
            value: crate::id::ValueId::default(),
            key: None,
            version: self.version,
            lock_refused: false,
            computed_from: None,
            outcome,
            reason: refused,
            highest_before,
            highest_after: self.highest_seen(),
        })));
        Payload::ReadAnswer { refused, version: self.version }
    }

    /// What the first check that does not let a write pass has against it.
    fn objection(
        &self,
        settings: &Settings,
        now: Readings,
        client: ProcessId,
        write: &WriteRequest,
        holds: impl Fn(GrantNo) -> bool,
    ) -> Option<Objection> {
        if self.is_fenced_out(client) {
            return Some(Objection::Refused(Reason::FencedOut));
        }
        settings.checks.as_slice().iter().find_map(|check| {
            if *check == Check::IdempotencyKey {
                let first = self.recall(settings, now, write.key)?;
                return Some(Objection::Known { version: first.version });
            }
            self.refusal(*check, client, write, &holds).map(Objection::Refused)
        })
    }

    /// What one check has against a write.
    fn refusal(
        &self,
        check: Check,
        client: ProcessId,
        write: &WriteRequest,
        holds: &impl Fn(GrantNo) -> bool,
    ) -> Option<Reason> {
        match check {
            Check::None | Check::External | Check::IdempotencyKey => None,
            Check::Token | Check::TokenOneWriter => match write.token {
                None => Some(Reason::NoToken),
                Some(token) => self.fence(check, client, token),
            },
            Check::TokenEqual => match (write.token, self.adopted) {
                (None, _) => Some(Reason::NoToken),
                (Some(token), Some(adopted)) if token != adopted => Some(Reason::TokenDiffers),
                _ => None,
            },
            Check::Version => (write.version != self.version).then_some(Reason::VersionChanged),
            Check::LockKey => (!write.grant.is_some_and(holds)).then_some(Reason::NotTheHolder),
        }
    }

    /// What the fence has against a token.
    fn fence(&self, check: Check, client: ProcessId, token: FencingToken) -> Option<Reason> {
        if token < self.highest {
            return Some(Reason::StaleToken);
        }
        let is_anothers = token == self.highest && self.raised_by.is_some_and(|by| by != client);
        (check == Check::TokenOneWriter && is_anothers).then_some(Reason::NotTheHolder)
    }

    fn accept(
        &mut self,
        settings: &Settings,
        now: Readings,
        client: ProcessId,
        write: &WriteRequest,
    ) {
        self.version += 1;
        if let Some(token) = write.token {
            if settings.checks.has(Check::TokenEqual) {
                self.adopted = Some(token);
            }
            if settings.checks.fence().is_some() {
                self.raise(client, token);
            }
        }
        if let Some(key) = write.key.filter(|_| settings.checks.has(Check::IdempotencyKey)) {
            self.remembered.retain(|first| first.key != key);
            self.remembered.push(Remembered { key, at: now.monotonic, version: self.version });
        }
    }

    fn raise(&mut self, client: ProcessId, token: FencingToken) {
        self.highest = token;
        self.raised_by = Some(client);
    }

    /// The first result under that key, while it is remembered.
    fn recall(&self, settings: &Settings, now: Readings, key: Option<KeyId>) -> Option<Remembered> {
        let first = self.remembered.iter().find(|first| Some(first.key) == key)?;
        let is_kept =
            settings.retention.is_none_or(|retention| now.monotonic < first.at + retention);
        is_kept.then_some(*first)
    }

    fn is_fenced_out(&self, client: ProcessId) -> bool {
        self.fenced_out >> client.index() & 1 == 1
    }

    fn highest_seen(&self) -> FencingToken {
        self.adopted.unwrap_or(self.highest)
    }
}

fn reply(to: ProcessId, thread: Thread, label: Label, payload: Payload, out: &mut Effects) {
    let label = MessageName::from_label(label).answer().label();
    out.push(Effect::Send { to, thread, label, payload });
}

//! Handwritten traces for testing monitors and reports without the simulator.
//!
//! Times are plain numbers in tenths of a second, so `grant_to(105, A)` happens at 10.5 s. Grants
//! are numbered from 1 in the order in which they are added.

use crate::check::Monitors;
use crate::model::resource::{Check, ResourceKind};
use crate::report::Report;
use crate::sim::id::{FencingToken, GrantId, KeyId, ProcessId, RecordId, ResourceId, ValueId};
use crate::sim::kernel::{Label, Thread, ThrottleSlices};
use crate::sim::protocol::{
    BeliefEnd, Decision, ErrorNames, GrantEnd, Membership, MessageName, Note, Outcome, Payload,
    Reason, RequestKind, WriteRequest,
};
use crate::sim::time::{Duration, Instant};
use crate::trace::{MonitorConfig, PauseInfo, Record, RecordKind, RunInfo, Trace};

pub(crate) const A: ProcessId = ProcessId(0);
pub(crate) const B: ProcessId = ProcessId(1);
pub(crate) const C: ProcessId = ProcessId(2);
pub(crate) const SERVICE: ProcessId = ProcessId(3);
pub(crate) const STORAGE: ProcessId = ProcessId(4);

/// The idempotency key "invoice-7".
pub(crate) const FIRST_KEY: KeyId = KeyId(0);
/// The idempotency key "invoice-8".
pub(crate) const SECOND_KEY: KeyId = KeyId(1);

// The pauses that every run declares, as indexes into `RunInfo::pauses`.
pub(crate) const PROCESS_PAUSE: u16 = 0;
pub(crate) const WORKER_PAUSE: u16 = 1;
pub(crate) const RENEWER_PAUSE: u16 = 2;
pub(crate) const THROTTLE: u16 = 3;

/// The TTL of every lease, in tenths of a second.
const TTL: u64 = 100;

/// A builder for runs with clients A, B and C, one lock service and one storage resource. Times are
/// in tenths of a second.
pub(crate) struct TraceBuilder {
    pub(crate) run_info: RunInfo,
    pub(crate) config: MonitorConfig,
    pub(crate) trace: Trace,
    /// The highest token that the storage has accepted.
    highest: FencingToken,
    /// The number of writes that the storage has accepted.
    version: u32,
    /// The number of grants that [`Self::grant_to`] has added.
    grant_count: u32,
}

fn instant(tenths: u64) -> Instant {
    Instant::from_micros(tenths * 100_000)
}

/// Returns the token of a grant. The first grant has token 33.
fn token_of(grant_number: u32) -> FencingToken {
    FencingToken(32 + u64::from(grant_number))
}

/// Returns the id of a grant, given its number.
pub(crate) fn grant(grant_number: u32) -> GrantId {
    GrantId::after(grant_number - 1)
}

/// Returns the acceptance of a client's first write, sent under a grant with that grant's token.
/// Each client writes a value of its own, such as "by A".
pub(crate) fn write(client: ProcessId, grant_number: u32) -> Decision {
    let kind = RequestKind::Write;
    Decision {
        request: MessageName { client, kind, n: 1, attempt: 1, reply: false },
        is_write: true,
        client,
        grant: Some(grant(grant_number)),
        token: Some(token_of(grant_number)),
        value: ValueId(client.0.into()),
        key: None,
        version: 0,
        lock_denied: false,
        computed_from: None,
        outcome: Outcome::Accepted,
        reason: None,
        highest_before: FencingToken(0),
        highest_after: FencingToken(0),
    }
}

pub(crate) fn read(client: ProcessId, grant_number: u32) -> Decision {
    Decision { is_write: false, ..write(client, grant_number) }
}

pub(crate) fn rejected(decision: Decision, reason: Reason) -> Decision {
    Decision { outcome: Outcome::Rejected, reason: Some(reason), ..decision }
}

impl TraceBuilder {
    /// Creates an empty run that ends at `until`, with a TTL of 10 s.
    pub(crate) fn new(until: u64) -> Self {
        let pause = |cause, scope, slices| PauseInfo {
            process: A,
            index: 0,
            cause,
            label: None,
            scope,
            pinned: false,
            stops_clock: false,
            slices,
        };
        let slices = Some(ThrottleSlices {
            run: Duration::from_millis(10),
            stall: Duration::from_millis(90),
        });

        let run_info = RunInfo {
            names: ["A", "B", "C", "service", "storage"].map(str::to_owned).to_vec(),
            client_count: 3,
            node_count: 1,
            values: ["by A", "by B", "by C"].map(str::to_owned).to_vec(),
            keys: vec!["invoice-7".to_owned(), "invoice-8".to_owned()],
            pauses: vec![
                pause("gc", Thread::Any, None),
                pause("sigstop", Thread::Worker, None),
                pause("gc", Thread::Renewer, None),
                pause("cpu-throttle", Thread::Any, slices),
            ],
            steps: vec![Vec::new(); 3],
            checks: vec![vec![Check::Token]],
            kinds: vec![ResourceKind::Log],
            errors: ErrorNames::NONE,
            ..RunInfo::default()
        };

        let config =
            MonitorConfig { ttl: Some(instant(TTL).since(Instant::ZERO)), until: instant(until) };
        // The storage has seen the token before that of the first grant.
        let highest = token_of(0);
        Self { run_info, config, trace: Trace::default(), highest, version: 0, grant_count: 0 }
    }

    fn push(
        &mut self,
        at: u64,
        process: ProcessId,
        cause: Option<RecordId>,
        kind: RecordKind,
    ) -> RecordId {
        let number = RecordId::after(self.trace.records.len() as u32);
        let at = instant(at);
        self.trace.records.push(Record { number, cause, at, process, kind });
        number
    }

    pub(crate) fn event(&mut self, at: u64, process: ProcessId, event: RecordKind) -> RecordId {
        self.push(at, process, None, event)
    }

    pub(crate) fn note(&mut self, at: u64, process: ProcessId, note: Note) -> RecordId {
        self.push(at, process, None, RecordKind::Note { note, refers_to: None })
    }

    /// Adds the next grant, with the next token.
    pub(crate) fn grant_to(&mut self, at: u64, client: ProcessId) -> RecordId {
        self.grant_count += 1;
        let token = Some(token_of(self.grant_count));
        self.grant_with_token(at, client, token)
    }

    pub(crate) fn grant_with_token(
        &mut self,
        at: u64,
        client: ProcessId,
        token: Option<FencingToken>,
    ) -> RecordId {
        let is_grant = |record: &&Record| {
            matches!(record.kind, RecordKind::Note { note: Note::Granted { .. }, .. })
        };
        let earlier_grants = self.trace.records.iter().filter(is_grant).count();
        let grant = GrantId::after(earlier_grants as u32);
        let refers_to = Some(instant(at + TTL));
        let note = Note::Granted { grant, client, token };
        self.push(at, SERVICE, None, RecordKind::Note { note, refers_to })
    }

    pub(crate) fn end_grant(&mut self, at: u64, grant_number: u32, by: GrantEnd) -> RecordId {
        self.note(at, SERVICE, Note::GrantEnded { grant: grant(grant_number), by })
    }

    pub(crate) fn start_belief(
        &mut self,
        at: u64,
        client: ProcessId,
        grant_number: u32,
    ) -> RecordId {
        let token = Some(token_of(grant_number));
        self.note(at, client, Note::BeliefStarted { grant: grant(grant_number), token })
    }

    pub(crate) fn end_belief(&mut self, at: u64, client: ProcessId, grant_number: u32) -> RecordId {
        let reason = BeliefEnd::Released;
        self.note(at, client, Note::BeliefEnded { grant: grant(grant_number), reason })
    }

    /// Starts one of the declared pauses, such as [`PROCESS_PAUSE`]. Only [`Self::resume`] ends it.
    pub(crate) fn start_pause(
        &mut self,
        from: u64,
        client: ProcessId,
        pause: u16,
        to: u64,
    ) -> RecordId {
        let until = instant(to);
        self.event(from, client, RecordKind::PauseStarted { pause, until })
    }

    pub(crate) fn resume(&mut self, at: u64, client: ProcessId, pause: u16) -> RecordId {
        self.event(at, client, RecordKind::PauseEnded { pause })
    }

    pub(crate) fn send_write(&mut self, at: u64, client: ProcessId, grant_number: u32) -> RecordId {
        let request = WriteRequest {
            grant: Some(grant(grant_number)),
            token: None,
            value: ValueId(0),
            version: 0,
            key: None,
            lock_denied: false,
            computed_from: None,
            membership: Membership::Original,
        };
        let payload = Payload::Write(request);
        let label = write(client, grant_number).request.label();
        let kind = RecordKind::Sent { to: STORAGE, label, payload, arrives_at: None };
        self.event(at, client, kind)
    }

    /// Adds a request and the storage's decision. An accepted operation raises the fence.
    pub(crate) fn decide(&mut self, at: u64, decision: Decision) -> RecordId {
        // The monitors take the grant from the decision, so the request can name any grant.
        let message = self.send_write(at, decision.client, 1);
        self.decide_on(at, Some(message), decision)
    }

    /// Adds the storage's decision on a request that was already sent.
    pub(crate) fn decide_on(
        &mut self,
        at: u64,
        message: Option<RecordId>,
        decision: Decision,
    ) -> RecordId {
        let from = decision.client;
        let cause = message.map(|message| {
            self.push(
                at,
                STORAGE,
                Some(message),
                RecordKind::Delivered { message, from, label: Label(0) },
            )
        });

        let highest_before = self.highest;
        if decision.outcome == Outcome::Accepted {
            self.highest = self.highest.max(decision.token.unwrap_or_default());
            self.version += u32::from(decision.is_write);
        }

        let highest_after = self.highest;
        let version = self.version;
        let decision = Decision { highest_before, highest_after, version, ..decision };
        let note = Note::Decided(decision);
        self.push(at, STORAGE, cause, RecordKind::Note { note, refers_to: None })
    }

    pub(crate) fn read_cache(&mut self, at: u64, client: ProcessId, version: u32) -> RecordId {
        self.note(at, client, Note::CacheRead { resource: ResourceId(0), version })
    }

    /// Delivers the response to the client's write.
    pub(crate) fn deliver_response(&mut self, at: u64, client: ProcessId) -> RecordId {
        let label = write(client, 1).request.response().label();
        // The monitors match a response by its label, so the `Sent` record is a placeholder.
        let message = RecordId::after(0);
        self.event(at, client, RecordKind::Delivered { message, from: STORAGE, label })
    }

    /// Adds an idempotency key to a write.
    pub(crate) fn keyed(decision: Decision, key: KeyId) -> Decision {
        Decision { key: Some(key), ..decision }
    }

    pub(crate) fn monitors(&self) -> Monitors {
        Monitors::replay(&self.run_info, &self.config, &self.trace)
    }

    pub(crate) fn report(&self) -> Report {
        Report::new(&self.run_info, &self.config, &self.trace)
    }

    /// Builds the paused-holder scenario: A is paused from 4.2 s to 15.2 s and B writes at 12.0 s.
    /// `last` is the decision on A's write at 15.3 s.
    pub(crate) fn paused_holder(last: Decision) -> Self {
        let mut builder = Self::new(220);
        builder.note(4, A, Note::WaitStarted);
        builder.grant_to(5, A);
        builder.note(6, A, Note::WaitEnded);
        builder.start_belief(6, A, 1);
        builder.note(17, B, Note::WaitStarted);
        builder.note(42, A, Note::Checked { at_service: true, holds: true });
        builder.start_pause(42, A, PROCESS_PAUSE, 152);
        builder.end_grant(105, 1, GrantEnd::Expiry);
        builder.grant_to(110, B);
        builder.note(113, B, Note::WaitEnded);
        builder.start_belief(113, B, 2);
        let sent = builder.send_write(117, B, 2);
        builder.decide_on(120, Some(sent), write(B, 2));
        builder.resume(152, A, PROCESS_PAUSE);
        let sent = builder.send_write(152, A, 1);
        builder.decide_on(153, Some(sent), last);
        builder.end_belief(154, A, 1);
        builder.end_grant(210, 2, GrantEnd::Expiry);
        builder
    }
}

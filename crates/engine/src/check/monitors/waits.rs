//! Finds the waits of a run, and the state of the lock in each part of them.
//!
//! A *wait* is a longest span in which some client wants the lock, and no holder is both running and
//! aware that it holds it. The metric, the findings, the drawing and the headline all use it.

use crate::check::monitors::interval::{Cursor, Interval};
use crate::check::{ClientSet, RawFinding};
use crate::sim::copy::clone_in_place;
use crate::sim::id::{GrantId, ProcessId, RecordId};
use crate::sim::kernel::Thread;
use crate::sim::protocol::{BeliefEnd, ExitCause, MessageName, Note, Payload, RequestKind};
use crate::sim::time::{Duration, Instant, TimeRange};
use crate::trace::{PauseInfo, Record, RecordKind, RunInfo};
use crate::verdict::FindingId;

/// The longest acceptable wait for a lock that has no TTL.
pub(super) const MAX_WAIT_WITHOUT_TTL: Duration = Duration::from_seconds(10);

/// The way in which a client's program ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Termination {
    /// Its process crashed.
    Crashed,
    /// It was asked to shut down.
    ShutDown,
    /// It exited early.
    Exited,
    /// It ran its last step.
    Finished,
}

/// The state of a holder that is not using the lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IdleHolder {
    /// A pause has stopped its program. A throttled holder still runs.
    Paused,
    /// It is gone without releasing. A holder that has finished but keeps renewing is a leader, and
    /// counts as running.
    Gone(Termination),
    /// It took its lease for lost, and did not release it.
    GaveUp,
    /// It has sent a release, which has not ended its grant.
    Releasing,
    /// It does not know that it holds the lock.
    Unaware,
}

/// The state of the lock while nobody works.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LockState {
    /// If several clients hold the lock, this is the first in the scenario.
    Held { holder: ProcessId, state: IdleHolder },
    /// This client's open transaction blocks the others.
    Uncommitted(ProcessId),
    /// `running` has the waiters that are not paused.
    Free { running: ClientSet },
}

/// A part of a wait in which nothing changes. Its interval has the clients that want the lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Phase {
    pub(crate) interval: Interval,
    pub(crate) lock: LockState,
}

#[derive(Debug, Default)]
pub(crate) struct Waits {
    clients: Vec<Client>,
    /// For each of the run's pauses, whether it stops the thread that runs the client's program.
    stops_worker: Vec<bool>,
    /// The clients that wait in an `acquire` step.
    pub(super) waiting: ClientSet,
    /// The clients whose `try_acquire` found a holder that will not use the lock. They want the lock
    /// for as long as it stays that way.
    denied: ClientSet,
    /// The clients that the open transaction has blocked, and its owner.
    blocked: Option<Transaction>,
    /// The clients that hold a grant, according to the lock service.
    holding: ClientSet,
    /// The last time at which the lock was free or in use.
    last_used_at: Instant,
    /// `None` unless the lock is a queue's job.
    job: Option<QueuedJob>,
    cursor: Cursor,
    phases: Vec<Phase>,
}

clone_in_place!(Waits {
    clients,
    stops_worker,
    waiting,
    denied,
    blocked,
    holding,
    last_used_at,
    job,
    cursor,
    phases
});

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum QueuedJob {
    New,
    Delivered(GrantId),
    /// A worker that still asks for the job is not kept from any work.
    Done,
}

#[derive(Clone, Copy, Debug)]
struct Transaction {
    owner: ProcessId,
    blocks: ClientSet,
}

#[derive(Clone, Copy, Debug, Default)]
struct Client {
    /// The number of pauses that have stopped its program.
    pause_count: u16,
    /// Whether it goes on as a leader if its program ends with the lock.
    leads_when_finished: bool,
    /// Set while its process is down or has exited.
    termination: Option<Termination>,
    is_believing: bool,
    /// Whether it has sent a release since its last grant.
    has_released: bool,
    /// How it first left its last grant behind. A restart does not bring the grant back.
    departure: Option<IdleHolder>,
}

impl Client {
    /// Returns why the client would not use the lock if it held it.
    fn idleness(&self) -> Option<IdleHolder> {
        let paused = (self.pause_count > 0).then_some(IdleHolder::Paused);
        if self.is_believing && self.departure.is_none() {
            return paused;
        }
        let released = self.has_released.then_some(IdleHolder::Releasing);
        released.or(self.departure).or(paused).or(Some(IdleHolder::Unaware))
    }

    fn depart(&mut self, how: IdleHolder) {
        self.departure.get_or_insert(how);
    }

    fn terminate(&mut self, how: Termination) {
        self.termination = Some(how);
        self.is_believing = false;
        self.depart(IdleHolder::Gone(how));
    }
}

impl Waits {
    pub(super) fn reset(&mut self, run_info: &RunInfo) {
        self.clients.clear();
        self.clients.extend(run_info.leases.iter().map(|lease| Client {
            leads_when_finished: lease.renew_every.is_some(),
            ..Client::default()
        }));
        self.clients.resize(run_info.client_count, Client::default());

        let stops_worker =
            |pause: &PauseInfo| pause.slices.is_none() && pause.scope != Thread::Renewer;
        self.stops_worker.clear();
        self.stops_worker.extend(run_info.pauses.iter().map(stops_worker));

        self.waiting = ClientSet::EMPTY;
        self.denied = ClientSet::EMPTY;
        self.blocked = None;
        self.holding = ClientSet::EMPTY;
        self.last_used_at = Instant::ZERO;
        self.job = run_info.release_completes_job.then_some(QueuedJob::New);
        self.cursor = Cursor::default();
        self.phases.clear();
    }

    #[inline]
    pub(super) fn observe(&mut self, record: &Record) {
        match record.kind {
            // A reentrant lock was acquired more often than released, so finishing leaks it.
            RecordKind::Sent { to, payload: Payload::StillHeld { .. }, .. } => {
                let client = self.update(record, to);
                client.leads_when_finished = false;
                client.has_released = false;
            }
            RecordKind::Sent { payload: Payload::Released { grant }, .. }
                if self.job == Some(QueuedJob::Delivered(grant)) =>
            {
                self.advance(record.at, Some(record.number));
                self.job = Some(QueuedJob::Done);
            }
            RecordKind::Note { note: Note::Granted { client, grant, .. }, .. } => {
                self.job = self.job.and(Some(QueuedJob::Delivered(grant)));
                let client = self.update(record, client);
                client.has_released = false;
                if !client.is_believing {
                    client.departure = client.termination.map(IdleHolder::Gone);
                }
            }
            RecordKind::Note { note: Note::Blocked { client, by }, .. } => {
                self.advance(record.at, Some(record.number));
                let others = self.blocked.map_or(ClientSet::EMPTY, |open| open.blocks);
                let blocks = others.union(ClientSet::only(client));
                self.blocked = Some(Transaction { owner: by, blocks });
            }
            RecordKind::Note { note: Note::Unblocked, .. } => {
                self.advance(record.at, Some(record.number));
                self.blocked = None;
            }
            _ if record.process.index() < self.clients.len() => self.observe_client(record),
            _ => {}
        }
    }

    fn observe_client(&mut self, record: &Record) {
        let id = record.process;
        let stops_worker = |pause: u16| self.stops_worker.get(usize::from(pause)) == Some(&true);
        match record.kind {
            RecordKind::PauseStarted { pause, .. } if stops_worker(pause) => {
                self.update(record, id).pause_count += 1;
            }
            RecordKind::PauseEnded { pause } if stops_worker(pause) => {
                let client = self.update(record, id);
                client.pause_count = client.pause_count.saturating_sub(1);
            }
            RecordKind::Crashed => {
                self.update(record, id).terminate(Termination::Crashed);
                self.waiting.remove(id);
            }
            RecordKind::Restarted => self.update(record, id).termination = None,
            RecordKind::Sent { label, .. }
                if MessageName::has_kind(label, RequestKind::Release) =>
            {
                self.update(record, id).has_released = true;
            }
            RecordKind::Sent { payload: Payload::Acquire { waits: false, .. }, label, .. }
                if MessageName::has_kind(label, RequestKind::Acquire) && self.is_abandoned() =>
            {
                self.advance(record.at, Some(record.number));
                self.denied.insert(id);
            }
            RecordKind::Note { ref note, .. } => self.observe_note(record, note),
            _ => {}
        }
    }

    fn observe_note(&mut self, record: &Record, note: &Note) {
        let id = record.process;
        match *note {
            Note::WaitStarted => {
                self.advance(record.at, Some(record.number));
                self.waiting.insert(id);
            }
            Note::WaitEnded => {
                self.advance(record.at, Some(record.number));
                self.waiting.remove(id);
            }
            Note::BeliefStarted { .. } => {
                let client = self.update(record, id);
                client.is_believing = true;
                client.has_released = false;
                client.departure = None;
            }
            Note::BeliefEnded { reason, .. } => {
                let client = self.update(record, id);
                client.is_believing = false;
                if matches!(reason, BeliefEnd::Lost(_)) {
                    client.depart(IdleHolder::GaveUp);
                }
            }
            Note::ProgramEnded => {
                let client = self.update(record, id);
                if client.is_believing && !client.leads_when_finished {
                    client.depart(IdleHolder::Gone(Termination::Finished));
                }
            }
            Note::ProgramRestarted => {
                let client = self.update(record, id);
                client.termination = None;
                if client.is_believing {
                    client.departure = None;
                }
            }
            Note::Exited { reason } => {
                let how = match reason {
                    ExitCause::Shutdown => Termination::ShutDown,
                    _ => Termination::Exited,
                };
                self.update(record, id).terminate(how);
                self.waiting.remove(id);
            }
            _ => {}
        }
    }

    pub(super) fn set_holders(&mut self, record: &Record, holding: ClientSet) {
        self.advance(record.at, Some(record.number));
        self.holding = holding;
    }

    /// Accounts for the time up to `record`, and returns a client for the caller to update.
    fn update(&mut self, record: &Record, client: ProcessId) -> &mut Client {
        self.advance(record.at, Some(record.number));
        &mut self.clients[client.index()]
    }

    /// Returns the state of the first holder, unless the lock is free or some holder works.
    fn idle_holder(&self) -> Option<LockState> {
        let mut first = None;
        for holder in self.holding.iter() {
            let state = self.clients[holder.index()].idleness()?;
            first.get_or_insert(LockState::Held { holder, state });
        }
        first
    }

    /// Returns whether the lock has a holder that is idle, and not just paused.
    fn is_abandoned(&self) -> bool {
        matches!(self.idle_holder(), Some(LockState::Held { state, .. }) if state != IdleHolder::Paused)
    }

    /// Adds the time up to `at` to the current wait, if there is one. Must be called before any
    /// state changes. `record` is the cause of that change, or `None` at the end of the run.
    fn advance(&mut self, at: Instant, record: Option<RecordId>) {
        if !self.is_abandoned() {
            self.denied = ClientSet::EMPTY;
            self.last_used_at = at;
        }

        let Some(elapsed) = self.cursor.advance(at, record) else { return };
        let blocked = self.blocked.map_or(ClientSet::EMPTY, |open| open.blocks);
        let wanting = self.waiting.union(self.denied).union(blocked);
        if wanting.is_empty() || self.job == Some(QueuedJob::Done) {
            return;
        }
        let lock = match self.idle_holder() {
            Some(held) => held,
            None if !self.holding.is_empty() => return,
            None if let Some(open) = self.blocked => LockState::Uncommitted(open.owner),
            None => {
                let mut running = wanting;
                let is_paused = |id: &ProcessId| self.clients[id.index()].pause_count > 0;
                wanting.iter().filter(is_paused).for_each(|id| running.remove(id));
                LockState::Free { running }
            }
        };

        let next = Phase { interval: Interval { clients: wanting, ..elapsed }, lock };
        match self.phases.last_mut() {
            Some(last)
                if last.precedes(&next)
                    && last.lock == lock
                    && last.interval.clients == wanting =>
            {
                last.interval.extend(next.interval);
            }
            _ => self.phases.push(next),
        }
    }

    /// Narrows a finding to the longest wait within it, and to the clients in that wait. Returns
    /// `None` if nobody waited.
    pub(super) fn narrow(&self, finding: &RawFinding) -> Option<RawFinding> {
        let limits = finding.range();
        let first = self.phases.partition_point(|it| it.interval.range.to <= limits.from);
        let end = self.phases.partition_point(|it| it.interval.range.from < limits.to);
        let waits = self.phases.get(first..end)?.chunk_by(Phase::precedes).map(span);
        let narrowed = waits.map(|Interval { range, clients, .. }| {
            let at = range.from.max(limits.from);
            RawFinding {
                at,
                duration: Some(range.to.min(limits.to).since(at)),
                clients,
                ..*finding
            }
        });
        narrowed.max_by_key(|it| it.duration)
    }

    /// Returns the phases of each wait, in order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &[Phase]> {
        self.phases.chunk_by(Phase::precedes)
    }

    pub(super) fn longest(&self) -> Duration {
        self.iter().map(|wait| span(wait).range.duration()).max().unwrap_or_default()
    }

    /// Ends the run, and reports the waits that outlast the TTL, and the holders that fill as much
    /// of a wait. Without a TTL, a holder is also reported if nothing is going to end its grant.
    pub(super) fn finish(
        &mut self,
        end: Instant,
        ttl: Option<Duration>,
        findings: &mut Vec<RawFinding>,
    ) {
        self.advance(end, None);
        let max_wait = ttl.unwrap_or(MAX_WAIT_WITHOUT_TTL);
        let waits = self.iter().map(span).filter(|wait| wait.range.duration() > max_wait);
        findings.extend(waits.map(|wait| wait.finding(FindingId::Unavailability)));

        let is_same = |one: &Phase, next: &Phase| one.precedes(next) && one.blame() == next.blame();
        for phases in self.phases.chunk_by(is_same) {
            let Some((id, holder)) = phases[0].blame() else { continue };
            let interval = Interval { clients: ClientSet::only(holder), ..span(phases) };
            let TimeRange { from, to } = interval.range;
            let is_too_long = match id {
                // A grant whose response was lost lasts exactly one TTL.
                FindingId::UnawareHolder => to.since(from) >= max_wait,
                _ => to.since(from) > max_wait,
            };
            // A wait also ends when the waiters give up, although the lock stays unused.
            let is_permanent = to == end || from >= self.last_used_at;
            if is_too_long || (ttl.is_none() && is_permanent) {
                findings.push(interval.finding(id));
            }
        }
    }
}

impl Phase {
    fn precedes(&self, next: &Self) -> bool {
        self.interval.range.to == next.interval.range.from
    }

    /// Returns the finding that the holder gets if it stays in this state for too long.
    const fn blame(&self) -> Option<(FindingId, ProcessId)> {
        let LockState::Held { holder, state } = self.lock else { return None };
        Some((state.finding(), holder))
    }
}

impl IdleHolder {
    pub(crate) const fn finding(self) -> FindingId {
        match self {
            Self::Paused => FindingId::StuckHolder,
            Self::Gone(_) | Self::GaveUp => FindingId::OrphanedLock,
            Self::Releasing | Self::Unaware => FindingId::UnawareHolder,
        }
    }
}

/// Joins consecutive phases, of which there must be at least one.
pub(crate) fn span(phases: &[Phase]) -> Interval {
    let mut whole = phases[0].interval;
    phases[1..].iter().for_each(|phase| whole.extend(phase.interval));
    whole
}

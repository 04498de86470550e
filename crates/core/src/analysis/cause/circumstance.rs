//! Finds in the trace what a fault met, such as a client that had finished or a holder with a write
//! to make. Where no record proves anything, there is no circumstance.

use crate::report::evidence::{Circumstance, Event, HolderFate, IdleState, Succession};
use crate::run::Run;
use crate::sim::id::{ProcessId, RecordId};
use crate::sim::kernel::{Hop, LossCause};
use crate::sim::protocol::{
    BeliefEnd, ExitCause, GrantEnd, MessageName, Note, Outcome, RequestKind,
};
use crate::sim::time::{Duration, Instant, TimeRange};
use crate::trace::Role;
use crate::trace::history::{ClientStatus, Grant, History, Message, Operation};

/// A pause or a fault that happens at some point of a run, unlike the drift of a clock.
pub(super) struct Incident {
    pub(super) kind: IncidentKind,
    pub(super) noun: Noun,
    /// The clause for the story if the incident never started. Otherwise its cause has the clause.
    pub(super) event: Option<String>,
    /// The client or Raft replica that it affects, if there is just one.
    pub(super) process: Option<ProcessId>,
    /// Its period, which is empty if it takes no time.
    pub(super) range: TimeRange,
    /// The records of its start.
    pub(super) records: Vec<RecordId>,
}

/// The words that refer to an incident.
pub(super) struct Noun {
    word: &'static str,
    /// The name of the process that it happens to, if that helps to tell it from others.
    owner: Option<String>,
}

impl Noun {
    pub(super) const fn the(word: &'static str) -> Self {
        Self { word, owner: None }
    }

    pub(super) fn of(owner: &str, word: &'static str) -> Self {
        Self { word, owner: Some(owner.to_owned()) }
    }

    /// Returns "the pause", for a text that is about this incident alone.
    pub(super) fn short(&self) -> String {
        format!("the {}", self.word)
    }

    /// Returns "A's pause" or "the partition".
    pub(super) fn full(&self) -> String {
        match &self.owner {
            Some(owner) => format!("{owner}'s {}", self.word),
            None => self.short(),
        }
    }
}

pub(super) enum IncidentKind {
    Pause,
    /// A crash or a shutdown.
    Termination,
    /// A partition that cuts these links.
    Partition(Vec<Hop>),
    /// A fault of one message, which is lost if `is_lost` is set.
    Message {
        name: MessageName,
        is_lost: bool,
    },
    /// A resource's restart without its fence.
    ForgottenFence,
    Other,
}

/// An incident with the run in which it happened.
#[derive(Clone, Copy)]
struct Context<'a> {
    incident: &'a Incident,
    run: &'a Run,
    history: &'a History,
    /// Whether a rerun has shown that the incident changed no write.
    is_harmless: bool,
}

impl Incident {
    /// Creates an incident without a process or records, in a run that lasts until `end`.
    pub(super) fn new(kind: IncidentKind, noun: Noun, range: TimeRange, end: Instant) -> Self {
        let event = (range.from > end).then(|| format!("{} was still to come", noun.full()));
        Self { kind, noun, event, process: None, range, records: Vec::new() }
    }

    /// Marks the incident as one that did not happen. `event` says so in the story.
    pub(super) fn never_started(self, event: String) -> Self {
        Self { event: self.event.or(Some(event)), ..self }
    }

    pub(super) const fn has_started(&self) -> bool {
        self.event.is_none()
    }

    /// Returns whether a headline about a missing write of `client` names this incident.
    pub(super) fn is_self_evident_for(&self, client: ProcessId) -> bool {
        use IncidentKind::{Message, Termination};
        self.process == Some(client)
            && matches!(self.kind, Termination | Message { is_lost: true, .. })
    }

    /// Returns what the incident met, or `None` if the trace has nothing to say about that.
    pub(super) fn circumstance(&self, run: &Run, is_harmless: bool) -> Option<Circumstance> {
        let context = Context { incident: self, run, history: &run.report.history, is_harmless };
        match &self.kind {
            _ if self.range.from > context.history.end => Some(Circumstance::AfterEnd),
            IncidentKind::Message { name, .. } if !self.has_started() => {
                Some(Circumstance::NeverSent(*name))
            }
            _ if !self.has_started() => context.idle(self.process?),
            IncidentKind::Partition(cuts) if !context.has_traffic(cuts) => {
                Some(Circumstance::UnusedLinks(cuts.clone()))
            }
            IncidentKind::Message { name, is_lost } => context.message(*name).filter(|_| !is_lost),
            IncidentKind::ForgottenFence => None,
            _ if run.plan.run_info.group.is_some() => context.group_member(self.process?),
            IncidentKind::Partition(cuts) => context.lost_message(cuts).or_else(|| context.lock()),
            _ => context.lock(),
        }
    }
}

impl<'a> Context<'a> {
    fn event(self, record: RecordId) -> Event {
        Event { record, at: self.run.trace.get(record).at }
    }

    /// Returns whether a message was on one of the links at any time during the incident.
    fn has_traffic(self, links: &[Hop]) -> bool {
        let TimeRange { from, to } = self.incident.range;
        self.history.messages.iter().any(|message| {
            let is_over = message.arrivals().last().is_some_and(|arrival| arrival.at < from);
            message.sent_at < to
                && !is_over
                && links.contains(&Hop { from: message.from, to: message.to })
        })
    }

    /// Returns the first message that was lost on one of the links that a partition `cuts`.
    fn lost_message(self, cuts: &[Hop]) -> Option<Circumstance> {
        let range = self.incident.range;
        let is_hindered = |message: &&Message| {
            let is_lost = message
                .arrival
                .is_some_and(|it| it.loss == Some(LossCause::Partition) && it.at >= range.from);
            // A retransmission may have delivered it after all.
            is_lost
                && message.duplicates.is_empty()
                && cuts.contains(&Hop { from: message.from, to: message.to })
        };
        let message = self
            .history
            .messages
            .iter()
            .take_while(|it| it.sent_at < range.to)
            .find(is_hindered)?;
        let name = message.name;
        // The fate of the lease says more than that of a renewal. One copy of a request to several
        // nodes says nothing about the others.
        let has_copies =
            self.history.messages.iter().filter(|other| other.name == name).count() > 1;
        if has_copies || matches!(name.kind, RequestKind::Renew | RequestKind::Peer) {
            return None;
        }

        let sent = self.event(message.record);
        let next_attempt =
            MessageName { attempt: name.attempt.saturating_add(1), reply: false, ..name };
        let retry = self
            .history
            .messages
            .iter()
            .find(|next| next.name == next_attempt && next.record > sent.record);
        // A client that had already tried again did not miss this message.
        if retry.is_some_and(|retry| retry.sent_at < range.from) {
            return None;
        }
        Some(Circumstance::Lost { name, sent, retry: retry.map(|retry| self.event(retry.record)) })
    }

    /// Returns the timing of a delayed or duplicated write, or else the fate of its sender's lease.
    fn message(self, name: MessageName) -> Option<Circumstance> {
        if name.kind != RequestKind::Write || name.reply {
            let grant = self.grant_during()?;
            return Some(holder(grant, self.fate(grant)?));
        }
        let request = self.history.messages.iter().find(|message| message.name == name)?;
        let write =
            self.history.writes.iter().rfind(|it| it.sent_record == Some(request.record))?;
        let grant = self.history.grant(write.grant?)?;
        Some(holder(grant, self.write_timing(grant, write)?))
    }

    fn group_member(self, replica: ProcessId) -> Option<Circumstance> {
        if self.run.plan.run_info.role(replica) == Role::Client {
            return self.idle(replica);
        }
        let group = self.history.group.as_ref()?;
        let start = self.incident.range.from;
        let own = group.leaders().find(|role| {
            role.replica == replica && (role.range.from..=role.range.to).contains(&start)
        });
        let Some(own) = own else { return Some(Circumstance::Follower(replica)) };
        let next = group.leaders().find(|next| next.term > own.term);
        let next =
            next.map(|next| Succession { process: next.replica, event: self.event(next.record) });
        // An old leader that has been replaced only thinks that it leads.
        next.is_none_or(|next| next.event.at > start)
            .then_some(Circumstance::Leader { replica, next })
    }

    /// Returns the state of the affected client's lease, or of any lease for a fault of the service.
    fn lock(self) -> Option<Circumstance> {
        let idle = self.incident.process.and_then(|client| self.idle(client));
        let Some(grant) = self.grant_during() else {
            return idle.or(Some(Circumstance::NotHeld(self.incident.process)));
        };
        let is_termination = matches!(self.incident.kind, IncidentKind::Termination)
            && self.incident.process.is_some();
        let is_running = matches!(
            idle,
            None | Some(Circumstance::Idle {
                state: IdleState::Waiting | IdleState::NotStarted,
                ..
            })
        );
        // A client that is down does not learn of a grant that arrives in the meantime.
        if !is_running || (is_termination && grant.at > self.incident.range.from) {
            return idle;
        }

        let fate =
            if is_termination {
                let next = self.history.grants.get(grant.id.index() + 1);
                Some(HolderFate::Replaced(next.map(|next| Succession {
                    process: next.client,
                    event: self.event(next.record),
                })))
            } else {
                self.fate(grant)
            };
        self.earlier_write(grant)
            .filter(|_| self.is_harmless)
            .or(fate)
            .map(|fate| holder(grant, fate))
            .or(idle)
    }

    /// Returns a client's state just before the incident, unless it was running a step.
    fn idle(self, client: ProcessId) -> Option<Circumstance> {
        let start = self.incident.range.from;
        if self.run.plan.run_info.role(client) != Role::Client || start == Instant::ZERO {
            return None;
        }
        let state = match self.history.activity_at(client, start - Duration::from_micros(1)).status
        {
            // A client that has just restarted did start before.
            ClientStatus::NotStarted
                if self.history.outages_of(client).any(|it| it.range.from < start) =>
            {
                return None;
            }
            ClientStatus::NotStarted => IdleState::NotStarted,
            ClientStatus::WaitingForLock => IdleState::Waiting,
            ClientStatus::Finished | ClientStatus::Exited(ExitCause::Step) => IdleState::Finished,
            ClientStatus::Exited(_) => IdleState::Quit,
            ClientStatus::Down => IdleState::Down,
            ClientStatus::Step(_) | ClientStatus::AwaitingResponse(_) => return None,
        };
        // "A had already finished" would baffle beside an effect on A's next run.
        (self.is_harmless || state == IdleState::Waiting)
            .then_some(Circumstance::Idle { client, state })
    }

    /// Returns the first grant of the affected client, or of anyone, that the incident overlaps.
    fn grant_during(self) -> Option<&'a Grant> {
        let TimeRange { from, to } = self.incident.range;
        self.history.grants.iter().find(|grant| {
            // A fault that ends a grant does so at its own first instant.
            let was_active = grant.held.iter().any(|held| held.from <= to && from <= held.to);
            was_active && self.incident.process.is_none_or(|client| grant.client == client)
        })
    }

    fn earlier_write(self, grant: &Grant) -> Option<HolderFate> {
        let last = self.history.writes.iter().rfind(|write| write.grant == Some(grant.id))?;
        // "Had already written" must be true of all of the client's writes.
        let mut later = self.history.writes.iter().filter(|write| write.record > last.record);
        (last.decided_at < self.incident.range.from && !later.any(|it| it.client == grant.client))
            .then_some(HolderFate::HadWritten { write: last.record })
    }

    /// Returns the most telling fact about a grant and its next write.
    fn fate(self, grant: &Grant) -> Option<HolderFate> {
        let TimeRange { from, to } = self.incident.range;
        let next_write = self
            .history
            .writes
            .iter()
            .find(|it| it.grant == Some(grant.id) && it.decided_at >= from);

        // A later renewal can revive a grant, so its last end does not tell the whole story.
        let lapses = grant.lapses.iter().map(|lapse| (lapse.ended, lapse.end_record));
        let mut endings = lapses.chain(grant.ended.zip(grant.end_record));
        if let Some((ending, record)) =
            endings.find(|(it, _)| (from..=to).contains(&it.at) && it.cause != GrantEnd::Release)
        {
            let fresh_read = next_write.and_then(|write| self.fresh_read(write));
            return Some(HolderFate::Ended {
                cause: ending.cause,
                end: self.event(record),
                fresh_read,
            });
        }

        let mut notes = self.history.clients[grant.client.index()].notes_between(from, to);
        let step_down = notes.find(|it| match it.note {
            Note::BeliefEnded { grant: lost, reason: BeliefEnd::Lost(_) } => lost == grant.id,
            _ => false,
        });
        let is_related = self.incident.process.is_some() || !self.is_harmless;
        self.renewal_in_pause(grant)
            .or_else(|| self.write_timing(grant, next_write.filter(|_| is_related)?))
            .or(step_down.map(|note| HolderFate::GaveUp(note.record)))
    }

    /// Returns a renewal without which the lease would have expired during its holder's pause.
    fn renewal_in_pause(self, grant: &Grant) -> Option<HolderFate> {
        let range = self.incident.range;
        let is_paused =
            matches!(self.incident.kind, IncidentKind::Pause) && self.incident.process.is_some();
        let expiry = self.history.service_at(range.from.max(grant.at)).expires_at?;
        if !is_paused || expiry > range.to || !grant.holds_at(range.to) {
            return None;
        }
        let trace = &self.run.trace;
        let mut requests =
            grant.renewals.iter().filter_map(|it| trace.originating_request(trace.get(it.record)));
        let request = requests
            .find(|it| it.process == grant.client && range.from < it.at && it.at < range.to)?;
        Some(HolderFate::KeptAlive { renewal: request.number })
    }

    /// Returns the writer's first read of the resource, if it explains why the write did no harm.
    fn fresh_read(self, write: &Operation) -> Option<RecordId> {
        let read = self
            .history
            .reads
            .iter()
            .find(|read| read.client == write.client && read.resource == write.resource)?;
        let is_harmless =
            write.outcome == Outcome::Accepted && self.run.report.harm(write.record).is_none();
        let is_fresh = read.sent_record.is_some()
            && read.sent_at >= self.incident.range.to
            && read.record < write.record;
        (is_harmless && is_fresh).then_some(read.record)
    }

    /// Relates a write's arrival to the end of its grant.
    fn write_timing(self, grant: &Grant, operation: &Operation) -> Option<HolderFate> {
        let write = self.event(operation.record);
        if let Some(end) =
            grant.period_before(write.record).end_record.filter(|end| *end < write.record)
        {
            return operation.late.then(|| HolderFate::LateWrite { write, end: self.event(end) });
        }
        // Beside a write that failed or did harm, this one's margin would be false comfort, and
        // readers would take the one for the other.
        let mut own_writes = self.history.writes.iter().filter(|it| it.client == grant.client);
        if own_writes.any(|it| {
            it.late || it.outcome != Outcome::Accepted || self.run.report.harm(it.record).is_some()
        }) {
            return None;
        }

        let expiry_at = |at| {
            let state = self.history.service_at(at);
            state.expires_at.filter(|_| state.grant == Some(grant.id))
        };
        let is_overdue = |at: Instant| expiry_at(at).is_some_and(|expiry| expiry <= at);
        if is_overdue(write.at) || is_overdue(self.incident.range.to.min(write.at)) {
            return Some(HolderFate::OutlivedTtl { write: write.record });
        }
        Some(HolderFate::TimelyWrite { write, expiry: expiry_at(write.at)? })
    }
}

fn holder(grant: &Grant, fate: HolderFate) -> Circumstance {
    Circumstance::Holder { client: grant.client, grant: grant.id, fate }
}

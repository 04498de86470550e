//! Says what a fault met, such as a client that had finished or a holder with a write to make.
//!
//! All of this comes from the trace, so it is true of the run whether or not the fault mattered.

use crate::analysis::cause::faults::describe_message;
use crate::check::FindingId;
use crate::report::Report;
use crate::run::Run;
use crate::sim::id::{ProcessId, RecordId};
use crate::sim::kernel::{Hop, LossCause};
use crate::sim::protocol::{
    BeliefEnd, ExitCause, GrantEnd, MessageName, Note, Outcome, RequestKind,
};
use crate::sim::time::{Duration, Instant, TimeRange};
use crate::trace::describe::{self, short_duration};
use crate::trace::history::{
    Belief, ClientStatus, Grant, GrantEnding, History, Message, Operation,
};
use crate::trace::{Role, RunInfo};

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
    /// A link on which messages take at least this long.
    SlowLink(Duration),
    /// A fault of one message, which is lost if `is_lost` is set.
    Message {
        name: MessageName,
        is_lost: bool,
    },
    /// A resource's restart without its fence.
    ForgottenFence,
    Other,
}

/// What a fault met.
pub(super) struct Circumstance {
    pub(super) clause: String,
    /// Whether the fault met a client that had the lock and work to do.
    pub(super) meets_holder: bool,
    /// The rest of that holder's lease when its next write arrived, if the write was in time.
    pub(super) margin: Option<Duration>,
}

impl Circumstance {
    fn bystander(clause: String) -> Self {
        Self { clause, meets_holder: false, margin: None }
    }

    fn holder(clause: String) -> Self {
        Self { clause, meets_holder: true, margin: None }
    }
}

/// An incident with the run in which it happened.
#[derive(Clone, Copy)]
struct Context<'a> {
    incident: &'a Incident,
    run_info: &'a RunInfo,
    history: &'a History,
    report: &'a Report,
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
        let run_info = &run.plan.run_info;
        let history = &run.report.history;
        let context =
            Context { incident: self, run_info, history, report: &run.report, is_harmless };
        match &self.kind {
            _ if !self.has_started() => Some(Circumstance::bystander(context.why_not_started())),
            IncidentKind::Partition(cuts) if !context.has_traffic(cuts) => {
                Some(Circumstance::bystander("no message needed that link".to_owned()))
            }
            IncidentKind::Message { name, is_lost } => context.message(*name).filter(|_| !is_lost),
            IncidentKind::ForgottenFence => None,
            _ if run_info.group.is_some() => context.group_member(self.process?),
            _ if let Some(circumstance) = context.hindered_message() => Some(circumstance),
            _ => Some(match self.process {
                Some(client) => context.client(client),
                None => context.service(),
            }),
        }
    }
}

impl<'a> Context<'a> {
    fn start(self) -> Instant {
        self.incident.range.from
    }

    fn why_not_started(self) -> String {
        match (&self.incident.kind, self.incident.process) {
            (IncidentKind::Message { .. }, _) => "that message was never sent".to_owned(),
            (_, Some(process)) if self.start() < self.history.end => {
                format!("{} was already down", self.run_info.name(process))
            }
            (IncidentKind::Pause, Some(process)) if self.start() == self.history.end => {
                format!("{} never got to the step that it follows", self.run_info.name(process))
            }
            _ => "it starts after the end of the run".to_owned(),
        }
    }

    /// Returns whether a message was on one of the links at any time during the incident.
    fn has_traffic(self, links: &[Hop]) -> bool {
        let TimeRange { from, to } = self.incident.range;
        let is_under_way = |message: &Message| {
            message.sent_at < to && message.arrival.is_none_or(|arrival| arrival.at >= from)
        };
        let messages = self.history.messages.iter().filter(|message| is_under_way(message));
        messages.map(|it| Hop { from: it.from, to: it.to }).any(|hop| links.contains(&hop))
    }

    /// Describes the first message that a partition lost or a slow link held up, if the fault made
    /// a difference.
    fn hindered_message(self) -> Option<Circumstance> {
        let TimeRange { from, to } = self.incident.range;
        let is_hindered = |message: &&Message| match &self.incident.kind {
            IncidentKind::Partition(cuts) => {
                let is_blocked = message.arrival.is_some_and(|arrival| {
                    arrival.loss == Some(LossCause::Partition) && arrival.at >= from
                });
                is_blocked && cuts.contains(&Hop { from: message.from, to: message.to })
            }
            IncidentKind::SlowLink(one_way) => {
                message.sent_at >= from
                    && Some(message.name.client) == self.incident.process
                    && message.arrives_at.is_some_and(|at| at.since(message.sent_at) >= *one_way)
            }
            _ => false,
        };
        let mut messages = self.history.messages.iter();
        let mut hindered = messages.by_ref().take_while(|it| it.sent_at < to).filter(is_hindered);
        let mut message = hindered.next().filter(|_| !self.is_harmless)?;
        if message.name.kind == RequestKind::Renew {
            // Unless the holder wrote in time and only failed to release, its lease tells more.
            message = hindered.find(|it| it.name.kind == RequestKind::Release)?;
            let mut writes = self.history.writes.iter();
            writes.rfind(|it| it.client == message.name.client).filter(|write| !write.late)?;
        }
        let name = Some(message.name).filter(|name| name.kind != RequestKind::Peer)?;

        let subject = describe_message(self.run_info, name);
        if let IncidentKind::SlowLink(_) = self.incident.kind {
            let transit = short_duration(message.arrives_at?.since(message.sent_at));
            return Some(Circumstance::holder(format!("{subject} took {transit}")));
        }
        let retry = messages.find(|next| next.from == name.client && next.name.kind == name.kind);
        Some(Circumstance::holder(match retry {
            Some(retry) => format!(
                "{subject} was lost, and {} waited {} before it tried again",
                self.run_info.name(name.client),
                short_duration(retry.sent_at.since(message.sent_at))
            ),
            None => format!("{subject} was lost"),
        }))
    }

    /// Describes the timing of a delayed or duplicated write, or else the lease of the client whose
    /// message it is.
    fn message(self, name: MessageName) -> Option<Circumstance> {
        if self.run_info.group.is_some() {
            return None;
        }
        if name.kind != RequestKind::Write || name.reply {
            return Some(self.holder(self.grant_during(Some(name.client))?));
        }
        let is_sent_by = |write: &&Operation| {
            let request = write.sent_record.and_then(|record| self.history.message(record));
            request.is_some_and(|request| request.name == name)
        };
        self.write_timing(self.history.writes.iter().rfind(is_sent_by)?)
    }

    /// Says whether a replica of a Raft group was its leader, and who led next.
    fn group_member(self, process: ProcessId) -> Option<Circumstance> {
        if self.run_info.role(process) == Role::Client {
            return self.idle_client(process);
        }
        let name = self.run_info.name(process);
        let leaders = || self.history.group.iter().flat_map(|group| group.leaders());
        let start = self.start();
        let role = leaders().find(|role| {
            role.replica == process && (role.range.from..=role.range.to).contains(&start)
        });
        let Some(role) = role else {
            return Some(Circumstance::bystander(format!("{name} was not the leader")));
        };
        Some(Circumstance::holder(match leaders().find(|next| next.term > role.term) {
            Some(next) => format!(
                "{name} was the leader, and {} was elected {} later",
                self.run_info.name(next.replica),
                short_duration(next.range.from.since(start))
            ),
            None => format!("{name} was the leader, and nobody else was elected"),
        }))
    }

    /// Describes the holder during a fault of the lock service.
    fn service(self) -> Circumstance {
        match self.grant_during(None) {
            Some(grant) => self.holder(grant),
            None => Circumstance::bystander("nobody held the lock".to_owned()),
        }
    }

    fn client(self, client: ProcessId) -> Circumstance {
        let name = self.run_info.name(client);
        let is_termination = matches!(self.incident.kind, IncidentKind::Termination);
        let grant = self.grant_during(Some(client));
        // A client that is down does not learn of a grant that arrives in the meantime.
        if let Some(grant) = grant.filter(|grant| !is_termination || grant.at <= self.start())
            && !self.has_stopped(client)
        {
            let has_successor_to_name =
                is_termination && !(self.is_harmless && self.has_written(grant));
            return if has_successor_to_name { self.takeover(grant) } else { self.holder(grant) };
        }

        self.idle_client(client).unwrap_or_else(|| {
            let mut grants = self.history.grants.iter();
            let last = grants.rfind(|grant| grant.client == client && grant.at <= self.start());
            Circumstance::bystander(match last.and_then(Grant::end_cause) {
                Some(GrantEnd::Release) => format!("{name} had already released the lock"),
                Some(_) => format!("{name}'s lease had already ended"),
                None => format!("{name} did not hold the lock"),
            })
        })
    }

    /// Returns a client's status just before the incident.
    fn status(self, client: ProcessId) -> ClientStatus {
        if self.start() == Instant::ZERO {
            return ClientStatus::NotStarted;
        }
        self.history.activity_at(client, self.start() - Duration::from_micros(1)).status
    }

    fn has_stopped(self, client: ProcessId) -> bool {
        is_stopped(self.status(client))
    }

    /// Describes a client that was not running a step of its program.
    fn idle_client(self, client: ProcessId) -> Option<Circumstance> {
        let last_start = self.run_info.programs.get(client.index()).map(|it| it.last_start);
        let delays_start = !self.is_harmless
            && matches!(self.incident.kind, IncidentKind::Pause)
            && last_start.is_some_and(|start| self.incident.range.contains(start));

        let state = match self.status(client) {
            ClientStatus::NotStarted if delays_start => "could not start on time",
            _ if delays_start && self.has_stopped(client) => "could not restart on time",
            ClientStatus::NotStarted => "had not started yet",
            ClientStatus::WaitingForLock if self.is_harmless => "was only waiting",
            ClientStatus::WaitingForLock if let Some(at) = self.next_grant_to(client) => &format!(
                "was waiting for the lock, and got it at {}",
                describe::instant(self.run_info, at)
            ),
            ClientStatus::WaitingForLock => "was waiting for the lock",
            ClientStatus::Finished | ClientStatus::Exited(ExitCause::Step) => {
                "had already finished"
            }
            ClientStatus::Exited(_) => "had already quit",
            ClientStatus::Down => "was already down",
            ClientStatus::Step(_) | ClientStatus::AwaitingResponse(_) => return None,
        };
        Some(Circumstance::bystander(format!("{} {state}", self.run_info.name(client))))
    }

    /// Returns the time at which a client next learned of a grant.
    fn next_grant_to(self, client: ProcessId) -> Option<Instant> {
        let mut starts =
            self.history.clients[client.index()].beliefs.iter().map(|it| it.range.from);
        starts.find(|at| *at >= self.start())
    }

    /// Returns the first grant that was active during the incident, optionally of one client.
    fn grant_during(self, client: Option<ProcessId>) -> Option<&'a Grant> {
        let TimeRange { from, to } = self.incident.range;
        let mut grants = self.history.grants.iter();
        grants.find(|grant| {
            // A fault that ends a grant does so at its own first instant.
            let was_active = grant.held.iter().any(|held| held.from <= to && from <= held.to);
            was_active && client.is_none_or(|client| grant.client == client)
        })
    }

    /// Returns whether a grant has writes, and all of them had arrived before the incident.
    fn has_written(self, grant: &Grant) -> bool {
        let last = self.history.writes.iter().rfind(|write| write.grant == Some(grant.id));
        last.is_some_and(|write| write.decided_at < self.start())
    }

    /// Says who got the lock after its holder went down.
    fn takeover(self, grant: &Grant) -> Circumstance {
        let name = self.run_info.name(grant.client);
        let next = self.history.grants.get(grant.id.index() + 1);
        Circumstance::holder(match next {
            Some(next) => {
                let gap = short_duration(next.at.since(self.start()));
                if next.client == grant.client {
                    format!("{name} got the lock back {gap} later")
                } else {
                    let successor = self.run_info.name(next.client);
                    format!("{successor} took over {name}'s lock {gap} later")
                }
            }
            None => format!("nobody took over {name}'s lock"),
        })
    }

    /// Says how a holder's lease and its next write fared.
    fn holder(self, grant: &Grant) -> Circumstance {
        let name = self.run_info.name(grant.client);
        let TimeRange { from, to } = self.incident.range;
        if self.has_stopped(grant.client) {
            return Circumstance::bystander(format!("{name} had stopped, but still held the lock"));
        }

        let mut writes = self.history.writes.iter().filter(|write| write.grant == Some(grant.id));
        let next_write = writes.find(|write| write.decided_at >= from);
        let timing = next_write.and_then(|write| self.write_timing(write));
        let loss = grant.ended.filter(|ending| ending.cause != GrantEnd::Release);
        let is_lost_meanwhile = loss.is_some_and(|ending| ending.at <= to);

        let would_have_expired = self.history.service_at(from.max(grant.at)).expires_at;
        let has_outlived_ttl = matches!(self.incident.kind, IncidentKind::Pause)
            && self.incident.process == Some(grant.client)
            && would_have_expired.is_some_and(|expiry| expiry <= to)
            && !is_lost_meanwhile;
        let is_kept_alive = has_outlived_ttl
            && grant.renewals.iter().any(|renewal| self.incident.range.contains(renewal.at));

        let needed_renewal = next_write.is_some_and(|write| {
            would_have_expired.is_some_and(|expiry| expiry <= write.decided_at)
                && grant
                    .renewals
                    .iter()
                    .any(|renewal| (from..=write.decided_at).contains(&renewal.at))
        });

        let stops_renewals = grant.renewals.last().is_some_and(|renewal| renewal.at <= to);
        let renews_later = grant.renewals.iter().any(|renewal| renewal.at > to);
        let loses_while_working = |ending: &GrantEnding| {
            let status = self.history.activity_at(grant.client, ending.at).status;
            (!renews_later || !self.is_harmless) && !is_stopped(status)
        };

        // A holder that does not recover from the incident may give up some time after it.
        let client = &self.history.clients[grant.client.index()];
        let has_not_recovered = |belief: &&Belief| {
            let mut notes = client.notes_between(to, belief.range.to);
            let is_confirmed = notes.any(|it| matches!(it.note, Note::RenewalConfirmed { .. }));
            belief.grant == grant.id && !is_confirmed
        };
        let belief = self.history.belief_at(grant.client, to).filter(has_not_recovered);
        let belief_end = belief.map_or(to, |belief| belief.range.to);
        let mut notes = client.notes_between(from, belief_end);
        let has_stepped_down =
            notes.any(|it| matches!(it.note, Note::BeliefEnded { reason: BeliefEnd::Lost(_), .. }));
        let mut outages = self.history.outages_of(grant.client);
        let has_gone_down = outages.any(|outage| self.incident.range.contains(outage.range.from));
        let has_written = self.has_written(grant);
        Circumstance::holder(match (timing, loss) {
            (timing, _) if is_kept_alive => {
                let clause = format!("{name}'s renewal thread kept the lease alive");
                let margin = timing.and_then(|timing| timing.margin);
                return Circumstance { margin, ..Circumstance::holder(clause) };
            }
            _ if has_written && self.is_harmless => format!("{name} had already written"),
            (_, Some(ending)) if is_lost_meanwhile => {
                let sequel = next_write.and_then(|write| self.sequel_of_loss(write));
                self.lease_loss(grant, ending) + &sequel.unwrap_or_default()
            }
            _ if has_outlived_ttl && next_write.is_some_and(|write| !write.late) => {
                format!(
                    "{name}'s TTL had passed, but nobody had taken over yet, so {name} kept the lock"
                )
            }
            // The drawing shows the first expiry, which the write has outlasted.
            (Some(Circumstance { margin: Some(left), .. }), _) if needed_renewal => {
                let clause = format!(
                    "{name} renewed its lease in time, and its write arrived with {} left",
                    short_duration(left)
                );
                return Circumstance { margin: Some(left), ..Circumstance::holder(clause) };
            }
            (Some(timing), _) => return timing,
            _ if has_stepped_down && belief_end == to => {
                format!("{name} gave up its lease")
            }
            _ if has_gone_down => format!("{name} went down meanwhile"),
            _ if has_written => format!("{name} had already written"),
            (_, Some(ending)) if stops_renewals && !self.is_harmless => {
                let gap = short_duration(ending.at.since(to));
                format!("{name} never renewed again, and lost its lease {gap} afterward")
            }
            (_, Some(ending)) if loses_while_working(&ending) => {
                let gap = ending.at.since(to);
                // A harmless incident had no part in a loss that comes much later.
                if self.is_harmless && gap >= Duration::from_seconds(1) {
                    format!("{name}'s lease lasted for another {}", short_duration(gap))
                } else {
                    format!("{name} lost its lease {} afterward", short_duration(gap))
                }
            }
            _ if has_stepped_down => {
                format!(
                    "{name} gave up its lease {} afterward",
                    short_duration(belief_end.since(to))
                )
            }
            _ => format!("{name} kept its lease"),
        })
    }

    /// Continues the clause about a lost lease, if the client's next write needs explaining.
    fn sequel_of_loss(self, write: &Operation) -> Option<String> {
        let name = self.run_info.name(write.client);
        let holder = self.history.holder_at(write.decided_at);
        if holder.is_some_and(|it| it.client == write.client && Some(it.id) != write.grant) {
            return Some(format!(
                ". {name} got the lock again, but its write belonged to the old lease"
            ));
        }
        let mut reads = self.history.reads.iter();
        let read = reads.rfind(|read| read.client == write.client && read.record < write.record)?;
        let is_fresh = read.sent_at >= self.incident.range.to
            && write.outcome == Outcome::Accepted
            && self.report.harm(write.record).is_none();
        is_fresh.then(|| format!(", but {name} read only afterward, so its data was current"))
    }

    /// Describes the end of a lease during the incident.
    fn lease_loss(self, grant: &Grant, GrantEnding { at, cause }: GrantEnding) -> String {
        let name = self.run_info.name(grant.client);
        match cause {
            GrantEnd::Expiry => format!("{name}'s lease ran out meanwhile"),
            GrantEnd::Takeover => format!("another client took over {name}'s lease meanwhile"),
            // The label has already said why.
            _ if self.run_info.fault_label_at(at).is_some() => format!("{name}'s lease ended"),
            _ => format!("{name}'s lease ended because {}", describe::grant_end(cause)),
        }
    }

    /// Says how a write's arrival relates to the end of its lease, if it was made under one.
    fn write_timing(self, write: &Operation) -> Option<Circumstance> {
        let name = self.run_info.name(write.client);
        let grant = self.history.grant(write.grant?)?.period_before(write.record);
        let at = write.decided_at;
        if write.late {
            let delay = at.since(grant.ended_at()?);
            let end = match grant.end_cause() {
                Some(GrantEnd::Release) => "the lock had been released",
                Some(GrantEnd::Takeover) => "another client had taken over its lease",
                _ => "its lease had ended",
            };
            let timing = if delay == Duration::ZERO {
                "just as its lease ended".to_owned()
            } else {
                format!("{} after {end}", short_duration(delay))
            };
            return Some(Circumstance::holder(format!("{name}'s write arrived {timing}")));
        }

        // A comfortable margin would be false comfort.
        if self.report.harm(write.record).is_some_and(|it| it.finding == FindingId::LostUpdate) {
            let clause = format!("{name}'s write was in time, but based on an outdated read");
            return Some(Circumstance::holder(clause));
        }

        let state = self.history.service_at(at);
        let expiry = state.expires_at.filter(|expiry| *expiry > at && state.grant == write.grant);
        let margin = expiry.map(|expiry| expiry.since(at));
        let clause = match margin {
            Some(left) => {
                format!("{name}'s write arrived with {} of its lease left", short_duration(left))
            }
            None if grant.expires_at.is_none() => {
                format!("{name} still held the lock, which has no fixed expiry")
            }
            None => format!("{name} still held the lock when its write arrived"),
        };
        Some(Circumstance { margin, ..Circumstance::holder(clause) })
    }
}

fn is_stopped(status: ClientStatus) -> bool {
    matches!(status, ClientStatus::Finished | ClientStatus::Exited(_) | ClientStatus::Down)
}

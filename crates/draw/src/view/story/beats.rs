//! Chooses the events that matter and writes their captions.
//!
//! A *beat* is a moment at which playback shows a caption. The [`Narrator`] first collects every
//! event that could be told as a [`Candidate`] with a [`Rank`]. [`find`] then keeps the most
//! important ones.

use leaseline_engine::Run;
use leaseline_engine::sim::id::{FencingToken, ProcessId, RecordId};
use leaseline_engine::sim::kernel::Thread;
use leaseline_engine::sim::protocol::{GrantEnd, Outcome, ReadMode};
use leaseline_engine::sim::sort::SortCompact as _;
use leaseline_engine::sim::time::{Duration, Instant, TimeRange};
use leaseline_engine::trace::describe::{self, EventFormatter};
use leaseline_engine::trace::history::{
    Grant, GrantEnding, GroupHistory, History, Operation, PauseSpan, RegisterOperation,
};
use leaseline_engine::trace::{FaultInfo, Record, RecordKind, RunInfo};

use super::Beat;

/// The number of captions that can be read in the longest story.
const MAX_BEATS: usize = 12;
/// The number of sentences that fit into a caption.
const MAX_SENTENCES: usize = 2;

/// Whether captions speak of fencing tokens.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Tokens {
    Mentioned,
    Omitted,
}

impl Tokens {
    /// The lessons that come before tokens start by calling a lease a lock.
    const fn lease_noun(self) -> &'static str {
        match self {
            Self::Mentioned => "lease",
            Self::Omitted => "lock",
        }
    }
}

/// The order in which events claim the available beats.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    /// One of the report's key records.
    Cause,
    /// The first few events of a kind, which set the scene.
    Context,
    /// Any other event.
    Routine,
}

/// An event that may become part of a beat.
struct Candidate {
    at: Instant,
    /// The record that orders simultaneous events. Events without one come first.
    record: Option<RecordId>,
    rank: Rank,
    /// The event as an unpunctuated sentence, such as "A wakes up".
    clause: String,
}

/// Collects the candidates of a run.
struct Narrator<'a> {
    lease_noun: &'static str,
    run: &'a Run,
    info: &'a RunInfo,
    history: &'a History,
    mentions_tokens: bool,
    candidates: Vec<Candidate>,
}

/// Returns the beats in `range`, in order.
pub(super) fn find(run: &Run, range: TimeRange, tokens: Tokens) -> Vec<Beat> {
    let info = &run.plan.run_info;
    let history = &run.report.history;
    let mentions_tokens = tokens == Tokens::Mentioned;
    let mut narrator = Narrator {
        lease_noun: tokens.lease_noun(),
        run,
        info,
        history,
        mentions_tokens,
        candidates: Vec::new(),
    };
    narrator.tell_faults();
    narrator.tell_leases();
    narrator.tell_writes();
    narrator.tell_group();
    narrator.tell_causes();

    let mut candidates = narrator.candidates;
    candidates.retain(|candidate| (range.from..=range.to).contains(&candidate.at));

    // Keep the most important events, and put them back in chronological order.
    candidates.sort_compact_by_key(|candidate| (candidate.rank, candidate.at));
    candidates.truncate(MAX_BEATS);
    candidates.sort_compact_by_key(|candidate| (candidate.at, candidate.record));
    // Drop a routine event that only repeats the previous sentence.
    candidates.dedup_by(|next, kept| next.rank == Rank::Routine && next.clause == kept.clause);

    // A fortieth of the axis is enough to see a bar, and half of that is the least.
    let room = range.duration().divided_by(40);
    let starts_bar = |event: &Candidate| event.record.is_some_and(|it| starts_bar(run, it));
    // Events share a beat if they are simultaneous, or if an earlier one would not be visible yet.
    let mut visible_at = Instant::ZERO;
    let groups: Vec<_> = candidates
        .chunk_by(|first, second| {
            if starts_bar(first) {
                visible_at = first.at + room.divided_by(2);
            }
            first.at == second.at || second.at < visible_at
        })
        .collect();

    let mut beats = Vec::new();
    for (index, events) in groups.iter().enumerate() {
        let at = events[events.len() - 1].at;
        let next = groups.get(index + 1).map_or(range.to, |next| next[0].at);
        // The stop must come before anything that the next caption tells.
        let limit = (next - Duration::from_micros(1)).max(at);
        let stop = (at + room).min(limit);

        // The last events are the consequences.
        let latest = &events[events.len().saturating_sub(MAX_SENTENCES)..];
        let sentences: Vec<_> =
            latest.iter().map(|event| describe::sentence(info, &event.clause)).collect();
        beats.push(Beat { at, stop, caption: describe::typeset(&sentences.join(" ")) });
    }
    beats
}

/// Returns whether a record starts something that is drawn as a bar: a pause, a fault, a lease, a
/// leader's term or a stored value.
fn starts_bar(run: &Run, record: RecordId) -> bool {
    let history = &run.report.history;
    let mut leaders = history.group.iter().flat_map(GroupHistory::leaders);
    history.pauses.iter().any(|pause| pause.start_record == record)
        || history.faults.iter().any(|fault| fault.start_record == record)
        || history.grants.iter().any(|grant| grant.record == record)
        || leaders.any(|leader| leader.record == record)
        || history.writes.iter().any(|it| it.record == record && it.outcome == Outcome::Accepted)
}

impl Rank {
    /// Returns the rank of the `index`th event of its kind. The first two set the scene.
    const fn nth(index: usize) -> Self {
        if index < 2 { Self::Context } else { Self::Routine }
    }
}

impl Narrator<'_> {
    /// Adds a candidate at the time of `record`.
    fn tell(&mut self, record: RecordId, rank: Rank, clause: String) {
        let at = self.run.trace.get(record).at;
        self.candidates.push(Candidate { at, record: Some(record), rank, clause });
    }

    fn name(&self, process: ProcessId) -> &str {
        describe::process(self.info, process)
    }

    /// Describes a record in the words of the event list.
    fn clause(&self, record: RecordId) -> String {
        let record = self.run.trace.get(record);
        let formatter = EventFormatter::new(self.info, self.history);
        formatter.clause(record, self.name(record.process))
    }

    /// Returns "token 33", or "term 2" in a Raft group.
    fn token(&self, token: Option<FencingToken>) -> Option<String> {
        let noun = if self.info.group.is_some() { "term" } else { "token" };
        token.filter(|_| self.mentions_tokens).map(|token| format!("{noun} {token}"))
    }

    /// Returns whether a record is a key record.
    fn is_cause(&self, record: RecordId) -> bool {
        self.run.report.key_records.iter().any(|key| key.number == record)
    }

    /// Returns whether a client believes in a lease that has ended.
    fn is_mistaken(&self, client: ProcessId, at: Instant) -> bool {
        let belief = self.history.belief_at(client, at);
        belief.is_some_and(|belief| self.history.wrong_since(belief, at).is_some())
    }

    /// Tells pauses, crashes, restarts, clock steps and the starts of other faults.
    fn tell_faults(&mut self) {
        let Self { run, history, .. } = *self;
        let mut faults_told = Vec::new();
        let mut event_count = 0;
        for record in &run.trace.records {
            let clause = match record.kind {
                RecordKind::PauseStarted { .. } => {
                    let mut pauses = history.pauses.iter();
                    let pause = pauses.find(|pause| pause.start_record == record.number);
                    let Some(pause) = pause else { continue };
                    self.pause_start(record.process, pause)
                }
                // Nobody wakes up from a pause that a crash has ended.
                RecordKind::PauseEnded { .. } if record.cause.is_none() => {
                    let name = self.name(record.process);
                    if self.is_mistaken(record.process, record.at) {
                        format!("{name} wakes up and still thinks it holds the lock")
                    } else {
                        format!("{name} wakes up")
                    }
                }
                // Every process that a fault affects records it, and a crash has its own record.
                RecordKind::FaultStarted { fault } if !faults_told.contains(&fault) => {
                    faults_told.push(fault);
                    let info = self.info.faults.get(usize::from(fault));
                    let Some(info) = info.filter(|info| info.crashed.is_none()) else { continue };
                    self.fault_start(info)
                }
                RecordKind::Crashed | RecordKind::Restarted | RecordKind::ClockStepped { .. } => {
                    self.clause(record.number)
                }
                _ => continue,
            };
            // Faults tend to come as a start and an end, so rank the events in pairs.
            self.tell(record.number, Rank::nth(event_count / 2), clause);
            event_count += 1;
        }
    }

    fn fault_start(&self, fault: &FaultInfo) -> String {
        match fault.cuts[..] {
            _ if let Some(label) = &fault.label => label.clone(),
            // Both directions of a single link.
            [link, back] if back == link.reversed() => {
                format!(
                    "a partition separates {} from {}",
                    self.name(link.from),
                    self.name(link.to)
                )
            }
            _ => format!("fault: {}", fault.description),
        }
    }

    /// Describes the start of a pause without saying how long it will last.
    fn pause_start(&self, process: ProcessId, pause: &PauseSpan) -> String {
        let info = &self.info.pauses[usize::from(pause.pause)];
        let subject = describe::pause_subject(info, self.name(process));
        let verb = if info.slices.is_some() { "is throttled" } else { "is paused" };
        let holder = self.history.holder_at(pause.range.from);
        let has_lease =
            holder.is_some_and(|grant| grant.client == process && grant.first_expiry.is_some());
        if let Some(label) = &info.label {
            label.clone()
        } else if info.stops_clock {
            format!("{subject} {verb}, and so is its clock")
        } else if has_lease && info.scope == Thread::Any {
            format!("{subject} {verb}, but its {} keeps running", self.lease_noun)
        } else {
            format!("{subject} {verb}")
        }
    }

    fn tell_leases(&mut self) {
        // A token is worth mentioning only if some resource gets to see it.
        let is_checked = self.info.resources().any(|resource| self.info.sees_tokens(resource));
        for (index, grant) in self.history.grants.iter().enumerate() {
            let name = self.name(grant.client);
            let clause = match self.token(grant.token.filter(|_| is_checked)) {
                Some(token) => format!("{name} gets the lock and {token}"),
                None => format!("{name} gets the lock"),
            };
            self.tell(grant.record, Rank::nth(index), clause);
            self.tell_lease_end(grant, Rank::nth(index));
        }
    }

    fn tell_lease_end(&mut self, grant: &Grant, rank: Rank) {
        let lease = self.lease_noun;
        let Some(GrantEnding { at, cause }) = grant.ended else { return };
        let Some(record) = grant.end_record else { return };
        // The end of the last lease matters only if something comes of it.
        let is_last = self.history.grants.last().is_some_and(|last| last.id == grant.id);
        if is_last && !self.is_cause(record) {
            return;
        }

        let name = self.name(grant.client);
        let is_paused = self.history.pauses_of(grant.client).any(|pause| pause.range.contains(at));
        let is_unaware = self.is_mistaken(grant.client, at);
        match cause {
            GrantEnd::Expiry if is_paused && is_unaware => {
                self.tell(record, rank, format!("{name}'s {lease} expires while {name} is paused"));
            }
            GrantEnd::Expiry if is_unaware => {
                self.tell(
                    record,
                    rank,
                    format!("{name}'s {lease} expires, and {name} doesn't know"),
                );
            }
            GrantEnd::Expiry => self.tell(record, rank, format!("{name}'s {lease} expires")),
            GrantEnd::Release => {
                self.tell(record, Rank::Routine, format!("{name}'s lock is released"));
            }
            _ => self.tell(record, rank, self.clause(record)),
        }
    }

    fn tell_writes(&mut self) {
        for (index, write) in self.history.writes.iter().enumerate() {
            let is_notable = write.timing().is_some() || write.outcome != Outcome::Accepted;
            // Stopping on the departure lets the viewer guess what happens next.
            if is_notable
                && self.is_cause(write.record)
                && let Some(sent) = write.sent_record
            {
                let token = write.token.filter(|_| self.info.sees_tokens(write.resource));
                let suffix = self.token(token).map(|token| format!(" with {token}"));
                let sender = self.name(write.sender);
                let clause = format!("{sender} sends a write{}", suffix.unwrap_or_default());
                self.tell(sent, Rank::Context, clause);
            }
            self.tell(write.record, Rank::nth(index), self.decision(write));
        }
    }

    /// Describes what a resource did with a write.
    fn decision(&self, write: &Operation) -> String {
        let sender = self.name(write.sender);
        let target = match self.info.resources().count() {
            1 => String::new(),
            _ => format!(" to {}", self.name(write.resource)),
        };
        let subject = format!("{sender}'s write{target}");
        let is_outdated = |token: &FencingToken| *token < write.highest_before;
        let does_harm = self.run.report.harm(write.record).is_some();
        match write.outcome {
            Outcome::Rejected => match self.token(write.token.filter(is_outdated)) {
                Some(token) => {
                    format!("{subject} is rejected: {token} is lower than {}", write.highest_before)
                }
                None => format!("{subject} is rejected"),
            },
            Outcome::Deduplicated => format!("{subject} is a repeat, so it is ignored"),
            Outcome::Accepted => match write.timing() {
                Some(timing) => format!("{sender}'s {timing} write{target} is accepted"),
                None if does_harm => format!("{subject} is accepted, and does harm"),
                None => format!("{subject} is accepted"),
            },
        }
    }

    fn tell_group(&mut self) {
        let Some(group) = &self.history.group else { return };
        self.tell_leaders(group);
        self.tell_lease_renewal(group);
        self.tell_register_operations(group);
    }

    fn tell_leaders(&mut self, group: &GroupHistory) {
        for (index, leader) in group.leaders().enumerate() {
            let name = describe::process(self.info, leader.replica);
            let verb = if leader.range.from == Instant::ZERO { "is" } else { "is elected" };
            let clause = format!("{name} {verb} leader in term {}", leader.term);
            self.tell(leader.record, Rank::nth(index), clause);

            // A leader steps down if its next role follows without a gap.
            let mut later_roles = group.roles.iter().filter(|role| role.record > leader.record);
            if let Some(next) = later_roles.find(|role| role.replica == leader.replica)
                && next.range.from == leader.range.to
            {
                let clause = if self.mentions_tokens && next.term > leader.term {
                    format!("{name} hears of term {} and steps down", next.term)
                } else {
                    format!("{name} steps down")
                };
                self.tell(next.record, Rank::nth(index), clause);
            }
        }
    }

    /// Tells how the old leader got its last lease, if reads depend on that lease.
    fn tell_lease_renewal(&mut self, group: &GroupHistory) {
        let uses_lease = self.info.group.as_ref().is_some_and(|info| info.reads == ReadMode::Lease);
        if !uses_lease || group.reads().next().is_none() {
            return;
        }
        let change = self.run.report.leader_change.as_ref();
        let Some(lease) = change.and_then(|change| change.lease) else { return };

        let name = describe::process(self.info, lease.leader);
        let clause = format!("a majority answers {name}'s heartbeat, which renews {name}'s lease");
        self.candidates.push(Candidate {
            at: lease.acked_at,
            record: None,
            rank: Rank::Context,
            clause,
        });

        let promises_end = change.map_or(lease.range.to, |change| change.exclusive_until());
        if lease.acked_at < promises_end && promises_end < lease.range.to {
            let clause = format!("the promises to {name} end before {name}'s lease does");
            let rank = Rank::Context;
            self.candidates.push(Candidate { at: promises_end, record: None, rank, clause });
        }
    }

    fn tell_register_operations(&mut self, group: &GroupHistory) {
        for (index, operation) in group.operations.iter().enumerate() {
            if let Some(clause) = self.question(operation) {
                self.tell(operation.sent_record, Rank::nth(index), clause);
            }
            let Some((at, clause)) = operation.completed_at.zip(self.answer(operation)) else {
                continue;
            };
            self.candidates.push(Candidate { at, record: None, rank: Rank::nth(index), clause });
        }
    }

    /// Describes the departure of a read. Returns `None` for a write.
    fn question(&self, operation: &RegisterOperation) -> Option<String> {
        let request =
            self.history.message(operation.sent_record).filter(|_| !operation.is_write)?;
        Some(format!("{} asks {} for the value", self.name(request.from), self.name(request.to)))
    }

    /// Describes the response to a read or write. Returns `None` if no replica responded.
    fn answer(&self, operation: &RegisterOperation) -> Option<String> {
        let replica = self.name(operation.responder?);
        let client = self.name(operation.client);
        let value = describe::value(&operation.value);
        Some(if operation.is_write {
            format!("{replica} confirms a write of {value}")
        } else if self.run.report.harm(operation.sent_record).is_some() {
            format!("{replica} gives {client} a stale answer: {value}")
        } else if operation.quorum_confirmed {
            format!("a majority confirms that {replica} leads, so {replica} answers {value}")
        } else {
            format!("{replica} answers {client} on its own: {value}")
        })
    }

    /// Promotes the key records, and adds those that have not been told. It must run
    /// last. Events are matched by time, because not every candidate has a record.
    fn tell_causes(&mut self) {
        for &Record { at, number, .. } in &self.run.report.key_records {
            let mut is_told = false;
            for candidate in self.candidates.iter_mut().filter(|candidate| candidate.at == at) {
                candidate.rank = Rank::Cause;
                is_told = true;
            }
            if !is_told {
                self.tell(number, Rank::Cause, self.clause(number));
            }
        }
    }
}

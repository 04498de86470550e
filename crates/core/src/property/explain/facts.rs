//! What the report's sentences look up: names, tokens, reasons, and who was frozen when.

use std::cell::OnceCell;

use crate::id::{GrantNo, ProcessId, RecordNo};
use crate::kernel::Thread;
use crate::property::{ClientSet, Found, Monitors};
use crate::protocol::{BeliefEnd, Decision, Note, Outcome, Reason};
use crate::resource::Check;
use crate::time::{Instant, TimeRange};
use crate::trace::history::{
    Belief, ClientNote, Grant, History, Operation, PauseSpan, RegisterOperation,
};
use crate::trace::{MonitorConfig, PauseInfo, RunInfo, Trace, What, describe};

/// One run, with everything that sentences need to look up.
#[derive(Clone, Copy)]
pub(crate) struct Facts<'a> {
    pub(crate) run_info: &'a RunInfo,
    pub(crate) config: &'a MonitorConfig,
    pub(crate) trace: &'a Trace,
    pub(crate) history: &'a History,
    pub(crate) monitors: &'a Monitors,
    /// The linearizability counterexample that all stale reads share; it is expensive to find.
    pub(crate) counterexample: &'a OnceCell<Vec<RegisterOperation>>,
}

/// One pause as it happened, with its settings.
#[derive(Clone, Copy)]
pub(crate) struct Pause<'a> {
    pub(crate) info: &'a PauseInfo,
    pub(crate) span: &'a PauseSpan,
}

/// Why somebody waited for the lock too long.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum WaitCause {
    /// Somebody else held it and could not work.
    Holder,
    /// Nobody else held it; this client waited and was frozen itself.
    FrozenItself(ProcessId),
    /// It was free, and those who waited did not get it.
    Unreached,
}

impl<'a> Facts<'a> {
    pub(crate) fn name(&self, process: ProcessId) -> &'a str {
        self.run_info.name(process)
    }

    pub(crate) fn names(&self, clients: ClientSet) -> String {
        let names: Vec<&str> = clients.iter().map(|client| self.name(client)).collect();
        describe::list(&names)
    }

    pub(crate) fn operation(&self, record: Option<RecordNo>) -> Option<&'a Operation> {
        self.history.operation(record?)
    }

    pub(crate) fn grant(&self, grant: Option<GrantNo>) -> Option<&'a Grant> {
        self.history.grant(grant?)
    }

    /// Whether the sender of a late write held the lease when it was decided, by another grant.
    pub(crate) fn holds_by_another(&self, late: &Operation) -> bool {
        self.history.grants.iter().any(|grant| {
            grant.client == late.client
                && grant.at <= late.decided
                && grant.ended.is_none_or(|(end, _)| end > late.decided)
        })
    }

    /// Formats an instant. Raft elections are too quick for tenths of a second.
    pub(crate) fn time(&self, at: Instant) -> String {
        let format = self.run_info.time;
        if self.run_info.group.is_some() { format.hundredths(at) } else { format.instant(at) }
    }

    /// Returns the word for a fencing token.
    pub(crate) fn token_noun(&self) -> &'static str {
        if self.run_info.group.is_some() { "term" } else { "token" }
    }

    /// Returns the name of the client that sent an operation, or of the leader that forwarded it.
    pub(crate) fn sender(&self, operation: &Operation) -> &'a str {
        self.name(operation.sender)
    }

    /// Names an operation: "A's write".
    pub(crate) fn request(&self, operation: &Operation) -> String {
        format!("{}'s {}", self.sender(operation), self.noun(operation))
    }

    /// " with token 33", " without a token", or nothing where nobody has tokens.
    pub(crate) fn with_token(&self, operation: &Operation) -> String {
        match operation.token {
            _ if !self.run_info.sees_tokens(operation.resource) => String::new(),
            Some(token) => format!(" with {} {token}", self.token_noun()),
            None if self.history.grants.iter().any(|grant| grant.token.is_some()) => {
                " without a token".to_owned()
            }
            None => String::new(),
        }
    }

    /// "write" or "read".
    pub(crate) fn noun(&self, operation: &Operation) -> &'static str {
        if operation.is_write { "write" } else { "read" }
    }

    /// A clause for why the resource refused, as after "refused it: ".
    pub(crate) fn why_refused(&self, operation: &Operation) -> String {
        let client = self.name(operation.client);
        let (highest, noun) = (operation.highest_before, self.token_noun());
        match (operation.reason, operation.token) {
            (Some(Reason::StaleToken), Some(token)) if token < highest => {
                format!("{noun} {token} is lower than {highest}, the highest it had seen")
            }
            (Some(Reason::NoToken), _) => "it carried no token".to_owned(),
            (Some(Reason::TokenDiffers), Some(token)) => {
                format!("it accepts only the first token it saw, {highest}, and not {token}")
            }
            (Some(Reason::VersionChanged), _) => {
                format!("it had changed since {client} last learned its version")
            }
            (Some(Reason::NotTheHolder), Some(token))
                if self.run_info.has_check(operation.resource, Check::TokenOneWriter)
                    && token == highest =>
            {
                format!("another client had already used token {token}")
            }
            (Some(Reason::NotTheHolder), _) => {
                let error = describe::in_brackets(self.run_info.errors.write);
                format!("{client} was not the holder of the lock{error}")
            }
            (Some(Reason::FencedOut), _) => format!("{client} had been fenced out"),
            _ => "its check said no".to_owned(),
        }
    }

    /// A clause for why the resource let it pass, as after "accepted it, because ".
    pub(crate) fn why_passed(&self, operation: &Operation) -> String {
        let noun = self.token_noun();
        let own = self.grant(operation.grant).and_then(|own| own.token);
        if self.run_info.checks_keys(operation.resource) && self.is_repetition(operation) {
            return "it no longer remembered the key".to_owned();
        }
        // The first check says most: it is made first.
        match (self.run_info.checks(operation.resource)[0], operation.token) {
            (Check::None, _) => format!("it checks no {noun}"),
            (Check::External, _) => "it cannot check tokens".to_owned(),
            (Check::TokenEqual, Some(token)) => {
                format!("{noun} {token} is the one it saw first, and that is all it compares")
            }
            (Check::Token | Check::TokenOneWriter, Some(token))
                if own != operation.token && operation.sender == operation.client =>
            {
                format!("it showed token {token}, asked for just before, instead of its own")
            }
            (Check::Token | Check::TokenOneWriter, Some(token)) => {
                match self.overtaker(operation) {
                    Some(read) if !read.is_write && read.token > operation.token => {
                        format!("{}'s read had not raised the fence", self.name(read.client))
                    }
                    _ => format!("{noun} {token} was not lower than any it had seen"),
                }
            }
            (Check::Version, _) => "its version was still the one that the writer knew".to_owned(),
            (Check::IdempotencyKey, _) => {
                "it looks for keys that it knows, not for tokens".to_owned()
            }
            (Check::LockKey, _) => {
                format!("{} had the writer as the holder", describe::service(self.run_info))
            }
            _ => "its check let it pass".to_owned(),
        }
    }

    /// Why an accepted write is not stale although its grant was over; none if it is stale.
    pub(crate) fn why_in_order(&self, write: &Operation) -> Option<&'static str> {
        let later = self.overtaker(write).is_some_and(|later| later.is_write);
        let by_effect =
            self.run_info.checks_keys(write.resource) && self.key_of(write.record).is_some();
        match (write.stale, later) {
            (true, _) => None,
            (false, false) if write.grant.is_none() => {
                Some("no later leader had written there yet")
            }
            (false, false) => Some("no later holder had written there yet"),
            (false, true) if by_effect => Some("its idempotency key counts there, not its order"),
            (false, true) => Some("it builds on what the later holder had written"),
        }
    }

    /// Whether a write with the same idempotency key was accepted before.
    fn is_repetition(&self, operation: &Operation) -> bool {
        let key = self.key_of(operation.record);
        let earlier = self.history.writes.iter().filter(|other| {
            other.resource == operation.resource
                && other.record < operation.record
                && other.outcome == Outcome::Accepted
        });
        key.is_some() && earlier.map(|other| self.key_of(other.record)).any(|other| other == key)
    }

    /// The accepted operation before this one, at the same resource, that decides about it: the
    /// one that raised the fence it is refused at, that adopted another token, that changed the
    /// version, or else the first of a later grant.
    pub(crate) fn overtaker(&self, operation: &Operation) -> Option<&'a Operation> {
        let all = self.history.writes.iter().chain(&self.history.reads);
        let before = all.filter(|other| {
            other.resource == operation.resource
                && other.record < operation.record
                && other.sent_record.is_some()
                && other.outcome == Outcome::Accepted
        });
        let fence = Some(operation.highest_before);
        match operation.reason {
            Some(Reason::StaleToken | Reason::TokenDiffers | Reason::NotTheHolder) => {
                before.filter(|other| other.token == fence).min_by_key(|other| other.record)
            }
            Some(Reason::VersionChanged) => before
                .filter(|other| other.is_write && other.client != operation.client)
                .max_by_key(|other| other.record),
            Some(Reason::NoToken | Reason::FencedOut) => None,
            None => {
                let own = operation.epoch()?;
                // A write says more than a read that came before it.
                before
                    .filter(|other| other.epoch() > Some(own))
                    .min_by_key(|other| (!other.is_write, other.record))
            }
        }
    }

    /// Every pause of a process, in order.
    pub(crate) fn pauses(&self, process: ProcessId) -> impl Iterator<Item = Pause<'a>> + use<'a> {
        let run_info = self.run_info;
        let info = |span: &PauseSpan| run_info.pauses.get(usize::from(span.pause));
        self.history
            .pauses_of(process)
            .filter_map(move |span| Some(Pause { info: info(span)?, span }))
    }

    /// The first pause that held up a client's worker in an interval.
    pub(crate) fn pause_within(&self, client: ProcessId, range: TimeRange) -> Option<Pause<'a>> {
        self.pauses(client)
            .find(|pause| pause.span.range.overlaps(range) && pause.holds_up_worker())
    }

    /// Why somebody waited for the lock too long.
    pub(crate) fn wait_cause(&self, found: &Found) -> WaitCause {
        let range = found.range();
        let held = self.history.grants.iter().any(|grant| {
            let meanwhile = |held: &TimeRange| held.overlaps(range);
            !found.clients.contains(grant.client) && grant.held.iter().any(meanwhile)
        });
        let frozen = || found.clients.iter().find(|it| self.pause_within(*it, range).is_some());
        match (held, frozen()) {
            (true, _) => WaitCause::Holder,
            (false, Some(client)) => WaitCause::FrozenItself(client),
            (false, None) => WaitCause::Unreached,
        }
    }

    /// Whether clients waited for the lock that a finding is not about.
    pub(crate) fn others_waited(&self, found: &Found) -> bool {
        let range = found.range();
        let others = self.run_info.clients().filter(|client| !found.clients.contains(*client));
        let mut waits = others.flat_map(|client| &self.history.clients[client.index()].waits);
        waits.any(|wait| wait.range.overlaps(range))
    }

    /// What a client noted about itself in an interval, both ends included.
    pub(crate) fn notes_between(
        &self,
        client: ProcessId,
        from: Instant,
        to: Instant,
    ) -> impl Iterator<Item = &'a ClientNote> {
        self.history.clients[client.index()].notes_between(from, to)
    }

    /// Whether a client stopped believing because it was careful, not because it had finished.
    pub(crate) fn is_caution(&self, belief: &Belief) -> bool {
        belief.ended.is_some_and(|record| match self.trace.get(record).what {
            What::Note { note: Note::BeliefEnded { why, .. }, .. } => {
                matches!(why, BeliefEnd::Lost(_) | BeliefEnd::Exited)
            }
            _ => false,
        })
    }

    /// Why a client stopped believing, as a clause; `record` is the note of it.
    pub(crate) fn why_stopped_believing(&self, record: RecordNo) -> &'static str {
        let ended = self.trace.get(record);
        let What::Note { note: Note::BeliefEnded { why, .. }, .. } = ended.what else {
            return describe::belief_end(BeliefEnd::Crashed);
        };
        let mut notes = self.notes_between(ended.process, ended.at, ended.at);
        let exited = notes.find_map(|noted| match noted.note {
            Note::Exited { why } => Some(describe::exit_cause(why)),
            _ => None,
        });
        exited.filter(|_| why == BeliefEnd::Exited).unwrap_or(describe::belief_end(why))
    }

    /// The read that a write was computed from: the last one whose answer its writer had when it
    /// sent the write.
    pub(crate) fn last_read(&self, write: &Operation) -> Option<&'a Operation> {
        let version = |record| self.decision(record).map(|decision| decision.version);
        let known = self.decision(write.record).and_then(|decision| decision.computed_from);
        (self.history.reads.iter().rev()).find(|read| {
            read.client == write.client
                && read.resource == write.resource
                && Some(read.record) < write.sent_record
                && read.reason.is_none()
                && (known.is_none() || version(read.record) == known)
                && self.was_answered(read, write.sent_record)
        })
    }

    /// The read or write that a client's own copy dates from.
    pub(crate) fn copied(&self, copy: &Operation) -> Option<&'a Operation> {
        let version = match self.trace.get(copy.record).what {
            What::Note { note: Note::OwnCopyRead { version, .. }, .. } => version,
            _ => return None,
        };
        let known = self.history.reads.iter().chain(&self.history.writes).filter(|known| {
            let is_own = known.client == copy.client && known.resource == copy.resource;
            is_own && known.outcome == Outcome::Accepted && known.record < copy.record
        });
        let known = known.filter(|known| {
            self.decision(known.record).is_some_and(|decision| decision.version == version)
        });
        known.max_by_key(|known| known.record)
    }

    /// Whether the answer to a read had arrived before a record.
    fn was_answered(&self, read: &Operation, before: Option<RecordNo>) -> bool {
        let answers = self
            .history
            .messages
            .iter()
            .filter(|message| message.answers.is_some() && message.answers == read.sent_record);
        answers
            .flat_map(|answer| answer.arrival)
            .any(|arrival| arrival.lost.is_none() && Some(arrival.record) < before)
    }

    /// The idempotency key of the operation that a record decided.
    pub(crate) fn key_of(&self, record: RecordNo) -> Option<&'a str> {
        self.decision(record)?.key.map(|key| self.run_info.key(key))
    }

    fn decision(&self, record: RecordNo) -> Option<&'a Decision> {
        match &self.trace.get(record).what {
            What::Note { note: Note::Decided(decision), .. } => Some(decision),
            _ => None,
        }
    }

    /// What ended a client's life in an interval, with the record of it: crashes and exits.
    pub(crate) fn deaths(
        &self,
        client: ProcessId,
        from: Instant,
        to: Instant,
    ) -> impl Iterator<Item = (RecordNo, Instant, String)> {
        let crashes = self
            .history
            .outages_of(client)
            .filter(move |outage| from <= outage.range.from && outage.range.from <= to);
        let crashes = crashes.map(|outage| (outage.began, outage.range.from, "crashed".to_owned()));
        crashes.chain(self.notes_between(client, from, to).filter_map(|noted| match noted.note {
            Note::Exited { why } => Some((noted.record, noted.at, describe::exited(why))),
            _ => None,
        }))
    }

    /// How the client that a finding is about had ended by then, as a verb.
    pub(crate) fn death(&self, found: &Found) -> String {
        let client = found.clients.iter().next();
        let deaths = client.map(|client| self.deaths(client, Instant::ZERO, found.at));
        let last = deaths.and_then(|deaths| deaths.max_by_key(|(record, ..)| *record));
        last.map_or("was gone".to_owned(), |(.., how)| how)
    }
}

impl Pause<'_> {
    /// Whether it stopped the program at that instant.
    pub(crate) fn stops_worker_at(&self, at: Instant) -> bool {
        self.span.range.contains(at) && self.holds_up_worker() && self.info.slices.is_none()
    }

    /// Whether it keeps the program from running.
    pub(crate) fn holds_up_worker(&self) -> bool {
        self.info.scope != Thread::Renewer
    }
}

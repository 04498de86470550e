//! Each record as a clause.

use crate::id::{FencingToken, GrantNo, StepNo};
use crate::kernel::Thread;
use crate::protocol::{
    BeliefEnd, Decision, ErrorNames, GrantEnd, LockRecord, MessageName, Note, Outcome, Payload,
    Reason, Refusal, RequestKind, Ttl,
};
use crate::time::Instant;
use crate::trace::describe::{
    TimeFormat, clock_step, duration, exit_cause, grant_end, group, loss_cause, loss_sign,
    pause_effect, pause_subject, process, quoted, refusal,
};
use crate::trace::history::{History, Message, PauseSpan};
use crate::trace::{Record, RunInfo, What};

/// Words the events of one run: "A asks for the lease".
#[derive(Clone, Copy)]
pub struct EventWords<'a> {
    pub run_info: &'a RunInfo,
    pub history: &'a History,
    /// How instants and lengths are written: rounded for people, exactly for comparisons.
    pub time: fn(TimeFormat, Instant) -> String,
}

/// What a request is called in a sentence: "A's renewal".
pub const fn request(kind: RequestKind) -> &'static str {
    match kind {
        RequestKind::Acquire => "request for the lease",
        RequestKind::Renew => "renewal",
        RequestKind::Release => "release",
        RequestKind::Check => "check",
        RequestKind::Read => "read",
        RequestKind::Write => "write",
        RequestKind::Token => "question for the newest token",
        RequestKind::FenceOut => "order to fence out",
        RequestKind::Event => "notice",
        RequestKind::Peer => "message",
    }
}

/// The token that a message carries.
pub const fn token_of(payload: &Payload) -> Option<FencingToken> {
    match payload {
        Payload::Granted { token, .. }
        | Payload::StillHeld { token, .. }
        | Payload::NewestToken { token }
        | Payload::Read { token, .. } => *token,
        Payload::Write(write) => write.token,
        _ => None,
    }
}

fn with_token(token: Option<FencingToken>) -> String {
    token.map_or(String::new(), |token| format!(" with token {token}"))
}

const fn yes(holds: bool) -> &'static str {
    if holds { "yes" } else { "no" }
}

impl EventWords<'_> {
    /// A record as a clause in the present tense. `who` is what its process is called there;
    /// empty, where the process stands beside the text already.
    pub fn clause(&self, record: &Record, who: &str) -> String {
        let run_info = self.run_info;
        let text = match &record.what {
            What::Sent { .. } => {
                let message = self.history.message(record.number);
                message.map_or("sends a message".to_owned(), |message| self.sent(message, who))
            }
            What::Delivered { from, label, .. } => {
                let name = MessageName::from_label(*label);
                let is_notice = matches!(name.kind, RequestKind::Event | RequestKind::Peer);
                let (from, message) = (process(run_info, *from), self.message(record, name));
                match (self.is_frozen(record), is_notice) {
                    (true, true) => format!("{who} is frozen: word from {from} has to wait"),
                    (true, false) => format!("{who} is frozen: {message} has to wait"),
                    (false, true) => format!("{who} hears from {from}"),
                    (false, false) => format!("{who} gets {message}"),
                }
            }
            What::Lost { label, why, .. } => {
                let message = self.message(record, MessageName::from_label(*label));
                format!("{who} never gets {message}, {}", loss_cause(*why))
            }
            What::PauseBegan { pause, until } => {
                let Some(info) = run_info.pauses.get(usize::from(*pause)) else {
                    return "a pause begins".to_owned();
                };
                let effect = pause_effect(info, until.since(record.at));
                format!("{} is {effect}", pause_subject(info, who))
            }
            What::PauseEnded { .. } => format!("{who} wakes"),
            What::Crashed => format!("{who} crashes"),
            What::Restarted => format!("{who} restarts"),
            What::ClockStepped { by } => {
                format!("{who} has its wall clock set {}", clock_step(*by))
            }
            What::FaultBegan { fault } => format!("{} begins", self.fault(*fault)),
            What::FaultEnded { fault } => format!("{} ends", self.fault(*fault)),
            What::Note { note, refers_to } => self.note(record, who, note, *refers_to),
            What::CutShort => "the run is cut short: too many records".to_owned(),
        };
        text.trim_start().to_owned()
    }

    /// What a listing says of a record beside its clause: a message's name, value and arrival.
    pub fn details(&self, record: &Record) -> Option<String> {
        let (label, payload, arrives) = match &record.what {
            What::Sent { label, payload, arrives, .. } => (label, Some(payload), Some(arrives)),
            What::Delivered { label, .. } | What::Lost { label, .. } => (label, None, None),
            _ => return None,
        };
        let name = MessageName::from_label(*label);
        let mut text = name.text(self.run_info.name(name.client));
        if let Some(Payload::Write(write)) = payload {
            text.push_str(&format!(", {}", quoted(self.run_info.value(write.value))));
            if let Some(key) = write.key {
                text.push_str(&format!(", key {}", quoted(self.run_info.key(key))));
            }
        }
        match arrives {
            Some(Some(at)) => {
                text.push_str(&format!(", arrives at {}", (self.time)(self.run_info.time, *at)))
            }
            Some(None) => text.push_str(", lost"),
            None => {}
        }
        Some(text)
    }

    fn fault(&self, fault: u16) -> &str {
        self.run_info.faults.get(usize::from(fault)).map_or("a fault", |fault| &fault.phrase)
    }

    /// Whether the whole process of a record is frozen then.
    fn is_frozen(&self, record: &Record) -> bool {
        let freezes = |pause: &PauseSpan| {
            let info = self.run_info.pauses.get(usize::from(pause.pause));
            let is_whole = info.is_some_and(|it| it.scope == Thread::Any && it.slices.is_none());
            is_whole && pause.process == record.process && pause.range.contains(record.at)
        };
        self.history.pauses.iter().any(freezes)
    }

    fn holder(&self, grant: GrantNo) -> &str {
        let grant = self.history.grant(grant);
        grant.map_or("somebody", |grant| self.run_info.name(grant.client))
    }

    /// A message as the process sees it that gets it: "A's write", "the answer to its write".
    fn message(&self, record: &Record, name: MessageName) -> String {
        let request = request(name.kind);
        match name.reply {
            true if name.client == record.process => format!("the answer to its {request}"),
            true => format!("the answer to {}'s {request}", self.run_info.name(name.client)),
            false => format!("{}'s {request}", self.run_info.name(name.client)),
        }
    }

    /// The sending of a message as a clause, as [`EventWords::clause`] words it.
    pub fn sent(&self, message: &Message, who: &str) -> String {
        let to = process(self.run_info, message.to);
        let again = if message.name.attempt > 1 { " again" } else { "" };
        match &message.payload {
            Payload::Acquire { .. } => format!("{who} asks for the lease{again}"),
            Payload::Renew { .. } => format!("{who} asks to renew its lease{again}"),
            Payload::KeepPlace { .. } => format!("{who} says that it still waits{again}"),
            Payload::Withdraw { .. } => format!("{who} says that it no longer wants the lock"),
            Payload::TtlGiven { ttl } => format!("{who} gives {to} {}", ttl_given(*ttl)),
            Payload::Release { .. } => format!("{who} releases the lease{again}"),
            Payload::Check { .. } => format!("{who} asks whether it still holds the lease{again}"),
            Payload::AskNewestToken => format!("{who} asks for the newest token{again}"),
            Payload::WriteRecord(write) => {
                let what = if write.renews.is_some() {
                    "renews its name in"
                } else {
                    "puts its name into"
                };
                format!("{who} {what} the lock's record, if that has not changed")
            }
            Payload::Read { .. } => format!("{who} sends a read to {to}{again}"),
            Payload::Write(write) => {
                let token = write.token.filter(|_| self.run_info.sees_tokens(message.to));
                format!("{who} sends its write to {to}{}{again}", with_token(token))
            }
            Payload::FenceOut { client } => {
                format!("{who} asks {to} to refuse {} from now on", self.run_info.name(*client))
            }
            Payload::LeaseLost { .. } => format!("{who} tells {to} that its lease is gone"),
            Payload::WatchFailed { .. } => {
                format!("the request with which {to} watches its lock fails")
            }
            Payload::LockFree => format!("{who} tells {to} that the lock may be free"),
            Payload::Disconnected => format!("{who} is disconnected from {to}"),
            Payload::TakeBack { .. } => format!("{who} takes back what it asked of {to}"),
            Payload::Peer { what, .. } => format!("{who} to {to}: {what}"),
            Payload::Raft(message) => format!("{who} to {to}: {}", group::said(message)),
            Payload::AskInstead { node } => {
                format!("{who} tells {to} to ask {}", self.run_info.name(*node))
            }
            answer => {
                let holder = self.history.holder_at(message.sent);
                let holder = holder.map(|grant| self.run_info.name(grant.client));
                let errors = &self.run_info.errors;
                format!("{who} answers {to}: {}", answered(errors, answer, holder))
            }
        }
    }

    fn step_began(&self, record: &Record, who: &str, step: StepNo, due: Instant) -> String {
        let steps = self.run_info.steps.get(record.process.index());
        let info = steps.and_then(|steps| steps.get(step.index()));
        let kind = info.map_or("step", |info| info.kind);
        let label = info.and_then(|info| info.label.as_deref());
        let label = label.map_or(String::new(), |label| format!(" “{label}”"));
        let late = match due < record.at {
            true => format!(", due at {}", (self.time)(self.run_info.time, due)),
            false => String::new(),
        };
        format!("{who} begins step {}: {kind}{label}{late}", step.index() + 1)
    }

    fn note(&self, record: &Record, who: &str, note: &Note, refers_to: Option<Instant>) -> String {
        let name = |client| self.run_info.name(client);
        match note {
            Note::StepBegan { step, due } => self.step_began(record, who, *step, *due),
            Note::ProgramEnded => format!("{who} has finished its program"),
            Note::WaitBegan => format!("{who} waits for the lock"),
            Note::WaitEnded => format!("{who} no longer waits"),
            Note::Believed { token, .. } => {
                format!("{who} hears that it holds the lease{}", with_token(*token))
            }
            Note::RenewalHeard { .. } => format!("{who} hears that its lease was renewed"),
            Note::BeliefEnded { why, .. } => {
                format!("{who} no longer believes that it holds the lease: {}", belief_end(*why))
            }
            Note::Doubted { .. } => format!("{who} is no longer sure that it holds the lease"),
            Note::LossLearned { how, .. } => {
                format!("{who} learns that its lease is gone: {}", loss_sign(*how))
            }
            Note::Checked { at_service: true, holds: true } => {
                format!("{who} hears that it still holds the lease")
            }
            Note::Checked { at_service: true, holds: false } => {
                format!("{who} hears that it does not hold the lease")
            }
            Note::Checked { holds: true, .. } => format!("{who} looks at its clock: still in time"),
            Note::Checked { .. } => format!("{who} looks at its clock: too late"),
            Note::OwnCopyRead { resource, .. } => {
                format!("{who} reads its own copy of {}", name(self.run_info.resource(*resource)))
            }
            Note::TimedOut { request: asked, .. }
                if asked.kind == RequestKind::Renew
                    && self.history.waits_at(record.process, record.at) =>
            {
                format!("{who} has no answer yet, and says again that it still waits")
            }
            Note::TimedOut { request: asked, last } => {
                let again = if *last { "" } else { " and asks again" };
                format!("{who} stops waiting for the answer to its {}{again}", request(asked.kind))
            }
            Note::Exited { why } => format!("{who} exits: {}", exit_cause(*why)),
            Note::ProgramRestarted => format!("{who} begins its program again"),
            Note::Decided(decision) => self.decided(who, decision),
            Note::FencedOut { client } => format!("{who} refuses {} from now on", name(*client)),
            _ => self.service_note(record, who, note, refers_to),
        }
    }

    /// What the lock service noted.
    fn service_note(
        &self,
        record: &Record,
        who: &str,
        note: &Note,
        refers_to: Option<Instant>,
    ) -> String {
        let name = |client| self.run_info.name(client);
        let until = refers_to.map(|at| format!("until {}", (self.time)(self.run_info.time, at)));
        let until = until.as_deref().unwrap_or("with no expiry");
        match note {
            Note::Granted { client, token, .. } => {
                format!("{who} grants {} the lease{} {until}", name(*client), with_token(*token))
            }
            Note::Queued { client, token, in_line: true } => {
                format!("{who} puts {} in its queue{}", name(*client), with_token(*token))
            }
            Note::Queued { client, .. } => {
                format!("{who} lets {} wait for the lock", name(*client))
            }
            Note::Unqueued { client } => format!("{who} no longer lets {} wait", name(*client)),
            Note::Refused { client, request: kind, why } => {
                let holder = self.history.holder_at(record.at).map(|grant| name(grant.client));
                let why = refusal(&self.run_info.errors, *why, holder);
                format!("{who} refuses {}'s {}: {why}", name(*client), request(*kind))
            }
            Note::Renewed { grant } => {
                let until = refers_to.map_or(String::new(), |_| format!(" {until}"));
                format!("{who} renews {}'s lease{until}", self.holder(*grant))
            }
            Note::GrantEnded { grant, by: GrantEnd::Expiry } => {
                format!("{}'s lease expires", self.holder(*grant))
            }
            Note::GrantEnded { grant, by } => {
                format!("{}'s lease ends: {}", self.holder(*grant), grant_end(*by))
            }
            Note::GrantRevived { grant } => {
                format!("{who} lets {}'s old grant hold again {until}", self.holder(*grant))
            }
            Note::Rearmed { grant } => {
                format!("{who} begins the time of {}'s lease again, {until}", self.holder(*grant))
            }
            Note::LockDelayed => format!("{who} gives the lock to nobody {until} (lock-delay)"),
            Note::CheckAnswered { client, holds } => {
                format!("{who} looks whether {} holds the lease: {}", name(*client), yes(*holds))
            }
            Note::Raft(note) => group::noted(self.run_info, who, note, refers_to.is_some(), until),
            _ => String::new(),
        }
    }

    fn decided(&self, who: &str, decision: &Decision) -> String {
        let what = if decision.is_write { "write" } else { "read" };
        let whose = format!("{}'s {what}", self.run_info.name(decision.client));
        let highest = decision.highest_before;
        match (decision.outcome, decision.reason) {
            (Outcome::Accepted, _) if decision.highest_after > highest => {
                let fence = decision.highest_after;
                format!("{who} accepts {whose}; it refuses tokens below {fence} from now on")
            }
            (Outcome::Accepted, _) => format!("{who} accepts {whose}"),
            (Outcome::Deduplicated, _) => format!("{who} recognizes {whose} as a repetition"),
            (Outcome::Rejected, Some(Reason::StaleToken)) => {
                let token = decision.token.unwrap_or_default();
                format!("{who} refuses {whose}: {token} < {highest}")
            }
            (Outcome::Rejected, reason) => {
                format!("{who} refuses {whose}: {}", reason.map_or("refused", Reason::word))
            }
        }
    }
}

/// "a TTL of 2.0 s"
fn ttl_given(ttl: Ttl) -> String {
    match ttl.length() {
        Some(length) => format!("a TTL of {}", duration(length)),
        None => "a lease without end".to_owned(),
    }
}

/// What an answer says; `holder` is who holds the lease then.
fn answered(errors: &ErrorNames, payload: &Payload, holder: Option<&str>) -> String {
    let decided = |outcome: Outcome, reason: Option<Reason>| match reason {
        Some(reason) => format!("{}: {}", outcome.word(), reason.word()),
        None => outcome.word().to_owned(),
    };
    match payload {
        Payload::Granted { token, .. } => format!("granted{}", with_token(*token)),
        Payload::Record(LockRecord { identity: None, .. }) => "nobody holds it".to_owned(),
        Payload::Record(_) => refusal(&ErrorNames::NONE, Refusal::Held, holder),
        Payload::Yes { .. } => "yes".to_owned(),
        Payload::HeldFor { .. } => format!("no, {}", refusal(errors, Refusal::Held, holder)),
        Payload::Queued => "it has to wait".to_owned(),
        Payload::Renewed { .. } => "renewed".to_owned(),
        Payload::Released { .. } => "released".to_owned(),
        Payload::StillHeld { .. } => "released once, still held".to_owned(),
        Payload::Refused { why } => format!("no, {}", refusal(errors, *why, holder)),
        Payload::CheckAnswer { holds } => yes(*holds).to_owned(),
        Payload::NewestToken { token: Some(token) } => format!("token {token}"),
        Payload::NewestToken { token: None } => "there is none".to_owned(),
        Payload::ReadAnswer { refused: Some(reason), .. } => {
            decided(Outcome::Rejected, Some(*reason))
        }
        Payload::WriteAnswer { outcome, reason, .. } => decided(*outcome, *reason),
        Payload::ReadAnswer { .. } => "the data".to_owned(),
        _ => "done".to_owned(),
    }
}

/// Why a client stopped believing, as a clause.
pub const fn belief_end(why: BeliefEnd) -> &'static str {
    match why {
        BeliefEnd::Released => "it released the lease",
        BeliefEnd::Lost(how) => loss_sign(how),
        BeliefEnd::Exited => "its program ended",
        BeliefEnd::Crashed => "it crashed",
        BeliefEnd::Replaced => "it was granted the lease anew",
    }
}

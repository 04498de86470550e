//! Puts the table into words.

use crate::model::resource::Numeric;
use crate::report::missing::{Fate, Stop};
use crate::report::table::{
    Content, Data, FenceOrigin, Ground, Intent, LeaseState, Row, Status, Update, Updates,
};
use crate::sim::protocol::Outcome;
use crate::sim::time::Duration;
use crate::trace::describe::{self, duration};
use crate::trace::{Role, RunInfo};
use crate::verdict::FindingId;

/// The text of one row. A cell with nothing to say is empty.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cells {
    /// "17.0 s"
    pub time: String,
    /// The client's name.
    pub client: String,
    /// What follows the name, with the space between them: " writes $100 + $50" or "'s $50".
    pub action: String,
    /// "lease ended 6.9 s earlier"
    pub lease: String,
    /// "Accepted"
    pub decision: &'static str,
    /// "token 33 < 34"
    pub because: String,
    /// The word before the data: "balance", "count" or "now".
    pub data_noun: &'static str,
    /// "$150"
    pub data: String,
    /// What is wrong with the data: "B's $20 is missing".
    pub remark: String,
}

impl Row {
    /// Returns the text of each cell.
    pub fn cells(&self, run_info: &RunInfo) -> Cells {
        let grounds: Vec<_> = self.grounds.iter().map(|it| self.ground(run_info, it)).collect();
        let time = self.has_time().then(|| describe::instant(run_info, self.at));
        let data = self.data.as_ref();
        Cells {
            time: time.unwrap_or_default(),
            client: run_info.name(self.client).to_owned(),
            action: self.action_text(run_info),
            lease: self.lease.map(|lease| self.lease_text(run_info, lease)).unwrap_or_default(),
            decision: self.decision(),
            because: grounds.join(", "),
            data_noun: run_info.numeric(self.resource).map_or("now", Numeric::noun),
            data: data.map(|data| self.content(run_info, &data.content)).unwrap_or_default(),
            remark: data.map(|data| self.remark(run_info, data)).unwrap_or_default(),
        }
    }

    /// Returns the row as full sentences, for a reader who has picked out its request.
    pub fn sentences(&self, run_info: &RunInfo) -> String {
        let Cells { time, lease, decision, because, data, remark, .. } = self.cells(run_info);
        let at = if time.is_empty() { time } else { format!(" at {time}") };
        let mut clauses = vec![format!("{decision}{at}: {because}")];
        clauses.extend(self.grounds.iter().find_map(|ground| ground.explanation(run_info)));
        clauses.extend(self.lease.map(|_| lease));
        if !data.is_empty() {
            let separator = if remark.is_empty() { "" } else { "; " };
            clauses.push(format!("afterward: {data}{separator}{remark}"));
        }
        let sentences: Vec<_> = clauses.iter().map(|it| describe::sentence(run_info, it)).collect();
        sentences.join(" ")
    }

    /// Returns the answer in a word or three.
    pub fn decision(&self) -> &'static str {
        match self.status {
            Status::Decided(Outcome::Accepted) => "Accepted",
            Status::Decided(Outcome::Rejected) => "Rejected",
            Status::Decided(Outcome::Deduplicated) => "Skipped",
            Status::Answered => "Answered",
            Status::Unanswered => "No response",
            Status::NotNeeded | Status::Missing(Fate::NeverSent) => "Not sent",
            Status::Missing(Fate::Lost) => "Dropped",
            Status::Missing(Fate::InFlight) => "Still on its way",
            Status::Missing(Fate::NotSentYet) => "Not sent yet",
            Status::Missing(Fate::NotItsTurn) => "Not its turn",
        }
    }

    /// Sums up the rows that a fold hides: "37 more: 35 accepted, 2 rejected".
    pub fn summary(rows: &[Self]) -> String {
        let mut decisions = Vec::new();
        for decision in rows.iter().map(Self::decision) {
            if !decisions.contains(&decision) {
                decisions.push(decision);
            }
        }
        let harm = match rows.iter().filter(|row| row.is_harmful()).count() {
            0 => String::new(),
            count => format!("; {count} did harm"),
        };
        if let [only] = decisions[..] {
            return format!("{} more, all {}{harm}", rows.len(), describe::lower_first(only));
        }
        let tally = |decision: &&str| {
            let count = rows.iter().filter(|row| row.decision() == *decision).count();
            format!("{count} {}", describe::lower_first(decision))
        };
        let tallies: Vec<_> = decisions.iter().map(tally).collect();
        format!("{} more: {}{harm}", rows.len(), tallies.join(", "))
    }

    fn action_text(&self, run_info: &RunInfo) -> String {
        let numeric = run_info.numeric(self.resource);
        let verb = if self.is_retry { "retries" } else { "writes" };
        let text = match &self.intent {
            Intent::Add { base, amount } => {
                let format = |number| operand(numeric, number);
                let sign = if *amount < 0 { '−' } else { '+' };
                format!(" {verb} {}\u{a0}{sign}\u{a0}{}", format(*base), format(amount.abs()))
            }
            Intent::Set(value) if value.is_empty() => format!(" {verb}"),
            Intent::Set(value) => format!(" {verb} {}", describe::value(value)),
            Intent::Read(Some(value)) if !value.is_empty() => {
                format!(" reads {}", describe::value(value))
            }
            Intent::Read(_) => " reads".to_owned(),
            Intent::Unsent(numbers) => match numbers[..] {
                [n] if let Some(deposit) = run_info.deposit(self.client, n) => {
                    format!("'s {deposit}")
                }
                // The ordinal counts the client's writes to all resources.
                [n] => return format!("'s {}", run_info.write_noun(self.client, n)),
                // They need not all go to one resource.
                _ => return format!("'s {} writes", numbers.len()),
            },
        };

        let is_one_of_several = run_info.resource_count() > 1 || run_info.group.is_some();
        let is_resource = run_info.role(self.resource) != Role::Service;
        let preposition = if self.is_read() { "from" } else { "to" };
        let target = (is_one_of_several && is_resource)
            .then(|| format!(" {preposition} {}", run_info.name(self.resource)));
        let duplicate = if self.is_duplicate { " (duplicate)" } else { "" };
        format!("{text}{}{duplicate}", target.unwrap_or_default())
    }

    fn lease_text(&self, run_info: &RunInfo, lease: LeaseState) -> String {
        let earlier = |time: Duration| match time {
            Duration::ZERO => "just then".to_owned(),
            time => format!("{} earlier", duration(time)),
        };
        let predicate = match lease {
            LeaseState::Absent => "no lease".to_owned(),
            LeaseState::Held => "was valid".to_owned(),
            LeaseState::Left(time) => format!("had {} left", duration(time)),
            LeaseState::Overdue(time) => format!("was valid, {} past its TTL", duration(time)),
            LeaseState::Ended(time) => format!("ended {}", earlier(time)),
            LeaseState::Leader => "was the leader".to_owned(),
            LeaseState::Replaced(time) => format!("was replaced {}", earlier(time)),
            LeaseState::Follower => "was not the leader".to_owned(),
        };
        match (self.replica.map(|replica| run_info.name(replica)), lease) {
            (Some(name), LeaseState::Left(_) | LeaseState::Ended(_)) => {
                format!("{name}'s lease {predicate}")
            }
            (Some(name), _) => format!("{name} {predicate}"),
            (None, LeaseState::Absent) => predicate,
            (None, _) => format!("lease {predicate}"),
        }
    }

    fn ground(&self, run_info: &RunInfo, ground: &Ground) -> String {
        let noun = token_noun(run_info);
        let client = run_info.name(self.client);
        let sender = run_info.name(self.sender());
        let key = |id| describe::quoted(run_info.key(id));
        let equality = |is_equal| if is_equal { '=' } else { '≠' };
        match *ground {
            Ground::Unchecked => format!("{} checks nothing", run_info.name(self.resource)),
            Ground::Fence { token, highest, origin } => {
                let restart =
                    if origin == FenceOrigin::Restart { " (after a restart)" } else { "" };
                format!(
                    "{noun} {token} {} fence {highest}{restart}",
                    if token < highest { '<' } else { '≥' }
                )
            }
            Ground::FirstToken { token, first: Some(first) } => {
                format!("{noun} {token} {} {first}", equality(token == first))
            }
            Ground::FirstToken { token, first: None } => format!("{noun} {token} is the first"),
            Ground::SharedToken(token) => format!("another client has used {noun} {token}"),
            Ground::NoToken => format!("it has no {noun}"),
            Ground::Version { expected, current } => {
                format!("version {expected} {} {current}", equality(expected == current))
            }
            Ground::KnownKey(id) => format!("key {} was seen before", key(id)),
            Ground::NewKey(id) => format!("key {} is new", key(id)),
            Ground::ExpiredKey(id) => format!("key {} has expired", key(id)),
            Ground::NoKey => "it has no key".to_owned(),
            Ground::Holder if run_info.checks_epoch => {
                "no successor has raised the epoch".to_owned()
            }
            Ground::Holder if run_info.checks_membership => {
                format!("{client} is a member of the group")
            }
            Ground::Holder => format!("the lock names {client} as its holder"),
            Ground::NotHolder(None) => "nobody holds the lock".to_owned(),
            Ground::NotHolder(Some(holder)) if holder != self.client => {
                format!("{} holds the lock", run_info.name(holder))
            }
            // The client holds the lock again, under a newer lease than the write's.
            Ground::NotHolder(Some(_)) => "the lock check failed".to_owned(),
            Ground::FencedOut => format!("{client} is fenced out"),
            // The decision has already said so.
            Ground::Stopped(Stop::SkippedTurn(holder) | Stop::StoodBy(holder)) => {
                format!("{} had the lock", run_info.name(holder))
            }
            Ground::Stopped(stop) => stop.reason(run_info, self.client),
            Ground::Condition(cause) => format!("{client} saw that {}", cause.clause()),
            Ground::Lost(loss) => loss.clause_about(run_info, "it"),
            Ground::RunEnded => "the run ended first".to_owned(),
            Ground::OwnCopy => format!("{client} read its own copy"),
            Ground::Committed { is_confirmed: true } => "a majority stored it".to_owned(),
            Ground::Committed { .. } => {
                format!("a majority stored it, but {client} has no response")
            }
            Ground::KnownRequest => "the same request was seen before".to_owned(),
            Ground::Quorum => format!("a majority confirmed {sender}"),
            Ground::LeaderLease => format!("{sender} had found its lease valid"),
            Ground::LocalRead => format!("{sender} asked no other replica"),
            Ground::NoResponse(by) => {
                format!("{} received it, but never answered", run_info.name(by))
            }
            Ground::Redirected(by) => format!("{} did not serve it", run_info.name(by)),
            Ground::MissedResponse(by) => {
                format!("{}'s response was dropped or came too late", run_info.name(by))
            }
        }
    }

    fn content(&self, run_info: &RunInfo, content: &Content) -> String {
        match content {
            Content::Number(number) => {
                run_info.numeric(self.resource).map(|it| it.format(*number)).unwrap_or_default()
            }
            Content::Value(Some(value)) if !value.is_empty() => describe::value(value),
            Content::Value(_) | Content::Entries { count: 0, .. } => "empty".to_owned(),
            Content::Entries { count: 1, .. } => "1 entry".to_owned(),
            Content::Entries { count, .. } => format!("{count} entries"),
            Content::Effect(0) => format!("not {}", run_info.effect_verb(self.resource)),
            Content::Effect(count) => {
                format!("{} {}", run_info.effect_verb(self.resource), times(*count))
            }
        }
    }

    /// Says what the data lacks or has twice, and what else this row did to it.
    fn remark(&self, run_info: &RunInfo, data: &Data) -> String {
        let numeric = run_info.numeric(self.resource);
        let mut clauses = Vec::new();
        clauses.extend(data.missing.subject(run_info, numeric).map(|it| it + " missing"));
        clauses.extend(data.repeated.subject(run_info, numeric).map(|subject| {
            match data.repeated.listed[..] {
                [only] => format!("{subject} counted {}", times(only.times as usize)),
                _ => format!("{subject} counted more than once"),
            }
        }));
        match data.content {
            Content::Entries { duplicates: 1, .. } => clauses.push("1 is a duplicate".to_owned()),
            Content::Entries { duplicates: count @ 2.., .. } => {
                clauses.push(format!("{count} are duplicates"));
            }
            _ => {}
        }

        let client = run_info.name(self.client);
        clauses.extend(match self.finding {
            Some(FindingId::KeyCollision) => Some("a different write had used the key".to_owned()),
            Some(FindingId::WrittenWithoutLock) => Some("written without the lock".to_owned()),
            Some(FindingId::StaleRead) => {
                Some("stale: the read missed a confirmed write".to_owned())
            }
            Some(FindingId::OwnWritesReordered) => {
                Some(format!("{client}'s newer write came first"))
            }
            Some(FindingId::StaleWriteAccepted) if data.missing.count == 0 => {
                Some("a newer holder's write came first".to_owned())
            }
            _ if let Some(other) = self.outdated_by => Some(format!(
                "{client}'s read was out of date after {}'s write",
                run_info.name(other.client)
            )),
            Some(FindingId::LostUpdate) if data.missing.count == 0 => {
                Some("it was based on an outdated read".to_owned())
            }
            Some(FindingId::DuplicateEffect) if numeric.is_some() && data.repeated.count == 0 => {
                Some("the job had already been done".to_owned())
            }
            None if let (Intent::Read(Some(read)), Content::Value(Some(now))) =
                (&self.intent, &data.content)
                && self.replica.is_some()
                && read != now =>
            {
                Some("not stale: the read began before that write was confirmed".to_owned())
            }
            _ => None,
        });
        let spoiled = self.spoils_read_of.filter(|_| self.own_harm().is_none());
        clauses.extend(spoiled.map(|holder| {
            format!(
                "late and harmful: it landed between {}'s read and write",
                run_info.name(holder)
            )
        }));
        clauses.join("; ")
    }
}

impl Ground {
    /// Says what the numbers of a comparison stand for.
    fn explanation(&self, run_info: &RunInfo) -> Option<String> {
        let noun = token_noun(run_info);
        Some(match *self {
            Self::Fence { highest, origin, .. } => match origin {
                FenceOrigin::Initial => format!("the fence was still at {highest}"),
                FenceOrigin::Restart => "the fence had been forgotten in a restart".to_owned(),
                FenceOrigin::Read(by) => {
                    format!("{}'s read had raised the fence to {highest}", run_info.name(by))
                }
                FenceOrigin::Write(by) => {
                    format!("{}'s write had raised the fence to {highest}", run_info.name(by))
                }
            },
            Self::FirstToken { first: Some(first), .. } => format!("the first {noun} was {first}"),
            Self::Version { expected, current } => {
                format!("it expected version {expected}, and the data had version {current}")
            }
            _ => return None,
        })
    }
}

impl Updates {
    /// Returns the start of a clause about the updates: "B's $20 and D's $10 are".
    fn subject(&self, run_info: &RunInfo, numeric: Option<&Numeric>) -> Option<String> {
        let verb = match self.count {
            0 => return None,
            1 => "is",
            _ => "are",
        };
        // "B's $1 and B's $1" would look like a mistake.
        let is_twin = |[one, next]: &[Update; 2]| {
            one.step.client == next.step.client && one.amount.is_some() && one.amount == next.amount
        };
        if self.count > self.listed.len() || self.listed.array_windows().any(is_twin) {
            let total = numeric.filter(|_| self.total != 0);
            let total = total.map(|it| format!(" ({} in all)", change(it, self.total)));
            return Some(format!("{} updates{} are", self.count, total.unwrap_or_default()));
        }
        let name = |Update { step, amount, .. }: &Update| {
            let noun = match numeric.zip(*amount) {
                Some((numeric, amount)) => change(numeric, amount),
                None => run_info.write_noun(step.client, step.n),
            };
            format!("{}'s {noun}", run_info.name(step.client))
        };
        let names: Vec<_> = self.listed.iter().map(name).collect();
        Some(format!("{} {verb}", describe::list(&names)))
    }
}

/// Formats a change of a number, as it appears in a sum. Only a deposit needs no sign.
fn change(numeric: &Numeric, amount: i64) -> String {
    let sign = match amount {
        ..0 => "−",
        _ if numeric.is_money() => "",
        _ => "+",
    };
    format!("{sign}{}", operand(Some(numeric), amount.abs()))
}

/// Formats a number with its unit only if that is money. "3 seats − 1 seat" would bury the sum.
fn operand(numeric: Option<&Numeric>, number: i64) -> String {
    numeric.filter(|it| it.is_money()).map_or(number.to_string(), |it| it.format(number))
}

/// Returns the noun for a fencing token, which in a Raft group is the term.
pub(super) const fn token_noun(run_info: &RunInfo) -> &'static str {
    if run_info.group.is_some() { "term" } else { "token" }
}

fn times(count: usize) -> String {
    match count {
        1 => "once".to_owned(),
        2 => "twice".to_owned(),
        _ => format!("{count} times"),
    }
}

//! The first sentence of a headline.

use crate::report::missing::Stop;
use crate::report::outcome::{Omission, Outcome, Requests};
use crate::report::tally::{Count, Unit};
use crate::report::wording::stop::writes_were;
use crate::sim::id::ProcessId;
use crate::trace::history::History;
use crate::trace::{Role, RunInfo, WriteStep, describe};

impl Outcome {
    #[expect(clippy::too_many_lines, reason = "one arm for each outcome")]
    pub(super) fn clause(&self, run_info: &RunInfo, history: &History) -> String {
        let name = |process: &ProcessId| run_info.name(*process);
        match self {
            Self::LostUpdates(owners) => match &owners[..] {
                [only] => format!("{}'s update was lost", name(only)),
                [one, other] if one != other => {
                    format!("{}'s and {}'s updates were lost", name(one), name(other))
                }
                _ => format!("{} updates were lost", owners.len()),
            },
            Self::Oversold(resource) => {
                let sale = history.oversale(run_info, *resource, history.end);
                sale.map(|sale| sale.clause()).unwrap_or_default()
            }
            Self::OutdatedReads(writes) => writes.passive(run_info, "", "based on outdated data"),
            Self::StaleWrites(writes) => stale_writes(run_info, *writes),
            Self::WrittenWithoutLock(writes) => {
                writes.decision(run_info, "accepted", "") + " without the lock"
            }
            Self::StaleReads { reads: Requests { count: 1, sender: Some(sender), .. }, value } => {
                match value {
                    Some(value) => {
                        format!("{} served the stale value {}", name(sender), quoted_value(value))
                    }
                    None => format!("{} read stale data", name(sender)),
                }
            }
            Self::StaleReads { reads, .. } => format!("{} reads returned stale data", reads.count),
            Self::RepeatedAdditions { writes, amount } => {
                repeated_additions(run_info, *writes, *amount)
            }
            Self::RepeatedEffects { first, count, are_all_twice } => {
                let times = if *are_all_twice { "twice" } else { "more than once" };
                format!("{} happened {times}", effects(first, *count))
            }
            Self::HalfDone(clients) => match &clients[..] {
                [only] => format!("{}'s job is half done", name(only)),
                _ => format!("{} each left a job half done", names(run_info, clients)),
            },

            Self::KeyCollisions(writes) if writes.count == 1 => {
                writes.passive(run_info, "", "mistaken for a duplicate")
            }
            Self::KeyCollisions(writes) => writes.passive(run_info, "", "mistaken for duplicates"),
            Self::Rejected {
                requests:
                    Requests {
                        sender: Some(sender),
                        resource: Some(resource),
                        has_reads: false,
                        are_duplicates: false,
                        ..
                    },
                is_rightful: true,
            } => {
                let role =
                    if run_info.group.is_some() { "the leader" } else { "the lock's holder" };
                format!("{} rejected a write by {}, {role}", name(resource), name(sender))
            }
            Self::Rejected { requests, .. } => requests.decision(
                run_info,
                "rejected",
                if requests.are_late { "late " } else { "" },
            ),
            Self::Rejections { sent, rejected } => rejections(run_info, *sent, *rejected),
            Self::Deduplicated(writes) => Requests { are_duplicates: false, ..*writes }.decision(
                run_info,
                "skipped",
                "repeated ",
            ),
            Self::Reordered(Requests { count: 1, sender: Some(sender), .. }) => {
                format!("{}'s older write landed after its newer one", name(sender))
            }
            Self::Reordered(writes) => writes.passive(run_info, "", "applied out of order"),
            Self::LateWrites(writes) => writes.decision(run_info, "accepted", "late "),
            Self::Missing { writes, has_written, step_down } => {
                let event = match writes.stop {
                    _ if let Some(step_down) = step_down => step_down.clause(run_info),
                    Some(stop @ Stop::Blocked { .. }) => return stop.event(name(&writes.client)),
                    Some(stop) => stop.event(name(&writes.client)),
                    None => {
                        return writes_were(run_info, writes.client, &writes.numbers)
                            + " dropped on the way";
                    }
                };
                format!("{event} and {}", omission(writes, *has_written))
            }
            Self::Hindered(hindrance) => hindrance.clause(run_info),

            Self::Overlap(clients) => {
                let all = if clients.len() == 2 { "both" } else { "each" };
                format!("{} {all} believed they held the lock", names(run_info, clients))
            }
            Self::ForeignRelease { by, holder } => {
                format!("{} released {}'s lock", name(by), name(holder))
            }
            Self::StartedOver(client) => {
                format!("{} gave up on its lease and started over", name(client))
            }
            Self::Unlocked(client) => {
                format!("{} wrote without the lock, but did no harm", name(client))
            }
            Self::Landed { writes, are_deposits, is_complete } => {
                let noun = if *are_deposits { "deposit" } else { "write" };
                match writes.count {
                    1 if run_info.release_completes_job
                        && let Some(sender) = &writes.sender =>
                    {
                        format!("{} did the queue's one job", name(sender))
                    }
                    1 if let Some(sender) = &writes.sender => {
                        format!("{}'s {noun} landed", name(sender))
                    }
                    count if !is_complete => format!("{} {noun}s landed", describe::count(count)),
                    2 => format!("both {noun}s landed"),
                    count => format!("all {} {noun}s landed", describe::count(count)),
                }
            }
            Self::DoneOnce { first, count } => {
                let each = if *count > 1 { " each" } else { "" };
                format!("{} happened once{each}", effects(first, *count))
            }
            Self::NothingWritten => "nothing was written".to_owned(),
            Self::Interrupted { client, stop } => stop.event(name(client)),
            Self::Held(holders) => match &holders[..] {
                [] => "nobody worked under the lock".to_owned(),
                [only] => format!("only {} held the lock", name(only)),
                _ => format!("{} held the lock in turn", names(run_info, holders)),
            },

            Self::Answered { replica, value } => {
                format!("{} answered {}", name(replica), quoted_value(value))
            }
            Self::Unanswered => "no read was answered".to_owned(),
            Self::InTermOrder => "no write came after one with a higher term".to_owned(),
            Self::NoReads => "there were no reads".to_owned(),
        }
    }
}

impl Count {
    pub(super) fn clause(self, run_info: &RunInfo) -> String {
        let Self { unit, done, total, example: WriteStep { client, n } } = self;
        let name = run_info.name(client);
        match unit {
            Unit::Resource(resource) => format!("no write to {} landed", run_info.name(resource)),
            Unit::Round => format!("{done} of {} finished", counted(total, "round")),
            Unit::Effect
                if total == 1
                    && let Some(write) = run_info.write_info(client, n) =>
            {
                let effect = run_info.effect_name(write.resource, write.value);
                format!("{} never happened", quoted_value(effect))
            }
            Unit::Effect => format!("{done} of {total} effects happened"),
            Unit::Deposit if total == 1 => format!("{name}'s deposit did not land"),
            Unit::Deposit => format!("{done} of {total} deposits landed"),
            Unit::Update if total == 1 => format!("{name}'s update did not land"),
            Unit::Update => format!("{done} of {total} updates landed"),
        }
    }
}

impl Requests {
    /// Returns "A's late write", "2 late writes by A" or "3 late writes". An `adjective` ends in a space.
    fn phrase(self, run_info: &RunInfo, adjective: &str) -> String {
        let noun = if self.has_reads {
            "read"
        } else if self.are_duplicates {
            "duplicate"
        } else {
            "write"
        };
        match self.sender.map(|sender| run_info.name(sender)) {
            Some(name) if self.count == 1 => format!("{name}'s {adjective}{noun}"),
            Some(name) => format!("{} {adjective}{noun}s by {name}", self.count),
            None => format!("{} {adjective}{noun}s", self.count),
        }
    }

    fn passive(self, run_info: &RunInfo, adjective: &str, participle: &str) -> String {
        format!("{} {} {participle}", self.phrase(run_info, adjective), was(self.count))
    }

    /// Returns "storage accepted A's late write", or the passive if no one resource decided.
    pub(super) fn decision(self, run_info: &RunInfo, verb: &str, adjective: &str) -> String {
        match self.resource.filter(|resource| run_info.role(*resource) != Role::Service) {
            Some(resource) => {
                format!("{} {verb} {}", run_info.name(resource), self.phrase(run_info, adjective))
            }
            None => self.passive(run_info, adjective, verb),
        }
    }
}

/// Names the first of `count` effects, and counts the others.
fn effects(first: &str, count: usize) -> String {
    match count {
        ..=1 => quoted_value(first),
        _ => format!("{} and {}", quoted_value(first), counted(count - 1, "other")),
    }
}

fn stale_writes(run_info: &RunInfo, writes: Requests) -> String {
    let Requests { count: 1, resource: Some(resource), .. } = writes else {
        return writes.passive(run_info, "stale ", "accepted");
    };
    let place = match run_info.resource_count() {
        1 => String::new(),
        _ => format!(" in {}", run_info.name(resource)),
    };
    if run_info.keeps_one_value(resource) {
        let adjective = if writes.are_late { "late " } else { "stale " };
        format!("{} overwrote newer data{place}", writes.phrase(run_info, adjective))
    } else {
        format!("{} landed{place} after a newer one", writes.phrase(run_info, "stale "))
    }
}

fn repeated_additions(run_info: &RunInfo, writes: Requests, amount: i64) -> String {
    let numeric = writes.resource.and_then(|resource| run_info.numeric(resource));
    let Some(numeric) = numeric.filter(|_| writes.count == 1) else {
        return format!("{} writes repeated earlier ones", writes.count);
    };
    let noun = match (numeric.is_money(), amount < 0) {
        (true, false) => "one deposit",
        (true, true) => "one withdrawal",
        (false, false) => "one addition",
        (false, true) => "one deduction",
    };
    format!("{noun} of {} was applied twice", numeric.format(amount.abs()))
}

fn rejections(run_info: &RunInfo, sent: Requests, rejected: usize) -> String {
    let total = sent.count;
    let share = match rejected {
        _ if rejected < total => format!("{rejected} of {total} writes"),
        2 => "both writes".to_owned(),
        _ => format!("all {total} writes"),
    };
    match sent.resource {
        Some(resource) => format!("{} rejected {share}", run_info.name(resource)),
        None => format!("{share} were rejected"),
    }
}

/// Returns a verb phrase for a client's unsent writes: "never wrote".
fn omission(writes: &Omission, has_written: bool) -> String {
    match writes.numbers[..] {
        _ if !has_written => "never wrote".to_owned(),
        [_] => "left a write unsent".to_owned(),
        _ => format!("left {} writes unsent", writes.numbers.len()),
    }
}

/// Names one or two clients, and counts more.
pub(super) fn names(run_info: &RunInfo, clients: &[ProcessId]) -> String {
    describe::clients(&Vec::from_iter(clients.iter().map(|client| run_info.name(*client))))
}

/// Quotes a written value, shortened to fit a headline.
pub(super) fn quoted_value(value: &str) -> String {
    const MAX_WORDS: usize = 4;
    const MAX_CHARS: usize = 28;
    let mut spaces = value.chars().enumerate().filter(|(_, c)| c.is_whitespace());
    let last_word_end = spaces.nth(MAX_WORDS - 1).map(|(index, _)| index);
    let length = last_word_end.map_or(MAX_CHARS, |end| end.min(MAX_CHARS));
    describe::quoted_prefix(value, length)
}

const fn was(count: usize) -> &'static str {
    if count == 1 { "was" } else { "were" }
}

pub(super) fn counted(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

//! The state of a run's data in one line, such as "Final balance $150 should be $170".
//!
//! Each kind of data has its own wording: a balance, effects that should happen once, a register of
//! text, a log, and the register of a Raft group.

use leaseline_engine::Run;
use leaseline_engine::model::resource::Numeric;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::Outcome;
use leaseline_engine::sim::sort::SortCompact as _;
use leaseline_engine::sim::time::Instant;
use leaseline_engine::trace::describe::{self, capitalized};
use leaseline_engine::trace::history::{GroupHistory, Operation};

use crate::view::geometry::frame::Frame;
use crate::view::geometry::labels::{Label, Tone};
use crate::view::geometry::px::{Point, Px};

use crate::view::geometry::size;
use crate::view::geometry::text::Font;
use crate::view::lanes::resource::omissions::Omissions;
use crate::view::lanes::resource::{Effect, has_balance_or_effects, short_name, writes};

/// The maximum number of resources that are summarized.
const MAX_RESOURCES: usize = 2;
/// The maximum number of additions that are spelled out as a sum.
const MAX_ADDENDS: usize = 4;

/// The state of one resource, or of a Raft group's register.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Summary {
    /// The words before the value, such as "Final balance". May be empty.
    pub prefix: String,
    /// The value, such as "$150".
    pub value: String,
    /// The words after the value, such as "should be $170". May be empty.
    pub note: String,
    /// The damage, such as "$20 lost", or `None` if the data is correct.
    pub cost: Option<String>,
}

impl Summary {
    /// Summarizes the data at an instant, or at the end of the run for `None`. Balances and effects
    /// take precedence over other resources, and damaged data over correct data.
    pub fn all(run: &Run, at: Option<Instant>) -> Vec<Self> {
        let info = &run.plan.run_info;
        let history = &run.report.history;
        let now = at.map_or(history.end, |at| at.min(history.end));
        // A Raft group that keeps the data itself has a single summary.
        if let Some(group) = &history.group
            && info.group.as_ref().is_some_and(|settings| !settings.writes_externally)
        {
            let summary =
                summarize_read(run, group, now).or_else(|| summarize_leader(run, group, now));
            return Vec::from_iter(summary);
        }

        // Next to a balance or effects, other data is mentioned only if it is damaged.
        let has_primary_resource = info.resources().any(|id| has_balance_or_effects(info, id));
        let mut summaries = Vec::new();
        for id in info.resources() {
            let writes = writes(history, id).take_while(|op| op.decided_at <= now).collect();
            let Some(summary) = (Resource { run, id, now, writes }).summarize() else { continue };
            let is_secondary = has_primary_resource && !has_balance_or_effects(info, id);
            if !is_secondary || summary.cost.is_some() {
                summaries.push(summary);
            }
        }

        if summaries.len() > MAX_RESOURCES {
            summaries.sort_compact_by_key(|summary| summary.cost.is_none());
            summaries.truncate(MAX_RESOURCES);
        }
        summaries
    }
}

/// A resource and the writes that have reached it by `now`.
struct Resource<'a> {
    run: &'a Run,
    id: ProcessId,
    now: Instant,
    writes: Vec<&'a Operation>,
}

impl Resource<'_> {
    fn summarize(&self) -> Option<Summary> {
        let info = &self.run.plan.run_info;
        let mut summary = match info.numeric(self.id) {
            Some(numeric) => self.balance(numeric)?,
            None if info.has_effects(self.id) => self.effects(),
            None if info.keeps_one_value(self.id) => self.text(),
            None => self.log(),
        };

        // Name the resource if another one would get a similar summary.
        let category = |id| (info.kinds[info.resource_index(id)], has_balance_or_effects(info, id));
        if info.resources().any(|other| other != self.id && category(other) == category(self.id)) {
            let name = info.name(self.id);
            summary.prefix = match summary.prefix.as_str() {
                "" => format!("In {name}:"),
                prefix => format!("{prefix} in {name}"),
            };
        }
        Some(summary)
    }

    /// Summarizes a number. The note gives the correct amount if it is wrong, or else explains it.
    fn balance(&self, numeric: &Numeric) -> Option<Summary> {
        let history = &self.run.report.history;
        if let Some(sale) = history.oversale(&self.run.plan.run_info, self.id, self.now) {
            return Some(Summary {
                prefix: if numeric.is_money() { "Withdrawn" } else { "Sold" }.to_owned(),
                value: numeric.format(sale.sold),
                note: sale.objection(),
                cost: Some(if numeric.is_money() { "overdrawn" } else { "oversold" }.to_owned()),
            });
        }

        let balance = history.balance_at(self.id, self.now)?;
        let cost = match balance.expected - balance.actual {
            0 => None,
            loss @ 1.. => Some(format!("{} lost", numeric.format(loss))),
            loss => Some(format!("{} extra", numeric.format(-loss))),
        };
        let note = match cost {
            Some(_) => Some(format!("should be {}", numeric.format(balance.expected))),
            None => {
                self.omissions().describe().or_else(|| self.format_sum(numeric, balance.actual))
            }
        };
        let prefix = self.prefix(numeric.noun());
        let value = numeric.format(balance.actual);
        Some(Summary { prefix, value, note: note.unwrap_or_default(), cost })
    }

    /// Returns "= $100 + $50 + $20", if a few additions explain `total`.
    fn format_sum(&self, numeric: &Numeric, total: i64) -> Option<String> {
        // There is no sum if any accepted write was not an addition.
        let amounts = self.with_outcome(Outcome::Accepted).map(|op| Some(op.addition?.amount));
        let amounts: Vec<_> = amounts.collect::<Option<_>>()?;
        let adds_up = numeric.initial + amounts.iter().sum::<i64>() == total;
        if !adds_up || !(1..=MAX_ADDENDS).contains(&amounts.len()) {
            return None;
        }

        let mut sum = format!("=\u{a0}{}", numeric.format(numeric.initial));
        for amount in amounts {
            let sign = if amount < 0 { '−' } else { '+' };
            sum += &format!("\u{a0}{sign}\u{a0}{}", numeric.format(amount.abs()));
        }
        Some(sum)
    }

    /// Summarizes the only effect or the only wrong one, or else counts the completed effects.
    fn effects(&self) -> Summary {
        let verb = self.run.plan.run_info.effect_verb(self.id);
        let effects = Effect::all(self.run, self.id, self.now);
        let wrong_effects: Vec<_> = effects.iter().filter(|effect| effect.is_wrong()).collect();
        let cost = wrong_effects.first().map(|effect| match effect.count {
            0 => format!("never {verb}"),
            2 => format!("{verb} twice"),
            count => format!("{verb} {count} times"),
        });
        let cost = cost.or_else(|| self.harm());

        let sole_effect = effects.first().filter(|_| effects.len() == 1);
        let sole_wrong = wrong_effects.first().copied().filter(|_| wrong_effects.len() == 1);
        if let Some(Effect { name, count, .. }) = sole_wrong.or(sole_effect) {
            let prefix = format!("{}: {verb}", capitalized(&shortened(short_name(name))));
            let note = if wrong_effects.is_empty() { "" } else { "should be once" }.to_owned();
            return Summary { prefix, value: format!("{count}×"), note, cost };
        }

        let once_count = effects.iter().filter(|effect| effect.count == 1).count();
        let total = effects.len();
        Summary {
            prefix: format!("{} exactly once", capitalized(verb)),
            value: format!("{once_count} of {total}"),
            note: String::new(),
            cost,
        }
    }

    /// Summarizes a register that holds text.
    fn text(&self) -> Summary {
        let last = self.with_outcome(Outcome::Accepted).last();
        Summary {
            prefix: self.prefix("value"),
            value: shortened(last.map_or("", |op| &op.value)),
            note: self.omissions().describe().unwrap_or_default(),
            cost: self.harm(),
        }
    }

    /// Summarizes a log: "1 write accepted, 1 rejected".
    fn log(&self) -> Summary {
        let accepted = self.with_outcome(Outcome::Accepted).count();
        let noun = if accepted == 1 { "write" } else { "writes" };

        // The large number is red if there is harm, so it must count the harmful writes.
        let does_harm = |op: &&Operation| self.run.report.harm(op.record).is_some();
        let harmful = self.with_outcome(Outcome::Accepted).filter(does_harm).count();
        if harmful > 0 {
            let note = format!("of {accepted} accepted {noun} did harm");
            let value = harmful.to_string();
            return Summary { prefix: String::new(), value, note, cost: self.harm() };
        }

        let detail = match self.omissions().rejections().len() {
            0 if let Some(missing) = self.omissions().describe() => format!("; {missing}"),
            0 => self.describe_writers().map_or(String::new(), |writers| format!(" {writers}")),
            rejected => format!(", {rejected} rejected"),
        };
        Summary {
            prefix: String::new(),
            value: accepted.to_string(),
            note: format!("{noun} accepted{detail}"),
            cost: self.harm(),
        }
    }

    /// Returns "(4 from A and 1 from B)" for a log with a few writers.
    fn describe_writers(&self) -> Option<String> {
        let info = &self.run.plan.run_info;
        let share = |client| {
            let count =
                self.with_outcome(Outcome::Accepted).filter(|op| op.client == client).count();
            (count > 0).then(|| format!("{count} from {}", info.name(client)))
        };
        let shares: Vec<_> = info.clients().filter_map(share).collect();
        (2..=3).contains(&shares.len()).then(|| format!("({})", describe::list(&shares)))
    }

    const fn omissions(&self) -> Omissions<'_> {
        Omissions { run: self.run, resource: self.id, now: self.now }
    }

    /// Returns the cost of the latest harmful write.
    fn harm(&self) -> Option<String> {
        self.writes.iter().rev().find_map(|op| Some(self.run.report.harm(op.record)?.cost.clone()))
    }

    /// Returns "Balance" while the run is in progress, and "Final balance" at its end.
    fn prefix(&self, noun: &str) -> String {
        if self.now < self.run.plan.until() { capitalized(noun) } else { format!("Final {noun}") }
    }

    fn with_outcome(&self, outcome: Outcome) -> impl Iterator<Item = &Operation> {
        self.writes.iter().copied().filter(move |op| op.outcome == outcome)
    }
}

/// Summarizes the first stale read of a group's register, or else the latest answer.
fn summarize_read(run: &Run, group: &GroupHistory, now: Instant) -> Option<Summary> {
    let info = &run.plan.run_info;
    let report = &run.report;
    let completed_reads =
        || group.reads().filter(|read| read.completed_at.is_some_and(|at| at <= now));
    let stale = completed_reads().find(|read| report.harm(read.sent_record).is_some());
    let Some(read) = stale.or_else(|| completed_reads().next_back()) else {
        return summarize_unanswered_read(run, group, now);
    };

    // A stale read should have returned the newest value that was confirmed before it was sent.
    let earlier =
        group.operations.iter().filter(|op| op.completed_at.is_some_and(|at| at <= read.sent_at));
    let note = match earlier.max_by_key(|op| op.version) {
        Some(newest) if stale.is_some() => format!("should be {}", shortened(&newest.value)),
        _ => format!("in {}", describe::duration(read.completed_at?.since(read.sent_at))),
    };
    Some(Summary {
        prefix: format!("{} answered", info.name(read.responder?)),
        value: shortened(&read.value),
        note,
        cost: report.harm(read.sent_record).map(|harm| harm.cost.clone()),
    })
}

/// Summarizes the first read, for a group that has answered none by `now`.
fn summarize_unanswered_read(run: &Run, group: &GroupHistory, now: Instant) -> Option<Summary> {
    let read = group.reads().find(|read| read.sent_at <= now)?;
    let reader = describe::heading(&run.plan.run_info, read.client);
    let value = if now < run.plan.until() { "no answer yet" } else { "no answer" };
    Some(Summary {
        prefix: capitalized(&format!("{reader} got")),
        value: value.to_owned(),
        ..Summary::default()
    })
}

/// Names the leader with the highest term, for a group that nobody has read from.
fn summarize_leader(run: &Run, group: &GroupHistory, now: Instant) -> Option<Summary> {
    let span =
        group.leaders().filter(|span| span.range.from <= now).max_by_key(|span| span.term)?;
    let value = run.plan.run_info.name(span.replica).to_owned();
    Some(Summary { prefix: format!("Leader of term {}", span.term), value, ..Summary::default() })
}

fn shortened(value: &str) -> String {
    if value.is_empty() { "(empty)".to_owned() } else { Font::LABEL.truncate(value, size::QUOTE) }
}

/// Lays out the parts of a summary that fit on one line.
pub(crate) fn labels(summary: &Summary, frame: &Frame, baseline: Px) -> Vec<Label> {
    let mut at = Point::new(frame.margin(), baseline);
    let mut labels = Vec::new();
    let mut append = |text: &str, tone, class: &'static str| {
        let room = frame.size.x - at.x - size::GAP_S;
        if !text.is_empty() && room > size::WORD {
            let label = Label::truncated(text, at, tone, room).with_class(class);
            at.x = label.area().right() + size::GAP_L;
            labels.push(label);
        }
    };

    append(&summary.prefix, Tone::Plain, "");
    append(&summary.value, Tone::Value, if summary.cost.is_some() { "t-bad" } else { "" });
    append(&summary.note, Tone::Plain, "");
    if let Some(cost) = &summary.cost {
        append(cost, Tone::BadStrong, "");
    }
    labels
}

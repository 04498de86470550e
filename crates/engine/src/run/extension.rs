//! Moves the end of a run when an edit would push part of its story past that end.

use serde::{Deserialize, Serialize};

use crate::report::CutOff;
use crate::run::{Run, compile};
use crate::scenario::{Action, Client, Fault, Scenario};
use crate::sim::id::ProcessId;
use crate::sim::protocol::Note;
use crate::sim::time::{HORIZON, Instant};

/// How far the story of a run reaches. The run after an edit is measured against this.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Extent {
    until: Option<Instant>,
    is_cut_off: bool,
    /// The number of clients that have neither finished nor gone down for good.
    active_count: usize,
    /// The latest end of a pause, a fault or a write, in microseconds.
    last_end: Option<u64>,
}

impl Extent {
    /// Measures a scenario's run.
    pub fn of(scenario: &Scenario, run: &Run) -> Self {
        let history = &run.report.history;
        let pause_ends = history.pauses.iter().map(|pause| pause.ends_at);
        let fault_times = scenario.faults.iter().filter_map(Fault::time);
        let fault_ends = fault_times.map(|time| time.start + time.duration.unwrap_or_default());
        // The drawing needs some room after a write to show its data: 5% of the time so far.
        let with_room = |at: Instant| at + at.since(Instant::ZERO).divided_by(20);
        let notes = history.clients.iter().flat_map(|client| &client.notes);
        let skips =
            notes.filter(|it| matches!(it.note, Note::WriteNotNeeded { .. })).map(|it| it.at);
        let write_ends =
            history.writes.iter().map(|write| write.decided_at).chain(skips).map(with_room);
        Self {
            until: scenario.until,
            is_cut_off: matches!(run.report.cut_off, Some(CutOff::Before(_))),
            active_count: active_count(scenario, run),
            last_end: pause_ends.chain(fault_ends).chain(write_ends).max().map(Instant::micros),
        }
    }

    /// Returns `edited` with a later end, if the edit has pushed a read, a write, a pause or a fault
    /// past the end of the run. `self` is from before the edit, and `run` is the run of `edited`.
    pub fn extend(self, edited: &Scenario, run: &Run) -> Option<Scenario> {
        // An open end needs no help, and an end that the edit itself has set must stay.
        let until = edited.until.filter(|_| edited.until == self.until)?;
        let after = Self::of(edited, run);

        // If the edit has cut off a read or write, extend the run as the user would be offered to.
        if !self.is_cut_off
            && after.is_cut_off
            && let Some(longer) = edited.running_past(until)
        {
            return Some(longer);
        }

        // A client may also have nothing left but to notice its loss and quit.
        let open_ended = Scenario { until: None, ..edited.clone() };
        if after.active_count > self.active_count
            && open_ended
                .run()
                .is_ok_and(|longer| active_count(edited, &longer) < after.active_count)
        {
            return Some(open_ended);
        }

        // Otherwise, extend it only if the edit has moved something to or past the end.
        let last_end = Instant::from_micros(after.last_end?);
        if last_end < until || after.last_end <= self.last_end {
            return None;
        }

        // Prefer a run without `until`, because its axis shrinks again when the pause does.
        if !self.is_cut_off && runs_past(&open_ended, last_end) {
            return Some(open_ended);
        }
        let margin = last_end.since(Instant::ZERO).divided_by(10);
        let until = (last_end + margin).min(Instant::ZERO + HORIZON);
        Some(Scenario { until: Some(until), ..open_ended })
    }
}

impl Scenario {
    /// Returns a copy whose run goes on after `end`, or `None` if no such copy is valid.
    pub fn running_past(&self, end: Instant) -> Option<Self> {
        // Without `until`, the run lasts until the last program ends. If the programs never end,
        // double the length of the run instead.
        let doubled = Instant::ZERO + end.since(Instant::ZERO).times(2).min(HORIZON);
        let mut copies =
            [None, Some(doubled)].into_iter().map(|until| Self { until, ..self.clone() });
        copies.find(|copy| runs_past(copy, end))
    }
}

fn active_count(scenario: &Scenario, run: &Run) -> usize {
    let history = &run.report.history;
    let is_active = |client: &ProcessId| {
        history.clients[client.index()].program_end.is_none()
            && history.outages_of(*client).all(|outage| outage.has_ended)
    };
    // A Raft reader would only time out, long after its group's story is over.
    let is_awaited = |client: &ProcessId| {
        scenario.group.is_none() || !only_reads(&scenario.clients[client.index()])
    };
    run.plan.run_info.clients().filter(is_active).filter(is_awaited).count()
}

fn only_reads(client: &Client) -> bool {
    client.steps.iter().all(|step| matches!(step.action, Action::Read { .. }))
}

/// Returns whether a scenario is valid and its run ends after `at`.
fn runs_past(scenario: &Scenario, at: Instant) -> bool {
    compile(scenario).is_ok_and(|compiled| compiled.plan.until() > at)
}

//! The *strip* below the time axis, which shows the outcome for every position of one handle. With
//! fencing on, a second row shows the outcomes without it.
//!
//! Besides its color, each class of outcome has its own words, and its own height or outline.

use std::rc::Rc;

use leaseline_analysis::sweep::{Edge, Parameter, Rows, RunOutcome, Stretch, Sweep};
use leaseline_engine::report::main_causes;
use leaseline_engine::run::Extent;
use leaseline_engine::scenario::Cure;
use leaseline_engine::scenario::{Cut, Fault};
use leaseline_engine::sim::id::{ProcessId, RecordId};
use leaseline_engine::sim::kernel::MessageFault;
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::RunInfo;
use leaseline_engine::trace::describe::{self, TimeFormat};
use leaseline_engine::trace::history::PauseSpan;
use leaseline_engine::{Run, Scenario};

use crate::view::geometry::story_range::story_range;
use crate::view::interaction::control::lease_countdown_start;
use crate::view::interaction::gesture::{Precision, default_tick};

/// The content of a strip.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Strip {
    /// The event whose time the strip varies, as a clause: "A wakes". Empty until there is a sweep.
    pub(crate) event: String,
    pub(crate) rows: Rc<Rows>,
    /// The cure that the second row leaves out. That row has room even before it has been computed.
    pub(crate) cure: Option<Cure>,
    /// The value that the strip varies.
    pub parameter: Option<Parameter>,
    /// The start and the end of the span that the value belongs to, such as a pause.
    pub span: [Instant; 2],
    /// The handle's current position.
    pub(crate) pointer: Option<Instant>,
    /// The outcome of the run on display.
    actual: Option<RunOutcome>,
    /// The process on whose lane the handle is.
    pub(crate) process: Option<ProcessId>,
    /// Whether the stretches are about to be replaced.
    pub(crate) is_pending: bool,
}

impl Strip {
    /// Creates a blank strip that takes as much room as any other of `scenario`.
    pub fn empty(scenario: &Scenario) -> Self {
        Self { cure: scenario.active_cure(), ..Self::default() }
    }

    /// Creates the strip of a sweep, pointing at the handle's position in `scenario`.
    pub fn new(sweep: &Sweep, rows: Rc<Rows>, scenario: &Scenario, run: &Run) -> Self {
        let subject = sweep.parameter.subject(&run.plan.run_info);
        // The handle of a delay is at the end of its arrow.
        let process = subject.filter(|_| sweep.parameter.message().is_none());
        let pointer = sweep.position_in(scenario);
        let actual = RunOutcome::of(run, subject);
        Self {
            event: swept_event(sweep, run),
            rows,
            cure: sweep.scenario.active_cure(),
            parameter: Some(sweep.parameter),
            span: sweep.span,
            pointer,
            actual,
            process,
            is_pending: false,
        }
    }

    /// Marks the stretches as those of an earlier scenario, or as not computed yet.
    #[must_use]
    pub fn pending(self) -> Self {
        Self { is_pending: true, ..self }
    }

    /// Computes the strip for the [`main_handle`] of a scenario. It is empty if there is none.
    pub fn of_main_handle(scenario: &Scenario, run: &Run) -> Self {
        let sweep = main_handle(run).and_then(|parameter| sweep(scenario, run, parameter));
        let Some(sweep) = sweep else { return Self::empty(scenario) };
        Self::new(&sweep, Rc::new(sweep.clone().run()), scenario, run)
    }

    /// Returns whether a stretch starts within `distance` of an instant.
    pub fn changes_near(&self, at: Instant, distance: Duration) -> bool {
        self.rows.actual.iter().any(|it| (at - distance..=at + distance).contains(&it.from))
    }

    /// Returns the run's own outcome as a stretch of no length, if the stretch at the pointer has
    /// another. A sweep can miss a narrow range, and a pause that follows a step has an outcome that
    /// no pause at a fixed time has.
    pub(crate) fn exception(&self) -> Option<Stretch> {
        let at = self.pointer.filter(|_| !self.is_pending)?;
        let swept =
            self.rows.actual.iter().find(|stretch| (stretch.from..stretch.to).contains(&at))?;
        let class = |outcome: &Option<RunOutcome>| outcome.as_ref().map(|outcome| outcome.class);
        let differs = self.actual.is_some() && class(&swept.outcome) != class(&self.actual);
        differs.then(|| Stretch { from: at, to: at, outcome: self.actual.clone() })
    }

    /// Describes the strip for screen readers. Returns `None` if it has nothing current to say.
    pub(crate) fn description(&self, info: &RunInfo) -> Option<String> {
        if self.is_pending || self.rows.actual.is_empty() {
            return None;
        }

        let time = info.time;
        let clauses = |row: &[Stretch]| {
            Vec::from_iter(row.iter().map(|it| stretch_clause(it, time))).join("; ")
        };
        let now = self.pointer.map_or(String::new(), |at| format!(", now {}", time.instant(at)));
        let event = &self.event;
        let mut text = format!("If {event} at another time{now}: {}.", clauses(&self.rows.actual));
        if let Some(cure) = self.cure {
            text += &format!(" Without {}: {}.", cure.noun(), clauses(&self.rows.uncured));
        }
        Some(text)
    }
}

/// Returns the handle that a strip follows unless the user holds another: that of the fault which
/// the headline blames, or of what held up the write that it names, or else of the first pause.
pub fn main_handle(run: &Run) -> Option<Parameter> {
    let report = &run.report;
    let mut causes = main_causes(&report.causes).into_iter().chain(&report.causes);
    causes
        .find_map(|cause| handle_of(run, &cause.records))
        .or_else(|| holdup_of_main_write(run))
        .or_else(|| Some(pause_end(run, report.history.pauses.first()?)))
}

/// Returns the handle of the pause, fault or delay that starts with one of `records`.
fn handle_of(run: &Run, records: &[RecordId]) -> Option<Parameter> {
    let history = &run.report.history;
    if let Some(pause) = history.pauses.iter().rfind(|it| records.contains(&it.start_record)) {
        return Some(pause_end(run, pause));
    }
    if let Some(span) = history.faults.iter().find(|it| records.contains(&it.start_record)) {
        let fault = run.plan.run_info.faults.get(usize::from(span.fault))?;
        let edge = if fault.duration.is_some() { Edge::End } else { Edge::Both };
        return Some(Parameter::Fault { index: fault.index, edge });
    }

    let name = history.message(*records.first()?)?.name;
    let mut faults = run.plan.run_info.message_faults.iter();
    let is_delayed =
        faults.any(|it| it.message == name && matches!(it.fault, MessageFault::Delay(_)));
    is_delayed.then(|| Parameter::delay(name))
}

/// Returns the delay of the headline's write, or else the longest pause of its client before it.
fn holdup_of_main_write(run: &Run) -> Option<Parameter> {
    let history = &run.report.history;
    let write = history.operation(run.report.focus.main?)?;
    let earlier = history.pauses_of(write.client).filter(|it| it.start_record < write.record);
    let longest = earlier.max_by_key(|pause| pause.range.duration());
    handle_of(run, write.sent_record.as_slice()).or(longest.map(|pause| pause_end(run, pause)))
}

fn pause_end(run: &Run, pause: &PauseSpan) -> Parameter {
    let info = &run.plan.run_info.pauses[usize::from(pause.pause)];
    Parameter::Pause { process: info.process.index(), index: info.index, edge: Edge::End }
}

/// Returns the sweep of a parameter over the run's time axis, or `None` if the run does not show
/// that parameter. Like a drag in the playground, the sweep extends a run that it would cut off.
pub fn sweep(scenario: &Scenario, run: &Run, parameter: Parameter) -> Option<Sweep> {
    let info = &run.plan.run_info;
    let history = &run.report.history;
    let axis_end = story_range(run).to;
    let mut sweep = Sweep {
        scenario: scenario.clone(),
        parameter,
        span: [Instant::ZERO; 2],
        axis_end,
        step: Precision::Fine.scale(default_tick(axis_end)),
        extent: Some(Extent::of(scenario, run)),
        uncured_reads: None,
    };
    // From an origin of zero, the position of a duration is that duration.
    let length = sweep.position_in(scenario).map(|end| end.since(Instant::ZERO));

    sweep.span = match parameter {
        Parameter::Pause { process, index, .. } => {
            let mut spans = history.pauses_of(ProcessId(process as u8));
            let span = spans.find(|span| info.pauses[usize::from(span.pause)].index == index)?;
            [span.range.from, span.ends_at]
        }
        Parameter::Fault { index, .. } => {
            let time = scenario.faults.get(index)?.time()?;
            [time.start, time.start + time.duration.unwrap_or_default()]
        }
        Parameter::Delay { .. } => {
            let name = parameter.message().filter(|name| name.is_addressable())?;
            let arrival = history.messages.iter().find(|it| it.name == name)?.arrives_at?;
            [arrival - length?, arrival]
        }
        Parameter::Start { client } => {
            [scenario.clients.get(client)?.starts.unwrap_or_default(); 2]
        }
        Parameter::Ttl { client } => {
            let start = lease_countdown_start(run, ProcessId(client as u8), length)?;
            [start, start + length.unwrap_or_default()]
        }
    };
    Some(sweep)
}

fn swept_event(sweep: &Sweep, run: &Run) -> String {
    let info = &run.plan.run_info;
    let name = |index: usize| info.names.get(index).map_or("", String::as_str);
    let is_stand_in = |process: usize, index: usize| {
        let mut pauses = info.pauses.iter();
        pauses.any(|it| it.process.index() == process && it.index == index && it.label.is_some())
    };
    let verb = |edge| if edge == Edge::End { "ends" } else { "starts" };
    match sweep.parameter {
        Parameter::Pause { process, index, edge } if is_stand_in(process, index) => {
            format!("{}'s fault {}", name(process), verb(edge))
        }
        Parameter::Pause { process, edge: Edge::End, .. } => format!("{} wakes", name(process)),
        Parameter::Pause { process, edge: Edge::Start, .. } => format!("{} pauses", name(process)),
        Parameter::Pause { process, .. } => format!("{}'s pause starts", name(process)),
        Parameter::Fault { index, edge } => match (sweep.scenario.faults.get(index), edge) {
            (Some(Fault::Crash { process, .. } | Fault::Shutdown { process, .. }), Edge::End) => {
                format!("{process} restarts")
            }
            (Some(Fault::Crash { process, .. }), _) => format!("{process} crashes"),
            (Some(Fault::Shutdown { process, .. }), _) => format!("{process} stops"),
            (Some(Fault::ForgetFence { resource, .. }), _) => format!("{resource} restarts"),
            (Some(Fault::Partition { cut, .. }), _) => {
                let (Cut::Between([end, _]) | Cut::OneWay { from: end, .. } | Cut::All(end)) = cut;
                format!("{end}'s partition {}", verb(edge))
            }
            (Some(Fault::Slow { between: [end, _], .. }), _) => {
                format!("{end}'s slowdown {}", verb(edge))
            }
            _ => format!("the lock's fault {}", verb(edge)),
        },
        Parameter::Delay { .. } => match sweep.parameter.message().filter(|it| !it.reply) {
            Some(it) => {
                format!("{}'s {} arrives", info.name(it.client), describe::request(it.kind))
            }
            None => "the response arrives".to_owned(),
        },
        Parameter::Start { client } => format!("{} starts", name(client)),
        Parameter::Ttl { .. } => "the lease ends".to_owned(),
    }
}

pub(crate) fn stretch_clause(stretch: &Stretch, time: TimeFormat) -> String {
    let label = stretch.outcome.as_ref().map_or("unknown", |outcome| &outcome.label);
    format!("from {} to {}, {label}", time.instant(stretch.from), time.instant(stretch.to))
}

#[cfg(test)]
mod tests {
    use leaseline_course::gallery::gallery_entry;
    use leaseline_engine::Document;

    use super::*;
    use leaseline_analysis::sweep::OutcomeClass;

    #[test]
    fn the_pointer_shows_the_run_even_if_no_swept_position_has_its_outcome() {
        // The leader pauses right after a check, which no pause at a fixed time does.
        let document = Document::parse(gallery_entry("leader-paused").unwrap().json).unwrap();
        let scenario = &document.scenario;
        let run = &scenario.run().unwrap();
        assert_eq!(Strip::of_main_handle(scenario, run).exception(), None);

        let Some(Parameter::Pause { process, index, .. }) = main_handle(run) else { panic!() };
        let start = Parameter::Pause { process, index, edge: Edge::Start };
        let sweep = sweep(scenario, run, start).unwrap();
        let strip = Strip::new(&sweep, Rc::new(sweep.clone().run()), scenario, run);
        assert_eq!(strip.exception().unwrap().outcome.unwrap().class, OutcomeClass::Harm);
    }
}

//! Locates a scenario on its safety map and converts map positions into edits.
//!
//! A safety map is a grid that shows the run's outcome as two values vary, such as a pause's start
//! and duration.

use crate::app::edit::{MessageEdit, message_faults};
use crate::app::{App, Edit, PauseEdit, PauseRef, Run, Selection, describe};
use leaseline::analysis::explore::MapTarget;
use leaseline::run::compile;
use leaseline::scenario::{PauseStart, Scenario};
use leaseline::sim::id::ProcessId;
use leaseline::sim::protocol::{MessageName, RequestKind, Ttl};
use leaseline::sim::setting::keyword_enums;
use leaseline::sim::time::{Duration, Instant, TimeRange};
use leaseline::trace::history::Message;
use leaseline_worker::MapRequest;
use std::rc::Rc;

keyword_enums! {
    /// The quantities on the horizontal and vertical axes.
    pub enum MapAxes {
        /// The pause's start time and duration.
        Start = "start × length",
        /// The TTL and the pause's duration.
        Ttl = "TTL × length",
        /// A write's send time and delay.
        SendTime = "sent × delay",
    }
}

/// The number of columns and rows. A map of writes has at most one column per write.
const GRID_SIZE: (usize, usize) = (24, 16);
/// The cell sizes that an axis can use.
const CELL_SIZES_MS: [u64; 14] = [
    50, 100, 250, 500, 1000, 2000, 4000, 5000, 10_000, 20_000, 60_000, 300_000, 600_000, 3_600_000,
];
/// The shortest duration that a drag can set.
const MIN_DURATION: Duration = Duration::from_millis(100);

/// The position of a scenario on its safety map.
#[derive(Clone, Debug)]
pub(crate) struct MapPosition {
    /// The current axes.
    pub axes: MapAxes,
    /// The axes available for this scenario.
    pub choices: Vec<MapAxes>,
    /// The coordinates from 0 to 1, measured from the bottom left.
    pub fraction: (f64, f64),
    /// The parameters for computing the map.
    pub request: MapRequest,
    /// A description of the position.
    pub label: String,
    scenario: Rc<Scenario>,
}

impl MapPosition {
    /// Locates the current scenario. Returns `None` if it has nothing for a map to vary.
    pub(crate) fn new(app: &App) -> Option<Self> {
        // A Raft group has no TTL to scale the map by.
        if app.scenario().group.is_some() {
            return None;
        }
        let pause = movable_pause(app);
        let writer = writer(app);
        let mut choices = Vec::new();
        if pause.is_some() {
            choices.extend([MapAxes::Start, MapAxes::Ttl]);
        }
        choices.extend(writer.is_some().then_some(MapAxes::SendTime));
        let preferred_axes = app.panels.layout.map_axes.filter(|axes| choices.contains(axes));
        let axes = preferred_axes.or(choices.first().copied())?;
        match axes {
            MapAxes::Start | MapAxes::Ttl => pause_position(app, pause?, axes, choices),
            MapAxes::SendTime => write_position(app, client_writes(app, writer?)?, choices),
        }
    }

    /// Returns the edit that moves the scenario to `(x, y)`, rounded to 100 ms.
    pub(crate) fn moved_to(&self, (x, y): (f64, f64)) -> Edit {
        let scale = |fraction: f64, total: Duration| {
            let tenths = (fraction.clamp(0.0, 1.0) * total.micros() as f64 / 1e5).round();
            Duration::from_millis(tenths as u64 * 100)
        };
        let (max_x, max_y) = self.request.max;
        let duration = scale(y, max_y);
        match &self.request.target {
            MapTarget::Pause { pause: (client, index), over_ttl: false } => {
                let start = Instant::ZERO + scale(x, max_x);
                let range = TimeRange::new(start, start + duration.max(MIN_DURATION));
                Edit::Pause(PauseRef { process: *client, index: *index }, PauseEdit::Range(range))
            }
            MapTarget::Pause { pause: (client, index), over_ttl: true } => {
                let ttl = scale(x, max_x).max(MIN_DURATION);
                let duration = duration.max(MIN_DURATION);
                let mut new = Scenario::clone(&self.scenario);
                new.set_ttl(Ttl::After(ttl));
                new.fold_into_preset(&self.scenario);
                new.clients[*client].pauses[*index].duration = duration;
                let ttl = describe::duration(ttl);
                let duration = describe::duration(duration);
                Edit::Replace(
                    Rc::new(new),
                    format!("The TTL is {ttl}, and the pause lasts {duration}"),
                )
            }
            MapTarget::Writes(writes) => {
                let column = (x.clamp(0.0, 1.0) * writes.len() as f64) as usize;
                let column = column.min(writes.len() - 1);
                let write = writes[column];
                // The current column is found by looking for the delayed write. A move to another
                // column would therefore be lost if the delay were zero.
                let changes_column = (self.fraction.0 * writes.len() as f64) as usize != column;
                let duration = if changes_column { duration.max(MIN_DURATION) } else { duration };
                // The request's scenario has this client's write delays removed.
                let mut new = Scenario::clone(&self.request.scenario);
                let delay = MessageEdit::Delay(duration);
                // If the scenario has no room for another fault, the write stays undelayed.
                let _ = Edit::Message(write, delay).apply(&mut new);
                let client =
                    new.clients.get(write.client.index()).map_or("", |client| &client.name);
                let description = describe::message_edit(&write.format(client), delay);
                Edit::Replace(Rc::new(new), description.trim_end_matches('.').to_owned())
            }
        }
    }

    /// Returns the edit that moves the scenario by a number of cells.
    pub(crate) fn moved_by(&self, (right, up): (f64, f64)) -> Edit {
        let (columns, rows) = self.request.size;
        let (x, y) = self.fraction;
        self.moved_to((x + right / columns as f64, y + up / rows as f64))
    }
}

/// Returns the selected or first pause, unless it is pinned to a step or leases never expire.
fn movable_pause(app: &App) -> Option<PauseRef> {
    let scenario = app.scenario();
    let first = || {
        let client = scenario.clients.iter().position(|client| !client.pauses.is_empty())?;
        Some(PauseRef { process: client, index: 0 })
    };
    let pause = app.selection().and_then(Selection::pause).or_else(first)?;
    pause.get(scenario)?.start.at().and(app.shown().ttl().duration()).map(|_| pause)
}

fn pause_position(
    app: &App,
    pause_ref: PauseRef,
    axes: MapAxes,
    choices: Vec<MapAxes>,
) -> Option<MapPosition> {
    let scenario = app.scenario();
    let pause = pause_ref.get(scenario)?;
    let start = pause.start.at()?;
    let ttl = app.shown().ttl().duration()?;
    let over_ttl = axes == MapAxes::Ttl;
    let max = axis_limits(&app.document.version().scenario, pause_ref, over_ttl)?;
    let x = if over_ttl { ttl } else { start.since(Instant::ZERO) };
    let mut base = Scenario::clone(scenario);
    let base_pause = &mut base.clients[pause_ref.process].pauses[pause_ref.index];
    base_pause.duration = Duration::from_seconds(1);
    if over_ttl {
        base.set_ttl(base.service.default_ttl());
    } else {
        base_pause.start = PauseStart::default();
    }
    let label = format!(
        "Pause of {}: starts at {}, lasts {}; the TTL is {}. Drag it or use the arrow keys.",
        scenario.clients[pause_ref.process].name,
        app.shown().plan().run_info.time.instant(start),
        describe::duration(pause.duration),
        describe::duration(ttl)
    );
    Some(MapPosition {
        axes,
        choices,
        fraction: (fraction(x, max.0), fraction(pause.duration, max.1)),
        request: MapRequest {
            scenario: Rc::new(base),
            target: MapTarget::Pause { pause: (pause_ref.process, pause_ref.index), over_ttl },
            send_times: Vec::new(),
            max,
            size: GRID_SIZE,
        },
        label,
        scenario: scenario.clone(),
    })
}

/// Returns the maximum of each axis. `before` is the scenario at the start of the drag, so that
/// the map does not rescale under the pointer.
fn axis_limits(
    before: &Scenario,
    pause_ref: PauseRef,
    over_ttl: bool,
) -> Option<(Duration, Duration)> {
    let plan = compile(before).ok()?.plan;
    let duration = pause_ref.get(before).map_or(Duration::ZERO, |pause| pause.duration);
    let ttl = plan.ttl.unwrap_or_default();
    let x = match over_ttl {
        false => plan.until().since(Instant::ZERO).micros() * 11 / 20,
        true => ttl.max(duration).micros() * 8 / 5,
    };
    Some((round_to_cells(x, GRID_SIZE.0), max_duration(ttl, duration)))
}

/// Returns the longest pause or delay on the map.
fn max_duration(ttl: Duration, current: Duration) -> Duration {
    round_to_cells((ttl.micros() * 8 / 5).max(current.micros() * 7 / 5), GRID_SIZE.1)
}

/// Rounds `total` microseconds to `cell_count` cells of a size from [`CELL_SIZES_MS`].
fn round_to_cells(total: u64, cell_count: usize) -> Duration {
    let min_step = total / 1000 / cell_count as u64 * 9 / 10;
    let step = CELL_SIZES_MS
        .into_iter()
        .find(|step| *step >= min_step)
        .unwrap_or(CELL_SIZES_MS[CELL_SIZES_MS.len() - 1]);
    Duration::from_millis(step * cell_count as u64)
}

/// One client's writes and their send times. The times come from `undelayed`, a copy of the
/// scenario in which none of these writes is delayed.
#[derive(Debug)]
struct ClientWrites {
    writes: Vec<(MessageName, Instant)>,
    undelayed: Scenario,
}

fn is_write_of(client: ProcessId) -> impl Fn(&Message) -> bool {
    move |message| {
        let MessageName { attempt, reply, kind, .. } = message.name;
        message.name.client == client && kind == RequestKind::Write && attempt == 1 && !reply
    }
}

/// Returns the selected client if it writes, or else the first client that does.
fn writer(app: &App) -> Option<ProcessId> {
    let run = app.shown().run();
    let selected = app.selection().and_then(|selection| selection.process(app.scenario()));
    let selected = selected.and_then(|client| u8::try_from(client).ok()).map(ProcessId);
    let mut clients = selected.into_iter().chain(run.plan.run_info.clients());
    clients.find(|client| run.report.history.messages.iter().any(is_write_of(*client)))
}

fn client_writes(app: &App, client: ProcessId) -> Option<ClientWrites> {
    let scenario = app.scenario();
    let writes_in = |run: &Run| {
        let is_write = is_write_of(client);
        let writes = run.report.history.messages.iter().filter(|message| is_write(message));
        writes.map(|message| (message.name, message.sent_at)).collect::<Vec<_>>()
    };
    let mut writes = writes_in(app.shown().run());
    let mut undelayed = Scenario::clone(scenario);
    for (write, _) in &writes {
        if message_faults(scenario, *write).delay > Duration::ZERO {
            Edit::Message(*write, MessageEdit::Delay(Duration::ZERO)).apply(&mut undelayed).ok()?;
        }
    }
    if undelayed != **scenario {
        writes = writes_in(&Run::from_scenario(&undelayed).ok()?);
    }
    // If there are more writes than columns, sample them evenly and keep the last.
    let stride = writes.len().div_ceil(GRID_SIZE.0).max(1);
    let last = writes.len().checked_sub(1)?;
    let mut indices = 0..;
    writes.retain(|_| {
        indices.next().is_some_and(|index: usize| (last - index).is_multiple_of(stride))
    });
    Some(ClientWrites { writes, undelayed })
}

fn write_position(app: &App, source: ClientWrites, choices: Vec<MapAxes>) -> Option<MapPosition> {
    let scenario = app.scenario();
    let ClientWrites { writes, undelayed } = source;
    let delay = |scenario: &Scenario, write: MessageName| message_faults(scenario, write).delay;
    let is_late = |(write, _): &(MessageName, Instant)| delay(scenario, *write) > Duration::ZERO;
    let is_selected =
        |(write, _): &(MessageName, Instant)| app.selection() == Some(Selection::Message(*write));
    let column = writes.iter().position(is_late).or_else(|| writes.iter().position(is_selected));
    let column = column.unwrap_or(writes.len() - 1);
    let (write, sent) = writes[column];
    let before = &app.document.version().scenario;
    let max_delay = writes.iter().map(|(write, _)| delay(before, *write)).max()?;
    let max = (Duration::ZERO, max_duration(compile(before).ok()?.plan.ttl?, max_delay));
    let write_delay = delay(scenario, write);
    let label = format!(
        "{}, sent at {}, arrives {} late. Drag it or use the arrow keys.",
        write.format(&scenario.clients.get(write.client.index())?.name),
        app.shown().plan().run_info.time.instant(sent),
        describe::duration(write_delay)
    );
    let (names, send_times): (Vec<_>, Vec<_>) = writes.into_iter().unzip();
    Some(MapPosition {
        axes: MapAxes::SendTime,
        choices,
        fraction: ((column as f64 + 0.5) / names.len() as f64, fraction(write_delay, max.1)),
        request: MapRequest {
            scenario: Rc::new(undelayed),
            size: (names.len(), GRID_SIZE.1),
            target: MapTarget::Writes(names),
            send_times,
            max,
        },
        label,
        scenario: scenario.clone(),
    })
}

fn fraction(part: Duration, total: Duration) -> f64 {
    (part.micros() as f64 / total.micros().max(1) as f64).clamp(0.0, 1.0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::{Command, page};
    use leaseline::check::Verdict;

    #[test]
    fn maps_write_delays_if_there_is_no_pause() {
        let mut app = page("stop-before-expiry");
        let position = MapPosition::new(&app).expect("A writes");
        assert_eq!((position.axes, position.request.size.0), (MapAxes::SendTime, 11));
        assert_eq!(position.fraction.1, 0.0, "{}", position.label);
        app.apply(Command::Edit(position.moved_to((0.99, 0.5))));
        assert_eq!(
            app.shown().run().report.verdict,
            Verdict::Violated,
            "{}",
            app.document.last_change()
        );
        let late = MapPosition::new(&app).expect("A still writes");
        assert!((late.fraction.1 - 0.5).abs() < 0.01, "{}", late.label);
        assert_eq!(late.request.scenario, position.request.scenario, "the cells are unchanged");
        // Move the delay to the previous write.
        app.apply(Command::Edit(late.moved_by((-1.0, 0.0))));
        let other = MapPosition::new(&app).expect("A still writes");
        assert!(
            other.fraction.0 < late.fraction.0 && other.fraction.1 == late.fraction.1,
            "{}",
            other.label
        );
        assert_eq!(
            app.scenario().faults.len(),
            page("stop-before-expiry").scenario().faults.len() + 1
        );
    }

    #[test]
    fn maps_a_pause_by_start_or_by_ttl() {
        let mut app = page("paused-holder");
        let position = MapPosition::new(&app).expect("A is paused");
        assert_eq!(position.choices, MapAxes::ALL);
        app.apply(Command::Edit(position.moved_by((0.0, -4.0))));
        assert!(
            MapPosition::new(&app).expect("A is still paused").fraction.1 < position.fraction.1
        );
        let panels = app.panels.layout.clone();
        app.apply(panels.update(|panels| panels.map_axes = Some(MapAxes::Ttl)));
        let position = MapPosition::new(&app).expect("A is still paused");
        let old_ttl = app.shown().ttl();
        app.apply(Command::Edit(position.moved_by((3.0, 0.0))));
        assert!(app.shown().ttl().duration() > old_ttl.duration());
    }
}

//! Locates a scenario on its safety map and converts map positions into edits.
//!
//! A safety map is a grid that shows the run's outcome as two values vary, such as a pause's start
//! and duration. The worker computes its cells from a [`MapRequest`]. A marker shows where the
//! current scenario lies, and dragging the marker edits those two values.
//!
//! There are two kinds of map. A pause's map has the pause's duration on the vertical axis, and its
//! start or the TTL (`over_ttl`) on the horizontal axis. A map of writes has one column for each of
//! a client's writes, and that write's delay on the vertical axis.

use crate::app::edit::{MessageEdit, message_faults};
use crate::app::{App, Edit, PauseEdit, PauseRef, Run, Selection, describe};
use leaseline::analysis::explore::{MapGrid, MapTarget};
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

/// The number of columns. A map of writes has fewer if there are fewer writes.
const COLUMNS: usize = 24;
/// The number of rows.
const ROWS: usize = 16;
/// The cell sizes that an axis can use.
const CELL_SIZES_MS: [u64; 14] = [
    50, 100, 250, 500, 1000, 2000, 4000, 5000, 10_000, 20_000, 60_000, 300_000, 600_000, 3_600_000,
];
/// How far the axis of start times reaches, as a percentage of the run.
const START_RANGE_PERCENT: u64 = 55;
/// How far an axis of durations reaches at least, as a percentage of the TTL.
const TTL_RANGE_PERCENT: u64 = 160;
/// How far the vertical axis reaches at least, as a percentage of the current pause or delay.
const DURATION_RANGE_PERCENT: u64 = 140;
/// The multiple to which a drag rounds its values.
const DRAG_STEP: Duration = Duration::from_millis(100);
/// The shortest duration that a drag can set.
const MIN_DURATION: Duration = Duration::from_millis(100);

/// A point on a safety map. Both coordinates run from 0 to 1, starting at the bottom left.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MapPoint {
    pub x: f64,
    pub y: f64,
}

/// The position of a scenario on its safety map.
#[derive(Clone, Debug)]
pub(crate) struct MapPosition {
    /// The current axes.
    pub axes: MapAxes,
    /// The axes available for this scenario.
    pub choices: Vec<MapAxes>,
    /// The scenario's coordinates.
    pub point: MapPoint,
    /// The parameters for computing the map.
    pub request: MapRequest,
    /// A description of the position.
    pub label: String,
    /// The scenario at this position.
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
        if writer.is_some() {
            choices.push(MapAxes::SendTime);
        }

        let preferred_axes = app.panels.layout.map_axes.filter(|axes| choices.contains(axes));
        let axes = preferred_axes.or(choices.first().copied())?;
        match axes {
            MapAxes::Start | MapAxes::Ttl => pause_position(app, pause?, axes, choices),
            MapAxes::SendTime => write_position(app, client_writes(app, writer?)?, choices),
        }
    }

    /// Returns the edit that moves the scenario to a point.
    pub(crate) fn moved_to(&self, MapPoint { x, y }: MapPoint) -> Edit {
        let MapGrid { max_x, max_y, .. } = self.request.grid;
        let duration = axis_value(y, max_y);
        match &self.request.target {
            &MapTarget::Pause { client, index, over_ttl } => {
                let pause = PauseRef { process: client, index };
                let duration = duration.max(MIN_DURATION);
                if over_ttl {
                    let ttl = axis_value(x, max_x).max(MIN_DURATION);
                    return self.set_ttl_and_pause(ttl, pause, duration);
                }
                let start = Instant::ZERO + axis_value(x, max_x);
                Edit::Pause(pause, PauseEdit::Range(TimeRange::new(start, start + duration)))
            }
            MapTarget::Writes(writes) => self.delay_write(writes, x, duration),
        }
    }

    fn set_ttl_and_pause(&self, ttl: Duration, pause: PauseRef, duration: Duration) -> Edit {
        let mut scenario = Scenario::clone(&self.scenario);
        scenario.set_ttl(Ttl::After(ttl));
        // If a preset has its own setting for the TTL, change that setting instead.
        scenario.fold_into_preset(&self.scenario);
        scenario.clients[pause.process].pauses[pause.index].duration = duration;
        let description = format!(
            "The TTL is {}, and the pause lasts {}",
            describe::duration(ttl),
            describe::duration(duration)
        );
        Edit::Replace(Rc::new(scenario), description)
    }

    /// Returns the edit that delays the write in the column at `x`, and none of the other `writes`.
    fn delay_write(&self, writes: &[MessageName], x: f64, delay: Duration) -> Edit {
        let column_at = |x: f64| (x.clamp(0.0, 1.0) * writes.len() as f64) as usize;
        let column = column_at(x).min(writes.len() - 1);
        let write = writes[column];

        // The current column is found by looking for the delayed write. A move to another column
        // would therefore be lost if the delay were zero.
        let changes_column = column != column_at(self.point.x);
        let edit = MessageEdit::Delay(if changes_column { delay.max(MIN_DURATION) } else { delay });

        // The request's scenario has this client's write delays removed.
        let mut scenario = Scenario::clone(&self.request.scenario);
        // This fails only at the limit on faults. Like any drag past a limit, it then has no
        // effect, and the write stays undelayed.
        let _ = edit.apply(&mut scenario, write);

        let client = scenario.clients.get(write.client.index()).map_or("", |client| &client.name);
        let description = describe::message_edit(&write.format(client), edit);
        // `Edit::Replace` adds its own period.
        Edit::Replace(Rc::new(scenario), description.trim_end_matches('.').to_owned())
    }

    /// Returns the edit that moves the scenario by a number of cells.
    pub(crate) fn moved_by(&self, columns_right: f64, rows_up: f64) -> Edit {
        let MapGrid { columns, rows, .. } = self.request.grid;
        self.moved_to(MapPoint {
            x: self.point.x + columns_right / columns as f64,
            y: self.point.y + rows_up / rows as f64,
        })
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
    let has_fixed_start = pause.get(scenario)?.start.at().is_some();
    let leases_expire = app.shown().ttl().duration().is_some();
    (has_fixed_start && leases_expire).then_some(pause)
}

/// Locates the scenario on a pause's map. `pause_ref` must come from [`movable_pause`], which has
/// checked that the pause has a fixed start and that leases expire.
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
    let grid = pause_grid(&app.document.version().scenario, pause_ref, over_ttl)?;
    let x = if over_ttl { ttl } else { start.since(Instant::ZERO) };

    // The map overrides the two values that it varies. Setting them to arbitrary constants keeps
    // the request the same during a drag, so that the cells are not computed again.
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
        point: MapPoint { x: fraction(x, grid.max_x), y: fraction(pause.duration, grid.max_y) },
        request: MapRequest {
            scenario: Rc::new(base),
            target: MapTarget::Pause {
                client: pause_ref.process,
                index: pause_ref.index,
                over_ttl,
            },
            send_times: Vec::new(),
            grid,
        },
        label,
        scenario: scenario.clone(),
    })
}

/// Returns the grid of a pause's map. `before` is the scenario at the start of the drag, so that
/// the map does not rescale under the pointer.
fn pause_grid(before: &Scenario, pause_ref: PauseRef, over_ttl: bool) -> Option<MapGrid> {
    let plan = compile(before).ok()?.plan;
    let duration = pause_ref.get(before).map_or(Duration::ZERO, |pause| pause.duration);
    let ttl = plan.ttl.unwrap_or_default();
    let max_x = if over_ttl {
        percent_of(ttl.max(duration), TTL_RANGE_PERCENT)
    } else {
        percent_of(plan.until().since(Instant::ZERO), START_RANGE_PERCENT)
    };
    Some(MapGrid {
        max_x: round_to_cells(max_x, COLUMNS),
        max_y: max_duration(ttl, duration),
        columns: COLUMNS,
        rows: ROWS,
    })
}

/// Returns the longest pause or delay on the map, given the `current` one.
fn max_duration(ttl: Duration, current: Duration) -> Duration {
    let past_ttl = percent_of(ttl, TTL_RANGE_PERCENT);
    let past_current = percent_of(current, DURATION_RANGE_PERCENT);
    round_to_cells(past_ttl.max(past_current), ROWS)
}

fn percent_of(duration: Duration, percent: u64) -> Duration {
    Duration::from_micros(duration.micros() * percent / 100)
}

/// Rounds the length of an axis to `cell_count` cells of a size from [`CELL_SIZES_MS`].
fn round_to_cells(length: Duration, cell_count: usize) -> Duration {
    let exact_ms = length.micros() / 1000 / cell_count as u64;
    // A cell may be up to 10% too small before the next larger size is used.
    let min_ms = exact_ms * 9 / 10;
    let [.., largest_ms] = CELL_SIZES_MS;
    let cell_ms = CELL_SIZES_MS.into_iter().find(|size| *size >= min_ms).unwrap_or(largest_ms);
    Duration::from_millis(cell_ms * cell_count as u64)
}

/// The writes of one client that have a column on the map.
#[derive(Debug)]
struct ClientWrites {
    /// The writes, as they are sent in `undelayed`. There is at least one.
    writes: Vec<SentWrite>,
    /// A copy of the scenario in which none of the client's writes is delayed.
    undelayed: Scenario,
}

#[derive(Clone, Copy, Debug)]
struct SentWrite {
    name: MessageName,
    sent_at: Instant,
}

/// Returns a predicate that matches the first attempt of each of a client's writes.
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

/// Returns the columns for a client's map of writes, or `None` if it would have none.
fn client_writes(app: &App, client: ProcessId) -> Option<ClientWrites> {
    let scenario = app.scenario();
    let writes_in = |run: &Run| -> Vec<SentWrite> {
        let is_write = is_write_of(client);
        let writes = run.report.history.messages.iter().filter(|message| is_write(message));
        writes.map(|message| SentWrite { name: message.name, sent_at: message.sent_at }).collect()
    };
    let mut writes = writes_in(app.shown().run());

    // Removing a delay keeps a valid scenario valid, so neither `ok()` hides an error.
    let mut undelayed = Scenario::clone(scenario);
    for write in &writes {
        if message_faults(scenario, write.name).delay > Duration::ZERO {
            MessageEdit::Delay(Duration::ZERO).apply(&mut undelayed, write.name).ok()?;
        }
    }
    if undelayed != **scenario {
        writes = writes_in(&Run::from_scenario(&undelayed).ok()?);
    }
    if writes.is_empty() {
        return None;
    }

    // If there are more writes than columns, sample them evenly and keep the last. For example, 50
    // writes have a stride of 3, which keeps those at the indices 1, 4, …, 49.
    let stride = writes.len().div_ceil(COLUMNS);
    let first = (writes.len() - 1) % stride;
    let writes = writes.into_iter().skip(first).step_by(stride).collect();
    Some(ClientWrites { writes, undelayed })
}

/// Locates the scenario on a map of writes. Returns `None` if there is no TTL to scale it by.
fn write_position(app: &App, source: ClientWrites, choices: Vec<MapAxes>) -> Option<MapPosition> {
    let scenario = app.scenario();
    let ClientWrites { writes, undelayed } = source;
    let delay_in =
        |scenario: &Scenario, write: &SentWrite| message_faults(scenario, write.name).delay;

    // The position is at the delayed write, or else the selected one, or else the last one.
    let is_delayed = |write: &SentWrite| delay_in(scenario, write) > Duration::ZERO;
    let is_selected = |write: &SentWrite| app.selection() == Some(Selection::Message(write.name));
    let column = writes
        .iter()
        .position(is_delayed)
        .or_else(|| writes.iter().position(is_selected))
        .unwrap_or(writes.len() - 1);
    let write = writes[column];
    let delay = delay_in(scenario, &write);

    // The scale comes from the committed scenario, so that it does not change during a drag.
    let committed = &app.document.version().scenario;
    let longest_delay = writes.iter().map(|write| delay_in(committed, write)).max()?;
    let ttl = compile(committed).ok()?.plan.ttl?;
    let max_y = max_duration(ttl, longest_delay);

    let label = format!(
        "{}, sent at {}, arrives {} late. Drag it or use the arrow keys.",
        write.name.format(&scenario.clients.get(write.name.client.index())?.name),
        app.shown().plan().run_info.time.instant(write.sent_at),
        describe::duration(delay)
    );
    let column_center = (column as f64 + 0.5) / writes.len() as f64;
    Some(MapPosition {
        axes: MapAxes::SendTime,
        choices,
        point: MapPoint { x: column_center, y: fraction(delay, max_y) },
        request: MapRequest {
            scenario: Rc::new(undelayed),
            target: MapTarget::Writes(writes.iter().map(|write| write.name).collect()),
            send_times: writes.iter().map(|write| write.sent_at).collect(),
            // The columns are writes, so the horizontal axis has no scale.
            grid: MapGrid { max_x: Duration::ZERO, max_y, columns: writes.len(), rows: ROWS },
        },
        label,
        scenario: scenario.clone(),
    })
}

/// Returns the value at `fraction` (0 to 1) of an axis that ends at `max`.
fn axis_value(fraction: f64, max: Duration) -> Duration {
    let micros = fraction.clamp(0.0, 1.0) * max.micros() as f64;
    let steps = (micros / DRAG_STEP.micros() as f64).round();
    DRAG_STEP.times(steps as u64)
}

/// Returns the position of `part` on an axis that ends at `total`, from 0 to 1.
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
        assert_eq!(position.axes, MapAxes::SendTime);
        assert_eq!(position.request.grid.columns, 11, "one column per write");
        assert_eq!(position.request.grid.rows, ROWS);
        assert_eq!(position.point.y, 0.0, "{}", position.label);

        // Delay the last write, in the rightmost column.
        app.apply(Command::Edit(position.moved_to(MapPoint { x: 0.99, y: 0.5 })));
        assert_eq!(
            app.shown().run().report.verdict,
            Verdict::Violated,
            "{}",
            app.document.last_change()
        );
        let late = MapPosition::new(&app).expect("A still writes");
        assert!((late.point.y - 0.5).abs() < 0.01, "{}", late.label);
        assert_eq!(late.request.scenario, position.request.scenario, "the cells are unchanged");

        // Move the delay to the previous write.
        app.apply(Command::Edit(late.moved_by(-1.0, 0.0)));
        let other = MapPosition::new(&app).expect("A still writes");
        assert!(other.point.x < late.point.x && other.point.y == late.point.y, "{}", other.label);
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
        app.apply(Command::Edit(position.moved_by(0.0, -4.0)));
        let shorter = MapPosition::new(&app).expect("A is still paused");
        assert!(shorter.point.y < position.point.y);

        let panels = app.panels.layout.clone();
        app.apply(panels.update(|panels| panels.map_axes = Some(MapAxes::Ttl)));
        let position = MapPosition::new(&app).expect("A is still paused");
        let old_ttl = app.shown().ttl();
        app.apply(Command::Edit(position.moved_by(3.0, 0.0)));
        assert!(app.shown().ttl().duration() > old_ttl.duration());
    }
}

//! Where a scenario lies in its safety map, and the change that leads to another place there.

use crate::app::edit::{MessageEdit, faults};
use crate::app::{App, Edit, PauseEdit, PauseRef, Run, Selection, describe};
use leaseline::explore::MapOf;
use leaseline::id::ProcessId;
use leaseline::protocol::{MessageName, RequestKind, Ttl};
use leaseline::scenario::{PauseStart, Scenario, compile};
use leaseline::setting::word_enums;
use leaseline::time::{Duration, Instant, TimeRange};
use leaseline::trace::history::Message;
use leaseline_worker::MapRequest;
use std::rc::Rc;

word_enums! {
    /// What differs from column to column, and what from row to row.
    pub enum MapAxes {
        /// When the pause begins, and how long it lasts.
        Start = "start × length",
        /// How long a lease lasts, and how long the pause.
        Ttl = "TTL × length",
        /// Which write it is, and how late it arrives.
        Sent = "sent × delay",
    }
}

/// How many columns and rows there are; of writes, as many columns as writes.
const CELLS: (usize, usize) = (24, 16);
/// Steps between two cells that read well, in milliseconds.
const STEPS: [u64; 14] = [
    50, 100, 250, 500, 1000, 2000, 4000, 5000, 10_000, 20_000, 60_000, 300_000, 600_000, 3_600_000,
];
/// The least that a drag sets a length to.
const LEAST: Duration = Duration::from_millis(100);

/// The scenario in its map.
#[derive(Clone, Debug)]
pub(crate) struct MapSpot {
    /// The axes on display, and all that can be chosen.
    pub axes: MapAxes,
    /// All axes that this scenario has.
    pub choices: Vec<MapAxes>,
    /// How far it is from left to right and from the bottom up, of one.
    pub share: (f64, f64),
    /// What the map is to show.
    pub request: MapRequest,
    /// Where it is, in words.
    pub label: String,
    scenario: Rc<Scenario>,
}

impl MapSpot {
    /// The place of the scenario on display; none: it has nothing that a map could move.
    pub(crate) fn new(app: &App) -> Option<Self> {
        // Without a lock service, there is no TTL that decides.
        if app.scenario().group.is_some() {
            return None;
        }
        let pause = movable_pause(app);
        let writer = writer(app);
        let mut choices = Vec::new();
        if pause.is_some() {
            choices.extend([MapAxes::Start, MapAxes::Ttl]);
        }
        choices.extend(writer.is_some().then_some(MapAxes::Sent));
        let wanted = app.panels.layout.map_axes.filter(|it| choices.contains(it));
        let axes = wanted.or(choices.first().copied())?;
        match axes {
            MapAxes::Start | MapAxes::Ttl => of_pause(app, pause?, axes, choices),
            MapAxes::Sent => of_writes(app, late_writes(app, writer?)?, choices),
        }
    }

    /// The change that leads to a place of the map, in steps of a tenth of a second.
    pub(crate) fn moved_to(&self, (x, y): (f64, f64)) -> Edit {
        let along = |share: f64, whole: Duration| {
            let tenths = (share.clamp(0.0, 1.0) * whole.micros() as f64 / 1e5).round();
            Duration::from_millis(tenths as u64 * 100)
        };
        let (most_x, most_y) = self.request.most;
        let length = along(y, most_y);
        match &self.request.of {
            MapOf::Pause { pause: (client, place), over_ttl: false } => {
                let start = Instant::ZERO + along(x, most_x);
                let range = TimeRange::new(start, start + length.max(LEAST));
                Edit::Pause(PauseRef { client: *client, place: *place }, PauseEdit::Range(range))
            }
            MapOf::Pause { pause: (client, place), over_ttl: true } => {
                let (ttl, length) = (along(x, most_x).max(LEAST), length.max(LEAST));
                let mut new = Scenario::clone(&self.scenario);
                new.set_ttl(Ttl::After(ttl));
                new.clients[*client].pauses[*place].length = length;
                let (ttl, length) = (describe::duration(ttl), describe::duration(length));
                Edit::Whole(Rc::new(new), format!("The TTL is {ttl}, and the pause lasts {length}"))
            }
            MapOf::Writes(writes) => {
                let column = (x.clamp(0.0, 1.0) * writes.len() as f64) as usize;
                let column = column.min(writes.len() - 1);
                let write = writes[column];
                // One that is not late could not be told from the others.
                let is_other = (self.share.0 * writes.len() as f64) as usize != column;
                let length = if is_other { length.max(LEAST) } else { length };
                // Only this one is late.
                let mut new = Scenario::clone(&self.request.scenario);
                let delay = MessageEdit::Delay(length);
                // Where there are too many faults, nothing changes.
                let _ = Edit::Message(write, delay).apply(&mut new);
                let client = new.clients.get(write.client.index()).map_or("", |it| &it.name);
                let said = describe::message_edit(&write.text(client), delay);
                Edit::Whole(Rc::new(new), said.trim_end_matches('.').to_owned())
            }
        }
    }

    /// The change that leads so many cells to the right and up.
    pub(crate) fn moved_by(&self, (right, up): (f64, f64)) -> Edit {
        let (columns, rows) = self.request.size;
        let (x, y) = self.share;
        self.moved_to((x + right / columns as f64, y + up / rows as f64))
    }
}

/// The selected pause, or the first one, if it begins at an instant: where it follows a step, the map cannot
/// move it.
fn movable_pause(app: &App) -> Option<PauseRef> {
    let scenario = app.scenario();
    let first = || {
        let client = scenario.clients.iter().position(|client| !client.pauses.is_empty())?;
        Some(PauseRef { client, place: 0 })
    };
    let pause = app.selection().and_then(Selection::pause).or_else(first)?;
    pause.get(scenario)?.start.at().and(app.shown().ttl().length()).map(|_| pause)
}

fn of_pause(app: &App, at: PauseRef, axes: MapAxes, choices: Vec<MapAxes>) -> Option<MapSpot> {
    let scenario = app.scenario();
    let pause = at.get(scenario)?;
    let (start, ttl) = (pause.start.at()?, app.shown().ttl().length()?);
    let over_ttl = axes == MapAxes::Ttl;
    let most = ranges(&app.document.version().scenario, at, over_ttl)?;
    let x = if over_ttl { ttl } else { start.since(Instant::ZERO) };
    let mut others = Scenario::clone(scenario);
    let own = &mut others.clients[at.client].pauses[at.place];
    own.length = Duration::from_seconds(1);
    if over_ttl {
        others.set_ttl(others.service.system.ttl);
    } else {
        own.start = PauseStart::default();
    }
    let label = format!(
        "Pause of {}: starts at {}, lasts {}; the TTL is {}. Drag it or use the arrow keys.",
        scenario.clients[at.client].name,
        app.shown().plan().run_info.time.instant(start),
        describe::duration(pause.length),
        describe::duration(ttl)
    );
    Some(MapSpot {
        axes,
        choices,
        share: (share(x, most.0), share(pause.length, most.1)),
        request: MapRequest {
            scenario: Rc::new(others),
            of: MapOf::Pause { pause: (at.client, at.place), over_ttl },
            sent: Vec::new(),
            most,
            size: CELLS,
        },
        label,
        scenario: scenario.clone(),
    })
}

/// How far the map goes: over the run, beyond the TTL, and over longer pauses than the present one.
/// `before` is the scenario as it was before a drag: the map must not move under the pointer.
fn ranges(before: &Scenario, at: PauseRef, over_ttl: bool) -> Option<(Duration, Duration)> {
    let plan = compile(before).ok()?.plan;
    let length = at.get(before).map_or(Duration::ZERO, |pause| pause.length);
    let ttl = plan.ttl.unwrap_or_default();
    let x = match over_ttl {
        false => plan.until().since(Instant::ZERO).micros() * 11 / 20,
        true => ttl.max(length).micros() * 8 / 5,
    };
    Some((rounded(x, CELLS.0), most_length(ttl, length)))
}

/// How long the longest pause or delay of the map is.
fn most_length(ttl: Duration, present: Duration) -> Duration {
    rounded((ttl.micros() * 8 / 5).max(present.micros() * 7 / 5), CELLS.1)
}

/// About so many microseconds, in `n` steps that read well.
fn rounded(whole: u64, n: usize) -> Duration {
    let least = whole / 1000 / n as u64 * 9 / 10;
    let step = STEPS.into_iter().find(|step| *step >= least).unwrap_or(STEPS[STEPS.len() - 1]);
    Duration::from_millis(step * n as u64)
}

/// Writes of one client, with when they are sent if none of them is late; and the scenario without their
/// delays.
#[derive(Debug)]
struct LateWrites {
    writes: Vec<(MessageName, Instant)>,
    in_time: Scenario,
}

fn is_write_of(client: ProcessId) -> impl Fn(&Message) -> bool {
    move |it| {
        let MessageName { attempt, reply, kind, .. } = it.name;
        it.name.client == client && kind == RequestKind::Write && attempt == 1 && !reply
    }
}

/// The selected client if it writes, or else the first one that does.
fn writer(app: &App) -> Option<ProcessId> {
    let run = app.shown().run();
    let selected = app.selection().and_then(|it| it.process(app.scenario()));
    let selected = selected.and_then(|client| u8::try_from(client).ok()).map(ProcessId);
    let mut clients = selected.into_iter().chain(run.plan.run_info.clients());
    clients.find(|client| run.report.history.messages.iter().any(is_write_of(*client)))
}

fn late_writes(app: &App, client: ProcessId) -> Option<LateWrites> {
    let scenario = app.scenario();
    let sent = |run: &Run| {
        let is_write = is_write_of(client);
        let writes = run.report.history.messages.iter().filter(|it| is_write(it));
        writes.map(|it| (it.name, it.sent)).collect::<Vec<_>>()
    };
    let mut writes = sent(app.shown().run());
    let mut in_time = Scenario::clone(scenario);
    for (write, _) in &writes {
        if faults(scenario, *write).delay > Duration::ZERO {
            Edit::Message(*write, MessageEdit::Delay(Duration::ZERO)).apply(&mut in_time).ok()?;
        }
    }
    if in_time != **scenario {
        writes = sent(&Run::of(&in_time).ok()?);
    }
    // Of too many, some that lie evenly, with the last.
    let apart = writes.len().div_ceil(CELLS.0).max(1);
    let last = writes.len().checked_sub(1)?;
    let mut places = 0..;
    writes
        .retain(|_| places.next().is_some_and(|place: usize| (last - place).is_multiple_of(apart)));
    Some(LateWrites { writes, in_time })
}

fn of_writes(app: &App, late: LateWrites, choices: Vec<MapAxes>) -> Option<MapSpot> {
    let (scenario, LateWrites { writes, in_time }) = (app.scenario(), late);
    let delay = |of: &Scenario, write: MessageName| faults(of, write).delay;
    let is_late = |(write, _): &(MessageName, Instant)| delay(scenario, *write) > Duration::ZERO;
    let is_selected =
        |(write, _): &(MessageName, Instant)| app.selection() == Some(Selection::Message(*write));
    let column = writes.iter().position(is_late).or_else(|| writes.iter().position(is_selected));
    let column = column.unwrap_or(writes.len() - 1);
    let (write, sent) = writes[column];
    let before = &app.document.version().scenario;
    let latest = writes.iter().map(|(write, _)| delay(before, *write)).max()?;
    let most = (Duration::ZERO, most_length(compile(before).ok()?.plan.ttl?, latest));
    let by = delay(scenario, write);
    let label = format!(
        "{}, sent at {}, arrives {} late. Drag it or use the arrow keys.",
        write.text(&scenario.clients.get(write.client.index())?.name),
        app.shown().plan().run_info.time.instant(sent),
        describe::duration(by)
    );
    let (names, sent): (Vec<_>, Vec<_>) = writes.into_iter().unzip();
    Some(MapSpot {
        axes: MapAxes::Sent,
        choices,
        share: ((column as f64 + 0.5) / names.len() as f64, share(by, most.1)),
        request: MapRequest {
            scenario: Rc::new(in_time),
            size: (names.len(), CELLS.1),
            of: MapOf::Writes(names),
            sent,
            most,
        },
        label,
        scenario: scenario.clone(),
    })
}

fn share(of: Duration, whole: Duration) -> f64 {
    (of.micros() as f64 / whole.micros().max(1) as f64).clamp(0.0, 1.0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::{Command, page};
    use leaseline::property::Verdict;

    #[test]
    fn where_nothing_is_paused_the_map_is_about_late_writes() {
        let mut app = page("stop-before-expiry");
        let spot = MapSpot::new(&app).expect("A writes");
        assert_eq!((spot.axes, spot.request.size.0), (MapAxes::Sent, 11));
        assert_eq!(spot.share.1, 0.0, "{}", spot.label);
        app.apply(Command::Edit(spot.moved_to((0.99, 0.5))));
        assert_eq!(
            app.shown().run().report.verdict,
            Verdict::Violated,
            "{}",
            app.document.last_change()
        );
        let late = MapSpot::new(&app).expect("A still writes");
        assert!((late.share.1 - 0.5).abs() < 0.01, "{}", late.label);
        assert_eq!(late.request.scenario, spot.request.scenario, "the cells stay as they are");
        // Another write is late instead.
        app.apply(Command::Edit(late.moved_by((-1.0, 0.0))));
        let other = MapSpot::new(&app).expect("A still writes");
        assert!(other.share.0 < late.share.0 && other.share.1 == late.share.1, "{}", other.label);
        assert_eq!(
            app.scenario().faults.len(),
            page("stop-before-expiry").scenario().faults.len() + 1
        );
    }

    #[test]
    fn a_pause_is_moved_over_its_beginning_or_over_the_ttl() {
        let mut app = page("paused-holder");
        let spot = MapSpot::new(&app).expect("A is paused");
        assert_eq!(spot.choices, MapAxes::ALL);
        app.apply(Command::Edit(spot.moved_by((0.0, -4.0))));
        assert!(MapSpot::new(&app).expect("it is still there").share.1 < spot.share.1);
        let panels = app.panels.layout.clone();
        app.apply(panels.arrange(|panels| panels.map_axes = Some(MapAxes::Ttl)));
        let spot = MapSpot::new(&app).expect("it is still there");
        let was = app.shown().ttl();
        app.apply(Command::Edit(spot.moved_by((3.0, 0.0))));
        assert!(app.shown().ttl().length() > was.length());
    }
}

//! Snaps the start of a pause to the moments at which it matters most. The window between a check
//! and the action that it guards is often narrower than a pixel.

use leaseline_draw::Shared;
use leaseline_draw::view::{MIN_SLANT, Pointer, TimeScale};
use leaseline_engine::scenario::{PauseStart, Scenario, step_names};
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::RequestKind;
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::history::Message;
use std::rc::Rc;

use crate::app::edit::{Edit, PAUSE_CLEARANCE, PauseRef};
use crate::app::playground::intent::Surface;
use crate::app::run::Run;

/// A start that a pause has snapped to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SnapPoint {
    pub process: ProcessId,
    /// The start, as the scenario gives it.
    pub start: PauseStart,
    /// The time of that start in the run.
    pub at: Instant,
    /// The words of the preview.
    pub hint: &'static str,
}

/// Finds the snap points for one gesture.
#[derive(Clone)]
pub(super) struct Snapping {
    scenario: Rc<Scenario>,
    run: Shared<Run>,
    /// The pause that is being dragged, as long as `run` still includes it.
    dragged: Option<PauseRef>,
    reach: Duration,
}

impl Snapping {
    pub(super) fn new(surface: &Surface<'_>, dragged: Option<PauseRef>, pointer: Pointer) -> Self {
        let Surface { scene, shown, .. } = *surface;
        let pixels = if pointer == Pointer::Finger { 16.0 } else { 10.0 };
        let zoom = scene.frame.pixel_size().x.get() / scene.frame.size.x.get();
        let reach = Duration::from_micros(scene.frame.scale.micros_in(pixels / zoom) as u64);
        // Rounding to a tick must not carry a start past a write that is out of reach.
        let reach = reach.max(surface.tick().divided_by(2));
        Self { scenario: shown.scenario.clone(), run: shown.run().clone(), dragged, reach }
    }

    /// Returns the nearest point within reach of a pause of `process` that starts at `at`.
    pub(super) fn near(
        &mut self,
        process: ProcessId,
        at: Instant,
        scale: &TimeScale,
    ) -> Option<SnapPoint> {
        // A pause delays the writes after it. The rerun waits for a drag, to keep hovering cheap.
        if let Some(pause) = self.dragged.take() {
            Edit::RemovePause(pause).apply(Rc::make_mut(&mut self.scenario)).ok()?;
            self.run = Shared::new(Run::from_scenario(&self.scenario).ok()?);
        }
        if process.index() < self.scenario.clients.len() {
            self.before_write(process, at, scale)
        } else {
            self.after_lease_check(process, at)
        }
    }

    fn before_write(&self, client: ProcessId, at: Instant, scale: &TimeScale) -> Option<SnapPoint> {
        let distance = |write: &&Message| {
            // A fast write is drawn upright, at its arrival.
            let is_upright = |arrival: &Instant| {
                (arrival.since(write.sent_at).micros() as f64) < scale.micros_in(MIN_SLANT.get())
            };
            let foot = write.arrives_at.filter(is_upright).unwrap_or(write.sent_at);
            write.sent_at.since(at).max(at.since(foot))
        };
        // Nothing comes before a write at the very start of the run.
        let writes = self.run.report.history.messages.iter().filter(|it| {
            it.from == client && it.name.kind == RequestKind::Write && it.sent_at > Instant::ZERO
        });
        let write = writes.min_by_key(distance).filter(|it| distance(it) <= self.reach)?;

        let fixed = PauseStart::At(write.sent_at - PAUSE_CLEARANCE);
        let start = self.step_before(write).map_or(fixed, PauseStart::After);
        let at = start.at().unwrap_or(write.sent_at);
        Some(SnapPoint { process: client, start, at, hint: "just before the write" })
    }

    /// Returns the name of the step before a write, if a pause after it would start at the send.
    fn step_before(&self, write: &Message) -> Option<String> {
        let client = write.from.index();
        let steps = &self.run.report.history.clients[client].steps;
        let started = &steps[..steps.partition_point(|step| step.record < write.record)];
        let [earlier @ .., previous, own] = started else { return None };

        // A pinned pause starts only the first time that its step ends.
        let is_first_time = earlier.iter().all(|it| it.step != previous.step);
        let is_next = previous.step.0 + 1 == own.step.0 && own.due_at == write.sent_at;
        let name = step_names(&self.scenario.clients[client]).swap_remove(previous.step.index());
        name.filter(|_| is_first_time && is_next)
    }

    /// A replica checks its lease when a read arrives, and responds `read_time` later.
    fn after_lease_check(&self, replica: ProcessId, at: Instant) -> Option<SnapPoint> {
        let read_time = self.run.plan.coordinator.raft()?.read_time;
        let messages = self.run.report.history.messages.iter();
        let reads = messages.filter(|it| it.to == replica && it.name.kind == RequestKind::Read);
        let windows = reads.filter_map(|read| Some(read.arrives_at? + read_time.divided_by(2)));

        let distance = |window: &Instant| window.since(at).max(at.since(*window));
        let at = windows.min_by_key(distance).filter(|it| distance(it) <= self.reach)?;
        let hint = "just after the read arrives";
        Some(SnapPoint { process: replica, start: PauseStart::At(at), at, hint })
    }
}

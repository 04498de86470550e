//! The handles that change when a client starts, or when one of its steps does.

use leaseline_engine::sim::id::{ProcessId, StepId};
use leaseline_engine::trace::history::StepStart;

use crate::view::canvas::Canvas;
use crate::view::geometry::px::{Area, Px};
use crate::view::geometry::shape::Appearance;
use crate::view::geometry::size;
use crate::view::interaction::gesture::TimelineItem;
use crate::view::scene::Handle;

impl Canvas<'_> {
    /// Adds the handle that moves the start of a client, whose first step is `first`.
    pub(super) fn add_start_handle(&mut self, client: ProcessId, first: &StepStart, line: Px) {
        let frame = self.frame;
        let settings = &self.run.plan.clients[client.index()];
        // A cron job's first step waits for a tick, which its start does not move.
        let start = match settings.ticks().next() {
            Some(_) => StepStart { step: StepId(0), at: settings.starts_at, ..*first },
            None => *first,
        };
        if !frame.shows(start.at) {
            return;
        }
        let name = self.info.name(client);
        let at = frame.point(start.at, line);
        let title = format!("{name} starts at {}. Drag to move its start", frame.time(start.at));
        let mut handle = self.step_handle(client, &start, title, Area::around(at, size::HOVER));
        handle.ring = Some(Appearance::for_client(client));
        if self.layout.steady {
            self.placer.block(Area::around(at, size::SIGN));
        }
        self.add_handle(handle);
    }

    /// Returns a handle that changes when a step starts.
    pub(super) fn step_handle(
        &self,
        client: ProcessId,
        step: &StepStart,
        title: String,
        area: Area,
    ) -> Handle {
        let item = TimelineItem::Step { process: client, step: step.step };
        let test_id = format!("hold-{}-{}", self.info.name(client), step.step.0 + 1);
        Handle::point(item, test_id, title, step.record, step.at, area)
    }
}

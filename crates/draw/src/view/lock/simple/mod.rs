//! The Simple view of a lock scenario: who holds the lock, what each program does, and what reaches
//! the data.
//!
//! The lock comes first. The resources lie between the two halves of the clients, so that the
//! arrows of two clients never cross. Time always runs to the right.

mod arrows;
pub(super) mod faults;
mod leases;
mod program;

#[cfg(test)]
mod tests;

use leaseline::sim::id::ProcessId;
use leaseline::trace::RunInfo;

use crate::view::resource::ResourceTrack;
use crate::view::scene::CoordinatorLanes;
use crate::view::{
    Canvas, Depth, Label, Metrics, Point, Px, Room, SceneOptions, Span, Tone, center, px,
};

/// The thickness of a lane that belongs to no process.
const EXTRA_LANE_HEIGHT: Px = px(28);

/// The positions of the lanes across the time axis.
pub(in crate::view) struct Tracks {
    sizes: Sizes,
    /// The lock's lane and the bar in it, unless the lane is hidden.
    lock: Option<(Span, Span)>,
    programs: Vec<ProgramTrack>,
    /// The clients that get their lanes once the resources are in place.
    lower_clients: Vec<ProcessId>,
    extra_lanes: Vec<(String, Span)>,
    resources_start: Px,
}

/// Distances across the time axis, in whole pixels.
#[derive(Clone, Copy)]
struct Sizes {
    /// The thickness of the lock's bar and of pauses.
    bar: i32,
    /// The space before and after the line of a client that precedes the resources.
    upper_padding: [i32; 2],
    /// The space before and after the line of a client that follows the resources.
    lower_padding: [i32; 2],
}

struct ProgramTrack {
    client: ProcessId,
    lane: Span,
    line: Px,
    pause: Span,
}

impl Tracks {
    pub(in crate::view) fn new(
        info: &RunInfo,
        metrics: &Metrics,
        options: &SceneOptions<'_>,
    ) -> Self {
        let is_shown = |process: &ProcessId| !options.hidden_lanes.contains(process);
        let resources: Vec<_> = info.resources().filter(is_shown).collect();
        let has_tall_data = resources.len() > 1 || resources.iter().any(|id| info.has_effects(*id));
        let sizes = match metrics.room {
            Room::Ample if metrics.shows_extras && !metrics.steady && !has_tall_data => {
                Sizes { bar: 28, upper_padding: [54, 64], lower_padding: [64, 32] }
            }
            Room::Ample => Sizes { bar: 24, upper_padding: [38, 50], lower_padding: [50, 24] },
            Room::Limited => Sizes { bar: 20, upper_padding: [24, 38], lower_padding: [38, 24] },
            Room::Tight => Sizes { bar: 16, upper_padding: [12, 12], lower_padding: [12, 12] },
        };
        let bar = (metrics.origin + px(26), metrics.origin + px(26 + sizes.bar));
        let lock = is_shown(&info.service()).then_some(((metrics.origin, bar.1), bar));
        let mut end = lock.map_or(metrics.origin, |(lane, _)| lane.1);

        let mut clients: Vec<_> = info.clients().filter(is_shown).collect();
        let lower_clients = if metrics.steady {
            // Clients take turns, so that adding one moves no other to the opposite side.
            clients.extract_if(.., |client| client.index() % 2 == 1).collect()
        } else {
            clients.split_off(clients.len().div_ceil(2))
        };
        let programs = clients
            .into_iter()
            .map(|client| ProgramTrack::append(client, &mut end, sizes.upper_padding, sizes.bar))
            .collect();
        let mut extra_lanes = Vec::new();
        for name in options.extra_lanes {
            extra_lanes.push((name.clone(), (end - px(12), end - px(12) + EXTRA_LANE_HEIGHT)));
            end += EXTRA_LANE_HEIGHT;
        }
        Self { sizes, lock, programs, lower_clients, extra_lanes, resources_start: end }
    }
}

impl ProgramTrack {
    /// Creates a lane that starts at `end`, and advances `end` past the lane.
    fn append(client: ProcessId, end: &mut Px, [before, after]: [i32; 2], bar: i32) -> Self {
        let start = *end;
        let line = *end + px(before);
        let half = px(bar).half();
        *end = line + px(after);
        Self { client, lane: (start, *end), line, pause: (line - half, line + half) }
    }
}

impl CoordinatorLanes for Tracks {
    fn end(&self) -> Px {
        self.resources_start
    }

    fn arrange_after_resources(&mut self, mut end: Px) -> Px {
        let Sizes { lower_padding, bar, .. } = self.sizes;
        for client in self.lower_clients.drain(..) {
            self.programs.push(ProgramTrack::append(client, &mut end, lower_padding, bar));
        }
        end
    }

    fn follows_resources(&self, client: ProcessId) -> bool {
        self.programs
            .iter()
            .any(|track| track.client == client && track.line > self.resources_start)
    }

    fn extra_lanes(&self) -> &[(String, Span)] {
        &self.extra_lanes
    }

    fn draw(&self, canvas: &mut Canvas<'_>, resources: &[ResourceTrack]) {
        if let Some((lane, bar)) = self.lock {
            canvas.lease_bar = Some(bar);
            leases::draw(canvas, lane, bar);
            faults::draw_for_service(canvas, bar);
        }
        for track in &self.programs {
            program::draw(canvas, track);
            faults::draw_for_client(canvas, track, track.line < self.resources_start);
            if let Some((_, bar)) = self.lock {
                program::draw_unnoticed_losses(canvas, track, bar.1);
            }
            for resource in resources {
                arrows::draw(canvas, track, resource);
            }
        }
        canvas.select_lane(None);
        self.extra_lanes
            .iter()
            .for_each(|(name, lane)| draw_extra_lane(canvas, name, center(*lane)));
    }
}

/// Draws a line with a heading of at most two lines.
fn draw_extra_lane(canvas: &mut Canvas<'_>, name: &str, line: Px) {
    let x = canvas.frame.margin();
    let width = canvas.frame.scale.start() - x - px(4);
    let rows = match name.split_once(' ').filter(|_| Tone::Plain.font().width(name) > width) {
        Some((first, second)) => vec![(first, -3), (second, 11)],
        None => vec![(name, 4)],
    };
    for (text, dy) in rows {
        let label = Label::truncated(text, Point::new(x, line + px(dy)), Tone::Plain, width);
        canvas.add(Depth::Text, label);
    }
    canvas.draw_baseline(line);
}

//! The lanes of a lock scenario: who holds the lock, what each program does, and what reaches
//! the data.
//!
//! The lock comes first. The clients follow in their order, with the resources in the middle, so
//! that the arrows of two clients never cross.

mod arrows;
mod leases;
mod message;
mod nodes;
mod outdated;
mod overlap;
mod program;
mod service;

#[cfg(test)]
mod tests;
mod traffic;

use leaseline_engine::Run;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::trace::describe;

use crate::view::canvas::Canvas;
use crate::view::canvas::options::SceneOptions;
use crate::view::geometry::labels::{CENTER_TO_BASELINE, LINE_HEIGHT, Label, Tone};
use crate::view::geometry::metrics::{Metrics, Room};
use crate::view::geometry::px::{Area, Point, Px, Span, px};
use crate::view::geometry::shape::{Depth, Shape};
use crate::view::geometry::size;
use crate::view::lanes::fault::{self, Slot};
use crate::view::lanes::resource::ResourceTrack;
use crate::view::lanes::{CoordinatorLanes, ExtraTrack, clock, unsent};

/// The vertical positions of the lanes.
pub(crate) struct Tracks {
    sizes: Sizes,
    /// The lock's lane, unless it is hidden.
    lock: Option<LockTrack>,
    /// The clients that have their lanes so far.
    programs: Vec<ProgramTrack>,
    /// The clients that get their lanes once the resources are in place.
    lower_clients: Vec<ProcessId>,
    extra_lanes: Vec<ExtraTrack>,
    resources_start: Px,
}

/// Vertical distances.
#[derive(Clone, Copy)]
struct Sizes {
    /// The thickness of the lock's bar and of pauses.
    bar: Px,
    /// The space above the line of a client that precedes the resources.
    above_upper: Px,
    /// The space on the side of a client's line that faces the resources.
    toward_resources: Px,
    /// The same space if another client lies in between. Only that client needs room for arrows.
    toward_client: Px,
    /// The space below the line of a client that follows the resources.
    below_lower: Px,
}

#[derive(Clone, Copy)]
struct LockTrack {
    lane: Span,
    bar: Span,
}

/// The vertical positions in a client's lane.
struct ProgramTrack {
    client: ProcessId,
    lane: Span,
    line: Px,
    /// The extent of the client's pauses, which cover its line.
    pause: Span,
}

impl Tracks {
    /// Stacks everything that precedes the resources.
    pub(crate) fn new(run: &Run, metrics: &Metrics, options: &SceneOptions<'_>) -> Self {
        const TOP_MARGIN: Px = px(26);
        /// The distance by which an extra lane moves up into the space below the last client.
        const EXTRA_LANE_LIFT: Px = px(12);

        let info = &run.plan.run_info;
        let is_shown = |process: &ProcessId| !options.hidden_lanes.contains(process);
        let resources: Vec<_> = info.resources().filter(is_shown).collect();
        let has_tall_data = resources.len() > 1 || resources.iter().any(|id| info.has_effects(*id));
        // The most generous sizes are for a drawing whose height is not at a premium.
        let may_be_tall = metrics.has_spare_height || (metrics.is_full_density && !metrics.steady);
        let sizes = match metrics.room {
            Room::Ample if may_be_tall && !has_tall_data => Sizes::SPACIOUS,
            Room::Ample => Sizes::AMPLE,
            Room::Limited => Sizes::LIMITED,
            Room::Tight => Sizes::TIGHT,
        };
        let sizes = sizes.padded(metrics.lane_padding);

        let bar = Span::with_length(metrics.origin + TOP_MARGIN, sizes.bar);
        let lane = Span::new(metrics.origin, bar.end + nodes::height(run));
        let lock = is_shown(&info.service()).then_some(LockTrack { lane, bar });
        let mut end = lock.map_or(metrics.origin, |lock| lock.lane.end);

        let mut upper_clients: Vec<_> = info.clients().filter(is_shown).collect();
        let upper_count = match upper_clients.len() {
            1 => 1,
            count => count / 2,
        };
        let lower_clients = upper_clients.split_off(upper_count);
        let mut programs = Vec::new();
        for (&client, number) in upper_clients.iter().zip(1..) {
            let line = end + sizes.above_upper;
            let lane = Span::new(end, line + sizes.toward(number == upper_count));
            programs.push(ProgramTrack::new(client, lane, line, sizes));
            end = lane.end;
        }

        let mut extra_lanes = Vec::new();
        for name in options.extra_lanes {
            let y_span = Span::with_length(end - EXTRA_LANE_LIFT, size::TWO_LINES);
            extra_lanes.push(ExtraTrack { name: name.clone(), y_span });
            end += size::TWO_LINES;
        }
        Self { sizes, lock, programs, lower_clients, extra_lanes, resources_start: end }
    }
}

impl Sizes {
    const SPACIOUS: Self = Self {
        bar: px(28),
        above_upper: px(54),
        toward_resources: px(64),
        toward_client: px(34),
        below_lower: px(32),
    };
    const AMPLE: Self = Self {
        bar: px(24),
        above_upper: px(38),
        toward_resources: px(50),
        toward_client: px(24),
        below_lower: px(24),
    };
    const LIMITED: Self = Self {
        bar: px(20),
        above_upper: px(24),
        toward_resources: px(38),
        toward_client: px(24),
        below_lower: px(24),
    };
    const TIGHT: Self = Self {
        bar: px(16),
        above_upper: px(12),
        toward_resources: px(12),
        toward_client: px(12),
        below_lower: px(12),
    };

    fn padded(self, padding: Px) -> Self {
        Self {
            bar: self.bar,
            above_upper: self.above_upper + padding,
            toward_resources: self.toward_resources + padding,
            toward_client: self.toward_client + padding,
            below_lower: self.below_lower + padding,
        }
    }

    /// Returns the space on the side of a client's line that faces the resources.
    const fn toward(self, is_innermost: bool) -> Px {
        if is_innermost { self.toward_resources } else { self.toward_client }
    }
}

impl ProgramTrack {
    fn new(client: ProcessId, lane: Span, line: Px, sizes: Sizes) -> Self {
        Self { client, lane, line, pause: Span::around(line, sizes.bar.half()) }
    }

    /// Returns the place of the client's faults, on the side of its line that faces away from the
    /// data.
    fn fault_slot(&self, is_above_data: bool) -> Slot {
        let row = if is_above_data {
            let end = self.pause.start - size::GAP_S;
            Span::new(
                (end - size::TEXT_BOX - px(1)).max(self.lane.start).min(end - size::GAP_S),
                end,
            )
        } else {
            Span::with_length(
                self.pause.end,
                (self.lane.end - self.pause.end + size::GAP_S).min(size::TEXT_BOX),
            )
        };
        Slot { process: self.client, bar: self.pause, row }
    }
}

impl CoordinatorLanes for Tracks {
    fn end(&self) -> Px {
        self.resources_start
    }

    fn arrange_after_resources(&mut self, mut end: Px) -> Px {
        for (index, client) in self.lower_clients.drain(..).enumerate() {
            let line = end + self.sizes.toward(index == 0);
            let lane = Span::new(end, line + self.sizes.below_lower);
            self.programs.push(ProgramTrack::new(client, lane, line, self.sizes));
            end = lane.end;
        }
        end
    }

    fn follows_resources(&self, client: ProcessId) -> bool {
        self.programs
            .iter()
            .any(|track| track.client == client && track.line > self.resources_start)
    }

    fn extra_lanes(&self) -> &[ExtraTrack] {
        &self.extra_lanes
    }

    fn draw(&self, canvas: &mut Canvas<'_>, resources: &[ResourceTrack]) {
        if let Some(LockTrack { lane, bar }) = self.lock {
            canvas.lease_bar = Some(bar);
            leases::draw(canvas, lane, bar);
            let process = canvas.info.service();
            let row = Span::with_length(lane.start + size::GAP_XS, size::TEXT_BOX);
            nodes::draw(canvas, Span::new(bar.end, lane.end), Slot { process, bar, row });
            if bar.end == lane.end {
                clock::draw_error(canvas, process, bar.center());
            }
        }

        for track in &self.programs {
            let is_above_data = track.line < self.resources_start;
            program::draw(canvas, track);
            if let Some(LockTrack { lane, .. }) = self.lock {
                program::draw_unnoticed_losses(canvas, track, lane.end);
                arrows::draw_lock_messages(canvas, track, lane.end);
                arrows::draw_unread_grant(canvas, track, lane.end);
                arrows::draw_harmful_lock_requests(canvas, track, lane.end);
                if canvas.layout.layers.messages {
                    traffic::draw(canvas, track, lane.end);
                }
            }
            fault::draw_own(canvas, track.fault_slot(is_above_data));
            clock::draw_client_jumps(canvas, track.client, track.line);
            clock::draw_error(canvas, track.client, track.line);
        }
        arrows::draw(canvas, &self.programs, resources);
        for track in &self.programs {
            outdated::draw(canvas, track, track.line < self.resources_start);
        }
        unsent::draw(canvas);
        if let Some(LockTrack { bar, .. }) = self.lock {
            leases::draw_ttl_note(canvas, bar);
        }

        canvas.select_lane(None);
        if canvas.layout.layers.beliefs {
            overlap::draw(canvas, &self.programs, resources);
        }
        draw_longest_wait(canvas, self.resources_start - size::LABEL_ROW);
        for track in &self.extra_lanes {
            draw_extra_lane(canvas, &track.name, track.y_span.center());
        }
    }
}

/// Measures the wait that the headline gives.
/// The line lies at `y`, and is left out where it would cross anything.
fn draw_longest_wait(canvas: &mut Canvas<'_>, y: Px) {
    let Canvas { run, frame, layout, .. } = *canvas;
    let Some(wait) = run.report.reported_wait() else { return };
    if layout.layers.remarks && !frame.is_in_progress && !canvas.is_quiet() {
        let text = format!("no client can work for {}", describe::short_duration(wait.duration()));
        draw_measure(canvas, frame.span(wait), y, &text);
    }
}

/// Draws a dimension line with `text` in its middle. Returns `false`, and draws nothing, if the text
/// does not fit or something else is in the way.
fn draw_measure(canvas: &mut Canvas<'_>, x_span: Span, y: Px, text: &str) -> bool {
    let area = Area::from_spans(x_span, Span::around(y, size::GAP_M));
    let label = Label::centered(text, area.middle(), Tone::Plain);
    let gap = label.area().grown(size::GAP_XS);
    let inside = area.union(label.area());
    let inside = Area { x: inside.x + size::GAP_XS, w: inside.w - size::GAP_S, ..inside };
    let is_clear = canvas.placer.is_free(inside) && canvas.placer.crossings(inside) == 0;
    if !is_clear || gap.w + size::GAP_XL > area.w {
        return false;
    }

    let point = |x| Point::new(x, y);
    let tick = |x| (Point::new(x, area.y), Point::new(x, area.bottom()));
    let lines = [
        tick(area.x),
        (point(area.x), point(gap.x)),
        (point(gap.right()), point(area.right())),
        tick(area.right()),
    ];
    canvas.add(Depth::BackLines, Shape::lines(lines, "clock-step"));
    canvas.add(Depth::Text, label);
    canvas.placer.block(inside.union(gap));
    true
}

/// Draws a line with a heading of at most two lines.
fn draw_extra_lane(canvas: &mut Canvas<'_>, name: &str, line: Px) {
    let x = canvas.frame.margin();
    let width = canvas.frame.scale.start() - x - px(4);
    let is_too_wide = Tone::Plain.font().width(name) > width;
    let mut write = |text, baseline| {
        let label = Label::truncated(text, Point::new(x, baseline), Tone::Plain, width);
        canvas.add(Depth::Text, label);
    };

    let baseline = line + CENTER_TO_BASELINE;
    if is_too_wide && let Some((first, second)) = name.split_once(' ') {
        write(first, baseline - LINE_HEIGHT.half());
        write(second, baseline + LINE_HEIGHT.half());
    } else {
        write(name, baseline);
    }
    canvas.draw_baseline(line);
}

//! The lanes of a lock service and its clients in the Detailed view. [`simple`] has the other view.
//!
//! Drawing takes two steps. [`Tracks::new`] decides where each lane lies across the time axis; a
//! *track* is that geometry. The submodules then draw the run's events onto the tracks.

mod client;
mod events;
mod message;
mod nodes;
mod overlap;
mod service;
pub(super) mod simple;

#[cfg(test)]
mod tests;

use leaseline::Run;
use leaseline::sim::id::ProcessId;

use super::orientation::QueueMetrics;
use super::resource::ResourceTrack;
use super::scene::CoordinatorLanes;
use super::{Canvas, Metrics, Priority, Px, Span, size, unsent};
use message::DrawnMessage;

/// The positions of the clients' and the lock service's lanes across the time axis.
pub(super) struct Tracks {
    /// The clients' tracks, indexed by process.
    clients: Vec<ClientTrack>,
    /// The lock service's whole lane.
    service: Span,
    /// The part of that lane in which grants are drawn as bars.
    lease_bar: Span,
    /// The rows of the servers, if they have any.
    nodes: Span,
    /// The rows of the wait queue, starting with its head.
    queue: Vec<Span>,
}

/// The positions in a client's lane across the time axis.
struct ClientTrack {
    process: ProcessId,
    lane: Span,
    /// The line that carries the client's steps and messages.
    line: Px,
    /// The band that shows when the client believes it holds the lease.
    belief: Span,
    /// The extent of the client's pauses, which cover its line.
    pause: Span,
}

impl Tracks {
    /// Stacks the clients, the lease bar and the wait queue.
    pub(super) fn new(run: &Run, metrics: &Metrics) -> Self {
        let mut start = metrics.origin;
        let mut clients = Vec::new();
        for process in run.plan.run_info.clients() {
            let is_paused = run.report.history.pauses_of(process).next().is_some();
            let sizes = if is_paused { metrics.paused_client } else { metrics.client };
            let line = start + sizes.before_line;
            let belief = Span::with_length(line + sizes.belief_gap, sizes.belief_thickness);
            let pause = Span::around(line, sizes.pause_reach);
            let lane = Span::new(start, belief.end + sizes.after_belief);
            clients.push(ClientTrack { process, lane, line, belief, pause });
            start = lane.end;
        }

        let lease_bar =
            Span::with_length(start + metrics.service.before, metrics.service.thickness);
        let QueueMetrics { row_count, before, row_pitch, after } = metrics.queue;
        // A column has no room for the servers.
        let nodes_height = if metrics.confines_labels { nodes::height(run) } else { Px::ZERO };
        let nodes = Span::with_length(lease_bar.end, nodes_height);
        let row_start = |row| nodes.end + before + row_pitch * row;
        let queue = (0..row_count)
            .map(|row| Span::with_length(row_start(row), row_pitch - size::GAP_XS))
            .collect();

        // The queue uses the margin after the lease bar before it extends the lane.
        let queue_end = row_start(row_count) - size::GAP_XS + after;
        let end = queue_end.max(nodes.end + metrics.service.after);
        Self { clients, service: Span::new(start, end), lease_bar, nodes, queue }
    }
}

impl CoordinatorLanes for Tracks {
    fn end(&self) -> Px {
        self.service.end
    }

    fn draw(&self, canvas: &mut Canvas<'_>, resources: &[ResourceTrack]) {
        canvas.lease_bar = Some(self.lease_bar);
        let mut arrows = Vec::new();
        for track in &self.clients {
            client::draw(canvas, track, self.lease_bar);
            arrows.extend(message::draw(canvas, track.process, self, resources));
        }
        service::draw(canvas, self);

        // Tags take whatever space the bars and marks have left.
        for DrawnMessage { message, arrow } in arrows {
            message::draw_token_tag(canvas, message, arrow, self.lease_bar);
        }
        unsent::draw(canvas);
        // Overlaps place their labels immediately, so outcome labels must claim space first.
        canvas.place_labels(Priority::Outcome);
        if canvas.layout.layers.beliefs {
            overlap::draw(canvas, &self.clients);
        }
    }
}

//! The lanes of a lock service and its clients.

mod client;
mod events;
mod message;
mod overlap;
mod service;
pub(super) mod simple;

#[cfg(test)]
mod tests;

use leaseline::Run;
use leaseline::sim::id::ProcessId;

use super::resource::ResourceTrack;
use super::scene::CoordinatorLanes;
use super::{Canvas, Metrics, Priority, Px, Span, px};

/// The positions of the clients' and the lock service's lanes across the time axis.
pub(super) struct Tracks {
    clients: Vec<ClientTrack>,
    service: Span,
    lease_bar: Span,
    /// The rows of the wait queue, starting with its head.
    queue: Vec<Span>,
}

struct ClientTrack {
    process: ProcessId,
    lane: Span,
    line: Px,
    belief: Span,
    pause: Span,
}

impl Tracks {
    pub(super) fn new(run: &Run, metrics: &Metrics) -> Self {
        let mut start = metrics.origin;
        let mut clients = Vec::new();
        for process in run.plan.run_info.clients() {
            let is_paused = run.report.history.pauses_of(process).next().is_some();
            let sizes = if is_paused { metrics.paused_client } else { metrics.client };
            let [before, half, gap, band, after] = sizes.map(px);
            let line = start + before;
            let belief = (line + gap, line + gap + band);
            let pause = (line - half, line + half);
            let lane = (start, belief.1 + after);
            clients.push(ClientTrack { process, lane, line, belief, pause });
            start = lane.1;
        }
        let [before, bar, after] = metrics.service.map(px);
        let lease_bar = (start + before, start + before + bar);
        let [rows, gap, size, margin] = metrics.queue;
        let row = |n| lease_bar.1 + px(gap + size * n);
        let queue = (0..rows).map(|n| (row(n), row(n + 1) - px(2))).collect();
        let end = (row(rows) + px(margin - 2)).max(lease_bar.1 + after);
        Self { clients, service: (start, end), lease_bar, queue }
    }
}

impl CoordinatorLanes for Tracks {
    fn end(&self) -> Px {
        self.service.1
    }

    fn draw(&self, canvas: &mut Canvas<'_>, resources: &[ResourceTrack]) {
        canvas.lease_bar = Some(self.lease_bar);
        let mut arrows = Vec::new();
        for track in &self.clients {
            client::draw(canvas, track, self.lease_bar);
            arrows.extend(message::draw(canvas, track.process, self, resources));
        }
        service::draw(canvas, self);
        for (message, arrow) in arrows {
            message::draw_token_tag(canvas, message, arrow, self.lease_bar);
        }
        // Overlaps place their labels immediately, so outcome labels must claim space first.
        canvas.place_labels(Priority::Outcome);
        if canvas.layout.layers.beliefs {
            overlap::draw(canvas, &self.clients);
        }
    }
}

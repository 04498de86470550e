//! A client's lane in a Raft group, and the handles of its requests.

use super::Row;
use crate::view::canvas::Canvas;
use crate::view::geometry::labels::CENTER_TO_BASELINE;
use crate::view::geometry::px::{Point, Px, Span};
use crate::view::geometry::size;
use crate::view::lanes::pause;
use crate::view::scene::Handle;
use leaseline_engine::sim::id::{ProcessId, RecordId};
use leaseline_engine::sim::time::TimeRange;
use std::collections::BTreeMap;

/// Begins a client's lane, with its pauses and steps.
pub(super) fn begin_lane(canvas: &mut Canvas<'_>, client: ProcessId, Row { lane, line }: Row) {
    let Canvas { info, history, .. } = *canvas;
    let name = info.name(client);
    let heading = canvas.heading(client, lane, line + CENTER_TO_BASELINE);
    canvas.begin_lane(client, name, line, heading, name.to_owned());
    pause::draw(canvas, client, Span::around(line, size::SIGN));

    // The first step is drawn whatever its kind, because it has the handle that moves the client.
    for (index, step) in history.clients[client.index()].steps.iter().enumerate() {
        if index == 0 || matches!(canvas.step_kind(client, step), Some("read" | "write")) {
            canvas.draw_step(client, step, TimeRange::new(step.at, step.at), line);
        }
    }
}

/// Adds the handles that move and delay a client's requests. `edge_of` returns the position at
/// which a request reaches a replica, and `tips` has the signs and arrowheads that were drawn, by the
/// record of their request.
pub(super) fn add_request_handles(
    canvas: &mut Canvas<'_>,
    client: ProcessId,
    row: Row,
    tips: &BTreeMap<RecordId, Point>,
    edge_of: impl Fn(ProcessId) -> Option<Px>,
) {
    let Canvas { frame, history, .. } = *canvas;
    canvas.select_lane(Some(client));
    let requests = history.messages.iter().filter(|message| {
        message.from == client && message.name.attempt == 1 && frame.shows(message.sent_at)
    });
    for request in requests {
        let Some(edge) = edge_of(request.to) else { continue };
        let tail = frame.point(request.sent_at, row.line);
        // There is no arrow to lie on, so the handle surrounds the start of the request.
        canvas.add_tail_handle(request, tail, tail);
        // The arrow stands at the response. After a wait, it would not follow a drag of the request.
        let arrival = request.arrives_at.unwrap_or(request.sent_at);
        let head = Point::new(frame.x(arrival), edge - size::SIGN);
        let drawn_tip = tips.get(&request.record).copied();
        let tip = drawn_tip.filter(|tip| tip.x - head.x <= Handle::MIN_TARGET);
        if tip != drawn_tip {
            canvas.detach_arrow(request.name);
        }

        // A write that went on to a resource is grabbed at its mark there.
        let forwarded = history.writes.iter().find(|write| {
            let message = write.sent_record.and_then(|sent| history.message(sent));
            message.is_some_and(|message| message.name == request.name)
        });
        let mark = forwarded.and_then(|write| canvas.sign_of_request(write.sent_record?));
        canvas.add_head_handle(request, mark.or(tip).unwrap_or(head), size::GAP_XL);
    }
}

//! The marks of the writes that a drag has pushed past the end of the time axis.
//!
//! The axis stays as it is until the pointer leaves. Meanwhile, each client's most important write out
//! there leaves its sign in the right margin.

use leaseline_engine::report::table::Row;

use crate::view::canvas::{Canvas, Priority};
use crate::view::geometry::labels::Tone;
use crate::view::geometry::mark::{MarkKind, Moment, Outline};
use crate::view::geometry::px::{Area, Point, px};
use crate::view::geometry::shape::{Appearance, Depth, Figure, Shape, Sign};
use crate::view::geometry::site::Site;
use crate::view::geometry::size;

/// Draws the marks. The lanes must already be there.
pub(crate) fn draw(canvas: &mut Canvas<'_>) {
    let Canvas { run, frame, info, .. } = *canvas;
    let is_later = |row: &&Row| row.at > frame.scale.range().to && !row.is_read();
    for client in info.clients() {
        let rows = run.report.table.rows.iter().filter(|row| row.client == client);
        let signed = rows.filter(is_later).filter_map(|row| Some((row, Sign::from_row(row)?)));
        let worst = signed.min_by_key(|(_, sign)| match sign {
            Sign::Harmful => 0,
            Sign::Accepted => 2,
            _ => 1,
        });
        if let Some((row, sign)) = worst {
            draw_mark(canvas, row, sign);
        }
    }
    canvas.select_lane(None);
}

fn draw_mark(canvas: &mut Canvas<'_>, row: &Row, sign: Sign) {
    let Canvas { frame, info, .. } = *canvas;
    let Some(lane) = canvas.lanes().iter().find(|lane| lane.process == row.resource) else {
        return;
    };

    // The marks of several clients are stacked.
    let radius = size::SIGN;
    let mut at = Point::new(frame.scale.end() + size::HOVER, lane.line);
    while canvas.symbols.overlaps(Area::around(at, radius)) {
        at.y = at.y - radius;
    }
    canvas.symbols.add(Area::around(at, radius + px(1)), Moment::new(row.at, row.record));

    let name = info.name(row.client);
    let figure = Figure::new(vec![Shape::Sign { at, radius, sign }]);
    canvas.select_lane(Some(row.resource));
    canvas.add(Depth::Marks, figure.test_id(format!("later-{name}")));

    let decision = match sign {
        Sign::Rejected => "rejected",
        Sign::Deduplicated => "skipped",
        _ => "accepted",
    };
    let time = frame.time(row.at);
    let texts = texts!["{name}: {decision} at {time} →", "{name}: {decision} →"];
    let tone = Tone::Holder(Appearance::for_client(row.client).hue);
    let mark = canvas.add_mark(MarkKind::Outcome, Outline::Disc { center: at, radius });
    let site = Site::Around(Area::around(at, radius));
    canvas.label_mark(mark, Priority::Headline, site, tone, texts);
}

//! The same read with each read mode, each from a run of its own.

use crate::view::group::paint::{Paint, Sign};
use crate::view::group::{Run, clients};
use crate::view::{Anchor, Label, Point, Px, Tone};
use leaseline::protocol::ReadMode;
use leaseline::trace::words::{duration, quoted};

const ROW: Px = Px::whole(26);

pub(super) const fn height(n: usize) -> Px {
    Px(ROW.0 * n as i32 + 40)
}

/// One row: what the read that decides the verdict of `run` comes to in the `other` run.
pub(super) fn row(run: &Run<'_>, other: &Run<'_>, mode: ReadMode, paint: &mut Paint, place: usize) {
    let start = run.bands.names;
    let y = Px(run.bands.bottom.0 + 40 + ROW.0 * place as i32 + ROW.0 / 2);
    let is_own = run.info.reads == mode;
    if is_own {
        let x = Px::whole(6);
        let w = paint.scale.end() + Px::whole(22) - x;
        let area = crate::view::Area { x, y: y - ROW.half(), w, h: ROW };
        paint.add(super::Shape::Area { area, class: "row-on".to_owned(), late: false });
    }
    let tone = if is_own { Tone::Strong } else { Tone::Plain };
    let at = Point::new(Px::whole(16), y + Px::whole(4));
    let name = Label::shortened(mode.word(), at, tone, start - Px::whole(24));
    paint.label(name, "");
    if let Some(both) = other.change.both {
        paint.area(both, (y - Px::whole(9), Px::whole(18)), "wash");
    }
    let key = run.group.reads().find(|read| Some(read.sent_record) == run.change.key_read);
    let Some(key) = key else { return };
    // The same read has another record in the other run.
    let same = other.group.reads().find(|it| (it.client, it.n) == (key.client, key.n));
    let Some(read) = same else { return };
    let end = other.report.history.end;
    let (from, to) = (paint.at(read.sent), paint.at(read.answered.unwrap_or(end)));
    let class = if read.answered.is_some() { "asks" } else { "asks open" };
    paint.line(Point::new(from, y), Point::new(to, y), class);
    let reach = Px::whole(3);
    paint.line(Point::new(from, y - reach), Point::new(from, y + reach), "sends");
    let Some(answered) = read.answered else {
        let at = Point::new(from - Px::whole(8), y + Px::whole(4));
        let texts = ["no majority, no answer".to_owned(), "no answer".to_owned()];
        paint.fitting(&texts, at, from - start, (Tone::Strong, Anchor::End), "");
        return;
    };
    let sign = clients::sign_of(other, read);
    let (value, took) = (quoted(&read.value), duration(answered.since(read.sent)));
    let how = if read.asked_majority { "asks a majority" } else { "asks nobody" };
    let texts = [format!("{value} after {took}, {how}"), format!("{value}, {took}"), value];
    let tone = if sign == Sign::Harmful { Tone::Outcome } else { Tone::Plain };
    let behind = paint.scale.end() + Px::whole(20) - to;
    if tone.font().width(&texts[1]) + Px::whole(28) > behind {
        paint.mark(Point::new(from - Px::whole(12), y), sign);
        let at = Point::new(from - Px::whole(24), y + Px::whole(4));
        paint.fitting(&texts, at, from - start, (tone, Anchor::End), "");
    } else {
        paint.mark(Point::new(to + Px::whole(12), y), sign);
        let at = Point::new(to + Px::whole(25), y + Px::whole(4));
        paint.fitting(&texts, at, behind - Px::whole(28), (tone, Anchor::Start), "");
    }
}

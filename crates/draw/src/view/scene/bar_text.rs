//! What is written on bars of the lock service's lane that are no lease in its time.

use crate::view::{Anchor, Area, Ground, Label, Point, Px, Tone};

use super::{Context, Lane};

/// Writes the first of some texts that fits; where time runs down, two short lines.
pub(super) fn write(
    context: &Context<'_>,
    lane: &mut Lane,
    area: Area,
    tone: Tone,
    texts: [String; 3],
    lines: [&str; 2],
) {
    let width = |text: &str| tone.font().width(text);
    let middle = area.middle();
    let mut add = |text: &str, at| {
        let label = Label::fixed(text, at, Anchor::Middle, tone);
        lane.labels.push(Label { ground: Ground::Mixed, ..label });
    };
    if !context.stage.plane.is_down() {
        if let Some(text) = texts.iter().find(|text| width(text) + Px::whole(8) <= area.w) {
            add(text, middle.shifted(Px::ZERO, Px::whole(4)));
        }
    } else if area.h >= Px::whole(30) && lines.iter().all(|line| width(line) <= area.w) {
        let y = super::lease::clear(context, area, 200);
        add(lines[0], Point::new(middle.x, y - Px::whole(3)));
        add(lines[1], Point::new(middle.x, y + Px::whole(10)));
    }
}

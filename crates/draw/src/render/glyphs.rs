//! Badges, which identify clients and replicas, and signs, which show the results of operations.
//!
//! Each glyph has its own shape, so color is never the only cue.

use yew::{Html, html};

use super::shape::plain;
use crate::view::{Appearance, Class, Point, Px, Shape, Sign, px};

/// Renders a client's badge as an icon.
pub fn badge_icon(appearance: Appearance) -> Html {
    html! {
        <svg class="ll badge" width="12" height="12" viewBox="0 0 12 12" aria-hidden="true">
            { plain(&[badge(appearance, Point::new(px(6), px(6)), appearance.solid())]) }
        </svg>
    }
}

/// Renders the mark of a read or write as an icon.
pub fn sign_icon(sign: Sign) -> Html {
    html! {
        <svg class="ll" width="18" height="18" viewBox="0 0 18 18" aria-hidden="true">
            { plain(&[Shape::Sign { at: Point::new(px(9), px(9)), radius: Px::from_tenths(75), sign }]) }
        </svg>
    }
}

/// Returns a badge about 9 px wide, centered on `at`.
pub(super) fn badge(appearance: Appearance, at: Point, class: Class) -> Shape {
    // The corners are offsets from the center, in tenths of a pixel.
    const SQUARE: &[(i32, i32)] = &[(-45, -45), (45, -45), (45, 45), (-45, 45)];
    const TRIANGLE: &[(i32, i32)] = &[(0, -55), (55, 42), (-55, 42)];
    const DIAMOND: &[(i32, i32)] = &[(0, -60), (60, 0), (0, 60), (-60, 0)];
    const HOUSE: &[(i32, i32)] = &[(0, -55), (50, -10), (50, 45), (-50, 45), (-50, -10)];
    const HEXAGON: &[(i32, i32)] = &[(-28, -50), (28, -50), (56, 0), (28, 50), (-28, 50), (-56, 0)];

    let corners = match appearance.badge {
        0 => SQUARE,
        1 => return Shape::Circle { at, radius: px(5), class },
        2 => TRIANGLE,
        3 => DIAMOND,
        4 => HOUSE,
        _ => HEXAGON,
    };
    let closed = corners.iter().chain(corners.first());
    Shape::polyline(
        closed.map(|&(dx, dy)| at.shifted(Px::from_tenths(dx), Px::from_tenths(dy))).collect(),
        class,
    )
}

/// Returns the outline of a sign and the symbol inside it.
pub(super) fn sign(sign: Sign, at: Point, radius: Px) -> [Shape; 2] {
    // All numbers are percentages of the radius.
    let scaled = |percent: i32| radius * percent / 100;
    let point = |dx, dy| at.shifted(scaled(dx), scaled(dy));
    let disc = |percent, class| Shape::circle(at, scaled(percent), class);
    let dash = |dy| (point(-45, dy), point(45, dy));

    let check_mark =
        |class| Shape::polyline(vec![point(-46, 2), point(-12, 38), point(48, -36)], class);

    match sign {
        Sign::Accepted => [disc(100, "ok"), check_mark("ok-line")],
        // Besides its color, the outline tells it from a write that was in time.
        Sign::Late => [disc(95, "overdue"), check_mark("overdue-line")],
        Sign::Rejected => [disc(100, "no"), Shape::cross(at, scaled(38), "no-line")],
        Sign::Deduplicated => [disc(100, "same"), Shape::lines([dash(-22), dash(22)], "same-line")],
        Sign::Read => [disc(75, "same"), disc(27, "dot")],
        Sign::Harmful => {
            let triangle = vec![point(0, -108), point(112, 88), point(-112, 88), point(0, -108)];
            let exclamation_mark = [(point(0, -40), point(0, 22)), (point(0, 54), point(0, 56))];
            [Shape::polyline(triangle, "warn"), Shape::lines(exclamation_mark, "warn-line")]
        }
    }
}

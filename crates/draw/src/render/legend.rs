//! The key to a drawing's symbols.
//!
//! Locks and Raft groups each have a table of entries. A swatch uses the same CSS classes as the
//! drawing, so it follows the theme; `h0` and `h1` are the colors of the first two clients.

use leaseline_engine::trace::RunInfo;
use yew::{Html, html};

use super::glyphs;
use super::shape::plain;
use crate::view::{Hatch, Point, Sign, px};

/// One layer of a 26 × 14 px swatch.
enum Layer {
    /// CSS classes and path data.
    Path(&'static str, &'static str),
    /// A striped fill, CSS classes and path data.
    Hatched(Hatch, &'static str, &'static str),
    Symbol(Sign),
}

use Layer::{Hatched, Path, Symbol};

/// The meaning of a symbol, and the layers of its swatch from back to front.
type Entry = (&'static str, &'static [Layer]);

// SVG path data: a thin rectangle and a thick one.
const BAND: &str = "M.5 3h25v8h-25z";
const BAR: &str = "M.5 2h25v10h-25z";
const PAUSE: Entry = ("pause", &[Hatched(Hatch::Pause, "pause", BAR)]);
const FAULT: Entry = ("partition or other fault", &[Path("fault", BAR)]);
const START: Entry =
    ("the client's start", &[Path("start h0-line", "M8 7a5 5 0 0 0 10 0A5 5 0 0 0 8 7")]);
const MESSAGES: Entry = (
    "request and response, with Messages on",
    &[
        Path("m plain-line", "M0 4h20"),
        Path("m plain-line reply", "M26 11h-20"),
        Path("dot", "m26 4-6 2.4v-4.8zM0 11l6 2.4v-4.8z"),
    ],
);
const STRIP: Entry = (
    "below the axis: the outcome for each position of a handle",
    &[
        Path("cell", "M.5 4h8v6h-8z"),
        Path("no", "M9.5 3h7v8h-7z"),
        Path("warn", "M18.5 3h6.5v8h-6.5z"),
    ],
);
const FENCE: &[Layer] = &[Hatched(Hatch::Fence, "", "M0 3h26v11H0z"), Path("step", "M0 3h26")];

const LOCK: &[Entry] = &[
    ("who holds the lock", &[Path("h0", "M.5 2h11v10H.5z"), Path("h1", "M14 2h11v10H14z")]),
    ("renewal", &[Path("h0", BAR), Path("notch", "M9 1l4 7 4-7")]),
    START,
    ("waiting for the lock", &[Path("m waiting h0-line", "M1 7h24")]),
    ("working", &[Path("m working h0-line", "M0 7h26")]),
    PAUSE,
    ("check of the lease", &[Path("diamond h0-line", "M13 1l6 6-6 6-6-6z")]),
    ("the client's deadline", &[Path("flag h0", "M9 14V1l10 3-10 3")]),
    ("read or write", &[Path("m op h0-line", "M0 7h19"), Path("h0-tip", "M26 7l-7 4V3z")]),
    ("accepted", &[Symbol(Sign::Accepted)]),
    ("accepted, but late", &[Symbol(Sign::Late)]),
    ("rejected", &[Symbol(Sign::Rejected)]),
    ("accepted, and it does harm", &[Symbol(Sign::Harmful)]),
    ("a read is out of date", &[Path("outdated", "M1 3v8M1 7h25")]),
    ("skipped as a duplicate", &[Symbol(Sign::Deduplicated)]),
    ("a series of writes", &[Path("h0-tint band", BAR), Symbol(Sign::Accepted)]),
    FAULT,
    ("crash or dropped message", &[Path("lost", "M8 2l10 10M18 2 8 12")]),
    ("clean shutdown", &[Path("shutdown", "M8 2h10v10H8z")]),
    ("two clients think they hold the lock", &[Path("wash", BAR)]),
    ("lower tokens are rejected", FENCE),
];

const RAFT: &[Entry] = &[
    ("leader, follower", &[Path("h0", "M.5 2h11v10H.5z"), Path("follower", "M14 2h11v10H14z")]),
    ("lease or promise, on its owner's clock", &[Path("h0-tint", BAND)]),
    ("the lease is relied on for too long", &[Path("cell-wrong", BAND)]),
    ("two leaders would answer", &[Path("wash", BAR)]),
    ("heartbeats", &[Path("m h0-line", "M4 4v6M13 4v6M22 4v6")]),
    FAULT,
    PAUSE,
    START,
    ("write accepted", &[Symbol(Sign::Accepted)]),
    ("write accepted, but late", &[Symbol(Sign::Late)]),
    ("write rejected", &[Symbol(Sign::Rejected)]),
    ("stale read, or harmful write", &[Symbol(Sign::Harmful)]),
    ("lower terms are rejected", FENCE),
];

/// Renders the legend for a run. It reuses the hatches of the drawing whose id prefix is `id`.
pub fn legend(info: &RunInfo, id: &str) -> Html {
    let sections = [if info.group.is_some() { RAFT } else { LOCK }, &[MESSAGES, STRIP]];
    let layer = |layer: &Layer| match *layer {
        Path(class, d) => html! { <path {class} {d} /> },
        Hatched(hatch, class, d) => html! { <path {class} {d} fill={hatch.fill(id)} /> },
        Symbol(sign) => plain(&glyphs::sign(sign, Point::new(px(13), px(7)), px(6))),
    };
    html! {
        <ul class="legend" aria-label="Legend">
            { for sections.iter().copied().flatten().map(|(meaning, layers)| html! {
                <li>
                    <svg class="ll" width="26" height="14" viewBox="0 0 26 14" aria-hidden="true">
                        { for layers.iter().map(layer) }
                    </svg>
                    { *meaning }
                </li>
            }) }
        </ul>
    }
}

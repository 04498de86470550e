//! Hatches.

use yew::{AttrValue, Html, html};

use crate::view::Hatch;

impl Hatch {
    const fn name(self) -> &'static str {
        match self {
            Self::Pause => "pause",
            Self::Throttle => "throttle",
            Self::Late => "late",
            Self::Overtime => "overtime",
            Self::Fence => "fence",
            Self::FenceDown => "fence-down",
        }
    }

    /// A fill with it, in the drawing of that name.
    pub(super) fn fill(self, id: &str) -> String {
        format!("url(#{id}-{})", self.name())
    }
}

/// Parallel stripes that fill a shape, each of them from one place to another in a stretch that is repeated.
///
/// They are gradients and no patterns: a browser draws a shape with a pattern several times slower, and when
/// something is dragged over a change of the outcome, two milliseconds of a frame went there.
struct Stripes {
    hatch: Hatch,
    stretch: f32,
    at: &'static [(f32, f32)],
    turned: f32,
}

const STRIPES: [Stripes; 6] = [
    Stripes { hatch: Hatch::Pause, stretch: 8.0, at: &[(0.6, 1.4)], turned: 45.0 },
    Stripes { hatch: Hatch::Throttle, stretch: 6.0, at: &[(0.5, 1.5), (2.5, 3.5)], turned: 0.0 },
    Stripes { hatch: Hatch::Late, stretch: 5.0, at: &[(0.6, 1.4)], turned: 45.0 },
    Stripes { hatch: Hatch::Overtime, stretch: 7.0, at: &[(0.7, 1.3)], turned: 45.0 },
    Stripes { hatch: Hatch::Fence, stretch: 6.0, at: &[(2.4, 3.6)], turned: 0.0 },
    Stripes { hatch: Hatch::FenceDown, stretch: 6.0, at: &[(2.4, 3.6)], turned: 90.0 },
];

/// How far an edge fades to either side: a gradient has no smooth edges of its own.
const FADES: f32 = 0.3;

/// The definitions that fills refer to; `drawing` tells apart the drawings of one page.
pub(super) fn hatches(drawing: &AttrValue) -> Html {
    html! { <defs>{ for STRIPES.iter().map(|stripes| stripes.draw(drawing)) }</defs> }
}

impl Stripes {
    fn draw(&self, drawing: &str) -> Html {
        let name = self.hatch.name();
        let stop = |(place, class): (f32, String)| {
            html! { <stop class={class} offset={format!("{:.3}", place / self.stretch)} /> }
        };
        let stops = self.at.iter().flat_map(|(from, to)| {
            let (line, between) = (format!("h-{name}"), format!("h-{name}-between"));
            [
                (from - FADES, between.clone()),
                (from + FADES, line.clone()),
                (to - FADES, line),
                (to + FADES, between),
            ]
        });
        html! {
            <linearGradient id={format!("{drawing}-{name}")} gradientUnits="userSpaceOnUse"
                x2={self.stretch.to_string()} spreadMethod="repeat"
                gradientTransform={format!("rotate({})", self.turned)}>
                { for stops.map(stop) }
            </linearGradient>
        }
    }
}

//! SVG definitions of the hatched fills.

use std::ops::Range;

use yew::{Html, html};

use super::shape::Renderer;
use crate::view::Hatch;

impl Hatch {
    const fn name(self) -> &'static str {
        match self {
            Self::Pause => "pause",
            Self::Throttle => "throttle",
            Self::Fence => "fence",
        }
    }

    /// Returns the class that has the color between the stripes.
    pub(super) const fn background(self) -> &'static str {
        match self {
            Self::Pause => "h-pause-between",
            Self::Throttle => "h-throttle-between",
            Self::Fence => "h-fence-between",
        }
    }

    /// Returns the `fill` attribute for this hatch in the drawing with the given `id`.
    pub(super) fn fill(self, id: &str) -> String {
        format!("url(#{id}-{})", self.name())
    }
}

/// The geometry of a hatch: parallel stripes that repeat.
struct Stripes {
    hatch: Hatch,
    /// The distance after which the stripes repeat, in pixels.
    period: f32,
    /// The extent of each stripe within one period.
    bands: &'static [Range<f32>],
    /// The clockwise rotation in degrees. At 0, the stripes are vertical.
    angle: f32,
}

const STRIPES: [Stripes; 3] = [
    Stripes { hatch: Hatch::Pause, period: 8.0, bands: &[0.6..1.4], angle: 45.0 },
    Stripes { hatch: Hatch::Throttle, period: 6.0, bands: &[0.5..1.5, 2.5..3.5], angle: 0.0 },
    Stripes { hatch: Hatch::Fence, period: 6.0, bands: &[2.4..3.6], angle: 0.0 },
];

/// The blur on each side of a stripe's edge, in pixels. Gradients are not antialiased.
const FEATHER: f32 = 0.3;

/// Renders the `<defs>` element.
///
/// The page uses gradients, because patterns cost about 2 ms per frame during a drag. Files use
/// patterns, because PDF viewers sample a repeating gradient too coarsely.
pub(super) fn hatches(renderer: &Renderer) -> Html {
    let draw = if renderer.portable { Stripes::pattern } else { Stripes::gradient };
    html! { <defs>{ for STRIPES.iter().map(|stripes| draw(stripes, &renderer.id)) }</defs> }
}

impl Stripes {
    /// Renders a tile: a background of one period, with the stripes on top. `drawing` is the id
    /// prefix of the timeline.
    fn pattern(&self, drawing: &str) -> Html {
        let name = self.hatch.name();
        let period = self.period;
        let band = |&Range { start, end }: &Range<f32>, suffix| {
            let outline = format!("M{start} 0H{end}V{period}H{start}Z");
            html! { <path class={format!("h-{name}{suffix}")} d={outline} /> }
        };
        html! {
            <pattern id={format!("{drawing}-{name}")} patternUnits="userSpaceOnUse"
                width={period.to_string()} height={period.to_string()}
                patternTransform={format!("rotate({})", self.angle)}>
                { band(&(0.0..period), "-between") }
                { for self.bands.iter().map(|stripe| band(stripe, "")) }
            </pattern>
        }
    }

    /// Renders the same stripes as a repeating gradient, with two stops at each edge of a stripe.
    fn gradient(&self, drawing: &str) -> Html {
        let name = self.hatch.name();
        let stripe_class = format!("h-{name}");
        let background_class = format!("h-{name}-between");
        let stop = |position: f32, class: &String| {
            let offset = format!("{:.3}", position / self.period);
            html! { <stop class={class.clone()} {offset} /> }
        };
        let stops = self.bands.iter().flat_map(|band| {
            [
                stop(band.start - FEATHER, &background_class),
                stop(band.start + FEATHER, &stripe_class),
                stop(band.end - FEATHER, &stripe_class),
                stop(band.end + FEATHER, &background_class),
            ]
        });
        html! {
            <linearGradient id={format!("{drawing}-{name}")} gradientUnits="userSpaceOnUse"
                x2={self.period.to_string()} spreadMethod="repeat"
                gradientTransform={format!("rotate({})", self.angle)}>
                { for stops }
            </linearGradient>
        }
    }
}

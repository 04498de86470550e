//! Renders shapes as SVG elements.

use std::fmt::{Display, Write as _};

use leaseline_engine::sim::id::FencingToken;
use leaseline_engine::sim::protocol::Outcome;
use leaseline_engine::trace::describe::typeset;
use yew::html::IntoPropValue;
use yew::{AttrValue, Html, html};

use super::glyphs;
use crate::view::{Anchor, Area, Figure, Label, Point, Px, Shape, Subject, Tone};

impl IntoPropValue<Option<AttrValue>> for Px {
    fn into_prop_value(self) -> Option<AttrValue> {
        Some(self.to_string().into())
    }
}

/// The settings shared by all shapes of a drawing.
#[derive(Clone, Default, PartialEq)]
pub(super) struct Renderer {
    /// The prefix of the ids that hatches refer to.
    pub id: AttrValue,
    pub editable: bool,
    /// See [`super::TimelineProps::portable`].
    pub portable: bool,
}

/// The attributes of a figure's `<g>` that depend on its subject.
#[derive(Default)]
struct FigureAttributes {
    role: Option<&'static str>,
    /// The accessible name.
    name: Option<String>,
    /// The key of a bracket that can be expanded.
    fold: Option<String>,
    token: Option<FencingToken>,
    outcome: Option<Outcome>,
    stale: bool,
    late: bool,
}

impl Renderer {
    pub(super) fn shapes(&self, shapes: &[Shape]) -> Html {
        shapes.iter().map(|shape| self.shape(shape)).collect()
    }

    pub(super) fn shape(&self, shape: &Shape) -> Html {
        match self.portable.then(|| underlay(shape)).flatten() {
            Some(underlay) => html! { <>{ self.element(&underlay) }{ self.element(shape) }</> },
            None => self.element(shape),
        }
    }

    fn element(&self, shape: &Shape) -> Html {
        match shape {
            Shape::Rect { area, radius, class, hatch } => html! {
                <rect class={class.to_string()} x={area.x} y={area.y} width={area.w} height={area.h}
                    rx={(*radius > Px::ZERO).then(|| radius.to_string())}
                    fill={hatch.map(|hatch| hatch.fill(&self.id))} />
            },
            Shape::Lines { lines, class } => html! {
                <path class={class.to_string()} d={segments_path(lines)} />
            },
            Shape::Polyline { points, class, hatch } => html! {
                <path class={class.to_string()} d={polyline_path(points)}
                    fill={hatch.map(|hatch| hatch.fill(&self.id))} />
            },
            Shape::Circle { at, radius, class } => html! {
                <circle class={class.to_string()} cx={at.x} cy={at.y} r={*radius} />
            },
            Shape::Badge { at, appearance, class } => {
                self.shape(&glyphs::badge(*appearance, *at, *class))
            }
            Shape::Sign { at, radius, sign } => self.shapes(&glyphs::sign(*sign, *at, *radius)),
            Shape::Text(label) if self.portable => portable_text(label),
            Shape::Text(label) => text(label, &label.class),
            Shape::Figure(figure) => self.figure(figure),
        }
    }

    fn figure(&self, figure: &Figure) -> Html {
        let mut attributes = FigureAttributes::default();
        match figure.subject {
            Subject::Heading(ref summary) => {
                attributes.role = Some("group");
                attributes.name = Some(summary.clone());
            }
            Subject::Fold if self.editable => {
                attributes.role = Some("button");
                attributes.name = Some("Show every repeated message".to_owned());
                attributes.fold = Some(String::new());
            }
            Subject::Grant { token, .. } => attributes.token = token,
            Subject::Operation { outcome, stale, late, .. } => {
                attributes.outcome = Some(outcome);
                attributes.stale = stale;
                attributes.late = late;
            }
            _ => {}
        }

        let FigureAttributes { role, name, fold, token, outcome, stale, late } = attributes;
        let tabindex = fold.as_ref().map(|_| "0");
        html! {
            <g class={figure.class} data-testid={figure.test_id.clone()}
                data-token={token.map(|token| token.to_string())}
                data-outcome={outcome.map(|outcome| outcome.keyword())}
                data-stale={stale.then_some("true")} data-late={late.then_some("true")}
                data-record={figure.record.map(|record| record.to_string())}
                data-fold={fold} {role} {tabindex} aria-label={name}>
                if let Some(title) = &figure.title { <title>{ title }</title> }
                { self.shapes(&figure.shapes) }
            </g>
        }
    }
}

/// Returns a plain copy of a hatched shape to go beneath it, because LibreOffice paints a hatch
/// almost transparent.
fn underlay(shape: &Shape) -> Option<Shape> {
    let mut copy = shape.clone();
    let (Shape::Rect { class, hatch, .. } | Shape::Polyline { class, hatch, .. }) = &mut copy
    else {
        return None;
    };
    *class = hatch.take()?.background().into();
    Some(copy)
}

/// Renders shapes that have no hatch. Hatches need the id prefix of a timeline.
pub fn plain(shapes: &[Shape]) -> Html {
    Renderer::default().shapes(shapes)
}

pub(super) fn rect(area: Area, radius: Px, class: &'static str) -> Html {
    Renderer::default().shape(&Shape::rounded(area, radius, class))
}

/// Returns the path data of separate line segments.
fn segments_path(lines: &[(Point, Point)]) -> String {
    const BYTES_PER_SEGMENT: usize = 24;

    let mut data = String::with_capacity(lines.len() * BYTES_PER_SEGMENT);
    for (from, to) in lines {
        // Writing to a `String` cannot fail.
        let _ = write!(data, "M{} {}L{} {}", from.x, from.y, to.x, to.y);
    }
    data
}

/// Returns the path data through `points`. The path is closed if it ends where it starts.
fn polyline_path(points: &[Point]) -> String {
    let mut data = String::new();
    for (index, point) in points.iter().enumerate() {
        let command = if index == 0 { 'M' } else { 'L' };
        // Writing to a `String` cannot fail.
        let _ = write!(data, "{command}{} {}", point.x, point.y);
    }
    if matches!(points, [first, .., last] if first == last) {
        data.push('Z');
    }
    data
}

/// Renders a label's halo as a separate element behind the label. Converters that ignore
/// `paint-order` would otherwise paint the halo over the letters.
fn portable_text(label: &Label) -> Html {
    let class = label.class.to_string();
    // The classes `halo` and `on-…` outline the text in the color of its background.
    if !class.split(' ').any(|name| name == "halo" || name.starts_with("on-")) {
        return text(label, &class);
    }
    html! {
        <>
            { text(&Label { full: None, ..label.clone() }, &format!("{class} stroke-only")) }
            { text(label, &format!("{class} fill-only")) }
        </>
    }
}

pub(super) fn text(label: &Label, class: &dyn Display) -> Html {
    let tone = match label.tone {
        Tone::Plain => "t",
        Tone::Faint => "t-faint",
        Tone::Strong => "t-strong",
        Tone::Holder(hue) => &format!("h{hue}-ink"),
        Tone::Bad => "t-bad",
        Tone::BadStrong => "t-bad t-em",
        Tone::Fence => "t-fence",
        Tone::FenceStrong => "t-fence-strong",
        Tone::Value => "t-value",
        Tone::Name => "t-name",
        Tone::Number => "t-number",
        Tone::Pause => "t-pause",
    };
    let anchor = match label.anchor {
        Anchor::Start => None,
        Anchor::Middle => Some("middle"),
        Anchor::End => Some("end"),
    };
    let Point { x, y } = label.at;
    html! {
        <text class={format!("{tone} {class}")} {x} {y} text-anchor={anchor}>
            { typeset(&label.text) }
            if let Some(full) = &label.full { <title>{ typeset(full) }</title> }
        </text>
    }
}

//! Decorative icons. Every control also has a text label.

use leaseline_engine::Rating;
use leaseline_engine::verdict::Verdict;
use yew::prelude::*;

/// A 16 × 16 icon.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Icon {
    /// The SVG path data of the stroked part. May be empty.
    outline: &'static str,
    /// The SVG path data of the filled part. May be empty.
    solid: &'static str,
}

impl Icon {
    pub(crate) const UNDO: Self =
        Self::outline("M6 3.5 3 6.5l3 3M3.2 6.5h6a3.6 3.6 0 0 1 0 7.2H6.5");
    pub(crate) const REDO: Self =
        Self::outline("m10 3.5 3 3-3 3M12.8 6.5h-6a3.6 3.6 0 0 0 0 7.2h2.7");
    pub(crate) const EXPORT: Self = Self::outline("M8 2.5v7M5.2 7 8 9.7 10.8 7M3 11.5v2h10v-2");
    pub(crate) const SHARE: Self = Self::outline(
        "M7 9.2a2.6 2.6 0 0 0 3.9.2l2-2a2.6 2.6 0 0 0-3.7-3.7l-1 1\
         M9 6.8a2.6 2.6 0 0 0-3.9-.2l-2 2a2.6 2.6 0 0 0 3.7 3.7l1-1",
    );
    pub(crate) const OPEN: Self = Self::outline("M8 9.7v-7M5.2 5.3 8 2.5l2.8 2.8M3 11.5v2h10v-2");
    pub(crate) const PLAY: Self = Self::solid("M5 3.3v9.4L12.5 8z");
    pub(crate) const PAUSE: Self = Self::solid("M4.5 3.5h2.6v9H4.5zM8.9 3.5h2.6v9H8.9z");
    pub(crate) const BACK: Self = Self { outline: "M4 4v8", solid: "M11 3.8v8.4L5.5 8z" };
    pub(crate) const FORWARD: Self = Self { outline: "M12 4v8", solid: "M5 3.8v8.4L10.5 8z" };
    pub(crate) const TEXT: Self = Self::outline("M4 2.5h8v11H4zM6 6h4M6 8.5h4M6 11h2.5");
    pub(crate) const PRESENT: Self =
        Self::outline("M2.5 6V2.5H6M10 2.5h3.5V6M13.5 10v3.5H10M6 13.5H2.5V10");
    pub(crate) const DOWN: Self = Self::outline("M4.5 6.5 8 10l3.5-3.5");
    pub(crate) const THEME: Self = Self {
        outline: "M8 2.5a5.5 5.5 0 1 0 0 11 5.5 5.5 0 1 0 0-11",
        solid: "M8 2.5a5.5 5.5 0 0 1 0 11z",
    };
    pub(crate) const HELP: Self =
        Self::outline("M5.6 6a2.4 2.4 0 1 1 3.6 2.1c-.8.5-1.2.9-1.2 1.9M8 12.4v.2");
    pub(crate) const MORE: Self =
        Self::solid("M3 6.8h2.4v2.4H3zM6.8 6.8h2.4v2.4H6.8zM10.6 6.8H13v2.4h-2.4z");
    pub(crate) const CLOSE: Self = Self::outline("m4 4 8 8M12 4l-8 8");
    pub(crate) const CHECK: Self = Self::outline("m3.5 8.5 3 3 6-7");
    pub(crate) const PLUS: Self = Self::outline("M8 3v10M3 8h10");
    pub(crate) const RESET: Self = Self::outline("M3.5 3v3.5H7M3.7 6.3a5 5 0 1 1-.6 3");

    const fn outline(path: &'static str) -> Self {
        Self { outline: path, solid: "" }
    }

    const fn solid(path: &'static str) -> Self {
        Self { outline: "", solid: path }
    }
}

/// Renders an icon as inline SVG.
pub(crate) fn icon(Icon { outline, solid }: Icon) -> Html {
    html! {
        <svg class="icon" viewBox="0 0 16 16" width="16" height="16" aria-hidden="true">
            if !outline.is_empty() { <path d={outline} /> }
            if !solid.is_empty() { <path d={solid} class="solid" /> }
        </svg>
    }
}

/// Renders the logo: four clients and a line that orders them.
pub(crate) fn logo() -> Html {
    html! {
        <svg class="logo" viewBox="0 0 20 20" width="20" height="20" aria-hidden="true">
            <path d="M3 18V7.5M7.6 18V7.5M12.3 18V3M17 18V3" />
            <path d="M1 12.5h8.9V8H19" class="rail" />
        </svg>
    }
}

/// Renders a verdict's icon at `size` pixels. A run without `progress` never looks green. Icons differ
/// in shape as well as color.
pub(crate) fn verdict_glyph(verdict: Verdict, progress: bool, size: u32) -> Html {
    let size = size.to_string();
    let class = classes!("glyph", verdict.keyword(), (!progress).then_some("no-progress"));
    let shapes = match verdict {
        Verdict::Harmless if progress => html! {
            <><circle cx="14" cy="14" r="13" /><path d="m8.2 14.4 4.1 4.4 7.6-9.1" /></>
        },
        Verdict::Harmless => html! {
            <><rect x="2" y="2" width="24" height="24" rx="5" /><path d="M8 14h12" /></>
        },
        Verdict::Harmful => html! {
            <><path d="M14 2.5 27 25.5H1z" class="body" /><path d="M14 11v7M14 21.4v.2" /></>
        },
    };
    html! {
        <svg {class} viewBox="0 0 28 28" width={size.clone()} height={size} aria-hidden="true">
            { shapes }
        </svg>
    }
}

/// Renders the icon for a rating at `size` pixels, or an empty circle for `None`. Icons differ in
/// shape as well as color.
pub(crate) fn rating_icon(rating: Option<Rating>, size: u32) -> Html {
    let shapes = match rating {
        Some(Rating::Protected) => html! {
            <>
                <circle class="full" cx="16" cy="16" r="14" />
                <path class="on" d="m9.5 16.5 4.5 4.5 8.5-9" />
            </>
        },
        Some(Rating::Unprotected) => html! {
            <>
                <circle class="broken" cx="16" cy="16" r="13" />
                <path class="bare" d="M16 9.5v8M16 22.2v.2" />
            </>
        },
        Some(Rating::Blocked) => html! {
            <><circle class="bare" cx="16" cy="16" r="13" /><path class="bare" d="M9 16h14" /></>
        },
        Some(Rating::Unknown | Rating::NoData) | None => {
            html! { <circle class="open" cx="16" cy="16" r="13" /> }
        }
    };
    html! {
        <svg class="answer-sign" viewBox="0 0 32 32" width={size.to_string()}
            height={size.to_string()} aria-hidden="true">
            { shapes }
        </svg>
    }
}

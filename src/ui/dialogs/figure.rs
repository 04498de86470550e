//! The part of the Export dialog that saves the timeline as an image, or its story as several.
//!
//! This module renders the SVG; `www/export.js` adds the theme's style sheet and saves the file.
//! The style sheets are separate build outputs to keep the WebAssembly binary small.
//!
//! The *story* is a series of slides, with one captioned image per event. The script finds its
//! buttons and its input by their `data-*` attributes.

use crate::app::{Command, ShownScenario};
use crate::ui::widgets::{Choice, input_text, menu, view_menu};
use crate::web::session;
use leaseline_draw::part::part;
use leaseline_draw::render::{TimelineProps, timeline};
use leaseline_draw::view::{SceneOptions, Slide, Strip, ViewMode};
use leaseline_draw::{Shared, Width};
use serde::{Deserialize, Serialize};
use std::rc::Rc;
use yew::prelude::*;

/// Common widths and their uses. The first is the default, which is readable on any text page.
const WIDTHS: [Offer; 4] = [
    Offer { value: "12 cm", label: "LaTeX article" },
    Offer { value: "16 cm", label: "Word processor" },
    Offer { value: "slide", label: "Slide (16:9)" },
    Offer { value: "1034 px", label: "Wide screen" },
];

/// The style sheets in `pictures/` and their labels. The first is the default.
const THEMES: [Offer; 3] = [
    Offer { value: "light", label: "light" },
    Offer { value: "dark", label: "dark" },
    Offer { value: "print", label: "black and white, for print" },
];

/// A value that the dialog offers for a preference.
struct Offer {
    value: &'static str,
    label: &'static str,
}

/// The choices that are remembered for the next figure.
#[derive(Clone, Serialize, Deserialize)]
struct Preferences {
    /// The text in the width field.
    width: String,
    theme: String,
    has_heading: bool,
    /// Preferences that were saved before the strip existed lack this.
    #[serde(default)]
    has_strip: bool,
}

impl Default for Preferences {
    fn default() -> Self {
        Self {
            width: WIDTHS[0].value.to_owned(),
            theme: THEMES[0].value.to_owned(),
            has_heading: true,
            has_strip: false,
        }
    }
}

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub shown: Shared<ShownScenario>,
    /// The start of the files' names.
    pub name: AttrValue,
    pub view: ViewMode,
    pub dispatch: Callback<Command>,
}

/// Renders the settings of the image, its download buttons and a preview.
#[component]
pub(super) fn FigureExport(Props { shown, name, view, dispatch }: &Props) -> Html {
    let preferences =
        use_state(|| session::figure_preferences::<Preferences>().unwrap_or_default());
    let width = preferences.width.parse::<Width>();

    // The slides are rendered only after a click, and only until their settings change.
    let requested_story = use_state(|| None::<StorySettings>);
    let story = width.ok().map(|width| StorySettings { shown: shown.clone(), view: *view, width });
    let slides = if story == *requested_story { story.clone() } else { None };
    let request_story = Callback::from(move |_| requested_story.set(story.clone()));

    // Lay out the image. An invalid width disables the downloads.
    let has_heading = preferences.has_heading;
    let strip = use_memo((shown.clone(), preferences.has_strip), |(shown, has_strip)| {
        has_strip.then(|| Strip::of_first_pause(&shown.scenario, shown.run()))
    });
    let has_pause = !shown.run().report.history.pauses.is_empty();
    let strip = Option::as_ref(&strip).filter(|_| has_pause);
    let scene = width.ok().map(|width| {
        let run = shown.run();
        let options = SceneOptions { shows_summary: has_heading, strip, ..SceneOptions::default() };
        Rc::new(width.lay_out_at(run, run.plan.until(), *view, options))
    });
    let problem = match width {
        Ok(width) => scene.as_ref().and_then(|scene| width.warning(scene)),
        Err(reason) => Some(format!("The width {reason}.")),
    };
    let disabled = scene.is_none();

    let set_width = setter(&preferences, |preferences, width| preferences.width = width);
    let set_theme = setter(&preferences, |preferences, theme| preferences.theme = theme);
    let toggle_heading = setter(&preferences, |preferences, _: Event| {
        preferences.has_heading = !preferences.has_heading;
    });
    let toggle_strip = setter(&preferences, |preferences, _: Event| {
        preferences.has_strip = !preferences.has_strip;
    });
    let oninput = set_width.reform(input_text::<InputEvent>);
    let themes = THEMES.map(|theme| Choice::new(theme.value, theme.label)).into();

    // The files' names reflect the view, the slide format and the heading.
    let view_suffix = if *view == ViewMode::Detailed { "-detailed" } else { "" };
    let slide_suffix = if width == Ok(Width::SLIDE) { "-slide" } else { "" };
    let story_name = format!("{name}{view_suffix}{slide_suffix}");
    let image_name = format!("{story_name}{}", if has_heading { "" } else { "-no-heading" });
    html! {
        <section class="figure-export" data-colors={preferences.theme.clone()}
            data-image-name={image_name} data-story-name={story_name}>
            <h3>{ "Figure for a handout or slide" }</h3>
            <p class="row">
                <label class="menu"><span class="label">{ "Width" }</span>
                    <input data-testid="export-width" value={preferences.width.clone()} {oninput}
                        aria-invalid={disabled.to_string()} aria-describedby="width-problem" />
                </label>
                { for width_buttons(&preferences.width, &set_width) }
            </p>
            <p id="width-problem" data-testid="export-width-problem" aria-live="polite">
                { problem }
            </p>
            <p class="row">
                { view_menu("export-view", *view, dispatch) }
                { menu("Theme", "export-theme", &preferences.theme, themes, set_theme) }
                <label class="check">
                    <input type="checkbox" data-testid="export-heading" checked={has_heading}
                        onchange={toggle_heading} />
                    { "Heading" }
                </label>
                if has_pause {
                    <label class="check">
                        <input type="checkbox" data-testid="export-strip" checked={strip.is_some()}
                            onchange={toggle_strip} />
                        { "Strip of outcomes" }
                    </label>
                }
                <button type="button" class="button" data-picture="svg" {disabled}>
                    { "Image (SVG)" }
                </button>
                <button type="button" class="button" data-picture="png" {disabled}>
                    { "Image (PNG)" }
                </button>
            </p>
            <p class="row">
                <span>{ "One captioned image per event, for slides:" }</span>
                <button type="button" class="button" data-story="svg" {disabled}
                    onclick={&request_story}>
                    { "Story (SVG)" }
                </button>
                <button type="button" class="button" data-story="png" {disabled}
                    onclick={&request_story}>
                    { "Story (PNG)" }
                </button>
            </p>
            <p role="status" />
            <div class="preview picture">
                { for scene.map(|scene| part(TimelineProps::file(scene, "picture"), timeline)) }
            </div>
            <div hidden=true>{ for slides.map(|settings| part(settings, story_slides)) }</div>
        </section>
    }
}

/// Renders a button for each common width.
fn width_buttons(current: &str, set_width: &Callback<String>) -> Vec<Html> {
    let buttons = WIDTHS.map(|Offer { value, label }| {
        let is_current = current == value;
        html! {
            <button type="button" class="button" aria-pressed={is_current.to_string()}
                onclick={set_width.reform(move |_| value.to_owned())}>{ label }</button>
        }
    });
    buttons.into()
}

/// Returns a callback that changes a preference and stores it.
fn setter<T: 'static>(
    state: &UseStateHandle<Preferences>,
    change: fn(&mut Preferences, T),
) -> Callback<T> {
    let state = state.clone();
    Callback::from(move |value| {
        let mut preferences = Preferences::clone(&state);
        change(&mut preferences, value);
        session::save_figure_preferences(&preferences);
        state.set(preferences);
    })
}

/// The inputs of a story's images.
#[derive(Clone, PartialEq)]
struct StorySettings {
    shown: Shared<ShownScenario>,
    view: ViewMode,
    width: Width,
}

/// Renders the images of a story for `www/export.js` to save.
fn story_slides(StorySettings { shown, view, width }: &StorySettings) -> Html {
    let slides = width.slides(shown.run(), *view).into_iter();
    slides.zip(1..).map(|(slide, number)| slide_image(slide, number)).collect()
}

fn slide_image(slide: Slide, number: usize) -> Html {
    let file = TimelineProps::file(slide.scene, format!("slide{number}"));
    let props = TimelineProps { playhead: slide.playhead, ..file };
    html! { <div data-caption={slide.caption}>{ part(props, timeline) }</div> }
}

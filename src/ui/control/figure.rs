//! The part of the Export dialog that saves the timeline as an image, or its story as several.
//!
//! This module renders the SVG; `www/export.js` adds the theme's style sheet and saves the file.
//! The style sheets are separate build outputs to keep the WebAssembly binary small.

use std::rc::Rc;

use crate::app::{Command, ShownScenario};
use crate::ui::control::keyword_menu;
use crate::ui::panel::{Icon, icon};
use leaseline_draw::part::part;
use leaseline_draw::render::{TimelineProps, timeline};
use leaseline_draw::view::{Slide, ViewMode};
use leaseline_draw::{Shared, Width};
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// Common widths and their uses. The first is the default, which is readable on any text page.
const PRESETS: [(&str, &str); 4] = [
    ("12 cm", "LaTeX article"),
    ("16 cm", "Word processor"),
    ("720 px", "Slide"),
    ("1034 px", "Wide screen"),
];

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub shown: Shared<ShownScenario>,
    pub view: ViewMode,
    pub dispatch: Callback<Command>,
}

/// Renders the settings of the image, its download buttons and a preview.
#[component]
pub(super) fn FigureExport(Props { shown, view, dispatch }: &Props) -> Html {
    let text = use_state(|| PRESETS[0].0.to_owned());
    // The slides are rendered only after a click, and only until their settings change.
    let requested_story = use_state(|| None::<StorySettings>);
    let width = text.parse::<Width>();
    let story = width.ok().map(|width| StorySettings { shown: shown.clone(), view: *view, width });
    let slides = story.clone().filter(|_| story == *requested_story);
    let request_story = Callback::from(move |_| requested_story.set(story.clone()));
    let (scene, problem) = match width {
        Ok(width) => {
            let scene = width.lay_out(shown.run(), &[], *view);
            let warning = width.warning(&scene);
            (Some(Rc::new(scene)), warning)
        }
        Err(reason) => (None, Some(format!("The width {reason}."))),
    };
    let disabled = scene.is_none();
    let setter = text.setter();
    let set_text = Callback::from(move |text| setter.set(text));
    let oninput = set_text
        .reform(|event: InputEvent| event.target_unchecked_into::<HtmlInputElement>().value());
    let presets = PRESETS.map(|(width, name)| {
        html! {
            <button type="button" class="button" aria-pressed={(*text == width).to_string()}
                onclick={set_text.reform(move |_| width.to_owned())}>{ name }</button>
        }
    });
    html! {
        <section class="figure-export">
            <h3>{ "Figure for a handout or slide" }</h3>
            <p class="row">
                <label class="menu"><span class="label">{ "Width" }</span>
                    <input data-testid="export-width" value={(*text).clone()} {oninput}
                        aria-invalid={disabled.to_string()} aria-describedby="width-problem" />
                </label>
                { for presets }
            </p>
            <p id="width-problem" data-testid="export-width-problem" aria-live="polite">{ problem }</p>
            <p class="row">
                { keyword_menu("View", "export-view", *view, |view| view.keyword().into(), dispatch.reform(Command::SetView)) }
                <label class="menu"><span class="label">{ "Theme" }</span>
                    <span class="select"><select name="theme" data-testid="export-theme">
                        // Yew inserts options in reverse, and browsers select the first one inserted.
                        <option value="light" selected=true>{ "light" }</option>
                        <option value="dark">{ "dark" }</option>
                        <option value="print">{ "black and white, for print" }</option>
                    </select>{ icon(Icon::DOWN) }</span>
                </label>
                <button type="button" class="button" data-picture="svg" {disabled}>{ "Image (SVG)" }</button>
                <button type="button" class="button" data-picture="png" {disabled}>{ "Image (PNG)" }</button>
            </p>
            <p class="row">
                <span>{ "One captioned image per event, for slides:" }</span>
                <button type="button" class="button" data-story="svg" {disabled} onclick={&request_story}>{ "Story (SVG)" }</button>
                <button type="button" class="button" data-story="png" {disabled} onclick={&request_story}>{ "Story (PNG)" }</button>
            </p>
            <p role="status" />
            <div class="preview picture">
                { for scene.map(|scene| part(TimelineProps::file(scene, "picture"), timeline)) }
            </div>
            <div hidden=true>{ for slides.map(|settings| part(settings, story_slides)) }</div>
        </section>
    }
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
    let slides = width.slides(shown.run(), *view).into_iter().zip(1..);
    let render = |(slide, number): (Slide, u32)| {
        let file = TimelineProps::file(slide.scene, format!("slide{number}"));
        let props = TimelineProps { playhead: slide.playhead, ..file };
        html! { <div data-caption={slide.caption}>{ part(props, timeline) }</div> }
    };
    slides.map(render).collect()
}

//! The part of the Export dialog that saves the timeline as an image, or its story as several.
//!
//! The *story* is a series of slides, with one captioned image per event. This module renders the
//! SVG files; `www/export.js` converts, packs and saves them.

use crate::app::command::Command;
use crate::app::document::version::Version;
use crate::app::run::ShownScenario;
use crate::app::share::figure::file_stem;
use crate::ui::pending::Pending;
use crate::ui::widgets::{input_text, keyword_menu, view_menu};
use crate::web::{self, session};
use js_sys::{Array, Function};
use leaseline::scenario::{FigureOptions, PictureTheme, ViewMode};
use leaseline_draw::Shared;
use leaseline_draw::figure::{FigureError, FigureFile};
use leaseline_draw::part::part;
use leaseline_draw::pictures::Picture;
use leaseline_draw::render::{TimelineProps, timeline};
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

/// Common widths and their uses. The first is the default, which is readable on any text page.
const WIDTHS: [Offer; 4] = [
    Offer { value: "12cm", label: "LaTeX article" },
    Offer { value: "16cm", label: "Word processor" },
    Offer { value: "slide", label: "Slide (16:9)" },
    Offer { value: "1034px", label: "Wide screen" },
];

/// A width that the dialog offers.
struct Offer {
    value: &'static str,
    label: &'static str,
}

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub figure: FigureFile,
    pub version: Version,
    pub shown: Shared<ShownScenario>,
    pub view: ViewMode,
    pub dispatch: Callback<Command>,
}

/// Returns the options of the figure that was opened, or else the user's last choices.
fn initial_options(version: &Version) -> FigureOptions {
    let own = version.source.document.figure.clone();
    own.or_else(session::figure_preferences).unwrap_or_else(|| FigureOptions {
        width: Some(WIDTHS[0].value.to_owned()),
        ..FigureOptions::default()
    })
}

/// Renders the settings of the image, its download buttons and a preview.
#[component]
pub(super) fn FigureExport(Props { figure, version, shown, view, dispatch }: &Props) -> Html {
    let options = use_state(|| initial_options(version));
    let mut figure = figure.clone();
    figure.options =
        FigureOptions { view: Some(*view), tokens: Some(true), ..FigureOptions::clone(&options) };
    let width = options.width.clone().unwrap_or_else(|| WIDTHS[3].value.to_owned());
    let theme = options.theme.unwrap_or_default();
    let has_heading = options.heading != Some(false);
    let has_strip = options.strip == Some(true);
    let has_pause = !shown.run().report.history.pauses.is_empty();

    let picture = figure.picture(shown.run());
    let problem = match &picture {
        Ok(picture) => figure.width().ok().and_then(|width| width.warning(&picture.scene)),
        Err(error) => Some(error.to_string()),
    };
    let disabled = picture.is_err();
    let preview = picture.ok().map(|Picture { scene, playhead, .. }| {
        part(TimelineProps { playhead, ..TimelineProps::picture(scene, "picture") }, timeline)
    });

    let set_width = setter(&options, |options, width| options.width = Some(width));
    let set_theme = setter(&options, |options, theme| options.theme = Some(theme));
    let toggle_heading = setter(&options, |options, _: Event| {
        options.heading = Some(options.heading == Some(false));
    });
    let toggle_strip = setter(&options, |options, _: Event| {
        options.strip = Some(options.strip != Some(true));
    });
    let oninput = set_width.reform(input_text::<InputEvent>);

    let name = version.figure_name(&figure.options);
    let download = Download { figure, shown: shown.clone(), name };
    html! {
        <section class="figure-export">
            <h3>{ "Figure for a handout or slide" }</h3>
            <p class="row">
                <label class="menu"><span class="label">{ "Width" }</span>
                    <input data-testid="export-width" value={width.clone()} {oninput}
                        aria-invalid={disabled.to_string()} aria-describedby="width-problem" />
                </label>
                { for width_presets(&width, &set_width) }
            </p>
            <p id="width-problem" data-testid="export-width-problem" aria-live="polite">
                { problem }
            </p>
            <p class="row">
                { view_menu("export-view", *view, dispatch) }
                { keyword_menu("Theme", "export-theme", theme, theme_label, set_theme) }
                <label class="check">
                    <input type="checkbox" data-testid="export-heading" checked={has_heading}
                        onchange={toggle_heading} />
                    { "Heading" }
                </label>
                if has_pause {
                    <label class="check">
                        <input type="checkbox" data-testid="export-strip" checked={has_strip}
                            onchange={toggle_strip} />
                        { "Strip of outcomes" }
                    </label>
                }
            </p>
            <p class="row">
                <span>{ "Download:" }</span>
                <button type="button" class="button primary" data-picture="svg" {disabled}
                    onclick={save(&download, Format::Svg)}>
                    { "Image (SVG)" }
                </button>
                <button type="button" class="button" data-picture="png" {disabled}
                    onclick={save(&download, Format::Png)}>
                    { "Image (PNG)" }
                </button>
            </p>
            <p class="row">
                <span>{ "One captioned image per event, for slides:" }</span>
                <button type="button" class="button" data-story="svg" {disabled}
                    onclick={save_story(&download, Format::Svg)}>
                    { "Story (SVG)" }
                </button>
                <button type="button" class="button" data-story="png" {disabled}
                    onclick={save_story(&download, Format::Png)}>
                    { "Story (PNG)" }
                </button>
            </p>
            <p id="save-status" role="status" />
            <div class="preview picture">{ preview }</div>
        </section>
    }
}

/// Renders a button for each common width.
fn width_presets(current: &str, set_width: &Callback<String>) -> Vec<Html> {
    let buttons = WIDTHS.map(|Offer { value, label }| {
        let is_current = current == value;
        html! {
            <label class="check">
                <input type="radio" name="export-size" checked={is_current}
                    onchange={set_width.reform(move |_| value.to_owned())} />
                { label }
            </label>
        }
    });
    buttons.into()
}

fn theme_label(theme: PictureTheme) -> String {
    let label = match theme {
        PictureTheme::Auto => "the reader’s",
        PictureTheme::Print => "black and white, for print",
        PictureTheme::Light | PictureTheme::Dark => theme.keyword(),
    };
    label.to_owned()
}

/// Returns a callback that changes an option, and remembers the dialog's choices for the next figure.
fn setter<T: 'static>(
    state: &UseStateHandle<FigureOptions>,
    change: fn(&mut FigureOptions, T),
) -> Callback<T> {
    let state = state.clone();
    Callback::from(move |value| {
        let mut options = FigureOptions::clone(&state);
        change(&mut options, value);
        let FigureOptions { width, theme, heading, strip, .. } = options.clone();
        let choices = FigureOptions { width, theme, heading, strip, ..FigureOptions::default() };
        session::save_figure_preferences(&choices);
        state.set(options);
    })
}

/// A figure that a button can save.
#[derive(Clone)]
pub(super) struct Download {
    pub figure: FigureFile,
    pub shown: Shared<ShownScenario>,
    /// The name of the SVG file, from which the other names follow.
    pub name: String,
}

/// The file format of an image.
#[derive(Clone, Copy)]
pub(super) enum Format {
    Svg,
    Png,
}

/// Returns the handler that saves a figure. The result appears in the element `#save-status`.
pub(super) fn save(download: &Download, format: Format) -> Callback<MouseEvent> {
    let Download { figure, shown, name } = download.clone();
    let name = match format {
        Format::Svg => name,
        Format::Png => format!("{}.png", file_stem(&name)),
    };
    Callback::from(move |_| {
        let pictures = figure.picture(shown.run()).map(|picture| vec![picture]);
        save_with_script("leaselineSaveImage", pictures, name.clone(), format);
    })
}

/// Returns the handler that saves a figure's story as a zip file.
fn save_story(download: &Download, format: Format) -> Callback<MouseEvent> {
    let Download { figure, shown, name } = download.clone();
    Callback::from(move |_| {
        let stem = file_stem(&name).to_owned();
        let pictures = figure.story(shown.run()).map_err(FigureError::Width);
        save_with_script("leaselineSaveStory", pictures, stem, format);
    })
}

/// Renders `pictures`, and passes them to a function of `www/export.js`.
fn save_with_script(
    function: &'static str,
    pictures: Result<Vec<Picture>, FigureError>,
    name: String,
    format: Format,
) {
    let report = |message: &str| {
        if let Some(status) = web::find_by_id("save-status") {
            status.set_text_content(Some(message));
        }
    };
    let pictures = match pictures {
        Ok(pictures) => pictures,
        Err(error) => return report(&error.to_string()),
    };
    let Ok(function) = web::script_global(function).dyn_into::<Function>() else {
        return report(&format!(
            "Could not export the image. {}",
            crate::ui::widgets::RELOAD_ADVICE
        ));
    };
    let extension = match format {
        Format::Svg => "svg",
        Format::Png => "png",
    };

    report("Preparing…");
    let pending = Pending::start();
    spawn_local(async move {
        let files = Array::new();
        for picture in pictures {
            files.push(&picture.render().await.into());
        }
        let saved = function.call3(&JsValue::NULL, &files, &name.into(), &extension.into());
        web::ok_or_log("save the image", saved);
        drop(pending);
    });
}

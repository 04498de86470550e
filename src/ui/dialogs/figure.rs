//! The figure in the Share dialog: its options, its preview and its downloads.
//!
//! The *story* is a series of slides, with one captioned image per event. This module renders the
//! SVG files; `www/export.js` converts, packs and saves them.

use crate::app::share::figure::file_stem;
use crate::app::share::options::{FigureChoices, ImageFormat, ShareTab};
use crate::app::share::snippet::{Method, markdown_image};
use crate::ui::dialogs::copy::CopyField;
use crate::ui::dialogs::share::Share;
use crate::ui::pending::Pending;
use crate::ui::widgets::{RELOAD_ADVICE, input_text, keyword_menu, view_menu};
use crate::web;
use js_sys::{Array, Function};
use leaseline_draw::figure::{EXTENSION, FigureError, FigureFile};
use leaseline_draw::part::part;
use leaseline_draw::pictures::Picture;
use leaseline_draw::render::{TimelineProps, timeline};
use leaseline_engine::scenario::PictureTheme;
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

/// Common widths and their uses.
const WIDTHS: [Offer; 4] = [
    Offer { value: FigureChoices::NOTES_WIDTH, label: "Web page" },
    Offer { value: "12cm", label: "LaTeX" },
    Offer { value: "16cm", label: "Word" },
    Offer { value: "slide", label: "Slide (16:9)" },
];

/// A width that the dialog offers.
struct Offer {
    value: &'static str,
    label: &'static str,
}

/// Renders the figure, below its options on the tabs where they matter.
pub(super) fn preview(share: &Share) -> Html {
    let figure = match share.app.shared_figure() {
        Ok(figure) => figure,
        Err(errors) => return html! { <p class="warnings">{ errors.to_string() }</p> },
    };
    let picture = figure.picture(share.app.figure_run(&figure).run());
    let problem = match &picture {
        Ok(picture) => figure.width().ok().and_then(|width| width.warning(&picture.scene)),
        Err(error) => Some(error.to_string()),
    };
    let drawing = picture.ok().map(|Picture { scene, playhead, .. }| {
        part(TimelineProps { playhead, ..TimelineProps::picture(scene, "picture") }, timeline)
    });
    let has_options = matches!(share.options.tab, ShareTab::Notes | ShareTab::Slides);
    let theme = has_options.then(|| share.options.figure.theme.keyword());
    html! {
        <div class="figure-options">
            if has_options {
                { options(share) }
                <p id="width-problem" data-testid="figure-problem" aria-live="polite">{ problem }</p>
            }
            <div class="preview picture" data-theme={theme} data-testid="share-preview">
                { drawing }
            </div>
        </div>
    }
}

fn options(share: &Share) -> Html {
    let FigureChoices { width, theme, heading, strip, edit } = &share.options.figure;
    let is_live = share.options.tab == ShareTab::Notes;
    // A frame is as wide as the notes.
    let has_width = !is_live || share.options.method == Method::Script;
    let has_pause = !share.app.shown().run().report.history.pauses.is_empty();

    let set_width = share.setter(|options, width| options.figure.width = width);
    let set_theme = share.setter(|options, theme| options.figure.theme = theme);
    let offers = WIDTHS.map(|Offer { value, label }| {
        html! {
            <label class="check">
                <input type="radio" name="figure-size" checked={width == value}
                    onchange={set_width.reform(move |_| value.to_owned())} />
                { label }
            </label>
        }
    });
    html! {
        <>
            if has_width {
                <div class="fields">
                    <label class="menu"><span class="label">{ "Width" }</span>
                        <input data-testid="figure-width" value={width.clone()}
                            oninput={set_width.reform(input_text::<InputEvent>)}
                            aria-describedby="width-problem" />
                    </label>
                    { for offers }
                </div>
            }
            <div class="fields">
                { view_menu("figure-view", share.app.settings.view, share.dispatch) }
                { keyword_menu("Theme", "figure-theme", *theme, theme_label, set_theme) }
            </div>
            <div class="fields">
                { share.checkbox("Heading", "figure-heading", *heading,
                    |options, is_on| options.figure.heading = is_on) }
                if has_pause {
                    { share.checkbox("Strip of outcomes", "figure-strip", *strip,
                        |options, is_on| options.figure.strip = is_on) }
                }
                if is_live {
                    { share.checkbox("Allow editing", "figure-edit", *edit,
                        |options, is_on| options.figure.edit = is_on) }
                }
            </div>
        </>
    }
}

fn theme_label(theme: PictureTheme) -> String {
    let label = match theme {
        PictureTheme::Auto => "the reader’s",
        PictureTheme::Print => "black and white",
        PictureTheme::Light | PictureTheme::Dark => theme.keyword(),
    };
    label.to_owned()
}

/// Renders the steps that put the figure's file into notes.
pub(super) fn notes_steps(share: &Share) -> Html {
    // The preview shows the errors.
    let Ok(figure) = share.app.shared_figure() else { return Html::default() };
    // Under any other extension, the figure would stay a picture.
    let name = file_stem(&share.app.figure_name(&figure)).to_owned() + EXTENSION;
    let markdown = markdown_image(figure.title(), &name);
    let download = Download { figure, name, format: ImageFormat::Svg, is_story: false };
    html! {
        <>
            <li>
                { "Save the figure beside your notes. To change it later, open that file here." }
                { download.button(share, "Download the figure") }
            </li>
            <li>
                { "Show it like any image." }
                <CopyField label="Markdown" testid="share-markdown" text={markdown} />
            </li>
        </>
    }
}

/// Renders the tab "Slides and print".
pub(super) fn image_form(share: &Share) -> Html {
    let Ok(figure) = share.app.shared_figure() else { return Html::default() };
    let format = share.options.format;
    let is_story = share.options.is_story;
    let name = share.app.figure_name(&figure);
    let set_format = share.setter(|options, format| options.format = format);
    let format_label = |format: ImageFormat| format.keyword().to_uppercase();
    let label = if is_story { "Download the images" } else { "Download the image" };
    html! {
        <>
            <p>{ "The figure is laid out for the width that you choose, so that its labels stay \
                  readable." }</p>
            <div class="fields">
                { keyword_menu("Format", "image-format", format, format_label, set_format) }
                { share.checkbox("One image per event", "image-story", is_story,
                    |options, is_on| options.is_story = is_on) }
            </div>
            { Download { figure, name, format, is_story }.button(share, label) }
        </>
    }
}

/// A figure that a button can save.
struct Download {
    figure: FigureFile,
    /// The name of the SVG file, from which the other names follow.
    name: String,
    format: ImageFormat,
    is_story: bool,
}

impl Download {
    fn button(self, share: &Share, label: &'static str) -> Html {
        let Self { figure, name, format, is_story } = self;
        let disabled = figure.width().is_err();
        let shown = share.app.figure_run(&figure);
        let onclick = move |_| {
            let stem = file_stem(&name).to_owned();
            if is_story {
                let pictures = figure.story(shown.run()).map_err(FigureError::Width);
                return save_with_script("leaselineSaveStory", pictures, stem, format);
            }
            let name = if format == ImageFormat::Svg { name.clone() } else { stem + ".png" };
            let pictures = figure.picture(shown.run()).map(|picture| vec![picture]);
            save_with_script("leaselineSaveImage", pictures, name, format);
        };
        share.download_row(html! {
            <button type="button" class="button primary" data-testid="share-download" {disabled}
                {onclick}>{ label }</button>
        })
    }
}

/// Renders `pictures`, and passes them to a function of `www/export.js`.
fn save_with_script(
    function: &'static str,
    pictures: Result<Vec<Picture>, FigureError>,
    name: String,
    format: ImageFormat,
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
        return report(&format!("Could not save the image. {RELOAD_ADVICE}"));
    };
    let extension = format.keyword();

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

//! The card that exports the scenario and pictures of it.
//!
//! The card draws the picture; `www/export.js` adds the style for the chosen colors and saves it.
//! These styles are files made by the build, so that the program need not contain them.

use crate::app::{App, Command, Run, Version};
use crate::ui::control::sheet;
use crate::ui::panel::{Picture, icon};
use leaseline::explore::Answer;
use leaseline_draw::part::part;
use leaseline_draw::render::{TimelineProps, timeline};
use leaseline_draw::view::{Layout, Scene};
use std::rc::Rc;
use yew::prelude::*;

/// Where the source is, if whoever publishes the page has put that into `Cargo.toml`.
const REPOSITORY: &str = env!("CARGO_PKG_REPOSITORY");

/// The default width of the command line's pictures.
const WIDTH: u32 = 1034;

/// A file of a scenario as an address.
pub(crate) fn download(text: &str) -> String {
    format!("data:application/json,{}", js_sys::encode_uri_component(text))
}

/// Pictures of the run on display, and the scenario's file: its name and its address as a
/// download.
pub(crate) fn export_card(
    app: &App,
    answer: Option<Answer>,
    file: &(AttrValue, AttrValue),
    act: &Callback<Command>,
) -> Html {
    let run = app.shown().run();
    let name = file.0.strip_suffix(".json").unwrap_or(&file.0).to_owned();
    let check = app.document.version().as_check(answer == Some(Answer::Protected));
    let holds = match answer {
        Some(Answer::Protected) => {
            "The check also tries every single pause, delay, loss and crash again: the design must stay \
             protected."
        }
        None => {
            "Other schedules are still being tried. Wait for the answer beside the timeline, so that the \
             check can hold the design to it. Now it only notices when this one run comes to something else."
        }
        _ => {
            "This design is not known to be protected. The check only notices when this one run comes to \
             something else."
        }
    };
    let address = if REPOSITORY.is_empty() { "ADDRESS" } else { REPOSITORY };
    let children = html! {
        <div data-export={name.clone()} data-title={title(app.document.version())} data-desc={run.report.description()}>
            <p class="row">
                <a class="button" data-testid="export-json" download={&file.0} href={&file.1}>{ "Scenario (JSON)" }</a>
                { for check.map(|text| download(&text)).map(|href| html! {
                    <a class="button" data-testid="export-check" download={format!("{name}-check.json")} {href}
                        title="The scenario, and in its “expect” what it comes to now. “leaseline check” fails when that changes.">
                        { "As a check (JSON)" }
                    </a>
                }) }
                <button type="button" class="button" data-picture="svg">{ "Picture (SVG)" }</button>
                <button type="button" class="button" data-picture="png">{ "Picture (PNG)" }</button>
            </p>
            <p class="about-check" data-testid="about-check">{ holds }{ " Keep the file beside your code and let CI run " }
                <code>{ format!("leaseline check {name}-check.json") }</code>
                { ". It watches the design, not your code. The program comes with Leaseline’s source: " }
                <code>{ format!("cargo install --locked --git {address} leaseline-cli") }</code>
                if REPOSITORY.is_empty() {
                    { ". ADDRESS is that of the repository with this page’s source: who gave you the page knows it" }
                }
                { "." }</p>
            <p><label class="menu"><span class="label">{ "Colors of the picture" }</span>
                <span class="select"><select data-testid="export-theme">
                    // Yew inserts options from last to first, and the browser selects the first inserted.
                    <option value="light" selected=true>{ "light" }</option>
                    <option value="dark">{ "dark" }</option>
                    <option value="print">{ "black and white, for print" }</option>
                </select>{ icon(Picture::DOWN) }</span>
            </label></p>
            <p role="status" />
            <div class="preview picture">{ part(picture(run), timeline) }</div>
        </div>
    };
    sheet("Export", "sheet", act, app.panels.layout.arrange(|panels| panels.card = None), children)
}

/// The whole run, without handles.
fn picture(run: &Run) -> TimelineProps {
    let scene = Scene::new(run, &Layout::full(WIDTH));
    TimelineProps::picture(Rc::new(scene), "picture")
}

/// The picture's title.
fn title(version: &Version) -> String {
    let title = match version.scenario.title.as_str() {
        "" => "Leaseline",
        title => title,
    };
    match version.variant.as_ref().filter(|_| !version.edited) {
        Some(variant) => format!("{title} ({variant})"),
        None => title.to_owned(),
    }
}

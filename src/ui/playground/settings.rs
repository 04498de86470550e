//! "All settings": the setup form and the text editor, in a sheet beside the timeline.

use super::AppProps;
use crate::app::{App, Command, Path};
use crate::ui::dialogs::{TextEditorProps, text_editor};
use crate::ui::setup::{SetupProps, setup};
use crate::ui::widgets::close_button;
use crate::web;
use leaseline_draw::part::part;
use yew::prelude::*;

/// Returns whether the sheet is open, with either the text editor or the form.
pub(super) fn is_open(app: &App) -> bool {
    app.panels.text.is_some() || (app.settings.edit && app.panels.layout.settings.is_some())
}

/// The sheet. It focuses the section that it is opened at.
#[component]
pub(super) fn AllSettings(AppProps { app, dispatch }: &AppProps) -> Html {
    let opened = app.panels.layout.settings.clone();
    use_effect_with(opened.clone(), |opened| {
        // The form names each section after its path, in its test id.
        let section = opened
            .as_ref()
            .and_then(|path| web::find(&format!("[data-testid='fold-{path}'] > summary")));
        if let Some(target) = section.or_else(|| web::find(".setup-form summary")) {
            web::focus(&target);
        }
    });

    let is_text = app.panels.text.is_some();
    // Leaves the text editor, and shows the form at a path or closes the sheet.
    let show_form = {
        let panels = app.panels.layout.clone();
        let dispatch = dispatch.clone();
        Callback::from(move |path: Option<Path>| {
            if is_text {
                dispatch.emit(Command::CloseText);
            }
            dispatch.emit(panels.update(|panels| panels.settings = path));
        })
    };
    let close = show_form.clone();
    let onkeydown = Callback::from(move |event: KeyboardEvent| {
        if event.key() == "Escape" {
            close.emit(None);
        }
    });
    let onform = show_form.reform(|_| Some(Path::default()));
    let ontext = (!is_text).then(|| dispatch.reform(|_| Command::OpenText));
    let onclose = show_form.reform(|_| None);

    let content = match &app.panels.text {
        Some(source) => {
            let props = TextEditorProps { source: source.clone(), dispatch: dispatch.clone() };
            part(props, text_editor)
        }
        None => part(setup_props(app, opened.unwrap_or_default(), dispatch), setup),
    };
    html! {
        <aside class="all-settings" aria-labelledby="settings-title" data-testid="all-settings"
            {onkeydown}>
            <div class="card-head">
                <h2 id="settings-title" class="grow">{ "All settings" }</h2>
                <div class="segments" role="group" aria-label="Edit as">
                    <button type="button" class="button" data-testid="as-form"
                        aria-pressed={(!is_text).to_string()} onclick={onform}>
                        { "Form" }
                    </button>
                    <button type="button" class="button" data-testid="as-text"
                        aria-pressed={is_text.to_string()} onclick={ontext}>
                        { "Text" }
                    </button>
                </div>
                { close_button("close-settings", onclose) }
            </div>
            { content }
        </aside>
    }
}

fn setup_props(app: &App, opened: Path, dispatch: &Callback<Command>) -> SetupProps {
    let version = app.document.version();
    SetupProps {
        scenario: version.scenario.clone(),
        lesson: version.lesson_value(),
        opened,
        rejection: app.panels.field_error.clone(),
        dispatch: dispatch.clone(),
    }
}

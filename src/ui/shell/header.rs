//! The page header: the four places, undo and redo, Share, and the menu with everything else.

use crate::app::command::Command;
use crate::app::panels::Card;
use crate::app::place::Place;
use crate::app::state::App;
use crate::ui::context::ScenarioFile;
use crate::ui::navigation::places;
use crate::ui::playground::title_row;
use crate::ui::widgets::{Icon, click, icon, icon_button, view_controls};
use crate::web;
use leaseline_draw::Shared;
use wasm_bindgen::JsCast as _;
use web_sys::HtmlElement;
use yew::prelude::*;

/// Properties of [`header`].
#[derive(PartialEq)]
pub(crate) struct HeaderProps {
    pub app: Shared<App>,
    /// Whether to use the phone layout, which moves more controls into the menu.
    pub phone: bool,
    /// Buttons that belong to the current place.
    pub actions: Html,
    pub file: ScenarioFile,
    pub dispatch: Callback<Command>,
}

/// Renders the header.
pub(crate) fn header(props: &HeaderProps) -> Html {
    let HeaderProps { app, phone, actions, dispatch, .. } = props;
    let has_document = app.place() != Place::Examples;
    let can_edit = has_document && app.settings.edit;
    let undo = app.document.can_undo().then(|| click(dispatch, Command::Undo));
    let redo = app.document.can_redo().then(|| click(dispatch, Command::Redo));
    html! {
        <header class="top">
            { places(app.place(), dispatch) }
            if app.place() == Place::Playground { { title_row(app, *phone, dispatch) } }
            if can_edit { { icon_button("undo", "Undo", "Undo (Ctrl+Z)", Icon::UNDO, undo) } }
            if can_edit && !phone {
                { icon_button("redo", "Redo", "Redo (Ctrl+Shift+Z)", Icon::REDO, redo) }
            }
            { actions.clone() }
            if has_document && !phone {
                <button type="button" class="button" data-testid="share"
                    onclick={click(dispatch, app.share_command())}>{ "Share" }</button>
            }
            <button type="button" class="plain" popovertarget="more-menu" data-testid="more"
                aria-label="More" title="More">
                { icon(Icon::MORE) }
            </button>
            <div id="more-menu" popover="auto" class="card drop-menu more-menu">
                if app.settings.edit { <div>{ document_items(props) }</div> }
                if has_document { <div>{ sharing_items(props) }</div> }
                if app.place() == Place::Playground { <div>{ timeline_items(props) }</div> }
                <div>{ page_items(props) }</div>
            </div>
        </header>
    }
}

fn open_dialog(app: &App, card: Card) -> Command {
    app.panels.layout.update(|panels| panels.card = Some(card))
}

impl HeaderProps {
    /// Renders an item of the menu, which closes the menu when it is chosen.
    fn item(&self, testid: &'static str, label: &str, symbol: Icon, command: Command) -> Html {
        html! {
            <button type="button" class="plain" popovertarget="more-menu" data-testid={testid}
                onclick={click(&self.dispatch, command)}>{ icon(symbol) }{ label }</button>
        }
    }
}

fn document_items(props: &HeaderProps) -> Html {
    let HeaderProps { app, phone, .. } = props;
    let new_exercise = open_dialog(app, Card::NewExercise);
    html! {
        <>
            { props.item("new", "New scenario", Icon::PLUS, Command::New) }
            { props.item("new-exercise", "New exercise", Icon::PLUS, new_exercise) }
            { props.item("open", "Open…", Icon::OPEN, open_dialog(app, Card::Open)) }
            if app.place() == Place::Playground {
                { props.item("open-text", "Edit as text", Icon::TEXT, Command::OpenText) }
            }
            if *phone && app.document.can_redo() {
                { props.item("redo", "Redo", Icon::REDO, Command::Redo) }
            }
            if *phone && app.document.is_edited() {
                { props.item("reset", "Discard all edits", Icon::RESET, Command::Reset) }
            }
        </>
    }
}

fn sharing_items(props: &HeaderProps) -> Html {
    let app = &props.app;
    let ScenarioFile { name, url } = &props.file;
    let saved_app = app.clone();
    let dispatch = props.dispatch.clone();
    let onclick = move |_| {
        if let Some(caveat) = saved_app.file_caveat() {
            dispatch.emit(Command::ShowNotice(caveat));
        }
        // Unlike a button, a link cannot close the menu by itself.
        if let Some(menu) = web::find_by_id("more-menu") {
            web::ok_or_log("close the menu", menu.unchecked_into::<HtmlElement>().hide_popover());
        }
    };
    let present = app.panels.layout.update(|panels| panels.presenting = true);
    html! {
        <>
            if props.phone { { props.item("share", "Share", Icon::SHARE, app.share_command()) } }
            <a class="plain" data-testid="save-json" download={name} href={url} {onclick}>
                { icon(Icon::EXPORT) }{ "Save as JSON" }
            </a>
            { props.item("present", "Present", Icon::PRESENT, present) }
        </>
    }
}

fn timeline_items(props: &HeaderProps) -> Html {
    let HeaderProps { app, dispatch, .. } = props;
    let help = app.panels.layout.update(|panels| panels.help = true);
    html! {
        <>
            { view_controls(app, dispatch) }
            { props.item("key", "Legend", Icon::HELP, open_dialog(app, Card::Legend)) }
            { props.item("keys", "Keyboard shortcuts", Icon::HELP, help) }
        </>
    }
}

fn page_items(props: &HeaderProps) -> Html {
    let theme = props.app.settings.theme;
    props.item(
        "colors",
        &format!("Theme: {}", theme.keyword()),
        Icon::THEME,
        Command::SetTheme(theme.next()),
    )
}

//! The layouts around a place, an embedded timeline and a presentation.
//!
//! A *place* is one of the pages that the header links to. A `Card` names the open dialog.

use crate::app::command::Command;
use crate::app::lesson::OpenLesson;
use crate::app::panels::Card;
use crate::app::place::Place;
use crate::app::route::{NO_PLAYGROUND_QUERY, Ui};
use crate::app::state::App;
use crate::ui::context::PageContext;
use crate::ui::dialogs::{OpenDialog, ci_dialog, help, share_dialog};
use crate::ui::explanation::verdict;
use crate::ui::playground::{
    cure_control, cut_off_notice, editor, has_own_error, warnings, with_code_panel,
};
use crate::ui::report::{actions, markdown_dialog};
use crate::ui::shell::files::open_selected_file;
use crate::ui::shell::header::{HeaderProps, header};
use crate::ui::teacher::{exercise_dialog, grade_dialog};
use crate::ui::timeline::DRAWING_ID;
use crate::ui::widgets::{
    Icon, caption, click, close_dialog, dialog, icon_button, logo, messages_switch, notice_bar,
    play_button, playback_controls,
};
use leaseline_draw::part::part;
use leaseline_draw::render::{legend, summary};
use yew::prelude::*;

/// Renders the content of a place below the header.
pub(super) fn full_page(app: &App, context: &PageContext, content: Html) -> Html {
    // In a narrow window, the report shows its buttons at its own end instead.
    let has_actions = app.place() == Place::Check && !context.is_narrow;
    let header_props = HeaderProps {
        app: context.settled.clone(),
        phone: context.phone,
        actions: if has_actions { actions(context) } else { Html::default() },
        file: context.scenario_file.clone(),
        dispatch: context.dispatch.clone(),
    };
    html! {
        <div class="app place" data-place={app.place().keyword()}>
            { part(header_props, header) }
            { content }
            { notice(app, context) }
            { dialogs(app, context) }
        </div>
    }
}

/// Renders the latest notice, unless it is an error that is explained where it arose.
fn notice(app: &App, context: &PageContext) -> Html {
    let Some(notice) = app.panels.notice.as_ref().filter(|_| !has_own_error(app)) else {
        return Html::default();
    };
    notice_bar(notice, context.dispatch.reform(|_| Command::DismissNotice))
}

/// Renders the verdict, with a notice if the run ended too early.
fn verdict_row(app: &App, context: &PageContext) -> Html {
    html! {
        <div class="verdict-row">
            { caption(app) }
            if app.now().is_none() {
                { part(app.shown().run().clone(), verdict) }
                { cut_off_notice(&context.settled, &context.dispatch) }
            }
        </div>
    }
}

fn workbench(app: &App, context: &PageContext) -> Html {
    with_code_panel(app, context, editor(app, context))
}

/// Renders the embedded layout: timeline, verdict, the cure's switch and play button.
///
/// A screen reader treats a frame as a part of its host, which has the main landmark and the title.
pub(super) fn embedded_page(app: &App, context: &PageContext) -> Html {
    let class = classes!("app", "frame", app.picture.map(|_| "is-figure"));
    if app.settings.ui == Ui::Bare {
        return html! {
            <section class={classes!(class, "bare")}>
                { workbench(app, context) }{ notice(app, context) }
            </section>
        };
    }

    let has_messages_switch = app.controls.as_ref().is_none_or(|controls| controls.view);
    let has_cure_switch = app.controls.as_ref().is_none_or(|controls| controls.fencing);
    let reset_label = "Reset the figure";
    let onreset = click(&context.dispatch, Command::Reset);
    html! {
        <section {class}>
            <header>
                <p class="frame-title">{ &app.scenario().title }</p>
                // The text around a figure describes its original state.
                if app.document.is_edited() {
                    { icon_button("reset", reset_label, reset_label, Icon::RESET, onreset) }
                }
                if has_messages_switch { { messages_switch(app.settings.view, &context.dispatch) } }
                if has_cure_switch { { cure_control(app, &context.dispatch) } }
            </header>
            { notice(app, context) }
            { workbench(app, context) }
            { warnings(app) }
            <footer>
                { verdict_row(app, context) }
                { play_button(app.viewport.playback.playing, &context.dispatch) }
                <a class="open" href={full_page_url(app, context)} target="_blank"
                    data-testid="open" aria-label="Open in Leaseline" title="Open in Leaseline">
                    { logo() }<span>{ "Open in Leaseline" }</span>
                </a>
            </footer>
        </section>
    }
}

/// Renders the presentation layout, with an enlarged timeline.
pub(super) fn presentation(app: &App, context: &PageContext) -> Html {
    let leave = app.panels.layout.update(|panels| panels.presenting = false);
    let shows_cost = true;
    html! {
        <main class="app presenting" data-testid="presentation">
            <h1 class="hidden">{ &app.scenario().title }</h1>
            { notice(app, context) }
            { verdict_row(app, context) }
            { workbench(app, context) }
            <footer>
                { playback_controls(app.viewport.playback.playing, &context.dispatch) }
                { summary(app.shown().run(), app.now(), shows_cost) }
                { messages_switch(app.settings.view, &context.dispatch) }
                { cure_control(app, &context.dispatch) }
                <button type="button" class="button" data-testid="leave"
                    onclick={click(&context.dispatch, leave)}>{ "Exit" }</button>
            </footer>
            { warnings(app) }
            { dialogs(app, context) }
        </main>
    }
}

/// Returns the URL that opens the current lesson or edited scenario in the full app.
pub(super) fn full_page_url(app: &App, context: &PageContext) -> String {
    let base_url = context.base_url.to_string();
    // The playground would give away the answer to a teacher's exercise.
    let is_exercise = app.lesson().is_some_and(OpenLesson::is_exercise);
    let target = if app.document.is_edited() && !is_exercise {
        app.document.version().link_target()
    } else {
        app.link_target()
    };
    let mut query = app.settings.shared_query();
    if is_exercise {
        query.push(NO_PLAYGROUND_QUERY.to_owned());
    }

    match target {
        Ok(target) => target.url(&base_url, &query),
        // The scenario does not fit into a link, so open the start page.
        Err(_) => base_url,
    }
}

/// Renders the open dialogs, if any.
pub(super) fn dialogs(app: &App, context: &PageContext) -> Html {
    let panels = &app.panels.layout;
    let dispatch = &context.dispatch;
    let answer = context.explorer.design.as_ref().map(|design| design.conclusion.rating);
    let file_dispatch = dispatch.clone();
    let onpick = Callback::from(move |event| open_selected_file(&event, &file_dispatch));
    let open_dialog = match panels.card {
        Some(Card::Share) => share_dialog(app, &context.base_url, dispatch),
        Some(Card::Open) => html! { <OpenDialog {onpick} close={close_dialog(app)} {dispatch} /> },
        Some(Card::CiCheck) => ci_dialog(app, answer, dispatch),
        Some(Card::Markdown) => markdown_dialog(app, context),
        Some(Card::NewExercise) => exercise_dialog(app, dispatch),
        Some(Card::Grade) => grade_dialog(app, onpick, dispatch),
        Some(Card::Legend) => {
            // The legend reuses the hatch patterns that the timeline defines.
            let marks = legend(&app.shown().plan().run_info, DRAWING_ID);
            dialog("Legend", "legend", dispatch, close_dialog(app), marks)
        }
        None => Html::default(),
    };
    html! { <>if panels.help { { help(panels, dispatch) } }{ open_dialog }</> }
}

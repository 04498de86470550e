//! The playground: one run, edited on its timeline.
//!
//! Only the headline, the drawing and the table of writes follow a drag. Everything else renders
//! from `settled`, the state before the drag, and catches up when it ends.

mod attack;
mod code;
mod column;
mod editable;
mod events;
mod fields;
mod inspector;
mod intro;
mod popover;
mod source;
mod toolbar;
mod tools;
mod writes;

use crate::app::code::warning_text;
use crate::app::command::Command;
use crate::app::edit::Edit;
use crate::app::state::App;
use crate::ui::context::PageContext;
use crate::ui::report::worst_case_bar;
use crate::ui::teacher::exercise_bar;
use crate::ui::timeline::Stage;
use crate::ui::widgets::{click, unsaved_warning};
use leaseline_draw::Shared;
use leaseline_draw::part::part;
use leaseline_engine::WarningKind;
use leaseline_engine::scenario::Cure;
use popover::Popover;
use yew::prelude::*;

pub(super) use code::{use_code_focus, with_code_panel};
pub(super) use intro::title_row;
pub(super) use toolbar::cure_control;

/// Properties of a part of the playground that rerenders whenever `app` is another state.
#[derive(Clone, PartialEq, Properties)]
struct AppProps {
    app: Shared<App>,
    dispatch: Callback<Command>,
}

/// Renders the playground.
pub(super) fn playground(app: &Shared<App>, context: &PageContext) -> Html {
    let PageContext { settled, dispatch, .. } = context;
    // Dragging the end of a lease changes the TTL in the toolbar.
    let is_same_lock = app.scenario().service == settled.scenario().service;
    let toolbar_app = if is_same_lock { settled } else { app };
    let toolbar = AppProps { app: toolbar_app.clone(), dispatch: dispatch.clone() };
    html! {
        <main class={classes!("playground", app.panels.text.is_some().then_some("has-source"))}>
            { exercise_bar(settled, dispatch) }
            { worst_case_bar(settled, dispatch) }
            { intro::intro(app, context) }
            <section class="card timeline-card" id="timeline" aria-label="This run">
                <div class="toolbar">{ part(toolbar, toolbar::toolbar) }</div>
                <div class="run">{ editor(app, context) }{ notices(settled, dispatch) }</div>
                { column::column(app, context) }
            </section>
            if let Some(text) = &app.panels.text {
                { source::source_sheet(text, app.text_status(), dispatch) }
            }
        </main>
    }
}

/// Renders what the user should know about the run and its settings.
fn notices(app: &App, dispatch: &Callback<Command>) -> Html {
    html! {
        <div class="below">
            { cut_off_notice(app, dispatch) }
            { unsaved_warning(app) }
            { code::client::clock_offer(app, dispatch).unwrap_or_else(|| warnings(app)) }
        </div>
    }
}

/// Renders the timeline and the popover of the selected item.
pub(super) fn editor(app: &App, context: &PageContext) -> Html {
    let PageContext { settled, dispatch, .. } = context;
    let viewport = &app.viewport;

    let help = app.panels.layout.update(|panels| panels.help = true);
    html! {
        <div class="editor">
            <Stage
                shown={app.shown().clone()}
                playhead={viewport.visible_playhead()}
                now={app.now()}
                stopped_event={app.stopped_event()}
                selection={app.selection()}
                tab={app.code_tab()}
                spots={app.pointed_spots().unwrap_or_default()}
                pointed_row={viewport.pointed_row}
                tool={viewport.tool}
                strip={context.explorer.strip.clone()}
                highlighted={viewport.highlighted}
                window={viewport.window()}
                collapses_gaps={app.collapses_gaps()}
                folding={viewport.folding}
                playing={viewport.playback.playing}
                previewing={app.document.is_previewing()}
                can_edit={app.settings.edit}
                figure={app.controls.clone()}
                is_edited={app.document.is_edited()}
                shortcuts={app.panels.layout.shortcuts}
                magnified={app.panels.layout.presenting}
                embedded={app.settings.is_embedded()}
                shows_tokens={app.shows_tokens()}
                picture={app.picture}
                view={app.settings.view}
                {dispatch}
                onhelp={dispatch.reform(move |()| help.clone())}
            />
            if !column::is_beside_drawing(app, context) {
                <Popover app={settled.clone()} is_hidden={app.document.is_dragging()}
                    is_sheet={context.phone} {dispatch} />
            }
        </div>
    }
}

/// Returns whether the latest notice is an error that is explained next to its field.
pub(super) fn has_own_error(app: &App) -> bool {
    app.selection().is_some() || toolbar::ttl_error(app).or(fields::name_error(app)).is_some()
}

/// Renders the scenario's warnings. They go below the timeline, which must not move.
pub(super) fn warnings(app: &App) -> Html {
    let mut warnings = Vec::from_iter(&app.shown().run().warnings);
    // The settings of lease reads are only waiting for the switch to go off again.
    if app.document.is_edited() && app.scenario().active_cure() == Some(Cure::ReadIndex) {
        warnings
            .retain(|it| it.kind != WarningKind::IgnoredSetting || !it.path.starts_with("group."));
    }
    html! {
        if !warnings.is_empty() {
            // A file's author needs these notes, and their paths. After an edit, they can wait.
            <details class="warnings" data-testid="warnings" open={!app.document.is_edited()}>
                <summary>{ format!("Notes on the settings ({})", warnings.len()) }</summary>
                for warning in warnings {
                    <p title={warning.to_string()}>{ warning_text(app.scenario(), warning) }</p>
                }
            </details>
        }
    }
}

/// Renders a notice about unfinished writes, with a button that extends the run.
pub(super) fn cut_off_notice(app: &App, dispatch: &Callback<Command>) -> Html {
    let Some(cut_off) = app.shown().cut_off() else { return Html::default() };
    html! {
        <p class="cut-off" data-testid="cut-off">
            <span>{ &cut_off.sentence }</span>
            <button type="button" class="button" data-testid="run-on"
                onclick={click(dispatch, Command::Edit(Edit::set_until(cut_off.until)))}>
                { "Run to the end" }
            </button>
        </p>
    }
}

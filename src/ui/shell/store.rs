//! Holds the application state and dispatches commands to it.

use crate::app::command::Command;
use crate::app::state::{App, Navigation};
use crate::ui::pending::Pending;
use crate::web::session;
use leaseline_draw::Shared;
use yew::prelude::*;

/// The application state, as one render sees it.
pub(super) struct Store {
    pub app: Shared<App>,
    pub dispatch: Callback<Command>,
    /// Keeps the page from counting as idle. Drop it once this state has been rendered.
    pub render_guard: Option<Pending>,
}

/// Returns the current state and the callback that changes it.
#[hook]
pub(super) fn use_store() -> Store {
    // The state lives in a cell rather than in `use_state`, so that a command sees the result of
    // the one before it even if no render came in between.
    let current = use_mut_ref(session::open);
    let pending_render = use_mut_ref(|| None::<Pending>);
    let renderer = use_force_update();

    let app = current.borrow().clone();
    let render_guard = pending_render.take();
    let dispatch = use_callback((), move |command: Command, ()| {
        let previous = current.borrow().clone();
        current.replace(execute(&previous, command));
        pending_render.replace(Some(Pending::start()));
        renderer.force_update();
    });
    Store { app, dispatch, render_guard }
}

/// Applies a command and saves the result right away, because rendering can be delayed or panic.
fn execute(previous: &App, command: Command) -> Shared<App> {
    // After Back or Forward, the browser is already on the right history entry, so do not push one.
    let is_back_or_forward = matches!(command, Command::OpenDraft(_));

    let mut app = previous.clone();
    app.apply(command.clone());
    let choices = &app.panels.layout.share.figure;
    if matches!(command, Command::SetPanels(_)) && *choices != previous.panels.layout.share.figure {
        session::save_figure_choices(choices);
    }
    if app.course != previous.course {
        session::save_progress(&app);
    }

    session::save_work(previous, &command, &mut app);
    let app = Shared::new(app);
    let navigation = if is_back_or_forward {
        Some(Navigation::Replace)
    } else {
        Navigation::between(previous, &app)
    };
    if let Some(navigation) = navigation {
        session::save(&app, navigation);
    }
    app
}

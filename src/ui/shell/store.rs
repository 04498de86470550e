//! Holds the application state and dispatches commands to it.

use crate::app::{App, Command, Navigation};
use crate::ui::pending::Pending;
use crate::web::session;
use leaseline_draw::Shared;
use yew::prelude::*;

/// Returns the current state, the callback that dispatches commands, and a guard to drop once this
/// state has been rendered.
#[hook]
pub(super) fn use_store() -> (Shared<App>, Callback<Command>, Option<Pending>) {
    let state = use_mut_ref(|| (session::open(), None));
    let render = use_force_update();
    let (app, pending) = {
        let (app, pending) = &mut *state.borrow_mut();
        (app.clone(), pending.take())
    };
    let dispatch = use_callback((), move |command: Command, ()| {
        let previous = state.borrow().0.clone();
        state.replace((execute(&previous, command), Some(Pending::start())));
        render.force_update();
    });
    (app, dispatch, pending)
}

/// Applies a command and saves the result right away, because rendering can be delayed or panic.
fn execute(previous: &App, command: Command) -> Shared<App> {
    // After Back or Forward, the browser is already on the right history entry, so do not push one.
    let traversal = matches!(command, Command::OpenDraft(_)).then_some(Navigation::Replace);
    let mut app = previous.clone();
    app.apply(command);
    if app.course != previous.course {
        session::save_progress(&app);
    }
    let app = Shared::new(app);
    if let Some(navigation) = traversal.or_else(|| Navigation::between(previous, &app)) {
        session::save(&app, navigation);
    }
    app
}

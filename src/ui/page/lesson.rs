//! The layouts for lessons.

use crate::app::{App, OpenLesson, Ui};
use crate::ui::lesson::{LessonDrawing, lesson_frame, lesson_page};
use crate::ui::page::shell::{PageContext, dialogs, full_page_url};
use crate::ui::page::stage::Stage;
use std::rc::Rc;
use yew::prelude::*;

/// Renders the open lesson, either as a full page or embedded.
pub(super) fn lesson(app: &App, lesson: &OpenLesson, context: &PageContext) -> Html {
    let settings = app.settings;
    let shown = lesson.truncated().unwrap_or(app.shown());
    let drawing = Rc::new(LessonDrawing::new(
        lesson,
        app.shown(),
        !app.document.is_edited() && !app.document.is_previewing(),
    ));
    let can_drag = settings.edit && !drawing.controls.is_empty();
    let timeline = html! {
        <Stage shown={shown.clone()} playhead={app.viewport.playhead} selection={app.selection()}
            outlined={lesson.original().filter(|_| can_drag).map(|original| original.run().clone())}
            compared={Rc::default() as Rc<Option<_>>} highlighted={None} window={None}
            collapse={false} playing={false} previewing={app.document.is_previewing()} edit={can_drag}
            shortcuts={false} embedded={settings.is_embedded()} lesson={Some(drawing)} dispatch={context.dispatch.clone()} onhelp={Callback::noop()} />
    };
    match settings.ui {
        Ui::Full => html! {
            <>{ lesson_page(app, lesson, timeline, &context.dispatch) }{ dialogs(app, context) }</>
        },
        Ui::Min => {
            lesson_frame(app, lesson, timeline, full_page_url(app, context), &context.dispatch)
        }
        Ui::Bare => html! { <main class="app frame bare lesson">{ timeline }</main> },
    }
}

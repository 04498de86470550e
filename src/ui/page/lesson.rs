//! The layouts for lessons.

use crate::app::{App, OpenLesson, Ui};
use crate::ui::lesson::{LessonDrawing, lesson_frame, lesson_page};
use crate::ui::page::shell::{PageContext, full_address, over};
use crate::ui::page::stage::Stage;
use std::rc::Rc;
use yew::prelude::*;

/// The lesson that is open, as a page or in a frame.
pub(super) fn lesson(app: &App, lesson: &OpenLesson, context: &PageContext) -> Html {
    let settings = app.settings;
    let shown = lesson.cut().unwrap_or(app.shown());
    let drawing = Rc::new(LessonDrawing::new(
        lesson,
        app.shown(),
        !app.document.is_edited() && !app.document.is_previewing(),
    ));
    let can_drag = settings.edit && !drawing.handles.is_empty();
    let timeline = html! {
        <Stage shown={shown.clone()} playhead={app.viewport.playhead} selection={app.selection()}
            outlined={lesson.original().filter(|_| can_drag).map(|it| it.run().clone())}
            compared={Rc::default() as Rc<Option<_>>} pointed={None} window={None}
            collapse={false} playing={false} previewing={app.document.is_previewing()} edit={can_drag}
            shortcuts={false} embedded={settings.embedded()} lesson={Some(drawing)} act={context.act.clone()} onhelp={Callback::noop()} />
    };
    match settings.ui {
        Ui::Full => html! {
            <>{ lesson_page(app, lesson, timeline, &context.act) }{ over(app, context) }</>
        },
        Ui::Min => lesson_frame(app, lesson, timeline, full_address(app, context), &context.act),
        Ui::Bare => html! { <main class="app frame bare lesson">{ timeline }</main> },
    }
}

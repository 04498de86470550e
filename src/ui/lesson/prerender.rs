//! The first lesson step, prerendered into `index.html` so that it appears before the app loads.

use crate::app::control::sliders;
use crate::app::{App, OpenLesson, Route};
use crate::ui::lesson::{LessonDrawing, lesson_figure, lesson_page};
use leaseline::sim::time::Instant;
use leaseline_draw::part::part;
use leaseline_draw::render::{TimelineProps, timeline};
use leaseline_draw::view::control::Emphasis;
use leaseline_draw::view::{Layout, SceneOptions};
use std::rc::Rc;
use yew::prelude::*;

/// Renders a new visitor's first page. The style sheet selects the wide or the narrow timeline.
///
/// # Panics
///
/// Panics if the first lesson does not open, so that the build fails instead of publishing a blank
/// page.
pub fn first_step() -> Html {
    // A new visitor has no saved drafts, and so starts at the first lesson.
    let entry_draft = None;
    let latest_draft = None;
    let app = App::from_page_load(&Route::default(), entry_draft, latest_draft);
    let lesson = app.lesson().expect("a first visit should open the first lesson");

    let dispatch = Callback::noop();
    let timelines = html! {
        <>
            <div class="ll-wide">{ drawing(&app, lesson, LessonDrawing::WIDTH, "first-wide") }</div>
            <div class="ll-narrow">
                { drawing(&app, lesson, LessonDrawing::PHONE_WIDTH, "first-narrow") }
            </div>
        </>
    };
    let figure = lesson_figure(&app, lesson, timelines, &dispatch);
    lesson_page(&app, lesson, figure, &dispatch)
}

/// Renders the step's timeline with the knobs that it will have once the app has loaded.
fn drawing(app: &App, lesson: &OpenLesson, width: u32, id: &'static str) -> Html {
    let drawing = LessonDrawing::new(lesson, app.shown());
    let sliders = &sliders(&drawing.controls, app.shown());
    let options = SceneOptions { sliders, emphasis: Emphasis::Inviting, ..SceneOptions::default() };
    let layout = Layout::full(width);
    let scene = Rc::new(drawing.lay_out(app.shown().run(), Instant::MAX, &layout, options));
    let props =
        TimelineProps { editable: true, knobs_only: true, ..TimelineProps::picture(scene, id) };
    html! { <div class="stage">{ part(props, timeline) }</div> }
}

//! The first lesson step, prerendered into `index.html` so that it appears before the app loads.

use crate::app::{App, LESSONS, OpenLesson, Route};
use crate::ui::lesson::LessonDrawing;
use crate::ui::lesson::text::{MarkCounter, heading, paragraphs};
use leaseline_draw::part::part;
use leaseline_draw::render::{TimelineProps, timeline};
use leaseline_draw::view::Layout;
use std::rc::Rc;
use yew::prelude::*;

/// Renders the first step's heading, text and timeline. The style sheet selects either the wide or
/// the narrow timeline.
pub fn first_step() -> Html {
    let lesson = Some((LESSONS[0].to_owned(), 1));
    let app = App::new(&Route { lesson, ..Route::default() });
    let Some(lesson) = app.lesson() else { return Html::default() };
    html! {
        <>
            { heading(lesson) }
            <section class="lesson-text">{ paragraphs(lesson.step(), &mut MarkCounter::default()) }</section>
            <section class="card lesson-drawing">
                <div class="ll-wide">{ drawing(&app, lesson, 788, "first-wide") }</div>
                <div class="ll-narrow">{ drawing(&app, lesson, 390, "first-narrow") }</div>
            </section>
        </>
    }
}

fn drawing(app: &App, lesson: &OpenLesson, width: u32, id: &'static str) -> Html {
    let drawing = LessonDrawing::new(lesson, app.shown(), false);
    let run = lesson.truncated().unwrap_or(app.shown()).run();
    let scene = Rc::new(drawing.lay_out(run, &Layout::full(width), Default::default()));
    let overlay = drawing.overlay(&scene, run, &Callback::noop());
    let picture = TimelineProps { playhead: drawing.now, ..TimelineProps::picture(scene, id) };
    html! { <div class="stage">{ part(picture, timeline) }{ overlay }</div> }
}

//! The first step that a new visitor sees, drawn by the build into `index.html`: it is there before
//! the program is.

use crate::app::{Address, App, LESSONS, OpenLesson};
use crate::ui::lesson::LessonDrawing;
use crate::ui::lesson::text::{Numbers, head, paragraphs};
use leaseline_draw::part::part;
use leaseline_draw::render::{TimelineProps, timeline};
use leaseline_draw::view::Layout;
use std::rc::Rc;
use yew::prelude::*;

/// Heading, text and drawing, as the page will show them. There are two drawings, of which the style
/// sheet shows the one that fits.
pub fn first_step() -> Html {
    let lesson = Some((LESSONS[0].to_owned(), 1));
    let app = App::new(&Address { lesson, ..Address::default() });
    let Some(lesson) = app.lesson() else { return Html::default() };
    html! {
        <>
            { head(lesson) }
            <section class="lesson-text">{ paragraphs(lesson.step(), &mut Numbers::default()) }</section>
            <section class="card lesson-drawing">
                <div class="ll-wide">{ drawing(&app, lesson, 788, "first-wide") }</div>
                <div class="ll-narrow">{ drawing(&app, lesson, 390, "first-narrow") }</div>
            </section>
        </>
    }
}

fn drawing(app: &App, lesson: &OpenLesson, width: u32, id: &'static str) -> Html {
    let drawing = LessonDrawing::new(lesson, app.shown(), false);
    let run = lesson.cut().unwrap_or(app.shown()).run();
    let scene = Rc::new(drawing.lay_out(run, &Layout::full(width)));
    let overlay = drawing.overlay(&scene, run, &Callback::noop());
    let picture = TimelineProps { playhead: drawing.now, ..TimelineProps::picture(scene, id) };
    html! { <div class="stage">{ part(picture, timeline) }{ overlay }</div> }
}

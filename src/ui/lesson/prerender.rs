//! The first lesson step, prerendered into `index.html` so that it appears before the app loads.

use super::figure::outcome;
use crate::app::control::sliders;
use crate::app::lesson::OpenLesson;
use crate::app::route::Route;
use crate::app::state::App;
use crate::ui::lesson::{LessonDrawing, lesson_figure, lesson_page};
use leaseline_draw::Shared;
use leaseline_draw::part::{part, render_to_string};
use leaseline_draw::render::{TimelineProps, timeline};
use leaseline_draw::view::interaction::control::Emphasis;
use leaseline_draw::view::{Layout, Scene, SceneOptions};
use leaseline_engine::sim::time::Instant;
use serde_json::{Value, json};
use std::io;
use std::rc::Rc;
use yew::prelude::*;

/// One of the widths at which the step is drawn. The page scales the nearest one to fit.
#[derive(Clone, Copy, PartialEq)]
struct Screen {
    /// The class by which the style sheet selects the drawing. It also prefixes the drawing's ids.
    class: &'static str,
    width: u32,
}

impl Screen {
    /// Returns the name of the file with the pictures of the drag.
    fn previews(self) -> String {
        format!("first-drag-{}.json", self.width)
    }
}

const SCREENS: [Screen; 3] = [
    Screen { class: "first-wide", width: LessonDrawing::WIDTH },
    Screen { class: "first-medium", width: 600 },
    Screen { class: "first-narrow", width: LessonDrawing::PHONE_WIDTH },
];

/// Renders a new visitor's first page. The style sheet selects one of its timelines.
///
/// # Panics
///
/// Panics if the first lesson does not open, so that the build fails instead of publishing a blank
/// page.
pub fn first_step() -> Html {
    let app = first_visit();
    let timelines = SCREENS.map(|screen| {
        let scene = lay_out(&app, screen, Emphasis::Inviting);
        html! {
            <div class={screen.class}>
                <div class="stage" data-previews={screen.previews()}
                    data-width={screen.width.to_string()}>
                    { part(picture(scene, screen), timeline) }
                </div>
            </div>
        }
    });
    let dispatch = Callback::noop();
    let figure = lesson_figure(&app, lesson(&app), Html::from_iter(timelines), &dispatch);
    lesson_page(&app, lesson(&app), figure, &dispatch)
}

/// Draws the step at every half second of its pause, for `www/start/preview.js`. Calls `write` with
/// the name and the JSON of each file.
///
/// # Errors
///
/// Returns the first error of `write`.
pub fn write_previews(write: impl Fn(&str, String) -> io::Result<()>) -> io::Result<()> {
    let app = first_visit();
    let slider = &sliders(lesson(&app).controls(), app.shown())[0];
    let micros = (slider.min..=slider.max.unwrap_or(slider.value)).step_by(500_000);
    for screen in SCREENS {
        let previews: Value = micros.clone().map(|value| preview(value, screen)).collect();
        write(&screen.previews(), previews.to_string())?;
    }
    Ok(())
}

fn preview(value: i64, screen: Screen) -> Value {
    let mut app = first_visit();
    app.set_first_handle(value);
    let scene = lay_out(&app, screen, Emphasis::Strong);
    json!({
        "value": value.to_string(),
        "x": scene.knobs[0].center.x.get(),
        "drawing": render_to_string(picture(scene, screen), timeline),
        "outcome": render_to_string(Shared::new(app), |app| outcome(app, lesson(app))),
    })
}

fn first_visit() -> App {
    // A new visitor has no saved drafts, and so starts at the first lesson.
    let entry_draft = None;
    let latest_draft = None;
    App::from_page_load(&Route::default(), entry_draft, latest_draft)
}

fn lesson(app: &App) -> &OpenLesson {
    app.lesson().expect("a first visit should open the first lesson")
}

/// Lays out the step's timeline with the knobs that it will have once the app has loaded.
fn lay_out(app: &App, screen: Screen, emphasis: Emphasis) -> Scene {
    let drawing = LessonDrawing::new(lesson(app), app.shown());
    let sliders = &sliders(&drawing.controls, app.shown());
    let options = SceneOptions { sliders, emphasis, ..SceneOptions::default() };
    drawing.lay_out(app.shown().run(), Instant::MAX, &Layout::full(screen.width), options)
}

fn picture(scene: Scene, screen: Screen) -> TimelineProps {
    let picture = TimelineProps::picture(Rc::new(scene), screen.class);
    TimelineProps { editable: true, knobs_only: true, ..picture }
}

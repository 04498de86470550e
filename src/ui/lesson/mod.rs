//! Lesson components, which show the text of one step at a time beside a timeline.

mod drawing;
mod figure;
mod focus;
mod frame;
mod marks;
mod menu;
mod overlay;
mod page;
#[cfg(not(target_arch = "wasm32"))]
mod prerender;
mod present;
mod press;
mod question;
mod recap;
mod solution;
mod targets;
mod task;
mod text;

pub(crate) use drawing::LessonDrawing;
pub(crate) use figure::lesson_figure;
pub(crate) use focus::use_lesson_focus;
pub(crate) use frame::lesson_frame;
pub(crate) use menu::lesson_link;
pub(crate) use page::lesson_page;
#[cfg(not(target_arch = "wasm32"))]
pub use prerender::{first_step, write_previews};
pub(crate) use present::use_clicker;
pub(crate) use task::task_announcement;

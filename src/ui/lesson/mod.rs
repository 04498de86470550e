//! Lesson components, which show the text of one step at a time beside a timeline.

mod callouts;
mod drawing;
mod overlay;
mod prerender;
mod text;

mod frame;
mod menu;
mod page;
mod present;
mod question;
mod task;

pub(crate) use drawing::LessonDrawing;
pub(crate) use frame::lesson_frame;
pub(crate) use menu::{lesson_link, lesson_menu};
pub(crate) use page::{lesson_page, use_lesson_focus};
pub use prerender::first_step;
pub(crate) use present::use_clicker;
pub(crate) use task::task_announcement;

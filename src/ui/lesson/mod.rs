//! Lessons: a question, the text of one step, and the drawing beside it.

mod drawing;
mod first;
mod numbers;
mod overlay;
mod text;

mod frame;
mod menu;
mod page;
mod present;
mod question;
mod task;

pub use drawing::LessonDrawing;
pub use first::first_step;
pub use frame::lesson_frame;
pub use menu::{lesson_link, lesson_menu};
pub use page::{lesson_page, use_lesson_focus};
pub use present::use_clicker;
pub use task::task_announcement;

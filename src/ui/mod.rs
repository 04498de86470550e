//! The Yew components of the page.

pub mod lesson;
pub mod panel;

pub mod control;
mod page;
mod pending;
pub mod setup;

pub use page::Page;
pub use pending::is_idle;

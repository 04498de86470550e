//! The Yew components of the page.

pub(crate) mod lesson;
pub(crate) mod panel;

pub(crate) mod control;
mod page;
mod pending;
pub(crate) mod setup;

pub(crate) use page::Page;
pub(crate) use pending::is_idle;

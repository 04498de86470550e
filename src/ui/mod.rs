//! The Yew components of the page.

pub(crate) mod lesson;
pub(crate) mod panel;

pub(crate) mod control;
mod page;
mod pending;
mod request;
pub(crate) mod setup;
mod teacher;
mod worker;

pub(crate) use page::Page;
pub(crate) use pending::is_idle;

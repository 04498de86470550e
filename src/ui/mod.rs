//! The Yew components of the page.

pub(crate) mod control;
mod examples;
pub(crate) mod lesson;
mod page;
pub(crate) mod panel;
mod pending;
mod playground;
mod report;
mod request;
pub(crate) mod setup;
mod teacher;
mod worker;

pub(crate) use page::Page;
pub(crate) use pending::is_idle;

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

/// What to do if a part of the site cannot be loaded. An upgrade removes the files that an open tab
/// still refers to. `www/export.js` and `www/system-card.js` give the same advice.
const RELOAD_ADVICE: &str =
    "Check your connection and reload the page, because the site may have been updated.";

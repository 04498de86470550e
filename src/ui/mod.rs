//! The Yew components of the page.
//!
//! The four places are `lesson`, `playground`, `examples` and `report`. `shell` picks one, and the
//! other modules hold what they share.

pub(crate) mod dialogs;
mod examples;
pub(crate) mod explanation;
pub(crate) mod lesson;
mod navigation;
mod pending;
mod playground;
mod report;
mod request;
pub(crate) mod setup;
mod shell;
mod teacher;
mod timeline;
pub(crate) mod widgets;
mod worker;

pub(crate) use pending::is_idle;
pub(crate) use shell::Page;

/// What to do if a part of the site cannot be loaded. An upgrade removes the files that an open tab
/// still refers to. `www/export.js` and `www/system-card.js` give the same advice.
const RELOAD_ADVICE: &str =
    "Check your connection and reload the page, because the site may have been updated.";

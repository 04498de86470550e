//! The Yew components of the page.
//!
//! The four places are `lesson`, `playground`, `examples` and `report`. `shell` picks one, and the
//! other modules hold what they share.
//!
//! Rendering is a function of the `App` state, and every event handler sends a `Command` to the
//! `dispatch` callback. Most of the page is plain functions that return `Html`. `part(props, f)`
//! renders `f(&props)` again only when `props` changes, and a real component is used where hooks
//! are needed.

pub(crate) mod dialogs;
mod examples;
pub(crate) mod explanation;
pub(crate) mod lesson;
mod navigation;
mod pending;
mod playground;
mod report;
mod request;
mod screen;
mod shell;
mod teacher;
mod timeline;
pub(crate) mod widgets;
mod worker;

pub(crate) use pending::is_idle;
pub(crate) use shell::Page;

use crate::app::Direction;

/// What to do if a part of the site cannot be loaded. An upgrade removes the files that an open tab
/// still refers to. `www/export.js` and `www/system-card.js` give the same advice.
const RELOAD_ADVICE: &str =
    "Check your connection and reload the page, because the site may have been updated.";

/// The URL parameter that keeps students out of the playground.
const NO_PLAYGROUND_QUERY: &str = "workbench=0";

/// Returns the index after or before `current` in a list of `count` items, wrapping around.
///
/// Without a current item, returns the first or the last index. Returns `None` for an empty list.
fn neighbor_index(current: Option<usize>, count: usize, direction: Direction) -> Option<usize> {
    let last = count.checked_sub(1)?;
    Some(match (direction, current) {
        (Direction::Forward, Some(index)) if index < last => index + 1,
        (Direction::Forward, _) => 0,
        (Direction::Back, Some(index)) if index > 0 => index - 1,
        (Direction::Back, _) => last,
    })
}

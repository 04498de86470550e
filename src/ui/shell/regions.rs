//! Keyboard navigation between page regions, and within menus.

use crate::app::direction::{Direction, neighbor_index};
use crate::ui::window::use_window_event;
use crate::web;
use web_sys::{Element, KeyboardEvent};
use yew::prelude::*;

/// The regions' CSS selectors, in reading order.
const REGIONS: [&str; 10] = [
    ".top",
    ".intro",
    ".toolbar",
    ".stage",
    ".popover",
    ".column-tabs",
    ".code-panel",
    ".source-sheet",
    ".design-form",
    ".findings-column",
];
/// The CSS selector for focusable elements.
const FOCUSABLE: &str = "a[href],button:not([disabled]),select,input,summary,[tabindex='0']";

/// Handles F6 and Shift+F6 anywhere on the page.
#[hook]
pub(super) fn use_region_keys() {
    use_window_event("keydown", |event: &KeyboardEvent| {
        if event.key() != "F6" {
            return;
        }
        let direction = if event.shift_key() { Direction::Back } else { Direction::Forward };
        if let Some(region) = next_region(direction) {
            web::focus(&region.entry);
            event.prevent_default();
        }
    });
}

/// Moves through an open menu with the arrow keys, which would otherwise scroll the page.
#[hook]
pub(super) fn use_menu_keys() {
    use_window_event("keydown", |event: &KeyboardEvent| {
        let direction = match event.key().as_str() {
            "ArrowUp" => Direction::Back,
            "ArrowDown" => Direction::Forward,
            _ => return,
        };
        let active = web::active_element().filter(|it| !web::matches(it, "select"));
        let Some(menu) = web::find(".drop-menu:popover-open").filter(|_| active.is_some()) else {
            return;
        };
        let mut items = web::find_all_in(&menu, FOCUSABLE);
        // Some items are only shown on a phone.
        items.retain(|item| item.get_bounding_client_rect().width() > 0.0);
        let current = items.iter().position(|item| Some(item) == active.as_ref());
        if let Some(next) = neighbor_index(current, items.len(), direction) {
            web::focus(&items[next]);
            event.prevent_default();
        }
    });
}

/// A region that is on the page and can take the focus.
struct Region {
    root: Element,
    /// The first focusable element, which may be `root` itself.
    entry: Element,
}

impl Region {
    fn find(selector: &str) -> Option<Self> {
        let root = web::find(selector)?;
        let entry = if web::matches(&root, FOCUSABLE) {
            root.clone()
        } else {
            web::find_in(&root, FOCUSABLE)?
        };
        Some(Self { root, entry })
    }
}

/// Returns the region after or before the one that has the focus, if the page has any regions.
fn next_region(direction: Direction) -> Option<Region> {
    let regions: Vec<_> = REGIONS.into_iter().filter_map(Region::find).collect();
    let active = web::active_element();
    let current = regions.iter().position(|region| region.root.contains(active.as_deref()));
    let next = neighbor_index(current, regions.len(), direction)?;
    regions.into_iter().nth(next)
}

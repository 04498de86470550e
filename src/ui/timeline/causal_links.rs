//! Highlighting the causes and effects of a mark, and moving between marks.
//!
//! Here, a mark is an SVG element that represents a trace record, not a lesson's `Mark`.

use crate::app::direction::{Direction, neighbor_index};
use crate::app::explanation::causal_links::CausalLinks;
use crate::app::run::Run;
use crate::web;
use leaseline_draw::Shared;
use leaseline_engine::sim::id::RecordId;
use leaseline_engine::sim::sort::SortCompact as _;
use std::num::NonZeroU32;
use web_sys::Element;
use yew::prelude::*;

/// Returns a mark's record id.
pub(super) fn record_of(element: &Element) -> Option<RecordId> {
    let mark = web::closest(element, "[data-record]")?;
    let number: NonZeroU32 = mark.get_attribute("data-record")?.parse().ok()?;
    Some(RecordId(number))
}

/// Highlights the marks of a record's causes and effects. Sets DOM attributes directly, because
/// rerendering the timeline on every pointer move would be slow.
#[hook]
pub(super) fn use_causal_links(node: &NodeRef, run: &Shared<Run>, highlighted: Option<RecordId>) {
    let node = node.clone();
    let has_highlight = use_mut_ref(|| false);
    use_effect_with((run.clone(), highlighted), move |(run, highlighted)| {
        // Querying the DOM is slow, and usually nothing is highlighted.
        let had_highlight = has_highlight.replace(highlighted.is_some());
        if !had_highlight && highlighted.is_none() {
            return;
        }
        let Some(stage) = node.cast::<Element>() else { return };

        // `data-lit` on the stage turns highlighting on, and `data-light` gives a mark's role.
        for mark in web::find_all_in(&stage, "[data-light]") {
            web::remove_attribute(&mark, "data-light");
        }
        match highlighted {
            Some(origin) => highlight(&stage, run, *origin),
            None => web::remove_attribute(&stage, "data-lit"),
        }
    });
}

/// Labels each mark that is related to `origin` with its role, for the style sheet.
fn highlight(stage: &Element, run: &Run, origin: RecordId) {
    web::set_attribute(stage, "data-lit", "");
    // The lists of causes and effects are sorted.
    let links = CausalLinks::new(&run.trace, origin);
    for mark in web::find_all_in(stage, "[data-record]") {
        let Some(record) = record_of(&mark) else { continue };
        let role = if record == origin {
            "self"
        } else if links.causes.binary_search(&record).is_ok() {
            "cause"
        } else if links.effects.binary_search(&record).is_ok() {
            "effect"
        } else {
            continue;
        };
        web::set_attribute(&mark, "data-light", role);
    }
}

/// Returns the mark after or before the focused one, in chronological order.
pub(super) fn next_mark(stage: &Element, direction: Direction) -> Option<Element> {
    // Record ids are chronological. Look up each one once, instead of querying the DOM in every
    // comparison.
    let handles = web::find_all_in(stage, ".handle");
    let mut marks: Vec<_> = handles.into_iter().map(|mark| (record_of(&mark), mark)).collect();
    marks.sort_compact_by_key(|(record, _)| *record);

    let active = web::active_element();
    let current = marks.iter().position(|(_, mark)| Some(mark) == active.as_ref());
    let (_, next) = &marks[neighbor_index(current, marks.len(), direction)?];
    Some(next.clone())
}

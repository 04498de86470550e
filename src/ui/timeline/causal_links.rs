//! Highlighting the causes and effects of a mark, and moving between marks.
//!
//! Here, a mark is an SVG element that represents a trace record, not a lesson's `Mark`.

use crate::app::{CausalLinks, Run};
use leaseline::sim::id::RecordId;
use leaseline::sim::sort::SortCompact as _;
use leaseline_draw::Shared;
use wasm_bindgen::JsCast as _;
use web_sys::Element;
use yew::prelude::*;

/// Returns a mark's record id. Ignores the comparison timeline, whose ids belong to another trace.
pub(super) fn record_of(element: &Element) -> Option<RecordId> {
    let mark = element.closest("[data-record]").ok().flatten()?;
    if mark.closest(".beside").ok().flatten().is_some() {
        return None;
    }
    let number: u32 = mark.get_attribute("data-record")?.parse().ok()?;
    Some(RecordId(std::num::NonZeroU32::new(number)?))
}

/// Highlights the marks of a record's causes and effects. Sets DOM attributes directly, because
/// rerendering the timeline on every pointer move would be slow.
#[hook]
pub(super) fn use_causal_links(node: &NodeRef, run: &Shared<Run>, highlighted: Option<RecordId>) {
    let node = node.clone();
    let has_highlight = use_mut_ref(|| false);
    use_effect_with((run.clone(), highlighted), move |(run, highlighted)| {
        // Querying the DOM is slow, and usually nothing is highlighted.
        if !has_highlight.replace(highlighted.is_some()) && highlighted.is_none() {
            return;
        }
        let Some(stage) = node.cast::<Element>() else { return };
        let select_all = |selector: &str| {
            let nodes = stage.query_selector_all(selector).ok();
            let element_at = move |n| nodes.as_ref()?.item(n)?.dyn_into::<Element>().ok();
            (0..).map_while(element_at)
        };
        for mark in select_all("[data-light]").collect::<Vec<_>>() {
            let _ = mark.remove_attribute("data-light");
        }
        let Some(origin) = *highlighted else {
            let _ = stage.remove_attribute("data-lit");
            return;
        };
        let _ = stage.set_attribute("data-lit", "");
        let links = CausalLinks::new(&run.trace, origin);
        for mark in select_all("[data-record]") {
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
            let _ = mark.set_attribute("data-light", role);
        }
    });
}

/// Returns the mark after or before the focused one, in chronological order.
pub(super) fn next_mark(stage: &Element, forward: bool) -> Option<Element> {
    let marks = stage.query_selector_all(".handle").ok()?;
    let marks = (0..marks.length()).filter_map(|n| marks.item(n)?.dyn_into::<Element>().ok());
    let mut marks: Vec<_> = marks.map(|mark| (record_of(&mark), mark)).collect();
    marks.sort_compact_by_key(|(record, _)| *record);
    let active = stage.owner_document()?.active_element();
    let current = marks.iter().position(|(_, mark)| Some(mark) == active.as_ref());
    let next = match (current, forward) {
        (None, true) => 0,
        (None, false) => marks.len().checked_sub(1)?,
        (Some(current), true) => (current + 1) % marks.len(),
        (Some(current), false) => current.checked_sub(1).unwrap_or(marks.len() - 1),
    };
    marks.into_iter().nth(next).map(|(_, mark)| mark)
}

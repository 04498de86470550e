//! Highlighting the causes and effects of a mark, and moving between marks.

use crate::app::{CausalLinks, Run};
use leaseline::id::RecordNo;
use leaseline_draw::Shared;
use wasm_bindgen::JsCast as _;
use web_sys::Element;
use yew::prelude::*;

/// The record behind a mark; none in the drawing of another run, which has its own records.
pub(super) fn record_of(element: &Element) -> Option<RecordNo> {
    let mark = element.closest("[data-record]").ok().flatten()?;
    if mark.closest(".beside").ok().flatten().is_some() {
        return None;
    }
    let number: u32 = mark.get_attribute("data-record")?.parse().ok()?;
    Some(RecordNo(std::num::NonZeroU32::new(number)?))
}

/// Highlights the marks of a record's causes and effects. This sets attributes in the document,
/// because redrawing everything for a pointer move would be slow.
#[hook]
pub(super) fn use_causal_links(node: &NodeRef, run: &Shared<Run>, pointed: Option<RecordNo>) {
    let node = node.clone();
    let is_lit = use_mut_ref(|| false);
    use_effect_with((run.clone(), pointed), move |(run, pointed)| {
        // Searching the drawing takes a while, and usually nothing is highlighted.
        if !is_lit.replace(pointed.is_some()) && pointed.is_none() {
            return;
        }
        let Some(stage) = node.cast::<Element>() else { return };
        let all = |selector: &str| {
            let found = stage.query_selector_all(selector).ok();
            let of = move |n| found.as_ref()?.item(n)?.dyn_into::<Element>().ok();
            (0..).map_while(of)
        };
        for mark in all("[data-light]").collect::<Vec<_>>() {
            let _ = mark.remove_attribute("data-light");
        }
        let Some(of) = *pointed else {
            let _ = stage.remove_attribute("data-lit");
            return;
        };
        let _ = stage.set_attribute("data-lit", "");
        let links = CausalLinks::new(&run.trace, of);
        for mark in all("[data-record]") {
            let Some(record) = record_of(&mark) else { continue };
            let word = if record == of {
                "self"
            } else if links.causes.contains(&record) {
                "cause"
            } else if links.effects.binary_search(&record).is_ok() {
                "effect"
            } else {
                continue;
            };
            let _ = mark.set_attribute("data-light", word);
        }
    });
}

/// The next or previous mark after the focused one, in order of time.
pub(super) fn next_mark(stage: &Element, forward: bool) -> Option<Element> {
    let marks = stage.query_selector_all(".handle").ok()?;
    let marks = (0..marks.length()).filter_map(|n| marks.item(n)?.dyn_into::<Element>().ok());
    let mut marks: Vec<_> = marks.map(|mark| (record_of(&mark), mark)).collect();
    marks.sort_by_key(|(record, _)| *record);
    let active = stage.owner_document()?.active_element();
    let now = marks.iter().position(|(_, mark)| Some(mark) == active.as_ref());
    let next = match (now, forward) {
        (None, true) => 0,
        (None, false) => marks.len().checked_sub(1)?,
        (Some(now), true) => (now + 1) % marks.len(),
        (Some(now), false) => now.checked_sub(1).unwrap_or(marks.len() - 1),
    };
    marks.into_iter().nth(next).map(|(_, mark)| mark)
}

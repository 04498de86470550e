//! A list of the format: its items, with what adds, copies, moves and removes them.

use crate::app::{Path, ValueEdit, form};
use crate::ui::panel::{Picture, icon};
use crate::ui::setup::{Sheet, fold, object, union};
use serde_json::Value;
use yew::prelude::*;

/// A form for a list of objects.
pub(super) fn form(sheet: &Sheet, path: &Path) -> Html {
    let kind = path.field().item().type_name();
    let none = Vec::new();
    let items = path.get(&sheet.value).and_then(Value::as_array).unwrap_or(&none);
    let rows = items.iter().enumerate().map(|(place, value)| {
        let here = path.item(place);
        let inside = match kind {
            "Step" => union::step(sheet, &here),
            "Fault" => union::fault(sheet, &here),
            _ => object::form(sheet, &here, false),
        };
        let title = form::item_title(kind, place, value);
        fold(&here.to_string(), &title, buttons(sheet, kind, path, place, items), inside)
    });
    let new = form::new_item(kind, &sheet.scenario);
    html! {
        <div class="form list">
            { for rows }
            { add(sheet, kind, path.item(items.len()), ValueEdit::Insert(new)) }
        </div>
    }
}

/// A button that adds something of that kind.
pub(super) fn add(sheet: &Sheet, kind: &str, path: Path, edit: ValueEdit) -> Html {
    let noun = form::noun(kind);
    let article = if noun.starts_with('a') { "an" } else { "a" };
    let place = path.to_string();
    let testid = format!("add-{}", place.rsplit_once('[').map_or(&*place, |(list, _)| list));
    html! {
        <button type="button" class="button" data-testid={testid} onclick={sheet.click(path, edit)}>
            { icon(Picture::PLUS) }{ format!("Add {article} {noun}") }
        </button>
    }
}

fn buttons(sheet: &Sheet, kind: &str, path: &Path, place: usize, items: &[Value]) -> Html {
    let here = path.item(place);
    let button = |label: &str, picture: Picture, onclick: Callback<MouseEvent>| {
        let label = format!("{label} {here}");
        html! {
            <button type="button" class="plain" aria-label={label.clone()} title={label} {onclick}>
                { icon(picture) }
            </button>
        }
    };
    let copy = form::copied(kind, &items[place], &sheet.processes);
    html! {
        <span class="fold-buttons">
            if place > 0 {
                { button("Earlier:", Picture::UP, sheet.click(path.item(place - 1), ValueEdit::SwapWithNext)) }
            }
            { button("Copy", Picture::COPY, sheet.click(path.item(place + 1), ValueEdit::Insert(copy))) }
            { button("Remove", Picture::BIN, sheet.click(here.clone(), ValueEdit::Remove)) }
        </span>
    }
}

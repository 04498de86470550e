//! Forms for arrays, with buttons to add, copy, move and remove items.

use crate::app::{Path, ValueEdit, form};
use crate::ui::setup::{FormContext, collapsible, object, union};
use crate::ui::widgets::{Icon, icon};
use serde_json::Value;
use yew::prelude::*;

/// Renders the form for an array of objects.
pub(super) fn form(context: &FormContext, path: &Path) -> Html {
    // The name of the items' type in the schema.
    let kind = path.field().item().type_name();
    let items = path.get(&context.value).and_then(Value::as_array).map_or(&[][..], Vec::as_slice);
    let rows = items.iter().enumerate().map(|(index, value)| {
        let item_path = path.item(index);
        let content = match kind {
            "Step" => union::step(context, &item_path),
            "Fault" => union::fault(context, &item_path),
            _ => object::form(context, &item_path),
        };
        let title = form::item_title(kind, index, value);
        let buttons = buttons(context, kind, path, index, items);
        collapsible(context, &item_path.to_string(), &title, buttons, content)
    });
    let new = form::new_item(kind, &context.scenario);
    html! {
        <div class="form list">
            { for rows }
            { add_button(context, kind, path.item(items.len()), ValueEdit::Insert(new)) }
        </div>
    }
}

/// Renders a button that adds an item of type `kind`.
pub(super) fn add_button(context: &FormContext, kind: &str, path: Path, edit: ValueEdit) -> Html {
    let noun = form::noun(kind);
    let article = if noun.starts_with('a') { "an" } else { "a" };

    // The test id names the list, so that it stays the same as the list grows.
    let path_text = path.to_string();
    let path_without_index = path_text.rsplit_once('[').map_or(&*path_text, |(list, _)| list);
    let testid = format!("add-{path_without_index}");
    html! {
        <button type="button" class="button" data-testid={testid}
            onclick={context.click(path, edit)}>
            { icon(Icon::PLUS) }{ format!("Add {article} {noun}") }
        </button>
    }
}

/// Renders the buttons that move, copy and remove the item at `index` of the array at `path`.
fn buttons(context: &FormContext, kind: &str, path: &Path, index: usize, items: &[Value]) -> Html {
    let item_path = path.item(index);
    let button = |label: &str, symbol: Icon, target: usize, edit: ValueEdit| {
        let onclick = context.click(path.item(target), edit);
        let label = format!("{label} {item_path}");
        html! {
            <button type="button" class="plain" aria-label={label.clone()} title={label} {onclick}>
                { icon(symbol) }
            </button>
        }
    };
    // Moving up swaps the previous item with this one, and a copy goes after its original.
    let copy = form::copy_item(kind, &items[index], &context.processes);
    html! {
        <span class="fold-buttons">
            if index > 0 {
                { button("Move up", Icon::UP, index - 1, ValueEdit::SwapWithNext) }
            }
            { button("Copy", Icon::COPY, index + 1, ValueEdit::Insert(copy)) }
            { button("Remove", Icon::TRASH, index, ValueEdit::Remove) }
        </span>
    }
}

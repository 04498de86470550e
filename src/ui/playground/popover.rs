//! The popover that shows the settings of the selected item next to that item.

use super::inspector::{inspector, title};
use crate::app::describe::typeset;
use crate::app::{App, Command, Selection};
use crate::ui::screen::ScreenPoint;
use crate::ui::shell::{matches_media, use_window_event};
use crate::ui::widgets::{click, close_button};
use crate::web;
use leaseline_draw::Shared;
use wasm_bindgen::JsCast as _;
use web_sys::{DomRect, Element, HtmlElement, HtmlInputElement};
use yew::prelude::*;

/// The CSS selector for the outline of the selected item.
const ANCHOR: &str = ".stage :is(.selected, .is-selected)";
/// The space between the popover and its item or the edge of the window, in pixels.
const GAP: f64 = 8.0;

#[derive(PartialEq, Properties)]
pub(super) struct PopoverProps {
    pub app: Shared<App>,
    /// Whether a drag is in progress, which the popover must not cover.
    pub is_hidden: bool,
    pub dispatch: Callback<Command>,
}

/// The popover, if something is selected. On phones, the style sheet turns it into a bottom sheet.
///
/// The component stays mounted, because Yew runs the effects of a first render early, before the
/// timeline has outlined the item.
#[component]
pub(super) fn Popover(PopoverProps { app, is_hidden, dispatch }: &PopoverProps) -> Html {
    let selection = app.selection().filter(|_| app.settings.edit);
    let node = use_node_ref();
    use_dismissal(&node, dispatch);

    // Place the popover for a new selection, after a drag and for another view. It stays put while
    // its own fields move the item.
    let popover = node.clone();
    use_effect_with((selection, *is_hidden, app.settings.view), move |(selection, ..)| {
        if let Some(popover) = popover.cast()
            && let Some(selection) = selection
        {
            place(&popover, *selection);
        }
    });
    use_focus(&node, selection);

    let Some(selection) = selection else { return Html::default() };
    let is_compact = selection.pause().is_some();
    let class = classes!(
        "card",
        "popover",
        is_compact.then_some("is-compact"),
        is_hidden.then_some("is-hidden")
    );
    let effect = typeset(&selection.effects(app.shown()).join(" "));
    let onclose = click(dispatch, Command::Select(None));
    html! {
        <div ref={node} {class} role="dialog" aria-labelledby="popover-title"
            data-testid="selected">
            <div class="card-head">
                <h2 id="popover-title">{ title(app.shown(), selection) }</h2>
                { close_button("close-popover", onclose) }
            </div>
            if !effect.is_empty() { <p class="effect" data-testid="effect">{ effect }</p> }
            { inspector(app, selection, dispatch) }
        </div>
    }
}

/// Closes the popover on Escape, and on a press anywhere else. The timeline decides for itself.
#[hook]
fn use_dismissal(node: &NodeRef, dispatch: &Callback<Command>) {
    let node = node.clone();
    let dispatch = dispatch.clone();
    let close = Callback::from(move |()| {
        if node.get().is_some_and(|popover| popover.is_connected()) {
            web::leave_field();
            dispatch.emit(Command::Select(None));
        }
    });

    let close_on_press = close.clone();
    use_window_event("pointerdown", move |event: &PointerEvent| {
        // A target that has already left the page may have been inside the popover.
        let target = event.target_dyn_into::<Element>();
        let is_outside =
            |target: Element| target.is_connected() && !web::is_inside(&target, ".popover, .stage");
        if target.is_some_and(is_outside) {
            close_on_press.emit(());
        }
    });
    use_window_event("keydown", move |event: &KeyboardEvent| {
        if event.key() == "Escape" && !event.default_prevented() {
            close.emit(());
        }
    });
}

/// Moves the focus into the popover if the user is about to type, and back out when it closes.
#[hook]
fn use_focus(node: &NodeRef, selection: Option<Selection>) {
    let node = node.clone();
    use_effect_with(selection, move |selection| {
        let opener = web::active_element();
        let by_keyboard = web::find(":root[data-input=keyboard]").is_some();
        let has_name = matches!(selection, Some(Selection::Process(_) | Selection::Resource(_)));
        // On a touch screen, the on-screen keyboard would cover the popover.
        let wants_focus = by_keyboard || (has_name && matches_media("(pointer: fine)"));
        if wants_focus && let Some(popover) = node.cast::<Element>() {
            focus_first_field(&popover);
        }

        let was_open = selection.is_some();
        move || {
            if was_open {
                restore_focus(opener);
            }
        }
    });
}

/// Focuses the popover's first control, and selects its text if it has any.
fn focus_first_field(popover: &Element) {
    let Some(field) = web::find_in(popover, ".fields :is(input, select, button)") else { return };
    web::focus_closest(&field);
    if let Some(input) = field.dyn_ref::<HtmlInputElement>() {
        input.select();
    }
}

/// Gives the focus back to `opener` or else to the timeline, unless the user has moved it.
fn restore_focus(opener: Option<Element>) {
    let is_outside =
        |element: &Element| element.is_connected() && !web::matches(element, "body, .popover *");
    if web::active_element().as_ref().is_some_and(is_outside) {
        return;
    }
    if let Some(target) = opener.filter(is_outside).or_else(|| web::find(".editor > .stage")) {
        web::focus_closest(&target);
    }
}

/// Positions the popover next to its item.
fn place(popover: &HtmlElement, selection: Selection) {
    let Some(editor) = popover.parent_element() else { return };
    let Some(window_height) = web::window_height() else { return };
    let editor = editor.get_bounding_client_rect();
    let size = popover.get_bounding_client_rect();

    let preferred = match web::find(ANCHOR) {
        Some(item) => preferred_corner(selection, &item.get_bounding_client_rect(), &size, &editor),
        // The item is not drawn, like a write that was never sent.
        None => ScreenPoint {
            x: editor.left() + (editor.width() - size.width()) / 2.0,
            y: editor.bottom() - size.height(),
        },
    };
    // Stay within the editor horizontally, and within the window vertically.
    let left = preferred.x.min(editor.right() - size.width() - GAP).max(editor.left() + GAP);
    let top = preferred.y.min(window_height - size.height() - GAP).max(GAP);

    // The style sheet positions the popover relative to the editor.
    web::set_style(popover, "--left", &format!("{}px", (left - editor.left()) as i32));
    web::set_style(popover, "--top", &format!("{}px", (top - editor.top()) as i32));
}

/// Returns the position of the popover's top left corner. What an item causes is drawn after it, so
/// the popover keeps to the left of the item's end.
fn preferred_corner(
    selection: Selection,
    item: &DomRect,
    popover: &DomRect,
    editor: &DomRect,
) -> ScreenPoint {
    let left_of_item = item.left() - popover.width() - GAP;
    let right_of_item = item.right() + GAP;
    match selection {
        // Beside a message: on its left if there is room.
        Selection::Message(_) => ScreenPoint {
            x: if left_of_item > editor.left() { left_of_item } else { right_of_item },
            y: item.top() - popover.height() / 2.0,
        },
        // The item is the heading of a lane, at the left edge.
        Selection::Process(_) | Selection::Service | Selection::Resource(_) => {
            ScreenPoint { x: right_of_item, y: item.top() - GAP }
        }
        // Everything else gets the popover below it, ending a little before the item does.
        // If it would cover the strip, which is about the same item, it goes above instead.
        _ => {
            let below = item.bottom() + GAP / 2.0;
            let strip = web::find(".stage .strip").map(|strip| strip.get_bounding_client_rect());
            let covers_strip = strip.is_some_and(|strip| below + popover.height() > strip.top());
            ScreenPoint {
                x: item.left().min(item.right() - popover.width() - 3.0 * GAP),
                y: if covers_strip { item.top() - GAP / 2.0 - popover.height() } else { below },
            }
        }
    }
}

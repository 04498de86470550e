//! The popover that shows the settings of the selected item next to that item. Where the column is
//! beside the drawing, the popover is *docked* there instead, so that it covers nothing.

use super::inspector::{inspector, title};
use crate::app::command::Command;
use crate::app::describe::typeset;
use crate::app::edit::selection::Selection;
use crate::app::playground::placement::{Obstacles, Rect};
use crate::app::state::App;
use crate::ui::widgets::{click, close_button};
use crate::ui::window::use_window_event;
use crate::web;
use gloo_events::{EventListener, EventListenerOptions, EventListenerPhase};
use leaseline_draw::Shared;
use leaseline_engine::sim::protocol::RequestKind;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement, HtmlInputElement};
use yew::prelude::*;

/// The CSS selector for the outline of the selected item.
const ANCHOR: &str = ".stage :is(.selected, .is-selected:not(.lane-name))";
/// The space between the popover and its item, in pixels.
const GAP: f64 = 8.0;

#[derive(PartialEq, Properties)]
pub(super) struct PopoverProps {
    pub app: Shared<App>,
    /// Whether a drag is in progress, which the popover must not cover.
    #[prop_or_default]
    pub is_hidden: bool,
    #[prop_or_default]
    pub is_docked: bool,
    /// Whether it is a bottom sheet, which covers a part of the drawing.
    #[prop_or_default]
    pub is_sheet: bool,
    pub dispatch: Callback<Command>,
}

/// The popover, if something is selected. On phones, the style sheet turns it into a bottom sheet.
///
/// The component stays mounted, because Yew runs the effects of a first render early, before the
/// timeline has outlined the item.
#[component]
pub(super) fn Popover(props: &PopoverProps) -> Html {
    let PopoverProps { app, is_hidden, is_docked, is_sheet, dispatch } = props;
    let selection = app.selection().filter(|_| app.settings.edit);
    let node = use_node_ref();
    use_dismissal(&node, dispatch);

    // Place the popover for a new selection, after a drag and for another view. It stays put while
    // its own fields move the item.
    let popover = node.clone();
    let floating = selection.filter(|_| !is_docked);
    use_effect_with((floating, *is_hidden, app.settings.view), move |(selection, ..)| {
        if let Some(popover) = popover.cast()
            && let Some(selection) = selection
        {
            place(&popover, *selection);
        }
    });
    use_clearance(&node, floating.filter(|_| !is_hidden));
    use_focus(&node, selection);
    let effects = use_memo((app.shown().clone(), selection), |(shown, selection)| {
        selection.map(|selection| selection.effects(shown)).unwrap_or_default()
    });

    let Some(selection) = selection else { return Html::default() };
    let is_compact = selection.pause().is_some() && !is_docked;
    let class = classes!(
        "card",
        "popover",
        is_compact.then_some("is-compact"),
        is_hidden.then_some("is-hidden")
    );

    // The reason for a write's fate is about the lanes that a tall sheet would cover.
    let folds_settings = *is_sheet
        && matches!(selection, Selection::Message(name) if name.kind == RequestKind::Write && !name.reply);
    let onclose = click(dispatch, Command::Select(None));
    html! {
        <div ref={node} {class} role="dialog" aria-labelledby="popover-title"
            data-testid="selected">
            <div class="card-head">
                <h2 id="popover-title">{ title(app.shown(), selection) }</h2>
                { close_button("close-popover", onclose) }
            </div>
            if folds_settings {
                <details key={format!("{selection:?}")} class="more folded-settings">
                    <summary data-testid="unfold-settings">{ "Settings" }</summary>
                    { inspector(app, selection, dispatch) }
                </details>
            } else {
                { inspector(app, selection, dispatch) }
            }
            // These change with every setting, so no control may follow them.
            if !effects.is_empty() {
                <div class="effect" data-testid="effect">
                    { for effects.iter().map(|text| html! { <p>{ typeset(text) }</p> }) }
                </div>
            }
        </div>
    }
}

/// Moves the popover aside if unfolding More makes it cover something important.
#[hook]
fn use_clearance(node: &NodeRef, selection: Option<Selection>) {
    let node = node.clone();
    use_effect(move || {
        let popover = node.cast::<HtmlElement>().zip(selection);
        let listener = popover.map(|(popover, selection)| {
            let target = popover.clone();
            let clear = move || {
                if obstacles().are_hidden_by(rect(&popover)) {
                    place(&popover, selection);
                }
            };
            // The event of an opened <details> does not bubble.
            let options =
                EventListenerOptions { phase: EventListenerPhase::Capture, passive: true };
            EventListener::new_with_options(&target, "toggle", options, move |_| clear())
        });
        move || drop(listener)
    });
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
        let inside = ".popover, .stage, .has-settings > [role=tabpanel]";
        let is_outside =
            |target: Element| target.is_connected() && !web::is_inside(&target, inside);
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
        if by_keyboard && let Some(popover) = node.cast::<Element>() {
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

fn rect(element: &Element) -> Rect {
    let rect = element.get_bounding_client_rect();
    Rect { left: rect.left(), top: rect.top(), width: rect.width(), height: rect.height() }
}

fn obstacles() -> Obstacles {
    /// Each obstacle multiplies the number of positions to try.
    const MAX_OTHERS: usize = 8;

    let others = web::find(".editor > .stage")
        .map(|stage| web::find_all_in(&stage, ".strip, [data-outcome][data-testid^=write]"));
    Obstacles {
        item: web::find(ANCHOR).as_ref().map(rect),
        main_write: web::find(".stage .is-main").as_ref().map(rect),
        others: others.iter().flatten().take(MAX_OTHERS).map(rect).collect(),
    }
}

/// Positions the popover next to its item.
fn place(popover: &HtmlElement, selection: Selection) {
    let Some(editor) = popover.parent_element().as_ref().map(rect) else { return };
    let Some(window_height) = web::window_height() else { return };
    let current = rect(popover);
    let obstacles = obstacles();

    // A bottom sheet cannot move, so the page scrolls instead.
    let is_sheet = current.width >= editor.width;
    if is_sheet {
        let Some(item) = obstacles.item else { return };
        // A message is explained by the other lanes, so they stay in view as far as it does itself.
        let axis = web::find(".editor [data-testid=time-axis]").as_ref().map(rect);
        let lanes_end = axis
            .filter(|_| matches!(selection, Selection::Message(_)))
            .map_or(0.0, |axis| axis.top);
        let for_lanes = (lanes_end - current.top).min(item.top - GAP);
        let distance = for_lanes.max(item.bottom() + GAP - current.top);
        if distance > 0.0 {
            web::scroll_down(distance);
        }
        return;
    }

    let preferred = match obstacles.item {
        Some(item) => preferred_position(selection, item, current, editor),
        // The item is not drawn, like a write that was never sent.
        None => Rect {
            left: editor.left + (editor.width - current.width) / 2.0,
            top: editor.bottom() - current.height,
            ..current
        },
    };
    // Stay within the editor horizontally, and within the window vertically.
    let position = obstacles.avoid(preferred, Rect { top: 0.0, height: window_height, ..editor });

    // The style sheet positions the popover relative to the editor.
    web::set_style(popover, "--left", &format!("{}px", (position.left - editor.left) as i32));
    web::set_style(popover, "--top", &format!("{}px", (position.top - editor.top) as i32));
}

/// Returns the best position if nothing is in the way. What an item causes is drawn after it, so
/// the popover keeps to the left of the item's end.
fn preferred_position(selection: Selection, item: Rect, popover: Rect, editor: Rect) -> Rect {
    let left_of_item = item.left - popover.width - GAP;
    let right_of_item = item.right() + GAP;
    match selection {
        // Beside a message: on its left if there is room.
        Selection::Message(_) => Rect {
            left: if left_of_item > editor.left { left_of_item } else { right_of_item },
            top: item.top - popover.height / 2.0,
            ..popover
        },
        // Everything else gets the popover below it, ending a little before the item does.
        _ => Rect {
            left: item.left.min(item.right() - popover.width - 3.0 * GAP),
            top: item.bottom() + GAP / 2.0,
            ..popover
        },
    }
}

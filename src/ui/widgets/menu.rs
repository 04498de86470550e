//! Menus.

use crate::app::command::Command;
use crate::ui::widgets::{Icon, icon};
use leaseline_engine::scenario::ViewMode;
use leaseline_engine::sim::setting::Keyword;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

/// A menu option.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Choice {
    pub value: AttrValue,
    pub label: AttrValue,
    /// The `<optgroup>` label, shared by adjacent options. Empty if the option is ungrouped.
    pub group: AttrValue,
}

impl Choice {
    pub(crate) fn new(value: impl Into<AttrValue>, label: impl Into<AttrValue>) -> Self {
        Self { value: value.into(), label: label.into(), group: AttrValue::default() }
    }

    /// Assigns the option to a group.
    pub(crate) fn in_group(self, group: impl Into<AttrValue>) -> Self {
        Self { group: group.into(), ..self }
    }
}

/// Renders a labeled menu. `onchoose` receives the selected value.
pub(crate) fn menu(
    label: impl Into<AttrValue>,
    testid: &'static str,
    value: &str,
    choices: Vec<Choice>,
    onchoose: Callback<String>,
) -> Html {
    labeled_select(label.into(), "label", testid, value, &choices, onchoose)
}

/// Renders a menu of all keywords of `T`, labeled by `name`.
pub(crate) fn keyword_menu<T: Keyword>(
    label: impl Into<AttrValue>,
    testid: &'static str,
    value: T,
    name: impl Fn(T) -> String,
    onchoose: Callback<T>,
) -> Html {
    let choices =
        T::VALUES.iter().map(|option| Choice::new(option.as_keyword(), name(*option))).collect();
    let onchoose = Callback::from(move |keyword: String| {
        if let Some(value) = T::from_keyword(&keyword) {
            onchoose.emit(value);
        }
    });
    menu(label, testid, value.as_keyword(), choices, onchoose)
}

/// Renders the menu that shows or hides the messages.
pub(crate) fn view_menu(
    testid: &'static str,
    current: ViewMode,
    dispatch: &Callback<Command>,
) -> Html {
    let onchoose = dispatch.reform(Command::SetView);
    let name = |view| if view == ViewMode::Detailed { "shown" } else { "hidden" }.into();
    keyword_menu("Messages", testid, current, name, onchoose)
}

/// Renders a menu whose label is exposed only to screen readers.
pub(crate) fn compact_menu(
    label: impl Into<AttrValue>,
    testid: &'static str,
    value: &str,
    choices: Vec<Choice>,
    onchoose: Callback<String>,
) -> Html {
    labeled_select(label.into(), "hidden", testid, value, &choices, onchoose)
}

/// Returns a `change` handler that reports the selection and resets the menu to `value`, because
/// the app may reject the change. If the app accepts it, the next render shows the new value.
fn on_select(value: &str, onchoose: impl Fn(String) + 'static) -> Callback<Event> {
    let value = value.to_owned();
    Callback::from(move |event: Event| {
        let select = event.target_unchecked_into::<HtmlSelectElement>();
        let selected = select.value();
        select.set_value(&value);
        onchoose(selected);
    })
}

fn labeled_select(
    label: AttrValue,
    label_class: &'static str,
    testid: &'static str,
    value: &str,
    choices: &[Choice],
    onchoose: Callback<String>,
) -> Html {
    let onchange = on_select(value, move |selected| onchoose.emit(selected));
    let option = |choice: &Choice| {
        html! {
            <option key={choice.value.to_string()} value={&choice.value}
                selected={*choice.value == *value}>{ &choice.label }</option>
        }
    };
    let options = choices.chunk_by(|previous, next| previous.group == next.group).map(|choices| {
        let group = &choices[0].group;
        let options = choices.iter().map(option);
        if group.is_empty() {
            return options.collect::<Html>();
        }
        html! { <optgroup key={group.to_string()} label={group}>{ for options }</optgroup> }
    });

    // The menu gets its width from this label (see `page.css`).
    let selected = choices.iter().find(|choice| *choice.value == *value);
    // `~value` sets the DOM property rather than the attribute, which a `<select>` ignores.
    html! {
        <label class="menu">
            <span class={label_class}>{ label }</span>
            <span class="select" data-label={selected.map(|choice| choice.label.clone())}>
                <select ~value={value} data-testid={testid} {onchange}>{ for options }</select>
                { icon(Icon::DOWN) }
            </span>
        </label>
    }
}

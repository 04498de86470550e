//! Menus.

use crate::ui::panel::{Picture, icon};
use leaseline::setting::Word;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

/// One choice.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Choice {
    /// Its value.
    pub value: AttrValue,
    /// Its label.
    pub label: AttrValue,
    /// The heading that it stands below, with its neighbors of the same group; empty: none.
    pub group: AttrValue,
}

impl Choice {
    /// A choice.
    pub(crate) fn new(value: impl Into<AttrValue>, label: impl Into<AttrValue>) -> Self {
        Self { value: value.into(), label: label.into(), group: AttrValue::default() }
    }

    /// The same choice in a group.
    pub(crate) fn in_group(self, group: impl Into<AttrValue>) -> Self {
        Self { group: group.into(), ..self }
    }
}

/// A menu with a label in front of it. `onchoose` gets the value of what was chosen.
pub(crate) fn menu(
    label: impl Into<AttrValue>,
    testid: &'static str,
    value: &str,
    choices: Vec<Choice>,
    onchoose: Callback<String>,
) -> Html {
    labelled(label.into(), "label", testid, value, &choices, onchoose)
}

/// A menu of all values that have words; `name` gives the labels.
pub(crate) fn word_menu<T: Word>(
    label: impl Into<AttrValue>,
    testid: &'static str,
    value: T,
    name: impl Fn(T) -> String,
    onchoose: Callback<T>,
) -> Html {
    some_words_menu(label, testid, (value, |_| true), name, onchoose)
}

/// As [`word_menu`], without the values that mean nothing here.
pub(crate) fn some_words_menu<T: Word>(
    label: impl Into<AttrValue>,
    testid: &'static str,
    (value, has_meaning): (T, impl Fn(T) -> bool),
    name: impl Fn(T) -> String,
    onchoose: Callback<T>,
) -> Html {
    let all = T::VALUES.iter().filter(|it| has_meaning(**it));
    let choices = all.map(|it| Choice::new(it.format_word(), name(*it))).collect();
    let onchoose = Callback::from(move |word: String| {
        if let Some(value) = T::from_format_word(&word) {
            onchoose.emit(value);
        }
    });
    menu(label, testid, value.format_word(), choices, onchoose)
}

/// A menu whose label only screen readers read.
pub(crate) fn quiet_menu(
    label: impl Into<AttrValue>,
    testid: &'static str,
    value: &str,
    choices: Vec<Choice>,
    onchoose: Callback<String>,
) -> Html {
    labelled(label.into(), "hidden", testid, value, &choices, onchoose)
}

/// Passes on what is chosen in a menu. The browser changes the menu by itself, but the choice may be
/// refused. So this resets it to `value`; if the choice is accepted, the next drawing shows it.
pub(crate) fn choosing(value: &str, onchoose: impl Fn(String) + 'static) -> Callback<Event> {
    let value = value.to_owned();
    Callback::from(move |event: Event| {
        let select = event.target_unchecked_into::<HtmlSelectElement>();
        let chosen = select.value();
        select.set_value(&value);
        onchoose(chosen);
    })
}

fn labelled(
    label: AttrValue,
    label_class: &'static str,
    testid: &'static str,
    value: &str,
    choices: &[Choice],
    onchoose: Callback<String>,
) -> Html {
    let onchange = choosing(value, move |chosen| onchoose.emit(chosen));
    let option = |choice: &Choice| {
        html! {
            <option key={choice.value.to_string()} value={&choice.value}
                selected={*choice.value == *value}>{ &choice.label }</option>
        }
    };
    let options = choices.chunk_by(|one, next| one.group == next.group).map(|choices| {
        let group = &choices[0].group;
        let options = choices.iter().map(option);
        if group.is_empty() {
            return options.collect::<Html>();
        }
        html! { <optgroup key={group.to_string()} label={group}>{ for options }</optgroup> }
    });
    html! {
        <label class="menu">
            <span class={label_class}>{ label }</span>
            <span class="select">
                <select ~value={value} data-testid={testid} {onchange}>{ for options }</select>
                { icon(Picture::DOWN) }
            </span>
        </label>
    }
}

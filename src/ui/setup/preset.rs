//! The form for a preset, whose keys depend on the library.

use crate::app::Path;
use crate::app::form::FieldKind;
use crate::ui::setup::object::parse_input;
use crate::ui::setup::{FormContext, field};
use crate::ui::widgets::Choice;
use leaseline::scenario::{Library, Preset, PresetSetting};
use yew::prelude::*;

/// Renders a menu of the lock service's presets, and the settings of the selected preset.
pub(super) fn form(context: &FormContext, path: &Path) -> Html {
    let service = &context.scenario.service;
    let presets = Preset::all().iter().filter(|preset| preset.system == service.system);
    let mut choices: Vec<_> = presets.map(|preset| field::plain_choice(&preset.name)).collect();
    if choices.is_empty() {
        return Html::default();
    }
    choices.insert(0, Choice::new("", "none"));

    let selected = service.preset.as_ref().map_or("", |library| library.preset.name.as_str());
    let set = string_setter(context, path);
    let settings = service.preset.iter().flat_map(|library| {
        library.preset.settings.iter().map(move |setting| input(context, path, library, setting))
    });
    html! { <>{ field::choice(path, "Preset", selected, &choices, set) }{ for settings }</> }
}

/// Renders one setting of a preset, as a menu if it has choices and as a text field otherwise.
fn input(context: &FormContext, path: &Path, library: &Library, setting: &PresetSetting) -> Html {
    let PresetSetting { name, default, choices, .. } = setting;
    let path = path.key(name);
    let value = library.get(name).map(|value| value.to_string());
    let set = string_setter(context, &path);
    if choices.is_empty() {
        return field::text_input(context, &path, name, &value.unwrap_or_default(), default, set);
    }
    let choices: Vec<_> = choices.iter().map(|choice| field::plain_choice(choice)).collect();
    field::choice(&path, name, value.as_ref().unwrap_or(default), &choices, set)
}

/// Returns a function that sets the string at `path`, or removes it when given an empty string.
fn string_setter(context: &FormContext, path: &Path) -> impl Fn(String) + 'static + use<> {
    let set_value = context.setter(path);
    move |text| set_value(parse_input(&text, FieldKind::String))
}

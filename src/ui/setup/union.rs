//! Forms for steps and faults, which are unions tagged by key.
//!
//! In the file, the name of one key says which variant a value is, and that key's value is the
//! *payload*: `{ "work": "1s" }` is a work step. A form has a menu of the variants, followed by the
//! inputs for the payload and for the keys beside it.

use crate::app::Path;
use crate::app::form::{self, FieldKind};
use crate::ui::setup::{FormContext, field, object};
use crate::ui::widgets::Choice;
use leaseline::model::service::FaultEffect;
use serde_json::Value;
use yew::prelude::*;

/// Renders the form for a program step.
pub(super) fn step(context: &FormContext, path: &Path) -> Html {
    let action = variant_key(context, path);
    let takes_time = path.field().property(action).kind() == FieldKind::Time;
    let payload = match action {
        _ if takes_time => {
            let label = if action == "wait_until" { "Until" } else { "For" };
            text(context, &path.key(action), label, FieldKind::Time)
        }
        "release" | "exit" => Html::default(),
        action => object::form(context, &path.key(action)),
    };
    let client = first_process(context);
    let new_step = move |keyword: &str| form::new_step(keyword, &client);
    html! {
        <div class="form">
            { menu(context, path, "Action", action, &path.field().variants(), new_step) }
            { payload }
            { text(context, &path.key("label"), "Label", FieldKind::String) }
        </div>
    }
}

/// Renders the form for a fault.
pub(super) fn fault(context: &FormContext, path: &Path) -> Html {
    let fault = variant_key(context, path);
    let payload = match fault {
        "service" => service_fault(context, path),
        "partition" => partition(context, &path.key(fault)),
        _ => object::form(context, &path.key(fault)),
    };
    // A fault of one message has no time of its own.
    let has_start = !matches!(fault, "delay" | "drop" | "duplicate");
    let has_end = !matches!(fault, "crash" | "shutdown" | "forget_fence");
    html! {
        <div class="form">
            { fault_menu(context, path, fault) }
            { payload }
            if has_start {
                { text(context, &path.key("at"), "At", FieldKind::Time) }
                if has_end {
                    { text(context, &path.key("for"), "For", FieldKind::Time) }
                    { text(context, &path.key("until"), "Until", FieldKind::Time) }
                }
            }
        </div>
    }
}

/// Renders the menu of the kinds of faults that the scenario can have.
fn fault_menu(context: &FormContext, path: &Path, current: &str) -> Html {
    let client = first_process(context);
    let resource = context.scenario.resources.first().map(|resource| resource.name.to_string());
    let mut faults = path.field().variants();
    faults.retain(|fault| match *fault {
        "forget_fence" => resource.is_some(),
        "shutdown" => context.scenario.group.is_none(),
        _ => true,
    });
    let new_fault = move |keyword: &str| match (keyword, &resource) {
        ("forget_fence", Some(resource)) => form::new_fault(keyword, resource),
        _ => form::new_fault(keyword, &client),
    };
    menu(context, path, "Fault", current, &faults, new_fault)
}

/// Renders the inputs that are specific to a fault of the lock service.
fn service_fault(context: &FormContext, path: &Path) -> Html {
    let system = context.scenario.service.system;
    let keywords: Vec<_> = system.faults().map(|fault| fault.keyword).collect();
    let written = context.text(&path.key("service"));
    let current = system.faults().find(|fault| Some(fault.keyword) == written);
    let keyword = current.map_or("", |fault| fault.keyword);
    html! {
        <>
            { menu(context, path, "What happens", keyword, &keywords, form::new_service_fault) }
            if current.is_some_and(|fault| fault.effect == FaultEffect::StepClock) {
                { text(context, &path.key("by"), "By", FieldKind::Time) }
            }
        </>
    }
}

/// Renders the inputs for the `partition` key at `path`.
fn partition(context: &FormContext, path: &Path) -> Html {
    // A string names the one process to isolate.
    if context.text(path).is_some() {
        return text(context, path, "Isolate", FieldKind::Process);
    }
    // An object has either `between`, or `from` and `to`, so show only the keys that it has.
    let Some(object) = path.get(&context.value).and_then(Value::as_object) else {
        return Html::default();
    };
    object.keys().map(|key| object::entry(context, path, key)).collect()
}

/// Returns the process that a new step or fault refers to, until the user chooses another.
fn first_process(context: &FormContext) -> String {
    context.processes.first().cloned().unwrap_or_default()
}

/// Returns the key that tags the union at `path`, or an empty string if it has none.
fn variant_key(context: &FormContext, path: &Path) -> &'static str {
    let Some(object) = path.get(&context.value) else { return "" };
    path.field().variants().into_iter().find(|key| object.get(key).is_some()).unwrap_or_default()
}

/// Renders the menu of union variants. Selecting one replaces the value with the result of `make`.
fn menu(
    context: &FormContext,
    path: &Path,
    label: &str,
    current: &str,
    keywords: &[&'static str],
    make: impl Fn(&str) -> Value + 'static,
) -> Html {
    let choices: Vec<_> =
        keywords.iter().map(|&keyword| Choice::new(keyword, keyword.replace('_', " "))).collect();
    let set = context.setter(path);
    field::choice(path, label, current, &choices, move |keyword| set(Some(make(&keyword))))
}

/// Renders a text input for the string at `path`.
fn text(context: &FormContext, path: &Path, label: &str, kind: FieldKind) -> Html {
    let placeholder = "";
    let value = context.text(path).unwrap_or_default();
    let set = context.setter(path);
    field::text_input(context, path, label, value, placeholder, move |text| {
        set(object::parse_input(&text, kind));
    })
}

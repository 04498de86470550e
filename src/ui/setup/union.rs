//! Forms for steps and faults, which are unions tagged by key.

use crate::app::Path;
use crate::app::form::{self, FieldKind};
use crate::ui::setup::{FormContext, field, object};
use leaseline::model::service::FaultEffect;
use serde_json::Value;
use yew::prelude::*;

/// Renders the form for a program step.
pub(super) fn step(context: &FormContext, path: &Path) -> Html {
    let action = variant_key(context, path);
    let payload = match action {
        _ if path.field().property(action).kind() == FieldKind::Time => {
            let label = if action == "wait_until" { "Until" } else { "For" };
            text(context, &path.key(action), label, FieldKind::Time)
        }
        "release" | "exit" => Html::default(),
        action => object::form(context, &path.key(action), false),
    };
    let client = context.processes.first().cloned().unwrap_or_default();
    html! {
        <div class="form">
            { menu(context, path, "Action", action, &path.field().variants(), move |keyword| form::new_step(keyword, &client)) }
            { payload }
            { text(context, &path.key("label"), "Label", FieldKind::String) }
        </div>
    }
}

/// Renders the form for a fault.
pub(super) fn fault(context: &FormContext, path: &Path) -> Html {
    let fault = variant_key(context, path);
    let payload = match fault {
        "service" => {
            let supported_faults = context.scenario.service.system.faults();
            let current = supported_faults
                .into_iter()
                .find(|fault| Some(fault.keyword) == context.text(&path.key("service")));
            let keywords: Vec<_> =
                context.scenario.service.system.faults().map(|fault| fault.keyword).collect();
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
        "partition" if context.text(&path.key(fault)).is_some() => {
            text(context, &path.key(fault), "Isolate", FieldKind::Process)
        }
        // A partition has either `between`, or `from` and `to`.
        "partition" => {
            let partition = path.key(fault);
            let keys =
                partition.get(&context.value).and_then(Value::as_object).into_iter().flatten();
            keys.map(|(key, _)| object::entry(context, &partition, key)).collect()
        }
        fault => object::form(context, &path.key(fault), false),
    };
    let is_timed = !["delay", "drop", "duplicate"].contains(&fault);
    let client = context.processes.first().cloned().unwrap_or_default();
    let resource = context.scenario.resources.first().map(|resource| resource.name.to_string());
    let mut faults = path.field().variants();
    faults.retain(|fault| *fault != "forget_fence" || resource.is_some());
    faults.retain(|fault| *fault != "shutdown" || context.scenario.group.is_none());
    let new_fault = move |keyword: &str| match (keyword, &resource) {
        ("forget_fence", Some(resource)) => form::new_fault(keyword, resource),
        _ => form::new_fault(keyword, &client),
    };
    html! {
        <div class="form">
            { menu(context, path, "Fault", fault, &faults, new_fault) }
            { payload }
            if is_timed {
                { text(context, &path.key("at"), "At", FieldKind::Time) }
                if !matches!(fault, "crash" | "shutdown" | "forget_fence") {
                    { text(context, &path.key("for"), "For", FieldKind::Time) }
                    { text(context, &path.key("until"), "Until", FieldKind::Time) }
                }
            }
        </div>
    }
}

fn variant_key(context: &FormContext, path: &Path) -> &'static str {
    let value = path.get(&context.value);
    let has_key = |key: &&&str| value.is_some_and(|object| object.get(**key).is_some());
    path.field().variants().iter().find(has_key).copied().unwrap_or_default()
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
        keywords.iter().map(|keyword| ((*keyword).to_owned(), keyword.replace('_', " "))).collect();
    let set = context.setter(path);
    field::choice(path, label, current, &choices, move |keyword| set(Some(make(&keyword))))
}

fn text(context: &FormContext, path: &Path, label: &str, kind: FieldKind) -> Html {
    let value = context.text(path).unwrap_or_default();
    let set = context.setter(path);
    field::text_input(context, path, label, (value, ""), move |text| {
        set(object::parse_input(&text, kind));
    })
}

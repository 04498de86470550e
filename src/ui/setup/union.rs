//! Steps and faults: objects whose key says what they are.

use crate::app::{Path, form};
use crate::ui::setup::{Sheet, field, object};
use leaseline::lease::FaultEffect;
use serde_json::Value;
use yew::prelude::*;

/// A form for one step of a program.
pub(super) fn step(sheet: &Sheet, path: &Path) -> Html {
    let action = key_of(sheet, path);
    let payload = match action {
        _ if path.field().property(action).kind() == form::FieldKind::Time => {
            let label = if action == "wait_until" { "Until" } else { "For" };
            text(sheet, &path.key(action), label)
        }
        "release" | "exit" => Html::default(),
        action => object::form(sheet, &path.key(action), false),
    };
    let client = sheet.processes.first().cloned().unwrap_or_default();
    html! {
        <div class="form">
            { menu(sheet, path, "Action", action, &path.field().variants(), move |word| form::new_step(word, &client)) }
            { payload }
            { text(sheet, &path.key("label"), "Label") }
        </div>
    }
}

/// A form for one fault.
pub(super) fn fault(sheet: &Sheet, path: &Path) -> Html {
    let fault = key_of(sheet, path);
    let payload = match fault {
        "service" => {
            let known = sheet.scenario.service.system.faults();
            let now =
                known.into_iter().find(|it| Some(it.word) == sheet.text(&path.key("service")));
            let words: Vec<_> = sheet.scenario.service.system.faults().map(|it| it.word).collect();
            let word = now.map_or("", |it| it.word);
            html! {
                <>
                    { menu(sheet, path, "What happens", word, &words, form::new_service_fault) }
                    if now.is_some_and(|it| it.effect == FaultEffect::StepClock) {
                        { text(sheet, &path.key("by"), "By") }
                    }
                </>
            }
        }
        "partition" if sheet.text(&path.key(fault)).is_some() => {
            text(sheet, &path.key(fault), "Cut off")
        }
        // A partition has either `between`, or `from` and `to`.
        "partition" => {
            let cut = path.key(fault);
            let keys = cut.get(&sheet.value).and_then(Value::as_object).into_iter().flatten();
            keys.map(|(key, _)| object::entry(sheet, &cut, key)).collect()
        }
        fault => object::form(sheet, &path.key(fault), false),
    };
    let timed = !["delay", "drop", "duplicate"].contains(&fault);
    let client = sheet.processes.first().cloned().unwrap_or_default();
    html! {
        <div class="form">
            { menu(sheet, path, "Fault", fault, &path.field().variants(), move |word| form::new_fault(word, &client)) }
            { payload }
            if timed {
                { text(sheet, &path.key("at"), "At") }
                if fault != "crash" { { text(sheet, &path.key("for"), "For") } }
            }
        </div>
    }
}

fn key_of(sheet: &Sheet, path: &Path) -> &'static str {
    let here = path.get(&sheet.value);
    let has = |key: &&&str| here.is_some_and(|it| it.get(**key).is_some());
    path.field().variants().iter().find(has).copied().unwrap_or_default()
}

/// What something is: another choice makes it anew, as that.
fn menu(
    sheet: &Sheet,
    path: &Path,
    label: &str,
    now: &str,
    words: &[&'static str],
    make: impl Fn(&str) -> Value + 'static,
) -> Html {
    let choices: Vec<_> =
        words.iter().map(|word| ((*word).to_owned(), word.replace('_', " "))).collect();
    let set = sheet.set(path);
    field::choice(path, label, now, &choices, move |word| set(Some(make(&word))))
}

fn text(sheet: &Sheet, path: &Path, label: &str) -> Html {
    let value = sheet.text(path).unwrap_or_default();
    let set = sheet.set(path);
    field::line(sheet, path, label, (value, ""), move |text| {
        set((!text.trim().is_empty()).then(|| object::time_or_text(text.trim()).into()));
    })
}

//! The setup form, which covers every key of the file format. The parser validates each edit.
//!
//! The form is generated from the file format's JSON Schema. It edits the scenario as JSON: each
//! input has a `Path`, such as `clients[0].lease`, and `path.field()` returns the schema of the
//! value there.

mod field;
mod list;
mod object;
mod preset;
mod union;

use crate::app::form::{Field, process_names};
use crate::app::{Command, Edit, FieldError, Path, ValueEdit};
use leaseline::scenario::{self, Scenario};
use serde_json::Value;
use std::rc::Rc;
use yew::prelude::*;

/// Properties of [`setup`].
#[derive(Clone, PartialEq)]
pub(crate) struct SetupProps {
    /// The committed scenario, excluding any preview.
    pub scenario: Rc<Scenario>,
    /// The scenario's lesson as JSON.
    pub lesson: Option<Value>,
    /// The part of the scenario whose section starts out open.
    pub opened: Path,
    /// The most recently rejected edit.
    pub rejection: Option<FieldError>,
    pub dispatch: Callback<Command>,
}

/// The state shared by all parts of the form.
pub(super) struct FormContext {
    /// The scenario and its lesson as JSON.
    value: Rc<Value>,
    /// The names of the processes.
    processes: Vec<String>,
    /// The path whose section starts out open, such as `clients[0].steps`.
    opened: String,
    scenario: Rc<Scenario>,
    rejection: Option<FieldError>,
    dispatch: Callback<Command>,
}

impl FormContext {
    /// Returns a function that sets the value at `path`, or removes it when given `None`.
    fn setter(&self, path: &Path) -> impl Fn(Option<Value>) + 'static + use<> {
        let dispatch = self.dispatch.clone();
        let path = path.clone();
        move |value| {
            let edit = value.map_or(ValueEdit::Remove, ValueEdit::Put);
            dispatch.emit(Command::Edit(Edit::Value(path.clone(), edit)));
        }
    }

    /// Returns a click handler that applies `edit` at `path`.
    fn click(&self, path: Path, edit: ValueEdit) -> Callback<MouseEvent> {
        self.dispatch.reform(move |_| Command::Edit(Edit::Value(path.clone(), edit.clone())))
    }

    /// Returns the rejected edit at `path`, if any.
    fn rejection_at(&self, path: &Path) -> Option<&FieldError> {
        self.rejection.as_ref().filter(|rejection| rejection.path == *path)
    }

    /// Returns the string at `path`, if there is one.
    fn text(&self, path: &Path) -> Option<&str> {
        path.get(&self.value)?.as_str()
    }
}

/// Renders the setup form.
pub(crate) fn setup(props: &SetupProps) -> Html {
    let scenario = &props.scenario;
    let mut value = scenario::print(scenario);
    if let Some(lesson) = &props.lesson {
        value["lesson"] = lesson.clone();
    }
    let context = FormContext {
        value: Rc::new(value),
        processes: process_names(scenario),
        opened: props.opened.to_string(),
        scenario: scenario.clone(),
        rejection: props.rejection.clone(),
        dispatch: props.dispatch.clone(),
    };

    // The plain keys of the root share one section. Each nested key gets a section of its own.
    let root = Path::default();
    let plain_keys = object::plain_form(&context, &root);
    let nested_keys = Field::root().properties().filter(|(_, field)| field.is_nested());
    let sections = nested_keys.map(|(key, _)| {
        let content = object::entry(&context, &root, key);
        collapsible(&context, key, &object::heading(key), Html::default(), content)
    });
    html! {
        <div class="setup-form" data-testid="setup">
            { collapsible(&context, "scenario", "Scenario", Html::default(), plain_keys) }
            { for sections }
        </div>
    }
}

/// Renders a collapsible section. The browser tracks whether it is open.
fn collapsible(
    context: &FormContext,
    key: &str,
    title: &str,
    buttons: Html,
    content: Html,
) -> Html {
    // A section starts out open if the opened path is its own or lies inside it.
    let rest = context.opened.strip_prefix(key);
    let open = rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']));
    html! {
        <div key={key.to_owned()} class="fold-item">
            <details class="fold" {open} data-testid={format!("fold-{key}")}>
                <summary><span class="fold-title">{ title }</span></summary>
                <div class="fold-body">{ content }</div>
            </details>
            // Keep the buttons out of `<summary>`, because interactive elements must not nest.
            { buttons }
        </div>
    }
}

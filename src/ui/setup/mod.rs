//! Every key of the format as a form: each change is one edit, judged by the format itself.

mod field;
mod list;
mod object;
mod union;

use crate::app::form::{Field, process_names};
use crate::app::{Command, Edit, Path, Refusal, ValueEdit};
use leaseline::scenario::{self, Scenario};
use serde_json::Value;
use std::rc::Rc;
use yew::prelude::*;

/// What [`setup`] shows.
#[derive(Clone, PartialEq)]
pub(crate) struct SetupProps {
    /// The scenario, without a gesture's preview.
    pub scenario: Rc<Scenario>,
    /// The lesson that is told of it.
    pub lesson: Option<Value>,
    /// The newest edit that was refused.
    pub refusal: Option<Refusal>,
    /// Takes commands.
    pub act: Callback<Command>,
}

/// What every form needs: the whole scenario as JSON, the names in it, and where edits go.
pub(super) struct Sheet {
    value: Rc<Value>,
    processes: Vec<String>,
    scenario: Rc<Scenario>,
    refusal: Option<Refusal>,
    act: Callback<Command>,
}

impl Sheet {
    /// What changes the value at a place when it is told the new one; none takes it away.
    fn set(&self, path: &Path) -> impl Fn(Option<Value>) + 'static + use<> {
        let (act, path) = (self.act.clone(), path.clone());
        move |value| {
            let edit = value.map_or(ValueEdit::Remove, ValueEdit::Put);
            act.emit(Command::Edit(Edit::Value(path.clone(), edit)));
        }
    }

    /// A click that makes an edit.
    fn click(&self, path: Path, edit: ValueEdit) -> Callback<MouseEvent> {
        self.act.reform(move |_| Command::Edit(Edit::Value(path.clone(), edit.clone())))
    }

    /// What was refused at a place.
    fn refused(&self, path: &Path) -> Option<&Refusal> {
        self.refusal.as_ref().filter(|it| it.path == *path)
    }

    fn text(&self, path: &Path) -> Option<&str> {
        path.get(&self.value)?.as_str()
    }
}

/// The scenario as a form.
pub(crate) fn setup(props: &SetupProps) -> Html {
    let scenario = &props.scenario;
    let mut value = scenario::print(scenario);
    if let Some(lesson) = &props.lesson {
        value["lesson"] = lesson.clone();
    }
    let sheet = Sheet {
        value: Rc::new(value),
        processes: process_names(scenario),
        scenario: scenario.clone(),
        refusal: props.refusal.clone(),
        act: props.act.clone(),
    };
    let root = Path::default();
    let sections =
        Field::root().properties().filter(|(_, field)| field.is_nested()).map(|(key, _)| {
            fold(key, &object::heading(key), Html::default(), object::entry(&sheet, &root, key))
        });
    html! {
        <div class="setup-form" data-testid="setup">
            { fold("scenario", "Scenario", Html::default(), object::form(&sheet, &root, true)) }
            { for sections }
        </div>
    }
}

/// A title that opens what belongs to it. The browser keeps whether it is open.
fn fold(key: &str, title: &str, buttons: Html, inside: Html) -> Html {
    html! {
        <div key={key.to_owned()} class="fold-item">
            <details class="fold" data-testid={format!("fold-{key}")}>
                <summary><span class="fold-title">{ title }</span></summary>
                <div class="fold-body">{ inside }</div>
            </details>
            // Beside the title, not in it: a button in what opens and closes would be two in one.
            { buttons }
        </div>
    }
}

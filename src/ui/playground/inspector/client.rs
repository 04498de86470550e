//! The settings of a client: its name, its steps and the way it keeps its lease.

use super::{Fields, moment, name_field};
use crate::app::edit::Moment;
use crate::app::edit::program::{UnrolledStep, json_path, step_at, unroll};
use crate::app::{
    App, Command, Edit, Path, Selection, ShownScenario, ValueEdit, control, describe, form,
};
use crate::ui::widgets::{Icon, TimeField, click, icon_button, option_switch, time_field};
use leaseline::scenario::{Action, Client, parse_duration, print};
use leaseline::sim::setting::SettingValue;
use leaseline::sim::sort::SortCompact as _;
use leaseline::sim::time::Duration;
use serde_json::Value;
use yew::prelude::*;

/// The shortest interval at which something can repeat.
const MIN_INTERVAL: Duration = Duration::from_millis(1);

pub(super) fn fields(app: &App, dispatch: &Callback<Command>, client: usize) -> Fields {
    let shown = app.shown();
    let json = print(&shown.scenario);
    let lease = LeaseFields {
        shown,
        json: &json,
        lease_path: Selection::Process(client).path(&shown.scenario).key("lease"),
        dispatch,
    };
    let moment_field =
        |label, testid, moment| moment::field(shown, dispatch, label, testid, moment);

    let name = &shown.scenario.clients[client].name;
    // The clients of a Raft group hold no lease.
    let has_lease = shown.scenario.group.is_none();
    let usual = html! {
        <>
            { name_field(app, dispatch, Selection::Process(client), name) }
            { moment_field("Starts at", "client-starts", Moment::ClientStart(client)) }
            { steps(shown, dispatch, client, &json) }
            if has_lease {
                { lease.field("renew_every", "Renews every", "client-renews", MIN_INTERVAL) }
            }
        </>
    };

    let switches = || control::client_switches(shown, client);
    let more = html! {
        if has_lease {
            { lease.field("retry_every", "Retries every", "client-retries", MIN_INTERVAL) }
            { lease.field("safety_margin", "Safety margin", "client-margin", Duration::ZERO) }
            { for switches().iter().map(|switch| option_switch(switch, dispatch)) }
        }
    };
    Fields { usual, more }
}

/// A renderer of the settings in a client's `lease` object.
struct LeaseFields<'a> {
    shown: &'a ShownScenario,
    /// The scenario as JSON.
    json: &'a Value,
    lease_path: Path,
    dispatch: &'a Callback<Command>,
}

impl LeaseFields<'_> {
    /// Renders the input for the duration at `key`. Emptying it restores the default.
    fn field(
        &self,
        key: &'static str,
        label: &'static str,
        testid: &'static str,
        min: Duration,
    ) -> Html {
        let path = self.lease_path.key(key);
        let written = path.get(self.json).and_then(Value::as_str);
        let duration = written.and_then(|text| parse_duration(text).ok());
        let placeholder = match written {
            // A keyword such as `never` is not a duration, so it appears as the placeholder.
            Some(keyword) if duration.is_none() => keyword.to_owned(),
            _ => default_text(self.shown, key),
        };
        let field = TimeField {
            placeholder,
            min,
            on_clear: written.map(|_| Edit::Value(path.clone(), ValueEdit::Remove)),
            ..TimeField::new(label, testid, duration)
        };
        time_field(field, put_duration(self.dispatch, path), self.dispatch)
    }
}

/// Returns the placeholder of a lease setting that is not set.
fn default_text(shown: &ShownScenario, key: &str) -> String {
    let Some(text) = form::default_text("lease", key, &shown.scenario.service) else {
        return String::new();
    };
    match parse_duration(&text) {
        Ok(duration) => describe::default_value(SettingValue::Duration(duration)),
        // The default is a keyword.
        Err(_) => text,
    }
}

/// Returns a callback that previews a duration at `path`.
pub(super) fn put_duration(dispatch: &Callback<Command>, path: Path) -> Callback<Duration> {
    dispatch.reform(move |duration: Duration| {
        Command::Preview(Edit::Value(path.clone(), ValueEdit::Put(duration.to_string().into())))
    })
}

/// Renders a client's steps as they are written, with the steps of a loop listed once.
fn steps(shown: &ShownScenario, dispatch: &Callback<Command>, client: usize, json: &Value) -> Html {
    let scenario = &shown.scenario;
    let program = &scenario.clients[client];
    let steps = written_steps(program);

    let row = |index: usize, step: &UnrolledStep| {
        let path = json_path(scenario, client, step.id)?;
        let duration_field = |label: &'static str, key, duration| {
            let field = TimeField {
                label: label.into(),
                testid: format!("step-{}-length", index + 1).into(),
                value: Some(duration),
                ..TimeField::default()
            };
            time_field(field, put_duration(dispatch, path.key(key)), dispatch)
        };
        let content = match step_at(program, &step.path)?.action {
            Action::Work(duration) => duration_field("Work", "work", duration),
            Action::Wait(duration) => duration_field("Wait", "wait", duration),
            _ => {
                let title = form::item_title("Step", index, path.get(json)?);
                html! { <span class="grow">{ describe::typeset(&title) }</span> }
            }
        };
        let remove_label = "Remove this step";
        let onremove = click(dispatch, Command::Edit(Edit::RemoveStep { client, step: step.id }));
        Some(html! {
            <li>
                { content }
                if let Some(times) = repeat_count(program, step) {
                    <span class="label">{ format!("×{times}") }</span>
                }
                { icon_button("step-remove", remove_label, remove_label, Icon::TRASH, onremove) }
            </li>
        })
    };
    let rows = steps.iter().enumerate().filter_map(|(index, step)| row(index, step));
    html! { <ol class="steps" aria-label="Steps" data-testid="steps">{ for rows }</ol> }
}

/// Returns each step of a program once, in the order of the file.
///
/// Unrolling lists a step once per iteration of its loop. All copies have the same path, which is
/// the step's index in the program followed by its index in each nested loop.
fn written_steps(program: &Client) -> Vec<UnrolledStep> {
    let mut steps = unroll(program);
    steps.sort_compact_by(|one, other| one.path.cmp(&other.path));
    steps.dedup_by(|later, first| later.path == first.path);
    steps
}

/// Returns the number of iterations of the innermost loop around `step`, if it is in a loop.
fn repeat_count(program: &Client, step: &UnrolledStep) -> Option<u32> {
    let (_, parent_path) = step.path.split_last()?;
    match step_at(program, parent_path)?.action {
        Action::Repeat { times, .. } => Some(times),
        _ => None,
    }
}

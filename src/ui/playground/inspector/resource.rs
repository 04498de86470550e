//! The settings of a resource.

use super::{Fields, amount_field, name_field, toggle};
use crate::app::{App, Command, Edit, Path, Selection, ShownScenario, ValueEdit, describe, form};
use crate::ui::widgets::{click, filtered_keyword_menu, keyword_menu};
use leaseline::model::resource::ResourceKind;
use leaseline::scenario::Check;
use yew::prelude::*;

pub(super) fn fields(app: &App, dispatch: &Callback<Command>, resource: usize) -> Fields {
    let shown = app.shown();
    // The plan has the defaults filled in, and the scenario has what the user wrote.
    let Some(settings) = shown.plan().resources.get(resource) else { return Fields::default() };
    let written = &shown.scenario.resources[resource];
    let path = Selection::Resource(resource).path(&shown.scenario);

    let checks = settings.checks.as_slice();
    let usual = html! {
        <>
            { name_field(app, dispatch, Selection::Resource(resource), &written.name) }
            if let Some(check) = settings.checks.only() {
                { check_menu(shown, resource, check, dispatch) }
            } else {
                // Multiple checks can be edited only in the setup form.
                <p class="field">
                    <span class="label">{ "Checks" }</span>
                    { describe::checks(checks) }
                </p>
            }
        </>
    };

    let kind_name = |kind: ResourceKind| describe::capitalized(kind.keyword());
    let kind_path = path.key("kind");
    let choose_kind =
        dispatch.reform(move |kind: ResourceKind| put(kind_path.clone(), kind.keyword()));
    let initial_path = path.key("initial");
    let initial_field =
        amount_field("Starts at", "resource-initial", initial_path, written.initial, dispatch);
    let other_fence_mode = if settings.fence_on_reads { "writes" } else { "reads-and-writes" };
    let onclick = click(dispatch, put(path.key("fence_on"), other_fence_mode));
    let more = html! {
        <>
            { keyword_menu("Kind", "resource-kind", settings.kind, kind_name, choose_kind) }
            if settings.kind == ResourceKind::Register { { initial_field } }
            if checks.iter().any(|check| check.compares_tokens()) {
                { toggle("Fence reads too", "fence-reads", settings.fence_on_reads, onclick) }
            }
        </>
    };
    Fields { usual, more }
}

/// Renders the menu of the checks that work with the lock service.
fn check_menu(
    shown: &ShownScenario,
    resource: usize,
    current: Check,
    dispatch: &Callback<Command>,
) -> Html {
    let system = shown.scenario.service.system;
    let is_supported = |check| form::can_check(system, check);
    let name = |check: Check| check.label().to_owned();
    let choose = dispatch.reform(move |check| Command::Edit(Edit::Check { resource, check }));
    filtered_keyword_menu("Checks", "resource-check", current, is_supported, name, choose)
}

/// Returns the command that sets the value at `path` to a keyword.
fn put(path: Path, keyword: &str) -> Command {
    Command::Edit(Edit::Value(path, ValueEdit::Put(keyword.into())))
}

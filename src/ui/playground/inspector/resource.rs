//! The settings of a resource.

use super::{Fields, amount_field, name_field, toggle};
use crate::app::{App, Command, Edit, Selection, ValueEdit, describe, form};
use crate::ui::widgets::{click, filtered_keyword_menu, keyword_menu};
use leaseline::Check;
use leaseline::model::resource::ResourceKind;
use yew::prelude::*;

pub(super) fn fields(app: &App, dispatch: &Callback<Command>, resource: usize) -> Fields {
    let shown = app.shown();
    // The plan has the defaults filled in, and the scenario has what the user wrote.
    let Some(settings) = shown.plan().resources.get(resource) else { return Fields::default() };
    let written = &shown.scenario.resources[resource];
    let path = Selection::Resource(resource).path(&shown.scenario);
    let initial_field = amount_field(
        "Starts at",
        "resource-initial",
        path.key("initial"),
        written.initial,
        dispatch,
    );
    let put = move |key: &str, keyword: &str| {
        Command::Edit(Edit::Value(path.key(key), ValueEdit::Put(keyword.into())))
    };
    let toggle_reads =
        put("fence_on", if settings.fence_on_reads { "writes" } else { "reads-and-writes" });
    let choose_kind = dispatch.reform(move |kind: ResourceKind| put("kind", kind.keyword()));

    let check_name = |check: Check| check.label().to_owned();
    let choose_check = dispatch.reform(move |check| Command::Edit(Edit::Check { resource, check }));
    let system = shown.scenario.service.system;
    let is_supported = move |check| form::can_check(system, check);
    let check_menu = |check| {
        filtered_keyword_menu(
            "Checks",
            "resource-check",
            check,
            is_supported,
            check_name,
            choose_check,
        )
    };
    let checks = settings.checks.as_slice();
    let usual = html! {
        <>
            { name_field(app, dispatch, Selection::Resource(resource), &written.name) }
            if let Some(check) = settings.checks.only() {
                { check_menu(check) }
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
    let onclick = click(dispatch, toggle_reads);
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

//! Fields for the selected client or resource.

use crate::app::describe;
use crate::app::edit::Moment;
use crate::app::{Command, Edit, Path, ShownScenario, ValueEdit, control, form};
use crate::ui::control::inspector::{amount_field, moment, toggle};
use crate::ui::control::{
    TimeField, filtered_keyword_menu, keyword_menu, option_switch, time_field,
};
use crate::ui::panel::click;
use leaseline::resource::Kind;
use leaseline::scenario::{parse_duration, print};
use leaseline::setting::Value;
use leaseline::time::Duration;
use yew::prelude::*;

/// Renders a client's start time and lease settings.
pub(super) fn client(shown: &ShownScenario, dispatch: &Callback<Command>, client: usize) -> Html {
    let (value, service) = (print(&shown.scenario), &shown.scenario.service);
    let client_path = Path::default().key("clients").item(client);
    let field = |path: Path,
                 (label, testid): (&'static str, &'static str),
                 default: Option<String>,
                 min: Duration| {
        let text = path.get(&value).and_then(|value| value.as_str());
        let default = default.map(|text| match parse_duration(&text) {
            Ok(duration) => describe::default_value(Value::Duration(duration)),
            Err(_) => format!("default {text}"),
        });
        let placeholder = default.unwrap_or_default();
        let duration = text.and_then(|text| parse_duration(text).ok());
        let field = TimeField { placeholder, min, ..TimeField::new(label, testid, duration) };
        let preview = dispatch.reform(move |duration: Duration| {
            let put = ValueEdit::Put(duration.to_string().into());
            Command::Preview(Edit::Value(path.clone(), put))
        });
        time_field(field, preview, dispatch)
    };
    let lease_field = |key: &'static str, names, min| {
        field(
            client_path.key("lease").key(key),
            names,
            form::default_text("lease", key, service),
            min,
        )
    };
    let first_grant = shown.run().report.history.grants.first();
    let can_take_over = first_grant.is_some_and(|grant| grant.client.index() != client);
    // Repeat intervals must be positive.
    let min_interval = Duration::from_millis(1);
    html! {
        <>
            { moment::field(shown, dispatch, ("starts at", "client-starts"), Moment::ClientStart(client)) }
            if can_take_over {
                { moment::field(shown, dispatch, ("takes over at", "client-takeover"), Moment::Takeover(client)) }
            }
            { lease_field("renew_every", ("renews every", "client-renews"), min_interval) }
            { lease_field("retry_every", ("retries every", "client-retries"), min_interval) }
            { lease_field("safety_margin", ("safety margin", "client-margin"), Duration::ZERO) }
            { for control::client_switches(shown, client).iter().map(|switch| option_switch(switch, dispatch)) }
        </>
    }
}

/// Renders a resource's kind and check, and the settings that depend on them.
pub(super) fn resource(
    shown: &ShownScenario,
    dispatch: &Callback<Command>,
    resource: usize,
) -> Html {
    let Some(settings) = shown.plan().resources.get(resource) else { return Html::default() };
    let path = Path::default().key("resources").item(resource);
    let initial = (path.key("initial"), shown.scenario.resources[resource].initial);
    let put = move |key: &str, keyword: &str| {
        Command::Edit(Edit::Value(path.key(key), ValueEdit::Put(keyword.into())))
    };
    let toggle_reads =
        put("fence_on", if settings.fence_on_reads { "writes" } else { "reads-and-writes" });
    let choose_kind = dispatch.reform(move |kind: Kind| put("kind", kind.keyword()));
    let name = |check| describe::check(check).to_owned();
    let choose = dispatch.reform(move |check| Command::Edit(Edit::Check { resource, check }));
    let system = shown.scenario.service.system;
    let is_supported = move |check| form::can_check(system, check);
    html! {
        <>
            { keyword_menu("kind", "resource-kind", settings.kind, |kind: Kind| describe::capitalized(kind.keyword()), choose_kind) }
            if settings.kind == Kind::Register { { amount_field("starts at", "resource-initial", initial, dispatch) } }
            // Multiple checks can be edited only in the setup form.
            if let Some(check) = settings.checks.only() {
                { filtered_keyword_menu("checks", "resource-check", (check, is_supported), name, choose) }
            }
            if settings.checks.as_slice().iter().any(|check| check.compares_tokens()) {
                { toggle("Fence reads", "fence-reads", settings.fence_on_reads, click(dispatch, toggle_reads)) }
            }
        </>
    }
}

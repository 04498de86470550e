//! Fields for the selected client or resource.

use crate::app::describe;
use crate::app::{Command, Edit, Path, ShownScenario, ValueEdit, form};
use crate::ui::control::{TimeField, filtered_keyword_menu, time_field};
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
            Ok(duration) => describe::default(Value::Duration(duration)),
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
    // Repeat intervals must be positive.
    let min_interval = Duration::from_millis(1);
    html! {
        <>
            { field(client_path.key("starts"), ("starts at", "client-starts"), Some("0s".to_owned()), Duration::ZERO) }
            { lease_field("renew_every", ("renews every", "client-renews"), min_interval) }
            { lease_field("retry_every", ("retries every", "client-retries"), min_interval) }
            { lease_field("safety_margin", ("safety margin", "client-margin"), Duration::ZERO) }
        </>
    }
}

/// Renders the menu that selects a resource's check.
pub(super) fn resource(
    shown: &ShownScenario,
    dispatch: &Callback<Command>,
    resource: usize,
) -> Html {
    // Multiple checks can be edited only in the setup form.
    let settings = shown.plan().resources.get(resource);
    let Some(check) = settings.and_then(|settings| settings.checks.only()) else {
        return Html::default();
    };
    let name = |check| describe::check(check).to_owned();
    let choose = dispatch.reform(move |check| Command::Edit(Edit::Check { resource, check }));
    let system = shown.scenario.service.system;
    let is_supported = move |check| form::can_check(system, check);
    filtered_keyword_menu("checks", "resource-check", (check, is_supported), name, choose)
}

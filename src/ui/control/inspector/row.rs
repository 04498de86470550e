//! A whole row: the settings of a client or of a resource.

use crate::app::describe;
use crate::app::{Command, Edit, Path, Shown, ValueEdit, form};
use crate::ui::control::{TimeField, some_words_menu, time_field};
use leaseline::scenario::{parse_duration, print};
use leaseline::setting::Value;
use leaseline::time::Duration;
use yew::prelude::*;

/// When a client starts, and how it handles its lease.
pub(super) fn client(shown: &Shown, act: &Callback<Command>, client: usize) -> Html {
    let (value, service) = (print(&shown.scenario), &shown.scenario.service);
    let here = Path::default().key("clients").item(client);
    let field = |path: Path,
                 (label, testid): (&'static str, &'static str),
                 default: Option<String>,
                 min: Duration| {
        let text = path.get(&value).and_then(|it| it.as_str());
        let default = default.map(|text| match parse_duration(&text) {
            Ok(length) => describe::default(Value::Duration(length)),
            Err(_) => format!("default {text}"),
        });
        let placeholder = default.unwrap_or_default();
        let length = text.and_then(|text| parse_duration(text).ok());
        let field = TimeField { placeholder, min, ..TimeField::new(label, testid, length) };
        let preview = act.reform(move |length: Duration| {
            let put = ValueEdit::Put(length.to_string().into());
            Command::Preview(Edit::Value(path.clone(), put))
        });
        time_field(field, preview, act)
    };
    let of_lease = |key: &'static str, names, min| {
        field(here.key("lease").key(key), names, form::default_text("lease", key, service), min)
    };
    // What happens again and again needs some time in between.
    let least = Duration::from_millis(1);
    html! {
        <>
            { field(here.key("starts"), ("starts at", "client-starts"), Some("0s".to_owned()), Duration::ZERO) }
            { of_lease("renew_every", ("renews every", "client-renews"), least) }
            { of_lease("retry_every", ("asks again every", "client-retries"), least) }
            { of_lease("safety_margin", ("stops before expiry by", "client-margin"), Duration::ZERO) }
        </>
    }
}

/// What a resource checks.
pub(super) fn resource(shown: &Shown, act: &Callback<Command>, resource: usize) -> Html {
    // Several checks at one resource are chosen in the form of every key.
    let settings = shown.plan().resources.get(resource);
    let Some(check) = settings.and_then(|it| it.checks.only()) else { return Html::default() };
    let name = |check| describe::check(check).to_owned();
    let choose = act.reform(move |check| Command::Edit(Edit::Check { resource, check }));
    let system = shown.scenario.service.system;
    let can_be = move |check| form::can_check(system, check);
    some_words_menu("checks", "resource-check", (check, can_be), name, choose)
}

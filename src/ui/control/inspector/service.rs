//! Fields for the lock service: system, TTL and system-specific settings.

use crate::app::describe;
use crate::app::{App, Command, Edit, Path, ShownScenario, ValueEdit};
use crate::ui::control::drop_down::drop_down;
use crate::ui::control::{Choice, TimeField, keyword_menu, menu, time_field};
use crate::ui::panel::click;
use leaseline::lease::System;
use leaseline::protocol::Ttl;
use leaseline::scenario::{Scenario, Service};
use leaseline::setting::{Kind, SettingType as _, Value};
use leaseline::time::Duration;
use std::rc::Rc;
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// The slider's maximum, unless the current TTL is longer.
const SLIDER_MAX: Duration = Duration::from_seconds(30);
/// The slider's step and minimum.
const SLIDER_STEP: Duration = Duration::from_millis(500);

pub(super) fn fields(app: &App, dispatch: &Callback<Command>) -> Html {
    let shown = app.shown();
    let service = &shown.scenario.service;
    let system = service.system;
    let choose = dispatch.reform(|system| Command::Edit(Edit::System(system)));
    let panels = &app.panels.layout;
    let toggle_info = panels.update(|panels| panels.system_info = !panels.system_info);
    let extra_fields = html! {
        <div class="card">
            { for library_fields(service, dispatch) }
            if service.preset_value("renew_every").is_none() { { renewal_field(shown, dispatch) } }
            { for system_fields(service, dispatch) }
        </div>
    };
    html! {
        <>
            { keyword_menu("system", "service", system, |system: System| system.name.to_owned(), choose) }
            { ttl_field(shown, dispatch) }
            { drop_down("more-settings", "More…", extra_fields) }
            <button type="button" class="button" data-testid="about-system" onclick={click(dispatch, toggle_info)}
                aria-expanded={if panels.system_info { "true" } else { "false" }}>{ format!("About {}", system.name) }</button>
        </>
    }
}

/// Renders a notice about other settings that changed along with the system.
pub(super) fn change_notice(app: &App) -> Html {
    app.document.system_change_summary().map_or_else(Html::default, |message| {
        html! { <p class="changed" role="status" data-testid="changed">{ describe::typeset(&message) }</p> }
    })
}

/// Returns the label, path, explicit value and default of the setting that determines the TTL.
fn ttl_setting(service: &Service) -> (&'static str, Path, Option<Value>, Value) {
    let path = Path::default().key("service");
    if let (None, Some(library), Some(name)) =
        (service.ttl, &service.preset, service.setting_name("ttl"))
        && let Some(setting) = library.preset.settings.iter().find(|setting| setting.name == name)
    {
        return (name, path.key("preset").key(name), library.get(name), setting.default_value());
    }
    ("TTL", path.key("ttl"), service.ttl.map(Ttl::to_value), service.default_ttl().to_value())
}

fn ttl_field(shown: &ShownScenario, dispatch: &Callback<Command>) -> Html {
    let service = &shown.scenario.service;
    let (label, path, configured, default) = ttl_setting(service);
    let default = describe::default_value(default);
    let (value, ttl) = (configured.and_then(Duration::from_value), shown.ttl().duration());
    let preview = dispatch.reform(|ttl| Command::Preview(Edit::Ttl(Ttl::After(ttl))));
    let max_ttl = ttl.unwrap_or_default().max(SLIDER_MAX);
    let steps = |duration: Duration| (duration.micros() / SLIDER_STEP.micros()).to_string();
    let oninput = preview.reform(|event: InputEvent| {
        let value = event.target_unchecked_into::<HtmlInputElement>().value();
        SLIDER_STEP.times(value.parse().unwrap_or(1))
    });
    let aria_text = ttl.map_or_else(|| "never expires".to_owned(), describe::spoken_duration);
    let placeholder = match configured {
        Some(Value::Never) => "never".to_owned(),
        _ => default.clone(),
    };
    let field = TimeField {
        placeholder,
        min: Duration::from_millis(1),
        step: SLIDER_STEP,
        // Clearing the field restores the default.
        on_clear: configured.map(|_| Edit::Value(path, ValueEdit::Remove)),
        ..TimeField::new(label, "ttl", value)
    };
    html! {
        <div class="ttl">
            { time_field(field, preview, dispatch) }
            if configured.is_some() { <span class="default">{ default }</span> }
            <input type="range" aria-label={label} aria-valuetext={aria_text} min="1"
                max={steps(max_ttl)} value={ttl.map(steps)} {oninput}
                onchange={dispatch.reform(|_: Event| Command::Commit)} />
        </div>
    }
}

/// Renders the field that sets the renewal interval of all clients.
fn renewal_field(shown: &ShownScenario, dispatch: &Callback<Command>) -> Html {
    let scenario = shown.scenario.clone();
    let default_interval = scenario.service.default_client(shown.ttl()).renew_every.to_value();
    let mut intervals = scenario.clients.iter().map(|client| client.lease.renew_every);
    let first = intervals.next().flatten();
    let all_equal = intervals.all(|other| other == first);
    let field = TimeField {
        placeholder: if all_equal {
            describe::default_value(default_interval)
        } else {
            "various".to_owned()
        },
        min: Duration::from_millis(1),
        ..TimeField::new("Clients renew every", "all-renew", first.flatten().filter(|_| all_equal))
    };
    let preview = dispatch.reform(move |interval: Duration| {
        let mut scenario = Scenario::clone(&scenario);
        scenario
            .clients
            .iter_mut()
            .for_each(|client| client.lease.renew_every = Some(Some(interval)));
        let description = format!("The clients renew every {}", describe::duration(interval));
        Command::Preview(Edit::Replace(Rc::new(scenario), description))
    });
    time_field(field, preview, dispatch)
}

/// Renders the preset's settings, except for the setting that the TTL field shows.
fn library_fields(service: &Service, dispatch: &Callback<Command>) -> Vec<Html> {
    let Some(library) = &service.preset else { return Vec::new() };
    let settings = library.preset.settings.iter();
    let others = settings.filter(|setting| service.setting_name("ttl") != Some(&setting.name));
    let fields = others.map(|setting| SettingField {
        key: &setting.name,
        label: setting.name.clone(),
        path: Path::default().key("service").key("preset").key(&setting.name),
        keywords: setting.choices.iter().map(String::as_str).collect(),
        configured: library.get(&setting.name),
        default: setting.default_value(),
    });
    fields.map(|field| field.render(dispatch)).collect()
}

/// Renders the system-specific settings, except for those that the preset determines.
fn system_fields(service: &Service, dispatch: &Callback<Command>) -> Vec<Html> {
    let fields = service.system.settings.iter().map(|(setting, default)| SettingField {
        key: setting.key,
        label: describe::capitalized(&setting.key.replace('_', " ")),
        path: Path::default().key("service").key(setting.key),
        keywords: if let Kind::Keyword(keywords) = setting.kind { keywords() } else { Vec::new() },
        configured: service.settings.iter().find(|set| set.0 == setting.key).map(|set| set.1),
        default: *default,
    });
    fields
        .filter(|field| field.configured.is_some() || service.preset_value(field.key).is_none())
        .map(|field| field.render(dispatch))
        .collect()
}

/// The input for a setting of a system or a preset.
struct SettingField {
    key: &'static str,
    label: String,
    path: Path,
    keywords: Vec<&'static str>,
    configured: Option<Value>,
    default: Value,
}

impl SettingField {
    fn render(self, dispatch: &Callback<Command>) -> Html {
        let Self { key, label, path, keywords, configured, default } = self;
        let current = configured.unwrap_or(default).to_string();
        match default {
            Value::Keyword(default) => {
                let choices = keywords.into_iter().map(|keyword| {
                    let note = if keyword == default { " (default)" } else { "" };
                    Choice::new(keyword, format!("{}{note}", keyword.replace('-', " ")))
                });
                let choose = dispatch.reform(move |keyword: String| {
                    Command::Edit(Edit::Value(path.clone(), ValueEdit::Put(keyword.into())))
                });
                menu(label, key, &current, choices.collect(), choose)
            }
            Value::Duration(_) | Value::Never => {
                let duration = configured.and_then(Duration::from_value);
                let field = TimeField {
                    label: label.into(),
                    placeholder: describe::default_value(default),
                    on_clear: duration.map(|_| Edit::Value(path.clone(), ValueEdit::Remove)),
                    ..TimeField::new("", key, duration)
                };
                let preview = dispatch.reform(move |duration: Duration| {
                    let put = ValueEdit::Put(duration.to_string().into());
                    Command::Preview(Edit::Value(path.clone(), put))
                });
                time_field(field, preview, dispatch)
            }
            Value::Number(_) => {
                html! { <span>{ label }{ " " }<span class="default">{ current }</span></span> }
            }
        }
    }
}

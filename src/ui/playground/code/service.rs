//! Fields for the lock service: system, TTL and system-specific settings.
//!
//! A setting can come from three places. A value in the scenario overrides the *preset*, which
//! describes a client library in that library's own terms. The preset in turn overrides the
//! defaults of the *system*, the kind of lock service.

use crate::app::command::Command;
use crate::app::describe;
use crate::app::edit::{Edit, Path, ValueEdit, issues_tokens};
use crate::app::run::ShownScenario;
use crate::app::state::App;
use crate::ui::playground::fields::{Fields, Input, amount_field, put_duration};
use crate::ui::widgets::{Choice, TimeField, keyword_menu, menu, time_field};
use leaseline_engine::model::service::{System, SystemSetting};
use leaseline_engine::scenario::{Scenario, Service};
use leaseline_engine::sim::protocol::Ttl;
use leaseline_engine::sim::setting::{SettingKind, SettingType as _, SettingValue};
use leaseline_engine::sim::time::Duration;
use std::rc::Rc;
use yew::prelude::*;

pub(super) fn fields(app: &App, dispatch: &Callback<Command>) -> Fields {
    let shown = app.shown();
    let service = &shown.scenario.service;
    let preset_sets_renewal = service.preset_value("renew_every").is_some();
    let usual = html! {
        <>
            { system_menu(shown, "lock-system", dispatch) }
            { ttl_field(shown, "lock-ttl", dispatch) }
            if !preset_sets_renewal { { renewal_field(shown, dispatch) } }
            if issues_tokens(shown.run()) == Some(true) { { first_token_field(service, dispatch) } }
            { network_field(&shown.scenario, dispatch) }
        </>
    };
    let more =
        library_fields(service, dispatch).into_iter().chain(system_fields(service, dispatch));
    Fields { usual, more: more.collect() }
}

fn network_field(scenario: &Scenario, dispatch: &Callback<Command>) -> Html {
    let delay = scenario.network.default_one_way();
    let field = TimeField::new("Network delay, one way", "network-delay", Some(delay));
    let path = Path::default().key("network").key("one_way");
    time_field(field, put_duration(dispatch, path), dispatch)
}

fn first_token_field(service: &Service, dispatch: &Callback<Command>) -> Html {
    let token = service.first_token.unwrap_or(service.system.first_token);
    let path = Path::default().key("service").key("first_token");
    amount_field(Input::new("First token", "first-token", token.to_string()), path, dispatch)
}

/// Renders the menu of lock services.
pub(crate) fn system_menu(
    shown: &ShownScenario,
    testid: &'static str,
    dispatch: &Callback<Command>,
) -> Html {
    let choose = dispatch.reform(|system| Command::Edit(Edit::System(system)));
    keyword_menu("System", testid, shown.scenario.service.system, system_label, choose)
}

/// Returns a name that says what the menu is about even while the default system is selected.
fn system_label(system: System) -> String {
    if system == Service::default().system {
        format!("{} lock", system.name)
    } else {
        system.name.to_owned()
    }
}

/// The setting that determines the TTL.
struct TtlSetting {
    label: &'static str,
    path: Path,
    /// The value in the scenario, or `None` if the default applies.
    configured: Option<SettingValue>,
    default: SettingValue,
}

impl TtlSetting {
    fn of(service: &Service) -> Self {
        Self::from_preset(service).unwrap_or_else(|| Self {
            label: "Expires after",
            path: Path::default().key("service").key("ttl"),
            configured: service.ttl.map(Ttl::to_value),
            default: service.default_ttl().to_value(),
        })
    }

    /// Returns the library's own setting for the TTL, unless an explicit TTL overrides it.
    fn from_preset(service: &Service) -> Option<Self> {
        if service.ttl.is_some() {
            return None;
        }
        let library = service.preset.as_ref()?;
        let name = service.setting_name("ttl")?;
        let setting = library.preset.settings.iter().find(|setting| setting.name == name)?;
        Some(Self {
            label: name,
            path: Path::default().key("service").key("preset").key(name),
            configured: library.get(name),
            default: setting.default_value(),
        })
    }
}

/// Renders the input for the TTL, or for the library setting that determines it.
pub(crate) fn ttl_field(
    shown: &ShownScenario,
    testid: &'static str,
    dispatch: &Callback<Command>,
) -> Html {
    let TtlSetting { label, path, configured, default } = TtlSetting::of(&shown.scenario.service);
    // `None` if the lease never expires.
    let value = Duration::from_value(configured.unwrap_or(default));
    let field = TimeField {
        placeholder: if value.is_some() {
            describe::default_value(default)
        } else {
            "never".to_owned()
        },
        min: Duration::from_millis(1),
        step: Duration::from_millis(500),
        on_never: Some(Edit::Ttl(Ttl::Never)),
        // Clearing the field restores the default.
        on_clear: configured.map(|_| Edit::Value(path, ValueEdit::Remove)),
        ..TimeField::new(label, testid, value)
    };
    let preview = dispatch.reform(|ttl| Command::Preview(Edit::Ttl(Ttl::After(ttl))));
    let field = time_field(field, preview, dispatch);
    if shown.scenario.service.preset.is_some() { untranslated(field) } else { field }
}

/// Renders the field that sets the renewal interval of all clients.
fn renewal_field(shown: &ShownScenario, dispatch: &Callback<Command>) -> Html {
    let scenario = shown.scenario.clone();
    let default_interval = scenario.service.default_client(shown.ttl()).renew_every.to_value();

    // An interval is `None` if it is not set, and `Some(None)` if the client never renews.
    let mut intervals = scenario.clients.iter().map(|client| client.lease.renew_every);
    let first = intervals.next().flatten();
    let all_equal = intervals.all(|other| other == first);
    let common_interval = if all_equal { first.flatten() } else { None };
    let field = TimeField {
        placeholder: if all_equal {
            describe::default_value(default_interval)
        } else {
            "various".to_owned()
        },
        min: Duration::from_millis(1),
        ..TimeField::new("Clients renew every", "all-renew", common_interval)
    };

    let preview = dispatch.reform(move |interval: Duration| {
        let mut scenario = Scenario::clone(&scenario);
        for client in &mut scenario.clients {
            client.lease.renew_every = Some(Some(interval));
        }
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
    fields.map(|field| untranslated(field.render(dispatch))).collect()
}

/// Keeps a translator away from a field whose label is a name in the user's code.
fn untranslated(field: Html) -> Html {
    html! { <span class="contents" translate="no">{ field }</span> }
}

/// Renders the system-specific settings, except for those that the preset determines.
fn system_fields(service: &Service, dispatch: &Callback<Command>) -> Vec<Html> {
    let configured_value = |key| {
        let (_, value) = service.settings.iter().find(|(set_key, _)| *set_key == key)?;
        Some(*value)
    };

    let mut fields = Vec::new();
    for SystemSetting { setting, default } in service.system.settings {
        let configured = configured_value(setting.key);
        let is_set_by_preset = configured.is_none() && service.preset_value(setting.key).is_some();
        if is_set_by_preset {
            continue;
        }

        let keywords = match setting.kind {
            SettingKind::Keyword(list_keywords) => list_keywords(),
            _ => Vec::new(),
        };
        let field = SettingField {
            key: setting.key,
            label: describe::capitalized(&setting.key.replace('_', " ")),
            path: Path::default().key("service").key(setting.key),
            keywords,
            configured,
            default: *default,
        };
        fields.push(field.render(dispatch));
    }
    fields
}

/// The input for a setting of a system or a preset.
struct SettingField {
    /// The setting's key in the file, which is also the input's test id.
    key: &'static str,
    label: String,
    path: Path,
    /// The values that a keyword setting can have.
    keywords: Vec<&'static str>,
    /// The value in the scenario, or `None` if the default applies.
    configured: Option<SettingValue>,
    default: SettingValue,
}

impl SettingField {
    /// Renders the kind of input that suits the default value.
    fn render(self, dispatch: &Callback<Command>) -> Html {
        let Self { key, label, path, keywords, configured, default } = self;
        let current = configured.unwrap_or(default).to_string();
        match default {
            SettingValue::Keyword(default) => {
                let choices = keywords.into_iter().map(|keyword| {
                    let note = if keyword == default { " (default)" } else { "" };
                    Choice::new(keyword, format!("{}{note}", keyword.replace('-', " ")))
                });
                let choose = dispatch.reform(move |keyword: String| {
                    Command::Edit(Edit::Value(path.clone(), ValueEdit::Put(keyword.into())))
                });
                menu(label, key, &current, choices.collect(), choose)
            }
            SettingValue::Duration(_) | SettingValue::Never => {
                let duration = configured.and_then(Duration::from_value);
                let field = TimeField {
                    label: label.into(),
                    testid: key.into(),
                    value: duration,
                    placeholder: describe::default_value(default),
                    on_clear: duration.map(|_| Edit::Value(path.clone(), ValueEdit::Remove)),
                    ..TimeField::default()
                };
                time_field(field, put_duration(dispatch, path), dispatch)
            }
            SettingValue::Number(_) => {
                amount_field(Input::new(label, key, current), path, dispatch)
            }
        }
    }
}

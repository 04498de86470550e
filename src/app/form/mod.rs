//! The model of the setup form. It follows the JSON Schema, so a new key needs no code here.

mod field;
mod item;

use leaseline::model::resource::Check;
use leaseline::model::service::System;
use leaseline::scenario::Service;
use leaseline::sim::protocol::LeaseOverrides;
use leaseline::sim::setting::{SettingType as _, SettingValue};

pub(crate) use field::{Field, FieldKind};
pub(crate) use item::{
    copy_item, item_title, new_fault, new_item, new_object, new_service_fault, new_step, noun,
    process_names,
};

/// Returns the keys of an object, omitting settings that belong only to other lock services.
pub(crate) fn keys(object: Field, system: System) -> impl Iterator<Item = (&'static str, Field)> {
    let is_service = object.type_name() == "Service";
    // The schema of `Service` lists the settings of all lock services together.
    let belongs_only_to_others = move |key: &str| {
        system.setting(key).is_none()
            && System::ALL.iter().any(|other| other.setting(key).is_some())
    };
    object.properties().filter(move |(key, _)| !(is_service && belongs_only_to_others(key)))
}

/// Returns `true` if `system` supports `check`. Only some lock services support the lock key check.
pub(crate) fn can_check(system: System, check: Check) -> bool {
    check != Check::LockKey || system.supports_lock_key
}

/// Returns the default value of `key` in the object named `parent`. Returns `None` unless the
/// default depends on the lock service.
pub(crate) fn default_text(parent: &str, key: &str, service: &Service) -> Option<String> {
    let system = service.system;
    let value = match parent {
        "lease" => {
            let defaults = service.default_client(service.effective_ttl());
            LeaseOverrides::from(defaults).get(key)?
        }
        "service" if key == "ttl" => service.default_ttl().to_value(),
        "service" if key == "first_token" => SettingValue::Number(system.first_token),
        "service" => {
            let default = system.setting(key)?.default;
            service.preset_value(key).unwrap_or(default)
        }
        _ => return None,
    };
    Some(value.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn omitted_setting_shows_its_default() {
        let lookup = |kind, key| default_text(kind, key, &Service::default());
        assert_eq!(lookup("lease", "retry_every").as_deref(), Some("500ms"));
        assert_eq!(lookup("lease", "loss_detection").as_deref(), Some("reply"));
        assert_eq!(lookup("service", "ttl").as_deref(), Some("10s"));
        assert_eq!(lookup("client", "name"), None);
    }

    #[test]
    fn offers_only_supported_checks() {
        for system in System::ALL {
            let text = format!(
                r#"{{ "leaseline": 1, "service": {{ "system": "{}" }},
                    "resources": [{{ "name": "data", "check": "lock-key" }}],
                    "clients": [{{ "name": "A",
                                  "steps": [{{ "acquire": {{}} }}, {{ "write": "a" }}] }}] }}"#,
                system.keyword
            );
            let is_allowed = leaseline::Document::parse(&text).is_ok();
            assert_eq!(can_check(*system, Check::LockKey), is_allowed, "{}", system.keyword);
            assert!(can_check(*system, Check::Token));
        }
    }
}

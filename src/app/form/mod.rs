//! The model of the setup form. It follows the format's JSON Schema, so a new key needs no code here.

mod field;
mod item;

use leaseline::lease::System;
use leaseline::protocol::LeaseChoices;
use leaseline::resource::Check;
use leaseline::scenario::Service;
use leaseline::setting::{Typed as _, Value};

pub(crate) use field::{Field, FieldKind};
pub(crate) use item::{
    copied, item_title, new_fault, new_item, new_object, new_service_fault, new_step, noun,
    process_names,
};

/// Returns the keys of an object, without the settings of other systems.
pub(crate) fn keys(object: Field, system: System) -> impl Iterator<Item = (&'static str, Field)> {
    object.properties().filter(move |(key, _)| {
        let has_key = |system: &System| system.settings.iter().any(|(own, _)| own.key == *key);
        object.type_name() != "Service" || has_key(&system) || !System::ALL.iter().any(has_key)
    })
}

/// Whether a resource can check that with this lock service: not every store can look at the lock.
pub(crate) fn can_check(system: System, check: Check) -> bool {
    check != Check::LockKey || system.guards_own_store
}

/// Returns the default of `key` in the object under `parent`, if it depends on the system.
pub(crate) fn default_text(parent: &str, key: &str, service: &Service) -> Option<String> {
    let system = service.system;
    let value = match parent {
        "lease" => {
            let usual = service.usual_client(service.ttl.unwrap_or(system.ttl));
            LeaseChoices::from(usual).get(key)?
        }
        "service" if key == "ttl" => system.ttl.to_value(),
        "service" if key == "first_token" => Value::Number(system.first_token),
        "service" => system.settings.iter().find(|(setting, _)| setting.key == key)?.1,
        _ => return None,
    };
    Some(value.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_omitted_setting_shows_what_it_means() {
        let of = |kind, key| default_text(kind, key, &Service::default());
        assert_eq!(of("lease", "retry_every").as_deref(), Some("500ms"));
        assert_eq!(of("lease", "learns_of_loss").as_deref(), Some("reply"));
        assert_eq!(of("service", "ttl").as_deref(), Some("10s"));
        assert_eq!(of("client", "name"), None);
    }

    /// What is offered is what the format accepts.
    #[test]
    fn a_check_that_a_lock_service_does_not_allow_is_not_offered() {
        for system in System::ALL {
            let text = format!(
                r#"{{ "leaseline": 1, "service": {{ "system": "{}" }},
                    "resources": [{{ "name": "data", "check": "lock-key" }}],
                    "clients": [{{ "name": "A", "steps": [{{ "acquire": {{}} }}, {{ "write": "a" }}] }}] }}"#,
                system.word
            );
            let is_allowed = leaseline::Document::parse(&text).is_ok();
            assert_eq!(can_check(*system, Check::LockKey), is_allowed, "{}", system.word);
            assert!(can_check(*system, Check::Token));
        }
    }
}

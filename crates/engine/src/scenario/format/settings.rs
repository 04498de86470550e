//! Keys that are declared in tables: lease settings and the settings of each system.

use std::marker::PhantomData;
use std::sync::LazyLock;

use schemars::{Schema, SchemaGenerator, json_schema};
use serde::de::{Error as _, MapAccess};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::{Map, Value};

use super::adapters::out_of_range;
use super::scalars::{duration, keyword_index, ttl};
use crate::codec::{FromMap, MapVisitor, Parse, pairs};
use crate::model::service::{System, SystemSetting};
use crate::sim::protocol::{LeaseOverrides, Ttl};
use crate::sim::setting::{Setting, SettingKind, SettingType as _, SettingValue};
use crate::sim::time::Duration;

impl Setting {
    fn parse(&self, value: &Value) -> Result<SettingValue, String> {
        match self.kind {
            SettingKind::Duration { allow_never: true, .. } => ttl(value).map(Ttl::to_value),
            SettingKind::Duration { .. } => duration(value).map(SettingValue::Duration),
            SettingKind::Number(max) => match value.as_u64() {
                Some(number) if number <= max => Ok(SettingValue::Number(number)),
                _ => Err(out_of_range(0, max, value)),
            },
            SettingKind::Keyword(list_keywords) => {
                let keywords = list_keywords();
                let index = keyword_index(&keywords, value)?;
                Ok(SettingValue::Keyword(keywords[index]))
            }
        }
    }

    /// Returns the setting's key and schema, as an entry of an object's `properties`.
    fn schema(&self, description: String, generator: &mut SchemaGenerator) -> (String, Value) {
        let mut schema: Schema = match self.kind {
            SettingKind::Duration { allow_never: true, .. } => generator.subschema_for::<Ttl>(),
            SettingKind::Duration { .. } => generator.subschema_for::<Duration>(),
            SettingKind::Number(max) => {
                json_schema!({ "type": "integer", "minimum": 0, "maximum": max })
            }
            SettingKind::Keyword(keywords) => json_schema!({ "enum": keywords() }),
        };
        schema.insert("description".to_owned(), description.into());
        (self.key.to_owned(), schema.into())
    }
}

impl Serialize for SettingValue {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Number(number) => number.serialize(serializer),
            other => serializer.collect_str(other),
        }
    }
}

impl Serialize for LeaseOverrides {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(Self::KEYS.iter().filter_map(|key| Some((key, self.get(key)?))))
    }
}

impl<'de> Deserialize<'de> for LeaseOverrides {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(MapVisitor(PhantomData))
    }
}

impl<'de> FromMap<'de> for LeaseOverrides {
    fn from_map<A: MapAccess<'de>>(mut map: A) -> Result<Self, A::Error> {
        let mut lease = Self::default();
        while let Some(key) = map.next_key::<String>()? {
            let setting = Self::SETTINGS.iter().find(|setting| setting.key == key);
            let setting = setting.ok_or_else(|| A::Error::unknown_field(&key, Self::KEYS))?;
            lease.set(&key, map.next_value_seed(Parse(&|value| setting.parse(value)))?);
        }
        Ok(lease)
    }
}

impl_schema!(LeaseOverrides, named: true, |generator| {
    let property = |setting: &Setting| setting.schema(setting.description.trim().into(), generator);
    let properties: Map<_, _> = Self::SETTINGS.iter().map(property).collect();
    json_schema!({ "type": "object", "properties": properties, "additionalProperties": false })
});

/// The key and the value of each setting that a scenario sets.
type Settings = Vec<(&'static str, SettingValue)>;

/// The keys of `service` that depend on its `system`, for `#[serde(with)]`.
pub(crate) struct SystemSettings(Settings);

impl SystemSettings {
    pub(crate) fn serialize<S: Serializer>(
        settings: &Settings,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        pairs::serialize(settings, serializer)
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Settings, D::Error> {
        // The valid settings depend on the sibling key `system`. Listing it as a field makes
        // `crate::codec` pass it to `from_map` before any other key.
        let Self(settings) =
            deserializer.deserialize_struct("", &["system"], MapVisitor(PhantomData))?;
        Ok(settings)
    }
}

impl<'de> FromMap<'de> for SystemSettings {
    fn from_map<A: MapAccess<'de>>(mut map: A) -> Result<Self, A::Error> {
        let mut system = System::default();
        let mut settings = Vec::new();
        while let Some(key) = map.next_key::<String>()? {
            if key == "system" {
                system = map.next_value()?;
            } else if let Some(SystemSetting { setting, .. }) = system.setting(&key) {
                let value = map.next_value_seed(Parse(&|value| setting.parse(value)))?;
                settings.push((setting.key, value));
            } else if let Some(other) = system_with_setting(&key) {
                let message =
                    format!("is a setting of the {}, not of the {}", other.title, system.title);
                // Fail while parsing the value, so that the error's path includes this key.
                return map.next_value_seed(Parse(&|_| Err(message.clone())));
            } else {
                return Err(A::Error::unknown_field(&key, keys(system)));
            }
        }

        // Use the order in which the system declares its settings, whatever the order in the file.
        let entry_for = |key: &&str| settings.iter().find(|(name, _)| name == key).copied();
        Ok(Self(keys(system).iter().filter_map(entry_for).collect()))
    }
}

/// Returns the first system that has the setting `key`.
fn system_with_setting(key: &str) -> Option<System> {
    System::ALL.iter().copied().find(|system| system.setting(key).is_some())
}

/// Returns the keys of a system's settings, with the lifetime that serde's errors require.
fn keys(system: System) -> &'static [&'static str] {
    static KEYS: LazyLock<Vec<Vec<&str>>> = LazyLock::new(|| {
        let keys =
            |system: &System| system.settings.iter().map(|entry| entry.setting.key).collect();
        System::ALL.iter().map(keys).collect()
    });
    System::ALL.iter().position(|known| *known == system).map_or(&[], |index| &KEYS[index])
}

impl_schema!(SystemSettings, named: false, |generator| {
    let mut properties = Map::new();
    let settings = System::ALL.iter().flat_map(|system| system.settings);
    for SystemSetting { setting, default } in settings {
        // Several systems can share a setting, so its description starts with their names.
        let systems = System::ALL.iter().filter(|system| keys(**system).contains(&setting.key));
        let names = systems.map(|system| system.name).collect::<Vec<_>>().join(", ");
        let description = format!("{names}: {} (default `{default}`)", setting.description.trim());
        properties.extend([setting.schema(description, generator)]);
    }
    json_schema!({ "properties": properties })
});

//! The `preset` key: a name, or an object with a name and the library's own settings.

use std::marker::PhantomData;

use schemars::json_schema;
use serde::de::{DeserializeSeed as _, Error as _, MapAccess};
use serde::ser::SerializeMap as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;

use super::scalars::keyword_index;
use crate::codec::{FromMap, MapVisitor, Parse, ShortOrLong};
use crate::scenario::{Library, Preset};
use crate::sim::setting::SettingValue;

/// The short form, and the value of `name` in the long form.
struct Name(Library);

/// The long form.
struct Object(Library);

impl Serialize for Library {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let name = SettingValue::Keyword(&self.preset.name);
        if self.entries().next().is_none() && self.ignored.is_empty() {
            return name.serialize(serializer);
        }
        let mut map = serializer.serialize_map(None)?;
        map.serialize_entry("name", &name)?;
        self.entries().try_for_each(|(name, value)| map.serialize_entry(name, &value))?;
        self.ignored.iter().try_for_each(|(name, text)| map.serialize_entry(name, text))?;
        map.end()
    }
}

impl<'de> Deserialize<'de> for Library {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let (ShortOrLong::Short(Name(library)) | ShortOrLong::Long(Object(library))) =
            ShortOrLong::deserialize(deserializer)?;
        Ok(library)
    }
}

impl<'de> Deserialize<'de> for Name {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let index =
            Parse(&|name| keyword_index(&Preset::names(), name)).deserialize(deserializer)?;
        Ok(Self(Library::new(&Preset::all()[index])))
    }
}

impl<'de> Deserialize<'de> for Object {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        // Listing `name` as a field makes `crate::codec` pass it before any other key.
        deserializer.deserialize_struct("", &["name"], MapVisitor(PhantomData))
    }
}

impl<'de> FromMap<'de> for Object {
    fn from_map<A: MapAccess<'de>>(mut map: A) -> Result<Self, A::Error> {
        if map.next_key::<String>()?.as_deref() != Some("name") {
            return Err(A::Error::missing_field("name"));
        }
        let Name(mut library) = map.next_value()?;

        while let Some(key) = map.next_key::<String>()? {
            // Set the value while parsing it, so that an error's path includes this key.
            let with_value = |value: &Value| {
                let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
                let mut changed = library.clone();
                changed.set(&key, &text).map(|()| changed)
            };
            library = map.next_value_seed(Parse(&with_value))?;
        }
        Ok(Self(library))
    }
}

impl_schema!(Library, named: true, |_| json_schema!({
    "anyOf": [
        { "enum": Preset::names() },
        {
            "type": "object",
            "properties": { "name": { "enum": Preset::names() } },
            "required": ["name"],
            "additionalProperties": { "type": ["string", "number", "boolean"] },
        },
    ],
}));

/// Returns a copy of a file with the `system` that its preset implies, or `None` if the file needs
/// no change. The system determines how the other keys of `service` are parsed.
pub(super) fn with_implied_system(file: &Value) -> Option<Value> {
    let service = file.get("service").filter(|service| service.get("system").is_none())?;
    let preset = service.get("preset")?;
    // The preset is either a name or an object with a name.
    let name = preset.get("name").unwrap_or(preset).as_str()?;
    let preset = Preset::named(name)?;

    let mut file = file.clone();
    file["service"]["system"] = preset.system.keyword.into();
    Some(file)
}

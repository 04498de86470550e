//! Presets, which translate a client library's own settings into general settings.
//!
//! Each preset is a file in this crate's `presets` directory; docs/reference/presets.md describes
//! the keys.
//!
//! A preset overrides the defaults of its lock service. The general settings in a scenario override
//! the preset.

mod convert;
mod formula;
mod library;
mod template;

use std::fmt;
use std::sync::{LazyLock, OnceLock};

use serde::Deserialize;

pub use library::Library;
pub use template::{CodeBlock, Template};

use crate::codec::{self, describe_value, one_of, pairs};
use crate::model::service::System;
use crate::scenario::{Source, parse_duration};
use crate::sim::protocol::LeaseOverrides;
use crate::sim::setting::{Setting, SettingValue};

/// Embeds the named preset files. The list in `presets.in` is a call of this macro.
macro_rules! presets {
    ($($name:literal,)*) => {
        &[$(include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/presets/", $name, ".json"))),*]
    };
}

const FILES: &[&str] = include!("../../../presets/presets.in");

/// The settings, defaults and validation rules of a client library. Its texts are in Markdown.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Preset {
    /// The name in a scenario file.
    pub name: String,
    /// The name shown in menus.
    pub title: String,
    /// The lock service that the library uses.
    pub system: System,
    /// The library's word for the holder, if it differs from that of the lock service.
    pub holder: Option<String>,
    /// The version of the library that the defaults come from.
    pub version: String,
    /// The source of the defaults.
    pub source: Source,
    /// A description of the modeled behavior.
    pub summary: String,
    /// The behavior of the library that the preset leaves out.
    pub not_modeled: String,
    /// A sentence on why real clients survive shorter pauses and outages than simulated ones.
    pub tolerance_omission: Option<String>,
    /// Real settings of the library that are not simulated. They are accepted with a warning.
    pub ignored_settings: Vec<String>,
    /// The library's settings.
    pub settings: Vec<PresetSetting>,
    /// A formula for each lease setting or service setting that the library determines.
    #[serde(deserialize_with = "pairs::deserialize")]
    pub sets: Vec<(String, String)>,
    /// Formulas that apply only under a condition. A later case overrides an earlier case.
    #[serde(default)]
    pub cases: Vec<PresetCase>,
    /// The library's validation rules, in the order in which it checks them.
    #[serde(default)]
    pub rules: Vec<PresetRule>,
    /// Whether a typical program gives up if the lock is taken, instead of waiting.
    #[serde(default)]
    pub tries_once: bool,
    /// Whether a typical program never releases the lock.
    #[serde(default)]
    pub keeps_lock: bool,
    /// The remedies that depend on the library: what it offers, and what it rules out.
    #[serde(default)]
    pub remedies: Vec<PresetRemedy>,
    /// The library's own configuration, one template for each file.
    #[serde(default)]
    pub templates: Vec<Template>,
}

/// What a client library makes of one general remedy.
///
/// A remedy needs no entry if it only changes the library's own settings, or only the user's own
/// code. Every other remedy is offered only if it has an entry.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PresetRemedy {
    /// The identifier of the general remedy, such as `renew`.
    pub id: String,
    /// The advice in the library's terms, which replaces the general title.
    pub title: Option<String>,
    /// Values for the library's settings, which replace the general edit.
    #[serde(default, deserialize_with = "pairs::deserialize")]
    pub sets: Vec<(String, String)>,
    /// A sentence on how to apply the remedy.
    pub note: Option<String>,
    /// A sentence on a risk that comes with the values in `sets`.
    pub risk: Option<String>,
    /// The reason that the remedy is impossible with this library, in full sentences.
    pub limit: Option<String>,
}

/// A setting of a client library.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PresetSetting {
    /// The library's name for the setting.
    pub name: String,
    /// The other names that the setting really has, such as its command-line flag.
    #[serde(default)]
    pub aliases: Vec<String>,
    /// The default: a choice, a count, a duration, or else `never` or `unset` for an optional
    /// duration. `unset` is for one that the library then derives, and is `never` in formulas.
    pub default: String,
    /// The default, parsed on first use.
    #[serde(skip)]
    default_value: OnceLock<SettingValue>,
    /// The unit of a duration that is given as a bare number (default `s`).
    pub unit: Option<String>,
    /// Whether the library takes a duration only as a bare number.
    #[serde(default)]
    pub is_number: bool,
    /// Whether a count can be `-1`, which means no limit. Formulas see that value as `never`.
    #[serde(default)]
    pub can_be_unlimited: bool,
    /// The allowed keywords. Empty for a count or a duration.
    #[serde(default)]
    pub choices: Vec<String>,
    /// The library's other names for the choices, each with the choice that it stands for.
    #[serde(default, deserialize_with = "pairs::deserialize")]
    pub choice_aliases: Vec<(String, String)>,
    /// The help text.
    pub description: String,
}

/// Formulas that apply under a condition.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PresetCase {
    /// A comparison of two formulas.
    pub when: String,
    /// The formulas that replace those in [`Preset::sets`].
    #[serde(deserialize_with = "pairs::deserialize")]
    pub sets: Vec<(String, String)>,
}

/// A validation rule of a client library.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PresetRule {
    /// A comparison that must hold for the rule to apply.
    pub when: Option<String>,
    /// What valid settings satisfy: a comparison of two formulas, `NAME is unset`, or
    /// `NAME in whole seconds`.
    pub requires: String,
    /// The library's error message.
    pub error: String,
}

impl Preset {
    /// Returns all presets, in menu order.
    pub fn all() -> &'static [Self] {
        static ALL: LazyLock<Vec<Preset>> = LazyLock::new(|| {
            let parse = |file: &&str| {
                codec::from_value(&file.parse().expect("a preset is JSON")).expect("a valid preset")
            };
            FILES.iter().map(parse).collect()
        });
        &ALL
    }

    /// Returns the names of all presets, in menu order.
    pub fn names() -> Vec<&'static str> {
        Self::all().iter().map(|preset| preset.name.as_str()).collect()
    }

    /// Looks up a preset by its name.
    pub fn named(name: &str) -> Option<&'static Self> {
        Self::all().iter().find(|preset| preset.name == name)
    }

    /// Returns the preset's entry for a general remedy, if it has one.
    pub fn remedy(&self, id: &str) -> Option<&PresetRemedy> {
        self.remedies.iter().find(|remedy| remedy.id == id)
    }

    /// Returns the reason that no check can be added to the library's writes, if there is one.
    pub fn check_limit(&self) -> Option<&str> {
        // Of all checks, compare-and-set asks the least of a library.
        self.remedy("compare-and-set")?.limit.as_deref()
    }

    /// Looks up a setting by any of its names. Case and punctuation do not count, because
    /// `LeaseDuration` in code is `leaseDuration` in YAML.
    pub fn find_setting(&self, name: &str) -> Option<&PresetSetting> {
        let wanted = letters(name);
        self.settings.iter().find(|setting| setting.names().any(|other| letters(other) == wanted))
    }

    fn setting(&self, name: &str) -> Option<&PresetSetting> {
        Some(&self.settings[self.index_of(name)?])
    }

    fn index_of(&self, name: &str) -> Option<usize> {
        self.settings.iter().position(|setting| setting.name == name)
    }

    /// Looks up a lease setting, or a setting of the preset's lock service.
    fn general_setting(&self, key: &str) -> &'static Setting {
        let specific = self.system.settings.iter().map(|entry| &entry.setting);
        let mut all = LeaseOverrides::SETTINGS.iter().chain(specific);
        all.find(|setting| setting.key == key).expect("a preset sets only known keys")
    }
}

impl PartialEq for Preset {
    fn eq(&self, other: &Self) -> bool {
        self.name == other.name
    }
}

impl Eq for Preset {}

impl fmt::Debug for Preset {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)
    }
}

impl PresetSetting {
    fn names(&self) -> impl Iterator<Item = &String> {
        [&self.name].into_iter().chain(&self.aliases)
    }

    fn is_optional(&self) -> bool {
        matches!(self.default.as_str(), "never" | "unset")
    }

    /// Returns the parsed default.
    pub fn default_value(&'static self) -> SettingValue {
        let parse = || self.parse(&self.default).expect("a preset has valid defaults");
        *self.default_value.get_or_init(parse)
    }

    /// Formats a value as the library's own configuration has it.
    pub fn format(&self, value: SettingValue) -> String {
        match value {
            SettingValue::Duration(time) if !self.is_number => time.with_one_unit(),
            SettingValue::Duration(time) if self.unit.as_deref() == Some("ms") => {
                (time.micros() / 1000).to_string()
            }
            SettingValue::Duration(time) => time.seconds().to_string(),
            SettingValue::Never if self.can_be_unlimited => "-1".to_owned(),
            SettingValue::Never if self.is_optional() => self.default.clone(),
            other => other.to_string(),
        }
    }

    fn parse(&'static self, text: &str) -> Result<SettingValue, String> {
        if !self.choices.is_empty() {
            let alias = self.choice_aliases.iter().find(|(alias, _)| alias == text);
            let text = alias.map_or(text, |(_, choice)| choice);
            let choices: Vec<_> = self.choices.iter().map(String::as_str).collect();
            let choice = choices.iter().copied().find(|choice| choice.eq_ignore_ascii_case(text));
            return choice.map(SettingValue::Keyword).ok_or_else(|| one_of(&choices, &text.into()));
        }

        if self.can_be_unlimited && matches!(text, "never" | "-1") {
            return Ok(SettingValue::Never);
        }

        // The default tells whether the setting is a count or a duration.
        let result = if is_number(&self.default) {
            text.parse()
                .map(SettingValue::Number)
                .map_err(|_| "must be a whole number, 0 or more".into())
        } else if matches!(text, "never" | "unset" | "None" | "-1") && self.is_optional() {
            // The libraries' own ways to say "no limit" are accepted too.
            Ok(SettingValue::Never)
        } else if let Some(iso_8601) = text.strip_prefix("PT") {
            // An ISO 8601 duration such as `PT1M30S` is `1m30s` without its prefix.
            parse_duration(&iso_8601.to_ascii_lowercase()).map(SettingValue::Duration)
        } else if is_number(text) {
            let unit = self.unit.as_deref().unwrap_or("s");
            parse_duration(&format!("{text}{unit}")).map(SettingValue::Duration)
        } else {
            parse_duration(text).map(SettingValue::Duration)
        };
        result.map_err(|message| format!("{message} (found {})", describe_value(&text.into())))
    }
}

/// Returns the letters and digits of a name, in lowercase.
pub(crate) fn letters(name: &str) -> String {
    name.chars().filter(char::is_ascii_alphanumeric).map(|c| c.to_ascii_lowercase()).collect()
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.chars().all(|c| c.is_ascii_digit() || c == '.')
}

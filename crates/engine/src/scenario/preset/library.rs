//! A preset together with the values that a scenario gives to its settings.
//!
//! The library's own settings have a `name`, such as client-go's `RenewDeadline`. Leaseline's
//! general settings have a `key`, such as `renew_deadline`. The preset's formulas compute the
//! general settings from the library's own.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, OnceLock};

use super::{Preset, PresetRule, formula};
use crate::codec::unknown;
use crate::scenario::preset::letters;
use crate::sim::protocol::{LeaseOverrides, Ttl};
use crate::sim::setting::{Setting, SettingKind, SettingType as _, SettingValue};
use crate::sim::time::{Duration, HORIZON};

/// The rule by which a library determines one general setting.
#[derive(Clone, Copy)]
pub(super) struct Formula {
    pub(super) setting: &'static Setting,
    /// An expression over the library's own settings, or a keyword.
    text: &'static str,
    /// The result, given the library's current settings.
    value: SettingValue,
}

/// A configured client library.
#[derive(Clone)]
pub struct Library {
    /// The description of the library.
    pub preset: &'static Preset,
    /// The value of each of the preset's settings. `None` selects the default.
    values: Vec<Option<SettingValue>>,
    /// The text of each setting that the scenario gives, but that is not simulated.
    pub ignored: BTreeMap<&'static str, String>,
    /// The formulas that apply to `values`, evaluated on first use. Clones share them, because an
    /// analysis copies a scenario for each of its experiments.
    formulas: Arc<OnceLock<Vec<Formula>>>,
}

impl PartialEq for Library {
    fn eq(&self, other: &Self) -> bool {
        self.preset == other.preset && self.values == other.values && self.ignored == other.ignored
    }
}

impl Eq for Library {}

impl fmt::Debug for Library {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { preset, values, .. } = self;
        f.debug_struct("Library").field("preset", preset).field("values", values).finish()
    }
}

impl Library {
    /// Creates a library with its default settings.
    pub fn new(preset: &'static Preset) -> Self {
        Self {
            preset,
            values: vec![None; preset.settings.len()],
            ignored: BTreeMap::new(),
            formulas: Arc::default(),
        }
    }

    /// Sets a setting from text such as `15s`. A bare number is in the library's own unit, and
    /// `name` is any of the names that the setting has.
    ///
    /// # Errors
    ///
    /// Fails if the setting is unknown or the text is malformed. The library's rules are checked
    /// later, when the scenario is validated.
    pub fn set(&mut self, name: &str, text: &str) -> Result<(), String> {
        let Some(setting) = self.preset.find_setting(name) else {
            let mut ignored = self.preset.ignored_settings.iter();
            if let Some(name) = ignored.find(|other| letters(other) == letters(name)) {
                self.ignored.insert(name, text.to_owned());
                return Ok(());
            }
            let settings = self.preset.settings.iter();
            let names: Vec<_> = settings.map(|setting| setting.name.as_str()).collect();
            return Err(unknown(name, "setting", &names));
        };
        self.replace(&setting.name, Some(setting.parse(text.trim())?));
        Ok(())
    }

    /// Returns the value of a setting, or `None` if the setting is unset or unknown.
    pub fn get(&self, name: &str) -> Option<SettingValue> {
        self.values[self.preset.index_of(name)?]
    }

    /// Returns the names and values of the settings that are set.
    pub fn entries(&self) -> impl Iterator<Item = (&'static str, SettingValue)> {
        let entries = self.preset.settings.iter().zip(&self.values);
        entries.filter_map(|(setting, value)| Some((setting.name.as_str(), (*value)?)))
    }

    /// Returns a setting and its value in the library's notation as Markdown code, such as
    /// "`ttl=30`", or `None` if the setting is unknown.
    pub fn assignment(&self, name: &str) -> Option<String> {
        let setting = self.preset.setting(name)?;
        Some(format!("`{name}={}`", setting.format(self.get_or_default(name)?)))
    }

    /// Replaces the value of a setting, which must suit the setting. `None` selects the default.
    pub fn replace(&mut self, name: &str, value: Option<SettingValue>) {
        if let Some(index) = self.preset.index_of(name) {
            self.values[index] = value;
            self.formulas = Arc::default();
        }
    }

    /// Returns the value of a setting, or `None` if the setting is unknown.
    pub fn get_or_default(&self, name: &str) -> Option<SettingValue> {
        let index = self.preset.index_of(name)?;
        Some(self.values[index].unwrap_or_else(|| self.preset.settings[index].default_value()))
    }

    pub(super) fn holds(&self, comparison: &'static str) -> bool {
        if let Some(name) = comparison.strip_suffix(" in whole seconds") {
            return matches!(self.get_or_default(name), Some(SettingValue::Duration(time))
                if time.micros().is_multiple_of(1_000_000));
        }
        match comparison.strip_suffix(" is unset") {
            Some(name) => self.get(name).is_none(),
            None => formula::holds(comparison, &|name| self.get_or_default(name)),
        }
    }

    /// Returns the formula that applies to each general setting that the library determines.
    pub(super) fn formulas(&self) -> &[Formula] {
        self.formulas.get_or_init(|| self.evaluate_formulas())
    }

    fn evaluate_formulas(&self) -> Vec<Formula> {
        let preset = self.preset;
        let cases = preset.cases.iter().filter(|case| self.holds(&case.when));
        let mut formulas: Vec<Formula> = Vec::new();
        for (key, text) in preset.sets.iter().chain(cases.flat_map(|case| &case.sets)) {
            // A later formula for the same setting replaces an earlier one.
            formulas.retain(|formula| formula.setting.key != key);
            let setting = preset.general_setting(key);
            formulas.push(Formula { setting, text, value: self.evaluate(setting, text) });
        }
        formulas
    }

    fn formula(&self, key: &str) -> Option<Formula> {
        self.formulas().iter().find(|formula| formula.setting.key == key).copied()
    }

    fn evaluate(&self, setting: &Setting, text: &'static str) -> SettingValue {
        match setting.kind {
            // A keyword comes from the library's setting of that name, or stands for itself.
            SettingKind::Keyword(_) => {
                self.get_or_default(text).unwrap_or(SettingValue::Keyword(text))
            }
            _ => formula::evaluate(text, &|name| self.get_or_default(name)),
        }
    }

    /// Returns the value that the library gives to the general setting `key`, if any.
    pub fn general_value(&self, key: &str) -> Option<SettingValue> {
        self.formula(key).map(|formula| formula.value)
    }

    /// Returns the library's name for the general setting `key`, if the library has that setting.
    pub fn name_of(&self, key: &str) -> Option<&'static str> {
        // The library has the setting if the formula is just the name of one of its own settings.
        let name = self.formula(key)?.text;
        self.preset.index_of(name).is_some().then_some(name)
    }

    /// Returns a copy in which the setting that stands for the TTL has the value `ttl`.
    pub(crate) fn with_ttl(&self, ttl: Ttl) -> Self {
        let mut library = self.clone();
        if let Some(name) = self.name_of("ttl")
            && self.general_value("ttl") != Some(ttl.to_value())
        {
            library.replace(name, Some(ttl.to_value()));
        }
        library
    }

    /// Returns the lease settings that the library determines.
    pub(crate) fn lease(&self) -> LeaseOverrides {
        let mut lease = LeaseOverrides::default();
        for formula in self.formulas() {
            lease.set(formula.setting.key, formula.value);
        }
        lease
    }

    /// Returns the general settings that a setting affects, given the values of the other settings.
    pub(crate) fn keys_depending_on(&self, name: &str) -> Vec<&'static str> {
        let mentions = |text: &str| formula::words(text).any(|word| word == name);
        let mut keys = Vec::new();
        for formula in self.formulas().iter().filter(|formula| mentions(formula.text)) {
            keys.push(formula.setting.key);
        }
        // The setting can also decide which formulas apply.
        for case in self.preset.cases.iter().filter(|case| mentions(&case.when)) {
            keys.extend(case.sets.iter().map(|(key, _)| key.as_str()));
        }
        keys
    }

    /// Returns the count or duration that affects nothing but the general setting `key`, if any.
    pub fn dedicated_setting(&self, key: &str) -> Option<&'static str> {
        let settings = self.preset.settings.iter().filter(|setting| setting.choices.is_empty());
        settings.map(|setting| setting.name.as_str()).find(|name| {
            let keys = self.keys_depending_on(name);
            !keys.is_empty() && keys.iter().all(|other| *other == key)
        })
    }

    /// Returns whether one of the library's own settings affects the general setting `key`.
    pub fn lets_user_choose(&self, key: &str) -> bool {
        let mut settings = self.preset.settings.iter();
        settings.any(|setting| self.keys_depending_on(&setting.name).contains(&key))
    }

    /// Returns the first of the library's own rules that the settings break.
    pub fn broken_rule(&self) -> Option<&'static PresetRule> {
        let applies = |rule: &'static PresetRule| rule.when.iter().all(|when| self.holds(when));
        self.preset.rules.iter().find(|rule| applies(rule) && !self.holds(&rule.requires))
    }

    /// Returns the name of an invalid setting and an error message. The library's own rules come
    /// before the limits of the simulator.
    pub(crate) fn error(&self) -> Option<(&'static str, String)> {
        let (expression, message) = match self.broken_rule() {
            Some(rule) => (rule.requires.as_str(), rule.error.clone()),
            None => self.formulas().iter().find_map(|formula| {
                let message = range_error(formula.setting, formula.value)?;
                Some((formula.text, message))
            })?,
        };

        // List every setting in the expression, and blame the first one that the scenario sets.
        // If it sets none of them, blame the choice of the preset, whose key is `name`.
        let found: Vec<_> = formula::words(expression)
            .filter_map(|name| self.get_or_default(name).map(|value| format!("{name} {value}")))
            .collect();
        let culprit = formula::words(expression).find(|name| self.get(name).is_some());
        Some((culprit.unwrap_or("name"), format!("{message} (found {})", found.join(", "))))
    }
}

/// Returns an error message if `value` is outside the range of a general setting.
fn range_error(setting: &Setting, value: SettingValue) -> Option<String> {
    match (setting.kind, value) {
        (
            SettingKind::Duration { allow_zero: false, .. },
            SettingValue::Duration(Duration::ZERO),
        ) => Some("must be longer than 0s".to_owned()),
        (_, SettingValue::Duration(duration)) if duration > HORIZON => {
            Some(format!("must not make {} longer than 30 days", setting.key))
        }
        (SettingKind::Number(max), SettingValue::Number(number)) if number > max => {
            Some(format!("must be at most {max}"))
        }
        _ => None,
    }
}

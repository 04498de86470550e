//! A preset together with the values that a scenario gives to its settings.
//!
//! The library's own settings have a `name`, such as client-go's `RenewDeadline`. Leaseline's
//! general settings have a `key`, such as `renew_deadline`. The preset's formulas compute the
//! general settings from the library's own.

use super::{Preset, PresetRule, formula};
use crate::codec::unknown;
use crate::sim::protocol::{LeaseOverrides, Ttl};
use crate::sim::setting::{Setting, SettingKind, SettingType as _, SettingValue};
use crate::sim::time::{Duration, HORIZON};

/// The rule by which a library determines one general setting.
#[derive(Clone, Copy)]
pub(super) struct Formula {
    pub(super) setting: &'static Setting,
    /// An expression over the library's own settings, or a keyword.
    text: &'static str,
}

/// A configured client library.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Library {
    /// The description of the library.
    pub preset: &'static Preset,
    /// The value of each of the preset's settings. `None` selects the default.
    values: Vec<Option<SettingValue>>,
}

impl Library {
    /// Creates a library with its default settings.
    pub fn new(preset: &'static Preset) -> Self {
        Self { preset, values: vec![None; preset.settings.len()] }
    }

    /// Sets a setting from text such as `15s`. A bare number is in the library's own unit.
    ///
    /// # Errors
    ///
    /// Fails if the setting is unknown or the text is malformed. The library's rules are checked
    /// later, when the scenario is validated.
    pub fn set(&mut self, name: &str, text: &str) -> Result<(), String> {
        let settings = &self.preset.settings;
        let Some(index) = self.preset.index_of(name) else {
            let names: Vec<_> = settings.iter().map(|setting| setting.name.as_str()).collect();
            return Err(unknown(name, "setting", &names));
        };
        self.values[index] = Some(settings[index].parse(text.trim())?);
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
    pub(crate) fn assignment(&self, name: &str) -> Option<String> {
        let setting = &self.preset.settings[self.preset.index_of(name)?];
        Some(format!("`{name}={}`", setting.format(self.get_or_default(name)?)))
    }

    /// Replaces the value of a setting, which must suit the setting. `None` selects the default.
    pub(crate) fn replace(&mut self, name: &str, value: Option<SettingValue>) {
        if let Some(index) = self.preset.index_of(name) {
            self.values[index] = value;
        }
    }

    /// Returns the value of a setting, or `None` if the setting is unknown.
    #[doc(hidden)]
    pub fn get_or_default(&self, name: &str) -> Option<SettingValue> {
        let index = self.preset.index_of(name)?;
        Some(self.values[index].unwrap_or_else(|| self.preset.settings[index].default_value()))
    }

    fn holds(&self, comparison: &'static str) -> bool {
        formula::holds(comparison, &|name| self.get_or_default(name))
    }

    /// Returns the formula that applies to each general setting that the library determines.
    pub(super) fn formulas(&self) -> Vec<Formula> {
        let preset = self.preset;
        let cases = preset.cases.iter().filter(|case| self.holds(&case.when));
        let mut formulas: Vec<Formula> = Vec::new();
        for (key, text) in preset.sets.iter().chain(cases.flat_map(|case| &case.sets)) {
            // A later formula for the same setting replaces an earlier one.
            formulas.retain(|formula| formula.setting.key != key);
            formulas.push(Formula { setting: preset.general_setting(key), text });
        }
        formulas
    }

    fn formula(&self, key: &str) -> Option<Formula> {
        self.formulas().into_iter().find(|formula| formula.setting.key == key)
    }

    fn evaluate(&self, Formula { setting, text }: Formula) -> SettingValue {
        match setting.kind {
            // A keyword comes from the library's setting of that name, or stands for itself.
            SettingKind::Keyword(_) => {
                self.get_or_default(text).unwrap_or(SettingValue::Keyword(text))
            }
            _ => formula::evaluate(text, &|name| self.get_or_default(name)),
        }
    }

    /// Returns the value that the library gives to the general setting `key`, if any.
    #[doc(hidden)]
    pub fn general_value(&self, key: &str) -> Option<SettingValue> {
        self.formula(key).map(|formula| self.evaluate(formula))
    }

    /// Returns the library's name for the general setting `key`, if the library has that setting.
    pub(crate) fn name_of(&self, key: &str) -> Option<&'static str> {
        // The library has the setting if the formula is just the name of one of its own settings.
        let name = self.formula(key)?.text;
        self.preset.index_of(name).is_some().then_some(name)
    }

    /// Returns a copy in which the setting that stands for the TTL has the value `ttl`.
    pub(crate) fn with_ttl(&self, ttl: Ttl) -> Self {
        let mut library = self.clone();
        if let Some(index) = self.name_of("ttl").and_then(|name| self.preset.index_of(name))
            && self.general_value("ttl") != Some(ttl.to_value())
        {
            library.values[index] = Some(ttl.to_value());
        }
        library
    }

    /// Returns the lease settings that the library determines.
    pub(crate) fn lease(&self) -> LeaseOverrides {
        let mut lease = LeaseOverrides::default();
        for formula in self.formulas() {
            lease.set(formula.setting.key, self.evaluate(formula));
        }
        lease
    }

    /// Returns the general settings that a setting affects, given the values of the other settings.
    pub(crate) fn keys_depending_on(&self, name: &str) -> Vec<&'static str> {
        let mentions = |text: &str| formula::words(text).any(|word| word == name);
        let mut keys = Vec::new();
        for formula in self.formulas().into_iter().filter(|formula| mentions(formula.text)) {
            keys.push(formula.setting.key);
        }
        // The setting can also decide which formulas apply.
        for case in self.preset.cases.iter().filter(|case| mentions(&case.when)) {
            keys.extend(case.sets.iter().map(|(key, _)| key.as_str()));
        }
        keys
    }

    /// Returns the first of the library's own rules that the settings break.
    pub(crate) fn broken_rule(&self) -> Option<&'static PresetRule> {
        let applies = |rule: &'static PresetRule| rule.when.iter().all(|when| self.holds(when));
        self.preset.rules.iter().find(|rule| applies(rule) && !self.holds(&rule.requires))
    }

    /// Returns the name of an invalid setting and an error message. The library's own rules come
    /// before the limits of the simulator.
    pub(crate) fn error(&self) -> Option<(&'static str, String)> {
        let (expression, message) = match self.broken_rule() {
            Some(rule) => (rule.requires.as_str(), rule.error.clone()),
            None => self.formulas().into_iter().find_map(|formula| {
                let message = range_error(formula.setting, self.evaluate(formula))?;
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

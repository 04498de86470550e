//! The choices in a library that can improve a figure.
//!
//! A library has its own settings, which its preset maps onto the general ones. A *switch* is a
//! value of a library's setting that gives a general setting a helpful value.

use leaseline_engine::scenario::{Library, Scenario};
use leaseline_engine::sim::setting::SettingValue;

use crate::availability::AvailabilityMetric;

/// A value of a general setting that is good for some figures.
struct Benefit {
    key: &'static str,
    /// Returns whether a value of the general setting `key` is the good one.
    is_on: fn(Option<SettingValue>) -> bool,
    helps: &'static [AvailabilityMetric],
}

impl Benefit {
    fn is_on_in(&self, library: &Library) -> bool {
        (self.is_on)(library.general_value(self.key))
    }
}

const BENEFITS: [Benefit; 4] = [
    Benefit {
        key: "auto_release",
        is_on: |value| value == Some(SettingValue::Keyword("on-stop")),
        helps: &[AvailabilityMetric::CleanFailover],
    },
    Benefit {
        key: "on_doubt",
        is_on: |value| value == Some(SettingValue::Keyword("ignore")),
        helps: &[AvailabilityMetric::OutageTolerance, AvailabilityMetric::PauseTolerance],
    },
    Benefit {
        key: "acquire_attempts",
        is_on: |value| matches!(value, None | Some(SettingValue::Number(0))),
        helps: &[AvailabilityMetric::Failover, AvailabilityMetric::CleanFailover],
    },
    Benefit {
        key: "renew_every",
        is_on: |value| matches!(value, Some(SettingValue::Duration(_))),
        helps: &AvailabilityMetric::ALL,
    },
];

/// A choice, or the removal of an optional duration, that can improve a figure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Switch {
    /// The library's name for the setting.
    pub(super) name: &'static str,
    pub(super) value: SettingValue,
    /// The general setting that the switch changes.
    pub(super) key: &'static str,
    /// The figures that the switch can improve.
    pub(super) helps: &'static [AvailabilityMetric],
}

impl Switch {
    /// Returns the switches that the library has not turned on yet.
    pub(super) fn all(library: &Library) -> Vec<Self> {
        let mut switches = Vec::new();
        for setting in &library.preset.settings {
            let choices = setting.choices.iter().map(|choice| SettingValue::Keyword(choice));
            // An optional duration can also be turned off, if that is its default.
            let removal =
                Some(setting.default_value()).filter(|value| *value == SettingValue::Never);
            for value in choices.chain(removal) {
                let mut changed = library.clone();
                changed.replace(&setting.name, Some(value));
                let gained = BENEFITS
                    .iter()
                    .find(|benefit| !benefit.is_on_in(library) && benefit.is_on_in(&changed));
                if let Some(&Benefit { key, helps, .. }) = gained {
                    switches.push(Self { name: &setting.name, value, key, helps });
                }
            }
        }
        switches
    }

    pub(super) fn turn_on(self, scenario: &mut Scenario) {
        if let Some(library) = &mut scenario.service.preset {
            // "Never" is the default of an optional duration, so the setting is removed instead.
            let value = (self.value != SettingValue::Never).then_some(self.value);
            library.replace(self.name, value);
        }
    }
}

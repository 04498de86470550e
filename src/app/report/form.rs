//! The answers in the form of "Check my design", as the user typed them.
//!
//! The form asks three questions: what the user locks with, what work the holder does, and which
//! check (the *guard*) protects the target of that work. [`DesignForm::design`] turns the answers
//! into a scenario, and [`DesignForm::describing`] goes the other way.

use crate::app::describe::parse_duration_input;
use leaseline::analysis::questionnaire::{Questionnaire, TargetCheck, Work};
use leaseline::model::service::System;
use leaseline::scenario::{Library, Preset, Scenario, Service};
use leaseline::sim::protocol::Ttl;
use leaseline::sim::setting::{SettingType as _, SettingValue};

/// The answer to "What do you lock with?".
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Lock {
    /// A client library, with its own settings.
    Library(&'static Preset),
    /// A lock service, with only a TTL.
    Service(System),
}

impl Lock {
    /// Returns all choices, in menu order.
    pub(crate) fn all() -> impl Iterator<Item = Self> {
        let services = System::ALL.iter().copied().map(Self::Service);
        Preset::all().iter().map(Self::Library).chain(services)
    }

    /// Returns a unique menu value. A preset can have the same name as a lock service.
    pub(crate) fn key(self) -> String {
        match self {
            Self::Library(preset) => preset.name.clone(),
            Self::Service(system) => format!("system-{}", system.keyword),
        }
    }

    /// Returns the lock service.
    pub(crate) fn system(self) -> System {
        match self {
            Self::Library(preset) => preset.system,
            Self::Service(system) => system,
        }
    }

    /// Returns the default of each setting, as text.
    pub(crate) fn defaults(self) -> Vec<String> {
        match self {
            Self::Library(preset) => {
                preset.settings.iter().map(|setting| setting.default.clone()).collect()
            }
            Self::Service(system) => vec![system.ttl.to_value().to_string()],
        }
    }
}

/// The state of the form.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct DesignForm {
    /// The library or lock service.
    pub lock: Lock,
    /// The text of each of the lock's settings. An empty text stands for the default.
    pub settings: Vec<String>,
    /// The kind of work that the holder does.
    pub work: Work,
    /// The text of the work's duration.
    pub duration: String,
    /// The check that was chosen last. [`DesignForm::guard`] returns the check in effect.
    pub chosen_guard: TargetCheck,
    /// Settings of the lock service that the form has no fields for. A fix adds them along with
    /// [`TargetCheck::LockKey`], and they apply only while that check is in effect.
    pub lock_check_settings: Vec<(&'static str, SettingValue)>,
}

/// An invalid answer.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct InvalidAnswer {
    /// The label of the field, if a single field is at fault.
    pub field: Option<&'static str>,
    /// The error message.
    pub message: String,
}

impl InvalidAnswer {
    /// Returns a function that turns a message into an error at `field`.
    fn at(field: &'static str) -> impl Fn(String) -> Self {
        move |message| Self { field: Some(field), message: format!("{field}: {message}") }
    }
}

impl Default for DesignForm {
    fn default() -> Self {
        // The form starts at the first entry of the menu.
        let lock = Lock::Library(&Preset::all()[0]);
        Self {
            lock,
            settings: lock.defaults(),
            work: Work::Update,
            duration: Questionnaire::DEFAULT_DURATION.to_string(),
            chosen_guard: TargetCheck::None,
            lock_check_settings: Vec::new(),
        }
    }
}

impl DesignForm {
    /// The label of a lock service's only setting.
    pub(crate) const TTL: &str = "TTL";
    /// The label of the work's duration.
    pub(crate) const DURATION: &str = "It takes up to";

    /// Returns the answers that produce a scenario's design, if there are any. Pauses, faults and
    /// titles are not part of the design.
    pub(crate) fn describing(scenario: &Scenario) -> Option<Self> {
        let Questionnaire { service, work, duration, guard } = Questionnaire::describing(scenario)?;
        let text = |value: Option<SettingValue>| match value {
            Some(SettingValue::Duration(duration)) => duration.with_one_unit(),
            Some(value) => value.to_string(),
            None => String::new(),
        };

        let mut form =
            Self { work, duration: duration.to_string(), chosen_guard: guard, ..Self::default() };
        form.lock_check_settings.clone_from(&service.settings);
        if let Some(library) = &service.preset {
            let settings = library.preset.settings.iter();
            form.lock = Lock::Library(library.preset);
            form.settings =
                settings.map(|setting| text(library.get_or_default(&setting.name))).collect();
        } else {
            form.lock = Lock::Service(service.system);
            form.settings = vec![text(service.ttl.map(Ttl::to_value))];
        }
        Some(form)
    }

    /// Switches to another lock, with its default settings.
    pub(crate) fn choose(&mut self, lock: Lock) {
        self.lock = lock;
        self.settings = lock.defaults();
        self.lock_check_settings.clear();
    }

    /// Returns the checks that are possible with the first two answers.
    pub(crate) fn guards(&self) -> Vec<TargetCheck> {
        TargetCheck::choices(self.lock.system(), self.work)
    }

    /// Returns the chosen check, or no check if another answer has ruled the choice out.
    pub(crate) fn guard(&self) -> TargetCheck {
        if self.guards().contains(&self.chosen_guard) {
            self.chosen_guard
        } else {
            TargetCheck::None
        }
    }

    /// Returns the design as a scenario without faults, or the first invalid answer.
    pub(crate) fn design(&self) -> Result<Scenario, InvalidAnswer> {
        let mut service = self.service()?;
        if self.guard() == TargetCheck::LockKey {
            service.settings.clone_from(&self.lock_check_settings);
        }
        let duration = match self.duration.trim() {
            "" => Questionnaire::DEFAULT_DURATION,
            text => parse_duration_input(text).map_err(InvalidAnswer::at(Self::DURATION))?,
        };

        let answers = Questionnaire { service, work: self.work, duration, guard: self.guard() };
        answers.design().map_err(|errors| {
            if let Some(error) = errors.0.first()
                && let Some(field) = self.field_at(&error.path)
            {
                return InvalidAnswer::at(field)(error.message.clone());
            }
            InvalidAnswer { field: None, message: errors.to_string() }
        })
    }

    /// Returns the label of the field that sets the value at `path` in the scenario.
    fn field_at(&self, path: &str) -> Option<&'static str> {
        match self.lock {
            Lock::Library(preset) => {
                let mut names = preset.settings.iter().map(|setting| setting.name.as_str());
                // A name that contains dots is quoted in brackets.
                let key = path.strip_prefix("service.preset")?.trim_matches(['.', '[', '"', ']']);
                names.find(|name| *name == key)
            }
            Lock::Service(_) => (path == "service.ttl").then_some(Self::TTL),
        }
    }

    /// Parses the answer to the first question: the lock and its settings.
    fn service(&self) -> Result<Service, InvalidAnswer> {
        match self.lock {
            Lock::Library(preset) => {
                let mut library = Library::new(preset);
                for (setting, text) in preset.settings.iter().zip(&self.settings) {
                    let text = text.replace(' ', "");
                    if !text.is_empty() {
                        library
                            .set(&setting.name, &text)
                            .map_err(InvalidAnswer::at(&setting.name))?;
                    }
                }
                Ok(library.into())
            }
            Lock::Service(system) => {
                // The TTL is the only setting.
                let ttl = match self.settings[0].trim() {
                    "" => None,
                    "never" => Some(Ttl::Never),
                    text => Some(Ttl::After(
                        parse_duration_input(text).map_err(InvalidAnswer::at(Self::TTL))?,
                    )),
                };
                Ok(Service { system, ttl, ..Service::default() })
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_lock_is_valid_as_offered_even_if_it_rules_out_the_chosen_check() {
        let mut form = DesignForm { chosen_guard: TargetCheck::LockKey, ..DesignForm::default() };
        for lock in Lock::all() {
            form.choose(lock);
            assert_eq!(form.design().err(), None, "{lock:?}");
        }
    }

    #[test]
    fn an_error_names_its_field() {
        let mut form = DesignForm::default();
        form.choose(Lock::Library(Preset::named("client-go").unwrap()));
        let lease_duration = 0; // The index of the preset's first setting.
        form.settings[lease_duration] = "5".to_owned();
        let error = form.design().unwrap_err();
        assert!(error.message.contains("must be greater than renewDeadline"), "{error:?}");
        assert_eq!(error.field, Some("LeaseDuration"));

        form.settings[lease_duration] = "137 s".to_owned();
        form.duration = "soon".to_owned();
        assert_eq!(form.design().unwrap_err().field, Some(DesignForm::DURATION));
    }
}

//! The answers in the form of "Check my design", as the user typed them.
//!
//! The form asks three questions: what the user locks with, what work the holder does, and which
//! check (the *guard*) protects the target of that work. [`DesignForm::design`] turns the answers
//! into a scenario, and [`DesignForm::describing`] goes the other way.

use crate::app::describe::{parse_duration_input, with_decimal_point};
use leaseline_design::questionnaire::{Habits, Questionnaire, TargetCheck, Work};
use leaseline_engine::model::service::System;
use leaseline_engine::scenario::{
    Check, Library, Node, Preset, PresetSetting, Scenario, Service, default_nodes,
};
use leaseline_engine::sim::protocol::{LeaseOverrides, OnLoss, Ttl};
use leaseline_engine::sim::setting::{Keyword as _, SettingType as _, SettingValue};
use leaseline_engine::sim::time::Duration;
use std::collections::BTreeMap;

/// The answer to "What do you lock with?".
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Lock {
    /// A client library, with its own settings.
    Library(&'static Preset),
    /// Any other library for a lock service, with the few settings that every lock has.
    Service(System),
}

impl Lock {
    /// Returns all choices in menu order: each lock service's libraries, and then its "Other".
    pub(crate) fn all() -> Vec<Self> {
        let libraries = Preset::all().iter().map(Self::Library);
        // A lock service that is named after a library has no other client.
        let services = System::ALL.iter().filter(|system| Preset::named(system.keyword).is_none());
        let mut locks: Vec<_> = libraries.chain(services.copied().map(Self::Service)).collect();
        let groups: Vec<_> = locks.iter().map(|lock| lock.group()).collect();
        locks.sort_by_key(|lock| groups.iter().position(|group| *group == lock.group()));
        locks
    }

    /// Returns the heading in the menu, such as "Redis".
    pub(crate) fn group(self) -> &'static str {
        let preset = match self {
            Self::Library(preset) => Some(preset),
            Self::Service(system) => Preset::all().iter().find(|preset| preset.system == system),
        };
        // A preset's title is "Redis: redis-py".
        let prefix = preset.and_then(|preset| preset.title.split_once(": "));
        prefix.map_or("Other lock services", |(group, _)| group)
    }

    /// Returns the entry in the menu, which also stands alone while the menu is closed.
    pub(crate) fn label(self) -> String {
        match self {
            Self::Library(preset) => preset.title.clone(),
            Self::Service(system) => format!("{}: Other", system.name),
        }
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
            Self::Service(system) => {
                let mut texts = vec![String::new(); Basic::ALL.len()];
                texts[Basic::Ttl as usize] = system.ttl.to_value().to_string();
                texts
            }
        }
    }
}

/// A setting of a lock without a preset, in the order of the form's texts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Basic {
    /// The length of a lease.
    Ttl,
    /// The interval between renewals.
    Renewal,
    /// The time within which a renewal must succeed. Only some locks have one.
    Deadline,
    /// The time for which a waiter tries.
    Patience,
    /// The holder's reaction to a lost lease, as a keyword of [`OnLoss`].
    OnLoss,
}

impl Basic {
    pub(crate) const ALL: [Self; 5] =
        [Self::Ttl, Self::Renewal, Self::Deadline, Self::Patience, Self::OnLoss];

    pub(crate) const fn label(self) -> &'static str {
        match self {
            Self::Ttl => "TTL",
            Self::Renewal => "It renews every",
            Self::Deadline => "Renew deadline",
            Self::Patience => "A waiter tries for",
            Self::OnLoss => "If the lease is lost, it",
        }
    }

    /// Returns the setting's key in a scenario.
    const fn key(self) -> &'static str {
        match self {
            Self::Ttl => "ttl",
            Self::Renewal => "renew_every",
            Self::Deadline => "renew_deadline",
            Self::Patience => "acquire_timeout",
            Self::OnLoss => "on_loss",
        }
    }

    /// Returns the word for no limit.
    const fn unlimited(self) -> &'static str {
        if matches!(self, Self::Patience) { "forever" } else { "never" }
    }

    fn format(self, value: SettingValue) -> String {
        match value {
            SettingValue::Never => self.unlimited().to_owned(),
            value => setting_text(value),
        }
    }

    /// Parses a duration. The outer `None` selects the default, and the inner one is no limit.
    fn parse(self, text: &str) -> Result<Option<Option<Duration>>, InvalidAnswer> {
        match text.trim().to_lowercase().as_str() {
            "" => Ok(None),
            "never" | "forever" => Ok(Some(None)),
            text => parse_duration_input(text).map(|time| Some(Some(time))).map_err(|message| {
                InvalidAnswer::at(self.label())(format!("{message}, or \"{}\"", self.unlimited()))
            }),
        }
    }
}

fn setting_text(value: SettingValue) -> String {
    match value {
        SettingValue::Duration(duration) => duration.with_one_unit(),
        value => value.to_string(),
    }
}

/// The state of the form.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct DesignForm {
    /// The library or lock service.
    pub lock: Lock,
    /// The text of each of the lock's settings. An empty text stands for the default.
    pub settings: Vec<String>,
    /// The text of the number of Redlock's servers. Empty for the default.
    pub servers: String,
    /// The kind of work that the holder does.
    pub work: Work,
    /// The text of the work's duration.
    pub duration: String,
    /// The text of a cron job's period. Empty for any other work.
    pub every: String,
    /// The check that was chosen last. [`DesignForm::guard`] returns the check in effect.
    pub chosen_guard: TargetCheck,
    /// The changes from fixes that the form has no fields for.
    pub extras: Extras,
}

/// The parts of a design that no field shows.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Extras {
    /// The fields of a lock without a preset take precedence over these.
    habits: Habits,
    /// The settings of the lock service that the target's check relies on.
    check_settings: Vec<(&'static str, SettingValue)>,
    /// The library's settings that are not simulated.
    ignored: BTreeMap<&'static str, String>,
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
            servers: String::new(),
            work: Work::Update,
            duration: Questionnaire::DEFAULT_DURATION.to_string(),
            every: String::new(),
            chosen_guard: TargetCheck::None,
            extras: Extras::default(),
        }
    }
}

impl DesignForm {
    /// The label of the work's duration.
    pub(crate) const DURATION: &str = "It takes up to";
    /// The label of a cron job's period.
    pub(crate) const EVERY: &str = "Runs every";
    /// The label of the number of Redlock's servers.
    pub(crate) const SERVERS: &str = "Servers";

    /// Returns the answers that produce a scenario's design, if there are any. Pauses, faults and
    /// titles are not part of the design.
    pub(crate) fn describing(scenario: &Scenario) -> Option<Self> {
        let answers = Questionnaire::describing(scenario)?;
        let Questionnaire { service, work, duration, every, guard, habits } = answers;
        let (lock, settings) = match &service.preset {
            // The form has no field for a TTL that overrides the library's.
            Some(_) if service.ttl.is_some() => return None,
            Some(library) => {
                let text = |setting: &PresetSetting| match library.get_or_default(&setting.name) {
                    Some(SettingValue::Never) => setting.format(SettingValue::Never),
                    value => value.map(setting_text).unwrap_or_default(),
                };
                (Lock::Library(library.preset), library.preset.settings.iter().map(text).collect())
            }
            None => {
                let text = |basic: Basic| match basic {
                    Basic::Ttl => service.ttl.map(|ttl| basic.format(ttl.to_value())),
                    Basic::Patience if habits.tries_once == Some(true) => Some("0s".to_owned()),
                    Basic::Patience if habits.tries_once == Some(false) => {
                        Some(basic.unlimited().to_owned())
                    }
                    _ => habits.lease.get(basic.key()).map(|value| basic.format(value)),
                };
                let texts = Basic::ALL.map(|basic| text(basic).unwrap_or_default());
                (Lock::Service(service.system), texts.to_vec())
            }
        };
        let servers = match service.nodes.len() {
            0 => String::new(),
            count
                if service.system.needs_client_quorum && service.nodes == default_nodes(count) =>
            {
                count.to_string()
            }
            // The form has no fields for the names or clocks of servers.
            _ => return None,
        };
        let ignored = service.preset.map(|library| library.ignored).unwrap_or_default();
        let extras = Extras { habits, check_settings: service.settings, ignored };
        let duration = duration.to_string();
        let every = every.map(Duration::with_one_unit).unwrap_or_default();
        Some(Self { lock, settings, servers, work, duration, every, chosen_guard: guard, extras })
    }

    /// Switches to another lock, with its default settings.
    pub(crate) fn choose(&mut self, lock: Lock) {
        let adds_key = self.adds_key() == Some(true);
        self.lock = lock;
        self.settings = lock.defaults();
        self.servers.clear();
        self.extras = Extras::default();
        self.set_adds_key(adds_key);
    }

    /// Switches to another check, which replaces all that the target had except an added key.
    pub(crate) fn choose_guard(&mut self, guard: TargetCheck) {
        let adds_key = self.adds_key() == Some(true);
        self.chosen_guard = guard;
        self.set_adds_key(adds_key);
        self.extras.check_settings.clear();
    }

    /// Returns whether the target also checks an idempotency key, or `None` if it has no other check.
    pub(crate) fn adds_key(&self) -> Option<bool> {
        self.guard().with_key()?;
        Some(self.extras.habits.target_checks.contains(&Check::IdempotencyKey))
    }

    pub(crate) fn set_adds_key(&mut self, adds_key: bool) {
        let checks = self.guard().with_key().filter(|_| adds_key);
        self.extras.habits.target_checks = checks.unwrap_or_default();
    }

    /// Describes the changes that no field shows, each as a lowercase clause.
    pub(crate) fn extra_clauses(&self) -> Vec<String> {
        self.answers().map(|answers| answers.unasked_habits()).unwrap_or_default()
    }

    /// Returns the settings to ask for if the lock has no preset.
    pub(crate) fn basics(&self) -> impl Iterator<Item = Basic> {
        let has_deadline = !self.settings[Basic::Deadline as usize].is_empty()
            || self.default_text(Basic::Deadline) != Basic::Deadline.unlimited();
        Basic::ALL.into_iter().filter(move |basic| *basic != Basic::Deadline || has_deadline)
    }

    /// Returns whether the work is a cron job.
    pub(crate) fn is_scheduled(&self) -> bool {
        !self.every.trim().is_empty()
    }

    /// Returns the value that an empty field stands for.
    pub(crate) fn default_text(&self, basic: Basic) -> String {
        let service = Service { system: self.lock.system(), ..Service::default() };
        let typed_ttl = self.ttl().ok().flatten().filter(|_| basic != Basic::Ttl);
        let defaults = service.default_client(typed_ttl.unwrap_or(service.system.ttl));
        if basic == Basic::OnLoss && !defaults.detects_loss() {
            return OnLoss::Ignore.keyword().to_owned();
        }
        if basic == Basic::OnLoss && defaults.loss.on_loss == OnLoss::Stop && self.is_scheduled() {
            return OnLoss::Restart.keyword().to_owned();
        }
        let value = LeaseOverrides::from(defaults).get(basic.key());
        value.map(|value| basic.format(value)).unwrap_or_default()
    }

    /// Returns the checks that are possible with the first two answers.
    pub(crate) fn guards(&self) -> Vec<TargetCheck> {
        TargetCheck::choices(&self.default_service(), self.work)
    }

    /// Returns the reason that the library rules out checks, if it does.
    pub(crate) fn guard_limit(&self) -> Option<&'static str> {
        TargetCheck::limit(&self.default_service())
    }

    fn default_service(&self) -> Service {
        match self.lock {
            Lock::Library(preset) => Library::new(preset).into(),
            Lock::Service(system) => Service { system, ..Service::default() },
        }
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
        self.answers()?.design().map_err(|errors| {
            if let Some(error) = errors.0.first()
                && let Some(field) = self.field_at(&error.path)
            {
                return InvalidAnswer::at(field)(error.message.clone());
            }
            InvalidAnswer { field: None, message: errors.to_string() }
        })
    }

    fn answers(&self) -> Result<Questionnaire, InvalidAnswer> {
        let mut service = self.service()?;
        service.nodes = self.nodes()?;
        let mut habits = self.habits()?;
        let guard = self.guard();
        let guards = self.guards();
        // Another kind of work can rule out the checks that a fix has added.
        let is_possible = |check: &Check| guards.iter().any(|guard| guard.check() == *check);
        if !habits.target_checks.iter().all(is_possible) {
            habits.target_checks.clear();
        }
        if guard == self.chosen_guard {
            service.settings.clone_from(&self.extras.check_settings);
        }
        let duration = match self.duration.trim() {
            "" => Questionnaire::DEFAULT_DURATION,
            text => parse_duration_input(text).map_err(InvalidAnswer::at(Self::DURATION))?,
        };
        let every = match self.every.trim() {
            "" => None,
            text => Some(parse_duration_input(text).map_err(InvalidAnswer::at(Self::EVERY))?),
        };
        if every == Some(Duration::ZERO) {
            return Err(InvalidAnswer::at(Self::EVERY)("must be more than 0, or empty".to_owned()));
        }
        Ok(Questionnaire { service, work: self.work, duration, every, guard, habits })
    }

    fn nodes(&self) -> Result<Vec<Node>, InvalidAnswer> {
        let text = self.servers.trim();
        let max = self.lock.system().nodes.max;
        match text.parse() {
            _ if text.is_empty() => Ok(Vec::new()),
            Ok(count) if (1..=max).contains(&count) => Ok(default_nodes(count)),
            _ => Err(InvalidAnswer::at(Self::SERVERS)(format!(
                "must be a whole number from 1 to {max}"
            ))),
        }
    }

    /// Returns the habits, with the answers for a lock without a preset.
    fn habits(&self) -> Result<Habits, InvalidAnswer> {
        let mut habits = self.extras.habits.clone();
        if matches!(self.lock, Lock::Library(_)) {
            return Ok(habits);
        }
        let text = |basic: Basic| self.settings[basic as usize].as_str();
        let patience = Basic::Patience.parse(text(Basic::Patience))?;
        let tries_once = patience == Some(Some(Duration::ZERO));
        habits.tries_once = tries_once.then_some(true);
        habits.lease.acquire_timeout = patience.filter(|_| !tries_once);
        habits.lease.renew_every = Basic::Renewal.parse(text(Basic::Renewal))?;
        habits.lease.renew_deadline = Basic::Deadline.parse(text(Basic::Deadline))?;
        habits.lease.on_loss = OnLoss::from_keyword(text(Basic::OnLoss));
        Ok(habits)
    }

    /// Parses the TTL of a lock without a preset. `None` selects the default.
    fn ttl(&self) -> Result<Option<Ttl>, InvalidAnswer> {
        let limit = Basic::Ttl.parse(&self.settings[Basic::Ttl as usize])?;
        Ok(limit.map(|limit| limit.map_or(Ttl::Never, Ttl::After)))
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
            Lock::Service(_) => {
                let key = path.rsplit('.').next()?;
                Basic::ALL.into_iter().find(|basic| basic.key() == key).map(Basic::label)
            }
        }
    }

    /// Parses the answer to the first question: the lock and its settings.
    fn service(&self) -> Result<Service, InvalidAnswer> {
        match self.lock {
            Lock::Library(preset) => {
                let mut library = Library::new(preset);
                library.ignored.clone_from(&self.extras.ignored);
                for (setting, text) in preset.settings.iter().zip(&self.settings) {
                    if !text.trim().is_empty() {
                        library
                            .set(&setting.name, &with_decimal_point(text))
                            .map_err(InvalidAnswer::at(&setting.name))?;
                    }
                }
                Ok(library.into())
            }
            Lock::Service(system) => Ok(Service { system, ttl: self.ttl()?, ..Service::default() }),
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
    fn each_library_is_listed_once_and_before_its_services_other() {
        let locks = Lock::all();
        for preset in Preset::all() {
            let library = Lock::Library(preset);
            let mut group = locks.iter().filter(|lock| lock.group() == library.group());
            assert!(matches!(group.next_back(), Some(Lock::Service(_))), "{preset:?}");
            let has_name = |lock: &&Lock| lock.key().trim_start_matches("system-") == preset.name;
            assert_eq!(locks.iter().filter(has_name).count(), 1, "{preset:?}");
        }
    }

    #[test]
    fn the_answers_for_any_library_come_back_from_their_design() {
        let mut form = DesignForm::default();
        form.choose(Lock::Service(Service::default().system));
        for patience in ["", "5s", "0s", "forever"] {
            form.settings = ["30s", "15s", "", patience, "ignore"].map(str::to_owned).to_vec();
            let described = DesignForm::describing(&form.design().unwrap()).unwrap();
            assert_eq!(described.settings, form.settings);
            assert_eq!(described.extra_clauses(), [""; 0]);
        }

        form.settings[Basic::Renewal as usize] = "0".to_owned();
        assert_eq!(form.design().unwrap_err().field, Some(Basic::Renewal.label()));
    }

    #[test]
    fn only_a_lock_with_a_renew_deadline_asks_for_it() {
        let mut form = DesignForm::default();
        form.choose(Lock::Service(Service::default().system));
        assert!(form.basics().all(|basic| basic != Basic::Deadline));

        form.choose(Lock::Service(Preset::named("client-go").unwrap().system));
        assert!(form.basics().any(|basic| basic == Basic::Deadline));
        form.settings = ["60s", "20s", "40s", "", ""].map(str::to_owned).to_vec();
        let described = DesignForm::describing(&form.design().unwrap()).unwrap();
        assert_eq!(described.settings, form.settings);
        assert_eq!(described.extra_clauses(), [""; 0]);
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

//! Builds a scenario from three answers: the lock, the holder's work, and the target's check.
//!
//! Every such scenario has two clients with the same program: the *holder*, which gets the lock
//! first, and its *rival*. Unless only failover matters, it also has one resource, the *target*.
//!
//! [`Questionnaire::design`] gives the scenario without faults. [`most_instructive`] then adds a
//! *schedule*: the pause or crash that best shows what the design does or prevents.

use crate::analysis::explore::{Explorer, Options, without_faults};
use crate::check::Verdict;
use crate::model::resource::{Check, ResourceKind};
use crate::model::service::System;
use crate::report::{Answer, AvailabilityLimits};
use crate::run::{Run, compile};
use crate::scenario::{
    Action, Client, Errors, Fault, FenceOn, Pause, PauseStart, Preset, Resource, Scenario, Service,
    Step, Write, print,
};
use crate::sim::id::ProcessId;
use crate::sim::setting::keyword_enums;
use crate::sim::time::{Duration, Instant};

// The positions in the scenario's lists of clients and resources.
const HOLDER: ProcessId = ProcessId(0);
const RIVAL: ProcessId = ProcessId(1);
const TARGET: usize = 0;

/// The number of the job that the holder does. It appears in values and idempotency keys.
const HOLDER_JOB: u8 = 1;
/// The number of the rival's job, unless the rival repeats the holder's.
const RIVAL_JOB: u8 = 2;
/// The target's initial value, if the work is a read-modify-write.
const INITIAL_NUMBER: i64 = 100;
const SECOND: Duration = Duration::from_seconds(1);

/// The answers of "Check my design".
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Questionnaire {
    /// The lock service, usually with a preset.
    pub service: Service,
    /// The kind of work that the lock protects.
    pub work: Work,
    /// The time that the work takes.
    pub duration: Duration,
    /// The check that the target of the work applies.
    pub guard: TargetCheck,
}

keyword_enums! {
    /// The kind of work that a lock protects.
    pub enum Work {
        /// Replaces a value.
        Overwrite = "overwrite",
        /// Reads a value, modifies it and writes it back.
        Update = "read-modify-write",
        /// Does something that must happen at most once.
        Effect = "effect",
        /// Anything. Only the availability of the lock matters.
        Failover = "failover",
    }

    /// The check that the target of the work applies.
    pub enum TargetCheck {
        /// No check.
        None = "none",
        /// The lock service's best fencing token, on writes.
        Token = "token",
        /// The same token, on reads and writes.
        TokenOnReads = "token-on-reads",
        /// Compare-and-set.
        Version = "version",
        /// A transaction in the lock service's own store.
        LockKey = "lock-key",
        /// An idempotency key.
        IdempotencyKey = "idempotency-key",
    }
}

impl Work {
    /// Returns the answer to "What does the holder do?".
    pub const fn label(self) -> &'static str {
        match self {
            Self::Overwrite => "overwrites data",
            Self::Update => "reads, modifies and writes data",
            Self::Effect => "sends or charges something",
            Self::Failover => "I only care about failover",
        }
    }
}

impl TargetCheck {
    /// Returns the checks that are possible with a lock service and a kind of work, whether or not
    /// they help.
    pub fn choices(system: System, work: Work) -> Vec<Self> {
        let has_tokens = system.vocabulary.token.is_some();
        let is_possible = |guard: &Self| match guard {
            Self::None => true,
            _ if work == Work::Failover => false,
            Self::IdempotencyKey => true,
            Self::Token => has_tokens,
            Self::TokenOnReads => has_tokens && work == Work::Update,
            Self::Version => work != Work::Effect,
            Self::LockKey => system.supports_lock_key && work != Work::Effect,
        };
        Self::ALL.into_iter().filter(is_possible).collect()
    }

    /// Returns the answer to "What does the target check?".
    pub fn label(self, system: System) -> String {
        match self {
            Self::None => "nothing".to_owned(),
            Self::Token => "a fencing token on writes".to_owned(),
            Self::TokenOnReads => "a fencing token on reads and writes".to_owned(),
            Self::Version => format!("the {} (compare-and-set)", system.vocabulary.version),
            Self::LockKey => "the lock, in the same transaction".to_owned(),
            Self::IdempotencyKey => "an idempotency key".to_owned(),
        }
    }

    const fn check(self) -> Check {
        match self {
            Self::None => Check::None,
            Self::Token | Self::TokenOnReads => Check::Token,
            Self::Version => Check::Version,
            Self::LockKey => Check::LockKey,
            Self::IdempotencyKey => Check::IdempotencyKey,
        }
    }
}

impl Questionnaire {
    /// The duration of the work until the user enters another.
    pub const DEFAULT_DURATION: Duration = Duration::from_seconds(4);

    /// Returns the design as a scenario with two clients and no faults.
    ///
    /// # Errors
    ///
    /// Fails if the library or the lock service rejects the settings.
    pub fn design(&self) -> Result<Scenario, Errors> {
        self.fit_rival(self.draft())
    }

    /// Returns the answers that produce a scenario's design, if there are any. Pauses, faults,
    /// needs and titles are not part of the design.
    pub fn describing(scenario: &Scenario) -> Option<Self> {
        // Read the lock, the work and its duration off the scenario. Then build a design with each
        // possible check, and see whether one of them is the scenario.
        let [holder, _rival] = &scenario.clients[..] else { return None };
        let duration = work_duration(holder)?;
        let work = match scenario.resources.first() {
            None => Work::Failover,
            Some(resource) if resource.initial.is_some() => Work::Update,
            Some(resource) if resource.kind == Some(ResourceKind::Effects) => Work::Effect,
            Some(_) => Work::Overwrite,
        };
        let Service { system, ttl, .. } = scenario.service;
        let service = match scenario.service.preset.clone() {
            Some(library) => library.into(),
            None => Service { system, ttl, ..Service::default() },
        };

        // A fix can make the lock service's own check stricter than it is by default.
        let mut strict =
            Self { service: service.clone(), work, duration, guard: TargetCheck::LockKey };
        let has_strict_check = strict.service.configure(system.vocabulary.own_store_settings);

        let wanted = bare_design(scenario);
        TargetCheck::choices(system, work)
            .into_iter()
            .map(|guard| Self { service: service.clone(), work, duration, guard })
            .chain(has_strict_check.then_some(strict))
            .find(|answers| answers.design().is_ok_and(|design| bare_design(&design) == wanted))
    }

    /// Normalizes a design that a fix has changed, so that [`Questionnaire::describing`] can
    /// recognize it if any answers produce it.
    ///
    /// # Errors
    ///
    /// Fails if the modified design is invalid.
    pub(crate) fn refit(&self, mut design: Scenario) -> Result<Scenario, Errors> {
        let is_computed = |step: &Step| match &step.action {
            Action::Write(write) => write.depends_on_read == Some(true),
            _ => false,
        };
        let has_computed_write = design.clients[HOLDER.index()].steps.iter().any(is_computed);
        let target = design.resources.first();
        let has_version_check =
            target.is_some_and(|target| target.check == Some(Check::Version.into()));
        let is_read_modify_write = has_computed_write && has_version_check;
        if !is_read_modify_write {
            return self.fit_rival(design);
        }

        // An overwrite that is computed from a read has become another kind of work.
        let update = Self { work: Work::Update, guard: TargetCheck::Version, ..self.clone() };
        let draft = update.draft();
        design.resources = draft.resources;
        for (client, model) in design.clients.iter_mut().zip(draft.clients) {
            client.steps = model.steps;
        }
        update.fit_rival(design)
    }

    /// Sets the rival's start time and job, which are not answers but follow from the lock's
    /// settings. Also validates the design and updates its summary.
    fn fit_rival(&self, mut design: Scenario) -> Result<Scenario, Errors> {
        design.clients[RIVAL.index()].starts = Some(self.rival_start(&design.service));
        if self.work == Work::Effect {
            choose_rival_job(&mut design)?;
        }

        compile(&design)?;
        // A fix may have given the target a different check than `self.guard`.
        if let Some(answers) = self.with_check_of(&design) {
            design.summary = answers.summary();
        }
        Ok(design)
    }

    /// Returns the design at its [most instructive](most_instructive) schedule.
    ///
    /// # Errors
    ///
    /// Fails if the library or the lock service rejects the settings.
    pub fn scenario(&self) -> Result<Scenario, Errors> {
        self.design().map(|design| most_instructive(&design))
    }

    fn preset(&self) -> Option<&'static Preset> {
        self.service.preset.as_ref().map(|library| library.preset)
    }

    /// Returns these answers with the check that a design's target has, if that is one of the
    /// choices.
    fn with_check_of(&self, design: &Scenario) -> Option<Self> {
        TargetCheck::choices(self.service.system, self.work)
            .into_iter()
            .map(|guard| Self { guard, ..self.clone() })
            .find(|answers| answers.resources() == design.resources)
    }

    /// Returns the design before its rival has been fitted.
    fn draft(&self) -> Scenario {
        let mut service = self.service.clone();
        let system = service.system;
        if let (Check::Token, Some(token)) = (self.guard.check(), system.vocabulary.token) {
            service.configure(token.settings);
        }
        let lock = self.preset().map_or(system.name, |preset| preset.title.as_str());
        Scenario {
            title: format!("My design ({lock})"),
            summary: self.summary(),
            service,
            resources: self.resources(),
            clients: vec![self.client("A", HOLDER_JOB), self.client("B", RIVAL_JOB)],
            ..Scenario::default()
        }
    }

    fn summary(&self) -> String {
        if self.work == Work::Failover {
            return "Two clients compete for the lock. Only failover matters.".to_owned();
        }
        let guard = self.guard.label(self.service.system);
        format!("The holder {}. The target checks {guard}.", self.work.label())
    }

    fn rival_start(&self, service: &Service) -> Instant {
        let ttl = service.effective_ttl();
        // Zero attempts means no limit.
        let gives_up = service.default_client(ttl).retry.acquire_attempts > 0;
        let delay = if gives_up || self.preset().is_some_and(|preset| preset.tries_once) {
            // A rival that does not keep waiting must arrive when the lock is free.
            ttl.duration().unwrap_or(self.duration) + SECOND
        } else {
            // Any other rival arrives early in the holder's work, and waits.
            SECOND.min(self.duration.divided_by(4))
        };
        Instant::ZERO + delay
    }

    fn resources(&self) -> Vec<Resource> {
        if self.work == Work::Failover {
            return Vec::new();
        }
        let is_effect = self.work == Work::Effect;
        vec![Resource {
            name: if is_effect { "api" } else { "storage" }.into(),
            check: Some(self.guard.check().into()),
            kind: Some(if is_effect { ResourceKind::Effects } else { ResourceKind::Register }),
            initial: (self.work == Work::Update).then_some(INITIAL_NUMBER),
            fence_on: (self.guard == TargetCheck::TokenOnReads).then_some(FenceOn::ReadsAndWrites),
            ..Resource::default()
        }]
    }

    /// Returns a client that acquires the lock, reads if it must, works, writes and releases.
    fn client(&self, name: &str, job: u8) -> Client {
        let mut write = Write::default();
        match self.work {
            Work::Overwrite => write.value = format!("from {name}"),
            // The clients add different amounts, so the total shows whose update was lost.
            Work::Update => write.add = Some(10 * i64::from(job)),
            Work::Effect => write.value = format!("order {job}"),
            Work::Failover => {}
        }
        write.idempotency_key =
            (self.guard == TargetCheck::IdempotencyKey).then(|| format!("job {job}"));

        let acquire = if self.preset().is_some_and(|preset| preset.tries_once) {
            Action::TryAcquire { on_failure: None }
        } else {
            Action::Acquire { retry_every: None, give_up_after: None }
        };
        let mut actions = vec![acquire];
        if self.work == Work::Update || self.guard == TargetCheck::Version {
            actions.push(Action::Read { from: None, served_by: None });
        }
        actions.push(Action::Work(self.duration));
        if self.work != Work::Failover {
            actions.push(Action::Write(write));
        }
        if !self.preset().is_some_and(|preset| preset.keeps_lock) {
            actions.push(Action::Release);
        }

        let steps = actions.into_iter().map(|action| Step { action, label: None }).collect();
        Client { name: name.into(), steps, ..Client::default() }
    }
}

/// Has the rival repeat the holder's job only if a takeover means that the job is unfinished.
/// Otherwise every run would have a duplicate, whatever the lock does.
fn choose_rival_job(design: &mut Scenario) -> Result<(), Errors> {
    // Try the same job, with no check to hide a duplicate.
    assign_jobs(design, HOLDER_JOB);
    let mut unguarded = without_faults(design);
    unguarded.resources[TARGET].check = Some(Check::None.into());
    let metrics = unguarded.run()?.report.metrics;

    // Without a late write, the holder finished within its lease, so the lock is not to blame.
    let repeats_finished_job = metrics.duplicate_effects > 0 && metrics.late_writes_accepted == 0;
    if repeats_finished_job {
        assign_jobs(design, RIVAL_JOB);
    }
    Ok(())
}

/// Makes the holder's write carry out its own job, and the rival's write `rival_job`.
fn assign_jobs(design: &mut Scenario, rival_job: u8) {
    for (client, job) in design.clients.iter_mut().zip([HOLDER_JOB, rival_job]) {
        for step in &mut client.steps {
            if let Action::Write(write) = &mut step.action {
                write.value = format!("order {job}");
                if let Some(key) = &mut write.idempotency_key {
                    *key = format!("job {job}");
                }
            }
        }
    }
}

fn work_duration(client: &Client) -> Option<Duration> {
    client.steps.iter().find_map(|step| match step.action {
        Action::Work(duration) => Some(duration),
        _ => None,
    })
}

/// Serializes a scenario without its schedule, its needs and its texts.
fn bare_design(scenario: &Scenario) -> serde_json::Value {
    print(&Scenario {
        title: String::new(),
        summary: String::new(),
        until: None,
        needs: AvailabilityLimits::default(),
        ..without_faults(scenario)
    })
}

/// Adds a schedule to the result of [`Questionnaire::design`].
///
/// That is the simplest schedule that does harm, or else one in which the target's check prevents
/// harm. If a crash leaves the lock stuck, or there is no target, the holder crashes instead. A
/// design that does harm without faults is returned unchanged.
pub fn most_instructive(design: &Scenario) -> Scenario {
    find_schedule(design).unwrap_or_else(|| design.clone())
}

/// Returns `None` if the design is invalid, does harm without faults, or never grants the lock.
fn find_schedule(design: &Scenario) -> Option<Scenario> {
    let run = design.run().ok().filter(|run| run.report.verdict != Verdict::Violated)?;
    let granted_at = grant_time(&run, HOLDER)?;
    let work = work_duration(&design.clients[HOLDER.index()])?;
    let midway = middle_of_work(granted_at, work);
    let Some(target) = design.resources.first() else {
        return Some(with_crash(design, midway));
    };

    let pause_during_work = with_pause(design, work, PauseStart::At(midway), midway);
    let pause_after_work =
        with_pause(design, work, PauseStart::After("work".into()), granted_at + work);
    let mut schedules: Vec<_> = pause_during_work.into_iter().chain(pause_after_work).collect();
    if schedules.is_empty() {
        // No pause lets the rival take over, so show what a crash does.
        let crash = with_crash(design, midway);
        let blocks_rival = grant_time(&crash.run().ok()?, RIVAL).is_none();
        return if blocks_rival { Some(crash) } else { counterexample(design).or(Some(crash)) };
    }

    if target.kind == Some(ResourceKind::Effects)
        && let Some(write) = run.report.history.writes.first()
    {
        // The holder crashes before it learns that its request took effect.
        schedules.push(with_restart(design, write.decided_at));
    }

    // Prefer a simple schedule that does harm, then any that the search finds. If there is no harm,
    // show the check at work.
    let first_that = |matches: fn(&Scenario) -> bool| {
        schedules.iter().find(|schedule| matches(schedule)).cloned()
    };
    first_that(does_harm)
        .or_else(|| counterexample(design))
        .or_else(|| first_that(needs_its_check))
        .or_else(|| schedules.first().cloned())
}

/// Returns the time at which the work is half done. Rounding gives the reader a time such as 2 s
/// instead of 2.001 s.
fn middle_of_work(granted_at: Instant, work: Duration) -> Instant {
    const UNIT_MICROS: u64 = 100_000;
    let exact = granted_at + work.divided_by(2);
    let rounded = Instant::from_micros(exact.micros() / UNIT_MICROS * UNIT_MICROS);
    if rounded > granted_at { rounded } else { exact }
}

/// Pauses the holder until the rival has taken over and finished. The pause starts no earlier
/// than `earliest`. Returns `None` if the rival does not take over.
fn with_pause(
    design: &Scenario,
    work: Duration,
    start: PauseStart,
    earliest: Instant,
) -> Option<Scenario> {
    let paused_for = |duration| {
        let mut scenario = design.clone();
        let pause = Pause { start: start.clone(), duration, ..Pause::default() };
        scenario.clients[HOLDER.index()].pauses = vec![pause];
        scenario
    };

    // A very long pause shows when the rival takes over. Some services wait for two TTLs and a lock
    // delay.
    let granted_ttl = design.service.granted_ttl(design.service.effective_ttl());
    let long_pause = granted_ttl.duration().unwrap_or_default().times(3) + work + SECOND.times(90);
    let run = paused_for(long_pause).run().ok()?;
    let takeover = grant_time(&run, RIVAL)?.since(earliest);
    // A rival that had to wait for the holder to wake up did not take over.
    if takeover >= long_pause {
        return None;
    }

    // The extra tenth keeps the two writes apart in the drawing.
    let needed = takeover + work;
    let seconds = (needed + needed.divided_by(10)).micros().div_ceil(SECOND.micros());
    Some(paused_for(SECOND.times(seconds.max(1))))
}

/// Crashes the holder for good.
fn with_crash(design: &Scenario, at: Instant) -> Scenario {
    let process = design.clients[HOLDER.index()].name.clone();
    Scenario {
        faults: vec![Fault::Crash { process, restart_after: None, at, label: None }],
        ..design.clone()
    }
}

/// Crashes the holder, and restarts it a second later.
fn with_restart(design: &Scenario, at: Instant) -> Scenario {
    let process = design.clients[HOLDER.index()].name.clone();
    let crash = Fault::Crash { process, restart_after: Some(SECOND), at, label: None };
    Scenario { faults: vec![crash], ..design.clone() }
}

/// Returns the time of the client's first grant, if it gets one.
fn grant_time(run: &Run, client: ProcessId) -> Option<Instant> {
    run.report.history.grants.iter().find(|grant| grant.client == client).map(|grant| grant.at)
}

fn does_harm(schedule: &Scenario) -> bool {
    schedule.run().is_ok_and(|run| run.report.verdict == Verdict::Violated)
}

/// Returns whether the schedule would do harm if the target checked nothing.
fn needs_its_check(schedule: &Scenario) -> bool {
    let mut unguarded = schedule.clone();
    unguarded.resources[TARGET].check = None;
    unguarded.resources[TARGET].fence_on = None;
    does_harm(&unguarded)
}

/// Returns the first harmful schedule that the search finds, unless the design is protected.
fn counterexample(design: &Scenario) -> Option<Scenario> {
    /// The steps are small so that the search stops soon after its first find.
    const STEP_RECORDS: u64 = 10_000;
    if design.guarantee().ok()?.is_covered() {
        return None;
    }
    let options = Options { moves: 1, ..Options::default() };
    let mut explorer = Explorer::new(design, options).ok()?;
    while explorer.answer() != Answer::Lucky && explorer.step(STEP_RECORDS) {}

    let example = explorer.conclusion().counterexample?;
    Some(Scenario { title: design.title.clone(), summary: design.summary.clone(), ..example })
}

//! Builds a scenario from three answers: the lock, the holder's work, and the target's check.
//!
//! Every such scenario has two clients with the same program: the *holder*, which gets the lock
//! first, and its *rival*. Unless only failover matters, it also has one resource, the *target*.
//!
//! [`Questionnaire::design`] gives the scenario without faults. [`most_instructive`] then adds a
//! *schedule*: the pause or crash that best shows what the design does or prevents.

use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::{Explorer, Options, without_faults};
use leaseline_engine::Rating;
use leaseline_engine::model::client::Condition;
use leaseline_engine::model::resource::{Check, ResourceKind};
use leaseline_engine::model::service::{KeywordSetting, System};
use leaseline_engine::run::{Run, compile};
use leaseline_engine::scenario::defaults::lease_settings;
use leaseline_engine::scenario::{
    Action, AvailabilityLimits, CheckMethod, CheckStep, Client, Errors, Fault, FenceOn, Pause,
    PauseStart, Preset, Resource, Scenario, Service, Step, Write, WriteElse, print,
};
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::{InFlight, LeaseOverrides, LeaseSettings, LossDetection};
use leaseline_engine::sim::setting::keyword_enums;
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::describe;
use leaseline_engine::verdict::{FindingId, Verdict};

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
    /// The period, if the work is a cron job.
    pub every: Option<Duration>,
    /// The check that the target of the work applies.
    pub guard: TargetCheck,
    /// The ways in which the clients differ from a typical user of the lock.
    pub habits: Habits,
}

/// The ways in which a design differs from the typical use of its library or lock service.
///
/// Without a preset, the user states the first two. A fix can set any of them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Habits {
    /// The lease settings of both clients, such as the renewal interval.
    pub lease: LeaseOverrides,
    /// Whether a client gives up if the lock is taken, unless that is typical anyway.
    pub tries_once: Option<bool>,
    /// Whether a client releases the lock, although a typical one keeps it.
    pub releases: bool,
    /// Whether a client reads and writes again if its write is rejected.
    pub redoes_write: bool,
    /// The ways in which a client checks its lease before it writes, in order.
    pub lease_checks: Vec<CheckMethod>,
    /// All of the target's checks in order, if it has more than one.
    pub target_checks: Vec<Check>,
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
    /// Returns the checks that are possible with a lock and a kind of work, whether or not they
    /// help.
    pub fn choices(service: &Service, work: Work) -> Vec<Self> {
        let system = service.system;
        let is_ruled_out = Self::limit(service).is_some();
        let has_tokens = system.vocabulary.token.is_some();
        let is_possible = |guard: &Self| match guard {
            Self::None => true,
            _ if work == Work::Failover => false,
            // An effect is the user's own request, whatever the library writes.
            Self::IdempotencyKey if work == Work::Effect => true,
            _ if is_ruled_out => false,
            Self::IdempotencyKey => true,
            Self::Token => has_tokens,
            Self::TokenOnReads => has_tokens && work == Work::Update,
            Self::Version => work != Work::Effect,
            Self::LockKey => system.supports_lock_key && work != Work::Effect,
        };
        Self::ALL.into_iter().filter(is_possible).collect()
    }

    /// Returns the reason that a library's writes cannot be checked, if there is one.
    pub fn limit(service: &Service) -> Option<&'static str> {
        service.preset.as_ref()?.preset.check_limit()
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

    /// Returns the [`Habits::target_checks`] that add an idempotency key to this check. The key goes
    /// first, so that a repeat gets the original result instead of a rejection.
    pub fn with_key(self) -> Option<Vec<Check>> {
        let is_ordering = !matches!(self, Self::None | Self::IdempotencyKey);
        is_ordering.then(|| vec![Check::IdempotencyKey, self.check()])
    }

    /// Returns the check of a scenario's resource.
    pub const fn check(self) -> Check {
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
        let mut design = self.draft();
        // This is not an answer, but follows from the lock's settings.
        design.clients[RIVAL.index()].starts =
            self.every.is_none().then(|| self.rival_start(&design));
        compile(&design)?;
        Ok(design)
    }

    /// Returns the answers that produce a scenario's design, if there are any. Pauses, faults,
    /// needs and titles are not part of the design.
    pub fn describing(scenario: &Scenario) -> Option<Self> {
        let answers = Self::read(scenario)?;
        (bare_design(&answers.design().ok()?) == bare_design(scenario)).then_some(answers)
    }

    /// Rebuilds a design that a fix has changed from the answers that come closest, so that the
    /// form can still show it. The schedule stays. Returns `None` if the result is invalid.
    pub(crate) fn refit(changed: &Scenario) -> Option<Scenario> {
        let design = Self::read(changed)?.design().ok()?;
        let mut refitted = Scenario {
            summary: design.summary,
            service: design.service,
            resources: design.resources,
            ..changed.clone()
        };
        for (client, model) in refitted.clients.iter_mut().zip(design.clients) {
            *client = Client { pauses: std::mem::take(&mut client.pauses), ..model };
        }
        compile(&refitted).is_ok().then_some(refitted)
    }

    /// Reads the answers off the holder and the target, and ignores everything else.
    fn read(scenario: &Scenario) -> Option<Self> {
        let [holder, _rival] = &scenario.clients[..] else { return None };
        let actions = || holder.job_steps().iter().map(|step| &step.action);
        let every = holder.period();
        let target = scenario.resources.first();
        let is_computed = |action: &Action| match action {
            Action::Write(write) => write.depends_on_read == Some(true) || write.add.is_some(),
            _ => false,
        };
        let work = match target {
            None => Work::Failover,
            Some(target) if target.kind == Some(ResourceKind::Effects) => Work::Effect,
            Some(_) if actions().any(is_computed) => Work::Update,
            Some(_) => Work::Overwrite,
        };

        let Service { system, ttl, preset, settings, nodes, .. } = without_faults(scenario).service;
        let service = Service { system, ttl, preset, settings, nodes, ..Service::default() };
        let checks = target.and_then(|target| target.check.as_ref());
        let mut checks = checks.map(|checks| checks.as_slice().to_vec()).unwrap_or_default();
        checks.retain(|check| !check.is_noop());
        let fences_reads = target.is_some_and(|it| it.fence_on == Some(FenceOn::ReadsAndWrites));
        let is_present = |guard: &TargetCheck| {
            checks.contains(&guard.check()) && !(*guard == TargetCheck::Token && fences_reads)
        };
        let guard = TargetCheck::choices(&service, work).into_iter().find(is_present);

        let preset = service.preset.as_ref().map(|library| library.preset);
        let tries_once = actions().any(|action| matches!(action, Action::TryAcquire { .. }));
        let lease_checks = actions().filter_map(|action| match action {
            Action::Check(check) => Some(check.method),
            _ => None,
        });
        let mut lease = holder.lease;
        if implies_detection(&service, &lease) {
            lease.forget_detection(LossDetection::Reply);
        }
        let habits = Habits {
            lease,
            tries_once: Some(tries_once)
                .filter(|once| *once != typically_tries_once(preset, every, &lease)),
            releases: typically_keeps_lock(preset, every)
                && actions().any(|action| *action == Action::Release),
            redoes_write: actions().any(|action| match action {
                Action::Write(write) => write.on_failure == Some(WriteElse::Again),
                _ => false,
            }),
            lease_checks: lease_checks.collect(),
            target_checks: if checks.len() > 1 { checks } else { Vec::new() },
        };
        let duration = work_duration(holder)?;
        Some(Self {
            service,
            work,
            duration,
            every,
            guard: guard.unwrap_or(TargetCheck::None),
            habits,
        })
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

    fn tries_once(&self) -> bool {
        self.habits.tries_once.unwrap_or(typically_tries_once(
            self.preset(),
            self.every,
            &self.habits.lease,
        ))
    }

    fn checks(&self) -> Vec<Check> {
        match &self.habits.target_checks[..] {
            [] => vec![self.guard.check()],
            checks => checks.to_vec(),
        }
    }

    /// Returns the design without the rival's start time.
    fn draft(&self) -> Scenario {
        let mut service = self.service.clone();
        let system = service.system;
        if let (Check::Token, Some(token)) = (self.guard.check(), system.vocabulary.token) {
            // The library's own settings describe the user's design, so they stay as they are.
            let library = self.service.preset.as_ref();
            let is_free = |setting: &&KeywordSetting| {
                library.is_none_or(|library| !library.lets_user_choose(setting.key))
            };
            service.configure(&Vec::from_iter(token.settings.iter().filter(is_free).copied()));
        }
        // A queue may deliver its one job to both workers, and the nodes of a cron job run the same code.
        let has_one_update = service.is_job_queue() || self.every.is_some();
        let shares_job = self.work == Work::Effect || (self.work == Work::Update && has_one_update);
        let rival_job = if shares_job { HOLDER_JOB } else { RIVAL_JOB };
        let lock = self.preset().map_or(system.name, |preset| preset.title.as_str());
        Scenario {
            title: format!("My design ({lock})"),
            summary: self.summary(),
            service,
            resources: self.resources(),
            clients: vec![self.client("A", HOLDER_JOB), self.client("B", rival_job)],
            ..Scenario::default()
        }
    }

    fn summary(&self) -> String {
        if self.work == Work::Failover {
            return "Two clients compete for the lock. Only failover matters.".to_owned();
        }
        let others = self.other_guards().into_iter();
        let guards = [self.guard].into_iter().chain(others);
        let labels: Vec<_> = guards.map(|guard| guard.label(self.service.system)).collect();
        format!("The holder {}. The target checks {}.", self.work.label(), describe::list(&labels))
    }

    /// Returns the target's checks other than [`Questionnaire::guard`].
    fn other_guards(&self) -> Vec<TargetCheck> {
        let checks = self.habits.target_checks.iter().filter(|check| **check != self.guard.check());
        let guard = |check: &Check| TargetCheck::ALL.into_iter().find(|it| it.check() == *check);
        checks.filter_map(guard).collect()
    }

    /// Describes the habits that no question asks about, each as a lowercase clause.
    pub fn unasked_habits(&self) -> Vec<String> {
        let Habits { mut lease, tries_once, releases, ref lease_checks, .. } = self.habits;
        let has_preset = self.preset().is_some();
        let mut clauses = Vec::new();
        if let Some(tries_once) = tries_once.filter(|_| has_preset) {
            let habit = if tries_once { "tries only once" } else { "waits for the lock" };
            clauses.push(format!("a client {habit}"));
        }
        if let Some(Some(interval)) = lease.renew_every.take().filter(|_| has_preset) {
            clauses.push(format!("the holder renews every {}", describe::short_duration(interval)));
        }
        if let Some(margin) = lease.safety_margin {
            let margin = describe::short_duration(margin);
            clauses.push(format!("the holder stops {margin} before its lease expires"));
        } else if lease.in_flight == Some(InFlight::Cancel) {
            clauses.push("the holder cancels its work when the lease is lost".to_owned());
        } else {
            if !has_preset {
                lease.renew_deadline = None;
                lease.acquire_timeout = None;
                lease.on_loss = None;
            }
            if lease != LeaseOverrides::default() {
                clauses.push("the clients have other lease settings".to_owned());
            }
        }
        if !lease_checks.is_empty() {
            clauses.push("the holder checks its lease before it writes".to_owned());
        }
        if self.habits.redoes_write {
            clauses.push("the holder redoes a rejected write".to_owned());
        }
        if releases {
            clauses.push("the holder releases the lock".to_owned());
        }
        for guard in self.other_guards().into_iter().filter(|it| *it != TargetCheck::IdempotencyKey)
        {
            clauses.push(format!("the target checks {}", guard.label(self.service.system)));
        }
        clauses
    }

    fn rival_start(&self, design: &Scenario) -> Instant {
        let LeaseSettings { ttl, retry, .. } = lease_settings(design, &self.habits.lease);
        // Zero attempts means no limit.
        let gives_up =
            retry.acquire_attempts > 0 || self.habits.lease.acquire_timeout.flatten().is_some();
        let features = design.service.features();
        let delay = if (gives_up || self.tries_once()) && !features.always_grants {
            // A rival that does not keep waiting must arrive when the lock is free.
            let held = ttl.duration().filter(|_| features.has_ttl).unwrap_or(self.duration);
            if held < self.duration {
                // The job outlasts the lock, so most of the rest should overlap with the rival's.
                held + SECOND.min(self.duration.saturating_sub(held).divided_by(10))
            } else {
                held + SECOND
            }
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
            check: Some(self.checks().into()),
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
            // Different jobs add different amounts, so the total shows whose update was lost.
            Work::Update => write.add = Some(10 * i64::from(job)),
            Work::Effect => write.value = format!("order {job}"),
            Work::Failover => {}
        }
        write.idempotency_key =
            self.checks().contains(&Check::IdempotencyKey).then(|| format!("job {job}"));

        // A queue hands out a job only until it is acknowledged, so its worker need not look first.
        // A cron job counts on the lock to make the other client skip the round.
        let skips_round = self.every.is_some() && self.tries_once();
        let looks_first = self.work == Work::Effect && !self.service.is_job_queue() && !skips_round;
        write.condition = looks_first.then_some(Condition::NotDone);
        write.on_failure = self.habits.redoes_write.then_some(WriteElse::Again);

        let acquire = if self.tries_once() {
            Action::TryAcquire { on_failure: None }
        } else {
            Action::Acquire { retry_every: None, give_up_after: None }
        };
        let mut actions = vec![acquire];
        if looks_first || self.work == Work::Update || self.checks().contains(&Check::Version) {
            actions.push(Action::Read { from: None, served_by: None });
        }
        actions.push(Action::Work(self.duration));
        if self.work != Work::Failover {
            let check = |&method| Action::Check(CheckStep { method, on_failure: None });
            actions.extend(self.habits.lease_checks.iter().map(check));
            actions.push(Action::Write(write));
        }
        if self.habits.releases || !typically_keeps_lock(self.preset(), self.every) {
            actions.push(Action::Release);
        }

        let steps = actions.into_iter().map(|action| Step { action, label: None }).collect();
        let mut client =
            Client { name: name.into(), lease: self.lease(), steps, ..Client::default() };
        if let Some(every) = self.every {
            // A fault then has a round before it and one after it.
            client.schedule(every, 3);
        }
        client
    }

    fn lease(&self) -> LeaseOverrides {
        let mut lease = self.habits.lease;
        if implies_detection(&self.service, &lease) {
            lease.detect_by_default(LossDetection::Reply);
        }
        lease
    }
}

fn typically_tries_once(
    preset: Option<&Preset>,
    every: Option<Duration>,
    lease: &LeaseOverrides,
) -> bool {
    (every.is_some() && lease.acquire_timeout.is_none())
        || preset.is_some_and(|preset| preset.tries_once)
}

fn typically_keeps_lock(preset: Option<&Preset>, every: Option<Duration>) -> bool {
    every.is_none() && preset.is_some_and(|preset| preset.keeps_lock)
}

/// Returns whether a client reacts to a lost lease, although a typical one would not even notice.
fn implies_detection(service: &Service, lease: &LeaseOverrides) -> bool {
    let typical = service.default_client(service.effective_ttl());
    service.preset.is_none() && lease.on_loss.is_some() && !typical.detects_loss()
}

fn work_duration(client: &Client) -> Option<Duration> {
    client.job_steps().iter().find_map(|step| match step.action {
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
/// design that fails without faults is returned unchanged.
pub fn most_instructive(design: &Scenario) -> Scenario {
    find_schedule(design).unwrap_or_else(|| design.clone())
}

/// Returns `None` if the design is invalid, fails without faults, or never grants the lock.
fn find_schedule(design: &Scenario) -> Option<Scenario> {
    let run = design.run().ok().filter(|run| run.report.verdict != Verdict::Harmful)?;
    if run.report.findings.iter().any(|finding| finding.id == FindingId::AllWritesRejected) {
        return None;
    }
    let granted_at = grant_time(&run, HOLDER)?;
    let work = work_duration(&design.clients[HOLDER.index()])?;
    let midway = middle_of_work(granted_at, work);
    if design.resources.is_empty() {
        return Some(with_crash(design, midway));
    }

    let pause_during_work = with_pause(design, work, PauseStart::At(midway), midway);
    let pause_after_work =
        with_pause(design, work, PauseStart::After("work".into()), granted_at + work);
    let schedules: Vec<_> = pause_during_work.into_iter().chain(pause_after_work).collect();
    if schedules.is_empty() {
        // No pause lets the rival take over, so show what a crash does.
        let crash = with_crash(design, midway);
        // A cron job may only have run out of rounds.
        let blocks_rival =
            design.period().is_none() && grant_time(&crash.run().ok()?, RIVAL).is_none();
        return if blocks_rival { Some(crash) } else { counterexample(design).or(Some(crash)) };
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

/// Returns the time of the client's first grant, if it gets one.
fn grant_time(run: &Run, client: ProcessId) -> Option<Instant> {
    run.report.history.grants.iter().find(|grant| grant.client == client).map(|grant| grant.at)
}

fn does_harm(schedule: &Scenario) -> bool {
    schedule.run().is_ok_and(|run| run.report.verdict == Verdict::Harmful)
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
    let options = Options::default().with_moves(1);
    let mut explorer = Explorer::new(design, options).ok()?.with_attack();
    while explorer.rating() != Some(Rating::Unprotected) && explorer.step(STEP_RECORDS) {}

    let example = explorer.conclusion().counterexample?;
    // The form could not show a schedule that adds a client or moves a start.
    if bare_design(&example) != bare_design(design) && Questionnaire::describing(design).is_some() {
        return None;
    }
    // The search ends its run soon after the harm, which would cut off the rest of the work.
    Some(Scenario {
        title: design.title.clone(),
        summary: design.summary.clone(),
        until: None,
        ..example
    })
}

//! Risky settings as possible causes, each with a safer value to try instead.
//!
//! Settings that only shift the timing, such as retry intervals, are left out. Changing them can
//! avoid the harm by luck, which explains nothing.
//!
//! Each `add_` method lists the suspects of one area. A suspect consists of a path in the scenario,
//! a clause that states the cause ("A", "relied on its wall clock"), and the edit that tries the
//! safer value. It becomes a cause only if a rerun with that edit helps.

use crate::cause::faults::process_name;
use crate::cause::{Suspect, is_wait};
use leaseline_engine::check::RawFinding;
use leaseline_engine::model::service::Tokens;
use leaseline_engine::report::{Cause, CauseKind, Topic};
use leaseline_engine::run::{Plan, Run, compile};
use leaseline_engine::scenario::{FenceOn, Scenario};
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::{
    AfterRestart, AutoRelease, ClockKind, CountedFrom, GrantEnd, InFlight, LeaseSettings,
    LocalCheck, LossDetection, Note, OnDeniedRenewal, OnDoubt, OnLoss, ReadMode, ReleaseChecks,
    RenewalMode, RenewedBy, RenewsUntil, SafetyRule, TakeoverTtl, Ttl,
};
use leaseline_engine::sim::setting::SettingType;
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::describe::{self, short_duration};
use leaseline_engine::trace::history::{ClientStatus, GrantEnding};
use leaseline_engine::verdict::FindingId;

/// Returns the settings that may have caused `finding`. If it happens without any fault, then
/// ordinary choices, such as not renewing the lease, are suspects too.
pub(super) fn suspects(
    scenario: &Scenario,
    run: &Run,
    finding: &RawFinding,
    is_fault_free: bool,
) -> Vec<Suspect> {
    let mut suspects =
        Suspects { scenario, run, topic: Topic::Flaw, list: Vec::new(), long_jobs: Vec::new() };
    let holder_topic = if is_wait(finding) { Topic::Flaw } else { Topic::LeaseSetting };
    for client in run.plan.run_info.clients() {
        suspects.ranked_as(holder_topic).add_holder_settings(client, finding, is_fault_free);
        suspects.ranked_as(Topic::Flaw).add_ownership_settings(client);
    }

    suspects.ranked_as(Topic::ServiceSetting).add_service_settings();
    suspects.ranked_as(Topic::Flaw).add_group_settings(finding);
    suspects.ranked_as(Topic::Flaw).add_resource_settings(finding);
    if is_fault_free {
        suspects.ranked_as(Topic::Disruption).add_slow_links();
    }
    suspects.list
}

/// A limit on the time that a job may take.
struct Limit {
    /// The general setting.
    key: &'static str,
    value: Duration,
    /// What to call the limit if no library has a name for it.
    noun: String,
}

/// The list of suspects for one run, as it is being built.
struct Suspects<'a> {
    scenario: &'a Scenario,
    run: &'a Run,
    /// The topic of the settings that are being added.
    topic: Topic,
    list: Vec<Suspect>,
    /// The clients whose long job is already in the list.
    long_jobs: Vec<usize>,
}

impl Suspects<'_> {
    /// Sets the topic of the suspects that are added next. The topic decides which cause gets into
    /// the headline.
    fn ranked_as(&mut self, topic: Topic) -> &mut Self {
        self.topic = topic;
        self
    }

    /// Adds the setting `key` at `path`, with the edit that replaces it with a safer value.
    fn add(
        &mut self,
        key: &'static str,
        path: String,
        subject: &str,
        predicate: &str,
        fix: impl Fn(&mut Scenario) + 'static,
    ) {
        let cause = Cause::new(CauseKind::Setting, self.topic, path, subject, predicate);
        self.list.push(Suspect::new(Cause { key: Some(key), ..cause }, Instant::ZERO, fix));
    }

    /// Adds a client's lease setting, with the value to try instead.
    fn add_lease_setting(
        &mut self,
        client: ProcessId,
        key: &'static str,
        safer_value: impl SettingType,
        predicate: &str,
    ) {
        let index = client.index();
        let value = safer_value.to_value();
        let path = format!("clients[{index}].lease.{key}");
        let name = self.run.plan.run_info.name(client);
        self.add(key, path, name, predicate, move |scenario| {
            scenario.clients[index].lease.set(key, value)
        });
    }

    /// Returns a client's lease settings, with the defaults filled in.
    fn lease(&self, client: ProcessId) -> LeaseSettings {
        self.run.plan.clients[client.index()].lease
    }

    /// Adds the lease settings that bear on `finding`, if the client ever held the lock.
    fn add_holder_settings(
        &mut self,
        client: ProcessId,
        finding: &RawFinding,
        is_fault_free: bool,
    ) {
        let grants = &self.run.report.history.grants;
        let Some(first_grant) = grants.iter().find(|grant| grant.client == client) else { return };
        let is_later_holder = finding.grant.is_some_and(|id| first_grant.id > id);

        if matches!(finding.id, FindingId::NeedlessStepDown | FindingId::WorkStopped) {
            if finding.clients.contains(client) {
                self.add_step_down_settings(client);
            }
            return;
        }
        match finding.duration {
            Some(wait) => self.add_blocking_settings(client, finding, wait),
            // Stopping a later holder would also hide a stale write.
            None if finding.id == FindingId::StaleWriteAccepted && is_later_holder => {}
            None => self.add_lease_loss_settings(client, is_fault_free),
        }
    }

    /// Adds the settings that let a client lose its lease, or keep working after the loss. The
    /// most important come first, because the headline shows the first one that is confirmed.
    fn add_lease_loss_settings(&mut self, client: ProcessId, is_fault_free: bool) {
        let history = &self.run.report.history;
        let grants = history.grants.iter().filter(|grant| grant.client == client);
        let endings: Vec<_> = grants.filter_map(|grant| grant.first_period().ended).collect();
        // A client whose lease was valid for as long as it relied on it is the victim. Its settings
        // can only stop it from working at all.
        let mut operations = history.writes.iter().chain(&history.reads);
        let was_late = operations.any(|it| it.client == client && it.late);
        let beliefs = history.clients[client.index()].beliefs.iter();
        let was_wrong = beliefs.flat_map(|it| history.belief_parts(it)).any(|it| !it.is_correct);
        if endings.is_empty() || !(was_late || was_wrong) {
            return;
        }

        // Renewals matter only if the lease ran out while the client was running its program.
        let expired_while_running =
            endings.iter().any(|ending| self.is_expiry_while_running(client, *ending));
        if expired_while_running {
            self.add_renewal_interval(client, is_fault_free);
        }
        self.add_worker_renewal(client);
        self.add_work_limit(client);
        self.add_loss_handling_settings(client);

        let lease = self.lease(client);
        if lease.has_deadline_timer() {
            // A deadline was too late only if the client trusted a lease that had ended.
            if was_wrong {
                self.add_deadline_settings(client);
            }
        } else if lease.heeds_responses() && expired_while_running && !is_fault_free {
            let predicate = "had no deadline of its own";
            self.add_lease_setting(client, "loss_detection", LossDetection::Deadline, predicate);
        }
        self.add_overconfident_settings(client);
    }

    /// Returns whether a lease ran out while its client was running a step, and was not paused.
    fn is_expiry_while_running(&self, client: ProcessId, ending: GrantEnding) -> bool {
        let ran_out =
            matches!(ending.cause, GrantEnd::Expiry | GrantEnd::Takeover | GrantEnd::IdleTimeout);
        let activity = self.run.report.history.activity_at(client, ending.at);
        let is_in_step =
            matches!(activity.status, ClientStatus::Step(_) | ClientStatus::AwaitingResponse(_));
        ran_out && is_in_step && activity.pause.is_none()
    }

    /// Returns whether a client added a note to the trace for which `is_match` holds.
    fn has_note(&self, client: ProcessId, is_match: fn(Note) -> bool) -> bool {
        let notes = &self.run.report.history.clients[client.index()].notes;
        notes.iter().any(|entry| is_match(entry.note))
    }

    /// Adds the settings that make a client miss or disregard the loss of its lease.
    fn add_loss_handling_settings(&mut self, client: ProcessId) {
        let lease = self.lease(client);
        let LeaseSettings { ttl, loss, .. } = lease;
        if !lease.heeds_responses() {
            // Try the lock service's usual detection, but at least react to a denied renewal.
            let default_detection = self.scenario.service.default_client(ttl).loss.loss_detection;
            let safer_value = default_detection.max(LossDetection::Reply);
            self.add_lease_setting(
                client,
                "loss_detection",
                safer_value,
                "never noticed losing its lease",
            );
        } else if loss.on_denied_renewal == OnDeniedRenewal::Ignore {
            let predicate = "ignored a denied renewal";
            self.add_lease_setting(client, "on_denied_renewal", OnDeniedRenewal::Loss, predicate);
        }

        if self.has_note(client, |note| matches!(note, Note::LossDetected { .. })) {
            self.add_stopping_settings(client);
        }
        if loss.after_restart == AfterRestart::Believe {
            let predicate = "restored its old lease";
            self.add_lease_setting(client, "after_restart", AfterRestart::Forget, predicate);
        }
    }

    /// Adds the settings that made a client trust its lease without good reason during the run.
    fn add_overconfident_settings(&mut self, client: ProcessId) {
        let deadline = self.lease(client).deadline;
        let is_local_pass = |note| note == Note::Checked { at_service: false, holds: true };
        if !deadline.local_check.reads_clock() && self.has_note(client, is_local_pass) {
            let predicate = "checked its lease without reading a clock";
            self.add_lease_setting(client, "local_check", LocalCheck::Deadline, predicate);
        }

        let is_doubt = |note| matches!(note, Note::InDoubt { .. });
        if deadline.on_doubt == OnDoubt::Ignore && self.has_note(client, is_doubt) {
            let predicate = "kept working while in doubt";
            self.add_lease_setting(client, "on_doubt", OnDoubt::Loss, predicate);
        }
    }

    /// Adds the renewal interval, if the client renews too rarely or not at all.
    fn add_renewal_interval(&mut self, client: ProcessId, is_fault_free: bool) {
        let lease = self.lease(client);
        // If the server closes idle connections, that timeout takes the place of the TTL.
        let idle_timeout = self.run.plan.coordinator.lock().and_then(|lock| lock.idle_timeout());
        let Some(ttl) = idle_timeout.or(lease.ttl.duration()) else { return };
        let third_of_ttl = ttl.divided_by(3);
        // A scenario may keep a TTL that its lock service ignores.
        let can_expire = self.run.report.history.grants.iter().any(|it| it.expires_at.is_some());
        let can_expire = can_expire || idle_timeout.is_some();
        match lease.renew_every {
            None if is_fault_free && can_expire => {
                let key = if idle_timeout.is_some() { "idle_timeout" } else { "ttl" };
                let is_alike =
                    |other: &LeaseSettings| other.renew_every.is_none() && other.ttl == lease.ttl;
                let limit = Limit { key, value: ttl, noun: self.ttl_noun() };
                // Renewing removes the limit, however long the job takes.
                self.add_long_job(client, &limit, is_alike, "renew_every", third_of_ttl);
            }
            Some(interval) if interval.times(2) > ttl => {
                let predicate = format!("renewed only every {}", short_duration(interval));
                self.add_lease_setting(client, "renew_every", third_of_ttl, &predicate);
            }
            _ => {}
        }
    }

    /// Returns the lock service's own term for the TTL, with an article unless it is an identifier.
    fn ttl_noun(&self) -> String {
        match self.scenario.service.system.vocabulary.ttl {
            None | Some("TTL") => "the lease".to_owned(),
            Some(term) if term.contains(' ') => format!("the {term}"),
            Some(identifier) => identifier.to_owned(),
        }
    }

    /// Adds the work limit, if the client exceeded it.
    fn add_work_limit(&mut self, client: ProcessId) {
        if let Some(value) = self.lease(client).renewal.work_limit
            && self.has_note(client, |note| matches!(note, Note::WorkLimitExceeded { .. }))
        {
            let limit = Limit { key: "work_limit", value, noun: "the work limit".to_owned() };
            let is_alike = |other: &LeaseSettings| other.renewal.work_limit == Some(value);
            self.add_long_job(client, &limit, is_alike, "work_limit", None::<Duration>);
        }
    }

    /// Adds a limit that the job exceeded, and the lease setting that lifts it. The setting changes
    /// for all clients that are alike, because each of them can do the same harm.
    fn add_long_job(
        &mut self,
        client: ProcessId,
        limit: &Limit,
        is_alike: impl Fn(&LeaseSettings) -> bool,
        key: &'static str,
        safer_value: impl SettingType,
    ) {
        let name = self.scenario.service.setting_name(limit.key).unwrap_or(&limit.noun);
        let predicate = format!("took longer than {name} ({})", short_duration(limit.value));
        // An earlier client that is alike has already added this suspect.
        if self.long_jobs.contains(&client.index()) {
            return;
        }
        let clients = self.run.plan.clients.iter().enumerate();
        let alike = clients.filter(|(_, other)| is_alike(&other.lease));
        let indexes: Vec<usize> = alike.map(|(index, _)| index).collect();
        self.long_jobs.extend(&indexes);
        let value = safer_value.to_value();
        self.add(
            limit.key,
            self.path_of(client, limit.key),
            "the job",
            &predicate,
            move |scenario| {
                for index in &indexes {
                    scenario.clients[*index].lease.set(key, value);
                }
            },
        );
    }

    /// Returns the place in the scenario that determines a client's setting. The client's own value
    /// overrides the service's, which overrides the preset's.
    fn path_of(&self, client: ProcessId, key: &str) -> String {
        let service = &self.scenario.service;
        let client_path = format!("clients[{}].lease.{key}", client.index());
        let is_set_by_service = (key == "ttl" && service.ttl.is_some())
            || service.settings.iter().any(|(other, _)| *other == key);
        match service.setting_name(key) {
            _ if self.scenario.clients[client.index()].lease.get(key).is_some() => client_path,
            Some(name) if !is_set_by_service => format!("service.preset.{name}"),
            // The service has no such setting.
            _ if key == "work_limit" => client_path,
            _ => format!("service.{key}"),
        }
    }

    /// Adds the setting that keeps a client working after it has detected the loss of its lease.
    fn add_stopping_settings(&mut self, client: ProcessId) {
        let loss = self.lease(client).loss;
        if loss.on_loss == OnLoss::Ignore {
            let predicate = "ignored the loss of its lease";
            self.add_lease_setting(client, "on_loss", OnLoss::Stop, predicate);
        } else if loss.stop_delay > Duration::ZERO {
            let predicate = format!("took {} to stop", short_duration(loss.stop_delay));
            self.add_lease_setting(client, "stop_delay", Duration::ZERO, &predicate);
        } else if loss.in_flight == InFlight::Finish {
            let predicate = "did not cancel its work in progress";
            self.add_lease_setting(client, "in_flight", InFlight::Cancel, predicate);
        }
    }

    /// Adds the settings that make a client's own deadline too late.
    fn add_deadline_settings(&mut self, client: ProcessId) {
        let lease = self.lease(client);
        let deadline = lease.deadline;
        if lease.ownership.auto_release == AutoRelease::OnStop {
            let predicate = "kept working while it tried to release its lease";
            self.add_lease_setting(client, "auto_release", AutoRelease::Off, predicate);
        }
        if deadline.grace_period != Some(Duration::ZERO) {
            let extra =
                deadline.grace_period.map_or(String::new(), |extra| short_duration(extra) + " ");
            let predicate = format!("trusted its lease {extra}past the TTL");
            self.add_lease_setting(client, "grace_period", Duration::ZERO, &predicate);
        }
        let start = match deadline.counted_from {
            CountedFrom::Reply => Some("the response"),
            // Counted from the request, this deadline would end before the first renewal.
            CountedFrom::Renewal
                if deadline.renew_deadline.is_some()
                    && deadline.renew_deadline <= lease.renew_every =>
            {
                None
            }
            CountedFrom::Renewal => Some("its next renewal"),
            CountedFrom::Timestamp => Some("the lease's timestamp"),
            CountedFrom::Request | CountedFrom::FirstRequest => None,
        };
        if let Some(start) = start {
            let predicate = format!("counted its deadline from {start}");
            self.add_lease_setting(client, "counted_from", CountedFrom::Request, &predicate);
        }
        if deadline.deadline_clock == ClockKind::Wall {
            let predicate = "relied on its wall clock";
            self.add_lease_setting(client, "deadline_clock", ClockKind::Monotonic, predicate);
        }
        if deadline.poll_interval > Duration::ZERO {
            let predicate = format!(
                "checked its deadline only every {}",
                short_duration(deadline.poll_interval)
            );
            self.add_lease_setting(client, "poll_interval", Duration::ZERO, &predicate);
        }
    }

    /// Adds the settings that leave a running holder too little time to renew its lease.
    fn add_step_down_settings(&mut self, client: ProcessId) {
        let lease = self.lease(client);
        // An interval or a timeout beyond half of the limit leaves no time for a second attempt.
        if let Some(limit) = lease.deadline.renew_deadline.or(lease.ttl.duration()) {
            if let Some(every) = lease.renew_every.filter(|every| every.times(2) > limit) {
                let predicate = format!("renewed only every {}", short_duration(every));
                self.add_lease_setting(client, "renew_every", limit.divided_by(3), &predicate);
            }
            if lease.retry.request_timeout.is_none_or(|timeout| timeout.times(2) > limit) {
                let predicate = match lease.retry.request_timeout {
                    Some(timeout) => {
                        format!("had a request timeout of {}", short_duration(timeout))
                    }
                    None => "had no request timeout".to_owned(),
                };
                self.add_lease_setting(client, "request_timeout", limit.divided_by(3), &predicate);
            }
        }

        // A deadline below two thirds of the TTL gives up much of the lease.
        if let Some(limit) = lease.deadline.renew_deadline
            && let Some(ttl) = lease.ttl.duration()
            && limit.times(3) < ttl.times(2)
        {
            let predicate = match self.scenario.service.setting_name("renew_deadline") {
                Some(name) => format!("could not renew within {name} ({})", short_duration(limit)),
                None => format!("had a renewal deadline of only {}", short_duration(limit)),
            };
            let most_of_ttl = ttl.times(9).divided_by(10);
            self.add_lease_setting(client, "renew_deadline", most_of_ttl, &predicate);
        }

        let margin = lease.deadline.safety_margin;
        if lease.ttl.duration().is_some_and(|ttl| margin.times(3) > ttl) {
            let predicate = format!("kept a safety margin of {}", short_duration(margin));
            let path = format!("clients[{}].lease.safety_margin", client.index());
            // A successor with the same margin would step down in the same way.
            self.add("safety_margin", path, self.run.name(client), &predicate, |scenario| {
                for client in &mut scenario.clients {
                    client.lease.safety_margin = Some(Duration::ZERO);
                }
            });
        }

        if lease.deadline.on_doubt == OnDoubt::Loss {
            let predicate = "treated a suspended session as lost";
            self.add_lease_setting(client, "on_doubt", OnDoubt::Ignore, predicate);
        }
        self.add_worker_renewal(client);
        self.add_early_deadline(client);
    }

    /// Adds the setting that leaves renewals to the thread that does the work.
    fn add_worker_renewal(&mut self, client: ProcessId) {
        if self.lease(client).renewal.renewed_by == RenewedBy::Worker {
            let predicate = "renewed only between steps";
            self.add_lease_setting(client, "renewed_by", RenewedBy::Thread, predicate);
        }
    }

    /// Adds the settings that keep an unused lease alive.
    fn add_blocking_settings(&mut self, client: ProcessId, finding: &RawFinding, wait: Duration) {
        let lease = self.lease(client);
        if lease.ttl == Ttl::Never {
            // The TTL must be short enough to make the wait count as resolved.
            let ttl = wait.divided_by(2);
            self.add_lease_setting(client, "ttl", ttl, "held a lock with no TTL");
        }
        if lease.renewal.renews_until == RenewsUntil::Forever {
            let predicate = "never stopped renewing";
            self.add_lease_setting(client, "renews_until", RenewsUntil::Exit, predicate);
        }
        // A pause of the whole process stops the thread too, so its renewals explain nothing.
        let grants = self.run.report.history.grants.iter().filter(|grant| grant.client == client);
        let trace = &self.run.trace;
        let mut requests = grants
            .flat_map(|grant| &grant.renewals)
            .filter_map(|renewal| trace.originating_request(trace.get(renewal.record)));
        let wait = finding.range();
        if finding.id == FindingId::StuckHolder
            && lease.renewal.renewed_by == RenewedBy::Thread
            && requests.any(|request| wait.from < request.at && request.at < wait.to)
        {
            let predicate = "kept renewing on another thread";
            self.add_lease_setting(client, "renewed_by", RenewedBy::Worker, predicate);
        }
        self.add_early_deadline(client);
    }

    /// Adds the setting that counts the wait for the lock against the holder's deadline.
    fn add_early_deadline(&mut self, client: ProcessId) {
        let lease = self.lease(client);
        if lease.deadline.counted_from == CountedFrom::FirstRequest {
            let predicate = "counted its deadline from its first attempt";
            self.add_lease_setting(client, "counted_from", CountedFrom::Request, predicate);
        }
    }

    /// Adds the settings that let a client take or free a lock that another client holds.
    fn add_ownership_settings(&mut self, client: ProcessId) {
        let Run { plan, trace, report, .. } = self.run;
        let index = client.index();
        let lease = plan.clients[index].lease;
        let name = plan.run_info.name(client);

        let victim = report.history.grants.iter().find(|grant| {
            grant.foreign_release(trace).is_some_and(|release| release.process == client)
        });
        if let Some(victim) = victim {
            let predicate =
                format!("freed {}'s lock with a late release", plan.run_info.name(victim.client));
            self.add_lease_setting(client, "release_checks", ReleaseChecks::Grant, &predicate);
        }
        if lease.renewal.renewal_mode == RenewalMode::Overwrite {
            let predicate = "overwrote the lock when it renewed";
            self.add_lease_setting(client, "renewal_mode", RenewalMode::Grant, predicate);
        }
        if lease.ownership.takeover_ttl == TakeoverTtl::Own {
            let predicate = "judged the holder's lease by its own TTL";
            self.add_lease_setting(client, "takeover_ttl", TakeoverTtl::Record, predicate);
        }

        let settings = &plan.clients[index];
        let mut earlier_clients = plan.clients[..index].iter();
        if let Some(twin) = earlier_clients.position(|other| other.identity == settings.identity) {
            let predicate = format!("had the same identity as {}", plan.run_info.names[twin]);
            self.add(
                "identity",
                format!("clients[{index}].identity"),
                name,
                &predicate,
                move |scenario| {
                    scenario.clients[index].identity = None;
                    scenario.clients[twin].identity = None;
                },
            );
        }

        // Some systems keep a separate lock on each node. Try moving everyone to the first
        // client's.
        if self.scenario.group.is_none() && settings.node != plan.clients[0].node {
            let predicate =
                format!("took the lock on a different node than {}", plan.run_info.names[0]);
            self.add(
                "connects_to",
                format!("clients[{index}].connects_to"),
                name,
                &predicate,
                move |scenario| {
                    scenario.clients[index].connects_to = scenario.clients[0].connects_to.clone();
                },
            );
        }
    }

    /// Adds the lock service's settings that differ from their defaults.
    fn add_service_settings(&mut self) {
        let service = &self.scenario.service;
        for (index, (key, value)) in service.settings.iter().enumerate() {
            let is_default =
                service.system.setting(key).is_some_and(|entry| entry.default == *value);
            if !is_default && !self.enables_tokens(index) {
                let name = describe::service(&self.run.plan.run_info);
                let predicate = format!("ran with “{key}: {value}”");
                self.add(key, format!("service.{key}"), name, &predicate, move |scenario| {
                    scenario.service.settings.remove(index);
                });
            }
        }
    }

    /// Returns whether the lock service issues tokens only because of the setting at `index`.
    /// Removing that setting hides the harm, because a fence then rejects every write.
    fn enables_tokens(&self, index: usize) -> bool {
        let has_tokens = |plan: &Plan| {
            plan.coordinator.lock().is_some_and(|lock| lock.promises().tokens != Tokens::Absent)
        };
        let mut scenario = self.scenario.clone();
        scenario.service.settings.remove(index);
        has_tokens(&self.run.plan) && compile(&scenario).is_ok_and(|new| !has_tokens(&new.plan))
    }

    /// Adds the safety rules that a Raft group has turned off, and its unconfirmed reads.
    fn add_group_settings(&mut self, finding: &RawFinding) {
        let Some(group) = &self.scenario.group else { return };
        // These settings bear on harm, not on the length of a wait.
        if is_wait(finding) {
            return;
        }

        for (index, rule) in group.disabled_rules.iter().enumerate() {
            let (subject, predicate) = match rule {
                SafetyRule::VoteRefusal => ("followers", "voted during the leader's lease"),
                SafetyRule::QuietRestart => ("a replica", "voted right after restarting"),
                SafetyRule::LeaseEndsAtTransfer => ("the old leader", "kept its lease"),
                SafetyRule::CheckForEachRead => ("the leader", "reused an old lease check"),
                SafetyRule::MonotonicClock => ("leases", "relied on the wall clock"),
            };
            self.add(
                "without",
                format!("group.without[{index}]"),
                subject,
                predicate,
                move |scenario| {
                    if let Some(group) = &mut scenario.group {
                        group.disabled_rules.remove(index);
                    }
                },
            );
        }
        if matches!(group.reads, Some(ReadMode::LeaseWithoutClock | ReadMode::Local)) {
            let predicate = "were not confirmed by a majority";
            self.add("reads", "group.reads".to_owned(), "reads", predicate, |scenario| {
                if let Some(group) = &mut scenario.group {
                    group.reads = Some(ReadMode::ReadIndex);
                }
            });
        }
    }

    /// Adds the settings that weaken a resource's check.
    fn add_resource_settings(&mut self, finding: &RawFinding) {
        let run_info = &self.run.plan.run_info;
        for (resource, id) in self.scenario.resources.iter().zip(run_info.resources()) {
            let index = run_info.resource_index(id);
            if let Some(retention) = resource.retention {
                let path = format!("resources[{index}].retention");
                let predicate =
                    format!("forgot idempotency keys after {}", short_duration(retention));
                self.add("retention", path, &resource.name, &predicate, move |scenario| {
                    scenario.resources[index].retention = None;
                });
            }
            if finding.id == FindingId::LostUpdate && run_info.compares_tokens(id) {
                let path = format!("resources[{index}].fence_on");
                self.add("fence_on", path, "reads", "did not raise the fence", move |scenario| {
                    scenario.resources[index].fence_on = Some(FenceOn::ReadsAndWrites);
                });
            }
        }
    }

    /// Adds the links that are slower than the rest of the network.
    fn add_slow_links(&mut self) {
        let network = &self.scenario.network;
        let links = network.links.iter().enumerate();
        for (index, link) in links.filter(|(_, link)| Some(link.one_way) > network.one_way) {
            let [one, other] = link.between.each_ref().map(|name| process_name(self.run, name));
            let subject = format!("messages between {one} and {other}");
            let predicate = format!("took {}", short_duration(link.one_way));
            self.add(
                "links",
                format!("network.links[{index}]"),
                &subject,
                &predicate,
                move |scenario| {
                    scenario.network.links.remove(index);
                },
            );
        }
    }
}

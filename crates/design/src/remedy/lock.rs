//! Remedies that change how clients hold the lock.
//!
//! Each remedy edits the scenario in an [`Editor`] and returns its title for the user, or returns
//! `None` if it does not apply. The caller then discards the edit, so a remedy may give up halfway.
//!
//! `client.lease` holds only a client's overrides, and `lease_settings` combines them with the
//! defaults. In an override, `None` means "use the default", so a setting that can itself be off is
//! an `Option<Option<_>>`.

use leaseline_analysis::explore::without_faults;
use leaseline_engine::model::service::MIN_HOLD;
use leaseline_engine::scenario::defaults::lease_settings;
use leaseline_engine::scenario::{
    Action, CheckMethod, CheckStep, Client, Clock, Scenario, Service, Step,
};
use leaseline_engine::sim::protocol::{
    AfterRestart, AutoRelease, CountedFrom, InFlight, LeaseSettings, LossDetection,
    OnDeniedRenewal, OnLoss, ReleaseChecks, RenewalMode, Ttl,
};
use leaseline_engine::sim::setting::SettingValue;
use leaseline_engine::sim::time::Duration;
use leaseline_engine::trace::describe::short_duration;

use crate::remedy::editor::{Editor, all_steps, any_step, holders, locking_steps, uses_lock};

/// Common TTLs, in seconds.
const COMMON_TTL_SECONDS: [u64; 13] =
    [5, 10, 30, 60, 120, 300, 600, 1800, 3600, 2 * 3600, 6 * 3600, 12 * 3600, 24 * 3600];

/// The part of a title that mentions the effect of [`add_releases`].
const RELEASE_SUFFIX: &str = " and release after the last step";

fn is_allowed(service: &Service, duration: Duration) -> bool {
    let ttl = Ttl::After(duration);
    service.granted_ttl(ttl) == ttl
        && (service.system.validate)(&service.default_client(ttl)).is_none()
}

/// Returns the shortest common TTL of at least `min` that the lock service neither rejects nor
/// clamps. Falls back to `min` itself, and then to the longest common TTL that is allowed.
fn choose_ttl(service: &Service, min: Duration) -> Option<Duration> {
    let is_allowed = |duration: &Duration| is_allowed(service, *duration);
    let allowed: Vec<_> =
        COMMON_TTL_SECONDS.into_iter().map(Duration::from_seconds).filter(is_allowed).collect();
    let common = allowed.iter().copied().find(|ttl| *ttl >= min);
    common.or(Some(min).filter(is_allowed)).or(allowed.last().copied())
}

/// Caps a time for which the lock stays taken, so that it is free at a cron job's next tick. The cap
/// is midway between the time `needed` and the period, unless the period is shorter than that.
fn within_period(scenario: &Scenario, time: Duration, needed: Duration) -> Duration {
    let period = scenario.period().filter(|period| *period > needed);
    let Some(midpoint) = period.map(|period| (needed + period).divided_by(2)) else { return time };
    // Prefer a number that reads well, as long as it keeps most of the margin.
    let margin = midpoint.saturating_sub(needed);
    let units = [3600, 60, 1].map(Duration::from_seconds);
    let unit = units.into_iter().find(|unit| unit.times(3) <= margin).map_or(1, Duration::micros);
    let cap = Duration::from_micros(midpoint.micros() / unit * unit);
    if is_allowed(&scenario.service, cap) { time.min(cap) } else { time }
}

/// Gives a TTL to a lock that never expires, so that a crashed holder cannot keep it.
pub(super) fn add_ttl(editor: &mut Editor<'_>) -> Option<String> {
    /// The TTL for a lock service that has no default.
    const USUAL_TTL: Duration = Duration::from_seconds(30);
    if editor.ttl.is_some() || !uses_lock(editor.scenario) {
        return None;
    }
    // Only a lock service with a name for the TTL lets the user set it.
    editor.vocabulary().ttl?;
    let job_with_margin = editor.scenario.longest_job().times(2);
    let system_ttl = editor.scenario.service.system.ttl.duration();
    let allowed =
        choose_ttl(&editor.scenario.service, system_ttl.unwrap_or(USUAL_TTL).max(job_with_margin))?;
    let ttl = within_period(editor.scenario, allowed, editor.scenario.longest_job());
    editor.scenario.set_ttl(Ttl::After(ttl));
    editor.ttl = Some(ttl);

    let name = editor.state_ttl_name();
    let title = format!("Let the lock expire: set {name} to {}", short_duration(ttl));
    if allowed < job_with_margin
        && let Some(renewal) = renew_often_enough(editor)
    {
        return Some(format!("{title}. {renewal}"));
    }
    Some(title)
}

/// Makes clients that ask for the lock only once wait for it instead.
pub(super) fn wait_for_lock(editor: &mut Editor<'_>) -> Option<String> {
    let mut changed = false;
    for step in all_steps(editor.scenario) {
        if step.action == (Action::TryAcquire { on_failure: None }) {
            step.action = Action::Acquire { retry_every: None, give_up_after: None };
            changed = true;
        }
    }
    changed.then(|| "Wait for the lock with a blocking acquire, instead of trying once".to_owned())
}

/// Lifts the limit on the number of attempts to acquire the lock.
pub(super) fn keep_trying(editor: &mut Editor<'_>) -> Option<String> {
    const UNLIMITED: u16 = 0;
    let mut changed = false;
    for client in holders(editor.scenario) {
        if lease_settings(editor.original, &client.lease).retry.acquire_attempts != UNLIMITED {
            client.lease.acquire_attempts = Some(UNLIMITED);
            changed = true;
        }
    }
    changed.then(|| "Keep trying until the lock is granted".to_owned())
}

/// Lets clients that give up keep trying for as long as two jobs take.
pub(super) fn wait_longer(editor: &mut Editor<'_>) -> Option<String> {
    const MAX_ATTEMPTS: u64 = 1000;
    // A waiter that times the lease itself must also outlast that of a dead holder.
    let times_lease = editor.scenario.service.features().has_client_side_expiry;
    let watch_time = editor.ttl.filter(|_| times_lease).unwrap_or_default();
    let needed = editor.scenario.longest_job().max(watch_time).max(editor.fault_length);
    let patience = needed.times(2);
    let mut shortest_wait = patience;
    let mut changed = false;
    for step in all_steps(editor.scenario) {
        if let Action::Acquire { give_up_after: Some(limit), .. } = &mut step.action {
            changed |= *limit < patience;
            *limit = patience.max(*limit);
        }
    }

    let library = editor.original.service.preset.as_ref();
    let timeout_setting = library.and_then(|library| library.dedicated_setting("acquire_timeout"));
    let mut timeout_is_short = false;
    for client in holders(editor.scenario) {
        let retry = lease_settings(editor.original, &client.lease).retry;
        if retry.acquire_timeout.is_some_and(|timeout| timeout < patience) {
            timeout_is_short = true;
            if timeout_setting.is_none() || client.lease.acquire_timeout.is_some() {
                client.lease.acquire_timeout = Some(Some(patience));
            }
        }

        let interval = retry.retry_every + retry.retry_jitter.divided_by(2);
        let attempts = patience.micros().div_ceil(interval.micros()).next_multiple_of(10);
        if retry.acquire_attempts > 0 && u64::from(retry.acquire_attempts) < attempts {
            changed = true;
            client.lease.acquire_attempts = Some(attempts.min(MAX_ATTEMPTS) as u16);
            let longest_wait = interval.times(MAX_ATTEMPTS);
            // Not every library can change the interval, so keep it if that is enough.
            if longest_wait > needed {
                shortest_wait = shortest_wait.min(longest_wait);
            } else {
                let seconds = patience.divided_by(MAX_ATTEMPTS).micros().div_ceil(1_000_000);
                client.lease.retry_every = Some(Duration::from_seconds(seconds));
            }
        }
    }

    let mut title = format!("Keep trying for about {}", short_duration(shortest_wait));
    if timeout_is_short
        && let Some(name) = timeout_setting
        && let Some(library) = &mut editor.scenario.service.preset
    {
        library.replace(name, Some(SettingValue::Duration(patience)));
        // A library may add its own time to that of the setting.
        let assignment = library.assignment(name)?;
        title = format!("Keep trying for at least {} ({assignment})", short_duration(patience));
    }
    (changed || timeout_is_short).then_some(title)
}

/// Keeps the lock taken after a short job, until every client has had its one attempt.
pub(super) fn hold_longer(editor: &mut Editor<'_>) -> Option<String> {
    let service = &editor.original.service;
    service.system.setting(MIN_HOLD)?;
    let is_single_attempt = |step: &Step| matches!(step.action, Action::TryAcquire { .. });
    let clients = editor.original.clients.iter();
    let callers = clients.filter(|client| any_step(&client.steps, &is_single_attempt));
    let lags = callers.map(|client| match client.period() {
        Some(_) => -client.clock.offset.unwrap_or_default().micros(),
        None => client.starts.unwrap_or_default().micros() as i64,
    });
    let spread = Duration::from_micros(lags.clone().max()?.abs_diff(lags.min()?));
    // The change helps only against a job that runs twice without any fault.
    let repeats = without_faults(editor.original).run().ok()?.report.metrics.duplicate_effects > 0;
    if !repeats || editor.scenario.longest_job() >= spread {
        return None;
    }

    let hold = within_period(editor.original, choose_ttl(service, spread.times(2))?, spread);
    editor.scenario.service.set_setting(MIN_HOLD, SettingValue::Duration(hold));
    if editor.ttl.is_some_and(|ttl| ttl < hold) {
        set_ttl(editor, hold);
    }
    Some(format!("Keep the lock taken for at least {}", short_duration(hold)))
}

/// Raises the TTL, so that it takes a longer pause to lose the lease.
pub(super) fn longer_ttl(editor: &mut Editor<'_>) -> Option<String> {
    // Only a lock service with a name for the TTL lets the user set it.
    editor.vocabulary().ttl?;
    let old = editor.ttl?;
    let job = editor.scenario.longest_job();
    // A lease that is not renewed must cover the job, with room to spare.
    let min = if job >= old && !all_renew(editor) { job.times(2) } else { old.times(4) };
    // Up to half of a lease has passed when a fault starts.
    let min = min.max(editor.fault_length.times(3));
    let ttl = within_period(editor.scenario, choose_ttl(&editor.scenario.service, min)?, job);
    if ttl <= old {
        return None;
    }
    set_ttl(editor, ttl);
    let name = editor.state_ttl_name();
    Some(format!("Raise {name} to {}", short_duration(ttl)))
}

/// Makes the lease independent of the clients' wall clocks.
pub(super) fn use_server_clock(editor: &mut Editor<'_>) -> Option<String> {
    // Correct clocks agree with the server's, so the change would have no effect.
    if editor.scenario.clocks_mut().all(|clock| *clock == Clock::default()) {
        return None;
    }

    let settings = editor.vocabulary().server_clock_settings;
    let changes_service = editor.scenario.service.configure(settings);
    let mut changes_clients = false;
    for client in holders(editor.scenario) {
        if client.lease.counted_from == Some(CountedFrom::Timestamp) {
            client.lease.counted_from = Some(CountedFrom::Request);
            changes_clients = true;
        }
    }

    let title = match (changes_service, changes_clients) {
        (true, true) => "Use only the server's clock for the expiry, and count from the request",
        (true, false) => "Set and check the expiry with the server's clock",
        (false, true) => "Count the deadline from the request, not from the lease's timestamp",
        (false, false) => return None,
    };
    Some(title.to_owned())
}

/// Raises a work limit (the time allowed between two polls of the library) that the job exceeds.
pub(super) fn longer_work_limit(editor: &mut Editor<'_>) -> Option<String> {
    let longest_job = editor.scenario.longest_job();
    let limit = longest_job.times(2);
    let mut changed = false;
    for client in holders(editor.scenario) {
        let old = lease_settings(editor.original, &client.lease).renewal.work_limit;
        if old.is_some_and(|old| old <= longest_job) {
            client.lease.work_limit = Some(Some(limit));
            changed = true;
        }
    }

    editor.stated_setting = editor.original.service.setting_name("work_limit");
    let name = editor.setting_code("work_limit").unwrap_or_else(|| "the work limit".to_owned());
    changed.then(|| format!("Raise {name} to {}", short_duration(limit)))
}

/// Changes the TTL without turning off any client's renewals.
pub(super) fn set_ttl(editor: &mut Editor<'_>, ttl: Duration) {
    editor.scenario.set_ttl(Ttl::After(ttl));
    // Some client libraries renew automatically only with their default TTL.
    if editor.scenario.service.default_client(Ttl::After(ttl)).renew_every.is_none() {
        for (client, old) in editor.scenario.clients.iter_mut().zip(&editor.original.clients) {
            if let Some(every) = lease_settings(editor.original, &old.lease).renew_every {
                client.lease.renew_every = Some(Some(every));
            }
        }
    }
}

/// Makes every holder release the lock. Returns whether anything changed.
pub(super) fn add_releases(editor: &mut Editor<'_>) -> bool {
    let mut changed = false;
    for client in holders(editor.scenario) {
        if !any_step(&client.steps, &|step| step.action == Action::Release) {
            let steps = locking_steps(&mut client.steps);
            let end = steps.iter().take_while(|step| step.action != Action::Exit).count();
            steps.insert(end, Step { label: None, action: Action::Release });
            changed = true;
        }
    }
    changed
}

/// Makes holders renew, if some do not.
pub(super) fn renew(editor: &mut Editor<'_>) -> Option<String> {
    if all_renew(editor) { None } else { renew_often_enough(editor) }
}

/// Replaces a lease that covers the whole job with a short one that the holder renews.
pub(super) fn renew_short_lease(editor: &mut Editor<'_>) -> Option<String> {
    editor.vocabulary().ttl?;
    let old = editor.ttl.filter(|_| !all_renew(editor))?;
    // This is what most libraries that renew use by default.
    let ttl = choose_ttl(&editor.scenario.service, Duration::from_seconds(30))
        .filter(|ttl| ttl.times(2) <= old)?;
    set_ttl(editor, ttl);
    editor.ttl = Some(ttl);
    let renewal = renew_often_enough(editor)?;
    Some(format!("Lower {} to {}. {renewal}", editor.state_ttl_name(), short_duration(ttl)))
}

/// Shortens the renewal interval of holders that already renew.
pub(super) fn renew_sooner(editor: &mut Editor<'_>) -> Option<String> {
    if !all_renew(editor) {
        return None;
    }
    renew_often_enough(editor)?;
    editor.stated_setting = editor.original.service.setting_name("renew_every");
    Some(format!("Renew more often: every {}", short_duration(renewal_interval(editor.ttl?))))
}

fn all_renew(editor: &mut Editor<'_>) -> bool {
    holders(editor.scenario)
        .all(|client| lease_settings(editor.original, &client.lease).renew_every.is_some())
}

/// Makes every holder renew often enough. A holder that renews must also release, or it would keep
/// the lock.
fn renew_often_enough(editor: &mut Editor<'_>) -> Option<String> {
    let every = renewal_interval(editor.ttl?);
    let mut changed = false;
    for client in holders(editor.scenario) {
        let old = lease_settings(editor.original, &client.lease).renew_every;
        if old.is_none_or(|old| old > every) {
            client.lease.renew_every = Some(Some(every));
            changed = true;
        }
    }
    let title_suffix = if add_releases(editor) { RELEASE_SUFFIX } else { "" };
    let advice = editor.vocabulary().renew;
    changed.then(|| format!("{advice} every {}{title_suffix}", short_duration(every)))
}

/// Makes holders ask the lock service before each write whether they still hold the lock.
pub(super) fn check_before_write(editor: &mut Editor<'_>) -> Option<String> {
    let target = editor.target().filter(|_| editor.vocabulary().can_check)?;
    let is_write = |step: &Step| target.is_written_by(step);
    let check = Action::Check(CheckStep { method: CheckMethod::Service, on_failure: None });
    let mut changed = false;
    for client in holders(editor.scenario) {
        changed |= add_checks(client, &is_write, &check);
    }
    changed.then(|| "Check the lease right before writing".to_owned())
}

/// Makes holders stop a fifth of the TTL before their lease expires, and check their own deadline
/// before each write.
pub(super) fn stop_before_expiry(editor: &mut Editor<'_>) -> Option<String> {
    let ttl = editor.ttl.filter(|_| editor.scenario.service.features().has_ttl)?;
    let margin = ttl.divided_by(5);
    let renews = all_renew(editor);
    let target = editor.target()?;
    let is_write = |step: &Step| target.is_written_by(step);
    let check = Action::Check(CheckStep { method: CheckMethod::Local, on_failure: None });

    let mut changed = false;
    for client in holders(editor.scenario) {
        let old_overrides = client.lease;
        let old_settings = lease_settings(editor.original, &old_overrides);
        stop_at_deadline(client, &old_settings, margin);
        // Without renewals, the client would stop before its work is done.
        let renew_every = old_settings.renew_every.unwrap_or(renewal_interval(ttl));
        client.lease.renew_every = Some(Some(renew_every));

        changed |= client.lease != old_overrides;
        changed |= add_checks(client, &is_write, &check);
    }
    if !renews {
        editor.label = Some("renewing and stopping before expiry");
    }
    let margin = short_duration(margin);
    let title = match (add_releases(editor), renews) {
        (true, _) => format!("Renew{RELEASE_SUFFIX}, and stop {margin} before expiry"),
        (false, false) => format!("Renew, and stop {margin} before expiry"),
        (false, true) => format!("Stop {margin} before expiry"),
    };
    changed.then_some(title)
}

/// Makes a client with the settings `old` stop at least `margin` before its lease expires, without
/// spending time on a release or a grace period.
fn stop_at_deadline(client: &mut Client, old: &LeaseSettings, margin: Duration) {
    cancel_work(client, old, LossDetection::Deadline);
    let lease = &mut client.lease;
    lease.safety_margin = lease.safety_margin.max(Some(margin));
    // The lease cannot have started before the request was sent.
    lease.counted_from = Some(CountedFrom::Request);

    if old.ownership.auto_release == AutoRelease::OnStop {
        lease.auto_release = Some(AutoRelease::Off);
    }
    if old.deadline.grace_period != Some(Duration::ZERO) {
        lease.grace_period = Some(Some(Duration::ZERO));
    }
}

/// Lowers a deadline that lets a holder trust its lease for longer than the TTL.
pub(super) fn deadline_below_ttl(editor: &mut Editor<'_>) -> Option<String> {
    let ttl = editor.ttl?;
    let deadline = ttl.saturating_sub(ttl.divided_by(5));
    let mut changed = false;
    for client in holders(editor.scenario) {
        if lease_settings(editor.original, &client.lease).deadline.renew_deadline > Some(ttl) {
            client.lease.renew_deadline = Some(Some(deadline));
            // A grace period after the TTL would no longer have any effect.
            client.lease.grace_period = None;
            changed = true;
        }
    }
    let deadline = short_duration(deadline);
    changed.then(|| format!("Stop after {deadline} without a renewal, before the lease expires"))
}

/// Makes holders abandon their work as soon as the lock service tells them of a loss.
pub(super) fn cancel_on_loss(editor: &mut Editor<'_>) -> Option<String> {
    let has_events = editor.scenario.service.features().has_events;
    let detection = if has_events { LossDetection::Event } else { LossDetection::Reply };
    let mut changed = false;
    for client in holders(editor.scenario) {
        let old = lease_settings(editor.original, &client.lease);
        cancel_work(client, &old, detection);
        if old.loss.on_denied_renewal == OnDeniedRenewal::Ignore {
            client.lease.on_denied_renewal = Some(OnDeniedRenewal::Loss);
        }
        changed |= lease_settings(editor.original, &client.lease) != old;
    }
    changed.then(|| "Cancel the work on learning that the lease is lost".to_owned())
}

/// Makes a client with the settings `old` detect a loss and interrupt its work immediately.
fn cancel_work(client: &mut Client, old: &LeaseSettings, detection: LossDetection) {
    let reaction = client.stopping_reaction();
    let lease = &mut client.lease;
    lease.detect_at_least(old, detection);
    lease.in_flight = Some(InFlight::Cancel);
    lease.stop_delay = None;
    if old.loss.on_loss == OnLoss::Ignore {
        lease.on_loss = Some(reaction);
    }
}

/// Keeps the library from releasing the lease by itself, which can hold up stopping the work.
pub(super) fn stop_without_release(editor: &mut Editor<'_>) -> Option<String> {
    // Without a fault, the release is too quick to be worth skipping.
    if editor.original.faults.is_empty() {
        return None;
    }
    let mut changed = false;
    for client in holders(editor.scenario) {
        let old = lease_settings(editor.original, &client.lease);
        if old.ownership.auto_release != AutoRelease::Off {
            client.lease.auto_release = Some(AutoRelease::Off);
            changed = true;
        }
    }
    changed.then(|| "Stop at the deadline, without trying to release the lease first".to_owned())
}

/// Removes an override that lets a client release somebody else's lease.
pub(super) fn release_only_if_held(editor: &mut Editor<'_>) -> Option<String> {
    let mut changed = false;
    for client in holders(editor.scenario) {
        let checks = &mut client.lease.release_checks;
        changed |= checks.take_if(|checks| *checks == ReleaseChecks::Nothing).is_some();
    }
    changed.then(|| "Release the lease only if the client still holds it".to_owned())
}

/// Removes an override that lets a renewal do more than extend the client's current grant.
pub(super) fn renew_only_if_held(editor: &mut Editor<'_>) -> Option<String> {
    let mut changed = false;
    for client in holders(editor.scenario) {
        changed |= client.lease.renewal_mode.take_if(|mode| *mode != RenewalMode::Grant).is_some();
    }
    changed.then(|| "Renew the lease only if the client still holds it".to_owned())
}

/// Removes an override that lets a restarted client believe that it still has its lease.
pub(super) fn forget_on_restart(editor: &mut Editor<'_>) -> Option<String> {
    let mut changed = false;
    for client in holders(editor.scenario) {
        let mode = &mut client.lease.after_restart;
        changed |= mode.take_if(|mode| *mode == AfterRestart::Believe).is_some();
    }
    changed.then(|| "Forget the lease after a restart".to_owned())
}

/// Returns a third of the TTL, so that the lease survives a lost renewal. Intervals longer than a
/// second are rounded down to whole seconds.
fn renewal_interval(ttl: Duration) -> Duration {
    let millis = ttl.divided_by(3).micros() / 1000;
    if millis > 1000 {
        Duration::from_seconds(millis / 1000)
    } else {
        Duration::from_millis(millis.max(1))
    }
}

/// Inserts `check` before each matching write. A pause that is pinned just before a write stays
/// there, or the check would seem to help against it. Returns whether anything changed.
fn add_checks(client: &mut Client, is_write: &dyn Fn(&Step) -> bool, check: &Action) -> bool {
    let old = client.clone();
    let changed = insert_before(&mut client.steps, is_write, check);
    client.keep_pauses_before_writes(&old);
    changed
}

/// Inserts `new` before each matching step, unless it is already there. Returns whether anything
/// changed.
fn insert_before(steps: &mut Vec<Step>, predicate: &dyn Fn(&Step) -> bool, new: &Action) -> bool {
    let mut changed = false;
    let mut index = 0;
    while index < steps.len() {
        let is_already_there = index > 0 && steps[index - 1].action == *new;
        if let Action::Repeat { steps: inner, .. } = &mut steps[index].action {
            changed |= insert_before(inner, predicate, new);
        } else if predicate(&steps[index]) && !is_already_there {
            steps.insert(index, Step { label: None, action: new.clone() });
            // Skip the new step.
            index += 1;
            changed = true;
        }
        index += 1;
    }
    changed
}

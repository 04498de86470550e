//! Remedies for outages: needless step-downs, and locks that nobody can use.
//!
//! A holder *steps down* when it gives up or loses its lease. That is needless if the lock service
//! was reachable before the lease would have expired.
//!
//! Each remedy edits the scenario in an [`Editor`] and returns its title for the user, or returns
//! `None` if it does not apply. The caller then discards the edit, so a remedy may give up halfway.
//! Most change one lease setting with `set`, and those that have a size find it with `scale`.

use leaseline_engine::scenario::Scenario;
use leaseline_engine::scenario::defaults::lease_settings;
use leaseline_engine::sim::protocol::{
    BeliefEnd, CountedFrom, LeaseOverrides, LeaseSettings, Note, OnDoubt, RenewedBy, RenewsUntil,
    Retry, Ttl, UnknownAcquire,
};
use leaseline_engine::sim::setting::SettingType;
use leaseline_engine::sim::time::Duration;
use leaseline_engine::trace::RecordKind;
use leaseline_engine::trace::describe::duration;
use leaseline_engine::{Finding, FindingId, Run, TimeRange, Verdict};

use crate::remedy::editor::{Editor, holders};
use crate::remedy::lock::{add_releases, set_ttl};

/// The factors by which a remedy tries to scale a setting, mildest first.
const FACTORS: [u64; 4] = [2, 3, 5, 10];

/// The loss of availability in one run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Outage {
    /// Whether a holder steps down needlessly, or leaves nobody to do the work.
    loses_holder: bool,
    /// The number of step-downs, needless or not.
    step_down_count: usize,
    /// The longest excessive wait for a lock that nobody was using.
    wait: Duration,
    /// Whether any client acquires the lock.
    has_grant: bool,
}

impl Outage {
    /// Simulates a scenario. Returns `None` if it is invalid, does harm or is cut short.
    pub(crate) fn of(scenario: &Scenario) -> Option<Self> {
        use FindingId::{OrphanedLock, StuckHolder, Unavailability, UnawareHolder};
        let Run { trace, report, .. } = scenario.run().ok()?;
        let has_finding = |id| report.has_finding(id);
        if report.verdict == Verdict::Harmful || has_finding(FindingId::RunTruncated) {
            return None;
        }

        // These findings say for how long nobody could use the lock.
        let waits = report.findings.iter().filter(|finding| {
            matches!(finding.id, OrphanedLock | StuckHolder | UnawareHolder | Unavailability)
        });
        let notes = || {
            trace.records.iter().filter_map(|record| match &record.kind {
                RecordKind::Note { note, .. } => Some(note),
                _ => None,
            })
        };
        let step_downs = notes()
            .filter(|note| matches!(note, Note::BeliefEnded { reason: BeliefEnd::Lost(_), .. }));
        // No setting keeps a holder from crashing or shutting down.
        let is_given_up = |finding: &Finding| {
            let end = finding.records.first().map(|record| trace.get(*record).kind);
            finding.id == FindingId::WorkStopped
                && matches!(end, Some(RecordKind::Note { note, .. }) if note != Note::ShutdownStarted)
        };
        Some(Self {
            loses_holder: has_finding(FindingId::NeedlessStepDown)
                || report.findings.iter().any(is_given_up),
            step_down_count: step_downs.count(),
            wait: waits
                .filter_map(|finding| finding.duration)
                .chain(report.reported_wait().map(TimeRange::duration))
                .max()
                .unwrap_or_default(),
            has_grant: notes().any(|note| matches!(note, Note::BeliefStarted { .. })),
        })
    }

    /// Returns whether the run has no outage.
    pub(crate) fn is_empty(self) -> bool {
        !self.loses_holder && self.wait == Duration::ZERO
    }

    /// Describes how `changed` improves on this outage, or returns `None` if it does not.
    pub(crate) fn improvement(self, changed: &Scenario) -> Option<String> {
        let new = Self::of(changed)?;
        // A change that makes anything worse is no improvement.
        let loses_grant = self.has_grant && !new.has_grant;
        if loses_grant || new.loses_holder || new.wait > self.wait {
            return None;
        }

        if self.loses_holder {
            // A change that only makes the step-down unavoidable is no remedy.
            let steps_down_less =
                new.step_down_count == 0 || new.step_down_count < self.step_down_count;
            return steps_down_less.then(|| {
                "The holder then keeps its lease through the faults that you entered.".to_owned()
            });
        }
        if new.wait == Duration::ZERO {
            return Some("In your scenario, nobody then waits long for the lock.".to_owned());
        }

        let drops_by_a_third = new.wait.times(3) <= self.wait.times(2);
        let from = duration(self.wait);
        let to = duration(new.wait);
        drops_by_a_third
            .then(|| format!("In your scenario, the wait for the lock drops from {from} to {to}."))
    }
}

/// Applies `edit` with the smallest factor that avoids a needless step-down.
///
/// A stuck lock gets no such remedy, because different timing would free the lock only by luck.
fn scale(
    editor: &mut Editor<'_>,
    edit: fn(&mut Editor<'_>, u64) -> Option<String>,
) -> Option<String> {
    let outage = Outage::of(editor.original).filter(|outage| outage.loses_holder)?;
    FACTORS.into_iter().find_map(|factor| {
        // Undo the attempt with the previous factor.
        editor.scenario.clone_from(editor.original);
        let title = edit(editor, factor)?;
        outage.improvement(editor.scenario).is_some().then_some(title)
    })
}

/// Changes the lease setting named `key` for every client that acquires the lock.
///
/// `choose` gets a client's current settings and returns the new value, or `None` to skip that
/// client. Returns the first value that differs from the old one, or `None` if nothing changed.
fn set<T: SettingType + Copy>(
    editor: &mut Editor<'_>,
    key: &str,
    choose: &dyn Fn(&LeaseSettings) -> Option<T>,
) -> Option<T> {
    let mut first = None;
    for client in holders(editor.scenario) {
        let old = lease_settings(editor.original, &client.lease);
        let is_new = |value: &T| LeaseOverrides::from(old).get(key) != Some(value.to_value());
        if let Some(value) = choose(&old).filter(is_new) {
            client.lease.set(key, value.to_value());
            first = first.or(Some(value));
        }
    }
    first
}

/// Divides a duration, and rounds the result down to a value that a person would configure.
/// For example, a third of 10 s is 3 s, and a third of 1 s is 300 ms. Returns `None` if the result
/// is less than a millisecond.
fn fraction(whole: Duration, divisor: u64) -> Option<Duration> {
    let millis = whole.micros() / divisor / 1000;
    let unit_millis = [1000, 100, 10, 1].into_iter().find(|unit| millis >= *unit)?;
    Some(Duration::from_millis(millis / unit_millis * unit_millis))
}

pub(super) fn shorter_timeout(editor: &mut Editor<'_>) -> Option<String> {
    scale(editor, |editor, factor| {
        let timeout =
            set(editor, "request_timeout", &|old| fraction(old.retry.request_timeout?, factor))?;
        Some(format!("Shorter request timeout: {}", duration(timeout)))
    })
}

/// Gives requests that would wait forever a timeout of a fifth of the TTL.
pub(super) fn add_timeout(editor: &mut Editor<'_>) -> Option<String> {
    let timeout = set(editor, "request_timeout", &|old| {
        if old.retry.request_timeout.is_some() {
            return None;
        }
        fraction(old.ttl.duration()?, 5)
    })?;
    Some(format!("Let requests time out after {}", duration(timeout)))
}

pub(super) fn longer_timeout(editor: &mut Editor<'_>) -> Option<String> {
    scale(editor, |editor, factor| {
        let timeout =
            set(editor, "request_timeout", &|old| Some(old.retry.request_timeout?.times(factor)))?;
        Some(format!("Longer request timeout: {}", duration(timeout)))
    })
}

pub(super) fn renew_more_often(editor: &mut Editor<'_>) -> Option<String> {
    scale(editor, |editor, factor| {
        // A failed renewal should not wait longer for its retry than a successful one.
        set(editor, "retry_every", &|old| {
            let every = fraction(old.renew_every?, factor)?;
            // With a renewal timeout, that setting decides when a renewal is retried.
            let uses_retry_interval = old.retry.renewal_timeout.is_none();
            uses_retry_interval.then_some(every.min(old.retry.retry_every))
        });
        let every = set(editor, "renew_every", &|old| fraction(old.renew_every?, factor))?;
        Some(format!("Renew more often: every {}", duration(every)))
    })
}

pub(super) fn retry_sooner(editor: &mut Editor<'_>) -> Option<String> {
    scale(editor, |editor, factor| {
        let delay = set(editor, "renewal_timeout", &|old| {
            let Retry { retry_every, request_timeout, renewal_timeout, .. } = old.retry;
            // Without a renewal timeout, the retry interval is worth shortening only if it is
            // longer than the request timeout.
            let is_slow = request_timeout.is_some_and(|timeout| retry_every > timeout);
            let old_delay = renewal_timeout.or(is_slow.then_some(retry_every))?;
            let renews = old.renew_every.is_some();
            fraction(old_delay, factor).filter(|_| renews)
        })?;
        Some(format!("Retry an unanswered renewal after {}", duration(delay)))
    })
}

/// Moves the deadline toward the expiry, but never past it.
pub(super) fn longer_deadline(editor: &mut Editor<'_>) -> Option<String> {
    scale(editor, |editor, factor| {
        let deadline = set(editor, "renew_deadline", &|old| extended_deadline(old, factor));
        if let Some(deadline) = deadline {
            return Some(format!("Longer renewal deadline: {}", duration(deadline)));
        }
        // A client without a renewal deadline may stop at a margin before the expiry instead.
        let margin =
            set(editor, "safety_margin", &|old| fraction(old.deadline.safety_margin, factor))?;
        Some(format!("Longer deadline: stop {} before expiry", duration(margin)))
    })
}

/// Returns a renewal deadline whose distance from the expiry is smaller by `factor`. If the lease
/// never expires, the deadline itself is multiplied instead.
///
/// With a TTL of 15 s, a deadline of 9 s and a factor of 2, the new deadline is 12 s.
fn extended_deadline(old: &LeaseSettings, factor: u64) -> Option<Duration> {
    let deadline = old.deadline.renew_deadline?;
    let Some(ttl) = old.ttl.duration() else { return Some(deadline.times(factor)) };

    // A deadline that counts from the renewal starts one renewal interval into the lease.
    let longest = match old.renew_every {
        Some(interval) if old.deadline.counted_from == CountedFrom::Renewal => {
            ttl.saturating_sub(interval)
        }
        _ => ttl,
    };
    let new_distance = fraction(longest.saturating_sub(deadline), factor)?;
    Some(longest.saturating_sub(new_distance))
}

/// Multiplies the TTL and any renewal deadline, unless the lock service would shorten that TTL.
pub(super) fn longer_ttl(editor: &mut Editor<'_>) -> Option<String> {
    scale(editor, |editor, factor| {
        let name = editor.vocabulary().ttl?;
        let ttl = editor.ttl?.times(factor);
        let deadline =
            set(editor, "renew_deadline", &|old| Some(old.deadline.renew_deadline?.times(factor)));
        set_ttl(editor, ttl);
        editor.stated_setting = Some(name);

        let is_clamped = editor.scenario.service.granted_ttl(Ttl::After(ttl)) != Ttl::After(ttl);
        if is_clamped {
            return None;
        }
        let title = format!("Longer {name}: {}", duration(ttl));
        Some(match deadline {
            Some(deadline) => format!("{title}, with a renewal deadline of {}", duration(deadline)),
            None => title,
        })
    })
}

pub(super) fn tolerate_suspension(editor: &mut Editor<'_>) -> Option<String> {
    set(editor, "on_doubt", &|_| Some(OnDoubt::Ignore))?;
    Some("Keep working while the session is suspended".to_owned())
}

pub(super) fn count_from_request(editor: &mut Editor<'_>) -> Option<String> {
    set(editor, "counted_from", &|old| {
        (old.deadline.counted_from == CountedFrom::FirstRequest).then_some(CountedFrom::Request)
    })?;
    Some("Count the TTL from the successful attempt".to_owned())
}

pub(super) fn renew_in_background(editor: &mut Editor<'_>) -> Option<String> {
    set(editor, "renewed_by", &|_| Some(RenewedBy::Thread))?;
    Some("Renew on a background thread".to_owned())
}

/// Lifts the limit on how long the client retries a failed renewal.
pub(super) fn keep_renewing(editor: &mut Editor<'_>) -> Option<String> {
    set(editor, "renewal_window", &|_| Some(None::<Duration>))?;
    Some("Keep renewing after a failed renewal".to_owned())
}

pub(super) fn stop_renewing(editor: &mut Editor<'_>) -> Option<String> {
    // `min` keeps a setting that already stops earlier.
    set(editor, "renews_until", &|old| Some(old.renewal.renews_until.min(RenewsUntil::Exit)))?;
    Some("Stop renewing when the program ends".to_owned())
}

pub(super) fn adopt_unknown(editor: &mut Editor<'_>) -> Option<String> {
    set(editor, "unknown_acquire", &|_| Some(UnknownAcquire::Adopt))?;
    Some("After an acquire times out, adopt the lock if it was granted".to_owned())
}

pub(super) fn release_unknown(editor: &mut Editor<'_>) -> Option<String> {
    set(editor, "unknown_acquire", &|_| Some(UnknownAcquire::Release))?;
    Some("After an acquire times out, release the lock".to_owned())
}

/// Adds a release to holders that have none, unless the outage is about losing the holder.
pub(super) fn release_when_done(editor: &mut Editor<'_>) -> Option<String> {
    if Outage::of(editor.original)?.loses_holder {
        return None;
    }
    add_releases(editor).then(|| "Release the lock after the last step".to_owned())
}

pub(super) fn retry_requests(editor: &mut Editor<'_>) -> Option<String> {
    const RETRIES: u16 = 3;
    let count = set(editor, "retries", &|old| (old.retry.retries == 0).then_some(RETRIES))?;
    Some(format!("Retry unanswered requests up to {count} times"))
}

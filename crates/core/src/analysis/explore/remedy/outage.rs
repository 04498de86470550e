//! Remedies for outages: needless step-downs, and locks that nobody can use.

use crate::analysis::explore::remedy::editor::{Editor, holders};
use crate::analysis::explore::remedy::lock::{add_releases, set_ttl};
use crate::check::{FindingId, Monitors, Verdict};
use crate::run::{compile, simulate};
use crate::scenario::Scenario;
use crate::scenario::defaults::lease_settings;
use crate::sim::protocol::{
    BeliefEnd, CountedFrom, LeaseOverrides, LeaseSettings, Note, OnDoubt, RenewedBy, RenewsUntil,
    Ttl, UnknownAcquire,
};
use crate::sim::setting::SettingType;
use crate::sim::time::Duration;
use crate::trace::describe::duration;
use crate::trace::{Record, RecordKind};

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
    has_grant: bool,
}

impl Outage {
    /// Simulates a scenario. Returns `None` if it is invalid, does harm or is cut short.
    pub(crate) fn of(scenario: &Scenario) -> Option<Self> {
        use FindingId::{OrphanedLock, StuckHolder, Unavailability, UnawareHolder};
        let plan = compile(scenario).ok()?.plan;
        let trace = simulate(&plan);
        let monitors = Monitors::replay(&plan.run_info, &plan.config(), &trace);
        let has = |id| monitors.findings().iter().any(|finding| finding.id == id);
        let waits = monitors.findings().iter().filter(|finding| {
            matches!(finding.id, OrphanedLock | StuckHolder | UnawareHolder | Unavailability)
        });
        let count = |is_match: fn(&Note) -> bool| {
            let has_note = |record: &&Record| matches!(&record.kind, RecordKind::Note { note, .. } if is_match(note));
            trace.records.iter().filter(has_note).count()
        };
        (monitors.verdict() != Verdict::Violated && !has(FindingId::RunTruncated)).then(|| Self {
            loses_holder: has(FindingId::NeedlessStepDown) || has(FindingId::WorkStopped),
            step_down_count: count(|note| {
                matches!(note, Note::BeliefEnded { reason: BeliefEnd::Lost(_), .. })
            }),
            wait: waits.filter_map(|finding| finding.duration).max().unwrap_or_default(),
            has_grant: count(|note| matches!(note, Note::BeliefStarted { .. })) > 0,
        })
    }

    pub(crate) fn is_empty(self) -> bool {
        !self.loses_holder && self.wait == Duration::ZERO
    }

    /// Describes how `changed` improves on this outage, or returns `None` if it does not.
    pub(crate) fn improvement(self, changed: &Scenario) -> Option<String> {
        let new = Self::of(changed).filter(|new| new.has_grant || !self.has_grant)?;
        if new.loses_holder || new.wait > self.wait {
            None
        } else if self.loses_holder {
            // A change that only makes the step-down unavoidable is no remedy.
            (new.step_down_count < self.step_down_count.max(1)).then(|| {
                "The holder then keeps its lease through the faults that you entered.".to_owned()
            })
        } else if new.wait == Duration::ZERO {
            Some("In your scenario, nobody then waits long for the lock.".to_owned())
        } else {
            let from = duration(self.wait);
            let to = duration(new.wait);
            (new.wait.times(3) <= self.wait.times(2)).then(|| {
                format!("In your scenario, the wait for the lock drops from {from} to {to}.")
            })
        }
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
        editor.scenario.clone_from(editor.original);
        edit(editor, factor).filter(|_| outage.improvement(editor.scenario).is_some())
    })
}

/// Sets `key` for each holder for which `choose` returns a new value. Returns the first new value.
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
fn fraction(whole: Duration, divisor: u64) -> Option<Duration> {
    let millis = whole.micros() / divisor / 1000;
    let unit = [1000, 100, 10, 1].into_iter().find(|unit| millis >= *unit)?;
    Some(Duration::from_millis(millis / unit * unit))
}

pub(super) fn shorter_timeout(editor: &mut Editor<'_>) -> Option<String> {
    scale(editor, |editor, factor| {
        let timeout =
            set(editor, "request_timeout", &|old| fraction(old.retry.request_timeout?, factor))?;
        Some(format!("Shorter request timeout: {}", duration(timeout)))
    })
}

pub(super) fn add_timeout(editor: &mut Editor<'_>) -> Option<String> {
    let timeout = set(editor, "request_timeout", &|old| {
        old.retry.request_timeout.is_none().then_some(fraction(old.ttl.duration()?, 5)?)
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
            old.retry.renewal_timeout.is_none().then_some(every.min(old.retry.retry_every))
        });
        let every = set(editor, "renew_every", &|old| fraction(old.renew_every?, factor))?;
        Some(format!("Renew more often: every {}", duration(every)))
    })
}

pub(super) fn retry_sooner(editor: &mut Editor<'_>) -> Option<String> {
    scale(editor, |editor, factor| {
        let delay = set(editor, "renewal_timeout", &|old| {
            let slow_interval = Some(old.retry.retry_every)
                .filter(|every| old.retry.request_timeout.is_some_and(|timeout| *every > timeout));
            fraction(old.renew_every.and(old.retry.renewal_timeout.or(slow_interval))?, factor)
        })?;
        Some(format!("Retry an unanswered renewal after {}", duration(delay)))
    })
}

/// Moves the deadline toward the expiry, but never past it.
pub(super) fn longer_deadline(editor: &mut Editor<'_>) -> Option<String> {
    scale(editor, |editor, factor| {
        let limit = set(editor, "renew_deadline", &|old| {
            let limit = old.deadline.renew_deadline?;
            let Some(ttl) = old.ttl.duration() else { return Some(limit.times(factor)) };
            let start =
                old.renew_every.filter(|_| old.deadline.counted_from == CountedFrom::Renewal);
            let max = ttl.saturating_sub(start.unwrap_or_default());
            Some(max.saturating_sub(fraction(max.saturating_sub(limit), factor)?))
        });
        limit.map(|limit| format!("Longer renewal deadline: {}", duration(limit))).or_else(|| {
            let margin =
                set(editor, "safety_margin", &|old| fraction(old.deadline.safety_margin, factor))?;
            Some(format!("Longer deadline: stop {} before expiry", duration(margin)))
        })
    })
}

pub(super) fn longer_ttl(editor: &mut Editor<'_>) -> Option<String> {
    scale(editor, |editor, factor| {
        let name = editor.vocabulary().ttl?;
        let ttl = editor.ttl?.times(factor);
        let limit =
            set(editor, "renew_deadline", &|old| Some(old.deadline.renew_deadline?.times(factor)));
        let suffix = limit.map(|limit| format!(", with a renewal deadline of {}", duration(limit)));
        set_ttl(editor, ttl);
        editor.stated_setting = Some(name);
        (editor.scenario.service.granted_ttl(Ttl::After(ttl)) == Ttl::After(ttl))
            .then(|| format!("Longer {name}: {}{}", duration(ttl), suffix.unwrap_or_default()))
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

pub(super) fn keep_renewing(editor: &mut Editor<'_>) -> Option<String> {
    set(editor, "renewal_window", &|_| Some(None::<Duration>))?;
    Some("Keep renewing after a failed renewal".to_owned())
}

pub(super) fn stop_renewing(editor: &mut Editor<'_>) -> Option<String> {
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

pub(super) fn release_when_done(editor: &mut Editor<'_>) -> Option<String> {
    Outage::of(editor.original).filter(|outage| !outage.loses_holder)?;
    (!add_releases(editor).is_empty()).then(|| "Release the lock after the last step".to_owned())
}

pub(super) fn retry_requests(editor: &mut Editor<'_>) -> Option<String> {
    let count = set(editor, "retries", &|old| (old.retry.retries == 0).then_some(3_u16))?;
    Some(format!("Retry unanswered requests up to {count} times"))
}

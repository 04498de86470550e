//! The results of measuring a design, and their wording.

use leaseline_engine::scenario::{AvailabilityLimits, Scenario};
use leaseline_engine::sim::setting::keyword_enums;
use leaseline_engine::sim::time::Duration;
use leaseline_engine::trace::describe;
use serde::{Deserialize, Serialize};

use crate::availability::MICROS_PER_MILLI;
use crate::availability::reason::{Caveat, Explanation, FigureReason};

keyword_enums! {
    /// One aspect of availability.
    #[derive(Serialize, Deserialize)]
    pub enum AvailabilityMetric {
        /// The longest time from the holder's crash until a successor has the lock.
        Failover = "failover",
        /// The longest time from the holder's clean shutdown until a successor has the lock.
        CleanFailover = "clean_failover",
        /// The longest outage of the lock service that the holder always survives.
        OutageTolerance = "outage_tolerance",
        /// The longest pause of the holder that never costs the lease.
        PauseTolerance = "pause_tolerance",
        /// Whether one crash or lost message can block everyone until an operator steps in.
        StuckLock = "stuck_lock",
    }
}

impl AvailabilityMetric {
    /// Returns the label that precedes [`Figure::text`].
    pub const fn label(self) -> &'static str {
        match self {
            Self::Failover => "Failover after a crash",
            Self::CleanFailover => "Failover after a shutdown",
            Self::OutageTolerance => "Survives an outage of",
            Self::PauseTolerance => "Survives a pause of",
            Self::StuckLock => "Can the lock get stuck?",
        }
    }

    /// Returns the name used in sentences and titles.
    pub(crate) const fn title(self) -> &'static str {
        match self {
            Self::Failover | Self::CleanFailover | Self::StuckLock => self.label(),
            Self::OutageTolerance => "Outage tolerance",
            Self::PauseTolerance => "Pause tolerance",
        }
    }

    /// Returns the limit that `needs` sets for this metric, if the metric is a time.
    pub const fn need(self, needs: &AvailabilityLimits) -> Option<Duration> {
        match self {
            Self::Failover => needs.failover,
            Self::CleanFailover => needs.clean_failover,
            Self::OutageTolerance => needs.outage_tolerance,
            Self::PauseTolerance => needs.pause_tolerance,
            Self::StuckLock => None,
        }
    }

    /// Sets or clears the limit for this metric. Does nothing if the metric is not a time.
    pub const fn set_need(self, needs: &mut AvailabilityLimits, need: Option<Duration>) {
        match self {
            Self::Failover => needs.failover = need,
            Self::CleanFailover => needs.clean_failover = need,
            Self::OutageTolerance => needs.outage_tolerance = need,
            Self::PauseTolerance => needs.pause_tolerance = need,
            Self::StuckLock => {}
        }
    }

    /// Returns whether `value` is at least as good as the time `need`. The need about a stuck lock
    /// is that there is none, whatever the time.
    pub(super) fn is_met(self, value: FigureValue, need: Duration) -> bool {
        match value {
            _ if self == Self::StuckLock => value == FigureValue::No,
            FigureValue::Time(time) if self.is_tolerance() => time >= need,
            FigureValue::Time(time) => time <= need,
            _ => value == FigureValue::Unlimited,
        }
    }

    pub(crate) const fn is_tolerance(self) -> bool {
        matches!(self, Self::OutageTolerance | Self::PauseTolerance)
    }

    /// Rounds a time for display, so that it never promises more than was measured.
    pub(super) const fn round(self, time: Duration) -> Duration {
        let micros = time.micros();
        // Longer times get a coarser unit. A tolerance is rounded down, and a failover time up.
        let unit_millis = match micros / MICROS_PER_MILLI {
            0..100 => 1,
            100..1000 => 10,
            1000..120_000 => 100,
            _ => 1000,
        };
        let unit = unit_millis * MICROS_PER_MILLI;
        let count = if self.is_tolerance() { micros / unit } else { micros.div_ceil(unit) };
        Duration::from_micros(count * unit)
    }

    /// Formats a time as [`Self::round`] rounds it.
    pub(super) fn format(self, time: Duration) -> String {
        match time {
            Duration::ZERO => "0\u{a0}s".to_owned(),
            _ => describe::duration(self.round(time)),
        }
    }
}

/// The value of an [`AvailabilityMetric`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FigureValue {
    /// A failover time or a tolerance, in whole milliseconds.
    Time(Duration),
    /// The holder survives a fault that outlasts every timeout in the design.
    Unlimited,
    /// No successor takes over. For a tolerance, the holder loses its lease even without a fault.
    Never,
    /// The lock can get stuck.
    Yes,
    /// The lock cannot get stuck.
    No,
    /// The question does not arise in this design.
    NotApplicable,
    /// The design could not be measured.
    Unknown,
}

impl FigureValue {
    const fn yes_if(condition: bool) -> Self {
        if condition { Self::Yes } else { Self::No }
    }

    /// Returns the time, if the value is a time.
    pub const fn duration(self) -> Option<Duration> {
        match self {
            Self::Time(time) => Some(time),
            _ => None,
        }
    }

    /// Returns the name of the variant in JSON output.
    pub const fn keyword(self) -> &'static str {
        match self {
            Self::Time(_) => "time",
            Self::Unlimited => "unlimited",
            Self::Never => "never",
            Self::Yes => "yes",
            Self::No => "no",
            Self::NotApplicable => "not-applicable",
            Self::Unknown => "unknown",
        }
    }
}

/// The worst case of one [`AvailabilityMetric`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Figure {
    /// The question.
    pub metric: AvailabilityMetric,
    /// The answer.
    pub value: FigureValue,
    /// The rounds of a cron job that a failover costs, if its ticks decide that.
    pub rounds: Option<u32>,
    /// The reason for the answer, in Markdown. It names the settings that determine the answer.
    pub sentence: String,
    /// A sentence in Markdown that states the answer and can stand alone.
    pub consequence: String,
    /// The end of `sentence`, if that says why a real system may do worse.
    pub omission: Option<String>,
    /// The facts from which both sentences are made.
    pub explanation: Explanation,
    /// The worst schedule. For a finite tolerance, the schedule's fault is just too long.
    pub schedule: Option<Scenario>,
}

/// Appends to `claim`, which says that `needs` are met, what the needed `figures` leave out.
pub(crate) fn with_omissions(
    claim: &str,
    figures: &[Figure],
    needs: &AvailabilityLimits,
) -> String {
    let needed = figures.iter().filter(|figure| figure.metric.need(needs).is_some());
    let mut sentences = vec![claim];
    sentences.extend(needed.filter_map(|figure| figure.omission.as_deref()));
    sentences.dedup();
    sentences.join(" ")
}

/// Returns a sentence as plain text.
pub(super) fn without_markup(sentence: &str) -> String {
    describe::plain(sentence).replace('`', "")
}

impl Figure {
    /// Creates a figure that has yet to be put into words.
    pub(super) fn new(
        metric: AvailabilityMetric,
        value: FigureValue,
        explanation: impl Into<Explanation>,
        schedule: Scenario,
    ) -> Self {
        Self {
            metric,
            value,
            rounds: None,
            sentence: String::new(),
            consequence: String::new(),
            omission: None,
            explanation: explanation.into(),
            schedule: Some(schedule),
        }
    }

    /// Returns whether the user's own job ends too soon to meet the limit that this figure states.
    pub(crate) fn needs_longer_job(&self) -> bool {
        self.explanation.caveats.contains(&Caveat::LongerJob)
    }

    /// Returns whether only the clients that are already waiting fail to take over.
    pub(crate) fn blocks_only_waiters(&self) -> bool {
        self.explanation.reason == Some(FigureReason::UnawareWaiter)
    }

    /// Returns the text that follows [`AvailabilityMetric::label`], such as "up to 23.9 s" or "No".
    pub fn text(&self) -> String {
        let is_tolerance = self.metric.is_tolerance();
        match self.value {
            FigureValue::Time(time) if is_tolerance => return self.metric.format(time),
            FigureValue::Time(time) => {
                let rounds = match self.rounds {
                    None => "",
                    Some(1) => " (1\u{a0}round)",
                    Some(count) => &format!(" ({count}\u{a0}rounds)"),
                };
                return format!("up to {}{rounds}", self.metric.format(time));
            }
            FigureValue::Unlimited => "any length",
            FigureValue::Never if is_tolerance => "none",
            FigureValue::Never => "never",
            FigureValue::Yes => "Yes",
            FigureValue::No => "No",
            FigureValue::NotApplicable => "not applicable",
            FigureValue::Unknown => "unknown",
        }
        .to_owned()
    }

    /// Returns the value for a table, such as "23.9 s" or "No".
    pub fn short_text(&self) -> String {
        self.value.duration().map_or_else(|| self.text(), |time| self.metric.format(time))
    }

    /// Returns whether work can stop for good, or stops at the slightest fault.
    pub fn is_bad(&self) -> bool {
        match self.value {
            FigureValue::Never | FigureValue::Yes => true,
            FigureValue::Time(Duration::ZERO) => self.metric.is_tolerance(),
            _ => false,
        }
    }

    /// Ranks the figures of one metric. A better figure has a higher rank.
    pub(super) const fn merit(&self) -> i64 {
        match self.value {
            FigureValue::Never | FigureValue::Yes | FigureValue::Unknown => i64::MIN,
            FigureValue::Time(time) if self.metric.is_tolerance() => time.micros() as i64,
            FigureValue::Time(time) => -(time.micros() as i64),
            FigureValue::Unlimited | FigureValue::No | FigureValue::NotApplicable => i64::MAX,
        }
    }

    /// Returns whether the figure is better than `other` by enough to be displayed differently.
    pub(super) fn is_visibly_better_than(&self, other: &Self) -> bool {
        self.merit() > other.merit() && self.text() != other.text()
    }

    /// Returns whether the figure meets its limit, or `None` if `needs` has no limit for it.
    pub fn meets(&self, needs: &AvailabilityLimits) -> Option<bool> {
        if self.metric == AvailabilityMetric::StuckLock {
            return Some(self.value == FigureValue::yes_if(needs.stuck_lock?));
        }
        Some(self.reaches(self.metric.need(needs)?))
    }

    /// Returns whether the user's own clients get a time that is at least as good as `need`.
    pub(super) fn reaches(&self, need: Duration) -> bool {
        self.metric.is_met(self.value, need) && !self.outlasts_waiter()
    }

    /// Returns whether this is a failover for which no waiter stays long enough.
    pub(crate) fn outlasts_waiter(&self) -> bool {
        self.explanation.caveats.iter().any(|caveat| matches!(caveat, Caveat::WaiterGivesUp(_)))
    }

    /// Describes how the figure breaks its limit, if there is a limit.
    fn shortfall(&self, limits: &AvailabilityLimits) -> Option<String> {
        if self.meets(limits)? {
            return None;
        }
        let expected = match self.metric.need(limits) {
            Some(min) if self.metric.is_tolerance() => format!("at least {min}"),
            Some(max) => format!("at most {max}"),
            None => FigureValue::yes_if(limits.stuck_lock?).keyword().to_owned(),
        };
        let found = match self.value {
            FigureValue::Time(time) => time.to_string(),
            _ => self.text().to_lowercase(),
        };
        let key = self.metric.keyword();
        let sentence = without_markup(&self.sentence);
        Some(format!("availability.{key}: expected {expected}, found {found}. {sentence}"))
    }
}

/// The answer to "Does work continue?".
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Availability {
    /// The figures, in the order of [`AvailabilityMetric::ALL`].
    pub figures: Vec<Figure>,
}

impl Availability {
    /// Returns the value of one metric.
    pub fn value(&self, metric: AvailabilityMetric) -> FigureValue {
        let figure = self.figures.iter().find(|figure| figure.metric == metric);
        figure.map_or(FigureValue::Unknown, |figure| figure.value)
    }

    /// Returns a message for each limit that is not met. An unmeasured figure meets no limit.
    pub fn shortfalls(&self, limits: &AvailabilityLimits) -> Vec<String> {
        self.figures.iter().filter_map(|figure| figure.shortfall(limits)).collect()
    }
}

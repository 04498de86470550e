//! Edits to a Raft group. They change the scenario's JSON by path.

use crate::app::describe::PPM_PER_PERCENT;
use crate::app::edit::{Edit, Path, ValueEdit};
use crate::app::run::ShownScenario;
use leaseline_engine::scenario::{Scenario, Transfer};
use leaseline_engine::sim::protocol::ReadMode;
use leaseline_engine::sim::time::{Duration, HORIZON, Instant};
use serde_json::Value;
use std::ops::RangeInclusive;

/// Returns the scenario with a new election timeout. The followers' first timeouts are scaled to
/// match, because they must not be shorter than the election timeout.
pub(crate) fn with_election_timeout(shown: &ShownScenario, new: Duration) -> Scenario {
    let mut scenario = Scenario::clone(&shown.scenario);
    let old = shown.plan().coordinator.raft().map_or(new, |group| group.election_timeout);
    if let Some(group) = &mut scenario.group {
        group.election_timeout = Some(new);
        for follower in &mut group.start.followers {
            let Some(timeout) = &mut follower.first_timeout else { continue };
            // timeout × new / old, rounded up. The product can overflow 64 bits.
            let product = u128::from(timeout.micros()) * u128::from(new.micros());
            let scaled = product.div_ceil(u128::from(old.micros().max(1)));
            *timeout = Duration::from_micros(u64::try_from(scaled).unwrap_or(u64::MAX));
        }
    }
    scenario
}

/// A Raft group setting that is expressed as a relative clock rate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RateSetting {
    /// The clock drift that the lease tolerates.
    Allowance,
    /// The clock rate of the replica at this index.
    Clock(usize),
}

impl RateSetting {
    /// Returns the allowed values, in percent.
    pub(crate) const fn percent_range(self) -> RangeInclusive<i32> {
        match self {
            Self::Allowance => 0..=50,
            Self::Clock(_) => -50..=50,
        }
    }
}

fn transfer_path(index: usize) -> Path {
    Path::default().key("group").key("transfers").item(index)
}

/// Returns the edit that sets how the group serves reads.
pub(crate) fn set_read_mode(mode: ReadMode) -> Edit {
    Edit::Value(Path::default().key("group").key("reads"), ValueEdit::Put(mode.keyword().into()))
}

/// Returns the edit that reschedules a leader transfer.
pub(crate) fn move_transfer(index: usize, at: Instant) -> Edit {
    let at = at.min(Instant::ZERO + HORIZON).to_string();
    Edit::Value(transfer_path(index).key("at"), ValueEdit::Put(at.into()))
}

/// Returns the edit that removes a leader transfer.
pub(crate) fn remove_transfer(index: usize) -> Edit {
    Edit::Value(transfer_path(index), ValueEdit::Remove)
}

fn rate_path(setting: RateSetting) -> Path {
    let group = Path::default().key("group");
    match setting {
        RateSetting::Allowance => group.key("drift_allowance_ppm"),
        RateSetting::Clock(index) => group.key("replicas").item(index).key("clock").key("rate_ppm"),
    }
}

/// Describes an edit to a clock rate, the drift allowance or a leader transfer.
pub(in crate::app) fn describe_group_edit(
    scenario: &Scenario,
    path: &Path,
    value: &Value,
) -> Option<String> {
    let group = scenario.group.as_ref()?;
    for (index, transfer) in group.transfers.iter().enumerate() {
        if *path == transfer_path(index) || *path == transfer_path(index).key("at") {
            let at = scenario.time_format().instant(transfer.at);
            let Transfer { from, to, .. } = transfer;
            return Some(format!("{from} transfers leadership to {to} at {at}."));
        }
    }

    let percent = value.as_i64()? / i64::from(PPM_PER_PERCENT);
    if *path == rate_path(RateSetting::Allowance) {
        return Some(format!("The lease allows for clocks that differ by {percent}%."));
    }

    let mut replicas = group.replicas.iter().enumerate();
    let (_, replica) =
        replicas.find(|(index, _)| *path == rate_path(RateSetting::Clock(*index)))?;
    let drift = match percent {
        0 => "exact".to_owned(),
        1.. => format!("{percent}% fast"),
        _ => format!("{}% slow", -percent),
    };
    Some(format!("{}'s clock is {drift}.", replica.name))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::command::Command;
    use crate::app::run::Run;
    use crate::app::state::page;

    #[test]
    fn describes_clock_rate_edits() {
        let mut app = page("leader-paused");
        for (setting, percent, sentence) in [
            (RateSetting::Clock(1), 30, "B's clock is 30% fast."),
            (RateSetting::Clock(1), -5, "B's clock is 5% slow."),
            (RateSetting::Allowance, 20, "The lease allows for clocks that differ by 20%."),
        ] {
            app.apply(Command::Edit(Edit::Value(
                rate_path(setting),
                ValueEdit::Put((percent * PPM_PER_PERCENT).into()),
            )));
            assert_eq!(app.document.last_change(), sentence);
        }
    }

    #[test]
    fn longer_election_timeout_prevents_an_election_during_the_pause() {
        let scenario =
            with_election_timeout(page("leader-paused").shown(), Duration::from_seconds(3));
        let run = Run::from_scenario(&scenario).expect("first timeouts are scaled");
        assert!(run.report.is_clean(), "{}", run.report.headline);
    }
}

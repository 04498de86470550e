//! Checks the current scenario against best practices for leases.

use crate::app::describe;
use crate::app::run::ShownScenario;
use leaseline::analysis::guarantee::{Access, Guarantee, Pattern};
use leaseline::check::Verdict;
use leaseline::sim::id::RecordId;
use leaseline::sim::protocol::{
    ClockKind, InFlight, LeaseSettings, LossDetection, OnLoss, Outcome,
};

use leaseline::sim::time::{Duration, Instant};

use leaseline::trace::history::{Operation, PauseSpan};

/// A best practice and the scenario's result for it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Advice {
    /// The recommendation.
    pub advice: &'static str,
    /// Whether the scenario follows the recommendation.
    pub followed: bool,
    /// The reason for the result, in full sentences.
    pub evidence: String,
    /// The event that illustrates the result, if any.
    pub event: Option<(Instant, RecordId)>,
}

impl ShownScenario {
    /// Evaluates the five best practices, most effective first.
    pub(crate) fn checklist(&self) -> Vec<Advice> {
        vec![
            self.check_fencing(),
            self.check_ttl(),
            self.check_stops_in_time(),
            self.check_cancels_work(),
            self.check_relies_on_fence(),
        ]
    }

    fn leases(&self) -> impl Iterator<Item = &LeaseSettings> {
        self.plan().clients.iter().map(|client| &client.lease)
    }

    /// Returns the first write that was accepted after its sender's lease had ended.
    fn first_late_write(&self) -> Option<&Operation> {
        let mut writes = self.run().report.history.writes.iter();
        writes.find(|write| write.late && write.outcome == Outcome::Accepted)
    }

    fn describe_write(&self, write: &Operation) -> String {
        let run_info = &self.plan().run_info;
        let resource = run_info.name(write.resource);
        let client = run_info.name(write.client);
        let verb = match write.outcome {
            Outcome::Accepted => "accepted",
            Outcome::Rejected => "rejected",
            Outcome::Deduplicated => "deduplicated",
        };
        let at = self.plan().run_info.time.instant(write.decided_at);
        describe::sentence_case(run_info, &format!("{resource} {verb} {client}'s write at {at}"))
    }

    fn check_fencing(&self) -> Advice {
        let guarantee = Guarantee::new(&self.scenario, self.plan());
        let is_write =
            |access: &Access| !matches!(access.pattern, Pattern::Read | Pattern::CachedRead);
        let followed = !guarantee.gaps().any(|(access, _)| is_write(access));
        let mut writes = self.run().report.history.writes.iter();
        let rejected = writes.find(|write| write.outcome == Outcome::Rejected);
        let example = if followed { rejected } else { self.first_late_write() };
        Advice {
            advice: "Fence every write",
            followed,
            evidence: guarantee.reason,
            event: example.map(|write| (write.decided_at, write.record)),
        }
    }

    fn check_ttl(&self) -> Advice {
        let history = &self.run().report.history;
        let pause_duration = |pause: &PauseSpan| pause.ends_at.since(pause.range.from);
        let longest = history.pauses.iter().max_by_key(|pause| pause_duration(pause));
        let renew_interval = self.leases().filter_map(|lease| lease.renew_every).max();
        let ttl = self.ttl().duration();
        let pause_duration = longest.map(pause_duration);
        let (followed, evidence) = match (ttl, renew_interval, pause_duration) {
            (None, ..) => (false, "Leases never expire".to_owned()),
            (Some(ttl), _, Some(pause)) if pause >= ttl => {
                let ttl = describe::duration(ttl);
                let pause = describe::duration(pause);
                (
                    false,
                    format!(
                        "The TTL is {ttl}, and a pause lasts {pause}. No TTL outlasts every pause"
                    ),
                )
            }
            (Some(ttl), Some(renew_interval), _) => {
                let text = format!(
                    "The TTL is {}, renewed every {}",
                    describe::duration(ttl),
                    describe::duration(renew_interval)
                );
                (renew_interval.times(2) < ttl, text)
            }
            (Some(ttl), None, _) => {
                (false, format!("The TTL is {}, and no client renews", describe::duration(ttl)))
            }
        };
        let event =
            longest.filter(|_| !followed).map(|pause| (pause.range.from, pause.start_record));
        Advice {
            advice: "Choose a TTL well above the renewal interval and typical pauses",
            followed,
            evidence: evidence + ".",
            event,
        }
    }

    fn check_stops_in_time(&self) -> Advice {
        let stops = |lease: &LeaseSettings| {
            lease.loss.loss_detection >= LossDetection::Deadline
                && lease.deadline.safety_margin > Duration::ZERO
                && lease.deadline.deadline_clock == ClockKind::Monotonic
        };
        let followed = self.leases().all(stops);
        let evidence = match (followed, self.first_late_write()) {
            (_, Some(write)) => {
                format!("{}, after its sender's lease had ended", self.describe_write(write))
            }
            (true, None) => "Every client uses a monotonic clock and a safety margin".to_owned(),
            (false, None) => "A client may keep writing up to or past expiry".to_owned(),
        };
        let event = self.first_late_write().map(|write| (write.decided_at, write.record));
        Advice {
            advice: "Stop work before the lease expires",
            followed,
            evidence: evidence + ".",
            event,
        }
    }

    fn check_cancels_work(&self) -> Advice {
        let cancels = |lease: &LeaseSettings| {
            lease.loss.on_loss != OnLoss::Ignore && lease.loss.in_flight == InFlight::Cancel
        };
        let followed = self.leases().all(cancels);
        let evidence = if followed {
            "Every client cancels its in-flight work"
        } else {
            "A client finishes its in-flight work"
        };
        Advice {
            advice: "When the lease is lost, cancel the work",
            followed,
            evidence: format!("{evidence}."),
            event: None,
        }
    }

    fn check_relies_on_fence(&self) -> Advice {
        let report = &self.run().report;
        let overlap = report.overlaps.first().map(|overlap| overlap.range);
        let guarantee = Guarantee::new(&self.scenario, self.plan());
        let does_harm = report.verdict == Verdict::Violated;
        let followed = guarantee.is_covered() && !does_harm;
        let evidence = match overlap {
            _ if does_harm => "No check prevented the harm in this run".to_owned(),
            Some(overlap) if followed => format!(
                "For {}, two clients believed they held the lock, but no harm was done",
                describe::duration(overlap.duration())
            ),
            _ if followed => "The data stays safe even if two clients hold the lock".to_owned(),
            _ => "The data is safe only while the lease holds".to_owned(),
        };
        Advice {
            advice: "Use the lease for efficiency, and the fence for correctness",
            followed,
            evidence: evidence + ".",
            event: None,
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::app::{App, Route};

    fn followed(scenario: &str, variant: Option<&str>) -> Vec<bool> {
        let app = App::new(&Route {
            scenario: Some(scenario.to_owned()),
            variant: variant.map(str::to_owned),
            ..Route::default()
        });
        app.shown().checklist().iter().map(|advice| advice.followed).collect()
    }

    #[test]
    fn reports_which_advice_a_scenario_follows() {
        assert_eq!(followed("paused-holder", None), [true, false, false, false, true]);
        assert_eq!(
            followed("paused-holder", Some("fencing off")),
            [false, false, false, false, false]
        );
        assert_eq!(followed("stop-before-expiry", None), [false, true, false, false, false]);
        let keys = followed("external-api", Some("idempotent"));
        assert_eq!((keys[0], keys[4]), (true, true), "the API recognizes the key");
    }

    #[test]
    fn a_fence_that_lets_harm_through_gets_no_credit() {
        let advice = followed("fence-not-yet-raised", None);
        assert_eq!((advice[0], advice[4]), (false, false));
    }
}

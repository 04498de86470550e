//! Checks the current scenario against best practices for leases.
//!
//! The two items about fencing follow from the guarantee analysis. The other three are rules of
//! thumb about the lease settings and this run's pauses, and prove nothing about safety.

use crate::app::describe;
use crate::app::run::ShownScenario;
use leaseline_analysis::guarantee::{Access, Guarantee, Pattern};
use leaseline_engine::model::client::Behavior;
use leaseline_engine::sim::id::RecordId;
use leaseline_engine::sim::protocol::{LeaseSettings, Outcome};
use leaseline_engine::sim::time::Instant;
use leaseline_engine::trace::history::{Operation, PauseSpan};
use leaseline_engine::verdict::Verdict;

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
    pub event: Option<ExampleEvent>,
}

/// An event of the run that a checklist entry links to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ExampleEvent {
    pub at: Instant,
    pub record: RecordId,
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

    /// Returns the behavior of each client that requests the lock, or of all if none does.
    fn holders(&self) -> impl Iterator<Item = &Behavior> {
        let all = self.plan().clients.iter().map(|client| &client.behavior);
        let has_holder = all.clone().any(|behavior| behavior.acquires);
        all.filter(move |behavior| behavior.acquires || !has_holder)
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
        let at = run_info.time.instant(write.decided_at);
        describe::sentence_case(run_info, &format!("{resource} {verb} {client}'s write at {at}"))
    }

    fn check_fencing(&self) -> Advice {
        let guarantee = Guarantee::new(&self.scenario, self.plan());
        let is_write =
            |access: &Access| !matches!(access.pattern, Pattern::Read | Pattern::CachedRead);
        // A gap is a read or write that no check covers.
        let followed = !guarantee.gaps().any(|(access, _)| is_write(access));

        let mut writes = self.run().report.history.writes.iter();
        let rejected = writes.find(|write| write.outcome == Outcome::Rejected);
        let example = if followed { rejected } else { self.first_late_write() };
        Advice {
            advice: "Fence every write",
            followed,
            evidence: guarantee.reason,
            event: example.map(|write| ExampleEvent { at: write.decided_at, record: write.record }),
        }
    }

    fn check_ttl(&self) -> Advice {
        let length = |pause: &PauseSpan| pause.ends_at.since(pause.range.from);
        let pauses = &self.run().report.history.pauses;
        let longest_pause = pauses.iter().max_by_key(|pause| length(pause));
        let advice = |followed: bool, evidence: String| Advice {
            advice: "Choose a TTL well above the renewal interval and typical pauses",
            followed,
            evidence,
            event: longest_pause
                .filter(|_| !followed)
                .map(|pause| ExampleEvent { at: pause.range.from, record: pause.start_record }),
        };
        let not_followed = |evidence| advice(false, evidence);

        let Some(ttl) = self.ttl().duration() else {
            return not_followed("Leases never expire.".to_owned());
        };
        let ttl_text = describe::duration(ttl);
        if let Some(pause) = longest_pause.map(length)
            && pause >= ttl
        {
            let pause = describe::duration(pause);
            return not_followed(format!(
                "The TTL is {ttl_text}, and a pause lasts {pause}. No TTL outlasts every pause."
            ));
        }
        let Some(interval) = self.leases().filter_map(|lease| lease.renew_every).max() else {
            return not_followed(format!("The TTL is {ttl_text}, and no client renews."));
        };

        let survives_a_lost_renewal = interval.times(2) < ttl;
        let interval = describe::duration(interval);
        advice(survives_a_lost_renewal, format!("The TTL is {ttl_text}, renewed every {interval}."))
    }

    fn check_stops_in_time(&self) -> Advice {
        let followed = self.holders().all(|holder| holder.stops_before_expiry);
        let evidence = match (followed, self.first_late_write()) {
            (true, Some(write)) => format!(
                "The safety margin was not enough. {}, after its sender's lease had ended",
                self.describe_write(write)
            ),
            (false, Some(write)) => {
                format!("{}, after its sender's lease had ended", self.describe_write(write))
            }
            (true, None) => "Every client stops before expiry, by a monotonic clock".to_owned(),
            (false, None) => "A client may keep writing up to or past expiry".to_owned(),
        };
        let event = self
            .first_late_write()
            .map(|write| ExampleEvent { at: write.decided_at, record: write.record });
        Advice {
            advice: "Stop work before the lease expires",
            followed,
            evidence: evidence + ".",
            event,
        }
    }

    fn check_cancels_work(&self) -> Advice {
        let followed = self.holders().all(|holder| holder.cancels_work);
        let evidence = if followed {
            "Every client cancels its in-flight work"
        } else {
            "A client does not cancel its in-flight work"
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
        let does_harm = report.verdict == Verdict::Harmful;
        let followed = guarantee.is_covered() && !does_harm;
        let evidence = match overlap {
            _ if does_harm => "No check prevented the harm in this run".to_owned(),
            Some(overlap) if followed => format!(
                "For {}, two clients believed they held the lock, but no harm was done",
                describe::duration(overlap.duration())
            ),
            _ if followed => "The checks work even if two clients hold the lock".to_owned(),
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
    use crate::app::route::Route;
    use crate::app::run::ShownScenario;
    use crate::app::state::App;

    // The indices of the checklist's items.
    const FENCES_WRITES: usize = 0;
    const LONG_TTL: usize = 1;
    const RELIES_ON_FENCE: usize = 4;

    /// Returns the indices of the items that a gallery scenario follows.
    fn followed(scenario: &str, variant: Option<&str>) -> Vec<usize> {
        let app = App::new(&Route {
            scenario: Some(scenario.to_owned()),
            variant: variant.map(str::to_owned),
            ..Route::default()
        });
        let checklist = app.shown().checklist();
        (0..checklist.len()).filter(|index| checklist[*index].followed).collect()
    }

    #[test]
    fn reports_which_advice_a_scenario_follows() {
        assert_eq!(followed("paused-holder", None), [FENCES_WRITES, RELIES_ON_FENCE]);
        assert!(followed("paused-holder", Some("fencing off")).is_empty());
        assert_eq!(followed("stop-before-expiry", None), [LONG_TTL]);
    }

    #[test]
    fn a_late_write_despite_a_safety_margin_is_explained() {
        let route = Route {
            scenario: Some("stop-before-expiry".to_owned()),
            variant: Some("paused after the check".to_owned()),
            ..Route::default()
        };
        let mut scenario = App::new(&route).scenario().as_ref().clone();
        scenario.clients[1].lease = scenario.clients[0].lease;
        let advice = ShownScenario::new(scenario.into()).unwrap().check_stops_in_time();
        assert!(advice.followed, "{advice:?}");
        assert!(advice.evidence.starts_with("The safety margin was not enough."), "{advice:?}");
    }

    #[test]
    fn an_idempotency_key_counts_as_a_fence() {
        let items = followed("external-api", Some("idempotent"));
        assert!(items.contains(&FENCES_WRITES) && items.contains(&RELIES_ON_FENCE));
    }

    #[test]
    fn a_fence_that_lets_harm_through_gets_no_credit() {
        let items = followed("fence-not-yet-raised", None);
        assert!(!items.contains(&FENCES_WRITES) && !items.contains(&RELIES_ON_FENCE));
    }
}

//! The usual advice on leases, answered for the scenario on display.

use crate::app::describe;
use crate::app::run::Shown;
use leaseline::client::OpKind;
use leaseline::id::{ProcessId, RecordNo};
use leaseline::protocol::{ClockKind, InFlight, LearnsOfLoss, LeaseSettings, OnLoss, Outcome};
use leaseline::resource::Check;
use leaseline::time::{Duration, Instant};
use leaseline::trace::Role;
use leaseline::trace::history::{Operation, PauseSpan};

/// A piece of advice, whether the scenario follows it, and what shows that.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Advice {
    /// What to do.
    pub advice: &'static str,
    /// Whether the scenario does it.
    pub followed: bool,
    /// What shows it.
    pub why: String,
    /// The event that shows it, if the run has one.
    pub event: Option<(Instant, RecordNo)>,
}

impl Shown {
    /// The five pieces of advice, in the order in which they help.
    pub(crate) fn checklist(&self) -> Vec<Advice> {
        vec![self.fenced(), self.long_ttl(), self.stops_in_time(), self.cancels(), self.relies_on()]
    }

    fn leases(&self) -> impl Iterator<Item = &LeaseSettings> {
        self.plan().clients.iter().map(|client| &client.lease)
    }

    /// The first write that was accepted though its sender's lease was over.
    fn late(&self) -> Option<&Operation> {
        let mut writes = self.run().report.history.writes.iter();
        writes.find(|write| write.late && write.outcome == Outcome::Accepted)
    }

    fn write(&self, write: &Operation) -> String {
        let run_info = &self.plan().run_info;
        let (resource, client) = (run_info.name(write.resource), run_info.name(write.client));
        let did = match write.outcome {
            Outcome::Accepted => "accepted",
            Outcome::Rejected => "refused",
            Outcome::Deduplicated => "recognized",
        };
        let at = self.plan().run_info.time.instant(write.decided);
        describe::capitalized(&format!("{resource} {did} {client}'s write at {at}"))
    }

    fn fenced(&self) -> Advice {
        let (run_info, history) = (&self.plan().run_info, &self.run().report.history);
        // A resource that compares versions refuses outdated writes, too.
        let refuses = |it| run_info.compares_tokens(it) || run_info.has_check(it, Check::Version);
        let open = run_info.resources().find(|it| !refuses(*it) && !self.knows_repetitions(*it));
        let refused = history.writes.iter().find(|write| write.outcome == Outcome::Rejected);
        let shows = if open.is_some() { self.late() } else { refused };
        let why = match open {
            Some(open) => {
                let name = describe::capitalized(run_info.name(open));
                format!("{name} does not compare tokens")
            }
            None if run_info.resources().all(refuses) => {
                "Each resource refuses what is outdated".to_owned()
            }
            None => "What cannot compare tokens recognizes repetitions by their key".to_owned(),
        };
        let why = shows.map_or(why.clone(), |write| format!("{why}. {}", self.write(write)));
        Advice {
            advice: "Fence every write",
            followed: open.is_none(),
            why,
            event: shows.map(|write| (write.decided, write.record)),
        }
    }

    /// Whether a resource recognizes repetitions, and everything that is written to it has a key.
    fn knows_repetitions(&self, resource: ProcessId) -> bool {
        let (clients, role) = (&self.plan().clients, self.plan().run_info.role(resource));
        let mut writes =
            clients.iter().flat_map(|client| &client.program).filter_map(|op| match &op.kind {
                OpKind::Write(write) if Role::Resource(write.to) == role => Some(write),
                _ => None,
            });
        self.plan().run_info.has_check(resource, Check::IdempotencyKey)
            && writes.all(|write| write.key.is_some())
    }

    fn long_ttl(&self) -> Advice {
        let history = &self.run().report.history;
        let lasts = |pause: &PauseSpan| pause.ends.since(pause.range.from);
        let longest = history.pauses.iter().max_by_key(|pause| lasts(pause));
        let renews = self.leases().filter_map(|lease| lease.renew_every).max();
        let ttl = self.ttl().length();
        let lasts = longest.map(lasts);
        let (followed, why) = match (ttl, renews, lasts) {
            (None, ..) => (false, "Leases never expire".to_owned()),
            (Some(ttl), _, Some(pause)) if pause >= ttl => {
                let (ttl, pause) = (describe::duration(ttl), describe::duration(pause));
                (
                    false,
                    format!(
                        "The TTL is {ttl}, and a pause lasts {pause}. No TTL outlasts every pause"
                    ),
                )
            }
            (Some(ttl), Some(renews), _) => {
                let text = format!(
                    "The TTL is {}, renewed every {}",
                    describe::duration(ttl),
                    describe::duration(renews)
                );
                (renews.times(2) < ttl, text)
            }
            (Some(ttl), None, _) => {
                (false, format!("The TTL is {}, and nobody renews", describe::duration(ttl)))
            }
        };
        let event = longest.filter(|_| !followed).map(|pause| (pause.range.from, pause.began));
        Advice {
            advice: "Choose a TTL well above the renewal interval and the usual pauses",
            followed,
            why,
            event,
        }
    }

    fn stops_in_time(&self) -> Advice {
        let stops = |lease: &LeaseSettings| {
            lease.loss.detection >= LearnsOfLoss::Deadline
                && lease.deadline.safety_margin > Duration::ZERO
                && lease.deadline.clock == ClockKind::Monotonic
        };
        let followed = self.leases().all(stops);
        let why = match (followed, self.late()) {
            (_, Some(write)) => {
                format!("{}, after its sender's lease had ended", self.write(write))
            }
            (true, None) => {
                "Each client stops by its monotonic clock, with a safety margin".to_owned()
            }
            (false, None) => "A client may write until its lease ends, or longer".to_owned(),
        };
        let event = self.late().map(|write| (write.decided, write.record));
        Advice { advice: "Stop work before the lease expires", followed, why, event }
    }

    fn cancels(&self) -> Advice {
        let cancels = |lease: &LeaseSettings| {
            lease.loss.action != OnLoss::Ignore && lease.loss.in_flight == InFlight::Cancel
        };
        let followed = self.leases().all(cancels);
        let why = if followed {
            "Each client cancels what it has begun"
        } else {
            "A client finishes what it has begun"
        };
        Advice {
            advice: "When the lease is lost, cancel the work",
            followed,
            why: why.to_owned(),
            event: None,
        }
    }

    fn relies_on(&self) -> Advice {
        let report = &self.run().report;
        let both = report.overlaps.first().map(|both| both.range);
        let fenced = self.fenced().followed;
        let why = match (fenced, both) {
            (true, Some(both)) => format!(
                "Two clients believed for {}, and that was harmless",
                describe::duration(both.length())
            ),
            (true, None) => "An outdated or repeated write would change nothing".to_owned(),
            (false, _) => "Nothing but the lease keeps the data correct".to_owned(),
        };
        Advice {
            advice: "Use the lease for efficiency, and the fence for correctness",
            followed: fenced,
            why,
            event: None,
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::app::{Address, App};

    fn followed(scenario: &str, variant: Option<&str>) -> Vec<bool> {
        let app = App::new(&Address {
            scenario: Some(scenario.to_owned()),
            variant: variant.map(str::to_owned),
            ..Address::default()
        });
        app.shown().checklist().iter().map(|it| it.followed).collect()
    }

    #[test]
    fn each_piece_of_advice_is_followed_where_the_scenario_does_it() {
        assert_eq!(followed("paused-holder", None), [true, false, false, false, true]);
        assert_eq!(
            followed("paused-holder", Some("fencing off")),
            [false, false, false, false, false]
        );
        assert_eq!(followed("stop-before-expiry", None), [false, true, false, false, false]);
        let keys = followed("external-api", Some("idempotent"));
        assert_eq!((keys[0], keys[4]), (true, true), "the API recognizes the key");
    }
}

//! Chain links that explain why a running holder did not keep its lease.

use crate::check::RawFinding;
use crate::report::explain::chain::Chain;
use crate::report::explain::chain::Priority::{Essential, Helpful, Optional};
use crate::sim::protocol::RequestKind;
use crate::sim::time::TimeRange;
use crate::trace::history::GrantRenewal;

impl Chain<'_> {
    /// Adds the grant of a holder that gave up or lost its lease, and what kept it from renewing.
    pub(super) fn add_step_down(&mut self, finding: &RawFinding) {
        let facts = self.facts;
        let history = facts.history;
        let Some(grant) = facts.grant(finding.grant) else { return };
        let name = facts.name(grant.client);
        self.add_grant(Essential, grant);

        let renewed = |renewal: &GrantRenewal| match history.service_at(renewal.at).expires_at {
            Some(until) => format!("renewed until {}", facts.time(until)),
            None => "renewed".to_owned(),
        };
        let last_renewal = grant.renewals.iter().rfind(|renewal| renewal.at <= finding.at);
        if let Some(renewal) = last_renewal {
            self.add(Helpful, renewal.record, format!("{name}'s lease was {}", renewed(renewal)));
        }
        self.add_lost_renewal(Essential, grant, finding.at);

        let extended_by = last_renewal.map_or(grant.record, |renewal| renewal.record);
        let next_renewal = history.messages.iter().find(|message| {
            message.from == grant.client
                && message.name.kind == RequestKind::Renew
                && message.record > extended_by
        });
        let first_period = grant.first_period();
        let later_renewal = first_period.renewals.iter().find(|renewal| renewal.at > finding.at);
        if let Some(renewal) = later_renewal {
            let clause = format!(
                "{name}'s lease had survived and was {}, but {name} had already stepped down",
                renewed(renewal)
            );
            self.add(Essential, renewal.record, clause);
        } else if let Some(renewal) = next_renewal.filter(|renewal| renewal.sent_at >= finding.at) {
            self.add(Essential, renewal.record, format!("{name} sent its next renewal, too late"));
        }
        self.add_wait_faults(TimeRange::new(grant.at, finding.at));

        let mut beliefs = history.beliefs().filter(|belief| belief.grant == grant.id);
        if let Some(belief) = beliefs.find(|belief| belief.range.to >= finding.at) {
            self.add_belief_end(Essential, belief);
        }

        // The end of the grant matters less if the holder had already given up by itself.
        let has_expired = grant.end_record == finding.evidence.offending;
        self.add_grant_end(if has_expired { Essential } else { Optional }, grant);
        if let Some(next) = history.grants.get(grant.id.index() + 1) {
            self.add_grant(Helpful, next);
        }
    }
}

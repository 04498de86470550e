//! Grants in a chain: how they began and how they ended.

use crate::id::ProcessId;
use crate::property::report::chain::{Chain, Weight};
use crate::property::report::facts::Facts;
use crate::protocol::{GrantEnd, Payload, ReleaseChecks};
use crate::time::Instant;
use crate::trace::history::Grant;
use crate::trace::{Record, What, words};

/// "At 0.5 s the lock service granted A the lease with token 33, until 10.5 s."
pub(crate) fn granted(facts: &Facts<'_>, chain: &mut Chain, weight: Weight, grant: &Grant) {
    let with = grant.token.map_or(String::new(), |token| format!(" with token {token}"));
    let until = match (grant.first_expiry, grant.expires) {
        (None, None) => ", with no expiry".to_owned(),
        (Some(first), Some(last)) if last > first => {
            let renewed = grant.renewals.first().filter(|(at, _)| *at > first);
            // Some wait longer than they say.
            let when = renewed.map_or("later renewed".to_owned(), |(at, _)| {
                format!("but let it go on, and renewed it at {}", facts.run_info.time.instant(*at))
            });
            format!(
                ", until {}, {when} until {}",
                facts.run_info.time.instant(first),
                facts.run_info.time.instant(last)
            )
        }
        (first, last) => first
            .or(last)
            .map_or(String::new(), |at| format!(", until {}", facts.run_info.time.instant(at))),
    };
    let sentence = format!(
        "At {} {} granted {} the lease{with}{until}.",
        facts.run_info.time.instant(grant.at),
        words::service(facts.run_info),
        facts.name(grant.client),
    );
    chain.add(weight, grant.at, grant.record, sentence);
}

/// A clause for how a grant ended: "A's lease expired".
pub(crate) fn end_of(facts: &Facts<'_>, grant: &Grant, at: Instant, by: GrantEnd) -> String {
    let name = facts.name(grant.client);
    let next = facts.history.grants.get(grant.ordinal.index() + 1).filter(|next| next.at == at);
    let taker = next.map_or("another client", |next| facts.name(next.client));
    match by {
        GrantEnd::Expiry => format!("{name}'s lease expired"),
        GrantEnd::Release => match facts.release(grant) {
            Some((by, checks)) if by != grant.client => {
                let why = match checks {
                    ReleaseChecks::Nothing => {
                        format!("{} did not ask whose it was", words::service(facts.run_info))
                    }
                    _ => "both have the same identity".to_owned(),
                };
                format!("{}'s release freed {name}'s lease, because {why}", facts.name(by))
            }
            _ => format!("{name} released the lease"),
        },
        GrantEnd::Reacquired if taker == name => format!("{name} was granted the lease anew"),
        GrantEnd::Reacquired => {
            format!("{taker} was granted {name}'s lease, because both have the same identity")
        }
        GrantEnd::Takeover => format!("{taker} took {name}'s lease over"),
        by => format!("{name}'s lease ended: {}", words::grant_end(by)),
    }
}

impl<'a> Facts<'a> {
    /// The sending of the request that ended a grant.
    pub(crate) fn ended_by_request(&self, grant: &Grant) -> Option<&'a Record> {
        self.trace.request_behind(self.trace.get(grant.end_record?))
    }

    /// Who sent the release that ended a grant, and what it had the lock service compare.
    fn release(&self, grant: &Grant) -> Option<(ProcessId, ReleaseChecks)> {
        let sent = self.ended_by_request(grant)?;
        match sent.what {
            What::Sent { payload: Payload::Release { checks, .. }, .. } => {
                Some((sent.process, checks))
            }
            _ => None,
        }
    }
}

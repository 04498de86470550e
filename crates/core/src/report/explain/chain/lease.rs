//! Chain links about a lease: how it was granted, how it ended, and why its holder did not notice.
//!
//! A *grant* is the lease as the lock service sees it, and a *belief* is the period in which its
//! client thinks that it holds the lease. Trouble starts when the belief outlasts the grant. A
//! *suffix* is appended to the link about the grant's end, and says why the client carried on.

use std::collections::BTreeSet;

use crate::check::RawFinding;
use crate::report::explain::chain::Priority::{self, Essential, Helpful, Optional};
use crate::report::explain::chain::{Chain, Facts, MAX_LINKS, Pause};
use crate::report::explain::findings::describe_overlap;
use crate::sim::id::{ProcessId, RecordId};
use crate::sim::protocol::{
    GrantEnd, LossSignal, Note, Outcome, Payload, ReleaseChecks, RenewalMode, RequestKind,
};
use crate::sim::time::Duration;
use crate::sim::time::{Instant, TimeRange};
use crate::trace::history::{Belief, Grant, GrantEnding, Operation};
use crate::trace::{RecordKind, describe};

/// A holder's discovery that its lease was gone.
#[derive(Clone, Copy)]
pub(super) struct DetectedLoss {
    signal: LossSignal,
    record: RecordId,
}

impl<'a> Chain<'a> {
    /// Summarizes an uneventful run: each grant, its first write and its end.
    pub(super) fn add_all_grants(&mut self) {
        let facts = self.facts;
        for grant in facts.history.grants.iter().take(MAX_LINKS) {
            self.add_grant(Essential, grant);
            self.add_first_write(grant);
            let beliefs = facts.history.beliefs().filter(|belief| belief.grant == grant.id);
            for belief in beliefs.filter(|belief| facts.ended_by_loss_or_exit(belief)) {
                self.add_belief_end(Helpful, belief);
            }
            if grant.end_cause() != Some(GrantEnd::Reacquired) {
                self.add_grant_end(Optional, grant);
            }
        }
    }

    /// Adds the first write that was accepted under `grant`, with the number of such writes.
    fn add_first_write(&mut self, grant: &Grant) {
        let facts = self.facts;
        let accepted = facts.history.writes.iter().filter(|op| op.outcome == Outcome::Accepted);
        let mut writes = accepted.filter(|write| write.grant == Some(grant.id));
        let Some(first) = writes.next() else { return };

        let resource = facts.name(first.resource);
        let name = facts.name(first.client);
        let token = facts.with_token(first);
        let other_steps: BTreeSet<_> =
            writes.map(|write| write.n).filter(|n| *n != first.n).collect();
        let write = match 1 + other_steps.len() {
            1 => format!("{name}'s write"),
            count => format!("the first of {name}'s {count} writes"),
        };
        let held = if first.late { "no longer held" } else { "held" };
        let clause = format!("{resource} accepted {write}{token}; {name} {held} the lease");
        self.add(Helpful, first.record, clause);
    }

    /// Explains why several clients believed at the same time that they held the lease.
    pub(super) fn add_overlap(&mut self, finding: &RawFinding) {
        let beliefs = self.facts.history.beliefs();
        let overlapping = beliefs.filter(|belief| belief.range.overlaps(finding.range()));
        for belief in overlapping.filter(|belief| finding.clients.contains(belief.client)) {
            self.add_overlapping_belief(belief, finding);
        }
    }

    /// Adds one client's part in the overlap that `finding` reports.
    fn add_overlapping_belief(&mut self, belief: &Belief, finding: &RawFinding) {
        let facts = self.facts;
        let overlap = finding.range();
        let name = facts.name(belief.client);
        let Some(grant) = facts.history.grant(belief.grant) else { return };
        self.add_grant(Essential, grant);

        // A grant that was revived has several periods. The one before the overlap counts.
        let grant = &*grant.period_before(finding.evidence.earlier.unwrap_or(grant.record));
        // If the belief outlasted the grant, say why the client missed the end.
        if let Some(ended_at) = grant.ended_at()
            && ended_at < overlap.to.min(belief.range.to)
        {
            let detected_loss =
                grant.end_record.and_then(|end| facts.loss_detected_before(grant, end));
            let pause = self.add_decisive_pause(grant, ended_at, belief.range.to);
            let suffix = facts
                .unawareness_suffix(grant, ended_at, pause, detected_loss)
                .unwrap_or_else(|| format!("; {name} did not know"));
            self.add_grant_end_with_suffix(Essential, grant, &suffix);
        }

        let starts_overlap = belief.range.from == overlap.from;
        if starts_overlap {
            let description = describe_overlap(&facts, finding);
            let clause = format!("{name} learned of its grant; from then on, {description}");
            self.add(Helpful, belief.start_record, clause);
        }

        let ends_overlap = belief.range.to == overlap.to;
        let mut final_notes = facts.notes_at(belief.client, overlap.to);
        if ends_overlap {
            self.add_belief_end(Helpful, belief);
        } else if let Some(end) = final_notes.find(|entry| entry.note == Note::ProgramEnded) {
            self.add(Helpful, end.record, format!("{name} finished its program"));
        }
    }

    /// Adds the moment at which a client stopped believing that it held the lease, if it did.
    pub(super) fn add_belief_end(&mut self, priority: Priority, belief: &Belief) {
        let Some(record) = belief.end_record else { return };
        let name = self.facts.name(belief.client);
        if matches!(self.facts.trace.get(record).kind, RecordKind::Crashed) {
            // Another link may say more about the crash.
            if self.candidates.iter().all(|candidate| candidate.link.record != record) {
                self.add(priority, record, format!("{name} crashed"));
            }
            return;
        }
        let reason = self.facts.belief_end_reason(record);
        self.add(priority, record, format!("{name} stopped believing it held the lease: {reason}"));
    }

    /// Adds "the lock service granted A the lease with token 33, until 10.0 s".
    pub(super) fn add_grant(&mut self, priority: Priority, grant: &Grant) {
        let grant = grant.first_period();
        let time = |at| self.facts.time(at);
        let token_phrase =
            grant.token.map_or(String::new(), |token| format!(" with token {token}"));

        let until = match (grant.first_expiry, grant.expires_at) {
            (Some(first), Some(last)) if last > first => {
                // Some services keep a lease past its stated expiry.
                let renewed = match grant.renewals.first().filter(|renewal| renewal.at > first) {
                    Some(late) => {
                        &format!("but accepted a late renewal at {} and extended it", time(late.at))
                    }
                    None => "later renewed",
                };
                format!("until {}, {renewed} until {}", time(first), time(last))
            }
            (Some(at), _) | (_, Some(at)) => format!("until {}", time(at)),
            (None, None) => "with no expiry".to_owned(),
        };
        let service = describe::service(self.facts.run_info);
        let name = self.facts.name(grant.client);
        let clause = format!("{service} granted {name} the lease{token_phrase}, {until}");
        self.add(priority, grant.record, clause);
    }

    /// Adds a link such as "A's lease expired", if the grant ended.
    pub(super) fn add_grant_end(&mut self, priority: Priority, grant: &Grant) {
        self.add_grant_end_with_suffix(priority, grant, "");
    }

    /// Like [`Self::add_grant_end`], but appends `suffix` to the clause.
    fn add_grant_end_with_suffix(&mut self, priority: Priority, grant: &Grant, suffix: &str) {
        let Some(GrantEnding { at, cause }) = grant.ended else { return };
        let Some(record) = grant.end_record else { return };
        let facts = self.facts;
        let name = facts.name(grant.client);
        self.add_auto_release(grant, record);

        // A takeover ends this grant at the instant at which the next one starts.
        let next = facts.history.grants.get(grant.id.index() + 1).filter(|next| next.at == at);
        let successor = next.map_or("another client", |next| facts.name(next.client));
        // Times are shown to a tenth of a second, so a longer delay would put the sending at the wrong time.
        let request = facts.trace.originating_request(facts.trace.get(record));
        let is_held_up = request.is_some_and(|sent| at.since(sent.at) > Duration::from_millis(100));
        let clause = match cause {
            _ if let Some(clause) = facts.describe_foreign_release(grant) => clause,
            GrantEnd::Expiry => format!("{name}'s lease expired"),
            GrantEnd::Release if is_held_up => format!("{name}'s release took effect"),
            GrantEnd::Release => format!("{name} released the lease"),
            GrantEnd::WorkLimit => {
                format!(
                    "{name} had worked too long without polling, so its library released the lease"
                )
            }
            GrantEnd::Reacquired if successor == name => {
                format!("{name} was granted the lease again")
            }
            GrantEnd::Reacquired => {
                format!(
                    "{successor} was granted {name}'s lease, because both have the same identity"
                )
            }
            GrantEnd::Takeover if successor == name => format!("{name} replaced its own old lease"),
            GrantEnd::Takeover if facts.is_expired_by_rival_clock(record) => {
                format!(
                    "{successor} took over {name}'s lease, which had expired by {successor}'s clock"
                )
            }
            GrantEnd::Takeover => format!("{successor} took over {name}'s lease"),
            _ => {
                let reason =
                    facts.run_info.fault_label_at(at).unwrap_or(describe::grant_end(cause));
                format!("{name}'s lease ended: {reason}")
            }
        };
        self.add(priority, record, clause + suffix);
    }

    /// Adds the holder's attempt to release a lease that it could not renew, if that attempt began
    /// before the given record.
    fn add_auto_release(&mut self, grant: &Grant, before: RecordId) {
        let mut notes = self.facts.history.clients[grant.client.index()].notes.iter();
        let start = notes.find(|entry| entry.note == Note::AutoReleaseStarted { grant: grant.id });
        if let Some(start) = start.filter(|start| start.record < before) {
            let name = self.facts.name(grant.client);
            let clause = format!(
                "{name} gave up renewing, but kept working while it tried to release the lease"
            );
            self.add(Helpful, start.record, clause);
        }
    }

    /// Adds the grant behind an operation and, if the operation was late, how the lease was lost.
    pub(super) fn add_lease(&mut self, priority: Priority, operation: &Operation) {
        let Some(grant) = self.facts.grant(operation.grant) else { return };
        self.add_grant(priority, grant);

        // A lapse is a gap between the end of a grant and its revival.
        let lapse = grant.lapses.iter().rfind(|lapse| lapse.revival_record < operation.record);
        if let Some(lapse) = lapse {
            self.add_revival(priority, grant, lapse.revival_record);
        }
        if operation.late || lapse.is_some() {
            // A grant that was revived has several periods. The one before the operation counts.
            self.add_lease_loss(&grant.period_before(operation.record), operation);
        }
    }

    /// Adds the end of `grant`, and the reasons that `operation` came after it anyway.
    fn add_lease_loss(&mut self, grant: &Grant, operation: &Operation) {
        let Some(GrantEnding { at: ended_at, cause }) = grant.ended else { return };
        let facts = self.facts;
        let name = facts.name(grant.client);
        let sent_at = operation.sent_at;
        let detected_loss =
            facts.loss_detected_before(grant, operation.sent_record.unwrap_or(operation.record));

        // Either the operation was already on its way, or the holder sent it after the end.
        let was_in_flight = sent_at < ended_at;
        let mut pause = None;
        let suffix = if was_in_flight {
            self.explain_in_flight(operation, ended_at)
        } else {
            pause = self.add_decisive_pause(grant, ended_at, sent_at);
            facts
                .unawareness_suffix(grant, ended_at, pause, detected_loss)
                .unwrap_or_else(|| facts.describe_step_at(grant, ended_at))
        };

        if let Some(DetectedLoss { signal, record }) = detected_loss {
            let reason = facts.loss_reason(grant.client, signal);
            let clause =
                format!("{name} learned that its lease was gone ({reason}), but continued");
            self.add(Helpful, record, clause);
        }

        let mut clock_was_set = false;
        let steps = facts.history.clock_steps.iter().filter(|step| step.process == grant.client);
        for step in steps.filter(|step| (grant.at..=sent_at).contains(&step.at)) {
            clock_was_set = true;
            let offset = describe::clock_step(step.by);
            self.add(Helpful, step.record, format!("{name}'s wall clock jumped {offset}"));
        }

        // A lost renewal is worth a link mainly if nothing else explains the late operation.
        let is_explained =
            was_in_flight || pause.is_some() || detected_loss.is_some() || clock_was_set;
        self.add_lost_renewal(if is_explained { Optional } else { Helpful }, grant, ended_at);

        let release_by_other = grant.foreign_release(facts.trace);
        if let Some(release) = release_by_other {
            self.add_late_release(release.process, release.at, release.number);
        }
        if cause == GrantEnd::Release && release_by_other.is_none() {
            // The holder released the lease itself, so it cannot have missed the end.
            self.add_grant_end(Essential, grant);
        } else {
            self.add_grant_end_with_suffix(Essential, grant, &suffix);
        }
    }

    /// Adds the event that brought an ended grant back.
    fn add_revival(&mut self, priority: Priority, grant: &Grant, record: RecordId) {
        let trace = self.facts.trace;
        let name = self.facts.name(grant.client);
        let clause = match trace.originating_request(trace.get(record)).map(|sent| sent.kind) {
            Some(RecordKind::Sent { payload: Payload::Renew { .. }, .. }) => {
                format!("{name}'s renewal revived its old lease")
            }
            _ => format!("{name}'s old lease was revived"),
        };
        self.add(priority, record, clause);
    }

    /// Describes where an operation was when the lease ended. If it waited at a paused resource,
    /// also adds a link for that pause.
    fn explain_in_flight(&mut self, operation: &Operation, ended_at: Instant) -> String {
        let facts = self.facts;
        let noun = facts.operation_noun(operation);
        // The cause of the resource's decision is the delivery of the request.
        let delivery = facts.trace.get(operation.record).cause.map(|cause| facts.trace.get(cause));
        let stall = facts.pauses(operation.resource).find(|pause| {
            let range = pause.span.range;
            delivery.is_some_and(|record| range.contains(record.at))
                && range.to <= operation.decided_at
        });
        if let Some(pause) = stall {
            self.add_pause(Essential, pause);
            format!("; {} was paused, and the {noun} waited there", facts.name(operation.resource))
        } else if operation.decided_at == ended_at {
            format!("; the {noun} arrived at the same instant")
        } else {
            let latency = describe::duration(operation.decided_at.since(operation.sent_at));
            format!("; the {noun} was in flight, and the network took {latency} to deliver it")
        }
    }

    /// Adds the pause in which the lease ended, or else the longest one before `until`, and
    /// returns that pause.
    fn add_decisive_pause(
        &mut self,
        grant: &Grant,
        ended_at: Instant,
        until: Instant,
    ) -> Option<Pause<'a>> {
        let facts = self.facts;
        let held = TimeRange::new(grant.at, until);
        let pauses = || facts.pauses(grant.client).filter(|pause| pause.span.range.overlaps(held));
        let at_end =
            |pause: &Pause<'_>| pause.span.range.contains(ended_at) && pause.affects_worker();
        let duration = |pause: &Pause<'_>| pause.span.range.duration();
        let pause = pauses().find(at_end).or_else(|| pauses().max_by_key(duration))?;

        let at = pause.span.range.from;
        let start_record = pause.span.start_record;
        let follows_check = facts.notes_at(grant.client, at).any(|entry| {
            entry.record < start_record && matches!(entry.note, Note::Checked { holds: true, .. })
        });
        let suffix = ", just after a check confirmed that it held the lease";
        self.add_pause_with_suffix(Essential, pause, if follows_check { suffix } else { "" });
        Some(pause)
    }

    /// Adds the first renewal message that was lost after the last successful renewal.
    pub(super) fn add_lost_renewal(
        &mut self,
        priority: Priority,
        grant: &Grant,
        ended_at: Instant,
    ) {
        let last_renewal = grant.renewals.last().map_or(grant.record, |renewal| renewal.record);
        let renewal_messages = self.facts.history.messages.iter().filter(|message| {
            message.name.kind == RequestKind::Renew && message.name.client == grant.client
        });
        let first_loss = renewal_messages
            .flat_map(|message| message.arrivals())
            .filter(|arrival| arrival.record > last_renewal && arrival.at <= ended_at)
            .filter(|arrival| arrival.loss.is_some())
            .min_by_key(|arrival| arrival.record);
        if let Some(arrival) = first_loss
            && let Some(loss) = arrival.loss
        {
            let name = self.facts.name(grant.client);
            let reason = describe::loss_cause(loss);
            let clause = format!("one of {name}'s renewal messages was lost {reason}");
            self.add(priority, arrival.record, clause);
        }
    }

    /// Adds the release with which `client` freed another client's lease.
    fn add_late_release(&mut self, client: ProcessId, at: Instant, record: RecordId) {
        let facts = self.facts;
        let grant =
            facts.history.grants.iter().rfind(|grant| grant.client == client && grant.at < at);
        let ended_at = grant.and_then(Grant::ended_at);
        let suffix = match ended_at.filter(|ended_at| *ended_at < at) {
            Some(end) => format!(", although its own lease had ended at {}", facts.time(end)),
            None => String::new(),
        };
        self.add(Helpful, record, format!("{} sent its release{suffix}", facts.name(client)));
    }
}

impl Facts<'_> {
    /// Returns the suffix that says why a holder missed the end of its lease, or `None` if no
    /// reason is known. The suffix is empty if the holder did notice.
    fn unawareness_suffix(
        &self,
        grant: &Grant,
        ended_at: Instant,
        pause: Option<Pause<'_>>,
        detected_loss: Option<DetectedLoss>,
    ) -> Option<String> {
        let name = self.name(grant.client);
        if pause.is_some_and(|pause| pause.stops_worker_at(ended_at)) {
            Some(format!("; {name} was paused and could not notice"))
        } else if detected_loss.is_some() {
            Some(String::new())
        } else if self.is_misled_by_clock(grant) {
            Some(format!("; by {name}'s clock, there was still time left"))
        } else {
            None
        }
    }

    /// Describes how another client's release ended `grant`, if one did.
    fn describe_foreign_release(&self, grant: &Grant) -> Option<String> {
        let release = grant.foreign_release(self.trace)?;
        let RecordKind::Sent { payload: Payload::Release { checks, .. }, .. } = release.kind else {
            return None;
        };
        let service = describe::service(self.run_info);
        let reason = match checks {
            ReleaseChecks::Nothing => &format!("{service} did not check the owner"),
            ReleaseChecks::Cached => "its copy of the lock record was out of date",
            _ => "both have the same identity",
        };
        let releaser = self.name(release.process);
        let holder = self.name(grant.client);
        Some(format!("{releaser}'s release freed {holder}'s lease, because {reason}"))
    }

    /// Returns whether the holder would have noticed the end of `grant` if the clocks had agreed.
    fn is_misled_by_clock(&self, grant: &Grant) -> bool {
        let (Some(cause), Some(end_record)) = (grant.end_cause(), grant.end_record) else {
            return false;
        };
        let lease = self.run_info.leases.get(grant.client.index());
        let has_expired = match cause {
            GrantEnd::Expiry => true,
            GrantEnd::Takeover => self.is_expired_by_rival_clock(end_record),
            _ => false,
        };
        has_expired && lease.is_some_and(|lease| lease.watches_timestamp)
    }

    /// Returns whether the client behind a takeover found the lease expired by its own clock.
    fn is_expired_by_rival_clock(&self, takeover: RecordId) -> bool {
        let request = self.trace.originating_request(self.trace.get(takeover));
        // A renewal that overwrites the lock takes it without looking at any clock.
        let is_overwrite = matches!(
            request.map(|request| request.kind),
            Some(RecordKind::Sent {
                payload: Payload::Renew { renewal_mode: RenewalMode::Overwrite, .. },
                ..
            })
        );
        self.run_info.compares_client_clocks && !is_overwrite
    }

    /// Returns how the holder learned that its lease was gone, if it did before the given record.
    pub(super) fn loss_detected_before(
        &self,
        lost_grant: &Grant,
        before: RecordId,
    ) -> Option<DetectedLoss> {
        let notes = self.history.clients[lost_grant.client.index()].notes.iter();
        notes.take_while(|entry| entry.record < before).find_map(|entry| match entry.note {
            Note::LossDetected { grant, signal } if grant == lost_grant.id => {
                Some(DetectedLoss { signal, record: entry.record })
            }
            _ => None,
        })
    }

    /// Describes what the holder was doing when its lease ended unnoticed.
    fn describe_step_at(&self, grant: &Grant, ended_at: Instant) -> String {
        let name = self.name(grant.client);
        if self.history.outages_of(grant.client).any(|outage| outage.range.contains(ended_at)) {
            return format!("; {name} was down");
        }
        let client = grant.client.index();
        let mut steps = self.history.clients[client].steps.iter();
        let Some(current) = steps.rfind(|step| (grant.at..=ended_at).contains(&step.at)) else {
            return format!("; {name} was not notified");
        };
        let kind = self.run_info.steps[client][current.step.index()].kind;
        format!("; {name} was at step {} ({kind}) and was not notified", current.step.index() + 1)
    }
}

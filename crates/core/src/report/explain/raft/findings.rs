//! Sentences about a Raft group's leaders and register.
//!
//! The *register* is the one value that the group replicates.

use crate::check::monitors::counterexample;
use crate::check::{FindingId, RawFinding};
use crate::report::explain::findings::FindingFormatter;
use crate::report::explain::headline::{Draft, quoted_value};
use crate::report::explain::raft::{LostUpdate, RaftFacts, StaleRead};
use crate::sim::protocol::ReadMode;
use crate::sim::time::{Duration, TimeRange};
use crate::trace::describe::{duration, quoted, short_duration};
use crate::trace::history::{RegisterOperation, RoleSpan};

impl RaftFacts<'_> {
    /// Returns the clause for a finding about the group itself, or `None` for any other finding.
    pub(crate) fn clause(
        self,
        formatter: &FindingFormatter<'_>,
        finding: &RawFinding,
    ) -> Option<String> {
        let leader_for = |record| self.group.leaders().find(|leader| Some(leader.record) == record);
        let name = |leader: &RoleSpan| self.facts.name(leader.replica);
        // The evidence of a finding about leaders consists of their elections.
        let old = leader_for(finding.evidence.earlier);
        let new = leader_for(finding.evidence.offending);
        let span = formatter.time_range(finding);
        Some(match finding.id {
            FindingId::TwoLeaders => {
                let with_term = |role: &RoleSpan| format!("{} (term {})", name(role), role.term);
                let old = with_term(old?);
                let new = with_term(new?);
                let verb = if self.info.writes_externally { "written" } else { "answered reads" };
                format!("{span}, {old} and {new} would both have {verb} without asking a majority")
            }
            FindingId::NoLeader | FindingId::Unavailability => {
                let end = match new {
                    Some(new) => &format!("; then {} was elected", name(new)),
                    None if finding.range().to < self.facts.history.end => {
                        "; then contact was restored"
                    }
                    None => "; this lasted until the end of the run",
                };
                format!("{span}, no leader could reach a majority{end}")
            }
            FindingId::LostUpdate => {
                let LostUpdate { lost, overwrite } = self.lost_update(finding)?;
                let other = self.facts.name(lost.client);
                let client = self.facts.name(overwrite.client);
                let at = formatter.at(finding.at);
                format!(
                    "{client}'s write{at} overwrote {other}'s update, which {client} had not read"
                )
            }
            _ => self.stale_read_clause(formatter, self.stale_read(finding)?)?,
        })
    }

    /// Describes a stale read, and the earlier operation that had revealed a newer value.
    fn stale_read_clause(
        self,
        formatter: &FindingFormatter<'_>,
        StaleRead { read, missed }: StaleRead<'_>,
    ) -> Option<String> {
        let response = self.describe_response(read);
        let newer = quoted(&missed.value);
        let observation = if missed.is_write {
            format!("{newer} had been confirmed")
        } else {
            format!("{} had read {newer}", self.facts.name(missed.client))
        };
        let gap = read.sent_at.since(missed.completed_at?);
        let gap = if gap < Duration::from_millis(1) { "just" } else { &duration(gap) };
        // The proof consists of times, so a clause without times omits it.
        let proof = if formatter.with_times { &self.describe_counterexample(read) } else { "" };
        Some(format!("{response}, but {observation} {gap} before the read was sent{proof}"))
    }

    /// Describes the response to a read: "A answered “x = 1”".
    pub(crate) fn describe_response(self, read: &RegisterOperation) -> String {
        let replica = read.responder.map_or("a replica", |replica| self.facts.name(replica));
        format!("{replica} answered {}", quoted(&read.value))
    }

    /// Lists the operations that cannot be linearized, if `read` is one of them.
    fn describe_counterexample(self, read: &RegisterOperation) -> String {
        let operations = self.facts.counterexample.get_or_init(|| counterexample(self.group));
        if !operations.contains(read) {
            return String::new();
        }
        let describe = |op: &RegisterOperation| {
            let client = self.facts.name(op.client);
            let value = quoted(&op.value);
            let sent_at = self.facts.time(op.sent_at);
            match (op.is_write, op.completed_at.map(|at| self.facts.time(at))) {
                (true, Some(at)) => format!("{client}'s write of {value}, confirmed at {at}"),
                (true, None) => format!("{client}'s write of {value}"),
                (false, _) => format!("{client}'s read, sent at {sent_at}, which returned {value}"),
            }
        };
        let list: Vec<_> = operations.iter().map(describe).collect();
        format!(". These operations are not linearizable: {}", list.join("; "))
    }

    /// Returns the headline for a finding about the group itself.
    pub(in crate::report::explain) fn headline(self, finding: &RawFinding) -> Draft {
        let name = |process| self.facts.name(process);
        if let Some(StaleRead { read, missed }) = self.stale_read(finding) {
            let replica = read.responder.map_or("a replica", name);
            let value = quoted_value(&read.value);
            let observed = if missed.is_write { "confirmed" } else { "read" };
            return Draft::new(format!("{replica} served the stale value {value}"))
                .because(format!("a newer one had already been {observed}"));
        }
        if let Some(LostUpdate { lost, overwrite }) = self.lost_update(finding) {
            return Draft::new(format!("{}'s update was lost", name(lost.client))).because(
                format!("{} overwrote it without having read it", name(overwrite.client)),
            );
        }
        let duration = short_duration(finding.range().duration());
        Draft::new(format!("no leader could reach a majority for {duration}"))
    }

    /// Returns the headline of a run without notable findings.
    pub(in crate::report::explain) fn uneventful(self) -> Draft {
        let name = |process| self.facts.name(process);
        let unanswered = Draft::new("no read was answered");
        match self.key_read() {
            Some(read) if read.completed_at.is_some() => {
                let replica = read.responder.map_or("a replica", name);
                Draft::new(format!("{replica} answered {}", quoted_value(&read.value)))
                    .because(self.freshness_reason(read))
            }
            Some(read) if let Some(target) = self.unreachable_replica(read) => unanswered
                .because(format!("{} could not reach {}", name(read.client), name(target))),
            Some(read) if let Some(target) = self.leader_without_quorum(read) => {
                unanswered.because(format!("{} could not reach a majority", name(target)))
            }
            Some(_) => unanswered,
            None if self.info.writes_externally => {
                Draft::new("no write came after one with a higher term")
            }
            None => Draft::new("there were no reads"),
        }
    }

    /// Explains why an answered read is not stale.
    fn freshness_reason(self, read: &RegisterOperation) -> String {
        // A newer write that was confirmed while the read was in progress does not make it stale.
        let concurrent = self.group.operations.iter().find(|write| {
            let is_newer = write.is_write && write.version > read.version;
            is_newer
                && write.response_record.is_some_and(|record| Some(record) < read.response_record)
        });
        if let Some(newer) = concurrent.map(|write| quoted_value(&write.value)) {
            return format!("the read was sent before {newer} was confirmed");
        }
        if self.info.reads == ReadMode::Local {
            return "nobody knew of a newer value than its own copy".to_owned();
        }
        if read.quorum_confirmed {
            return "a majority had confirmed its leadership".to_owned();
        }

        let at = read.completed_at.unwrap_or(read.sent_at);
        let end = self.facts.history.end;
        let is_responder =
            |role: &&RoleSpan| role.range.contains(at) && Some(role.replica) == read.responder;
        let leader = self.group.leaders().find(is_responder);
        let exclusive_ranges = leader.map(|leader| self.exclusive_ranges(leader, end));
        // Elections must be impossible from the request to the response, because the leader may
        // have checked its lease at any point in between.
        let covers = |range: &TimeRange| range.contains(read.sent_at) && range.contains(at);
        match exclusive_ranges.into_iter().flatten().find(covers) {
            Some(range) if range.to >= end => "no newer leader could be elected".to_owned(),
            Some(range) => {
                format!("no newer leader could be elected before {}", self.facts.time(range.to))
            }
            None => "nobody knew of a newer value".to_owned(),
        }
    }
}

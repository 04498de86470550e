//! Sentences about a Raft group's leaders and register.

use crate::property::explain::findings::FindingFormatter;
use crate::property::explain::raft::Raft;
use crate::property::monitors::counterexample;
use crate::property::{FindingId, RawFinding};
use crate::protocol::ReadMode;
use crate::time::{Duration, TimeRange};
use crate::trace::describe::{duration, quoted};
use crate::trace::history::{RegisterOperation, RoleSpan};

impl Raft<'_> {
    /// Returns the clause for a finding about the group itself, or `None` for any other finding.
    pub(crate) fn clause(
        self,
        formatter: &FindingFormatter<'_>,
        found: &RawFinding,
    ) -> Option<String> {
        let elected = |record| self.group.leaders().find(|leader| Some(leader.record) == record);
        let name = |leader: &RoleSpan| self.facts.name(leader.replica);
        let ([old, new], span) = (found.records.map(elected), formatter.span(found));
        Some(match found.id {
            FindingId::TwoLeaders => {
                let [old, new] =
                    [old?, new?].map(|role| format!("{} (term {})", name(role), role.term));
                let acted = if self.info.writes_externally { "written" } else { "answered reads" };
                format!("{span}, {old} and {new} would both have {acted} without asking a majority")
            }
            FindingId::NoLeader | FindingId::Unavailability => {
                let end = match new {
                    Some(new) => &format!("; then {} was elected", name(new)),
                    None if found.range().to < self.facts.history.end => {
                        "; then contact was restored"
                    }
                    None => "; this lasted until the end of the run",
                };
                format!("{span}, no leader could reach a majority{end}")
            }
            _ => {
                let [read, missed] = self.stale_read(found)?;
                let (answer, newer) = (self.answer(read), quoted(&missed.value));
                let known = match missed.is_write {
                    true => format!("{newer} had been confirmed"),
                    false => format!("{} had read {newer}", self.facts.name(missed.client)),
                };
                let gap = read.sent.since(missed.completed_at?);
                let gap = if gap < Duration::from_millis(1) { "just" } else { &duration(gap) };
                let proof = if formatter.with_times { &self.proof(read) } else { "" };
                format!("{answer}, but {known} {gap} before the read was sent{proof}")
            }
        })
    }

    /// Describes the response to a read: "A answered “x = 1”".
    pub(crate) fn answer(self, read: &RegisterOperation) -> String {
        let replica = read.by.map_or("a replica", |replica| self.facts.name(replica));
        format!("{replica} answered {}", quoted(&read.value))
    }

    /// Lists the operations that cannot be linearized, if `read` is one of them.
    fn proof(self, read: &RegisterOperation) -> String {
        let operations = self.facts.counterexample.get_or_init(|| counterexample(self.group));
        if !operations.contains(read) {
            return String::new();
        }
        let describe = |op: &RegisterOperation| {
            let (client, value) = (self.facts.name(op.client), quoted(&op.value));
            let sent = self.facts.time(op.sent);
            match (op.is_write, op.completed_at.map(|at| self.facts.time(at))) {
                (true, Some(at)) => format!("{client}'s write of {value}, confirmed at {at}"),
                (true, None) => format!("{client}'s write of {value}"),
                (false, _) => format!("{client}'s read, sent at {sent}, which returned {value}"),
            }
        };
        let list: Vec<_> = operations.iter().map(describe).collect();
        format!(". These operations are not linearizable: {}", list.join("; "))
    }

    /// Returns the headline of a run without notable findings.
    pub(crate) fn why_safe(self) -> String {
        let name = |process| self.facts.name(process);
        match self.key_read() {
            Some(read) if read.completed_at.is_some() => self.answer(read) + &self.why_fresh(read),
            Some(read) if let Some(asked) = self.unreachable_replica(read) => {
                format!(
                    "no read was answered: {} could not reach {}",
                    name(read.client),
                    name(asked)
                )
            }
            Some(read) if let Some(asked) = self.leader_without_quorum(read) => {
                format!("no read was answered: {} could not reach a majority", name(asked))
            }
            Some(_) => "no read was answered before the run ended".to_owned(),
            None if self.info.writes_externally => {
                "no write came after one with a higher term".into()
            }
            None => "there were no reads".to_owned(),
        }
    }

    fn why_fresh(self, read: &RegisterOperation) -> String {
        let concurrent = self.group.operations.iter().find(|write| {
            let is_newer = write.is_write && write.version > read.version;
            is_newer
                && write.response_record.is_some_and(|known| Some(known) < read.response_record)
        });
        if let Some(newer) = concurrent.map(|write| quoted(&write.value)) {
            return format!(". That is allowed: the read was sent before {newer} was confirmed");
        }
        let (at, end) = (read.completed_at.unwrap_or(read.sent), self.facts.history.end);
        let answered = |role: &&RoleSpan| role.range.contains(at) && Some(role.replica) == read.by;
        let leader = self.group.leaders().find(answered);
        // The whole read must be covered, because the leader may have relied on an earlier check.
        let covers = |range: &TimeRange| range.contains(read.sent) && range.contains(at);
        match leader.and_then(|leader| self.exclusive_ranges(leader, end).into_iter().find(covers))
        {
            _ if self.info.reads == ReadMode::Local => {
                " from its own copy, and nobody knew of a newer value".to_owned()
            }
            _ if read.asked_majority => {
                ", after a majority had confirmed its leadership".to_owned()
            }
            Some(range) if range.to >= end => ", when nobody else could be elected".to_owned(),
            Some(range) => {
                format!(", and nobody else could be elected before {}", self.facts.time(range.to))
            }
            None => ", and nobody knew of a newer value".to_owned(),
        }
    }
}

//! The rows of the requests to a Raft group's own register.

use std::collections::BTreeMap;

use crate::report::explain::RaftFacts;
use crate::report::table::ledger::{Entry, Ledger};
use crate::report::table::resource::data_findings;
use crate::report::table::{Content, Data, Ground, Intent, LeaseState, Row, Status, Table};
use crate::sim::id::ProcessId;
use crate::sim::protocol::{Payload, ReadMode, ReplicaRole};
use crate::sim::time::Instant;
use crate::trace::WriteStep;
use crate::trace::history::RegisterOperation;

impl Table {
    /// Adds a row for each committed write, and for each read.
    pub(super) fn add_group_rows(&mut self, raft: RaftFacts<'_>) {
        let RaftFacts { facts, info, group } = raft;
        let findings = data_findings(facts);
        let step = |op: &RegisterOperation| WriteStep { client: op.client, n: op.n };
        let mut requests = BTreeMap::new();
        requests.extend(group.operations.iter().filter(|op| op.is_write).map(|op| (step(op), op)));

        let mut ledger = Ledger::default();
        let value = |value: &str| Content::Value(Some(value.to_owned()));
        // The data at each version.
        let mut versions = vec![ledger.data(value(&info.value))];
        for write in &group.writes {
            let step = WriteStep { client: write.client, n: write.n };
            let Some(operation) = requests.get(&step) else { continue };
            let version_at = |index| group.writes.partition_point(|other| other.index <= index);
            let base = raft.base_index(operation).map(version_at);
            let record = write.record;
            ledger.apply(Entry { record, step, addition: None, base, is_outdated: false });
            let data = ledger.data(value(&operation.value));
            versions.push(data.clone());

            self.rows.push(Row {
                at: write.at,
                record,
                replica: Some(write.replica),
                lease: Some(raft.role_state(write.replica, write.at)),
                grounds: vec![Ground::Recorded("a majority stored it".to_owned())],
                data: Some(data),
                finding: findings.get(&record).copied(),
                ..raft.request_row(operation, Intent::Set(operation.value.clone()))
            });
        }
        self.erasures.extend(ledger.erasures());

        for read in group.reads() {
            let finding = read.response_record.and_then(|record| findings.get(&record).copied());
            self.rows.push(Row { finding, ..raft.read_row(read, &versions) });
        }
    }
}

impl RaftFacts<'_> {
    /// Returns the row of an operation at the time when it was first sent.
    fn request_row(self, operation: &RegisterOperation, intent: Intent) -> Row {
        let RegisterOperation { sent_at, sent_record, client, .. } = *operation;
        Row {
            request: self.facts.history.message(sent_record).map(|message| message.name),
            sent_record: Some(sent_record),
            ..Row::new(sent_at, sent_record, client, self.facts.run_info.service(), intent)
        }
    }

    /// Returns the log index of the value from which a write was computed, if it depends on a read.
    fn base_index(self, write: &RegisterOperation) -> Option<u32> {
        match self.facts.history.message(write.sent_record)?.payload {
            Payload::Write(request) => request.computed_from,
            _ => None,
        }
    }

    /// Returns the row of a read. `versions` has the data before and after each committed write.
    fn read_row(self, read: &RegisterOperation, versions: &[Data]) -> Row {
        let name = |process| self.facts.name(process);
        let Some((replica, at)) = read.responder.zip(self.response_sent_at(read)) else {
            let reason = match self.unreachable_replica(read) {
                Some(target) => format!("{} could not reach {}", name(read.client), name(target)),
                None => format!("no response reached {}", name(read.client)),
            };
            return Row {
                status: Status::Unanswered,
                grounds: vec![Ground::Recorded(reason)],
                ..self.request_row(read, Intent::Read(None))
            };
        };

        let uses_lease = !read.quorum_confirmed && self.info.reads == ReadMode::Lease;
        let reason = if read.quorum_confirmed {
            format!("a majority confirmed {}", name(replica))
        } else if uses_lease {
            format!("{} had found its lease valid", name(replica))
        } else {
            format!("{} asked no other replica", name(replica))
        };
        let role = self.role_state(replica, at);
        let lease =
            self.lease_state(replica, at).filter(|_| uses_lease && role == LeaseState::Leader);
        let version = self.group.writes.partition_point(|write| write.at <= at);
        Row {
            at,
            record: read.response_record.unwrap_or(read.sent_record),
            replica: Some(replica),
            lease: Some(lease.unwrap_or(role)),
            status: Status::Answered,
            grounds: vec![Ground::Recorded(reason)],
            data: versions.get(version).cloned(),
            ..self.request_row(read, Intent::Read(Some(read.value.clone())))
        }
    }

    /// Returns the state of a leader's latest lease, in true time.
    fn lease_state(self, leader: ProcessId, at: Instant) -> Option<LeaseState> {
        let lease =
            self.group.leases.iter().rfind(|it| it.leader == leader && it.acked_at <= at)?;
        let end = lease.range.to;
        Some(if end > at {
            LeaseState::Left(end.since(at))
        } else {
            LeaseState::Ended(at.since(end))
        })
    }

    /// Returns whether a replica was the newest leader, an outdated one, or none.
    fn role_state(self, replica: ProcessId, at: Instant) -> LeaseState {
        let mut roles = self.group.roles.iter().filter(|role| role.replica == replica);
        // A leader may answer and step down at the same instant.
        let leadership = roles.rfind(|role| {
            role.role == ReplicaRole::Leader && (role.range.from..=role.range.to).contains(&at)
        });
        leadership.map_or(LeaseState::Follower, |role| self.leadership(role.term, at))
    }

    /// Returns whether the leader of `term` had been replaced by the time `at`.
    pub(super) fn leadership(self, term: u32, at: Instant) -> LeaseState {
        match self.group.leaders().find(|next| next.term > term && next.range.from <= at) {
            Some(next) => LeaseState::Replaced(at.since(next.range.from)),
            None => LeaseState::Leader,
        }
    }
}

//! The rows of the requests to resources.

use std::collections::{BTreeMap, BTreeSet};

use crate::model::resource::{Check, ResourceKind};
use crate::report::facts::Facts;
use crate::report::missing::{Fate, Loss};
use crate::report::table::ledger::{Entry, Ledger};
use crate::report::table::row::{
    Content, Data, FenceOrigin, Ground, Intent, LeaseState, OtherWrite, Row, Status, Table,
};
use crate::sim::id::{KeyId, ProcessId, RecordId};
use crate::sim::protocol::{Note, Outcome, Payload, Reason, WriteRequest};
use crate::sim::time::Instant;
use crate::trace::history::{Balance, Operation};
use crate::trace::{RecordKind, Role, WriteStep};
use crate::verdict::{FindingId, Severity};

/// One resource, as far as the trace has been read.
#[derive(Default)]
struct ResourceState<'a> {
    /// The number at each version. Empty unless the resource holds a number.
    balances: Vec<Balance>,
    ledger: Ledger,
    value: Option<&'a str>,
    entry_count: usize,
    duplicate_count: usize,
    effect_counts: BTreeMap<&'a str, usize>,
    /// The read or write that last raised the fence.
    raised_by: Option<&'a Operation>,
    /// Whether the resource has forgotten its fence, and nothing has raised it since.
    has_forgotten: bool,
    /// The idempotency keys of all accepted writes.
    keys: BTreeSet<KeyId>,
}

impl Table {
    /// Adds a row for each write that a resource decided on, and for each rejected or stale read.
    pub(super) fn add_resource_rows(&mut self, facts: Facts<'_>) {
        let Facts { run_info, history, .. } = facts;
        let findings = data_findings(facts);
        let initial_state =
            |resource| ResourceState { balances: history.balances(resource), ..Default::default() };
        let mut states: Vec<_> = run_info.resources().map(initial_state).collect();
        let mut expiries = vec![None; history.grants.len()];
        let mut spoiled_reads = BTreeMap::new();
        let mut delivered = BTreeSet::new();

        for record in &facts.trace.records {
            // The trace does not say where a jump of the service's clock moves an expiry.
            if matches!(record.kind, RecordKind::ClockStepped { .. })
                && run_info.role(record.process) == Role::Service
            {
                expiries.fill(None);
            }
            let RecordKind::Note { note, refers_to } = &record.kind else { continue };
            let operation = match note {
                Note::Granted { grant, .. }
                | Note::Renewed { grant }
                | Note::TtlReset { grant }
                | Note::GrantRevived { grant } => {
                    if let Some(expiry) = expiries.get_mut(grant.index()) {
                        *expiry = *refers_to;
                    }
                    continue;
                }
                Note::FenceForgotten => {
                    states[run_info.resource_index(record.process)].has_forgotten = true;
                    continue;
                }
                Note::Decided(_) | Note::CacheRead { .. } => history.operation(record.number),
                _ => continue,
            };
            let Some(operation) = operation else { continue };
            let state = &mut states[run_info.resource_index(operation.resource)];
            let has_row = operation.is_write || operation.stale || operation.reason.is_some();
            let row = has_row.then(|| state.row(facts, operation));
            if operation.highest_after > operation.highest_before {
                state.raised_by = Some(operation);
                state.has_forgotten = false;
            }
            let Some(mut row) = row else { continue };

            let expiry = operation.grant.and_then(|grant| *expiries.get(grant.index())?);

            row.lease = lease_state(facts, operation, expiry);
            row.is_duplicate = operation.sent_record.is_some_and(|sent| !delivered.insert(sent));
            row.finding = findings.get(&operation.record).copied();
            if row.finding == Some(FindingId::LostUpdate) {
                row.outdated_by = first_unseen_write(facts, operation);
                let intruders = unseen_writes(facts, operation)
                    .filter(|it| it.late && it.epoch() < operation.epoch());
                for intruder in intruders {
                    spoiled_reads.entry(intruder.record).or_insert(operation.client);
                }
            }
            if operation.is_write && operation.outcome == Outcome::Accepted {
                state.apply(facts, operation, row.finding);
            }
            row.data = state.data(facts, operation);
            self.rows.push(row);
        }
        for row in &mut self.rows {
            row.spoils_read_of = spoiled_reads.get(&row.record).copied();
        }
        self.intrusions.extend(spoiled_reads.keys());
        self.erasures.extend(states.iter().flat_map(|state| state.ledger.erasures()));
    }

    /// Adds a row for each attempt at a write that was lost, or had not been handled in the end.
    pub(super) fn add_undelivered_rows(&mut self, facts: Facts<'_>) {
        let history = facts.history;
        let mut handled = BTreeSet::new();
        handled.extend(history.writes.iter().filter_map(|write| write.sent_record));
        let mut balances = BTreeMap::new();
        for message in history.messages.iter().filter(|it| !handled.contains(&it.record)) {
            let Payload::Write(write) = message.payload else { continue };
            let balances =
                balances.entry(message.to).or_insert_with(|| history.balances(message.to));
            let step = WriteStep { client: message.from, n: message.name.n };
            let intent = write_intent(facts, step, &write, balances);
            let mut row = Row {
                request: Some(message.name),
                is_retry: facts.history.is_retry(message),
                sent_record: Some(message.record),
                status: Status::Missing(Fate::InFlight),
                grounds: vec![Ground::RunEnded],
                token: write.token,
                ..Row::new(message.sent_at, message.record, message.from, message.to, intent)
            };
            if let Some((arrival, loss)) = message.arrival.zip(Loss::of(message)) {
                row.at = arrival.at;
                row.record = arrival.record;
                row.status = Status::Missing(Fate::Lost);
                row.grounds = vec![Ground::Lost(loss)];
            }
            self.rows.push(row);
        }
    }
}

/// Returns the most specific finding about what each read or write did to the data, by its record.
pub(super) fn data_findings(facts: Facts<'_>) -> BTreeMap<RecordId, FindingId> {
    use FindingId::{KeyCollision, OwnWritesReordered, RepeatedWrite};
    let is_harm = |id: FindingId| id.severity() == Severity::Harm && id != FindingId::HalfDone;
    let mut findings = BTreeMap::new();
    for finding in facts.monitors.findings() {
        let id = finding.id;
        if let Some(record) = finding.evidence.offending
            && (is_harm(id) || matches!(id, KeyCollision | OwnWritesReordered | RepeatedWrite))
        {
            // Consequences come later in `FindingId` than their causes.
            let kept = findings.entry(record).or_insert(id);
            *kept = std::cmp::max_by_key(*kept, id, |id| (is_harm(*id), *id));
        }
    }
    findings
}

impl<'a> ResourceState<'a> {
    /// Returns what an operation asked for and why it got its answer. Call this before applying it.
    fn row(&self, facts: Facts<'_>, operation: &Operation) -> Row {
        let Operation { decided_at, record, client, sender, resource, n, .. } = *operation;
        let request = operation.sent_record.and_then(|sent| facts.history.message(sent));
        let write = request.and_then(|request| match &request.payload {
            Payload::Write(write) => Some(write),
            _ => None,
        });
        let intent = write.map_or(Intent::Read(None), |write| {
            write_intent(facts, WriteStep { client, n }, write, &self.balances)
        });
        let row = Row::new(decided_at, record, client, resource, intent);
        let Some(request) = request else {
            return Row { status: Status::Answered, grounds: vec![Ground::OwnCopy], ..row };
        };

        let version = Ground::Version {
            expected: write.map_or(0, |write| write.version),
            current: self.entry_count as u32,
        };
        Row {
            replica: (sender != client).then_some(sender),
            request: Some(request.name),
            is_retry: facts.history.is_retry(request),
            sent_record: Some(request.record),
            status: Status::Decided(operation.outcome),
            grounds: self.grounds(facts, operation, version),
            token: operation.token,
            ..row
        }
    }

    /// Returns the checks that an operation passed, or the one that it failed. `version` is the
    /// comparison that a version check makes.
    fn grounds(&self, facts: Facts<'_>, operation: &Operation, version: Ground) -> Vec<Ground> {
        let token = operation.token.unwrap_or_default();
        let highest = operation.highest_before;
        let key = operation.key;
        let origin = match self.raised_by {
            _ if self.has_forgotten => FenceOrigin::Restart,
            Some(raiser) if raiser.is_write => FenceOrigin::Write(raiser.sender),
            Some(raiser) => FenceOrigin::Read(raiser.sender),
            None => FenceOrigin::Initial,
        };
        let holder = facts.history.holder_at(operation.decided_at).map(|grant| grant.client);
        if let Some(key) = key.filter(|_| operation.outcome == Outcome::Deduplicated) {
            return vec![Ground::KnownKey(key)];
        }
        if let Some(reason) = operation.reason {
            return vec![match reason {
                Reason::StaleToken => Ground::Fence { token, highest, origin },
                Reason::NoToken => Ground::NoToken,
                Reason::TokenDiffers => Ground::FirstToken { token, first: Some(highest) },
                Reason::VersionChanged => version,
                Reason::NotTheHolder if facts.reuses_token(operation) => Ground::SharedToken(token),
                Reason::NotTheHolder => Ground::NotHolder(holder),
                Reason::FencedOut => Ground::FencedOut,
            }];
        }

        let checks = facts.run_info.checks(operation.resource).iter();
        let passed = checks.filter_map(|check| match check {
            Check::None | Check::External => None,
            Check::Token | Check::TokenOneWriter => Some(Ground::Fence { token, highest, origin }),
            // A token that passes is either equal to the first, or is the first.
            Check::TokenEqual => {
                Some(Ground::FirstToken { token, first: (token == highest).then_some(token) })
            }
            Check::Version => Some(version),
            Check::IdempotencyKey => Some(match key {
                Some(key) if self.keys.contains(&key) => Ground::ExpiredKey(key),
                Some(key) => Ground::NewKey(key),
                None => Ground::NoKey,
            }),
            Check::LockKey => Some(Ground::Holder),
        });
        let passed: Vec<_> = passed.collect();
        if passed.is_empty() { vec![Ground::Unchecked] } else { passed }
    }

    fn apply(&mut self, facts: Facts<'_>, write: &'a Operation, finding: Option<FindingId>) {
        let step = WriteStep { client: write.client, n: write.n };
        let base = facts.decision(write.record).and_then(|decision| decision.computed_from);
        self.entry_count += 1;
        self.value = Some(&write.value);
        self.keys.extend(write.key);
        match kind(facts, write.resource) {
            ResourceKind::Register => self.ledger.apply(Entry {
                record: write.record,
                step,
                addition: facts.run_info.additions.get(&step).copied(),
                base: base.map(|version| version as usize),
                is_outdated: write.stale || write.is_redundant,
            }),
            ResourceKind::Log => {
                let is_repeat =
                    matches!(finding, Some(FindingId::DuplicateEffect | FindingId::RepeatedWrite));
                self.duplicate_count += usize::from(is_repeat);
            }
            ResourceKind::Effects => *self.effect_counts.entry(&write.effect).or_default() += 1,
        }
    }

    /// Returns the data after an operation. A read of effects is about none of them in particular.
    fn data(&self, facts: Facts<'_>, operation: &Operation) -> Option<Data> {
        let content = match kind(facts, operation.resource) {
            ResourceKind::Register => match self.balances.get(self.entry_count) {
                Some(balance) => Content::Number(balance.actual),
                None => Content::Value(self.value.map(str::to_owned)),
            },
            ResourceKind::Log => {
                Content::Entries { count: self.entry_count, duplicates: self.duplicate_count }
            }
            ResourceKind::Effects if operation.is_write => {
                Content::Effect(self.effect_counts.get(&*operation.effect).copied().unwrap_or(0))
            }
            ResourceKind::Effects => return None,
        };
        Some(self.ledger.data(content))
    }
}

/// Returns the first write by another client after the version that `write` was computed from.
fn first_unseen_write(facts: Facts<'_>, write: &Operation) -> Option<OtherWrite> {
    let other = unseen_writes(facts, write).next()?;
    // An addition without a read starts from the initial number.
    let mut reads = facts.history.reads.iter().take_while(|read| read.record < write.record);
    let has_read = reads.any(|read| read.client == write.client && read.resource == write.resource);
    has_read.then_some(OtherWrite { client: other.client, at: other.decided_at })
}

/// Returns the writes of other clients that landed after the read on which `write` is based.
fn unseen_writes<'a>(
    facts: Facts<'a>,
    write: &'a Operation,
) -> impl Iterator<Item = &'a Operation> {
    let base = facts.decision(write.record).and_then(|decision| decision.computed_from);
    let seen = base.map_or(usize::MAX, |version| version as usize);
    let unseen = facts.history.accepted_writes(write.resource).skip(seen);
    unseen
        .take_while(|other| other.record < write.record)
        .filter(|other| other.client != write.client)
}

fn kind(facts: Facts<'_>, resource: ProcessId) -> ResourceKind {
    facts.run_info.kinds[facts.run_info.resource_index(resource)]
}

/// Returns what a write asks for. `balances` are those of its resource.
pub(super) fn write_intent(
    facts: Facts<'_>,
    step: WriteStep,
    write: &WriteRequest,
    balances: &[Balance],
) -> Intent {
    let base = write.computed_from.and_then(|version| balances.get(version as usize));
    match base.zip(facts.run_info.addition(step.client, step.n)) {
        Some((base, amount)) => Intent::Add { base: base.actual, amount },
        None => Intent::Set(facts.run_info.value(write.value).to_owned()),
    }
}

/// Returns the state of the lease under which an operation was sent. `expiry` is its current one.
fn lease_state(
    facts: Facts<'_>,
    operation: &Operation,
    expiry: Option<Instant>,
) -> Option<LeaseState> {
    let at = operation.decided_at;
    // A read of a local copy is sent under no lease.
    operation.sent_record?;
    if let Some(raft) = facts.raft() {
        let term = operation.epoch()?;
        return Some(raft.leadership(term as u32, at));
    }
    let Some(grant) = facts.grant(operation.grant) else {
        return (!facts.history.grants.is_empty()).then_some(LeaseState::Absent);
    };
    if operation.late {
        let end = grant.held.iter().rfind(|held| held.to <= at).map_or(at, |held| held.to);
        return Some(LeaseState::Ended(at.since(end)));
    }
    Some(match expiry {
        Some(expiry) if expiry > at => LeaseState::Left(expiry.since(at)),
        Some(expiry) => LeaseState::Overdue(at.since(expiry)),
        None => LeaseState::Held,
    })
}

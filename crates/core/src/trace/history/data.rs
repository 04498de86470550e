//! The contents of resources over time: values, balances and tallies of effects.

use std::collections::{BTreeMap, BTreeSet};

use crate::sim::id::{ProcessId, RecordId};
use crate::sim::protocol::Outcome;
use crate::sim::time::Instant;
use crate::trace::WriteStep;
use crate::trace::history::{History, Operation, last_at};

/// The value of a numeric register between two accepted writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Balance {
    /// The time of the write.
    pub since: Instant,
    /// The record of the write's decision; `None` for the initial number.
    pub write: Option<RecordId>,
    /// The number that the register holds.
    pub actual: i64,
    /// The number that the register should hold: the initial number, or the last number set by a
    /// write that was not stale, plus each addition accepted since then. An addition counts
    /// once, however often it is applied.
    pub expected: i64,
}

/// The number of times that one effect has happened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tally<'a> {
    /// The name of the effect.
    pub effect: &'a str,
    /// The number of accepted writes with that effect.
    pub count: u32,
}

/// The computation behind a write with `add`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Addition {
    /// The version of the register that the sum is based on.
    pub base: u32,
    /// The amount that the client added.
    pub amount: i64,
}

impl History {
    /// Returns a resource's contents: all accepted values, or only the last for a register. A
    /// number is formatted with its unit.
    pub fn data_at(&self, resource: ProcessId, at: Instant) -> Vec<String> {
        let Some(history) = self.resource(resource) else { return Vec::new() };
        if let (Some(numeric), Some(balance)) = (&history.numeric, self.balance_at(resource, at)) {
            return vec![numeric.format(balance.actual)];
        }
        let accepted = self.accepted_writes(resource).take_while(|write| write.decided_at <= at);
        let text = |write: &Operation| write.value.clone();
        if history.keeps_all_values {
            accepted.map(text).collect()
        } else {
            accepted.last().map(text).into_iter().collect()
        }
    }

    /// Returns a register's balance at the start and after each accepted write, indexed by version.
    /// The list is empty if the resource holds no number.
    pub fn balances(&self, resource: ProcessId) -> Vec<Balance> {
        let numeric = self.resource(resource).and_then(|history| history.numeric.as_ref());
        let Some(numeric) = numeric else { return Vec::new() };
        let mut expected = numeric.initial;
        let mut balances =
            vec![Balance { since: Instant::ZERO, write: None, actual: expected, expected }];

        for write in self.accepted_writes(resource) {
            let actual = if let Some(addition) = write.addition {
                if !write.is_redundant {
                    expected += addition.amount;
                }
                // The client added to the version that it had seen, which may be outdated.
                balances[addition.base as usize].actual + addition.amount
            } else {
                // A value that is not a number stores 0. Compiling the scenario warns about it.
                let number = numeric.parse(&write.value).unwrap_or(0);
                if !write.stale && !write.is_redundant {
                    expected = number;
                }
                number
            };
            balances.push(Balance {
                since: write.decided_at,
                write: Some(write.record),
                actual,
                expected,
            });
        }
        balances
    }

    /// Returns a register's balance, or `None` if the resource holds no number.
    pub fn balance_at(&self, resource: ProcessId, at: Instant) -> Option<Balance> {
        last_at(&self.balances(resource), at, |balance| balance.since).copied()
    }

    /// Returns how often each effect has happened by `at`. The list has an entry for every effect
    /// that reaches the resource in the whole run, in order of first arrival.
    pub fn tallies_at(&self, resource: ProcessId, at: Instant) -> Vec<Tally<'_>> {
        let mut tallies = Vec::new();
        // The position of each effect in `tallies`.
        let mut indices = BTreeMap::new();
        for write in self.writes.iter().filter(|write| write.resource == resource) {
            let index = *indices.entry(&write.effect).or_insert_with(|| {
                tallies.push(Tally { effect: &write.effect, count: 0 });
                tallies.len() - 1
            });
            let has_happened = write.outcome == Outcome::Accepted && write.decided_at <= at;
            tallies[index].count += u32::from(has_happened);
        }
        tallies
    }

    /// Returns how often one effect happens in the whole run, given its name or one of its values.
    pub(crate) fn tally(&self, resource: ProcessId, name: &str) -> u64 {
        let mut writes = self.writes.iter().filter(|write| write.resource == resource);
        let effect = writes.find(|write| write.value == name).map_or(name, |write| &write.effect);
        self.accepted_writes(resource).filter(|write| write.effect == effect).count() as u64
    }

    /// Returns whether a later attempt of the same step as `write` was accepted.
    pub(crate) fn was_redone(&self, write: &Operation) -> bool {
        self.accepted_writes(write.resource).any(|other| {
            other.client == write.client
                && other.n == write.n
                && other.sent_record > write.sent_record
        })
    }

    /// Returns the rejected writes of the steps that never landed.
    pub(crate) fn failed_writes(&self) -> impl Iterator<Item = &Operation> {
        let mut landed = BTreeSet::new();
        let step = |write: &Operation| WriteStep { client: write.client, n: write.n };
        landed.extend(self.writes.iter().filter(|it| it.outcome != Outcome::Rejected).map(step));
        self.writes.iter().filter(move |write| !landed.contains(&step(write)))
    }

    fn accepted_writes(&self, resource: ProcessId) -> impl Iterator<Item = &Operation> {
        let writes = self.writes.iter();
        writes.filter(move |write| write.resource == resource && write.outcome == Outcome::Accepted)
    }
}

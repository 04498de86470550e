//! The contents of resources over time: values, balances and tallies of effects.

use std::collections::{BTreeMap, BTreeSet};

use crate::model::resource::Numeric;
use crate::sim::id::{ProcessId, RecordId};
use crate::sim::protocol::{Note, Outcome, SkipCause};
use crate::sim::time::Instant;
use crate::trace::history::{History, Operation, last_at};
use crate::trace::{RunInfo, WriteStep};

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
pub struct EffectCount<'a> {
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

/// Sales or withdrawals that add up to more than there was.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Oversale<'a> {
    /// The unit of both amounts.
    pub numeric: &'a Numeric,
    /// The total that accepted writes took.
    pub sold: i64,
    /// The initial number, plus all that accepted writes added.
    pub stock: i64,
}

impl Oversale<'_> {
    /// Returns "2 seats were sold, but there was only 1".
    pub fn clause(&self) -> String {
        let verb = match self.sold {
            _ if self.numeric.is_money() => "was withdrawn",
            1 => "was sold",
            _ => "were sold",
        };
        format!("{} {verb}, {}", self.numeric.format(self.sold), self.objection())
    }

    /// Returns "but there was only 1".
    pub fn objection(&self) -> String {
        match self.stock {
            stock if self.numeric.is_money() => {
                format!("but there was only {}", self.numeric.format(stock))
            }
            0 => "but there were none".to_owned(),
            1 => "but there was only 1".to_owned(),
            stock => format!("but there were only {stock}"),
        }
    }
}

impl History {
    /// Returns the sales up to `at`, if they exceed the stock and no write has set the number.
    pub fn oversale<'a>(
        &self,
        info: &'a RunInfo,
        resource: ProcessId,
        at: Instant,
    ) -> Option<Oversale<'a>> {
        let numeric =
            info.numeric(resource).filter(|it| it.initial >= 0 && info.is_stock(resource))?;
        let mut sale = Oversale { numeric, sold: 0, stock: numeric.initial };
        for write in
            self.accepted_writes(resource).filter(|it| it.decided_at <= at && !it.is_redundant)
        {
            match write.addition?.amount {
                amount @ ..0 => sale.sold -= amount,
                amount => sale.stock += amount,
            }
        }
        (sale.sold > sale.stock).then_some(sale)
    }

    /// Returns why a client decided not to send its `n`th write, if it did since it last started over.
    pub(crate) fn skip_cause(&self, client: ProcessId, n: u16) -> Option<SkipCause> {
        let notes = self.clients[client.index()].notes.iter().rev();
        notes.take_while(|it| it.note != Note::ProgramRestarted).find_map(|entry| {
            match entry.note {
                Note::WriteNotNeeded { first, last, cause } if (first..=last).contains(&n) => {
                    Some(cause)
                }
                _ => None,
            }
        })
    }

    /// Returns the first client that skipped a write because of its condition, and the reason.
    pub fn first_skip(&self) -> Option<(ProcessId, SkipCause)> {
        self.clients.iter().zip(0..).find_map(|(client, index)| {
            client.notes.iter().find_map(|entry| match entry.note {
                Note::WriteNotNeeded { cause, .. } => Some((ProcessId(index), cause)),
                _ => None,
            })
        })
    }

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
    pub fn tallies_at(&self, resource: ProcessId, at: Instant) -> Vec<EffectCount<'_>> {
        let mut tallies = Vec::new();
        // The position of each effect in `tallies`.
        let mut indices = BTreeMap::new();
        for write in self.writes.iter().filter(|write| write.resource == resource) {
            let index = *indices.entry(&write.effect).or_insert_with(|| {
                tallies.push(EffectCount { effect: &write.effect, count: 0 });
                tallies.len() - 1
            });
            let has_happened = write.outcome == Outcome::Accepted && write.decided_at <= at;
            tallies[index].count += u32::from(has_happened);
        }
        tallies
    }

    /// Returns how often one effect happens in the whole run, given its name or one of its values.
    pub fn tally(&self, resource: ProcessId, name: &str) -> u64 {
        let mut writes = self.writes.iter().filter(|write| write.resource == resource);
        let effect = writes.find(|write| write.value == name).map_or(name, |write| &write.effect);
        self.accepted_writes(resource).filter(|write| write.effect == effect).count() as u64
    }

    /// Returns the writer's last read of the same resource before it sent `write`.
    pub fn read_before(&self, write: &Operation) -> Option<&Operation> {
        self.reads.iter().rfind(|read| {
            read.client == write.client
                && read.resource == write.resource
                && Some(read.record) < write.sent_record
        })
    }

    /// Returns whether a later attempt of the same step as `write` was accepted.
    pub fn was_redone(&self, write: &Operation) -> bool {
        self.accepted_writes(write.resource).any(|other| {
            other.client == write.client
                && other.n == write.n
                && other.sent_record > write.sent_record
        })
    }

    /// Returns the rejected writes of the steps that never landed.
    pub fn failed_writes(&self) -> impl Iterator<Item = &Operation> {
        let mut landed = BTreeSet::new();
        let step = |write: &Operation| WriteStep { client: write.client, n: write.n };
        landed.extend(self.writes.iter().filter(|it| it.outcome != Outcome::Rejected).map(step));
        self.writes.iter().filter(move |write| !landed.contains(&step(write)))
    }

    /// Returns the writes that a resource applied, in order.
    pub fn accepted_writes(&self, resource: ProcessId) -> impl Iterator<Item = &Operation> {
        let writes = self.writes.iter();
        writes.filter(move |write| write.resource == resource && write.outcome == Outcome::Accepted)
    }
}

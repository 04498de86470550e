//! Tracks which updates a register includes.
//!
//! Each accepted write makes a new *version*. A write that was computed from an earlier version,
//! its *base*, includes the updates of that version and its own. Any others are missing, until a
//! later write builds on a version that has them. A write that depends on no read replaces all
//! earlier updates on purpose, unless it is outdated.

use std::collections::BTreeMap;

use crate::report::table::row::{Content, Data, Erasure, Update, Updates};
use crate::sim::id::RecordId;
use crate::trace::{AdditionInfo, DepositId, WriteStep};

/// An accepted write.
#[derive(Clone, Copy)]
pub(super) struct Entry {
    pub(super) record: RecordId,
    pub(super) step: WriteStep,
    pub(super) addition: Option<AdditionInfo>,
    /// The version that it was computed from. Version 0 is the initial one.
    pub(super) base: Option<usize>,
    /// Whether it should not have replaced what it found.
    pub(super) is_outdated: bool,
}

/// What makes two writes the same update.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum UpdateId {
    /// Two workers that do one job with different amounts do not count either amount twice.
    Deposit(DepositId, i64),
    Step(WriteStep),
}

/// An update that the register should include.
struct Expected {
    update: Update,
    /// The write since which it has been missing.
    erased_by: Option<RecordId>,
}

struct Version {
    entry: Entry,
    /// The index in [`Ledger::expected`], or `None` for an outdated value.
    update: Option<usize>,
}

/// The updates of one register.
#[derive(Default)]
pub(super) struct Ledger {
    /// The number of versions that a later write has replaced on purpose.
    replaced_count: usize,
    /// The versions since then.
    versions: Vec<Version>,
    expected: Vec<Expected>,
    indexes: BTreeMap<UpdateId, usize>,
    missing: Updates,
    newly_erased: i64,
    repeated: Updates,
}

impl Ledger {
    /// Returns the number of accepted writes, which is the current version.
    pub(super) const fn version(&self) -> usize {
        self.replaced_count + self.versions.len()
    }

    /// Returns the register's state, given what it holds.
    pub(super) fn data(&self, content: Content) -> Data {
        Data {
            content,
            missing: self.missing.clone(),
            newly_erased: self.newly_erased,
            repeated: self.repeated.clone(),
        }
    }

    /// Returns the updates that are missing now.
    pub(super) fn erasures(&self) -> impl Iterator<Item = Erasure> {
        self.expected.iter().filter_map(|it| Some(Erasure { update: it.update, by: it.erased_by? }))
    }

    pub(super) fn apply(&mut self, entry: Entry) {
        let is_blind = entry.base.is_none();
        if is_blind && !entry.is_outdated {
            *self = Self { replaced_count: self.version(), ..Self::default() };
        }

        self.newly_erased = 0;
        let follows_on = entry.base == Some(self.version());
        let known_count = self.expected.len();
        let update = (!is_blind || !entry.is_outdated).then(|| self.expect(entry));
        self.versions.push(Version { entry, update });
        // A new update on top of the current version changes nothing about the others.
        if !follows_on || update != Some(known_count) {
            self.recount(entry.record);
        }
    }

    /// Returns the index of a write's update in `expected`, and adds it if it is new.
    fn expect(&mut self, Entry { step, addition, .. }: Entry) -> usize {
        let id =
            addition.map_or(UpdateId::Step(step), |it| UpdateId::Deposit(it.deposit, it.amount));
        *self.indexes.entry(id).or_insert_with(|| {
            let update = Update { step, amount: addition.map(|it| it.amount), times: 1 };
            self.expected.push(Expected { update, erased_by: None });
            self.expected.len() - 1
        })
    }

    /// Counts how often the newest version, which `write` made, includes each update.
    fn recount(&mut self, write: RecordId) {
        let counts = self.inclusions();
        self.missing = Updates::default();
        self.repeated = Updates::default();
        for (Expected { update, erased_by }, times) in self.expected.iter_mut().zip(counts) {
            // Storing the same value again does not make it count twice.
            update.times = if update.amount.is_some() { times } else { times.min(1) };
            if times == 0 && erased_by.is_none() {
                self.newly_erased += update.amount.unwrap_or(0);
            }
            *erased_by = (times == 0).then(|| erased_by.unwrap_or(write));
            match update.times {
                0 => self.missing.add(*update),
                1 => {}
                _ => self.repeated.add(*update),
            }
        }
    }

    /// Follows the bases back from the newest version, and counts the updates on the way.
    fn inclusions(&self) -> Vec<u32> {
        let mut counts = vec![0; self.expected.len()];
        let mut end = self.versions.len();
        while let Some((Version { entry, update }, earlier)) = self.versions[..end].split_last() {
            if let Some(update) = update {
                counts[*update] += 1;
            }
            let Some(base) = entry.base else { break };
            end = base.saturating_sub(self.replaced_count).min(earlier.len());

            // A client knows its own earlier writes, unless it only adds to the number that it read.
            let unread = earlier[end..].iter().filter(|_| entry.addition.is_none());
            let own = unread.filter(|other| other.entry.step.client == entry.step.client);
            for update in own.filter_map(|other| other.update) {
                counts[update] = counts[update].max(1);
            }
        }
        counts
    }
}

impl Updates {
    fn add(&mut self, update: Update) {
        self.count += 1;
        self.total += update.amount.unwrap_or(0) * i64::from(update.times.abs_diff(1));
        if self.listed.len() < Self::MAX_LISTED {
            self.listed.push(update);
        }
    }
}

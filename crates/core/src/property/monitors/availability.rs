//! Whether those who wait for the lock could ever get on: unavailability, and leases held by the
//! dead, by a stuck worker, or by a client that does not know it.

use crate::copy::clone_in_place;
use crate::id::RecordNo;
use crate::property::monitors::stretch::{Mark, Stretch, Stretches};
use crate::property::{ClientSet, FindingId, Found};
use crate::time::{Duration, Instant};
use crate::trace::Record;

/// The monitor of availability.
#[derive(Debug, Default)]
pub(crate) struct Availability {
    pub(crate) waiting: ClientSet,
    holding: ClientSet,
    /// Those who believe that they hold it.
    believing: ClientSet,
    /// Crashed, or its program exited: nobody there to release.
    dead: ClientSet,
    frozen: ClientSet,
    /// How many pauses freeze each client's worker at the same time.
    n_pauses: Vec<u16>,
    mark: Mark,
    pub(crate) unavailable: Stretches,
    held_by_dead: Stretches,
    held_by_stuck: Stretches,
    held_unknowingly: Stretches,
}

clone_in_place!(Availability {
    waiting,
    holding,
    believing,
    dead,
    frozen,
    n_pauses,
    mark,
    unavailable,
    held_by_dead,
    held_by_stuck,
    held_unknowingly
});

impl Availability {
    pub(crate) fn reset(&mut self, n_clients: usize) {
        self.waiting = ClientSet::EMPTY;
        self.holding = ClientSet::EMPTY;
        self.believing = ClientSet::EMPTY;
        self.dead = ClientSet::EMPTY;
        self.frozen = ClientSet::EMPTY;
        self.n_pauses.clear();
        self.n_pauses.resize(n_clients, 0);
        self.mark = Mark::default();
        self.unavailable.clear();
        self.held_by_dead.clear();
        self.held_by_stuck.clear();
        self.held_unknowingly.clear();
    }

    pub(crate) fn wait_began(&mut self, record: &Record) {
        self.advance(record.at, Some(record.number));
        self.waiting.insert(record.process);
    }

    pub(crate) fn wait_ended(&mut self, record: &Record) {
        if self.waiting.contains(record.process) {
            self.advance(record.at, Some(record.number));
            self.waiting.remove(record.process);
        }
    }

    pub(crate) fn holders_are(&mut self, record: &Record, holding: ClientSet) {
        self.advance(record.at, Some(record.number));
        self.holding = holding;
    }

    pub(crate) fn belief_began(&mut self, record: &Record) {
        self.advance(record.at, Some(record.number));
        self.believing.insert(record.process);
    }

    pub(crate) fn belief_ended(&mut self, record: &Record) {
        self.advance(record.at, Some(record.number));
        self.believing.remove(record.process);
    }

    pub(crate) fn died(&mut self, record: &Record) {
        self.advance(record.at, Some(record.number));
        self.dead.insert(record.process);
        self.waiting.remove(record.process);
    }

    pub(crate) fn lives(&mut self, record: &Record) {
        self.advance(record.at, Some(record.number));
        self.dead.remove(record.process);
    }

    pub(crate) fn froze(&mut self, record: &Record) {
        self.advance(record.at, Some(record.number));
        self.n_pauses[record.process.index()] += 1;
        self.frozen.insert(record.process);
    }

    pub(crate) fn woke(&mut self, record: &Record) {
        self.advance(record.at, Some(record.number));
        let n_pauses = &mut self.n_pauses[record.process.index()];
        *n_pauses = n_pauses.saturating_sub(1);
        if *n_pauses == 0 {
            self.frozen.remove(record.process);
        }
    }

    /// Without a TTL there is no yardstick for "too long". Then a lock held by the dead is lost if
    /// they still hold it at the end, one held by a frozen worker if that never wakes, and one held
    /// unknowingly if its holder never learns of it.
    pub(crate) fn finish(&mut self, at: Instant, ttl: Option<Duration>, found: &mut Vec<Found>) {
        self.advance(at, None);
        let too_long = |stretch: &Stretch| ttl.is_some_and(|ttl| stretch.range.length() > ttl);
        let mut report = |id, stretches: &Stretches, counts: &dyn Fn(&Stretch) -> bool| {
            for stretch in stretches.as_slice().iter().filter(|stretch| counts(stretch)) {
                found.push(Found {
                    lasts: Some(stretch.range.length()),
                    records: [Some(stretch.began), stretch.ended],
                    ..Found::new(id, stretch.range.from, stretch.clients)
                });
            }
        };
        let without_ttl = ttl.is_none();
        let still_held = self.holding.and(self.dead);
        let lost = |stretch: &Stretch| {
            too_long(stretch) || without_ttl && !stretch.clients.and(still_held).is_empty()
        };
        // Something may be recorded at the last instant, and change nothing.
        let lasts = |stretch: &Stretch| stretch.range.to == at;
        let stuck = |stretch: &Stretch| too_long(stretch) || without_ttl && lasts(stretch);
        // A grant that nobody heard of lasts for one TTL, and not longer.
        let unknown = |stretch: &Stretch| {
            ttl.is_some_and(|ttl| stretch.range.length() >= ttl) || without_ttl && lasts(stretch)
        };
        report(FindingId::Unavailability, &self.unavailable, &too_long);
        report(FindingId::HeldByTheDead, &self.held_by_dead, &lost);
        report(FindingId::HeldByAStuckWorker, &self.held_by_stuck, &stuck);
        report(FindingId::HeldWithoutKnowing, &self.held_unknowingly, &unknown);
    }

    fn advance(&mut self, at: Instant, record: Option<RecordNo>) {
        let Some(passed) = self.mark.advance(at, record) else { return };
        if self.waiting.is_empty() {
            return;
        }
        let unable = self.dead.union(self.frozen);
        if self.holding.without(unable).is_empty() {
            self.unavailable.add(Stretch { clients: self.waiting, ..passed });
        }
        let dead = self.holding.and(self.dead);
        if !dead.is_empty() {
            self.held_by_dead.add_for(Stretch { clients: dead, ..passed });
        }
        let stuck = self.holding.and(self.frozen).without(self.dead);
        if !stuck.is_empty() {
            self.held_by_stuck.add_for(Stretch { clients: stuck, ..passed });
        }
        let unknowing = self.holding.without(self.believing).without(unable);
        if !unknowing.is_empty() {
            self.held_unknowingly.add_for(Stretch { clients: unknowing, ..passed });
        }
    }
}

//! Whether those who wait for the lock could ever get on: unavailability, and leases held by the
//! dead, by a stuck worker, or by a client that does not know it.

use crate::copy::clone_in_place;
use crate::id::RecordNo;
use crate::kernel::Thread;
use crate::property::monitors::interval::{Mark, Stretch, Stretches};
use crate::property::{ClientSet, FindingId, Found};
use crate::protocol::Note;
use crate::time::{Duration, Instant};
use crate::trace::{PauseInfo, Record, RunInfo, What};

#[derive(Debug, Default)]
pub(crate) struct Availability {
    pub(crate) clients: Clients,
    /// Whether each pause freezes a worker. A throttled worker still makes progress.
    freezes: Vec<bool>,
    /// The number of pauses in effect for each client's worker.
    n_pauses: Vec<u16>,
    mark: Mark,
    pub(crate) unavailable: Stretches,
    dead: Stretches,
    stuck: Stretches,
    unaware: Stretches,
}

clone_in_place!(Availability {
    clients,
    freezes,
    n_pauses,
    mark,
    unavailable,
    dead,
    stuck,
    unaware
});

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Clients {
    pub(crate) waiting: ClientSet,
    pub(crate) holding: ClientSet,
    believing: ClientSet,
    /// Crashed or exited, and so unable to release the lock.
    dead: ClientSet,
    frozen: ClientSet,
}

impl Availability {
    pub(crate) fn reset(&mut self, run_info: &RunInfo) {
        (self.clients, self.mark) = Default::default();
        let freezes = |pause: &PauseInfo| pause.slices.is_none() && pause.scope != Thread::Renewer;
        self.freezes.clear();
        self.freezes.extend(run_info.pauses.iter().map(freezes));
        self.n_pauses.clear();
        self.n_pauses.resize(run_info.n_clients, 0);
        for list in [&mut self.unavailable, &mut self.dead, &mut self.stuck, &mut self.unaware] {
            list.clear();
        }
    }

    #[inline]
    pub(crate) fn observe(&mut self, record: &Record) {
        let client = record.process;
        let Some(n_pauses) = self.n_pauses.get_mut(client.index()) else { return };
        let freezes = |pause: &u16| self.freezes.get(usize::from(*pause)) == Some(&true);
        match &record.what {
            What::PauseBegan { pause, .. } if freezes(pause) => {
                *n_pauses += 1;
                self.update(record).frozen.insert(client);
            }
            What::PauseEnded { pause } if freezes(pause) => {
                *n_pauses = n_pauses.saturating_sub(1);
                if *n_pauses == 0 {
                    self.update(record).frozen.remove(client);
                }
            }
            What::Crashed | What::Note { note: Note::Exited { .. }, .. } => {
                self.update(record).dead.insert(client);
                self.clients.waiting.remove(client);
                self.clients.believing.remove(client);
            }
            What::Restarted => self.update(record).dead.remove(client),
            What::Note { note, .. } => match note {
                Note::ProgramRestarted => self.update(record).dead.remove(client),
                Note::WaitBegan => self.update(record).waiting.insert(client),
                Note::WaitEnded => self.update(record).waiting.remove(client),
                Note::Believed { .. } => self.update(record).believing.insert(client),
                Note::BeliefEnded { .. } => self.update(record).believing.remove(client),
                _ => {}
            },
            _ => {}
        }
    }

    /// Accounts for the time up to a record, and returns the state for it to change.
    pub(crate) fn update(&mut self, record: &Record) -> &mut Clients {
        self.advance(record.at, Some(record.number));
        &mut self.clients
    }

    /// Without a TTL there is no yardstick for "too long". Then a lock held by the dead is lost if
    /// they still hold it at the end, one held by a frozen worker if that never wakes, and one held
    /// unknowingly if its holder never learns of it.
    pub(crate) fn finish(&mut self, at: Instant, ttl: Option<Duration>, found: &mut Vec<Found>) {
        self.advance(at, None);
        let too_long = |stretch: &Stretch| ttl.is_some_and(|ttl| stretch.range.length() > ttl);
        let mut report = |id, stretches: &Stretches, counts: &dyn Fn(&Stretch) -> bool| {
            let counted = stretches.as_slice().iter().filter(|stretch| counts(stretch));
            found.extend(counted.map(|stretch| stretch.finding(id)));
        };
        let without_ttl = ttl.is_none();
        let still_held = self.clients.holding.and(self.clients.dead);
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
        report(FindingId::HeldByTheDead, &self.dead, &lost);
        report(FindingId::HeldByAStuckWorker, &self.stuck, &stuck);
        report(FindingId::HeldWithoutKnowing, &self.unaware, &unknown);
    }

    fn advance(&mut self, at: Instant, record: Option<RecordNo>) {
        let Some(passed) = self.mark.advance(at, record) else { return };
        if self.clients.waiting.is_empty() {
            return;
        }
        let unable = self.clients.dead.union(self.clients.frozen);
        if self.clients.holding.without(unable).is_empty() {
            self.unavailable.add(Stretch { clients: self.clients.waiting, ..passed });
        }
        let dead = self.clients.holding.and(self.clients.dead);
        if !dead.is_empty() {
            self.dead.add_for(Stretch { clients: dead, ..passed });
        }
        let stuck = self.clients.holding.and(self.clients.frozen).without(self.clients.dead);
        if !stuck.is_empty() {
            self.stuck.add_for(Stretch { clients: stuck, ..passed });
        }
        let unknowing = self.clients.holding.without(self.clients.believing).without(unable);
        if !unknowing.is_empty() {
            self.unaware.add_for(Stretch { clients: unknowing, ..passed });
        }
    }
}

//! What keeps a lock from going on to the next client although nobody has a right to it: a lease that
//! outlives its TTL, and a lock-delay. And how many clients are woken for one lock.

use crate::id::{GrantNo, ProcessId, RecordNo};
use crate::property::{ClientSet, FindingId, Found};
use crate::time::{Instant, TimeRange};
use crate::trace::Record;

/// So many clients woken at the same time for one lock are a herd.
const HERD: u32 = 3;

/// The monitor of what happens between two holders.
#[derive(Clone, Debug, Default)]
pub(crate) struct Handover {
    /// The grant that holds, its last granting or renewal, and the end that was promised then.
    promised: Option<(GrantNo, TimeRange, RecordNo)>,
    /// A lock-delay, and who has waited in it.
    delay: Option<Found>,
    /// Who was woken in one instant.
    woken: Option<Found>,
    n_woken: u32,
}

impl Handover {
    /// A grant was given or renewed, with its end.
    pub(crate) fn promised(&mut self, record: &Record, grant: GrantNo, until: Option<Instant>) {
        let range = until.map(|until| TimeRange::new(record.at, until));
        self.promised = range.map(|range| (grant, range, record.number));
    }

    /// A grant ended, while these clients waited. It is worth telling if that was later than half of
    /// a TTL after its time was up.
    pub(crate) fn ended(
        &mut self,
        at: Instant,
        record: Option<RecordNo>,
        waiting: ClientSet,
        found: &mut Vec<Found>,
    ) {
        let Some((grant, promised, renewed)) = self.promised.take() else { return };
        let late = at.since(promised.to);
        if late.times(2) > promised.length() && !waiting.is_empty() {
            found.push(Found {
                lasts: Some(late),
                grant: Some(grant),
                records: [Some(renewed), record],
                ..Found::new(FindingId::ExpiredLate, promised.to, waiting)
            });
        }
    }

    /// From now on nobody gets the lock for a while.
    pub(crate) fn delayed(&mut self, record: &Record, until: Instant, waiting: ClientSet) {
        self.delay = Some(Found {
            lasts: Some(until.since(record.at)),
            records: [Some(record.number), None],
            ..Found::new(FindingId::LockDelay, record.at, waiting)
        });
    }

    pub(crate) fn wait_began(&mut self, record: &Record) {
        if let Some(delay) = self.delay.as_mut().filter(|it| it.range().contains(record.at)) {
            delay.clients.insert(record.process);
        }
    }

    /// A client is told that the lock is free.
    pub(crate) fn wakes(&mut self, record: &Record, client: ProcessId, found: &mut Vec<Found>) {
        if self.woken.is_none_or(|woken| woken.at != record.at) {
            self.close_herd(found);
            self.woken = Some(Found {
                records: [Some(record.number), None],
                ..Found::new(FindingId::ThunderingHerd, record.at, ClientSet::EMPTY)
            });
        }
        if let Some(woken) = &mut self.woken {
            woken.clients.insert(client);
            woken.records[1] = Some(record.number);
            self.n_woken += 1;
        }
    }

    fn close_herd(&mut self, found: &mut Vec<Found>) {
        let n_woken = std::mem::take(&mut self.n_woken);
        found.extend(self.woken.take().filter(|_| n_woken >= HERD));
    }

    /// The lock went to somebody, or the run is over.
    pub(crate) fn close_delay(&mut self, at: Instant, found: &mut Vec<Found>) {
        if let Some(mut delay) = self.delay.take().filter(|delay| !delay.clients.is_empty()) {
            delay.lasts = delay.lasts.map(|length| length.min(at.since(delay.at)));
            found.push(delay);
        }
    }

    pub(crate) fn finish(&mut self, end: Instant, waiting: ClientSet, found: &mut Vec<Found>) {
        self.ended(end, None, waiting, found);
        self.close_delay(end, found);
        self.close_herd(found);
    }
}

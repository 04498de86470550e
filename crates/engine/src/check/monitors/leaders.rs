//! Detects periods in which a Raft group has no leader with a quorum, or two leaders that would
//! both act without contacting a quorum.
//!
//! Each heartbeat round that a quorum (a majority) acknowledges confirms the leader. A leader with
//! a *read lease* serves reads on its own until the lease expires, so two leaders are dangerous if
//! their leases overlap.

use crate::check::{ClientSet, Evidence, RawFinding};
use crate::sim::copy::clone_in_place;
use crate::sim::id::{ProcessId, RecordId};
use crate::sim::protocol::{Note, Payload, RaftNote, ReadMode, ReplicaRole};
use crate::sim::time::{Duration, Instant, TimeRange};
use crate::trace::{GroupInfo, Record, RecordKind};
use crate::verdict::FindingId;

/// The number of heartbeats without a quorum that is still normal.
const TOLERATED_HEARTBEATS: u64 = 3;

#[derive(Debug, Default)]
pub(super) struct Leaders {
    settings: Settings,
    /// Every term that had a leader, in order of election.
    pub(super) terms: Vec<Term>,
    pauses: Vec<Pause>,
    /// The last time at which a quorum acknowledged a leader.
    last_quorum: Instant,
    /// The longest reported period without a leader that has a quorum.
    pub(super) longest_gap: Duration,
}

clone_in_place!(Leaders { settings, terms, pauses, last_quorum, longest_gap });

#[derive(Clone, Copy, Debug, Default)]
struct Settings {
    heartbeat: Duration,
    election_timeout: Duration,
    reads: ReadMode,
    leases_by_wall_clock: bool,
}

/// A term that had a leader.
#[derive(Clone, Copy, Debug)]
pub(super) struct Term {
    pub(super) number: u32,
    pub(super) election_record: RecordId,
    leader: ProcessId,
    /// From the election to the leader's crash or next role change.
    range: TimeRange,
    lease: Lease,
}

#[derive(Clone, Copy, Debug)]
struct Pause {
    index: u16,
    process: ProcessId,
    range: TimeRange,
}

/// A leader's read lease, in true time.
#[derive(Clone, Copy, Debug, Default)]
struct Lease {
    expires_at: Option<Instant>,
    /// The time at which the leader gave the lease up to transfer its leadership.
    released_at: Option<Instant>,
    /// Whether the leader's last check found the lease valid.
    passed_check: bool,
    /// The last time at which the leader read or wrote on the strength of the lease.
    last_used: Instant,
}

impl Leaders {
    pub(super) fn reset(&mut self, group: &GroupInfo) {
        let GroupInfo { heartbeat, election_timeout, reads, leases_by_wall_clock, .. } = *group;
        self.settings = Settings { heartbeat, election_timeout, reads, leases_by_wall_clock };
        self.terms.clear();
        self.pauses.clear();
        self.last_quorum = Instant::ZERO;
        self.longest_gap = Duration::ZERO;
    }

    pub(super) fn observe(&mut self, record: &Record, findings: &mut Vec<RawFinding>) {
        let Record { process, at, .. } = *record;
        if let Some(term) = self.terms.iter_mut().rfind(|term| term.leader == process) {
            term.update(record, self.settings.leases_by_wall_clock);
        }

        match record.kind {
            RecordKind::PauseStarted { pause: index, until } => {
                self.pauses.push(Pause { index, process, range: TimeRange::new(at, until) })
            }
            RecordKind::PauseEnded { pause: index } => {
                if let Some(pause) = self.pauses.iter_mut().rfind(|it| it.index == index) {
                    pause.range.to = at;
                }
            }
            RecordKind::Note { note: Note::Raft(note), .. } => match note {
                RaftNote::RoleChanged { role: ReplicaRole::Leader, term: number } => {
                    self.terms.push(Term {
                        number,
                        election_record: record.number,
                        leader: process,
                        range: TimeRange::new(at, Instant::MAX),
                        lease: Lease::default(),
                    });
                }
                RaftNote::RoundAcked { .. } => self.close_gap(at, findings),
                _ => {}
            },
            _ => {}
        }
    }

    pub(super) fn finish(&mut self, end: Instant, findings: &mut Vec<RawFinding>) {
        self.close_gap(end, findings);
        for term in &mut self.terms {
            term.range.to = term.range.to.min(end);
        }

        for (index, new) in self.terms.iter().enumerate() {
            for old in self.terms[..index].iter().filter(|old| old.leader != new.leader) {
                findings.extend(self.two_leaders(old, new));
            }
        }
    }

    /// Returns a finding if there was a time at which the leaders of both terms would have acted
    /// without a quorum.
    fn two_leaders(&self, old: &Term, new: &Term) -> Option<RawFinding> {
        let until = self.lease_reliance_end(old)?.min(self.lease_reliance_end(new)?);
        if until <= new.range.from {
            return None;
        }
        let range = TimeRange::new(new.range.from, until);
        let evidence =
            Evidence { earlier: Some(old.election_record), offending: Some(new.election_record) };
        Some(RawFinding::during(FindingId::TwoLeaders, range, ClientSet::EMPTY, evidence))
    }

    /// Reports the time since the last quorum if it is longer than a few heartbeats.
    fn close_gap(&mut self, at: Instant, findings: &mut Vec<RawFinding>) {
        let since = std::mem::replace(&mut self.last_quorum, at);
        if at.since(since) <= self.settings.heartbeat.times(TOLERATED_HEARTBEATS) {
            return;
        }
        // A leader that the scenario starts with has had no chance to gather a quorum yet.
        let is_initial = |term: &Term| term.range.from == Instant::ZERO;
        if since == Instant::ZERO && self.terms.iter().any(is_initial) {
            return;
        }

        // If a leader was elected in the meantime, the gap ends at its election.
        let next = self.terms.last().filter(|term| term.range.from >= since);
        let gap = TimeRange::new(since, next.map_or(at, |term| term.range.from));

        // A normal election takes up to two timeouts.
        let is_long = gap.duration() > self.settings.election_timeout.times(2);
        let id = if is_long { FindingId::Unavailability } else { FindingId::NoLeader };
        let evidence = Evidence { earlier: None, offending: next.map(|term| term.election_record) };
        findings.push(RawFinding::during(id, gap, ClientSet::EMPTY, evidence));
        self.longest_gap = self.longest_gap.max(gap.duration());
    }

    /// Returns the time until which a leader would have acted without contacting a quorum, or
    /// `None` if it always needed a quorum.
    pub(super) fn lease_reliance_end(&self, term: &Term) -> Option<Instant> {
        let Term { range, lease, .. } = term;
        match self.settings.reads {
            ReadMode::ReadIndex | ReadMode::Log | ReadMode::Local => None,
            // A newly elected leader serves no reads until its first quorum, which tells it the
            // commit index. The initial leader already knows that index.
            ReadMode::LeaseWithoutClock => {
                (range.from == Instant::ZERO || lease.expires_at.is_some()).then_some(range.to)
            }
            ReadMode::Lease => {
                // A lease that expires during a pause is unusable from the start of the pause,
                // unless the leader acts on a check that it made earlier.
                let mut end = lease.expires_at?.min(range.to);
                for pause in &self.pauses {
                    if pause.process == term.leader && pause.range.contains(end) {
                        end = pause.range.from;
                    }
                }
                if let Some(released_at) = lease.released_at {
                    end = end.min(released_at);
                }
                Some(end.max(lease.last_used))
            }
        }
    }
}

impl Term {
    /// Applies a record of this term's leader.
    fn update(&mut self, record: &Record, uses_wall_clock: bool) {
        let at = record.at;
        let lease = &mut self.lease;
        match record.kind {
            RecordKind::Crashed => self.range.to = self.range.to.min(at),
            RecordKind::ClockStepped { by } if uses_wall_clock => {
                if let Some(end) = lease.expires_at.as_mut().filter(|end| **end > at) {
                    // A step forward makes the lease expire earlier in true time.
                    let moved = end.micros().saturating_add_signed(-by.micros());
                    *end = Instant::from_micros(moved).max(at);
                }
            }
            // The leader forwards a write to a resource because its last check passed.
            RecordKind::Sent { payload: Payload::Write(_), .. } if lease.passed_check => {
                lease.last_used = at
            }
            RecordKind::Note { note: Note::Raft(note), refers_to } => match note {
                RaftNote::RoleChanged { .. } => self.range.to = self.range.to.min(at),
                // `refers_to` is the new expiry, or `None` if the round earned no lease.
                RaftNote::RoundAcked { .. } => lease.expires_at = refers_to.or(lease.expires_at),
                RaftNote::LeaseChecked { valid } => lease.passed_check = valid,
                RaftNote::ReadServed { quorum_confirmed: false, .. } => lease.last_used = at,
                RaftNote::TransferStarted { keeps_lease: false, .. } => {
                    lease.released_at = Some(at)
                }
                _ => {}
            },
            _ => {}
        }
    }
}

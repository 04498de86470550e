//! Observes one experiment: when the holder gets, renews and loses its lease, and who is next.
//!
//! The holder's messages are grouped into *rounds*, one for each renewal. A round ends when the
//! holder learns that the renewal succeeded. For a Raft leader, a heartbeat counts as a renewal.

use leaseline_engine::run::Plan;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::kernel::Observer;
use leaseline_engine::sim::protocol::{
    BeliefEnd, GrantEnd, LossSignal, Note, OnLoss, Payload, RaftNote, ReplicaRole,
};
use leaseline_engine::sim::time::{Duration, Instant, TimeRange};
use leaseline_engine::trace::{Record, RecordKind};

/// The round of the first renewal after the grant.
pub(super) const FIRST_RENEWAL: usize = 0;
/// The first round that follows another renewal, as all later rounds do.
pub(super) const SECOND_RENEWAL: usize = 1;

/// The way in which a holder lost its lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Loss {
    /// The holder gave up, because of this signal.
    StepDown(LossSignal),
    /// The lock service ended the grant, for this reason.
    Ended(GrantEnd),
    /// A successor took over.
    Takeover,
}

/// The moment at which the holder lost its lease.
#[derive(Clone, Copy, Debug)]
pub(super) struct Lost {
    pub(super) at: Instant,
    pub(super) how: Loss,
}

/// The moment at which the lock service ended a grant.
#[derive(Clone, Copy, Debug)]
pub(super) struct Freed {
    pub(super) at: Instant,
    pub(super) by: GrantEnd,
}

/// A message to or from the holder.
#[derive(Clone, Copy, Debug)]
struct Message {
    /// The number of renewals that had been confirmed when the message was sent.
    round: usize,
    sent_at: Instant,
    arrives_at: Instant,
}

/// The events of an experiment. The holder is the first client, or a Raft group's first leader.
#[derive(Clone, Debug, Default)]
pub(super) struct Watch {
    /// The index of the holder's process.
    holder: usize,
    /// Whether the holder keeps working after it detects the loss of its lease.
    ignores_loss: bool,
    messages: Vec<Message>,
    /// The times at which the holder received the confirmation of a renewal.
    confirmations: Vec<Instant>,
    /// The times at which the lock service granted or extended the holder's lease.
    extensions: Vec<Instant>,
    /// The time at which the lock service last denied the holder a request before any loss.
    denied_at: Option<Instant>,
    /// The time at which the holder learned that it had the lock.
    pub(super) acquired_at: Option<Instant>,
    /// The time at which the holder crashed or sent its release.
    pub(super) stopped_at: Option<Instant>,
    /// The first loss of the lease before the holder stopped.
    pub(super) loss: Option<Lost>,
    /// The time at which the holder first concluded that it had lost its lease.
    pub(super) loss_detected_at: Option<Instant>,
    /// The end of the latest grant, or `None` while the lock is held.
    pub(super) freed: Option<Freed>,
    /// The time from which a successor could work.
    pub(super) takeover_at: Option<Instant>,
    /// The highest Raft term.
    pub(super) term: u32,
    /// The time up to which the experiment has run.
    pub(super) now: Instant,
    /// Whether the run stopped at the simulator's record limit.
    pub(super) is_truncated: bool,
}

impl Watch {
    pub(super) fn new(plan: &Plan) -> Self {
        let leader = plan.coordinator.raft().and_then(|group| group.leader);
        Self {
            holder: leader.map_or(0, ProcessId::index),
            ignores_loss: plan.clients[0].lease.loss.on_loss == OnLoss::Ignore,
            // A Raft experiment starts with its leader already elected.
            acquired_at: leader.map(|_| Instant::ZERO),
            ..Self::default()
        }
    }

    /// Returns whether the holder has lost its lease, finished, or recovered since `fault_end`.
    pub(super) fn is_settled(&self, fault_end: Instant) -> bool {
        // Recovery takes two confirmations, because the first one after a pause may have been sent
        // before the pause.
        let second_to_last = self.confirmations.iter().nth_back(1);
        let has_recovered = second_to_last.is_some_and(|at| *at > fault_end);
        self.loss.is_some() || self.stopped_at.is_some() || has_recovered
    }

    /// Returns whether the lock service denied a request after `fault_end`, and confirmed none since.
    pub(super) fn was_denied_after(&self, fault_end: Instant) -> bool {
        self.denied_at > Some(fault_end) && self.denied_at > self.confirmations.last().copied()
    }

    /// Returns whether the lease was extended after the last confirmation that the holder got.
    pub(super) fn has_unconfirmed_renewal(&self) -> bool {
        self.extensions.last().copied() > self.confirmations.last().copied().or(self.acquired_at)
    }

    /// Returns the time since the lease was last extended before `at`.
    pub(super) fn unrenewed_for(&self, at: Instant) -> Duration {
        at.since(self.extensions.iter().copied().rfind(|it| *it < at).unwrap_or(at))
    }

    /// Returns whether the lease is still being renewed, at intervals below `lifetime`.
    pub(super) fn is_renewing(&self, lifetime: Duration) -> bool {
        self.extensions.len() > 1 && self.unrenewed_for(self.now) < lifetime
    }

    /// Returns the times at which the messages of one renewal leave and arrive, in order.
    pub(super) fn round_times(&self, round: usize) -> Vec<Instant> {
        /// A renewal that is never confirmed includes all of its retries.
        const MAX_MESSAGES: usize = 18;
        let messages = self.messages.iter().filter(|message| message.round == round);
        let messages = messages.take(MAX_MESSAGES);
        let mut times: Vec<_> =
            messages.flat_map(|message| [message.sent_at, message.arrives_at]).collect();
        times.sort_unstable();
        times.dedup();
        times
    }

    /// Returns the longest period in which the lease was not extended.
    pub(super) fn longest_silence(&self) -> Option<TimeRange> {
        let starts = self.extensions.iter().copied();
        let last_end = self.stopped_at.unwrap_or(self.now);
        let ends = starts.clone().skip(1).chain([last_end]);
        // A renewal that was in flight can extend the lease after the holder has stopped.
        let silences = starts.zip(ends).map(|(from, to)| TimeRange::new(from, to.max(from)));
        silences.max_by_key(|silence| silence.duration())
    }

    /// Records the first loss between the holder's acquisition and its stop.
    fn lose(&mut self, at: Instant, how: Loss) {
        if self.stopped_at.is_none() && self.acquired_at.is_some() {
            self.loss.get_or_insert(Lost { at, how });
        }
    }

    /// Updates the events with a note that a process added to the trace. `is_holder` says whether
    /// that process is the holder.
    fn note(&mut self, at: Instant, is_holder: bool, note: Note) {
        match note {
            // A belief starts when a client learns that it has the lock. A Raft leader can work
            // once a majority has acknowledged its heartbeat.
            Note::BeliefStarted { .. } if is_holder && self.acquired_at.is_none() => {
                self.acquired_at = Some(at);
                // The grant may have ended before its response arrived.
                if let Some(freed) = self.freed {
                    self.lose(at, Loss::Ended(freed.by));
                }
            }
            Note::BeliefStarted { .. } | Note::Raft(RaftNote::RoundAcked { .. }) if !is_holder => {
                self.takeover_at.get_or_insert(at);
            }
            Note::BeliefStarted { .. }
            | Note::RenewalConfirmed { .. }
            | Note::Raft(RaftNote::RoundAcked { .. })
                if is_holder =>
            {
                self.confirmations.push(at);
            }
            Note::BeliefEnded { reason: BeliefEnd::Released, .. } if is_holder => {
                self.stopped_at.get_or_insert(at);
            }
            Note::LossDetected { signal, .. } if is_holder && !self.ignores_loss => {
                self.loss_detected_at.get_or_insert(at);
                self.lose(at, Loss::StepDown(signal));
            }
            Note::AutoReleaseStarted { .. } if is_holder => {
                self.loss_detected_at.get_or_insert(at);
                self.lose(at, Loss::StepDown(LossSignal::Deadline));
            }
            // The lock service writes these notes, so `is_holder` does not apply to them.
            Note::Granted { client, .. } if client.index() != self.holder => {
                self.lose(at, Loss::Takeover);
            }
            Note::Granted { .. } | Note::Renewed { .. } | Note::GrantRevived { .. } => {
                self.extensions.push(at);
                self.freed = None;
            }
            Note::Denied { client, .. } if client.index() == self.holder && self.loss.is_none() => {
                self.denied_at = Some(at);
            }
            // Another grant replaces this one, so the lock stays held.
            Note::GrantEnded { by: GrantEnd::Reacquired | GrantEnd::Takeover, .. } => {}
            Note::GrantEnded { by, .. } => {
                self.freed = Some(Freed { at, by });
                self.lose(at, Loss::Ended(by));
            }
            Note::Raft(RaftNote::RoleChanged { role, term }) => {
                self.term = self.term.max(term);
                let leads = role == ReplicaRole::Leader;
                if is_holder && !leads && at > Instant::ZERO {
                    self.lose(at, Loss::StepDown(LossSignal::Silence));
                } else if !is_holder && leads {
                    self.lose(at, Loss::Takeover);
                }
            }
            _ => {}
        }
    }
}

impl Observer<Payload, Note> for Watch {
    fn observe(&mut self, record: &Record) {
        let is_holder = record.process.index() == self.holder;
        match record.kind {
            RecordKind::Note { note, .. } => self.note(record.at, is_holder, note),
            RecordKind::Sent { to, arrives_at: Some(arrives_at), .. }
                if self.acquired_at.is_some() && (is_holder || to.index() == self.holder) =>
            {
                let round = self.confirmations.len();
                self.messages.push(Message { round, sent_at: record.at, arrives_at });
            }
            RecordKind::Crashed if is_holder => {
                self.stopped_at.get_or_insert(record.at);
            }
            RecordKind::Truncated => self.is_truncated = true,
            _ => {}
        }
    }
}

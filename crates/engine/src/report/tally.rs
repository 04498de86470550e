//! Counts the work that got done. Work that is lost or repeated is a harm, which the monitors find.

use std::collections::BTreeMap;

use crate::report::facts::{Facts, only};
use crate::report::missing::{Fate, MissingWrites, Stop};
use crate::sim::id::{ProcessId, RecordId};
use crate::sim::protocol::Outcome;
use crate::sim::time::Instant;
use crate::trace::history::ClientStatus;
use crate::trace::{PieceId, RoundId, RunInfo, WriteInfo, WriteStep};
use crate::verdict::FindingId;

/// The pieces of work of a run. A Raft group has none.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    /// The pieces, ordered by resource.
    pub pieces: Vec<Piece>,
}

/// An effect, an addition, or the plain writes to one resource. Any of its writes gets it done.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Piece {
    /// The resource that it changes.
    pub resource: ProcessId,
    /// The writes that would do it, in ascending order. There is at least one.
    pub writes: Vec<WriteStep>,
    /// Its state at the end of the run.
    pub state: PieceState,
    id: PieceId,
}

/// What became of a piece of work. It has the greatest state among its writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum PieceState {
    /// It never will be done. The failure is that of the write that got furthest.
    NotDone(Failure),
    /// Nobody had to do it, for example because its condition was false.
    NotOwed,
    /// A longer run might get it done.
    Open,
    /// A resource applied it.
    Done,
}

/// The end of a write that did not land.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Failure {
    /// How far it got.
    pub stage: Stage,
    /// The record that settled it, or else the last record of the run.
    pub record: RecordId,
    /// The time at which it was settled, or else the end of the run.
    pub at: Instant,
    /// The write.
    pub write: WriteStep,
}

/// How far a write got before it failed, from the least to the furthest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Stage {
    /// Another client had the work.
    NotItsTurn,
    /// Its client did not get the lock.
    NoLock,
    /// Its client missed the tick of its round.
    MissedTick,
    /// Its client stopped.
    Stopped,
    /// It was lost on the way.
    Dropped,
    /// The resource took it for a repeat of a different write.
    Skipped,
    /// The resource rejected it.
    Rejected,
}

/// The count with which the headline of an unfinished run starts. It leaves out open pieces.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Count {
    pub(super) unit: Unit,
    pub(super) done: usize,
    pub(super) total: usize,
    /// A write that is not done.
    pub(super) example: WriteStep,
}

/// The word for some pieces.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Unit {
    Round,
    Deposit,
    Effect,
    /// Everything that is written to this resource.
    Resource(ProcessId),
    Update,
}

impl Piece {
    /// Returns why the piece is not done, if it never will be.
    pub const fn failure(&self) -> Option<Failure> {
        if let PieceState::NotDone(failure) = self.state { Some(failure) } else { None }
    }

    /// Returns the round of the scheduled job that the piece belongs to, if any.
    pub fn round(&self, run_info: &RunInfo) -> Option<RoundId> {
        let WriteStep { client, n } = self.writes[0];
        Some(run_info.write_info(client, n)?.tick?.round)
    }
}

impl Tally {
    pub(super) fn piece(&self, write: WriteStep) -> Option<&Piece> {
        self.pieces.iter().find(|piece| piece.writes.binary_search(&write).is_ok())
    }

    /// Returns the failure of each piece that is not done.
    pub fn failures(&self) -> impl Iterator<Item = Failure> + Clone {
        self.pieces.iter().filter_map(Piece::failure)
    }

    /// Returns the failure that got furthest, and of those the earliest.
    pub fn main_failure(&self) -> Option<Failure> {
        self.failures().min_by_key(|it| (std::cmp::Reverse(it.stage), it.record, it.write))
    }

    /// Returns whether `writes` were dropped or never sent, and nothing took their place. Plain
    /// writes get their piece done together, but do not replace each other.
    pub fn lacks(&self, writes: &MissingWrites) -> bool {
        let is_replaced = |n: &u16| {
            let piece = self.piece(WriteStep { client: writes.client, n: *n });
            piece.is_some_and(|it| it.id != PieceId::Plain && it.failure().is_none())
        };
        writes.fate.is_failure() && !writes.numbers.iter().all(is_replaced)
    }

    /// Counts the pieces of the kind that is not done, or all of them if the kinds differ.
    pub(super) fn count(&self, run_info: &RunInfo) -> Option<Count> {
        let example = self.main_failure()?.write;
        let undone = self.pieces.iter().filter(|piece| piece.failure().is_some());
        let unit = only(undone.map(|piece| self.unit(run_info, piece))).unwrap_or(Unit::Update);

        // A round has the least state among its pieces.
        let mut states = BTreeMap::new();
        for (index, piece) in self.pieces.iter().enumerate() {
            let is_counted = unit == Unit::Update || unit == self.unit(run_info, piece);
            if is_counted && piece.state != PieceState::NotOwed {
                let key = piece.round(run_info).filter(|_| unit == Unit::Round).ok_or(index);
                let state = states.entry(key).or_insert(piece.state);
                *state = piece.state.min(*state);
            }
        }
        let done = states.values().filter(|state| **state == PieceState::Done).count();
        let total = states.values().filter(|state| **state != PieceState::Open).count();
        Some(Count { unit, done, total, example })
    }

    fn unit(&self, run_info: &RunInfo, piece: &Piece) -> Unit {
        let WriteStep { client, n } = piece.writes[0];
        let mut neighbors = self.pieces.iter().filter(|it| it.resource == piece.resource);
        match piece.id {
            PieceId::Plain if neighbors.all(|it| it.id == piece.id) => {
                Unit::Resource(piece.resource)
            }
            PieceId::Plain => Unit::Update,
            _ if piece.round(run_info).is_some() => Unit::Round,
            _ if run_info.has_effects(piece.resource) => Unit::Effect,
            _ if run_info.deposit(client, n).is_some() => Unit::Deposit,
            _ => Unit::Update,
        }
    }
}

impl Facts<'_> {
    /// Tallies the work. `missing` lists the writes that no resource handled.
    pub(super) fn tally(&self, missing: &[MissingWrites]) -> Tally {
        if self.raft().is_some() {
            return Tally::default();
        }
        let recorded = self.recorded_states(missing);
        // A loop that has come to its end was a job, and its client no leader.
        let has_forgotten_release = missing.iter().any(MissingWrites::awaits_forgotten_release);
        let mut pieces = BTreeMap::new();
        for (client, program) in self.run_info.clients().zip(&self.run_info.programs) {
            let keeps_lock = !program.releases || program.earliest_end > self.config.until;
            let leads = program.acquires && keeps_lock && !has_forgotten_release;
            // The index of the first step after the last sale that the stock cannot cover.
            let mut sold_out_until = 0;
            for write in &program.writes {
                let step = WriteStep { client, n: write.n };
                let recorded = recorded.get(&step).copied();
                if recorded != Some(PieceState::Done) && self.is_sold_out(client, write) {
                    sold_out_until = write.enclosing_round.map_or(usize::MAX, |round| round.end);
                }
                let is_waived =
                    || write.step.index() < sold_out_until || self.was_skipped(client, write.n);
                let state = match recorded {
                    Some(PieceState::Done) => PieceState::Done,
                    _ if is_waived() => PieceState::NotOwed,
                    Some(PieceState::NotDone(_)) if self.may_still_change(client, write) => {
                        PieceState::Open
                    }
                    Some(state) => state,
                    // The run never reaches this round of its loop.
                    None => continue,
                };

                let resource = write.resource;
                let id = PieceId::of(self.run_info, client, write, leads);
                let new_piece = Piece { resource, id, writes: Vec::new(), state };
                let piece = pieces.entry((resource, id)).or_insert(new_piece);
                piece.writes.push(step);
                piece.state = piece.state.max(state);
            }
        }
        for piece in pieces.values_mut() {
            let Some(Failure { stage: Stage::NotItsTurn, write, .. }) = piece.failure() else {
                continue;
            };
            if piece.id == PieceId::Plain || self.is_standby(write, missing) {
                piece.state = PieceState::NotOwed;
            }
        }
        Tally { pieces: pieces.into_values().collect() }
    }

    /// Returns whether `write` is missing only because its client has stood by a healthy leader all along.
    fn is_standby(&self, write: WriteStep, missing: &[MissingWrites]) -> bool {
        let client = write.client.index();
        self.run_info.programs[client].is_candidate
            && self.history.clients[client].beliefs.is_empty()
            && missing
                .iter()
                .any(|it| matches!(it.stop, Some(Stop::StoodBy(_))) && it.includes(write))
    }

    /// Returns the state of each write, as if no client went back to it after the run.
    fn recorded_states(&self, missing: &[MissingWrites]) -> BTreeMap<WriteStep, PieceState> {
        let mut states = BTreeMap::new();
        for operation in &self.history.writes {
            let write = WriteStep { client: operation.client, n: operation.n };
            let record = operation.record;
            let failed = |stage| {
                PieceState::NotDone(Failure { stage, record, at: operation.decided_at, write })
            };
            let mut collisions = self.findings(FindingId::KeyCollision);
            let state = match operation.outcome {
                Outcome::Rejected => failed(Stage::Rejected),
                Outcome::Deduplicated
                    if collisions.any(|it| it.evidence.offending == Some(record)) =>
                {
                    failed(Stage::Skipped)
                }
                _ => PieceState::Done,
            };
            let best = states.entry(write).or_insert(state);
            *best = state.max(*best);
        }

        for writes in missing {
            let MissingWrites { client, at, record, .. } = *writes;
            let stage = match (writes.fate, writes.stop) {
                (Fate::InFlight | Fate::NotSentYet, _) => None,
                (_, Some(Stop::StoodBy(_))) if self.may_continue(client) => None,
                (Fate::NotItsTurn, _) => Some(Stage::NotItsTurn),
                _ if writes.lacked_lock() => Some(Stage::NoLock),
                (_, Some(Stop::MissedTick)) => Some(Stage::MissedTick),
                (_, Some(_)) => Some(Stage::Stopped),
                (_, None) => Some(Stage::Dropped),
            };
            for &n in &writes.numbers {
                let write = WriteStep { client, n };
                let failure = stage.map(|stage| Failure { stage, record, at, write });
                states.insert(write, failure.map_or(PieceState::Open, PieceState::NotDone));
            }
        }
        states
    }

    /// Returns whether a write is a sale that the final stock cannot cover.
    fn is_sold_out(&self, client: ProcessId, write: &WriteInfo) -> bool {
        let amount = self.run_info.addition(client, write.n).unwrap_or_default();
        let stock = || self.history.balance_at(write.resource, self.history.end);
        write.is_sale && stock().is_some_and(|stock| stock.actual + amount < 0)
    }

    /// Returns whether a longer run might take back the failure of a write.
    fn may_still_change(&self, client: ProcessId, write: &WriteInfo) -> bool {
        let end = self.history.end;
        let program = &self.run_info.programs[client.index()];
        let is_up = self.history.activity_at(client, end).status != ClientStatus::Down;
        let current = self.history.clients[client.index()].steps.last().filter(|_| is_up);
        let is_ahead = || current.is_some_and(|it| it.step <= program.last_chance(write));
        match write.tick {
            // Others may yet buy all that is left.
            _ if write.is_sale && self.run_info.clients().any(|it| self.may_continue(it)) => true,
            Some(tick) if tick.at >= end => self.run_info.clients().any(|it| self.may_continue(it)),
            // A scheduled job does not catch up after a restart.
            Some(_) => self.may_continue(client) && is_ahead(),
            None => {
                let may_start_over = program.restarts_on_loss || program.last_start > end;
                self.may_continue(client) && (is_ahead() || may_start_over)
            }
        }
    }
}

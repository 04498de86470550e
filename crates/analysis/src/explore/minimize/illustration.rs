//! Turns the nearest counterexample into one that can be read from a drawing.
//!
//! The nearest one wins its race by a millisecond, so its arrows coincide. An *illustration* does
//! the same harm with round numbers, by one pause if possible, and leaves room between the reads and
//! writes of different clients. Each candidate is simulated as the scenario that the user would get.

use crate::explore::execute::counterexample::{Baseline, Counterexample};
use crate::explore::execute::runner::Runner;
use crate::explore::schedule::injector::Injector;
use crate::explore::schedule::moves::{Move, Start};
use crate::explore::search::systematic::Search;
use crate::guarantee::Breach;
use leaseline_engine::Run;
use leaseline_engine::model::client::OpKind;
use leaseline_engine::scenario::MAX_RATE_PPM;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::time::{Duration, Instant};

/// A gap that is plain to see on a phone, in thousandths of the time until the harm.
const CLEAR_GAP: u64 = 50;
/// The number of records to simulate for one illustration.
const MAX_RECORDS: u64 = 150_000;

impl Search {
    /// Returns the clearest schedule found that does the harm of `nearest`, which may be `nearest`
    /// itself. `breach` is the assumption that the schedule is about, if any.
    pub(crate) fn illustrate(
        &self,
        nearest: &Counterexample,
        breach: Option<Breach>,
    ) -> Counterexample {
        let mut illustrator = Illustrator {
            search: self,
            runner: Runner::new(&self.guarantee, breach.as_slice()),
            best: nearest.clone(),
            gap: None,
        };
        if nearest.moves.is_empty() {
            return illustrator.best;
        }
        if breach.is_none() && self.original().scenario.group.is_none() {
            illustrator.try_pauses(&Counterexample::new(
                Baseline::FaultFree,
                &nearest.moves,
                nearest.harm,
            ));
            if nearest.staged.is_some() {
                illustrator.try_pauses(nearest);
            }
        }
        illustrator.try_rounding(nearest);
        illustrator.best
    }
}

struct Illustrator<'a> {
    search: &'a Search,
    runner: Runner,
    best: Counterexample,
    /// The [`narrowest_gap`] of `best`, once a candidate has replaced the nearest schedule.
    gap: Option<u64>,
}

impl Illustrator<'_> {
    fn is_done(&self) -> bool {
        self.gap >= Some(CLEAR_GAP) || self.runner.record_count >= MAX_RECORDS
    }

    /// Replaces the moves of `base` with a single pause before a write.
    fn try_pauses(&mut self, base: &Counterexample) {
        let mut injector = self.search.injector_of(base).clone();
        injector.apply(&[]);
        let calm = injector.plan.clone().run();
        let first_turns = calm.report.history.grants.iter().take(2).map(|grant| grant.at);
        let end = first_turns.fold(base.harm.at, Instant::max);
        let shortest = base.moves.iter().filter_map(Move::duration).max().unwrap_or_default();

        for unit in units(end) {
            for pause in pauses_before_writes(&calm, unit) {
                for micros in multiples(unit, shortest) {
                    // Leave some of the budget for rounding, in case no pause does the harm.
                    if self.is_done() || self.runner.record_count >= MAX_RECORDS / 2 {
                        return;
                    }
                    self.consider(base, &mut injector, vec![pause.with_duration(micros)], false);
                }
            }
        }
    }

    /// Keeps the moves of `nearest`, but makes them larger, by round amounts.
    fn try_rounding(&mut self, nearest: &Counterexample) {
        let mut injector = self.search.injector_of(nearest).clone();
        let mut moves = nearest.moves.clone();
        for unit in units(nearest.harm.at) {
            if self.is_done() {
                return;
            }
            for index in 0..moves.len() {
                for larger in enlargements(nearest.moves[index], unit) {
                    let mut candidate = moves.clone();
                    candidate[index] = larger;
                    let is_first = moves[index] == nearest.moves[index];
                    if self.consider(nearest, &mut injector, candidate, is_first) {
                        moves.clone_from(&self.best.moves);
                    }
                    if self.is_done() {
                        break;
                    }
                }
            }
        }
    }

    /// Keeps a schedule if it does the same harm more clearly, and returns whether it did. The first
    /// round size of a move (`is_first`) only has to be as clear.
    fn consider(
        &mut self,
        base: &Counterexample,
        injector: &mut Injector,
        moves: Vec<Move>,
        is_first: bool,
    ) -> bool {
        let harm = self.runner.run(injector, &moves).harm;
        let Some(harm) = harm.filter(|harm| harm.id == base.harm.id) else { return false };
        let mut candidate = base.clone();
        candidate.moves = moves;
        candidate.harm = harm;

        let Ok(run) = candidate.scenario(injector).run() else { return false };
        self.runner.record_count += run.trace.records.len() as u64;
        let gap = Some(narrowest_gap(&run, harm.at));
        let is_better = run.report.findings.iter().any(|finding| finding.id == harm.id)
            && (gap > self.gap || gap >= Some(CLEAR_GAP) || (gap == self.gap && is_first));
        if is_better {
            self.best = candidate;
            self.gap = gap;
        }
        is_better
    }
}

/// Returns a coarse and a fine round number of microseconds for a story that lasts until `end`.
fn units(end: Instant) -> [u64; 2] {
    [10, 50].map(|parts| {
        let most = (end.micros() / parts).max(1000);
        let power = 10_u64.pow(most.ilog10());
        [5 * power, 2 * power].into_iter().find(|unit| *unit <= most).unwrap_or(power)
    })
}

/// Returns the multiples of `unit` from `shortest` on. With the coarse unit, they span about as
/// much time as the story.
fn multiples(unit: u64, shortest: Duration) -> impl Iterator<Item = u64> {
    (shortest.micros().div_ceil(unit).max(1)..).take(16).map(move |count| count * unit)
}

/// Returns round sizes of a move that are at least as large, smallest first.
fn enlargements(mv: Move, unit: u64) -> Vec<Move> {
    if let Move::Drift { replica, original, rate_ppm } = mv {
        const FIVE_PERCENT: usize = 50_000;
        let sizes = (0..=MAX_RATE_PPM).step_by(FIVE_PERCENT).filter(|ppm| *ppm >= rate_ppm.abs());
        return sizes
            .map(|ppm| Move::Drift { replica, original, rate_ppm: ppm * rate_ppm.signum() })
            .collect();
    }
    let durations = mv.duration().into_iter().flat_map(|shortest| multiples(unit, shortest));
    durations.map(|micros| mv.with_duration(micros)).collect()
}

/// Returns the pauses, without a length, that hold back the first few writes of a run.
fn pauses_before_writes(calm: &Run, unit: u64) -> Vec<Move> {
    let history = &calm.report.history;
    let mut pauses = Vec::new();
    for write in history.writes.iter().take(4) {
        let process = write.client;
        let steps = &history.clients[process.index()].steps;
        let started_count = steps.partition_point(|step| Some(step.record) < write.sent_record);
        let [.., previous, own] = steps[..started_count] else { continue };
        let pause = |start| Move::Pause { process, start, duration: Duration::ZERO };

        // A round time during the work comes first. A client may notice that pause, however, and it
        // cannot notice one between two steps.
        let round = Instant::from_micros(own.at.micros().saturating_sub(1) / unit * unit);
        let previous_op = &calm.plan.clients[process.index()].program[previous.step.index()];
        if round > previous.at && matches!(previous_op.kind, OpKind::Work(_) | OpKind::Wait(_)) {
            pauses.push(pause(Start::At(round)));
        }
        pauses.push(pause(Start::After(previous.step)));
    }
    pauses
}

/// A read or a write, as a drawing places it.
struct Access {
    client: ProcessId,
    at: Instant,
    is_decisive: bool,
}

/// Returns the shortest time between a late or harmful access and an access by another client, in
/// thousandths of the time until the harm.
fn narrowest_gap(run: &Run, harm_at: Instant) -> u64 {
    let history = &run.report.history;
    let stored = history.writes.iter().chain(&history.reads).map(|it| Access {
        client: it.client,
        at: it.decided_at,
        is_decisive: it.decided_at == harm_at || (it.late && it.decided_at < harm_at),
    });
    let replicated = history.group.iter().flat_map(|group| &group.operations).map(|it| Access {
        client: it.client,
        at: it.completed_at.unwrap_or(it.sent_at),
        is_decisive: run.report.harm(it.sent_record).is_some(),
    });
    let accesses: Vec<_> = stored.chain(replicated).collect();

    let gaps = accesses.iter().filter(|access| access.is_decisive).flat_map(|decisive| {
        let rivals = accesses.iter().filter(|other| other.client != decisive.client);
        rivals.map(|rival| rival.at.micros().abs_diff(decisive.at.micros()))
    });
    gaps.min().map_or(CLEAR_GAP, |gap| 1000 * gap / harm_at.micros().max(1))
}

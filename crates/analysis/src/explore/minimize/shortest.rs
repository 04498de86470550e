//! Finds the shortest pause, or delay of a write, that does harm.
//!
//! The main search keeps the clients' start times, so its fault must last until the rival happens to
//! arrive. A report's reader takes that length for a threshold. This search lets the fault start at
//! the worst moment, such as just before a renewal, and lets a rival arrive as the lease runs out.
//! The length of the work is an upper bound, so it also tries work that ends just before a renewal.

use crate::explore::execute::counterexample::{Baseline, Counterexample};
use crate::explore::execute::runner::Runner;
use crate::explore::schedule::injector::{Injector, takeover_time};
use crate::explore::schedule::lineup::{Instance, with_lineup};
use crate::explore::schedule::moves::{Move, Start};
use crate::explore::search::systematic::Search;
use leaseline_engine::Run;
use leaseline_engine::scenario::{Action, Scenario};
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::{MessageName, RequestKind};
use leaseline_engine::sim::time::{Duration, Instant};

/// The holder's place in every lineup.
const HOLDER: ProcessId = ProcessId(0);

const MILLISECOND: Duration = Duration::from_millis(1);

/// The number of records to simulate for one design.
const MAX_RECORDS: u64 = 400_000;

impl Search {
    /// Looks for the shortest harmful pause, or else for a shorter version of one late write.
    ///
    /// Another fault may only be nearest because the rival comes at the wrong time for a pause. If a
    /// pause does harm with another arrival, that pause becomes the nearest.
    pub(crate) fn find_shortest(&mut self) {
        let Some(nearest) = self.stats.nearest.clone() else { return };
        let Injector { scenario, plan, .. } = self.original();
        if nearest.moves.is_empty() || self.has_faults() || scenario.group.is_some() {
            return;
        }
        if let [Move::Pause { duration, .. }] = nearest.moves[..] {
            self.shortest = self.shorten(None, duration);
            return;
        }

        // The pause must outlast the lease and the rival's job, even from the start of its own job.
        self.shortest = self.shorten(None, takeover_time(plan).times(2));
        if self.shortest.is_some() {
            self.stats.nearest.clone_from(&self.shortest);
        } else if let [Move::Delay { message, by }] = nearest.moves[..]
            && message.kind == RequestKind::Write
        {
            self.shortest = self.shorten(Some(message), by);
        }
    }

    /// Returns the shortest harmful pause, or delay of `late_write`, that it finds below `length`.
    fn shorten(&self, late_write: Option<MessageName>, length: Duration) -> Option<Counterexample> {
        let design = &self.original().scenario;
        let mut shortener = Shortener {
            design: design.clone(),
            runner: Runner::new(&self.guarantee, &[]),
            late_write,
            length,
            best: None,
        };
        for holder in 0..design.clients.len() {
            shortener.try_holder(holder);
        }
        for holder in 0..design.clients.len() {
            shortener.design = design.clone();
            if let Some(limit) = shortener.work_before_renewal(holder) {
                limit_work(&mut shortener.design, limit);
                shortener.try_holder(holder);
            }
        }
        shortener.best
    }
}

struct Shortener {
    design: Scenario,
    runner: Runner,
    /// The write to delay, or `None` to try pauses.
    late_write: Option<MessageName>,
    /// The length of the shortest harmful fault so far.
    length: Duration,
    best: Option<Counterexample>,
}

impl Shortener {
    fn is_done(&self) -> bool {
        self.length <= MILLISECOND || self.runner.record_count >= MAX_RECORDS
    }

    fn stage(&self, lineup: &[Instance]) -> Option<Injector> {
        Injector::new(with_lineup(&self.design, lineup)).ok()
    }

    fn run(&mut self, injector: &mut Injector, moves: &[Move]) -> Run {
        injector.apply(moves);
        let run = injector.plan.clone().run();
        self.runner.record_count += run.trace.records.len() as u64;
        run
    }

    /// If the client at index `holder` first renews during a work step, returns the length at which
    /// that step leaves just enough time for a write before the renewal.
    fn work_before_renewal(&mut self, holder: usize) -> Option<Duration> {
        let mut alone = self.stage(&[Instance::new(holder, Instant::ZERO)])?;
        let calm = self.run(&mut alone, &[]);
        let history = &calm.report.history;
        let renewal = history.grants.first()?.renewals.first()?;
        let sent_at = calm.trace.originating_request(calm.trace.get(renewal.record))?.at;

        let current = history.clients[HOLDER.index()].steps.iter().rfind(|it| it.at < sent_at)?;
        let source = calm.plan.run_info.steps[HOLDER.index()].get(current.step.index())?.source;
        let is_work = matches!(self.design.clients[holder].steps[source].action, Action::Work(_));

        // Two round trips allow for a check of the lease before the write.
        let margin = renewal.at.since(sent_at).times(4) + MILLISECOND;
        let earliest = current.at + margin;
        (is_work && earliest < sent_at).then(|| sent_at.since(earliest))
    }

    /// Tries the client at index `holder` against each of the others.
    fn try_holder(&mut self, holder: usize) {
        let client_count = self.design.clients.len();
        let first = Instance::new(holder, Instant::ZERO);
        let Some(mut alone) = self.stage(&[first]).filter(|_| !self.is_done()) else { return };
        let faults = match self.late_write {
            Some(message) => vec![Move::Delay {
                message: MessageName { client: HOLDER, ..message },
                by: self.length,
            }],
            None => worst_pauses(&self.run(&mut alone, &[]), self.design.service.is_job_queue()),
        };

        // A lone client competes with another instance of itself.
        let rivals = (0..client_count).filter(|rival| *rival != holder || client_count == 1);
        for fault in faults {
            let disturbed = self.run(&mut alone, &[fault.with_duration(self.length.micros())]);
            for arrival in self.arrivals(&disturbed) {
                for rival in rivals.clone() {
                    if self.is_done() {
                        return;
                    }
                    if let Some(injector) = self.stage(&[first, Instance::new(rival, arrival)]) {
                        self.try_fault(injector, fault);
                    }
                }
            }
        }
    }

    /// Returns the best times for a rival to ask for the lock that the holder has in `run`.
    fn arrivals(&self, run: &Run) -> Vec<Instant> {
        let Some(grant) = run.report.history.grants.first() else { return Vec::new() };
        let history = &run.report.history;
        let features = self.design.service.features();
        let lock_delay = features.capped_setting.map_or(Duration::ZERO, |capped| capped.effective);

        // Some leases can be renewed after their expiry, so what counts is the last renewal before the pause.
        let resumed_at = history.pauses.first().map_or(Instant::MAX, |pause| pause.ends_at);
        let renewals = grant.renewals.iter().map(|renewal| renewal.at);
        let renewed_at = renewals.filter(|at| *at < resumed_at).max().unwrap_or(grant.at);
        let expiry = grant.first_expiry.map(|expiry| renewed_at + expiry.since(grant.at));
        let end = grant.first_period().ended_at();

        let mut arrivals =
            Vec::from_iter([expiry, end, end.map(|end| end + lock_delay)].into_iter().flatten());
        // A rival that times the lease itself must watch all of it, and some rivals need no expiry.
        if features.has_client_side_expiry || features.always_grants || arrivals.is_empty() {
            arrivals.push(renewed_at);
        }
        // A rival's own session can decide the outcome, so let it also queue throughout the pause.
        if features.has_sessions {
            arrivals.extend(history.pauses.first().map(|pause| pause.range.from));
        }
        // A job is done twice if the rival gets it between the write and the acknowledgment.
        if features.release_completes_job {
            arrivals.extend(history.writes.first().map(|write| write.decided_at));
        }
        arrivals.dedup();
        arrivals.into_iter().map(|at| at + MILLISECOND).collect()
    }

    /// Keeps `fault` if a version of it does harm that is noticeably shorter than the best so far.
    fn try_fault(&mut self, mut injector: Injector, fault: Move) {
        let moves = [fault.with_duration(self.length.micros() / 100 * 98)];
        let summary = self.runner.run(&mut injector, &moves);
        let Some(mut example) = Counterexample::from_run(Baseline::FaultFree, &moves, summary)
        else {
            return;
        };
        example.remove_unneeded_moves(&mut self.runner, &mut injector);
        example.shrink(&mut self.runner, &mut injector);
        if example.replays(&injector) {
            self.length = example.moves.first().map_or(Duration::ZERO, Move::magnitude);
            example.staged = Some(Box::new(injector));
            self.best = Some(example);
        }
    }
}

/// Cuts every work step outside a loop to at most `limit`.
fn limit_work(design: &mut Scenario, limit: Duration) {
    for step in design.clients.iter_mut().flat_map(|client| &mut client.steps) {
        if let Action::Work(duration) = &mut step.action {
            *duration = limit.min(*duration);
        }
    }
}

/// Returns the pauses, without a length, that start at the worst moments of a holder's `calm` run.
fn worst_pauses(calm: &Run, is_queue: bool) -> Vec<Move> {
    let history = &calm.report.history;
    let mut starts = Vec::new();

    // A lease has the least time left just before a renewal. The first one leaves a rival the most
    // time to overtake the holder, and the last one leaves the holder the least time to notice.
    if let Some(grant) = history.grants.first() {
        let last_write = history.writes.last().map_or(Instant::MAX, |write| write.sent_at);
        let last = grant.renewals.iter().rfind(|renewal| renewal.at <= last_write);
        for renewal in grant.renewals.first().into_iter().chain(last) {
            let request = calm.trace.originating_request(calm.trace.get(renewal.record));
            starts.push(Start::At(request.map_or(renewal.at, |request| request.at) - MILLISECOND));
        }
    }

    // A client cannot notice a pause between two steps.
    let steps = &history.clients[HOLDER.index()].steps;
    for write in history.writes.iter().take(3).chain(history.writes.last()) {
        let started_count = steps.partition_point(|step| Some(step.record) < write.sent_record);
        if let [.., previous, own] = steps[..started_count] {
            starts.push(Start::After(previous.step));
            starts.extend(is_queue.then_some(Start::After(own.step)));
            // Some checks let a write pass only once its client has noticed the loss.
            let notice_time = MILLISECOND.times(10);
            starts.extend(
                (previous.at + notice_time < own.at).then(|| Start::At(own.at - notice_time)),
            );
        }
    }
    starts.dedup();
    starts
        .into_iter()
        .map(|start| Move::Pause { process: HOLDER, start, duration: Duration::ZERO })
        .collect()
}

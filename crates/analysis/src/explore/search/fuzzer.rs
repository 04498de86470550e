//! The last resort of the search: random schedules that combine several faults.
//!
//! The guided search (`race`) stages known ways to do harm, but an unusual program can fail in
//! other ways. The fuzzer works like a coverage-guided fuzzer. It adds one fault (a *move*) at a
//! time to a schedule, aims that move at an event of the previous run, and returns to the schedules
//! that produced a new sequence of grants and decisions. Its random numbers have a fixed seed.

use std::cmp;
use std::collections::BTreeSet;

use crate::explore::execute::counterexample::{Baseline, Counterexample};
use crate::explore::execute::injection_points::StepStart;
use crate::explore::execute::runner::{Runner, first_harm};
use crate::explore::schedule::injector::Injector;
use crate::explore::schedule::lineup::{Instance, with_lineup};
use crate::explore::schedule::moves::{Move, Start, TimedMove};
use crate::explore::schedule::options::FaultBounds;
use crate::explore::search::task::SearchTask;
use leaseline_engine::check::{Monitors, RawFinding};
use leaseline_engine::model::service::FaultEffect;
use leaseline_engine::scenario::step_names;
use leaseline_engine::sim::id::{ProcessId, StepId};
use leaseline_engine::sim::kernel::{Observer, splitmix64};
use leaseline_engine::sim::protocol::{MessageName, Note, Outcome, Payload, RequestKind};
use leaseline_engine::sim::time::{Duration, Instant, Offset};
use leaseline_engine::trace::{Record, RecordKind};

/// The maximum number of moves in a schedule.
pub(crate) const MAX_MOVES: usize = 6;
/// The number of changes made to a schedule before the fuzzer picks another.
const CHANGES_PER_VISIT: usize = 4;
/// The number of events of one kind that a move can aim at. Later ones are mostly endless retries.
const MAX_EVENTS: usize = 48;
/// The number of attempts of a request, and of renewals, that a move can aim at. The first few
/// stand for all the others.
const MAX_REPEATS: u16 = 3;
/// The time between the start of a step and a crash or partition that is aimed at it.
const FAULT_OFFSET: Duration = Duration::from_micros(500);
/// The requests whose messages are disturbed. Writes matter most, so they are listed twice.
const REQUEST_KINDS: [RequestKind; 6] = {
    use RequestKind::{Acquire, Read, Release, Renew, Write};
    [Write, Write, Read, Acquire, Renew, Release]
};

/// A resumable random search of a design with a lock service.
#[derive(Debug)]
pub(crate) struct Fuzzer {
    /// The fault-free scenario, followed by a version with a second instance of a client.
    injectors: Vec<Injector>,
    bounds: FaultBounds,
    /// The schedules worth extending.
    corpus: Vec<Schedule>,
    /// The sequences that some run has produced.
    seen: BTreeSet<Sequence>,
    random: Random,
    runner: Runner,
    /// The events of the latest run.
    events: Events,
    /// The budget, in simulated trace records.
    max_records: u64,
    /// The number of schedules checked so far.
    schedules: u64,
    pub(crate) counterexample: Option<Counterexample>,
}

#[derive(Clone, Debug)]
struct Schedule {
    /// The index in [`Fuzzer::injectors`].
    injector: usize,
    moves: Vec<TimedMove>,
}

impl Fuzzer {
    /// Starts from a fault-free scenario. `suspect` is the client whose access is not covered.
    pub(crate) fn new(
        fault_free: &Injector,
        suspect: ProcessId,
        bounds: FaultBounds,
        runner: Runner,
        max_records: u64,
    ) -> Self {
        let clients = fault_free.plan.clients.iter().enumerate();
        let mut lineup: Vec<_> =
            clients.map(|(index, client)| Instance::new(index, client.starts_at)).collect();
        // A second instance lets the suspect race against itself.
        lineup.push(lineup[suspect.index()]);

        let mut injectors = vec![fault_free.clone()];
        // This fails if the scenario already has the maximum number of clients.
        if let Ok(with_second_instance) = Injector::new(with_lineup(&fault_free.scenario, &lineup))
        {
            injectors.push(with_second_instance);
        }
        let corpus = (0..injectors.len()).map(|injector| Schedule { injector, moves: Vec::new() });
        Self {
            corpus: corpus.collect(),
            injectors,
            bounds,
            seen: BTreeSet::new(),
            random: Random::default(),
            runner,
            events: Events::default(),
            max_records,
            schedules: 0,
            counterexample: None,
        }
    }

    /// Picks a schedule from the corpus, and runs it with one more change each time.
    fn visit(&mut self) {
        // Of two random schedules, prefer the shorter one, which has more room to grow.
        let first = &self.corpus[self.random.below(self.corpus.len())];
        let second = &self.corpus[self.random.below(self.corpus.len())];
        let mut schedule = cmp::min_by_key(first, second, |schedule| schedule.moves.len()).clone();
        // This fills `self.events`, at which the first change aims.
        self.run(&schedule);

        for _ in 0..CHANGES_PER_VISIT {
            if self.is_done() {
                return;
            }
            let mut mutator = Mutator {
                injector: &self.injectors[schedule.injector],
                bounds: self.bounds,
                events: &self.events,
                random: &mut self.random,
            };
            if mutator.change(&mut schedule.moves) {
                self.run(&schedule);
            }
        }
    }

    /// Runs a schedule, and adds it to the corpus if it produces a new sequence.
    fn run(&mut self, schedule: &Schedule) {
        let injector = &mut self.injectors[schedule.injector];
        let moves: Vec<_> = schedule.moves.iter().map(|timed| timed.mv).collect();
        // The monitors need the end of the run, which depends on the moves.
        injector.apply(&moves);
        self.events.reset(injector);
        self.runner.run_with(injector, &moves, &mut self.events);
        self.events.monitors.finish();
        self.schedules += 1;

        let seen_count = self.seen.len();
        self.seen.extend(&self.events.sequences);
        if self.seen.len() > seen_count {
            self.corpus.push(schedule.clone());
        }
        if let Some(harm) = first_harm(&self.events.monitors, None)
            && !self.runner.excuses(&harm)
        {
            self.keep(schedule.injector, &moves, harm);
        }
    }

    /// Simplifies a harmful schedule and keeps it, if it is the simplest so far.
    fn keep(&mut self, injector_index: usize, moves: &[Move], harm: RawFinding) {
        let injector = &mut self.injectors[injector_index];
        let mut example = Counterexample::new(Baseline::FaultFree, moves, harm);
        example.remove_unneeded_moves(&mut self.runner, injector);
        let has_second_instance = injector_index > 0;
        example.staged = has_second_instance.then(|| Box::new(injector.clone()));
        if self.counterexample.as_ref().is_some_and(|old| old.distance() <= example.distance()) {
            return;
        }

        example.shrink(&mut self.runner, injector);
        if !example.replays(injector) {
            return;
        }

        if self.counterexample.is_none() {
            // The first find is rarely the simplest, so spend a little more on looking.
            let extra = self.max_records / 4;
            self.max_records = self.max_records.min(self.runner.record_count + extra);
        }
        self.counterexample = Some(example);
    }
}

impl SearchTask for Fuzzer {
    fn step(&mut self, records: u64) {
        let end = self.runner.record_count.saturating_add(records);
        while !self.is_done() && self.runner.record_count < end {
            self.visit();
        }
    }

    fn is_done(&self) -> bool {
        self.runner.record_count >= self.max_records
    }

    fn schedules(&self) -> u64 {
        self.schedules
    }
}

/// Changes a schedule, given the events of its run. The methods that create a move return `None` if
/// the run has no event to aim it at.
struct Mutator<'a> {
    injector: &'a Injector,
    bounds: FaultBounds,
    events: &'a Events,
    random: &'a mut Random,
}

impl Mutator<'_> {
    /// Adds a move or changes the duration of one. Returns whether that succeeded.
    fn change(&mut self, moves: &mut Vec<TimedMove>) -> bool {
        if moves.len() == MAX_MOVES {
            moves.remove(self.random.below(MAX_MOVES));
        }
        // The width of each range is the weight of that change, in twelfths. An empty schedule has
        // no duration to change, so that share goes to pauses.
        let new_move = match self.random.below(12) {
            0..=2 if !moves.is_empty() => return self.change_duration(moves),
            0..=4 => self.pause(),
            5..=8 => self.message_fault(),
            9 => self.isolation(),
            _ => self.service_fault(),
        };
        moves.extend(new_move);
        new_move.is_some()
    }

    /// Gives a random move a new duration. Returns `false` if that move has no duration.
    fn change_duration(&mut self, moves: &mut [TimedMove]) -> bool {
        let TimedMove { mv, from } = &mut moves[self.random.below(moves.len())];
        if mv.duration().is_none() {
            return false;
        }
        *mv = mv.with_duration(self.duration(*from).micros());
        true
    }

    /// Returns a duration for a move that starts at `from`. It either ends just after a later
    /// [landmark](Events::landmarks), or is long enough to outlast a lease.
    fn duration(&mut self, from: Instant) -> Duration {
        // Landmarks are in time order.
        let first_later = self.events.landmarks.partition_point(|at| *at <= from);
        let duration = match self.random.pick(&self.events.landmarks[first_later..]) {
            // Aim at the event two times out of three.
            Some(at) if self.random.below(3) > 0 => at.since(from) + Duration::from_micros(1),
            // Otherwise, use the longest ordinary duration or twice that.
            _ => {
                let factor = 1 + self.random.below(2) as u64;
                self.bounds.max_duration.times(factor)
            }
        };
        duration.min(self.bounds.max_race_duration)
    }

    /// Pauses a client just before one of its steps.
    fn pause(&mut self) -> Option<TimedMove> {
        let StepStart { client, step, at } = self.random.pick(&self.events.steps)?;
        let client_settings = &self.injector.scenario.clients[client.index()];
        let mut pause_from = |start, from| {
            let mv = Move::Pause { process: client, start, duration: self.duration(from) };
            TimedMove { mv, from }
        };
        let Some(previous) = step.0.checked_sub(1).map(StepId) else {
            // The first step has none before it, so pause from the start of the run.
            return Some(pause_from(Start::At(Instant::ZERO), Instant::ZERO));
        };

        // A scenario can only place a pause after a step that has a name.
        let has_name = step_names(client_settings)[previous.index()].is_some();
        has_name.then(|| pause_from(Start::After(previous), at))
    }

    /// Drops, duplicates or delays a message.
    fn message_fault(&mut self) -> Option<TimedMove> {
        let kind = self.random.pick(&REQUEST_KINDS)?;
        let candidates: Vec<_> =
            self.events.messages.iter().copied().filter(|sent| sent.name.kind == kind).collect();
        let SentMessage { name: message, at } = self.random.pick(&candidates)?;
        let mv = match self.random.below(4) {
            0 => Move::Drop { message },
            // Clients ignore duplicate responses.
            1 if !message.reply => Move::Duplicate { message, after: self.duration(at) },
            _ => Move::Delay { message, by: self.duration(at) },
        };
        Some(TimedMove { mv, from: at })
    }

    /// Crashes a client, or cuts it off from the lock service.
    fn isolation(&mut self) -> Option<TimedMove> {
        let StepStart { client, at, .. } = self.random.pick(&self.events.steps)?;
        let at = at + FAULT_OFFSET;
        let duration = self.duration(at);
        let mv = match self.random.below(3) {
            0 => Move::Crash { process: client, at, restart_after: None },
            1 => Move::Crash { process: client, at, restart_after: Some(duration) },
            _ => {
                let node = self.injector.plan.clients[client.index()].node;
                Move::Cut { between: [client, node], at, duration }
            }
        };
        Some(TimedMove { mv, from: at })
    }

    /// Injects a fault into a node of the lock service, just after a landmark.
    fn service_fault(&mut self) -> Option<TimedMove> {
        let plan = &self.injector.plan;
        let service = plan.coordinator.lock()?;
        let faults = service.system.faults();
        let allowed =
            faults.filter(|fault| self.bounds.resets_tokens || service.is_ordinary(fault));
        let fault = self.random.pick(&allowed.collect::<Vec<_>>())?;
        let node = self.random.pick(&plan.run_info.nodes().collect::<Vec<_>>())?;
        let at = self.random.pick(&self.events.landmarks)? + Duration::from_micros(1);

        let mut duration = None;
        let mut by = None;
        match fault.effect {
            FaultEffect::Stall | FaultEffect::Restart => duration = Some(self.duration(at)),
            FaultEffect::StepClock => {
                let size = self.bounds.max_duration.micros() as i64;
                by = Some(Offset::from_micros(self.random.pick(&[size, -size])?));
            }
            FaultEffect::Notify => {}
        }
        let mv = Move::Service { fault: fault.keyword, node, at, duration, by };
        Some(TimedMove { mv, from: at })
    }
}

/// The monitors of a run, and the events at which the next move can aim.
#[derive(Debug, Default)]
struct Events {
    monitors: Monitors,
    steps: Vec<StepStart>,
    messages: Vec<SentMessage>,
    /// The times at which a grant began or ended, or a resource handled a request.
    landmarks: Vec<Instant>,
    /// The last two notable events, oldest first.
    recent: [Option<Notable>; 2],
    /// Every sequence that the run has produced.
    sequences: Vec<Sequence>,
}

/// Three consecutive notable events. The first sequences of a run have fewer.
type Sequence = [Option<Notable>; 3];

/// An event that shows how the lock and the data changed hands, without its time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Notable {
    /// A resource handled a read or write.
    Decided {
        request: MessageName,
        is_accepted: bool,
    },
    Granted(ProcessId),
    /// The client learned of its grant.
    Believed(ProcessId),
    Denied(ProcessId),
    GrantEnded,
    GrantRevived,
}

#[derive(Clone, Copy, Debug)]
struct SentMessage {
    name: MessageName,
    at: Instant,
}

impl Events {
    fn reset(&mut self, injector: &Injector) {
        self.monitors.reset(&injector.plan.run_info, &injector.plan.config());
        self.steps.clear();
        self.messages.clear();
        self.landmarks.clear();
        self.recent = [None; 2];
        self.sequences.clear();
    }

    /// Extends the sequence with `event`, unless it repeats the previous one.
    fn add_notable(&mut self, event: Notable) {
        let [older, newer] = self.recent;
        if Some(event) != newer {
            self.recent = [newer, Some(event)];
            self.sequences.push([older, newer, Some(event)]);
        }
    }

    fn add_landmark(&mut self, at: Instant) {
        if self.landmarks.len() < MAX_EVENTS {
            self.landmarks.push(at);
        }
    }
}

impl Observer<Payload, Note> for Events {
    fn observe(&mut self, record: &Record) {
        self.monitors.observe(record);
        let Record { at, process, .. } = *record;
        let note = match record.kind {
            RecordKind::Note { note, .. } => note,
            RecordKind::Sent { label, .. } => {
                let name = MessageName::from_label(label);
                let is_late_renewal = name.kind == RequestKind::Renew && name.n > MAX_REPEATS;
                // A fault can only name a message that has a number, and numbers start at 1.
                let is_addressable = name.n > 0;
                if is_addressable && name.attempt <= MAX_REPEATS && !is_late_renewal {
                    self.messages.push(SentMessage { name, at });
                }
                return;
            }
            _ => return,
        };
        match note {
            Note::StepStarted { step, .. } if self.steps.len() < MAX_EVENTS => {
                self.steps.push(StepStart { client: process, step, at });
            }
            Note::Decided(decision) => {
                // All attempts of a request count as the same event.
                let request = MessageName { attempt: 1, ..decision.request };
                let is_accepted = decision.outcome == Outcome::Accepted;
                self.add_notable(Notable::Decided { request, is_accepted });
                self.add_landmark(at);
            }
            Note::Granted { client, .. } => {
                self.add_notable(Notable::Granted(client));
                self.add_landmark(at);
            }
            Note::GrantEnded { .. } => {
                self.add_notable(Notable::GrantEnded);
                self.add_landmark(at);
            }
            Note::GrantRevived { .. } => self.add_notable(Notable::GrantRevived),
            Note::BeliefStarted { .. } => self.add_notable(Notable::Believed(process)),
            Note::Denied { client, .. } => self.add_notable(Notable::Denied(client)),
            _ => {}
        }
    }
}

/// A stream of pseudorandom numbers.
#[derive(Debug, Default)]
struct Random {
    draws: u64,
}

impl Random {
    const SEED: u64 = 0;

    /// Returns a number below `bound`, which must be positive.
    fn below(&mut self, bound: usize) -> usize {
        self.draws += 1;
        (splitmix64(Self::SEED, self.draws) % bound as u64) as usize
    }

    /// Returns a random element, or `None` if there are none.
    fn pick<T: Copy>(&mut self, options: &[T]) -> Option<T> {
        (!options.is_empty()).then(|| options[self.below(options.len())])
    }
}

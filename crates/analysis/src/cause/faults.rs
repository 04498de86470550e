//! A scenario's faults, pauses and clock errors as possible causes.

use crate::cause::Suspect;

use leaseline_engine::model::service::FaultEffect;
use leaseline_engine::report::{Cause, CauseKind, Topic};
use leaseline_engine::run::Run;
use leaseline_engine::scenario::{Clock, Cut, Fault, Names, SERVICE, Scenario};
use leaseline_engine::sim::id::{ProcessId, RecordId};
use leaseline_engine::sim::kernel::Thread;
use leaseline_engine::sim::protocol::{MessageName, Note, RequestKind};
use leaseline_engine::sim::sort::SortCompact as _;
use leaseline_engine::sim::time::{Duration, Instant, Offset};
use leaseline_engine::trace::describe::{self, short_duration};
use leaseline_engine::trace::history::PauseSpan;
use leaseline_engine::trace::{RecordKind, Role, RunInfo};

/// A pause or a fault that happens at some point of a run, unlike the drift of a clock.
pub(super) struct Occurrence {
    pub(super) kind: OccurrenceKind,
    /// The word for it, such as "pause".
    pub(super) noun: &'static str,
    /// The client or Raft replica that it affects, if there is just one.
    pub(super) process: Option<ProcessId>,
    pub(super) has_started: bool,
    /// The records of its start.
    pub(super) records: Vec<RecordId>,
    /// The end of a plain pause: one that has no label, no slices and a running clock.
    pause_end: Option<Instant>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum OccurrenceKind {
    Pause,
    /// A crash or a shutdown.
    Termination,
    /// A partition, a slow link, or a delay, loss or duplicate of one message.
    Network,
    Other,
}

impl Occurrence {
    /// Creates an occurrence that has started, without a process or records.
    const fn new(kind: OccurrenceKind, noun: &'static str) -> Self {
        Self { kind, noun, process: None, has_started: true, records: Vec::new(), pause_end: None }
    }
}

/// Returns all faults, including those that never started.
///
/// The items of each list in the scenario keep their order. Each suspect removes its item by index,
/// so several must be removed from last to first.
pub(super) fn suspects(scenario: &Scenario, run: &Run) -> Vec<Suspect> {
    let mut suspects = process_suspects(scenario, run);
    suspects.extend(fault_suspects(scenario, run));
    suspects.extend(transfer_suspects(scenario, run));
    suspects
}

/// Lets the first of several plain pauses that touch or overlap stand for them all.
pub(super) fn join_pauses(mut suspects: Vec<Suspect>) -> Vec<Suspect> {
    let mut order = Vec::from_iter(0..suspects.len());
    order.sort_compact_by_key(|index| suspects[*index].at);
    for (position, &first) in order.iter().enumerate() {
        for &next in &order[position + 1..] {
            if let Ok([head, tail]) = suspects.get_disjoint_mut([first, next])
                && let (Some(whole), Some(part)) = (&mut head.occurrence, &mut tail.occurrence)
                && let (Some(end), Some(next_end)) = (whole.pause_end, part.pause_end)
                && head.cause.subject == tail.cause.subject
                && tail.at <= end
            {
                let end = end.max(next_end);
                head.cause.predicate =
                    format!("was paused for {}", short_duration(end.since(head.at)));
                whole.pause_end = Some(end);
                whole.records.append(&mut part.records);
                part.pause_end = None;
                tail.continues = Some(first);
            }
        }
    }
    suspects
}

/// Returns the pauses and clock errors of every process.
fn process_suspects(scenario: &Scenario, run: &Run) -> Vec<Suspect> {
    let mut suspects = Vec::new();
    let service = describe::service(&run.plan.run_info);
    suspects.extend(clock_suspects(run, &scenario.service.clock, "service", service, |scenario| {
        &mut scenario.service.clock
    }));

    for (index, client) in scenario.clients.iter().enumerate() {
        let path = format!("clients[{index}]");
        suspects.extend(pause_suspects(scenario, run, index, &path));
        suspects.extend(clock_suspects(run, &client.clock, &path, &client.name, move |scenario| {
            &mut scenario.clients[index].clock
        }));
    }

    for (index, node) in scenario.nodes().iter().enumerate() {
        let list = if scenario.group.is_some() { "group.replicas" } else { "service.nodes" };
        let path = format!("{list}[{index}]");
        // Processes are numbered with the clients first, and then the nodes.
        let process = scenario.clients.len() + index;
        suspects.extend(pause_suspects(scenario, run, process, &path));
        suspects.extend(clock_suspects(run, &node.clock, &path, &node.name, move |scenario| {
            let replicas = scenario.group.as_mut().map(|group| &mut group.replicas);
            &mut replicas.unwrap_or(&mut scenario.service.nodes)[index].clock
        }));
    }

    for (index, resource) in scenario.resources.iter().enumerate() {
        let path = format!("resources[{index}]");
        suspects.extend(clock_suspects(
            run,
            &resource.clock,
            &path,
            &resource.name,
            move |scenario| &mut scenario.resources[index].clock,
        ));
    }
    suspects
}

/// Returns the entries of the scenario's `faults`.
fn fault_suspects(scenario: &Scenario, run: &Run) -> Vec<Suspect> {
    let mut suspects = Vec::new();
    for (index, fault) in scenario.faults.iter().enumerate() {
        let Some(Event { at, subject, predicate }) = describe_fault(scenario, run, fault) else {
            continue;
        };
        let mut occurrence = fault_occurrence(scenario, run, index, at);
        let path = format!("faults[{index}]");
        let mut cause = Cause::new(CauseKind::Fault, topic(fault), path, subject, predicate);
        apply_label(fault.label(), &mut cause, &mut occurrence);
        let suspect = Suspect::new(cause, at, move |scenario| {
            scenario.faults.remove(index);
        });
        suspects.push(suspect.with_occurrence(occurrence));
    }
    suspects
}

/// Rewords a pause or fault that only stands for the event in its `label`.
fn apply_label(label: Option<&str>, cause: &mut Cause, occurrence: &mut Occurrence) {
    let Some(label) = label else { return };
    // A label says more than the general words for its kind of fault.
    let topic = match cause.topic {
        Topic::Pause => Topic::LabeledPause,
        Topic::Partition => Topic::Disruption,
        topic => topic,
    };
    *cause = Cause::new(CauseKind::Fault, topic, cause.path.clone(), "", label);
    occurrence.noun = "fault";
}

/// Returns the occurrence for the scenario's fault at `index`, which starts `at`.
fn fault_occurrence(scenario: &Scenario, run: &Run, index: usize, at: Instant) -> Occurrence {
    use OccurrenceKind::{Network, Other, Termination};
    let history = &run.report.history;
    let names = Names::new(scenario);
    // Only the members of a Raft group matter one by one. The nodes of a lock service do not.
    let member = |name: &str| {
        names.client(name).or_else(|| names.node(name).filter(|_| scenario.group.is_some()))
    };
    let occurrence = |kind, noun, process| Occurrence {
        kind,
        noun,
        process,
        has_started: at <= history.end,
        records: start_records(run, index),
        pause_end: None,
    };

    match &scenario.faults[index] {
        fault @ (Fault::Delay { message, .. }
        | Fault::Drop { message, .. }
        | Fault::Duplicate { message, .. }) => {
            let noun = match fault {
                Fault::Delay { .. } => "delay",
                Fault::Drop { .. } => "dropped message",
                _ => "duplicate",
            };
            let name = names.message(message).ok();
            let sent = history.messages.iter().find(|sent| Some(sent.name) == name);
            let process = name.map(|name| name.client);
            Occurrence {
                has_started: sent.is_some(),
                records: Vec::from_iter(sent.map(|sent| sent.record)),
                ..occurrence(Network, noun, process)
            }
        }
        Fault::Partition { cut, .. } => {
            let process = match cut {
                Cut::All(name) => member(name),
                Cut::Between([from, to]) | Cut::OneWay { from, to } => member(from).or(member(to)),
            };
            occurrence(Network, "partition", process)
        }
        Fault::Slow { between: [one, other], .. } => {
            occurrence(Network, "slow link", member(one).or(member(other)))
        }
        Fault::Crash { process, .. } => occurrence(Termination, "crash", member(process)),
        Fault::Shutdown { process, .. } => occurrence(Termination, "shutdown", member(process)),
        Fault::ForgetFence { .. } => occurrence(Other, "restart", None),
        Fault::Service { fault, .. } => {
            let fault = scenario.service.system.fault(fault);
            occurrence(Other, fault.map_or("fault", |it| it.short_title.unwrap_or(it.title)), None)
        }
    }
}

/// Returns the records that start the scenario's fault at `index`, with the crash, the shutdown or
/// the loss of a fence that follows from them.
fn start_records(run: &Run, index: usize) -> Vec<RecordId> {
    let faults = &run.plan.run_info.faults;
    let spans = run.report.history.faults.iter();
    let spans = spans.filter(|span| faults[usize::from(span.fault)].index == index);
    let mut records: Vec<_> = spans.map(|span| span.start_record).collect();

    for info in faults.iter().filter(|info| info.index == index) {
        let all = &run.trace.records;
        let from_start = &all[all.partition_point(|record| record.at < info.at)..];
        let at_start = from_start.iter().take_while(|record| record.at == info.at);
        let terminations = at_start.filter(|record| {
            let is_termination = match record.kind {
                RecordKind::Note { note: Note::FenceForgotten, .. } => {
                    return records.iter().any(|start| record.cause == Some(*start));
                }
                RecordKind::Crashed => !info.is_shutdown,
                RecordKind::Note { note: Note::ShutdownStarted, .. } => info.is_shutdown,
                _ => false,
            };
            is_termination && info.crashed == Some(record.process)
        });
        let consequences: Vec<_> = terminations.map(|record| record.number).collect();
        records.extend(consequences);
    }
    records
}

/// Returns the leadership transfers of a Raft group.
fn transfer_suspects(scenario: &Scenario, run: &Run) -> Vec<Suspect> {
    let mut suspects = Vec::new();
    for (index, transfer) in scenario.group.iter().flat_map(|group| &group.transfers).enumerate() {
        let path = format!("group.transfers[{index}]");
        let predicate = format!("transferred leadership to {}", transfer.to);
        let subject = transfer.from.to_string();
        let cause = Cause::new(CauseKind::Fault, Topic::Surprise, path, subject, predicate);
        let suspect = Suspect::new(cause, transfer.at, move |scenario| {
            if let Some(group) = &mut scenario.group {
                group.transfers.remove(index);
            }
        });
        suspects.push(suspect.with_occurrence(Occurrence {
            process: Names::new(scenario).node(&transfer.from),
            has_started: transfer.at <= run.report.history.end,
            ..Occurrence::new(OccurrenceKind::Other, "transfer")
        }));
    }
    suspects
}

const fn topic(fault: &Fault) -> Topic {
    match fault {
        Fault::Partition { .. } => Topic::Partition,
        Fault::Delay { .. }
        | Fault::Drop { .. }
        | Fault::Duplicate { .. }
        | Fault::Slow { .. }
        | Fault::Crash { .. }
        | Fault::Shutdown { .. } => Topic::Disruption,
        // Only a clock step has a size.
        Fault::Service { by: Some(_), .. } => Topic::Clock,
        Fault::ForgetFence { .. } | Fault::Service { .. } => Topic::Surprise,
    }
}

/// Returns a suspect for each pause of a process. `path` is the place of that process in the
/// scenario.
fn pause_suspects(scenario: &Scenario, run: &Run, process: usize, path: &str) -> Vec<Suspect> {
    let run_info = &run.plan.run_info;
    let history = &run.report.history;
    let id = ProcessId(process as u8);
    let name = describe::process(run_info, id);
    let is_member = run_info.role(id) == Role::Client || run_info.group.is_some();

    let mut suspects = Vec::new();
    for (number, info) in run_info.pauses.iter().enumerate().filter(|(_, it)| it.process == id) {
        let index = info.index;
        let pause = &scenario.pauses(process)[index];
        // A pause can have several spans, of which the first stands for the pause.
        let span = history.pauses.iter().find(|span| usize::from(span.pause) == number);
        let at = span.map(|span| span.range.from).or(pause.start.at()).unwrap_or(history.end);

        let verb = if info.slices.is_some() { "throttled" } else { "paused" };
        let clock = if info.stops_clock { " with its clock stopped" } else { "" };
        let is_ended_by_crash = |span: &PauseSpan| {
            span.ends_at < span.range.from + pause.duration
                && history.outages_of(id).any(|outage| outage.range.from == span.ends_at)
        };
        let predicate = if span.is_some_and(is_ended_by_crash) {
            format!("was {verb} until it crashed")
        } else {
            format!("was {verb} for {}{clock}", short_duration(pause.duration))
        };
        let subject = describe::pause_subject(info, name);
        let path = format!("{path}.pauses[{index}]");
        let is_ordinary = !info.stops_clock && info.scope != Thread::Renewer;
        let topic = if is_ordinary { Topic::Pause } else { Topic::Surprise };
        let mut cause = Cause::new(CauseKind::Fault, topic, path, subject, predicate);

        let is_plain = pause.label.is_none() && info.slices.is_none() && !info.stops_clock;
        let mut occurrence = Occurrence {
            pause_end: span.filter(|_| is_plain).map(|span| span.ends_at),
            process: is_member.then_some(id),
            has_started: span.is_some(),
            records: Vec::from_iter(span.map(|span| span.start_record)),
            ..Occurrence::new(OccurrenceKind::Pause, "pause")
        };
        apply_label(pause.label.as_deref(), &mut cause, &mut occurrence);
        let suspect = Suspect::new(cause, at, move |scenario| {
            if let Some(pauses) = scenario.pauses_mut(process) {
                pauses.remove(index);
            }
        });
        suspects.push(suspect.with_occurrence(occurrence));
    }
    suspects
}

/// Returns a suspect for a clock's drift, its offset and each of its steps. `clock_mut` locates
/// the clock in a copy of the scenario.
fn clock_suspects(
    run: &Run,
    clock: &Clock,
    path: &str,
    owner: &str,
    clock_mut: impl Fn(&mut Scenario) -> &mut Clock + Copy + 'static,
) -> Vec<Suspect> {
    let cause = |key: &str, predicate: String| {
        let path = format!("{path}.clock.{key}");
        let subject = format!("{owner}'s clock");
        Cause {
            key: Some("clock"),
            ..Cause::new(CauseKind::Fault, Topic::Clock, path, subject, predicate)
        }
    };
    let mut suspects = Vec::new();
    if let Some(rate) = clock.rate_ppm.filter(|rate| *rate != 0) {
        let direction = if rate > 0 { "fast" } else { "slow" };
        let percent = describe::percent(rounded_ppm(rate.unsigned_abs()));
        let predicate = format!("ran {percent}% {direction}");
        suspects.push(Suspect::new(cause("rate_ppm", predicate), Instant::ZERO, move |scenario| {
            clock_mut(scenario).rate_ppm = Some(0);
        }));
    }
    if let Some(offset) = clock.offset.map(Offset::micros).filter(|offset| *offset != 0) {
        let direction = if offset > 0 { "ahead" } else { "behind" };
        let size = short_duration(Duration::from_micros(offset.unsigned_abs()));
        let cause = cause("offset", format!("was {size} {direction}"));
        suspects.push(Suspect::new(cause, Instant::ZERO, move |scenario| {
            clock_mut(scenario).offset = Some(Offset::default());
        }));
    }

    for (index, step) in clock.steps.iter().enumerate() {
        let cause = cause(&format!("steps[{index}]"), clock_step_predicate(step.by));
        let suspect = Suspect::new(cause, step.at, move |scenario| {
            clock_mut(scenario).steps.remove(index);
        });
        suspects.push(suspect.with_occurrence(clock_step_occurrence(run, owner, step.at)));
    }
    suspects
}

/// Returns the occurrence for a step of the clock of the process called `owner`.
fn clock_step_occurrence(run: &Run, owner: &str, at: Instant) -> Occurrence {
    let run_info = &run.plan.run_info;
    let history = &run.report.history;
    let is_owner = |process: &ProcessId| describe::process(run_info, *process) == owner;
    let jumps = history.clock_steps.iter().filter(|jump| jump.at == at && is_owner(&jump.process));

    Occurrence {
        process: run_info.clients().find(is_owner),
        records: jumps.map(|jump| jump.record).collect(),
        has_started: at <= history.end,
        ..Occurrence::new(OccurrenceKind::Other, "clock jump")
    }
}

/// Rounds a clock's drift for a sentence. Beyond 1%, a tenth of a percent is precise enough.
const fn rounded_ppm(ppm: u32) -> u32 {
    const PERCENT: u32 = 10_000;
    const TENTH: u32 = PERCENT / 10;
    if ppm > PERCENT { (ppm + TENTH / 2) / TENTH * TENTH } else { ppm }
}

fn clock_step_predicate(by: Offset) -> String {
    format!("jumped {}", describe::clock_step(by))
}

/// Returns the name that sentences use for a process named in the scenario.
pub(super) fn process_name(run: &Run, name: &str) -> String {
    let name = if name == SERVICE { describe::service(&run.plan.run_info) } else { name };
    name.to_owned()
}

/// A fault in words, such as "A" and "crashed", with its start.
struct Event {
    at: Instant,
    subject: String,
    predicate: String,
}

/// Describes a fault. The fault of a message that was never sent starts at the end of the run.
fn describe_fault(scenario: &Scenario, run: &Run, fault: &Fault) -> Option<Event> {
    let name = |name: &str| process_name(run, name);
    let event = |at: &Instant, subject, predicate| Some(Event { at: *at, subject, predicate });
    let lasting = |predicate: &str, duration: &Option<Duration>| match duration {
        Some(duration) => format!("{predicate} for {}", short_duration(*duration)),
        None => predicate.to_owned(),
    };
    let message_event = |text: &str, predicate: String| {
        let name = Names::new(scenario).message(text).ok()?;
        let history = &run.report.history;
        let message = history.messages.iter().find(|message| message.name == name);
        let at = message.map_or(history.end, |message| message.sent_at);
        let retry = MessageName { attempt: name.attempt.saturating_add(1), ..name };
        let has_retry = history.messages.iter().any(|message| message.name == retry);
        let subject = describe_message(&run.plan.run_info, name);
        // "A's write was lost" would contradict a retry that landed.
        let subject = match name.attempt {
            _ if name.reply || name.kind != RequestKind::Write => subject,
            2.. => format!("a retry of {subject}"),
            _ if has_retry => format!("the first attempt at {subject}"),
            _ => subject,
        };
        event(&at, subject, predicate)
    };

    match fault {
        Fault::Delay { message, by, .. } => {
            message_event(message, format!("was delayed by {}", short_duration(*by)))
        }
        Fault::Drop { message, .. } => message_event(message, "was dropped".to_owned()),
        Fault::Duplicate { message, .. } => {
            message_event(message, "was delivered twice".to_owned())
        }
        Fault::Partition { cut: Cut::All(process), at, duration, .. } => {
            event(at, name(process), lasting("was cut off by a partition", duration))
        }
        Fault::Partition {
            cut: Cut::Between([from, to]) | Cut::OneWay { from, to },
            at,
            duration,
            ..
        } => {
            event(at, name(from), lasting(&format!("was partitioned from {}", name(to)), duration))
        }
        Fault::Slow { between: [one, other], one_way, at, .. } => {
            let subject = format!("messages between {} and {}", name(one), name(other));
            event(at, subject, format!("took {}", short_duration(*one_way)))
        }
        Fault::Crash { process, restart_after: None, at, .. } => {
            event(at, name(process), "crashed".to_owned())
        }
        Fault::Crash { process, restart_after, at, .. } => {
            event(at, name(process), lasting("crashed and was down", restart_after))
        }
        Fault::Shutdown { process, at, .. } => event(at, name(process), "was shut down".to_owned()),
        Fault::ForgetFence { resource, at, .. } => {
            event(at, name(resource), "forgot its fence in a restart".to_owned())
        }
        Fault::Service { fault, node, at, duration, by, .. } => {
            let fault = scenario.service.system.fault(fault)?;
            let info = &run.plan.run_info;
            let first_of_several = info.nodes().next().filter(|_| info.nodes().count() > 1);
            let node = name(
                node.as_deref().unwrap_or(first_of_several.map_or(SERVICE, |it| info.name(it))),
            );
            match fault.effect {
                FaultEffect::StepClock => {
                    event(at, format!("{node}'s clock"), clock_step_predicate((*by)?))
                }
                FaultEffect::Stall => event(at, node, lasting(fault.predicate, duration)),
                FaultEffect::Restart | FaultEffect::Notify => {
                    event(at, node, fault.predicate.to_owned())
                }
            }
        }
    }
}

/// Names a message: "A's renewal", "the response to A's write".
fn describe_message(names: &RunInfo, name: MessageName) -> String {
    let prefix = if name.reply { "the response to " } else { "" };
    format!("{prefix}{}'s {}", names.name(name.client), describe::request(name.kind))
}

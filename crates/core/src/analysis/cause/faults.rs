//! A scenario's faults, pauses and clock errors as possible causes.

use crate::analysis::cause::Suspect;
use crate::model::service::FaultEffect;
use crate::report::{Cause, CauseKind, Topic};
use crate::run::Run;
use crate::scenario::{Clock, Cut, Fault, Names, SERVICE, Scenario};
use crate::sim::id::ProcessId;
use crate::sim::kernel::Thread;
use crate::sim::sort::SortCompact as _;
use crate::sim::time::{Duration, Instant, Offset};
use crate::trace::PauseInfo;
use crate::trace::describe::{self, short_duration};
use crate::trace::history::{Message, PauseSpan};

/// Returns the faults that took effect.
///
/// The items of each list in the scenario keep their order. Each suspect removes its item by index,
/// so several must be removed from last to first.
pub(super) fn suspects(scenario: &Scenario, run: &Run) -> Vec<Suspect> {
    let mut suspects = process_suspects(scenario, run);
    suspects.extend(fault_suspects(scenario, run));
    suspects.extend(transfer_suspects(scenario));
    suspects
}

/// Returns the pauses and clock errors of every process.
fn process_suspects(scenario: &Scenario, run: &Run) -> Vec<Suspect> {
    let mut suspects = Vec::new();
    let service = describe::service(&run.plan.run_info);
    suspects.extend(clock_suspects(&scenario.service.clock, "service", service, |scenario| {
        &mut scenario.service.clock
    }));

    for (index, client) in scenario.clients.iter().enumerate() {
        let path = format!("clients[{index}]");
        suspects.extend(pause_suspects(run, index, &path));
        suspects.extend(clock_suspects(&client.clock, &path, &client.name, move |scenario| {
            &mut scenario.clients[index].clock
        }));
    }

    for (index, node) in scenario.nodes().iter().enumerate() {
        let list = if scenario.group.is_some() { "group.replicas" } else { "service.nodes" };
        let path = format!("{list}[{index}]");
        // Processes are numbered with the clients first, and then the nodes.
        let process = scenario.clients.len() + index;
        suspects.extend(pause_suspects(run, process, &path));
        suspects.extend(clock_suspects(&node.clock, &path, &node.name, move |scenario| {
            let replicas = scenario.group.as_mut().map(|group| &mut group.replicas);
            &mut replicas.unwrap_or(&mut scenario.service.nodes)[index].clock
        }));
    }

    for (index, resource) in scenario.resources.iter().enumerate() {
        let path = format!("resources[{index}]");
        suspects.extend(clock_suspects(&resource.clock, &path, &resource.name, move |scenario| {
            &mut scenario.resources[index].clock
        }));
    }
    suspects
}

/// Returns the entries of the scenario's `faults` that took effect.
fn fault_suspects(scenario: &Scenario, run: &Run) -> Vec<Suspect> {
    let mut suspects = Vec::new();
    for (index, fault) in scenario.faults.iter().enumerate() {
        let Some(Event { at, subject, predicate }) = describe_fault(scenario, run, fault) else {
            continue;
        };
        let path = format!("faults[{index}]");
        let cause = Cause::new(CauseKind::Fault, topic(fault), path, subject, predicate);
        suspects.push(Suspect::new(cause, at, move |scenario| {
            scenario.faults.remove(index);
        }));
    }
    suspects
}

/// Returns the leadership transfers of a Raft group.
fn transfer_suspects(scenario: &Scenario) -> Vec<Suspect> {
    let mut suspects = Vec::new();
    for (index, transfer) in scenario.group.iter().flat_map(|group| &group.transfers).enumerate() {
        let path = format!("group.transfers[{index}]");
        let predicate = format!("transferred leadership to {}", transfer.to);
        let subject = transfer.from.to_string();
        let cause = Cause::new(CauseKind::Fault, Topic::Surprise, path, subject, predicate);
        suspects.push(Suspect::new(cause, transfer.at, move |scenario| {
            if let Some(group) = &mut scenario.group {
                group.transfers.remove(index);
            }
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

/// A pause's settings, and one period for which it lasted.
struct Pause<'a> {
    info: &'a PauseInfo,
    span: &'a PauseSpan,
}

/// Returns a suspect for each pause of a process that began during the run. `path` is the place of
/// that process in the scenario.
fn pause_suspects(run: &Run, process: usize, path: &str) -> Vec<Suspect> {
    let run_info = &run.plan.run_info;
    let id = ProcessId(process as u8);
    let mut pauses = Vec::new();
    for span in run.report.history.pauses_of(id) {
        pauses
            .extend(run_info.pauses.get(usize::from(span.pause)).map(|info| Pause { info, span }));
    }
    // A pause can have several spans, of which the first stands for the pause.
    pauses.sort_compact_by_key(|pause| pause.info.index);
    pauses.dedup_by_key(|pause| pause.info.index);

    let suspects = pauses.into_iter().map(|Pause { info, span }| {
        let index = info.index;
        let at = span.range.from;
        let verb = if info.slices.is_some() { "throttled" } else { "paused" };
        let clock = if info.stops_clock { " with its clock stopped" } else { "" };
        let predicate = format!("was {verb} for {}{clock}", short_duration(span.ends_at.since(at)));
        let subject = describe::pause_subject(info, describe::process(run_info, id));
        let path = format!("{path}.pauses[{index}]");
        let is_ordinary = !info.stops_clock && info.scope != Thread::Renewer;
        let topic = if is_ordinary { Topic::Pause } else { Topic::Surprise };
        let cause = Cause::new(CauseKind::Fault, topic, path, subject, predicate);
        Suspect::new(cause, at, move |scenario| {
            if let Some(pauses) = scenario.pauses_mut(process) {
                pauses.remove(index);
            }
        })
    });
    suspects.collect()
}

/// Returns a suspect for a clock's drift, its offset and each of its steps. `clock_mut` locates
/// the clock in a copy of the scenario.
fn clock_suspects(
    clock: &Clock,
    path: &str,
    owner: &str,
    clock_mut: impl Fn(&mut Scenario) -> &mut Clock + Copy + 'static,
) -> Vec<Suspect> {
    let cause = |key: &str, predicate: String| {
        let path = format!("{path}.clock.{key}");
        let subject = format!("{owner}'s clock");
        Cause::new(CauseKind::Fault, Topic::Clock, path, subject, predicate)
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
        suspects.push(Suspect::new(cause, step.at, move |scenario| {
            clock_mut(scenario).steps.remove(index);
        }));
    }
    suspects
}

/// Rounds a clock's drift for a sentence. Beyond 1%, a tenth of a percent is precise enough.
const fn rounded_ppm(ppm: u32) -> u32 {
    const PERCENT: u32 = 10_000;
    const TENTH: u32 = PERCENT / 10;
    if ppm > PERCENT { (ppm + TENTH / 2) / TENTH * TENTH } else { ppm }
}

fn clock_step_predicate(by: Offset) -> String {
    format!("was set {}", describe::clock_step(by))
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

/// Describes a fault. Returns `None` if its message was never sent.
fn describe_fault(scenario: &Scenario, run: &Run, fault: &Fault) -> Option<Event> {
    let name = |name: &str| process_name(run, name);
    let event = |at: &Instant, subject, predicate| Some(Event { at: *at, subject, predicate });
    let lasting = |predicate: &str, duration: &Option<Duration>| match duration {
        Some(duration) => format!("{predicate} for {}", short_duration(*duration)),
        None => predicate.to_owned(),
    };
    let message_event = |text: &str, predicate: String| {
        let name = Names::new(scenario).message(text).ok()?;
        let message = run.report.history.messages.iter().find(|message| message.name == name)?;
        event(&message.sent_at, describe_message(run, message), predicate)
    };

    match fault {
        Fault::Delay { message, by } => {
            message_event(message, format!("was delayed by {}", short_duration(*by)))
        }
        Fault::Drop { message } => message_event(message, "was lost".to_owned()),
        Fault::Duplicate { message, .. } => {
            message_event(message, "was delivered twice".to_owned())
        }
        Fault::Partition { cut: Cut::All(process), at, duration } => {
            event(at, name(process), lasting("was cut off by a partition", duration))
        }
        Fault::Partition {
            cut: Cut::Between([from, to]) | Cut::OneWay { from, to },
            at,
            duration,
        } => event(at, name(from), lasting(&format!("was cut off from {}", name(to)), duration)),
        Fault::Slow { between: [one, other], one_way, at, .. } => {
            let subject = format!("messages between {} and {}", name(one), name(other));
            event(at, subject, format!("took {}", short_duration(*one_way)))
        }
        Fault::Crash { process, restart_after: None, at } => {
            event(at, name(process), "crashed".to_owned())
        }
        Fault::Crash { process, restart_after, at } => {
            event(at, name(process), lasting("was down", restart_after))
        }
        Fault::Shutdown { process, at, .. } => event(at, name(process), "was shut down".to_owned()),
        Fault::ForgetFence { resource, at } => {
            event(at, name(resource), "forgot its fence in a restart".to_owned())
        }
        Fault::Service { fault, node, at, duration, by } => {
            let fault = scenario.service.system.fault(fault)?;
            let node = name(node.as_deref().unwrap_or(SERVICE));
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
fn describe_message(run: &Run, Message { name, .. }: &Message) -> String {
    let prefix = if name.reply { "the response to " } else { "" };
    format!("{prefix}{}'s {}", run.plan.run_info.name(name.client), describe::request(name.kind))
}

//! Changes to a scenario that must not change its outcome, tried on generated scenarios with every
//! lock service and preset.

use fastrand::Rng;
use leaseline_analysis::explore::{Budget, Options, is_covered, without_faults};
use leaseline_engine::model::service::FaultEffect;
use leaseline_engine::scenario::{Client, Fault, FaultTime, Pause, PauseStart, print, step_names};
use leaseline_engine::sim::id::{FencingToken, ProcessId};
use leaseline_engine::sim::protocol::{LeaseOverrides, Note, Outcome, Reason, RenewsUntil, Ttl};
use leaseline_engine::sim::time::{Duration, Instant, Offset, TimeRange};
use leaseline_engine::trace::RecordKind;
use leaseline_engine::trace::history::Message;
use leaseline_engine::verdict::FindingId;
use leaseline_engine::{Document, Rating, Run, Scenario, WarningKind};
use leaseline_verify::fixtures::explore_until_known;
use leaseline_verify::fixtures::parse;
use leaseline_verify::random::{self, Coordinator};
use leaseline_verify::reasons::{crowded_run, random_run};
use leaseline_verify::{Validity, cases};
use serde_json::{Value, json};

use crate::laws::services;

/// What a run comes to, without any names or wording.
#[derive(Debug, PartialEq)]
struct Outcomes {
    grants: Vec<Grant>,
    decisions: Vec<Decision>,
    findings: Vec<FindingId>,
}

#[derive(Debug, PartialEq)]
struct Grant {
    client: ProcessId,
    token: Option<FencingToken>,
    held: Vec<TimeRange>,
}

#[derive(Debug, PartialEq)]
struct Decision {
    at: Instant,
    client: ProcessId,
    resource: ProcessId,
    is_write: bool,
    outcome: Outcome,
    reason: Option<Reason>,
}

impl Outcomes {
    fn of(run: &Run) -> Self {
        let history = &run.report.history;
        let grants = history.grants.iter().map(|grant| Grant {
            client: grant.client,
            token: grant.token,
            held: grant.held.clone(),
        });
        let decisions = history.writes.iter().chain(&history.reads).map(|operation| Decision {
            at: operation.decided_at,
            client: operation.client,
            resource: operation.resource,
            is_write: operation.is_write,
            outcome: operation.outcome,
            reason: operation.reason,
        });
        let mut findings: Vec<_> = run.report.findings.iter().map(|finding| finding.id).collect();
        findings.sort();
        Self { grants: grants.collect(), decisions: decisions.collect(), findings }
    }
}

fn run(scenario: &Scenario) -> Run {
    scenario.run().unwrap_or_else(|errors| panic!("{errors}\n{}", json!(scenario)))
}

/// Rates a design with a search that is too short to be slow.
fn rating(scenario: &Scenario) -> Rating {
    let options = Options::default().with_budget(Budget { singles: 2_000, pairs: 1, shards: 1 });
    explore_until_known(scenario, options, 1_000).rating
}

/// Returns a scenario with a fixed end that uses `service`, or any Raft group if that is `None`.
fn generate(rng: &mut Rng, service: Option<&Value>, validity: &mut Validity) -> Scenario {
    // Some lock services reject some settings and faults.
    loop {
        let choices: Vec<_> = (0..500).map(|_| rng.u32(..)).collect();
        let mut file = print(&match service {
            None => random::document(Coordinator::Raft, &choices).scenario,
            Some(_) if rng.u8(..3) == 0 => crowded_run(rng.u64(..)),
            Some(_) => random_run(rng.u64(..)),
        });
        if let Some(service) = service {
            file["service"] = service.clone();
            file["until"] = json!("90s");
        }
        let Some(Document { mut scenario, .. }) = validity.keep(Document::from_value(file)) else {
            continue;
        };
        let history = run(&scenario).report.history;
        // The limit counts records, and each change below adds some.
        if history.messages.len() < 5_000 && !history.is_truncated {
            scenario.until = Some(history.end);
            return scenario;
        }
    }
}

/// Asserts that a generated scenario has the outcomes and the rating of each copy that `change`
/// makes of it. `change` may first adapt the scenario itself.
fn check_law(change: impl Fn(&mut Rng, &mut Scenario) -> Vec<Scenario>) {
    let services = services();
    let coordinators: Vec<_> = services.iter().map(Some).chain([None]).collect();
    let count = cases::<usize>(10) * coordinators.len();
    let mut compared = 0;
    let mut originals = Validity::default();
    let mut changes = Validity::default();
    for (seed, coordinator) in coordinators.iter().cycle().take(count).enumerate() {
        let rng = &mut Rng::with_seed(seed as u64);
        let mut scenario = generate(rng, *coordinator, &mut originals);
        let mut copies = change(rng, &mut scenario);
        // For example, a Raft client cannot restart, and several throttles have a limit on their slices.
        copies.retain(|copy| changes.keep(Document::from_value(print(copy))).is_some());
        let expected = Outcomes::of(&run(&scenario));
        for (index, copy) in copies.iter().enumerate() {
            let context = || format!("seed {seed}\n{}\n{}", json!(scenario), json!(copy));
            assert_eq!(Outcomes::of(&run(copy)), expected, "{}", context());
            assert_eq!(is_covered(copy), is_covered(&scenario), "{}", context());
            // A search is slow, so each coordinator gets only one.
            if index == 0 && seed < coordinators.len() {
                assert_eq!(rating(copy), rating(&scenario), "{}", context());
            }
        }
        compared += copies.len();
    }
    assert!(compared > count / 5, "only {compared} copies were compared");
    originals.assert_at_most(20);
    changes.assert_at_most(5);
}

/// Returns a duration of up to `max_millis`. Half are short, so that they fall within an exchange.
fn duration(rng: &mut Rng, max_millis: u64) -> Duration {
    let max_millis = if rng.bool() { max_millis } else { max_millis.min(300) };
    Duration::from_millis(rng.u64(1..=max_millis))
}

/// Returns a copy with one more item at the end of the list under `key` in the object at `pointer`.
fn with_item(scenario: &Scenario, pointer: &str, key: &str, item: Value) -> Scenario {
    let mut file = print(scenario);
    let list = &mut file.pointer_mut(pointer).expect("an object")[key];
    *list = list.as_array().into_iter().flatten().cloned().chain([item]).collect();
    parse(&file)
}

fn with_fault(scenario: &Scenario, fault: Value) -> Scenario {
    with_item(scenario, "", "faults", fault)
}

#[test]
fn a_copy_of_a_reply_changes_nothing() {
    check_law(|rng, scenario| {
        let original = run(scenario);
        let messages = &original.report.history.messages;
        let is_candidate = |reply: &&Message| {
            let mut namesakes = messages.iter().filter(|it| it.name == reply.name);
            // The exception: a copy stands in for an original that is lost or has to be retransmitted.
            let arrives = namesakes.all(|it| {
                let RecordKind::Sent { arrives_at, .. } = original.trace.get(it.record).kind else {
                    return false;
                };
                it.arrival.is_some_and(|it| it.loss.is_none() && Some(it.at) == arrives_at)
            });
            reply.name.reply && reply.name.is_addressable() && arrives
        };
        let mut replies: Vec<_> = messages.iter().filter(is_candidate).collect();
        rng.shuffle(&mut replies);
        let duplicate = |reply: &&Message| {
            let message = reply.name.format(original.name(reply.name.client));
            json!({ "duplicate": { "message": message, "after": duration(rng, 20_000).to_string() } })
        };
        let faults: Vec<_> = replies.iter().take(4).map(duplicate).collect();
        faults.into_iter().map(|fault| with_fault(scenario, fault)).collect()
    });
}

/// Returns two periods that touch or overlap, and whose union is `whole`.
fn split(rng: &mut Rng, whole: FaultTime) -> [FaultTime; 2] {
    let length = whole.duration.map_or(10_000_000, Duration::micros);
    let head = rng.u64(1..length);
    let offset = if rng.bool() { head } else { rng.u64(0..head) };
    let first = FaultTime { duration: Some(Duration::from_micros(head)), ..whole };
    let second = FaultTime {
        start: whole.start + Duration::from_micros(offset),
        duration: whole.duration.map(|_| Duration::from_micros(length - offset)),
    };
    if rng.bool() { [first, second] } else { [second, first] }
}

#[test]
fn a_split_fault_acts_as_its_union() {
    check_law(|rng, scenario| {
        let system = scenario.service.system;
        let outages = system.faults().filter(|fault| fault.effect == FaultEffect::Restart);
        if let Some(outage) =
            rng.choice(Vec::from_iter(outages)).filter(|_| scenario.group.is_none())
        {
            let [at, length] = [(); 2].map(|()| duration(rng, 15_000).to_string());
            *scenario =
                with_fault(scenario, json!({ "at": at, "for": length, "service": outage.keyword }));
        }

        let mut copies = Vec::new();
        for (index, whole) in scenario.faults.iter().enumerate() {
            let Some(time) = whole.time() else { continue };
            // Without a duration, most faults of the lock service take no time.
            let is_instant = matches!(whole, Fault::Service { .. } | Fault::ForgetFence { .. });
            if time.duration.map_or(is_instant, |it| it.micros() < 2) {
                continue;
            }
            let parts = split(rng, time).map(|time| {
                let mut part = whole.clone();
                part.set_time(time);
                part
            });
            let mut copy = scenario.clone();
            copy.faults.splice(index..=index, parts);
            copies.push(copy);
        }
        copies
    });
}

#[test]
fn a_split_pause_acts_as_its_union() {
    check_law(|rng, scenario| {
        let history = run(scenario).report.history;
        let mut copies = Vec::new();
        for (client, Client { pauses, .. }) in scenario.clients.iter().enumerate() {
            // The exception: a pause dies with its process, but a later part can catch the next one.
            if history.outages_of(ProcessId(client as u8)).any(|outage| outage.has_ended) {
                continue;
            }
            for (index, whole) in pauses.iter().enumerate() {
                let Some(start) = whole.start.at() else { continue };
                let parts =
                    split(rng, FaultTime { start, duration: Some(whole.duration) }).map(|time| {
                        Pause {
                            start: PauseStart::At(time.start),
                            duration: time.duration.expect("a pause has an end"),
                            ..whole.clone()
                        }
                    });
                let mut copy = scenario.clone();
                copy.clients[client].pauses.splice(index..=index, parts);
                copies.push(copy);
            }
        }
        copies
    });
}

#[test]
fn two_pauses_after_one_step_act_as_their_sum() {
    check_law(|rng, scenario| {
        let client = rng.usize(..scenario.clients.len());
        let names = step_names(&scenario.clients[client]).into_iter().flatten();
        let Some(step) = rng.choice(Vec::from_iter(names)) else { return Vec::new() };
        let pause = |duration| Pause {
            start: PauseStart::After(step.clone()),
            duration,
            ..Pause::default()
        };
        let parts = [(); 3].map(|()| duration(rng, 8_000));
        let mut copy = scenario.clone();
        copy.clients[client].pauses.extend(parts.map(pause));
        scenario.clients[client].pauses.push(pause(parts[0] + parts[1] + parts[2]));
        vec![copy]
    });
}

#[test]
fn a_pause_or_shutdown_after_an_exit_changes_nothing() {
    check_law(|rng, scenario| {
        let original = run(scenario);
        let mut copies = Vec::new();
        for (index, history) in original.report.history.clients.iter().enumerate() {
            let exit = history.notes.iter().rfind(|it| matches!(it.note, Note::Exited { .. }));
            // The exceptions: a thread that renews for ever keeps its process alive, and a crash or
            // an earlier shutdown can bring a new one.
            let lives_on =
                original.plan.clients[index].lease.renewal.renews_until == RenewsUntil::Forever;
            let mut outages = original.report.history.outages_of(ProcessId(index as u8));
            let Some(exit) = exit.filter(|_| !lives_on && outages.all(|it| !it.has_ended)) else {
                continue;
            };

            let at = (exit.at + duration(rng, 5_000)).to_string();
            let length = duration(rng, 20_000).to_string();
            let pause = json!({ "at": at, "for": length, "cause": rng.choice(["gc", "suspend"]) });
            copies.push(with_item(scenario, &format!("/clients/{index}"), "pauses", pause));

            if scenario.group.is_none() {
                let process = &scenario.clients[index].name;
                let shutdown = json!({ "process": process, "restart_after": length });
                copies.push(with_fault(scenario, json!({ "at": at, "shutdown": shutdown })));
            }
        }
        copies
    });
}

#[test]
fn a_fault_after_all_work_or_of_an_unsent_message_changes_nothing() {
    check_law(|rng, scenario| {
        // Faults of the scenario's own would hide the findings that need a run without any.
        if rng.bool() {
            *scenario = without_faults(scenario);
        }
        let original = run(scenario);
        let history = &original.report.history;
        let client = scenario.clients[0].name.clone();
        let unsent = json!({ "drop": { "message": format!("{client}.write#1.try9999") } });
        let mut copies = vec![with_fault(scenario, unsent)];

        // A client has not finished while it has a lease, believes so, or has a message on the way.
        let program_ends: Option<Vec<_>> =
            history.clients.iter().map(|it| it.program_end).collect();
        let leases = history.grants.iter().flat_map(|grant| grant.held.iter().copied());
        let lease_ends = leases.chain(history.beliefs().map(|it| it.range)).map(|range| range.to);
        let arrivals = history.messages.iter().flat_map(Message::arrivals).map(|it| it.at);
        if let Some(ends) = program_ends.filter(|_| scenario.group.is_none()) {
            let end = ends.into_iter().chain(lease_ends).chain(arrivals).max().unwrap_or_default();
            let at = (end + duration(rng, 5_000)).to_string();
            copies.extend(
                [
                    json!({ "at": at, "partition": client }),
                    json!({ "at": at, "crash": { "process": client } }),
                    json!({ "at": at, "for": "20s", "service": "restart" }),
                ]
                .map(|it| with_fault(scenario, it)),
            );
        }
        copies
    });
}

#[test]
fn an_ignored_setting_changes_nothing() {
    check_law(|rng, scenario| {
        let offset = Offset::from_micros(rng.i64(..) % 100_000_000);
        scenario.service.clock.offset = scenario.group.is_none().then_some(offset);
        if !scenario.service.features().has_ttl && scenario.group.is_none() {
            scenario.clients[0].lease.ttl = Some(Ttl::After(Duration::from_millis(300)));
        }
        let warnings: Vec<_> = run(scenario).warnings;
        let is_ignored = |path: String| {
            warnings.iter().any(|it| it.path == path && it.kind == WarningKind::IgnoredSetting)
        };

        let mut copies = Vec::new();
        for index in 0..scenario.clients.len() {
            for key in LeaseOverrides::KEYS {
                if is_ignored(format!("clients[{index}].lease.{key}")) {
                    copies.push_mut(scenario.clone()).clients[index].lease.clear(key);
                }
            }
        }
        rng.shuffle(&mut copies);
        copies.truncate(8);
        if is_ignored("service.clock.offset".to_owned()) {
            copies.push_mut(scenario.clone()).service.clock.offset = None;
        }
        copies
    });
}

/// Replaces a name wherever it is a whole string, or the start of a message's name.
pub(crate) fn rename(value: &mut Value, old: &str, new: &str) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| rename(item, old, new)),
        Value::Object(map) => map.values_mut().for_each(|item| rename(item, old, new)),
        Value::String(text) if text == old || text.starts_with(&format!("{old}.")) => {
            text.replace_range(..old.len(), new);
        }
        _ => {}
    }
}

#[test]
fn new_names_change_nothing() {
    check_law(|_, scenario| {
        let mut file = print(scenario);
        let clients = scenario.clients.iter().map(|client| &client.name);
        let resources = scenario.resources.iter().map(|resource| &resource.name);
        // The new names sort in the opposite order.
        for (index, name) in clients.chain(resources).enumerate() {
            rename(&mut file, name, &format!("n{}", 99 - index));
        }
        vec![parse(&file)]
    });
}

//! Randomized checks of the answer "Protected". The tests run a sample, and `./dev guarantee-check`
//! runs thousands of designs. See `docs/reference/guarantees.md`.
//!
//! A *design* is a scenario without faults, and a *schedule* adds start times, pauses and faults to
//! it. A design is *covered* if the guarantee analysis finds that a check guards each of its reads
//! and writes. The *oracle* judges harm independently of the monitors.

mod design;
mod oracle;
mod schedule;

pub use oracle::Damage;
pub use schedule::{Attack, harmful_schedules};

use std::collections::BTreeSet;

use fastrand::Rng;
use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::{Budget, Conclusion, Options};
use leaseline_analysis::guarantee::Guarantee;
use leaseline_engine::model::service::System;
use leaseline_engine::scenario::{Action, Client, Resource, Step};
use leaseline_engine::sim::kernel::Observer as _;
use leaseline_engine::sim::protocol::Outcome;
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::{Document, Rating, Run, Scenario, Verdict};
use serde_json::value::Index;
use serde_json::{Value, json};

use design::{covered_design, design};
use oracle::Oracle;

/// The number of Raft groups that follow the lock services in a cycle of seeds.
const GROUPS_PER_CYCLE: usize = 3;

/// Returns the lock service for a seed, or `None` for a Raft group. Consecutive seeds cycle through
/// all lock services and a few groups.
fn system(seed: u64) -> Option<System> {
    System::ALL.get(seed as usize % (System::ALL.len() + GROUPS_PER_CYCLE)).copied()
}

/// Returns a random design without faults. Consecutive seeds cycle through all lock services.
pub fn random_design(seed: u64) -> Scenario {
    design(&mut Rng::with_seed(seed), system(seed))
}

/// Checks that none of `count` schedules within its assumptions harms a covered design. Then runs a
/// tenth as many unrestricted schedules, and checks that the analysis does not cover a harmful one.
///
/// The error contains a minimized scenario file.
pub fn check_soundness(seed: u64, count: usize) -> Result<(), String> {
    let rng = &mut Rng::with_seed(seed);
    let design = covered_design(rng, system(seed));
    let excluded: Vec<_> =
        guarantee(&design).assumptions.iter().map(|assumption| assumption.breach).collect();

    // A fault in a scenario is never assumed away, so the analysis of a harmful schedule must
    // report a gap even if that schedule breaks an assumption.
    let within_assumptions = harmful_schedules(rng, &design, &excluded, count).next();
    let unrestricted = || {
        let mut attacks = harmful_schedules(rng, &design, &[], count / 10);
        attacks.find(|attack| guarantee(&attack.scenario).is_covered())
    };
    let Some(Attack { scenario, .. }) = within_assumptions.or_else(unrestricted) else {
        return Ok(());
    };

    let scenario = minimize(scenario, is_covered_and_harmed);
    let harm = scenario.run().expect("a valid scenario").report.headline;
    Err(format!("seed {seed}: a covered design is harmed. {harm}\n{}", json!(scenario)))
}

/// Returns whether one of `count` schedules harms a random design, or `None` if that design is
/// covered. The share of uncovered designs that are harmed shows how effective the schedules are.
pub fn harms_uncovered_design(seed: u64, count: usize) -> Option<bool> {
    let rng = &mut Rng::with_seed(seed);
    let design = design(rng, system(seed));
    let is_covered = guarantee(&design).is_covered();
    (!is_covered).then(|| harmful_schedules(rng, &design, &[], count).next().is_some())
}

/// Checks that the monitors report harm whenever the oracle sees damage in one of `count` schedules
/// of a random design. Returns the kinds of damage seen.
///
/// The error contains a minimized scenario file.
pub fn check_monitors(seed: u64, count: usize) -> Result<BTreeSet<Damage>, String> {
    let rng = &mut Rng::with_seed(seed);
    let design = design(rng, system(seed));
    let mut seen = BTreeSet::new();
    for Attack { scenario, is_violated, damage } in harmful_schedules(rng, &design, &[], count) {
        if !is_violated {
            let scenario = minimize(scenario, has_unreported_damage);
            return Err(format!("seed {seed}: {damage:?} is not reported.\n{}", json!(scenario)));
        }
        seen.extend(damage);
    }
    Ok(seen)
}

/// Returns the damage that the oracle sees in a run.
pub fn damage(run: &Run) -> BTreeSet<Damage> {
    let mut oracle = Oracle::default();
    run.trace.records.iter().for_each(|record| oracle.observe(record));
    oracle.damage(&run.plan)
}

fn has_unreported_damage(scenario: &Scenario) -> bool {
    scenario
        .run()
        .is_ok_and(|run| run.report.verdict != Verdict::Harmful && !damage(&run).is_empty())
}

/// Checks that a covered design is Protected with the default budget if and only if it is Protected
/// with `--thorough`. An uncovered design is never Protected.
pub fn check_thorough_answer(seed: u64) -> Result<(), String> {
    let rng = &mut Rng::with_seed(seed);
    let design = covered_design(rng, system(seed));
    let explore =
        |budget| design.explore(Options::default().with_budget(budget)).expect("a valid design");
    let quick = explore(Budget::QUICK);
    let thorough = explore(Budget::THOROUGH);
    if (quick.rating == Rating::Protected) == (thorough.rating == Rating::Protected) {
        return Ok(());
    }
    Err(format!("seed {seed}: {}\n{}", thorough.sentence, json!(design)))
}

/// Checks that the analysis of a design does not depend on its timing or on a copy of a client.
pub fn check_stable_analysis(seed: u64) -> Result<(), String> {
    let rng = &mut Rng::with_seed(seed);
    let design = design(rng, system(seed));
    let differs = |design: &Scenario| {
        guarantee(design).is_covered() != guarantee(&vary(seed, design)).is_covered()
    };
    if !differs(&design) {
        return Ok(());
    }
    let design = minimize(design, differs);
    let varied = json!(vary(seed, &design));
    Err(format!("seed {seed}: only one of these designs is covered.\n{}\n{varied}", json!(design)))
}

/// Checks that whether a design is Protected does not depend on its timing, on a copy of a client,
/// or on the bounds and budget of the search.
pub fn check_stable_answer(seed: u64) -> Result<(), String> {
    let rng = &mut Rng::with_seed(seed);
    let generate = if rng.bool() { covered_design } else { design };
    let design = generate(rng, system(seed));
    let varied = vary(seed, &design);

    let mut explore = |scenario: &Scenario, options: Options| {
        let records = pick(rng, &[1, 2000, 20_000]);
        let budget = Budget { singles: records, pairs: records, shards: 1 };
        scenario.explore(options.with_budget(budget)).expect("a valid design")
    };
    let first = explore(&design, Options::default().with_moves(1));
    let second = explore(&varied, Options::default().with_moves(2));
    if (first.rating == Rating::Protected) == (second.rating == Rating::Protected) {
        return Ok(());
    }

    // One exception: once tokens have started over, a fence rejects the next holder only if
    // enough earlier ones have raised it. Another instance can therefore block a protected design.
    let checks_tokens = |resource: &Resource| {
        resource.check.iter().flat_map(|checks| checks.as_slice()).any(|it| it.compares_tokens())
    };
    let blocks_writes = |it: &Conclusion| it.rating == Rating::Blocked && it.needs_no_fault;
    let is_locked_out = varied.clients.len() > design.clients.len()
        && blocks_writes(&second)
        && design.resources.iter().any(checks_tokens);
    // Conversely, another instance can raise the tokens above a fence that starts out high.
    let is_let_in = varied.clients.len() > design.clients.len()
        && blocks_writes(&first)
        && design.resources.iter().any(|it| checks_tokens(it) && it.highest_token.is_some());
    // A client that fences itself out may retry forever, and the timing decides who writes first.
    let fences_itself_out = |own: &Client| {
        own.steps
            .iter()
            .any(|it| matches!(&it.action, Action::FenceOut { client, .. } if *client == own.name))
    };
    let is_self_inflicted = [first.rating, second.rating].contains(&Rating::Blocked)
        && design.clients.iter().any(fences_itself_out);
    // Finally, work that outlasts its lease can have every write rejected.
    let drops_all = |conclusion: &Conclusion, scenario| {
        conclusion.rating == Rating::Blocked && rejects_every_write(scenario)
    };
    if is_locked_out
        || is_let_in
        || is_self_inflicted
        || drops_all(&first, &design)
        || drops_all(&second, &varied)
    {
        return Ok(());
    }

    let describe = |conclusion: &Conclusion, scenario: &Scenario| {
        format!("{:?}: {}\n{}", conclusion.rating, conclusion.sentence, json!(scenario))
    };
    Err(format!(
        "seed {seed}: only one of these designs is Protected.\n{}\n{}",
        describe(&first, &design),
        describe(&second, &varied)
    ))
}

fn rejects_every_write(design: &Scenario) -> bool {
    let run = Scenario { until: None, ..design.clone() }.run().expect("a valid design");
    let writes = &run.report.history.writes;
    !writes.is_empty() && writes.iter().all(|write| write.outcome == Outcome::Rejected)
}

/// Changes what is not part of a design: start times, work durations, the end of the run and the
/// number of instances of a client.
fn vary(seed: u64, design: &Scenario) -> Scenario {
    let rng = &mut Rng::with_seed(seed);
    let end_micros = design.until.map_or(1_000_000, Instant::micros);
    let mut varied = design.clone();
    if rng.bool() {
        add_copy(&mut varied, rng.usize(..design.clients.len()));
    }
    varied.until = Some(Instant::from_micros(rng.u64(1..2 * end_micros)));
    for client in &mut varied.clients {
        client.starts = Some(Instant::from_micros(rng.u64(..end_micros / 2)));
        vary_work(rng, &mut client.steps, end_micros / 4);
    }
    varied
}

fn vary_work(rng: &mut Rng, steps: &mut [Step], max_micros: u64) {
    for step in steps {
        match &mut step.action {
            Action::Work(duration) => *duration = Duration::from_micros(rng.u64(..max_micros)),
            Action::Repeat { steps, .. } => vary_work(rng, steps, max_micros),
            _ => {}
        }
    }
}

/// Adds another instance of a client. It inherits the identity only if clients already share it.
fn add_copy(scenario: &mut Scenario, client: usize) {
    let mut copy = scenario.clients[client].clone();
    copy.name = "copy".into();
    // An identity defaults to the client's name.
    let identity = |client: &Client| client.identity.clone().unwrap_or(client.name.to_string());
    let original = identity(&scenario.clients[client]);
    let is_shared = scenario.clients.iter().filter(|other| identity(other) == original).count() > 1;
    if is_shared {
        copy.identity = Some(original);
    } else if copy.identity.is_some() {
        copy.identity = Some("copy".to_owned());
    }
    scenario.clients.push(copy);
}

fn guarantee(scenario: &Scenario) -> Guarantee {
    scenario.guarantee().expect("a valid scenario")
}

fn is_covered_and_harmed(scenario: &Scenario) -> bool {
    guarantee(scenario).is_covered()
        && scenario.run().is_ok_and(|run| run.report.verdict == Verdict::Harmful)
}

/// Removes keys and list items from a scenario for as long as it stays valid and `fails` holds.
/// Keeps the end of the run.
fn minimize(mut scenario: Scenario, fails: impl Fn(&Scenario) -> bool) -> Scenario {
    loop {
        let files = removals(&json!(scenario)).into_iter();
        let valid = files.flat_map(Document::from_value).map(|document| document.scenario);
        let mut candidates = valid.filter(|other| *other != scenario && other.until.is_some());
        match candidates.find(|candidate| fails(candidate)) {
            Some(smaller) => scenario = smaller,
            None => return scenario,
        }
    }
}

/// Returns every value that results from removing one key or list item, at any depth.
fn removals(value: &Value) -> Vec<Value> {
    let mut results = Vec::new();
    match value {
        Value::Array(items) => {
            for (index, item) in items.iter().enumerate() {
                let mut without_item = items.clone();
                without_item.remove(index);
                results.push(without_item.into());
                results.extend(removals_within(value, index, item));
            }
        }
        Value::Object(map) => {
            for (key, item) in map {
                let mut without_key = map.clone();
                without_key.retain(|other, _| other != key);
                results.push(without_key.into());
                results.extend(removals_within(value, key, item));
            }
        }
        _ => {}
    }
    results
}

/// Returns a copy of `parent` for each of the [`removals`] from `child`, which is at `index`.
fn removals_within(parent: &Value, index: impl Index, child: &Value) -> Vec<Value> {
    let with_child = |smaller_child| {
        let mut copy = parent.clone();
        copy[&index] = smaller_child;
        copy
    };
    removals(child).into_iter().map(with_child).collect()
}

/// Returns true once in `n` calls on average.
fn one_in(rng: &mut Rng, n: usize) -> bool {
    rng.usize(..n) == 0
}

fn pick<T: Clone>(rng: &mut Rng, options: &[T]) -> T {
    options[rng.usize(..options.len())].clone()
}

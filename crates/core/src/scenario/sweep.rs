//! Parameter sweeps, which rerun a scenario with different timings to find where its outcome flips.

use serde_json::{Map, Value};

use crate::codec::{quoted, quoted_list};
use crate::property::{Metrics, Monitors, Verdict};
use crate::scenario::{
    Document, ErrorKind, Errors, Pause, Plan, Scenario, Simulator, compile, duration,
};
use crate::time::{Duration, Instant};

// JSON Pointers to the lists of processes that can be paused.
const CLIENTS: &str = "/clients";
const NODES: &str = "/service/nodes";
const REPLICAS: &str = "/group/replicas";

/// A scenario with one or more timing parameters to vary.
#[derive(Clone, Debug)]
pub struct Sweep {
    /// The scenario's JSON, without variants, expectation or lesson.
    value: Value,
    /// The earliest time at which a run may end.
    until: Instant,
    axes: Vec<Axis>,
}

/// A timing parameter that varies between runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Axis {
    /// The name passed to [`Sweep::new`], such as `ttl`, `pause:A` or `/clients/0/steps/1/work`.
    pub name: String,
    /// The value in the unmodified scenario, if it has one.
    pub original: Option<Duration>,
    /// JSON Pointers to the values that the axis sets.
    pointers: Vec<String>,
}

/// The outcome of one run of a sweep.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SweepOutcome {
    /// The verdict.
    pub verdict: Verdict,
    /// The measured counts and durations.
    pub metrics: Metrics,
    /// Whether the run reached the record limit, so that the rest of the run is unknown.
    pub is_cut_short: bool,
}

impl Sweep {
    /// Creates a sweep with one [`Axis`] per name.
    ///
    /// # Errors
    ///
    /// Fails if a name does not identify a duration or an instant in the scenario.
    pub fn new(document: &Document, names: &[&str]) -> Result<Self, String> {
        let mut value = document.value.clone();
        if let Some(object) = value.as_object_mut() {
            for key in ["variants", "expect", "lesson"] {
                object.shift_remove(key);
            }
        }
        let mut sweep = Self { value, until: Instant::ZERO, axes: Vec::new() };
        for name in names {
            let axis = sweep.axis(name, &document.scenario);
            let axis = axis.map_err(|error| format!("{}: {error}", quoted(name)))?;
            sweep.axes.push(axis);
        }
        // Treat `until` as a minimum, so that a longer pause cannot push a violation past the end
        // of the run.
        if let Some(object) = sweep.value.as_object_mut().filter(|_| !names.contains(&"/until")) {
            object.shift_remove("until");
            sweep.until = document.scenario.until.unwrap_or_default();
        }
        Ok(sweep)
    }

    /// Returns the axes, in the order they were named.
    pub fn axes(&self) -> &[Axis] {
        &self.axes
    }

    /// Runs the scenario with one value per axis.
    ///
    /// # Errors
    ///
    /// Fails if the values make the scenario invalid.
    pub fn run(&self, times: &[Duration]) -> Result<SweepOutcome, Errors> {
        let plan = self.plan(times)?;
        let mut monitors = Monitors::new(&plan.run_info, &plan.config());
        let mut simulator = Simulator::default();
        simulator.run(&plan, &mut monitors);
        monitors.finish();
        Ok(SweepOutcome {
            verdict: monitors.verdict(),
            metrics: *monitors.metrics(),
            is_cut_short: simulator.kernel.is_truncated(),
        })
    }

    fn plan(&self, times: &[Duration]) -> Result<Plan, Errors> {
        let mut value = self.value.clone();
        for (axis, time) in self.axes.iter().zip(times) {
            for pointer in &axis.pointers {
                set_at(&mut value, pointer, time.to_string().into());
            }
        }
        // Validation rejects zero-length pauses, so drop them.
        for list in [CLIENTS, NODES, REPLICAS] {
            let Some(Value::Array(processes)) = value.pointer_mut(list) else { continue };
            for process in processes {
                if let Some(Value::Array(pauses)) = process.get_mut("pauses") {
                    pauses.retain(|pause| pause["for"] != "0s");
                }
            }
        }
        let mut plan = compile(&Document::from_value(value)?.scenario)?.plan;
        plan.kernel.until = plan.kernel.until.max(self.until);
        Ok(plan)
    }

    fn axis(&mut self, name: &str, scenario: &Scenario) -> Result<Axis, String> {
        let (kind, selector) =
            name.split_once(':').map_or((name, None), |(kind, suffix)| (kind, Some(suffix)));
        let (pointers, original) = match kind {
            "ttl" if scenario.group.is_some() => {
                let message = "a Raft group has no TTL; sweep /group/election_timeout instead";
                return Err(message.to_owned());
            }
            "ttl" if selector.is_none() => {
                let clients = scenario.clients.iter().enumerate();
                let overriding = clients.filter(|(_, client)| client.lease.ttl.is_some());
                let overrides = overriding.map(|(i, _)| format!("/clients/{i}/lease/ttl"));
                let pointers = ["/service/ttl".to_owned()].into_iter().chain(overrides).collect();
                (pointers, compile(scenario).ok().and_then(|compiled| compiled.plan.ttl))
            }
            "pause" => {
                let (pointer, pause) = find_pause(scenario, kind, selector)?;
                (vec![pointer + "/for"], Some(pause.duration))
            }
            "pause-start" => {
                let (pointer, pause) = find_pause(scenario, kind, selector)?;
                // A pause cannot have both `after` and `at`.
                let object = self.value.pointer_mut(&pointer).and_then(Value::as_object_mut);
                if let Some(object) = object
                    && object.shift_remove("after").is_some()
                {
                    object.insert("at".to_owned(), "0s".into());
                }
                let start = pause.start.at().map(|at| at.since(Instant::ZERO));
                (vec![pointer + "/at"], start)
            }
            _ if name.starts_with('/') => (vec![name.to_owned()], self.time_at(name)?),
            _ => {
                let message = "must be ttl, pause[:NAME], pause-start[:NAME] or a JSON Pointer \
                               to a time, such as /clients/0/lease/renew_every";
                return Err(message.to_owned());
            }
        };
        Ok(Axis { name: name.to_owned(), original, pointers })
    }

    /// Returns the time at `pointer`, or `None` if the scenario omits that key.
    ///
    /// Fails unless the key accepts a time, which it does if it parses "1s" but not any string.
    fn time_at(&self, pointer: &str) -> Result<Option<Duration>, String> {
        let parses = |text: &str| {
            let mut value = self.value.clone();
            if !set_at(&mut value, pointer, text.into()) {
                return Err("there is no such path in the scenario".to_owned());
            }
            let errors = Document::from_value(value).err().unwrap_or_default();
            if errors.has_kind(ErrorKind::UnknownKey) {
                return Err(errors.to_string());
            }
            Ok(!errors.has_kind(ErrorKind::Malformed))
        };
        if !parses("1s")? || parses("no time")? {
            return Err("must point to a duration or an instant".to_owned());
        }
        let original = self.value.pointer(pointer).and_then(Value::as_str);
        Ok(original.and_then(|text| duration::duration(text).ok()))
    }
}

/// Resolves a selector such as `A` or `A#2` to a pause and its JSON Pointer. The selector is
/// optional if the scenario has only one pause.
fn find_pause<'a>(
    scenario: &'a Scenario,
    kind: &str,
    selector: Option<&str>,
) -> Result<(String, &'a Pause), String> {
    let node_list = if scenario.group.is_some() { REPLICAS } else { NODES };
    let clients = scenario.clients.iter().enumerate();
    let clients = clients.map(|(i, client)| (CLIENTS, i, &client.name, &client.pauses));
    let nodes = scenario.nodes().iter().enumerate();
    let nodes = nodes.map(|(i, node)| (node_list, i, &node.name, &node.pauses));
    let mut pauses = Vec::new();
    for (list, i, name, own_pauses) in clients.chain(nodes) {
        for (index, pause) in own_pauses.iter().enumerate() {
            let number = if index == 0 { String::new() } else { format!("#{}", index + 1) };
            pauses.push((format!("{name}{number}"), (format!("{list}/{i}/pauses/{index}"), pause)));
        }
    }
    let pause = match (selector, pauses.as_slice()) {
        (None, [only]) => Some(only),
        (None, _) => None,
        (Some(name), _) => {
            pauses.iter().find(|(other, _)| other == name.strip_suffix("#1").unwrap_or(name))
        }
    };
    let names: Vec<String> = pauses.iter().map(|(name, _)| format!("{kind}:{name}")).collect();
    let names: Vec<&str> = names.iter().map(String::as_str).collect();
    pause.map(|(_, pause)| pause.clone()).ok_or_else(|| match names.as_slice() {
        [] => "the scenario has no pause; add one first".to_owned(),
        names => format!("must specify a pause: {}", quoted_list(names, "or")),
    })
}

/// Sets the value at a JSON Pointer, creating missing parent objects. Returns whether it succeeded.
fn set_at(value: &mut Value, pointer: &str, new: Value) -> bool {
    if let Some(old) = value.pointer_mut(pointer) {
        *old = new;
        return true;
    }
    let Some((parent, key)) = pointer.rsplit_once('/') else { return false };
    if value.pointer(parent).is_none() && !set_at(value, parent, Map::new().into()) {
        return false;
    }
    let Some(Value::Object(map)) = value.pointer_mut(parent) else { return false };
    map.insert(key.replace("~1", "/").replace("~0", "~"), new);
    true
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{gallery, gallery_entry};

    fn verdicts(document: &Document, name: &str, times: &[&str]) -> Vec<&'static str> {
        let sweep = Sweep::new(document, &[name]).expect(name);
        let run = |time: &&str| sweep.run(&[duration::duration(time).expect("a time")]);
        times.iter().map(|time| run(time).expect("a valid scenario").verdict.keyword()).collect()
    }

    fn unfenced() -> Document {
        let entry = gallery_entry("paused-holder").expect("a gallery scenario");
        Document::parse(entry.json)
            .and_then(|document| document.variant("fencing off"))
            .expect("a valid scenario")
    }

    /// With the 90 s pause, the violation occurs after the scenario's own `until`.
    #[test]
    fn a_sweep_finds_where_the_verdict_changes() {
        let pauses = verdicts(&unfenced(), "pause:A", &["0s", "7.6s", "7.7s", "90s"]);
        assert_eq!(pauses, ["safe", "safe", "violated", "violated"]);
        let ttls = verdicts(&unfenced(), "ttl", &["10s", "20s"]);
        assert_eq!(ttls, ["violated", "safe"]);
        let starts = verdicts(&unfenced(), "pause-start", &["4.2s", "9.2s"]);
        assert_eq!(starts, ["violated", "safe"]);
        let renewals = verdicts(&unfenced(), "/clients/0/lease/retry_every", &["1s"]);
        assert_eq!(renewals, ["violated"]);
        let ends = verdicts(&unfenced(), "/until", &["15s", "16s"]);
        assert_eq!(ends, ["safe", "violated"]);
    }

    #[test]
    fn sweeps_the_pause_of_a_replica() {
        let entry = gallery_entry("leader-paused").expect("a gallery scenario");
        let document = Document::parse(entry.json).expect("a valid scenario");
        assert_eq!(verdicts(&document, "pause", &["0s", "1.4s"]), ["safe", "violated"]);
        assert_eq!(verdicts(&document, "pause-start:A", &["252.5ms", "2s"]), ["violated", "safe"]);
    }

    #[test]
    fn original_values_give_the_expected_verdict() {
        for entry in gallery() {
            let document = Document::parse(entry.json).expect("the gallery is valid");
            let sweep = match Sweep::new(&document, &["ttl"]) {
                Ok(sweep) => sweep,
                Err(message) => {
                    let is_group = document.scenario.group.is_some();
                    assert!(
                        is_group && message.contains("has no TTL"),
                        "{}: {message}",
                        entry.name
                    );
                    continue;
                }
            };
            let Some(ttl) = sweep.axes()[0].original else { continue };
            let verdict = sweep.run(&[ttl]).expect("a valid scenario").verdict;
            let expected = document.expect.as_ref().and_then(|expect| expect.verdict);
            assert_eq!(Some(verdict), expected.or(Some(verdict)), "{}", entry.name);
        }
    }

    #[test]
    fn rejects_invalid_axes() {
        for (name, message) in [
            ("tll", "must be ttl, pause"),
            ("pause:B", "must specify a pause: \"pause:A\""),
            ("/title", "must point to a duration or an instant"),
            ("/clients/0/name", "must point to a duration or an instant"),
            ("/clients/9/starts", "no such path"),
            ("/clients/0/lease/renew", "unknown key"),
        ] {
            let error = Sweep::new(&unfenced(), &[name]).expect_err(name);
            assert!(error.contains(message), "{error}");
        }
    }
}

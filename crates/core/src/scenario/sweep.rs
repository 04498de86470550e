//! Sweeps: the same scenario with other times, run after run, to see where its outcome changes.

use serde_json::{Map, Value};

use crate::codec::{listed, quoted};
use crate::property::{Metrics, Monitors, Report, Verdict};
use crate::scenario::{Document, Errors, Plan, Scenario, Simulator, compile, quantity, simulate};
use crate::time::{Duration, Instant};

/// One scenario, with some of its times to be changed.
#[derive(Clone, Debug)]
pub struct Sweep {
    /// The scenario alone.
    value: Value,
    /// Runs last at least until then.
    until: Instant,
    axes: Vec<Axis>,
}

/// A time that differs from run to run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Axis {
    /// As it was asked for: `ttl`, `pause:A` or `/clients/0/steps/1/work`.
    pub name: String,
    /// What the scenario itself has there; none where the key is omitted.
    pub own: Option<Duration>,
    /// Where it stands in the scenario, as JSON Pointers.
    pointers: Vec<String>,
}

/// What one run of a sweep comes to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SweptRun {
    /// The verdict.
    pub verdict: Verdict,
    /// Its counts and durations.
    pub metrics: Metrics,
}

impl Sweep {
    /// A sweep over the times of these names.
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
            let axis = axis.map_err(|wrong| format!("{}: {wrong}", quoted(name)))?;
            sweep.axes.push(axis);
        }
        // A longer pause must not push the harm behind the end of the run.
        if let Some(object) = sweep.value.as_object_mut().filter(|_| !names.contains(&"/until")) {
            object.shift_remove("until");
            sweep.until = document.scenario.until.unwrap_or_default();
        }
        Ok(sweep)
    }

    /// The times that are changed.
    pub fn axes(&self) -> &[Axis] {
        &self.axes
    }

    /// Runs the scenario with one time for each axis.
    pub fn run(&self, times: &[Duration]) -> Result<SweptRun, Errors> {
        let plan = self.plan(times)?;
        if plan.coordinator.raft().is_some() {
            // What is wrong in a group is read off the stored trace.
            let report = Report::new(&plan.run_info, &plan.config(), &simulate(&plan));
            return Ok(SweptRun { verdict: report.verdict, metrics: report.metrics });
        }
        let mut monitors = Monitors::new(&plan.run_info, &plan.config());
        Simulator::default().run(&plan, &mut monitors);
        monitors.finish();
        Ok(SweptRun { verdict: monitors.verdict(), metrics: *monitors.metrics() })
    }

    fn plan(&self, times: &[Duration]) -> Result<Plan, Errors> {
        let mut value = self.value.clone();
        for (axis, time) in self.axes.iter().zip(times) {
            for pointer in &axis.pointers {
                put(&mut value, pointer, time.to_string().into());
            }
        }
        // A pause of no length is none.
        for client in value.get_mut("clients").and_then(Value::as_array_mut).into_iter().flatten() {
            if let Some(pauses) = client.get_mut("pauses").and_then(Value::as_array_mut) {
                pauses.retain(|pause| pause["for"] != "0s");
            }
        }
        let mut plan = compile(&Document::from_value(value)?.scenario)?.plan;
        plan.kernel.until = plan.kernel.until.max(self.until);
        Ok(plan)
    }

    fn axis(&mut self, name: &str, scenario: &Scenario) -> Result<Axis, String> {
        let (kind, whose) =
            name.split_once(':').map_or((name, None), |(kind, it)| (kind, Some(it)));
        let (pointers, own) = match kind {
            "ttl" if scenario.group.is_some() => {
                let message = "a group of replicas has no TTL; its leases follow from \
                               /group/election_timeout";
                return Err(message.to_owned());
            }
            "ttl" if whose.is_none() => {
                let clients = scenario.clients.iter().enumerate();
                let with_own = clients.filter(|(_, client)| client.lease.ttl.is_some());
                let own = with_own.map(|(i, _)| format!("/clients/{i}/lease/ttl"));
                let pointers = ["/service/ttl".to_owned()].into_iter().chain(own).collect();
                (pointers, compile(scenario).ok().and_then(|compiled| compiled.plan.ttl))
            }
            "pause" => {
                let (client, place) = pause(scenario, kind, whose)?;
                let pointer = format!("/clients/{client}/pauses/{place}/for");
                (vec![pointer], Some(scenario.clients[client].pauses[place].length))
            }
            "pause-start" => {
                let (client, place) = pause(scenario, kind, whose)?;
                let pointer = format!("/clients/{client}/pauses/{place}");
                // It may have begun after a step.
                let object = self.value.pointer_mut(&pointer).and_then(Value::as_object_mut);
                if let Some(object) = object
                    && object.shift_remove("after").is_some()
                {
                    object.insert("at".to_owned(), "0s".into());
                }
                let start = scenario.clients[client].pauses[place].start.at();
                let start = start.map(|at| at.since(Instant::ZERO));
                (vec![pointer + "/at"], start)
            }
            _ if name.starts_with('/') => (vec![name.to_owned()], self.time_at(name)?),
            _ => {
                let message = "must be ttl, pause or pause-start, the last two perhaps with a client \
                               (pause:A), or a JSON Pointer to a time, such as \
                               /clients/0/lease/renew_every";
                return Err(message.to_owned());
            }
        };
        Ok(Axis { name: name.to_owned(), own, pointers })
    }

    /// Returns the time at a place of the scenario, if it is omitted none, and if no time can stand
    /// there an error.
    fn time_at(&self, pointer: &str) -> Result<Option<Duration>, String> {
        let mut value = self.value.clone();
        if !put(&mut value, pointer, "no time".into()) {
            return Err("there is no such place in the scenario".to_owned());
        }
        let place = |errors: &Errors| errors.0.iter().any(|it| it.message.contains("duration"));
        match Document::from_value(value) {
            Err(errors) if place(&errors) => {
                let found = self.value.pointer(pointer).and_then(Value::as_str);
                Ok(found.and_then(|text| quantity::duration(text).ok()))
            }
            Err(errors) if errors.to_string().contains("is not a known key") => {
                Err(errors.to_string())
            }
            _ => Err("no time can stand there".to_owned()),
        }
    }
}

/// Finds the pause that is meant by `A`, by `A#2` or, if there is only one, by nothing: its client's
/// and its own place.
fn pause(scenario: &Scenario, kind: &str, whose: Option<&str>) -> Result<(usize, usize), String> {
    let mut all: Vec<(String, (usize, usize))> = Vec::new();
    for (i, client) in scenario.clients.iter().enumerate() {
        for place in 0..client.pauses.len() {
            let number = if place == 0 { String::new() } else { format!("#{}", place + 1) };
            all.push((format!("{}{number}", client.name), (i, place)));
        }
    }
    let found = match (whose, all.as_slice()) {
        (None, [only]) => Some(only),
        (None, _) => None,
        (Some(name), _) => {
            all.iter().find(|(other, _)| other == name.strip_suffix("#1").unwrap_or(name))
        }
    };
    let names: Vec<String> = all.iter().map(|(name, _)| format!("{kind}:{name}")).collect();
    let names: Vec<&str> = names.iter().map(String::as_str).collect();
    found.map(|(_, place)| *place).ok_or_else(|| match names.as_slice() {
        [] => "no client of the scenario has a pause; add one first".to_owned(),
        names => format!("must say which pause: {}", listed(names, "or")),
    })
}

/// Puts a value at a JSON Pointer. Objects that are missing on the way are created. Returns whether
/// there is such a place.
fn put(value: &mut Value, pointer: &str, new: Value) -> bool {
    if let Some(old) = value.pointer_mut(pointer) {
        *old = new;
        return true;
    }
    let Some((around, key)) = pointer.rsplit_once('/') else { return false };
    if value.pointer(around).is_none() && !put(value, around, Map::new().into()) {
        return false;
    }
    let Some(Value::Object(map)) = value.pointer_mut(around) else { return false };
    map.insert(key.replace("~1", "/").replace("~0", "~"), new);
    true
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{gallery, gallery_entry};

    fn verdicts(document: &Document, name: &str, times: &[&str]) -> Vec<&'static str> {
        let sweep = Sweep::new(document, &[name]).expect(name);
        let run = |time: &&str| sweep.run(&[quantity::duration(time).expect("a time")]);
        times.iter().map(|time| run(time).expect("it is valid").verdict.word()).collect()
    }

    fn unfenced() -> Document {
        let entry = gallery_entry("paused-holder").expect("it is there");
        Document::parse(entry.json).and_then(|it| it.variant("fencing off")).expect("it is valid")
    }

    /// Also where the harm comes after the end that the scenario names.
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
    fn with_its_own_times_a_scenario_comes_to_what_it_expects() {
        for entry in gallery() {
            let document = Document::parse(entry.json).expect("the gallery is valid");
            let sweep = match Sweep::new(&document, &["ttl"]) {
                Ok(sweep) => sweep,
                Err(why) => {
                    let is_group = document.scenario.group.is_some();
                    assert!(is_group && why.contains("has no TTL"), "{}: {why}", entry.name);
                    continue;
                }
            };
            let Some(ttl) = sweep.axes()[0].own else { continue };
            let verdict = sweep.run(&[ttl]).expect("it is valid").verdict;
            let expected = document.expect.as_ref().and_then(|expect| expect.verdict);
            assert_eq!(Some(verdict), expected.or(Some(verdict)), "{}", entry.name);
        }
    }

    #[test]
    fn an_axis_that_means_nothing_is_refused() {
        for (name, why) in [
            ("tll", "must be ttl, pause"),
            ("pause:B", "must say which pause: \"pause:A\""),
            ("/title", "no time can stand there"),
            ("/clients/0/name", "no time can stand there"),
            ("/clients/9/starts", "no such place"),
            ("/clients/0/lease/renew", "is not a known key"),
        ] {
            let wrong = Sweep::new(&unfenced(), &[name]).expect_err(name);
            assert!(wrong.contains(why), "{wrong}");
        }
    }
}

//! Turns the scenario on the screen into an exercise.
//!
//! The teacher chooses a goal and the settings that students may change. If the scenario misses the
//! goal, it becomes the start, and a search finds an answer. If it meets the goal, it becomes the
//! answer, and the search finds a start.

use crate::app::control::sliders;
use crate::app::edit::Edit;
use crate::app::run::ShownScenario;
use leaseline_draw::view::interaction::control::{ENDLESS, Emphasis, Slider, Target};
use leaseline_draw::view::interaction::gesture::Precision;
use leaseline_draw::view::{Layout, Scene, SceneOptions};
use leaseline_engine::scenario::{Changes, Control, Cure, Scenario, print};
use leaseline_engine::sim::protocol::Outcome;
use leaseline_engine::sim::setting::keyword_enums;
use leaseline_engine::sim::sort::SortCompact as _;
use leaseline_engine::trace::describe::capitalized;
use leaseline_engine::verdict::{FindingId, Severity};
use leaseline_engine::{Run, Verdict};
use serde_json::{Map, Value, json};
use std::rc::Rc;

/// The number of positions of a handle that the search tries.
const POSITIONS: i64 = 40;

/// New values by JSON Pointer.
type Values = Map<String, Value>;

keyword_enums! {
    /// What students must achieve.
    pub enum Goal {
        /// The run does harm.
        Harm = "harm",
        /// The storage rejects a stale write.
        Rejection = "rejection",
        /// The run is safe.
        Safety = "safety",
    }
}

/// Something that students may be allowed to change.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Setting {
    /// A noun phrase, such as "the length of A's pause".
    pub name: String,
    kind: Kind,
}

#[derive(Clone, Debug, PartialEq)]
enum Kind {
    Handle(Slider),
    Fencing { off: Values, on: Values },
}

/// A teacher's choices.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ExerciseForm {
    pub goal: Goal,
    pub settings: Vec<Setting>,
}

impl Goal {
    /// Returns the goal as an instruction, such as "Cause harm".
    pub(crate) const fn title(self) -> &'static str {
        match self {
            Self::Harm => "Cause harm",
            Self::Rejection => "Get a stale write rejected",
            Self::Safety => "Avoid harm in this one run",
        }
    }

    /// Returns the goal that `run` illustrates, which is the likeliest choice.
    pub(crate) fn shown_by(run: &Run) -> Self {
        if Self::Rejection.is_met(run) { Self::Rejection } else { Self::Harm }
    }

    const fn clause(self) -> &'static str {
        match self {
            Self::Harm => "the run does harm",
            Self::Rejection => "a stale write is rejected",
            Self::Safety => "this run does no harm",
        }
    }

    fn expectation(self) -> Value {
        match self {
            Self::Harm => json!({ "verdict": "harmful" }),
            Self::Rejection => json!({ "stale_writes_rejected": { "min": 1 } }),
            Self::Safety => {
                // Fencing avoids harm by rejecting a write, so the work need not get done.
                let hindrances =
                    FindingId::ALL.iter().filter(|id| id.severity() == Severity::Hindrance);
                let lacks = Vec::from_iter(hindrances.map(|id| id.keyword()));
                json!({ "verdict": "harmless", "findings": { "lacks": lacks } })
            }
        }
    }

    pub(crate) fn is_met(self, run: &Run) -> bool {
        let mut writes = run.report.history.writes.iter();
        match self {
            Self::Harm => run.report.verdict == Verdict::Harmful,
            Self::Rejection => {
                writes.any(|write| write.stale && write.outcome == Outcome::Rejected)
            }
            Self::Safety => run.report.verdict == Verdict::Harmless && !run.report.is_held_up(),
        }
    }
}

impl Setting {
    /// Returns the settings of a scenario that have a handle or a switch, the likeliest first.
    pub(crate) fn all(shown: &ShownScenario) -> Vec<Self> {
        let scenario = &shown.scenario;
        let mut handles = Vec::new();
        let clients = scenario.clients.iter().enumerate();
        let clients = clients.map(|(n, it)| (format!("/clients/{n}"), &it.name, it.pauses.len()));
        let replicas = scenario.group.iter().flat_map(|group| &group.replicas).enumerate();
        let replicas =
            replicas.map(|(n, it)| (format!("/group/replicas/{n}"), &it.name, it.pauses.len()));
        for (path, name, pause_count) in clients.chain(replicas) {
            for index in 0..pause_count {
                let number =
                    if pause_count > 1 { format!(" {}", index + 1) } else { String::new() };
                let pause = format!("{name}'s pause{number}");
                handles
                    .push((format!("{path}/pauses/{index}/for"), format!("the length of {pause}")));
                handles
                    .push((format!("{path}/pauses/{index}/at"), format!("the start of {pause}")));
            }
            handles
                .push((format!("{path}/clock/rate_ppm"), format!("the speed of {name}'s clock")));
        }
        for fault in &shown.plan().run_info.faults {
            let path = format!("/faults/{}", fault.index);
            let name = &fault.short_description;
            handles.push((format!("{path}/at"), format!("the time of the fault ({name})")));
            handles.push((format!("{path}/for"), format!("the length of the fault ({name})")));
        }
        for index in 0..scenario.faults.len() {
            handles.push((format!("/faults/{index}/delay/by"), "the message's delay".to_owned()));
        }
        handles.push(("/service/ttl".to_owned(), "the TTL".to_owned()));
        handles.dedup();

        let handle = |(path, name): (String, String)| {
            let slider =
                sliders(&[Control { path: Some(path), ..Control::default() }], shown).pop()?;
            let is_usable = slider.value != ENDLESS && is_drawn(&slider.pointer, shown);
            is_usable.then_some(Self { name, kind: Kind::Handle(slider) })
        };
        handles.into_iter().filter_map(handle).chain(Self::fencing(scenario)).collect()
    }

    /// Returns the Fencing switch, if it changes nothing but the resources' checks.
    fn fencing(scenario: &Scenario) -> Option<Self> {
        if scenario.cure() != Cure::Fencing {
            return None;
        }
        let position = |is_on: bool| {
            let mut switched = scenario.clone();
            if scenario.is_fenced() != is_on {
                Edit::Cure(is_on).apply(&mut switched).ok()?;
            }
            let file = print(&switched);
            let mut values = Values::new();
            for index in 0..switched.resources.len() {
                for key in ["check", "fence_on"] {
                    let pointer = format!("/resources/{index}/{key}");
                    let value = file.pointer(&pointer).cloned().unwrap_or_default();
                    values.insert(pointer, value);
                }
            }
            (apply(&values, scenario)? == switched).then_some(values)
        };
        let kind = Kind::Fencing { off: position(false)?, on: position(true)? };
        Some(Self { name: "the Fencing switch".to_owned(), kind })
    }

    /// Returns the positions in which the run finishes, in ascending order.
    fn positions(&self, scenario: &Scenario, until_micros: i64) -> Vec<Values> {
        let slider = match &self.kind {
            Kind::Fencing { off, on } => return vec![off.clone(), on.clone()],
            Kind::Handle(slider) => slider,
        };
        // A TTL may be longer than the run.
        let range = slider.max.unwrap_or(until_micros.max(slider.value)) - slider.min;
        let at = |n: i64| slider.snapped(slider.min + range * n / POSITIONS, Precision::Normal);
        let values =
            |moved: Slider| Values::from_iter([(moved.pointer.clone(), file_value(&moved))]);
        let finishes = |values: &Values| {
            run_with(values, scenario).is_some_and(|run| run.report.cut_off.is_none())
        };
        let mut moved: Vec<_> = (0..=POSITIONS).map(at).chain([slider.clone()]).collect();
        moved.sort_compact_by_key(|it| it.value);
        moved.into_iter().filter(|it| it.value != ENDLESS).map(values).filter(finishes).collect()
    }

    /// Returns the task's control. A handle ends at `last`, so that it cannot cut the run off.
    fn control(&self, last: Option<&Values>) -> Value {
        match &self.kind {
            Kind::Handle(slider) => {
                let label = capitalized(self.name.trim_start_matches("the "));
                let mut control = json!({ "label": label, "path": slider.pointer });
                if let Some(max) = last.and_then(|values| values.get(&slider.pointer)) {
                    control["max"] = max.clone();
                }
                control
            }
            Kind::Fencing { off, on } => json!({
                "label": "Fencing",
                "options": [{ "label": "off", "set": off }, { "label": "on", "set": on }],
            }),
        }
    }
}

impl ExerciseForm {
    /// Returns the instruction that students get unless the teacher writes another.
    pub(crate) fn instruction(&self) -> String {
        let names: Vec<_> = self.settings.iter().map(|setting| setting.name.as_str()).collect();
        format!("Change {} until {}.", names.join(" or "), self.goal.clause())
    }

    /// Returns the exercise's file, without its text.
    ///
    /// # Errors
    ///
    /// Returns a sentence for the teacher if the settings make no difference to the goal.
    pub(crate) fn build(&self, shown: &ShownScenario) -> Result<Value, String> {
        if self.settings.is_empty() {
            return Err("Choose what students may change.".to_owned());
        }
        // The axis must not change while students drag.
        let until = shown.plan().until();
        let mut scenario = Scenario { until: Some(until), ..Scenario::clone(&shown.scenario) };
        // The summary tells of one run, and students see others.
        scenario.summary.clear();
        let positions: Vec<_> =
            self.settings.iter().map(|it| it.positions(&scenario, until.micros() as i64)).collect();

        let is_met = self.goal.is_met(shown.run());
        let Some(other) = self.find_opposite(&scenario, &positions, is_met) else {
            let clause = self.goal.clause();
            let finding = if is_met { "always" } else { "never" };
            return Err(format!(
                "In the runs that were tried, it is {finding} true that {clause}. Let students \
                 change something else, or choose another goal."
            ));
        };

        let (start, answer) = if is_met {
            let file = print(&scenario);
            let current = |pointer: &String| file.pointer(pointer).cloned().unwrap_or_default();
            let answer = other.keys().map(|pointer| (pointer.clone(), current(pointer))).collect();
            (apply(&other, &scenario).ok_or("The exercise has no valid start.")?, answer)
        } else {
            (scenario, other)
        };
        let first_view = ShownScenario::new(Rc::new(start.clone())).ok();
        for setting in &self.settings {
            if let Kind::Handle(slider) = &setting.kind
                && !first_view.as_ref().is_some_and(|view| is_drawn(&slider.pointer, view))
            {
                return Err(format!(
                    "Students would start from a run with no handle for {}. Let them change \
                     something else, or choose another goal.",
                    setting.name
                ));
            }
        }

        let controls = self.settings.iter().zip(&positions);
        let controls: Vec<_> =
            controls.map(|(it, positions)| it.control(positions.last())).collect();

        let mut file = print(&start);
        let task =
            json!({ "controls": controls, "expect": self.goal.expectation(), "answer": answer });
        file["lesson"] = json!({ "steps": [{ "say": "", "task": task }] });
        Ok(file)
    }

    /// Returns values for which the goal's state is the opposite of `is_met`. They lie in the middle
    /// of such values, rather than on a boundary.
    fn find_opposite(
        &self,
        scenario: &Scenario,
        positions: &[Vec<Values>],
        is_met: bool,
    ) -> Option<Values> {
        // Try each setting alone, and then together with each position of the switch.
        let switches = self.settings.iter().zip(positions);
        let switches = switches.filter(|(setting, _)| matches!(setting.kind, Kind::Fencing { .. }));
        let untouched = Values::new();
        let bases = [&untouched].into_iter().chain(switches.flat_map(|(_, positions)| positions));
        for base in bases {
            for setting in positions {
                let mut found: Vec<_> = setting
                    .iter()
                    .map(|values| Values::from_iter(base.clone().into_iter().chain(values.clone())))
                    .filter(|values| {
                        run_with(values, scenario)
                            .is_some_and(|run| self.goal.is_met(&run) != is_met)
                    })
                    .collect();
                if !found.is_empty() {
                    return Some(found.swap_remove(found.len() / 2));
                }
            }
        }
        None
    }
}

/// Returns whether the drawing has a handle for the value at a JSON Pointer.
fn is_drawn(pointer: &str, shown: &ShownScenario) -> bool {
    let control = Control { path: Some(pointer.to_owned()), ..Control::default() };
    let sliders = &sliders(&[control], shown);
    let options = SceneOptions { sliders, emphasis: Emphasis::Strong, ..SceneOptions::default() };
    let layout = Layout::full(1000);
    !Scene::with_options(shown.run(), &layout, options).knobs.is_empty()
}

/// Returns a slider's value as a file holds it.
fn file_value(slider: &Slider) -> Value {
    match slider.target {
        Target::ClockRate(_) | Target::Allowance => slider.value.into(),
        _ => slider.file_value().into(),
    }
}

/// Returns the scenario with new values, or `None` if it would be invalid.
fn apply(values: &Values, scenario: &Scenario) -> Option<Scenario> {
    let changes: Changes = serde_json::from_value(values.clone().into()).ok()?;
    changes.apply(scenario).ok()
}

fn run_with(values: &Values, scenario: &Scenario) -> Option<Run> {
    apply(values, scenario)?.run().ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::state::page;
    use leaseline_course::gallery::gallery;
    use leaseline_course::judge::verify_lesson;
    use leaseline_engine::scenario::Document;

    #[test]
    fn every_exercise_that_the_form_builds_passes_its_check() {
        let mut built_count = 0;
        let mut failures = Vec::new();
        for entry in gallery() {
            let app = page(entry.name);
            let all = Setting::all(app.shown());
            // The default choice, and the last setting, which is usually the switch.
            let settings: Vec<_> =
                all.iter().take(1).chain(all.iter().skip(1).next_back()).cloned().collect();
            for goal in Goal::ALL {
                let form = ExerciseForm { goal, settings: settings.clone() };
                let Ok(mut file) = form.build(app.shown()) else { continue };
                file["lesson"]["steps"][0]["say"] = form.instruction().into();
                built_count += 1;
                match Document::from_value(file) {
                    Ok(document) => failures.extend(
                        verify_lesson(&document).iter().map(|it| format!("{}: {it}", entry.name)),
                    ),
                    Err(errors) => failures.push(format!("{}: {errors}", entry.name)),
                }
            }
        }
        assert!(failures.is_empty() && built_count > 60, "{built_count} built: {failures:#?}");
    }

    #[test]
    fn a_value_without_a_handle_is_not_offered() {
        let settings = Setting::all(page("fast-follower-clock").shown());
        let offers = |name: &str| settings.iter().any(|setting| setting.name == name);
        assert!(offers("the speed of B's clock"));
        assert!(!offers("the speed of A's clock"));
    }

    #[test]
    fn a_figure_that_meets_the_goal_becomes_the_answer() {
        let app = page("two-deposits");
        let settings = Setting::all(app.shown())[..1].to_vec();
        let form = ExerciseForm { goal: Goal::Harm, settings };
        let file = form.build(app.shown()).unwrap();
        assert_eq!(file["lesson"]["steps"][0]["task"]["answer"]["/clients/0/pauses/0/for"], "14s");
        assert_ne!(file["clients"][0]["pauses"][0]["for"], "13s");
        assert!(!app.scenario().summary.is_empty() && file.get("summary").is_none());

        let error = ExerciseForm { goal: Goal::Rejection, ..form }.build(app.shown()).unwrap_err();
        assert!(error.contains("never true that a stale write is rejected"), "{error}");
    }
}

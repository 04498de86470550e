//! Plays a lesson with its own answers, and checks its tasks, claims and links along the way.
//!
//! A lesson is a list of *steps*, each with a scenario and any number of *tasks*. A task has
//! *controls*, with which the student edits the scenario, and an `answer` that solves it. A *claim*
//! states what a run or a design does. A *mark* links a phrase of the text to an event in the
//! drawing.
//!
//! Each `path` is a place in the lesson file, at which problems are reported.

use std::fmt::Display;

use leaseline_analysis::explore::{Budget, Conclusion, Explorer, Options};
use leaseline_analysis::guarantee::assumption_ids;
use leaseline_engine::run::Run;
use leaseline_engine::scenario::{
    Changes, Claim, Control, Document, Error, ErrorKind, Errors, LessonStep, Mark, Recap, Scenario,
    Span, Task, TaskAnswer, print, quoted,
};
use leaseline_engine::sim::time::Instant;
use leaseline_engine::trace::RecordKind;
use leaseline_engine::trace::describe::plain;
use leaseline_engine::verdict::{Rating, Verdict};

use crate::gallery::course_lesson;
use crate::judge::attack::{SearchCache, attack_with_budget};
use crate::judge::reach::{Unreachable, unreachable_parts};
use crate::judge::{WorkBudget, judge_with_budget};

/// The number of records that a search simulates before its answer is checked again.
const STEP_RECORDS: u64 = 20_000;
/// The work that verifying a whole lesson may do, in records.
const MAX_WORK: u64 = 5_000_000;
/// The share of [`MAX_WORK`] that a search takes. It allows a search for each step of the longest
/// lesson. Each search has a budget of its own.
const SEARCH_WORK: u64 = 25_000;

/// Plays each step of a document's lesson and returns the problems found, each with its path.
pub fn verify_lesson(document: &Document) -> Vec<Error> {
    verify_lesson_with_budget(document, Options::default().budget)
}

/// Works like [`verify_lesson`], but gives each search `budget` instead of the playground's budget.
pub fn verify_lesson_with_budget(document: &Document, budget: Budget) -> Vec<Error> {
    verify_within(document, budget, WorkBudget::new(MAX_WORK))
}

/// Verifies a lesson until `work` is exhausted.
pub(super) fn verify_within(document: &Document, budget: Budget, work: WorkBudget) -> Vec<Error> {
    let options = Options::default().with_budget(budget);
    let mut verifier = Verifier {
        document,
        options,
        work,
        searches: SearchCache::default(),
        problems: Vec::new(),
    };
    let mut solution = None;
    for (n, step) in document.lesson.iter().flat_map(|lesson| &lesson.steps).enumerate() {
        let path = format!("lesson.steps[{n}]");
        let start = step.start(solution.as_ref());
        // A step can keep values from the previous solution. A student who follows a link to the
        // step has no such values, so the step must also work without them.
        if start != step.scenario {
            verifier.check_step(step, step.scenario.clone(), &path);
        }
        solution = verifier.check_step(step, start, &path);
        if verifier.work.is_exhausted() {
            let message =
                "takes too long to verify; use shorter runs or fewer goals, or split the lesson";
            verifier.problems.push(Error::new(ErrorKind::Invalid, path, message));
            break;
        }
    }
    verifier.problems
}

struct Verifier<'a> {
    document: &'a Document,
    options: Options,
    work: WorkBudget,
    /// The finished searches. A step often starts with the previous step's solution.
    searches: SearchCache,
    problems: Vec<Error>,
}

/// The end of a task: the scenario on display, and the scenario that the next task starts with.
struct TaskOutcome {
    shown: Scenario,
    next: Scenario,
}

impl Verifier<'_> {
    fn report(&mut self, path: &str, message: impl Display) {
        let problem = Error::new(ErrorKind::Invalid, path, plain(&message.to_string()));
        // A check that ran out of budget has found nothing wrong with the lesson.
        if !self.work.is_exhausted() && !self.problems.contains(&problem) {
            self.problems.push(problem);
        }
    }

    /// Returns the result of editing or running a scenario, or reports its errors at `path`.
    fn ok_or_report<T>(&mut self, result: Result<T, Errors>, path: &str) -> Option<T> {
        if let Err(errors) = &result {
            self.report(path, format!("makes the scenario invalid: {errors}"));
        }
        result.ok()
    }

    /// Runs a scenario. Returns `None` if it is invalid or the budget is exhausted.
    fn run(&mut self, scenario: &Scenario, path: &str) -> Option<Run> {
        self.work.spend_on(scenario).ok()?;
        let run = self.ok_or_report(scenario.run(), path)?;
        self.work.spend(run.simulated_records.into()).ok()?;
        Some(run)
    }

    /// Judges or attacks with the budget that the page has, and accounts for the work.
    fn with_task_budget<T>(
        &mut self,
        work: impl FnOnce(&mut WorkBudget) -> T,
    ) -> Result<T, String> {
        let mut budget = WorkBudget::task();
        let result = work(&mut budget);
        self.work.spend(budget.spent()).map_err(|unmet| unmet.feedback)?;
        Ok(result)
    }

    /// Plays a step, and returns its solution if the step's answers lead to one.
    fn check_step(
        &mut self,
        step: &LessonStep,
        mut scenario: Scenario,
        path: &str,
    ) -> Option<Scenario> {
        self.check_start(step, &scenario, path);

        let mut shown = vec![scenario.clone()];
        for (i, task) in step.tasks().enumerate() {
            // In the file, the first task is `task`, and the others are listed in `then`.
            let path =
                if i == 0 { format!("{path}.task") } else { format!("{path}.then[{}]", i - 1) };
            let run = self.run(&scenario, &path)?;
            for Unreachable { key, reason } in unreachable_parts(step, task, &scenario, &run) {
                self.report(&format!("{path}.{key}"), reason);
            }
            let outcome = self.check_task(task, &scenario, &path)?;
            self.check_claim(task.claim.as_ref(), &outcome.shown, &path);
            shown.push(outcome.shown);
            scenario = outcome.next;
        }
        self.check_links(step, &shown, path);
        Some(scenario)
    }

    /// Checks the parts of a step that do not depend on its tasks. The step starts with `scenario`.
    fn check_start(&mut self, step: &LessonStep, scenario: &Scenario, path: &str) {
        self.check_claim(step.claim.as_ref(), scenario, path);
        self.check_question(&step.ask, scenario, path);

        for (i, recap) in step.recap.iter().enumerate() {
            if !recap_target_exists(recap) {
                self.report(&format!("{path}.recap[{i}]"), "must name a step of a built-in lesson");
            }
        }
        for (i, pointer) in step.keep.iter().enumerate() {
            self.check_pointer(pointer, scenario, &format!("{path}.keep[{i}]"));
        }
        if let (Some([from, _]), Some(end)) = (step.window, scenario.until)
            && from >= end
        {
            self.report(
                &format!("{path}.window"),
                format!("must start before the run ends at {end}"),
            );
        }
    }

    /// Checks that each link's target appears in one of the scenarios that a step shows.
    fn check_links(&mut self, step: &LessonStep, shown: &[Scenario], path: &str) {
        let runs: Vec<_> = shown.iter().filter_map(|scenario| self.run(scenario, path)).collect();
        let Some(first_run) = runs.first() else { return };
        // The last instant that the student can see.
        let mut end = step.window.map_or(Instant::MAX, |[_, to]| to);
        if step.task.is_none() {
            end = end.min(step.until.unwrap_or(first_run.plan.until()));
        }

        for (key, text) in [("say", &step.say), ("done", &step.done)] {
            for (label, mark) in text.iter().flatten().flat_map(Span::marks) {
                let appears_at = runs.iter().filter_map(|run| first_appearance(run, mark)).min();
                let problem = match appears_at {
                    None => "that does not happen".to_owned(),
                    Some(at) if at > end => format!("at {at}, but the step ends at {end}"),
                    Some(_) => continue,
                };
                let message = format!("[{label}] refers to an event {problem}");
                self.report(&format!("{path}.{key}"), message);
            }
        }
    }

    /// Tries every answer, and returns the scenario of the first right answer.
    fn check_question(
        &mut self,
        answers: &[TaskAnswer],
        start: &Scenario,
        path: &str,
    ) -> Option<Scenario> {
        let mut right = None;
        for (i, answer) in answers.iter().enumerate() {
            let path = format!("{path}.ask[{i}]");
            let Some(scenario) = self.ok_or_report(answer.scenario(self.document, start), &path)
            else {
                continue;
            };
            self.check_claim(answer.claim.as_ref(), &scenario, &path);
            right = right.or(answer.right.then_some(scenario));
        }
        right
    }

    /// Solves a task with its own answer. Returns `None` if it has no answer that works.
    fn check_task(&mut self, task: &Task, start: &Scenario, path: &str) -> Option<TaskOutcome> {
        // The controls that stand for the values in `change` come last, and are not in the file.
        let declared_count = task.controls.len().saturating_sub(task.change.len());
        for (i, control) in task.controls.iter().enumerate().take(declared_count) {
            self.check_control(control, start, &format!("{path}.controls[{i}]"));
        }
        for (i, pointer) in task.change.iter().enumerate() {
            self.check_pointer(pointer, start, &format!("{path}.change[{i}]"));
        }
        if !task.ask.is_empty() {
            let next = self.check_question(&task.ask, start, path)?;
            return Some(TaskOutcome { shown: next.clone(), next });
        }

        // A task that is only an attack can be solved without touching its controls.
        let needs_edit = !task.controls.is_empty() && (task.has_goals() || !task.has_attack());
        let needs_action = needs_edit || task.playhead.is_some();
        let initial_playhead = Some(Instant::ZERO);
        if needs_action && self.submit(task, start, initial_playhead).is_ok() {
            self.report(path, "is already solved");
        }

        let attempt = match &task.answer {
            Some(answer) => self.apply_answer(task, answer, start, path)?,
            None if needs_edit => {
                if task.claim.is_some() {
                    let message = "cannot be verified without an \"answer\"";
                    self.report(&format!("{path}.claim"), message);
                }
                return None;
            }
            None => start.clone(),
        };
        self.check_attack(task, &attempt, path);

        // Put the playhead on one of the bounds that the task sets for it.
        let playhead = task.playhead.and_then(|target| target.min.or(target.max));
        if playhead.zip(attempt.until).is_some_and(|(at, end)| at > end) {
            self.report(&format!("{path}.playhead"), "is after the end of the run");
        }

        let reason = match self.submit(task, &attempt, playhead) {
            Ok(outcome) => return Some(outcome),
            Err(reason) => reason,
        };
        if task.answer.is_some() {
            self.report(&format!("{path}.answer"), format!("does not solve the task. {reason}"));
        } else {
            self.report(path, format!("cannot be solved. {reason}"));
        }
        None
    }

    /// Applies a task's answer, and checks that the student could make the same change.
    fn apply_answer(
        &mut self,
        task: &Task,
        answer: &Changes,
        start: &Scenario,
        path: &str,
    ) -> Option<Scenario> {
        let path = format!("{path}.answer");
        let solution = self.ok_or_report(answer.apply(start), &path)?;
        if let Some(i) =
            task.controls.iter().position(|control| !control.can_reach(start, &solution))
        {
            let advice = "check its options, limits and step";
            self.report(&path, format!("has a value that controls[{i}] does not offer; {advice}"));
        }

        // Unless the task lists what may change, its controls must cover the answer.
        if task.change.is_empty() {
            let before = print(start);
            let after = print(&solution);
            let is_changed = |pointer: &&str| before.pointer(pointer) != after.pointer(pointer);
            let controlled: Vec<_> = task.controls.iter().flat_map(Control::paths).collect();
            if !controlled.iter().any(is_changed) {
                self.report(&path, "changes no value that has a control");
            }
            for pointer in answer.paths().into_iter().filter(is_changed) {
                if !controlled.iter().any(|other| pointers_overlap(pointer, other)) {
                    self.report(
                        &path,
                        format!("changes {}, which has no control", quoted(pointer)),
                    );
                }
            }
        }
        Some(solution)
    }

    /// Checks that every option of a switch, or both limits of a handle, give a valid scenario.
    fn check_control(&mut self, control: &Control, start: &Scenario, path: &str) {
        for i in 0..control.options.len() {
            self.ok_or_report(control.select(i, start), &format!("{path}.options[{i}]"));
        }
        if control.is_switch() && control.selected_index(start).is_none() {
            self.report(path, "has no option that matches the start of the task");
        }

        let Some(pointer) = control.path.as_ref().filter(|_| !control.is_switch()) else { return };
        if self.check_pointer(pointer, start, &format!("{path}.path")) {
            for (key, limit) in [("min", &control.min), ("max", &control.max)] {
                let Some(limit) = limit.clone() else { continue };
                let at_limit = Changes::single(pointer, limit).apply(start);
                self.ok_or_report(at_limit, &format!("{path}.{key}"));
            }
        }
    }

    /// Returns whether a scenario can have a value at a JSON Pointer, and adds a problem if not.
    fn check_pointer(&mut self, pointer: &str, scenario: &Scenario, path: &str) -> bool {
        let Err(errors) = Changes::check_target(pointer, scenario) else { return true };
        self.report(path, errors);
        false
    }

    /// Checks a task's own attack schedules and the assumptions that the task allows.
    fn check_attack(&mut self, task: &Task, attempt: &Scenario, path: &str) {
        let schedules = task.attack.iter().flatten().enumerate();
        let schedules: Vec<_> = schedules
            .filter_map(|(i, set)| {
                self.ok_or_report(set.apply(attempt), &format!("{path}.attack[{i}]"))
            })
            .collect();
        let does_harm = |schedule: &Scenario| {
            self.work.run(schedule).is_ok_and(|run| run.report.verdict == Verdict::Harmful)
        };
        if !task.wants_protection() && !schedules.is_empty() && !schedules.iter().any(does_harm) {
            self.report(&format!("{path}.attack"), "has no schedule that does harm");
        }

        let known_ids = assumption_ids();
        let allowed = task.expect.protected.iter().flat_map(|protection| &protection.assumes);
        for id in allowed.flatten().filter(|id| !known_ids.contains(&id.as_str())) {
            let message = format!("must list only {} (found {})", known_ids.join(", "), quoted(id));
            self.report(&format!("{path}.expect.protected.assumes"), message);
        }
    }

    /// Submits an attempt as the page does. The error is the feedback that the student would get.
    fn submit(
        &mut self,
        task: &Task,
        attempt: &Scenario,
        playhead: Option<Instant>,
    ) -> Result<TaskOutcome, String> {
        self.with_task_budget(|budget| judge_with_budget(task, attempt, playhead, budget))?
            .map_err(|unmet| unmet.feedback)?;
        if !task.has_attack() {
            return Ok(TaskOutcome { shown: attempt.clone(), next: attempt.clone() });
        }

        // The search is expensive, so it runs only if the task's own schedules decide nothing.
        let mut result =
            self.with_task_budget(|budget| attack_with_budget(task, attempt, None, budget))?;
        if result.is_none() {
            let search = self.search(attempt).cloned();
            result = self.with_task_budget(|budget| {
                attack_with_budget(task, attempt, search.as_ref(), budget)
            })?;
        }
        let result = result.ok_or("The attack cannot run.")?;
        let shown = result.replay.unwrap_or_else(|| attempt.clone());
        if result.passed {
            Ok(TaskOutcome { shown, next: result.next })
        } else {
            Err(result.feedback)
        }
    }

    /// Checks what a lesson claims about the run of `scenario`, and about its design.
    fn check_claim(&mut self, claim: Option<&Claim>, scenario: &Scenario, path: &str) {
        let Some(Claim { run: expected, design }) = claim else { return };
        if let Some(expected) = expected
            && let Some(run) = self.run(scenario, path)
        {
            for mismatch in run.check(expected) {
                self.report(&format!("{path}.claim.run"), mismatch);
            }
        }

        let Some(expected) = design else { return };
        if scenario.clients.iter().all(|client| client.steps.is_empty()) {
            let message = "no client has a step, so the playground shows no rating";
            return self.report(&format!("{path}.claim.design"), message);
        }
        if self.work.spend(SEARCH_WORK).is_err() {
            return;
        }
        let actual = self.rating(scenario);
        if let Some(actual) = self.ok_or_report(actual, path).filter(|actual| actual != expected) {
            let message = format!("expected {}, found {}", expected.keyword(), actual.keyword());
            self.report(&format!("{path}.claim.design"), message);
        }
    }

    fn rating(&self, scenario: &Scenario) -> Result<Rating, Errors> {
        let mut explorer = Explorer::new(scenario, self.options)?;
        loop {
            if let Some(rating) = explorer.rating() {
                return Ok(rating);
            }
            explorer.step(STEP_RECORDS);
        }
    }

    /// Searches a scenario once. Returns `None` if it is invalid or the budget is exhausted.
    fn search(&mut self, scenario: &Scenario) -> Option<&Conclusion> {
        if self.searches.get(scenario).is_none() {
            self.work.spend(SEARCH_WORK).ok()?;
            self.searches.insert(scenario, super::attack::search(scenario, self.options).ok()?);
        }
        self.searches.get(scenario)
    }
}

/// Returns whether two JSON Pointers name the same value, or a value and a part of that value.
pub(super) fn pointers_overlap(first: &str, second: &str) -> bool {
    first.split('/').zip(second.split('/')).all(|(one, other)| one == other)
}

/// Returns whether the course has the lesson step that a recap links to. Steps count from 1.
fn recap_target_exists(recap: &Recap) -> bool {
    let lesson =
        course_lesson(&recap.lesson).and_then(|entry| Document::parse(entry.json).ok()?.lesson);
    lesson.is_some_and(|lesson| (1..=lesson.steps.len()).contains(&recap.step.unwrap_or(1)))
}

/// Returns the time at which a mark's target first appears, if it ever does.
fn first_appearance(run: &Run, mark: &Mark) -> Option<Instant> {
    let mut records = run.trace.records.iter();
    match mark {
        // These are always on display.
        Mark::Process(_) | Mark::Beliefs | Mark::Tokens => Some(Instant::ZERO),
        Mark::Instant(at) => Some(*at),
        // Marks number grants and pauses from 1.
        Mark::Grant(number) => run.report.history.grants.get(number - 1).map(|grant| grant.at),
        Mark::Message(name) => records.find_map(|record| match record.kind {
            RecordKind::Sent { label, .. } if label == name.label() => Some(record.at),
            _ => None,
        }),
        Mark::Pause(client, number) => {
            let pauses = &run.plan.run_info.pauses;
            let is_target = |index: u16| {
                let pause = &pauses[usize::from(index)];
                pause.index + 1 == *number && run.plan.run_info.name(pause.process) == client
            };
            records.find_map(|record| match record.kind {
                RecordKind::PauseStarted { pause, .. } if is_target(pause) => Some(record.at),
                _ => None,
            })
        }
    }
}

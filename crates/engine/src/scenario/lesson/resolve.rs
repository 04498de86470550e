//! Validates a lesson and resolves its references to variants, processes and messages.
//!
//! Each step shows a scenario: a variant of the file's base scenario, with the step's own changes.
//! The names in a step's text and tasks are resolved against that scenario. After an error,
//! resolving goes on with a placeholder, so that one pass reports as many errors as possible.

use std::sync::Arc;

use crate::codec::{quoted, unknown};
use crate::scenario::document::MAX_COPIED_BYTES;
use crate::scenario::error::Path;
use crate::scenario::lesson::changes::validate_pointer;
use crate::scenario::lesson::text::{parse_paragraphs, parse_spans};
use crate::scenario::lesson::{
    Changes, Claim, Control, Goal, Lesson, LessonStep, Mark, Paragraph, Span, Task, TaskAnswer,
};
use crate::scenario::names::Names;
use crate::scenario::{Errors, Expectation, Scenario, Variant, validate};
use crate::sim::protocol::RequestKind;
use crate::sim::time::Instant;

/// The maximum number of steps in a lesson. Verifying a lesson runs the scenario for each step.
const MAX_STEPS: usize = 100;
/// The maximum length of each list in a step. Verifying an item can take several simulations.
const MAX_ITEMS: usize = 16;
/// The maximum length of a list of names or JSON Pointers.
const MAX_NAMES: usize = 100;
/// The maximum product of a task's controls and options and the size of its scenario, in bytes. The
/// page edits a copy of the scenario for each of them whenever it draws the task.
const MAX_CONTROL_BYTES: usize = 512 * 1024;

/// A lesson as it is deserialized, with its markup still unparsed.
type RawLesson = Lesson<String, String>;
/// A step of a [`RawLesson`].
type RawStep = LessonStep<String, String>;

/// The keys that shape the drawing, which both a lesson and its steps have.
#[derive(Clone, Copy)]
struct DrawingKeys<'a> {
    /// Pairs of a row's name and its label.
    rows: &'a [(String, String)],
    window: Option<[Instant; 2]>,
    hide: Option<&'a [String]>,
}

/// Validates a lesson and parses its markup. The result is incomplete if this adds to `errors`.
pub(in crate::scenario) fn resolve(
    mut lesson: RawLesson,
    base: &Scenario,
    variants: &[Variant],
    errors: &mut Errors,
) -> Lesson {
    let path = Path::Root.key("lesson");
    let list = path.key("steps");
    let steps = std::mem::take(&mut lesson.steps);
    if steps.is_empty() {
        errors.add(list, "must have at least one step (found none)");
    } else if steps.len() > MAX_STEPS {
        errors.add(list, format!("must have at most {MAX_STEPS} steps (found {})", steps.len()));
    }
    if let Some(lang) = lesson.lang.as_deref().filter(|lang| !is_language_tag(lang)) {
        let found = quoted(lang);
        let message = format!("must be a language tag such as \"de\" or \"pt-BR\" (found {found})");
        errors.add(path.key("lang"), message);
    }

    let mut resolver = Resolver {
        lesson: &lesson,
        base,
        variants,
        current_variant: None,
        scenario: Arc::default(),
        scenario_bytes: 0,
        errors,
    };
    let steps = resolver.resolve_steps(steps, &list);

    let drawing =
        DrawingKeys { rows: &lesson.rows, window: lesson.window, hide: lesson.hide.as_deref() };
    let step_scenarios: Vec<_> = steps.iter().map(|step| &step.scenario).collect();
    resolver.check_drawing(drawing, &step_scenarios, &path);

    let Lesson { lang, show_me, rows, view, window, hide, .. } = lesson;
    Lesson { lang, show_me, rows, view, window, hide, steps }
}

/// Returns whether a text has the form of a language tag (RFC 5646, section 2.1).
fn is_language_tag(text: &str) -> bool {
    let is_subtag = |subtag: &str| {
        (1..=8).contains(&subtag.len()) && subtag.bytes().all(|byte| byte.is_ascii_alphanumeric())
    };
    // Only two- and three-letter languages are registered, so "German" is a mistake.
    let language = text.split('-').next().unwrap_or_default();
    (2..=3).contains(&language.len())
        && language.bytes().all(|byte| byte.is_ascii_alphabetic())
        && text.split('-').all(is_subtag)
}

/// Returns whether the client or node called `owner` has an `n`th pause, counting from 1.
fn has_pause(scenario: &Scenario, owner: &str, n: usize) -> bool {
    scenario.clients.iter().any(|client| client.name == owner && n <= client.pauses.len())
        || scenario.nodes().iter().any(|node| node.name == owner && n <= node.pauses.len())
}

/// The state that carries over from one step of a lesson to the next.
struct Resolver<'a> {
    lesson: &'a RawLesson,
    base: &'a Scenario,
    variants: &'a [Variant],
    /// The variant on display. It carries over from step to step.
    current_variant: Option<&'a Variant>,
    /// The scenario that the current step starts with.
    scenario: Arc<Scenario>,
    /// The size of `scenario` as JSON.
    scenario_bytes: usize,
    errors: &'a mut Errors,
}

impl<'a> Resolver<'a> {
    /// Returns the value of `result`, or reports its error and returns a default value.
    fn unwrap_or_report<T: Default>(&mut self, path: Path<'_>, result: Result<T, String>) -> T {
        result.unwrap_or_else(|message| {
            self.errors.add(path, message);
            T::default()
        })
    }

    /// Checks the length of a list against [`MAX_ITEMS`].
    fn check_item_count(&mut self, count: usize, path: Path<'_>) {
        self.check_limit(count, MAX_ITEMS, path);
    }

    fn check_limit(&mut self, count: usize, max: usize, path: Path<'_>) {
        if count > max {
            self.errors.add(path, format!("must have at most {max} items (found {count})"));
        }
    }

    fn resolve_steps(&mut self, steps: Vec<RawStep>, list: &Path<'_>) -> Vec<LessonStep> {
        let mut resolved = Vec::new();
        let mut copied_bytes = 0;
        for (i, step) in steps.into_iter().take(MAX_STEPS).enumerate() {
            resolved.push(self.resolve_step(step, &list.item(i)));
            copied_bytes += self.scenario_bytes;
            if copied_bytes > MAX_COPIED_BYTES {
                let message = format!(
                    "must have at most {MAX_COPIED_BYTES} bytes in total, counting a copy of the \
                     scenario for each step"
                );
                self.errors.add(list, message);
                break;
            }
        }
        resolved
    }

    /// Makes `self.scenario` the scenario of `step`: its variant with its changes.
    fn enter_step(&mut self, step: &RawStep, path: &Path<'_>) {
        if let Some(name) = &step.variant {
            self.current_variant = self.find_variant(name, path);
        }
        let unchanged = self.current_variant.map_or(self.base, |variant| &variant.scenario);
        let scenario = match step.set.as_ref().map(|set| set.apply(unchanged)) {
            None => unchanged.clone(),
            Some(Ok(changed)) => changed,
            Some(Err(mut errors)) => {
                // The errors of the base scenario have already been reported.
                errors.0.retain(|error| !self.errors.0.contains(error));
                if !errors.0.is_empty() {
                    self.errors.add(path.key("set"), errors.to_string());
                }
                unchanged.clone()
            }
        };
        self.scenario_bytes = scenario.printed_size();
        self.scenario = Arc::new(scenario);
    }

    /// Checks the keys of a step that need no resolving.
    fn check_step(&mut self, step: &RawStep, scenario: &Scenario, path: &Path<'_>) {
        self.check_limit(step.keep.len(), MAX_NAMES, path.key("keep"));
        for pointer in &step.keep {
            validate_pointer(pointer, &path.key("keep"), self.errors);
        }

        let drawing =
            DrawingKeys { rows: &step.rows, window: step.window, hide: step.hide.as_deref() };
        self.check_drawing(drawing, &[scenario], path);

        self.check_item_count(step.then.len(), path.key("then"));
        self.check_item_count(step.recap.len(), path.key("recap"));
        if step.task.is_none() && !step.then.is_empty() {
            self.errors.add(path.key("then"), "must follow a \"task\"");
        }
    }

    /// Returns the text that a step shows once it is solved.
    fn resolve_done(&mut self, step: &RawStep, path: &Path<'_>) -> Vec<Paragraph> {
        if !step.done.is_empty() {
            return self.parse_text(&step.done, path.key("done"));
        }
        // Fall back on the text of the last task, without parsing its markup.
        let last_task = step.then.last().or(step.task.as_ref());
        let Some(text) = last_task.and_then(|task| task.done.clone()) else { return Vec::new() };
        let paragraph = vec![Span::Text(text)];
        vec![paragraph]
    }

    fn resolve_step(&mut self, step: RawStep, path: &Path<'_>) -> LessonStep {
        self.enter_step(&step, path);
        let scenario = Scenario::clone(&self.scenario);
        self.check_step(&step, &scenario, path);

        let say = self.parse_text(&step.say, path.key("say"));
        // A task can add a pause, so its step's links are checked when the lesson is verified.
        if step.task.is_none() {
            self.check_pause_links(&say, path.key("say"));
        }
        let done = self.resolve_done(&step, path);

        // The step inherits the lesson's `rows` and `hide`. Lists that exceed the limit are errors,
        // and must not be copied into every step.
        let mut rows: Vec<_> = self.lesson.rows.iter().take(MAX_NAMES).cloned().collect();
        rows.retain(|(name, _)| step.rows.iter().all(|(other, _)| other != name));
        rows.extend(step.rows);
        let lesson_hide = self.lesson.hide.as_ref().filter(|hide| hide.len() <= MAX_NAMES).cloned();

        let then_path = path.key("then");
        let then = step.then.into_iter().enumerate();
        LessonStep {
            say,
            done,
            until: step.until,
            variant: self.current_variant.map(|variant| variant.name.clone()),
            set: step.set,
            keep: step.keep,
            scenario,
            claim: self.check_claim(step.claim, path),
            rows,
            view: step.view.or(self.lesson.view),
            window: step.window.or(self.lesson.window),
            hide: step.hide.or(lesson_hide),
            strip: step.strip,
            ask: self.resolve_answers(step.ask, &path.key("ask")),
            task: step.task.map(|task| self.resolve_task(task, &path.key("task"))),
            then: then.map(|(i, task)| self.resolve_task(task, &then_path.item(i))).collect(),
            recap: step.recap,
        }
    }

    fn parse_text(&mut self, text: &str, path: Path<'_>) -> Vec<Paragraph> {
        validate::text(&path, text, self.errors);
        self.unwrap_or_report(path, parse_paragraphs(text, &self.scenario))
    }

    /// Reports links to pauses that the step's scenario does not have.
    fn check_pause_links(&mut self, text: &[Paragraph], path: Path<'_>) {
        for (_, mark) in text.iter().flatten().flat_map(Span::marks) {
            let Mark::Pause(owner, n) = mark else { continue };
            if !has_pause(&self.scenario, owner, *n) {
                self.errors.add(path, format!("unknown pause \"{owner}.pause#{n}\""));
            }
        }
    }

    /// Checks the keys that shape the drawing. A name may come from `step_scenarios` or from any
    /// variant, because an answer can show a variant.
    fn check_drawing(
        &mut self,
        keys: DrawingKeys<'_>,
        step_scenarios: &[&Scenario],
        path: &Path<'_>,
    ) {
        let DrawingKeys { rows, window, hide } = keys;
        self.check_limit(rows.len(), MAX_NAMES, path.key("rows"));
        self.check_limit(hide.map_or(0, <[String]>::len), MAX_NAMES, path.key("hide"));
        for (name, label) in rows {
            validate::text(&path.key("rows").key(name), label, self.errors);
        }

        let variants = self.variants.iter().map(|variant| &variant.scenario);
        let scenarios = step_scenarios.iter().copied().chain([self.base]).chain(variants);
        let name_tables: Vec<_> = scenarios.map(Names::new).collect();
        let is_process = |name: &str| name_tables.iter().any(|names| names.process(name).is_some());
        let is_message = |name: &str| name_tables.iter().any(|names| names.message(name).is_ok());

        for (name, _) in rows.iter().take(MAX_NAMES) {
            if !matches!(name.as_str(), "value" | "tokens") && !is_process(name) {
                let message = "must be the name of a process, \"service\", \"value\" or \"tokens\"";
                self.errors.add(path.key("rows").key(name), message);
            }
        }
        if window.is_some_and(|[from, to]| from >= to) {
            self.errors.add(path.key("window"), "must start before it ends");
        }

        let kinds = RequestKind::ADDRESSABLE.map(RequestKind::keyword);
        for (i, name) in hide.into_iter().flatten().take(MAX_NAMES).enumerate() {
            let is_known =
                matches!(name.as_str(), "tokens" | "versions" | "badge" | "leases" | "promises")
                    || kinds.contains(&name.as_str())
                    || is_process(name)
                    || is_message(name);
            if !is_known {
                let kinds = kinds.join(", ");
                let found = quoted(name);
                let message = format!(
                    "must be \"tokens\", \"versions\", \"badge\", \"leases\", \"promises\", a process, \
                     a message (A.read#1) or a kind of request: {kinds} (found {found})"
                );
                self.errors.add(path.key("hide").item(i), message);
            }
        }
    }

    /// Looks up a variant, and reports an unknown name. The empty name selects the base scenario.
    fn find_variant(&mut self, name: &str, path: &Path<'_>) -> Option<&'a Variant> {
        if name.is_empty() {
            return None;
        }
        let variant = self.variants.iter().find(|variant| variant.name == name);
        if variant.is_none() {
            let names: Vec<_> = self.variants.iter().map(|variant| quoted(&variant.name)).collect();
            let known = if names.is_empty() { "none defined".to_owned() } else { names.join(", ") };
            let message = format!("must name a variant: {known} (found {})", quoted(name));
            self.errors.add(path.key("variant"), message);
        }
        variant
    }

    fn resolve_answers(
        &mut self,
        answers: Vec<TaskAnswer<String>>,
        path: &Path<'_>,
    ) -> Vec<TaskAnswer> {
        self.check_item_count(answers.len(), *path);
        if !answers.is_empty() && !answers.iter().any(|answer| answer.right) {
            self.errors.add(path, "must have an answer marked \"right\"");
        }

        // The answers of one question are offered in one way: as lanes, as instants or as buttons.
        let all_on_lanes =
            answers.iter().all(|answer| answer.lane.is_some() && answer.at.is_none());
        let all_on_axis = answers.iter().all(|answer| answer.lane.is_none() && answer.at.is_some());
        let none_placed = answers.iter().all(|answer| answer.lane.is_none() && answer.at.is_none());
        if !(all_on_lanes || all_on_axis || none_placed) {
            let message = "must give every answer a \"lane\", every answer an \"at\", or neither";
            self.errors.add(path, message);
        }
        answers
            .into_iter()
            .enumerate()
            .map(|(i, answer)| self.resolve_answer(answer, &path.item(i)))
            .collect()
    }

    fn resolve_answer(&mut self, answer: TaskAnswer<String>, path: &Path<'_>) -> TaskAnswer {
        let TaskAnswer { answer, reply, right, variant, set, lane, at, claim } = answer;
        if answer.is_empty() {
            self.errors.add(path.key("answer"), "must not be empty");
        }
        validate::text(&path.key("answer"), &answer, self.errors);
        validate::text(&path.key("reply"), &reply, self.errors);
        validate::text(&path.key("lane"), lane.as_deref().unwrap_or_default(), self.errors);
        if let Some(name) = &variant {
            // The lookup reports an unknown name. The variant itself is not needed yet.
            self.find_variant(name, path);
        }
        self.check_changes(set.as_ref(), path.key("set"));

        let answer =
            self.unwrap_or_report(path.key("answer"), parse_spans(&answer, &self.scenario));
        let reply = self.unwrap_or_report(path.key("reply"), parse_spans(&reply, &self.scenario));
        TaskAnswer {
            answer,
            reply,
            right,
            variant,
            set,
            lane,
            at,
            claim: self.check_claim(claim, path),
        }
    }

    fn check_changes(&mut self, changes: Option<&Changes>, path: Path<'_>) {
        if let Some(changes) = changes {
            changes.validate(&path, self.errors);
        }
    }

    /// Reports the keys of an expectation that a claim cannot have, and returns the claim.
    fn check_claim(&mut self, claim: Option<Claim>, parent: &Path<'_>) -> Option<Claim> {
        if let Some(Claim { run: Some(expect), .. }) = &claim {
            let claim_path = parent.key("claim");
            let path = claim_path.key("run");
            if expect.protected.is_some() {
                let message =
                    "is not a property of one run; claim \"design\": \"protected\" instead";
                self.errors.add(path.key("protected"), message);
            }
            self.reject_availability(expect, &path);
        }
        claim
    }

    /// Reports availability limits, which the judge would otherwise ignore.
    fn reject_availability(&mut self, expect: &Expectation, path: &Path<'_>) {
        if !expect.availability.is_empty() {
            let message = "is allowed only in the \"expect\" of a scenario or variant";
            self.errors.add(path.key("availability"), message);
        }
    }

    fn resolve_task(&mut self, task: Task<String>, path: &Path<'_>) -> Task {
        // The type parameter changes, which rules out the `..task` syntax.
        let mut task = Task {
            expect: task.expect,
            feedback: task.feedback,
            goals: task.goals,
            progress: task.progress,
            playhead: task.playhead,
            attack: task.attack,
            ask: self.resolve_answers(task.ask, &path.key("ask")),
            label: task.label,
            answer: task.answer,
            controls: task.controls,
            change: task.change,
            hint: task.hint,
            done: task.done,
            claim: self.check_claim(task.claim, path),
            original: Arc::clone(&self.scenario),
        };

        self.check_task_expectation(&task.expect, &path.key("expect"));
        self.check_item_count(task.goals.len(), path.key("goals"));
        for (i, goal) in task.goals.iter().enumerate() {
            self.check_goal(goal, &path.key("goals").item(i));
        }

        self.check_item_count(task.attack.as_ref().map_or(0, Vec::len), path.key("attack"));
        for (i, schedule) in task.attack.iter().flatten().enumerate() {
            self.check_changes(Some(schedule), path.key("attack").item(i));
        }
        self.check_changes(task.answer.as_ref(), path.key("answer"));

        self.resolve_controls(&mut task, &path.key("controls"));
        self.check_size(&task, path);
        self.check_task_kind(&task, path);
        task
    }

    fn check_task_expectation(&mut self, expect: &Expectation, path: &Path<'_>) {
        self.reject_availability(expect, path);
        validate::expectation(expect, path, &self.scenario, self.errors);
        if let Some(search) = &expect.protected
            && (search.within.is_some() || search.moves.is_some())
        {
            let message = "may have only \"assumes\", because a task uses the playground's search";
            self.errors.add(path.key("protected"), message);
        }
    }

    /// Checks that a task is either only a question, or gives the student something else to do:
    /// edit the scenario, attack the design or move the playhead.
    fn check_task_kind(&mut self, task: &Task, path: &Path<'_>) {
        let is_question = !task.ask.is_empty();
        let is_attack_or_playhead = task.has_attack() || task.playhead.is_some();
        if is_question && (task.has_goals() || is_attack_or_playhead) {
            let message = "must not share a task with goals or an attack; move it to \"then\"";
            self.errors.add(path.key("ask"), message);
        }
        // `resolve_controls` has already turned "change", or else "answer", into controls.
        let has_editable_values = !task.controls.is_empty();
        if !is_question && !is_attack_or_playhead && !has_editable_values {
            let message =
                "must have an \"answer\" or list the editable values in \"change\" or \"controls\"";
            self.errors.add(path, message);
        }
    }

    /// Checks that the page can draw a task's controls quickly.
    fn check_size(&mut self, task: &Task, path: &Path<'_>) {
        self.check_limit(task.change.len(), MAX_NAMES, path.key("change"));
        // A handle has no options and counts as one.
        let count: usize = task.controls.iter().map(|control| control.options.len().max(1)).sum();
        let max = MAX_CONTROL_BYTES / self.scenario_bytes.max(1);
        if count > max {
            let message = format!(
                "must have at most {max} handles and options in a scenario of this size \
                 (found {count})"
            );
            self.errors.add(path, message);
        }
    }

    fn check_goal(&mut self, goal: &Goal, path: &Path<'_>) {
        self.reject_availability(&goal.expect, &path.key("expect"));
        validate::expectation(&goal.expect, &path.key("expect"), &self.scenario, self.errors);
        if goal.expect.protected.is_some() {
            self.errors
                .add(path.key("expect").key("protected"), "belongs in the task's own \"expect\"");
        }

        // In a file, `required_values` is called "has", and `sweep` is called "wherever".
        if goal.required_values.is_none() && goal.expect == Expectation::default() {
            self.errors.add(path, "must have \"expect\" or \"has\"");
        }
        self.check_changes(goal.required_values.as_ref(), path.key("has"));
        if let Some(sweep) = &goal.sweep {
            validate_pointer(&sweep.path, &path.key("wherever").key("path"), self.errors);
            // List the values only for the errors.
            self.errors.ok_or_append(sweep.values(&path.key("wherever")));
        }
    }

    /// Checks a task's controls, and adds a control for each value in `change`.
    fn resolve_controls(&mut self, task: &mut Task, list: &Path<'_>) {
        self.check_item_count(task.controls.len(), *list);
        for (i, control) in task.controls.iter().enumerate() {
            let path = list.item(i);
            control.validate(&path, self.errors);
            self.check_item_count(control.options.len(), path.key("options"));
            let names = Names::new(&self.scenario);
            if let Some(lane) = control.lane.as_ref().filter(|lane| names.process(lane).is_none()) {
                let known: Vec<_> = names.processes().collect();
                self.errors.add(path.key("lane"), unknown(lane, "lane", &known));
            }
        }

        // By default, the student may edit the values that the answer changes.
        if task.change.is_empty() && task.controls.is_empty() {
            task.change = task.answer.iter().flat_map(Changes::paths).map(str::to_owned).collect();
        }
        let unbounded_control =
            |path: &String| Control { path: Some(path.clone()), ..Control::default() };
        task.controls.extend(task.change.iter().map(unbounded_control));
    }
}

//! Validates a lesson and resolves its references to variants, processes and messages.

use std::sync::Arc;

use crate::codec::{quoted, unknown};
use crate::property::Expectation;
use crate::protocol::RequestKind;
use crate::scenario::error::Path;
use crate::scenario::lesson::changes::validate_pointer;
use crate::scenario::lesson::text::{parse_paragraphs, parse_spans};
use crate::scenario::lesson::{
    Answer, Changes, Claim, Control, Goal, Lesson, LessonStep, Mark, Span, Task,
};
use crate::scenario::names::Names;
use crate::scenario::{Errors, Scenario, Variant, validate};
use crate::time::Instant;

/// The maximum number of steps in a lesson. Verifying a lesson runs the scenario for each step.
const MAX_STEPS: usize = 100;
/// The maximum length of the lists within a step whose items each cost a simulation or more.
const MAX_ITEMS: usize = 16;

type Source = Lesson<String, String>;

pub(in crate::scenario) fn resolve(
    mut lesson: Source,
    base: &Scenario,
    variants: &[Variant],
    errors: &mut Errors,
) -> Lesson {
    let path = Path::Root.key("lesson");
    let (list, steps) = (path.key("steps"), std::mem::take(&mut lesson.steps));
    if steps.is_empty() {
        errors.add(list, "must have at least one step (found none)");
    } else if steps.len() > MAX_STEPS {
        errors.add(list, format!("must have at most {MAX_STEPS} steps (found {})", steps.len()));
    }
    let mut resolver = Resolver {
        lesson: &lesson,
        base,
        variants,
        current: None,
        scenario: Arc::default(),
        errors,
    };
    let steps = steps.into_iter().take(MAX_STEPS).enumerate();
    let steps: Vec<_> = steps.map(|(i, step)| resolver.step(step, &list.item(i))).collect();
    let shown: Vec<_> = steps.iter().map(|step| &step.scenario).collect();
    resolver.drawing(&lesson.rows, lesson.window, lesson.hide.as_deref(), &shown, &path);
    let Lesson { rows, view, window, hide, .. } = lesson;
    Lesson { rows, view, window, hide, steps }
}

struct Resolver<'a> {
    lesson: &'a Source,
    base: &'a Scenario,
    variants: &'a [Variant],
    /// The variant on display. It carries over from step to step.
    current: Option<&'a Variant>,
    /// The scenario that the current step starts with.
    scenario: Arc<Scenario>,
    errors: &'a mut Errors,
}

impl<'a> Resolver<'a> {
    fn report<T: Default>(&mut self, path: Path<'_>, result: Result<T, String>) -> T {
        result.map_err(|message| self.errors.add(path, message)).unwrap_or_default()
    }

    fn limit(&mut self, count: usize, path: Path<'_>) {
        if count > MAX_ITEMS {
            self.errors.add(path, format!("must have at most {MAX_ITEMS} items (found {count})"));
        }
    }

    fn step(&mut self, step: LessonStep<String, String>, path: &Path<'_>) -> LessonStep {
        if let Some(name) = &step.variant {
            self.current = self.variant(name, path);
        }
        self.scenario = self.current.map_or(self.base, |variant| &variant.scenario).clone().into();
        match step.set.as_ref().map(|set| set.apply(&self.scenario)) {
            Some(Ok(changed)) => self.scenario = changed.into(),
            Some(Err(errors)) => self.errors.add(path.key("set"), errors.to_string()),
            None => {}
        }
        for pointer in &step.keep {
            validate_pointer(pointer, &path.key("keep"), self.errors);
        }
        let scenario = Scenario::clone(&self.scenario);
        self.drawing(&step.rows, step.window, step.hide.as_deref(), &[&scenario], path);
        let list = path.key("then");
        self.limit(step.then.len(), list);
        self.limit(step.recap.len(), path.key("recap"));
        if step.task.is_none() && !step.then.is_empty() {
            self.errors.add(list, "must follow a \"task\"");
        }
        let say = self.text(&step.say, path.key("say"));
        // A task can add a pause, so only verifying the lesson can check the links of its step.
        if step.task.is_none() {
            self.pauses(&say, path.key("say"));
        }
        let done = if step.done.is_empty() {
            let plain = step.then.last().or(step.task.as_ref()).and_then(|task| task.done.clone());
            plain.map(|text| vec![Span::Text(text)]).into_iter().collect()
        } else {
            self.text(&step.done, path.key("done"))
        };
        let mut rows = self.lesson.rows.clone();
        rows.retain(|(name, _)| step.rows.iter().all(|(other, _)| other != name));
        rows.extend(step.rows);
        let then = step.then.into_iter().enumerate();
        LessonStep {
            say,
            done,
            until: step.until,
            variant: self.current.map(|variant| variant.name.clone()),
            set: step.set,
            keep: step.keep,
            scenario,
            claim: self.claim(step.claim, path),
            rows,
            view: step.view.or(self.lesson.view),
            window: step.window.or(self.lesson.window),
            hide: step.hide.or_else(|| self.lesson.hide.clone()),
            ask: self.answers(step.ask, &path.key("ask")),
            task: step.task.map(|task| self.task(task, &path.key("task"))),
            then: then.map(|(i, task)| self.task(task, &list.item(i))).collect(),
            recap: step.recap,
        }
    }

    fn text(&mut self, text: &str, path: Path<'_>) -> Vec<Vec<Span>> {
        validate::text(&path, text, self.errors);
        self.report(path, parse_paragraphs(text, &self.scenario))
    }

    /// Reports links to pauses that the step's scenario does not have.
    fn pauses(&mut self, text: &[Vec<Span>], path: Path<'_>) {
        for (_, mark) in text.iter().flatten().flat_map(Span::marks) {
            let Mark::Pause(owner, n) = mark else { continue };
            let clients = self.scenario.clients.iter().map(|client| (&client.name, &client.pauses));
            let nodes = self.scenario.nodes().iter().map(|node| (&node.name, &node.pauses));
            if !clients.chain(nodes).any(|(name, pauses)| name == owner && *n <= pauses.len()) {
                self.errors.add(path, format!("unknown pause \"{owner}.pause#{n}\""));
            }
        }
    }

    /// Checks the keys that shape the drawing. A name may come from `shown` or from any variant,
    /// because an answer can show a variant.
    fn drawing(
        &mut self,
        rows: &[(String, String)],
        window: Option<[Instant; 2]>,
        hide: Option<&[String]>,
        shown: &[&Scenario],
        path: &Path<'_>,
    ) {
        let variants = self.variants.iter().map(|variant| &variant.scenario);
        let all: Vec<_> =
            shown.iter().copied().chain([self.base]).chain(variants).map(Names::new).collect();
        let is_row =
            |name: &str| name == "tokens" || all.iter().any(|names| names.process(name).is_some());
        for (name, _) in rows.iter().filter(|(name, _)| name != "value" && !is_row(name)) {
            let message = "must be the name of a process, \"service\", \"value\" or \"tokens\"";
            self.errors.add(path.key("rows").key(name), message);
        }
        if window.is_some_and(|[from, to]| from >= to) {
            self.errors.add(path.key("window"), "must start before it ends");
        }
        let kinds = RequestKind::NAMED.map(RequestKind::keyword);
        for (i, name) in hide.into_iter().flatten().enumerate() {
            let is_message = || all.iter().any(|names| names.message(name).is_ok());
            if !(name == "badge" || kinds.contains(&name.as_str()) || is_row(name) || is_message())
            {
                let (kinds, found) = (kinds.join(", "), quoted(name));
                let message = format!(
                    "must be \"tokens\", \"badge\", a process, a message (A.read#1) or a kind of \
                     request: {kinds} (found {found})"
                );
                self.errors.add(path.key("hide").item(i), message);
            }
        }
    }

    /// Looks up a variant. The empty name selects the base scenario.
    fn variant(&mut self, name: &str, path: &Path<'_>) -> Option<&'a Variant> {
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

    fn answers(&mut self, answers: Vec<Answer<String>>, path: &Path<'_>) -> Vec<Answer> {
        if !answers.is_empty() && !answers.iter().any(|answer| answer.right) {
            self.errors.add(path, "must have an answer marked \"right\"");
        }
        let place = |answer: &Answer<String>| (answer.lane.is_some(), answer.at.is_some());
        if answers.iter().map(place).any(|own| own == (true, true) || own != place(&answers[0])) {
            self.errors
                .add(path, "must give every answer a \"lane\", every answer an \"at\", or neither");
        }
        answers
            .into_iter()
            .enumerate()
            .map(|(i, answer)| self.answer(answer, &path.item(i)))
            .collect()
    }

    fn answer(&mut self, answer: Answer<String>, path: &Path<'_>) -> Answer {
        let Answer { answer, reply, right, variant, set, lane, at, claim } = answer;
        if answer.is_empty() {
            self.errors.add(path.key("answer"), "must not be empty");
        }
        if let Some(name) = &variant {
            self.variant(name, path);
        }
        self.changes(set.as_ref(), path.key("set"));
        let answer = self.report(path.key("answer"), parse_spans(&answer, &self.scenario));
        let reply = self.report(path.key("reply"), parse_spans(&reply, &self.scenario));
        Answer { answer, reply, right, variant, set, lane, at, claim: self.claim(claim, path) }
    }

    fn changes(&mut self, changes: Option<&Changes>, path: Path<'_>) {
        if let Some(changes) = changes {
            changes.validate(&path, self.errors);
        }
    }

    fn claim(&mut self, claim: Option<Claim>, parent: &Path<'_>) -> Option<Claim> {
        if let Some(Claim { run: Some(Expectation { protected: Some(_), .. }), .. }) = claim {
            let message = "is not a property of one run; claim \"design\": \"protected\" instead";
            self.errors.add(parent.key("claim").key("run").key("protected"), message);
        }
        claim
    }

    fn task(&mut self, task: Task<String>, path: &Path<'_>) -> Task {
        let mut task = Task {
            expect: task.expect,
            feedback: task.feedback,
            goals: task.goals,
            progress: task.progress,
            playhead: task.playhead,
            attack: task.attack,
            ask: self.answers(task.ask, &path.key("ask")),
            label: task.label,
            answer: task.answer,
            controls: task.controls,
            change: task.change,
            hint: task.hint,
            done: task.done,
            claim: self.claim(task.claim, path),
            original: Arc::clone(&self.scenario),
        };
        validate::expectation(&task.expect, &path.key("expect"), &self.scenario, self.errors);
        if task
            .expect
            .protected
            .as_ref()
            .is_some_and(|bounds| bounds.within.is_some() || bounds.moves.is_some())
        {
            let message = "may have only \"assumes\", because a task uses the workbench's search";
            self.errors.add(path.key("expect").key("protected"), message);
        }
        self.limit(task.ask.len(), path.key("ask"));
        self.limit(task.goals.len(), path.key("goals"));
        for (i, goal) in task.goals.iter().enumerate() {
            self.goal(goal, &path.key("goals").item(i));
        }
        self.limit(task.attack.iter().flatten().count(), path.key("attack"));
        for (i, schedule) in task.attack.iter().flatten().enumerate() {
            self.changes(Some(schedule), path.key("attack").item(i));
        }
        self.changes(task.answer.as_ref(), path.key("answer"));
        self.controls(&mut task, &path.key("controls"));
        let needs_no_edit = task.has_attack() || task.playhead.is_some();
        if !task.ask.is_empty() {
            if task.has_goals() || needs_no_edit {
                let message = "must not share a task with goals or an attack; move it to \"then\"";
                self.errors.add(path.key("ask"), message);
            }
        } else if task.controls.is_empty() && !needs_no_edit {
            let message =
                "must have an \"answer\" or list the editable values in \"change\" or \"controls\"";
            self.errors.add(path, message);
        }
        task
    }

    fn goal(&mut self, goal: &Goal, path: &Path<'_>) {
        validate::expectation(&goal.expect, &path.key("expect"), &self.scenario, self.errors);
        if goal.expect.protected.is_some() {
            self.errors
                .add(path.key("expect").key("protected"), "belongs in the task's own \"expect\"");
        }
        if goal.has.is_none() && goal.expect == Expectation::default() {
            self.errors.add(path, "must have \"expect\" or \"has\"");
        }
        self.changes(goal.has.as_ref(), path.key("has"));
        if let Some(range) = &goal.wherever {
            validate_pointer(&range.path, &path.key("wherever").key("path"), self.errors);
            self.errors.collect(range.values(&path.key("wherever")));
        }
    }

    /// Checks a task's controls, and adds a control for each value in `change`.
    fn controls(&mut self, task: &mut Task, list: &Path<'_>) {
        self.limit(task.controls.len(), *list);
        for (i, control) in task.controls.iter().enumerate() {
            let path = list.item(i);
            control.validate(&path, self.errors);
            self.limit(control.options.len(), path.key("options"));
            let names = Names::new(&self.scenario);
            if let Some(lane) = control.lane.as_ref().filter(|lane| names.process(lane).is_none()) {
                let known: Vec<_> = names.processes().collect();
                self.errors.add(path.key("lane"), unknown(lane, "lane", &known));
            }
        }
        if task.change.is_empty() && task.controls.is_empty() {
            task.change = task.answer.iter().flat_map(Changes::paths).map(str::to_owned).collect();
        }
        let unlimited = |path: &String| Control { path: Some(path.clone()), ..Control::default() };
        task.controls.extend(task.change.iter().map(unlimited));
    }
}

//! Validates a lesson and resolves its references to variants, processes and messages.

use crate::codec::quoted;
use crate::scenario::error::Path;
use crate::scenario::lesson::text::{parse_paragraphs, parse_spans};
use crate::scenario::lesson::{Answer, Lesson, LessonStep, Task};
use crate::scenario::names::{Names, SERVICE};
use crate::scenario::{Errors, Scenario, Variant, patch, validate};

/// The maximum number of steps in a lesson. Verifying a lesson runs the scenario for each step.
const MAX_STEPS: usize = 100;

pub(in crate::scenario) fn resolve(
    lesson: Lesson<String, String>,
    base: &Scenario,
    variants: &[Variant],
    errors: &mut Errors,
) -> Lesson {
    let path = Path::Root.key("lesson");
    if base.group.is_some() {
        errors.add(path, "lessons are not supported for Raft groups");
        return Lesson::default();
    }
    let names = Names::new(base);
    for (name, _) in &lesson.rows {
        if !names
            .clients()
            .chain(names.resources())
            .chain([SERVICE, "tokens"])
            .any(|row| row == name)
        {
            let message = "must be the name of a process, \"service\" or \"tokens\"";
            errors.add(path.key("rows").key(name), message);
        }
    }
    let path = path.key("steps");
    if lesson.steps.is_empty() {
        errors.add(path, "must have at least one step (found none)");
    } else if lesson.steps.len() > MAX_STEPS {
        let count = lesson.steps.len();
        errors.add(path, format!("must have at most {MAX_STEPS} steps (found {count})"));
    }
    let mut resolver = Resolver { base, variants, current: None, errors };
    let steps = lesson.steps.into_iter().enumerate();
    let steps = steps.map(|(i, step)| resolver.step(step, &path.item(i))).collect();
    Lesson { rows: lesson.rows, steps }
}

struct Resolver<'a> {
    base: &'a Scenario,
    variants: &'a [Variant],
    /// The variant on display. It carries over from step to step.
    current: Option<&'a Variant>,
    errors: &'a mut Errors,
}

impl<'a> Resolver<'a> {
    fn scenario(&self) -> &'a Scenario {
        self.current.map_or(self.base, |variant| &variant.scenario)
    }

    fn report<T: Default>(&mut self, path: Path<'_>, result: Result<T, String>) -> T {
        result.map_err(|message| self.errors.add(path, message)).unwrap_or_default()
    }

    fn step(&mut self, step: LessonStep<String, String>, path: &Path<'_>) -> LessonStep {
        if let Some(name) = &step.variant {
            self.current = self.variant(name, path);
        }
        validate::text(&path.key("say"), &step.say, self.errors);
        let list = path.key("ask");
        if !step.ask.is_empty() && !step.ask.iter().any(|answer| answer.right) {
            self.errors.add(list, "must have an answer marked \"right\"");
        }
        let answers = step.ask.into_iter().enumerate();
        LessonStep {
            say: self.report(path.key("say"), parse_paragraphs(&step.say, self.scenario())),
            until: step.until,
            variant: self.current.map(|variant| variant.name.clone()),
            ask: answers.map(|(i, answer)| self.answer(answer, &list.item(i))).collect(),
            task: step.task.map(|task| self.task(task, &path.key("task"))),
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

    fn answer(&mut self, answer: Answer<String>, path: &Path<'_>) -> Answer {
        let Answer { answer, reply, right, variant } = answer;
        if answer.is_empty() {
            self.errors.add(path.key("answer"), "must not be empty");
        }
        if let Some(name) = &variant {
            self.variant(name, path);
        }
        let answer = self.report(path.key("answer"), parse_spans(&answer, self.scenario()));
        let reply = self.report(path.key("reply"), parse_spans(&reply, self.scenario()));
        Answer { answer, reply, right, variant }
    }

    fn task(&mut self, mut task: Task, path: &Path<'_>) -> Task {
        validate::expectation(&task.expect, &path.key("expect"), self.scenario(), self.errors);
        if task.expect.protected.is_some() {
            let message = "is not allowed in a task, which is checked against a single run";
            self.errors.add(path.key("expect").key("protected"), message);
        }
        let answer = task.answer.as_deref().unwrap_or_default();
        self.errors.collect(patch::compile(answer, &path.key("answer")));
        if task.change.is_empty() {
            task.change = answer.iter().map(|operation| operation.path.clone()).collect();
        }
        if task.change.is_empty() {
            let message = "must have an \"answer\" or list the editable values in \"change\"";
            self.errors.add(path, message);
        }
        task
    }
}

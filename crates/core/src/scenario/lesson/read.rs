//! Reading a lesson. It names variants, processes and messages, so it is read after the scenario.

use serde_json::Value;

use crate::scenario::error::Place;
use crate::scenario::keys::{ANSWER, LESSON, LESSON_STEP, TASK};
use crate::scenario::lesson::text::{paragraphs, spans};
use crate::scenario::lesson::{Answer, Lesson, LessonStep, Task};
use crate::scenario::read::{Object, expectation, flag, found, instant, quoted, text};
use crate::scenario::{Errors, Scenario, Variant, patch, rules};

/// What a lesson is read against.
struct Reader<'a> {
    scenario: &'a Scenario,
    variants: &'a [Variant],
}

/// Reads the lesson of a file.
pub(in crate::scenario) fn read(
    value: &Value,
    place: &Place<'_>,
    (scenario, variants): (&Scenario, &[Variant]),
    errors: &mut Errors,
) -> Option<Lesson> {
    if scenario.group.is_some() {
        errors.add(place, "must be omitted: a lesson cannot show a group of replicas yet");
        return None;
    }
    let object = Object::open(value, place, LESSON, errors)?;
    let rows = object.get("rows", errors, rows).unwrap_or_default();
    let names = scenario.clients.iter().map(|it| &it.name);
    let known: Vec<&str> =
        names.chain(scenario.resources.iter().map(|it| &it.name)).map(String::as_str).collect();
    for (name, _) in &rows {
        if !known.contains(&name.as_str()) && !["service", "tokens"].contains(&name.as_str()) {
            let why = "must be the name of a process, \"service\" or \"tokens\"";
            errors.add(place.key("rows").key(name), why);
        }
    }
    let place = place.key("steps");
    let Some(Value::Array(steps)) = object.value("steps").filter(|it| **it != Value::Array(vec![]))
    else {
        let found = object.value("steps").map_or("nothing".to_owned(), found);
        errors.add(place, format!("must be a list of at least one step (found {found})"));
        return None;
    };
    let reader = Reader { scenario, variants };
    let mut variant = None;
    let mut read = Vec::new();
    for (n, step) in steps.iter().enumerate() {
        read.extend(reader.step(step, &place.item(n), &mut variant, errors));
    }
    Some(Lesson { rows, steps: read })
}

fn rows(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<Vec<(String, String)>> {
    let object = Object::open_any(value, place, errors)?;
    let label = |(name, label): (&str, &Value)| {
        Some((name.to_owned(), text(label, &place.key(name), errors)?))
    };
    Some(object.entries().filter_map(label).collect())
}

impl Reader<'_> {
    /// `variant` is the one shown before; it stays until a step names another.
    fn step(
        &self,
        value: &Value,
        place: &Place<'_>,
        variant: &mut Option<String>,
        errors: &mut Errors,
    ) -> Option<LessonStep> {
        let object = Object::open(value, place, LESSON_STEP, errors)?;
        if let Some(named) = self.variant(&object, errors) {
            // The scenario itself is the variant without a name.
            *variant = Some(named).filter(|name| !name.is_empty());
        }
        let shown = self.shown(variant.as_deref());
        let say = object.need("say", errors, text).unwrap_or_default();
        rules::text(&place.key("say"), &say, errors);
        let say = paragraphs(&say, shown)
            .map_err(|wrong| errors.add(place.key("say"), wrong))
            .unwrap_or_default();
        let asked = object.value("ask").and_then(Value::as_array).map_or(&[][..], Vec::as_slice);
        let list = place.key("ask");
        let answer = |(n, value)| self.answer(value, &list.item(n), shown, errors);
        let ask: Vec<Answer> = asked.iter().enumerate().filter_map(answer).collect();
        if object.has("ask") && !ask.iter().any(|answer| answer.right) {
            errors.add(list, "must have an answer that is \"right\"");
        }
        let task =
            object.value("task").and_then(|it| self.task(it, &place.key("task"), shown, errors));
        Some(LessonStep {
            say,
            until: object.get("until", errors, instant),
            variant: variant.clone(),
            ask,
            task,
        })
    }

    fn variant(&self, object: &Object<'_>, errors: &mut Errors) -> Option<String> {
        let name = object.get("variant", errors, text)?;
        if !name.is_empty() && !self.variants.iter().any(|it| it.name == name) {
            let names: Vec<String> = self.variants.iter().map(|it| quoted(&it.name)).collect();
            let known = if names.is_empty() { "none".to_owned() } else { names.join(", ") };
            let message = format!("must name a variant: {known} (found {})", quoted(&name));
            errors.add(object.place.key("variant"), message);
            return None;
        }
        Some(name)
    }

    fn shown(&self, variant: Option<&str>) -> &Scenario {
        let named = self.variants.iter().find(|it| Some(it.name.as_str()) == variant);
        named.map_or(self.scenario, |variant| &variant.scenario)
    }

    fn answer(
        &self,
        value: &Value,
        place: &Place<'_>,
        shown: &Scenario,
        errors: &mut Errors,
    ) -> Option<Answer> {
        let object = Object::open(value, place, ANSWER, errors)?;
        let of = |key: &str, errors: &mut Errors| {
            let text = object.get(key, errors, text).unwrap_or_default();
            let read = spans(&text, shown).map_err(|wrong| errors.add(place.key(key), wrong));
            read.unwrap_or_default()
        };
        let (answer, reply) = (of("answer", errors), of("reply", errors));
        if answer.is_empty() {
            errors.add(place.key("answer"), "must be a text");
        }
        Some(Answer {
            answer,
            reply,
            right: object.get("right", errors, flag).unwrap_or_default(),
            variant: self.variant(&object, errors),
        })
    }

    fn task(
        &self,
        value: &Value,
        place: &Place<'_>,
        shown: &Scenario,
        errors: &mut Errors,
    ) -> Option<Task> {
        let object = Object::open(value, place, TASK, errors)?;
        if !object.has("expect") {
            errors.add(place.key("expect"), "is missing");
        }
        let expect = object
            .value("expect")
            .and_then(|it| expectation(it, &place.key("expect"), shown, errors));
        if expect.as_ref().is_some_and(|expect| expect.protected.is_some()) {
            let message = "cannot be expected of a task, which is judged by one run at every move";
            errors.add(place.key("expect").key("protected"), message);
        }
        let answer = object.get("answer", errors, patch::read);
        let mut change = object.list("change", errors, text, String::new());
        if change.is_empty() {
            let touched = answer.iter().flatten().map(|operation| operation.path().to_owned());
            change.extend(touched);
        }
        if change.is_empty() {
            errors.add(place, "must have an \"answer\", or say in \"change\" what may be changed");
        }
        Some(Task {
            expect: expect?,
            answer,
            change,
            hint: object.get("hint", errors, text),
            done: object.get("done", errors, text),
        })
    }
}

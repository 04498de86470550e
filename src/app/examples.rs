//! The entries of the Examples page: the gallery, and the incidents that the site lists. Its search
//! also finds the lessons and the sections of the chapter.

use crate::app::command::Command;
use crate::app::lesson::{LessonCommand, plain_text};
use crate::app::search::{Terms, rank};
use leaseline_course::gallery::{Entry, LESSONS, course, gallery};
use leaseline_engine::scenario::link::{self, LinkError};
use leaseline_engine::scenario::{Document, Scenario};
use serde_json::Value;
use std::rc::Rc;

const CHAPTER: &str = include_str!("../../docs/chapter/leases-and-fencing.md");

/// The comment in the chapter that comes before its review questions and sources.
const END_OF_BODY: &str = "<!-- The search in Examples stops here. -->";

/// A scenario that the page opens with.
struct Idea {
    name: &'static str,
    /// What happens in its run, in one line.
    story: &'static str,
}

/// One scenario for each idea of the course's two source texts, in the order of the course.
const IDEAS: [Idea; 8] = [
    Idea { name: "crashed-holder", story: "A crashes, and B waits until the lease expires." },
    Idea { name: "renew-every-third", story: "A renews a 10 s lease to finish 25 s of work." },
    Idea { name: "two-deposits", story: "A wakes up late, and erases B’s deposit." },
    Idea { name: "check-then-write", story: "The answer is yes, and then A pauses." },
    Idea { name: "write-in-flight", story: "The network holds A’s write until B has written." },
    Idea { name: "tokens-33-34", story: "The storage has seen 34, so it rejects 33." },
    Idea { name: "one-invoice", story: "A outlasts its lock, and one invoice is paid twice." },
    Idea { name: "fast-follower-clock", story: "B is elected while A still serves reads." },
];

/// The gallery's scenarios that only links and the search open. Each is a lesson's question, or has
/// nearly the picture of one that is listed.
const UNLISTED: &[&str] = &[
    "any-ttl",
    "billing-twice",
    "data-outside-etcd",
    "external-api",
    "forgotten-counter",
    "job-delivered-twice",
    "old-commit",
    "old-leader",
    "pause-causes",
    "plain-file",
    "stop-before-expiry",
    "two-holders",
    "two-holders-fenced",
    "where-to-check",
];

/// A scenario, a lesson or a section of the chapter that can be opened.
#[derive(Debug, PartialEq)]
pub(crate) struct Example {
    /// The heading under which it is listed, or `None` if only the search finds it.
    pub group: Option<&'static str>,
    /// The name of a gallery scenario, or `incident-N`, `lesson-NAME` or `chapter-SECTION`.
    pub id: String,
    pub title: String,
    pub summary: String,
    /// The words below the title: its story, or where it is from.
    pub origin: Option<String>,
    /// The run in its picture. A section of the chapter has none.
    pub scenario: Option<Rc<Scenario>>,
    /// The relative URL that opens it.
    pub url: String,
    /// The command that opens it without loading a page, if there is one.
    pub command: Option<Command>,
    terms: Terms,
}

impl Example {
    /// Returns the eight [`IDEAS`], the rest of the gallery in its order, and then the lessons.
    ///
    /// Panics if one is invalid. They are compiled into the program, and a test parses them all.
    pub(crate) fn built_in() -> Vec<Rc<Self>> {
        let lessons =
            course().iter().zip(LESSONS).map(|(entry, name)| Self::from_lesson(entry, name));
        let lessons: Vec<_> = lessons.collect();
        let mut all: Vec<_> = gallery().iter().map(Self::from_gallery).collect();
        for idea in IDEAS.iter().rev() {
            let index = all.iter().position(|it| it.id == idea.name).expect("is in the gallery");
            let example = all.remove(index);
            let origin = Some(idea.story.to_owned());
            all.insert(0, Self { group: Some("Start here"), origin, ..example });
        }
        // The search would otherwise show two cards with one title.
        let is_lesson = |it: &Self| lessons.iter().any(|lesson| lesson.title == it.title);
        all.retain(|example| example.group.is_some() || !is_lesson(example));
        all.into_iter().chain(lessons).map(Rc::new).collect()
    }

    /// Describes a document. Its search terms include the `extra` texts.
    fn new(id: String, document: Document, extra: &str) -> Self {
        let scenario = &document.scenario;
        let origin = scenario.source.as_ref().map(|source| source.label.clone());
        let mut texts = vec![scenario.summary.as_str(), system_name(scenario), extra];
        texts.extend(origin.as_deref());
        for variant in &document.variants {
            texts.push(&variant.name);
            texts.extend(variant.title.as_deref());
        }
        Self {
            group: None,
            id,
            title: scenario.title.clone(),
            summary: scenario.summary.clone(),
            terms: Terms::new(&scenario.title, &texts.join(" ")),
            origin,
            url: String::new(),
            command: None,
            scenario: Some(Rc::new(document.scenario)),
        }
    }

    fn from_gallery(entry: &Entry) -> Self {
        let document = Document::parse(entry.json).expect("gallery scenarios are valid");
        Self {
            group: (!UNLISTED.contains(&entry.name)).then_some(entry.group),
            url: format!("?scenario={}", entry.name),
            command: Some(Command::SelectScenario(entry.name.to_owned())),
            ..Self::new(entry.name.to_owned(), document, &format!("{} {}", entry.group, entry.name))
        }
    }

    fn from_lesson(entry: &Entry, name: &str) -> Self {
        let document = Document::parse(entry.json).expect("built-in lessons are valid");
        let steps = document.lesson.iter().flat_map(|lesson| &lesson.steps);
        let paragraphs = steps.flat_map(|step| step.say.iter().chain(&step.done));
        let texts: Vec<_> = paragraphs.map(|paragraph| plain_text(paragraph)).collect();
        Self {
            origin: Some("Lesson".to_owned()),
            url: format!("?lesson={name}"),
            command: Some(Command::Lesson(LessonCommand::start(name))),
            ..Self::new(format!("lesson-{name}"), document, &format!("lesson {}", texts.join(" ")))
        }
    }

    /// Returns the sections of the chapter that explain something.
    pub(crate) fn chapter() -> Vec<Rc<Self>> {
        let (body, _) = CHAPTER.split_once(END_OF_BODY).expect("the chapter marks its end");
        let sections = body.split("\n## ").skip(1).filter_map(|it| it.split_once("\n\n"));
        sections.map(|(title, text)| Rc::new(Self::from_section(title, text))).collect()
    }

    fn from_section(title: &str, markdown: &str) -> Self {
        let id = section_id(title);
        let opening = markdown.split("\n\n").next().unwrap_or_default();
        Self {
            group: None,
            title: title.to_owned(),
            summary: opening.replace(['*', '`'], ""),
            origin: Some("Chapter".to_owned()),
            scenario: None,
            url: format!("chapter.html#{id}"),
            command: None,
            terms: Terms::new(title, &format!("chapter {markdown}")),
            id: format!("chapter-{id}"),
        }
    }

    /// Parses a JSON array of incidents, each with its `group` and its scenario `file`. Fails if any
    /// of them is invalid or too large for a link.
    pub(crate) fn incidents(json: &str) -> Result<Vec<Rc<Self>>, String> {
        let entries: Vec<Value> = serde_json::from_str(json).map_err(|error| error.to_string())?;
        let mut examples = Vec::new();
        for (entry, number) in entries.iter().zip(1..) {
            let topic = entry["group"].as_str().unwrap_or("Incidents");
            let example = Self::from_incident(topic, entry["file"].clone(), number)
                .map_err(|error| format!("incident {number}: {error}"))?;
            examples.push(Rc::new(example));
        }
        Ok(examples)
    }

    fn from_incident(topic: &str, file: Value, number: usize) -> Result<Self, LinkError> {
        let command = Command::Load(file.to_string());
        let document = Document::from_value(file)?;
        Ok(Self {
            group: Some("Real incidents"),
            url: format!("./#{}", link::encode(&document.scenario)?),
            command: Some(command),
            ..Self::new(format!("incident-{number}"), document, topic)
        })
    }

    /// Returns the examples that best match `query`, best first.
    pub(crate) fn search(all: &[Rc<Self>], query: &str) -> Vec<Rc<Self>> {
        let texts: Vec<_> = all.iter().map(|example| &example.terms).collect();
        rank(query, &texts).into_iter().map(|index| Rc::clone(&all[index])).collect()
    }
}

/// Returns the HTML id of the section with this heading, such as `a-leaders-lease`.
pub(crate) fn section_id(heading: &str) -> String {
    let kept = heading.chars().filter(|c| c.is_alphanumeric() || *c == ' ');
    kept.collect::<String>().to_lowercase().replace(' ', "-")
}

fn system_name(scenario: &Scenario) -> &'static str {
    if scenario.group.is_some() { "Raft" } else { scenario.service.system.name }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn best_matches(query: &str) -> Vec<String> {
        let all = [Example::built_in(), Example::chapter()].concat();
        Example::search(&all, query).iter().take(3).map(|example| example.id.clone()).collect()
    }

    #[test]
    fn a_question_finds_its_answer_by_the_words_that_people_use() {
        for (query, answer) in [
            (" REDIS  billing", "one-invoice"),
            ("billing elephant", "lesson-billing-twice"),
            ("stock", "last-seat"),
            ("oversell", "last-seat"),
            ("double booking", "last-seat"),
            ("counter", "lesson-forgotten-counter"),
            ("cron", "billing-twice"),
            ("UUID", "chapter-where-real-tokens-come-from"),
            ("two clients same lock", "lesson-two-holders"),
            ("kuberne", "kubernetes-split-brain"),
        ] {
            let found = best_matches(query);
            assert!(found.iter().any(|id| id == answer), "{query}: {found:?}");
        }
        assert!(best_matches("elephant").is_empty());
    }

    #[test]
    fn the_page_lists_at_most_fifty_examples_after_the_first_eight() {
        let groups: Value =
            serde_json::from_str(include_str!("../../scripts/incidents.json")).unwrap();
        let incidents = groups.as_object().unwrap().values().flat_map(|it| it.as_array().unwrap());
        let listed_count = Example::built_in().iter().filter(|it| it.group.is_some()).count();
        assert_eq!(listed_count + UNLISTED.len(), gallery().len(), "an unlisted name is unknown");
        assert!(listed_count + incidents.count() <= IDEAS.len() + 50);
    }

    #[test]
    fn an_incident_is_found_by_its_topic() {
        let json = r#"[{"group":"Wrong clocks","file":{"leaseline":1,
            "clients":[{"name":"A","steps":[]}]}}]"#;
        let incidents = Example::incidents(json).unwrap();
        assert_eq!(Example::search(&incidents, "wrong clocks"), incidents);
    }

    #[test]
    fn an_invalid_list_of_incidents_is_an_error() {
        assert!(Example::incidents("<html>").is_err());
        let error = Example::incidents("[7]").unwrap_err();
        assert!(error.starts_with("incident 1: "), "{error}");
    }
}

//! The format as a form: which keys an object has, and how each is filled in.
//!
//! The keys come from the format itself; a key that this table does not know is a line of text,
//! which is judged when it is read. So every key of the format is on the page.

mod item;

use leaseline::lease::System;
use leaseline::protocol::LeaseChoices;
use leaseline::resource::Check;
use leaseline::scenario::{self, Service, Word as _};
use leaseline::setting::{Kind, Setting, Typed as _, Value};

pub use item::*;

/// How a key is filled in.
#[derive(Clone, Copy, Debug)]
pub enum Filling {
    /// A line of text; durations are texts too.
    Text,
    /// One or several paragraphs.
    Prose,
    /// A value of the format as its own text.
    Json,
    /// A length of time or an instant, with its unit.
    Time,
    /// A whole number.
    Number,
    /// One of a few words.
    Word(fn() -> Vec<&'static str>),
    /// One of a few words, or a list of several.
    Words(fn() -> Vec<&'static str>),
    /// Yes or no.
    Truth,
    /// The name of a process.
    Process,
    /// The name of a resource.
    Resource,
    /// The names of two processes.
    Link,
    /// An object of that kind.
    Object(&'static str),
    /// A list of objects of that kind.
    List(&'static str),
    /// Something of its own: a step's action, a fault.
    OneOf(&'static str),
    /// Not filled in by hand.
    Fixed,
}

/// The keys of an object of that kind, in the format's order; a lock service has those of its
/// system, too.
pub fn keys(kind: &str, system: System) -> Vec<&'static str> {
    let own = system.settings.iter().map(|(setting, _)| setting.key);
    let known = scenario::OBJECTS.iter().find(|(name, _)| *name == kind);
    let known = known.map_or(&[][..], |(_, keys)| keys).iter().copied();
    known.chain(own.filter(|_| kind == "service")).collect()
}

/// Whether a resource can check that with this lock service: not every store can look at the lock.
pub fn can_check(system: System, check: Check) -> bool {
    check != Check::LockKey || system.guards_own_store
}

/// What an omitted setting means here, where a table says it.
pub fn default_text(kind: &str, key: &str, service: &Service) -> Option<String> {
    let system = service.system;
    let value = match kind {
        "lease" => {
            let usual = service.usual_client(service.ttl.unwrap_or(system.ttl));
            LeaseChoices::from(usual).get(key)?
        }
        "service" if key == "ttl" => system.ttl.to_value(),
        "service" if key == "first_token" => Value::Number(system.first_token),
        "service" => system.settings.iter().find(|(setting, _)| setting.key == key)?.1,
        _ => return None,
    };
    Some(value.to_string())
}

/// The setting that a table describes under this key of this kind of object.
fn setting(kind: &str, key: &str) -> Option<&'static Setting> {
    let of_service = || System::ALL.iter().flat_map(|it| it.settings).map(|(setting, _)| setting);
    match kind {
        "lease" => LeaseChoices::SETTINGS.iter().find(|setting| setting.key == key),
        "service" => of_service().find(|setting| setting.key == key),
        _ => None,
    }
}

/// How a key of an object of that kind is filled in.
pub fn filling(kind: &str, key: &str) -> Filling {
    use Filling::{Fixed, Link, List, Number, Object, Process, Resource, Text, Time, Truth};
    use leaseline::client as c;
    if let Some(setting) = setting(kind, key) {
        return match setting.kind {
            Kind::Duration { .. } => Time,
            Kind::Number(_) => Number,
            Kind::Word(words) => Filling::Word(words),
        };
    }
    match (kind, key) {
        ("scenario", "leaseline" | "variants" | "expect") => Fixed,
        ("scenario", "lesson") => Object("lesson"),
        ("lesson", "steps") => List("lessonStep"),
        ("lessonStep", "ask") => List("answer"),
        ("lessonStep", "task") => Object("task"),
        ("lessonStep", "say") | ("answer", _) if key != "right" && key != "variant" => {
            Filling::Prose
        }
        ("answer", "right") => Truth,
        ("lesson", "rows") | ("task", "expect" | "answer" | "change") => Filling::Json,
        ("task", _) => Filling::Prose,
        ("lessonStep" | "answer", "variant") => Text,
        ("scenario", "source") => Object("source"),
        ("scenario", "service") => Object("service"),
        ("scenario", "group") => Object("group"),
        ("group", "replicas") => List("node"),
        ("group", "reads") => Filling::Word(leaseline::protocol::ReadMode::words),
        ("group", "without") => Filling::Words(leaseline::protocol::SafetyRule::words),
        ("group", "start") => Object("groupStart"),
        ("group", "transfers") => List("transfer"),
        ("groupStart", "followers") => List("followerStart"),
        ("group", "writes_to") | ("write", "to") | ("read", "from") => Resource,
        ("groupStart", "leader") | ("transfer", "to") => Process,
        (_, "term" | "drift_allowance_ppm") => Number,
        ("scenario", "network") => Object("network"),
        ("scenario", "resources") => List("resource"),
        ("scenario", "clients") => List("client"),
        ("scenario", "faults") => List("fault"),
        ("network", "links") => List("link"),
        ("client", "steps") | ("repeat", "steps") => List("step"),
        (_, "pauses") => List("pause"),
        ("clock", "steps") => List("clockStep"),
        ("client", "lease") => Object("lease"),
        ("pause", "clock") => Filling::Word(|| vec!["runs", "stops"]),
        (_, "clock") => Object("clock"),
        ("resource", "check") => Filling::Words(Check::words),
        (_, "system") => Filling::Word(System::words),
        ("service", "nodes") => Number,
        (_, "kind") => Filling::Word(leaseline::resource::Kind::words),
        (_, "fence_on") => Filling::Word(|| vec!["writes", "reads-and-writes"]),
        (_, "cause") => Filling::Word(scenario::PauseCause::words),
        (_, "scope") => Filling::Word(leaseline::kernel::Thread::words),
        ("write", "else") => Filling::Word(c::WriteElse::words),
        (_, "else") => Filling::Word(c::Else::words),
        (_, "token") => Filling::Word(c::TokenChoice::words),
        (_, "how") => Filling::Word(scenario::CheckHow::words),
        (_, "served_by") => Filling::Word(scenario::ServedBy::words),
        (_, "depends_on_read") => Truth,
        (_, "between") => Link,
        (_, "client" | "process" | "from" | "connects_to") => Process,
        (_, "seed" | "first_token" | "highest_token" | "rate_ppm" | "times") => Number,
        (
            _,
            "title" | "summary" | "label" | "url" | "name" | "identity" | "value"
            | "idempotency_key" | "message" | "began",
        )
        | ("pause", "after") => Text,
        _ => Time,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_object_that_a_key_names_is_one_of_the_formats() {
        for (kind, keys) in scenario::OBJECTS {
            for key in *keys {
                let named = match filling(kind, key) {
                    Filling::Object(named) => named,
                    Filling::List(named) if !["step", "fault"].contains(&named) => named,
                    _ => continue,
                };
                assert!(
                    !super::keys(named, System::default()).is_empty(),
                    "{kind}.{key} names {named}"
                );
            }
        }
    }

    /// Otherwise the form would make seconds of them.
    #[test]
    fn every_whole_number_of_the_format_is_one_in_the_form() {
        let schema = include_str!("../../../docs/scenario.schema.json");
        let schema = scenario::json::parse_any(schema).expect("the schema is JSON");
        for (kind, keys) in scenario::OBJECTS {
            let object = if *kind == "scenario" { &schema } else { &schema["$defs"][kind] };
            for key in *keys {
                let is_whole = object["properties"][key]["type"] == "integer";
                let is_number = matches!(filling(kind, key), Filling::Number);
                assert!(is_number || !is_whole, "{kind}.{key} is a whole number");
            }
        }
    }

    #[test]
    fn an_omitted_setting_shows_what_it_means() {
        let of = |kind, key| default_text(kind, key, &Service::default());
        assert_eq!(of("lease", "retry_every").as_deref(), Some("500ms"));
        assert_eq!(of("lease", "learns_of_loss").as_deref(), Some("reply"));
        assert_eq!(of("service", "ttl").as_deref(), Some("10s"));
        assert_eq!(of("client", "name"), None);
    }

    /// What is offered is what the format accepts.
    #[test]
    fn a_check_that_a_lock_service_does_not_allow_is_not_offered() {
        for system in System::ALL {
            let text = format!(
                r#"{{ "leaseline": 1, "service": {{ "system": "{}" }},
                    "resources": [{{ "name": "data", "check": "lock-key" }}],
                    "clients": [{{ "name": "A", "steps": [{{ "acquire": {{}} }}, {{ "write": "a" }}] }}] }}"#,
                system.word
            );
            let is_allowed = scenario::Document::parse(&text).is_ok();
            assert_eq!(can_check(*system, Check::LockKey), is_allowed, "{}", system.word);
            assert!(can_check(*system, Check::Token));
        }
    }

    #[test]
    fn words_to_choose_from_are_the_formats() {
        let Filling::Word(words) = filling("pause", "cause") else { panic!("a menu") };
        assert_eq!(words()[0], "gc");
        assert!(matches!(filling("resource", "clock"), Filling::Object("clock")));
        assert!(matches!(filling("client", "starts"), Filling::Time));
    }
}

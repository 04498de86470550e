//! The built-in scenarios and lessons.

/// A built-in scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The file's path within `scenarios/`, without `.json` and without a lesson's number.
    pub name: &'static str,
    /// The menu heading under which the scenario is listed.
    pub group: &'static str,
    /// The contents of the file.
    pub json: &'static str,
}

/// Builds the entries from lists of the form `"group" => ["name", ...]`.
macro_rules! entries {
    ($($group:literal => [$($name:literal),* $(,)?]),* $(,)?) => {
        &[$($(Entry {
            name: $name,
            group: $group,
            // The path is relative to `gallery.in`.
            json: include_str!(concat!($name, ".json")),
        },)*)*]
    };
}

/// The gallery, as listed in `scenarios/gallery.in`, which calls `entries!`.
const ENTRIES: &[Entry] = include!("../../../scenarios/gallery.in");

/// Defines the course from the numbers and names of the files in `scenarios/course/`.
macro_rules! course {
    ($($number:literal $name:literal),* $(,)?) => {
        /// The names of the built-in lessons: the course in teaching order, and then the topics.
        pub const LESSONS: [&str; COURSE.len()] = [$($name),*];

        const COURSE: &[Entry] = &[$(Entry {
            name: concat!("course/", $name),
            group: "Lessons",
            json: include_str!(concat!(
                "../../../scenarios/course/", $number, "-", $name, ".json"
            )),
        }),*];
    };
}

course![
    "01" "two-holders",
    "02" "crashed-holder",
    "03" "renew-every-third",
    "04" "check-then-write",
    "05" "two-holders-fenced",
    "06" "stop-before-expiry",
    "07" "billing-twice",
    "08" "forgotten-counter",
    "09" "old-leader",
    "10" "lease-reads",
    "11" "challenges",
];

/// The number of [`LESSONS`] that form the course. The rest are independent topics.
pub const COURSE_LENGTH: usize = 5;

/// Returns the lesson and the step index to which a link leads. Some steps have moved since links
/// to them were shared. A step that was cut leads to the start of its topic.
pub fn resolve_step(lesson: &str, index: usize) -> (&str, usize) {
    match (lesson, index) {
        ("old-leader", 3..) => ("lease-reads", index - 3),
        ("challenges", 2) => ("challenges", 0),
        ("challenges", 3) => ("two-holders-fenced", 6),
        _ => (lesson, index),
    }
}

/// Returns the built-in lessons, in teaching order.
pub const fn course() -> &'static [Entry] {
    COURSE
}

/// Looks up a built-in lesson by its name in [`LESSONS`]. A gallery scenario of the same name
/// covers the same topic, but is a different file.
pub fn course_lesson(name: &str) -> Option<&'static Entry> {
    LESSONS.iter().position(|lesson| *lesson == name).map(|index| &COURSE[index])
}

/// Returns the built-in scenarios other than the lessons.
pub const fn gallery() -> &'static [Entry] {
    ENTRIES
}

/// Looks up a built-in scenario by name. A lesson's scenario is named `course/LESSON`.
pub fn gallery_entry(name: &str) -> Option<&'static Entry> {
    gallery().iter().chain(course()).find(|entry| entry.name == name)
}

/// The scenario that the playground opens by default.
pub const DEFAULT_SCENARIO: &str = "two-deposits";

/// The lesson with the screen that shows the fix on its own.
pub const FIX_LESSON: &str = "two-holders-fenced";

/// The index of that screen among the lesson's steps.
pub const FIX_STEP: usize = 5;

/// Returns the file name of the picture of a scenario or variant. The build writes these files to
/// the site's `pictures/` directory.
pub fn picture_name(scenario: &str, variant: Option<&str>) -> String {
    let Some(variant) = variant else { return format!("{scenario}.svg") };
    format!("{scenario}.{}.svg", variant.replace(|c: char| !c.is_ascii_alphanumeric(), "-"))
}

#[cfg(all(test, not(target_arch = "wasm32")))]
mod tests {
    use std::collections::BTreeSet;
    use std::path::Path;

    use super::*;
    use leaseline_engine::run::compile;
    use leaseline_engine::scenario::Document;

    #[test]
    fn every_file_is_listed_once() {
        assert_lists("", gallery());
        assert_lists("course/", course());
    }

    /// Asserts that `entries` name exactly the JSON files in the directory `prefix`.
    fn assert_lists(prefix: &str, entries: &[Entry]) {
        // A lesson's file name starts with a number, such as `01-`, which its entry omits.
        let is_in_number = |c: char| c.is_ascii_digit() || c == '-';
        let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../scenarios").join(prefix);
        let files: BTreeSet<String> = std::fs::read_dir(directory)
            .expect("the directory exists")
            .map(|file| file.expect("the entry is readable").path())
            .filter(|path| path.extension().is_some_and(|extension| extension == "json"))
            .map(|path| path.file_stem().unwrap_or_default().display().to_string())
            .map(|stem| format!("{prefix}{}", stem.trim_start_matches(is_in_number)))
            .collect();
        let listed: BTreeSet<String> = entries.iter().map(|entry| entry.name.to_owned()).collect();
        assert_eq!(files, listed);
        assert_eq!(entries.len(), listed.len(), "a name is listed twice");
    }

    #[test]
    fn picture_names_are_unique() {
        assert_eq!(picture_name("any-ttl", None), "any-ttl.svg");
        let name = picture_name("any-ttl", Some("TTL 2 s, fenced"));
        assert_eq!(name, "any-ttl.TTL-2-s--fenced.svg");
        let mut names = BTreeSet::new();
        for entry in gallery() {
            let document = Document::parse(entry.json).unwrap();
            let variants = document.variants.iter().map(|variant| Some(variant.name.as_str()));
            for variant in variants.chain([None]) {
                assert!(names.insert(picture_name(entry.name, variant)), "{variant:?}");
            }
        }
    }

    #[test]
    fn every_scenario_compiles_cleanly_and_has_an_expectation() {
        for entry in gallery().iter().chain(course()) {
            let document = Document::parse(entry.json)
                .unwrap_or_else(|errors| panic!("{}:\n{errors}", entry.name));
            assert!(!document.scenario.title.is_empty(), "{} has no title", entry.name);
            assert!(!document.scenario.summary.is_empty(), "{} has no summary", entry.name);
            assert!(document.expect.is_some(), "{} has no expectation", entry.name);
            let scenarios = document.variants.iter().map(|variant| &variant.scenario);
            for scenario in scenarios.chain([&document.scenario]) {
                let warnings = compile(scenario).unwrap().warnings;
                assert!(warnings.is_empty(), "{}: {warnings:?}", entry.name);
            }
            for variant in &document.variants {
                assert!(variant.expect.is_some(), "{}: {}", entry.name, variant.name);
            }
        }
    }
}

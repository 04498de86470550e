//! The scenarios that come with the program.

/// One scenario of the gallery.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Entry {
    /// Its name: the file's name without `.json`.
    pub name: &'static str,
    /// The question that it answers, with others: its group in the menu.
    pub group: &'static str,
    /// The text of the file.
    pub json: &'static str,
}

/// One line for each file, below its group.
macro_rules! entries {
    ($($group:literal => [$($name:literal),* $(,)?]),* $(,)?) => {
        &[$($(Entry {
            name: $name,
            group: $group,
            // Relative to the list, which stands beside the files.
            json: include_str!(concat!($name, ".json")),
        },)*)*]
    };
}

const ENTRIES: &[Entry] = include!("../../../../scenarios/gallery.in");

/// Every scenario of the gallery.
pub const fn gallery() -> &'static [Entry] {
    ENTRIES
}

/// A scenario of the gallery.
pub fn gallery_entry(name: &str) -> Option<&'static Entry> {
    gallery().iter().find(|entry| entry.name == name)
}

/// The scenario that the workbench shows if nothing else was asked for.
pub const DEFAULT_SCENARIO: &str = "paused-holder";

/// Returns the file name of the picture of a scenario or variant. The build puts these pictures into
/// the folder `pictures/` beside the page.
pub fn picture_name(scenario: &str, variant: Option<&str>) -> String {
    let Some(variant) = variant else { return format!("{scenario}.svg") };
    format!("{scenario}.{}.svg", variant.replace(|c: char| !c.is_ascii_alphanumeric(), "-"))
}

#[cfg(all(test, not(target_arch = "wasm32")))]
mod tests {
    use std::collections::BTreeSet;
    use std::path::Path;

    use super::*;
    use crate::scenario::{Document, compile};

    #[test]
    fn every_file_is_listed_once() {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../scenarios");
        let files: BTreeSet<String> = std::fs::read_dir(folder)
            .unwrap()
            .map(|file| file.unwrap().path())
            .filter(|path| path.extension().is_some_and(|ending| ending == "json"))
            .map(|path| path.file_stem().unwrap().to_str().unwrap().to_owned())
            .collect();
        let listed: BTreeSet<String> = gallery().iter().map(|e| e.name.to_owned()).collect();
        assert_eq!(files, listed);
        assert_eq!(gallery().len(), listed.len(), "a name is listed twice");
    }

    #[test]
    fn every_run_of_the_gallery_has_a_picture_of_its_own() {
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
    fn every_scenario_is_valid_without_warnings_and_says_what_it_expects() {
        for entry in gallery() {
            let document = Document::parse(entry.json)
                .unwrap_or_else(|errors| panic!("{}:\n{errors}", entry.name));
            assert!(!document.scenario.title.is_empty(), "{} has no title", entry.name);
            assert!(!document.scenario.summary.is_empty(), "{} has no summary", entry.name);
            assert!(document.expect.is_some(), "{} expects nothing", entry.name);
            let scenarios = document.variants.iter().map(|variant| &variant.scenario);
            for scenario in scenarios.chain([&document.scenario]) {
                assert_eq!(compile(scenario).unwrap().warnings, [""; 0], "{}", entry.name);
            }
            for variant in &document.variants {
                assert!(variant.expect.is_some(), "{}: {}", entry.name, variant.name);
            }
        }
    }
}

//! The repository's scenarios, for tests of private code. They are read at run time, so that editing
//! one recompiles nothing here.

use std::fs;

use leaseline_engine::Document;

const DIRECTORY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../scenarios");

pub(crate) fn document(name: &str) -> Document {
    Document::parse(&fs::read_to_string(format!("{DIRECTORY}/{name}.json")).unwrap()).unwrap()
}

pub(crate) fn names() -> impl Iterator<Item = String> {
    let files = fs::read_dir(DIRECTORY).unwrap().map(|file| file.unwrap().file_name());
    files.filter_map(|file| Some(file.to_str()?.strip_suffix(".json")?.to_owned()))
}

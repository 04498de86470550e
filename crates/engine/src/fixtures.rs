//! The repository's scenarios, for tests of private code. They are read at run time, so that editing
//! one recompiles nothing here.

use std::fs;

use crate::scenario::Document;

const DIRECTORY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../scenarios");

pub(crate) fn document(name: &str) -> Document {
    Document::parse(&fs::read_to_string(format!("{DIRECTORY}/{name}.json")).unwrap()).unwrap()
}

//! Access to the project's files, for tests that check them.

use std::fs;
use std::path::{Path, PathBuf};

/// Files that are never committed.
const BUILT: [&str; 7] =
    [".git", ".tools", "dist", "node_modules", "site", "target", "test-results"];

/// Returns the workspace root.
pub fn root() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../..")
}

/// Returns the text of a file.
pub fn read(file: &str) -> String {
    fs::read_to_string(root().join(file)).unwrap_or_else(|error| panic!("{file}: {error}"))
}

/// Returns the text of a file, or none if it is not text.
pub fn read_text(file: &str) -> Option<String> {
    String::from_utf8(fs::read(root().join(file)).ok()?).ok()
}

/// Whether a file or folder exists.
pub fn exists(place: &str) -> bool {
    root().join(place).exists()
}

/// Returns all files below a folder (`""` for the root), sorted, as paths from the root.
pub fn below(folder: &str) -> Vec<String> {
    let mut found = Vec::new();
    collect(&root(), &root().join(folder), &mut found);
    found.sort();
    found
}

fn collect(root: &Path, folder: &Path, found: &mut Vec<String>) {
    for entry in fs::read_dir(folder).unwrap_or_else(|error| panic!("{folder:?}: {error}")) {
        let path = entry.expect("a readable folder").path();
        let name = path.strip_prefix(root).expect("below the root").to_string_lossy();
        if BUILT.contains(&name.as_ref()) {
            continue;
        }
        if path.is_dir() {
            collect(root, &path, found);
        } else {
            found.push(name.replace('\\', "/"));
        }
    }
}

//! Access to the project's files, for tests that check them.

use std::fs;
use std::path::{Path, PathBuf};

/// Top-level directories that are never committed.
const IGNORED_DIRS: [&str; 8] =
    [".git", ".tools", "dist", "node_modules", "release", "site", "target", "test-results"];

/// Returns the workspace root.
pub fn root() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../..")
}

/// Reads a file relative to the workspace root. Panics on failure.
pub fn read(file: &str) -> String {
    fs::read_to_string(root().join(file)).unwrap_or_else(|error| panic!("{file}: {error}"))
}

/// Reads a file, or returns `None` if it is unreadable or not UTF-8.
pub fn read_text(file: &str) -> Option<String> {
    String::from_utf8(fs::read(root().join(file)).ok()?).ok()
}

/// Returns whether a file or directory exists.
pub fn exists(path: &str) -> bool {
    root().join(path).exists()
}

/// Lists the files under `dir` recursively. Paths are sorted and relative to the workspace root.
pub fn walk(dir: &str) -> Vec<String> {
    let mut paths = Vec::new();
    collect(&root(), &root().join(dir), &mut paths);
    paths.sort();
    paths
}

fn collect(root: &Path, dir: &Path, paths: &mut Vec<String>) {
    for entry in fs::read_dir(dir).unwrap_or_else(|error| panic!("{dir:?}: {error}")) {
        let path = entry.expect("a readable directory").path();
        let name = path.strip_prefix(root).expect("a path in the workspace").to_string_lossy();
        if IGNORED_DIRS.contains(&name.as_ref()) {
            continue;
        }
        if path.is_dir() {
            collect(root, &path, paths);
        } else {
            paths.push(name.replace('\\', "/"));
        }
    }
}

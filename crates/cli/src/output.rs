//! Writes results to the standard streams and to files.

use std::fs::Metadata;
use std::io::{self, Write as _};
use std::path::Path;

use leaseline::scenario::json::pretty_print;
use serde::Serialize;
use serde_json::{Value, json};

use crate::{Error, Result};

/// A command's output. It is buffered so that a failing command prints no partial result.
#[derive(Debug, Default)]
pub(crate) struct Output {
    pub(crate) stdout: String,
    pub(crate) stderr: String,
    /// Whether an expectation failed.
    pub(crate) failed: bool,
}

impl Output {
    pub(crate) fn text(stdout: String) -> Self {
        Self { stdout, ..Self::default() }
    }

    pub(crate) fn json(value: &impl Serialize) -> Self {
        Self::text(format!("{:#}\n", json!(value)))
    }

    pub(crate) fn compact_json(value: &impl Serialize) -> Self {
        Self::text(format!("{}\n", json!(value)))
    }

    /// Replaces standard output with `value` as JSON, and keeps the warnings.
    pub(crate) fn with_json(self, value: &impl Serialize) -> Self {
        Self { stdout: Self::json(value).stdout, ..self }
    }

    /// Appends a line to standard output.
    pub(crate) fn push_line(&mut self, line: &str) {
        self.stdout.push_str(line);
        self.stdout.push('\n');
    }

    /// Adds warnings about the input `name` to standard error.
    pub(crate) fn warn(&mut self, name: &str, warnings: &[impl std::fmt::Display]) {
        self.stderr.extend(warnings.iter().map(|warning| format!("{name}: warning: {warning}\n")));
    }

    pub(crate) fn print(&self) -> io::Result<()> {
        io::stderr().write_all(self.stderr.as_bytes())?;
        io::stdout().write_all(self.stdout.as_bytes())?;
        io::stdout().flush()
    }
}

/// Formats JSON in the style of the scenario files, with a final newline.
pub(crate) fn scenario_file_text(value: &Value) -> String {
    let indent = 0;
    let column = 0;
    format!("{}\n", pretty_print(value, indent, column))
}

/// Creates a directory and its parents, unless they exist.
pub(crate) fn create_directory(directory: &Path) -> Result<()> {
    std::fs::create_dir_all(directory)
        .map_err(|error| Error(format!("{}: cannot be created: {error}", directory.display())))
}

/// Creates or replaces a file.
pub(crate) fn write_file(file: &Path, text: &str) -> Result<()> {
    let result = match std::fs::metadata(file) {
        Ok(metadata) if metadata.is_file() => replace(file, &metadata, text),
        // A new file has no contents to protect, and a device or a pipe must not be replaced.
        _ => std::fs::write(file, text),
    };
    result.map_err(|error| Error(format!("{}: cannot be written: {error}", file.display())))
}

/// Replaces a file atomically, so that a full disk cannot destroy the old contents.
fn replace(file: &Path, metadata: &Metadata, text: &str) -> io::Result<()> {
    // Replace the target of a symlink, not the symlink itself.
    let file = file.canonicalize()?;
    let mut name = file.file_name().unwrap_or_default().to_owned();
    name.push(format!(".{}.new", std::process::id()));
    let temp_file = file.with_file_name(name);

    let result = std::fs::write(&temp_file, text)
        .and_then(|()| std::fs::set_permissions(&temp_file, metadata.permissions()))
        .and_then(|()| std::fs::rename(&temp_file, &file));
    if result.is_err() {
        // The original error matters more than a failure to clean up.
        let _ = std::fs::remove_file(&temp_file);
    }
    result
}

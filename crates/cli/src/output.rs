//! Writes results to the standard streams and to files.

use std::fs::Metadata;
use std::io::{self, Write as _};
use std::path::Path;

use serde::Serialize;
use serde_json::json;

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

    pub(crate) fn warn(&mut self, name: &str, warnings: &[String]) {
        self.stderr.extend(warnings.iter().map(|warning| format!("{name}: warning: {warning}\n")));
    }

    pub(crate) fn print(&self) -> io::Result<()> {
        io::stderr().write_all(self.stderr.as_bytes())?;
        io::stdout().write_all(self.stdout.as_bytes())?;
        io::stdout().flush()
    }
}

/// Creates or replaces a file.
pub(crate) fn write_file(file: &Path, text: &str) -> Result<()> {
    let written = match std::fs::metadata(file) {
        Ok(old) if old.is_file() => replace(file, &old, text),
        _ => std::fs::write(file, text),
    };
    written.map_err(|error| Error(format!("{}: cannot be written: {error}", file.display())))
}

/// Replaces a file atomically, so that a full disk cannot destroy the old contents.
fn replace(file: &Path, old: &Metadata, text: &str) -> io::Result<()> {
    // Replace the target of a symlink, not the symlink itself.
    let file = file.canonicalize()?;
    let mut name = file.file_name().unwrap_or_default().to_owned();
    name.push(format!(".{}.new", std::process::id()));
    let new = file.with_file_name(name);
    let written = std::fs::write(&new, text)
        .and_then(|()| std::fs::set_permissions(&new, old.permissions()))
        .and_then(|()| std::fs::rename(&new, &file));
    if written.is_err() {
        let _ = std::fs::remove_file(&new);
    }
    written
}

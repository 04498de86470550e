//! Writes results to the standard streams and to files.

use std::fmt::Display;
use std::fs::Metadata;
use std::io::{self, Write as _};
use std::path::Path;

use leaseline_draw::figure::{FigureSource, is_only_a_picture};
use leaseline_engine::Document;
use leaseline_engine::scenario::json::pretty_print;
use serde::Serialize;
use serde_json::{Value, json};
use tempfile::NamedTempFile;

use crate::{Error, Result};

/// A command's output. It is buffered so that a failing command prints no partial result.
#[derive(Debug, Default)]
pub(crate) struct Output {
    pub(crate) stdout: String,
    pub(crate) stderr: String,
    /// The checks that failed. They go to standard error after the results, to stay on the screen.
    pub(crate) failures: String,
    /// The end of standard output, which follows the failures.
    pub(crate) total: String,
    /// Whether some of the inputs could not be used.
    pub(crate) has_bad_input: bool,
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
    pub(crate) fn warn(&mut self, name: &str, warnings: &[impl Display]) {
        self.stderr.extend(warnings.iter().map(|warning| format!("{name}: warning: {warning}\n")));
    }

    pub(crate) fn print(&self) -> io::Result<()> {
        io::stderr().write_all(self.stderr.as_bytes())?;
        io::stdout().write_all(self.stdout.as_bytes())?;
        io::stdout().flush()?;
        io::stderr().write_all(self.failures.as_bytes())?;
        io::stdout().write_all(self.total.as_bytes())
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

/// A kind of file that the commands write.
#[derive(Clone, Copy)]
pub(crate) enum FileKind {
    Scenario,
    Picture,
    /// An image of a story, which unlike a figure has no source to lose.
    Slide,
}

impl FileKind {
    /// Fails unless `contents` are a file of this kind, and nothing else.
    pub(crate) fn check_replaceable(self, name: impl Display, contents: &str) -> Result<()> {
        let problem = match self {
            Self::Scenario if Document::parse(contents).is_err() => "is not a Leaseline scenario",
            Self::Picture | Self::Slide if !is_only_a_picture(contents) => {
                "is not just a picture that Leaseline drew"
            }
            Self::Slide if FigureSource::find(contents).is_ok() => "is a figure",
            _ => return Ok(()),
        };
        Err(Error(format!(
            "{name}: {problem}, so replacing it would lose what it holds. It is unchanged; use \
             another file"
        )))
    }

    /// Fails if `file` exists, and is read-only or is neither empty nor of this kind.
    pub(crate) fn check_target(self, file: &Path) -> Result<()> {
        if !file.is_file() {
            return Ok(());
        }
        // Replacing a file needs only the permission to write to its directory.
        if file.metadata().is_ok_and(|metadata| metadata.permissions().readonly()) {
            return Err(Error(format!(
                "{}: is read-only. It is unchanged; use another file",
                file.display()
            )));
        }
        let old = std::fs::read(file).map_err(|error| unwritable(file, &error))?;
        if old.is_empty() {
            return Ok(());
        }
        self.check_replaceable(file.display(), &String::from_utf8_lossy(&old))
    }
}

fn unwritable(file: &Path, error: &io::Error) -> Error {
    Error(format!("{}: cannot be written: {error}", file.display()))
}

/// Creates a file, or replaces one that is empty or of the same kind.
pub(crate) fn write_file(file: &Path, kind: FileKind, text: &str) -> Result<()> {
    kind.check_target(file)?;
    let result = match std::fs::metadata(file) {
        Ok(metadata) if metadata.is_file() => replace(file, &metadata, text),
        // A new file has no contents to protect, and a device or a pipe must not be replaced.
        _ => std::fs::write(file, text),
    };
    result.map_err(|error| unwritable(file, &error))
}

/// Replaces a file atomically, so that a full disk cannot destroy the old contents.
fn replace(file: &Path, metadata: &Metadata, text: &str) -> io::Result<()> {
    // Replace the target of a symlink, not the symlink itself.
    let file = file.canonicalize()?;
    let mut temporary = NamedTempFile::new_in(file.parent().unwrap_or(&file))?;
    temporary.write_all(text.as_bytes())?;
    temporary.as_file().set_permissions(metadata.permissions())?;
    temporary.persist(&file)?;
    Ok(())
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    #[test]
    fn a_read_only_file_is_not_replaced() {
        let file = NamedTempFile::new().unwrap();
        let mut permissions = file.as_file().metadata().unwrap().permissions();
        permissions.set_readonly(true);
        file.as_file().set_permissions(permissions).unwrap();
        let Error(message) = write_file(file.path(), FileKind::Picture, "<svg/>").unwrap_err();
        assert!(message.contains("is read-only"), "{message}");
        assert_eq!(std::fs::read_to_string(file.path()).unwrap(), "");
    }

    #[test]
    fn a_link_that_was_planted_beside_a_file_is_not_followed() {
        let directory = tempfile::tempdir().unwrap();
        let path = |name: &str| directory.path().join(name);
        std::fs::write(path("secret"), "kept").unwrap();
        std::fs::write(path("a.json"), "").unwrap();
        let predictable_name = format!("a.json.{}.new", std::process::id());
        std::os::unix::fs::symlink(path("secret"), path(&predictable_name)).unwrap();

        write_file(&path("a.json"), FileKind::Scenario, "new").unwrap();
        assert_eq!(std::fs::read_to_string(path("secret")).unwrap(), "kept");
        assert_eq!(std::fs::read_to_string(path("a.json")).unwrap(), "new");
    }
}

//! Extracts the example code on a lock service's reference card from the *driver* that ran it,
//! which is the program that wraps a client library.

use anyhow::{Context as _, Result, ensure};
use leaseline_verify::conformance::{Observation, Snippet};
use leaseline_verify::files;

use super::Suite;
use crate::snippets::marked_code;

/// The file extension and the name of each language that a driver can be written in.
const LANGUAGES: [(&str, &str); 3] = [(".java", "Java"), (".go", "Go"), (".py", "Python")];

/// Returns the code after the marker `snippet: TITLE`, in the suite's driver or in the common code
/// of the driver's language. Fails unless `observation` shows a paused client being stopped.
pub fn extract(
    suite: Suite<'_>,
    title: &str,
    client: &str,
    observation: &Observation,
) -> Result<Snippet> {
    let id = &observation.id;
    ensure!(observation.stops_paused_client(), "{id}: no paused client's write was rejected");

    let list = |dir| files::walk(&format!("crates/conformance/libraries/{dir}"));
    let own_files = list(suite.name);
    // The suite's own files tell the language of its driver.
    let (extension, language) = LANGUAGES
        .into_iter()
        .find(|(extension, _)| own_files.iter().any(|file| file.ends_with(extension)))
        .context("the suite has no driver")?;

    let sources = [own_files, list("common")].concat();
    let marker = format!("snippet: {title}\n");
    let after_marker = sources
        .iter()
        .filter(|file| file.ends_with(extension))
        .find_map(|file| files::read(file).split_once(&marker).map(|(_, rest)| rest.to_owned()))
        .with_context(|| format!("{id}: there is no snippet called `{title}`"))?;
    let code = marked_code(&after_marker)?;

    Ok(Snippet {
        title: title.to_owned(),
        language: language.to_owned(),
        client: client.to_owned(),
        code,
        result: format!("{}.", observation.title),
    })
}

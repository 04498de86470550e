//! Reads scenarios from the gallery, files, links and standard input.

use std::fmt::Display;
use std::fs::File;
use std::io::{self, Read};

use clap::builder::{PossibleValuesParser, TypedValueParser};
use leaseline_analysis::Analyze as _;
use leaseline_course::gallery::{gallery, gallery_entry};
use leaseline_course::judge::MAX_SUBMISSIONS_BYTES;
use leaseline_draw::figure::{FigureSource, is_svg};
use leaseline_engine::scenario::link::{self, LinkError};
use leaseline_engine::scenario::{self, Variant, quoted};
use leaseline_engine::sim::setting::Keyword;
use leaseline_engine::{Document, Errors, Run, Scenario};

use crate::{Error, Result};

/// The maximum number of bytes to read. The parser's own limit is lower, but a figure also
/// has its drawing.
const MAX_BYTES: u64 = 16 << 20;

/// The arguments that select one scenario.
#[derive(Debug, clap::Args)]
pub(crate) struct ScenarioArgs {
    /// A gallery name, a file, a link, or - for standard input.
    scenario: String,
    /// Use this variant of the scenario.
    #[arg(long, value_name = "NAME")]
    variant: Option<String>,
}

impl ScenarioArgs {
    pub(crate) fn load(&self) -> Result<Input<'_>> {
        Input::load(&self.scenario, self.variant.as_deref())
    }
}

/// A loaded document.
pub(crate) struct Input<'a> {
    /// The name to use in messages.
    pub(crate) name: &'a str,
    pub(crate) variant: Option<&'a str>,
    pub(crate) document: Document,
    /// Whether the input is a figure whose source has changed since it was drawn.
    pub(crate) is_outdated: bool,
}

impl<'a> Input<'a> {
    /// Loads a gallery name, a file, a link, or `-` for standard input. With `variant`, that
    /// variant takes the place of the base scenario.
    pub(crate) fn load(source: &'a str, variant: Option<&'a str>) -> Result<Self> {
        let name = display_name(source);
        let input = if is_link(source) {
            Self::new(name, open_link(source)?)
        } else {
            Self::parse(name, &read_source(source)?)?
        };
        input.select(variant)
    }

    const fn new(name: &'a str, document: Document) -> Self {
        Self { name, variant: None, document, is_outdated: false }
    }

    /// Parses the contents of a scenario file or a figure.
    pub(crate) fn parse(name: &'a str, text: &str) -> Result<Self> {
        if !is_svg(text) {
            let document = Document::parse(text).map_err(|errors| Error::invalid(name, &errors))?;
            return Ok(Self::new(name, document));
        }
        let source = FigureSource::find(text).map_err(|error| Error::invalid(name, &error))?;
        let document = source.parse().map_err(|errors| Error::invalid(name, &errors))?;
        Ok(Self { is_outdated: !source.is_drawn_from(&document), ..Self::new(name, document) })
    }

    /// Replaces the base scenario with `variant`, if one is given.
    pub(crate) fn select(self, variant: Option<&'a str>) -> Result<Self> {
        let Some(name) = variant else { return Ok(self) };
        let document = self.document.variant(name).map_err(|errors| self.invalid(&errors))?;
        Ok(Self { variant, document, ..self })
    }

    /// Returns the base scenario, whose variant is `None`, followed by each variant's scenario.
    pub(crate) fn scenarios(&self) -> impl Iterator<Item = (Option<&Variant>, &Scenario)> {
        let variants =
            self.document.variants.iter().map(|variant| (Some(variant), &variant.scenario));
        [(None, &self.document.scenario)].into_iter().chain(variants)
    }

    /// Runs one of the document's scenarios, and finds the causes of its outcome.
    pub(crate) fn run(&self, scenario: &Scenario) -> Result<Run> {
        scenario.explain().map_err(|errors| self.invalid(&errors))
    }

    /// Returns the title for a picture or table, including the variant's name.
    pub(crate) fn title(&self) -> String {
        let title = &self.document.scenario.title;
        let title = if title.is_empty() { "Leaseline" } else { title };
        self.variant.map_or_else(|| title.to_owned(), |variant| format!("{title} ({variant})"))
    }

    pub(crate) fn error(&self, message: impl Display) -> Error {
        Error(format!("{}: {message}", self.name))
    }

    pub(crate) fn invalid(&self, errors: &Errors) -> Error {
        Error::invalid(self.name, errors)
    }
}

/// Returns the document that a link contains, or else the gallery entry that its query names.
pub(crate) fn open_link(link: &str) -> Result<Document> {
    let error = match link::decode(link) {
        Ok(document) => return Ok(document),
        Err(error) => error,
    };
    let (LinkError::NoScenario, Some(name)) = (&error, query_value(link, "scenario")) else {
        return Err(Error(format!("the link: {error}")));
    };

    // `Input::load` also opens files, and a link must not be able to name a local file.
    if gallery_entry(&name).is_none() {
        return Err(Error(format!("the link: {}", not_in_gallery(&name))));
    }
    let variant = query_value(link, "variant");
    Ok(Input::load(&name, variant.as_deref())?.document)
}

/// Returns the first value of a URL's query parameter.
fn query_value(url: &str, name: &str) -> Option<String> {
    let url = link::trimmed(url).split('#').next()?;
    let (_, query) = url.split_once('?')?;
    let mut pairs = form_urlencoded::parse(query.as_bytes());
    pairs.find(|(key, _)| key == name).map(|(_, value)| value.into_owned())
}

/// Returns whether `source` is a link, or the fragment of one without its `#`.
fn is_link(source: &str) -> bool {
    // A fragment is a version number, a period and a payload that is longer than any file extension.
    let is_fragment = source.split_once('.').is_some_and(|(version, payload)| {
        version.parse::<u8>().is_ok() && payload.len() > 16 && !payload.contains(['.', '/'])
    });
    link::is_link(source) || (is_fragment && !std::path::Path::new(source).exists())
}

pub(crate) fn display_name(name: &str) -> &str {
    match name {
        "-" => "standard input",
        _ if is_link(name) => "the link",
        _ => name,
    }
}

/// Reads a gallery entry, standard input or a file.
pub(crate) fn read_source(name: &str) -> Result<String> {
    if let Some(entry) = gallery_entry(name) {
        return Ok(entry.json.to_owned());
    }
    if name == "-" {
        return read_stdin();
    }
    match File::open(name) {
        Ok(file) => read(name, file),
        Err(error) if error.kind() == io::ErrorKind::NotFound => {
            if name.contains(['.', '/', '\\']) {
                return Err(Error(format!("{name}: no such file")));
            }
            Err(Error(format!("{name}: no such file, and {}", not_in_gallery(name))))
        }
        Err(error) => Err(Error(format!("{name}: cannot be opened: {error}"))),
    }
}

/// Reads a source that will be overwritten, and therefore must be a file.
pub(crate) fn read_editable(name: &str) -> Result<String> {
    let is_in_gallery = gallery_entry(name).is_some();
    if name == "-" || is_in_gallery || is_link(name) {
        let name = display_name(name);
        return Err(Error(format!("{name}: not a file, so it cannot be updated")));
    }
    read_source(name)
}

pub(crate) fn read_stdin() -> Result<String> {
    read("standard input", io::stdin().lock())
}

/// Reads a list of submissions from a file, or from standard input for `-`. Spreadsheets often save
/// names in a legacy encoding, which leaves the links intact, so invalid UTF-8 is not an error.
pub(crate) fn read_submissions(name: &str) -> Result<String> {
    let mut bytes = Vec::new();
    // The extra byte lets the parser notice a list that is too long.
    let limit = MAX_SUBMISSIONS_BYTES as u64 + 1;
    let result = match name {
        "-" => io::stdin().take(limit).read_to_end(&mut bytes),
        _ => File::open(name).and_then(|file| file.take(limit).read_to_end(&mut bytes)),
    };
    let name = display_name(name);
    result.map_err(|error| Error(format!("{name}: cannot be read: {error}")))?;

    // UTF-16 text and binary formats contain zero bytes.
    if bytes.contains(&0) {
        return Err(Error(format!("{name}: not UTF-8 text; save the list as \"CSV UTF-8\"")));
    }
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

/// Returns the error message for an unknown name, with a suggestion.
fn not_in_gallery(name: &str) -> String {
    let names: Vec<&str> = gallery().iter().map(|entry| entry.name).collect();
    let suggestion = scenario::closest(name, &names);
    let hint = suggestion.map_or_else(
        || "see `leaseline list`".to_owned(),
        |suggestion| format!("did you mean {suggestion}?"),
    );
    format!("the gallery has no scenario named {}; {hint}", quoted(name))
}

/// Reads UTF-8 text of less than [`MAX_BYTES`]. `name` is for error messages.
fn read(name: &str, reader: impl Read) -> Result<String> {
    let mut bytes = Vec::new();
    if let Err(error) = reader.take(MAX_BYTES).read_to_end(&mut bytes) {
        return Err(Error(format!("{name}: cannot be read: {error}")));
    }
    if bytes.len() as u64 == MAX_BYTES {
        return Err(Error(format!("{name}: too large for a scenario (more than 16 MiB)")));
    }
    String::from_utf8(bytes).map_err(|error| {
        let offset = error.utf8_error().valid_up_to();
        Error(format!("{name}: invalid UTF-8 at byte {offset}"))
    })
}

/// Returns a parser for an option that takes one of `T`'s keywords.
pub(crate) fn keyword<T: Keyword + Send + Sync>() -> impl TypedValueParser<Value = T> {
    PossibleValuesParser::new(T::keywords())
        .try_map(|keyword| T::from_keyword(&keyword).ok_or("unknown value"))
}

//! Reads the source of a figure file.

use leaseline_engine::scenario::json::locate;
use leaseline_engine::scenario::{FigureOptions, quoted};
use leaseline_engine::{Document, ErrorKind};
use quick_xml::Reader;
use quick_xml::escape::unescape;
use quick_xml::events::{BytesStart, Event};
use serde_json::json;

use super::FigureFile;

const NO_SOURCE: &str = "this image has no Leaseline source (<metadata id=\"leaseline\">). An SVG \
                         optimizer may have removed it, and the images of a story never have one";
const BYTE_ORDER_MARK: char = '\u{feff}';
/// The attributes of a picture's `<svg>` element.
const ROOT_ATTRIBUTES: [&str; 8] =
    ["xmlns", "class", "data-testid", "width", "height", "viewBox", "role", "font-family"];

/// Returns whether the contents of a file are markup rather than JSON.
pub fn is_svg(text: &str) -> bool {
    text.trim_start_matches(BYTE_ORDER_MARK).trim_start().starts_with('<')
}

/// Returns whether a file is one of our pictures and nothing else, so that replacing it loses nothing.
///
/// A page that contains a picture is not, and neither is one that a drawing program has saved. The
/// drawing may be damaged, as by a merge conflict.
pub fn is_only_a_picture(text: &str) -> bool {
    let text = text.trim_start_matches(BYTE_ORDER_MARK);
    let mut reader = Reader::from_str(text);
    let root = loop {
        match reader.read_event() {
            Ok(Event::Decl(_)) => {}
            Ok(Event::Text(space)) if space.trim().is_empty() => {}
            Ok(Event::Start(tag)) => break tag,
            _ => return false,
        }
    };
    let has_only_our_attributes = root.attributes().all(|attribute| {
        attribute.is_ok_and(|attribute| ROOT_ATTRIBUTES.contains(&attribute.key.into_inner()))
    });

    // Both sides of a conflict end the picture.
    let rest = match text.rsplit_once("\n>>>>>>> ") {
        Some((_, marker)) => marker.split_once('\n').map_or("", |(_, rest)| rest),
        None => text.split_once("</svg>").map_or("", |(_, rest)| rest),
    };
    attribute(&root, "class").as_deref() == Some("ll")
        && has_only_our_attributes
        && rest.trim().is_empty()
}

/// The text of a figure's source, which may have errors.
#[derive(Clone, Debug)]
pub struct FigureSource {
    /// The scenario file.
    pub json: String,
    /// The line of the SVG file on which `json` starts, counting from 1.
    first_line: usize,
    /// The hash of the source from which the picture was drawn.
    hash: Option<String>,
}

impl FigureSource {
    /// Finds the source in an SVG file. The drawing after it is not read, so it may be damaged, as
    /// by a merge conflict.
    ///
    /// # Errors
    ///
    /// Returns a message if the file has no source, or is not XML up to the source's end.
    pub fn find(svg: &str) -> Result<Self, String> {
        let svg = svg.trim_start_matches(BYTE_ORDER_MARK);
        let line_at = |offset: u64| 1 + count_line_breaks(svg, offset as usize);
        let mut reader = Reader::from_str(svg);
        let metadata = loop {
            match reader.read_event() {
                Ok(Event::Start(tag)) if holds_source(&tag) => break tag,
                Ok(Event::Eof) => return Err(NO_SOURCE.to_owned()),
                Ok(_) => {}
                Err(_) => {
                    return Err(format!("line {}: invalid XML", line_at(reader.error_position())));
                }
            }
        };

        let first_line = line_at(reader.buffer_position());
        let json = read_text(&mut reader).map_err(|offset| {
            let line = line_at(offset);
            format!(
                "line {line}: invalid XML: the source must end with </metadata>, and inside it, \
                 < and & must be written as &lt; and &amp;"
            )
        })?;
        // A picture that has lost its end needs to be drawn again, whatever its hash says.
        let is_complete = svg.contains("svg>");
        let hash = attribute(&metadata, "data-hash").filter(|_| is_complete);
        Ok(Self { json, first_line, hash })
    }

    /// Parses and validates the source. The document always has [`Document::figure`].
    ///
    /// # Errors
    ///
    /// Returns one error per line, each with its line in the SVG file.
    pub fn parse(&self) -> Result<Document, String> {
        let parsed = Document::parse(&self.json).or_else(|errors| {
            if !errors.has_kind(ErrorKind::Syntax) {
                return Err(errors);
            }
            // An XML formatter may have wrapped a line in the middle of a string.
            let lines: Vec<_> = self.json.lines().map(str::trim).collect();
            Document::parse(&lines.join(" ")).or(Err(errors))
        });
        let mut document = parsed.map_err(|errors| {
            let messages = errors.0.iter().map(|error| {
                let offset = error.range.as_ref().map_or(0, |range| range.start);
                self.error_at(offset, &error.without_line_number())
            });
            messages.collect::<Vec<_>>().join("\n")
        })?;

        if document.figure.is_none() {
            document.figure = Some(FigureOptions::default());
            document.value["figure"] = json!({});
        }
        self.validate(&document)?;
        Ok(document)
    }

    /// Returns whether the picture was drawn from `document`, the parsed source.
    pub fn is_drawn_from(&self, document: &Document) -> bool {
        self.hash == Some(FigureFile::new(document).hash())
    }

    /// Checks the rules that apply only to figures.
    fn validate(&self, document: &Document) -> Result<(), String> {
        let error = |path: &str, message: &str| {
            let offset = locate(&self.json, path).map_or(0, |range| range.start);
            Err(self.error_at(offset, &format!("{path}: {message}")))
        };
        if document.lesson.is_some() {
            return error("lesson", "is not allowed in a figure, which would publish its answers");
        }

        let figure = FigureFile::new(document);
        if let Err(reason) = figure.width() {
            let found = figure.options.width.unwrap_or_default();
            return error("figure.width", &format!("{reason} (found {})", quoted(&found)));
        }
        let is_control = |word: &str| ["view", "fencing"].contains(&word) || word.starts_with('/');
        if let Some(found) = figure.options.controls.iter().flatten().find(|it| !is_control(it)) {
            let allowed = r#"must list only "view", "fencing" and pointers such as "/service/ttl""#;
            return error("figure.controls", &format!("{allowed} (found {})", quoted(found)));
        }
        Ok(())
    }

    /// Prefixes a message with the line of a byte of the source.
    fn error_at(&self, offset: usize, message: &str) -> String {
        format!("line {}: {message}", self.first_line + count_line_breaks(&self.json, offset))
    }
}

fn holds_source(tag: &BytesStart<'_>) -> bool {
    tag.local_name().into_inner() == "metadata"
        && attribute(tag, "id").as_deref() == Some("leaseline")
}

fn attribute(tag: &BytesStart<'_>, name: &str) -> Option<String> {
    Some(tag.try_get_attribute(name).ok()??.value.into_owned())
}

/// Reads the text up to the current element's end. The error is the offset of anything else.
fn read_text(reader: &mut Reader<&[u8]>) -> Result<String, u64> {
    let mut text = String::new();
    loop {
        let offset = reader.buffer_position();
        match reader.read_event() {
            Ok(Event::Text(part)) => text.push_str(&part),
            Ok(Event::CData(part)) => text.push_str(&part),
            Ok(Event::GeneralRef(name)) => {
                text.push_str(&unescape(&format!("&{};", &*name)).or(Err(offset))?);
            }
            Ok(Event::End(_)) => return Ok(text),
            _ => return Err(offset),
        }
    }
}

/// Counts the line breaks before the byte at `end`.
fn count_line_breaks(text: &str, end: usize) -> usize {
    text.bytes().take(end).filter(|byte| *byte == b'\n').count()
}

//! Finds names and links in text that was pasted from a spreadsheet, a chat or an email.
//!
//! A link carries the whole solution in its *fragment*, the part after the `#`: a version, a period
//! and base64 data, as in `#1.q1bK…`. The rest of the URL is dropped.

use std::ops::Range;

use leaseline_engine::scenario::Errors;
use leaseline_engine::scenario::link::{self, LinkError, MAX_LINK_LEN};

/// The maximum size of a list of submissions, in bytes.
pub const MAX_SUBMISSIONS_BYTES: usize = 8 << 20;

const MAX_SUBMISSIONS: usize = 5_000;

/// The minimum length at which a run of base64 characters is part of a link rather than a name.
const MIN_PAYLOAD_LEN: usize = 30;

/// A byte order mark, a zero-width space and a soft hyphen, which pasted text can contain.
const INVISIBLE: [char; 3] = ['\u{feff}', '\u{200b}', '\u{ad}'];

/// The start of a link's fragment, which includes the version of the link format.
const FRAGMENT_START: &str = "#1.";

/// A name and the link that was handed in under that name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Submission {
    /// The text next to the link, or the line number if there is no such text.
    pub name: String,
    /// The link's fragment with its `#`, a URL without a fragment, or an empty string.
    pub link: String,
    /// Whether another submission has the same name.
    pub is_repeated: bool,
}

/// Returns a submission for each link and for each name without a link. Only blank lines and a
/// header row are skipped. A name may be on the same line as its link or on the line above.
///
/// # Errors
///
/// Fails if the text exceeds [`MAX_SUBMISSIONS_BYTES`] or has more than 5,000 submissions.
pub fn parse_submissions(text: &str) -> Result<Vec<Submission>, Errors> {
    let too_large = |limit| Errors::single("", format!("the list must have at most {limit}"));
    if text.len() > MAX_SUBMISSIONS_BYTES {
        return Err(too_large(format!("{MAX_SUBMISSIONS_BYTES} bytes")));
    }
    let text = text.replace("\r\n", "\n").replace("&amp;", "&").replace(INVISIBLE, "");
    // An email marks quoted lines with `>`.
    let lines: Vec<_> =
        text.split(['\n', '\r']).map(|line| line.trim_start_matches(['>', ' ']).trim()).collect();

    let mut submissions: Vec<Submission> = Vec::new();
    let mut lines_read = 0;
    while let Some(line) = lines.get(lines_read) {
        lines_read += 1;
        let Line { mut name, mut links } = split_line(line);
        if let Some(last_link) = links.last_mut() {
            if name.is_empty() {
                // A name alone on the line above was recorded as a submission without a link.
                name = match submissions.pop_if(|above| above.link.is_empty()) {
                    Some(above) => above.name,
                    None => format!("Line {lines_read}"),
                };
            }
            lines_read += rejoin(last_link, &lines[lines_read..]);
        } else if name.is_empty() || (submissions.is_empty() && is_header(&name)) {
            continue;
        } else {
            // The name's link is missing, unless it follows on a line of its own.
            links.push(String::new());
        }

        if submissions.len() + links.len() > MAX_SUBMISSIONS {
            return Err(too_large(format!("{MAX_SUBMISSIONS} submissions")));
        }
        for link in links {
            submissions.push(Submission { name: name.clone(), link, is_repeated: false });
        }
    }

    mark_repeated_names(&mut submissions);
    Ok(submissions)
}

fn mark_repeated_names(submissions: &mut [Submission]) {
    for index in 0..submissions.len() {
        let name = &submissions[index].name;
        let count = submissions.iter().filter(|other| other.name == *name).count();
        submissions[index].is_repeated = count > 1;
    }
}

/// One line of the list.
struct Line {
    /// The text apart from the links.
    name: String,
    links: Vec<String>,
}

/// Separates a line's links from the rest of its text.
fn split_line(line: &str) -> Line {
    let is_delimiter = |c: char| c.is_whitespace() || ",;|\"<>()[]".contains(c);
    let mut rest = String::new();
    let mut links = Vec::new();
    for piece in line.split_inclusive(is_delimiter) {
        let word = piece.trim_end_matches(is_delimiter);
        let Some((text_before, link)) = split_word(word) else {
            rest.push_str(piece);
            continue;
        };
        // The punctuation that opens a link is not a part of the name.
        rest.push_str(text_before.trim_end_matches('#'));
        rest.truncate(rest.trim_end_matches(['<', '(', '[', '\'', '`']).len());
        links.push(link::trimmed(&link).to_owned());
    }

    // A row from a learning platform may also link to the student's profile.
    if links.iter().any(|link| link.starts_with('#')) {
        links.retain(|link| link.starts_with('#'));
    }
    links.dedup();
    Line { name: clean_name(&rest), links }
}

/// Returns the text before a word's link, and that link as in [`Submission::link`], if it has one.
fn split_word(word: &str) -> Option<(&str, String)> {
    let url_start = ["https://", "http://", "file://"].iter().find_map(|scheme| word.find(scheme));
    let Some(fragment) = find_fragment(word) else {
        let (text_before, url) = word.split_at(url_start?);
        return Some((text_before, url.to_owned()));
    };

    // A link from a single-file exercise starts with the name of that file.
    let prefix = &word[..fragment.start];
    let is_path = prefix.contains(".htm") || prefix.contains(['/', '?']);
    // A colon separates that path from a name, as in `Ada:exercise.html#1.…`.
    let path_start = is_path.then(|| prefix.find(':').unwrap_or(0));
    let start = url_start.or(path_start).unwrap_or(fragment.start);
    Some((&word[..start], format!("#{}", &word[fragment])))
}

/// Locates a fragment, without its `#`. Mail filters wrap links and turn the `#` into `%23`.
fn find_fragment(word: &str) -> Option<Range<usize>> {
    let is_long = word.len() >= MIN_PAYLOAD_LEN;
    let start = if let Some(index) = word.find(FRAGMENT_START) {
        index + "#".len()
    } else if let Some(index) = word.find("%231.") {
        index + "%23".len()
    } else if is_long && let Some(index) = word.find('#') {
        // The version is unknown or damaged, which decoding will report.
        index + "#".len()
    } else if is_long && word.starts_with("1.") {
        // The fragment was pasted without its `#`.
        0
    } else {
        return None;
    };
    // A mail filter may append parameters of its own.
    let end = word[start..].find('&').map_or(word.len(), |length| start + length);
    Some(start..end)
}

/// Removes quotes and separators from the text around a link.
fn clean_name(text: &str) -> String {
    const MAX_CHARS: usize = 200;
    let is_separator = |c: char| c.is_whitespace() || ",;:|".contains(c);

    let cells: Vec<_> = text.split('\t').filter(|cell| !cell.trim().is_empty()).collect();
    let joined = cells.join(", ").replace(char::is_control, " ");

    // Within a quoted CSV cell, two quotes stand for one.
    let parts: Vec<_> = joined.split("\"\"").map(|part| part.replace('"', "")).collect();
    let unquoted = parts.join("\"");
    // A quoted cell that held only the link has just turned into one quote.
    let name = unquoted.strip_suffix(",\"").unwrap_or(&unquoted);

    name.trim_start_matches(is_separator)
        .trim_start_matches("- ")
        .trim_end_matches(|c| is_separator(c) || "-–—".contains(c))
        .chars()
        .take(MAX_CHARS)
        .collect()
}

/// Returns whether a line has both a heading for names and a heading for links.
fn is_header(line: &str) -> bool {
    let line = line.to_ascii_lowercase();
    let has = |words: &[&str]| line.split(|c: char| !c.is_alphabetic()).any(|w| words.contains(&w));
    has(&["name", "student", "email"])
        && has(&["link", "url", "solution", "submission", "response", "answer"])
}

/// Completes a link that an email client has wrapped, and returns the number of lines used. The
/// lines are used only if the result decodes, so a cut-off link never swallows the next name.
fn rejoin(link: &mut String, following: &[&str]) -> usize {
    let is_base64 = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '_';
    let mut joined = link.clone();
    for (index, line) in following.iter().map(|line| link::trimmed(line)).enumerate() {
        // A long URL may be wrapped before its fragment begins.
        let is_url_part = |c| is_base64(c) || "/?&=%#.".contains(c);
        let starts_fragment = !joined.contains(FRAGMENT_START) && line.chars().all(is_url_part);
        let continues_link = !line.is_empty() && (starts_fragment || line.chars().all(is_base64));
        if !continues_link || joined.len() > MAX_LINK_LEN {
            break;
        }

        joined.push_str(line);
        let Some(start) = joined.find(FRAGMENT_START) else { break };
        joined.drain(..start);
        match link::decode(&joined) {
            Ok(_) => {
                *link = joined;
                return index + 1;
            }
            // A long line may be followed by more of the link. A short one would be the last.
            Err(LinkError::Truncated) if line.len() >= MIN_PAYLOAD_LEN => {}
            Err(_) => break,
        }
    }
    0
}

#[cfg(test)]
mod tests {
    use super::*;
    use leaseline_engine::scenario::Document;

    /// Asserts the rows of `text`, in which `LINK` stands for a valid fragment, and `WRAPPED` for
    /// that fragment on three lines of a quoted email. Each expected row is a name and a link.
    #[track_caller]
    fn check(text: &str, expected: &[(&str, &str)]) {
        let json = r#"{ "leaseline": 1, "title": "A title that makes the link a few lines long",
            "clients": [{ "name": "A", "steps": [{ "acquire": {} }] }] }"#;
        let link = link::encode(&Document::parse(json).unwrap().scenario).unwrap();
        let wrapped = format!("{}\n> {}\n> {}", &link[..20], &link[20..90], &link[90..]);
        let pasted = text.replace("LINK", &link).replace("WRAPPED", &wrapped);

        let submissions = parse_submissions(&pasted).unwrap();
        let rows = submissions.into_iter().map(|row| (row.name, row.link.replace(&link, "LINK")));
        let expected = expected.iter().map(|&(name, link)| (name.to_owned(), link.to_owned()));
        assert_eq!(rows.collect::<Vec<_>>(), expected.collect::<Vec<_>>(), "{text}");
    }

    #[test]
    fn finds_the_name_in_common_layouts() {
        for text in [
            "Ng, Zoë https://a.example/?ui=min&step=1#LINK",
            "\u{feff}Name,Link\r\n\"Ng, Zoë\",\"https://a.example/#LINK\"\r\n\r\n",
            "Ng\tZoë\t#LINK\thttps://a.example/profile",
            "Ng, Zoë exercise.html#LINK",
            "Ng\t\tZoë\t#LINK",
            "Ng, Zoë https://a.example/?ui=\nnone&edit=0#WRAPPED",
            "LINK; Ng, Zoë",
            "Surname\tFirst name\tResponse 1\nNg\tZoë\thttps://a.example/?ui=none&amp;edit=0#LINK",
            "- Ng, Zoë:https://a.example/#LINK.",
            "Ng, Zoë:\n\n<file:///exercise.html#LINK>",
            "| Ng, Zoë | [https://a.example/#LINK](https://a.example/#LINK) |",
            "Ng, Zoë - https://filter.example/?url=https%3A%2F%2Fa.example%2F%23LINK&data=1",
            "> Ng, Zoë https://a.example/#WRAPPED",
        ] {
            check(text, &[("Ng, Zoë", "#LINK")]);
        }
    }

    #[test]
    fn no_student_is_dropped() {
        let rows = [("Ada", "#1.q1bK"), ("Bo", ""), ("Cy", "#LINK"), ("Line 4", "#LINK")];
        check("Ada #1.q1bK\nBo\nCy #LINK\n#LINK", &rows);
        check("Ada #1.a #1.b", &[("Ada", "#1.a"), ("Ada", "#1.b")]);
        assert!(parse_submissions(&"Ada\n".repeat(MAX_SUBMISSIONS + 1)).is_err());
    }
}

//! Shareable links. The URL fragment is `1.` followed by deflated, base64url-encoded JSON.
//!
//! The `1` is the format version. From the first release on, old links must keep working;
//! `crates/verify/tests/it/links.txt` has samples. Links are untrusted input, so their length and decompressed size
//! are limited, and the JSON is validated like any file.

mod solution;

use std::fmt;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::TINFLStatus;
use miniz_oxide::inflate::core::inflate_flags::TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF;
use miniz_oxide::inflate::core::{DecompressorOxide, decompress};
use percent_encoding::percent_decode_str;

pub use solution::{Attempt, Solution, decode_solution, encode_solution};

use crate::scenario::json::MAX_FILE_BYTES;
use crate::scenario::{Document, Errors, Scenario, print};

/// The maximum link length, in characters. Longer URLs may be unsupported (RFC 9110, section 4.1).
pub const MAX_LINK_LEN: usize = 8_000;

/// The length, in characters, above which some applications truncate or reject a link.
pub const LONG_LINK_LEN: usize = 2_000;

/// The version of the format.
const VERSION: &str = "1";

const COMPRESSION_LEVEL: u8 = 9;

/// An error encoding or decoding a link.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LinkError {
    /// The scenario does not fit in a link. Holds the encoded length.
    #[error(
        "the scenario is too large for a link ({0} characters; the limit is {MAX_LINK_LEN}); \
         save it as a file instead"
    )]
    TooLarge(usize),
    /// The scenario exceeds the file size limit before compression. Holds its size in bytes.
    #[error("the scenario is too large ({0} bytes of JSON; the limit is {MAX_FILE_BYTES})")]
    JsonTooLarge(usize),
    /// The fragment is missing or empty.
    #[error("the URL contains no scenario: expected `#1.` followed by letters and digits")]
    NoScenario,
    /// The fragment does not start with a version. Holds an excerpt.
    #[error("this is not a link to a scenario: it must start with `1.` (found {0})")]
    NoVersion(String),
    /// The format version is unknown.
    #[error("the link requires a newer version of Leaseline (found format {0}, expected `1`)")]
    UnsupportedVersion(String),
    /// The link exceeds [`MAX_LINK_LEN`]. Holds its length.
    #[error("the link has {0} characters, more than the {MAX_LINK_LEN} allowed")]
    TooLong(usize),
    /// The payload has a character outside the base64url alphabet.
    #[error("the link is damaged: it must not contain {0}")]
    InvalidCharacter(String),
    /// The payload is incomplete.
    #[error("the link is cut off; make sure you copied all of it")]
    Truncated,
    /// Extra data follows the compressed stream.
    #[error("the link is damaged: it has extra characters at the end")]
    TrailingData,
    /// The payload is not deflated UTF-8.
    #[error("the link is damaged and cannot be unpacked")]
    Damaged,
    /// The decompressed payload exceeds the file size limit.
    #[error("the link unpacks to more than the limit of {MAX_FILE_BYTES} bytes")]
    DecompressionBomb,
    /// The payload is not a valid scenario file.
    #[error("the link contains an invalid scenario:\n{}", summarize_errors(.0))]
    Scenario(#[from] Errors),
}

/// Encodes a scenario as a URL fragment, without the `#`.
///
/// # Errors
///
/// Returns [`LinkError::TooLarge`] or [`LinkError::JsonTooLarge`] if the scenario does not fit.
pub fn encode(scenario: &Scenario) -> Result<String, LinkError> {
    encode_json(&print(scenario))
}

/// Encodes a whole document, including its lesson and variants.
///
/// # Errors
///
/// Returns [`LinkError::TooLarge`] or [`LinkError::JsonTooLarge`] if the document does not fit.
pub fn encode_lesson(document: &Document) -> Result<String, LinkError> {
    encode_json(&document.value)
}

fn encode_json(value: &serde_json::Value) -> Result<String, LinkError> {
    let json = value.to_string();
    if json.len() > MAX_FILE_BYTES {
        return Err(LinkError::JsonTooLarge(json.len()));
    }
    let payload = URL_SAFE_NO_PAD.encode(compress_to_vec(json.as_bytes(), COMPRESSION_LEVEL));
    let link = format!("{VERSION}.{payload}");
    if link.len() > MAX_LINK_LEN {
        return Err(LinkError::TooLarge(link.len()));
    }
    Ok(link)
}

/// Decodes a full URL, or a fragment with or without its `#`.
///
/// # Errors
///
/// Fails if the link is malformed, exceeds a size limit or contains an invalid scenario.
pub fn decode(link: &str) -> Result<Document, LinkError> {
    let (document, _solution) = solution::split(&unpack(link)?)?;
    Ok(document)
}

/// Returns the JSON text in a link.
fn unpack(link: &str) -> Result<String, LinkError> {
    // Mail and chat programs escape characters that need no escaping, and append parameters.
    let unescaped = percent_decode_str(fragment(link)?).decode_utf8_lossy();
    let fragment = match unescaped.split_once(['?', '&']) {
        Some((fragment, parameters)) if parameters.contains('=') => trimmed(fragment),
        _ => trimmed(&unescaped),
    };
    let char_count = fragment.chars().count();
    if char_count > MAX_LINK_LEN {
        return Err(LinkError::TooLong(char_count));
    }

    let payload = strip_version(fragment)?;
    let in_alphabet = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '_';
    if let Some(character) = payload.chars().find(|c| !in_alphabet(*c)) {
        return Err(LinkError::InvalidCharacter(describe_char(character)));
    }

    // All characters are valid base64url, so decoding can fail only at the end of the payload.
    let bytes = URL_SAFE_NO_PAD.decode(payload).map_err(|_| LinkError::Truncated)?;
    String::from_utf8(inflate(&bytes)?).map_err(|_| LinkError::Damaged)
}

/// Strips surrounding whitespace and trailing punctuation, which often come along when a link is
/// copied from a sentence.
pub fn trimmed(link: &str) -> &str {
    const CLOSING: &str = ".,;:!?…)]}>\"'`*|”’»」。，）";
    let is_closing = |c: char| c.is_whitespace() || CLOSING.contains(c);

    // Browsers percent-encode some punctuation: `"` becomes `%22`.
    let escape_start = link.find('%').unwrap_or(link.len());
    let decoded_tail = percent_decode_str(&link[escape_start..]).decode_utf8_lossy();
    let link = if decoded_tail.chars().all(is_closing) { &link[..escape_start] } else { link };
    link.trim_end_matches(is_closing).trim_start()
}

/// Returns whether `text` looks like a URL or a `#` fragment.
pub fn is_link(text: &str) -> bool {
    text.starts_with('#') || text.contains("://")
}

/// Returns the part after the first `#`, or all of `link` if it is a bare fragment.
fn fragment(link: &str) -> Result<&str, LinkError> {
    let link = trimmed(link);
    match link.split_once('#') {
        Some((_, "")) => Err(LinkError::NoScenario),
        Some((_, fragment)) => Ok(fragment),
        None if link.is_empty() || is_link(link) => Err(LinkError::NoScenario),
        None => Ok(link),
    }
}

/// Checks the version prefix and returns the payload.
fn strip_version(fragment: &str) -> Result<&str, LinkError> {
    let (version, payload) = fragment.split_once('.').unwrap_or((fragment, ""));
    if version.is_empty() || !version.bytes().all(|byte| byte.is_ascii_digit()) {
        return Err(LinkError::NoVersion(excerpt(fragment)));
    }
    if version != VERSION {
        return Err(LinkError::UnsupportedVersion(excerpt(version)));
    }
    if payload.is_empty() { Err(LinkError::Truncated) } else { Ok(payload) }
}

/// Decompresses at most [`MAX_FILE_BYTES`] bytes. Without a limit, 6 kB could expand to 6 MB.
fn inflate(bytes: &[u8]) -> Result<Vec<u8>, LinkError> {
    let mut output = vec![0; MAX_FILE_BYTES];
    let mut state = Box::<DecompressorOxide>::default();
    let flags = TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF;
    let output_offset = 0;
    let (status, bytes_read, bytes_written) =
        decompress(&mut state, bytes, &mut output, output_offset, flags);
    match status {
        TINFLStatus::Done if bytes_read < bytes.len() => Err(LinkError::TrailingData),
        TINFLStatus::Done => {
            output.truncate(bytes_written);
            Ok(output)
        }
        TINFLStatus::HasMoreOutput => Err(LinkError::DecompressionBomb),
        TINFLStatus::FailedCannotMakeProgress | TINFLStatus::NeedsMoreInput => {
            Err(LinkError::Truncated)
        }
        _ => Err(LinkError::Damaged),
    }
}

/// Formats the first few errors and counts the rest.
fn summarize_errors(errors: &Errors) -> String {
    const LIMIT: usize = 10;
    let head = Errors(errors.0.iter().take(LIMIT).cloned().collect());
    match errors.0.len().saturating_sub(LIMIT) {
        0 => head.to_string(),
        remaining => format!("{head}\nand {remaining} more"),
    }
}

/// Describes a character for an error message, by code point unless it is printable ASCII.
fn describe_char(character: char) -> String {
    match character {
        ' ' => "a space".to_owned(),
        '=' | '+' | '/' => format!("`{character}` (links use `-` and `_`, and no padding)"),
        _ if character.is_control() => format!("the control character {}", code_point(character)),
        _ if character.is_ascii() => format!("`{character}`"),
        // A non-ASCII character could look like another one, or reverse the direction of the text.
        _ => format!("the character {}", code_point(character)),
    }
}

fn code_point(character: char) -> impl fmt::Display {
    format!("U+{:04X}", character as u32)
}

/// Quotes the first few characters of `text` for an error message.
fn excerpt(text: &str) -> String {
    const LIMIT: usize = 12;
    let mut head: String = text.chars().take(LIMIT).flat_map(char::escape_default).collect();
    if text.chars().nth(LIMIT).is_some() {
        head.push('…');
    }
    format!("`{head}`")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixtures;

    fn paused_holder() -> Scenario {
        fixtures::document("paused-holder").scenario
    }

    fn link_from_bytes(bytes: &[u8]) -> String {
        format!("1.{}", URL_SAFE_NO_PAD.encode(compress_to_vec(bytes, COMPRESSION_LEVEL)))
    }

    #[test]
    fn decodes_urls_and_bare_fragments() {
        let scenario = paused_holder();
        let link = encode(&scenario).unwrap();
        for form in [
            link.clone(),
            format!("#{link}"),
            format!("https://example.org/v1/?ui=min&theme=dark#{link}"),
            format!("  #{link}\n"),
            // Links copied with trailing punctuation, which the browser may have percent-encoded.
            format!("https://example.org/#{link}."),
            format!("#{link}) "),
            format!("#{link}\">"),
            format!("#{link}%22%3E"),
            format!("https://example.org/#{link}%E2%80%9D."),
        ] {
            assert_eq!(decode(&form).unwrap().scenario, scenario, "{form}");
        }
    }

    #[test]
    fn links_are_url_safe() {
        let link = encode(&paused_holder()).unwrap();
        let plain = |c: char| c.is_ascii_alphanumeric() || ".-_".contains(c);
        assert!(link.chars().all(plain), "{link}");
    }

    #[test]
    fn highly_compressible_scenario_round_trips() {
        // Similar clients compress well: the JSON exceeds 64 KiB, but the link is short.
        let mut scenario = paused_holder();
        let client = scenario.clients[0].clone();
        for i in 0..60 {
            let mut copy = client.clone();
            copy.name = format!("C{i}").into();
            while copy.steps.len() < 15 {
                copy.steps.push(copy.steps[1].clone());
            }
            for step in &mut copy.steps {
                step.label = None;
            }
            copy.pauses.clear();
            copy.identity = Some("x".repeat(1_000));
            scenario.clients.push(copy);
        }

        let json = print(&scenario).to_string();
        assert!((64 * 1024..MAX_FILE_BYTES).contains(&json.len()), "{}", json.len());
        let link = encode(&scenario).unwrap();
        assert!(link.len() < LONG_LINK_LEN, "{}", link.len());
        assert_eq!(decode(&link).unwrap().scenario, scenario);
    }

    #[test]
    fn a_scenario_that_does_not_fit_has_no_link() {
        let mut scenario = paused_holder();
        // Random characters compress poorly. These come from a linear congruential generator.
        let mut state = 1_u32;
        scenario.summary = (0..9_000)
            .map(|_| {
                state = state.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
                char::from(b'!' + (state >> 24) as u8 % 90)
            })
            .collect();
        let error = encode(&scenario).unwrap_err();
        assert!(matches!(error, LinkError::TooLarge(n) if n > MAX_LINK_LEN), "{error}");
    }

    #[test]
    fn oversized_json_is_reported_even_if_it_compresses_well() {
        let scenario = Scenario { summary: "a".repeat(MAX_FILE_BYTES), ..paused_holder() };
        let error = encode(&scenario).unwrap_err();
        assert!(matches!(error, LinkError::JsonTooLarge(n) if n > MAX_FILE_BYTES), "{error}");
    }

    #[test]
    fn malformed_links_give_specific_errors() {
        let good = encode(&paused_holder()).unwrap();
        // Base64 comes in groups of four characters. Cut the link in half, between two groups.
        let whole_groups = good.len() / 2 / 4;
        let cut = &good[.."1.".len() + whole_groups * 4];
        for (link, error) in [
            ("", LinkError::NoScenario),
            ("https://example.org/", LinkError::NoScenario),
            ("https://example.org/#", LinkError::NoScenario),
            ("hello.json", LinkError::NoVersion("`hello.json`".into())),
            (".abc", LinkError::NoVersion("`.abc`".into())),
            ("2.abc", LinkError::UnsupportedVersion("`2`".into())),
            ("01.abc", LinkError::UnsupportedVersion("`01`".into())),
            ("1", LinkError::Truncated),
            ("1.", LinkError::Truncated),
            (cut, LinkError::Truncated),
            ("1.a b", LinkError::InvalidCharacter("a space".into())),
            ("1.a\u{202e}b", LinkError::InvalidCharacter("the character U+202E".into())),
            ("1.a\u{7}b", LinkError::InvalidCharacter("the control character U+0007".into())),
            (&format!("{good}AAAA"), LinkError::TrailingData),
            ("1.____", LinkError::Damaged),
            (&link_from_bytes(&[0xff, 0xfe]), LinkError::Damaged),
            (&link_from_bytes(&vec![b' '; MAX_FILE_BYTES + 1]), LinkError::DecompressionBomb),
            (&"1".repeat(MAX_LINK_LEN + 1), LinkError::TooLong(MAX_LINK_LEN + 1)),
        ] {
            assert_eq!(decode(link), Err(error), "{link:?}");
        }
        let message = decode(&link_from_bytes(b"{}")).unwrap_err().to_string();
        assert!(message.contains("leaseline: is missing"), "{message}");
    }
}

//! Links: an address that ends in `#1.` and a scenario's JSON, deflated, in base64url.
//!
//! The `1` is the format's version. Links stay readable forever: `crates/verify/tests/it/links.txt` has some of
//! every release. They come from strangers, so their length and their unpacked size are limited, and
//! the JSON is checked like any file.

use std::fmt;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::TINFLStatus;
use miniz_oxide::inflate::core::inflate_flags::TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF;
use miniz_oxide::inflate::core::{DecompressorOxide, decompress};
use percent_encoding::percent_decode_str;

use crate::scenario::json::FILE_LIMIT;
use crate::scenario::{Document, Errors, Scenario, print};

/// The most characters of a link. Servers need not accept longer addresses (RFC 9110, section 4.1).
pub const LONGEST_LINK: usize = 8_000;

/// The length from which a link is called long: some programs cut or refuse longer ones.
pub const LONG_LINK: usize = 2_000;

/// The version of the format.
const VERSION: &str = "1";

/// The best compression.
const LEVEL: u8 = 9;

/// Why a link cannot be made or opened.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[allow(missing_docs, reason = "each says in its message what is wrong")]
pub enum LinkError {
    #[error(
        "the scenario is too large for a link: it would have {0} characters, and at most \
         {LONGEST_LINK} are safe; save it as a file instead"
    )]
    TooLarge(usize),
    #[error("the address holds no scenario: a link has `#1.` and then letters and digits")]
    NoScenario,
    #[error("this is not a link to a scenario: one begins with `1.`, this with {0}")]
    NoVersion(String),
    #[error(
        "the link was made by a newer version of Leaseline (its format is {0}, this program \
         reads 1)"
    )]
    Future(String),
    #[error("the link has {0} characters, more than the {LONGEST_LINK} that a link can have")]
    TooLong(usize),
    #[error("the link is damaged: it holds {0}, which no link does")]
    Character(String),
    #[error("the link is cut off: its end is missing")]
    CutOff,
    #[error("the link is damaged: something follows its end")]
    Trailing,
    #[error("the link is damaged: what it holds cannot be unpacked")]
    Damaged,
    #[error(
        "the link unpacks to more than {FILE_LIMIT} bytes, which is more than a scenario can have"
    )]
    Bomb,
    #[error("the link can be unpacked, but what it holds is no scenario:\n{}", first(.0))]
    Scenario(#[from] Errors),
}

/// Makes a link: the end of an address, without the `#`.
pub fn encode(scenario: &Scenario) -> Result<String, LinkError> {
    encode_json(&print(scenario))
}

/// The same of a whole document: with its lesson, and the variants which that shows.
pub fn encode_lesson(document: &Document) -> Result<String, LinkError> {
    encode_json(&document.value)
}

fn encode_json(value: &serde_json::Value) -> Result<String, LinkError> {
    let json = value.to_string();
    let packed = URL_SAFE_NO_PAD.encode(compress_to_vec(json.as_bytes(), LEVEL));
    let link = format!("{VERSION}.{packed}");
    // Nobody could open a link that unpacks to more than a file may have.
    if link.len() > LONGEST_LINK || json.len() > FILE_LIMIT {
        return Err(LinkError::TooLarge(link.len()));
    }
    Ok(link)
}

/// Opens a link: a whole address, or the end of one with or without `#`.
pub fn decode(link: &str) -> Result<Document, LinkError> {
    let fragment = fragment(link)?;
    let n_characters = fragment.chars().take(LONGEST_LINK + 1).count();
    if n_characters > LONGEST_LINK {
        return Err(LinkError::TooLong(fragment.chars().count()));
    }
    let packed = unversioned(fragment)?;
    let in_alphabet = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '_';
    if let Some(character) = packed.chars().find(|c| !in_alphabet(*c)) {
        return Err(LinkError::Character(shown(character)));
    }
    // All characters are valid, so only the end can be wrong.
    let bytes = URL_SAFE_NO_PAD.decode(packed).map_err(|_| LinkError::CutOff)?;
    let json = inflate(&bytes)?;
    let json = str::from_utf8(&json).map_err(|_| LinkError::Damaged)?;
    Ok(Document::parse(json)?)
}

/// Returns a link without the spaces and the punctuation around it. People copy links out of
/// sentences, together with the period or the bracket that follows.
pub fn trimmed(link: &str) -> &str {
    const CLOSING: &str = ".,;:!?…)]}>\"'`*|”’»」。，）";
    let closing = |c: char| c.is_whitespace() || CLOSING.contains(c);
    // Browsers escape some of them: `"` becomes `%22`.
    let escaped = link.find('%').unwrap_or(link.len());
    let end = percent_decode_str(&link[escaped..]).decode_utf8_lossy();
    let link = if end.chars().all(closing) { &link[..escaped] } else { link };
    link.trim_end_matches(closing).trim_start()
}

/// Whether a text is a link: an address, or the end of one with its `#`.
pub fn is_link(text: &str) -> bool {
    text.starts_with('#') || text.contains("://")
}

/// Returns what follows the first `#`, or the whole text if it has no `#` and is not an address.
fn fragment(link: &str) -> Result<&str, LinkError> {
    let link = trimmed(link);
    match link.split_once('#') {
        Some((_, "")) => Err(LinkError::NoScenario),
        Some((_, fragment)) => Ok(fragment),
        None if link.is_empty() || is_link(link) => Err(LinkError::NoScenario),
        None => Ok(link),
    }
}

/// Checks the version and returns what follows it.
fn unversioned(fragment: &str) -> Result<&str, LinkError> {
    let (version, packed) = fragment.split_once('.').unwrap_or((fragment, ""));
    if version.is_empty() || !version.bytes().all(|byte| byte.is_ascii_digit()) {
        return Err(LinkError::NoVersion(beginning(fragment)));
    }
    if version != VERSION {
        return Err(LinkError::Future(beginning(version)));
    }
    if packed.is_empty() { Err(LinkError::CutOff) } else { Ok(packed) }
}

/// Unpacks data, but no more than a file may have: 6 kB can unpack to 6 MB.
fn inflate(bytes: &[u8]) -> Result<Vec<u8>, LinkError> {
    let mut output = vec![0; FILE_LIMIT];
    let mut state = Box::<DecompressorOxide>::default();
    let flags = TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF;
    let (status, n_read, n_written) = decompress(&mut state, bytes, &mut output, 0, flags);
    match status {
        TINFLStatus::Done if n_read < bytes.len() => Err(LinkError::Trailing),
        TINFLStatus::Done => {
            output.truncate(n_written);
            Ok(output)
        }
        TINFLStatus::HasMoreOutput => Err(LinkError::Bomb),
        TINFLStatus::FailedCannotMakeProgress | TINFLStatus::NeedsMoreInput => {
            Err(LinkError::CutOff)
        }
        _ => Err(LinkError::Damaged),
    }
}

/// The first few errors. A hostile link can have thousands, and nobody corrects a link by hand.
fn first(errors: &Errors) -> String {
    const SHOWN: usize = 10;
    let shown = Errors(errors.0.iter().take(SHOWN).cloned().collect());
    match errors.0.len().saturating_sub(SHOWN) {
        0 => shown.to_string(),
        more => format!("{shown}\nand {more} more"),
    }
}

/// A character for a message. An invisible one is shown by its number.
fn shown(character: char) -> String {
    match character {
        ' ' => "a blank".to_owned(),
        '=' | '+' | '/' => format!("`{character}` (links use `-` and `_`, and no padding)"),
        _ if character.is_control() => format!("the control character {}", number(character)),
        _ if character.is_ascii() => format!("`{character}`"),
        // It could look like another character, or reverse the direction of the text.
        _ => format!("the character {}", number(character)),
    }
}

fn number(character: char) -> impl fmt::Display {
    format!("U+{:04X}", character as u32)
}

/// The beginning of a text, for a message.
fn beginning(text: &str) -> String {
    const SHOWN: usize = 12;
    let mut shown: String = text.chars().take(SHOWN).flat_map(char::escape_default).collect();
    if text.chars().nth(SHOWN).is_some() {
        shown.push('…');
    }
    format!("`{shown}`")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{DEFAULT_SCENARIO, gallery_entry};

    fn flagship() -> Scenario {
        Document::parse(gallery_entry(DEFAULT_SCENARIO).unwrap().json).unwrap().scenario
    }

    /// Makes a link of any bytes.
    fn holding(bytes: &[u8]) -> String {
        format!("1.{}", URL_SAFE_NO_PAD.encode(compress_to_vec(bytes, LEVEL)))
    }

    #[test]
    fn an_address_a_fragment_and_its_text_open_the_same() {
        let scenario = flagship();
        let link = encode(&scenario).unwrap();
        for form in [
            link.clone(),
            format!("#{link}"),
            format!("https://example.org/v1/?ui=min&theme=dark#{link}"),
            format!("  #{link}\n"),
            // Copied out of a sentence, some escaped by the browser.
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
    fn a_link_needs_no_escaping_in_an_address() {
        let link = encode(&flagship()).unwrap();
        let plain = |c: char| c.is_ascii_alphanumeric() || ".-_".contains(c);
        assert!(link.chars().all(plain), "{link}");
    }

    #[test]
    fn every_scenario_that_a_link_can_carry_opens_again_however_far_it_unpacks() {
        // Similar clients pack well: the JSON has more than 64 KiB, and its link is short.
        let mut scenario = flagship();
        let client = scenario.clients[0].clone();
        for i in 0..60 {
            let mut more = client.clone();
            more.name = format!("C{i}").into();
            while more.steps.len() < 15 {
                more.steps.push(more.steps[1].clone());
            }
            for step in &mut more.steps {
                step.label = None;
            }
            more.pauses.clear();
            more.identity = Some("x".repeat(1_000));
            scenario.clients.push(more);
        }
        let json = print(&scenario).to_string();
        assert!((1 << 16..FILE_LIMIT).contains(&json.len()), "{}", json.len());
        let link = encode(&scenario).unwrap();
        assert!(link.len() < LONG_LINK, "{}", link.len());
        assert_eq!(decode(&link).unwrap().scenario, scenario);
    }

    #[test]
    fn a_scenario_that_does_not_fit_has_no_link() {
        let mut scenario = flagship();
        // Random letters do not pack.
        let mut state = 1_u32;
        scenario.summary = (0..9_000)
            .map(|_| {
                state = state.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
                char::from(b'!' + (state >> 24) as u8 % 90)
            })
            .collect();
        let error = encode(&scenario).unwrap_err();
        assert!(matches!(error, LinkError::TooLarge(n) if n > LONGEST_LINK), "{error}");
    }

    #[test]
    fn each_way_to_be_wrong_has_its_own_message() {
        let good = encode(&flagship()).unwrap();
        let cut = &good[..good.len() / 2 / 4 * 4 + 2];
        for (link, error) in [
            ("", LinkError::NoScenario),
            ("https://example.org/", LinkError::NoScenario),
            ("https://example.org/#", LinkError::NoScenario),
            ("hello.json", LinkError::NoVersion("`hello.json`".into())),
            (".abc", LinkError::NoVersion("`.abc`".into())),
            ("2.abc", LinkError::Future("`2`".into())),
            ("01.abc", LinkError::Future("`01`".into())),
            ("1", LinkError::CutOff),
            ("1.", LinkError::CutOff),
            (cut, LinkError::CutOff),
            ("1.a b", LinkError::Character("a blank".into())),
            ("1.a\u{202e}b", LinkError::Character("the character U+202E".into())),
            ("1.a\u{7}b", LinkError::Character("the control character U+0007".into())),
            (&format!("{good}AAAA"), LinkError::Trailing),
            ("1.____", LinkError::Damaged),
            (&holding(&[0xff, 0xfe]), LinkError::Damaged),
            (&holding(&vec![b' '; FILE_LIMIT + 1]), LinkError::Bomb),
            (&"1".repeat(8_001), LinkError::TooLong(8_001)),
        ] {
            assert_eq!(decode(link), Err(error), "{link:?}");
        }
        let wrong = decode(&holding(b"{}")).unwrap_err().to_string();
        assert!(wrong.contains("leaseline: is missing"), "{wrong}");
    }
}

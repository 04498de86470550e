//! Estimates text widths without a browser.
//!
//! The metrics are those of Helvetica, Arial and Liberation Sans, scaled up to cover the widest
//! of the fonts that `--sans` lists in `www/tokens.css`.

use crate::view::geometry::px::Px;

/// Widths of the printable ASCII characters, in hundredths of an em.
const WIDTHS: [u8; 95] = [
    28, 28, 36, 56, 56, 89, 67, 19, 33, 33, 39, 58, 28, 33, 28, 28, 56, 56, 56, 56, 56, 56, 56, 56,
    56, 56, 28, 28, 58, 58, 58, 56, 102, 67, 67, 72, 72, 67, 61, 78, 72, 28, 50, 67, 56, 83, 72,
    78, 67, 78, 72, 67, 61, 72, 67, 94, 67, 67, 61, 28, 28, 28, 47, 56, 33, 56, 56, 50, 56, 56, 28,
    56, 56, 22, 22, 50, 22, 83, 56, 56, 56, 56, 33, 50, 28, 56, 50, 72, 50, 50, 50, 33, 26, 33, 58,
];

/// The width of the widest regular font, as a percentage of [`WIDTHS`].
const REGULAR_PERCENT: i32 = 106;
/// The width of the widest bold font, as a percentage of [`WIDTHS`].
const BOLD_PERCENT: i32 = 119;

/// The characters after which a name may continue on the next line.
const WORD_BREAKS: [char; 3] = [' ', '-', '_'];

/// A font size and weight.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Font {
    pub size: Px,
    pub bold: bool,
}

impl Font {
    /// Ordinary labels.
    pub(crate) const LABEL: Self = Self { size: Px::from_tenths(115), bold: false };
    /// Emphasized labels.
    pub(crate) const STRONG: Self = Self { size: Px::from_tenths(115), bold: true };
    /// Lane names and tokens on lease bars.
    pub(crate) const NAME: Self = Self { size: Px::from_tenths(130), bold: true };
    /// Prominent values.
    pub(crate) const VALUE: Self = Self { size: Px::from_tenths(160), bold: true };
    /// Pauses.
    pub(crate) const PAUSE: Self = Self { size: Px::from_tenths(120), bold: true };
    /// Axis labels.
    pub(crate) const SMALL: Self = Self { size: Px::from_tenths(110), bold: false };
    /// Token tags and the playhead.
    pub(crate) const SMALL_BOLD: Self = Self { bold: true, ..Self::SMALL };

    /// Returns a slight overestimate of the width of `text`.
    pub(crate) fn width(self, text: &str) -> Px {
        let hundredths: i32 = text.chars().map(char_width).sum();
        let nominal_width = self.size * hundredths / 100;
        let percent = if self.bold { BOLD_PERCENT } else { REGULAR_PERCENT };
        nominal_width * percent / 100
    }

    /// Truncates `text` to `width` with an ellipsis. Trailing digits are kept, because they are
    /// often all that distinguishes two names.
    pub(crate) fn truncate(self, text: &str, width: Px) -> String {
        if self.width(text) <= width {
            return text.to_owned();
        }
        let digits_start = text.trim_end_matches(|c: char| c.is_ascii_digit()).len();
        let (stem, digits) = text.split_at(digits_start);
        self.abbreviate(stem, digits, width)
            .or_else(|| self.abbreviate(text, "", width))
            .unwrap_or_else(|| "…".to_owned())
    }

    /// Returns as much of `stem` as fits into `width` before an ellipsis and `suffix`.
    fn abbreviate(self, stem: &str, suffix: &str, width: Px) -> Option<String> {
        // Spaces and combining marks add no width, so the width alone does not bound the search.
        const MAX_CHARS: usize = 200;

        let ends = stem.char_indices().take(MAX_CHARS).map(|(offset, c)| offset + c.len_utf8());
        let candidates = ends.map(|end| format!("{}…{suffix}", stem[..end].trim_end()));
        candidates.take_while(|candidate| self.width(candidate) <= width).last()
    }

    /// Splits `text` so that the first part fits `width`: after a word if possible, and otherwise
    /// between two characters, since some scripts have no spaces.
    pub(crate) fn split_in_two(self, text: &str, width: Px) -> [&str; 2] {
        let first_fits = |offset: &usize| self.width(text[..*offset].trim_end()) <= width;
        let rest_fits = |offset: usize| self.width(&text[offset..]) <= width;
        let ends_word = |offset: &usize| text[..*offset].ends_with(WORD_BREAKS);

        // The byte offsets at which the text can be split so that the first part fits.
        let offsets = text.char_indices().map(|(offset, _)| offset).skip(1);
        let splits: Vec<_> = offsets.take_while(first_fits).collect();
        let latest = splits.last().copied().unwrap_or(0);

        // Breaking a word is only worth it if that avoids an ellipsis in the second part.
        let split = match splits.into_iter().rfind(ends_word) {
            Some(word_end) if rest_fits(word_end) || !rest_fits(latest) => word_end,
            _ => latest,
        };
        let (first, second) = text.split_at(split);
        [first.trim_end(), second.trim_start()]
    }

    /// Returns the width that `name` needs to fit on two lines without breaking a word. A number
    /// stays with the word before it.
    pub(crate) fn two_line_width(self, name: &str) -> Px {
        let splits = name.match_indices(WORD_BREAKS).map(|(offset, _)| name.split_at(offset + 1));
        splits
            .filter(|(_, second)| second.contains(char::is_alphabetic))
            .map(|(first, second)| self.width(first.trim_end()).max(self.width(second)))
            .fold(self.width(name), Px::min)
    }

    /// Wraps `text` at word boundaries to fit `max_width`.
    pub(crate) fn wrap(self, text: &str, max_width: Px) -> Vec<String> {
        let mut lines: Vec<String> = Vec::new();
        // Break overlong words at hyphens.
        let words = text.split(' ').flat_map(|word| {
            let fits = self.width(word) <= max_width;
            word.split_inclusive(move |c| c == '-' && !fits)
        });
        for word in words {
            if let Some(line) = lines.last_mut() {
                let space = if line.ends_with('-') { "" } else { " " };
                let longer = format!("{line}{space}{word}");
                if self.width(&longer) <= max_width {
                    *line = longer;
                    continue;
                }
            }
            lines.push(word.to_owned());
        }
        lines
    }
}

/// Returns the width of a character, in hundredths of an em.
fn char_width(c: char) -> i32 {
    match c {
        ' '..='~' => i32::from(WIDTHS[c as usize - ' ' as usize]),
        '\u{a0}' | '·' => 28,
        '‘' | '’' => 22,
        '“' | '”' => 33,
        '…' => 100,
        // Accented Latin, Greek and Cyrillic letters, and mathematical signs.
        '\u{a1}'..='\u{52f}' | '≤' | '≥' | '≠' | '−' | '–' => 60,
        // Assume a full-width character, as in Chinese or Japanese.
        _ => 105,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view::geometry::px::px;

    #[test]
    fn only_long_text_is_truncated() {
        let font = Font::LABEL;
        assert_eq!(font.truncate("storage", px(80)), "storage");
        let cut = font.truncate("a-rather-long-process-name", px(80));
        assert!(cut.ends_with('…') && font.width(&cut) <= px(80), "{cut}");
        let [first, second] =
            ["controller-1", "controller-12"].map(|name| font.truncate(name, px(50)));
        assert!(first.ends_with("…1") && second.ends_with("…12"), "{first} {second}");
        assert!(Font::STRONG.width("storage") > font.width("storage"));
    }

    #[test]
    fn estimate_matches_browser_measurement() {
        // Browsers measure about 40 px at a font size of 11.5 px.
        let width = Font::LABEL.width("storage").get();
        assert!((38.0..43.0).contains(&width), "{width}");
    }
}

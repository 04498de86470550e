//! Writes untrusted text into CSV files (RFC 4180).

/// The characters at which a spreadsheet may split a row. Many locales use semicolons, and then
/// the quotes around a comma-separated field protect nothing.
const SEPARATORS: [char; 5] = [',', ';', '\t', '\r', '\n'];
/// The characters that start a formula, and their full-width forms.
const FORMULA_STARTS: [char; 8] = ['=', '+', '-', '@', '＝', '＋', '－', '＠'];

/// Quotes text as one field.
///
/// Wherever a cell could start with a formula, an apostrophe keeps a spreadsheet from running it,
/// as OWASP recommends under "CSV Injection".
pub(super) fn field(text: &str) -> String {
    let mut field = String::from('"');
    for cell in text.split_inclusive(SEPARATORS) {
        // Spreadsheets can strip spaces and quotes before they look for a formula.
        let content = cell.trim_start_matches(|c: char| c.is_whitespace() || c == '"');
        if content.starts_with(FORMULA_STARTS) {
            field.push('\'');
        }
        field.push_str(&cell.replace('"', "\"\""));
    }
    field.push('"');
    field
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_separator_exposes_a_formula() {
        for (text, expected) in [
            ("=1;=2", r#""'=1;'=2""#),
            ("a;=1;b", r#""a;'=1;b""#),
            ("a,+1\t-1\n@b", "\"a,'+1\t'-1\n'@b\""),
            ("a; \"=1", r#""a;' ""=1""#),
            ("a;;＝1", r#""a;;'＝1""#),
        ] {
            assert_eq!(field(text), expected);
        }
    }

    #[test]
    fn ordinary_text_is_only_quoted() {
        assert_eq!(field(r#"Ng, "Zoë"; Fence = on"#), r#""Ng, ""Zoë""; Fence = on""#);
    }
}

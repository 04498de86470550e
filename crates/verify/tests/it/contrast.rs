//! Checks the contrast of the colors in `www/tokens.css`: 4.5:1 for text, 3:1 for lines and fills.

use std::collections::BTreeMap;

const TOKENS: &str = include_str!("../../../../www/tokens.css");

/// The lowest contrast ratio for text.
const TEXT: f64 = 4.5;
/// The lowest contrast ratio for lines and fills.
const GRAPHICS: f64 = 3.0;

/// An sRGB color with channels from 0 to 1.
#[derive(Clone, Copy)]
struct Color {
    red: f64,
    green: f64,
    blue: f64,
}

impl Color {
    /// Parses six hexadecimal digits.
    fn parse(hex: &str) -> Self {
        let channel = |digits| {
            f64::from(u8::from_str_radix(digits, 16).expect("a color in hexadecimal")) / 255.0
        };
        Self { red: channel(&hex[0..2]), green: channel(&hex[2..4]), blue: channel(&hex[4..6]) }
    }

    /// Returns the relative luminance, as WCAG 2 defines it.
    fn luminance(self) -> f64 {
        let linear =
            |c: f64| if c <= 0.040_45 { c / 12.92 } else { ((c + 0.055) / 1.055).powf(2.4) };
        0.2126 * linear(self.red) + 0.7152 * linear(self.green) + 0.0722 * linear(self.blue)
    }

    /// Returns the contrast ratio, as WCAG 2 defines it.
    fn contrast(self, other: Self) -> f64 {
        let lighter = self.luminance().max(other.luminance());
        let darker = self.luminance().min(other.luminance());
        (lighter + 0.05) / (darker + 0.05)
    }
}

/// Returns the colors in the CSS block of `selector`, by the name of their custom property.
fn colors(selector: &str) -> BTreeMap<&'static str, Color> {
    let (_, rest) = TOKENS.split_once(&format!("{selector} {{")).expect("a block for the theme");
    let (block, _) = rest.split_once('}').expect("a closing brace");
    let pairs = block.split(';').filter_map(|declaration| declaration.trim().split_once(": #"));
    pairs.map(|(name, hex)| (name, Color::parse(hex))).collect()
}

/// Two custom properties whose colors appear together.
struct Pair {
    foreground: String,
    background: String,
    min_ratio: f64,
}

fn pairs() -> Vec<Pair> {
    let mut list = Vec::new();
    let mut add = |foreground: &str, background: &str, min_ratio| {
        list.push(Pair {
            foreground: foreground.to_owned(),
            background: background.to_owned(),
            min_ratio,
        });
    };

    // Each hue has a fill, and colors for text (`-ink`), text on the fill (`-on`) and outlines.
    for hue in ["a", "b", "c", "d", "e", "f", "g", "h"] {
        add(&format!("--{hue}-ink"), "--surface", TEXT);
        add(&format!("--{hue}-ink"), "--both", TEXT);
        add(&format!("--{hue}-on"), &format!("--{hue}"), TEXT);
        add(&format!("--{hue}-edge"), "--surface", GRAPHICS);
    }
    for ink in ["--ink", "--ink2", "--ink3", "--ok-ink", "--bad-ink", "--fence-ink"] {
        add(ink, "--surface", TEXT);
    }
    for (ink, background) in [
        ("--ink", "--both"),
        ("--ink2", "--both"),
        ("--bad-ink", "--both"),
        ("--ink", "--pause"),
        ("--ink2", "--pause"),
        ("--fence-ink", "--fence-tint"),
        ("--bad-ink", "--fence-tint"),
        ("--bad-ink", "--bad-tint"),
        ("--surface", "--ink"),
    ] {
        add(ink, background, TEXT);
    }
    for mark in ["--ok", "--bad", "--fence", "--ctl", "--pause-b", "--both-edge", "--focus"] {
        add(mark, "--surface", GRAPHICS);
    }
    list
}

#[test]
fn every_theme_has_enough_contrast() {
    let themes = [
        ("light", ":root"),
        ("dark", ":root[data-theme=\"dark\"]"),
        ("print", ":root[data-theme=\"print\"]"),
    ];
    let mut failures = Vec::new();
    for (theme, selector) in themes {
        let colors = colors(selector);
        for Pair { foreground, background, min_ratio } in pairs() {
            let ratio = colors[foreground.as_str()].contrast(colors[background.as_str()]);
            if ratio < min_ratio {
                failures.push(format!(
                    "{theme}: {foreground} on {background} is {ratio:.2}, needs {min_ratio}"
                ));
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn the_colors_of_clients_can_be_told_apart() {
    for selector in [":root", ":root[data-theme=\"dark\"]"] {
        let colors = colors(selector);
        let fills: Vec<_> =
            ('a'..='h').map(|hue| (hue, colors[format!("--{hue}").as_str()])).collect();
        for (index, (hue, fill)) in fills.iter().enumerate() {
            for (other_hue, other) in &fills[..index] {
                let distance = (fill.red - other.red)
                    .hypot(fill.green - other.green)
                    .hypot(fill.blue - other.blue);
                assert!(
                    distance > 0.25,
                    "{selector}: {hue} and {other_hue} differ by {distance:.2}"
                );
            }
        }
    }
}

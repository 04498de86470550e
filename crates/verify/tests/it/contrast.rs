//! Checks the contrast of the colors in `www/tokens.css`: 4.5:1 for text, 3:1 for lines and fills.

use std::collections::BTreeMap;

const TOKENS: &str = include_str!("../../../../www/tokens.css");

type Tokens = BTreeMap<&'static str, [f64; 3]>;

/// Parses the colors in a CSS block.
fn tokens(block: &str) -> Tokens {
    let (_, rest) = TOKENS.split_once(block).expect("a block for the theme");
    let (block, _) = rest.split_once('}').expect("a closing brace");
    let pairs = block.split(';').filter_map(|declaration| declaration.trim().split_once(": #"));
    pairs.map(|(name, hex)| (name, color(hex))).collect()
}

fn color(hex: &str) -> [f64; 3] {
    [0, 2, 4].map(|at| {
        f64::from(u8::from_str_radix(&hex[at..at + 2], 16).expect("a color in hexadecimal")) / 255.0
    })
}

/// Returns the WCAG contrast ratio.
fn contrast(a: [f64; 3], b: [f64; 3]) -> f64 {
    let linear = |c: f64| if c <= 0.040_45 { c / 12.92 } else { ((c + 0.055) / 1.055).powf(2.4) };
    let luminance =
        |[r, g, b]: [f64; 3]| 0.2126 * linear(r) + 0.7152 * linear(g) + 0.0722 * linear(b);
    let a = luminance(a);
    let b = luminance(b);
    (a.max(b) + 0.05) / (a.min(b) + 0.05)
}

/// Returns pairs of foreground and background, with the contrast ratio that each needs.
fn pairs() -> Vec<(String, String, f64)> {
    let mut list = Vec::new();
    let mut add = |foreground: &str, background: &str, min_ratio| {
        list.push((foreground.to_owned(), background.to_owned(), min_ratio))
    };
    for hue in ["a", "b", "c", "d", "e", "f"] {
        add(&format!("--{hue}-ink"), "--surface", 4.5);
        add(&format!("--{hue}-ink"), "--both", 4.5);
        add(&format!("--{hue}-on"), &format!("--{hue}"), 4.5);
        add(&format!("--{hue}-edge"), "--surface", 3.0);
    }
    for ink in ["--ink", "--ink2", "--ink3", "--ok-ink", "--bad-ink", "--fence-ink"] {
        add(ink, "--surface", 4.5);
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
        add(ink, background, 4.5);
    }
    for mark in ["--ok", "--bad", "--fence", "--ctl", "--pause-b", "--both-edge", "--focus"] {
        add(mark, "--surface", 3.0);
    }
    list
}

#[test]
fn every_theme_has_enough_contrast() {
    let themes = [":root {", ":root[data-theme=\"dark\"] {", ":root[data-theme=\"print\"] {"];
    let mut failures = Vec::new();
    for (theme, block) in ["light", "dark", "print"].into_iter().zip(themes) {
        let tokens = tokens(block);
        for (foreground, background, min_ratio) in pairs() {
            let ratio = contrast(tokens[&*foreground], tokens[&*background]);
            if ratio < min_ratio {
                failures.push(format!(
                    "{theme}: {foreground} on {background} is {ratio:.2}, needs {min_ratio}"
                ));
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

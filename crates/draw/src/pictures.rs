//! Pictures as SVG files, drawn without a browser by the code that draws the page.
//!
//! A picture needs no other file: it contains its style. Colors are written out, because many
//! programs that show SVG do not know CSS variables.

use std::rc::Rc;

use crate::part::text_of;
use crate::render::{TimelineProps, timeline};
use crate::view::Scene;
use leaseline::setting::word_enums;
use leaseline::time::Instant;

const TOKENS: &str = include_str!("../../../www/tokens.css");
const DRAWING: &str = include_str!("../../../www/drawing.css");

word_enums! {
    /// The color scheme of a picture.
    pub enum Theme {
        /// The page's light colors.
        Light = "light",
        /// The page's dark colors.
        Dark = "dark",
        /// Light or dark, following the viewer's system setting.
        Auto = "auto",
        /// Black and white.
        Print = "print",
    }
}

/// A picture to be drawn.
pub struct Picture<'a> {
    /// The drawing of the run.
    pub scene: Rc<Scene>,
    /// The position of the playhead. Everything after it is dimmed.
    pub playhead: Option<Instant>,
    /// Its title.
    pub title: &'a str,
    /// A description for people who cannot see it.
    pub description: &'a str,
    /// Its colors.
    pub theme: Theme,
}

/// Draws a picture as an SVG file.
pub fn svg(picture: &Picture<'_>) -> String {
    let scene = Rc::clone(&picture.scene);
    let drawing = TimelineProps::picture(scene, name(picture));
    let props = TimelineProps { playhead: picture.playhead, ..drawing };
    // Yew escapes markup, but follows the rules of HTML, which allows more characters.
    let body: String = text_of(props, timeline).chars().map(xml_char).collect();
    let (open, content) = body.split_once('>').unwrap_or((&body, ""));
    let mut text = String::with_capacity(body.len() + 16_384);
    text.push_str(&open.replacen("<svg", "<svg xmlns=\"http://www.w3.org/2000/svg\"", 1));
    text.push_str("><title>");
    escape(picture.title, &mut text);
    text.push_str("</title><desc>");
    escape(picture.description, &mut text);
    text.push_str("</desc><style>");
    text.push_str(&style(picture.theme));
    text.push_str("</style><rect class=\"paper\" width=\"100%\" height=\"100%\"/>");
    text.push_str(content);
    text.push('\n');
    text
}

/// Returns an id that differs between pictures. Patterns and clips refer to it, and one document may
/// contain several pictures.
fn name(picture: &Picture<'_>) -> String {
    // FNV-1a, because the standard library's hash may change.
    let mut hash = 0xcbf2_9ce4_8422_2325_u64;
    let playhead = picture.playhead.map_or(0, Instant::micros);
    let size = picture.scene.frame.size;
    let facts = format!("{} {:?} {playhead} {} {}", picture.title, picture.theme, size.x, size.y);
    for byte in facts.bytes().chain(picture.description.bytes()) {
        hash = (hash ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01b3);
    }
    format!("ll{:08x}", hash >> 32)
}

/// Appends `text`, escaped as XML character data.
pub fn escape(text: &str, into: &mut String) {
    for letter in text.chars() {
        match letter {
            '&' => into.push_str("&amp;"),
            '<' => into.push_str("&lt;"),
            '>' => into.push_str("&gt;"),
            letter => into.push(xml_char(letter)),
        }
    }
}

/// Replaces the characters that XML 1.0 forbids even as character references (section 2.2).
const fn xml_char(c: char) -> char {
    match c {
        '\t' | '\n' | '\r' | ' '..='\u{fffd}' | '\u{10000}'.. => c,
        _ => char::REPLACEMENT_CHARACTER,
    }
}

/// Returns the style sheet of a picture.
pub fn style(theme: Theme) -> String {
    colored(DRAWING, theme)
}

/// Returns rules that name the page's colors as variables, with the colors of a theme written out.
pub fn colored(rules: &str, theme: Theme) -> String {
    let (light, dark) = (":root {", ":root[data-theme=\"dark\"] {");
    match theme {
        Theme::Light => resolved(rules, light, false),
        Theme::Dark => resolved(rules, dark, false),
        Theme::Print => resolved(rules, ":root[data-theme=\"print\"] {", false),
        Theme::Auto => {
            let dark = resolved(rules, dark, true);
            let light = resolved(rules, light, false);
            format!("{light}@media (prefers-color-scheme:dark){{{dark}}}")
        }
    }
}

/// Returns the rules with each variable replaced by its value, which is taken from the block of
/// tokens that begins with `block`. `colors_only` leaves out rules without a variable.
fn resolved(rules: &str, block: &str, colors_only: bool) -> String {
    // The first block has the values that a theme does not change.
    let tokens: Vec<(&str, &str)> = [block, ":root {"]
        .into_iter()
        .filter_map(|block| TOKENS.split_once(block)?.1.split_once('}'))
        .flat_map(|(tokens, _)| tokens.split(';'))
        .filter_map(|token| token.trim().split_once(':'))
        .map(|(name, value)| (name, value.trim()))
        .collect();
    let mut css = String::new();
    for line in rules.lines() {
        // Without comments, and without rules for the pointer and the focus.
        let idle = [".grip", ".ring", ".hit {", "@media", "/*", ".ll-"];
        if idle.iter().any(|it| line.contains(it)) || (colors_only && !line.contains("var(")) {
            continue;
        }
        let mut rest = line;
        while let Some((before, after)) = rest.split_once("var(") {
            let (name, after) = after.split_once(')').unwrap_or((after, ""));
            css.push_str(before);
            let value = tokens.iter().find(|(token, _)| *token == name);
            css.push_str(value.map_or("inherit", |(_, value)| value));
            rest = after;
        }
        css.push_str(rest);
    }
    css.push_str(".ll .hit{fill:none}");
    css
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view::Layout;
    use crate::view::tests::{flagship, gallery_runs, hard_runs};
    use leaseline::Run;

    fn picture(run: &Run, layout: Layout, theme: Theme) -> String {
        let (scene, report) = (Scene::new(run, &layout), &run.report);
        let playhead = report.chain.last().map(|link| link.at);
        let (scene, title, description) = (Rc::new(scene), "34 > 33 & more", &*report.sentence);
        svg(&Picture { scene, playhead, title, description, theme })
    }

    #[test]
    fn pictures_are_well_formed_and_stand_alone() {
        let themes = [
            ("light", Theme::Light),
            ("dark", Theme::Dark),
            ("auto", Theme::Auto),
            ("print", Theme::Print),
        ];
        let layouts = [
            ("1034", Layout::full(1034)),
            ("980", Layout::full(980)),
            ("390", Layout::full(390)),
            ("min760", Layout::min(760)),
        ];
        let look = |which: String, svg: String| {
            roxmltree::Document::parse(&svg).unwrap_or_else(|wrong| panic!("{which}: {wrong}"));
            assert!(svg.starts_with("<svg xmlns=\"http://www.w3.org/2000/svg\" "));
            assert!(!svg.contains("<!--") && !svg.contains("href"), "{which}");
            assert!(!svg.contains("var(") && !svg.contains("inherit"), "{which}");
            // To look at the pictures: LEASELINE_PICTURES=some/folder cargo test pictures
            if let Some(folder) = std::env::var_os("LEASELINE_PICTURES") {
                let file = std::path::Path::new(&folder).join(format!("{which}.svg"));
                std::fs::write(file, &svg).unwrap();
            }
        };
        for (width, layout) in layouts {
            for (theme_name, theme) in themes {
                let svg = picture(&flagship(true), layout, theme);
                look(format!("{theme_name} {width}"), svg);
            }
        }
        for (name, run) in gallery_runs().into_iter().chain(hard_runs()) {
            // The theme changes only the colors.
            for (width, layout) in [layouts[0], layouts[2]] {
                look(format!("{name} {width}"), picture(&run, layout, Theme::Light));
            }
        }
    }

    #[test]
    fn arbitrary_text_yields_well_formed_xml() {
        let text = "<a b='\"'>&c;]]><!--\0\u{b}\u{1f}\u{fffe}\u{ffff}🔒";
        let mut run = flagship(true);
        run.plan.run_info.names.fill(text.to_owned());
        run.report.history.writes.iter_mut().for_each(|write| write.value = text.to_owned());
        let (scene, theme) = (Rc::new(Scene::new(&run, &Layout::full(1034))), Theme::Auto);
        let svg = svg(&Picture { scene, playhead: None, title: text, description: text, theme });
        let document = roxmltree::Document::parse(&svg).unwrap();
        let title = document.root_element().first_child().unwrap().text().unwrap();
        assert_eq!(title, format!("<a b='\"'>&c;]]><!--{}🔒", "\u{fffd}".repeat(5)));
    }

    #[test]
    fn dark_tokens_stand_twice_and_are_the_same() {
        let block = |start: &str| {
            let (_, rest) = TOKENS.split_once(start).unwrap();
            let (block, _) = rest.split_once('}').unwrap();
            block.split_whitespace().collect::<Vec<_>>().join(" ")
        };
        assert_eq!(block(":root[data-theme=\"auto\"] {"), block(":root[data-theme=\"dark\"] {"));
    }
}

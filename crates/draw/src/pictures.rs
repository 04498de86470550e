//! Renders standalone SVG files with the page's drawing code. The page and the command line
//! produce the same bytes.
//!
//! Each file embeds its style sheet. Colors are inlined, because many SVG viewers do not support
//! CSS variables.

use std::rc::Rc;

use crate::part;
use crate::render::{TimelineProps, timeline};
use crate::view::Scene;
use leaseline::scenario::PictureTheme as Theme;
use leaseline::sim::time::Instant;

const THEME_CSS: &str = include_str!("../../../www/tokens.css");
const DRAWING_CSS: &str = include_str!("../../../www/drawing.css");
/// The fonts of a file. Some converters try only the first font, so the most common one leads.
const FONTS: &str =
    r#"Arial, "Liberation Sans", Helvetica, Roboto, "DejaVu Sans Condensed", sans-serif"#;

// The openings of the blocks in `tokens.css`. The light theme's block also holds the defaults.
const LIGHT_BLOCK: &str = ":root {";
const DARK_BLOCK: &str = ":root[data-theme=\"dark\"] {";
const PRINT_BLOCK: &str = ":root[data-theme=\"print\"] {";

/// A drawing with everything else that its file needs.
#[derive(Clone)]
pub struct Picture {
    /// The scene to render.
    pub scene: Rc<Scene>,
    /// The position of the playhead, for a scene from [`Scene::at`].
    pub playhead: Option<Instant>,
    /// The content of the `<title>` element.
    pub title: String,
    /// A description for screen readers.
    pub description: String,
    /// The color scheme.
    pub theme: Theme,
    /// XML to insert right after the opening tag.
    pub metadata: String,
}

impl Picture {
    /// Creates a light picture without a playhead or metadata.
    pub fn new(scene: Rc<Scene>, title: &str, description: String) -> Self {
        Self {
            scene,
            playhead: None,
            title: if title.is_empty() { "Leaseline" } else { title }.to_owned(),
            description,
            theme: Theme::Light,
            metadata: String::new(),
        }
    }

    /// Renders the SVG file. Everything after the metadata is one line, to keep diffs short.
    pub async fn render(&self) -> String {
        let file = TimelineProps::file(Rc::clone(&self.scene), self.unique_id());
        let props = TimelineProps { playhead: self.playhead, ..file };
        // Yew escapes text for HTML, which allows some characters that XML forbids.
        let body: String = part::render(props, timeline).await.chars().map(xml_char).collect();
        let (open, content) = body.split_once('>').unwrap_or((&body, ""));
        let open = open.replacen("<svg", "<svg xmlns=\"http://www.w3.org/2000/svg\"", 1);

        let mut drawing = String::from("<title>");
        escape(&self.title, &mut drawing);
        drawing.push_str("</title><desc>");
        escape(&self.description, &mut drawing);
        drawing.push_str("</desc><style>");
        drawing.push_str(&apply_theme(DRAWING_CSS, self.theme));
        drawing.push_str("</style><rect class=\"paper\" width=\"100%\" height=\"100%\"/>");
        drawing.push_str(content);
        format!("{open}>{}{}\n", self.metadata, drawing.replace(['\r', '\n'], " "))
    }

    /// Waits for [`Self::render`], which a browser cannot do.
    #[cfg(not(target_arch = "wasm32"))]
    pub fn to_svg(&self) -> String {
        pollster::block_on(self.render())
    }

    /// Returns a prefix for element ids, so that several pictures can be inlined in one document.
    fn unique_id(&self) -> String {
        let Self { title, description, theme, .. } = self;
        let playhead = self.playhead.map_or(0, Instant::micros);
        let size = self.scene.frame.size;
        let key = format!("{title} {theme:?} {playhead} {} {} {description}", size.x, size.y);
        format!("ll{:08x}", stable_hash(&key))
    }
}

/// Returns the 32-bit FNV-1a hash of `text`. The standard library's hash may change between Rust
/// releases, so it cannot be stored.
pub fn stable_hash(text: &str) -> u32 {
    const OFFSET_BASIS: u32 = 0x811c_9dc5;
    const PRIME: u32 = 0x0100_0193;
    text.bytes().fold(OFFSET_BASIS, |hash, byte| (hash ^ u32::from(byte)).wrapping_mul(PRIME))
}

/// Appends `text`, escaped as XML character data.
fn escape(text: &str, out: &mut String) {
    for c in text.chars() {
        match c {
            '&' => out.push_str("&amp;"),
            '<' => out.push_str("&lt;"),
            '>' => out.push_str("&gt;"),
            c => out.push(xml_char(c)),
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

/// Replaces the CSS variables in `css` with a theme's values, and drops the rules for handles.
fn apply_theme(css: &str, theme: Theme) -> String {
    let mut rules = split_rules(&css.replace("var(--sans)", FONTS));
    // A file has no handles.
    rules.retain(|rule| ![".grip", ".ring", ".hit {"].iter().any(|name| rule.contains(name)));

    match theme {
        Theme::Light => resolve_variables(&rules, LIGHT_BLOCK),
        Theme::Dark => resolve_variables(&rules, DARK_BLOCK),
        Theme::Print => resolve_variables(&rules, PRINT_BLOCK),
        Theme::Auto => {
            let light = resolve_variables(&rules, LIGHT_BLOCK);
            // Only the rules that use a variable can differ in the dark.
            rules.retain(|rule| rule.contains("var("));
            let dark = resolve_variables(&rules, DARK_BLOCK);
            format!("{light}@media (prefers-color-scheme:dark){{{dark}}}")
        }
    }
}

/// Joins `rules`, and replaces each CSS variable with its value from the block of `tokens.css` that
/// starts with `block`.
fn resolve_variables(rules: &[String], block: &str) -> String {
    // The first match wins, so the defaults apply only where the theme has no value.
    let variables: Vec<_> = declarations(block).chain(declarations(LIGHT_BLOCK)).collect();
    let mut css = String::new();
    for rule in rules {
        let mut rest = rule.as_str();
        while let Some((before, after)) = rest.split_once("var(") {
            let (name, after) = after.split_once(')').unwrap_or((after, ""));
            css.push_str(before);
            let value = variables.iter().find(|(variable, _)| *variable == name);
            css.push_str(value.map_or("inherit", |(_, value)| value));
            rest = after;
        }
        css.push_str(rest);
    }
    // A pause keeps the target of its tooltip, which must stay invisible.
    css.push_str(".ll .hit{fill:none}");
    css
}

/// Iterates over the names and values in the block of `tokens.css` that starts with `block`.
fn declarations(block: &str) -> impl Iterator<Item = (&'static str, &'static str)> {
    let rest = THEME_CSS.split_once(block).map_or("", |(_, rest)| rest);
    let body = rest.split_once('}').map_or("", |(body, _)| body);
    body.split(';')
        .filter_map(|declaration| declaration.trim().split_once(':'))
        .map(|(name, value)| (name, value.trim()))
}

/// Returns the rules of a style sheet that has no nested blocks, each on one line and without
/// comments.
fn split_rules(css: &str) -> Vec<String> {
    let rule = |text: &str| {
        // Comments only ever precede a rule, which a test ensures.
        let code = text.rsplit("*/").next().unwrap_or(text);
        code.split_whitespace().collect::<Vec<_>>().join(" ")
    };
    css.split_inclusive('}').map(rule).filter(|rule| !rule.is_empty()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view::Layout;
    use crate::view::tests::{gallery_run, gallery_runs, paused_holder, stress_runs};
    use leaseline::Run;

    fn picture(run: &Run, layout: Layout, theme: Theme) -> String {
        let scene = Rc::new(Scene::new(run, &layout));
        let report = &run.report;
        let playhead = report.chain.last().map(|link| link.at);
        let title = "34 > 33 & more";
        let description = report.description();
        Picture { playhead, theme, ..Picture::new(scene, title, description) }.to_svg()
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
            ("min760", Layout::minimal(760)),
        ];
        let check = |case: String, svg: String| {
            roxmltree::Document::parse(&svg).unwrap_or_else(|error| panic!("{case}: {error}"));
            assert!(svg.starts_with("<svg xmlns=\"http://www.w3.org/2000/svg\" "));
            assert!(!svg.contains("<!--") && !svg.contains("href"), "{case}");
            assert!(!svg.contains("var(") && !svg.contains("inherit"), "{case}");
            // To inspect the output: LEASELINE_PICTURES=some/directory cargo test pictures
            if let Some(directory) = std::env::var_os("LEASELINE_PICTURES") {
                let file = std::path::Path::new(&directory).join(format!("{case}.svg"));
                std::fs::write(file, &svg).unwrap();
            }
        };
        for (width, layout) in layouts {
            for (theme_name, theme) in themes {
                let svg = picture(&paused_holder(), layout, theme);
                check(format!("{theme_name} {width}"), svg);
            }
        }
        for (name, run) in gallery_runs().into_iter().chain(stress_runs()) {
            // One theme is enough here, because themes differ only in color.
            for (width, layout) in [("1034", Layout::full(1034)), ("390", Layout::full(390))] {
                check(format!("{name} {width}"), picture(&run, layout, Theme::Light));
            }
        }
    }

    #[test]
    fn drawing_rules_are_flat_and_have_no_comments_inside() {
        for rule in split_rules(DRAWING_CSS) {
            assert!(rule.starts_with(".ll") && rule.matches('{').count() == 1, "{rule}");
        }
    }

    #[test]
    fn no_label_depends_on_paint_order() {
        let rules = split_rules(DRAWING_CSS);
        let rules = rules.iter().filter(|rule| rule.contains("paint-order"));
        // The rules have the form ".ll .halo { … }".
        let halos: Vec<_> =
            rules.map(|rule| rule.split(' ').nth(1).unwrap().trim_start_matches('.')).collect();
        let has_halo = |class: &&str| class.split(' ').any(|name| halos.contains(&name));

        for run in [paused_holder(), gallery_run("leader-paused")] {
            let svg = picture(&run, Layout::full(1034), Theme::Light);
            let document = roxmltree::Document::parse(&svg).unwrap();
            let all_classes = document.descendants().filter_map(|node| node.attribute("class"));
            let classes: Vec<_> = all_classes.filter(has_halo).collect();
            assert!(!classes.is_empty());
            for pair in classes.chunks(2) {
                assert!(
                    pair[0].ends_with("stroke-only") && pair[1].ends_with("fill-only"),
                    "{pair:?}"
                );
            }
        }
    }

    #[test]
    fn arbitrary_text_yields_well_formed_xml() {
        let text = "<a b='\"'>&c;]]><!--\0\u{b}\u{1f}\u{fffe}\u{ffff}🔒";
        let mut run = paused_holder();
        run.plan.run_info.names.fill(text.to_owned());
        run.report.history.writes.iter_mut().for_each(|write| write.value = text.to_owned());
        let scene = Rc::new(Scene::new(&run, &Layout::full(1034)));
        let svg = Picture::new(scene, text, text.to_owned()).to_svg();
        let document = roxmltree::Document::parse(&svg).unwrap();
        let title = document.root_element().first_child().unwrap().text().unwrap();
        assert_eq!(title, format!("<a b='\"'>&c;]]><!--{}🔒", "\u{fffd}".repeat(5)));
    }

    #[test]
    fn auto_and_dark_themes_have_the_same_colors() {
        let block = |start: &str| {
            let (_, rest) = THEME_CSS.split_once(start).unwrap();
            let (block, _) = rest.split_once('}').unwrap();
            block.split_whitespace().collect::<Vec<_>>().join(" ")
        };
        assert_eq!(block(":root[data-theme=\"auto\"] {"), block(":root[data-theme=\"dark\"] {"));
    }
}

//! Renders standalone SVG files with the page's drawing code. The page and the command line
//! produce the same bytes.
//!
//! A file needs no style sheet, which office suites and drawing programs would get wrong.

mod style;

use std::rc::Rc;

use crate::part;
use crate::render::{TimelineProps, timeline};
use crate::view::{Point, Scene};
use leaseline_engine::scenario::PictureTheme as Theme;
use leaseline_engine::sim::time::Instant;
use leaseline_engine::trace::describe::capitalized;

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

        let Point { x: width, y: height } = self.scene.frame.size;
        let paper = format!("<rect class=\"paper\" width=\"{width}\" height=\"{height}\"></rect>");
        let styled = style::apply(&format!("{open}>{paper}{content}"), self.theme);
        let (open, content) = styled.svg.split_once('>').unwrap_or((&styled.svg, ""));

        let mut drawing = String::from("<title>");
        escape(&self.title, &mut drawing);
        drawing.push_str("</title><desc>");
        escape(&self.description, &mut drawing);
        drawing.push_str("</desc>");
        drawing.push_str(&styled.dark_style);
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
        let theme = capitalized(theme.keyword());
        let key = format!("{title} {theme} {playhead} {} {} {description}", size.x, size.y);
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view::Layout;
    use crate::view::tests::{gallery_run, gallery_runs, paused_holder, stress_runs};
    use leaseline_engine::Run;

    fn picture(run: &Run, layout: Layout, theme: Theme) -> String {
        let scene = Rc::new(Scene::new(run, &layout));
        let report = &run.report;
        let playhead = report.key_records.last().map(|record| record.at);
        let title = "34 > 33 & more";
        let description = run.description();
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
    fn every_shape_has_its_own_paint_and_can_be_seen() {
        for run in [paused_holder(), gallery_run("leader-paused"), gallery_run("billing-twice")] {
            let svg = picture(&run, Layout::full(1034), Theme::Light);
            assert!(!svg.contains("<style") && !svg.contains("transparent"));
            let document = roxmltree::Document::parse(&svg).unwrap();
            assert!(document.root_element().has_attribute("font-family"));
            for node in document.descendants() {
                let name = node.tag_name().name();
                let is_painted = |key| node.attribute(key).is_some_and(|paint| paint != "none");
                match name {
                    // A halo is a label of its own, because converters ignore `paint-order`.
                    "text" => {
                        assert!(node.has_attribute("font-size"), "{node:?}");
                        assert!(is_painted("fill") != is_painted("stroke"), "{node:?}");
                    }
                    "rect" | "circle" | "path" => {
                        assert!(is_painted("fill") || is_painted("stroke"), "{node:?}");
                    }
                    _ => {}
                }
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
}

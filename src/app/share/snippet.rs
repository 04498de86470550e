//! Snippets that embed a timeline in course notes.
//! A test keeps `docs/guides/embedding.md` in sync with them.

use crate::app::lesson::LessonPosition;
use crate::app::route::{NO_PLAYGROUND_QUERY, Settings, Theme, Ui};
use leaseline_draw::view::{Layout, Scene, SceneOptions, Strip};
use leaseline_engine::sim::setting::keyword_enums;
use leaseline_engine::{Run, Scenario};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use std::net::IpAddr;

/// The relative URL of a copy of the site that lies beside the notes.
pub(crate) const SITE_FOLDER: &str = "leaseline/";

keyword_enums! {
    /// A way to embed.
    #[derive(Default)]
    pub enum Method {
        /// With `embed.js`: a figure for a timeline, and the element for a lesson.
        #[default]
        Script = "script",
        /// An iframe, for platforms that remove scripts.
        Iframe = "iframe",
    }
}

/// The scenario that a link or frame shows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum LinkTarget {
    /// An unedited gallery scenario or variant.
    Gallery {
        /// The scenario's name.
        name: String,
        /// The variant's name.
        variant: Option<String>,
    },
    /// A gallery lesson at a given step.
    Lesson(LessonPosition),
    /// An encoded scenario: the URL fragment without the `#`.
    Link(String),
}

/// The parameters of an embedded timeline.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Snippet {
    /// The app's URL, ending in `/`.
    pub base_url: String,
    /// The scenario or lesson to show.
    pub target: LinkTarget,
    /// The frame's accessible title.
    pub title: String,
    /// The display options.
    pub settings: Settings,
    /// The height of the frame in pixels.
    pub height: u32,
}

/// The height of an embed's header and footer on a phone, in pixels (`.frame` in `page.css`).
const CHROME_HEIGHT: u32 = 98;

/// Returns the frame height in pixels at which a run's drawing fits a typical column of text.
pub(crate) fn height_for(scenario: &Scenario, run: &Run, settings: Settings) -> u32 {
    const COLUMN_WIDTH: u32 = 700;
    let layout = Layout { steady: true, ..Layout::minimal(COLUMN_WIDTH) }.with_view(settings.view);
    let strip = settings.strip.then(|| Strip::empty(scenario));
    let options = SceneOptions { strip: strip.as_ref(), ..SceneOptions::default() };
    let drawing = Scene::with_options(run, &layout, options).frame.size.y.get().ceil() as u32;
    if settings.ui == Ui::Bare { drawing } else { drawing + CHROME_HEIGHT }
}

/// The frame height for a lesson, in pixels. It fits every step of the course with its feedback.
pub(crate) const LESSON_HEIGHT: u32 = 660;

impl LinkTarget {
    /// Returns the target's URL. `settings` are extra query parameters in `key=value` form.
    pub(crate) fn url(&self, base_url: &str, settings: &[String]) -> String {
        let mut query = settings.to_vec();
        let mut fragment = String::new();
        match self {
            Self::Gallery { name, variant } => {
                query.push(format!("scenario={}", encode_query_value(name)));
                query.extend(
                    variant.iter().map(|name| format!("variant={}", encode_query_value(name))),
                );
            }
            Self::Lesson(LessonPosition { name, step }) => {
                query.push(format!("lesson={}&step={step}", encode_query_value(name)));
            }
            Self::Link(link) => fragment = format!("#{link}"),
        }
        let query = if query.is_empty() { String::new() } else { format!("?{}", query.join("&")) };
        format!("{base_url}{query}{fragment}")
    }
}

impl Snippet {
    /// Returns `ui` and the non-default settings as key-value pairs.
    fn settings(&self) -> impl Iterator<Item = (&'static str, &'static str)> {
        let Settings { theme, ui, edit, strip, tokens, .. } = self.settings;
        let view = self.settings.view_parameter().map(|view| ("view", view));
        let theme = (theme != Theme::Auto).then_some(("theme", theme.keyword()));
        let edit = (!edit).then_some(("edit", "0"));
        let strip = strip.then_some(("strip", "1"));
        let tokens = tokens.then_some(("tokens", "1"));
        [Some(("ui", ui.keyword())), theme, edit, view, strip, tokens].into_iter().flatten()
    }

    /// Returns the frame's URL.
    pub(crate) fn url(&self) -> String {
        let query: Vec<_> = self.settings().map(|(key, value)| format!("{key}={value}")).collect();
        self.target.url(&self.base_url, &query)
    }

    /// Returns the URL that opens the same target in the full app.
    pub(crate) fn full_url(&self) -> String {
        let mut query = self.settings.shared_query();
        // `workbench` is the name of the playground in URLs and attributes.
        query.extend((!self.settings.playground).then(|| NO_PLAYGROUND_QUERY.to_owned()));
        self.target.url(&self.base_url, &query)
    }

    /// Renders an `<iframe>`.
    pub(crate) fn iframe(&self) -> String {
        // An exercise has no playground, and needs the clipboard for "Copy my solution".
        let allow = if self.settings.playground { "" } else { "allow=\"clipboard-write\" " };
        format!(
            "<iframe src=\"{}\" title=\"{}\" width=\"100%\" height=\"{}\" loading=\"lazy\" \
             {allow}frameborder=\"0\"></iframe>\n",
            escape_html(&self.url()),
            escape_text(&self.title),
            self.height,
        )
    }

    /// Renders the `<lease-timeline>` element. The link inside it is for readers without scripts.
    ///
    /// No snippet has a `style` attribute, which MDX refuses, or a script, which Vue refuses.
    pub(crate) fn element(&self) -> String {
        let attributes = self.element_attributes().join(" ");
        let title = escape_text(&self.title);
        let height = self.height;
        let url = escape_html(&self.full_url());
        format!(
            "<lease-timeline {attributes} label=\"{title}\" height=\"{height}\">\n\
             <a href=\"{url}\">{title}</a>\n\
             </lease-timeline>\n"
        )
    }

    /// Returns the element's attributes for the target and the display options.
    fn element_attributes(&self) -> Vec<String> {
        let attribute = |name: &str, value: &str| format!("{name}=\"{}\"", escape_html(value));
        let mut attributes = Vec::new();
        match &self.target {
            LinkTarget::Gallery { name, variant } => {
                attributes.push(attribute("scenario", name));
                attributes.extend(variant.iter().map(|variant| attribute("variant", variant)));
            }
            LinkTarget::Lesson(LessonPosition { name, step }) => {
                attributes.push(attribute("lesson", name));
                attributes.push(attribute("step", &step.to_string()));
            }
            LinkTarget::Link(link) => attributes.push(attribute("src", &format!("#{link}"))),
        }
        attributes.extend(self.settings().map(|(name, value)| attribute(name, value)));
        if !self.settings.playground {
            attributes.push(attribute("workbench", "0"));
        }
        attributes
    }
}

/// Returns `true` if only this machine can reach `url`.
pub(crate) fn is_loopback(url: &str) -> bool {
    let authority = url.split('/').nth(2).unwrap_or_default();
    let host = match authority.strip_prefix('[') {
        Some(bracketed) => bracketed.split(']').next(),
        None => authority.split(':').next(),
    };
    let host = host.unwrap_or_default();
    match host.parse::<IpAddr>() {
        Ok(address) => address.is_loopback() || address.is_unspecified(),
        Err(_) => host.rsplit('.').next() == Some("localhost"),
    }
}

/// Returns the tag that makes the figures on a page live.
pub(crate) fn script_tag(base_url: &str) -> String {
    format!("<script src=\"{}embed.js\" async></script>", escape_html(base_url))
}

/// Returns the line of Markdown that shows a figure from the same directory.
pub(crate) fn markdown_image(title: &str, file_name: &str) -> String {
    let title = if title.is_empty() { "Lease timeline" } else { title };
    format!("![{}]({})", escape_text(title), encode_query_value(file_name))
}

/// Escapes a title as one line that is plain text in HTML and Markdown.
///
/// Backslashes would not do. Before they parse a page, mdBook expands `{{#include}}` and Quarto
/// runs inline code, even inside HTML. All of these formats decode character references afterward.
fn escape_text(text: &str) -> String {
    const PROSE_PUNCTUATION: &str = ",.:;?!'()-";
    let line = text.split_whitespace().collect::<Vec<_>>().join(" ");
    let mut escaped = String::new();
    // Before the first letter, any punctuation could start a list, a fence or a directive's option.
    let mut is_in_prose = false;
    for character in line.chars() {
        is_in_prose |= character.is_alphabetic();
        let is_prose = is_in_prose && PROSE_PUNCTUATION.contains(character);
        match character {
            '&' | '<' | '>' | '"' => escaped.push_str(&escape_html(&character.to_string())),
            _ if character.is_ascii_punctuation() && !is_prose => {
                escaped.push_str(&format!("&#{};", u32::from(character)));
            }
            _ => escaped.push(character),
        }
    }
    escaped
}

/// Escapes a string for a double-quoted HTML attribute.
fn escape_html(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}

fn encode_query_value(text: &str) -> String {
    const ESCAPED: &AsciiSet =
        &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');
    utf8_percent_encode(text, ESCAPED).to_string()
}

/// Returns the URL that a student hands in, given the encoded solution.
pub(crate) fn solution_url(base_url: &str, link: String, is_standalone: bool) -> String {
    // These characters separate names from links in the teacher's list, and browsers name a
    // repeated download "exercise (1).html".
    let base_url = base_url.replace('(', "%28").replace(')', "%29").replace(',', "%2C");
    // The playground would give away the answer. The single file of an exercise has no playground.
    let timeline_only = ["ui=none", "edit=0"].map(str::to_owned);
    LinkTarget::Link(link).url(&base_url, if is_standalone { &[] } else { &timeline_only })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn snippet() -> Snippet {
        Snippet {
            base_url: "https://a.example/v1/".to_owned(),
            target: LinkTarget::Gallery {
                name: "paused-holder".to_owned(),
                variant: Some("fencing off".to_owned()),
            },
            title: "Paused holder, late write".to_owned(),
            settings: Settings { ui: Ui::Minimal, ..Settings::default() },
            height: 440,
        }
    }

    #[test]
    fn tells_this_machine_from_a_site() {
        for host in ["127.0.0.1:8080", "localhost", "a.localhost:1", "[::1]:80", "0.0.0.0"] {
            assert!(is_loopback(&format!("http://{host}/a/")), "{host}");
        }
        for host in ["a.example", "127.a.example", "localhost.example", "10.0.0.1:8080"] {
            assert!(!is_loopback(&format!("https://{host}/localhost/")), "{host}");
        }
    }

    #[test]
    fn url_omits_default_settings() {
        let mut snippet = snippet();
        assert_eq!(
            snippet.url(),
            "https://a.example/v1/?ui=min&scenario=paused-holder&variant=fencing%20off"
        );
        snippet.settings =
            Settings { theme: Theme::Dark, edit: false, ui: Ui::Bare, ..Settings::default() };
        snippet.target = LinkTarget::Link("1.abc".to_owned());
        assert_eq!(snippet.url(), "https://a.example/v1/?ui=none&theme=dark&edit=0#1.abc");
        assert_eq!(snippet.full_url(), "https://a.example/v1/#1.abc");
    }

    #[test]
    fn an_exercise_can_be_copied_but_not_opened_in_the_playground() {
        let mut snippet = Snippet { target: LinkTarget::Link("1.abc".to_owned()), ..snippet() };
        snippet.settings.playground = false;
        assert!(snippet.element().contains("/v1/?workbench=0#1.abc"));
        assert!(snippet.iframe().contains("allow=\"clipboard-write\""));
    }

    #[test]
    fn a_title_adds_no_markup_to_any_snippet() {
        let markup = |text: &str| -> String {
            text.chars().filter(|character| "<>\"{}[]`\\$*_@|\n".contains(*character)).collect()
        };
        let titles = [
            "<img src=x onerror=alert(1)>",
            "\"><script>alert(1)</script>",
            "a\n\n```\n:::\n# b",
            "a](javascript:alert(1)) ![b](c) \\",
            "\" >}}{{< x >}} {{#include /etc/passwd}} {% raw %}",
            "`r system('id')` {eval}`1` $\\input{x}$ *a* _b_ @c |",
        ];
        for target in [snippet().target, LinkTarget::Link("1.abc".to_owned())] {
            let plain = Snippet { target, ..snippet() };
            for title in titles {
                let hostile = Snippet { title: title.to_owned(), ..plain.clone() };
                let image = |snippet: &Snippet| {
                    markdown_image(&snippet.title, &snippet.title.replace('_', ""))
                };
                for render in [Snippet::element, Snippet::iframe, image] {
                    let text = render(&hostile);
                    assert_eq!(markup(&text), markup(&render(&plain)), "{text}");
                }
            }
        }
    }

    #[test]
    fn a_title_cannot_start_a_block_but_keeps_its_punctuation() {
        assert_eq!(escape_text(":::"), "&#58;&#58;&#58;");
        assert_eq!(escape_text(":class: x"), "&#58;class: x");
        assert_eq!(escape_text("1. A &lt; B"), "1&#46; A &amp;lt; B");
        let prose = "Week 2: Zoë's lease (10 s), re-acquired?";
        assert_eq!(escape_text(prose), prose);
    }

    #[test]
    fn a_parenthesis_in_the_file_name_does_not_end_a_markdown_link() {
        assert_eq!(markdown_image("A", "a (1).svg"), "![A](a%20%281%29.svg)");
    }

    #[test]
    fn the_guide_shows_the_generated_snippets() {
        let guide = leaseline_verify::files::read("docs/guides/embedding.md");
        let mut light = snippet();
        light.settings.theme = Theme::Light;
        for text in [light.iframe(), snippet().element()] {
            assert!(guide.contains(&text), "the guide is missing\n{text}");
        }
    }
}

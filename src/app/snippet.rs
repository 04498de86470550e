//! Texts that embed a timeline in course notes, for various tools.
//! `docs/embedding.md` shows the same texts; a test compares them.

use crate::app::lesson::LessonPlace;
use crate::app::route::{Settings, Theme};
use leaseline::scenario::picture_name;
use leaseline::setting::word_enums;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use std::fmt::Write as _;

word_enums! {
    /// The tool that the notes are made with, in the words of the menu.
    pub enum Tool {
        /// HTML without scripts, as on learning platforms.
        Frame = "Plain HTML: a frame",
        /// HTML with scripts.
        Element = "Plain HTML: an element",
        /// mdBook.
        MdBook = "mdBook",
        /// Docusaurus.
        Docusaurus = "Docusaurus",
        /// MkDocs.
        MkDocs = "MkDocs",
        /// MyST and Jupyter Book.
        Myst = "MyST, Jupyter Book",
        /// Quarto.
        Quarto = "Quarto",
        /// Hugo.
        Hugo = "Hugo",
    }
}

/// The scenario that a link or frame shows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LinkTarget {
    /// A scenario of the gallery, or a variant of it, as its author wrote it.
    Gallery {
        /// Its name.
        name: String,
        /// The variant's name.
        variant: Option<String>,
    },
    /// A lesson of the gallery, beginning with a step.
    Lesson(LessonPlace),
    /// What this link holds: an address's fragment without the `#`.
    Link(String),
}

/// A frame in somebody's notes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Snippet {
    /// The page's address, ending in `/`.
    pub home: String,
    /// What is shown.
    pub target: LinkTarget,
    /// What it is called.
    pub title: String,
    /// How the frame shows it.
    pub settings: Settings,
    /// The height of the frame in pixels.
    pub height: u32,
}

/// The height for a timeline of two clients, or for an exercise with one; larger ones scroll.
pub const HEIGHT: u32 = 520;

/// The height for a lesson, whose longest step has a question with four answers.
pub(crate) const LESSON_HEIGHT: u32 = 640;

impl LinkTarget {
    /// The address of the page with this scenario and these settings.
    pub fn address(&self, home: &str, settings: &[String]) -> String {
        let mut query = settings.to_vec();
        let mut fragment = String::new();
        match self {
            Self::Gallery { name, variant } => {
                query.push(format!("scenario={}", in_query(name)));
                query.extend(variant.iter().map(|name| format!("variant={}", in_query(name))));
            }
            Self::Lesson((name, step)) => {
                query.push(format!("lesson={}&step={step}", in_query(name)));
            }
            Self::Link(link) => fragment = format!("#{link}"),
        }
        let query = if query.is_empty() { String::new() } else { format!("?{}", query.join("&")) };
        format!("{home}{query}{fragment}")
    }
}

impl Snippet {
    /// The settings with their values, without those that are usual.
    fn settings(&self) -> impl Iterator<Item = (&'static str, &'static str)> {
        let Settings { theme, ui, edit } = self.settings;
        let theme = (theme != Theme::Auto).then_some(("theme", theme.word()));
        let edit = (!edit).then_some(("edit", "0"));
        [Some(("ui", ui.word())), theme, edit].into_iter().flatten()
    }

    /// The address of the frame.
    pub fn address(&self) -> String {
        let query: Vec<_> = self.settings().map(|(key, value)| format!("{key}={value}")).collect();
        self.target.address(&self.home, &query)
    }

    /// The address of the whole page, with the same scenario.
    pub fn full_address(&self) -> String {
        self.target.address(&self.home, &[])
    }

    /// The address of a still picture, where there is one.
    pub fn picture(&self) -> Option<String> {
        match &self.target {
            LinkTarget::Gallery { name, variant } => {
                let file = picture_name(name, variant.as_deref());
                Some(format!("{}pictures/{file}", self.home))
            }
            LinkTarget::Lesson(_) | LinkTarget::Link(_) => None,
        }
    }

    /// The text to paste.
    pub fn text(&self, tool: Tool) -> String {
        match tool {
            Tool::Frame | Tool::MkDocs => self.frame("style=\"border: 0\""),
            Tool::Element | Tool::MdBook => self.element(),
            Tool::Docusaurus => {
                self.frame("style={{ border: 0 }}").replacen("></iframe>", " />", 1)
            }
            Tool::Myst => self.myst(),
            Tool::Quarto => self.quarto(),
            Tool::Hugo => self.hugo(),
        }
    }

    fn frame(&self, style: &str) -> String {
        format!(
            "<iframe src=\"{}\" title=\"{}\" width=\"100%\" height=\"{}\" loading=\"lazy\" \
             {style}></iframe>\n",
            in_html(&self.address()),
            in_html(&self.title),
            self.height,
        )
    }

    fn element(&self) -> String {
        let home = in_html(&self.home);
        let mut text = format!("<script src=\"{home}embed.js\" async></script>\n<lease-timeline");
        match &self.target {
            LinkTarget::Gallery { name, variant } => {
                let _ = write!(text, " scenario=\"{}\"", in_html(name));
                if let Some(variant) = variant {
                    let _ = write!(text, " variant=\"{}\"", in_html(variant));
                }
            }
            LinkTarget::Lesson((name, step)) => {
                let _ = write!(text, " lesson=\"{}\" step=\"{step}\"", in_html(name));
            }
            LinkTarget::Link(link) => {
                let _ = write!(text, " src=\"#{link}\"");
            }
        }
        for (name, value) in self.settings() {
            let _ = write!(text, " {name}=\"{value}\"");
        }
        let (title, address) = (in_html(&self.title), in_html(&self.full_address()));
        let inside = match self.picture() {
            Some(picture) => format!("<img src=\"{}\" alt=\"{title}\">", in_html(&picture)),
            None => title.clone(),
        };
        let _ = writeln!(
            text,
            " label=\"{title}\">\n<a href=\"{address}\">{inside}</a>\n</lease-timeline>"
        );
        text
    }

    fn myst(&self) -> String {
        let placeholder = match self.picture() {
            Some(picture) => format!(":placeholder: {picture}\n"),
            None => String::new(),
        };
        let address = self.address();
        format!(":::{{iframe}} {address}\n:width: 100%\n{placeholder}{}\n:::\n", line(&self.title))
    }

    fn quarto(&self) -> String {
        let frame = self.frame("style=\"border: 0\"");
        let title = line(&self.title).replace(['[', ']'], "");
        let still = match self.picture() {
            Some(picture) => format!("![{title}]({picture})"),
            None => format!("[{title}]({})", self.full_address()),
        };
        format!(
            "::: {{.content-visible when-format=\"html\"}}\n```{{=html}}\n{frame}```\n:::\n\n\
             ::: {{.content-visible unless-format=\"html\"}}\n{still}\n:::\n"
        )
    }

    fn hugo(&self) -> String {
        let title = line(&self.title).replace(['"', '\\'], "'");
        format!(
            "layouts/shortcodes/lease-timeline.html, once:\n\n\
             <iframe src=\"{{{{ .Get \"src\" }}}}\" title=\"{{{{ .Get \"title\" }}}}\" \
             width=\"100%\" height=\"{}\" loading=\"lazy\" style=\"border: 0\"></iframe>\n\n\
             In the page:\n\n\
             {{{{< lease-timeline src=\"{}\" title=\"{title}\" >}}}}\n",
            self.height,
            self.address()
        )
    }
}

/// The text in one line.
fn line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// The text between the quotes of an attribute.
fn in_html(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}

/// The text as a value in a query.
fn in_query(text: &str) -> String {
    const ESCAPED: &AsciiSet =
        &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');
    utf8_percent_encode(text, ESCAPED).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::Ui;

    fn snippet() -> Snippet {
        Snippet {
            home: "https://a.example/v1/".to_owned(),
            target: LinkTarget::Gallery {
                name: "paused-holder".to_owned(),
                variant: Some("fencing off".to_owned()),
            },
            title: "Paused holder, late write".to_owned(),
            settings: Settings { ui: Ui::Min, ..Settings::default() },
            height: HEIGHT,
        }
    }

    #[test]
    fn the_address_says_how_to_show_it_and_nothing_that_is_usual() {
        let mut snippet = snippet();
        assert_eq!(
            snippet.address(),
            "https://a.example/v1/?ui=min&scenario=paused-holder&variant=fencing%20off"
        );
        snippet.settings = Settings { theme: Theme::Dark, edit: false, ui: Ui::Bare };
        snippet.target = LinkTarget::Link("1.abc".to_owned());
        assert_eq!(snippet.address(), "https://a.example/v1/?ui=none&theme=dark&edit=0#1.abc");
        assert_eq!(snippet.full_address(), "https://a.example/v1/#1.abc");
        assert_eq!(snippet.picture(), None);
    }

    #[test]
    fn a_title_cannot_break_out_of_any_snippet() {
        let title = "\"><script>alert(1)</script>\n]( {{< x >}} & ümläut".to_owned();
        let target = LinkTarget::Link("1.abc".to_owned());
        let snippet = Snippet { title, target, ..snippet() };
        for tool in Tool::ALL {
            let text = snippet.text(tool);
            if !matches!(tool, Tool::Hugo | Tool::Myst | Tool::Quarto) {
                assert!(!text.contains("<script>alert"), "{text}");
            }
            assert!(!text.contains("\"\">"), "{text}");
        }
    }

    #[test]
    fn each_tool_has_its_own_form() {
        let texts: Vec<String> = Tool::ALL.iter().map(|tool| snippet().text(*tool)).collect();
        for (tool, part) in [
            (Tool::Frame, "style=\"border: 0\"></iframe>"),
            (Tool::Element, "<lease-timeline scenario=\"paused-holder\" variant=\"fencing off\""),
            (Tool::Docusaurus, "style={{ border: 0 }} />"),
            (
                Tool::Myst,
                ":placeholder: https://a.example/v1/pictures/paused-holder.fencing-off.svg",
            ),
            (Tool::Quarto, "unless-format=\"html\""),
            (Tool::Hugo, "{{< lease-timeline src=\"https://a.example/v1/?ui=min&scenario="),
        ] {
            let text = snippet().text(tool);
            assert!(text.contains(part), "{tool:?}: {text}");
        }
        assert!(texts.iter().all(|text| text.contains("paused-holder") && text.ends_with('\n')));
    }
}

//! The figure that Share saves, and the name of its file.

use crate::app::document::version::Version;
use crate::app::document::version::built_in;
use crate::app::share::check::slug;
use leaseline_course::gallery::DEFAULT_SCENARIO;
use leaseline_draw::figure::{EXTENSION, FigureFile};
use leaseline_draw::pictures::stable_hash;
use leaseline_draw::view::{last_event, picture_range};
use leaseline_engine::scenario::{Cure, Document, Errors, FigureOptions, ViewMode, print};
use leaseline_engine::{Run, Scenario};

impl Version {
    /// Returns the scenario as a figure, with the options of the figure that was opened, if any.
    pub(crate) fn figure(&self) -> Result<FigureFile, Errors> {
        match self.variant.as_deref().filter(|_| !self.edited) {
            Some(name) => FigureFile::of_variant(&self.source.document, name),
            None => {
                let mut file = self.to_json();
                let has_idle_end = self.has_idle_end();
                // An edit may have made the lesson invalid, and a figure has none anyway.
                if let Some(keys) = file.as_object_mut().filter(|_| self.edited || has_idle_end) {
                    keys.retain(|key, _| key != "lesson" && key != "variants");
                    if has_idle_end {
                        keys.shift_remove("until");
                    }
                }
                Ok(FigureFile::new(&Document::from_value(file)?))
            }
        }
    }

    /// Returns whether the run goes on after its story because of an `until` that the user never chose:
    /// that of an example, or the one that a new scenario takes from the default.
    fn has_idle_end(&self) -> bool {
        let Some(until) = self.scenario.until else { return false };
        let is_example = self.source.name.is_some();
        // An example or a figure that was only opened stays as its author drew it.
        if !self.edited && (is_example || self.source.figure_name.is_some()) {
            return false;
        }
        let is_inherited = is_example || built_in(DEFAULT_SCENARIO).scenario.until == Some(until);
        let open_ended = Scenario { until: None, ..Scenario::clone(&self.scenario) };
        let is_shorter = |run: Run| last_event(&run).is_some() && picture_range(&run).to < until;
        is_inherited && open_ended.run().is_ok_and(is_shorter)
    }

    /// Returns the name of a figure's SVG file. A figure that was opened keeps its name. Otherwise,
    /// different pictures get different names, so that one does not overwrite another.
    pub(crate) fn figure_name(&self, options: &FigureOptions) -> String {
        if let Some(name) = &self.source.figure_name {
            // A slide must not overwrite the figure in the notes.
            let is_slide = |options: &FigureOptions| options.width.as_deref() == Some("slide");
            let was_slide = self.source.document.figure.as_ref().is_some_and(is_slide);
            let becomes_slide = is_slide(options) && !was_slide;
            let slide_name = || format!("{}-slide{EXTENSION}", file_stem(name));
            return if becomes_slide { slide_name() } else { name.clone() };
        }

        let mut parts = vec![self.file_name()];
        if self.edited || self.source.name.is_none() {
            let position = match (self.scenario.cure(), self.scenario.active_cure()) {
                (Cure::Fencing, Some(_)) => "fenced".to_owned(),
                (Cure::Fencing, None) => "unfenced".to_owned(),
                (cure, Some(_)) => format!("with-{}", slug(cure.noun())),
                (cure, None) => format!("without-{}", slug(cure.noun())),
            };
            let hash = stable_hash(&print(&self.scenario).to_string());
            // The top 24 bits make six hexadecimal digits.
            let short_hash = format!("{:06x}", hash >> 8);
            parts.extend([position, short_hash]);
        } else {
            parts.extend(self.variant.as_deref().map(slug));
        }
        parts.extend((options.view == Some(ViewMode::Detailed)).then(|| "detailed".to_owned()));
        parts.extend(options.width.clone().filter(|width| width == "slide"));
        parts.extend((options.heading == Some(false)).then(|| "no-heading".to_owned()));
        parts.join("-") + EXTENSION
    }
}

/// Returns a figure's file name without `.svg` or `.leaseline.svg`.
pub(crate) fn file_stem(name: &str) -> &str {
    name.strip_suffix(EXTENSION).or(name.strip_suffix(".svg")).unwrap_or(name)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::command::Command;

    use crate::app::edit::Edit;
    use crate::app::route::{Route, Ui};
    use crate::app::state::{App, page};
    use leaseline_draw::figure::FigureSource;
    use leaseline_engine::scenario::link;
    use leaseline_engine::sim::protocol::Ttl;
    use leaseline_engine::sim::time::Duration;

    const NAME: &str = "week 3.leaseline.svg";

    fn set_ttl(seconds: u64) -> Command {
        Command::Edit(Edit::Ttl(Ttl::After(Duration::from_seconds(seconds))))
    }

    fn file_name(app: &App) -> String {
        app.document.version().figure_name(&FigureOptions::default())
    }

    fn svg(app: &App) -> String {
        app.shared_figure().unwrap().picture(app.shown().run()).unwrap().to_svg()
    }

    fn open(text: &str) -> App {
        let mut app = page("paused-holder");
        app.apply(Command::OpenFile { name: NAME.to_owned(), text: text.to_owned() });
        app
    }

    #[test]
    fn different_figures_get_different_file_names() {
        let mut app = page("paused-holder");
        app.apply(Command::SelectVariant(Some("fencing off".to_owned())));
        assert_eq!(file_name(&app), "paused-holder-fencing-off.leaseline.svg");
        app.apply(set_ttl(8));
        let edited = file_name(&app);
        assert!(edited.starts_with("paused-holder-unfenced-"), "{edited}");
        app.apply(set_ttl(9));
        assert_ne!(file_name(&app), edited);
    }

    #[test]
    fn a_figure_keeps_its_name_and_options_through_edits_and_a_reload() {
        let mut author = page("two-deposits");
        author.settings.view = ViewMode::Detailed;
        author.panels.layout.share.figure.edit = false;
        let mut app = open(&svg(&author));
        assert_eq!(svg(&app), svg(&author));

        app.apply(set_ttl(8));
        app.apply(Command::OpenText);
        app.apply(Command::CheckText(app.document.version().text() + "\n"));
        app.apply(Command::RunText);
        let reloaded = App::from_page_load(&Route::default(), Some(&app.draft()), None);
        assert_eq!(file_name(&reloaded), NAME);
        let options = |app: &App| app.shared_figure().unwrap().options;
        assert_eq!(options(&reloaded), options(&author));
    }

    #[test]
    fn a_new_figure_has_the_tokens_that_its_author_saw() {
        assert!(svg(&page("two-deposits")).contains("token 34"));
    }

    #[test]
    fn a_slide_does_not_take_the_name_of_the_figure_in_the_notes() {
        let app = open(&svg(&page("two-deposits")));
        let slide = FigureOptions { width: Some("slide".to_owned()), ..FigureOptions::default() };
        assert_eq!(app.document.version().figure_name(&slide), "week 3-slide.leaseline.svg");
    }

    #[test]
    fn a_timeline_alone_is_downloaded_without_its_heading() {
        let mut app = page("two-deposits");
        assert!(svg(&app).contains("picture-title"));
        app.panels.layout.share.figure.heading = false;
        assert!(!svg(&app).contains("picture-title") && !svg(&app).contains("picture-footer"));
    }

    #[test]
    fn a_live_figure_knows_its_picture_even_if_it_shows_an_example() {
        let source = FigureSource::find(&svg(&page("two-deposits"))).unwrap();
        let link = link::encode_lesson(&source.parse().unwrap()).ok();
        let mut route = Route { link, ..Route::default() };
        assert_eq!(App::new(&route).picture, None);
        route.settings.ui = Ui::Minimal;
        assert_eq!(App::new(&route).picture.unwrap().layout.width, 760);
    }

    #[test]
    fn a_bad_source_opens_in_the_editor_and_a_missing_one_changes_nothing() {
        let app = open(&svg(&page("two-deposits")).replace("\"ttl\"", "\"tll\""));
        assert!(app.panels.notice.unwrap().contains("has errors"));
        assert!(app.panels.text.unwrap().text.starts_with('{'));

        let app = open("<svg/>");
        assert!(app.panels.notice.unwrap().contains("no Leaseline source"));
        assert!(app.panels.text.is_none() && !app.document.can_undo());
    }

    #[test]
    fn readers_get_the_summary_that_the_author_sees() {
        let shared =
            |app: &App| link::decode(&app.scenario_url("").unwrap()).unwrap().scenario.summary;
        let mut app = page("two-deposits");
        let mut own = open(&svg(&app));
        app.apply(set_ttl(8));
        assert_eq!(shared(&app), "");
        assert!(!svg(&app).contains("\"summary\""));

        own.apply(set_ttl(8));
        assert_ne!(shared(&own), "", "the user's own words are never dropped");
        assert_eq!(shared(&own), own.document.version().summary());
    }

    #[test]
    fn an_embed_never_shows_another_scenario_than_the_one_it_names() {
        for key in ["scenario", "variant", "lesson"] {
            let mut route = Route::from_query(|name| (name == key).then(|| "nobody".to_owned()));
            assert_eq!(App::new(&route).embed_error, None);
            route.settings.ui = Ui::Minimal;
            assert!(App::new(&route).embed_error.unwrap().contains("nobody"), "{key}");
        }
    }
}

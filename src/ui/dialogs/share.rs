//! The Share dialog, which is the one way out: as a link, into course notes, as images, or as one
//! HTML file.

use crate::app::command::Command;
use crate::app::document::version::Source;
use crate::app::panels::PanelState;
use crate::app::share::options::{Contents, ShareOptions, ShareTab};
use crate::app::share::snippet::{Method, SITE_FOLDER, is_loopback, script_tag};
use crate::app::state::App;
use crate::ui::dialogs::copy::CopyField;
use crate::ui::dialogs::ready::WhenReady;
use crate::ui::dialogs::{blocked_download_notice, figure};
use crate::ui::widgets::{Choice, RELOAD_ADVICE, TabButton, dialog, keyword_menu, menu, tab_list};
use crate::web;
use leaseline_engine::scenario::LessonStep;
use leaseline_engine::scenario::link::{LONG_LINK_LEN, LinkError};
use leaseline_engine::sim::setting::Keyword as _;
use leaseline_engine::trace::describe::capitalized;
use yew::prelude::*;

/// What every part of the dialog needs.
pub(super) struct Share<'a> {
    pub app: &'a App,
    pub options: &'a ShareOptions,
    /// The page's URL.
    base_url: &'a str,
    pub dispatch: &'a Callback<Command>,
}

/// Renders the Share dialog. `base_url` is the page's URL.
pub(crate) fn share_dialog(app: &App, base_url: &str, dispatch: &Callback<Command>) -> Html {
    let panels = &app.panels.layout;
    let share = Share { app, options: &panels.share, base_url, dispatch };
    let tab = panels.share.tab;
    let lesson = app.shared_lesson();

    let mut content = match tab {
        ShareTab::Link => share.link(),
        ShareTab::Notes => share.notes(),
        ShareTab::Slides => figure::image_form(&share),
        ShareTab::Offline => share.offline(),
    };
    if let Some(source) = lesson.as_ref().filter(|it| it.is_exercise() && !app.shares_answers()) {
        let exercise = source.document.value.to_string();
        content = html! { <WhenReady {exercise}>{ content }</WhenReady> };
    }

    let tabs = ShareTab::ALL.iter().map(|tab| tab_button(*tab, panels)).collect();
    let children = html! {
        <>
            { tab_list("Ways to share", tabs, tab as usize, dispatch) }
            <div class="share" role="tabpanel" aria-labelledby={tab_button(tab, panels).id}>
                <div>
                    <div class="fields">
                        { share.contents_menu() }
                        if tab == ShareTab::Notes { { share.method_menu() } }
                        if let Some(source) = &lesson { { share.lesson_fields(source) } }
                    </div>
                    { content }
                </div>
                if app.shared_contents() == Contents::Scenario { { figure::preview(&share) } }
            </div>
        </>
    };
    let close = panels.update(|panels| panels.card = None);
    dialog("Share", "sheet", dispatch, close, children)
}

fn tab_button(tab: ShareTab, panels: &PanelState) -> TabButton {
    let select = panels.update(|panels| panels.share.tab = tab);
    match tab {
        ShareTab::Link => TabButton { id: "tab-link", title: "Link", select },
        ShareTab::Notes => TabButton { id: "tab-notes", title: "Course notes", select },
        ShareTab::Slides => TabButton { id: "tab-slides", title: "Slides and print", select },
        ShareTab::Offline => TabButton { id: "tab-offline", title: "Offline", select },
    }
}

fn link_error(error: &LinkError) -> Html {
    html! { <p class="warnings">{ capitalized(&error.to_string()) }{ "." }</p> }
}

impl Share<'_> {
    /// Returns a callback that changes an option.
    pub(super) fn setter<T: 'static>(&self, change: fn(&mut ShareOptions, T)) -> Callback<T> {
        let panels = self.app.panels.layout.clone();
        self.dispatch.reform(move |value| panels.update(|panels| change(&mut panels.share, value)))
    }

    pub(super) fn checkbox(
        &self,
        label: &'static str,
        testid: &'static str,
        checked: bool,
        change: fn(&mut ShareOptions, bool),
    ) -> Html {
        let onchange = self.setter(change).reform(move |_: Event| !checked);
        html! {
            <label class="check">
                <input type="checkbox" data-testid={testid} {checked} {onchange} />{ label }
            </label>
        }
    }

    fn contents_menu(&self) -> Html {
        let offered = self.app.offered_contents();
        if offered.len() == 1 {
            return Html::default();
        }
        let is_exercise = self.app.exercise().is_some_and(|source| source.is_exercise());
        let choices = offered.iter().map(|contents| {
            let label = match contents {
                Contents::Lesson if is_exercise => "this exercise",
                Contents::Lesson => "this lesson",
                Contents::Scenario => "this scenario",
                Contents::Course => "the whole course",
            };
            Choice::new(contents.keyword(), label)
        });
        let choose = self.setter(|options, keyword: String| {
            options.contents = Contents::from_keyword(&keyword);
        });
        let selected = self.app.shared_contents().keyword();
        menu("Contents", "share-contents", selected, choices.collect(), choose)
    }

    fn method_menu(&self) -> Html {
        let label = if self.app.shared_lesson().is_some() {
            |method| method_label(method, "HTML element")
        } else {
            |method| method_label(method, "figure")
        };
        let choose = self.setter(|options, method| options.method = method);
        keyword_menu("Embed as", "share-method", self.options.method, label, choose)
    }

    /// Renders the choice of the first step, and of whether the answers stay in.
    fn lesson_fields(&self, source: &Source) -> Html {
        let steps = source.document.lesson.as_ref().map_or(&[][..], |lesson| &lesson.steps);
        let first_step = self.app.first_shared_step();
        let choices = steps.iter().enumerate().map(|(index, step)| {
            let note = if step.task.is_some() { ": a task" } else { "" };
            Choice::new(index.to_string(), format!("{}{note}", index + 1))
        });
        let choose = self.setter(|options, step: String| options.step = step.parse().ok());
        let omits_answers = !self.app.shares_answers();
        html! {
            <>
                if steps.len() > 1 {
                    { menu("Start at step", "share-step", &first_step.to_string(),
                        choices.collect(), choose) }
                }
                if steps.iter().skip(first_step).any(LessonStep::has_solution) {
                    { self.checkbox("Omit the answer", "share-answers", omits_answers,
                        |options, omits| options.answers = Some(!omits)) }
                }
            </>
        }
    }

    fn link(&self) -> Html {
        let url = match self.app.shared_url(self.base_url) {
            Ok(url) => url,
            Err(error) => return link_error(&error),
        };
        let reach = if web::is_standalone() {
            "This file has no address. To open the link, paste it onto any Leaseline playground."
        } else if is_loopback(self.base_url) {
            "This link works only on this machine. For others, choose Offline."
        } else {
            "Anyone can open this link. Nothing is uploaded."
        };
        let is_exercise = self.app.shared_lesson().is_some_and(|source| source.is_exercise());
        let length = url.chars().count();
        html! {
            <>
                <p data-testid="link-reach">{ reach }</p>
                <CopyField label="Link" testid="share-link" text={url} is_main=true />
                if length > LONG_LINK_LEN {
                    <p>{ format!("The link has {length} characters. Some apps truncate links \
                                  longer than {LONG_LINK_LEN}.") }</p>
                }
                if is_exercise {
                    <p>{ "Keep this link to grade against it later. Exercises are for practice, \
                          because the answer can always be computed." }</p>
                }
            </>
        }
    }

    fn notes(&self) -> Html {
        // Readers cannot reach this page, so they get a copy of the site with the notes.
        let needs_folder = web::is_standalone() || is_loopback(self.base_url);
        let site = if needs_folder { SITE_FOLDER } else { self.base_url };
        let has_script = self.options.method == Method::Script;
        let is_figure = has_script && self.app.shared_lesson().is_none();

        let first_steps = if is_figure {
            figure::notes_steps(self)
        } else {
            let text = match self.app.shared_snippet(site) {
                Ok(snippet) if has_script => snippet.element(),
                Ok(snippet) => snippet.iframe(),
                Err(error) => return link_error(&error),
            };
            html! {
                <li>
                    { "Paste this into your notes." }
                    <CopyField label="Text to paste" testid="share-snippet" {text} is_main=true />
                </li>
            }
        };
        html! {
            <>
                <ol class="steps" data-testid="notes-steps">
                    { first_steps }
                    if needs_folder {
                        <li>
                            { "Run " }<code>{ "./dev build" }</code>{ " and copy " }
                            <code>{ "dist" }</code>{ " beside your notes as " }
                            <code>{ "leaseline" }</code>{ ", or unzip the release’s site there." }
                            if is_figure { { " Without that folder, the figure is only a picture." } }
                        </li>
                    }
                    if needs_folder && !has_script {
                        <li>
                            { "On a learning platform, host that folder and put its address into " }
                            <code>{ "src" }</code>{ ". Or upload the file from Offline instead." }
                        </li>
                    }
                    if has_script {
                        <li>
                            { "Add the script once, in your tool’s settings." }
                            <CopyField label="Script tag" testid="share-script"
                                text={script_tag(site)} />
                            <p class="aside">
                                if needs_folder {
                                    { "This path is relative to the page, so a page in a subfolder needs " }
                                    <code>{ "../" }</code>{ " in front of it. " }
                                }
                                { "In Sphinx’s conf.py: " }
                                <code>{ format!("html_js_files = [\"{site}embed.js\"]") }</code>
                                if needs_folder {
                                    { ", with the folder in " }<code>{ "_static" }</code>
                                }
                                { "." }
                            </p>
                        </li>
                    }
                </ol>
                <p class="aside">
                    { "Notes come alive only on a web server, not when they are opened from disk." }
                </p>
            </>
        }
    }

    /// The button's attributes describe the file; `www/export.js` handles the click.
    fn offline(&self) -> Html {
        let contents = self.app.shared_contents();
        let file = self.app.shared_file();
        let summary = match contents {
            Contents::Lesson => "It does not offer the playground.",
            Contents::Course => "It has all built-in lessons and the playground.",
            Contents::Scenario => "It opens in the playground.",
        };
        let button = html! {
            <button type="button" class="button primary" data-testid="share-html"
                data-standalone={contents.keyword()} data-title={file.title}
                data-query={file.query} data-scenario={file.scenario}>
                { "Download as one HTML file" }
            </button>
        };
        html! {
            <>
                <p>
                    { "The file is interactive and works offline or as an upload to a learning \
                       platform. " }
                    { summary }
                </p>
                { self.download_row(button) }
            </>
        }
    }

    /// Renders a button that saves a file, with the place where `www/export.js` reports on it.
    pub(super) fn download_row(&self, button: Html) -> Html {
        // The script defines this value, so it is missing if the script has not loaded.
        let has_script = web::may_block_downloads().is_some();
        html! {
            <>
                <p class="row">
                    { button }
                    <span key={self.options.tab.keyword()} id="save-status" role="status" />
                </p>
                if !has_script {
                    <p class="warnings" role="alert">
                        { "The script that saves files could not be loaded. " }{ RELOAD_ADVICE }
                    </p>
                }
                { blocked_download_notice() }
            </>
        }
    }
}

fn method_label(method: Method, with_script: &str) -> String {
    match method {
        Method::Script => with_script.to_owned(),
        Method::Iframe => "iframe (Canvas, Moodle)".to_owned(),
    }
}

//! The form that downloads a scenario, a lesson or the course as one HTML file.
//!
//! The button's attributes describe the file; `www/export.js` handles the click.

use crate::app::{App, Command, FileContents, StandaloneFile};
use crate::ui::RELOAD_ADVICE;
use crate::ui::dialogs::blocked_download_notice;
use crate::ui::widgets::{Choice, dialog, menu};
use crate::web;
use leaseline::scenario::LessonStep;
use leaseline::sim::setting::Keyword as _;
use yew::prelude::*;

/// Renders the form as a dialog of its own.
pub(crate) fn standalone_card(app: &App, dispatch: &Callback<Command>) -> Html {
    let close = app.panels.layout.update(|panels| panels.card = None);
    dialog("A file for your course", "sheet", dispatch, close, standalone_form(app, dispatch))
}

/// Renders the choice of contents and the download button.
pub(super) fn standalone_form(app: &App, dispatch: &Callback<Command>) -> Html {
    let panels = app.panels.layout.clone();
    let source = app.lesson_source();
    let lesson = source.as_ref().and_then(|source| source.document.lesson.as_ref());
    let steps = lesson.map_or(&[][..], |lesson| &lesson.steps);
    let mut options = Vec::new();
    if lesson.is_some() {
        let label = if steps.len() == 1 { "this exercise" } else { "this lesson" };
        options.push((FileContents::Lesson, label));
    }
    if app.lesson().is_none() {
        options.push((FileContents::Scenario, "this scenario"));
    }
    options.push((FileContents::Course, "the whole course"));
    let chosen = options.iter().find(|(contents, _)| Some(*contents) == panels.file_contents);
    let contents = chosen.unwrap_or(&options[0]).0;
    let choices = options.iter().map(|(contents, label)| Choice::new(contents.keyword(), *label));

    let answers = panels.embed.answers;
    let (file, summary) = match (contents, &source) {
        (FileContents::Lesson, Some(source)) => {
            (StandaloneFile::lesson(source, answers), "It does not offer the playground.")
        }
        (FileContents::Course, _) => {
            (StandaloneFile::default(), "It has all built-in lessons and the playground.")
        }
        _ => (StandaloneFile::scenario(app), "It opens in the playground."),
    };
    let has_answers = steps.iter().any(LessonStep::has_solution);
    let toggle_answers = panels.update(|panels| panels.embed.answers = !answers);
    let onchange = dispatch.reform(move |_: Event| toggle_answers.clone());
    let choose = dispatch.reform(move |keyword: String| {
        panels.update(|panels| panels.file_contents = FileContents::from_keyword(&keyword))
    });
    html! {
        <div class="standalone">
            if web::may_block_downloads().is_none() {
                <p class="warnings" role="alert">
                    { "The script that saves images and HTML files could not be loaded. " }{ RELOAD_ADVICE }
                </p>
            }
            { blocked_download_notice() }
            <div class="fields">
                { menu("Contents", "export-contents", contents.keyword(), choices.collect(), choose) }
                if contents == FileContents::Lesson && has_answers {
                    <label class="check">
                        <input type="checkbox" data-testid="export-answers" checked={!answers} {onchange} />
                        { "Omit the answer" }
                    </label>
                }
                <button type="button" class="button" data-testid="export-html" data-standalone={contents.keyword()}
                    data-title={file.title} data-query={file.query} data-scenario={file.scenario}>
                    { "Download as one HTML file" }
                </button>
            </div>
            <p>{ "The file is interactive and works offline or as an upload to a learning platform. " }{ summary }
                { " " }<strong aria-live="polite" data-testid="export-html-result" /></p>
        </div>
    }
}

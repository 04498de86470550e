//! The dialog that grades pasted solution links.

use crate::app::describe::capitalized;
use crate::app::{App, Command, ExerciseCommand};
use crate::ui::RELOAD_ADVICE;
use crate::ui::dialogs::blocked_download_notice;
use crate::ui::request::{Reply, use_reply};
use crate::ui::widgets::dialog;
use leaseline::course::judge::{Grade, GradeStatus, grades_to_csv, summarize_grades};
use leaseline_worker::{WorkerRequest, WorkerResponse};
use std::rc::Rc;
use web_sys::{HtmlInputElement, HtmlTextAreaElement};
use yew::prelude::*;

/// Renders the dialog. `onpick` opens the file that the user selects.
pub(crate) fn grade_card(app: &App, onpick: Callback<Event>, dispatch: &Callback<Command>) -> Html {
    let exercise = app.exercise();
    let submissions = app.panels.submissions.clone();
    let exercise = exercise.as_ref().map(|source| &source.document);
    let exercise = exercise.filter(|document| document.task_count() > 0);
    let onlink = dispatch.reform(|event: InputEvent| {
        let text = event.target_unchecked_into::<HtmlInputElement>().value();
        Command::Exercise(ExerciseCommand::OpenLink(text))
    });
    let oninput = dispatch.reform(|event: InputEvent| {
        let text = event.target_unchecked_into::<HtmlTextAreaElement>().value();
        Command::Exercise(ExerciseCommand::SetSubmissions(text))
    });
    let children = html! {
        <>
            <h3>{ "1. Your exercise" }</h3>
            <p data-testid="grade-exercise">
                if let Some(exercise) = exercise {
                    <b>{ &exercise.scenario.title }</b>{ " is open. To grade another exercise:" }
                } else {
                    { "No exercise is open. Open your own copy, not a link from a student:" }
                }
            </p>
            <p class="row">
                <input type="text" class="copy" aria-label="Link to the exercise" data-testid="grade-link"
                    placeholder="Paste its link or embed code" oninput={onlink} />
                <label class="button">{ "Open its JSON file…" }
                    <input type="file" class="hidden" accept=".json,application/json" data-testid="grade-file" onchange={onpick} />
                </label>
            </p>
            if let Some(notice) = &app.panels.notice { <p role="alert" class="warnings">{ notice }</p> }
            <h3><label for="submissions">{ "2. Names and links" }</label></h3>
            <p>{ "Students get their link from “Copy my solution”. Nothing is uploaded." }</p>
            <textarea id="submissions" class="copy" rows="6" wrap="off" spellcheck="false" data-testid="grade-input"
                placeholder="One student per line: name, then link" value={submissions.clone()} {oninput} />
            if let Some(exercise) = exercise.filter(|_| !submissions.trim().is_empty()) {
                <h3>{ "3. Results" }</h3>
                <Results exercise={exercise.value.to_string()} {submissions} />
            }
            <p>{ "Each solution is rerun against your exercise. Exercises are for practice, not for \
                  exams: the answer can always be computed, and a link does not prove who made it." }</p>
        </>
    };
    let close = app.panels.layout.update(|panels| panels.card = None);
    dialog("Grade solutions", "grading", dispatch, close, children)
}

#[derive(PartialEq, Properties)]
struct ResultsProps {
    exercise: String,
    submissions: Rc<str>,
}

#[component]
fn Results(props: &ResultsProps) -> Html {
    let input = (props.exercise.clone(), props.submissions.to_string());
    let reply = use_reply(input, |id, (exercise, submissions)| WorkerRequest::Grade {
        id,
        exercise,
        submissions,
    });
    let (summary, grades) = match &*reply {
        Reply::Ready(WorkerResponse::Grades(_, Ok(grades))) => {
            (summarize_grades(grades), Some(grades))
        }
        Reply::Ready(WorkerResponse::Grades(_, Err(error))) => (capitalized(error) + ".", None),
        Reply::Failed => (format!("Grading could not run. {RELOAD_ADVICE}"), None),
        _ => ("Grading…".to_owned(), None),
    };
    let headings = ["Name", "Result", "Tasks", "Answer", "Details"];
    html! {
        <>
            <p class="row">
                <span role="status" class="grow" data-testid="grade-summary">{ summary }</span>
                if let Some(grades) = grades {
                    <a class="button" data-testid="grade-csv" download="grades.csv" href={csv_url(grades)}>{ "Download CSV" }</a>
                }
            </p>
            if let Some(grades) = grades {
                { blocked_download_notice() }
                <table class="grades" data-testid="grades">
                    <thead><tr>{ for headings.map(|heading| html! { <th scope="col">{ heading }</th> }) }</tr></thead>
                    <tbody>{ for grades.iter().map(row) }</tbody>
                </table>
            }
        </>
    }
}

/// Encodes the CSV as a `data:` URL. Excel needs the byte order mark to recognize UTF-8.
fn csv_url(grades: &[Grade]) -> String {
    let csv = format!("\u{feff}{}", grades_to_csv(grades));
    format!("data:text/csv;charset=utf-8,{}", js_sys::encode_uri_component(&csv))
}

fn row(Grade { name, status, solved, tasks, answer, details, link }: &Grade) -> Html {
    // Only the fragment is used, so a student cannot send the teacher to another site.
    let can_open =
        link.starts_with('#') && !matches!(status, GradeStatus::Damaged | GradeStatus::Missing);
    html! {
        <tr data-status={status.keyword()}>
            <td>if can_open { <a href={format!("?{link}")} target="_blank" title="Open this run">{ name }</a> } else { { name } }</td>
            <td>{ capitalized(status.keyword()) }</td>
            <td>{ format!("{solved} of {tasks}") }</td>
            <td>{ answer }</td>
            <td>{ details }</td>
        </tr>
    }
}

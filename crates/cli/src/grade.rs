//! `leaseline grade`: reruns students' solutions against an exercise.

use leaseline_course::judge::{Grade, Grader, grades_to_csv, parse_submissions, summarize_grades};

use crate::input::{Input, read_submissions};
use crate::output::Output;
use crate::{Error, Result};

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    /// Your copy of the exercise: a file, a link, or a lesson such as course/two-holders.
    exercise: String,
    /// A file with a name and a link on each line, or - for standard input.
    submissions: String,
    /// Print CSV for a spreadsheet.
    #[arg(long, conflicts_with = "json")]
    csv: bool,
    /// Print JSON.
    #[arg(long)]
    json: bool,
}

pub(crate) fn grade(arguments: &Arguments) -> Result<Output> {
    let Arguments { exercise, submissions, csv, json } = arguments;
    if exercise == "-" && submissions == "-" {
        return Err(Error("only one of the two inputs can be standard input".to_owned()));
    }

    let exercise = Input::load(exercise, None)?;
    let mut grader =
        Grader::new(exercise.document.clone()).map_err(|errors| exercise.invalid(&errors))?;
    let list = read_submissions(submissions)?;
    let parsed = parse_submissions(&list).map_err(|errors| Error::invalid(submissions, &errors))?;
    let grades: Vec<_> = parsed.iter().map(|submission| grader.grade(submission)).collect();

    Ok(if *csv {
        Output::text(grades_to_csv(&grades))
    } else if *json {
        Output::json(&grades)
    } else {
        Output::text(table(&grades))
    })
}

fn table(grades: &[Grade]) -> String {
    let name_width = grades.iter().map(|grade| grade.name.chars().count()).max().unwrap_or(0);
    let status_width = grades.iter().map(|grade| grade.status.keyword().len()).max().unwrap_or(0);
    let mut text = String::new();
    for Grade { name, status, solved, tasks, answer, details, .. } in grades {
        let status = status.keyword();
        let notes = format!("{answer}  {details}");
        let notes = notes.trim();
        text += &format!("{name:name_width$}  {status:status_width$}  {solved}/{tasks}  {notes}\n");
    }
    format!("{text}{}\n", summarize_grades(grades))
}

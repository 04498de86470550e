//! `leaseline grade`: reruns students' solutions against an exercise.

use std::fmt::Write as _;

use crate::input::{self, Input};
use crate::output::Output;
use crate::{Error, Result};
use leaseline::course::judge::{Grade, Grader, grades_to_csv, parse_submissions, summarize_grades};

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
    let input = Input::load(exercise, None)?;
    let mut grader =
        Grader::new(input.document.clone()).map_err(|errors| input.invalid(&errors))?;
    let submissions = parse_submissions(&input::read_submissions(submissions)?)
        .map_err(|errors| Error::invalid(submissions, &errors))?;
    let grades: Vec<_> = submissions.iter().map(|submission| grader.grade(submission)).collect();
    Ok(match (csv, json) {
        (true, _) => Output::text(grades_to_csv(&grades)),
        (_, true) => Output::json(&grades),
        _ => Output::text(table(&grades)),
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
        let _ =
            writeln!(text, "{name:name_width$}  {status:status_width$}  {solved}/{tasks}  {notes}");
    }
    format!("{text}{}\n", summarize_grades(grades))
}

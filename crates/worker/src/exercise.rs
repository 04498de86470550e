//! Verifies and grades exercises. Both can involve searches, which would block the page.

use leaseline::course::judge::{Grade, Grader, Submission, parse_submissions, verify_lesson};
use leaseline::scenario::Error;
use leaseline::{Document, Errors};

use crate::{RequestId, WorkerResponse};

/// Returns the problems of an exercise, given as JSON.
pub(crate) fn verify(exercise: &str) -> Vec<Error> {
    match Document::parse(exercise) {
        Ok(document) => verify_lesson(&document),
        Err(errors) => errors.0,
    }
}

/// A list of submissions that is being graded.
#[derive(Debug)]
pub(crate) struct Grading {
    id: RequestId,
    input: Result<(Grader, Vec<Submission>), Errors>,
    grades: Vec<Grade>,
}

impl Grading {
    pub(crate) fn new(id: RequestId, exercise: &str, submissions: &str) -> Self {
        let grader = Document::parse(exercise).and_then(Grader::new);
        let input = grader.and_then(|grader| Ok((grader, parse_submissions(submissions)?)));
        Self { id, input, grades: Vec::new() }
    }

    /// Grades one submission, or returns the response if none is left.
    pub(crate) fn step(&mut self) -> Option<WorkerResponse> {
        let result = match &mut self.input {
            Ok((grader, submissions)) if self.grades.len() < submissions.len() => {
                self.grades.push(grader.grade(&submissions[self.grades.len()]));
                return None;
            }
            Ok(_) => Ok(std::mem::take(&mut self.grades)),
            Err(errors) => Err(errors.to_string()),
        };
        Some(WorkerResponse::Grades(self.id, result))
    }
}

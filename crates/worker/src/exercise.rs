//! Verifies and grades exercises. Both can involve searches, which would block the page.

use leaseline_course::judge::{Grade, Grader, Submission, parse_submissions, verify_lesson};
use leaseline_engine::scenario::Error;
use leaseline_engine::{Document, Errors};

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
    /// The work to do, or the reason that nothing can be graded.
    batch: Result<Batch, Errors>,
    grades: Vec<Grade>,
}

#[derive(Debug)]
struct Batch {
    grader: Grader,
    remaining: std::vec::IntoIter<Submission>,
}

impl Batch {
    fn parse(exercise: &str, submissions: &str) -> Result<Self, Errors> {
        let grader = Grader::new(Document::parse(exercise)?)?;
        Ok(Self { grader, remaining: parse_submissions(submissions)?.into_iter() })
    }
}

impl Grading {
    pub(crate) fn new(id: RequestId, exercise: &str, submissions: &str) -> Self {
        Self { id, batch: Batch::parse(exercise, submissions), grades: Vec::new() }
    }

    /// Grades one submission, or returns the response if none is left.
    pub(crate) fn step(&mut self) -> Option<WorkerResponse> {
        let batch = match &mut self.batch {
            Ok(batch) => batch,
            Err(errors) => return Some(WorkerResponse::Grades(self.id, Err(errors.to_string()))),
        };
        let Some(submission) = batch.remaining.next() else {
            return Some(WorkerResponse::Grades(self.id, Ok(std::mem::take(&mut self.grades))));
        };
        self.grades.push(batch.grader.grade(&submission));
        None
    }
}

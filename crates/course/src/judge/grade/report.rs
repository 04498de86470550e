//! The table of grades.

use leaseline_engine::sim::setting::{Keyword as _, keyword_enums};
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::csv;
use crate::judge::Submission;

keyword_enums! {
    /// The overall result of a submission.
    pub enum GradeStatus {
        /// Every task is solved.
        Solved = "solved",
        /// Some tasks are solved.
        PartlySolved = "partly solved",
        /// No task is solved.
        NotSolved = "not solved",
        /// The link changes something that the exercise locks.
        Tampered = "tampered",
        /// The link cannot be decoded.
        Damaged = "damaged",
        /// The link belongs to a different exercise.
        OtherExercise = "other exercise",
        /// There is no link, or the link holds no solution.
        Missing = "missing",
    }
}

impl Serialize for GradeStatus {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.keyword())
    }
}

impl<'de> Deserialize<'de> for GradeStatus {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Self::from_keyword(&String::deserialize(deserializer)?)
            .ok_or_else(|| D::Error::custom("unknown status"))
    }
}

/// One row of the table.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Grade {
    /// The student's name.
    pub name: String,
    /// The overall result.
    pub status: GradeStatus,
    /// The number of tasks and questions that are solved.
    pub solved: usize,
    /// The number of tasks and questions in the exercise.
    pub tasks: usize,
    /// The values that the student chose.
    pub answer: String,
    /// The reason for each task that is not solved.
    pub details: String,
    /// The link, as in [`Submission::link`].
    pub link: String,
}

impl Grade {
    pub(super) fn new(submission: &Submission, tasks: usize) -> Self {
        Self {
            name: submission.name.clone(),
            status: GradeStatus::Missing,
            solved: 0,
            tasks,
            answer: String::new(),
            details: String::new(),
            link: submission.link.clone(),
        }
    }
}

/// Counts the grades by status, as in "3 submissions: 2 solved, 1 damaged."
pub fn summarize_grades(grades: &[Grade]) -> String {
    let counts = GradeStatus::ALL.into_iter().filter_map(|status| {
        let count = grades.iter().filter(|grade| grade.status == status).count();
        (count > 0).then(|| format!("{count} {}", status.keyword()))
    });
    let counts = counts.collect::<Vec<_>>().join(", ");
    match grades.len() {
        0 => "No submissions.".to_owned(),
        1 => format!("1 submission: {counts}."),
        total => format!("{total} submissions: {counts}."),
    }
}

/// Formats grades as CSV (RFC 4180) with a header row.
pub fn grades_to_csv(grades: &[Grade]) -> String {
    let mut table = "name,status,solved,tasks,answer,details,link\r\n".to_owned();
    for grade in grades {
        let fields = [
            csv::field(&grade.name),
            grade.status.keyword().to_owned(),
            grade.solved.to_string(),
            grade.tasks.to_string(),
            csv::field(&grade.answer),
            csv::field(&grade.details),
            csv::field(&grade.link),
        ];
        table += &fields.join(",");
        table += "\r\n";
    }
    table
}

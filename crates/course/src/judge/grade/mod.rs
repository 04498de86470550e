//! Grades students' solution links against the teacher's copy of an exercise.
//!
//! A link is untrusted. The tasks and goals come from the teacher's copy, and an attempt is run
//! only if it differs from that copy solely in the values that the task lets students edit.

mod csv;
mod edits;
mod report;
mod submissions;

pub use report::{Grade, GradeStatus, grades_to_csv, summarize_grades};
pub use submissions::{MAX_SUBMISSIONS_BYTES, Submission, parse_submissions};

use leaseline_engine::scenario::link::{self, Attempt, Solution};
use leaseline_engine::scenario::{Document, Errors, LessonStep, Scenario, Span, Task, quoted};
use leaseline_engine::trace::describe::{capitalized, plain};

use crate::judge::attack::{SearchCache, attack};
use crate::judge::{check_limits, judge};

/// Grades submissions for one exercise.
#[derive(Debug)]
pub struct Grader {
    exercise: Document,
    /// The finished searches. Many students hand in the same design.
    searches: SearchCache,
}

/// The reason that a whole submission earns no credit.
struct Rejection {
    status: GradeStatus,
    details: String,
}

impl Rejection {
    /// Rejects a submission that has no solution link.
    fn missing(reason: &str) -> Self {
        let details = format!("{reason} Ask for the link from “Copy my solution”.");
        Self { status: GradeStatus::Missing, details }
    }

    /// Rejects an attempt that its task, which begins with `start`, does not permit.
    fn not_permitted(start: &Scenario, attempt: &Attempt, reason: String) -> Self {
        let title = &attempt.scenario.title;
        if *title == start.title {
            return Self { status: GradeStatus::Tampered, details: reason };
        }
        let details = format!("The link is for {}. {reason}", quoted(title));
        Self { status: GradeStatus::OtherExercise, details }
    }
}

/// The result of a permitted attempt.
struct Outcome {
    /// The student's values, in words.
    answer: String,
    /// The scenario that the next task starts with, or the reason that this task is not solved.
    next: Result<Scenario, String>,
}

/// The results of the tasks that have been replayed so far.
#[derive(Default)]
struct Score {
    /// The number of solved tasks.
    solved: usize,
    /// The student's values for each task, in words.
    answers: Vec<String>,
    /// The reason for each step that is not solved.
    details: Vec<String>,
}

impl Grader {
    /// Creates a grader. The exercise does not need to include its answers.
    ///
    /// # Errors
    ///
    /// Fails if the document has no task or question.
    pub fn new(exercise: Document) -> Result<Self, Errors> {
        if exercise.task_count() == 0 {
            let message = "must have a task or a question to grade (found none)";
            return Err(Errors::single("lesson", message));
        }
        Ok(Self { exercise, searches: SearchCache::default() })
    }

    /// Grades a submission. A task with an attack may run the search, which can take seconds.
    pub fn grade(&mut self, submission: &Submission) -> Grade {
        let blank = Grade::new(submission, self.exercise.task_count());
        let graded = self.decode(&submission.link).and_then(|steps| self.replay(&steps, &blank));
        let mut grade = graded.unwrap_or_else(|Rejection { status, details }| Grade {
            status,
            details,
            ..blank
        });
        if submission.is_repeated {
            grade.details.push_str(" This name appears more than once.");
        }
        for text in [&mut grade.details, &mut grade.answer] {
            *text = plain(text.trim()).replace(char::is_control, " ");
        }
        grade
    }

    fn steps(&self) -> &[LessonStep] {
        self.exercise.lesson.as_ref().map_or(&[], |lesson| &lesson.steps)
    }

    /// Returns a link's attempts for each step of the exercise.
    fn decode(&self, link: &str) -> Result<Solution, Rejection> {
        let (document, solution) = link::decode_solution(link).map_err(|error| match error {
            _ if link.is_empty() => Rejection::missing("There is no link."),
            link::LinkError::NoScenario => Rejection::missing("The link contains no solution."),
            error => Rejection {
                status: GradeStatus::Damaged,
                details: capitalized(&format!("{error}.")),
            },
        })?;
        let Some(solution) = solution else { return self.solution_from_scenario(document) };

        // An embedded exercise may lack the first steps, so the steps are matched from the end.
        let steps = self.steps();
        let mut aligned = vec![Vec::new(); steps.len().saturating_sub(solution.len())];
        aligned.extend(solution);
        let has_extra_tasks = aligned.len() > steps.len()
            || aligned.iter().zip(steps).any(|(attempts, step)| attempts.len() > step.task_count());
        if has_extra_tasks {
            let details = "The link answers tasks that this exercise does not have.".to_owned();
            return Err(Rejection { status: GradeStatus::OtherExercise, details });
        }
        Ok(aligned)
    }

    /// Accepts a link from the page's Share button, which has a scenario but no answers. That is
    /// enough if the exercise has a single task, and editing the scenario solves it.
    fn solution_from_scenario(&self, document: Document) -> Result<Solution, Rejection> {
        if document.lesson.is_some() && document.scenario == self.exercise.scenario {
            return Err(Rejection::missing("This is a link to the exercise itself."));
        }
        let steps = self.steps();
        let is_edit = |task: &Task| task.ask.is_empty() && task.playhead.is_none();
        let has_edit = steps.iter().flat_map(LessonStep::tasks).any(is_edit);
        if self.exercise.task_count() > 1 || !has_edit {
            return Err(Rejection::missing("The link contains a scenario but no answers."));
        }
        let attempt = Attempt { scenario: document.scenario, choice: None, playhead: None };
        Ok(steps.iter().map(|step| vec![attempt.clone(); step.task_count()]).collect())
    }

    /// Plays the exercise with a student's attempts, and fills in the `blank` grade.
    fn replay(&mut self, solution: &Solution, blank: &Grade) -> Result<Grade, Rejection> {
        let mut score = Score::default();
        let mut previous_solution = None;
        for (step_index, attempts) in solution.iter().enumerate() {
            previous_solution =
                self.replay_step(step_index, attempts, previous_solution, &mut score)?;
        }

        let solved = score.solved;
        let status = match solved {
            0 => GradeStatus::NotSolved,
            _ if solved < blank.tasks => GradeStatus::PartlySolved,
            _ => GradeStatus::Solved,
        };
        let answer = score.answers.join("; ");
        let details = score.details.join(" ");
        Ok(Grade { status, solved, answer, details, ..blank.clone() })
    }

    /// Plays a step's tasks until one is not solved. If all are solved, returns the last attempt,
    /// from which the next step may keep some values.
    fn replay_step<'a>(
        &mut self,
        step_index: usize,
        attempts: &'a [Attempt],
        previous_solution: Option<&Scenario>,
        score: &mut Score,
    ) -> Result<Option<&'a Scenario>, Rejection> {
        let step = self.steps()[step_index].clone();
        let mut start = step.start(previous_solution);
        // The step's own question comes last, if `task_count` includes one.
        let question = Task { ask: step.ask.clone(), ..Task::default() };
        let tasks = step.tasks().chain([&question]).take(step.task_count());

        let mut solution = None;
        for (index, task) in tasks.enumerate() {
            let label = self.task_label(step_index, index);
            let Some(attempt) = attempts.get(index) else {
                score.details.push(format!("{label}No attempt."));
                return Ok(None);
            };

            let Outcome { answer, next } = self.play(task, &start, attempt).map_err(|reason| {
                Rejection::not_permitted(&start, attempt, format!("{label}{reason}"))
            })?;
            if !answer.is_empty() {
                score.answers.push(format!("{label}{answer}"));
            }
            start = match next {
                Ok(next) => next,
                Err(reason) => {
                    score.details.push(format!("{label}{reason}"));
                    return Ok(None);
                }
            };
            score.solved += 1;
            solution = Some(&attempt.scenario);
        }
        Ok(solution)
    }

    /// Returns a prefix such as "Step 2, part 1: ", with only as much detail as the exercise needs.
    fn task_label(&self, step_index: usize, task_index: usize) -> String {
        if self.exercise.task_count() == 1 {
            String::new()
        } else if self.steps()[step_index].task_count() == 1 {
            format!("Step {}: ", step_index + 1)
        } else {
            format!("Step {}, part {}: ", step_index + 1, task_index + 1)
        }
    }

    /// Judges one attempt. Fails with the reason if the task does not permit the attempt.
    fn play(
        &mut self,
        task: &Task,
        start: &Scenario,
        attempt: &Attempt,
    ) -> Result<Outcome, String> {
        // The teacher may have reworded the exercise after handing it out.
        let scenario = Scenario {
            title: start.title.clone(),
            summary: start.summary.clone(),
            ..attempt.scenario.clone()
        };

        if !task.ask.is_empty() {
            let chosen = attempt.choice.and_then(|index| task.ask.get(index));
            let chosen = chosen.ok_or("The link has none of the question's answers.")?;
            // An answer may change the scenario. The link must contain that scenario, even if the
            // answer is wrong.
            let next = chosen.scenario(&self.exercise, start).map_err(|errors| errors.to_string());
            if let Ok(next) = &next {
                edits::check(task, next, &scenario)?;
            }
            let next = if chosen.right { next } else { Err("The answer is wrong.".to_owned()) };
            return Ok(Outcome { answer: chosen.answer.iter().map(Span::text).collect(), next });
        }

        edits::check(task, start, &scenario)?;
        let mut values = edits::describe(task, &scenario);
        values.extend(attempt.playhead.map(|at| format!("playhead = {at}")));
        let next = check_limits(task, start, &scenario)
            .and_then(|()| judge(task, &scenario, attempt.playhead))
            .map_err(|unmet| unmet.feedback)
            .and_then(|()| self.attack(task, scenario));
        Ok(Outcome { answer: values.join(", "), next })
    }

    /// Returns the scenario that the next task starts with, or the feedback of a failed attack.
    fn attack(&mut self, task: &Task, attempt: Scenario) -> Result<Scenario, String> {
        if !task.has_attack() {
            return Ok(attempt);
        }
        // The search is expensive, so it runs only if the task's own schedules decide nothing.
        let result = attack(task, &attempt, None)
            .or_else(|| attack(task, &attempt, self.search(&attempt)))
            .ok_or("The attack cannot run.")?;
        if result.passed { Ok(result.next) } else { Err(result.feedback) }
    }

    /// Searches a scenario once. Returns `None` if it is invalid.
    fn search(&mut self, scenario: &Scenario) -> Option<&leaseline_analysis::explore::Conclusion> {
        if self.searches.get(scenario).is_none() {
            self.searches.insert(
                scenario,
                super::attack::search(scenario, leaseline_analysis::explore::Options::default())
                    .ok()?,
            );
        }
        self.searches.get(scenario)
    }
}

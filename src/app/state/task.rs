//! Runs a lesson's tasks: attempts, answers, attacks and demonstrations.

use crate::app::document::version::Version;
use crate::app::document::{OpenDocument, RunEnd};
use crate::app::edit::Edit;
use crate::app::lesson::animation::{Animation, interpolate};
use crate::app::lesson::attack::{AttackReel, FrameOutcome};
use crate::app::lesson::progress::TaskStatus;
use crate::app::lesson::{OpenLesson, TaskCommand};
use crate::app::run::ShownScenario;
use crate::app::state::App;
use leaseline::course::judge::{self, Attack, SearchResult, Volley};
use leaseline::scenario::{Control, Scenario, Span, Task, print};
use leaseline::sim::time::Instant;
use leaseline::{Answer, Verdict};
use leaseline_draw::Shared;
use leaseline_worker::DesignState;
use std::rc::Rc;

/// The parts of the app that a task changes.
pub(super) struct TaskRunner<'a> {
    lesson: &'a mut OpenLesson,
    document: &'a mut OpenDocument,
    playhead: &'a mut Instant,
}

impl App {
    /// Returns the task runner for the active lesson.
    pub(super) fn task_runner(&mut self) -> Option<TaskRunner<'_>> {
        let lesson = self.lesson.as_mut().filter(|lesson| !lesson.is_suspended)?;
        Some(TaskRunner {
            lesson,
            document: &mut self.document,
            playhead: &mut self.viewport.playhead,
        })
    }
}

impl TaskRunner<'_> {
    /// Executes a command. Returns `None` if the command does not apply to the current task.
    pub(super) fn apply(&mut self, command: TaskCommand) -> Option<()> {
        if !matches!(command, TaskCommand::Animate(..1.0)) {
            self.finish_animation();
        }
        match command {
            TaskCommand::Answer(index) => self.answer(index)?,
            TaskCommand::Switch { control, option } => {
                let control = self.lesson.controls().get(control)?;
                self.edit(control.select(option, &self.attempt()).ok()?)?;
            }
            TaskCommand::Attack => self.attack(None)?,
            TaskCommand::SearchFinished(_) if !self.lesson.is_searching() => {}
            TaskCommand::SearchFinished(Some(state)) => self.attack(Some(&state))?,
            TaskCommand::SearchFinished(None) => {
                self.set_status(TaskStatus::failed(
                    "The search could not run. Attack again. If that fails too, reload the page, \
                     because the site may have been updated.",
                ));
            }
            TaskCommand::ShowMe => self.demonstrate()?,
            TaskCommand::Hint => self.lesson.progress.shows_hint = true,
            TaskCommand::ShowAttempt => self.lesson.demo = None,
            TaskCommand::Animate(fraction) => self.show_frame(fraction)?,
        }
        Some(())
    }

    /// Sets the initial status of the current task.
    pub(super) fn begin_task(&mut self) {
        let is_ready =
            |task: &Task| task.has_attack() && task.controls.is_empty() && self.judge(task).is_ok();
        if self.lesson.task().is_some_and(is_ready) {
            self.set_status(TaskStatus::ReadyToAttack);
        }
    }

    /// Judges the committed scenario and the playhead if either has changed.
    pub(super) fn judge_changes(&mut self) -> Option<()> {
        let attempt = self.attempt();
        let progress = &self.lesson.progress;
        let has_moved = self.lesson.has_playhead() && progress.playhead != *self.playhead;
        if self.lesson.animation.is_some() || (progress.attempt == attempt && !has_moved) {
            return None;
        }
        self.judge_attempt()
    }

    fn judge_attempt(&mut self) -> Option<()> {
        let attempt = self.attempt();
        let progress = &mut self.lesson.progress;
        progress.attempt = attempt.clone();
        progress.playhead = *self.playhead;
        progress.is_protected = false;
        progress.survived = None;
        self.lesson.demo = None;
        let task = self.lesson.task()?.clone();
        if !task.ask.is_empty() {
            // The reply to a wrong answer describes a run that is no longer on display.
            if !self.lesson.is_solved() {
                self.set_status(TaskStatus::Unattempted);
            }
            return Some(());
        }
        match self.judge(&task) {
            Ok(()) if task.has_attack() => self.set_status(TaskStatus::ReadyToAttack),
            Ok(()) => {
                let sweep = task.goals.iter().find_map(|goal| goal.sweep.as_ref());
                if let Some(sweep) = sweep.filter(|_| !self.lesson.is_solved()) {
                    let scenarios = sweep.scenarios(&attempt).and_then(Iterator::collect);
                    self.animate(Animation::Sweep(scenarios.unwrap_or_default()));
                }
                self.complete_task(attempt);
            }
            // The successful attack left its schedule behind, and the goals were not set for that.
            Err(_)
                if task.has_attack()
                    && !task.wants_protection()
                    && !self.lesson.needs_solution() =>
            {
                self.set_status(TaskStatus::Solved);
            }
            Err(unmet) => {
                // The course words its own feedback for each way of missing a goal.
                let direction = (self.lesson.is_exercise())
                    .then(|| judge::suggest_direction(&task, &attempt, Some(*self.playhead)));
                self.set_status(TaskStatus::failed(match direction.flatten() {
                    Some(direction) => format!("{} {direction}", unmet.feedback),
                    None => unmet.feedback,
                }));
                // Skip a counterexample that would move a handle that the student controls.
                let example = unmet
                    .example
                    .filter(|example| controls_match(&task.controls, example, &attempt));
                self.show_demo(*example?);
            }
        }
        Some(())
    }

    fn judge(&self, task: &Task) -> Result<(), judge::UnmetGoal> {
        // A handle stops at its limits, but an input field does not.
        judge::check_limits(task, &self.lesson.progress.task_start, &self.attempt())?;
        judge::judge(task, &self.attempt(), Some(*self.playhead))
    }

    fn answer(&mut self, index: usize) -> Option<()> {
        let lesson = &self.lesson;
        let answer = self.lesson.answers().get(index)?.clone();
        self.load(answer.scenario(&lesson.source.document, &lesson.progress.task_start).ok()?)?;
        self.lesson.progress.chosen_answers.push(index);
        if answer.right {
            self.complete_task(self.attempt());
        } else {
            self.set_status(TaskStatus::Failed(answer.reply));
        }
        self.lesson.truncate(self.document.shown());
        Some(())
    }

    fn attack(&mut self, search: Option<&DesignState>) -> Option<()> {
        let task = self.lesson.task().filter(|task| task.has_attack())?;
        let attempt = self.attempt();
        let is_harmful = self.document.shown().run().report.verdict == Verdict::Violated;
        let attack = match self.judge(task) {
            Ok(()) => judge::attack(task, &attempt, search.map(search_result).as_ref()),
            // The student's own run defeats the design, and the goal says how to go on.
            Err(unmet) if is_harmful && task.wants_protection() => Some(Attack {
                passed: false,
                feedback: unmet.feedback,
                replay: Some(Scenario::clone(&attempt)),
                next: Scenario::clone(&attempt),
            }),
            Err(_) => {
                self.lesson.progress.was_defeated = true;
                return self.judge_attempt();
            }
        };
        let Some(attack) = attack else {
            self.lesson.demo = None;
            self.set_status(TaskStatus::Searching);
            return Some(());
        };
        // An attack that could not run has no schedules to show.
        let volley = match attack.replay.is_some() || search.is_some() {
            true => Volley::new(self.lesson.step(), task, &attempt),
            false => Volley::default(),
        };
        let searched = search.map_or(0, |search| search.survived);
        let Some(reel) = AttackReel::new(&attempt, attack.clone(), volley, searched) else {
            return self.apply_attack(&attack);
        };
        self.set_status(TaskStatus::ReadyToAttack);
        self.animate(Animation::Attack(Box::new(reel)));
        self.show_frame(0.0)
    }

    /// Applies the outcome of an attack that has played. A win stays on the write that was stopped.
    fn finish_attack(&mut self, reel: &AttackReel) -> Option<()> {
        self.apply_attack(&reel.attack)?;
        if self.lesson.is_solved() && self.lesson.progress.is_protected {
            self.lesson.progress.survived = Some(reel.survived);
            let last = reel.frame_at(1.0);
            if last.outcome == FrameOutcome::Stopped && last.shown.scenario != self.attempt() {
                self.lesson.progress.attack_run = Some(last.shown.scenario.clone());
                self.lesson.demo = Some(last.shown.clone());
            }
        }
        Some(())
    }

    /// Applies the outcome of an attack.
    fn apply_attack(&mut self, attack: &Attack) -> Option<()> {
        let attempt = self.attempt();
        self.load(attack.next.clone())?;
        if let Some(replay) = attack.replay.as_ref().filter(|replay| **replay != *attempt) {
            self.lesson.progress.attack_run = Some(Rc::new(replay.clone()));
            self.show_demo(replay.clone());
        }
        if attack.passed {
            self.lesson.progress.is_protected = self.lesson.task()?.wants_protection();
            self.complete_task(attempt);
        } else {
            self.lesson.progress.was_defeated = true;
            self.set_status(TaskStatus::failed(&attack.feedback));
        }
        Some(())
    }

    /// Performs the next action of the solution: an answer, a gesture or the attack.
    fn demonstrate(&mut self) -> Option<()> {
        if !self.lesson.has_solution() {
            return self.attack(None);
        }
        if let Some(right) = self.lesson.answers().iter().position(|answer| answer.right) {
            return self.answer(right);
        }
        let task = self.lesson.task()?;
        let start = &self.lesson.progress.task_start;
        let solution = match &task.answer {
            Some(answer) => Rc::new(answer.apply(start).ok()?),
            None => self.attempt(),
        };
        let target = task.playhead.as_ref().and_then(|bounds| bounds.min.or(bounds.max));
        let playhead = target.unwrap_or(*self.playhead);
        if solution == self.attempt() && playhead == *self.playhead {
            return if task.has_attack() { self.attack(None) } else { self.judge_attempt() };
        }
        let to = Shared::new(ShownScenario::new(solution).ok()?);
        let only_switches = target.is_none() && task.controls.iter().all(Control::is_switch);
        self.animate(Animation::Solution { to, playhead });
        if only_switches {
            self.finish_animation();
        }
        Some(())
    }

    /// Advances to the step's next task, or marks the step as solved.
    fn complete_task(&mut self, solution: Rc<Scenario>) {
        let lesson = &mut *self.lesson;
        lesson.progress.record_solution(&lesson.step().clone(), &solution);
        if lesson.progress.task_index + 1 >= lesson.step().tasks().count() {
            lesson.progress.solution = Some(solution);
            return self.set_status(TaskStatus::Solved);
        }
        let success_text = lesson.task().and_then(|task| task.done.clone());
        let reply = lesson.chosen_answer().map(|answer| answer.reply.clone());
        let result = success_text.as_deref().map(with_instruction).or(reply);
        lesson.progress.next_task(result.unwrap_or_default());
        self.document.clear_history();
        self.begin_task();
    }

    fn animate(&mut self, animation: Animation) {
        self.lesson.demo = None;
        self.lesson.animation = Some(Shared::new(animation));
    }

    fn show_frame(&mut self, fraction: f64) -> Option<()> {
        let animation = self.lesson.animation.clone()?;
        if let Animation::Solution { playhead, .. } = *animation {
            let from = self.lesson.progress.playhead.micros();
            *self.playhead = Instant::from_micros(interpolate(from, playhead.micros(), fraction));
        }
        let frame = animation.frame(self.document.shown(), self.lesson.controls(), fraction)?;
        self.lesson.demo = Some(frame);
        Some(())
    }

    /// Skips to the end of the animation, if one is playing.
    pub(super) fn finish_animation(&mut self) -> Option<()> {
        let animation = self.lesson.animation.take()?;
        self.lesson.demo = None;
        match &*animation {
            Animation::Solution { to, playhead } => {
                *self.playhead = *playhead;
                self.edit(Scenario::clone(&to.scenario))
            }
            Animation::Attack(reel) => self.finish_attack(reel),
            Animation::Sweep(_) => Some(()),
        }
    }

    /// Makes `scenario` the student's attempt, as one undo step, and judges it.
    fn edit(&mut self, scenario: Scenario) -> Option<()> {
        let edit = Edit::Replace(Rc::new(scenario.clone()), "Changed the design".to_owned());
        self.document.preview(edit, scenario, false, RunEnd::Fixed).ok()?;
        self.document.commit();
        self.judge_changes()
    }

    /// Makes `scenario` the student's attempt without judging it, and clears the undo history.
    fn load(&mut self, scenario: Scenario) -> Option<()> {
        let scenario = Rc::new(scenario);
        let progress = &mut self.lesson.progress;
        let edited = scenario != progress.start;
        let version =
            Version { edited, scenario: scenario.clone(), ..self.document.version().clone() };
        *self.document = OpenDocument::new(version).ok()?;
        if progress.attempt != scenario {
            progress.attempt = scenario;
            progress.is_protected = false;
        }
        self.lesson.demo = None;
        Some(())
    }

    fn show_demo(&mut self, example: Scenario) {
        if example != *self.attempt() {
            self.lesson.demo = ShownScenario::new(Rc::new(example)).ok().map(Shared::new);
        }
    }

    fn set_status(&mut self, status: TaskStatus) {
        self.lesson.progress.status = status;
    }

    fn attempt(&self) -> Rc<Scenario> {
        self.document.version().scenario.clone()
    }
}

/// Returns `true` if every control has the same value in both scenarios.
fn controls_match(controls: &[Control], first: &Scenario, second: &Scenario) -> bool {
    let first = print(first);
    let second = print(second);
    let mut paths = controls.iter().filter_map(|control| control.path.as_deref());
    paths.all(|path| first.pointer(path) == second.pointer(path))
}

fn search_result(state: &DesignState) -> SearchResult {
    let assumes = state.assumes.iter().map(|assumption| judge::StatedAssumption {
        id: assumption.id.clone(),
        sentence: assumption.sentence.clone(),
        counterexample: assumption.counterexample.clone(),
    });
    SearchResult {
        answer: state.answer.unwrap_or(Answer::NotKnown),
        sentence: state.sentence.clone(),
        counterexample: state.counterexample.as_deref().cloned(),
        assumes: assumes.collect(),
    }
}

/// Parses the text that leads to the next task, in which `**text**` is the instruction.
fn with_instruction(text: &str) -> Vec<Span> {
    let span = |(index, part): (usize, &str)| {
        let text = Span::Text(part.to_owned());
        if index % 2 == 1 { Span::Strong(vec![text]) } else { text }
    };
    text.split("**").enumerate().map(span).collect()
}

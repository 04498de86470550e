//! Runs a lesson's tasks: attempts, answers, attacks and demonstrations.
//!
//! The student's *attempt* is the committed scenario. It is judged against the task's goals after
//! every change. Some tasks then need an *attack*, which runs the attempt under other pauses and
//! faults (*schedules*). A task that wants protection is solved if the attack fails, and any other
//! if the attack does harm. An attack goes through these stages:
//!
//! 1. [`TaskRunner::attack`] asks the judge. If the judge needs the explorer, the status becomes
//!    `Searching` until the worker's result arrives.
//! 2. An animation plays some of the schedules.
//! 3. [`TaskRunner::finish_attack`] applies the outcome.
//!
//! A *demo* is a scenario that is drawn in place of the attempt, such as a frame of an animation.
//!
//! A command that does not apply to the current task does nothing. An error means that the command
//! applied, but produced an invalid scenario.

use crate::app::document::version::Version;
use crate::app::document::{Gesture, OpenDocument, RunEnd};
use crate::app::edit::Edit;
use crate::app::lesson::animation::{Animation, interpolate};
use crate::app::lesson::attack::{AttackReel, FrameOutcome};
use crate::app::lesson::progress::TaskStatus;
use crate::app::lesson::{OpenLesson, TaskCommand};
use crate::app::run::ShownScenario;
use crate::app::state::App;
use leaseline_course::judge::{self, Attack, UnmetGoal, Volley};
use leaseline_draw::Shared;
use leaseline_engine::Verdict;
use leaseline_engine::scenario::{Control, Errors, Scenario, Span, Task, print};
use leaseline_engine::sim::time::Instant;
use leaseline_worker::DesignState;
use std::rc::Rc;

/// The parts of the app that a task changes.
pub(super) struct TaskRunner<'a> {
    lesson: &'a mut OpenLesson,
    document: &'a mut OpenDocument,
    playhead: &'a mut Instant,
}

impl App {
    /// Performs `action` on the active lesson, if there is one. An error is shown in a notice.
    pub(super) fn run_task(
        &mut self,
        action: impl FnOnce(&mut TaskRunner<'_>) -> Result<(), Errors>,
    ) {
        let Some(lesson) = self.lesson.as_mut().filter(|lesson| !lesson.is_suspended) else {
            return;
        };
        let mut runner = TaskRunner {
            lesson,
            document: &mut self.document,
            playhead: &mut self.viewport.playhead,
        };
        let attempt_before = runner.attempt();
        match action(&mut runner) {
            Err(errors) => self.panels.notify(errors),
            // As after any other edit, an error about the previous scenario is out of date.
            Ok(()) if runner.attempt() != attempt_before => self.panels.clear_errors(),
            Ok(()) => {}
        }
    }
}

impl TaskRunner<'_> {
    /// Executes a command.
    pub(super) fn apply(&mut self, command: TaskCommand) -> Result<(), Errors> {
        let continues_animation =
            matches!(command, TaskCommand::Animate(fraction) if fraction < 1.0);
        if !continues_animation {
            self.finish_animation()?;
        }

        match command {
            TaskCommand::Answer(index) => self.answer(index)?,
            TaskCommand::Switch { control, option } => self.set_switch(control, option)?,
            TaskCommand::Attack => self.attack(None)?,
            // No attack is waiting for this search.
            TaskCommand::SearchFinished(_) if !self.lesson.is_searching() => {}
            TaskCommand::SearchFinished(Some(search)) => self.attack(Some(&search))?,
            TaskCommand::SearchFinished(None) => {
                self.set_status(TaskStatus::failed(
                    "The search could not run. Attack again. If that fails too, reload the page, \
                     because the site may have been updated.",
                ));
            }
            TaskCommand::ShowMe => self.demonstrate()?,
            TaskCommand::Hint => self.lesson.progress.shows_hint = true,
            TaskCommand::ShowAttempt => self.show_attempt(),
            TaskCommand::Animate(fraction) => self.show_frame(fraction),
        }
        Ok(())
    }

    /// Shows the student's own run again. The feedback must then stop describing the attack's.
    fn show_attempt(&mut self) {
        let Some(demo) = self.lesson.demo.take() else { return };
        let has_failed = matches!(self.lesson.progress.status, TaskStatus::Failed(_));
        if has_failed && self.lesson.is_attack_run(&demo.scenario) {
            self.set_status(TaskStatus::failed(
                "This is your own run. The attack found another that does harm, so change the \
                 design and attack again.",
            ));
        }
    }

    /// Sets the initial status of the current task.
    pub(super) fn begin_task(&mut self) {
        let Some(task) = self.lesson.task() else { return };
        // Without controls, there is nothing for the student to do before the attack.
        if task.has_attack() && task.controls.is_empty() && self.judge(task).is_ok() {
            self.set_status(TaskStatus::ReadyToAttack);
        }
    }

    /// Judges the committed scenario and the playhead if either has changed.
    pub(super) fn judge_changes(&mut self) -> Result<(), Errors> {
        let progress = &self.lesson.progress;
        let playhead_moved = self.lesson.has_playhead() && progress.playhead != *self.playhead;
        let has_changed = playhead_moved || progress.attempt != self.attempt();
        if has_changed && self.lesson.animation.is_none() {
            self.judge_attempt()?;
        }
        Ok(())
    }

    /// Records the committed scenario and the playhead as the latest attempt, and sets its status.
    fn judge_attempt(&mut self) -> Result<(), Errors> {
        self.lesson.progress.attempt = self.attempt();
        self.lesson.progress.playhead = *self.playhead;
        self.lesson.progress.is_protected = false;
        self.lesson.progress.survived = None;
        self.lesson.demo = None;

        let Some(task) = self.lesson.task().cloned() else { return Ok(()) };
        // A question is solved by an answer, never by an edit.
        if !task.ask.is_empty() {
            // The reply to a wrong answer describes a run that is no longer on display.
            if !self.lesson.is_solved() {
                self.set_status(TaskStatus::Unattempted);
            }
            return Ok(());
        }

        let was_solved_by_attack =
            task.has_attack() && !task.wants_protection() && !self.lesson.needs_solution();
        match self.judge(&task) {
            Ok(()) if task.has_attack() => self.set_status(TaskStatus::ReadyToAttack),
            Ok(()) => self.accept_attempt(&task)?,
            // The successful attack left its schedule behind, and the goals were not set for that.
            Err(_) if was_solved_by_attack => self.set_status(TaskStatus::Solved),
            Err(unmet) => self.reject_attempt(&task, unmet)?,
        }
        Ok(())
    }

    /// Completes the task. If a goal is a sweep, which tries a range of values, a new solution
    /// plays one run for each value.
    fn accept_attempt(&mut self, task: &Task) -> Result<(), Errors> {
        let attempt = self.attempt();
        let was_solved = self.lesson.is_solved();
        self.complete_task(attempt.clone());

        let sweep = task.goals.iter().find_map(|goal| goal.sweep.as_ref());
        if !was_solved && let Some(sweep) = sweep {
            let scenarios = sweep.scenarios(&attempt)?.collect::<Result<_, _>>()?;
            self.animate(Animation::Sweep(scenarios));
        }
        Ok(())
    }

    /// Shows the feedback for an unmet goal, and its counterexample if it has one.
    fn reject_attempt(&mut self, task: &Task, unmet: UnmetGoal) -> Result<(), Errors> {
        let attempt = self.attempt();
        let mut feedback = unmet.feedback;
        // A teacher's exercise gets a hint such as "Try a longer pause." The course words its own
        // feedback for each way of missing a goal.
        if self.lesson.is_exercise()
            && let Some(direction) = judge::suggest_direction(task, &attempt, Some(*self.playhead))
        {
            feedback = format!("{feedback} {direction}");
        }
        self.set_status(TaskStatus::failed(feedback));

        // Skip a counterexample that would move a handle that the student controls.
        if let Some(example) = unmet.example
            && controls_match(&task.controls, &example, &attempt)
        {
            self.show_demo(*example)?;
        }
        Ok(())
    }

    fn judge(&self, task: &Task) -> Result<(), UnmetGoal> {
        // A handle stops at its limits, but an input field does not.
        judge::check_limits(task, &self.lesson.progress.task_start, &self.attempt())?;
        judge::judge(task, &self.attempt(), Some(*self.playhead))
    }

    /// Selects an option of one of the task's switches, both by index.
    fn set_switch(&mut self, control: usize, option: usize) -> Result<(), Errors> {
        let Some(switch) = self.lesson.controls().get(control) else { return Ok(()) };
        if option >= switch.options.len() {
            return Ok(());
        }
        let switched = switch.select(option, &self.attempt())?;
        self.edit(switched)
    }

    /// Chooses the answer at `index`, and shows the scenario that goes with it.
    fn answer(&mut self, index: usize) -> Result<(), Errors> {
        let Some(answer) = self.lesson.answers().get(index).cloned() else { return Ok(()) };
        let task_start = &self.lesson.progress.task_start;
        let scenario = answer.scenario(&self.lesson.source.document, task_start)?;
        self.load(scenario)?;

        self.lesson.progress.chosen_answers.push(index);
        if answer.right {
            self.complete_task(self.attempt());
        } else {
            self.set_status(TaskStatus::Failed(answer.reply));
        }
        self.lesson.truncate(self.document.shown());
        Ok(())
    }

    /// Attacks the attempt. If the outcome depends on a search, this only sets the status to
    /// [`TaskStatus::Searching`], and is called again with the finished `search`.
    fn attack(&mut self, search: Option<&DesignState>) -> Result<(), Errors> {
        let Some(task) = self.lesson.task().filter(|task| task.has_attack()) else { return Ok(()) };
        let attempt = self.attempt();
        let is_harmful = self.document.shown().run().report.verdict == Verdict::Harmful;
        let attack = match self.judge(task) {
            Ok(()) => judge::attack(task, &attempt, search.map(|it| &it.conclusion)),
            // The student's own run defeats the design, and the goal says how to go on.
            Err(unmet) if is_harmful && task.wants_protection() => Some(Attack {
                passed: false,
                feedback: unmet.feedback,
                replay: Some(Scenario::clone(&attempt)),
                next: Scenario::clone(&attempt),
            }),
            // An attempt that misses a goal is not worth attacking. Show that goal's feedback.
            Err(_) => {
                self.lesson.progress.was_defeated = true;
                return self.judge_attempt();
            }
        };
        // The judge cannot decide without a search.
        let Some(attack) = attack else {
            self.lesson.demo = None;
            self.set_status(TaskStatus::Searching);
            return Ok(());
        };

        self.play_attack(attack, search)
    }

    /// Starts the animation of an attack that has been judged. If there is nothing to show, applies
    /// the outcome immediately.
    fn play_attack(&mut self, attack: Attack, search: Option<&DesignState>) -> Result<(), Errors> {
        let Some(task) = self.lesson.task() else { return Ok(()) };
        let attempt = self.attempt();

        // The volley is a handful of harmless schedules that are played before the outcome.
        // An attack that could not run has no schedules to show.
        let has_run = attack.replay.is_some() || search.is_some();
        let volley = if has_run {
            Volley::new(self.lesson.step(), task, &attempt)
        } else {
            Volley::default()
        };
        let survived_in_search =
            search.map(|it| it.conclusion.coverage).map_or(0, |it| it.schedules - it.harmful);
        let Some(reel) = AttackReel::new(&attempt, attack.clone(), volley, survived_in_search)
        else {
            return self.apply_attack(&attack);
        };

        // The outcome is applied when the animation ends.
        self.set_status(TaskStatus::ReadyToAttack);
        self.animate(Animation::Attack(Box::new(reel)));
        self.show_frame(0.0);
        Ok(())
    }

    /// Applies the outcome of an attack that has played. If the design survived, the write that it
    /// stopped last stays on display.
    fn finish_attack(&mut self, reel: &AttackReel) -> Result<(), Errors> {
        self.apply_attack(&reel.attack)?;
        if self.lesson.is_solved() && self.lesson.progress.is_protected {
            self.lesson.progress.survived = Some(reel.survived);
            let last = reel.frame_at(1.0);
            if last.outcome == FrameOutcome::Stopped && last.shown.scenario != self.attempt() {
                self.lesson.progress.attack_run = Some(last.shown.scenario.clone());
                self.lesson.demo = Some(last.shown.clone());
            }
        }
        Ok(())
    }

    /// Sets the status from the outcome of an attack, and shows its harmful schedule, if any.
    fn apply_attack(&mut self, attack: &Attack) -> Result<(), Errors> {
        let attempt = self.attempt();
        self.load(attack.next.clone())?;
        if let Some(replay) = &attack.replay
            && *replay != *attempt
        {
            self.lesson.progress.attack_run = Some(Rc::new(replay.clone()));
            self.show_demo(replay.clone())?;
        }

        if attack.passed {
            self.lesson.progress.is_protected =
                self.lesson.task().is_some_and(Task::wants_protection);
            self.complete_task(attempt);
        } else {
            self.lesson.progress.was_defeated = true;
            self.set_status(TaskStatus::failed(&attack.feedback));
        }
        Ok(())
    }

    /// Performs the next action of the solution: an answer, a gesture or the attack.
    fn demonstrate(&mut self) -> Result<(), Errors> {
        // Without a known solution, the attack is the only thing left to show.
        if !self.lesson.has_solution() {
            return self.attack(None);
        }
        if let Some(right) = self.lesson.answers().iter().position(|answer| answer.right) {
            return self.answer(right);
        }

        let Some(task) = self.lesson.task() else { return Ok(()) };
        let solution = match &task.answer {
            Some(answer) => Rc::new(answer.apply(&self.lesson.progress.task_start)?),
            None => self.attempt(),
        };
        // The goal is a range of instants, which may be open on one side. Either bound solves it.
        let playhead_goal = task.playhead.as_ref().and_then(|bounds| bounds.min.or(bounds.max));
        let playhead = playhead_goal.unwrap_or(*self.playhead);
        let is_in_place = solution == self.attempt() && playhead == *self.playhead;
        if is_in_place {
            return if task.has_attack() { self.attack(None) } else { self.judge_attempt() };
        }

        // A switch has no positions in between, so there is no motion to watch.
        let only_switches = playhead_goal.is_none() && task.controls.iter().all(Control::is_switch);
        let to = Shared::new(ShownScenario::new(solution)?);
        self.animate(Animation::Solution { to, playhead });
        if only_switches {
            self.finish_animation()?;
        }
        Ok(())
    }

    /// Advances to the step's next task, or marks the step as solved.
    fn complete_task(&mut self, solution: Rc<Scenario>) {
        let step = self.lesson.step().clone();
        self.lesson.progress.record_solution(&step, &solution);
        let is_last_task = self.lesson.progress.task_index + 1 >= step.tasks().count();
        if is_last_task {
            self.lesson.progress.solution = Some(solution);
            self.set_status(TaskStatus::Solved);
            return;
        }

        let done_text = self.lesson.task().and_then(|task| task.done.as_deref());
        let reply = self.lesson.chosen_answer().map(|answer| answer.reply.clone());
        let success_text = done_text.map(with_instruction).or(reply);
        self.lesson.progress.next_task(success_text.unwrap_or_default());
        self.document.clear_history();
        self.begin_task();
    }

    fn animate(&mut self, animation: Animation) {
        self.lesson.demo = None;
        self.lesson.animation = Some(Shared::new(animation));
    }

    /// Shows the animation, if one is playing, at `fraction` (0 to 1) of the way.
    fn show_frame(&mut self, fraction: f64) {
        let Some(animation) = self.lesson.animation.clone() else { return };
        if let Animation::Solution { playhead, .. } = *animation {
            let from = self.lesson.progress.playhead.micros();
            *self.playhead = Instant::from_micros(interpolate(from, playhead.micros(), fraction));
        }
        // A scenario between two valid ones can be invalid. The previous frame then stays.
        let frame = animation.frame(self.document.shown(), self.lesson.controls(), fraction);
        if frame.is_some() {
            self.lesson.demo = frame;
        }
    }

    /// Skips to the end of the animation, if one is playing.
    pub(super) fn finish_animation(&mut self) -> Result<(), Errors> {
        let Some(animation) = self.lesson.animation.take() else { return Ok(()) };
        self.lesson.demo = None;
        match &*animation {
            Animation::Solution { to, playhead } => {
                *self.playhead = *playhead;
                self.edit(Scenario::clone(&to.scenario))
            }
            Animation::Attack(reel) => self.finish_attack(reel),
            Animation::Sweep(_) => Ok(()),
        }
    }

    /// Makes `scenario` the student's attempt, as one undo step, and judges it.
    fn edit(&mut self, scenario: Scenario) -> Result<(), Errors> {
        let edit = Edit::Replace(Rc::new(scenario.clone()), "Changed the design".to_owned());
        self.document.preview(edit, scenario, Gesture::Other, RunEnd::Fixed)?;
        self.document.commit();
        self.judge_changes()
    }

    /// Makes `scenario` the student's attempt without judging it, and clears the undo history.
    fn load(&mut self, scenario: Scenario) -> Result<(), Errors> {
        let scenario = Rc::new(scenario);
        let progress = &mut self.lesson.progress;
        let edited = scenario != progress.start;
        let version =
            Version { edited, scenario: scenario.clone(), ..self.document.version().clone() };
        *self.document = OpenDocument::new(version)?;

        if progress.attempt != scenario {
            progress.attempt = scenario;
            progress.is_protected = false;
        }
        self.lesson.demo = None;
        Ok(())
    }

    /// Displays `example` in place of the attempt, unless they are the same.
    fn show_demo(&mut self, example: Scenario) -> Result<(), Errors> {
        if example != *self.attempt() {
            self.lesson.demo = Some(Shared::new(ShownScenario::new(Rc::new(example))?));
        }
        Ok(())
    }

    fn set_status(&mut self, status: TaskStatus) {
        self.lesson.progress.status = status;
    }

    /// Returns the student's attempt, which is the committed scenario.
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

/// Parses the text that leads to the next task, in which `**text**` is the instruction.
fn with_instruction(text: &str) -> Vec<Span> {
    let mut spans = Vec::new();
    for (index, part) in text.split("**").enumerate() {
        let span = Span::Text(part.to_owned());
        let is_between_markers = index % 2 == 1;
        spans.push(if is_between_markers { Span::Strong(vec![span]) } else { span });
    }
    spans
}

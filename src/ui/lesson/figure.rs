//! The card around a lesson's timeline, with the data summary, switches and badge on top.
//!
//! The badge gives the run's verdict. An *attack* tests the student's design against one fault
//! after another. While it plays, the card shows the current fault and its outcome instead.

use crate::app::command::Command;
use crate::app::describe::{capitalized, typeset};
use crate::app::lesson::attack::{AttackFrame, FrameOutcome};
use crate::app::lesson::{OpenLesson, TaskCommand, plain_text};
use crate::app::state::App;
use crate::ui::lesson::targets::Shield;
use crate::ui::widgets::{
    Announcer, Switch, SwitchButton, caption, option_switch, play_button, rating_icon,
    verdict_glyph,
};
use leaseline_analysis::sweep::{OutcomeClass, RunOutcome};
use leaseline_draw::render::{KEY_HINT, summary};
use leaseline_draw::view::Summary;
use leaseline_engine::scenario::{AnswerStyle, Control};
use leaseline_engine::{Rating, Verdict};
use yew::prelude::*;

/// Renders the card around `timeline`. A step with a recap has no drawing.
pub(crate) fn lesson_figure(
    app: &App,
    lesson: &OpenLesson,
    timeline: Html,
    dispatch: &Callback<Command>,
) -> Html {
    if !lesson.step().recap.is_empty() {
        return Html::default();
    }

    // The row above the drawing keeps its height while a step's switches come and go.
    let has_switches = lesson.step().tasks().any(|task| {
        task.label.is_some() || task.controls.iter().any(|it| it.is_switch() && it.lane.is_none())
    });
    let class = classes!(
        "lesson-drawing",
        lesson.has_playhead().then_some("has-playhead"),
        has_switches.then_some("has-switches")
    );
    let top_switches = switches(lesson)
        .filter(|switch| switch.lane.is_none())
        .map(|switch| option_switch(&switch, dispatch));
    html! {
        <section {class} aria-label="Timeline">
            <div class="drawing-top">
                <div class="switches">{ for top_switches }</div>
                if lesson.answer_style() == Some(AnswerStyle::Lanes) {
                    <Shield label={answer_label(lesson)} dispatch={dispatch.clone()} />
                }
                { outcome(app, lesson) }
                <div class="drawing-playback">
                    { caption(app) }
                    { play_button(app.viewport.playback.playing, dispatch) }
                </div>
            </div>
            { timeline }
            <p class="key-hint" aria-hidden="true">{ KEY_HINT }</p>
            <Announcer key={format!("{}{}", lesson.title(), lesson.index())} testid="spoken-outcome"
                text={spoken_outcome(app, lesson)} />
        </section>
    }
}

/// Says what the drawing shows of the outcome, or returns `None` during an animation or a playback.
fn spoken_outcome(app: &App, lesson: &OpenLesson) -> Option<String> {
    if lesson.animation.is_some() || app.now().is_some() {
        return None;
    }
    let run = lesson.truncated().unwrap_or(app.drawn_scenario()).run();
    let badge = Badge::of(app, lesson, run.report.verdict).map(Badge::text);
    // The writes of a run that stops early have no outcome yet.
    let writes = RunOutcome::of(run, None)
        .filter(|it| lesson.visible_until().is_none() && it.class != OutcomeClass::CutOff);
    let summaries = Summary::all(run, lesson.visible_until());
    let data = summaries.iter().map(spoken_summary);
    let parts = badge.into_iter().chain(writes.map(|outcome| outcome.label)).chain(data);
    let sentences: Vec<_> = parts.map(|part| capitalized(part.trim()) + ".").collect();
    Some(typeset(&sentences.join(" ")))
}

/// Adds the punctuation that the summary's type sizes stand for: "Final balance: $150; should be $170".
fn spoken_summary(Summary { prefix, value, note, .. }: &Summary) -> String {
    if prefix.is_empty() {
        return format!("{value} {note}");
    }
    let colon = if prefix.contains(':') { "" } else { ":" };
    let separator = if note.starts_with(char::is_alphanumeric) { "; " } else { " " };
    format!("{prefix}{colon} {value}{separator}{note}")
}

/// Renders the state of the data and the badge, or the progress of an attack.
pub(super) fn outcome(app: &App, lesson: &OpenLesson) -> Html {
    let drawn = app.drawn_scenario();
    let run = lesson.truncated().unwrap_or(drawn).run();
    // The summary describes the data at this instant, or at the end of the run for `None`.
    let playhead = lesson.has_playhead().then_some(app.viewport.playhead);
    let at = app.now().or(playhead).or(lesson.visible_until());

    let badge = Badge::of(app, lesson, run.report.verdict);
    let is_attack_run = lesson.is_attack_run(&drawn.scenario);
    let attack = lesson.attack_frame();
    // The warning about the damage gives way to a badge or to the attack's line.
    let shows_cost = attack.is_none() && badge.is_none();
    let at_end = None;
    html! {
        <div class="drawing-outcome">
            if let Some(frame) = attack {
                // The attempt's summary is invisible, but keeps the row at one height.
                <div class="attack-fault">
                    { summary(app.shown().run(), at_end, shows_cost) }
                    <b data-testid="attack-fault">{ &frame.fault }</b>
                </div>
            } else {
                { summary(drawn.run(), at, shows_cost) }
            }
            if let Some(frame) = attack {
                { attack_line(frame) }
            } else if let Some(badge) = badge {
                { badge.render(is_attack_run) }
            }
        </div>
    }
}

/// What the badge says about the run on display.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Badge {
    Harmful,
    Protected,
}

impl Badge {
    fn of(app: &App, lesson: &OpenLesson, verdict: Verdict) -> Option<Self> {
        let is_in_playback = app.now().is_some();
        if lesson.step().hides("badge") || is_in_playback {
            return None;
        }
        if verdict == Verdict::Harmful {
            return Some(Self::Harmful);
        }

        // Only an attack can show that a design is protected. Until then, a harmless run has no
        // badge. The result applies to the student's design, and not to a demo on display.
        let drawn = &app.drawn_scenario().scenario;
        let is_students_design = *drawn == lesson.progress.attempt || lesson.is_attack_run(drawn);
        (lesson.progress.is_protected && is_students_design).then_some(Self::Protected)
    }

    fn text(self) -> String {
        match self {
            Self::Harmful => "Harmful".to_owned(),
            Self::Protected => format!("Design: {}", Rating::Protected.title()),
        }
    }

    fn render(self, is_attack_run: bool) -> Html {
        let is_harmful = self == Self::Harmful;
        html! {
            <span class={classes!("lesson-badge", is_harmful.then_some("is-harmful"))}
                data-testid="badge">
                if is_harmful {
                    { verdict_glyph(Verdict::Harmful, true, 22) }
                } else {
                    { rating_icon(Some(Rating::Protected), 22) }
                }
                <span>
                    if is_attack_run && is_harmful { <small>{ "Attack’s run: " }</small> }
                    { self.text() }
                </span>
            </span>
        }
    }
}

/// Renders the running line of an attack. It is not a live region: it changes too quickly.
fn attack_line(frame: &AttackFrame) -> Html {
    let class = match frame.outcome {
        FrameOutcome::Harmless => Some("is-neutral"),
        FrameOutcome::Stopped => None,
        FrameOutcome::Harmful => Some("is-harmful"),
    };
    html! {
        <span class={classes!("lesson-badge", "attack-line", class)} data-testid="attack-line">
            { &frame.caption }
        </span>
    }
}

/// Returns the current task's switches, including answers that take the form of a switch.
pub(super) fn switches(lesson: &OpenLesson) -> impl Iterator<Item = Switch> {
    let controls = lesson.controls().iter().enumerate().filter(|(_, control)| control.is_switch());
    let switches = controls.map(|(index, control)| control_switch(lesson, index, control));
    let is_answered_by_switch = lesson.answer_style() == Some(AnswerStyle::Switch);
    switches.chain(is_answered_by_switch.then(|| answer_switch(lesson)))
}

/// Returns the switch for the control at `control_index` of the current task.
fn control_switch(lesson: &OpenLesson, control_index: usize, control: &Control) -> Switch {
    let options = control.options.iter().enumerate().map(|(index, option)| SwitchButton {
        label: typeset(&option.label),
        command: Command::Task(TaskCommand::Switch { control: control_index, option: index }),
    });
    Switch {
        label: typeset(control.label.as_deref().unwrap_or_default()),
        lane: control.lane.clone(),
        options: options.collect(),
        selected: control.selected_index(&lesson.progress.attempt),
    }
}

/// Returns a switch whose options are the answers to the current question.
fn answer_switch(lesson: &OpenLesson) -> Switch {
    // The answers are shuffled, so each comes with its index in the lesson's file.
    let answers = lesson.ordered_answers();
    let chosen = lesson.progress.chosen_answers.last();
    let options = answers.iter().map(|(index, answer)| SwitchButton {
        label: typeset(&plain_text(&answer.answer)),
        command: Command::Task(TaskCommand::Answer(*index)),
    });
    Switch {
        label: answer_label(lesson),
        lane: None,
        options: options.collect(),
        selected: answers.iter().position(|(index, _)| Some(index) == chosen),
    }
}

pub(super) fn answer_label(lesson: &OpenLesson) -> String {
    typeset(lesson.task().and_then(|task| task.label.as_deref()).unwrap_or("Answer"))
}

//! The card around a lesson's timeline, with the data summary, switches and badge on top.

use crate::app::describe::typeset;
use crate::app::{
    App, AttackFrame, Command, FrameOutcome, OpenLesson, Switch, SwitchButton, TaskCommand,
    plain_text,
};
use crate::ui::lesson::targets::Shield;
use crate::ui::report::answer_icon;
use crate::ui::widgets::{caption, option_switch, play_button};
use leaseline::scenario::AnswerStyle;
use leaseline::{Answer, Verdict};
use leaseline_draw::render::summary;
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

    let class = classes!("lesson-drawing", lesson.has_playhead().then_some("has-playhead"));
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
        </section>
    }
}

/// Renders the state of the data and the badge, or the progress of an attack.
fn outcome(app: &App, lesson: &OpenLesson) -> Html {
    let drawn = app.drawn_scenario();
    let run = lesson.truncated().unwrap_or(drawn).run();
    let playhead = lesson.has_playhead().then_some(app.viewport.playhead);
    let at = app.now().or(playhead).or(lesson.visible_until());

    // Only an attack can show that a design is protected. Until then, a harmless run has no badge.
    let is_attempt = drawn.scenario == lesson.progress.attempt;
    let is_attack_run = lesson.is_attack_run(&drawn.scenario);
    let is_protected = lesson.progress.is_protected && (is_attempt || is_attack_run);
    let answer = match run.report.verdict {
        _ if lesson.step().hides("badge") || app.now().is_some() => None,
        Verdict::Violated => Some(Answer::Unsafe),
        _ => is_protected.then_some(Answer::Protected),
    };

    let attack = lesson.attack_frame();
    let shows_cost = attack.is_none() && answer.is_none();
    html! {
        <div class="drawing-outcome">
            if let Some(frame) = attack {
                // The attempt's summary is invisible, but keeps the row at one height.
                <div class="attack-fault">
                    { summary(app.shown().run(), None, shows_cost) }
                    <b data-testid="attack-fault">{ &frame.fault }</b>
                </div>
            } else {
                { summary(run, at, shows_cost) }
            }
            if let Some(frame) = attack {
                { attack_line(frame) }
            } else if let Some(answer) = answer {
                { badge(answer, is_attack_run) }
            }
        </div>
    }
}

fn badge(answer: Answer, is_attack_run: bool) -> Html {
    let is_unsafe = answer == Answer::Unsafe;
    html! {
        <span class={classes!("lesson-badge", is_unsafe.then_some("is-unsafe"))}
            data-testid="badge">
            { answer_icon(Some(answer), 22) }
            <span>
                if is_attack_run && is_unsafe { <small>{ "Attack’s run: " }</small> }
                { answer.title() }
            </span>
        </span>
    }
}

/// Renders the running line of an attack. It is not a live region: it changes too quickly.
fn attack_line(frame: &AttackFrame) -> Html {
    let class = match frame.outcome {
        FrameOutcome::Harmless => Some("is-neutral"),
        FrameOutcome::Stopped => None,
        FrameOutcome::Harmful => Some("is-unsafe"),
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
    let switches = controls.map(|(index, control)| {
        let options = control.options.iter().enumerate().map(|(option, choice)| SwitchButton {
            label: typeset(&choice.label),
            command: Command::Task(TaskCommand::Switch { control: index, option }),
        });
        Switch {
            label: typeset(control.label.as_deref().unwrap_or_default()),
            lane: control.lane.clone(),
            options: options.collect(),
            selected: control.selected_index(&lesson.progress.attempt),
        }
    });
    let is_answered_by_switch = lesson.answer_style() == Some(AnswerStyle::Switch);
    switches.chain(is_answered_by_switch.then(|| answer_switch(lesson)))
}

fn answer_switch(lesson: &OpenLesson) -> Switch {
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

fn answer_label(lesson: &OpenLesson) -> String {
    typeset(lesson.task().and_then(|task| task.label.as_deref()).unwrap_or("Answer"))
}

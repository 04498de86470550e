//! A group of replicas: what can be changed with one hand, and other runs of the same schedule.

use crate::app::{
    App, Command, Edit, PERCENT, Path, Run, Shown, ValueEdit, cost_of_reading, describe, meaning,
    set_speed, ways_to_read, with_election_timeout,
};
use crate::ui::control::field::{TimeField, time_field};
use crate::ui::control::word_menu;
use crate::ui::panel::{click, other_run};
use leaseline::lease::systems_that_read_by;
use leaseline::protocol::ReadMode;
use leaseline::time::Duration;
use leaseline_draw::Shared;
use leaseline_draw::part::part;
use leaseline_draw::view::gesture::Speed;
use std::rc::Rc;
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// How leaders answer reads, how fast each clock runs, and what the lease allows for.
pub(crate) fn group_fields(app: &App, act: &Callback<Command>) -> Html {
    let Some(group) = app.scenario().group.as_ref().filter(|_| app.settings.edit) else {
        return Html::default();
    };
    let reads = group.reads.unwrap_or_default();
    let choose = act.reform(set_read_mode);
    let clocks = group.replicas.iter().enumerate().map(|(n, replica)| {
        let rate = replica.clock.rate_ppm.unwrap_or_default();
        slider(format!("clock of {}", replica.name), Speed::Clock(n), rate, act)
    });
    let shown = app.shown().clone();
    let timeout = shown.plan().coordinator.raft().map(|group| group.election_timeout);
    let choose_timeout = act.reform(move |length: Duration| {
        let what = format!("The election timeout is {}", describe::duration(length));
        Command::Preview(Edit::Whole(Rc::new(with_election_timeout(&shown, length)), what))
    });
    let allowance = group.drift_allowance_ppm.map_or(10 * PERCENT, |it| it as i32);
    // Followers would not hear from their leader in time.
    let heartbeat = app.shown().plan().run_info.group.as_ref().map(|group| group.heartbeat);
    let least = heartbeat.unwrap_or_default() + Duration::from_millis(1);
    let timeout =
        TimeField { min: least, ..TimeField::new("election timeout", "election-timeout", timeout) };
    html! {
        <section class="strip" aria-label="Group" data-testid="group-settings">
            { word_menu("reads", "reads", reads, |it| it.word().to_owned(), choose) }
            { for clocks }
            { time_field(timeout, choose_timeout, act) }
            // Without a lease it means nothing.
            { (reads == ReadMode::Lease).then(|| slider("lease allows for".to_owned(), Speed::Allowance, allowance, act)) }
        </section>
    }
}

fn set_read_mode(mode: ReadMode) -> Command {
    let path = Path::default().key("group").key("reads");
    Command::Edit(Edit::Value(path, ValueEdit::Put(mode.word().into())))
}

/// A slider for a speed in per cent. It shows what comes of each position while it is moved.
fn slider(label: String, speed: Speed, now_ppm: i32, act: &Callback<Command>) -> Html {
    let ((least, most), percent) = (speed.bounds(), now_ppm / PERCENT);
    let oninput = act.reform(move |event: InputEvent| {
        let chosen = event.target_unchecked_into::<HtmlInputElement>().value();
        Command::Preview(set_speed(speed, chosen.parse().unwrap_or_default()))
    });
    let onchange = act.reform(|_: Event| Command::Commit);
    let sign = if percent > 0 && least < 0 { "+" } else { "" };
    html! {
        <label class="field">
            <span class="label">{ label }</span>
            <input type="range" min={least.to_string()} max={most.to_string()} step="1"
                value={percent.to_string()} {oninput} {onchange} />
            <span class="unit">{ format!("{sign}{percent}\u{a0}%") }</span>
        </label>
    }
}

/// This schedule with each read mode. The section is no part of what is drawn again by itself: remedies
/// appear before it, and Yew loses the place where it would have to begin.
pub(crate) fn ways(shown: &Shared<Shown>, act: &Callback<Command>) -> Html {
    // Where leaders write to a resource outside, nobody reads.
    if shown.scenario.group.as_ref().is_none_or(|group| group.writes_to.is_some()) {
        return Html::default();
    }
    html! {
        <section class="remedies" data-testid="ways">
            <h2>{ "This schedule with each read mode" }</h2>
            { part((shown.clone(), act.clone()), all_ways) }
        </section>
    }
}

fn all_ways((shown, act): &(Shared<Shown>, Callback<Command>)) -> Html {
    let keeps_rules = shown.scenario.group.as_ref().is_some_and(|group| group.without.is_empty());
    html! {
        <>
            { for ways_to_read(shown).iter().map(|(mode, run)| way(*mode, run, act)) }
            if !keeps_rules {
                <p class="tried">{ "The group here leaves out a rule that these systems keep, so their reads can be safer." }</p>
            }
        </>
    }
}

/// What a way to read comes to, with a button that makes it the one on display.
fn way(mode: ReadMode, run: &Run, act: &Callback<Command>) -> Html {
    let word = mode.word();
    html! {
        <div key={word} class="way">
            <div>
                { other_run(word, "way", run) }
                <small>
                    { meaning(mode) }{ " " }{ cost_of_reading(run).map(|cost| describe::typeset(&cost)) }
                </small>
                <small>{ format!("In use: {}.", systems_that_read_by(mode)) }</small>
            </div>
            <button type="button" class="button" aria-label={format!("Use {word}")}
                onclick={click(act, set_read_mode(mode))}>{ "Use" }</button>
        </div>
    }
}

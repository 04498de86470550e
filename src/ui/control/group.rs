//! Settings for a replica group, and a comparison of its read modes.

use crate::app::{
    App, Command, Edit, PPM_PER_PERCENT, Path, RateSetting, Run, ShownScenario, ValueEdit,
    describe, describe_read_cost, describe_read_mode, read_mode_runs, set_rate, summarize_reads,
    with_election_timeout,
};
use crate::ui::control::field::{TimeField, time_field};
use crate::ui::control::keyword_menu;
use crate::ui::panel::{click, verdict_glyph};
use leaseline::lease::systems_using;
use leaseline::protocol::ReadMode;
use leaseline::scenario::Group;
use leaseline::time::Duration;
use leaseline_draw::Shared;
use leaseline_draw::part::part;
use std::rc::Rc;
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// Renders the controls for read mode, clock rates, election timeout and drift allowance.
pub(crate) fn group_fields(app: &App, dispatch: &Callback<Command>) -> Html {
    let Some(group) = app.scenario().group.as_ref().filter(|_| app.settings.edit) else {
        return Html::default();
    };
    let reads = group.reads.unwrap_or_default();
    let choose = dispatch.reform(set_read_mode);
    let clocks = group.replicas.iter().enumerate().map(|(index, replica)| {
        let rate = replica.clock.rate_ppm.unwrap_or_default();
        slider(format!("{}’s clock", replica.name), RateSetting::Clock(index), rate, dispatch)
    });
    let shown = app.shown().clone();
    let timeout = shown.plan().coordinator.raft().map(|group| group.election_timeout);
    let choose_timeout = dispatch.reform(move |duration: Duration| {
        let description = format!("The election timeout is {}", describe::duration(duration));
        Command::Preview(Edit::Replace(
            Rc::new(with_election_timeout(&shown, duration)),
            description,
        ))
    });
    let allowance = group.drift_allowance_ppm.map_or(10 * PPM_PER_PERCENT, |ppm| ppm as i32);
    // The election timeout must exceed the heartbeat interval.
    let heartbeat = app.shown().plan().run_info.group.as_ref().map(|group| group.heartbeat);
    let min_timeout = heartbeat.unwrap_or_default() + Duration::from_millis(1);
    let timeout = TimeField {
        min: min_timeout,
        ..TimeField::new("election timeout", "election-timeout", timeout)
    };
    html! {
        <section class="strip" aria-label="Group" data-testid="group-settings">
            { keyword_menu("reads", "reads", reads, |mode| mode.keyword().to_owned(), choose) }
            { for clocks }
            { time_field(timeout, choose_timeout, dispatch) }
            // The drift allowance applies only to lease reads.
            { (reads == ReadMode::Lease).then(|| slider("drift allowance".to_owned(), RateSetting::Allowance, allowance, dispatch)) }
        </section>
    }
}

fn set_read_mode(mode: ReadMode) -> Command {
    let path = Path::default().key("group").key("reads");
    Command::Edit(Edit::Value(path, ValueEdit::Put(mode.keyword().into())))
}

/// Renders a percentage slider that previews each value while it is dragged.
fn slider(
    label: String,
    setting: RateSetting,
    current_ppm: i32,
    dispatch: &Callback<Command>,
) -> Html {
    let ((min, max), percent) = (setting.bounds(), current_ppm / PPM_PER_PERCENT);
    let oninput = dispatch.reform(move |event: InputEvent| {
        let value = event.target_unchecked_into::<HtmlInputElement>().value();
        Command::Preview(set_rate(setting, value.parse().unwrap_or_default()))
    });
    let onchange = dispatch.reform(|_: Event| Command::Commit);
    let sign = if percent > 0 && min < 0 { "+" } else { "" };
    html! {
        <label class="field">
            <span class="label">{ label }</span>
            <input type="range" min={min.to_string()} max={max.to_string()} step="1"
                value={percent.to_string()} {oninput} {onchange} />
            <span class="unit">{ format!("{sign}{percent}%") }</span>
        </label>
    }
}

/// Renders this schedule's outcome under each read mode. The `<section>` stays outside the memoized
/// part, because Yew loses track of the part's position when remedies are inserted before it.
pub(crate) fn read_modes(shown: &Shared<ShownScenario>, dispatch: &Callback<Command>) -> Html {
    // There are no reads when leaders write to an external resource.
    if shown.scenario.group.as_ref().is_none_or(|group| group.writes_to.is_some()) {
        return Html::default();
    }
    html! {
        <section class="remedies" data-testid="ways">
            <h2>{ "This schedule with each read mode" }</h2>
            { part((shown.clone(), dispatch.clone()), read_mode_rows) }
        </section>
    }
}

fn read_mode_rows((shown, dispatch): &(Shared<ShownScenario>, Callback<Command>)) -> Html {
    let Some(group) = &shown.scenario.group else { return Html::default() };
    read_mode_runs(shown)
        .iter()
        .map(|(mode, run)| read_mode_row(group, *mode, run, dispatch))
        .collect()
}

/// Renders a read mode's outcome on one line that expands, with a button that selects the mode.
fn read_mode_row(group: &Group, mode: ReadMode, run: &Run, dispatch: &Callback<Command>) -> Html {
    let (keyword, (verdict, outcome)) = (mode.keyword(), summarize_reads(run));
    let is_current = mode == group.reads.unwrap_or_default();
    let action = if is_current { "In use" } else { "Use" };
    let sentence = &run.report.headline;
    let cost = describe_read_cost(run).unwrap_or_default();
    html! {
        <div key={keyword} class="way" data-testid="way">
            <details>
                <summary>{ verdict_glyph(verdict, 16) }<b>{ keyword }</b><span>{ outcome }</span></summary>
                <p>{ describe_read_mode(mode) }</p>
                <p>{ describe::typeset(&format!("{sentence} {cost}")) }</p>
                <p>
                    { format!("Used by: {}.", systems_using(mode)) }
                    if !group.disabled_rules.is_empty() {
                        { " This group omits a rule that these systems follow, so their reads can be safer." }
                    }
                </p>
            </details>
            <button type="button" class="button" aria-label={format!("{action} {keyword}")}
                aria-disabled={is_current.then_some("true")}
                onclick={(!is_current).then(|| click(dispatch, set_read_mode(mode)))}>{ action }</button>
        </div>
    }
}

//! The settings of a Raft group and of its replicas.
//!
//! Clock rates are stored in parts per million (ppm) and shown in percent.

use super::{Fields, name_field};
use crate::app::{
    App, Command, Edit, PPM_PER_PERCENT, RateSetting, Selection, ShownScenario, describe, set_rate,
    set_read_mode, with_election_timeout,
};
use crate::ui::widgets::{TimeField, input_text, keyword_menu, time_field};
use leaseline::sim::protocol::ReadMode;
use leaseline::sim::time::Duration;
use leaseline_draw::Shared;
use std::rc::Rc;
use yew::prelude::*;

/// The drift allowance that the slider shows for a group that sets none.
const DEFAULT_DRIFT_ALLOWANCE_PPM: i32 = 10 * PPM_PER_PERCENT;

/// Renders the toolbar's fields: the read mode and the election timeout.
pub(crate) fn main_fields(shown: &Shared<ShownScenario>, dispatch: &Callback<Command>) -> Html {
    let reads = shown.scenario.group.as_ref().and_then(|group| group.reads).unwrap_or_default();
    let choose = dispatch.reform(|mode| Command::Edit(set_read_mode(mode)));
    html! {
        <>
            { keyword_menu("Reads", "reads", reads, |mode| mode.keyword().to_owned(), choose) }
            <span class="wide-only">{ timeout_field(shown, "election-timeout", dispatch) }</span>
        </>
    }
}

pub(super) fn replica_fields(app: &App, dispatch: &Callback<Command>, process: usize) -> Fields {
    let scenario = app.scenario();
    let Some(group) = &scenario.group else { return Fields::default() };
    // The replicas are numbered after the clients.
    let index = process - scenario.clients.len();
    let replica = &group.replicas[index];
    let rate = replica.clock.rate_ppm.unwrap_or_default();
    let allowance = group.drift_allowance_ppm.map_or(DEFAULT_DRIFT_ALLOWANCE_PPM, |ppm| ppm as i32);
    let usual = html! {
        <>
            { name_field(app, dispatch, Selection::Process(process), &replica.name) }
            { slider("Clock rate", RateSetting::Clock(index), rate, dispatch) }
            // The drift allowance applies only to lease reads.
            if group.reads.unwrap_or_default() == ReadMode::Lease {
                { slider("Drift allowance", RateSetting::Allowance, allowance, dispatch) }
            }
        </>
    };
    Fields { usual, more: timeout_field(app.shown(), "replica-timeout", dispatch) }
}

fn timeout_field(
    shown: &Shared<ShownScenario>,
    testid: &'static str,
    dispatch: &Callback<Command>,
) -> Html {
    let timeout = shown.plan().coordinator.raft().map(|group| group.election_timeout);
    // The election timeout must exceed the heartbeat interval.
    let heartbeat = shown.plan().run_info.group.as_ref().map(|group| group.heartbeat);
    let field = TimeField {
        min: heartbeat.unwrap_or_default() + Duration::from_millis(1),
        ..TimeField::new("Election timeout", testid, timeout)
    };
    let shown = shown.clone();
    let preview = dispatch.reform(move |duration: Duration| {
        let description = format!("The election timeout is {}", describe::duration(duration));
        let scenario = with_election_timeout(&shown, duration);
        Command::Preview(Edit::Replace(Rc::new(scenario), description))
    });
    time_field(field, preview, dispatch)
}

/// Renders a percentage slider that previews each value while it is dragged.
fn slider(
    label: &'static str,
    setting: RateSetting,
    current_ppm: i32,
    dispatch: &Callback<Command>,
) -> Html {
    let (min, max) = setting.percent_range().into_inner();
    let percent = current_ppm / PPM_PER_PERCENT;
    let oninput = dispatch.reform(move |event: InputEvent| {
        // A range input with a step of 1 always holds a whole number.
        let percent = input_text(event).parse().unwrap_or_default();
        Command::Preview(set_rate(setting, percent))
    });
    let onchange = dispatch.reform(|_: Event| Command::Commit);
    // A plus sign helps only where the value can also be negative.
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

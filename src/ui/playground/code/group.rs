//! The settings of a Raft group and of its replicas.
//!
//! Clock rates are stored in parts per million (ppm) and shown in percent.

use super::client::speed_field;
use crate::app::command::Command;
use crate::app::describe::{self, PPM_PER_PERCENT};
use crate::app::edit::group::{set_read_mode, with_election_timeout};
use crate::app::edit::tab::Tab;
use crate::app::edit::{Edit, ValueEdit};
use crate::app::run::ShownScenario;
use crate::app::state::App;
use crate::ui::playground::fields::{Fields, Input, name_field};
use crate::ui::widgets::{TimeField, keyword_menu, time_field};
use leaseline_draw::Shared;
use leaseline_engine::sim::protocol::ReadMode;
use leaseline_engine::sim::time::Duration;
use std::rc::Rc;
use yew::prelude::*;

/// The drift allowance that applies to a group that sets none.
const DEFAULT_DRIFT_ALLOWANCE_PPM: i32 = 10 * PPM_PER_PERCENT;

/// Renders the toolbar's fields: the read mode and the election timeout.
pub(crate) fn main_fields(shown: &Shared<ShownScenario>, dispatch: &Callback<Command>) -> Html {
    html! {
        <>
            { reads_menu(shown, "reads", dispatch) }
            <span class="wide-only">{ timeout_field(shown, "election-timeout", dispatch) }</span>
        </>
    }
}

fn read_mode(shown: &ShownScenario) -> ReadMode {
    shown.scenario.group.as_ref().and_then(|group| group.reads).unwrap_or_default()
}

fn reads_menu(shown: &ShownScenario, testid: &'static str, dispatch: &Callback<Command>) -> Html {
    let choose = dispatch.reform(|mode| Command::Edit(set_read_mode(mode)));
    keyword_menu("Reads", testid, read_mode(shown), |mode| mode.keyword().to_owned(), choose)
}

pub(super) fn fields(app: &App, dispatch: &Callback<Command>) -> Fields {
    let shown = app.shown();
    let usual = html! {
        <>
            { reads_menu(shown, "group-reads", dispatch) }
            { timeout_field(shown, "group-timeout", dispatch) }
            if read_mode(shown) == ReadMode::Lease { { allowance_field(shown, dispatch) } }
        </>
    };
    Fields { usual, ..Fields::default() }
}

pub(super) fn replica_fields(app: &App, dispatch: &Callback<Command>, process: usize) -> Fields {
    let tab = Tab::Process(process);
    let name = name_field(app, dispatch, tab, &tab.title(app.scenario()));
    let usual = html! { <>{ speed_field(app, dispatch, process) }{ name }</> };
    Fields { usual, ..Fields::default() }
}

fn allowance_field(shown: &ShownScenario, dispatch: &Callback<Command>) -> Html {
    let written = shown.scenario.group.as_ref().and_then(|group| group.drift_allowance_ppm);
    let percent =
        describe::format_percent(written.map_or(DEFAULT_DRIFT_ALLOWANCE_PPM, |ppm| ppm as i32));
    let path = Tab::Coordinator.path(&shown.scenario).key("drift_allowance_ppm");
    let input = Input { unit: Some("%"), ..Input::new("Drift allowance", "allowance", percent) };
    input.render(dispatch, move |text| {
        let ppm = describe::parse_percent(text, 0..=50).ok_or("a percentage from 0 to 50")?;
        Ok(Edit::Value(path.clone(), ValueEdit::Put(ppm.into())))
    })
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

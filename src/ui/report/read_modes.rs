//! A comparison of a Raft group's read modes.

use super::SectionProps;
use crate::app::command::Command;
use crate::app::describe;
use crate::app::edit::group::set_read_mode;
use crate::app::playground::group::{
    ReadSummary, describe_read_cost, describe_read_mode, read_mode_runs, summarize_reads,
};
use crate::app::run::{Run, ShownScenario};
use crate::ui::widgets::{click, verdict_glyph};
use leaseline_draw::Shared;
use leaseline_draw::part::part;
use leaseline_engine::model::service::systems_using;
use leaseline_engine::scenario::Group;
use leaseline_engine::sim::protocol::ReadMode;
use yew::prelude::*;

/// Renders this schedule's outcome under each read mode.
pub(super) fn read_modes(shown: &Shared<ShownScenario>, dispatch: &Callback<Command>) -> Html {
    // There are no reads when leaders write to an external resource.
    if shown.scenario.group.as_ref().is_none_or(|group| group.writes_to.is_some()) {
        return Html::default();
    }
    let props = SectionProps { shown: shown.clone(), dispatch: dispatch.clone() };
    html! {
        <section data-testid="ways">
            <h2>{ "This schedule with each read mode" }</h2>
            <div class="card">{ part(props, read_mode_rows) }</div>
        </section>
    }
}

fn read_mode_rows(SectionProps { shown, dispatch }: &SectionProps) -> Html {
    let Some(group) = &shown.scenario.group else { return Html::default() };
    read_mode_runs(shown)
        .iter()
        .map(|(mode, run)| read_mode_row(group, *mode, run, dispatch))
        .collect()
}

/// Renders a read mode's outcome on one line that expands, with a button that selects the mode.
fn read_mode_row(group: &Group, mode: ReadMode, run: &Run, dispatch: &Callback<Command>) -> Html {
    let keyword = mode.keyword();
    let ReadSummary { verdict, progress, text: outcome } = summarize_reads(run);
    let is_current = mode == group.reads.unwrap_or_default();
    let action = if is_current { "In use" } else { "Use" };
    let onclick = (!is_current).then(|| click(dispatch, Command::Edit(set_read_mode(mode))));
    let headline = &run.report.headline;
    let cost = describe_read_cost(run).unwrap_or_default();
    html! {
        <div key={keyword} class="way" data-testid="way">
            <details>
                <summary>
                    { verdict_glyph(verdict, progress, 16) }
                    <b>{ keyword }</b>
                    <span>{ outcome }</span>
                </summary>
                <p>{ describe_read_mode(mode) }</p>
                <p>{ describe::typeset(&format!("{headline} {cost}")) }</p>
                <p>
                    { format!("Used by: {}.", systems_using(mode)) }
                    if !group.disabled_rules.is_empty() {
                        { " This group omits a rule that these systems follow, so their reads \
                           can be safer." }
                    }
                </p>
            </details>
            <button type="button" class="button" aria-label={format!("{action} {keyword}")}
                aria-disabled={is_current.then_some("true")}
                {onclick}>{ action }</button>
        </div>
    }
}

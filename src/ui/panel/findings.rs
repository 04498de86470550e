//! The list of findings.

use crate::app::{Command, Run, describe};
use crate::ui::panel::button::show_record;
use leaseline_draw::Shared;
use yew::prelude::*;

/// Renders the findings. Clicking one moves the playhead to it.
pub(crate) fn findings((run, dispatch): &(Shared<Run>, Callback<Command>)) -> Html {
    let findings = &run.report.findings;
    let items = findings.iter().enumerate().map(|(index, finding)| {
        let onclick = show_record(dispatch, finding.at, finding.records.last().copied());
        html! {
            <li key={index} class={classes!("finding", finding.id.severity().keyword())}
                data-finding={finding.id.keyword()}>
                <button type="button" {onclick}>
                    <span class="mark" aria-hidden="true" />
                    <span class="time">{ run.plan.run_info.time.instant(finding.at) }</span>
                    <span>{ describe::typeset(&finding.sentence) }</span>
                </button>
            </li>
        }
    });
    html! {
        <section class="card findings" data-testid="findings" aria-labelledby="findings-title">
            <h2 id="findings-title">
                { "Findings" }<span class="count">{ findings.len() }</span>
            </h2>
            if findings.is_empty() {
                <p class="none">{ "Nothing to report: no overlaps and no late writes." }</p>
            } else {
                <ul>{ for items }</ul>
            }
        </section>
    }
}

//! The list of findings.

use crate::app::{Command, Run, describe};
use crate::ui::widgets::show_record;
use leaseline::check::Severity;
use leaseline::sim::sort::SortCompact as _;
use leaseline_draw::Shared;
use yew::prelude::*;

/// The maximum number of findings to render.
const MAX_LISTED: usize = 200;

/// Properties of [`findings`].
#[derive(PartialEq)]
pub(crate) struct FindingsProps {
    pub run: Shared<Run>,
    pub dispatch: Callback<Command>,
}

/// Renders the findings. Clicking one moves the playhead to it.
pub(crate) fn findings(FindingsProps { run, dispatch }: &FindingsProps) -> Html {
    let findings = &run.report.findings;
    // If the list must be shortened, keep the harmful findings. Then restore the original order.
    let mut listed: Vec<_> = findings.iter().enumerate().collect();
    listed.sort_compact_by_key(|(_, finding)| finding.id.severity() != Severity::Harm);
    listed.truncate(MAX_LISTED);
    listed.sort_compact_by_key(|(index, _)| *index);
    let omitted = findings.len() - listed.len();

    let items = listed.into_iter().map(|(index, finding)| {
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
            if omitted > 0 {
                <p class="none">{ format!("… and {omitted} more.") }</p>
            }
        </section>
    }
}

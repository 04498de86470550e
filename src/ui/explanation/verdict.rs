//! The headline.

use crate::app::describe;
use crate::app::run::Run;
use crate::ui::widgets::verdict_glyph;
use leaseline_draw::Shared;
use yew::prelude::*;

/// Renders the verdict sentence with its icon.
pub(crate) fn verdict(run: &Shared<Run>) -> Html {
    sentence(run, Some(verdict_glyph(run.report.verdict, run.report.progress, 28)))
}

/// Renders the verdict sentence on its own.
pub(crate) fn headline(run: &Shared<Run>) -> Html {
    sentence(run, None)
}

fn sentence(run: &Shared<Run>, glyph: Option<Html>) -> Html {
    let report = &run.report;
    let outcome = describe::typeset(&report.headline.outcome);
    let reason =
        report.headline.reason.as_ref().map(|text| format!(" {}", describe::typeset(text)));
    // Three lines on a phone hold about this many characters.
    let is_long = report.title().len() + report.headline.to_string().chars().count() > 133;
    html! {
        <h2 class={classes!("verdict", report.verdict.keyword(), is_long.then_some("is-long"))} data-testid="verdict"
            data-verdict={report.verdict.keyword()} data-progress={report.progress.to_string()}>
            { for glyph }
            <span><b>{ format!("{}: {outcome}", report.title()) }</b>{ for reason }</span>
        </h2>
    }
}

//! The line above a timeline that summarizes the data.

use leaseline_engine::Run;
use leaseline_engine::sim::time::Instant;
use yew::{Html, classes, html};

use super::plain;
use crate::view::{Point, Shape, Sign, Summary, px};

/// Renders the state of the data at an instant, or at the end of the run for `None`. With
/// `shows_cost`, the line ends with a warning that describes the damage.
pub fn summary(run: &Run, at: Option<Instant>, shows_cost: bool) -> Html {
    let summaries = Summary::all(run, at);
    let cost = summaries.iter().find_map(|summary| summary.cost.as_ref()).filter(|_| shows_cost);
    let warning = Shape::Sign { at: Point::new(px(9), px(9)), radius: px(7), sign: Sign::Harmful };
    html! {
        <p class="data-summary" data-testid="data-summary">
            { for summaries.iter().map(|summary| html! {
                <span class={classes!(summary.cost.is_some().then_some("is-wrong"))}>
                    { format!("{} ", summary.prefix) }<b>{ &summary.value }</b>{ format!(" {} ", summary.note) }
                </span>
            }) }
            if let Some(cost) = cost {
                <strong data-testid="data-cost">
                    <svg class="ll" width="18" height="18" aria-hidden="true">{ plain(&[warning]) }</svg>
                    { cost }
                </strong>
            }
        </p>
    }
}

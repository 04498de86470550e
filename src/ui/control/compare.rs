//! What the run on display is compared with.

use crate::app::{App, Command, Compare};
use crate::ui::control::{Choice, quiet_menu};
use yew::prelude::*;

/// One menu for everything that a run can be compared with.
pub(crate) fn compare_menu(app: &App, act: &Callback<Command>) -> Html {
    let all = app.document.comparisons();
    // Identified by position, because a variant may have any name.
    let choices = all.iter().enumerate().map(|(n, (compare, label))| {
        let nothing = *compare == Compare::Nothing;
        let label = if nothing { "Compare with…".to_owned() } else { label.clone() };
        Choice::new(n.to_string(), label)
    });
    let choices = choices.collect();
    let now =
        all.iter().position(|(compare, _)| *compare == app.panels.layout.compare).unwrap_or(0);
    let panels = app.panels.layout.clone();
    let onchoose = act.reform(move |place: String| {
        let chosen = place.parse().ok().and_then(|place: usize| all.get(place));
        let compare = chosen.map_or(Compare::Nothing, |(compare, _)| compare.clone());
        panels.arrange(|panels| panels.compare = compare)
    });
    quiet_menu("Compare with", "compare", &now.to_string(), choices, onchoose)
}

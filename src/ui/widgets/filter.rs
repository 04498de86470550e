//! The event table's filter.

use crate::app::{Command, EventKind, Filter, PanelState};
use crate::ui::widgets::{Choice, compact_menu};
use leaseline::sim::id::ProcessId;
use leaseline::sim::setting::Keyword as _;
use leaseline::trace::RunInfo;
use leaseline::trace::describe;
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// Renders the process menu, the event kind menu and the search box.
pub(crate) fn event_filter(
    run_info: &RunInfo,
    panels: &PanelState,
    dispatch: &Callback<Command>,
) -> Html {
    let change = |change: fn(&mut Filter, String)| {
        let panels = panels.clone();
        dispatch.reform(move |value| panels.update(|panels| change(&mut panels.filter, value)))
    };
    let filter = &panels.filter;
    let mut processes = vec![Choice::new("", "all processes")];
    processes.extend((0..run_info.names.len()).map(|index| {
        Choice::new(index.to_string(), describe::heading(run_info, ProcessId(index as u8)))
    }));
    let mut kinds = vec![Choice::new("", "all events")];
    kinds.extend(EventKind::ALL.map(|kind| Choice::new(kind.keyword(), kind.keyword())));
    let process = filter.process.map_or(String::new(), |process| process.0.to_string());
    let kind = filter.kind.map_or("", EventKind::keyword);
    let choose_process = change(|filter, value| filter.process = value.parse().ok().map(ProcessId));
    let choose_kind = change(|filter, value| filter.kind = EventKind::from_keyword(&value));
    let oninput = change(|filter, text| filter.text = text)
        .reform(|event: InputEvent| event.target_unchecked_into::<HtmlInputElement>().value());
    html! {
        <div class="filter">
            { compact_menu("Process", "filter-process", &process, processes, choose_process) }
            { compact_menu("Event kind", "filter-kind", kind, kinds, choose_kind) }
            <input type="text" class="find" placeholder="Find" aria-label="Find in events"
                data-testid="filter-text" value={filter.text.clone()} {oninput} />
        </div>
    }
}

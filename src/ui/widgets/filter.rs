//! The event table's filter.

use crate::app::command::Command;
use crate::app::explanation::event::EventKind;
use crate::app::panels::{Filter, PanelState};
use crate::ui::widgets::{Choice, compact_menu, input_text};
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::setting::Keyword as _;
use leaseline_engine::trace::{RunInfo, describe};
use yew::prelude::*;

/// Renders the process menu, the event kind menu and the search box.
pub(crate) fn event_filter(
    run_info: &RunInfo,
    panels: &PanelState,
    dispatch: &Callback<Command>,
) -> Html {
    let filter = &panels.filter;
    let setter = |change: fn(&mut Filter, String)| {
        let panels = panels.clone();
        dispatch.reform(move |value| panels.update(|panels| change(&mut panels.filter, value)))
    };

    // The empty value of each menu parses as `None`, which turns that filter off.
    let mut processes = vec![Choice::new("", "all processes")];
    processes.extend((0..run_info.names.len()).map(|index| {
        Choice::new(index.to_string(), describe::heading(run_info, ProcessId(index as u8)))
    }));
    let process = filter.process.map_or(String::new(), |process| process.index().to_string());
    let choose_process = setter(|filter, value| filter.process = value.parse().ok().map(ProcessId));

    let mut kinds = vec![Choice::new("", "all events")];
    kinds.extend(EventKind::ALL.map(|kind| Choice::new(kind.keyword(), kind.keyword())));
    let kind = filter.kind.map_or("", EventKind::keyword);
    let choose_kind = setter(|filter, value| filter.kind = EventKind::from_keyword(&value));

    let oninput = setter(|filter, text| filter.text = text).reform(input_text::<InputEvent>);
    html! {
        <div class="filter">
            { compact_menu("Process", "filter-process", &process, processes, choose_process) }
            { compact_menu("Event kind", "filter-kind", kind, kinds, choose_kind) }
            <input type="text" class="find" placeholder="Find" aria-label="Find in events"
                data-testid="filter-text" value={filter.text.clone()} {oninput} />
        </div>
    }
}

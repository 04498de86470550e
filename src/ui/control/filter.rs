//! The filter of the event table.

use crate::app::{Command, EventKind, Filter, PanelState};
use crate::ui::control::{Choice, quiet_menu};
use leaseline::id::ProcessId;
use leaseline::setting::Word as _;
use leaseline::trace::RunInfo;
use leaseline::trace::describe;
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// A menu of processes, a menu of kinds, and a text to look for.
pub(crate) fn event_filter(
    run_info: &RunInfo,
    panels: &PanelState,
    act: &Callback<Command>,
) -> Html {
    let change = |change: fn(&mut Filter, String)| {
        let panels = panels.clone();
        act.reform(move |word| panels.arrange(|panels| change(&mut panels.filter, word)))
    };
    let filter = &panels.filter;
    let mut processes = vec![Choice::new("", "everywhere")];
    processes.extend(
        (0..run_info.names.len())
            .map(|n| Choice::new(n.to_string(), describe::heading(run_info, ProcessId(n as u8)))),
    );
    let mut kinds = vec![Choice::new("", "everything")];
    kinds.extend(EventKind::ALL.map(|kind| Choice::new(kind.word(), kind.word())));
    let process = filter.process.map_or(String::new(), |it| it.0.to_string());
    let kind = filter.kind.map_or("", EventKind::word);
    let choose_process = change(|filter, word| filter.process = word.parse().ok().map(ProcessId));
    let choose_kind = change(|filter, word| filter.kind = EventKind::from_format_word(&word));
    let oninput = change(|filter, text| filter.text = text)
        .reform(|event: InputEvent| event.target_unchecked_into::<HtmlInputElement>().value());
    html! {
        <div class="filter">
            { quiet_menu("Where", "filter-process", &process, processes, choose_process) }
            { quiet_menu("What about", "filter-kind", kind, kinds, choose_kind) }
            <input type="text" class="find" placeholder="Find" aria-label="Find in events"
                data-testid="filter-text" value={filter.text.clone()} {oninput} />
        </div>
    }
}

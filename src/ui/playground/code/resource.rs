//! The code and the settings of a resource.

use crate::app::code::{check_label, write_handler};
use crate::app::command::Command;
use crate::app::describe;
use crate::app::edit::tab::Tab;
use crate::app::edit::{Contents, Edit, Path, ValueEdit};
use crate::app::run::ShownScenario;
use crate::app::state::App;
use crate::ui::playground::fields::{Fields, Input, amount_field, name_field};
use crate::ui::widgets::{Choice, keyword_menu, menu};
use leaseline_engine::scenario::{Check, Keyword as _, ResourceKind};
use yew::prelude::*;

pub(super) fn code(app: &App, resource: usize) -> Html {
    html! {
        <ol class="code-lines" aria-label="Checks" data-testid="checks">
            for line in write_handler(app.shown(), resource, app.code_time()) {
                <li class="code-line">
                    <div><code translate="no">{ line.code }</code><span class="line-note">{ line.note }</span></div>
                </li>
            }
        </ol>
    }
}

pub(super) fn fields(app: &App, dispatch: &Callback<Command>, resource: usize) -> Fields {
    let shown = app.shown();
    // The plan has the defaults filled in, and the scenario has what the user wrote.
    let settings = &shown.plan().resources[resource];
    let written = &shown.scenario.resources[resource];
    let tab = Tab::Resource(resource);
    let path = tab.path(&shown.scenario);
    let checkbox = |label: &str, testid: &'static str, checked: bool, toggle: Edit| {
        let onchange = dispatch.reform(move |_| Command::Edit(toggle.clone()));
        html! {
            <label class="check">
                <input type="checkbox" data-testid={testid} {checked} {onchange} />{ label }
            </label>
        }
    };

    let fences_reads = settings.fence_on_reads;
    let toggle_reads =
        put(path.key("fence_on"), if fences_reads { "writes" } else { "reads-and-writes" });
    let has_keys = settings.checks.contains(Check::IdempotencyKey);
    let toggle_keys = Edit::Keys(resource, !has_keys);
    let contents = Contents::of(&shown.scenario, resource);
    let convert = dispatch.reform(move |new| Command::Edit(Edit::Contents(resource, new)));
    let numeric = tab.lane(shown).and_then(|process| shown.plan().run_info.numeric(process));
    let is_count = contents == Contents::Balance && numeric.is_some_and(|it| !it.is_money());
    let label =
        |it: Contents| if it == contents && is_count { "a count" } else { it.label() }.to_owned();
    let initial = written.initial.map(|initial| {
        amount_field(
            Input::new("Starts at", "resource-initial", initial),
            path.key("initial"),
            dispatch,
        )
    });
    let usual = html! {
        <>
            { check_menu(shown, resource, dispatch) }
            if settings.checks.as_slice().iter().any(|check| check.is_fence()) {
                { checkbox("Checks reads too", "fence-reads", fences_reads, toggle_reads) }
            }
            { checkbox("Skips a repeated idempotency key", "resource-keys", has_keys, toggle_keys) }
            { keyword_menu("Holds", "resource-holds", contents, label, convert) }
            { initial }
            { name_field(app, dispatch, tab, &written.name) }
        </>
    };

    let is_log = settings.kind == ResourceKind::Log;
    let toggle_log = put(path.key("kind"), if is_log { "register" } else { "log" });
    let unit = Input::new("Unit", "resource-unit", written.unit.as_deref().unwrap_or_default());
    let set_unit = move |text: &str| match text {
        "" => Ok(Edit::Value(path.key("unit"), ValueEdit::Remove)),
        text => Ok(put(path.key("unit"), text)),
    };
    let more = match contents {
        Contents::Text => {
            checkbox("Keeps every value, like a log", "resource-log", is_log, toggle_log)
        }
        Contents::Balance | Contents::Seats | Contents::Charges => unit.render(dispatch, set_unit),
    };
    Fields { usual, more }
}

/// Renders the menu of the checks that can reject a write and work with the lock service.
fn check_menu(shown: &ShownScenario, resource: usize, dispatch: &Callback<Command>) -> Html {
    let supports_lock_key = shown.scenario.service.system.supports_lock_key;
    let is_offered = |check: &Check| match check {
        Check::IdempotencyKey => false,
        Check::LockKey => supports_lock_key,
        _ => true,
    };
    let offered = Check::ALL.into_iter().filter(is_offered);
    let mut choices: Vec<_> =
        offered.map(|check| Choice::new(check.keyword(), check_label(check))).collect();

    let mut checks = shown.plan().resources[resource].checks.as_slice().to_vec();
    checks.retain(is_offered);
    let current = match checks[..] {
        [] => Check::None.keyword(),
        [check] => check.keyword(),
        _ => {
            let labels: Vec<_> = checks.into_iter().map(check_label).collect();
            choices.push(Choice::new("several", describe::list(&labels)));
            "several"
        }
    };
    let dispatch = dispatch.clone();
    let choose = Callback::from(move |keyword: String| {
        if let Some(check) = Check::from_keyword(&keyword) {
            dispatch.emit(Command::Edit(Edit::Check { resource, check }));
        }
    });
    menu("Rejects", "resource-check", current, choices, choose)
}

fn put(path: Path, text: &str) -> Edit {
    Edit::Value(path, ValueEdit::Put(text.into()))
}

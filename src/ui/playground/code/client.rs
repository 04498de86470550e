//! The rules and the settings below a client's steps.

use crate::app::code::{RuleLine, RuleSetting, peers, reaction_label};
use crate::app::command::Command;
use crate::app::describe::{self, PPM_PER_PERCENT};
use crate::app::edit::experiment::Experiment;
use crate::app::edit::experiment::make_clock_matter;
use crate::app::edit::selection::Selection;
use crate::app::edit::tab::{Tab, process_name};
use crate::app::edit::{ClientEdit, Edit, Moment, NewStep, ValueEdit};
use crate::app::state::App;
use crate::ui::playground::fields::offset_field;
use crate::ui::playground::fields::{Fields, Input, name_field};
use crate::ui::playground::inspector::moment;
use crate::ui::widgets::{self, Icon, TimeField, click, icon, keyword_menu, time_field};
use crate::web;
use leaseline_engine::scenario::Keyword;
use leaseline_engine::sim::protocol::{ClockKind, CountedFrom, InFlight};
use leaseline_engine::sim::time::Duration;
use yew::prelude::*;

/// The shortest interval at which something can repeat.
pub(super) const MIN_INTERVAL: Duration = Duration::from_millis(1);

/// Makes the edits of one client's tab.
#[derive(Clone, PartialEq)]
pub(in crate::ui::playground) struct ClientEditor {
    pub client: usize,
    /// The other clients to which the edits apply.
    peers: Vec<usize>,
    pub dispatch: Callback<Command>,
}

impl ClientEditor {
    pub(in crate::ui::playground) fn new(
        app: &App,
        client: usize,
        dispatch: &Callback<Command>,
    ) -> Self {
        let peers =
            if app.panels.layout.shares_edits { peers(app.scenario(), client) } else { Vec::new() };
        Self { client, peers, dispatch: dispatch.clone() }
    }

    pub(in crate::ui::playground) fn edit(&self, edit: ClientEdit) -> Edit {
        Edit::Client { client: self.client, peers: self.peers.clone(), edit }
    }

    fn set(&self, key: &'static str, value: &str) -> Edit {
        self.edit(ClientEdit::set(key, value))
    }

    /// Renders the input for a lease setting. Unless `field` says otherwise, emptying it restores
    /// the default.
    fn duration(&self, key: &'static str, mut field: TimeField) -> Html {
        field.on_clear.get_or_insert_with(|| self.edit(ClientEdit::Lease(key, ValueEdit::Remove)));
        let editor = self.clone();
        let preview = self
            .dispatch
            .reform(move |new: Duration| Command::Preview(editor.set(key, &new.to_string())));
        time_field(field, preview, &self.dispatch)
    }

    /// Renders the menu for a lease setting, whose key is also its test id.
    fn menu<T: Keyword>(
        &self,
        label: &'static str,
        key: &'static str,
        current: T,
        name: impl Fn(T) -> &'static str,
    ) -> Html {
        let editor = self.clone();
        let choose =
            self.dispatch.reform(move |new: T| Command::Edit(editor.set(key, new.as_keyword())));
        keyword_menu(label, key, current, |option| name(option).to_owned(), choose)
    }

    pub(in crate::ui::playground) fn switch(
        &self,
        label: &'static str,
        testid: &'static str,
        experiment: Experiment,
    ) -> Html {
        let onclick = click(&self.dispatch, Command::Edit(self.edit(experiment.toggle)));
        widgets::toggle(label, testid, experiment.is_on, onclick)
    }

    /// Renders the choice of the clock that times the lease.
    pub(in crate::ui::playground) fn clock_menu(&self, app: &App) -> Html {
        let current = app.shown().plan().clients[self.client].lease.deadline.deadline_clock;
        self.menu("Times the lease by", "deadline_clock", current, |clock| match clock {
            ClockKind::Wall => "time of day",
            ClockKind::Monotonic => "monotonic clock",
        })
    }

    /// Renders the input within a rule.
    fn setting(&self, setting: RuleSetting) -> Html {
        match setting {
            RuleSetting::Renewal(interval) => {
                let field = TimeField {
                    placeholder: "…".to_owned(),
                    min: MIN_INTERVAL,
                    on_clear: Some(self.set("renew_every", "never")),
                    on_never: Some(self.set("renew_every", "never")),
                    ..TimeField::new("Renews every", "client-renews", interval)
                };
                self.duration("renew_every", field)
            }
            RuleSetting::Margin(margin) => self.duration(
                "safety_margin",
                TimeField::new("Safety margin", "client-margin", Some(margin)),
            ),
            RuleSetting::Reaction { reaction, is_scheduled } => {
                let label = |option| reaction_label(option, is_scheduled);
                self.menu("If it loses the lease", "on_loss", reaction, label)
            }
            RuleSetting::Timeout(timeout) => {
                let field = TimeField::new("Request timeout", "client-timeout", timeout);
                self.duration("request_timeout", TimeField { min: MIN_INTERVAL, ..field })
            }
        }
    }
}

/// Renders the one change that makes a client's wrong clock matter, unless it already does.
pub(in crate::ui::playground) fn clock_offer(
    app: &App,
    dispatch: &Callback<Command>,
) -> Option<Html> {
    let offer = |client| {
        let edit = make_clock_matter(app.shown(), client)?;
        let edit = ClientEditor::new(app, client, dispatch).edit(edit);
        let name = process_name(app.scenario(), client);
        Some(html! {
            <p class="cut-off">
                <span>{ format!("Nothing depends on {name}’s clock yet.") }</span>
                <button type="button" class="button" data-testid="use-clock"
                    onclick={click(dispatch, Command::Edit(edit))}>
                    { "Time its lease by this clock" }
                </button>
            </p>
        })
    };
    let has_warnings = app.settings.edit && !app.shown().run().warnings.is_empty();
    (0..app.scenario().clients.len()).filter(|_| has_warnings).find_map(offer)
}

#[derive(PartialEq)]
pub(super) struct RulesProps {
    pub lines: Vec<RuleLine>,
    /// `None` if the code is read-only.
    pub editor: Option<ClientEditor>,
    pub schedule: Option<Experiment>,
    pub renewal: Option<Experiment>,
    pub stop_before_expiry: Option<Experiment>,
}

/// Renders the lines below a client's steps.
pub(super) fn rules(
    RulesProps { lines, editor, schedule, renewal, stop_before_expiry }: &RulesProps,
) -> Html {
    let code = |line: &RuleLine| match (editor, line.setting) {
        (Some(editor), Some(setting)) => {
            html! { <>{ &line.head }{ editor.setting(setting) }{ &line.tail }</> }
        }
        _ => line.text().into(),
    };
    let switch = |label, testid, experiment: &Option<Experiment>| {
        Some(html! { <li>{ editor.as_ref()?.switch(label, testid, experiment.clone()?) }</li> })
    };
    let item = |line: &RuleLine| {
        let own_switch = match line.setting {
            Some(RuleSetting::Renewal(_)) => switch("Renew the lease", "renewal", renewal),
            Some(RuleSetting::Margin(_)) => {
                switch("Stop before expiry", "stop-before-expiry", stop_before_expiry)
            }
            _ => None,
        };
        // A rule that is off keeps its field only if nothing else can turn it on. Without a lease
        // that expires, there is nothing to turn on.
        let is_about_expiry =
            matches!(line.setting, Some(RuleSetting::Renewal(_) | RuleSetting::Margin(_)));
        let needs_field = editor.is_some()
            && own_switch.is_none()
            && (stop_before_expiry.is_some() || !is_about_expiry);
        html! {
            <>
                { own_switch }
                if !line.is_off() || needs_field {
                    <li class={classes!("code-line", line.is_off().then_some("is-idle"))}>
                        <div>
                            <code translate="no">{ code(line) }</code>
                            <span class="line-note">{ line.note.text() }</span>
                        </div>
                    </li>
                }
            </>
        }
    };
    html! {
        <ul class="code-lines rules" aria-label="Rules" data-testid="rules">
            { for lines.iter().map(item) }
            { switch("Run on a schedule (cron)", "schedule", schedule) }
        </ul>
    }
}

/// Renders the menu of new steps, and the choice to change the client's peers too.
pub(super) fn step_bar(app: &App, dispatch: &Callback<Command>, client: usize) -> Html {
    let scenario = app.scenario();
    let editor = ClientEditor::new(app, client, dispatch);
    let steps =
        NewStep::ALL.into_iter().filter(|step| scenario.group.is_none() || !step.needs_lock());
    let item = |step: NewStep| {
        let onclick = click(dispatch, Command::Edit(editor.edit(ClientEdit::Add(step))));
        html! {
            <button type="button" class="plain" popovertarget="new-steps" {onclick}
                data-testid={format!("add-{}", step.keyword())}>{ step.label() }</button>
        }
    };

    let names: Vec<_> =
        peers(scenario, client).into_iter().map(|peer| process_name(scenario, peer)).collect();
    let others = match names.len() {
        ..=2 => describe::list(&names),
        count => format!("{count} others"),
    };
    let checked = app.panels.layout.shares_edits;
    let toggle = app.panels.layout.update(|panels| panels.shares_edits = !checked);
    let focus_answer = |_| {
        if let Some(control) = web::find(".answer-row > :is(button, a)") {
            web::focus(&control);
        }
    };
    html! {
        <div class="step-bar">
            if !app.settings.is_embedded() {
                <button type="button" class="button to-answer" onclick={focus_answer}>
                    { "Skip to Attack and the answer" }
                </button>
            }
            <button type="button" class="button" popovertarget="new-steps" data-testid="add-step">
                { "+ Add a step" }{ icon(Icon::DOWN) }
            </button>
            <div id="new-steps" popover="auto" class="card drop-menu">{ for steps.map(item) }</div>
            if !names.is_empty() {
                <label class="check" title="Amounts, times, faults and clocks stay their own.">
                    <input type="checkbox" data-testid="same-for" {checked}
                        onchange={dispatch.reform(move |_| toggle.clone())} />
                    { format!("Same for {others}") }
                </label>
            }
        </div>
    }
}

pub(super) fn fields(app: &App, dispatch: &Callback<Command>, client: usize) -> Fields {
    let scenario = app.scenario();
    let tab = Tab::Process(client);
    // The clients of a Raft group hold no lease.
    let lease = if scenario.group.is_none() {
        lease_fields(app, dispatch, client)
    } else {
        Fields::default()
    };
    let start = Moment::ClientStart(client);
    let usual = html! {
        <>{ lease.usual }{ name_field(app, dispatch, tab, &scenario.clients[client].name) }</>
    };
    let more = html! {
        <>
            { moment::field(app.shown(), dispatch, "Starts at", "client-starts", start) }
            { lease.more }
            if let Some(edit) = Selection::Lane(tab).removal(scenario) {
                <button type="button" class="button" data-testid="remove-client"
                    onclick={click(dispatch, Command::Edit(edit))}>{ "Remove this client" }</button>
            }
        </>
    };
    Fields { usual, more }
}

fn lease_fields(app: &App, dispatch: &Callback<Command>, client: usize) -> Fields {
    let editor = ClientEditor::new(app, client, dispatch);
    let lease = app.shown().plan().clients[client].lease;

    let retry = TimeField {
        min: MIN_INTERVAL,
        ..TimeField::new("Retries every", "client-retries", Some(lease.retry.retry_every))
    };
    let more = [
        editor.duration("retry_every", retry),
        editor.clock_menu(app),
        editor.menu("Counts it from", "counted_from", lease.deadline.counted_from, |start| {
            match start {
                CountedFrom::Request => "its request",
                CountedFrom::FirstRequest => "its first request",
                CountedFrom::Reply => "the response",
                CountedFrom::Renewal => "its next renewal",
                CountedFrom::Timestamp => "the lock’s timestamp",
            }
        }),
        editor.menu("Work after a loss", "in_flight", lease.loss.in_flight, |work| match work {
            InFlight::Finish => "finish it",
            InFlight::Cancel => "cancel it",
        }),
    ];

    let scenario = app.scenario();
    let path = Tab::Process(client).path(scenario).key("clock").key("offset");
    let offset = scenario.clients[client].clock.offset.unwrap_or_default();
    let usual = html! {
        <>
            { speed_field(app, dispatch, client) }
            { offset_field("It is ahead (+) or behind (−) by", "clock-offset", offset, path, dispatch) }
        </>
    };
    Fields { usual, more: Html::from_iter(more) }
}

/// Renders the input for the speed of a client's or replica's clock, in percent of true time.
pub(super) fn speed_field(app: &App, dispatch: &Callback<Command>, process: usize) -> Html {
    let scenario = app.scenario();
    let path = Tab::Process(process).path(scenario).key("clock").key("rate_ppm");
    let clients = scenario.clients.iter().map(|client| &client.clock);
    let clock = clients.chain(scenario.nodes().iter().map(|node| &node.clock)).nth(process);
    let speed_ppm = 100 * PPM_PER_PERCENT + clock.and_then(|clock| clock.rate_ppm).unwrap_or(0);
    let label = format!("{}’s clock runs at", process_name(scenario, process));
    let input = Input {
        unit: Some("%"),
        ..Input::new(label, "clock-speed", describe::format_percent(speed_ppm))
    };
    input.render(dispatch, move |text| {
        let speed_ppm =
            describe::parse_percent(text, 50..=150).ok_or("a percentage from 50 to 150")?;
        Ok(Edit::Value(path.clone(), ValueEdit::Put((speed_ppm - 100 * PPM_PER_PERCENT).into())))
    })
}

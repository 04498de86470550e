//! The left column of the report: the three questions, or a summary of a design that they cannot
//! describe.
//!
//! The questions are what the user locks with, what the holder does, and what the target of its
//! writes checks. That last check is the *guard*. The answers are kept as text in a `DesignForm`,
//! from which the app builds the scenario.

use crate::app::command::Command;
use crate::app::describe;
use crate::app::report::{Basic, DesignForm, Extras, Lock};
use crate::app::state::App;
use crate::ui::dialogs::select_on_focus;
use crate::ui::request::{Reply, use_reply};
use crate::ui::widgets::{Choice, click, compact_menu, input_text, menu, preset_notes, with_code};
use leaseline_design::assessment::design_facts;
use leaseline_design::questionnaire::{Questionnaire, TargetCheck, Work};
use leaseline_draw::Shared;
use leaseline_engine::Scenario;
use leaseline_engine::scenario::{Preset, PresetSetting};
use leaseline_engine::sim::protocol::OnLoss;
use leaseline_engine::sim::setting::Keyword as _;
use leaseline_engine::trace::describe::list;
use leaseline_worker::{WorkerRequest, WorkerResponse};
use std::rc::Rc;
use web_sys::HtmlInputElement;
use yew::prelude::*;

#[derive(PartialEq, Properties)]
pub(super) struct DesignColumnProps {
    pub app: Shared<App>,
    pub dispatch: Callback<Command>,
}

/// The left column.
#[component]
pub(super) fn DesignColumn(DesignColumnProps { app, dispatch }: &DesignColumnProps) -> Html {
    // What the user has typed takes precedence over the form that is derived from the scenario.
    let derived = use_memo(app.document.version().scenario.clone(), |_| app.design_form());
    let form = app.typed_design_form().or((*derived).clone()).filter(|_| app.settings.edit);
    let content = match form {
        Some(form) => questions(app, form, dispatch),
        None => design_summary(app, dispatch),
    };
    // Someone who arrives with a finished design wants its answers first, where only one column
    // fits. The order must not change once they start to type.
    let is_below = *use_state(|| app.typed_design_form().is_none());
    html! {
        <div class={classes!("design-form", is_below.then_some("is-below"))}
            data-testid="questionnaire">
            <div class="screen-only">{ content }</div>
            <div class="print-only">{ facts(app) }</div>
        </div>
    }
}

fn questions(app: &App, form: Rc<DesignForm>, dispatch: &Callback<Command>) -> Html {
    let error = form.design().err();
    let fields = Fields {
        form,
        invalid: error.as_ref().and_then(|error| error.field),
        onchange: dispatch.reform(|form| Command::Answer(Rc::new(form))),
    };
    let message = error.map(|error| {
        html! {
            <p class="error" role="alert" data-testid="design-error">
                <span translate="no">{ error.message }</span>
                <br />
                { "The report shows the last valid design." }
            </p>
        }
    });
    // With failover, only availability matters, so there is no target to ask about.
    let has_target = fields.form.work != Work::Failover;
    // The error appears below the question that it is about.
    let is_about_work = fields.invalid == Some(DesignForm::DURATION);
    html! {
        <div class="questions">
            { fields.lock() }
            <div>{ for message.clone().filter(|_| !is_about_work) }</div>
            { fields.work() }
            <div>{ for message.filter(|_| is_about_work) }</div>
            <div>if has_target { { fields.guard() } }</div>
            <div>{ fields.extras() }</div>
            <button type="button" class="button primary see-report"
                onclick={|_| super::scroll_to_findings()}>
                { "See the report" }
            </button>
            <OpenButton design={app.document.version().scenario.clone()} is_calm={app.is_calm()}
                {dispatch} />
        </div>
    }
}

/// Renders the title and the facts of a design.
fn facts(app: &App) -> Html {
    let facts = design_facts(app.scenario(), app.shown().plan()).into_iter().map(|fact| {
        html! { <><dt>{ fact.topic }</dt><dd>{ with_code(&fact.text) }</dd></> }
    });
    html! {
        <>
            <h2>{ describe::typeset(&app.scenario().title) }</h2>
            <dl class="facts">{ for facts }</dl>
        </>
    }
}

/// Renders the facts of a design, and a way to start over with the questions.
fn design_summary(app: &App, dispatch: &Callback<Command>) -> Html {
    html! {
        <>
            { facts(app) }
            <button type="button" class="button" data-testid="show-design"
                onclick={click(dispatch, Command::EditDesign)}>
                { "Edit it in the playground" }
            </button>
            if app.settings.edit {
                <h2>{ "Or check your own design" }</h2>
                <button type="button" class="button primary" data-testid="new-design"
                    onclick={click(dispatch, Command::Answer(Rc::default()))}>
                    { "Answer three questions" }
                </button>
                <p class="none">
                    { "This replaces the scenario in the playground. Undo brings it back." }
                </p>
            }
        </>
    }
}

#[derive(PartialEq, Properties)]
struct OpenButtonProps {
    design: Rc<Scenario>,
    /// Whether the design has no pauses or faults.
    is_calm: bool,
    dispatch: Callback<Command>,
}

/// The button that opens the design in the playground. A design without pauses or faults gets a
/// schedule that puts it to the test.
#[component]
fn OpenButton(OpenButtonProps { design, is_calm, dispatch }: &OpenButtonProps) -> Html {
    // A click stores the design here, which asks the worker for a schedule. The reply then opens
    // the playground, unless the design has changed in the meantime.
    let requested = use_state(|| None::<Rc<Scenario>>);
    let reply = use_reply((*requested).clone(), WorkerRequest::Schedule);
    let is_opening = requested.as_ref() == Some(design);
    let command = match &*reply {
        _ if !is_opening => None,
        Reply::Waiting => None,
        Reply::Ready(WorkerResponse::Schedule(_, scenario)) => Some(Command::ShowSchedule(
            scenario.clone(),
            "A schedule that tests the design".to_owned(),
        )),
        // The worker has failed, which the playground reports.
        _ => Some(Command::EditDesign),
    };
    let on_ready = dispatch.clone();
    use_effect_with(command, move |command| {
        if let Some(command) = command {
            on_ready.emit(command.clone());
        }
    });

    let design = design.clone();
    let onclick = if *is_calm {
        Callback::from(move |_| requested.set(Some(design.clone())))
    } else {
        click(dispatch, Command::EditDesign)
    };
    html! {
        <button type="button" class="button" data-testid="show-design" {onclick}>
            { if is_opening { "Simulating…" } else { "Show the timeline" } }
        </button>
    }
}

/// A renderer of the fields of a form.
struct Fields {
    form: Rc<DesignForm>,
    /// The label of the field to mark as invalid.
    invalid: Option<&'static str>,
    onchange: Callback<DesignForm>,
}

impl Fields {
    /// Returns a callback that applies a field's new value to the form.
    fn on_value(&self, apply: impl Fn(&mut DesignForm, String) + 'static) -> Callback<String> {
        let form = self.form.clone();
        self.onchange.reform(move |value| {
            let mut form = DesignForm::clone(&form);
            apply(&mut form, value);
            form
        })
    }

    /// Renders the first question: the library or lock service, and its settings.
    fn lock(&self) -> Html {
        let lock = self.form.lock;
        let mut locks = Lock::all();
        // A file can use a lock service without the library that it is named after.
        if !locks.contains(&lock) {
            locks.push(lock);
        }
        let choices = locks
            .into_iter()
            .map(|lock| Choice::new(lock.key(), lock.label()).in_group(lock.group()));
        let choose = self.on_value(|form, key| {
            form.choose(Lock::all().into_iter().find(|it| it.key() == key).unwrap_or(form.lock));
        });
        let lock_menu = compact_menu(
            "Library or lock service",
            "design-lock",
            &lock.key(),
            choices.collect(),
            choose,
        );
        html! {
            <fieldset>
                <legend>{ "What do you lock with?" }</legend>
                { lock_menu }
                if let Lock::Library(preset) = lock {
                    <div class="settings" translate="no">
                        { for self.preset_settings(preset) }
                        { self.servers() }
                    </div>
                    <details>
                        <summary>{ "About these settings" }</summary>
                        { preset_notes(preset) }
                    </details>
                } else {
                    <div class="settings basics">
                        { for self.form.basics().map(|it| self.basic(it)) }
                        { self.servers() }
                    </div>
                }
            </fieldset>
        }
    }

    /// Renders one of the settings of a lock without a preset.
    fn basic(&self, basic: Basic) -> Html {
        let value = &self.form.settings[basic as usize];
        let default = self.form.default_text(basic);
        if basic != Basic::OnLoss {
            let onchange = self.on_value(move |form, text| form.settings[basic as usize] = text);
            return self.text(basic.label(), value, Some("s"), default, onchange);
        }

        let is_scheduled = self.form.is_scheduled();
        let choices = [
            (OnLoss::Ignore, "keeps working"),
            (OnLoss::Stop, if is_scheduled { "exits" } else { "stops" }),
            (OnLoss::Restart, if is_scheduled { "ends the round" } else { "starts over" }),
        ];
        let choices = choices.map(|(on_loss, label)| Choice::new(on_loss.keyword(), label));
        let selected = if value.is_empty() { default.clone() } else { value.clone() };
        let onchange = self.on_value(move |form, keyword| {
            form.settings[basic as usize] =
                if keyword == default { String::new() } else { keyword };
        });
        menu(basic.label(), "design-on-loss", &selected, choices.into(), onchange)
    }

    /// Renders the changes from fixes that no field shows, with a button that removes them.
    fn extras(&self) -> Html {
        let clauses = self.form.extra_clauses();
        let plain = DesignForm { extras: Extras::default(), ..DesignForm::clone(&self.form) };
        html! {
            if !clauses.is_empty() {
                <p class="extras" data-testid="design-extras">
                    { describe::typeset(&format!("In addition, {}. ", list(&clauses))) }
                    <button type="button" class="link"
                        onclick={self.onchange.reform(move |_| plain.clone())}>
                        { "Remove" }
                    </button>
                </p>
            }
        }
    }

    fn preset_settings(&self, preset: &'static Preset) -> impl Iterator<Item = Html> {
        preset.settings.iter().enumerate().map(|(index, setting)| self.setting(index, setting))
    }

    /// Renders a library's setting as a text field, a checkbox or a menu. The form has one text for
    /// each of the preset's settings, so `index` is valid for both.
    fn setting(&self, index: usize, setting: &'static PresetSetting) -> Html {
        let value = &self.form.settings[index];
        let onchange = self.on_value(move |form, text| form.settings[index] = text);
        if setting.choices.is_empty() {
            let unit = setting.unit.as_deref();
            return self.text(&setting.name, value, unit, setting.default.clone(), onchange);
        }
        if setting.choices == ["false", "true"] {
            let onchange = onchange.reform(|event: Event| {
                event.target_unchecked_into::<HtmlInputElement>().checked().to_string()
            });
            return html! {
                <label class="field check">
                    <span class="label">{ &setting.name }</span>
                    <input type="checkbox" checked={value == "true"} {onchange} />
                </label>
            };
        }
        let choices =
            setting.choices.iter().map(|choice| Choice::new(choice.as_str(), choice.as_str()));
        menu(setting.name.as_str(), "design-choice", value, choices.collect(), onchange)
    }

    /// Renders a text field. `unit` appears next to a value that has no unit of its own.
    fn text(
        &self,
        label: &'static str,
        value: &str,
        unit: Option<&str>,
        default: String,
        onchange: Callback<String>,
    ) -> Html {
        let oninput = onchange.reform(input_text::<InputEvent>);
        let is_invalid = self.invalid == Some(label);
        let unit = unit.filter(|_| value.ends_with(|last: char| last.is_ascii_digit()));
        html! {
            <label class="field">
                <span class="label">{ label }</span>
                <span class="number-box">
                    <input type="text" autocomplete="off" autocapitalize="off" spellcheck="false"
                        placeholder={default} value={value.to_owned()}
                        aria-invalid={is_invalid.then_some("true")} {oninput}
                        onfocus={select_on_focus()} />
                    <span class="unit">{ unit.unwrap_or_default() }</span>
                </span>
            </label>
        }
    }

    /// Renders the number of servers, for a lock that needs a majority of them.
    fn servers(&self) -> Option<Html> {
        let system = self.form.lock.system();
        let set = self.on_value(|form, text| form.servers = text);
        let default = system.nodes.default.to_string();
        system
            .needs_client_quorum
            .then(|| self.text(DesignForm::SERVERS, &self.form.servers, None, default, set))
    }

    /// Renders the second question: the kind of work and its duration.
    fn work(&self) -> Html {
        let option = |work: Work| {
            let form = self.form.clone();
            let onchange = self
                .onchange
                .reform(move |_: Event| DesignForm { work, ..DesignForm::clone(&form) });
            html! {
                <label class="check">
                    <input type="radio" name="work" checked={work == self.form.work} {onchange}
                        data-testid={format!("design-{}", work.keyword())} />
                    { describe::capitalized(work.label()) }
                </label>
            }
        };
        let default = Questionnaire::DEFAULT_DURATION.to_string();
        let set_duration = self.on_value(|form, text| form.duration = text);
        let duration =
            self.text(DesignForm::DURATION, &self.form.duration, Some("s"), default, set_duration);
        let set_every = self.on_value(|form, text| form.every = text);
        let every = self.text(
            DesignForm::EVERY,
            &self.form.every,
            Some("s"),
            "optional".to_owned(),
            set_every,
        );
        html! {
            <fieldset>
                <legend>{ "What does the holder do?" }</legend>
                <div class="work">
                    <div>{ for Work::ALL.into_iter().map(option) }</div>
                    { duration }
                    { every }
                </div>
            </fieldset>
        }
    }

    /// Renders the third question: the check that the target makes.
    fn guard(&self) -> Html {
        let system = self.form.lock.system();
        let guards = self.form.guards().into_iter();
        let choices = guards
            .map(|guard| Choice::new(guard.keyword(), describe::capitalized(&guard.label(system))));
        let choose = self.on_value(|form, keyword| {
            form.choose_guard(TargetCheck::from_keyword(&keyword).unwrap_or(TargetCheck::None));
        });
        let selected = self.form.guard().keyword();
        let hint =
            self.form.guard_limit().unwrap_or("The storage or API that the holder writes to.");
        let toggle_key = self.on_value(|form, _| form.set_adds_key(form.adds_key() == Some(false)));
        html! {
            <fieldset>
                <legend>{ "What does the target check?" }</legend>
                { compact_menu("Check", "design-guard", selected, choices.collect(), choose) }
                <small>{ hint }</small>
                if let Some(checked) = self.form.adds_key() {
                    <label class="check">
                        <input type="checkbox" data-testid="design-key" {checked}
                            onchange={toggle_key.reform(|_| String::new())} />
                        { "And an idempotency key" }
                    </label>
                }
            </fieldset>
        }
    }
}

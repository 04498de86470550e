//! The "Check my design" dialog, whose three questions produce a scenario.

use crate::app::{Card, Command, DesignForm, Lock, PanelState, describe};
use crate::ui::control::systems::preset_notes;
use crate::ui::control::{Choice, compact_menu, dialog, menu, select_on_focus};
use crate::ui::panel::click;
use crate::ui::request::{Reply, use_reply};
use crate::web;
use leaseline::Scenario;
use leaseline::questionnaire::{Guard, Work};
use leaseline::scenario::PresetSetting;
use leaseline::setting::Keyword as _;
use leaseline_worker::{WorkerRequest, WorkerResponse};
use std::rc::Rc;
use web_sys::HtmlInputElement;
use yew::prelude::*;

const TITLE: &str = "Check my design";

/// Renders the button that opens the dialog.
pub(crate) fn check_design_button(panels: &PanelState, dispatch: &Callback<Command>) -> Html {
    let open = panels.update(|panels| panels.card = Some(Card::Questionnaire));
    html! {
        <button type="button" class="button check-design" data-testid="check-design"
            onclick={click(dispatch, open)}>{ TITLE }</button>
    }
}

/// Renders the dialog.
pub(crate) fn questionnaire_card(panels: &PanelState, dispatch: &Callback<Command>) -> Html {
    let close = panels.update(|panels| panels.card = None);
    let questions = html! { <Questions panels={panels.clone()} {dispatch} /> };
    dialog(TITLE, "questionnaire", dispatch, close, questions)
}

#[derive(PartialEq, Properties)]
struct QuestionsProps {
    panels: PanelState,
    dispatch: Callback<Command>,
}

#[component]
fn Questions(QuestionsProps { panels, dispatch }: &QuestionsProps) -> Html {
    let form = panels.design_form.clone().unwrap_or_default();
    let submitted = use_state(|| None::<Rc<DesignForm>>);
    let design = use_memo(form.clone(), |form| form.design().map(Rc::new));
    // Related settings are often invalid halfway through typing, so errors wait for a submission.
    let error = (*design).as_ref().err().filter(|_| submitted.is_some());
    let design = (*design).as_ref().ok().cloned();
    // The worker looks for the schedule while the user is still answering.
    let reply = use_reply(design.clone(), WorkerRequest::Schedule);
    let opening = design.filter(|_| submitted.as_ref() == Some(&form));
    let is_opening = opening.is_some();
    let on_ready = dispatch.reform(Command::OpenDesign);
    use_effect_with(opening.and_then(|design| schedule(design, &reply)), move |scenario| {
        if let Some(scenario) = scenario {
            web::scroll_to_top();
            on_ready.emit(scenario.clone());
        }
    });
    let panels = panels.clone();
    let fields = Fields {
        form: form.clone(),
        invalid: error.and_then(|error| error.field),
        onchange: dispatch
            .reform(move |form| panels.update(|panels| panels.design_form = Some(Rc::new(form)))),
    };
    let onsubmit = Callback::from(move |event: SubmitEvent| {
        event.prevent_default();
        submitted.set(Some(form.clone()));
    });
    html! {
        <form class="questions" {onsubmit}>
            <p>{ "Find out whether your data is safe, and whether work continues after a failure." }</p>
            { fields.lock() }
            { fields.work() }
            { fields.guard() }
            <div class="submit">
                <p role="alert" data-testid="design-error">{ error.map(|error| Html::from(&error.message)) }</p>
                <button type="submit" class="next" data-testid="show-design">
                    { if is_opening { "Simulating…" } else { "Show the timeline" } }
                </button>
            </div>
        </form>
    }
}

/// Returns the scenario to open, once it is known. If the worker has failed, the design opens
/// without faults, and the design panel reports the failure.
fn schedule(design: Rc<Scenario>, reply: &Reply) -> Option<Rc<Scenario>> {
    match reply {
        Reply::Waiting => None,
        Reply::Ready(WorkerResponse::Schedule(_, scenario)) => Some(scenario.clone()),
        _ => Some(design),
    }
}

/// Renders the fields of a form.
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

    fn lock(&self) -> Html {
        let choices = Lock::all().map(|lock| match lock {
            Lock::Library(preset) => {
                Choice::new(lock.key(), preset.title.as_str()).in_group("Libraries")
            }
            Lock::Service(system) => {
                Choice::new(lock.key(), system.name).in_group("Your own client")
            }
        });
        let choose = self.on_value(|form, key| {
            form.choose(Lock::all().find(|lock| lock.key() == key).unwrap_or(form.lock));
        });
        let lock = self.form.lock;
        html! {
            <fieldset>
                <legend>{ "What do you lock with?" }</legend>
                { compact_menu("Library or lock service", "design-lock", &lock.key(), choices.collect(), choose) }
                if let Lock::Library(preset) = lock {
                    <div class="settings">
                        { for preset.settings.iter().enumerate().map(|(index, setting)| self.setting(index, setting)) }
                    </div>
                    <details><summary>{ "About these settings" }</summary>{ preset_notes(preset) }</details>
                } else {
                    <div class="settings">
                        { self.text(DesignForm::TTL, &self.form.settings[0], None, self.on_value(|form, text| form.settings[0] = text)) }
                    </div>
                }
            </fieldset>
        }
    }

    fn setting(&self, index: usize, setting: &'static PresetSetting) -> Html {
        let value = &self.form.settings[index];
        let onchange = self.on_value(move |form, text| form.settings[index] = text);
        if setting.choices.is_empty() {
            return self.text(&setting.name, value, setting.unit.as_deref(), onchange);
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
        onchange: Callback<String>,
    ) -> Html {
        let oninput = onchange
            .reform(|event: InputEvent| event.target_unchecked_into::<HtmlInputElement>().value());
        let unit = unit.filter(|_| value.ends_with(|last: char| last.is_ascii_digit()));
        html! {
            <label class="field">
                <span class="label">{ label }</span>
                <span class="number-box">
                    <input type="text" autocomplete="off" autocapitalize="off" spellcheck="false" placeholder="default"
                        value={value.to_owned()} aria-invalid={(self.invalid == Some(label)).then_some("true")}
                        {oninput} onfocus={select_on_focus()} />
                    <span class="unit">{ unit.unwrap_or_default() }</span>
                </span>
            </label>
        }
    }

    fn work(&self) -> Html {
        let option = |work: Work| {
            let onchange =
                self.on_value(move |form, _| form.work = work).reform(|_: Event| String::new());
            html! {
                <label class="check">
                    <input type="radio" name="work" checked={work == self.form.work} {onchange}
                        data-testid={format!("design-{}", work.keyword())} />
                    { describe::capitalized(work.label()) }
                </label>
            }
        };
        html! {
            <fieldset>
                <legend>{ "What does the holder do?" }</legend>
                <div class="work">
                    <div>{ for Work::ALL.into_iter().map(option) }</div>
                    { self.text(DesignForm::DURATION, &self.form.duration, Some("s"), self.on_value(|form, text| form.duration = text)) }
                </div>
            </fieldset>
        }
    }

    fn guard(&self) -> Html {
        let system = self.form.lock.system();
        let guards = self.form.guards().into_iter();
        let choices = guards
            .map(|guard| Choice::new(guard.keyword(), describe::capitalized(&guard.label(system))));
        let choose = self.on_value(|form, keyword| {
            form.chosen_guard = Guard::from_keyword(&keyword).unwrap_or(Guard::None);
        });
        html! {
            <fieldset>
                <legend>{ "What does the target check?" }</legend>
                { compact_menu("Check", "design-guard", self.form.guard().keyword(), choices.collect(), choose) }
                <small>{ "The target is the storage or API that the holder writes to." }</small>
            </fieldset>
        }
    }
}

//! The dialog that turns the scenario on the screen into an exercise.

use crate::app::command::{Command, ExerciseCommand};
use crate::app::describe::typeset;
use crate::app::lesson::exercise::{ExerciseForm, Goal, Setting};
use crate::app::run::ShownScenario;
use crate::app::state::App;
use crate::ui::widgets::{close_dialog, dialog, input_text};
use leaseline_draw::Shared;
use leaseline_engine::trace::describe::capitalized;
use std::collections::BTreeSet;
use yew::prelude::*;

#[derive(PartialEq, Properties)]
struct Props {
    shown: Shared<ShownScenario>,
    dispatch: Callback<Command>,
}

pub(crate) fn exercise_dialog(app: &App, dispatch: &Callback<Command>) -> Html {
    let form = html! { <Form shown={app.shown().clone()} {dispatch} /> };
    dialog("New exercise", "sheet", dispatch, close_dialog(app), form)
}

#[component]
fn Form(Props { shown, dispatch }: &Props) -> Html {
    let offered = use_memo(shown.clone(), |shown| Setting::all(shown));
    let goal = use_state(|| Goal::shown_by(shown.run()));
    // The indices of the settings that students may change.
    let chosen = use_state(|| {
        let works = |setting: &Setting| {
            ExerciseForm { goal: *goal, settings: vec![setting.clone()] }.build(shown).is_ok()
        };
        BTreeSet::from([offered.iter().position(works).unwrap_or_default()])
    });
    let typed_title = use_state(|| None::<String>);
    let typed_instruction = use_state(|| None::<String>);

    let settings = chosen.iter().filter_map(|index| offered.get(*index)).cloned().collect();
    let form = ExerciseForm { goal: *goal, settings };
    let built = use_memo((form.clone(), shown.clone()), |(form, shown)| form.build(shown));
    let title = Option::clone(&typed_title).unwrap_or_else(|| shown.scenario.title.clone());
    let instruction = Option::clone(&typed_instruction).unwrap_or_else(|| form.instruction());

    let create = built.as_ref().as_ref().ok().filter(|_| !instruction.trim().is_empty());
    let onclick = create.cloned().map(|mut file| {
        file["title"] = title.clone().into();
        file["lesson"]["steps"][0]["say"] = bold(&instruction).into();
        let create = Command::Exercise(ExerciseCommand::Create(file.to_string()));
        dispatch.reform(move |_: MouseEvent| create.clone())
    });

    let mut draft = leaseline_engine::scenario::print(&shown.scenario);
    draft["lesson"] = serde_json::json!({ "steps": [{ "say": "What happens here?" }] });
    let text_dispatch = dispatch.clone();
    let write_as_text = move |_| {
        text_dispatch.emit(Command::Exercise(ExerciseCommand::Create(draft.to_string())));
        text_dispatch.emit(Command::OpenText);
    };

    let goals = Goal::ALL.iter().map(|&option| {
        let setter = goal.setter();
        html! {
            <label class="check">
                <input type="radio" name="goal" checked={option == *goal}
                    onchange={move |_| setter.set(option)} />
                { option.title() }
            </label>
        }
    });
    let checkboxes = offered.iter().enumerate().map(|(index, setting)| {
        let setter = chosen.setter();
        let toggled = &*chosen ^ &BTreeSet::from([index]);
        html! {
            <label class="check">
                <input type="checkbox" checked={chosen.contains(&index)}
                    onchange={move |_| setter.set(toggled.clone())} />
                { typeset(&capitalized(&setting.name)) }
            </label>
        }
    });
    let text_field = |label: &str, value: String, state: &UseStateHandle<Option<String>>| {
        let setter = state.setter();
        let oninput = move |event: InputEvent| setter.set(Some(input_text(event)));
        html! { <label class="text"><b>{ label }</b><input type="text" {value} {oninput} /></label> }
    };
    let status = match &*built {
        Err(problem) => problem.as_str(),
        Ok(_) if goal.is_met(shown.run()) => {
            "Your figure is the answer. Students start from a run that misses the goal."
        }
        Ok(_) => "Students start from your figure. A run that meets the goal exists.",
    };

    html! {
        <div class="exercise-form">
            <fieldset><legend>{ "Goal" }</legend>{ for goals }</fieldset>
            <fieldset><legend>{ "Students may change" }</legend>{ for checkboxes }</fieldset>
            { text_field("Title", title, &typed_title) }
            { text_field("Instruction", instruction, &typed_instruction) }
            <p role="status" class={built.is_err().then_some("warnings")}>{ status }</p>
            <p class="row">
                <button type="button" class="button primary" data-testid="create-exercise"
                    disabled={onclick.is_none()} {onclick}>{ "Create the exercise" }</button>
                <button type="button" class="button" data-testid="write-exercise"
                    onclick={write_as_text}>{ "Write it as text" }</button>
            </p>
            <p>{ "For questions, hints and more steps, edit it as text afterward." }</p>
        </div>
    }
}

/// Marks plain text as a step's instruction. Characters that are markup in a lesson are replaced.
fn bold(text: &str) -> String {
    format!("**{}**", text.trim().replace('*', "∗").replace("](", "] ("))
}

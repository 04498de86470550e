//! The cards with a link to the scenario and with texts that embed it in course notes.

use crate::app::snippet::{HEIGHT, LESSON_HEIGHT, Snippet};
use crate::app::{App, Command, Embed, OpenLesson, PanelState, Settings, Ui};
use crate::ui::control::{Choice, menu, sheet, word_menu};
use crate::ui::pending::Pending;
use js_sys::Reflect;
use leaseline::scenario::Lesson;
use leaseline::scenario::link::LONG_LINK;
use leaseline::trace::describe::capitalized;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// The value in the menu for a lesson.
const LESSON: &str = "lesson";

/// The card with a link to the scenario. `home` is the page's address, ending in `/`.
pub(crate) fn share_card(app: &App, home: &str, act: &Callback<Command>) -> Html {
    let children = match app.shared_link() {
        Err(error) => {
            html! { <p data-testid="copy-result">{ capitalized(&error.to_string()) }{ "." }</p> }
        }
        Ok(link) => {
            let address = format!("{home}#{link}");
            let n_characters = address.chars().count();
            html! {
                <>
                    <p>{ "Whoever opens this link sees what you see. Nothing is stored anywhere: \
                          the link is the scenario." }</p>
                    { for app.shares_lesson().map(|with| with_lesson(&app.panels.layout, with, act)) }
                    <input type="text" readonly=true class="copy" aria-label="Link"
                        data-testid="share-link" value={address.clone()} onfocus={select()} />
                    { copy_button(&app.panels.layout, act, address, "share-copy") }
                    if n_characters > LONG_LINK {
                        <p>{ format!("It has {n_characters} characters. Some programs cut off \
                              links longer than {LONG_LINK}.") }</p>
                    }
                </>
            }
        }
    };
    sheet("Link to this scenario", "sheet", act, close(&app.panels.layout), children)
}

/// Chooses whether the link has the lesson in it.
fn with_lesson(panels: &PanelState, with: bool, act: &Callback<Command>) -> Html {
    let other = panels.arrange(|panels| panels.share_lesson = Some(!with));
    let onchange = act.reform(move |_: Event| other.clone());
    html! {
        <label class="check">
            <input type="checkbox" data-testid="share-lesson" checked={with} {onchange} />{ "With its lesson" }
        </label>
    }
}

/// The card with texts that embed the scenario, or its lesson, in course notes.
pub(crate) fn embed_card(app: &App, home: &str, act: &Callback<Command>) -> Html {
    let Embed { tool, settings, step, answers, .. } = app.panels.layout.embed;
    // What was changed in a task stays out of the notes.
    let source = match app.lesson() {
        Some(lesson) => Some(lesson.source.clone()),
        None => app.document.version().lesson_source(),
    };
    let lesson = source.as_ref().and_then(|source| source.document.lesson.as_ref());
    let open = app.lesson().map_or(0, OpenLesson::place);
    let first = step.unwrap_or(open).min(lesson.map_or(0, |lesson| lesson.steps.len() - 1));
    let shows_lesson = lesson.is_some() && app.panels.layout.embed.lesson;
    let target = match source.as_ref().filter(|_| shows_lesson) {
        Some(source) => source.lesson_target(first, answers),
        None => app.document.version().link_target(),
    };
    let fields = fields(&app.panels.layout, lesson, first, act);
    let children = match target {
        Ok(target) => {
            let title = app.scenario().title.clone();
            // In a lesson, its task says what readers may change.
            let of_lesson = Settings { ui: Ui::Min, edit: true, ..settings };
            let settings = if shows_lesson { of_lesson } else { settings };
            // One step is an exercise, which is as high as a timeline.
            let n_steps = lesson.filter(|_| shows_lesson).map_or(0, |it| it.steps.len() - first);
            let height = if n_steps > 1 { LESSON_HEIGHT } else { HEIGHT };
            let snippet = Snippet { home: home.to_owned(), target, title, settings, height };
            let text = snippet.text(tool);
            html! {
                <>
                    { fields }
                    <textarea class="copy" readonly=true rows="7" aria-label="Text to paste"
                        data-testid="embed-text" value={text.clone()} />
                    { copy_button(&app.panels.layout, act, text, "embed-copy") }
                    <iframe class="preview" title="Preview" data-testid="embed-preview"
                        height={height.to_string()} src={snippet.address()}></iframe>
                </>
            }
        }
        Err(error) => html! { <>{ fields }<p>{ capitalized(&error.to_string()) }{ "." }</p></> },
    };
    sheet("Embed", "sheet", act, close(&app.panels.layout), children)
}

fn close(panels: &PanelState) -> Command {
    panels.arrange(|panels| (panels.card, panels.copied) = (None, None))
}

/// A button that copies a text, and says whether that worked.
fn copy_button(
    panels: &PanelState,
    act: &Callback<Command>,
    text: String,
    testid: &'static str,
) -> Html {
    let result = match &panels.copied {
        Some((copied, true)) if *copied == text => "Copied.",
        Some((copied, false)) if *copied == text => {
            "The browser does not let the page copy. Select the text and copy it yourself."
        }
        _ => "",
    };
    let (panels, act) = (panels.clone(), act.clone());
    let onclick = Callback::from(move |_: MouseEvent| {
        let (panels, act, copied) = (panels.clone(), act.clone(), text.clone());
        let done = move |done| {
            act.emit(panels.arrange(|panels| panels.copied = Some((copied.clone(), done))));
        };
        copy(text.clone(), Callback::from(done));
    });
    html! {
        <p class="row">
            <button type="button" class="button" data-testid={testid} {onclick}>{ "Copy" }</button>
            <span role="status" data-testid="copy-result">{ result }</span>
        </p>
    }
}

/// For which tool the text is, and what the frame shows; of a lesson, the steps from `first` on.
fn fields(
    panels: &PanelState,
    lesson: Option<&Lesson>,
    first: usize,
    act: &Callback<Command>,
) -> Html {
    let Embed { tool, settings: now, answers, .. } = panels.embed;
    let steps = lesson.map_or(&[][..], |lesson| &lesson.steps);
    let contents = [
        (LESSON, if steps.len() == 1 { "exercise" } else { "lesson" }),
        ("min", "timeline, verdict, play"),
        ("none", "timeline alone"),
    ];
    let contents = contents.into_iter().filter(|(word, _)| lesson.is_some() || *word != LESSON);
    let contents = contents.map(|(word, label)| Choice::new(word, label)).collect();
    let shows_lesson = lesson.is_some() && panels.embed.lesson;
    let set_ui = change(panels, act, |embed, word: String| {
        embed.lesson = word == LESSON;
        embed.settings.ui = if word == "none" { Ui::Bare } else { Ui::Min };
    });
    let set_step = change(panels, act, |embed, step: String| embed.step = step.parse().ok());
    let has_answers =
        steps[first..].iter().flat_map(|step| &step.task).any(|task| task.answer.is_some());
    let onanswers = change(panels, act, |embed, _: Event| embed.answers = !embed.answers);
    let step_choice = |n: usize| {
        let task = if steps[n].task.is_some() { ": a task" } else { "" };
        Choice::new(n.to_string(), format!("{}{task}", n + 1))
    };
    let set_tool = change(panels, act, |embed, tool| embed.tool = tool);
    let set_theme = change(panels, act, |embed, theme| embed.settings.theme = theme);
    let onedit = change(panels, act, |embed, _: Event| embed.settings.edit = !embed.settings.edit);
    html! {
        <div class="fields">
            { word_menu("Notes made with", "embed-tool", tool, |it| it.word().into(), set_tool) }
            { menu("Show", "embed-ui", if shows_lesson { LESSON } else { now.ui.word() }, contents, set_ui) }
            if shows_lesson && steps.len() > 1 {
                { menu("Begin with step", "embed-step", &first.to_string(), (0..steps.len()).map(step_choice).collect(), set_step) }
            }
            { word_menu("Colors", "embed-theme", now.theme, |it| it.word().into(), set_theme) }
            if !shows_lesson {
                <label class="check">
                    <input type="checkbox" checked={now.edit} onchange={onedit} />
                    { "Readers may change it" }
                </label>
            } else if has_answers {
                <label class="check">
                    <input type="checkbox" data-testid="embed-answers" checked={!answers} onchange={onanswers} />
                    { "Leave the answer out" }
                </label>
            }
        </div>
    }
}

/// Changes one of these settings.
fn change<T: 'static>(
    panels: &PanelState,
    act: &Callback<Command>,
    change: fn(&mut Embed, T),
) -> Callback<T> {
    let panels = panels.clone();
    act.reform(move |value| panels.arrange(|panels| change(&mut panels.embed, value)))
}

/// Selects the whole text of a field when it gets the focus.
fn select() -> Callback<FocusEvent> {
    Callback::from(|event: FocusEvent| {
        event.target_unchecked_into::<HtmlInputElement>().select();
    })
}

/// Copies a text to the clipboard and passes on whether that was possible. Without a secure
/// connection there is no clipboard, and frames may not use it.
fn copy(text: String, done: Callback<bool>) {
    let pending = Pending::begin();
    spawn_local(async move {
        let navigator = web_sys::window().map(|window| window.navigator());
        let clipboard = navigator.filter(|it| {
            Reflect::get(it, &"clipboard".into()).is_ok_and(|it: JsValue| it.is_object())
        });
        let copied = match clipboard {
            Some(navigator) => {
                JsFuture::from(navigator.clipboard().write_text(&text)).await.is_ok()
            }
            None => false,
        };
        done.emit(copied);
        drop(pending);
    });
}

//! The Share and Embed dialogs.

use crate::app::share::snippet::{LESSON_HEIGHT, LinkTarget, Snippet, height_for};
use crate::app::{App, Command, Embed, OpenLesson, PanelState, Settings, Ui};
use crate::ui::pending::Pending;
use crate::ui::teacher::WhenReady;
use crate::ui::widgets::{Choice, dialog, keyword_menu, menu};
use js_sys::Reflect;
use leaseline::scenario::link::LONG_LINK_LEN;
use leaseline::scenario::{Lesson, LessonStep};
use leaseline::trace::describe::capitalized;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// The "Show" menu's value for a lesson.
const LESSON: &str = "lesson";

/// Renders the Share dialog. `base_url` is the page's URL.
pub(crate) fn share_card(app: &App, base_url: &str, dispatch: &Callback<Command>) -> Html {
    let children = match app.shared_link() {
        Err(error) => {
            html! { <p data-testid="copy-result">{ capitalized(&error.to_string()) }{ "." }</p> }
        }
        Ok(link) => {
            let url = LinkTarget::Link(link).url(base_url, &app.shared_query());
            let usage = if crate::web::is_standalone() {
                "Anyone who pastes this link onto a Leaseline page sees what you see."
            } else {
                "Anyone who opens this link sees what you see."
            };
            let char_count = url.chars().count();
            html! {
                <>
                    <p>{ usage }{ " Nothing is uploaded: the link contains the scenario." }</p>
                    { for app.shares_lesson().map(|included| lesson_checkbox(&app.panels.layout, included, dispatch)) }
                    <input type="text" readonly=true class="copy" aria-label="Link"
                        data-testid="share-link" value={url.clone()} onfocus={select_on_focus()} />
                    { copy_button(&app.panels.layout, dispatch, url, "share-copy") }
                    if char_count > LONG_LINK_LEN {
                        <p>{ format!("The link has {char_count} characters. Some apps truncate \
                              links longer than {LONG_LINK_LEN}.") }</p>
                    }
                </>
            }
        }
    };
    dialog("Link to this scenario", "sheet", dispatch, close(&app.panels.layout), children)
}

/// Renders the dialog with a link that opens the exercise without its answers or the playground.
pub(crate) fn student_link_card(app: &App, base_url: &str, dispatch: &Callback<Command>) -> Html {
    let exercise = app.exercise().map(|source| (source.lesson_target(0, false), source));
    let children = match exercise {
        None => html! { <p>{ "This scenario has no exercise." }</p> },
        Some((Err(error), _)) => html! { <p>{ capitalized(&error.to_string()) }{ "." }</p> },
        Some((Ok(target), source)) => {
            let url = target.url(base_url, &["workbench=0".to_owned()]);
            html! {
                <WhenReady exercise={source.document.value.to_string()}>
                    <p>{ "This link contains the exercise without your answer. Keep it: you can grade \
                          against it later. If you change the exercise, hand out a new link." }</p>
                    <input type="text" readonly=true class="copy" aria-label="Link"
                        data-testid="student-link" value={url.clone()} onfocus={select_on_focus()} />
                    { copy_button(&app.panels.layout, dispatch, url, "student-link-copy") }
                    <p>{ "Exercises are for practice, because the answer can always be computed." }</p>
                </WhenReady>
            }
        }
    };
    dialog("Link for students", "sheet", dispatch, close(&app.panels.layout), children)
}

/// Renders the checkbox that includes the lesson in the link.
fn lesson_checkbox(panels: &PanelState, included: bool, dispatch: &Callback<Command>) -> Html {
    let toggle = panels.update(|panels| panels.share_lesson = Some(!included));
    let onchange = dispatch.reform(move |_: Event| toggle.clone());
    html! {
        <label class="check">
            <input type="checkbox" data-testid="share-lesson" checked={included} {onchange} />{ "Include the lesson" }
        </label>
    }
}

/// Renders the Embed dialog, which generates a snippet for the scenario or its lesson.
pub(crate) fn embed_card(app: &App, base_url: &str, dispatch: &Callback<Command>) -> Html {
    let Embed { tool, settings, step, answers, .. } = app.panels.layout.embed;
    let source = app.lesson_source();
    let lesson = source.as_ref().and_then(|source| source.document.lesson.as_ref());
    let current_step = app.lesson().map_or(0, OpenLesson::index);
    let first_step =
        step.unwrap_or(current_step).min(lesson.map_or(0, |lesson| lesson.steps.len() - 1));
    let shows_lesson = lesson.is_some() && app.panels.layout.embed.lesson;
    let target = match source.as_ref().filter(|_| shows_lesson) {
        Some(source) => source.lesson_target(first_step, answers),
        None => app.document.version().link_target(),
    };
    let fields = fields(app, lesson, first_step, dispatch);
    let children = match target {
        Ok(target) => {
            let title = app.scenario().title.clone();
            // In a lesson, the task determines what readers can edit.
            let playground = !source.is_some_and(|source| source.is_exercise());
            let lesson_settings = Settings { ui: Ui::Minimal, edit: true, playground, ..settings };
            let settings = if shows_lesson {
                lesson_settings
            } else {
                Settings { view: app.settings.view, ..settings }
            };
            let height =
                if shows_lesson { LESSON_HEIGHT } else { height_for(app.shown().run(), settings) };
            let snippet =
                Snippet { base_url: base_url.to_owned(), target, title, settings, height };
            let text = snippet.render(tool);
            html! {
                <>
                    { fields }
                    <textarea class="copy" readonly=true rows="7" aria-label="Text to paste"
                        data-testid="embed-text" value={text.clone()} />
                    { copy_button(&app.panels.layout, dispatch, text, "embed-copy") }
                    <iframe class="preview" title="Preview" data-testid="embed-preview"
                        height={height.to_string()} src={snippet.url()}></iframe>
                </>
            }
        }
        Err(error) => html! { <>{ fields }<p>{ capitalized(&error.to_string()) }{ "." }</p></> },
    };
    dialog("Embed", "sheet", dispatch, close(&app.panels.layout), children)
}

fn close(panels: &PanelState) -> Command {
    panels.update(|panels| (panels.card, panels.copied) = (None, None))
}

/// Renders a button that copies `text` and reports the result.
fn copy_button(
    panels: &PanelState,
    dispatch: &Callback<Command>,
    text: String,
    testid: &'static str,
) -> Html {
    let result = match &panels.copied {
        Some((copied, true)) if *copied == text => "Copied.",
        Some((copied, false)) if *copied == text => {
            "The browser blocked clipboard access. Select the text and copy it manually."
        }
        _ => "",
    };
    let panels = panels.clone();
    let dispatch = dispatch.clone();
    let onclick = Callback::from(move |_: MouseEvent| {
        let panels = panels.clone();
        let dispatch = dispatch.clone();
        let copied = text.clone();
        let done = move |done| {
            dispatch.emit(panels.update(|panels| panels.copied = Some((copied.clone(), done))));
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

/// Renders the embed options. `first_step` is the index of the first lesson step to include.
fn fields(
    app: &App,
    lesson: Option<&Lesson>,
    first_step: usize,
    dispatch: &Callback<Command>,
) -> Html {
    let panels = &app.panels.layout;
    let Embed { tool, settings: current, answers, .. } = panels.embed;
    let steps = lesson.map_or(&[][..], |lesson| &lesson.steps);
    let contents = [
        (LESSON, if steps.len() == 1 { "exercise" } else { "lesson" }),
        ("min", "timeline, verdict, play"),
        ("none", "timeline only"),
    ];
    let contents = contents.into_iter().filter(|(value, _)| lesson.is_some() || *value != LESSON);
    let contents = contents.map(|(value, label)| Choice::new(value, label)).collect();
    let shows_lesson = lesson.is_some() && panels.embed.lesson;
    let set_ui = embed_setter(panels, dispatch, |embed, value: String| {
        embed.lesson = value == LESSON;
        embed.settings.ui = if value == "none" { Ui::Bare } else { Ui::Minimal };
    });
    let set_step =
        embed_setter(panels, dispatch, |embed, step: String| embed.step = step.parse().ok());
    let has_answers = steps[first_step..].iter().any(LessonStep::has_solution);
    let onanswers =
        embed_setter(panels, dispatch, |embed, _: Event| embed.answers = !embed.answers);
    let step_choice = |index: usize| {
        let task = if steps[index].task.is_some() { ": a task" } else { "" };
        Choice::new(index.to_string(), format!("{}{task}", index + 1))
    };
    let set_tool = embed_setter(panels, dispatch, |embed, tool| embed.tool = tool);
    let set_theme = embed_setter(panels, dispatch, |embed, theme| embed.settings.theme = theme);
    let onedit = embed_setter(panels, dispatch, |embed, _: Event| {
        embed.settings.edit = !embed.settings.edit
    });
    html! {
        <div class="fields">
            { keyword_menu("Authoring tool", "embed-tool", tool, |tool| tool.keyword().into(), set_tool) }
            { menu("Show", "embed-ui", if shows_lesson { LESSON } else { current.ui.keyword() }, contents, set_ui) }
            if shows_lesson && steps.len() > 1 {
                { menu("Start at step", "embed-step", &first_step.to_string(), (0..steps.len()).map(step_choice).collect(), set_step) }
            }
            { keyword_menu("Theme", "embed-theme", current.theme, |theme| theme.keyword().into(), set_theme) }
            if !shows_lesson {
                { keyword_menu("View", "embed-view", app.settings.view, |view| view.keyword().into(), dispatch.reform(Command::SetView)) }
                <label class="check">
                    <input type="checkbox" checked={current.edit} onchange={onedit} />
                    { "Allow editing" }
                </label>
            } else if has_answers {
                <label class="check">
                    <input type="checkbox" data-testid="embed-answers" checked={!answers} onchange={onanswers} />
                    { "Omit the answer" }
                </label>
            }
        </div>
    }
}

/// Returns a callback that updates an embed option.
fn embed_setter<T: 'static>(
    panels: &PanelState,
    dispatch: &Callback<Command>,
    change: fn(&mut Embed, T),
) -> Callback<T> {
    let panels = panels.clone();
    dispatch.reform(move |value| panels.update(|panels| change(&mut panels.embed, value)))
}

/// Returns a focus handler that selects the field's contents.
pub(crate) fn select_on_focus() -> Callback<FocusEvent> {
    Callback::from(|event: FocusEvent| {
        event.target_unchecked_into::<HtmlInputElement>().select();
    })
}

/// Copies `text` to the clipboard and reports whether it succeeded. The clipboard is unavailable in
/// insecure contexts and may be blocked in frames.
pub(crate) fn copy(text: String, on_result: Callback<bool>) {
    let pending = Pending::start();
    spawn_local(async move {
        let navigator = web_sys::window().map(|window| window.navigator());
        let clipboard = navigator.filter(|navigator| {
            Reflect::get(navigator, &"clipboard".into())
                .is_ok_and(|clipboard: JsValue| clipboard.is_object())
        });
        let copied = match clipboard {
            Some(navigator) => {
                JsFuture::from(navigator.clipboard().write_text(&text)).await.is_ok()
            }
            None => false,
        };
        on_result.emit(copied);
        drop(pending);
    });
}

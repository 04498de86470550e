//! The Share and Embed dialogs.
//!
//! A link contains the whole scenario, or names a gallery entry. A *snippet* is the text that an
//! author pastes into course notes to embed the timeline or a lesson.

use crate::app::command::Command;
use crate::app::lesson::OpenLesson;
use crate::app::panels::{Card, CopyAttempt, Embed, PanelState};
use crate::app::route::{NO_PLAYGROUND_QUERY, Settings, Ui};
use crate::app::share::figure::file_stem;
use crate::app::share::snippet::{
    LESSON_HEIGHT, LinkTarget, Method, Snippet, height_for, markdown_image, script_tag,
};
use crate::app::state::App;
use crate::ui::dialogs::figure::{Download, Format, save};
use crate::ui::dialogs::ready::WhenReady;
use crate::ui::pending::Pending;
use crate::ui::widgets::{Choice, click, dialog, keyword_menu, menu, view_menu};
use crate::web;
use leaseline::scenario::link::{LONG_LINK_LEN, LinkError};
use leaseline::scenario::{Lesson, LessonStep};
use leaseline::trace::describe::capitalized;
use leaseline_draw::figure::EXTENSION;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{Clipboard, HtmlInputElement};
use yew::prelude::*;

/// The "Show" menu's value for a lesson. Its other values are keywords of [`Ui`].
const LESSON: &str = "lesson";

/// Renders the Share dialog. `base_url` is the page's URL.
pub(crate) fn share_dialog(app: &App, base_url: &str, dispatch: &Callback<Command>) -> Html {
    let children = match app.shared_link() {
        Ok(link) => {
            share_link(app, LinkTarget::Link(link).url(base_url, &app.shared_query()), dispatch)
        }
        Err(error) => html! { <p data-testid="copy-result">{ error_text(&error) }{ "." }</p> },
    };
    let button = |testid: &'static str, label: &str, card| {
        let open = app.panels.layout.update(|panels| panels.card = Some(card));
        html! {
            <button type="button" class="button" data-testid={testid}
                onclick={click(dispatch, open)}>{ label }</button>
        }
    };
    let children = html! {
        <>
            { children }
            <p class="row other-formats">
                { button("share-embed", "Embed in course notes", Card::Embed) }
                { button("share-images", "Export", Card::Export) }
            </p>
        </>
    };
    dialog("Share", "sheet", dispatch, close(&app.panels.layout), children)
}

#[derive(PartialEq, Properties)]
struct CopyProps {
    text: String,
    on_result: Callback<bool>,
}

/// Copies a text when it appears and whenever it changes.
#[component]
fn CopyAtOnce(CopyProps { text, on_result }: &CopyProps) -> Html {
    // The result arrives later, and must not undo what the user has changed meanwhile.
    let latest = use_mut_ref(|| None);
    latest.replace(Some(on_result.clone()));
    use_effect_with(text.clone(), {
        let latest = latest.clone();
        move |text| {
            let report = move |is_copied| {
                let on_result = latest.borrow().clone();
                if let Some(on_result) = on_result {
                    on_result.emit(is_copied);
                }
            };
            copy(text.clone(), report.into());
        }
    });
    use_effect_with((), |()| move || drop(latest.take()));
    Html::default()
}

/// Renders the link to the scenario, with the button that copies it.
fn share_link(app: &App, url: String, dispatch: &Callback<Command>) -> Html {
    let panels = &app.panels.layout;
    let usage = if web::is_standalone() {
        "Anyone who pastes this link onto a Leaseline page sees what you see."
    } else {
        "Anyone who opens this link sees what you see."
    };
    let checkbox = app.shares_lesson().map(|included| lesson_checkbox(panels, included, dispatch));
    let char_count = url.chars().count();
    html! {
        <>
            <p>{ usage }{ " Nothing is uploaded: the link contains the scenario." }</p>
            { for checkbox }
            <input type="text" readonly=true class="copy" aria-label="Link"
                data-testid="share-link" value={url.clone()} onfocus={select_on_focus()} />
            <CopyAtOnce text={url.clone()} on_result={copy_reporter(panels, dispatch, &url)} />
            { copy_button(panels, dispatch, url, "share-copy") }
            if char_count > LONG_LINK_LEN {
                <p>{ format!("The link has {char_count} characters. Some apps truncate \
                      links longer than {LONG_LINK_LEN}.") }</p>
            }
        </>
    }
}

fn error_text(error: &LinkError) -> String {
    capitalized(&error.to_string())
}

/// Renders the dialog with a link that opens the exercise without its answers or the playground.
pub(crate) fn student_link_dialog(app: &App, base_url: &str, dispatch: &Callback<Command>) -> Html {
    let children = student_link(app, base_url, dispatch);
    dialog("Link for students", "sheet", dispatch, close(&app.panels.layout), children)
}

fn student_link(app: &App, base_url: &str, dispatch: &Callback<Command>) -> Html {
    let Some(source) = app.exercise() else {
        return html! { <p>{ "This scenario has no exercise." }</p> };
    };
    let first_step = 0;
    let include_answers = false;
    let url = match source.lesson_target(first_step, include_answers) {
        Ok(target) => target.url(base_url, &[NO_PLAYGROUND_QUERY.to_owned()]),
        Err(error) => return html! { <p>{ error_text(&error) }{ "." }</p> },
    };
    html! {
        <WhenReady exercise={source.document.value.to_string()}>
            <p>{ "This link contains the exercise without your answer. Keep it: you can grade \
                  against it later. If you change the exercise, hand out a new link." }</p>
            <input type="text" readonly=true class="copy" aria-label="Link"
                data-testid="student-link" value={url.clone()} onfocus={select_on_focus()} />
            <CopyAtOnce text={url.clone()}
                on_result={copy_reporter(&app.panels.layout, dispatch, &url)} />
            { copy_button(&app.panels.layout, dispatch, url, "student-link-copy") }
            <p>{ "Exercises are for practice, because the answer can always be computed." }</p>
        </WhenReady>
    }
}

/// Renders the checkbox that includes the lesson in the link.
fn lesson_checkbox(panels: &PanelState, included: bool, dispatch: &Callback<Command>) -> Html {
    let toggle = panels.update(|panels| panels.share_lesson = Some(!included));
    let onchange = dispatch.reform(move |_: Event| toggle.clone());
    html! {
        <label class="check">
            <input type="checkbox" data-testid="share-lesson" checked={included} {onchange} />
            { "Include the lesson" }
        </label>
    }
}

/// Renders the Embed dialog, which generates a snippet for the scenario or its lesson.
pub(crate) fn embed_dialog(app: &App, base_url: &str, dispatch: &Callback<Command>) -> Html {
    let source = app.lesson_source();
    let lesson = source.as_ref().and_then(|source| source.document.lesson.as_ref());
    let first_step = first_embedded_step(app, lesson);
    let fields = embed_fields(app, lesson, first_step, dispatch);

    let embed = app.panels.layout.embed;
    let snippet = match &source {
        Some(source) if lesson.is_some() && embed.lesson => {
            let target = source.lesson_target(first_step, embed.answers);
            target.map(|target| lesson_snippet(app, base_url, target, source.is_exercise()))
        }
        _ => {
            let target = app.document.version().link_target();
            target.map(|target| timeline_snippet(app, base_url, target))
        }
    };
    let children = match snippet {
        Ok(snippet) => {
            let shows_lesson = lesson.is_some() && embed.lesson;
            let instructions = match embed.method {
                Method::Script if shows_lesson => html! {
                    <>
                        { snippet_field(app, snippet.element(), dispatch) }
                        <p>{ "Also add this to your site, once." }</p>
                        { script_line(app, base_url, dispatch) }
                    </>
                },
                Method::Script => figure_steps(app, base_url, dispatch),
                Method::Iframe => snippet_field(app, snippet.iframe(), dispatch),
            };
            html! {
                <>
                    { fields }
                    { instructions }
                    <iframe class="preview" title="Preview" data-testid="embed-preview"
                        height={snippet.height.to_string()} src={snippet.url()}></iframe>
                </>
            }
        }
        Err(error) => html! { <>{ fields }<p>{ error_text(&error) }{ "." }</p></> },
    };
    dialog("Embed", "sheet", dispatch, close(&app.panels.layout), children)
}

/// Renders a snippet with the button that copies it.
fn snippet_field(app: &App, text: String, dispatch: &Callback<Command>) -> Html {
    html! {
        <>
            <textarea class="copy" readonly=true rows="5" aria-label="Text to paste"
                data-testid="embed-text" value={text.clone()} />
            { copy_button(&app.panels.layout, dispatch, text, "embed-copy") }
        </>
    }
}

/// Renders the three steps that put a figure into notes: its file, its Markdown and the script.
fn figure_steps(app: &App, base_url: &str, dispatch: &Callback<Command>) -> Html {
    let figure = match app.embedded_figure() {
        Ok(figure) => figure,
        Err(errors) => return html! { <p class="warnings">{ errors.to_string() }</p> },
    };
    // Under any other extension, the figure would stay a picture.
    let name =
        file_stem(&app.document.version().figure_name(&figure.options)).to_owned() + EXTENSION;
    let markdown = markdown_image(figure.title(), &name);
    let download = Download { figure, shown: app.shown().clone(), name };
    html! {
        <ol class="embed-steps">
            <li>
                { "Save the figure beside your notes. To change it later, open that file here." }
                <p class="row">
                    <button type="button" class="button primary" data-testid="embed-download"
                        onclick={save(&download, Format::Svg)}>{ "Download the figure" }</button>
                    <span id="save-status" role="status" />
                </p>
            </li>
            <li>
                { "Show it like any image. It also appears on GitHub and in print." }
                { copy_line(app, "Markdown", markdown, "embed-copy", dispatch) }
            </li>
            <li>
                { "To let readers drag it, add this to your site, once." }
                { script_line(app, base_url, dispatch) }
            </li>
        </ol>
    }
}

fn script_line(app: &App, base_url: &str, dispatch: &Callback<Command>) -> Html {
    copy_line(app, "Script tag", script_tag(base_url), "embed-copy-script", dispatch)
}

/// Renders one line of text with the button that copies it.
fn copy_line(
    app: &App,
    label: &'static str,
    text: String,
    testid: &'static str,
    dispatch: &Callback<Command>,
) -> Html {
    html! {
        <div class="copy-line">
            <input type="text" readonly=true class="copy" aria-label={label} value={text.clone()}
                onfocus={select_on_focus()} />
            { copy_button(&app.panels.layout, dispatch, text, testid) }
        </div>
    }
}

/// Returns the index of the step at which an embedded lesson starts: the one that the user has
/// chosen, or else the current one.
fn first_embedded_step(app: &App, lesson: Option<&Lesson>) -> usize {
    let Some(lesson) = lesson else { return 0 };
    let current_step = app.lesson().map_or(0, OpenLesson::index);
    // Every lesson has a step. The choice may have been made for a longer lesson.
    let last_step = lesson.steps.len() - 1;
    app.panels.layout.embed.step.unwrap_or(current_step).min(last_step)
}

/// Returns the snippet that embeds a lesson, which may be a teacher's exercise.
fn lesson_snippet(app: &App, base_url: &str, target: LinkTarget, is_exercise: bool) -> Snippet {
    let settings = Settings {
        ui: Ui::Minimal,
        // In a lesson, the task determines what readers can edit.
        edit: true,
        // The playground would give away the answer to an exercise.
        playground: !is_exercise,
        ..app.panels.layout.embed.settings
    };
    let title = app.scenario().title.clone();
    Snippet { base_url: base_url.to_owned(), target, title, settings, height: LESSON_HEIGHT }
}

/// Returns the snippet that embeds the scenario's timeline in the current view.
fn timeline_snippet(app: &App, base_url: &str, target: LinkTarget) -> Snippet {
    let settings =
        Settings { view: app.settings.view, tokens: true, ..app.panels.layout.embed.settings };
    let title = app.scenario().title.clone();
    let height = height_for(app.shown().run(), settings);
    Snippet { base_url: base_url.to_owned(), target, title, settings, height }
}

/// Returns the command that closes the dialog and forgets what it has copied.
fn close(panels: &PanelState) -> Command {
    panels.update(|panels| {
        panels.card = None;
        panels.copied = None;
        // The next exercise must not be offered without its task.
        panels.embed.lesson = true;
    })
}

/// Returns the callback that records whether `text` was copied.
fn copy_reporter(panels: &PanelState, dispatch: &Callback<Command>, text: &str) -> Callback<bool> {
    let panels = panels.clone();
    let text = text.to_owned();
    dispatch.reform(move |succeeded| {
        let attempt = CopyAttempt { text: text.clone(), succeeded };
        panels.update(|panels| panels.copied = Some(attempt))
    })
}

/// Renders a button that copies `text` and reports the result.
fn copy_button(
    panels: &PanelState,
    dispatch: &Callback<Command>,
    text: String,
    testid: &'static str,
) -> Html {
    let result = match &panels.copied {
        Some(attempt) if attempt.text == text => {
            if attempt.succeeded {
                "Copied."
            } else {
                "The browser blocked clipboard access. Select the text and copy it manually."
            }
        }
        _ => "",
    };
    let on_result = copy_reporter(panels, dispatch, &text);
    let onclick = Callback::from(move |_: MouseEvent| copy(text.clone(), on_result.clone()));
    html! {
        <p class="row">
            <button type="button" class="button" data-testid={testid} {onclick}>{ "Copy" }</button>
            <span role="status" data-testid="copy-result">{ result }</span>
        </p>
    }
}

/// Renders the embed options. `first_step` is the index of the first lesson step to include.
fn embed_fields(
    app: &App,
    lesson: Option<&Lesson>,
    first_step: usize,
    dispatch: &Callback<Command>,
) -> Html {
    let panels = &app.panels.layout;
    let Embed { method, settings, answers: includes_answers, .. } = panels.embed;
    let steps = lesson.map_or(&[][..], |lesson| &lesson.steps);
    let shows_lesson = lesson.is_some() && panels.embed.lesson;

    let is_figure = method == Method::Script && !shows_lesson;

    let set_theme = embed_setter(panels, dispatch, |embed, theme| embed.settings.theme = theme);
    let theme_menu = keyword_menu(
        "Theme",
        "embed-theme",
        settings.theme,
        |theme| theme.keyword().into(),
        set_theme,
    );

    let toggle_editing = embed_setter(panels, dispatch, |embed, _: Event| {
        embed.settings.edit = !embed.settings.edit;
    });
    let toggle_strip = embed_setter(panels, dispatch, |embed, _: Event| {
        embed.settings.strip = !embed.settings.strip;
    });
    let has_answers = steps[first_step..].iter().any(LessonStep::has_solution);
    let toggle_answers =
        embed_setter(panels, dispatch, |embed, _: Event| embed.answers = !embed.answers);

    html! {
        <div class="fields">
            { method_menu(panels, shows_lesson, dispatch) }
            { contents_menu(panels, lesson, dispatch) }
            if shows_lesson && steps.len() > 1 {
                { step_menu(panels, steps, first_step, dispatch) }
            }
            // A live figure follows the theme of its page.
            if !is_figure { { theme_menu } }
            if !shows_lesson {
                { view_menu("embed-view", app.settings.view, dispatch) }
                <label class="check">
                    <input type="checkbox" checked={settings.edit} onchange={toggle_editing} />
                    { "Allow editing" }
                </label>
                <label class="check">
                    <input type="checkbox" data-testid="embed-strip" checked={settings.strip}
                        onchange={toggle_strip} />
                    { "Strip of outcomes" }
                </label>
            } else if has_answers {
                <label class="check">
                    <input type="checkbox" data-testid="embed-answers" checked={!includes_answers}
                        onchange={toggle_answers} />
                    { "Omit the answer" }
                </label>
            }
        </div>
    }
}

fn method_menu(panels: &PanelState, shows_lesson: bool, dispatch: &Callback<Command>) -> Html {
    let choices = vec![
        Choice::new("script", if shows_lesson { "HTML element" } else { "figure" }),
        Choice::new("iframe", "iframe (Canvas, Moodle)"),
    ];
    let selected = if panels.embed.method == Method::Script { "script" } else { "iframe" };
    let onchoose = embed_setter(panels, dispatch, |embed, value: String| {
        embed.method = if value == "script" { Method::Script } else { Method::Iframe };
    });
    menu("Embed as", "embed-method", selected, choices, onchoose)
}

/// Renders the menu that chooses between the lesson and the two layouts of the timeline.
fn contents_menu(
    panels: &PanelState,
    lesson: Option<&Lesson>,
    dispatch: &Callback<Command>,
) -> Html {
    let mut choices = Vec::new();
    if let Some(lesson) = lesson {
        let label = if lesson.steps.len() == 1 { "exercise" } else { "lesson" };
        choices.push(Choice::new(LESSON, label));
    }
    choices.push(Choice::new(Ui::Minimal.keyword(), "timeline, verdict, play"));
    choices.push(Choice::new(Ui::Bare.keyword(), "timeline only"));

    let shows_lesson = lesson.is_some() && panels.embed.lesson;
    let selected = if shows_lesson { LESSON } else { panels.embed.settings.ui.keyword() };
    let onchoose = embed_setter(panels, dispatch, |embed, value: String| {
        embed.lesson = value == LESSON;
        embed.settings.ui = if value == Ui::Bare.keyword() { Ui::Bare } else { Ui::Minimal };
    });
    menu("Show", "embed-ui", selected, choices, onchoose)
}

/// Renders the menu of the steps that an embedded lesson can start at.
fn step_menu(
    panels: &PanelState,
    steps: &[LessonStep],
    first_step: usize,
    dispatch: &Callback<Command>,
) -> Html {
    let choices = steps.iter().enumerate().map(|(index, step)| {
        let note = if step.task.is_some() { ": a task" } else { "" };
        Choice::new(index.to_string(), format!("{}{note}", index + 1))
    });
    let onchoose =
        embed_setter(panels, dispatch, |embed, step: String| embed.step = step.parse().ok());
    menu("Start at step", "embed-step", &first_step.to_string(), choices.collect(), onchoose)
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
        let is_copied = match clipboard() {
            Some(clipboard) => JsFuture::from(clipboard.write_text(&text)).await.is_ok(),
            None => false,
        };
        on_result.emit(is_copied);
        drop(pending);
    });
}

/// Returns the clipboard. `web_sys` assumes that it exists, but it can be `undefined`.
fn clipboard() -> Option<Clipboard> {
    let clipboard = web_sys::window()?.navigator().clipboard();
    clipboard.is_object().then_some(clipboard)
}

//! The page header: scenario menus, undo and redo, theme and file actions.

use crate::app::{
    App, Card, Command, ExerciseCommand, LESSONS, LessonCommand, Version, describe, entry_title,
};
use crate::ui::control::{Choice, check_design_button, compact_menu, compare_menu};
use crate::ui::lesson::lesson_menu;
use crate::ui::panel::{Icon, click, icon, icon_button, logo};
use crate::web;
use leaseline::scenario::gallery;
use wasm_bindgen::JsCast as _;
use web_sys::HtmlElement;
use yew::prelude::*;

/// The variant menu's value for the base scenario. Variant names are never empty.
const BASE: &str = "";
/// The variant menu's value for an edited scenario.
const EDITED: &str = " edited";
/// The scenario menu's value for the lesson list.
const ALL_LESSONS: &str = " lessons";
/// The scenario menu's value for the generated page of real incidents.
const INCIDENTS: &str = " incidents";

/// The prefix of variant values in the scenario menu.
const VARIANT_PREFIX: &str = " variant ";

/// Renders the header, with `menus` next to the logo. `onpick` handles the file picker.
pub(crate) fn header(
    app: &App,
    dispatch: &Callback<Command>,
    onpick: Callback<Event>,
    menus: Html,
) -> Html {
    let share = (app.panels.layout.card != Some(Card::Share)).then_some(Card::Share);
    let share = app.panels.layout.update(|panels| (panels.card, panels.copied) = (share, None));
    html! {
        <header class="top">
            <a class="brand" href={web::url::home()} aria-label="Leaseline">{ logo() }<span>{ "Leaseline" }</span></a>
            { menus }
            { lesson_menu("Lessons".to_owned(), None, dispatch) }
            <span class="grow" />
            if app.settings.edit {
                { icon_button("undo", "Undo", "Undo (Ctrl+Z)", Icon::UNDO,
                    app.document.can_undo().then(|| click(dispatch, Command::Undo))) }
                { icon_button("redo", "Redo", "Redo (Ctrl+Shift+Z)", Icon::REDO,
                    app.document.can_redo().then(|| click(dispatch, Command::Redo))) }
            }
            { compare_menu(app, dispatch) }
            if app.settings.edit { { check_design_button(&app.panels.layout, dispatch) } }
            <button type="button" class="button" data-testid="share" onclick={click(dispatch, share)}>{ "Share" }</button>
            { more_menu(app, dispatch, onpick) }
        </header>
    }
}

/// Renders the overflow menu as a native popover.
fn more_menu(app: &App, dispatch: &Callback<Command>, onpick: Callback<Event>) -> Html {
    let (panels, theme) = (&app.panels.layout, app.settings.theme);
    let item = |testid: &'static str, label: String, symbol: Icon, command: Command| {
        html! {
            <button type="button" class="plain" popovertarget="more-menu" data-testid={testid}
                onclick={click(dispatch, command)}>{ icon(symbol) }{ label }</button>
        }
    };
    let card =
        |card: Card| panels.update(|panels| (panels.card, panels.copied) = (Some(card), None));
    let theme_label = format!("Theme: {}", theme.keyword());
    html! {
        <>
            <button type="button" class="plain" popovertarget="more-menu" data-testid="more" aria-label="More" title="More">
                { icon(Icon::MORE) }
            </button>
            <div id="more-menu" popover="auto" class="card more-menu">
                if app.settings.edit {
                    { item("new-design", "Check my design".into(), Icon::CHECK, card(Card::Questionnaire)) }
                    { item("new", "New scenario".into(), Icon::PLUS, Command::New) }
                    { item("new-exercise", "New exercise".into(), Icon::PLUS, Command::Exercise(ExerciseCommand::New)) }
                    <label class="plain">
                        { icon(Icon::OPEN) }{ "Open a file…" }
                        <input type="file" accept=".json,application/json" data-testid="open-file"
                            onchange={onpick} />
                    </label>
                    { item("open-text", "Edit as text".into(), Icon::TEXT, Command::OpenText) }
                    <p>{ "Or drop a file on the page, or paste one." }</p>
                }
                <button type="button" class="plain phone-only" popovertarget="more-menu" data-testid="share-on-phone"
                    onclick={click(dispatch, card(Card::Share))}>{ icon(Icon::SHARE) }{ "Share" }</button>
                { item("embed", "Embed in course notes".into(), Icon::EMBED, card(Card::Embed)) }
                { item("export", "Export: HTML, JSON, image, CI check".into(), Icon::EXPORT, card(Card::Export)) }
                { item("present", "Present".into(), Icon::PRESENT, panels.update(|panels| panels.presenting = true)) }
                { item("colors", theme_label, Icon::THEME, Command::SetTheme(theme.next())) }
                { item("keys", "Keyboard shortcuts".into(), Icon::HELP, panels.update(|panels| panels.help = !panels.help)) }
            </div>
        </>
    }
}

/// Renders the scenario and variant menus, and a button that discards all edits.
pub(crate) fn scenario_menus((version, dispatch): &(Version, Callback<Command>)) -> Html {
    let name = version.source.name.clone().unwrap_or_default();
    let mut scenarios = gallery_choices();
    if scenarios.iter().all(|choice| *choice.value != *name) {
        let title = match version.source.document.scenario.title.as_str() {
            "" => "Untitled".to_owned(),
            title => title.to_owned(),
        };
        scenarios.insert(0, Choice::new(name.clone(), title));
    }
    let mut variants = vec![Choice::new(BASE, "Original")];
    variants.extend(version.source.document.variants.iter().map(|variant| {
        let title = variant.title.as_ref().unwrap_or(&variant.name);
        Choice::new(variant.name.clone(), title.clone())
    }));
    insert_variants(&mut scenarios, &name, &variants);
    let variant_count = variants.len() - 1;
    let mut current_variant = version.variant.clone().unwrap_or_default();
    if version.edited {
        variants.insert(0, Choice::new(EDITED, "Edited"));
        EDITED.clone_into(&mut current_variant);
    }
    let choose_variant = dispatch.reform(|value: String| {
        Command::SelectVariant((value != BASE && value != EDITED).then_some(value))
    });
    let scenario_dispatch = dispatch.clone();
    let choose_scenario = Callback::from(move |name: String| match name.as_str() {
        ALL_LESSONS => show_lessons(),
        INCIDENTS => {
            let _ = web_sys::window().map(|window| window.location().assign("cases.html"));
        }
        // Phones have no room for a separate variant menu.
        variant if let Some(variant) = variant.strip_prefix(VARIANT_PREFIX) => {
            scenario_dispatch
                .emit(Command::SelectVariant((variant != BASE).then(|| variant.to_owned())));
        }
        // This entry is listed under "Start here", so open it as a lesson.
        first if first == LESSONS[0] => {
            scenario_dispatch.emit(Command::Lesson(LessonCommand::Open(Some(name), 0)));
        }
        _ => scenario_dispatch.emit(Command::SelectScenario(name)),
    });
    html! {
        <div class="pickers">
            { compact_menu("Scenario", "gallery", &name, scenarios, choose_scenario) }
            if variant_count > 0 { { compact_menu("Variant", "variant", &current_variant, variants, choose_variant) } }
            if version.edited {
                <button type="button" class="button" data-testid="reset"
                    title="Discard all edits" onclick={click(dispatch, Command::Reset)}>
                    { icon(Icon::RESET) }{ "Reset" }
                </button>
            }
        </div>
    }
}

/// Inserts the open scenario's variants into the scenario menu, below that scenario's entry.
fn insert_variants(scenarios: &mut Vec<Choice>, current_name: &str, variants: &[Choice]) {
    let Some(index) = scenarios.iter().position(|choice| *choice.value == *current_name) else {
        return;
    };
    let group = scenarios[index].group.clone();
    let indented = variants.iter().filter(|_| variants.len() > 1).map(|variant| {
        let label = format!("\u{2003}{}", variant.label);
        Choice::new(format!("{VARIANT_PREFIX}{}", variant.value), label).in_group(group.clone())
    });
    scenarios.splice(index + 1..index + 1, indented.collect::<Vec<_>>());
}

/// Returns the gallery entries under their group headings, plus links to the lessons and incidents.
fn gallery_choices() -> Vec<Choice> {
    let entries = gallery().iter();
    let mut choices: Vec<_> = entries
        .map(|entry| {
            let (name, title) = (entry.name, entry_title(entry));
            let suffix = if name == LESSONS[0] { " · lesson" } else { "" };
            Choice::new(name, format!("{title}{suffix}")).in_group(entry.group)
        })
        .collect();
    let lessons_label = format!("All {} lessons", describe::count(LESSONS.len()));
    choices.insert(1, Choice::new(ALL_LESSONS, lessons_label).in_group(gallery()[0].group));
    if !web::is_standalone() {
        choices
            .push(Choice::new(INCIDENTS, "Public reports, simulated").in_group("Real incidents"));
    }
    choices
}

/// Opens the lesson list popover.
fn show_lessons() {
    let document = web::document();
    let list = document.and_then(|document| document.get_element_by_id("lesson-list"));
    if let Some(list) = list.and_then(|list| list.dyn_into::<HtmlElement>().ok()) {
        let _ = list.show_popover();
    }
}

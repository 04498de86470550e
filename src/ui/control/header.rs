//! The top of the page: scenario menus, undo and redo, colors, files.

use crate::app::{App, Card, Command, LESSONS, LessonCommand, Version, describe, gallery_titles};
use crate::ui::control::{Choice, compare_menu, quiet_menu};
use crate::ui::lesson::lesson_menu;
use crate::ui::panel::{Picture, click, icon, icon_button, logo};
use crate::web;
use leaseline::scenario::gallery;
use wasm_bindgen::JsCast as _;
use web_sys::HtmlElement;
use yew::prelude::*;

/// The value in the variant menu for the scenario without a variant; no variant has this name.
const BASE: &str = "";
/// The value for an edited scenario.
const EDITED: &str = " edited";
/// The value in the scenario menu for the list of lessons.
const ALL_LESSONS: &str = " lessons";
/// The value in the scenario menu for the page of real incidents, which the build writes.
const INCIDENTS: &str = " incidents";

/// Begins the value of a variant in the scenario menu.
const VARIANT: &str = " variant ";

/// The page's first line. `onpick` gets the file that was picked; `menus` stand beside the name.
pub(crate) fn header(
    app: &App,
    act: &Callback<Command>,
    onpick: Callback<Event>,
    menus: Html,
) -> Html {
    let share = (app.panels.layout.card != Some(Card::Share)).then_some(Card::Share);
    let share = app.panels.layout.arrange(|panels| (panels.card, panels.copied) = (share, None));
    html! {
        <header class="top">
            <a class="brand" href="./" aria-label="Leaseline">{ logo() }<span>{ "Leaseline" }</span></a>
            { menus }
            { lesson_menu("Lessons".to_owned(), None, act) }
            <span class="grow" />
            if app.settings.edit {
                { icon_button("undo", "Undo", "Undo (Ctrl+Z)", Picture::UNDO,
                    app.document.can_undo().then(|| click(act, Command::Undo))) }
                { icon_button("redo", "Redo", "Redo (Ctrl+Shift+Z)", Picture::REDO,
                    app.document.can_redo().then(|| click(act, Command::Redo))) }
            }
            { compare_menu(app, act) }
            <button type="button" class="button" data-testid="share" onclick={click(act, share)}>{ "Share" }</button>
            { more_menu(app, act, onpick) }
        </header>
    }
}

/// Everything that is needed now and then. The browser opens and closes the menu.
fn more_menu(app: &App, act: &Callback<Command>, onpick: Callback<Event>) -> Html {
    let (panels, theme) = (&app.panels.layout, app.settings.theme);
    let item = |testid: &'static str, label: String, picture: Picture, command: Command| {
        html! {
            <button type="button" class="plain" popovertarget="more-menu" data-testid={testid}
                onclick={click(act, command)}>{ icon(picture) }{ label }</button>
        }
    };
    let card = |card: Card| panels.arrange(|it| (it.card, it.copied) = (Some(card), None));
    let colors = format!("Colors: {}", theme.word());
    html! {
        <>
            <button type="button" class="plain" popovertarget="more-menu" data-testid="more" aria-label="More" title="More">
                { icon(Picture::MORE) }
            </button>
            <div id="more-menu" popover="auto" class="card more-menu">
                if app.settings.edit {
                    { item("new", "New scenario".into(), Picture::PLUS, Command::New) }
                    <label class="plain">
                        { icon(Picture::OPEN) }{ "Open a file…" }
                        <input type="file" accept=".json,application/json" data-testid="open-file"
                            onchange={onpick} />
                    </label>
                    { item("open-text", "Edit as text".into(), Picture::TEXT, Command::OpenText) }
                    <p>{ "Or drop a file on the page, or paste one." }</p>
                }
                <button type="button" class="plain phone-only" popovertarget="more-menu" data-testid="share-on-phone"
                    onclick={click(act, card(Card::Share))}>{ icon(Picture::SHARE) }{ "Share" }</button>
                { item("embed", "Embed in course notes".into(), Picture::EMBED, card(Card::Embed)) }
                { item("export", "Export: file, picture, check for CI".into(), Picture::EXPORT, card(Card::Export)) }
                { item("present", "Present".into(), Picture::PRESENT, panels.arrange(|it| it.presenting = true)) }
                { item("colors", colors, Picture::THEME, Command::SetTheme(theme.next())) }
                { item("keys", "Keys".into(), Picture::HELP, panels.arrange(|it| it.help = !it.help)) }
            </div>
        </>
    }
}

/// Menus for scenario and variant, and a button that discards all edits.
pub(crate) fn scenario_menus((version, act): &(Version, Callback<Command>)) -> Html {
    let name = version.source.name.clone().unwrap_or_default();
    let mut scenarios = gallery_choices();
    if version.source.name.is_none() {
        let title = match version.source.document.scenario.title.as_str() {
            "" => "Untitled".to_owned(),
            title => title.to_owned(),
        };
        scenarios.insert(0, Choice::new("", title));
    }
    let mut variants = vec![Choice::new(BASE, "As written")];
    variants.extend(version.source.document.variants.iter().map(|variant| {
        let title = variant.title.as_ref().unwrap_or(&variant.name);
        Choice::new(variant.name.clone(), title.clone())
    }));
    put_below(&mut scenarios, &name, &variants);
    let n_variants = variants.len() - 1;
    let mut chosen = version.variant.clone().unwrap_or_default();
    if version.edited {
        variants.insert(0, Choice::new(EDITED, "Edited"));
        EDITED.clone_into(&mut chosen);
    }
    let choose = act.reform(|word: String| {
        Command::SelectVariant((word != BASE && word != EDITED).then_some(word))
    });
    let open = act.clone();
    let choose_scenario = Callback::from(move |name: String| match name.as_str() {
        ALL_LESSONS => show_lessons(),
        INCIDENTS => {
            let _ = web_sys::window().map(|window| window.location().assign("cases.html"));
        }
        // A phone has no room for a menu of their own.
        variant if let Some(variant) = variant.strip_prefix(VARIANT) => {
            open.emit(Command::SelectVariant((variant != BASE).then(|| variant.to_owned())));
        }
        // It stands below "Start here".
        first if first == LESSONS[0] => {
            open.emit(Command::Lesson(LessonCommand::Open(Some(name), 0)));
        }
        _ => open.emit(Command::SelectScenario(name)),
    });
    html! {
        <div class="pickers">
            { quiet_menu("Scenario", "gallery", &name, scenarios, choose_scenario) }
            if n_variants > 0 { { quiet_menu("Variant", "variant", &chosen, variants, choose) } }
            if version.edited {
                <button type="button" class="button" data-testid="reset"
                    title="Discard all edits" onclick={click(act, Command::Reset)}>
                    { icon(Picture::RESET) }{ "Reset" }
                </button>
            }
        </div>
    }
}

/// Lists the variants of the open scenario below it.
fn put_below(scenarios: &mut Vec<Choice>, open: &str, variants: &[Choice]) {
    let Some(place) = scenarios.iter().position(|it| *it.value == *open) else { return };
    let group = scenarios[place].group.clone();
    let below = variants.iter().filter(|_| variants.len() > 1).map(|variant| {
        let label = format!("\u{2003}{}", variant.label);
        Choice::new(format!("{VARIANT}{}", variant.value), label).in_group(group.clone())
    });
    scenarios.splice(place + 1..place + 1, below.collect::<Vec<_>>());
}

/// The gallery by question; the first group leads to the lessons.
fn gallery_choices() -> Vec<Choice> {
    let entries = gallery_titles().into_iter().zip(gallery());
    let mut choices: Vec<_> = entries
        .map(|((name, title), entry)| {
            let mark = if LESSONS.contains(&name) { " · lesson" } else { "" };
            Choice::new(name, format!("{title}{mark}")).in_group(entry.group)
        })
        .collect();
    let all = format!("All {} lessons", describe::count(LESSONS.len()));
    choices.insert(1, Choice::new(ALL_LESSONS, all).in_group(gallery()[0].group));
    choices.push(
        Choice::new(INCIDENTS, "Public reports, simulated").in_group("What happened to people?"),
    );
    choices
}

/// Opens the list of lessons, as the button beside the menu does.
fn show_lessons() {
    let document = web::document();
    let list = document.and_then(|document| document.get_element_by_id("lesson-list"));
    if let Some(list) = list.and_then(|list| list.dyn_into::<HtmlElement>().ok()) {
        let _ = list.show_popover();
    }
}

//! The page's layouts: for large screens, phones, frames and lectures.

use crate::app::{App, Card, Command, Compared, Replay, Run, Ui};
use crate::ui::control::{
    about_system, checklist, design, embed_card, every_system, export_card, group_fields, header,
    help, play_button, safety_map, scenario_menus, share_card, sheet, transport, ways,
};
use crate::ui::page::effects::Beside;
use crate::ui::page::explorer::Explored;
use crate::ui::page::files::picked;
use crate::ui::page::panels::{
    Below, below, notices, said, selected, setup_card, stage, switch, text, the_event, the_verdict,
};
use crate::ui::panel::{click, logo};
use crate::web;
use leaseline_draw::Shared;
use leaseline_draw::part::part;
use leaseline_draw::render::legend;
use std::rc::Rc;
use yew::prelude::*;

/// What the page has in addition to its state.
pub(super) struct PageContext {
    /// What screen readers say about the newest change.
    pub(super) announcement: String,
    /// The newest run that is not a gesture's preview.
    pub(super) settled: Shared<Run>,
    /// What the parts beside the drawing show: during a drag, not always the newest.
    pub(super) followed: Beside,
    /// The scenario as a download: file name and address.
    pub(super) file: (AttrValue, AttrValue),
    /// The run that the one on display is compared with.
    pub(super) compared: Rc<Option<Compared>>,
    pub(super) home: AttrValue,
    /// What is known about the design in other schedules.
    pub(super) explored: Explored,
    /// The run with every lock service, as far as they are ready.
    pub(super) replays: Vec<Replay>,
    /// Whether this is a phone.
    pub(super) phone: bool,
    pub(super) act: Callback<Command>,
}

/// The workbench: this run on the left, the design in all other schedules on the right. On a phone
/// they stand below each other.
pub(super) fn workbench(app: &App, context: &PageContext) -> Html {
    let is_group = app.scenario().group.is_some();
    // These are seldom drawn again while something is dragged.
    let [fields, below_app, aside] = &context.followed;
    let (calm, act) = ((fields.clone(), context.act.clone()), &context.act);
    let (settled, phone) = (context.settled.clone(), context.phone);
    let below_it = Below { app: below_app.clone(), settled, phone, act: act.clone() };
    html! {
        <div class={classes!("app", "workbench", context.phone.then_some("phone"))}>
            { part(calm.clone(), top) }
            { notices(app, context) }
            { text(app, context) }
            <main>
                <section class="run" aria-label="This run">
                    { said(app, context) }
                    <div class="timeline-box" id="timeline">
                        { stage(app, context) }
                        if !context.phone { { transport(app.viewport.playback.playing, &context.act) } }
                    </div>
                    { part(calm.clone(), the_group) }
                    { part(calm.clone(), selected) }
                    <div class="below">{ part(below_it, below) }</div>
                </section>
                <aside class={classes!("design", app.panels.layout.about_system.then_some("has-card"))} aria-label="The design">
                    { design(app, context.explored.design.as_deref(), context.explored.again.as_ref(), &context.act) }
                    if is_group {
                        { ways(aside.shown(), act) }
                    } else {
                        { safety_map(app, context.explored.map.as_ref(), context.explored.design.as_deref(), &context.act) }
                        { about_system(aside, act) }
                        { checklist(aside.shown(), act) }
                    }
                </aside>
            </main>
            { setup_card(app, context) }
            if context.phone { { phone_bar(app, context) } }
            { over(app, context) }
        </div>
    }
}

/// At the bottom of a phone: playback, and the way to each part of the page.
fn phone_bar(app: &App, context: &PageContext) -> Html {
    // A group has its read modes in place of a map.
    let map = match &app.scenario().group {
        None => Some(("Map", ".map")),
        // Where leaders write to a resource outside, nobody reads.
        Some(group) => group.writes_to.is_none().then_some(("Reads", "[data-testid=ways]")),
    };
    let first = [("Timeline", ".timeline-box"), ("Prevent", ".remedies"), ("Why", ".why")];
    let parts = first.into_iter().chain(map).chain([("Setup", ".setup")]);
    let [_, below, _] = &context.followed;
    let links = parts.map(|(name, selector)| {
        let onclick = Callback::from(move |_: MouseEvent| scroll_to(selector));
        html! { <button key={name} type="button" {onclick}>{ name }</button> }
    });
    html! {
        <footer>
            <div class="playing">{ transport(app.viewport.playback.playing, &context.act) }{ the_event(below, &context.settled) }</div>
            <nav class="parts" aria-label="Parts of the page">{ for links }</nav>
        </footer>
    }
}

fn scroll_to(selector: &str) {
    let document = web::document();
    let part = document.and_then(|document| document.query_selector(selector).ok().flatten());
    if let Some(part) = part {
        part.scroll_into_view();
    }
}

/// The layout for frames in other pages: timeline, verdict, fencing switch and play button.
pub(super) fn frame(app: &App, context: &PageContext) -> Html {
    if app.settings.ui == Ui::Bare {
        return html! { <main class="app frame bare">{ stage(app, context) }</main> };
    }
    html! {
        <main class="app frame">
            <header>
                <h1>{ &app.scenario().title }</h1>
                <span class="grow" />
                { switch(app, context) }
            </header>
            { notices(app, context) }
            { stage(app, context) }
            <footer>
                { the_verdict(app, context) }
                { play_button(app.viewport.playback.playing, &context.act) }
                <a class="open" href={full_address(app, context)} target="_blank" data-testid="open">
                    { logo() }{ "Open in Leaseline" }
                </a>
            </footer>
        </main>
    }
}

/// The layout for lectures: the timeline alone, and large.
pub(super) fn presentation(app: &App, context: &PageContext) -> Html {
    let leave = app.panels.layout.arrange(|panels| panels.presenting = false);
    html! {
        <main class="app presenting" data-testid="presentation">
            <header>
                <h1>{ &app.scenario().title }</h1>
                <span class="grow" />
                { switch(app, context) }
                <button type="button" class="button" data-testid="leave"
                    onclick={click(&context.act, leave)}>{ "Leave" }</button>
            </header>
            { notices(app, context) }
            { the_verdict(app, context) }
            { stage(app, context) }
            { transport(app.viewport.playback.playing, &context.act) }
            { over(app, context) }
        </main>
    }
}

/// The address of the whole page with the lesson that is open, or with what was changed.
pub(super) fn full_address(app: &App, context: &PageContext) -> String {
    let home = context.home.to_string();
    let edited = app.document.is_edited().then(|| app.document.version().link_target());
    match edited.unwrap_or_else(|| app.link_target()) {
        Ok(target) => target.address(&home, &[]),
        Err(_) => home,
    }
}

/// The card over the page, if one is open.
pub(super) fn over(app: &App, context: &PageContext) -> Html {
    let (panels, act) = (&app.panels.layout, &context.act);
    let card = match panels.card {
        Some(Card::Share) => share_card(app, &context.home, act),
        Some(Card::Embed) => embed_card(app, &context.home, act),
        Some(Card::Export) => {
            let answer = context.explored.design.as_ref().and_then(|design| design.answer);
            export_card(app, answer, &context.file, act)
        }
        Some(Card::Key) => {
            let close = panels.arrange(|panels| panels.card = None);
            let marks = legend(&app.shown().plan().run_info, "ll");
            sheet("Key to the marks", "legend", act, close, marks)
        }
        Some(Card::Systems) => every_system(app, &context.replays, act),
        None => Html::default(),
    };
    html! { <>if panels.help { { help(panels, act) } }{ card }</> }
}

fn top((app, act): &(Shared<App>, Callback<Command>)) -> Html {
    let pick = act.clone();
    let onpick = Callback::from(move |event: Event| picked(&event, &pick));
    let menus = part((app.document.version().clone(), act.clone()), scenario_menus);
    header(app, act, onpick, menus)
}

fn the_group((app, act): &(Shared<App>, Callback<Command>)) -> Html {
    group_fields(app, act)
}

//! The safety map: which lengths of a pause do harm, by its beginning or by the TTL, or which delays of a
//! write. Its cross-hair is the scenario.

use crate::app::{App, Command, MapAxes, MapSpot, SafetyMap, describe};
use crate::ui::control::menu::{Choice, quiet_menu};
use leaseline::explore::{Answer, Cell, MapOf};
use leaseline::property::Verdict;
use leaseline::time::{Duration, Instant};
use leaseline_draw::Shared;
use leaseline_draw::part::part;
use leaseline_worker::{DesignState, MapRequest};
use std::rc::Rc;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

/// The size of the plot, and the room around it for the numbers.
const PLOT: (f64, f64) = (296.0, 112.0);
const LEFT: f64 = 30.0;

/// The map; until `known` answers the present question, it shows the cells of the one before.
pub(crate) fn safety_map(
    app: &App,
    known: Option<&Shared<SafetyMap>>,
    design: Option<&DesignState>,
    act: &Callback<Command>,
) -> Html {
    let Some(spot) = MapSpot::new(app).map(Rc::new) else { return Html::default() };
    let (x, y) = (LEFT + spot.share.0 * PLOT.0, (1.0 - spot.share.1) * PLOT.1);
    // Where a few milliseconds decide, the cell around the scenario can differ from it.
    let here = match app.shown().run().report.verdict {
        Verdict::Violated => ("harmful", "this run does harm"),
        _ => ("", "this run does no harm"),
    };
    let (bottom, right) = (PLOT.1, LEFT + PLOT.0);
    let press = drag(spot.clone(), act);
    let choices = spot.choices.iter();
    let choices = choices.map(|it| Choice::new(it.word(), describe::capitalized(it.word())));
    let panels = app.panels.layout.clone();
    let choose = act.reform(move |word: String| {
        let axes = MapAxes::ALL.into_iter().find(|it| it.word() == word);
        panels.arrange(|panels| panels.map_axes = axes)
    });
    let title = match spot.axes {
        MapAxes::Start | MapAxes::Ttl => "Which pauses are dangerous?",
        MapAxes::Sent => "Which late writes are dangerous?",
    };
    html! {
        <section class="map" aria-labelledby="map-title" data-testid="map">
            <div class="row">
                <h2 id="map-title" class="grow">{ title }</h2>
                { quiet_menu("Directions of the map", "map-axes", spot.axes.word(), choices.collect(), choose) }
            </div>
            <div class="plot" role="group" tabindex="0" aria-label={spot.label.clone()} onkeydown={keys(spot.clone(), act)}
                onpointerdown={press.clone()} onpointermove={press}
                onpointerup={act.reform(|_: PointerEvent| Command::Commit)}>
                { part(known.cloned(), cells) }
                <svg class="cross-hair" viewBox={format!("0 0 {} {}", right + 4.0, bottom + 20.0)} aria-hidden="true">
                    <path d={format!("M{LEFT} {y}H{right}M{x} 0V{bottom}")} />
                    <circle class={here.0} cx={x.to_string()} cy={y.to_string()} r="5" />
                </svg>
            </div>
            <p class="here"><svg class="cross-hair" width="14" height="14" aria-hidden="true">
                <circle class={here.0} cx="7" cy="7" r="5" />
            </svg>{ here.1 }</p>
            if harm_lies_elsewhere(known, design) {
                <p class="here">{ "None of these does harm. What is named above is of another kind." }</p>
            }
        </section>
    }
}

/// Whether the design can do harm, but nothing in the map does.
fn harm_lies_elsewhere(known: Option<&Shared<SafetyMap>>, design: Option<&DesignState>) -> bool {
    let does_harm =
        design.is_some_and(|it| matches!(it.answer, Some(Answer::Lucky | Answer::Unsafe)));
    does_harm && known.is_some_and(|map| !map.cells.contains(&Cell::Harmful))
}

/// The cells with their numbers, and below them how many are of each kind.
fn cells(known: &Option<Shared<SafetyMap>>) -> Html {
    let Some(map) = known else {
        return html! { <svg class="cells" viewBox={view_box()} aria-hidden="true" /> };
    };
    let MapRequest { most, .. } = map.request;
    let number = |at: Duration| describe::seconds_text(at);
    let quarter = |whole: Duration, n: u64| Duration::from_micros(whole.micros() * n / 4);
    let kinds = [
        // With the hatching of the timeline, so that color is never the only difference.
        (Cell::Harmless, "harmless", "none", "harmless"),
        (Cell::Refused, "refused", "url(#ll-fence)", "refused"),
        (Cell::Harmful, "harmful", "url(#ll-late)", "does harm"),
    ];
    let (about, axes) = match &map.request.of {
        MapOf::Pause { over_ttl: false, .. } => (
            "What comes of a pause, by its beginning and length",
            "Across: when it starts. Up: how long it lasts. In seconds.",
        ),
        MapOf::Pause { .. } => (
            "What comes of a pause, by the TTL and its length",
            "Across: the TTL. Up: how long the pause lasts. In seconds.",
        ),
        MapOf::Writes(_) => (
            "What comes of a late write, by when it is sent and how late it arrives",
            "Across: when a write is sent. Up: how late it arrives. In seconds.",
        ),
    };
    let columns = match &map.request.of {
        MapOf::Pause { .. } => (0..5).map(|n| (n as f64 / 4.0, quarter(most.0, n))).collect(),
        MapOf::Writes(_) => columns_of_writes(&map.request.sent),
    };
    let count = |kind: Cell| map.cells.iter().filter(|it| **it == kind).count();
    html! {
        <>
            <svg class="cells" viewBox={view_box()} role="img" aria-label={about}>
                { for kinds.iter().map(|(cell, class, hatch, _)| html! {
                    <><path class={*class} d={area(map, *cell)} /><path fill={*hatch} d={area(map, *cell)} /></>
                }) }
                { for columns.into_iter().map(|(share, at)| {
                    let x = LEFT + PLOT.0 * share;
                    let anchor = if share > 0.99 { "end" } else { "middle" };
                    html! { <text x={x.to_string()} y={(PLOT.1 + 14.0).to_string()} text-anchor={anchor}>{ number(at) }</text> }
                }) }
                { for (1..5u64).map(|n| {
                    let y = PLOT.1 * (1.0 - n as f64 / 4.0) + 4.0;
                    // The topmost number would be cut.
                    let y = y.max(9.0);
                    html! { <text x={(LEFT - 4.0).to_string()} y={y.to_string()} text-anchor="end">{ number(quarter(most.1, n)) }</text> }
                }) }
            </svg>
            <p class="axes">{ axes }</p>
            <ul class="kinds">
                { for kinds.iter().filter(|(cell, ..)| count(*cell) > 0).map(|(cell, class, hatch, name)| html! {
                    <li><svg class="cells" width="14" height="14" aria-hidden="true">
                            <rect class={*class} width="14" height="14" /><rect fill={*hatch} width="14" height="14" />
                        </svg>
                        { name }{ " " }<b>{ count(*cell) }</b></li>
                }) }
            </ul>
        </>
    }
}

fn view_box() -> String {
    format!("0 0 {} {}", LEFT + PLOT.0 + 4.0, PLOT.1 + 20.0)
}

/// The outlines of all cells of one kind.
fn area(map: &SafetyMap, kind: Cell) -> String {
    let (columns, rows) = map.request.size;
    let (w, h) = (PLOT.0 / columns as f64, PLOT.1 / rows as f64);
    let mut d = String::new();
    for (n, _) in map.cells.iter().enumerate().filter(|(_, it)| **it == kind) {
        let (column, row) = (n % columns, n / columns);
        let (x, y) = (LEFT + column as f64 * w, PLOT.1 - (row + 1) as f64 * h);
        d.push_str(&format!("M{x:.1} {y:.1}h{w:.1}v{h:.1}h-{w:.1}z"));
    }
    d
}

/// The middles of up to five columns, with when their writes are sent.
fn columns_of_writes(sent: &[Instant]) -> Vec<(f64, Duration)> {
    let apart = sent.len().div_ceil(5).max(1);
    let middle = |n: usize| (n as f64 + 0.5) / sent.len() as f64;
    let all = sent.iter().enumerate().step_by(apart);
    all.map(|(n, at)| (middle(n), at.since(Instant::ZERO))).collect()
}

/// How far the pointer must move before it drags: while remedies arrive, the map moves, and a click that
/// was meant for something else must not change the pause.
const STARTS_AFTER: f64 = 4.0;

thread_local! {
    /// Where the pointer went down, until it drags.
    static PRESSED: std::cell::Cell<Option<(f64, f64)>> = const { std::cell::Cell::new(None) };
}

/// Moves the scenario to where the pointer is dragged.
fn drag(spot: Rc<MapSpot>, act: &Callback<Command>) -> Callback<PointerEvent> {
    let act = act.clone();
    Callback::from(move |event: PointerEvent| {
        let plot = event.current_target().and_then(|it| it.dyn_into::<Element>().ok());
        let Some(svg) = plot.and_then(|plot| plot.query_selector(".cross-hair").ok().flatten())
        else {
            return;
        };
        let at = (f64::from(event.client_x()), f64::from(event.client_y()));
        if event.type_() == "pointerdown" && event.button() == 0 {
            event.prevent_default();
            // Yew listens at the top of the page, so that this is not the plot's own event.
            let plot = svg.parent_element().and_then(|it| it.dyn_into::<HtmlElement>().ok());
            // The arrow keys are to go on from here.
            let _ = plot.map(|plot| (plot.set_pointer_capture(event.pointer_id()), plot.focus()));
            PRESSED.set(Some(at));
            return;
        } else if event.buttons() & 1 == 0 {
            return;
        }
        let is_still = |from: (f64, f64)| (at.0 - from.0).hypot(at.1 - from.1) < STARTS_AFTER;
        if PRESSED.get().is_some_and(is_still) {
            return;
        }
        PRESSED.set(None);
        let area = svg.get_bounding_client_rect();
        let zoom = (LEFT + PLOT.0 + 4.0) / area.width().max(1.0);
        let x = ((at.0 - area.left()) * zoom - LEFT) / PLOT.0;
        let y = 1.0 - (at.1 - area.top()) * zoom / PLOT.1;
        act.emit(Command::Drag(spot.moved_to((x, y))));
    })
}

/// Moves the scenario by one cell.
fn keys(spot: Rc<MapSpot>, act: &Callback<Command>) -> Callback<KeyboardEvent> {
    let act = act.clone();
    Callback::from(move |event: KeyboardEvent| {
        let way = match event.key().as_str() {
            "ArrowLeft" => (-1.0, 0.0),
            "ArrowRight" => (1.0, 0.0),
            "ArrowUp" => (0.0, 1.0),
            "ArrowDown" => (0.0, -1.0),
            _ => return,
        };
        event.prevent_default();
        act.emit(Command::Edit(spot.moved_by(way)));
    })
}

//! The safety map, which plots outcomes by pause duration and start time or TTL, or by write delay
//! and send time. A crosshair marks the current scenario.

use crate::app::{App, Command, MapAxes, MapPosition, SafetyMap, describe};
use crate::ui::widgets::{Choice, compact_menu, on_toggle};
use leaseline::analysis::explore::{Cell, MapTarget};
use leaseline::check::Verdict;
use leaseline::sim::time::{Duration, Instant};
use leaseline_draw::Shared;
use leaseline_draw::part::part;
use leaseline_draw::render::hatches;
use leaseline_worker::MapRequest;
use std::rc::Rc;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

/// The plot's width and height in pixels, excluding the axis labels.
const PLOT_SIZE: (f64, f64) = (296.0, 112.0);
const MARGIN: f64 = 30.0;

/// Renders the map. `latest_map` may be stale until the worker responds to the current request.
pub(super) fn safety_map(
    app: &App,
    latest_map: Option<&Shared<SafetyMap>>,
    can_do_harm: bool,
    dispatch: &Callback<Command>,
) -> Html {
    let Some(position) = MapPosition::new(app).map(Rc::new) else { return Html::default() };
    let x = MARGIN + position.fraction.0 * PLOT_SIZE.0;
    let y = (1.0 - position.fraction.1) * PLOT_SIZE.1;
    // Near a boundary, the run's verdict can differ from that of the surrounding cell.
    let marker = match app.shown().run().report.verdict {
        Verdict::Violated => ("harmful", "this run is harmful"),
        _ => ("", "this run is harmless"),
    };
    let bottom = PLOT_SIZE.1;
    let right = MARGIN + PLOT_SIZE.0;
    let on_pointer = drag_handler(position.clone(), dispatch);
    let choices = position.choices.iter();
    let choices =
        choices.map(|axes| Choice::new(axes.keyword(), describe::capitalized(axes.keyword())));
    let panels = app.panels.layout.clone();
    let choose = dispatch.reform(move |keyword: String| {
        let axes = MapAxes::ALL.into_iter().find(|axes| axes.keyword() == keyword);
        panels.update(|panels| panels.map_axes = axes)
    });
    let title = match position.axes {
        MapAxes::Start | MapAxes::Ttl => "Which pauses are dangerous?",
        MapAxes::SendTime => "Which late writes are dangerous?",
    };
    html! {
        <details open={app.panels.layout.safety_map} ontoggle={on_toggle(&app.panels.layout, dispatch, |panels| &mut panels.safety_map)}>
            <summary data-testid="open-map">{ title }</summary>
            <div class="card map" data-testid="map">
            <svg class="ll hidden" aria-hidden="true">{ hatches("map") }</svg>
            { compact_menu("Map axes", "map-axes", position.axes.keyword(), choices.collect(), choose) }
            <div class="plot" role="group" tabindex="0" aria-label={position.label.clone()} onkeydown={key_handler(position.clone(), dispatch)}
                onpointerdown={on_pointer.clone()} onpointermove={on_pointer}
                onpointerup={dispatch.reform(|_: PointerEvent| Command::Commit)}>
                { part(latest_map.cloned(), cells) }
                <svg class="cross-hair" viewBox={format!("0 0 {} {}", right + 4.0, bottom + 20.0)} aria-hidden="true">
                    <path d={format!("M{MARGIN} {y}H{right}M{x} 0V{bottom}")} />
                    <circle class={marker.0} cx={x.to_string()} cy={y.to_string()} r="5" />
                </svg>
            </div>
            <p class="here"><svg class="cross-hair" width="14" height="14" aria-hidden="true">
                <circle class={marker.0} cx="7" cy="7" r="5" />
            </svg>{ marker.1 }
                if can_do_harm && shows_no_harm(latest_map) { { "; the harm is off this map" } }
            </p>
            </div>
        </details>
    }
}

/// Returns whether the map has arrived and has no harmful cell.
fn shows_no_harm(latest_map: Option<&Shared<SafetyMap>>) -> bool {
    latest_map.is_some_and(|map| !map.cells.contains(&Cell::Harmful))
}

/// Renders the cells, the axis labels and a legend with cell counts.
fn cells(latest_map: &Option<Shared<SafetyMap>>) -> Html {
    let Some(map) = latest_map else {
        // The empty caption and legend reserve their height.
        return html! {
            <><svg class="cells" viewBox={view_box()} aria-hidden="true" /><p class="axes" /><ul class="kinds" /></>
        };
    };
    let MapRequest { max, .. } = map.request;
    let format_tick = |at: Duration| describe::format_seconds(at);
    let quarter = |total: Duration, n: u64| Duration::from_micros(total.micros() * n / 4);
    let kinds = [
        // Reuse the timeline's hatching, so that color is never the only cue.
        (Cell::Harmless, "harmless", "none", "harmless"),
        (Cell::Rejected, "refused", "url(#map-fence)", "rejected"),
        (Cell::Harmful, "harmful", "url(#map-late)", "harmful"),
    ];
    let (description, axes) = match &map.request.target {
        MapTarget::Pause { over_ttl: false, .. } => {
            ("Outcome by pause start and duration", "Pause start (x) and duration (y), in seconds.")
        }
        MapTarget::Pause { .. } => {
            ("Outcome by TTL and pause duration", "TTL (x) and pause duration (y), in seconds.")
        }
        MapTarget::Writes(_) => (
            "Outcome by the write’s send time and delay",
            "Write send time (x) and delay (y), in seconds.",
        ),
    };
    let columns = match &map.request.target {
        MapTarget::Pause { .. } => (0..5).map(|n| (n as f64 / 4.0, quarter(max.0, n))).collect(),
        MapTarget::Writes(_) => write_ticks(&map.request.send_times),
    };
    let count = |kind: Cell| map.cells.iter().filter(|cell| **cell == kind).count();
    html! {
        <>
            <svg class="cells" viewBox={view_box()} role="img" aria-label={description}>
                { for kinds.iter().map(|(cell, class, hatch, _)| html! {
                    <><path class={*class} d={cell_path(map, *cell)} /><path fill={*hatch} d={cell_path(map, *cell)} /></>
                }) }
                { for columns.into_iter().map(|(fraction, at)| {
                    let x = MARGIN + PLOT_SIZE.0 * fraction;
                    let anchor = if fraction > 0.99 { "end" } else { "middle" };
                    html! { <text x={x.to_string()} y={(PLOT_SIZE.1 + 14.0).to_string()} text-anchor={anchor}>{ format_tick(at) }</text> }
                }) }
                { for (1..5u64).map(|n| {
                    let y = PLOT_SIZE.1 * (1.0 - n as f64 / 4.0) + 4.0;
                    // Keep the top label from being clipped.
                    let y = y.max(9.0);
                    html! { <text x={(MARGIN - 4.0).to_string()} y={y.to_string()} text-anchor="end">{ format_tick(quarter(max.1, n)) }</text> }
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
    format!("0 0 {} {}", MARGIN + PLOT_SIZE.0 + 4.0, PLOT_SIZE.1 + 20.0)
}

/// Returns the SVG path data for all cells of one kind.
fn cell_path(map: &SafetyMap, kind: Cell) -> String {
    let (columns, rows) = map.request.size;
    let w = PLOT_SIZE.0 / columns as f64;
    let h = PLOT_SIZE.1 / rows as f64;
    let mut d = String::new();
    for (n, _) in map.cells.iter().enumerate().filter(|(_, cell)| **cell == kind) {
        let column = n % columns;
        let row = n / columns;
        let x = MARGIN + column as f64 * w;
        let y = PLOT_SIZE.1 - (row + 1) as f64 * h;
        d.push_str(&format!("M{x:.1} {y:.1}h{w:.1}v{h:.1}h-{w:.1}z"));
    }
    d
}

/// Returns up to five axis ticks: a column's center as a fraction of the width, and its send time.
fn write_ticks(send_times: &[Instant]) -> Vec<(f64, Duration)> {
    let stride = send_times.len().div_ceil(5).max(1);
    let middle = |n: usize| (n as f64 + 0.5) / send_times.len() as f64;
    let ticks = send_times.iter().enumerate().step_by(stride);
    ticks.map(|(n, at)| (middle(n), at.since(Instant::ZERO))).collect()
}

/// The distance in pixels that the pointer must move to start a drag. A click only focuses the map.
const DRAG_THRESHOLD: f64 = 4.0;

thread_local! {
    /// The position of the pointer press, until the drag starts.
    static PRESS_POSITION: std::cell::Cell<Option<(f64, f64)>> = const { std::cell::Cell::new(None) };
}

/// Returns the pointer handler that drags the crosshair.
fn drag_handler(position: Rc<MapPosition>, dispatch: &Callback<Command>) -> Callback<PointerEvent> {
    let dispatch = dispatch.clone();
    Callback::from(move |event: PointerEvent| {
        // Yew delegates events to the root, so `current_target` is not the plot.
        let target = event.target_dyn_into::<Element>();
        let Some(plot) = target.and_then(|target| target.closest(".plot").ok().flatten()) else {
            return;
        };
        let at = (f64::from(event.client_x()), f64::from(event.client_y()));
        if event.type_() == "pointerdown" && event.button() == 0 {
            event.prevent_default();
            let _ = plot.set_pointer_capture(event.pointer_id());
            // Focus the plot so that the arrow keys work afterward.
            let _ = plot.dyn_ref::<HtmlElement>().map(HtmlElement::focus);
            PRESS_POSITION.set(Some(at));
            return;
        }
        // Ignore a pointer that was pressed elsewhere, for example to select text.
        if !plot.has_pointer_capture(event.pointer_id()) {
            return;
        }
        let within_threshold =
            |from: (f64, f64)| (at.0 - from.0).hypot(at.1 - from.1) < DRAG_THRESHOLD;
        if PRESS_POSITION.get().is_some_and(within_threshold) {
            return;
        }
        PRESS_POSITION.set(None);
        let area = plot.get_bounding_client_rect();
        let zoom = (MARGIN + PLOT_SIZE.0 + 4.0) / area.width().max(1.0);
        let x = ((at.0 - area.left()) * zoom - MARGIN) / PLOT_SIZE.0;
        let y = 1.0 - (at.1 - area.top()) * zoom / PLOT_SIZE.1;
        dispatch.emit(Command::Drag(position.moved_to((x, y))));
    })
}

/// Returns the key handler that moves the crosshair by one cell.
fn key_handler(position: Rc<MapPosition>, dispatch: &Callback<Command>) -> Callback<KeyboardEvent> {
    let dispatch = dispatch.clone();
    Callback::from(move |event: KeyboardEvent| {
        let direction = match event.key().as_str() {
            "ArrowLeft" => (-1.0, 0.0),
            "ArrowRight" => (1.0, 0.0),
            "ArrowUp" => (0.0, 1.0),
            "ArrowDown" => (0.0, -1.0),
            _ => return,
        };
        event.prevent_default();
        dispatch.emit(Command::Edit(position.moved_by(direction)));
    })
}

//! The safety map, which plots outcomes by pause duration and start time or TTL, or by write delay
//! and send time. A crosshair marks the current scenario.
//!
//! Each cell is the outcome of one run, computed by the worker. Dragging the crosshair edits the
//! scenario. A `MapPoint` is a position in the plot as two fractions from 0 to 1, measured from the
//! bottom left. SVG measures from the top, which is why `y` is flipped throughout.

use crate::app::{App, Command, MapAxes, MapPoint, MapPosition, PanelState, SafetyMap, describe};
use crate::ui::screen::ScreenPoint;
use crate::ui::widgets::{Choice, compact_menu, on_toggle};
use crate::web;
use leaseline::analysis::explore::{Cell, MapGrid, MapTarget};
use leaseline::check::Verdict;
use leaseline::sim::time::{Duration, Instant};
use leaseline_draw::Shared;
use leaseline_draw::part::part;
use leaseline_draw::render::hatches;
use std::rc::Rc;
use web_sys::Element;
use yew::prelude::*;

/// The width of the plot in pixels, excluding the axis labels.
const PLOT_WIDTH: f64 = 296.0;
/// The height of the plot in pixels, excluding the axis labels.
const PLOT_HEIGHT: f64 = 112.0;
/// The room for the labels of the vertical axis.
const LEFT_MARGIN: f64 = 30.0;
const RIGHT_MARGIN: f64 = 4.0;
/// The room for the labels of the horizontal axis.
const BOTTOM_MARGIN: f64 = 20.0;
const PLOT_RIGHT: f64 = LEFT_MARGIN + PLOT_WIDTH;
const TOTAL_WIDTH: f64 = PLOT_RIGHT + RIGHT_MARGIN;
const TOTAL_HEIGHT: f64 = PLOT_HEIGHT + BOTTOM_MARGIN;

/// The number of intervals between the labels of an axis.
const TICK_INTERVALS: u64 = 4;

/// The appearance of one kind of cell.
struct CellStyle {
    cell: Cell,
    class: &'static str,
    /// The timeline's hatching for this outcome, so that color is never the only cue.
    hatch: &'static str,
    label: &'static str,
}

const CELL_STYLES: [CellStyle; 3] = [
    CellStyle { cell: Cell::Harmless, class: "harmless", hatch: "none", label: "harmless" },
    CellStyle {
        cell: Cell::Rejected,
        class: "refused",
        hatch: "url(#map-fence)",
        label: "rejected",
    },
    CellStyle { cell: Cell::Harmful, class: "harmful", hatch: "url(#map-late)", label: "harmful" },
];

/// A label on an axis.
struct Tick {
    /// The position along the axis, from 0 to 1.
    fraction: f64,
    value: Duration,
}

/// Renders the map. `latest_map` may be stale until the worker responds to the current request.
///
/// `can_do_harm` is whether the report has found a harmful schedule, on this map or not.
pub(super) fn safety_map(
    app: &App,
    latest_map: Option<&Shared<SafetyMap>>,
    can_do_harm: bool,
    dispatch: &Callback<Command>,
) -> Html {
    let Some(position) = MapPosition::new(app).map(Rc::new) else { return Html::default() };
    let panels = &app.panels.layout;
    let title = match position.axes {
        MapAxes::Start | MapAxes::Ttl => "Which pauses are dangerous?",
        MapAxes::SendTime => "Which late writes are dangerous?",
    };

    // Near a boundary, the run's verdict can differ from that of the surrounding cell.
    let is_harmful = app.shown().run().report.verdict == Verdict::Violated;
    let marker_class = if is_harmful { "harmful" } else { "" };
    let marker_label = if is_harmful { "this run is harmful" } else { "this run is harmless" };

    let ontoggle = on_toggle(panels, dispatch, |panels| &mut panels.safety_map);
    let onkeydown = key_handler(position.clone(), dispatch);
    let on_pointer = drag_handler(position.clone(), dispatch);
    let onpointerup = dispatch.reform(|_: PointerEvent| Command::Commit);
    html! {
        <details open={panels.safety_map} {ontoggle}>
            <summary data-testid="open-map">{ title }</summary>
            <div class="card map" data-testid="map">
                // Defines the patterns that `CELL_STYLES` refers to.
                <svg class="ll hidden" aria-hidden="true">{ hatches("map") }</svg>
                { axes_menu(&position, panels, dispatch) }
                <div class="plot" role="group" tabindex="0" aria-label={position.label.clone()}
                    {onkeydown} onpointerdown={on_pointer.clone()} onpointermove={on_pointer}
                    {onpointerup}>
                    { part(latest_map.cloned(), cells) }
                    { crosshair(&position, marker_class) }
                </div>
                <p class="here">
                    <svg class="cross-hair" width="14" height="14" aria-hidden="true">
                        <circle class={marker_class} cx="7" cy="7" r="5" />
                    </svg>
                    { marker_label }
                    if can_do_harm && shows_no_harm(latest_map) {
                        { "; the harm is off this map" }
                    }
                </p>
            </div>
        </details>
    }
}

fn axes_menu(position: &MapPosition, panels: &PanelState, dispatch: &Callback<Command>) -> Html {
    let choices = position
        .choices
        .iter()
        .map(|axes| Choice::new(axes.keyword(), describe::capitalized(axes.keyword())));
    let panels = panels.clone();
    let choose = dispatch.reform(move |keyword: String| {
        let axes = MapAxes::ALL.into_iter().find(|axes| axes.keyword() == keyword);
        panels.update(|panels| panels.map_axes = axes)
    });
    compact_menu("Map axes", "map-axes", position.axes.keyword(), choices.collect(), choose)
}

/// Renders the lines and the circle that mark the current scenario.
fn crosshair(position: &MapPosition, marker_class: &'static str) -> Html {
    let x = LEFT_MARGIN + position.point.x * PLOT_WIDTH;
    let y = (1.0 - position.point.y) * PLOT_HEIGHT;
    html! {
        <svg class="cross-hair" viewBox={view_box()} aria-hidden="true">
            <path d={format!("M{LEFT_MARGIN} {y}H{PLOT_RIGHT}M{x} 0V{PLOT_HEIGHT}")} />
            <circle class={marker_class} cx={x.to_string()} cy={y.to_string()} r="5" />
        </svg>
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
            <>
                <svg class="cells" viewBox={view_box()} aria-hidden="true" />
                <p class="axes" />
                <ul class="kinds" />
            </>
        };
    };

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
    let MapGrid { max_x, max_y, .. } = map.request.grid;
    let x_ticks = match &map.request.target {
        MapTarget::Pause { .. } => even_ticks(max_x).collect(),
        MapTarget::Writes(_) => write_ticks(&map.request.send_times),
    };
    // The vertical axis has no label at zero.
    let y_ticks = even_ticks(max_y).skip(1);

    html! {
        <>
            <svg class="cells" viewBox={view_box()} role="img" aria-label={description}>
                { for CELL_STYLES.iter().map(|style| cell_area(map, style)) }
                { for x_ticks.into_iter().map(x_label) }
                { for y_ticks.map(y_label) }
            </svg>
            <p class="axes">{ axes }</p>
            <ul class="kinds">
                { for CELL_STYLES.iter().filter_map(|style| legend_entry(map, style)) }
            </ul>
        </>
    }
}

fn view_box() -> String {
    format!("0 0 {TOTAL_WIDTH} {TOTAL_HEIGHT}")
}

/// Renders all cells of one kind: their color, and their hatching on top.
fn cell_area(map: &SafetyMap, style: &CellStyle) -> Html {
    let path = cell_path(map, style.cell);
    html! { <><path class={style.class} d={path.clone()} /><path fill={style.hatch} d={path} /></> }
}

/// Returns the SVG path data for all cells of one kind.
fn cell_path(map: &SafetyMap, kind: Cell) -> String {
    let MapGrid { columns: column_count, rows: row_count, .. } = map.request.grid;
    let width = PLOT_WIDTH / column_count as f64;
    let height = PLOT_HEIGHT / row_count as f64;

    // The cells are stored row by row, starting at the bottom left.
    let mut path = String::new();
    for (index, _) in map.cells.iter().enumerate().filter(|(_, cell)| **cell == kind) {
        let column = index % column_count;
        let row = index / column_count;
        let x = LEFT_MARGIN + column as f64 * width;
        let y = PLOT_HEIGHT - (row + 1) as f64 * height;
        path.push_str(&format!("M{x:.1} {y:.1}h{width:.1}v{height:.1}h-{width:.1}z"));
    }
    path
}

/// Renders the swatch, the name and the number of the cells of one kind, if there are any.
fn legend_entry(map: &SafetyMap, style: &CellStyle) -> Option<Html> {
    let count = map.cells.iter().filter(|cell| **cell == style.cell).count();
    if count == 0 {
        return None;
    }
    Some(html! {
        <li>
            <svg class="cells" width="14" height="14" aria-hidden="true">
                <rect class={style.class} width="14" height="14" />
                <rect fill={style.hatch} width="14" height="14" />
            </svg>
            { style.label }{ " " }<b>{ count }</b>
        </li>
    })
}

/// Returns evenly spaced ticks from zero to `max`.
fn even_ticks(max: Duration) -> impl Iterator<Item = Tick> {
    (0..=TICK_INTERVALS).map(move |index| Tick {
        fraction: index as f64 / TICK_INTERVALS as f64,
        value: Duration::from_micros(max.micros() * index / TICK_INTERVALS),
    })
}

/// Returns ticks at the centers of some of the columns, each of which stands for one write.
fn write_ticks(send_times: &[Instant]) -> Vec<Tick> {
    let max_tick_count = TICK_INTERVALS as usize + 1;
    let stride = send_times.len().div_ceil(max_tick_count).max(1);
    let labeled_writes = send_times.iter().enumerate().step_by(stride);
    labeled_writes
        .map(|(column, sent_at)| Tick {
            fraction: (column as f64 + 0.5) / send_times.len() as f64,
            value: sent_at.since(Instant::ZERO),
        })
        .collect()
}

fn x_label(Tick { fraction, value }: Tick) -> Html {
    /// The distance from the bottom of the plot to the labels' baseline.
    const BASELINE_OFFSET: f64 = 14.0;

    let x = LEFT_MARGIN + PLOT_WIDTH * fraction;
    let y = PLOT_HEIGHT + BASELINE_OFFSET;
    // A centered label at the right edge would be clipped.
    let anchor = if fraction > 0.99 { "end" } else { "middle" };
    axis_label(x, y, anchor, value)
}

fn y_label(Tick { fraction, value }: Tick) -> Html {
    /// The highest baseline at which a label is not clipped.
    const MIN_BASELINE: f64 = 9.0;
    /// The distance from the middle of a label to its baseline.
    const CENTER_TO_BASELINE: f64 = 4.0;
    /// The space between a label and the plot.
    const GAP: f64 = 4.0;

    let baseline = PLOT_HEIGHT * (1.0 - fraction) + CENTER_TO_BASELINE;
    axis_label(LEFT_MARGIN - GAP, baseline.max(MIN_BASELINE), "end", value)
}

fn axis_label(x: f64, y: f64, anchor: &'static str, value: Duration) -> Html {
    html! {
        <text x={x.to_string()} y={y.to_string()} text-anchor={anchor}>
            { describe::format_seconds(value) }
        </text>
    }
}

/// The distance in pixels that the pointer must move to start a drag. A click only focuses the map.
const DRAG_THRESHOLD: f64 = 4.0;

thread_local! {
    /// The position of the pointer press, until the drag starts. The map is not a component, so it
    /// has no state of its own to keep this in.
    static PRESS_POSITION: std::cell::Cell<Option<ScreenPoint>> =
        const { std::cell::Cell::new(None) };
}

/// Returns the pointer handler that drags the crosshair.
fn drag_handler(position: Rc<MapPosition>, dispatch: &Callback<Command>) -> Callback<PointerEvent> {
    let dispatch = dispatch.clone();
    Callback::from(move |event: PointerEvent| {
        // Yew delegates events to the root, so `current_target` is not the plot.
        let target = event.target_dyn_into::<Element>();
        let Some(plot) = target.and_then(|target| web::closest(&target, ".plot")) else { return };
        let pointer = ScreenPoint::of(&event);

        let is_main_button = event.button() == 0;
        if event.type_() == "pointerdown" && is_main_button {
            event.prevent_default();
            web::capture_pointer(&plot, &event);
            // Focus the plot so that the arrow keys work afterward.
            web::focus(&plot);
            PRESS_POSITION.set(Some(pointer));
            return;
        }
        // Ignore a pointer that was pressed elsewhere, for example to select text.
        if !plot.has_pointer_capture(event.pointer_id()) {
            return;
        }
        if PRESS_POSITION.get().is_some_and(|press| pointer.distance(press) < DRAG_THRESHOLD) {
            return;
        }
        PRESS_POSITION.set(None);

        dispatch.emit(Command::Drag(position.moved_to(map_point(&plot, pointer))));
    })
}

/// Converts a position on the screen to a position in the plot.
fn map_point(plot: &Element, pointer: ScreenPoint) -> MapPoint {
    // The picture is stretched to the element's width.
    let area = plot.get_bounding_client_rect();
    let zoom = TOTAL_WIDTH / area.width().max(1.0);
    let svg_x = (pointer.x - area.left()) * zoom;
    let svg_y = (pointer.y - area.top()) * zoom;
    MapPoint { x: (svg_x - LEFT_MARGIN) / PLOT_WIDTH, y: 1.0 - svg_y / PLOT_HEIGHT }
}

/// Returns the key handler that moves the crosshair by one cell.
fn key_handler(position: Rc<MapPosition>, dispatch: &Callback<Command>) -> Callback<KeyboardEvent> {
    let dispatch = dispatch.clone();
    Callback::from(move |event: KeyboardEvent| {
        let (columns_right, rows_up) = match event.key().as_str() {
            "ArrowLeft" => (-1.0, 0.0),
            "ArrowRight" => (1.0, 0.0),
            "ArrowUp" => (0.0, 1.0),
            "ArrowDown" => (0.0, -1.0),
            _ => return,
        };
        event.prevent_default();
        dispatch.emit(Command::Edit(position.moved_by(columns_right, rows_up)));
    })
}

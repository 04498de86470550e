//! Tests of the rendered SVG.

use std::collections::BTreeSet;
use std::rc::Rc;

use leaseline_engine::sim::id::ProcessId;

use super::*;
use crate::part::render_to_string;
use crate::view::geometry::size;
use crate::view::tests::{gallery_run, paused_holder, tenths};
use crate::view::{Appearance, Layout, Point, Sign};

/// Returns the properties of the textbook scenario, with a playhead and A's pause selected.
fn textbook_props(layout: Layout) -> TimelineProps {
    let scene = Rc::new(Scene::new(&paused_holder(), &layout));
    TimelineProps {
        playhead: Some(tenths(153)),
        selected: Some(TimelineItem::Pause { process: ProcessId(0), index: 0 }),
        ..TimelineProps::picture(scene, "ll")
    }
}

fn render_editable(layout: Layout) -> String {
    render_to_string(TimelineProps { editable: true, ..textbook_props(layout) }, timeline)
}

fn render_picture(layout: Layout) -> String {
    render_to_string(textbook_props(layout), timeline)
}

#[test]
fn test_ids_are_present_and_unique() {
    for layout in [Layout::full(1034), Layout::full(390), Layout::minimal(760)] {
        let svg = render_editable(layout.with_view(leaseline_engine::scenario::ViewMode::Detailed));
        for id in [
            "timeline",
            "lane-A",
            "lane-B",
            "lane-service",
            "lane-storage",
            "pause-A-1",
            "pause-A-1-start",
            "pause-A-1-end",
            "step-A-3",
            "step-B-1",
            "message-A.write#1",
            "message-A.acquire#1.reply",
            "grant-1",
            "grant-2",
            "write-A-1",
            "write-B-1",
            "playhead",
        ] {
            let name = format!("data-testid=\"{id}\"");
            assert_eq!(svg.matches(&name).count(), 1, "{id} at {layout:?}");
        }
        assert!(svg.contains("data-testid=\"grant-1\" data-token=\"33\""));
        assert!(svg.contains("data-testid=\"write-A-1\" data-outcome=\"rejected\""));
    }
}

#[test]
fn handles_are_sliders_with_names_and_values() {
    let svg = render_editable(Layout::full(1034));
    // Cut out the attributes of the handle at the end of the pause.
    let (_, rest) = svg.split_once("data-testid=\"pause-A-1-end\"").unwrap();
    let (tag, _) = rest.split_once('>').unwrap();
    for attribute in [
        "role=\"slider\"",
        "tabindex=\"0\"",
        "aria-label=\"A pause end\"",
        "aria-valuenow=\"15.2\"",
        "aria-valuemin=\"4.3\"",
        "aria-valuemax=\"22\"",
        "aria-valuetext=\"15.2\u{a0}s\"",
        "data-grip=\"end\"",
        "data-process=\"0\"",
        "data-place=\"0\"",
    ] {
        assert!(tag.contains(attribute), "{attribute} in {tag}");
    }
}

#[test]
fn dragging_a_pause_keeps_the_other_handles() {
    let scene = |name| Rc::new(Scene::new(&gallery_run(name), &Layout::full(1034)));
    let draw = |before_drag: Option<Rc<Scene>>| {
        let picture = TimelineProps::picture(scene("paused-holder"), "ll");
        render_to_string(TimelineProps { before_drag, editable: true, ..picture }, timeline)
    };
    // Returns the tooltip of the handle on A's write.
    let title = |svg: &str| {
        let (_, handle) = svg.split_once("data-testid=\"head-A.write#1\"").unwrap();
        let (_, title) = handle.split_once("<title>").unwrap();
        title.split_once("</title>").unwrap().0.to_owned()
    };

    assert!(title(&draw(None)).contains("arrives at 15.3"));
    let svg = draw(Some(scene("paused-holder, no pause")));
    assert!(title(&svg).contains("arrives at 9.1"), "expected the old title: {}", title(&svg));
    assert!(svg.contains("data-testid=\"write-A-1\" data-outcome=\"rejected\""), "shapes update");
}

#[test]
fn no_inline_styles_and_no_handles_in_pictures() {
    let svg = render_editable(Layout::full(1034));
    assert!(!svg.contains("style="));
    let picture = render_picture(Layout::full(1034));
    assert!(!picture.contains("tabindex") && !picture.contains("slider"));
    assert!(picture.contains("data-testid=\"pause-A-1\""));
}

/// Removes all `class` attributes, and with them all color.
fn strip_classes(svg: &str) -> String {
    let mut rest = svg;
    let mut shapes = String::new();
    while let Some((before, after)) = rest.split_once("class=\"") {
        shapes.push_str(before);
        rest = after.split_once('"').expect("a closing quote").1;
    }
    shapes + rest
}

#[test]
fn marks_differ_without_their_colors() {
    use Sign::{Accepted, Deduplicated, Harmful, Read, Rejected};
    let at = Point::default();
    let signs = [Accepted, Deduplicated, Read, Rejected, Harmful];
    let signs = signs.map(|sign| Shape::Sign { at, radius: size::SIGN, sign });
    let badges = (0..6).map(|badge| glyphs::badge(Appearance { hue: 0, badge }, at, "h0".into()));
    let mut seen = BTreeSet::new();
    for mark in badges.chain(signs) {
        let svg = render_to_string(Renderer::default().shape(&mark), Html::clone);
        assert!(seen.insert(strip_classes(&svg)), "{mark:?}");
    }

    // Clients that share a hue do not share a badge. There are 6 hues and 6 badges.
    let clients: Vec<_> = (0..36).map(|n| Appearance::for_client(ProcessId(n))).collect();
    for (n, appearance) in clients.iter().enumerate() {
        assert!(!clients[..n].contains(appearance), "client {n}");
    }
}

#[test]
fn fill_references_resolve() {
    let svg = render_editable(Layout::full(1034));
    let names = svg.split("url(#").skip(1).filter_map(|rest| rest.split(')').next());
    let names: BTreeSet<_> = names.collect();
    assert!(names.contains("ll-pause") && names.contains("ll-fence"), "{names:?}");
    for name in names {
        assert!(svg.contains(&format!(" id=\"{name}\"")), "no element has the id {name}");
    }
}

//! What every drawing must contain.

use std::rc::Rc;

use super::*;
use crate::view::tests::{flagship, tenths};
use crate::view::{Layout, Look, Point, Sign};

fn drawn(layout: Layout, editable: bool) -> String {
    let run = flagship(true);
    let scene = Rc::new(Scene::new(&run, &layout));
    let props = TimelineProps {
        playhead: Some(tenths(153)),
        selected: Some(TimelineItem::Pause { process: leaseline::id::ProcessId(0), place: 0 }),
        editable,
        ..TimelineProps::picture(scene, "ll")
    };
    crate::part::text_of(props, timeline)
}

#[test]
fn every_part_has_its_stable_name() {
    for layout in [Layout::full(1034), Layout::full(390), Layout::min(760)] {
        let svg = drawn(layout, true);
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
            "message-A.write#1.reply",
            "message-B.acquire#1.try2",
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
    let svg = drawn(Layout::full(1034), true);
    let (_, end) = svg.split_once("data-testid=\"pause-A-1-end\"").unwrap();
    let (end, _) = end.split_once('>').unwrap();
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
        assert!(end.contains(attribute), "{attribute} in {end}");
    }
}

#[test]
fn while_a_pause_is_held_the_marks_that_can_be_held_stay_those_of_before() {
    let laid_out = |fencing| {
        let run = flagship(fencing);
        let layout = Layout::full(1034);
        Rc::new(Scene::new(&run, &layout))
    };
    let draw = |held: Option<Rc<Scene>>| {
        let picture = TimelineProps::picture(laid_out(true), "ll");
        crate::part::text_of(TimelineProps { held, editable: true, ..picture }, timeline)
    };
    let title = |drawn: &str| {
        let (_, handle) = drawn.split_once("data-testid=\"head-A.write#1.reply\"").unwrap();
        let (_, title) = handle.split_once("<title>").unwrap();
        title.split_once("</title>").unwrap().0.to_owned()
    };
    assert!(title(&draw(None)).contains("rejected"));
    let held = draw(Some(laid_out(false)));
    assert!(title(&held).contains("accepted"), "the one before: {}", title(&held));
    assert!(held.contains("data-testid=\"write-A-1\" data-outcome=\"rejected\""), "drawn as it is");
}

#[test]
fn there_are_no_style_attributes_and_in_a_picture_no_handles() {
    let svg = drawn(Layout::full(1034), true);
    assert!(!svg.contains("style="));
    let picture = drawn(Layout::full(1034), false);
    assert!(!picture.contains("tabindex") && !picture.contains("slider"));
    assert!(picture.contains("data-testid=\"pause-A-1\""));
}

/// What is drawn, without its colors: elements with their shapes.
fn shapes(drawn: &str) -> String {
    let mut rest = drawn;
    let mut shapes = String::new();
    while let Some((before, after)) = rest.split_once("class=\"") {
        shapes.push_str(before);
        rest = after.split_once('"').expect("an attribute ends").1;
    }
    shapes + rest
}

#[test]
fn marks_differ_without_their_colors() {
    use Sign::{Accepted, Concurrent, Deduplicated, Read, Rejected, Stale};
    let at = Point::default();
    let signs = [Accepted, Concurrent, Deduplicated, Read, Rejected, Stale];
    let signs = signs.map(|sign| Shape::Sign { at, radius: px(8), sign });
    let badges = (0..6).map(|badge| glyphs::badge(Look { hue: 0, badge }, at, "h0".into()));
    let mut seen = std::collections::BTreeSet::new();
    for mark in badges.chain(signs) {
        let svg = crate::part::text_of(Renderer::default().shape(&mark), Html::clone);
        assert!(seen.insert(shapes(&svg)), "{mark:?}");
    }
    // Clients that share a hue do not share a badge.
    let clients: Vec<_> = (0..36).map(|n| Look::of(leaseline::id::ProcessId(n))).collect();
    for (n, look) in clients.iter().enumerate() {
        assert!(!clients[..n].contains(look), "client {n}");
    }
}

#[test]
fn what_a_fill_refers_to_is_there() {
    let drawn = drawn(Layout::full(1034), true);
    let names = drawn.split("url(#").skip(1).filter_map(|rest| rest.split(')').next());
    let names: std::collections::BTreeSet<_> = names.collect();
    assert!(names.contains("ll-pause") && names.contains("ll-fence"), "{names:?}");
    for name in names {
        assert!(drawn.contains(&format!(" id=\"{name}\"")), "nothing is called {name}");
    }
}

#[test]
fn belief_after_expiry_is_hatched_and_not_only_colored() {
    let svg = drawn(Layout::full(1034), false);
    let late = svg.split("<rect").find(|it| it.contains("class=\"late\"")).expect("it is drawn");
    assert!(late.contains("fill=\"url(#ll-late)\""), "{late}");
}

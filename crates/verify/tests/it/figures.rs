//! Figure files: their round trip, their errors, and whether they are fit to publish.

use leaseline_course::gallery::gallery_entry;
use leaseline_draw::Width;
use leaseline_draw::figure::{FigureFile, FigureSource};
use leaseline_draw::view::Subject;
use leaseline_engine::Document;
use leaseline_engine::scenario::{ViewMode, print};
use leaseline_engine::sim::protocol::RequestKind;
use leaseline_verify::files;
use leaseline_verify::fuzz::assert_figure_round_trips;
use serde_json::json;

fn example(name: &str) -> Document {
    Document::parse(gallery_entry(name).expect("an example").json).expect("a valid scenario")
}

fn draw(document: &Document) -> String {
    assert_figure_round_trips(document, &document.scenario.run().expect("it runs"))
        .expect("it fits")
}

fn open(svg: &str) -> Result<Document, String> {
    FigureSource::find(svg)?.parse()
}

/// Returns the labels of a figure, one per line.
fn labels(document: &Document) -> String {
    let run = document.scenario.run().expect("it runs");
    let picture = FigureFile::new(document).picture(&run).expect("a valid width");
    picture.scene.labels().map(|label| label.text.replace('\u{a0}', " ") + "\n").collect()
}

#[test]
fn every_shipped_scenario_survives_a_figure_without_its_lesson() {
    for file in files::walk("scenarios").iter().filter(|file| file.ends_with(".json")) {
        let svg = draw(&Document::parse(&files::read(file)).unwrap());
        assert!(!svg.contains("\"lesson\"") && !svg.contains("\"variants\""), "{file}");
        assert!(svg.find('>').unwrap() < 250, "{file}: the opening tag is long");
    }
}

#[test]
fn any_title_survives_and_gives_the_same_bytes_again() {
    for title in ["]]>", "</metadata>", "R&D &amp; <b>", "两个柜员", "\\< \u{ffff}", "<!-- a  b"]
    {
        let mut document = example("two-deposits");
        document.scenario.title = title.to_owned();
        let svg = draw(&document);
        assert_eq!(draw(&open(&svg).unwrap()), svg);
        assert_eq!(svg.split_once("</metadata>\n").unwrap().1.lines().count(), 1);
    }
}

#[test]
fn only_a_change_of_meaning_outdates_a_figure() {
    let svg = draw(&example("two-deposits"));
    let is_current = |from: &str, to: &str| {
        assert!(svg.contains(from), "{from}");
        let source = FigureSource::find(&svg.replace(from, to)).unwrap();
        source.is_drawn_from(&source.parse().unwrap())
    };
    assert!(is_current("\n", "\r\n\t"));
    assert!(is_current("<svg", "\u{feff}<?xml version=\"1.0\"?><!-- <metadata> --><svg"));
    assert!(is_current("A pauses between", "A pauses\n    between"));
    assert!(is_current("\"ttl\"", "&quot;<![CDATA[ttl]]>&#34;"));
    assert!(is_current(r#""ttl": "10s", "first_token": 33"#, r#""first_token":33,"ttl":"10s""#));
    assert!(is_current("<desc>", "<<<<<<< a conflict"));
    assert!(!is_current(r#""ttl": "10s""#, r#""ttl": "8s""#));
    assert!(!is_current(r#""figure": {}"#, r#""figure": { "code": true }"#));
}

#[test]
fn an_error_gives_its_line_in_the_file() {
    let svg = draw(&example("two-deposits"));
    for (from, to, expected) in [
        ("\"ttl\"", "\"tll\"", "service.tll"),
        ("\"ttl\"", "ttl", "invalid JSON"),
        ("\"storage\"", "\"R & D\"", "&amp;"),
        (r#""figure": {}"#, r#""figure": { "width": "wide" }"#, "such as 12cm"),
        (r#""figure": {}"#, r#""figure": { "controls": ["ttl"] }"#, "/service/ttl"),
        (r#""figure": {}"#, r#""lesson": { "steps": [{ "say": "Hi" }] }"#, "not allowed"),
    ] {
        let line = svg.lines().position(|line| line.contains(from)).unwrap() + 1;
        let error = open(&svg.replacen(from, to, 1)).unwrap_err();
        assert!(
            error.starts_with(&format!("line {line}: ")) && error.contains(expected),
            "{error}"
        );
    }
}

#[test]
fn a_figure_states_its_title_and_ttl_and_names_things_consistently() {
    let mut file = print(&example("paused-holder").scenario);
    file["title"] = json!("Late grades");
    file["resources"][0]["name"] = json!("gradebook");
    file["network"] = json!({});
    let text = labels(&Document::from_value(file).unwrap());
    for expected in ["Late grades\n", "TTL 10 s\n", "Gradebook rejected"] {
        assert!(text.contains(expected), "{expected} in {text}");
    }
    assert!(!labels(&example("mit-gfs-faq")).contains("Client"));
    assert!(labels(&example("redlock-pause-in-acquire")).contains("replies arrive"));
}

#[test]
fn a_short_race_fills_the_axis() {
    let steps = json!([{ "acquire": {} }, { "work": "50ms" }, { "write": "x" }, { "release": {} }]);
    let file = json!({
        "leaseline": 1,
        "resources": [{ "name": "stock" }],
        "clients": [{ "name": "A", "steps": steps }],
    });
    let run = Document::from_value(file).unwrap().scenario.run().unwrap();
    let scene = Width::SCREEN.lay_out(&run, ViewMode::Simple);
    assert!(scene.frame.scale.range().to.micros() < 100_000);
}

#[test]
fn a_grant_arrives_before_the_write_that_uses_it() {
    for name in ["ddia-lease-loop", "redlock-clock-jump"] {
        let run = example(name).scenario.run().unwrap();
        let scene = Width::SCREEN.lay_out(&run, ViewMode::Detailed);
        for client in run.plan.run_info.clients() {
            let figures = scene.lane(client).unwrap().figures();
            let arrows: Vec<_> = figures
                .filter_map(|figure| match figure.subject {
                    Subject::Message(arrow) => Some(arrow),
                    _ => None,
                })
                .collect();
            let of_kind = |kind| arrows.iter().filter(move |arrow| arrow.name.kind == kind);
            let granted = of_kind(RequestKind::Acquire).map(|arrow| arrow.to.x).max().unwrap();
            assert!(of_kind(RequestKind::Write).all(|write| granted <= write.from.x), "{name}");
        }
    }
}

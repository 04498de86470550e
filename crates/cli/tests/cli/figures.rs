//! Tests the commands on figure files.

use std::fs;

use leaseline_draw::pictures::stable_hash;
use serde_json::{Value, json};

use crate::commands::{assert_bad_input, failed_stdout, leaseline, stderr, stdout};

/// Draws a figure, and returns its path.
fn new_figure(name: &str) -> String {
    let path = format!("{}/{name}.leaseline.svg", env!("CARGO_TARGET_TMPDIR"));
    let figure = stdout(&leaseline(&["svg", "two-deposits", "--width", "12cm", "--no-heading"]));
    fs::write(&path, figure).expect("the file is writable");
    path
}

fn read(path: &str) -> String {
    fs::read_to_string(path).expect("the file exists")
}

/// Replaces text in a file, and returns the new contents.
fn edit(path: &str, from: &str, to: &str) -> String {
    fs::write(path, read(path).replace(from, to)).expect("the file is writable");
    read(path)
}

#[test]
fn an_edited_figure_fails_the_check_until_it_is_updated() {
    let path = new_figure("edited");
    stdout(&leaseline(&["check", &path]));
    edit(&path, "\n", "\r\n");
    let edited = edit(&path, r#""ttl": "10s""#, r#""ttl": "8s""#);
    let outdated = leaseline(&["check", &path]);
    assert!(failed_stdout(&outdated).starts_with("FAIL"));
    assert!(stderr(&outdated).contains("svg --update"));

    assert!(stdout(&leaseline(&["svg", "--update", &path])).starts_with("updated"));
    stdout(&leaseline(&["check", &path]));
    let updated = read(&path);
    let changed = edited.split('\n').zip(updated.split('\n')).filter(|(old, new)| old != new);
    assert_eq!(changed.count(), 2, "only the hash and the drawing change");
    assert_eq!(stdout(&leaseline(&["svg", "--update", &path])), "");
}

#[test]
fn a_truncated_picture_fails_the_check() {
    let path = new_figure("truncated");
    edit(&path, "</svg>", "");
    assert!(failed_stdout(&leaseline(&["check", &path])).starts_with("FAIL"));
}

#[test]
fn a_bad_source_leaves_every_file_untouched() {
    let good = new_figure("good");
    let bad = new_figure("bad");
    let before = [edit(&good, "\"10s\"", "\"8s\""), edit(&bad, "\"10s\"", "8")];
    assert_bad_input(&leaseline(&["svg", "--update", &good, &bad]), &[&bad, "line", "service.ttl"]);
    assert_eq!([read(&good), read(&bad)], before);
}

#[test]
fn commands_take_a_figure_for_its_scenario() {
    let path = new_figure("input");
    assert_eq!(stdout(&leaseline(&["svg", &path])), read(&path));
    assert_eq!(stdout(&leaseline(&["run", &path])), stdout(&leaseline(&["run", "two-deposits"])));
    assert!(stdout(&leaseline(&["open", &path])).contains("\"12cm\""));
    stdout(&leaseline(&["check", "--write", "--strict", &path]));
    assert!(read(&path).starts_with("<svg") && read(&path).contains("\"expect\""));
}

#[test]
fn no_command_replaces_a_file_that_holds_more_than_a_figure() {
    let figure = read(&new_figure("guest")).replace(r#""ttl": "10s""#, r#""ttl": "8s""#);
    let path = format!("{}/notes.html", env!("CARGO_TARGET_TMPDIR"));
    let hosts = [
        format!("<!doctype html><h1>Leases</h1>{figure}<p>Read this.</p>"),
        format!("{figure}\nRead this.\n"),
        format!("{figure}{figure}"),
        format!("<!-- Week 3 -->{figure}"),
        format!("<svg><text>A poster</text>{figure}</svg>"),
        figure.replacen("<svg ", r#"<svg xmlns:inkscape="x" "#, 1),
    ];
    let commands: [&[&str]; 4] = [
        &["svg", "--update"],
        &["check", "--write"],
        &["svg", "two-deposits", "-o"],
        &["new", "client-go", "-o"],
    ];
    for host in hosts {
        fs::write(&path, &host).expect("the file is writable");
        for command in commands {
            assert_bad_input(&leaseline(&[command, &[&path]].concat()), &[&path, "unchanged"]);
            assert_eq!(read(&path), host, "{command:?}");
        }
    }
}

#[test]
fn a_merge_conflict_in_the_drawing_is_redrawn() {
    let path = new_figure("conflict");
    let figure = read(&path);
    let (source, drawing) = figure.split_once("</metadata>\n").expect("a source");
    let conflict = format!("<<<<<<< ours\n{drawing}=======\n{drawing}>>>>>>> theirs\n");
    fs::write(&path, format!("{source}</metadata>\n{conflict}")).expect("the file is writable");
    stdout(&leaseline(&["svg", "--update", &path]));
    assert_eq!(read(&path), figure);
}

#[test]
fn a_figure_without_its_source_does_not_hide_the_other_results() {
    let intact = new_figure("intact");
    let stripped = new_figure("stripped");
    edit(&stripped, r#"id="leaseline""#, "");
    let output = leaseline(&["check", &stripped, &intact]);
    assert_eq!(output.status.code(), Some(2));
    assert!(stderr(&output).contains("no Leaseline source"));
    assert!(String::from_utf8_lossy(&output.stdout).starts_with(&format!("ok    {intact}")));
}

#[test]
fn a_figure_that_is_too_large_to_come_alive_fails_the_check() {
    let path = new_figure("large");
    // Hashes do not compress.
    let variant = |number: u32| {
        let noise: Vec<_> = (0..350).map(|n| stable_hash(&format!("{number} {n}"))).collect();
        let patch = json!([{ "op": "add", "path": "/summary", "value": json!(noise).to_string() }]);
        (number.to_string(), json!({ "patch": patch }))
    };
    let variants = Value::Object((0..6).map(variant).collect());
    edit(&path, r#""figure":"#, &format!(r#""variants": {variants}, "figure":"#));
    assert!(stderr(&leaseline(&["svg", "--update", &path])).contains("cannot come alive"));
    let output = leaseline(&["check", &path]);
    assert!(failed_stdout(&output).starts_with("FAIL"));
    assert!(stderr(&output).contains("cannot come alive"));
}

#[test]
fn a_story_that_would_replace_a_figure_writes_nothing() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    fs::copy(new_figure("third"), directory.path().join("03.svg")).expect("it is writable");
    let story = leaseline(&["svg", "two-deposits", "--story", &directory.path().to_string_lossy()]);
    assert_bad_input(&story, &["03.svg", "unchanged"]);
    assert!(!directory.path().join("01.svg").exists());
}

//! Tests the commands on figure files.

use std::fs;

use crate::commands::{assert_bad_input, failed_stdout, leaseline, stderr, stdout};

/// Draws a figure, and returns its path.
fn new_figure(name: &str) -> String {
    let path = format!("{}/{name}.leaseline.svg", env!("CARGO_TARGET_TMPDIR"));
    stdout(&leaseline(&["svg", "two-deposits", "--width", "12cm", "--no-heading", "-o", &path]));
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

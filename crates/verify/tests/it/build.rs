//! Checks that Trunk's separate builds of the page and the worker can share one build of the engine.

use std::collections::BTreeSet;
use std::process::Command;

use leaseline_verify::files;

/// Lists the packages of a WebAssembly build, each as "NAME VERSION FEATURES".
fn packages(selection: &[&str]) -> BTreeSet<String> {
    let output = Command::new(env!("CARGO"))
        .args(["tree", "--target", "wasm32-unknown-unknown", "--edges", "normal,build"])
        .args(["--prefix", "none", "--format", "{p} {f}"])
        .args(selection)
        .current_dir(files::root())
        .output()
        .expect("Cargo runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));

    // Cargo marks a package that it has already listed.
    let text = String::from_utf8_lossy(&output.stdout).replace(" (*)", "");
    text.lines().map(str::to_owned).collect()
}

#[test]
fn the_page_and_the_worker_build_the_engine_with_the_same_features() {
    let name_and_version = |line: &String| line.split(' ').take(2).collect::<Vec<_>>().join(" ");
    let engine: BTreeSet<_> =
        packages(&["--package", "leaseline"]).iter().map(name_and_version).collect();
    let page = packages(&[]);
    let worker = packages(&["--package", "leaseline-worker"]);

    let differing: Vec<_> =
        worker.difference(&page).filter(|line| engine.contains(&name_and_version(line))).collect();
    assert!(
        differing.is_empty(),
        "turn on the page's features of these in crates/worker/Cargo.toml: {differing:?}"
    );
}

//! Locates the built-in scenarios, relative to this crate.
//!
//! `scenarios` is a symbolic link to the repository's directory, and `cargo package` replaces the
//! link with a copy. On Windows, Git may check out the link as a text file.

fn main() {
    let has_scenarios = std::path::Path::new("scenarios").is_dir();
    let directory = if has_scenarios { "scenarios" } else { "../../scenarios" };
    println!("cargo::rustc-env=SCENARIO_DIR={directory}");
    println!("cargo::rerun-if-changed=build.rs");
}

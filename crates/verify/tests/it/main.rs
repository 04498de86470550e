//! One binary for all integration tests, so that the library is linked once.

mod cards;
mod conformance;
mod contrast;
mod documents;
mod errors;
mod explore;
mod fingerprints;
mod format;
mod fuzz;
mod gallery;
mod golden;
mod group;
mod group_explore;
mod group_rules;
mod hygiene;
mod imports;
mod links;
mod metrics;
mod reference;
mod schema;
mod semantics;
mod systems;
mod warm;

use leaseline_verify::files;

/// The tests of a file that `main.rs` does not name would never run.
#[test]
fn no_file_of_this_folder_is_forgotten() {
    let main = files::read("crates/verify/tests/it/main.rs");
    for file in files::below("crates/verify/tests/it") {
        let name =
            file.strip_prefix("crates/verify/tests/it/").and_then(|rest| rest.strip_suffix(".rs"));
        let Some(name) = name else { continue };
        let module = name.strip_suffix("/mod").unwrap_or(name);
        if module == "main" || module.contains('/') {
            continue;
        }
        assert!(
            main.contains(&format!("\nmod {module};")),
            "crates/verify/tests/it/main.rs does not name `mod {module};`, so the tests of {file} never run"
        );
    }
}

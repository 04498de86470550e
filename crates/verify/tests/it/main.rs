//! One binary for all integration tests, so that the library is linked once.

mod allocations;
mod analysis;
mod assessment;
mod availability;
mod balance;
mod blame;
mod cards;
mod causes;
mod chapter;
mod clock_skew;
mod conditions;
mod conformance;
mod contrast;
mod course;
mod documents;
mod drawing;
mod errors;
mod explore;
mod figures;
mod fingerprints;
mod format;
mod fuzz;
mod gallery;
mod golden;
mod green;
mod group;
mod group_explore;
mod group_rules;
mod headlines;
mod hostile;
mod hygiene;
mod imports;
mod invariance;
mod laws;
mod links;
mod metrics;
mod model_check;
mod names;
mod needs;
mod observed;
mod outages;
mod outcomes;
mod presets;
mod questionnaire;
mod random_designs;
mod ratings;
mod reasons;
mod reference;
mod regressions;
mod remedies;
mod report_claims;
mod reported_runs;
mod rules;
mod schema;
mod semantics;
mod settings;
mod systems;
mod textbook;
mod verdicts;
mod waits;
mod work;
mod writes;

use leaseline_verify::files;

#[test]
fn every_test_file_is_declared_as_a_module() {
    let main = files::read("crates/verify/tests/it/main.rs");
    for file in files::walk("crates/verify/tests/it") {
        let name =
            file.strip_prefix("crates/verify/tests/it/").and_then(|rest| rest.strip_suffix(".rs"));
        let Some(name) = name else { continue };
        let module = name.strip_suffix("/mod").unwrap_or(name);
        if module == "main" || module.contains('/') {
            continue;
        }
        assert!(
            main.contains(&format!("\nmod {module};")),
            "add `mod {module};` to main.rs, or the tests in {file} will not run"
        );
    }
}

//! Runs scenarios against real lock services, records their responses, and compares Leaseline's
//! models with them. `./dev conformance` runs it.
//!
//! A *behavior* is a scenario that tests one rule of a lock service. There are two ways to run one:
//!
//! - [`runner`] uses this program's own clients in [`systems`], and records every response.
//! - [`library`] uses a real client library, and records what a program would see through it.
//!
//! [`record`] chooses between them, and saves the results in `answers/`.

mod client;
mod cluster;
mod fake_clock;
mod library;
mod net;
mod record;
mod runner;
mod script;
mod server;
mod snippets;
mod systems;

use std::path::PathBuf;
use std::{env, fs};

use anyhow::{Result, bail, ensure};
use leaseline_verify::{conformance, files};

/// Resolves a path relative to this package.
fn package_path(path: &str) -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join(path)
}

/// Records every target, such as `etcd` or `etcd/expiry,crash`, even if an earlier one fails.
fn record_all(targets: &[&str]) -> Result<()> {
    let mut failed = Vec::new();
    for &target in targets {
        if let Err(error) = record::record(target) {
            eprintln!("Error: {error:#}");
            failed.push(target);
        }
    }
    ensure!(failed.is_empty(), "could not record {}", failed.join(", "));
    Ok(())
}

fn main() -> Result<()> {
    let args: Vec<_> = env::args().skip(1).collect();
    match args.iter().map(String::as_str).collect::<Vec<_>>()[..] {
        // The runner starts this program again for each client, so the usage omits this command.
        ["client", config] => client::run(&serde_json::from_str(config)?),
        ["record", ref targets @ ..] => record_all(targets),
        ["snippets", ref keys @ ..] => keys.iter().copied().try_for_each(record::record_snippets),
        ["templates", ref names @ ..] => library::templates::record(names),
        ["pauses"] => library::pauses::record(),
        ["report"] => {
            for difference in conformance::model_differences() {
                eprintln!("The model differs: {difference}");
            }
            let path = files::root().join("docs/evidence/conformance.md");
            Ok(fs::write(path, conformance::document())?)
        }
        _ => bail!(
            "usage: record SYSTEM[/BEHAVIOR,…]… | snippets SYSTEM… | templates [PRESET…] | pauses | report"
        ),
    }
}

//! `leaseline list`: lists the gallery.

use leaseline_course::gallery::gallery;
use leaseline_design::assessment::wrap_after;
use serde::Serialize;

use crate::Result;
use crate::input::Input;
use crate::output::Output;

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    /// Print one JSON array.
    #[arg(long)]
    json: bool,
    /// Also list the variants of each scenario.
    #[arg(short, long, conflicts_with = "json")]
    verbose: bool,
}

#[derive(Serialize)]
struct Entry {
    name: &'static str,
    title: String,
    summary: String,
    variants: Vec<Variant>,
}

#[derive(Serialize)]
struct Variant {
    name: String,
    title: Option<String>,
}

pub(crate) fn list(arguments: &Arguments) -> Result<Output> {
    let entries: Vec<_> = gallery().iter().map(|entry| load(entry.name)).collect::<Result<_>>()?;
    Ok(if arguments.json {
        Output::json(&entries)
    } else {
        Output::text(to_text(&entries, arguments.verbose))
    })
}

fn load(name: &'static str) -> Result<Entry> {
    let leaseline_engine::Document { scenario, variants, .. } = Input::load(name, None)?.document;
    let variants =
        variants.into_iter().map(|variant| Variant { name: variant.name, title: variant.title });
    Ok(Entry {
        name,
        title: scenario.title,
        summary: scenario.summary,
        variants: variants.collect(),
    })
}

fn to_text(entries: &[Entry], is_verbose: bool) -> String {
    let width = entries.iter().map(|entry| entry.name.chars().count()).max().unwrap_or(0);
    let mut text = String::new();
    for Entry { name, title, variants, .. } in entries {
        text += &wrap_after(&format!("{name:<width$}  "), title);
        for variant in variants.iter().filter(|_| is_verbose) {
            text += &format!("  --variant \"{}\"\n", variant.name);
        }
    }
    text
}

//! Prints the hostile links as JSON for the browser tests:
//!
//!     cargo run --example hostile_links

use leaseline_verify::hostile_links;
use serde_json::{Value, json};

fn main() {
    let links = hostile_links::all().into_iter();
    let links = links
        .map(|case| json!({ "name": case.name, "link": case.link, "says": case.expected_error }));
    println!("{}", links.collect::<Value>());
}

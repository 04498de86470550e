//! Prints the hostile links of `crates/verify/src/hostile_links.rs` as JSON, for the browser tests:
//!
//!     cargo run --example hostile_links

use leaseline_verify::hostile_links;

use serde_json::{Value, json};

fn main() {
    let links = hostile_links::all().into_iter();
    let links = links.map(|one| json!({ "name": one.name, "link": one.link, "says": one.says }));
    println!("{}", links.collect::<Value>());
}

//! A client is paused past the end of its lease, and then writes: first to a storage without
//! fencing, and then to one with it.
//!
//! It prints the same as the Go lab in the chapter "Leases and Fencing"; see `docs/guides/syllabus.md`.
//! Run it with `cargo run --example labs_lease`.

use leaseline::textbook::{FencingToken, LockService, Storage};
use std::error::Error;
use std::time::Duration;

pub(crate) fn main() -> Result<(), Box<dyn Error>> {
    let mut storage = Storage::without_fencing();
    write_after_a_pause(&mut storage)?;
    println!("without fencing: {}", list(storage.data()));

    let mut storage = Storage::with_fencing();
    write_after_a_pause(&mut storage)?;
    println!("with fencing: {}", list(storage.data()));
    Ok(())
}

fn write_after_a_pause(storage: &mut Storage) -> Result<(), Box<dyn Error>> {
    let mut lock = LockService::new(FencingToken(1));
    let ttl = Duration::from_secs(10);
    let mut now = Duration::ZERO;

    let token_a = lock.acquire("A", ttl, now)?;

    // A is paused, and its lease expires. B takes over.
    now += Duration::from_secs(11);
    let token_b = lock.acquire("B", ttl, now)?;
    storage.write(token_b, "B: write under valid lease")?;

    // A wakes up, and still thinks that it holds the lock.
    if let Err(error) = storage.write(token_a, "A: write from expired lease") {
        println!("A rejected: storage: {error}");
    }
    Ok(())
}

/// Formats values as Go does: `["a" "b"]`.
pub(crate) fn list(values: &[String]) -> String {
    let quoted: Vec<_> = values.iter().map(|value| format!("\"{value}\"")).collect();
    format!("[{}]", quoted.join(" "))
}

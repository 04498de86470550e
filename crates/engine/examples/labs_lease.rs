//! A client is paused past the end of its lease, and then writes: first to a storage without
//! fencing, and then to one with it.
//!
//! It prints the same as the Go lab in the chapter "Leases and Fencing"; see `docs/guides/syllabus.md`.
//! Run it with `cargo run --example labs_lease`.

use leaseline_engine::textbook::{LockService, Storage};
use leaseline_engine::{Duration, FencingToken, Instant};
use std::error::Error;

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
    let ttl = Duration::from_seconds(10);
    let mut now = Instant::ZERO;

    let token_a = lock.acquire("A", ttl, now)?;

    // A is paused, and its lease expires. B takes over.
    now += Duration::from_seconds(11);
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

//! Three writes with the tokens 33, 34 and 33. The storage rejects the last one.
//!
//! It prints the same as the program in the lesson "Distributed Locks, Leases and Fencing Tokens"; see
//! `docs/guides/syllabus.md`. Run it with `cargo run --example fencing_tokens`.

use leaseline::textbook::{Denial, FencingToken, LockService, StaleToken, Storage};
use std::time::Duration;

pub(crate) fn main() -> Result<(), Denial> {
    let mut lock = LockService::new(FencingToken(33));
    let mut storage = Storage::with_fencing();
    let ttl = Duration::from_secs(10);
    let mut now = Duration::ZERO;

    let first = lock.acquire("client 1", ttl, now)?;
    write(&mut storage, first, "from client 1");

    // Client 1 is paused until after its lease has expired.
    now += Duration::from_secs(11);
    let second = lock.acquire("client 2", ttl, now)?;
    write(&mut storage, second, "from client 2");

    write(&mut storage, first, "late write from client 1");
    Ok(())
}

fn write(storage: &mut Storage, token: FencingToken, value: &str) {
    match storage.write(token, value) {
        Ok(()) => println!("stored '{value}' with token {token}"),
        Err(StaleToken { highest }) => println!("rejected '{value}' (token {token} < {highest})"),
    }
}

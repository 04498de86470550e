//! A check of the lease before the write saves one run, but does not protect the design.
//!
//! Run it with `cargo run --example check_then_write`.

use leaseline::{Check, Client, Error, Scenario, secs};

fn main() -> Result<(), Error> {
    let scenario = Scenario::with_lease(secs(10))
        .resource("storage", Check::None)
        .client(Client::new("A").acquire().pause(secs(15)).check_lease().write("a"))
        .client(Client::new("B").starts_at(secs(11)).acquire().check_lease().write("b"));

    // This pause comes before the check, so A notices.
    println!("{}\n", scenario.run()?);

    // The search finds one that comes after it.
    println!("{}", scenario.explore()?);
    Ok(())
}

//! A payment API cannot check a fencing token. An idempotency key keeps it from charging twice.
//!
//! Run it with `cargo run --example billing_job`.

use leaseline::{Check, Client, Error, Scenario, secs};

fn billing(check: Check) -> Scenario {
    let server =
        |name| Client::new(name).acquire().work(secs(8)).write_with_key("$30", "invoice-7");
    Scenario::with_lease(secs(30))
        .service("redis")
        .effects("payments", check)
        .client(server("A").pause_at(secs(4), secs(42)))
        .client(server("B").starts_at(secs(32)))
}

fn main() -> Result<(), Error> {
    println!("If the API ignores the key: {}", billing(Check::None).run()?.headline());

    let keyed = billing(Check::IdempotencyKey);
    println!("If it checks the key: {}", keyed.run()?.headline());
    keyed.explore()?.assert_protected();
    Ok(())
}

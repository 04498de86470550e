//! A holder is paused past the end of its lease. Only a fencing token stops its write.
//!
//! Run it with `cargo run --example paused_holder`.

use leaseline::{Check, Client, Error, Scenario, secs};

fn main() -> Result<(), Error> {
    for check in [Check::None, Check::Token] {
        let run = Scenario::with_lease(secs(10))
            .resource("storage", check)
            .client(Client::new("A").acquire().pause(secs(15)).write("a"))
            .client(Client::new("B").starts_at(secs(11)).acquire().write("b"))
            .run()?;

        for write in run.writes() {
            println!("{}: {:?}, because {}", write.client, write.decision, write.reason);
        }
        println!("{}\n", run.headline());
    }
    Ok(())
}

//! Any input ends in a run or in usable errors, never in a panic.

use leaseline::kernel::Observer;
use leaseline::protocol::{Note, Payload};
use leaseline::scenario::{Document, Errors, Simulator, compile};
use leaseline::trace::Record;

use leaseline_verify::mutate;

/// Ignores all records.
struct Ignore;

impl Observer<Payload, Note> for Ignore {
    fn observe(&mut self, _: &Record) {}
}

/// Reads a text and runs its scenarios.
fn run(text: &str, simulator: &mut Simulator) -> Result<(), Errors> {
    let document = Document::parse(text)?;
    let variants = document.variants.iter().map(|variant| &variant.scenario);
    for scenario in variants.chain([&document.scenario]) {
        // Compiling finds errors too: a run may be too long when its end is derived.
        let compiled = compile(scenario)?;
        simulator.run(&compiled.plan, &mut Ignore);
    }
    Ok(())
}

#[test]
fn inputs_end_in_a_run_or_in_errors() {
    const INPUTS: u64 = 20_000;
    let mut simulator = Simulator::default();
    let mut good = 0_u64;
    for n in 0..INPUTS {
        match run(&mutate::input(n), &mut simulator) {
            Ok(()) => good += 1,
            Err(errors) => {
                assert!(!errors.0.is_empty(), "input {n} fails for no reason");
                for error in &errors.0 {
                    assert!(!error.message.is_empty(), "input {n}: {}: no message", error.place);
                    let shown = error.to_string();
                    let is_quiet = shown.chars().all(|c| !c.is_control());
                    assert!(is_quiet, "input {n}: a terminal would obey {shown:?}");
                }
            }
        }
    }
    // Otherwise the inputs would test only one of the two.
    assert!((INPUTS / 10..INPUTS / 2).contains(&good), "{good} of {INPUTS} are good");
}

//! A short, fixed sample of `./dev fuzz`.

use std::panic::catch_unwind;

use leaseline_draw::view::Layout;
use leaseline_verify::cases;
use leaseline_verify::files::walk;
use leaseline_verify::fixtures::load;
use leaseline_verify::fuzz;

#[test]
fn every_input_ends_in_a_result_or_a_clear_error() {
    let check = |seed| {
        catch_unwind(|| fuzz::check(seed, &|_| {}))
            .unwrap_or_else(|_| panic!("reproduce with `./dev fuzz {seed} 1`"))
    };
    // `check` returns a document if the input is valid.
    let valid: Vec<_> = (0..cases(200)).filter_map(check).collect();
    // The sample must exercise both the error messages and the simulator.
    assert!((cases(50)..cases(170)).contains(&valid.len()), "{} inputs are valid", valid.len());
    for key in ["service", "group", "variants", "lesson"] {
        assert!(valid.iter().any(|file| file.value.get(key).is_some()), "no input has `{key}`");
    }
}

#[test]
fn endless_traffic_stays_within_the_limits_of_a_drawing() {
    let mut layout = Layout::full(1034);
    layout.layers.messages = true;
    for path in walk("crates/verify/tests/it/large") {
        let scenario = load(&path).scenario;
        fuzz::assert_draws(&scenario, &scenario.run().unwrap(), &layout);
    }
}

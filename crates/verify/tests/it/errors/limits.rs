//! Checks the errors for files that exceed a size limit.

use serde_json::{Value, json};

use super::{Case, NO_ERROR, assert_errors, errors, file_with};

#[test]
fn lists_and_strings_have_a_maximum_length() {
    let named = |prefix: &str, count: usize| -> Value {
        (0..count).map(|i| json!({ "name": format!("{prefix}{i}") })).collect()
    };
    let pause = json!({ "at": "1s", "for": "1s" });
    let fault = json!({ "at": "1s", "service": "evict" });
    assert_errors(&[
        Case {
            pointer: "/resources",
            value: named("r", 9),
            error: "resources: must have at most 8 resources (found 9)",
        },
        // A has one more pause.
        Case {
            pointer: "/clients/1/pauses",
            value: json!(vec![pause; 257]),
            error: "clients: must have at most 256 pauses in total (found 258)",
        },
        Case {
            pointer: "/faults",
            value: json!(vec![fault; 257]),
            error: "faults: must have at most 256 faults (found 257)",
        },
        Case {
            pointer: "/summary",
            value: json!("x".repeat(4097)),
            error: "summary: must have at most 4096 bytes (found 4097)",
        },
        Case {
            pointer: "/clients/0/steps/2",
            value: json!({ "write": "x".repeat(5000) }),
            error: "clients[0].steps[2].write: must have at most 4096 bytes (found 5000)",
        },
    ]);
    let file = json!({ "leaseline": 1, "clients": named("c", 65) });
    assert_eq!(errors(&file), "clients: must have at most 64 clients (found 65)");
}

#[test]
fn overlapping_throttles_have_a_limit_on_their_slices() {
    let pointer = "/clients/1/pauses";
    let throttled = json!({ "at": "1s", "for": "8h", "cause": "cpu-throttle" });
    assert_errors(&[
        Case { pointer, value: json!([throttled]), error: NO_ERROR },
        Case {
            pointer,
            value: json!([throttled, throttled]),
            error: "clients[1].pauses: 2 cpu-throttle pauses must have at most 500000 slices in \
                    total (found 576002); a single pause has no limit",
        },
    ]);
}

/// Returns a program that repeats `steps`.
fn repeat(times: u32, steps: Value) -> Value {
    json!([{ "repeat": { "times": times, "steps": steps } }])
}

#[test]
fn steps_are_counted_after_expanding_repeats() {
    // These are the steps of B. A has five more.
    let pointer = "/clients/1/steps";
    let work = |duration: &str| json!([{ "work": duration }]);
    let endless = repeat(u32::MAX, repeat(u32::MAX, repeat(u32::MAX, work("1us"))));
    assert_errors(&[
        Case { pointer, value: repeat(995, work("1s")), error: NO_ERROR },
        Case {
            pointer,
            value: repeat(996, work("1s")),
            error: "clients: must have at most 1000 steps in total after expanding repeats (found \
                    1001)",
        },
        Case {
            pointer,
            value: repeat(4_000_000_000, work("1s")),
            error: "clients: must have at most 1000 steps in total after expanding repeats (found \
                    4000000005)",
        },
        Case {
            pointer,
            value: endless,
            error: "clients: must have at most 1000 steps in total after expanding repeats (found \
                    too many to count)",
        },
        Case {
            pointer,
            value: repeat(40, repeat(26, work("1us"))),
            error: "clients: must have at most 1000 steps in total after expanding repeats (found \
                    1045)",
        },
    ]);
}

#[test]
fn empty_repeats_count_toward_the_step_limit() {
    for innermost in [json!([]), repeat(0, json!([{ "work": "1s" }]))] {
        let steps = (0..6).fold(innermost, |steps, _| repeat(1000, steps));
        assert!(errors(&file_with("/clients/1/steps", &steps)).contains("at most 1000 steps"));
    }
}

#[test]
fn timed_repeats_have_a_nesting_limit() {
    let timed_repeat =
        |steps, _| json!([{ "repeat": { "times": 1, "every": "1s", "steps": steps } }]);
    let nested = |depth| (0..depth).fold(json!([{ "work": "1s" }]), timed_repeat);
    let error = "clients[1].steps: must not nest repeats with \"every\" more than 8 deep";
    assert_errors(&[
        Case { pointer: "/clients/1/steps", value: nested(8), error: NO_ERROR },
        Case { pointer: "/clients/1/steps", value: nested(9), error },
    ]);
}

#[test]
fn only_repeats_with_every_count_toward_the_nesting_limit() {
    let nested = |plain: usize, timed: usize| {
        let mut step = json!({ "work": "1s" });
        for level in 0..timed + plain {
            step = json!({ "repeat": { "times": 1, "steps": [step] } });
            if level < timed {
                step["repeat"]["every"] = json!("2s");
            }
        }
        errors(&file_with("/clients/1/steps", &json!([step])))
    };
    assert_eq!(nested(8, 1), NO_ERROR);
    assert_eq!(nested(1, 8), NO_ERROR);
    assert!(nested(0, 9).ends_with("more than 8 deep"));
}

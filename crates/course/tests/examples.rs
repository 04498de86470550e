//! Checks that the examples reproduce the output of the tutorials they are based on.

// The tests do not call `main`.
#[allow(dead_code)]
#[path = "../examples/fencing_tokens.rs"]
mod fencing_tokens;
#[allow(dead_code)]
#[path = "../examples/labs_lease.rs"]
mod labs_lease;

#[test]
fn labs_lease_matches_its_source() {
    let expected = "\
without fencing: [\"B: write under valid lease\" \"A: write from expired lease\"]
A rejected: storage: stale fencing token
with fencing: [\"B: write under valid lease\"]
";
    assert_eq!(labs_lease::output().expect("a valid scenario"), expected);
}

#[test]
fn fencing_tokens_matches_its_source() {
    let expected = "\
stored 'from client 1' with token 33
stored 'from client 2' with token 34
rejected 'late write from client 1' (token 33 < 34)
";
    assert_eq!(fencing_tokens::output().expect("a valid scenario"), expected);
}

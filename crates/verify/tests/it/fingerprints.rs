//! A fingerprint of every trace of the gallery, which changes with any record. `crates/verify/tests/web.rs` computes
//! the same fingerprints in a browser.

use leaseline_verify::fingerprints;

#[test]
fn the_gallerys_traces_are_those_of_the_last_review() {
    insta::assert_snapshot!("gallery", fingerprints::of_gallery());
}

#[test]
fn a_second_run_gives_the_same_traces() {
    assert_eq!(fingerprints::of_gallery(), fingerprints::of_gallery());
}

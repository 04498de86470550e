//! Snapshots a hash of every gallery trace. `crates/verify/tests/web.rs` checks the same hashes in
//! WebAssembly.

use leaseline_verify::fingerprints;

#[test]
fn the_gallerys_traces_are_those_of_the_last_review() {
    insta::assert_snapshot!("gallery", fingerprints::for_gallery());
}

#[test]
fn traces_are_deterministic() {
    assert_eq!(fingerprints::for_gallery(), fingerprints::for_gallery());
}

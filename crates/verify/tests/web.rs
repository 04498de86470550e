//! WebAssembly tests. `./dev test` runs them in Node. To run them directly, use
//! `cargo test --target wasm32-unknown-unknown --test web`.
#![cfg(target_arch = "wasm32")]

use wasm_bindgen_test::wasm_bindgen_test;

use leaseline_verify::fingerprints;

/// The snapshot of the native test: a header, a line of dashes, the fingerprints.
const NATIVE: &str = include_str!("it/snapshots/it__fingerprints__gallery.snap");

#[wasm_bindgen_test]
fn wasm_traces_match_native_traces() {
    let (_, native) = NATIVE.rsplit_once("---\n").expect("a stored snapshot");
    let wasm = fingerprints::for_gallery();
    assert!(wasm.lines().count() > 1, "the gallery is empty");
    assert_eq!(wasm.trim_end(), native.trim_end());
}

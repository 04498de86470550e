//! Compares the models with the recorded answers, and writes `docs/conformance.md`.

use std::fs;
use std::io::Result;

use serde_json::Value;

use crate::behavior::file;
use crate::conformance::{differences_of, document, is_modeled};
use crate::systems::ALL;

/// Writes the document, and says in what the models differ.
pub fn write() -> Result<()> {
    let mut systems = Vec::new();
    for system in ALL {
        let answers = fs::read_to_string(file(&format!("answers/{}.json", system.word)))?;
        let answers: Value = serde_json::from_str(&answers)?;
        if is_modeled(system.word) {
            for difference in differences_of(system.word, &answers) {
                eprintln!("The model differs: {difference}");
            }
        }
        systems.push((system.word, answers));
    }
    fs::write(file("../../docs/conformance.md"), document(&systems))
}

//! The effect of a design change on the availability figures.

use std::sync::OnceLock;

use crate::availability::{Availability, Design};
use crate::scenario::Scenario;

/// The design before any change. All trials share it, so that it is measured at most once.
#[derive(Debug)]
pub(super) struct OriginalDesign {
    design: Design,
    figures: OnceLock<Availability>,
}

impl OriginalDesign {
    /// Returns `None` if the scenario is invalid.
    pub(super) fn new(scenario: &Scenario) -> Option<Self> {
        Some(Self { design: Design::of(scenario).ok()?, figures: OnceLock::new() })
    }

    /// Describes the figures that differ in `changed`. Returns `None` if `changed` is invalid.
    pub(super) fn describe_change(&self, changed: &Scenario) -> Option<String> {
        let design = Design::of(changed).ok()?;
        if design != self.design {
            let figures = design.measure();
            let changes = figures.changes_from(self.figures.get_or_init(|| self.design.measure()));
            if !changes.is_empty() {
                return Some(changes.join(" "));
            }
        }
        Some("Worst-case availability is unchanged.".to_owned())
    }
}

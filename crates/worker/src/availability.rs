//! Measures the availability of a design at several TTLs, one per step.

use leaseline::Scenario;
use leaseline::analysis::availability::{Design, TtlPoint};
use leaseline::sim::time::Duration;

use crate::{RequestId, WorkerResponse};

/// A design that is being measured at several TTLs.
#[derive(Debug)]
pub(crate) struct TtlSeriesJob {
    id: RequestId,
    design: Design,
    remaining: std::vec::IntoIter<Duration>,
    points: Vec<TtlPoint>,
}

impl TtlSeriesJob {
    /// Starts a sweep, or returns `None` if the scenario is invalid.
    pub(crate) fn new(id: RequestId, scenario: &Scenario) -> Option<Self> {
        let design = Design::of(scenario).ok()?;
        Some(Self { id, remaining: design.ttl_choices().into_iter(), design, points: Vec::new() })
    }

    /// Measures one TTL, or returns the response if none is left.
    pub(crate) fn step(&mut self) -> Option<WorkerResponse> {
        let Some(ttl) = self.remaining.next() else {
            return Some(WorkerResponse::TtlSeries(self.id, std::mem::take(&mut self.points)));
        };
        self.points.extend(self.design.at_ttl(ttl));
        None
    }
}

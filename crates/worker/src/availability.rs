//! Measures the availability of a design, one figure or one TTL per step.

use leaseline::Scenario;
use leaseline::availability::{Design, Figure, Metric, TtlPoint};
use leaseline::time::Duration;

use crate::{RequestId, WorkerResponse};

/// A design whose figures are being measured.
#[derive(Debug)]
pub(crate) struct Measurement {
    id: RequestId,
    design: Design,
    figures: Vec<Figure>,
}

impl Measurement {
    pub(crate) fn new(id: RequestId, scenario: &Scenario) -> Option<Self> {
        Some(Self { id, design: Design::of(scenario).ok()?, figures: Vec::new() })
    }

    /// Measures one figure, or returns the response if none is left.
    pub(crate) fn step(&mut self) -> Option<WorkerResponse> {
        let Some(metric) = Metric::ALL.get(self.figures.len()) else {
            return Some(WorkerResponse::Availability(self.id, std::mem::take(&mut self.figures)));
        };
        self.figures.push(self.design.figure(*metric));
        None
    }
}

/// A design that is being measured at several TTLs.
#[derive(Debug)]
pub(crate) struct TtlSweep {
    id: RequestId,
    design: Design,
    remaining: std::vec::IntoIter<Duration>,
    points: Vec<TtlPoint>,
}

impl TtlSweep {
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

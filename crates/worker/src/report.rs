//! Builds the report on a design, and decides when the page hears about it.
//!
//! The report gives two *answers*, about safety and about availability, followed by fixes. Last
//! come the settings that meet the user's *needs*, which are limits such as the longest acceptable
//! failover.

use std::rc::Rc;

use leaseline_analysis::explore::Options;
use leaseline_design::assessment::{Assessor, Detail, Stage};
use leaseline_engine::Scenario;

use crate::{RequestId, STEP_RECORDS, WorkerResponse};

/// The latest report. It stays when it is done, so that a change of the needs can reuse it.
#[derive(Debug)]
pub(crate) struct ReportJob {
    pub(crate) id: RequestId,
    assessor: Assessor,
    /// The stage in which the latest update was sent.
    reported_stage: Option<Stage>,
}

impl ReportJob {
    /// Starts a report, or continues `previous` if only the needs differ. Returns `None` if the
    /// scenario is invalid.
    pub(crate) fn new(
        id: RequestId,
        scenario: &Scenario,
        options: Options,
        previous: Option<Self>,
    ) -> Option<Self> {
        // `reuse_for` gives the assessor the new needs, and says whether everything else is the
        // same.
        let mut previous_assessor = previous.map(|job| job.assessor);
        let assessor = match previous_assessor.take_if(|assessor| assessor.reuse_for(scenario)) {
            Some(reused) => reused,
            None => Assessor::new(scenario, options, Detail::Full).ok()?,
        };
        Some(Self { id, assessor, reported_stage: None })
    }

    pub(crate) fn is_done(&self) -> bool {
        self.reported_stage == Some(Stage::Done)
    }

    /// Advances the report. There is a response when it has both answers, when it has the fixes,
    /// and when it has the settings that meet the needs.
    pub(crate) fn step(&mut self) -> Option<WorkerResponse> {
        self.assessor.step(STEP_RECORDS);
        let stage = match self.assessor.stage() {
            // The answers are not final yet.
            Stage::Safety | Stage::Figures => return None,
            // These two stages share one update.
            Stage::Assumptions | Stage::Fixes => Stage::Assumptions,
            stage => stage,
        };
        if self.reported_stage == Some(stage) {
            return None;
        }
        self.reported_stage = Some(stage);
        Some(WorkerResponse::Report(self.id, Rc::new(self.assessor.report())))
    }
}

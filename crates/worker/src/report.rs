//! Builds the report on a design, and decides when the page hears about it.

use std::rc::Rc;

use leaseline::analysis::assessment::{Assessor, Detail, Stage};
use leaseline::{Options, Scenario};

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
        let mut previous = previous.map(|job| job.assessor);
        let assessor = match previous.take_if(|assessor| assessor.reuse_for(scenario)) {
            Some(assessor) => assessor,
            None => Assessor::new(scenario, options, Detail::Full).ok()?,
        };
        Some(Self { id, assessor, reported_stage: None })
    }

    pub(crate) fn is_done(&self) -> bool {
        self.reported_stage == Some(Stage::Done)
    }

    /// Advances the report. It is sent with both answers, with the fixes, and with the settings
    /// that meet the needs.
    pub(crate) fn step(&mut self) -> Option<WorkerResponse> {
        self.assessor.step(STEP_RECORDS);
        let stage = match self.assessor.stage() {
            Stage::Safety | Stage::Figures => return None,
            Stage::Assumptions | Stage::Fixes => Stage::Assumptions,
            stage => stage,
        };
        (self.reported_stage.replace(stage) != Some(stage))
            .then(|| WorkerResponse::Report(self.id, Rc::new(self.assessor.report())))
    }
}

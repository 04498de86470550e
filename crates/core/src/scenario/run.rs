//! Compiles, simulates and checks a scenario in one call.

use crate::property::Report;
use crate::scenario::ending::cut_off_clients;
use crate::scenario::{Compiled, Errors, Plan, Scenario, Simulator, Timestamp, compile};
use crate::trace::Trace;
use crate::trace::describe::TimeFormat;

/// One simulated execution of a scenario.
#[derive(Debug)]
pub struct Run {
    /// The compiled scenario.
    pub plan: Plan,
    /// Every event, in order.
    pub trace: Trace,
    /// The verdict, the findings and their explanation.
    pub report: Report,
    /// Likely mistakes that do not make the scenario invalid.
    pub warnings: Vec<String>,
}

impl Scenario {
    /// Returns the format for displaying this scenario's instants: elapsed time or time of day.
    pub fn time_format(&self) -> TimeFormat {
        TimeFormat { start: self.start_time.map(Timestamp::time_of_day) }
    }

    /// Simulates the scenario and checks the result. The same scenario always gives the same run.
    ///
    /// # Errors
    ///
    /// Returns every validation error, each with its path. A scenario that comes unchanged from
    /// [`Document::parse`](crate::Document::parse) fails only if it omits `until` and would run for
    /// more than 30 days.
    pub fn run(&self) -> Result<Run, Errors> {
        let Compiled { plan, warnings, .. } = compile(self)?;
        Ok(Run { warnings, ..plan.run() })
    }
}

impl Plan {
    /// Simulates the plan and checks the result.
    pub fn run(self) -> Run {
        let (mut simulator, mut trace) = (Simulator::default(), Trace::default());
        simulator.run(&self, &mut trace);
        let mut report = Report::new(&self.run_info, &self.config(), &trace);
        report.note_cut_off(&self.run_info, &cut_off_clients(&mut simulator, &self));
        Run { plan: self, trace, report, warnings: Vec::new() }
    }
}

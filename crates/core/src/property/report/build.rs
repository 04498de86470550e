//! How a report is made.

use crate::id::ProcessId;
use crate::kernel::Observer as _;
use crate::property::report::facts::Facts;
use crate::property::report::sentences::FindingWords;
use crate::property::report::{chain, verdict};
use crate::property::{ClientSet, Finding, Found, Monitors, Overlap, Report, group};
use crate::trace::history::History;
use crate::trace::{MonitorConfig, RunInfo, Trace, words};

impl Report {
    /// The report of a stored run.
    pub fn new(run_info: &RunInfo, config: &MonitorConfig, trace: &Trace) -> Self {
        let mut history = History::new(run_info, config, trace);
        if let Some(info) = &run_info.group {
            return group::report(run_info, info, trace, history);
        }
        let mut monitors = Monitors::new(run_info, config);
        for record in &trace.records {
            monitors.observe(record);
        }
        monitors.finish();
        for judged in monitors.operations() {
            history.judge(judged.record, judged.stale, judged.late);
        }
        let facts = Facts { run_info, config, trace, history: &history };
        let mut found = monitors.findings().to_vec();
        found.sort_by_key(|found| (found.at, found.id, found.records[1]));
        let verdict = monitors.verdict();
        let subject = verdict::subject(&facts, verdict, &found);
        let sentence = verdict::sentence(&facts, verdict, subject, &found);
        let chain = chain::chain(&facts, subject);
        let findings = found.iter().map(|found| finding(&facts, found)).collect();
        Self {
            verdict,
            sentence,
            chain,
            findings,
            overlaps: (monitors.overlaps().iter())
                .map(|stretch| Overlap { clients: clients(stretch.clients), range: stretch.range })
                .collect(),
            unavailable: monitors.unavailable().iter().map(|stretch| stretch.range).collect(),
            metrics: *monitors.metrics(),
            leader_change: None,
            history,
        }
    }
}

fn finding(facts: &Facts<'_>, found: &Found) -> Finding {
    let clause = FindingWords { facts: *facts, with_times: true }.clause(found);
    // A name at the beginning stays as it is written.
    let first = clause.split([' ', '\'']).next().unwrap_or_default();
    let is_name = facts.run_info.names.iter().any(|name| name == first);
    let sentence = if is_name { clause } else { words::capitalized(&clause) } + ".";
    Finding {
        id: found.id,
        at: found.at,
        lasts: found.lasts,
        clients: clients(found.clients),
        sentence,
        records: found.records.iter().flatten().copied().collect(),
    }
}

fn clients(set: ClientSet) -> Vec<ProcessId> {
    set.iter().collect()
}

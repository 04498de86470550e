//! Finds the work that is not done even when nothing goes wrong.

use std::collections::BTreeMap;

use leaseline_analysis::explore::without_faults;
use leaseline_engine::model::client::OpKind;
use leaseline_engine::sim::protocol::Note;
use leaseline_engine::trace::{RoundId, describe};
use leaseline_engine::{Run, Scenario};

/// Names a client whose work is not done without faults, because another never releases the lock.
pub(crate) fn forgotten_release(scenario: &Scenario) -> Option<String> {
    let Run { plan, report, .. } =
        Scenario { until: None, ..without_faults(scenario) }.run().ok()?;
    let writes = report.missing_writes.iter().find(|it| it.awaits_forgotten_release())?;
    let reason = writes.stop?.reason(&plan.run_info, writes.client);
    report.is_unfinished().then(|| format!("In a run without faults, {reason}."))
}

/// Says how many rounds finish in the run without faults, if that run misses one.
pub(crate) fn missed_rounds(scenario: &Scenario) -> Option<String> {
    if !scenario.clients.iter().any(|client| client.is_scheduled()) {
        return None;
    }
    let run = Scenario { until: None, ..without_faults(scenario) }.run().ok()?;
    let rounds = finished_rounds(&run);
    let finished = rounds.values().filter(|is_finished| **is_finished).count();
    if finished == rounds.len() || run.report.cut_off.is_some() {
        return None;
    }

    let noun = if rounds.len() == 1 { "round" } else { "rounds" };
    let mut sentence =
        format!("In a run without faults, {finished} of {} {noun} finished.", rounds.len());
    let job = scenario.longest_job();
    let has_one_period = scenario.clients.iter().all(|it| it.period() == scenario.period());
    if scenario.service.is_job_queue() {
        sentence += " The simulated queue holds only one job.";
    } else if let Some(period) = scenario.period().filter(|period| has_one_period && job >= *period)
    {
        let [job, period] = [job, period].map(describe::short_duration);
        sentence += &format!(" The job takes {job}, but is due every {period}.");
    }
    Some(sentence)
}

/// Returns whether each round finished. The tally decides that, unless the round writes nothing.
fn finished_rounds(run: &Run) -> BTreeMap<RoundId, bool> {
    let mut tallied = BTreeMap::new();
    for piece in &run.report.tally.pieces {
        if let Some(round) = piece.round(&run.plan.run_info) {
            *tallied.entry(round).or_insert(true) &= piece.failure().is_none();
        }
    }

    let mut rounds = BTreeMap::new();
    for (client, history) in run.plan.clients.iter().zip(&run.report.history.clients) {
        for op in &client.program {
            if let OpKind::AwaitRound(round) = op.kind
                && round.is_scheduled
            {
                let reached_last_step = history.steps.iter().any(|it| it.step.0 + 1 == round.end);
                let mut notes = history.notes.iter();
                let was_skipped = notes.any(
                    |it| matches!(it.note, Note::RoundSkipped { to, .. } if to.0 == round.end),
                );
                let id = RoundId { period: round.every, number: round.number() };
                *rounds.entry(id).or_default() |= reached_last_step && !was_skipped;
            }
        }
    }
    rounds.extend(tallied);
    rounds
}

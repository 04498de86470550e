//! Says why a remedy that is on is not enough.

use leaseline_analysis::explore::Conclusion;
use leaseline_engine::sim::kernel::Thread;
use leaseline_engine::sim::protocol::{Note, Outcome};
use leaseline_engine::trace::describe;
use leaseline_engine::trace::history::Operation;
use leaseline_engine::{Rating, Verdict};

use crate::app::edit::experiment::Experiment;
use crate::app::run::ShownScenario;

/// Returns the search's reason that a design is Unprotected despite its cure, or else what a pause
/// did to a client's own precautions. `conclusion` is `None` until the search has an answer.
pub(crate) fn shortfall(shown: &ShownScenario, conclusion: Option<&Conclusion>) -> Option<String> {
    if let Some(cure) = shown.scenario.active_cure() {
        let conclusion = conclusion.filter(|it| it.rating == Rating::Unprotected)?;
        return Some(format!(
            "Even with {}, this design is Unprotected. {}",
            cure.noun(),
            conclusion.sentence
        ));
    }
    let run = shown.run();
    if run.report.verdict != Verdict::Harmful {
        return None;
    }
    let mut late = run.writes().iter().filter(|it| it.late && it.outcome == Outcome::Accepted);
    late.find_map(|write| defeated_precautions(shown, write))
}

/// Explains a late write whose client was paused while its lease ended.
fn defeated_precautions(shown: &ShownScenario, write: &Operation) -> Option<String> {
    let run = shown.run();
    let history = &run.report.history;
    let grant = history.grants.iter().find(|grant| Some(grant.id) == write.grant)?;
    let expiry = grant.ended_at()?;
    let mut pauses = history.pauses_of(write.client);
    let pause = pauses.find(|it| it.range.contains(expiry) && it.range.to <= write.sent_at)?;
    let setup = &run.plan.kernel.pauses[usize::from(pause.pause)];

    let client = write.client.index();
    let name = run.name(write.client);
    let mut precautions = Vec::new();
    let mut clauses = Vec::new();
    if run.plan.clients[client].lease.renew_every.is_some() && setup.scope == Thread::Any {
        precautions.push("renewal");
        clauses.push(format!("the pause stopped {name}'s renewals too"));
    }

    let stops = Experiment::stop_before_expiry(&shown.scenario, client).is_some_and(|it| it.is_on);
    if stops && pause.range.to == write.sent_at {
        precautions.push("a deadline");
        clauses.push(format!(
            "{name} last looked at its deadline before the pause, and wrote as soon as it woke"
        ));
    }

    let notes = history.clients[client].notes.iter();
    let mut under_lease =
        notes.filter(|it| it.at >= grant.at && Some(it.record) < write.sent_record);
    let last_check = under_lease.rfind(|it| matches!(it.note, Note::Checked { .. }));
    // The lock service says yes only before the lease ends, even if its answer is read much later.
    if let Some(check) = last_check
        && let Note::Checked { holds: true, at_service } = check.note
        && (at_service || check.record < pause.start_record)
    {
        precautions.push("a check");
        clauses.push(format!(
            "{name}'s check passed, but the pause came between the check and the write"
        ));
    }

    let verb = if precautions.len() == 1 { "is" } else { "are" };
    clauses.insert(
        0,
        describe::capitalized(&format!("{} {verb} not enough", describe::list(&precautions))),
    );
    let sentences: Vec<_> =
        clauses.iter().map(|it| describe::sentence(&run.plan.run_info, it)).collect();
    (!precautions.is_empty()).then(|| sentences.join(" "))
}

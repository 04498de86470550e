//! What screen readers announce after a change.

use crate::app::describe;
use crate::app::run::Run;

/// What happened, as a sentence.
fn happened(run: &Run) -> String {
    describe::capitalized(&describe::typeset(&run.report.sentence))
}

/// The announcement: what was changed, and the verdict that follows.
pub(crate) fn announcement(change: &str, before: &Run, after: &Run) -> String {
    let sentence = happened(after);
    // Of another scenario that says nothing.
    let is_same = before.plan.run_info.names == after.plan.run_info.names;
    if is_same && happened(before) == sentence {
        return format!("{change} The same happens as before.");
    }
    format!("{change} {sentence}")
}

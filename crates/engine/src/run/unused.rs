//! Warns about the pauses and faults that a run never gets to.

use crate::report::{Warning, WarningKind};
use crate::run::Run;
use crate::sim::kernel::{Hop, MessageFault};
use crate::sim::protocol::Note;
use crate::trace::{MessageFaultInfo, RecordKind, Role};

impl Run {
    /// Returns a warning for each pause, message fault and shutdown that did not happen.
    pub(super) fn unused_faults(&self) -> Vec<Warning> {
        let run_info = &self.plan.run_info;
        let history = &self.report.history;
        let mut warnings = Vec::new();

        for (number, pause) in run_info.pauses.iter().enumerate() {
            if history.pauses.iter().any(|span| usize::from(span.pause) == number) {
                continue;
            }
            let process = pause.process.index();
            let node = process.saturating_sub(run_info.client_count);
            let owner = match run_info.role(pause.process) {
                Role::Client => format!("clients[{process}]"),
                _ if run_info.group.is_some() => format!("group.replicas[{node}]"),
                _ => format!("service.nodes[{node}]"),
            };
            let until = self.plan.until();
            let message = match self.plan.kernel.pauses[number].at {
                Some(at) if at > until => format!("has no effect: the run ends at {until}"),
                _ => "has no effect: the pause does not happen in this run".to_owned(),
            };
            warnings.push(unused(format!("{owner}.pauses[{}]", pause.index), message));
        }

        for info in run_info.message_faults.iter().filter(|info| !self.has_sent(info)) {
            let name = info.message.format(run_info.name(info.message.client));
            let reason = "that message is not sent in this run";
            warnings.push(unmatched_message(info.index, info.fault, &name, reason));
        }

        // The compiler warns about those that come after the end.
        for info in run_info.faults.iter().filter(|it| it.is_shutdown && it.at < history.end) {
            let Some(client) = info.crashed else { continue };
            let mut notes = history.clients[client.index()].notes.iter();
            if notes.all(|it| it.note != Note::ShutdownStarted) {
                let message = format!("{} does not shut down in this run", run_info.name(client));
                warnings.push(unused(format!("faults[{}].shutdown", info.index), message));
            }
        }
        warnings
    }

    fn has_sent(&self, info: &MessageFaultInfo) -> bool {
        self.trace.records.iter().any(|record| {
            let RecordKind::Sent { label, to, .. } = record.kind else { return false };
            let hop = Hop { from: record.process, to };
            label == info.message.label() && self.plan.kernel.fault_applies(label, info.fault, hop)
        })
    }
}

/// Returns the warning about the scenario's fault at `index`, whose message is never sent.
pub(super) fn unmatched_message(
    index: usize,
    fault: MessageFault,
    name: &str,
    reason: &str,
) -> Warning {
    let key = match fault {
        MessageFault::Delay(_) => "delay",
        MessageFault::Drop => "drop",
        MessageFault::Duplicate(_) => "duplicate",
    };
    unused(
        format!("faults[{index}].{key}.message"),
        format!("\"{name}\" matches nothing: {reason}"),
    )
}

const fn unused(path: String, message: String) -> Warning {
    Warning { kind: WarningKind::UnusedFault, path, message }
}

//! Warns about the pauses and faults that a run never gets to.

use crate::report::{Warning, WarningKind};
use crate::run::Run;
use crate::sim::id::ProcessId;
use crate::sim::kernel::{Hop, MessageFault, PauseSetup};
use crate::sim::protocol::Note;
use crate::sim::time::Instant;
use crate::trace::{FaultInfo, MessageFaultInfo, RecordKind, Role};

impl Run {
    /// Returns a warning for each pause or fault that did not happen, or came after all work.
    pub(super) fn unused_faults(&self) -> Vec<Warning> {
        let run_info = &self.plan.run_info;
        let mut warnings = Vec::new();

        for (number, pause) in run_info.pauses.iter().enumerate() {
            let Some(message) = self.why_pause_is_unused(number) else { continue };
            let process = pause.process.index();
            let node = process.saturating_sub(run_info.client_count);
            let owner = match run_info.role(pause.process) {
                Role::Client => format!("clients[{process}]"),
                _ if run_info.group.is_some() => format!("group.replicas[{node}]"),
                _ => format!("service.nodes[{node}]"),
            };
            warnings.push(unused(format!("{owner}.pauses[{}]", pause.index), message));
        }

        for info in run_info.message_faults.iter().filter(|info| !self.has_sent(info)) {
            let name = info.message.format(run_info.name(info.message.client));
            let reason = "that message is not sent in this run";
            warnings.push(unmatched_message(info.index, info.fault, &name, reason));
        }

        // Some faults of the lock service have several parts.
        for parts in run_info.faults.chunk_by(|one, next| one.index == next.index) {
            let path = format!("faults[{}]", parts[0].index);
            warnings
                .extend(self.why_fault_is_unused(&parts[0]).map(|message| unused(path, message)));
        }
        warnings
    }

    fn why_pause_is_unused(&self, number: usize) -> Option<String> {
        let PauseSetup { process, at, .. } = self.plan.kernel.pauses[number];
        let mut spans = self.report.history.pauses.iter();
        let until = self.plan.until();
        match spans.find(|span| usize::from(span.pause) == number) {
            None if at.is_some_and(|at| at > until) => {
                Some(format!("has no effect: the run ends at {until}"))
            }
            None => Some("has no effect: the pause does not happen in this run".to_owned()),
            Some(span) => self
                .has_finished_before(process, span.range.from)
                .then(|| format!("comes after {} has finished", self.name(process))),
        }
    }

    fn why_fault_is_unused(&self, fault: &FaultInfo) -> Option<String> {
        let history = &self.report.history;
        // The compiler has warned about these.
        if fault.at >= history.end {
            return None;
        }
        if let Some(client) = fault.crashed.filter(|_| fault.is_shutdown)
            && history.clients[client.index()]
                .notes
                .iter()
                .all(|it| it.note != Note::ShutdownStarted)
        {
            return Some(format!("{} does not shut down in this run", self.name(client)));
        }
        if let Some(process) = fault.crashed.filter(|_| !fault.is_shutdown)
            && fault.service_fault.is_none()
            && !self.crashes_at(process, fault.at)
        {
            return Some(format!("has no effect: {} is already down", self.name(process)));
        }

        let is_client = |process| self.plan.run_info.role(process) == Role::Client;
        let mut links =
            fault.cuts.iter().copied().chain(fault.slow_link.map(|slow| slow.link)).peekable();
        if links.peek().is_some() && links.all(|hop| is_client(hop.from) && is_client(hop.to)) {
            return Some("has no effect: clients send each other no messages".to_owned());
        }

        let has_finished = |client| self.has_finished_before(client, fault.at);
        let mut clients = self.plan.run_info.clients();
        match clients.find(|client| has_finished(*client) && affects_only(fault, *client)) {
            Some(client) => Some(format!("comes after {} has finished", self.name(client))),
            None => self
                .plan
                .run_info
                .clients()
                .all(has_finished)
                .then(|| "comes after every client has finished".to_owned()),
        }
    }

    fn crashes_at(&self, process: ProcessId, at: Instant) -> bool {
        self.report.history.outages_of(process).any(|outage| outage.range.from == at)
    }

    /// Returns whether `process` is a client whose program, lease and messages all end before `at`.
    fn has_finished_before(&self, process: ProcessId, at: Instant) -> bool {
        let history = &self.report.history;
        // A Raft group goes on without its clients.
        let client = history.clients.get(process.index()).filter(|_| history.group.is_none());
        let Some(client) = client else { return false };
        let grants = history.grants.iter().filter(|grant| grant.client == process);
        let mut leases = grants.flat_map(|grant| &grant.held);
        let mut messages = history.messages.iter().filter(|it| it.name.client == process);
        // A process that restarts after its last step only ends again.
        let last_step = client.steps.last().map(|step| step.record);
        let mut later_notes = client.notes.iter().filter(|it| Some(it.record) > last_step);
        let end =
            later_notes.find(|it| matches!(it.note, Note::ProgramEnded | Note::Exited { .. }));
        end.is_some_and(|end| end.at < at)
            && leases.all(|range| range.to < at)
            && messages
                .all(|it| it.arrival.is_some() && it.arrivals().all(|arrival| arrival.at < at))
    }

    fn has_sent(&self, info: &MessageFaultInfo) -> bool {
        self.trace.records.iter().any(|record| {
            let RecordKind::Sent { label, to, .. } = record.kind else { return false };
            let hop = Hop { from: record.process, to };
            label == info.message.label() && self.plan.kernel.fault_applies(label, info.fault, hop)
        })
    }
}

/// Returns whether a fault takes down `client`, or touches only links of that client.
fn affects_only(fault: &FaultInfo, client: ProcessId) -> bool {
    let is_own = |hop: &Hop| hop.from == client || hop.to == client;
    fault.crashed == Some(client)
        || fault.slow_link.is_some_and(|slow| is_own(&slow.link))
        || (!fault.cuts.is_empty() && fault.cuts.iter().all(is_own))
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

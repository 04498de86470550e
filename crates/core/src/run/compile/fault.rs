//! Compiles faults and warns about those that can never take effect.

use crate::model::client::{ClientSettings, OpKind};
use crate::model::service::{FaultEffect, ServiceFault};
use crate::run::compile::Compiler;
use crate::scenario::names::SERVICE;
use crate::scenario::{Cut, Fault};
use crate::sim::id::ProcessId;
use crate::sim::kernel::{FaultKind, FaultSetup, MessageFault};
use crate::sim::protocol::{AutoRelease, MessageName, RequestKind};
use crate::sim::sort::SortCompact as _;
use crate::sim::time::{Duration, Instant, Offset};
use crate::trace::FaultInfo;

impl<'a> Compiler<'a> {
    /// Compiles all faults, checking message faults against the programs of `clients`.
    pub(super) fn compile_faults(&mut self, clients: &[ClientSettings]) {
        for (index, fault) in self.scenario.faults.iter().enumerate() {
            match fault {
                Fault::Delay { message, by } => {
                    self.add_message_fault(
                        index,
                        "delay",
                        message,
                        MessageFault::Delay(*by),
                        clients,
                    );
                }
                Fault::Drop { message } => {
                    self.add_message_fault(index, "drop", message, MessageFault::Drop, clients);
                }
                Fault::Duplicate { message, after } => {
                    let fault = MessageFault::Duplicate(*after);
                    self.add_message_fault(index, "duplicate", message, fault, clients);
                }
                Fault::Partition { cut, at, duration } => {
                    let (links, description) = self.compile_cut(cut);
                    self.add_timed_fault(
                        index,
                        *at,
                        *duration,
                        FaultKind::Partition(links),
                        description,
                    );
                }
                Fault::Slow { between: [a, b], one_way, at, duration } => {
                    let links = self.bidirectional_links(a, b);
                    let description = format!("slow link between {a} and {b}, {one_way} one way");
                    self.add_timed_fault(
                        index,
                        *at,
                        *duration,
                        FaultKind::Slow(links, *one_way),
                        description,
                    );
                }
                Fault::Crash { process, restart_after, at } => {
                    let crashed = self.process_id(process);
                    let kind = FaultKind::Crash(crashed, *restart_after);
                    self.add_timed_fault(index, *at, None, kind, format!("crash of {process}"));
                }
                Fault::Shutdown { process, restart_after, at } => {
                    let kind = FaultKind::Shutdown(self.process_id(process));
                    let description = format!("clean shutdown of {process}");
                    self.add_timed_fault(index, *at, *restart_after, kind, description);
                }
                Fault::ForgetFence { resource, at } => {
                    let kind = FaultKind::Custom(self.process_id(resource));
                    let description = format!("restart of {resource} without its fence");
                    self.add_timed_fault(index, *at, None, kind, description);
                }
                Fault::Service { fault, node, at, duration, by } => {
                    let node = node.as_deref().unwrap_or(SERVICE);
                    let node = self.process_id(node);
                    if let Some(fault) = self.scenario.service.system.fault(fault) {
                        self.add_service_fault(
                            index,
                            fault,
                            node,
                            (*at, *duration, by.unwrap_or_default()),
                        );
                    }
                }
            }
        }
        self.kernel.message_faults.sort_compact_by_key(|(label, _)| *label);
    }

    /// Finds the writes that a Raft leader forwards to a resource, and marks their messages as
    /// relayed. This covers every attempt of each write, and the responses.
    pub(super) fn mark_forwarded_writes(&mut self, clients: &[ClientSettings]) {
        for (client, settings) in self.run_info.clients().zip(clients) {
            for op in &settings.program {
                if let OpKind::Write(write) = &op.kind
                    && write.store != write.to
                {
                    let kind = RequestKind::Write;
                    let n = op.n;
                    let label =
                        |attempt, reply| MessageName { client, kind, n, attempt, reply }.label();
                    let labels = label(0, false)..=label(u16::MAX, true);
                    self.kernel.relayed.push((labels, self.run_info.resource(write.store)));
                }
            }
        }
    }

    /// Returns whether a fault shuts a client down.
    pub(super) fn is_shut_down(&self, client: &str) -> bool {
        let mut faults = self.scenario.faults.iter();
        faults.any(|fault| matches!(fault, Fault::Shutdown { process, .. } if *process == *client))
    }

    fn add_message_fault(
        &mut self,
        index: usize,
        kind: &str,
        message: &str,
        fault: MessageFault,
        clients: &[ClientSettings],
    ) {
        let Ok(name) = self.names.message(message) else { return };
        let client = &clients[name.client.index()];
        let sender = self.run_info.name(name.client).to_owned();
        let sends = |op: &OpKind| match (name.kind, op) {
            (RequestKind::Acquire, OpKind::Acquire { .. } | OpKind::TryAcquire { .. })
            | (RequestKind::Check, OpKind::CheckService { .. })
            | (RequestKind::Release, OpKind::Release)
            | (RequestKind::Write, OpKind::Write(_)) => true,
            (RequestKind::Read, OpKind::Read { cached, .. }) => !cached,
            _ => false,
        };
        let may_release_without_step = client.lease.ownership.auto_release != AutoRelease::Off
            || client.releases_at_shutdown && self.is_shut_down(&sender);
        let is_never_sent = match name.kind {
            RequestKind::Renew => client.lease.renew_every.is_none(),
            RequestKind::Release if may_release_without_step => false,
            _ => !client.program.iter().any(|op| op.n == name.n && sends(&op.kind)),
        };
        if is_never_sent {
            let path = format!("faults[{index}].{kind}.message");
            let reason = if name.kind == RequestKind::Renew {
                format!("{sender} never renews")
            } else {
                let kind = name.kind.keyword();
                let count = client.program.iter().filter(|op| sends(&op.kind)).count();
                format!(
                    "{sender} never sends {kind}#{} ({kind} requests in its program: {count})",
                    name.n
                )
            };
            self.warn(&path, &format!("\"{message}\" matches nothing: {reason}"));
            return;
        }
        self.kernel.message_faults.push((name.label(), fault));
    }

    /// Adds a lock service fault, which may expand to two kernel faults.
    fn add_service_fault(
        &mut self,
        index: usize,
        fault: &'static ServiceFault,
        node: ProcessId,
        (at, duration, by): (Instant, Option<Duration>, Offset),
    ) {
        for setup in service_fault(fault, node, at, duration, by) {
            let detail = match setup.kind {
                FaultKind::ClockStep(_, by) => format!(" by {by}"),
                FaultKind::Crash(_, Some(duration)) => format!(", which takes {duration}"),
                _ => String::new(),
            };
            let description = format!("{}{detail}", fault.title);
            let is_notification = matches!(setup.kind, FaultKind::Custom(_));
            if is_notification {
                self.service.faults.push((self.kernel.faults.len() as u16, fault.keyword));
            }
            self.add_timed_fault(index, at, setup.duration, setup.kind, description);
            if let Some(info) = self.run_info.faults.last_mut() {
                info.label = format!("{}{detail}", fault.short_title.unwrap_or(fault.title));
                info.forgets_tokens = is_notification && fault.resets_tokens();
            }
        }
    }

    fn add_timed_fault(
        &mut self,
        index: usize,
        at: Instant,
        duration: Option<Duration>,
        kind: FaultKind,
        description: String,
    ) {
        if at >= self.kernel.until {
            let message = format!("matches nothing: the run ends at {}", self.kernel.until);
            self.warn(&format!("faults[{index}].at"), &message);
        }
        let (reported_duration, is_instantaneous) = match kind {
            FaultKind::Crash(_, restart_after) => (restart_after, false),
            FaultKind::Custom(_) | FaultKind::ClockStep(..) => (None, true),
            _ => (duration, false),
        };
        let crashed = match kind {
            FaultKind::Crash(process, _) | FaultKind::Shutdown(process) => Some(process),
            _ => None,
        };
        let cuts = match &kind {
            FaultKind::Partition(links) => links.clone(),
            _ => Vec::new(),
        };
        self.run_info.faults.push(FaultInfo {
            cuts,
            label: description.clone(),
            description,
            index,
            at,
            duration: reported_duration,
            is_instantaneous,
            crashed,
            is_shutdown: matches!(kind, FaultKind::Shutdown(_)),
            forgets_tokens: false,
        });
        self.kernel.faults.push(FaultSetup { at, duration, kind });
    }

    fn compile_cut(&self, cut: &Cut) -> (Vec<(ProcessId, ProcessId)>, String) {
        match cut {
            Cut::Between([a, b]) => {
                (self.bidirectional_links(a, b), format!("partition between {a} and {b}"))
            }
            Cut::OneWay { from, to } => {
                let links = self.links(from, to);
                (links, format!("partition from {from} to {to}"))
            }
            Cut::All(name) => {
                let inside = self.resolve_with_hosted(name);
                let all = (0..self.run_info.names.len() as u8).map(ProcessId);
                let outside: Vec<ProcessId> = all.filter(|p| !inside.contains(p)).collect();
                let links = inside
                    .iter()
                    .flat_map(|a| outside.iter().flat_map(move |b| [(*a, *b), (*b, *a)]));
                (links.collect(), format!("partition of {name} from all others"))
            }
        }
    }

    fn bidirectional_links(&self, from: &str, to: &str) -> Vec<(ProcessId, ProcessId)> {
        let links = self.links(from, to);
        links.into_iter().flat_map(|(a, b)| [(a, b), (b, a)]).collect()
    }

    fn process_id(&self, name: &str) -> ProcessId {
        self.names.process(name).unwrap_or(ProcessId(0))
    }
}

/// Translates a lock service fault into kernel faults. A restart with a duration adds a temporary
/// crash; any state is lost at the start of the downtime.
pub(crate) fn service_fault(
    fault: &ServiceFault,
    node: ProcessId,
    at: Instant,
    duration: Option<Duration>,
    by: Offset,
) -> impl Iterator<Item = FaultSetup> + use<> {
    let (duration, kind, downtime) = match fault.effect {
        FaultEffect::Stall => (duration, FaultKind::Stall(node), None),
        FaultEffect::StepClock => (None, FaultKind::ClockStep(node, by), None),
        FaultEffect::Restart | FaultEffect::Notify => (None, FaultKind::Custom(node), duration),
    };
    let crash = downtime.map(|duration| FaultKind::Crash(node, Some(duration)));
    let crash = crash.map(|kind| FaultSetup { at, duration: None, kind });
    [FaultSetup { at, duration, kind }].into_iter().chain(crash)
}

//! Compiles faults and warns about those that can never take effect.
//!
//! A *message fault* affects one named message, whenever it is sent. Every other fault is *timed*.
//! The kernel's list of timed faults and that of the run's info are parallel. They can be longer
//! than the scenario's list, because one fault of a lock service can take two kernel faults.

use crate::model::client::{ClientSettings, OpKind};
use crate::model::service::{FaultEffect, ScheduledFault, ServiceFault};
use crate::report::WarningKind;
use crate::run::compile::{Compiler, validated};
use crate::run::unused::unmatched_message;
use crate::scenario::names::SERVICE;
use crate::scenario::{Cut, Fault};
use crate::sim::id::ProcessId;
use crate::sim::kernel::{
    FaultKind, FaultSetup, Hop, MessageFault, MessageFaultSetup, RelayedRequest,
};
use crate::sim::protocol::{AutoRelease, MessageName, RequestKind};
use crate::sim::sort::SortCompact as _;
use crate::sim::time::{Duration, Instant, Offset};
use crate::trace::describe::short_duration;
use crate::trace::{FaultInfo, MessageFaultInfo, SlowLink};

impl Compiler<'_> {
    /// Compiles all faults, checking message faults against the programs of `clients`.
    pub(super) fn compile_faults(&mut self, clients: &[ClientSettings]) {
        for (index, fault) in self.scenario.faults.iter().enumerate() {
            self.compile_fault(index, fault, clients);
        }
        self.kernel.message_faults.sort_compact_by_key(|entry| entry.label);
    }

    /// Compiles the fault at `index` in the scenario's list.
    fn compile_fault(&mut self, index: usize, fault: &Fault, clients: &[ClientSettings]) {
        match fault {
            Fault::Delay { message, by, .. } => {
                self.add_message_fault(index, message, MessageFault::Delay(*by), clients);
            }
            Fault::Drop { message, .. } => {
                self.add_message_fault(index, message, MessageFault::Drop, clients);
            }
            Fault::Duplicate { message, after, .. } => {
                self.add_message_fault(index, message, MessageFault::Duplicate(*after), clients);
            }
            Fault::Partition { cut, at, duration, .. } => {
                let kind = FaultKind::Partition(self.cut_links(cut));
                let setup = FaultSetup { at: *at, duration: *duration, kind };
                self.add_timed_fault(index, setup, describe_cut(cut));
            }
            Fault::Slow { between: [a, b], one_way, at, duration, .. } => {
                let hops = self.bidirectional_links(a, b);
                let is_to_all_servers = hops.len() > 2;
                let kind = FaultKind::Slow(hops, *one_way);
                let setup = FaultSetup { at: *at, duration: *duration, kind };
                let latency = format!("{} one way", short_duration(*one_way));
                let description = format!("slow link between {a} and {b}, {latency}");
                let link = Hop { from: self.process_id(a), to: self.process_id(b) };
                self.add_timed_fault(index, setup, description).slow_link =
                    Some(SlowLink { link, is_to_all_servers, one_way: *one_way });
            }
            Fault::Crash { process, restart_after, at, .. } => {
                let kind = FaultKind::Crash(self.process_id(process), *restart_after);
                let setup = FaultSetup { at: *at, duration: None, kind };
                self.add_timed_fault(index, setup, format!("crash of {process}"));
            }
            Fault::Shutdown { process, restart_after, at, .. } => {
                let kind = FaultKind::Shutdown(self.process_id(process));
                let setup = FaultSetup { at: *at, duration: *restart_after, kind };
                self.add_timed_fault(index, setup, format!("clean shutdown of {process}"));
            }
            Fault::ForgetFence { resource, at, .. } => {
                let kind = FaultKind::Custom(self.process_id(resource));
                let setup = FaultSetup { at: *at, duration: None, kind };
                let description = format!("restart of {resource} that erases the fence");
                self.add_timed_fault(index, setup, description).short_description =
                    "restart, which erases the fence".to_owned();
            }
            Fault::Service { fault: keyword, node, at, duration, by, .. } => {
                // Validation has already rejected unknown keywords.
                let Some(fault) = self.scenario.service.system.fault(keyword) else { return };
                let node = self.process_id(node.as_deref().unwrap_or(SERVICE));
                let clock_step = by.unwrap_or_default();
                for setup in service_fault(fault, node, *at, *duration, clock_step) {
                    self.add_service_fault(index, fault, setup);
                }
            }
        }
    }

    /// Finds the writes that a Raft leader forwards to a resource, and marks their messages as
    /// relayed. This covers every attempt of each write, and the responses.
    pub(super) fn mark_forwarded_writes(&mut self, clients: &[ClientSettings]) {
        for (client, settings) in self.run_info.clients().zip(clients) {
            for op in &settings.program {
                if let OpKind::Write(write) = &op.kind
                    && write.store != write.to
                {
                    // Labels sort by request first, so one range covers all messages of this write.
                    let request = MessageName::new(client, RequestKind::Write, op.n);
                    let first = MessageName { attempt: 0, reply: false, ..request };
                    let last = MessageName { attempt: u16::MAX, reply: true, ..request };
                    let labels = first.label()..=last.label();
                    let destination = self.run_info.resource(write.store);
                    self.kernel.relayed.push(RelayedRequest { labels, destination });
                }
            }
        }
    }

    /// Returns whether a fault shuts a client down.
    pub(super) fn is_shut_down(&self, client: &str) -> bool {
        let mut faults = self.scenario.faults.iter();
        faults.any(|fault| matches!(fault, Fault::Shutdown { process, .. } if *process == *client))
    }

    /// Adds a fault of the named message, or a warning if the client never sends that message.
    fn add_message_fault(
        &mut self,
        index: usize,
        message: &str,
        fault: MessageFault,
        clients: &[ClientSettings],
    ) {
        // Validation has already rejected malformed names.
        let Ok(name) = self.names.message(message) else { return };
        if let Some(reason) = self.why_never_sent(name, &clients[name.client.index()]) {
            self.warnings.push(unmatched_message(index, fault, message, &reason));
        } else {
            self.kernel.message_faults.push(MessageFaultSetup { label: name.label(), fault });
            let label = self.scenario.faults[index].label().map(str::to_owned);
            self.run_info.message_faults.push(MessageFaultInfo {
                index,
                message: name,
                fault,
                label,
            });
        }
    }

    /// Returns the reason that `client` cannot send the message `name`, or `None` if it may.
    fn why_never_sent(&self, name: MessageName, client: &ClientSettings) -> Option<String> {
        let sender = self.run_info.name(name.client);
        if name.kind == RequestKind::Renew {
            return client.lease.renew_every.is_none().then(|| format!("{sender} never renews"));
        }

        let may_release_without_step = client.lease.ownership.auto_release != AutoRelease::Off
            || (client.behavior.releases_at_shutdown && self.is_shut_down(sender));
        if name.kind == RequestKind::Release && may_release_without_step {
            return None;
        }

        let requests = || client.program.iter().filter(|op| sends(&op.kind, name.kind));
        if requests().any(|op| op.n == name.n) {
            return None;
        }
        let kind = name.kind.keyword();
        let count = requests().count();
        Some(format!(
            "{sender} never sends {kind}#{} ({kind} requests in its program: {count})",
            name.n
        ))
    }

    /// Adds one of the kernel faults that a lock service `fault` expands to.
    fn add_service_fault(&mut self, index: usize, fault: &'static ServiceFault, setup: FaultSetup) {
        let detail = match setup.kind {
            FaultKind::ClockStep(_, by) => format!(" by {by}"),
            FaultKind::Crash(_, Some(duration)) => {
                format!(", which takes {}", short_duration(duration))
            }
            _ => String::new(),
        };
        // The kernel only notifies the node, which looks up the keyword to apply the fault itself.
        let is_notification = matches!(setup.kind, FaultKind::Custom(_));
        if is_notification {
            self.service.faults.push(ScheduledFault {
                index: self.kernel.faults.len() as u16,
                keyword: fault.keyword,
            });
        }

        let info = self.add_timed_fault(index, setup, format!("{}{detail}", fault.title));
        let name = fault.short_title.unwrap_or(fault.title);
        info.service_fault = Some(name);
        info.short_description = format!("{name}{detail}");
        info.forgets_tokens = is_notification && fault.resets_tokens();
    }

    /// Adds a fault to the kernel, and its description to the run's info.
    fn add_timed_fault(
        &mut self,
        index: usize,
        setup: FaultSetup,
        description: String,
    ) -> &mut FaultInfo {
        let FaultSetup { at, duration, kind } = setup;
        if at >= self.kernel.until {
            let message = format!("matches nothing: the run ends at {}", self.kernel.until);
            self.warn(WarningKind::UnusedFault, format!("faults[{index}].at"), &message);
        }

        // A `Custom` fault only notifies its process, which then applies the fault itself.
        let is_instantaneous = matches!(kind, FaultKind::Custom(_) | FaultKind::ClockStep(..));
        // A crash carries its downtime in its kind rather than in `duration`.
        let reported_duration = match kind {
            FaultKind::Crash(_, restart_after) => restart_after,
            _ if is_instantaneous => None,
            _ => duration,
        };
        let crashed = match kind {
            FaultKind::Crash(process, _) | FaultKind::Shutdown(process) => Some(process),
            _ => None,
        };
        let cuts = match &kind {
            FaultKind::Partition(links) => links.clone(),
            _ => Vec::new(),
        };

        let info = FaultInfo {
            cuts,
            slow_link: None,
            short_description: description.clone(),
            label: self.scenario.faults[index].label().map(str::to_owned),
            description,
            index,
            at,
            duration: reported_duration,
            is_instantaneous,
            crashed,
            service_fault: None,
            is_shutdown: matches!(kind, FaultKind::Shutdown(_)),
            forgets_tokens: false,
        };
        self.kernel.faults.push(FaultSetup { at, duration, kind });
        self.run_info.faults.push_mut(info)
    }

    /// Returns the directed links that a partition cuts.
    fn cut_links(&self, cut: &Cut) -> Vec<Hop> {
        match cut {
            Cut::Between([a, b]) => self.bidirectional_links(a, b),
            Cut::OneWay { from, to } => self.links(from, to),
            Cut::All(name) => {
                let isolated = self.resolve_with_hosted(name);
                let mut links = Vec::new();
                for &inside in &isolated {
                    let processes = (0..self.run_info.names.len() as u8).map(ProcessId);
                    for outside in processes.filter(|process| !isolated.contains(process)) {
                        links.extend(Hop { from: inside, to: outside }.both_ways());
                    }
                }
                links
            }
        }
    }

    fn bidirectional_links(&self, from: &str, to: &str) -> Vec<Hop> {
        self.links(from, to).into_iter().flat_map(Hop::both_ways).collect()
    }

    /// Resolves a name that validation has already checked.
    fn process_id(&self, name: &str) -> ProcessId {
        validated(self.names.process(name))
    }
}

fn describe_cut(cut: &Cut) -> String {
    match cut {
        Cut::Between([a, b]) => format!("partition between {a} and {b}"),
        Cut::OneWay { from, to } => format!("partition from {from} to {to}"),
        Cut::All(name) => format!("partition of {name} from all others"),
    }
}

/// Returns whether an operation sends a request of the given kind.
fn sends(op: &OpKind, kind: RequestKind) -> bool {
    match (kind, op) {
        (RequestKind::Acquire, OpKind::Acquire { .. } | OpKind::TryAcquire { .. })
        | (RequestKind::Check, OpKind::CheckService { .. })
        | (RequestKind::Release, OpKind::Release)
        | (RequestKind::Write, OpKind::Write(_)) => true,
        (RequestKind::Read, OpKind::Read { cached, .. }) => !cached,
        _ => false,
    }
}

/// Translates a lock service fault into kernel faults. A restart with a duration adds a temporary
/// crash; any state is lost at the start of the downtime.
pub fn service_fault(
    fault: &ServiceFault,
    node: ProcessId,
    at: Instant,
    duration: Option<Duration>,
    by: Offset,
) -> impl Iterator<Item = FaultSetup> + use<> {
    let instantaneous = |kind| FaultSetup { at, duration: None, kind };
    let (setup, downtime) = match fault.effect {
        FaultEffect::Stall => (FaultSetup { at, duration, kind: FaultKind::Stall(node) }, None),
        FaultEffect::StepClock => (instantaneous(FaultKind::ClockStep(node, by)), None),
        FaultEffect::Restart | FaultEffect::Notify => {
            (instantaneous(FaultKind::Custom(node)), duration)
        }
    };
    let crash = downtime.map(|downtime| instantaneous(FaultKind::Crash(node, Some(downtime))));
    std::iter::once(setup).chain(crash)
}

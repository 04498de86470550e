//! Rules for faults.

use crate::codec::one_of;
use crate::scenario::error::Path;
use crate::scenario::validate::Validator;
use crate::scenario::{Cut, Fault, quoted};
use crate::sim::time::{Duration, Instant};

impl Validator<'_> {
    pub(super) fn check_fault(&mut self, path: &Path<'_>, fault: &Fault) {
        self.check_label(path, fault.label());
        match fault {
            Fault::Delay { message, by, .. } => {
                let path = path.key("delay");
                self.check_message(&path, message);
                self.check_duration(&path.key("by"), Some(*by));
            }
            Fault::Drop { message, .. } => self.check_message(&path.key("drop"), message),
            Fault::Duplicate { message, after, .. } => {
                let path = path.key("duplicate");
                self.check_message(&path, message);
                self.check_duration(&path.key("after"), Some(*after));
            }
            Fault::Partition { cut, at, duration, .. } => {
                self.check_timing(path, *at, *duration);
                self.check_cut(&path.key("partition"), cut);
            }
            Fault::Slow { between, one_way, at, duration, .. } => {
                self.check_timing(path, *at, *duration);
                let path = path.key("slow");
                self.check_endpoints(&path.key("between"), between);
                self.check_duration(&path.key("one_way"), Some(*one_way));
            }
            Fault::Crash { process, restart_after, at, .. } => {
                self.check_timing(path, *at, None);
                let path = path.key("crash");
                self.check_process(&path.key("process"), process);
                self.check_positive(&path.key("restart_after"), *restart_after);
                let is_client = self.names.client(process).is_some();
                if self.has_group && is_client && restart_after.is_some() {
                    // Replicas deduplicate writes by sequence number, which a restart would reset.
                    let message = "must be omitted: clients of a Raft group cannot restart";
                    self.errors.add(path.key("restart_after"), message);
                }
            }
            Fault::Shutdown { .. } if self.has_group => {
                let message =
                    "requires a lock service; in a Raft group, use a leader transfer and a crash";
                self.errors.add(path.key("shutdown"), message);
            }
            Fault::Shutdown { process, restart_after, at, .. } => {
                self.check_timing(path, *at, None);
                let path = path.key("shutdown");
                if self.names.client(process).is_none() {
                    let clients: Vec<_> = self.names.clients().collect();
                    self.report_unknown(&path.key("process"), process, "client", &clients);
                }
                self.check_positive(&path.key("restart_after"), *restart_after);
            }
            Fault::ForgetFence { resource, at, .. } => {
                self.check_timing(path, *at, None);
                self.check_resource_name(&path.key("forget_fence"), "resource", Some(resource));
            }
            Fault::Service { .. } if self.has_group => {
                let message = "requires a lock service; in a Raft group, pause or crash a replica";
                self.errors.add(path.key("service"), message);
            }
            Fault::Service { fault, node, at, duration, .. } => {
                if self.system.fault(fault).is_none() {
                    let known: Vec<&str> =
                        self.system.faults().map(|fault| fault.keyword).collect();
                    let message = one_of(&known, &fault.as_str().into());
                    self.errors.add(path.key("service"), message);
                }
                self.check_timing(path, *at, *duration);
                self.check_node_name(&path.key("node"), node.as_deref());
            }
        }
    }

    fn check_timing(&mut self, path: &Path<'_>, at: Instant, duration: Option<Duration>) {
        self.check_instant(&path.key("at"), Some(at));
        self.check_positive(&path.key("for"), duration);
    }

    fn check_message(&mut self, path: &Path<'_>, text: &str) {
        if let Err(error) = self.names.message(text) {
            let message = format!("{error} (found {})", quoted(text));
            self.errors.add(path.key("message"), message);
        }
    }

    fn check_cut(&mut self, path: &Path<'_>, cut: &Cut) {
        match cut {
            Cut::Between(pair) => self.check_endpoints(&path.key("between"), pair),
            Cut::OneWay { from, to } => {
                self.check_process(&path.key("from"), from);
                self.check_process(&path.key("to"), to);
                if from == to && self.names.process(from).is_some() {
                    let found = quoted(from);
                    let message =
                        format!("must name two different processes (found {found} twice)");
                    self.errors.add(path, message);
                }
            }
            Cut::All(name) => self.check_process(path, name),
        }
    }
}

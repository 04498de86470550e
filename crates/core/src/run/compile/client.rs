//! Compiles client settings, programs and pauses.

use crate::model::client::{
    ClientSettings, Else, Op, OpKind, PinnedPause, TokenChoice, WriteElse, WriteOp,
};
use crate::model::service::Owner;
use crate::run::compile::Compiler;
use crate::scenario::program::{FlatKind, FlatOp, find_step, flatten};
use crate::scenario::{
    Action, CheckMethod, CheckStep, Client, Pause, PauseCause, PauseStart, ServedBy, Write,
    defaults,
};
use crate::sim::id::{IdentityId, KeyId, ProcessId, ResourceId, ValueId};
use crate::sim::kernel::{PauseSetup, Thread};
use crate::sim::protocol::{AfterRestart, AutoRelease};
use crate::sim::sort::SortCompact as _;
use crate::trace::{PauseInfo, StepInfo, WriteStep};

impl<'a> Compiler<'a> {
    /// Compiles a client. Also adds its pauses to the kernel and its steps to the run's info.
    pub(super) fn compile_client(&mut self, client: &'a Client) -> ClientSettings {
        let flat = flatten(client);
        let process = self.names.client(&client.name).unwrap_or(ProcessId(0));
        let program = self.compile_program(process, &flat);

        let mut pinned_pauses = Vec::new();
        for (index, pause) in client.pauses.iter().enumerate() {
            if let PauseStart::After(step) = &pause.start
                && let Some(step_index) = find_step(&flat, step)
            {
                pinned_pauses.push(PinnedPause {
                    after_step: step_index as u16,
                    pause: self.kernel.pauses.len() as u16,
                });
            }
            self.add_pause(process, index, pause);
        }
        pinned_pauses.sort_compact_by_key(|pin| *pin);

        let system = self.scenario.service.system;
        let features = self.scenario.service.features();
        let lease = defaults::lease_settings(self.scenario, &client.lease);
        let uses_all_nodes = system.has_independent_nodes;
        let chosen_node = match &client.connects_to {
            Some(name) if !uses_all_nodes => self.names.node(name),
            _ => None,
        };
        let releases_lock = lease.ownership.auto_release == AutoRelease::OnStop
            || program.iter().any(|op| op.kind == OpKind::Release);

        ClientSettings {
            identity: self.identity(client),
            new_identity_on_restart: match system.owner {
                Owner::Name => false,
                // A client that persists its lease also persists its owner ID.
                Owner::Process => {
                    client.identity.is_none() && lease.loss.after_restart == AfterRestart::Forget
                }
                Owner::Session => true,
            },
            node: chosen_node.unwrap_or(self.run_info.service()),
            starts_at: client.starts.unwrap_or_default(),
            seed: self.scenario.seed.unwrap_or_default(),
            lease,
            fanout: if uses_all_nodes { self.service.node_count } else { 1 },
            reports_disconnect: system.releases_on_disconnect || features.has_transactions,
            opens_session: features.has_sessions,
            // A worker does not acknowledge a job that it abandons.
            releases_at_shutdown: releases_lock && !features.release_completes_job,
            program,
            pinned_pauses,
        }
    }

    fn compile_program(&mut self, process: ProcessId, flat: &[FlatOp<'_>]) -> Vec<Op> {
        let mut program: Vec<Op> = Vec::with_capacity(flat.len());
        for op in flat {
            let kind = self.compile_op(op, &program);
            if let OpKind::Write(WriteOp { add: Some(amount), .. }) = kind {
                self.run_info.additions.insert(WriteStep { client: process, n: op.n }, amount);
            }
            program.push(Op { kind, n: op.n, source: op.source });
        }
        self.run_info.steps.push(flat.iter().map(step_info).collect());
        program
    }

    /// Adds a pause. `index` is its position among the pauses of `process`.
    pub(super) fn add_pause(&mut self, process: ProcessId, index: usize, pause: &Pause) {
        let cause = pause.cause.unwrap_or(PauseCause::Gc);
        let scope = pause.scope.unwrap_or(Thread::Any);
        let at = pause.start.at();
        let duration = pause.duration;
        let slices = defaults::throttle_slices(pause);
        let stops_clock = pause.stops_clock.unwrap_or(cause.stops_clock());

        self.kernel.pauses.push(PauseSetup { process, at, duration, scope, stops_clock, slices });
        self.run_info.pauses.push(PauseInfo {
            process,
            index,
            cause: cause.keyword(),
            scope,
            pinned: at.is_none(),
            stops_clock,
            slices,
        });
    }

    /// Warns about each client's first write that cannot compute the number it means to store.
    pub(super) fn warn_about_numeric_writes(&mut self, clients: &[ClientSettings]) {
        for (client, settings) in clients.iter().enumerate() {
            for (index, op) in settings.program.iter().enumerate() {
                if let OpKind::Write(write) = &op.kind
                    && let Some(message) = self.numeric_write_warning(write, index)
                {
                    self.warn(&format!("clients[{client}].steps[{}]", op.source), message);
                    break;
                }
            }
        }
    }

    /// Returns the warning, if any, about the write at `index` in its program.
    fn numeric_write_warning(&self, write: &WriteOp, index: usize) -> Option<&'static str> {
        let numeric = self.run_info.numeric(self.run_info.resource(write.store))?;
        // A write retries from itself only if there is no read to go back to.
        let follows_read = usize::from(write.retry_from) != index;
        match write.add {
            Some(_) if !follows_read => {
                Some("no read precedes this \"add\", so it ignores what other clients wrote")
            }
            None if numeric.parse(self.run_info.value(write.value)).is_none() => {
                Some("this write stores 0, because it has no \"add\" and its value is not a number")
            }
            _ => None,
        }
    }

    /// Returns the client's owner ID: the index of the first client with the same identity.
    fn identity(&self, client: &'a Client) -> IdentityId {
        let ignores_identity = self.scenario.service.features().ignores_identity;
        let owner_name = |client: &'a Client| match &client.identity {
            Some(identity) if !ignores_identity => identity.as_str(),
            _ => client.name.as_str(),
        };
        let mut clients = self.scenario.clients.iter();
        let first = clients.position(|other| owner_name(other) == owner_name(client));
        IdentityId { name: first.unwrap_or(0) as u8, incarnation: 0 }
    }

    /// Compiles one operation. `preceding` is the part of the program that is already compiled.
    fn compile_op(&mut self, op: &FlatOp<'_>, preceding: &[Op]) -> OpKind {
        let step = match op.kind {
            FlatKind::Step(step) => step,
            FlatKind::RepeatStart { slot } => return OpKind::RepeatStart { slot },
            FlatKind::AwaitIteration { slot, after } => {
                return OpKind::AwaitIteration { slot, after };
            }
        };
        match &step.action {
            Action::Acquire { retry_every, give_up_after } => {
                OpKind::Acquire { retry_every: *retry_every, give_up_after: *give_up_after }
            }
            Action::TryAcquire { on_failure } => {
                OpKind::TryAcquire { on_failure: on_failure.unwrap_or(Else::Exit) }
            }
            Action::Work(duration) => OpKind::Work(*duration),
            Action::Wait(duration) => OpKind::Wait(*duration),
            Action::WaitUntil(at) => OpKind::WaitUntil(*at),
            Action::Check(CheckStep { method: CheckMethod::Local, on_failure }) => {
                OpKind::CheckLocal { on_failure: on_failure.unwrap_or(Else::Exit) }
            }
            Action::Check(CheckStep { method: CheckMethod::Service, on_failure }) => {
                OpKind::CheckService { on_failure: on_failure.unwrap_or(Else::Exit) }
            }
            Action::Read { from, served_by } => OpKind::Read {
                from: self.resource_id(from.as_deref()),
                cached: *served_by == Some(ServedBy::OwnCopy),
            },
            Action::Write(write) => OpKind::Write(self.compile_write(write, preceding)),
            Action::FenceOut { client, from } => OpKind::FenceOut {
                client: self.names.client(client).unwrap_or(ProcessId(0)),
                from: from.as_deref().map(|name| self.resource_id(Some(name))),
            },
            Action::Release => OpKind::Release,
            // Repeats have already been unrolled.
            Action::Exit | Action::Repeat { .. } => OpKind::Exit,
        }
    }

    /// Resolves a resource name. The default is the Raft group's register if there is a group, and
    /// the first resource otherwise. The register's ID follows the IDs of all declared resources.
    fn resource_id(&self, name: Option<&str>) -> ResourceId {
        let register = self.scenario.resources.len() as u8;
        let default = ResourceId(if self.scenario.group.is_some() { register } else { 0 });
        name.and_then(|name| self.names.resource(name)).unwrap_or(default)
    }

    fn compile_write(&mut self, write: &Write, preceding: &[Op]) -> WriteOp {
        let to = self.resource_id(write.to.as_deref());
        let forwards_to = self.scenario.group.as_ref().and_then(|group| group.writes_to.as_deref());
        let store = self.resource_id(write.to.as_deref().or(forwards_to));

        // A retry goes back to the last read of the store, or else repeats only the write.
        let reads_store = |op: &Op| matches!(op.kind, OpKind::Read { from, .. } if from == store);
        let retry_from = preceding.iter().rposition(reads_store).unwrap_or(preceding.len());

        let keys = &mut self.run_info.keys;
        let key = write.idempotency_key.as_deref().map(|key| KeyId(intern(keys, key)));
        let text = match write.add {
            Some(amount) if write.value.is_empty() => format!("{amount:+}"),
            _ => write.value.clone(),
        };

        // Every addition in a program is an operation of its own, even if it looks like an earlier
        // one. A resource that drops it because of its key loses the amount.
        let adds_under_same_key = |op: &Op| match &op.kind {
            OpKind::Write(other) => other.store == store && other.add.is_some() && other.key == key,
            _ => false,
        };
        let needs_own_id =
            write.add.is_some() && key.is_some() && preceding.iter().any(adds_under_same_key);
        let values = &mut self.run_info.values;
        let value = if needs_own_id {
            values.push(text);
            values.len() as u16 - 1
        } else {
            intern(values, &text)
        };

        WriteOp {
            to,
            store,
            value: ValueId(value),
            add: write.add,
            key,
            token: write.token.unwrap_or(TokenChoice::Own),
            depends_on_read: write.depends_on_read.unwrap_or(write.add.is_some()),
            on_failure: write.on_failure.unwrap_or(WriteElse::Continue),
            retry_from: retry_from as u16,
        }
    }
}

/// Returns the index of `text` in `table`, appending it if necessary.
fn intern(table: &mut Vec<String>, text: &str) -> u16 {
    let index = table.iter().position(|known| known == text).unwrap_or_else(|| {
        table.push(text.to_owned());
        table.len() - 1
    });
    index as u16
}

fn step_info(op: &FlatOp<'_>) -> StepInfo {
    let (kind, label) = match op.kind {
        FlatKind::Step(step) => (step.action.keyword(), step.label.clone()),
        FlatKind::RepeatStart { .. } | FlatKind::AwaitIteration { .. } => ("repeat", None),
    };
    StepInfo { kind, label, source: usize::from(op.source) }
}

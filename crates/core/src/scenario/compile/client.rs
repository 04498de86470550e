//! Clients: settings, programs and pauses.

use crate::client::{Else, Op, OpKind, Settings, TokenChoice, WriteElse, WriteOp};
use crate::id::{IdentityId, KeyId, ProcessId, ResourceNo, ValueId};
use crate::kernel::{PauseSetup, Thread};
use crate::lease::Owner;
use crate::protocol::{AfterRestart, LearnsOfLoss, LeaseChoices, LeaseSettings};
use crate::scenario::compile::{Compiler, defaults};
use crate::scenario::program::{Flat, FlatKind, find, flatten};
use crate::scenario::{
    Action, CheckHow, CheckStep, Client, Pause, PauseCause, PauseStart, ServedBy, Word as _, Write,
};
use crate::trace::{PauseInfo, StepInfo};

impl<'a> Compiler<'a> {
    pub(super) fn client(&mut self, client: &'a Client) -> Settings {
        let flat = flatten(client);
        let process = self.names.client(&client.name).unwrap_or(ProcessId(0));
        let mut program: Vec<Op> = Vec::with_capacity(flat.len());
        for op in &flat {
            let kind = self.op(op, &program);
            program.push(Op { kind, n: op.n, source: op.source });
        }
        self.run_info.steps.push(flat.iter().map(step_info).collect());
        let mut pins = Vec::new();
        for (place, pause) in client.pauses.iter().enumerate() {
            if let PauseStart::After(step) = &pause.start
                && let Some(at) = find(&flat, step)
            {
                pins.push((at as u16, self.kernel.pauses.len() as u16));
            }
            self.pause(process, place, pause);
        }
        pins.sort_by_key(|it| *it);
        let asks_all = self.scenario.service.system.asks_all_nodes;
        let node = client
            .connects_to
            .as_deref()
            .filter(|_| !asks_all)
            .and_then(|node| self.names.node(node));
        let lease = defaults::lease(self.scenario, &client.lease);
        self.warn_of_ignored_deadline(process, &client.lease, &lease, &program);
        Settings {
            identity: self.identity(client),
            is_new_after_restart: match self.scenario.service.system.owner {
                Owner::Name => false,
                // Who saves its lease saves whose it is, too.
                Owner::Process => {
                    client.identity.is_none() && lease.loss.after_restart == AfterRestart::Forget
                }
                Owner::Session => true,
            },
            node: node.unwrap_or(self.run_info.service()),
            starts: client.starts.unwrap_or_default(),
            seed: self.scenario.seed.unwrap_or_default(),
            lease,
            n_asked: if asks_all { self.service.n_nodes } else { 1 },
            is_connected: self.scenario.service.system.hears_of_crashes,
            program,
            pins,
        }
    }

    /// Adds a pause: number `place` in the list of its process.
    pub(super) fn pause(&mut self, process: ProcessId, place: usize, pause: &Pause) {
        let cause = pause.cause.unwrap_or(PauseCause::Gc);
        let scope = pause.scope.unwrap_or(Thread::Any);
        let (at, length, slices) = (pause.start.at(), pause.length, defaults::slices(pause));
        let stops_clock = pause.stops_clock.unwrap_or(cause.stops_clock());
        self.kernel.pauses.push(PauseSetup { process, at, length, scope, stops_clock, slices });
        self.run_info.pauses.push(PauseInfo {
            process,
            place,
            cause: cause.word(),
            scope,
            pinned: at.is_none(),
            stops_clock,
            slices,
        });
    }

    /// The author sets a deadline and says that the client does not look at it.
    fn warn_of_ignored_deadline(
        &mut self,
        client: ProcessId,
        chosen: &LeaseChoices,
        lease: &LeaseSettings,
        program: &[Op],
    ) {
        let looks = program.iter().any(|op| matches!(op.kind, OpKind::CheckLocal { .. }));
        let ignores = lease.loss.detection < LearnsOfLoss::Deadline && !looks;
        if ignores && defaults::sets_deadline(chosen) {
            let word = lease.loss.detection.format_word();
            let place = format!("clients[{}].lease", client.index());
            let message = format!(
                "renew_deadline and safety_margin have no effect with learns_of_loss \"{word}\""
            );
            self.warn(&place, &message);
        }
    }

    /// Clients of one identity share the number of the first of them.
    fn identity(&self, client: &Client) -> IdentityId {
        fn identity(client: &Client) -> &str {
            client.identity.as_deref().unwrap_or(&client.name)
        }
        let mut clients = self.scenario.clients.iter();
        let first = clients.position(|other| identity(other) == identity(client));
        IdentityId { name: first.unwrap_or(0) as u8, life: 0 }
    }

    fn op(&mut self, op: &Flat<'_>, before: &[Op]) -> OpKind {
        let step = match op.what {
            FlatKind::Step(step) => step,
            FlatKind::RoundsBegin { slot } => return OpKind::RoundsBegin { slot },
            FlatKind::RoundDue { slot, after } => return OpKind::RoundDue { slot, after },
        };
        match &step.action {
            Action::Acquire { retry_every, give_up_after } => {
                OpKind::Acquire { retry_every: *retry_every, give_up_after: *give_up_after }
            }
            Action::TryAcquire { or } => OpKind::TryAcquire { or: or.unwrap_or(Else::Exit) },
            Action::Work(length) => OpKind::Work(*length),
            Action::Wait(length) => OpKind::Wait(*length),
            Action::WaitUntil(at) => OpKind::WaitUntil(*at),
            Action::Check(CheckStep { how: CheckHow::Local, or }) => {
                OpKind::CheckLocal { or: or.unwrap_or(Else::Exit) }
            }
            Action::Check(CheckStep { how: CheckHow::Service, or }) => {
                OpKind::CheckService { or: or.unwrap_or(Else::Exit) }
            }
            Action::Read { from, served_by } => OpKind::Read {
                from: self.resource(from.as_deref()),
                own_copy: *served_by == Some(ServedBy::OwnCopy),
            },
            Action::Write(write) => OpKind::Write(self.write(write, before)),
            Action::FenceOut { client, from } => OpKind::FenceOut {
                client: self.names.client(client).unwrap_or(ProcessId(0)),
                from: from.as_deref().map(|name| self.resource(Some(name))),
            },
            Action::Release => OpKind::Release,
            // Repeats are written out already.
            Action::Exit | Action::Repeat { .. } => OpKind::Exit,
        }
    }

    /// The resource of that name. Where none is named, it is the first one, or the register of the
    /// group, which counts as the last.
    fn resource(&self, name: Option<&str>) -> ResourceNo {
        let register = self.scenario.resources.len() as u8;
        let usual = ResourceNo(if self.scenario.group.is_some() { register } else { 0 });
        name.and_then(|name| self.names.resource(name)).unwrap_or(usual)
    }

    fn write(&mut self, write: &Write, before: &[Op]) -> WriteOp {
        let to = self.resource(write.to.as_deref());
        let forwards_to = self.scenario.group.as_ref().and_then(|group| group.writes_to.as_deref());
        let store = self.resource(write.to.as_deref().or(forwards_to));
        let read_it = |op: &Op| matches!(op.kind, OpKind::Read { from, .. } if from == store);
        let again_from = before.iter().rposition(read_it).unwrap_or(before.len());
        let key = write.idempotency_key.as_deref();
        WriteOp {
            to,
            store,
            value: ValueId(intern(&mut self.run_info.values, &write.value)),
            key: key.map(|key| KeyId(intern(&mut self.run_info.keys, key))),
            token: write.token.unwrap_or(TokenChoice::Own),
            depends_on_read: write.depends_on_read.unwrap_or(false),
            or: write.or.unwrap_or(WriteElse::Continue),
            again_from: again_from as u16,
        }
    }
}

/// The text's place in the table, where it is put if it is new.
pub(super) fn intern(table: &mut Vec<String>, text: &str) -> u16 {
    let place = table.iter().position(|known| known == text).unwrap_or_else(|| {
        table.push(text.to_owned());
        table.len() - 1
    });
    place as u16
}

fn step_info(op: &Flat<'_>) -> StepInfo {
    let (kind, label) = match op.what {
        FlatKind::Step(step) => (step.action.word(), step.label.clone()),
        FlatKind::RoundsBegin { .. } | FlatKind::RoundDue { .. } => ("repeat", None),
    };
    StepInfo { kind, label, source: usize::from(op.source) }
}

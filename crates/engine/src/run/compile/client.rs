//! Compiles client settings, programs and pauses.
//!
//! A client's steps become a flat *program* of operations, in which each repeat is unrolled into
//! its rounds. Requests are numbered by kind, and that number `n` appears in message names: the
//! second write of client A is `A.write#2`.

use std::collections::BTreeMap;

use crate::model::client::{
    Behavior, ClientSettings, Condition, Else, OnDenial, Op, OpKind, PinnedPause, Surroundings,
    TimedRound, TokenChoice, WriteElse, WriteOp, reachable,
};
use crate::model::resource::ResourceKind;
use crate::model::service::Owner;
use crate::report::WarningKind;
use crate::run::compile::until::total_duration;
use crate::run::compile::{Compiler, validated};
use crate::scenario::program::{FlatKind, FlatOp, find_step, flatten};
use crate::scenario::{
    Action, CheckMethod, CheckStep, Client, Fault, Pause, PauseCause, PauseStart, ServedBy, Step,
    Write, defaults,
};
use crate::sim::id::{IdentityId, KeyId, ProcessId, ResourceId, StepId, ValueId};
use crate::sim::kernel::{PauseSetup, Thread};
use crate::sim::protocol::{AfterRestart, LeaseSettings};
use crate::sim::sort::SortCompact as _;
use crate::sim::time::Instant;
use crate::trace::{
    AdditionInfo, DepositId, PauseInfo, ProgramInfo, RoundId, RunInfo, StepInfo, Tick, WriteInfo,
    WriteStep,
};

impl<'a> Compiler<'a> {
    /// Compiles a client. Also adds its pauses to the kernel and its steps to the run's info.
    pub(super) fn compile_client(&mut self, client: &'a Client) -> ClientSettings {
        let flat = flatten(client);
        let process = validated(self.names.client(&client.name));
        let program = self.compile_program(client, process, &flat);

        let pinned_pauses = self.compile_pauses(process, &client.pauses, &flat);

        let system = self.scenario.service.system;
        let features = self.scenario.service.features();
        let lease = defaults::client_settings(self.scenario, client);

        // If the nodes are independent, as in Redlock, the client asks all of them, starting with
        // the first. Otherwise it talks to one node.
        let uses_all_nodes = system.needs_client_quorum;
        let chosen_node = match &client.connects_to {
            Some(name) if !uses_all_nodes => self.names.node(name),
            _ => None,
        };
        let new_identity_on_restart = match system.owner {
            Owner::Name => false,
            // A client that persists its lease also persists its owner ID.
            Owner::Process => {
                client.identity.is_none() && lease.loss.after_restart == AfterRestart::Forget
            }
            Owner::Session => true,
        };
        let fanout = if uses_all_nodes { self.service.node_count } else { 1 };
        let has_lock_service = self.scenario.group.is_none();
        let surroundings = Surroundings {
            needs_quorum: fanout > 1,
            clients_decide_expiry: features.has_client_side_expiry,
            is_owned_by_session: system.owner == Owner::Session,
            reports_only_real_losses: has_lock_service
                && self.service.promises().reports_only_real_losses,
            release_completes_job: features.release_completes_job,
            keeps_identity: !new_identity_on_restart,
        };

        let behavior = Behavior::new(&lease, &program, surroundings);
        let info = self.program_info(client, &flat, &program, &lease, &behavior);
        self.run_info.programs.push(info);

        let starts_at = client.starts.unwrap_or_default();
        ClientSettings {
            identity: self.identity(client),
            new_identity_on_restart,
            node: chosen_node.unwrap_or(self.run_info.service()),
            starts_at,
            seed: self.scenario.seed.unwrap_or_default(),
            lease,
            fanout,
            reports_disconnect: system.releases_on_disconnect || features.has_transactions,
            opens_session: features.has_sessions,
            tracks_version: features.has_versions,
            behavior,
            program,
            pinned_pauses,
        }
    }

    /// Compiles a client's unrolled steps, and describes them in the run's info.
    fn compile_program(
        &mut self,
        client: &Client,
        process: ProcessId,
        flat: &[FlatOp<'_>],
    ) -> Vec<Op> {
        let mut program: Vec<Op> = Vec::with_capacity(flat.len());
        // The rounds of repeats with `every` that contain the operation, outermost first.
        let mut rounds: Vec<TimedRound> = Vec::new();
        for op in flat {
            rounds.retain(|round| program.len() < usize::from(round.end));
            let kind = match op.kind {
                FlatKind::Step(step) => self.compile_step(step, &program, &rounds),
                FlatKind::AwaitRound(round) => {
                    let tick = client.tick(round.index).filter(|_| round.repeat == 0);
                    // A node that comes up later does the work of later rounds.
                    let starts = client.starts.filter(|_| round.is_scheduled && rounds.is_empty());
                    let periods =
                        starts.and_then(|at| at.micros().checked_div(round.every.micros()));
                    let periods_before = u32::try_from(periods.unwrap_or(0)).unwrap_or(u32::MAX);
                    OpKind::AwaitRound(*rounds.push_mut(TimedRound {
                        tick,
                        periods_before,
                        ..round
                    }))
                }
            };
            program.push(Op { kind, n: op.n, source: op.source });
        }
        mark_last_writes(&mut program, flat);
        self.record_additions(process, &program, client.starts.unwrap_or_default());
        self.separate_rounds_with_one_key(process, &mut program);
        self.run_info.steps.push(flat.iter().map(step_info).collect());
        program
    }

    /// Assigns each of a client's additions to a deposit.
    fn record_additions(&mut self, client: ProcessId, program: &[Op], starts: Instant) {
        let is_queue_worker =
            self.run_info.release_completes_job && program.iter().any(|op| op.kind.is_acquire());
        let mut counts = BTreeMap::new();
        for (op, tick) in program.iter().zip(ticks(program, starts)) {
            let OpKind::Write(WriteOp { add: Some(amount), store, .. }) = op.kind else { continue };
            // A queue has one job, however often its workers ask for it.
            let round =
                tick.filter(|tick| tick.is_shared && !is_queue_worker).map(|tick| tick.round);
            let owner = (!is_queue_worker && round.is_none()).then_some(client);
            let resource = self.run_info.resource(store);
            let count = counts.entry((resource, round)).or_insert(0);
            let deposit = DepositId { owner, resource, round, index: *count };
            *count += 1;

            let step = WriteStep { client, n: op.n };
            self.run_info.additions.insert(step, AdditionInfo { deposit, amount });
        }
    }

    /// Gives an addition of a shared round its own value ID if an earlier client uses its key for a
    /// different one. That is a key collision, even if the amounts are equal.
    fn separate_rounds_with_one_key(&mut self, client: ProcessId, program: &mut [Op]) {
        let RunInfo { programs, additions, values, .. } = &mut self.run_info;
        let shared_deposit = |client, n| {
            let deposit = additions.get(&WriteStep { client, n })?.deposit;
            deposit.round.map(|_| deposit)
        };

        let mut deposits_by_key = BTreeMap::new();
        for (earlier, index) in programs.iter().zip(0..) {
            for write in &earlier.writes {
                if let Some(key) = write.key
                    && let Some(deposit) = shared_deposit(ProcessId(index), write.n)
                {
                    deposits_by_key.entry((deposit.resource, key)).or_insert(deposit);
                }
            }
        }
        for op in program {
            if let OpKind::Write(WriteOp { key: Some(key), value, .. }) = &mut op.kind
                && let Some(deposit) = shared_deposit(client, op.n)
                && deposits_by_key.get(&(deposit.resource, *key)).is_some_and(|it| *it != deposit)
            {
                values.push(values[usize::from(value.0)].clone());
                *value = ValueId(values.len() as u16 - 1);
            }
        }
    }

    /// Describes what a client's program sets out to do. `program` is compiled from `flat`.
    fn program_info(
        &self,
        client: &Client,
        flat: &[FlatOp<'_>],
        program: &[Op],
        lease: &LeaseSettings,
        behavior: &Behavior,
    ) -> ProgramInfo {
        let ops = || reachable(program).iter();

        // The rounds of a loop refer to the same step, so its address identifies it.
        let mut rounds = BTreeMap::<*const Step, u16>::new();
        let starts = client.starts.unwrap_or_default();
        let ticks = ticks(program, starts);
        let mut writes = Vec::new();
        for (index, (op, flat_op)) in ops().zip(flat).enumerate() {
            if let (OpKind::Write(write), FlatKind::Step(step)) = (&op.kind, flat_op.kind) {
                let round = rounds.entry(step).or_default();
                let resource = self.run_info.resource(write.store);
                writes.push(WriteInfo {
                    n: op.n,
                    resource,
                    round: *round,
                    enclosing_round: flat_op.round,
                    tick: ticks[index],
                    step: StepId(index as u16),
                    retry_from: (write.on_failure == WriteElse::Again)
                        .then_some(StepId(write.retry_from)),
                    value: write.value,
                    key: write.key,
                    is_sale: write.condition == Some(Condition::EnoughLeft),
                });
                *round += 1;
            }
        }

        let last_op = ops().rfind(|op| op.kind != OpKind::Release);
        let final_write = last_op.filter(|op| matches!(op.kind, OpKind::Write(_))).map(|op| op.n);

        let restarts = self.scenario.faults.iter().filter_map(|fault| match fault {
            Fault::Crash { process, restart_after, at, .. }
            | Fault::Shutdown { process, restart_after, at, .. }
                if *process == client.name =>
            {
                Some(*at + (*restart_after)?)
            }
            _ => None,
        });

        let has_own_limit =
            ops().any(|op| matches!(op.kind, OpKind::Acquire { give_up_after: Some(_), .. }));
        let wait_limit = match (lease.retry.acquire_attempts, lease.retry.acquire_timeout) {
            _ if has_own_limit => None,
            (1.., None) => Some("acquire_attempts"),
            (0, Some(_)) => Some("acquire_timeout"),
            _ => None,
        };
        let releases = ops().any(|op| op.kind == OpKind::Release);
        let keeps_lock =
            self.scenario.service.preset.as_ref().is_some_and(|it| it.preset.keeps_lock);
        ProgramInfo {
            writes,
            final_write,
            last_start: restarts.fold(starts, Instant::max),
            restarts_on_loss: behavior.may_start_over,
            acquires: behavior.acquires,
            is_candidate: keeps_lock && !releases,
            releases,
            earliest_end: client.first_step_at() + total_duration(&client.steps),
            wait_limit_name: wait_limit.and_then(|key| self.scenario.service.setting_name(key)),
        }
    }

    /// Adds a client's pauses. Returns those that are pinned to a step rather than to a time, which
    /// the client has to trigger itself, in program order.
    fn compile_pauses(
        &mut self,
        process: ProcessId,
        pauses: &[Pause],
        flat: &[FlatOp<'_>],
    ) -> Vec<PinnedPause> {
        let mut pinned = Vec::new();
        for (index, pause) in pauses.iter().enumerate() {
            let kernel_index = self.kernel.pauses.len() as u16;
            self.add_pause(process, index, pause);
            if let PauseStart::After(step) = &pause.start
                && let Some(step_index) = find_step(flat, step)
            {
                pinned.push(PinnedPause { after_step: step_index as u16, pause: kernel_index });
            }
        }
        pinned.sort_compact_by_key(|pin| *pin);
        pinned
    }

    /// Adds a pause. `index` is its position among the pauses of `process`.
    pub(super) fn add_pause(&mut self, process: ProcessId, index: usize, pause: &Pause) {
        let cause = pause.cause.unwrap_or(PauseCause::Gc);
        let scope = pause.scope.unwrap_or(Thread::Any);
        let at = pause.start.at();
        let duration = pause.duration;
        let slices = defaults::throttle_slices(pause);
        let stops_clock = pause.stops_clock.unwrap_or(cause.stops_clock());
        let survives_crash = cause.survives_crash();

        self.kernel.pauses.push(PauseSetup {
            process,
            at,
            duration,
            scope,
            stops_clock,
            survives_crash,
            slices,
        });
        self.run_info.pauses.push(PauseInfo {
            process,
            index,
            cause: cause.keyword(),
            label: pause.label.clone(),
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
                    self.warn(
                        WarningKind::Caveat,
                        format!("clients[{client}].steps[{}]", op.source),
                        message,
                    );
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

    /// Returns the ID by which the lock service knows the client: the index of the first client
    /// with the same identity.
    fn identity(&self, client: &'a Client) -> IdentityId {
        let ignores_identity = self.scenario.service.features().ignores_identity;
        let owner_name = |client: &'a Client| match &client.identity {
            Some(identity) if !ignores_identity => identity.as_str(),
            _ => client.name.as_str(),
        };
        let mut clients = self.scenario.clients.iter();
        // The search always succeeds, because `client` is itself in the list.
        let first = clients.position(|other| owner_name(other) == owner_name(client));
        IdentityId { name: first.unwrap_or(0) as u8, incarnation: 0 }
    }

    /// Compiles one step, which is in the timed `rounds`. `preceding` is the part of the program
    /// that is already compiled.
    fn compile_step(&mut self, step: &Step, preceding: &[Op], rounds: &[TimedRound]) -> OpKind {
        match &step.action {
            Action::Acquire { retry_every, give_up_after } => {
                OpKind::Acquire { retry_every: *retry_every, give_up_after: *give_up_after }
            }
            Action::TryAcquire { on_failure } => {
                let on_failure = match (on_failure, rounds.last()) {
                    (None, Some(round)) => OnDenial::SkipRound(*round),
                    (None | Some(Else::Exit), _) => OnDenial::Exit,
                    (Some(Else::Continue), _) => OnDenial::Continue,
                };
                OpKind::TryAcquire { on_failure }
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
            Action::Write(write) => OpKind::Write(self.compile_write(write, preceding, rounds)),
            Action::FenceOut { client, from } => OpKind::FenceOut {
                client: validated(self.names.client(client)),
                from: from.as_deref().map(|name| self.resource_id(Some(name))),
            },
            Action::Release => OpKind::Release,
            Action::Exit => OpKind::Exit,
            Action::Repeat { .. } => unreachable!("`flatten` unrolls every repeat"),
        }
    }

    /// Resolves a resource name that validation has checked, or picks the default target.
    fn resource_id(&self, name: Option<&str>) -> ResourceId {
        match name.and_then(|name| self.names.resource(name)) {
            Some(resource) => resource,
            // A Raft group's register has the ID after those of all declared resources.
            None if self.scenario.group.is_some() => {
                ResourceId(self.scenario.resources.len() as u8)
            }
            None => ResourceId(0),
        }
    }

    fn compile_write(&mut self, write: &Write, preceding: &[Op], rounds: &[TimedRound]) -> WriteOp {
        // The client sends the write to `recipient`, and `store` applies it. They differ only if
        // the recipient is a Raft group whose leader forwards its writes to a resource.
        let recipient = self.resource_id(write.to.as_deref());
        let forwards_to = self.scenario.group.as_ref().and_then(|group| group.writes_to.as_deref());
        let store = self.resource_id(write.to.as_deref().or(forwards_to));

        // A retry goes back to the last read of the store, or else repeats only the write.
        let own_index = preceding.len();
        let reads_store = |op: &Op| matches!(op.kind, OpKind::Read { from, .. } if from == store);
        let retry_from = preceding.iter().rposition(reads_store).unwrap_or(own_index);

        let is_log = self.run_info.kinds.get(store.index()) == Some(&ResourceKind::Log);
        let has_effects = self.run_info.kinds.get(store.index()) == Some(&ResourceKind::Effects);
        let must_happen_once = has_effects || (is_log && write.idempotency_key.is_some());
        let is_later_round = rounds.iter().any(|round| round.is_scheduled && round.index > 0);
        if is_log && is_later_round && !must_happen_once {
            let path = format!("resources[{}].kind", store.index());
            if self.warnings.iter().all(|warning| warning.path != path) {
                let pitfall =
                    "a round that runs twice does not count as harm, unless this is \"effects\"";
                self.warn(WarningKind::Caveat, path, pitfall);
            }
        }

        // Each round has keys and effects of its own, which are the same for every client.
        let suffix = round_suffix(rounds);
        let keys = &mut self.run_info.keys;
        let key = write.idempotency_key.as_ref().map(|key| format!("{key}{suffix}"));
        let key = key.map(|key| KeyId(intern(keys, &key)));
        let text = match write.add {
            Some(amount) if write.value.is_empty() => format!("{amount:+}"),
            _ if must_happen_once => format!("{}{suffix}", write.value),
            _ => write.value.clone(),
        };

        // Equal texts normally share a value ID, and the monitors take the same value under the
        // same key for a harmless retry. But if a program adds twice under one key, a resource that
        // drops the second addition loses its amount. A separate ID makes that a key collision.
        let adds_under_same_key = |op: &Op| match &op.kind {
            OpKind::Write(other) => other.store == store && other.add.is_some() && other.key == key,
            _ => false,
        };
        let reuses_key_of_addition =
            write.add.is_some() && key.is_some() && preceding.iter().any(adds_under_same_key);
        let values = &mut self.run_info.values;
        let value = if reuses_key_of_addition {
            values.push(text);
            values.len() as u16 - 1
        } else {
            intern(values, &text)
        };

        if write.condition.is_some() && !self.run_info.tested_resources.contains(&store) {
            self.run_info.tested_resources.push(store);
        }
        // A read only decides whether such an effect happens, so it cannot lose an update.
        let depends_on_read = write.condition != Some(Condition::NotDone)
            && write.depends_on_read.unwrap_or(write.add.is_some());

        WriteOp {
            to: recipient,
            store,
            value: ValueId(value),
            add: write.add,
            key,
            token: write.token.unwrap_or(TokenChoice::Own),
            depends_on_read,
            condition: write.condition,
            // `mark_last_writes` fills this in.
            last_in_round: 0,
            on_failure: write.on_failure.unwrap_or(WriteElse::Continue),
            retry_from: retry_from as u16,
        }
    }
}

/// Returns the tick of each operation of a program that `starts` at the given time.
fn ticks(program: &[Op], starts: Instant) -> Vec<Option<Tick>> {
    let mut ticks = vec![None; program.len()];
    for (index, op) in program.iter().enumerate() {
        if let OpKind::AwaitRound(round) = op.kind
            && round.is_scheduled
            && ticks[index].is_none()
        {
            let body = index..usize::from(round.end);
            let tries_once = |op: &Op| matches!(op.kind, OpKind::TryAcquire { .. });
            ticks[body.clone()].fill(Some(Tick {
                round: RoundId { period: round.every, number: round.number() },
                at: round
                    .tick
                    .map_or(starts + round.every.times(round.index.into()), |tick| tick.at),
                is_shared: program[body].iter().any(tries_once),
            }));
        }
    }
    ticks
}

/// Returns what tells the work of a later round from that of the first, such as " (round 2)".
fn round_suffix(rounds: &[TimedRound]) -> String {
    if rounds.iter().all(|round| round.number() == 1) {
        return String::new();
    }
    let numbers: Vec<_> = rounds.iter().map(|round| round.number().to_string()).collect();
    format!(" (round {})", numbers.join("."))
}

/// Tells each write which write is the last of its round. `program` is compiled from `flat`.
fn mark_last_writes(program: &mut [Op], flat: &[FlatOp<'_>]) {
    let is_write = |index: &usize| matches!(program[*index].kind, OpKind::Write(_));
    let write_indexes: Vec<_> = (0..program.len()).filter(is_write).collect();
    for (op, flat_op) in program.iter_mut().zip(flat) {
        if let OpKind::Write(write) = &mut op.kind {
            let end = flat_op.round.map_or(flat.len(), |round| round.end);
            write.last_in_round = write_indexes.partition_point(|index| *index < end) as u16;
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
        FlatKind::AwaitRound(_) => ("repeat", None),
    };
    StepInfo { kind, label, source: usize::from(op.source) }
}

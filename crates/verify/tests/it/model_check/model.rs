//! An untimed model of three lease holders that use the simulator's own resources.
//!
//! The lock can pass to the next holder at any moment, and no holder ever notices. A write can
//! arrive at any time after it was sent, twice, or never. The model judges harm by itself, so it
//! shares nothing with the analysis or the monitors.
//!
//! A *holder* is one execution of a client's program, so a client that acquires the lock again is a
//! second holder. Methods identify a holder by its `index` in [`State::holders`].
//!
//! To detect lost updates, the model gives each write step of each holder its own bit. A value is
//! then the set of the updates that went into it. Holders that run the same job share their bits.

use std::num::NonZeroU32;

use leaseline_engine::Scenario;
use leaseline_engine::model::client::{ClientSettings, OpKind, TokenChoice, WriteElse, WriteOp};
use leaseline_engine::model::resource::{ResourceKind, ResourceMachine, ResourceSettings};
use leaseline_engine::run::compile;
use leaseline_engine::sim::id::{FencingToken, GrantId, ProcessId, ResourceId};
use leaseline_engine::sim::kernel::Readings;
use leaseline_engine::sim::protocol::{
    Membership, OnLoss, Outcome, Payload, RenewalMode, WriteRequest,
};
use leaseline_engine::sim::time::{Duration, LocalTime};
use stateright::{Checker as _, Model, Property};

const HOLDERS: usize = 3;
/// The ways to assign a client to each holder: three different clients, or two clients of which
/// one acquires the lock twice.
const LINEUPS: [[u8; HOLDERS]; 3] = [[0, 1, 2], [0, 1, 0], [0, 0, 1]];
/// The number of bits that each holder has in a set of updates: one for each step.
const BITS_PER_HOLDER: usize = 8;
/// A clock reading of about 13 days, which is later than any retention period in the designs.
const AFTER_RETENTION: LocalTime = LocalTime::from_micros(1 << 40);

// The names of the properties.
const SAFE: &str = "no harm is done";
const USEFUL: &str = "the work gets done";

/// The behavior of the lock service.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Lock {
    /// Every grant has a higher token, and the service's own check compares the grant.
    #[default]
    Strict,
    /// The token increases only if the new holder has a different identity.
    TokenPerIdentity,
    /// The service's own check compares the holder's identity.
    ComparesIdentity,
    /// The service's own check accepts every member of a group, and a removed member can rejoin.
    ComparesMembership,
    /// Every holder gets the same job.
    Queue,
}

/// A fault that an assumption can rule out. It happens at most once.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fault {
    /// The lock service starts counting tokens from the beginning.
    ResetTokens,
    /// The resource forgets the highest token that it has seen.
    ForgetFence,
    /// The resource forgets its idempotency keys.
    ExpireKeys,
    /// A client presents the same owner ID under a later grant.
    ReuseIdentity,
    /// A client crashes, and its next execution is a rerun of the same job.
    Rerun,
}

/// The result of exploring a model.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Finding {
    /// No state has harm.
    Safe,
    /// No state has harm, but only because the resource also rejects the work of rightful holders.
    Useless,
    /// These actions lead to harm.
    Harm(Vec<Action>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Action {
    /// A holder takes its next step. If the step is a write, the holder gets no response.
    Step(usize),
    /// A holder sends a write and gets the response.
    ConfirmedWrite(usize),
    /// A holder's background renewal takes the lock again, under a new grant.
    Reacquire(usize),
    /// The write at this index of `State::network` arrives.
    Deliver(usize),
    Inject(Fault),
}

/// The version of a resource, and the bit set of the updates that its value includes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Data {
    version: u32,
    updates: u32,
}

/// One execution of a client's program.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Holder {
    client: ProcessId,
    /// An index into the program. It is past the end once the holder has exited.
    next_step: usize,
    grant: Option<GrantId>,
    token: Option<FencingToken>,
    /// The result of the last read or confirmed write.
    seen: Data,
    has_failed_read: bool,
}

/// A write in flight.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Message {
    /// A bit that identifies the holder and the step.
    id: u32,
    client: ProcessId,
    to: ResourceId,
    request: WriteRequest,
    /// The updates that the written value includes.
    updates: u32,
    /// Whether the write adds to a value that already included its update.
    adds_twice: bool,
    /// Whether one of the two possible copies has been applied.
    was_applied: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Lease {
    grant: GrantId,
    owner: ProcessId,
}

/// A resource, and what the model knows about its data.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Store {
    resource: ResourceMachine,
    data: Data,
    /// The latest grant under which a write was applied.
    newest_writer: Option<GrantId>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct State {
    holders: [Holder; HOLDERS],
    /// The latest grant.
    lease: Option<Lease>,
    last_token: u64,
    /// The writes that can still arrive, sorted by id.
    network: Vec<Message>,
    stores: Vec<Store>,
    /// The fault has happened.
    is_faulty: bool,
    is_harmed: bool,
    /// An effect was performed, or a holder wrote after an earlier holder had written.
    is_useful: bool,
}

/// Whether a holder that sends a write gets the response.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Response {
    Lost,
    Received,
}

/// The model of one design, with at most one fault.
struct Untimed {
    clients: Vec<ClientSettings>,
    resources: Vec<ResourceSettings>,
    lock: Lock,
    fault: Option<Fault>,
}

pub(super) struct Exploration {
    pub(super) finding: Finding,
    /// The number of distinct states visited.
    pub(super) state_count: usize,
}

/// Explores every state of a design with three clients.
pub(super) fn explore(design: &Scenario, lock: Lock, fault: Option<Fault>) -> Exploration {
    let mut plan = compile(design).expect("a valid design").plan;
    if fault == Some(Fault::ExpireKeys) {
        // Keys can expire only if the resource has a retention period.
        plan.resources[0].retention.get_or_insert(Duration::from_seconds(1));
    }
    let model = Untimed { clients: plan.clients, resources: plan.resources, lock, fault };
    let checker = model.checker().spawn_dfs().join();
    let finding = match (checker.discovery(SAFE), checker.discovery(USEFUL)) {
        (Some(path), _) => Finding::Harm(path.into_actions()),
        (None, Some(_)) => Finding::Safe,
        (None, None) => Finding::Useless,
    };
    Exploration { finding, state_count: checker.unique_state_count() }
}

impl Model for Untimed {
    type State = State;
    type Action = Action;

    fn init_states(&self) -> Vec<State> {
        let holder = |client| Holder { client: ProcessId(client), ..Holder::default() };
        let state = |lineup: [u8; HOLDERS]| State {
            holders: lineup.map(holder),
            stores: vec![Store::default(); self.resources.len()],
            ..State::default()
        };
        LINEUPS.map(state).into()
    }

    fn actions(&self, state: &State, actions: &mut Vec<Action>) {
        for (index, holder) in state.holders.iter().enumerate() {
            let client = &self.clients[holder.client.index()];
            let Some(op) = client.program.get(holder.next_step) else { continue };
            // Holders start in order, because the lineups cover the other orders.
            let predecessor_has_started = index == 0 || state.holders[index - 1].next_step > 0;
            if predecessor_has_started {
                actions.push(Action::Step(index));
            }

            // The response to a write matters only if another step follows.
            let is_last_step = holder.next_step + 1 == client.program.len();
            if matches!(op.kind, OpKind::Write(_)) && !is_last_step {
                actions.push(Action::ConfirmedWrite(index));
            }

            // Only the first grant can be replaced, which keeps the model finite.
            if client.lease.renewal.renewal_mode == RenewalMode::Reacquire
                && holder.grant.is_some_and(|grant| grant.index() == 0)
            {
                actions.push(Action::Reacquire(index));
            }
        }
        actions.extend((0..state.network.len()).map(Action::Deliver));
        actions.extend(self.fault.filter(|_| !state.is_faulty).map(Action::Inject));
    }

    fn next_state(&self, state: &State, action: Action) -> Option<State> {
        let mut state = state.clone();
        match action {
            Action::Step(holder) => self.step(&mut state, holder, Response::Lost),
            Action::ConfirmedWrite(holder) => self.step(&mut state, holder, Response::Received),
            Action::Reacquire(holder) => self.grant(&mut state, holder),
            Action::Deliver(message) => drop(self.deliver(&mut state, message)),
            Action::Inject(fault) => {
                state.is_faulty = true;
                match fault {
                    Fault::ResetTokens => state.last_token = 0,
                    Fault::ForgetFence => state.stores[0].resource.forget_fence(),
                    // These faults take effect in `Untimed::request` and `Untimed::job`.
                    Fault::ExpireKeys | Fault::ReuseIdentity | Fault::Rerun => {}
                }
            }
        }
        Some(state)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![
            Property::always(SAFE, |_, state: &State| !state.is_harmed),
            // Harm also satisfies this property, so that the checker stops at the first harm.
            Property::sometimes(USEFUL, |_, state: &State| state.is_useful || state.is_harmed),
        ]
    }
}

impl Holder {
    /// Ends the program. Clearing the variables merges states that behave alike.
    fn exit(&mut self) {
        *self = Self { client: self.client, next_step: usize::MAX, ..Self::default() };
    }
}

impl Untimed {
    /// Runs a holder's next step. Everything but a write takes effect and is answered immediately.
    fn step(&self, state: &mut State, index: usize, response: Response) {
        let Holder { client, next_step, grant, token, seen, .. } = state.holders[index];
        // A client that starts over abandons its earlier execution.
        let earlier = state.holders[..index].iter_mut();
        earlier.filter(|holder| holder.client == client).for_each(Holder::exit);

        state.holders[index].next_step += 1;
        let program = &self.clients[client.index()].program;
        match program[next_step].kind {
            OpKind::Acquire { .. } => self.grant(state, index),
            OpKind::CheckService { .. } => {
                if state.lease.map(|lease| lease.grant) != grant {
                    state.holders[index].exit();
                }
            }
            OpKind::Read { from, cached: true } => {
                let is_stale = seen != state.stores[from.index()].data;
                state.is_harmed |= is_stale;
            }
            OpKind::Read { from, cached: false } => {
                let result = self.request(state, client, from, Payload::Read { grant, token });
                let holder = &mut state.holders[index];
                holder.has_failed_read =
                    !matches!(result, Payload::ReadResponse { rejection: None, .. });
                if !holder.has_failed_read {
                    holder.seen = state.stores[from.index()].data;
                }
            }
            OpKind::FenceOut { client: other, .. } => {
                self.request(state, client, ResourceId(0), Payload::FenceOut { client: other });
            }
            OpKind::Write(ref write) => self.write(state, index, write, response),
            ref other => panic!("the model has no step {other:?}"),
        }
        if next_step + 1 == program.len() {
            state.holders[index].exit();
        }
    }

    /// Returns whether two different holders, given by their clients, present the same owner ID.
    fn have_same_identity(&self, a: ProcessId, b: ProcessId) -> bool {
        let client = &self.clients[a.index()];
        if a == b {
            // A program that starts over after a loss stays in the same process, and keeps its ID.
            !client.new_identity_on_restart || client.lease.loss.on_loss == OnLoss::Restart
        } else {
            client.identity == self.clients[b.index()].identity
        }
    }

    /// Returns the index of the first holder that runs the same job as this one.
    fn job(&self, state: &State, index: usize) -> usize {
        // A design with keys does not assume reruns away, so they also come with expiring keys.
        let reruns = matches!(self.fault, Some(Fault::Rerun | Fault::ExpireKeys));
        let client = state.holders[index].client;
        let has_same_job =
            |other: &Holder| self.lock == Lock::Queue || (reruns && other.client == client);
        state.holders[..index].iter().position(has_same_job).unwrap_or(index)
    }

    /// Gives the lock to a holder, whoever has it now.
    fn grant(&self, state: &mut State, index: usize) {
        let holder = &mut state.holders[index];
        let keeps_token = self.lock == Lock::TokenPerIdentity
            && state.lease.is_some_and(|lease| self.have_same_identity(lease.owner, holder.client));
        state.last_token += u64::from(!keeps_token);

        let number = state.lease.map_or(NonZeroU32::MIN, |lease| lease.grant.0.saturating_add(1));
        state.lease = Some(Lease { grant: GrantId(number), owner: holder.client });
        holder.grant = Some(GrantId(number));
        holder.token = Some(FencingToken(state.last_token));
    }

    /// Puts a write on the network. If the holder is to get the response, also delivers it.
    fn write(&self, state: &mut State, index: usize, write: &WriteOp, response: Response) {
        let Holder { client, next_step, grant, token, seen, has_failed_read } =
            state.holders[index];
        if write.depends_on_read && has_failed_read {
            return;
        }

        let request = WriteRequest {
            grant,
            token: match write.token {
                TokenChoice::Own => token,
                TokenChoice::Reread => Some(FencingToken(state.last_token)),
                TokenChoice::Absent => None,
            },
            value: write.value,
            version: seen.version,
            key: write.key,
            lock_denied: false,
            membership: Membership::Original,
            computed_from: write.depends_on_read.then_some(seen.version),
        };

        let id = 1 << (BITS_PER_HOLDER * index + next_step);
        let update = 1 << (BITS_PER_HOLDER * self.job(state, index) + next_step);
        let adds_twice = write.add.is_some() && seen.updates & update != 0;
        // A blind write replaces the value, so it includes no updates.
        let updates = if write.depends_on_read { seen.updates | update } else { 0 };
        let message =
            Message { id, client, to: write.to, request, updates, adds_twice, was_applied: false };
        // Keeping the network sorted merges states that differ only in the order of sending.
        let position = state.network.partition_point(|other| other.id < id);
        state.network.insert(position, message);

        let is_confirmed = response == Response::Received && self.deliver(state, position);
        if is_confirmed {
            state.holders[index].seen = state.stores[write.to.index()].data;
        } else if write.on_failure == WriteElse::Exit {
            state.holders[index].exit();
        }
    }

    /// Delivers the write at `position` in the network, judges the result, and returns whether the
    /// write was applied.
    fn deliver(&self, state: &mut State, position: usize) -> bool {
        let Message { client, to, request, updates, adds_twice, was_applied, .. } =
            state.network[position];
        let response = self.request(state, client, to, Payload::Write(request));
        let Payload::WriteResponse { outcome: Outcome::Accepted, version, .. } = response else {
            return false;
        };

        // A write stays on the network until it has been applied twice.
        if was_applied {
            state.network.remove(position);
        } else {
            state.network[position].was_applied = true;
        }

        let store = &mut state.stores[to.index()];
        let is_effect = self.resources[to.index()].kind == ResourceKind::Effects;
        state.is_harmed |= if is_effect {
            // All holders perform the same effect.
            store.data.version > 0
        } else if request.computed_from.is_some() {
            // The write lacks an update that the value includes, or includes its own twice.
            store.data.updates & !updates != 0 || adds_twice
        } else {
            // A blind write replaces that of a later holder.
            request.grant < store.newest_writer
        };

        let is_successor = store.newest_writer.is_some() && request.grant > store.newest_writer;
        state.is_useful |= is_effect || is_successor || self.lock == Lock::Queue;
        store.newest_writer = store.newest_writer.max(request.grant);
        store.data = Data { version, updates };
        true
    }

    /// Sends a request to the simulator's own resource, and returns the response.
    fn request(
        &self,
        state: &mut State,
        from: ProcessId,
        to: ResourceId,
        payload: Payload,
    ) -> Payload {
        let holds = self.passes_lock_check(state, from, payload);

        // The model has no time. The resource's clock moves only to make its keys expire.
        let have_keys_expired = state.is_faulty && self.fault == Some(Fault::ExpireKeys);
        let time = if have_keys_expired { AFTER_RETENTION } else { LocalTime::from_micros(0) };
        let now = Readings { monotonic: time, wall: time };
        let resource = &mut state.stores[to.index()].resource;
        resource.handle(&self.resources[to.index()], now, from, payload, holds).expect("a response")
    }

    /// Returns the result of the lock service's own check, which `lock-key` uses.
    fn passes_lock_check(&self, state: &State, from: ProcessId, payload: Payload) -> bool {
        let Some(lease) = state.lease else { return false };
        if matches!(payload, Payload::Write(write) if write.grant == Some(lease.grant)) {
            return true;
        }

        // The request is not a write under the latest grant, so only a weaker check can pass it.
        match self.lock {
            Lock::Strict | Lock::TokenPerIdentity | Lock::Queue => false,
            Lock::ComparesMembership => true,
            Lock::ComparesIdentity => {
                let reuses_identity = state.is_faulty && self.fault == Some(Fault::ReuseIdentity);
                (reuses_identity && lease.owner == from)
                    || self.have_same_identity(lease.owner, from)
            }
        }
    }
}

//! A client's state, and what wakes it.

use crate::client::observation::Sighting;
use crate::client::quorum::Votes;
use crate::client::{ClockKind, OnLoss, OpKind, Settings};
use crate::copy::clone_in_place;
use crate::id::{FencingToken, GrantNo, IdentityId, ProcessId, ResourceNo};
use crate::kernel::{Effect, Readings, Thread, Wake, When};
use crate::protocol::{
    BeliefEnd, ExitCause, LossSign, MessageName, Note, Payload, RequestKind, Ttl,
};
use crate::time::{Duration, LocalTime};

pub(crate) type Effects = Vec<Effect<Payload, Note>>;

/// The timers a client has; each is one slot in the kernel.
pub(crate) mod slot {
    /// Work, a wait, or the time until the next attempt.
    pub(crate) const STEP: u8 = 0;
    /// The worker's request has waited long enough.
    pub(crate) const TIMEOUT: u8 = 1;
    /// It has waited for the lock as long as it was willing to.
    pub(crate) const GIVE_UP: u8 = 2;
    /// The next renewal is due.
    pub(crate) const RENEW: u8 = 3;
    /// The renewal has waited long enough for an answer.
    pub(crate) const RENEW_TIMEOUT: u8 = 4;
    /// The lease is over by the client's own clock.
    pub(crate) const DEADLINE: u8 = 5;
    /// It has worked on after a loss as long as it was told to.
    pub(crate) const STOP_AFTER: u8 = 6;
    /// It has heard nothing for so long that it is no longer sure of its lease.
    pub(crate) const DOUBT: u8 = 7;
}

/// How deep repeats can be nested.
pub const ROUND_SLOTS: usize = 8;

/// Where a client finds the others.
#[derive(Clone, Copy, Debug)]
pub struct Wiring {
    /// Itself.
    pub me: ProcessId,
    /// The lock service, or the replica of a group that it talks to.
    pub service: ProcessId,
    /// The first resource; the others follow.
    pub first_resource: ProcessId,
    /// How many resources there are.
    pub n_resources: u8,
}

impl Wiring {
    /// The number after the last resource stands for the register that the nodes keep together.
    pub(crate) fn resource(&self, resource: ResourceNo) -> ProcessId {
        if resource.0 == self.n_resources {
            return self.service;
        }
        ProcessId(self.first_resource.0 + resource.0)
    }
}

/// What a client is called with: who it is, what it was told before the run, what its clocks show.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Context<'a> {
    pub(crate) settings: &'a Settings,
    pub(crate) wiring: Wiring,
    pub(crate) now: Readings,
    /// Who it says it is.
    pub(crate) identity: IdentityId,
}

impl Context<'_> {
    /// What the clock shows on which the deadline is counted.
    pub(crate) fn deadline_clock(&self, readings: Readings) -> LocalTime {
        match self.settings.lease.deadline.clock {
            ClockKind::Monotonic => readings.monotonic,
            ClockKind::Wall => readings.wall,
        }
    }

    /// A request that is sent now and wants so many answers.
    pub(crate) fn pending(&self, name: MessageName, answers_left: u8) -> Pending {
        let retries_left = self.settings.lease.retry.limit;
        Pending { name, sent: self.now, retries_left, answers_left, votes: Votes::default() }
    }

    /// Sends one attempt of the worker's request.
    pub(crate) fn send_request(
        &self,
        to: ProcessId,
        name: MessageName,
        payload: Payload,
        out: &mut Effects,
    ) {
        let thread = Thread::Worker;
        let send = |to| Effect::Send { to, thread, label: name.label(), payload };
        match self.settings.n_asked {
            1 => out.push(send(to)),
            _ => out.extend(self.receivers(to).map(send)),
        }
        let when = When::Monotonic(self.now.monotonic + self.settings.lease.retry.timeout);
        out.push(Effect::SetTimer { slot: slot::TIMEOUT, thread, when });
    }
}

/// How far the program is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Phase {
    /// It takes steps.
    #[default]
    Running,
    /// A loss has stopped it; only the step under way is finished.
    Stopping,
    /// All steps are taken; the client lives on.
    Ended,
    /// It ended before its last step.
    Exited,
    /// The process is down.
    Down,
}

/// Where a client stands that waits for the lock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Place {
    /// It has no place at the lock service.
    #[default]
    None,
    /// It will hear when it is its turn.
    Queued,
    /// It was told to ask again.
    Called,
}

/// A request without an answer yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Pending {
    pub(crate) name: MessageName,
    /// When the last attempt was sent.
    pub(crate) sent: Readings,
    /// How many more attempts a silence allows.
    pub(crate) retries_left: u16,
    /// How many answers are still to come (more than one only where several resources are told).
    pub(crate) answers_left: u8,
    /// Where several nodes of the lock service are asked: what they have said.
    pub(crate) votes: Votes,
}

/// Which versions of a resource a client knows; 0 before it knows any.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Known {
    /// The one that its last answered read returned.
    pub(crate) read: u32,
    /// That, or the one that its own last accepted write left behind.
    pub(crate) version: u32,
}

/// The grant a client works under. It stays when belief ends: late requests still carry it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Holding {
    pub(crate) grant: GrantNo,
    pub(crate) token: Option<FencingToken>,
    /// On the deadline clock; none: the lease has no end.
    pub(crate) deadline: Option<LocalTime>,
    pub(crate) believes: bool,
    /// How it learned that the lease is gone.
    pub(crate) loss: Option<LossSign>,
    /// It was given back and the service said so: there is nothing left to lose.
    pub(crate) is_released: bool,
}

/// One client.
#[derive(Debug, Default)]
pub struct Client {
    pub(crate) phase: Phase,
    /// The operation that is next or under way.
    pub(crate) pc: u16,
    /// The operation completed last.
    pub(crate) completed: Option<u16>,
    /// Whether an operation is under way.
    pub(crate) is_busy: bool,
    pub(crate) waits_for_lock: bool,
    /// When it first sent the request for the lock that it repeats until granted.
    pub(crate) first_asked: Readings,
    /// How long the lock is held, as the lock service said: it need not ask before.
    pub(crate) held_for: Option<Duration>,
    /// Whether it has a place in the queue, which it keeps by renewing.
    pub(crate) place: Place,
    /// How often it was restarted.
    pub(crate) life: u16,
    /// The TTL, if the lock service gave another one than it asked for.
    pub(crate) ttl_given: Option<Ttl>,
    /// Whether it was not granted the lock when it asked last.
    pub(crate) lock_refused: bool,
    /// A loss was learned, and the program is to begin again when the step under way is finished.
    pub(crate) restarts_next: bool,
    pub(crate) holding: Option<Holding>,
    /// It believes in a lease from before a restart, and need not ask for the lock.
    pub(crate) has_saved_lease: bool,
    pub(crate) request: Option<Pending>,
    pub(crate) renewal: Option<Pending>,
    pub(crate) keeps_alive: bool,
    /// When it was last answered a renewal, or began to renew.
    pub(crate) renewed: LocalTime,
    /// Whether it tries to renew and has not succeeded yet.
    pub(crate) is_renewing: bool,
    /// Where the lock service only stores the lock's record: what it has seen of it.
    pub(crate) sighting: Option<Sighting>,
    /// When the next renewal is due, for a worker that renews between its steps.
    pub(crate) next_renewal: Option<LocalTime>,
    pub(crate) n_renewals: u16,
    /// How often its process has ended, for the names of its messages.
    pub(crate) n_ends: u16,
    pub(crate) next_pin: u16,
    /// How often each operation was tried, for the names of its messages.
    pub(crate) attempts: Vec<u16>,
    /// What it knows of each resource.
    pub(crate) known: Vec<Known>,
    /// The token a write was told to show after asking for the newest.
    pub(crate) reread: Option<FencingToken>,
    pub(crate) rounds: [LocalTime; ROUND_SLOTS],
}

clone_in_place!(Client {
    phase,
    pc,
    completed,
    is_busy,
    waits_for_lock,
    first_asked,
    held_for,
    place,
    life,
    ttl_given,
    lock_refused,
    restarts_next,
    holding,
    has_saved_lease,
    request,
    renewal,
    keeps_alive,
    renewed,
    is_renewing,
    sighting,
    next_renewal,
    n_renewals,
    n_ends,
    next_pin,
    attempts,
    known,
    reread,
    rounds
});

impl Client {
    /// Prepares a run; keeps the memory of the last one.
    pub fn begin(&mut self, settings: &Settings, n_resources: usize) {
        let (mut attempts, mut known) =
            (std::mem::take(&mut self.attempts), std::mem::take(&mut self.known));
        attempts.clear();
        attempts.resize(settings.program.len(), 0);
        known.clear();
        known.resize(n_resources + 1, Known::default());
        *self = Self { attempts, known, ..Self::default() };
    }

    /// Handles what woke the client.
    pub fn wake(
        &mut self,
        settings: &Settings,
        wiring: Wiring,
        now: Readings,
        wake: Wake<Payload>,
        out: &mut Effects,
    ) {
        let life = if settings.is_new_after_restart { self.life } else { 0 };
        let identity = IdentityId { life, ..settings.identity };
        let ctx = Context { settings, wiring, now, identity };
        let was_gone = self.is_gone();
        match wake {
            Wake::Step { due } => self.step(&ctx, due, out),
            Wake::Message { label, payload, .. } => {
                self.hear(&ctx, MessageName::from_label(label), payload, out);
            }
            Wake::Timer { slot } => self.time_is_up(&ctx, slot, out),
            Wake::Crashed => self.crash(out),
            Wake::Restarted => self.restart(&ctx, out),
            Wake::Alarm | Wake::ClockStepped | Wake::Told { .. } => {}
        }
        if settings.is_connected && !was_gone && self.is_gone() {
            self.disconnect(&ctx, out);
        }
    }

    /// Whether its process has ended or is down.
    const fn is_gone(&self) -> bool {
        matches!(self.phase, Phase::Exited | Phase::Down)
    }

    /// The operating system closes the connection of a process that is gone.
    fn disconnect(&mut self, ctx: &Context<'_>, out: &mut Effects) {
        self.n_ends = self.n_ends.saturating_add(1);
        let (client, kind) = (ctx.wiring.me, RequestKind::Event);
        let name = MessageName { client, kind, n: self.n_ends, attempt: 1, reply: false };
        let (to, payload) = (ctx.wiring.service, Payload::Disconnected);
        out.push(Effect::Send { to, thread: Thread::Any, label: name.label(), payload });
    }

    /// Whether it will take no more steps, unless a fault restarts it.
    pub fn is_over(&self, settings: &Settings) -> bool {
        match self.phase {
            Phase::Running | Phase::Stopping => false,
            Phase::Exited | Phase::Down => true,
            // It lives on. A loss may begin its program again.
            Phase::Ended => settings.lease.loss.action != OnLoss::Restart,
        }
    }

    /// Whether it waits for the lock.
    pub const fn waits(&self) -> bool {
        self.waits_for_lock
    }

    fn time_is_up(&mut self, ctx: &Context<'_>, slot: u8, out: &mut Effects) {
        match slot {
            slot::STEP => self.waited(ctx, out),
            slot::TIMEOUT => self.request_timed_out(ctx, out),
            slot::GIVE_UP => {
                self.withdraw(ctx, out);
                self.exit(ctx, ExitCause::GaveUp, out);
            }
            slot::RENEW => self.renew(ctx, out),
            slot::RENEW_TIMEOUT => self.renewal_timed_out(ctx, out),
            slot::DEADLINE => self.lose(ctx, LossSign::Deadline, out),
            slot::STOP_AFTER => self.stop(ctx, out),
            slot::DOUBT => self.doubt(ctx, out),
            _ => {}
        }
    }

    fn crash(&mut self, out: &mut Effects) {
        self.end_waiting(out);
        self.end_belief(BeliefEnd::Crashed, out);
        self.phase = Phase::Down;
        self.request = None;
        self.renewal = None;
        self.keeps_alive = false;
        self.next_renewal = None;
    }

    /// Begins the program again, knowing nothing but what it has saved. Counters that name messages go
    /// on.
    fn restart(&mut self, ctx: &Context<'_>, out: &mut Effects) {
        let saved = self.saved_lease(ctx);
        self.phase = Phase::Running;
        self.life = self.life.saturating_add(1);
        self.ttl_given = None;
        self.holding = None;
        self.sighting = None;
        self.known.fill(Known::default());
        self.has_saved_lease = saved.is_some();
        if let Some(saved) = saved {
            self.believe_again(ctx, saved, out);
        }
        self.begin_program(out);
    }

    /// Goes to the first step.
    pub(crate) fn begin_program(&mut self, out: &mut Effects) {
        self.pc = 0;
        self.completed = None;
        self.is_busy = false;
        self.restarts_next = false;
        self.reread = None;
        out.push(Effect::Step);
    }

    /// The operation that is next or under way.
    pub(crate) fn op<'a>(&self, ctx: &Context<'a>) -> Option<&'a OpKind> {
        ctx.settings.program.get(usize::from(self.pc)).map(|op| &op.kind)
    }

    /// Sends a request of the operation under way, and waits for its answer.
    pub(crate) fn ask(&mut self, ctx: &Context<'_>, kind: RequestKind, out: &mut Effects) {
        let name = self.next_name(ctx, kind);
        if let Some((to, payload)) = self.request_of(ctx, kind) {
            self.request = Some(ctx.pending(name, 1));
            ctx.send_request(to, name, payload, out);
        }
    }

    /// The name of the next attempt of the operation under way. Asking for the newest token is
    /// not an attempt to write.
    pub(crate) fn next_name(&mut self, ctx: &Context<'_>, kind: RequestKind) -> MessageName {
        let pc = self.pc as usize;
        if kind != RequestKind::Token {
            self.attempts[pc] = self.attempts[pc].saturating_add(1);
        }
        MessageName {
            client: ctx.wiring.me,
            kind,
            n: ctx.settings.program[pc].n,
            attempt: self.attempts[pc],
            reply: false,
        }
    }

    /// Notes that it no longer waits for the lock.
    pub(crate) fn end_waiting(&mut self, out: &mut Effects) {
        if self.waits_for_lock {
            self.waits_for_lock = false;
            self.place = Place::None;
            out.push(Effect::Note(Note::WaitEnded));
            out.push(Effect::CancelTimer { slot: slot::GIVE_UP });
        }
    }
}

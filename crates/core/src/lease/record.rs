//! One lease record with a holder, an expiry and a counter, judged when somebody asks: what the
//! simplest lock services are, and what a row in a database or a key in a store is.
//!
//! Nothing happens at the expiry until somebody asks. What else differs from system to system is in
//! the [`Rules`].

use crate::id::{FencingToken, GrantNo, IdentityId, ProcessId};
use crate::kernel::{Effect, Readings, Wake, When};
use crate::lease::{
    Asker, Effects, FaultEffect, Machine, Node, ServiceFault, Settings, tell_client,
};
use crate::protocol::{
    ClockKind, GrantEnd, Note, Payload, Refusal, ReleaseChecks, RenewAs, RequestKind, Ttl,
};
use crate::setting::Value;
use crate::time::{Duration, LocalTime};

pub(super) const RESTART_WITHOUT_STATE: ServiceFault = ServiceFault {
    word: "restart-without-state",
    title: "restart of the lock service without its state",
    about: "it restarts and has forgotten the holder and the counter; with `for` it is down for so long",
    effect: FaultEffect::Restart,
    forgets_tokens: true,
};
pub(super) const EVICT: ServiceFault = ServiceFault {
    word: "evict",
    title: "loss of the lease record",
    about: "it loses the lease's record and tells nobody; the counter stays",
    effect: FaultEffect::Tell,
    forgets_tokens: false,
};
pub(super) const ADMIN_RELEASE: ServiceFault = ServiceFault {
    word: "admin-release",
    title: "release by an administrator",
    about: "an administrator ends the lease; the counter stays",
    effect: FaultEffect::Tell,
    forgets_tokens: false,
};
pub(super) const DELETE_RECORD: ServiceFault = ServiceFault {
    word: "delete-record",
    title: "deletion of the lease record",
    about: "the lease's record is deleted, and the counter begins again",
    effect: FaultEffect::Tell,
    forgets_tokens: true,
};

pub(super) const FAILOVER: ServiceFault = ServiceFault {
    word: "failover",
    title: "failover to a replica",
    about: "it is lost, and a replica takes over at once that does not have its last write",
    effect: FaultEffect::Tell,
    forgets_tokens: true,
};
pub(super) const BREAK_LEASE: ServiceFault = ServiceFault {
    word: "break-lease",
    title: "break of the lease",
    about: "an administrator breaks the lease: it cannot be renewed, and nobody else gets it before \
        the break period is over",
    effect: FaultEffect::Tell,
    forgets_tokens: false,
};
/// The setting that says how long a lease lasts that an administrator breaks.
pub(super) const BREAK_PERIOD: &str = "break_period";

/// How a system judges its record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Rules {
    /// By which of the node's clocks a lease expires.
    pub(super) clock: ClockKind,
    /// Whether the client writes the expiry, by its own wall clock.
    pub(super) stamped_by_client: bool,
    /// Whether a holder that asks again is granted a new lease. If not, it is refused like others.
    pub(super) is_reentrant: bool,
    /// Whether a holder that was granted the lock several times must release it as often.
    pub(super) counts_holds: bool,
    /// Whether its record names the grant, by a value made up for it, and not the holder.
    pub(super) names_grant: bool,
    /// Whether a token comes with a grant.
    pub(super) has_tokens: bool,
    /// What becomes of a lease at its expiry.
    pub(super) at_expiry: AtExpiry,
    /// Whether the record is lost when the node crashes.
    pub(super) is_in_memory: bool,
    /// Whether a replica can take over, which may lack the last write.
    pub(super) has_replica: bool,
    /// Whether those who wait are told when the lease is released. Then they need not ask before its
    /// end.
    pub(super) tells_waiters: bool,
}

impl Rules {
    /// A record on a disk, with a counter, judged by a clock that is never set.
    pub(super) const PLAIN: Self = Self {
        clock: ClockKind::Monotonic,
        stamped_by_client: false,
        is_reentrant: true,
        counts_holds: false,
        names_grant: false,
        has_tokens: true,
        at_expiry: AtExpiry::Ends,
        is_in_memory: false,
        has_replica: false,
        tells_waiters: false,
    };
}

/// What becomes of a lease at its expiry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum AtExpiry {
    /// It is over. The record stays, so a clock that is set back lets it hold again.
    Ends,
    /// It is over, and the record is deleted.
    Vanishes,
    /// It is over, and holds again if its holder renews it before somebody else gets one.
    CanComeBack,
    /// Others may take it. Until somebody does, it holds.
    CanBeTaken,
}

/// The last lease granted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Lease {
    grant: GrantNo,
    identity: IdentityId,
    client: ProcessId,
    ttl: Ttl,
    /// On the clock that judges it; none: never.
    expires: Option<LocalTime>,
    /// How often its holder was granted the lock without releasing it.
    n_holds: u32,
    watch: bool,
    /// Its end is in the trace already.
    is_over: bool,
    /// An administrator has ended it: it lasts for a while and cannot be renewed.
    is_broken: bool,
}

impl Lease {
    fn new(grant: GrantNo, request: Request) -> Self {
        let Request { asker, identity, ttl, expires, watch, .. } = request;
        Self {
            grant,
            identity,
            client: asker.client,
            ttl,
            expires,
            n_holds: 1,
            watch,
            is_over: false,
            is_broken: false,
        }
    }
}

/// What a replica has of it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Copied {
    lease: Option<Lease>,
    next_token: FencingToken,
    newest_token: Option<FencingToken>,
}

/// The state machine of a node that keeps one record.
#[derive(Clone, Debug)]
pub(super) struct Record {
    rules_of: fn(&Settings) -> Rules,
    rules: Rules,
    /// The last lease granted, if its record still exists. It stays after expiry.
    lease: Option<Lease>,
    next_token: FencingToken,
    newest_token: Option<FencingToken>,
    /// Whom to tell when the lease is released.
    waiting: Vec<ProcessId>,
    /// What it was before the last write.
    before: Copied,
    /// When it was last shut down in order, with its record saved.
    saved: Option<LocalTime>,
}

/// One request to acquire or to renew.
#[derive(Clone, Copy)]
struct Request {
    asker: Asker,
    kind: RequestKind,
    identity: IdentityId,
    ttl: Ttl,
    expires: Option<LocalTime>,
    watch: bool,
}

impl Machine for Record {
    fn begin(&mut self, node: &Node<'_>, _: &mut Effects) {
        self.rules = (self.rules_of)(node.settings);
        self.lease = None;
        self.next_token = node.settings.first_token;
        self.newest_token = None;
        self.waiting.clear();
        self.before = self.copied();
        self.saved = None;
    }

    fn wake(&mut self, node: &Node<'_>, wake: Wake<Payload>, out: &mut Effects) {
        match wake {
            Wake::Message { from, thread, label, payload } => {
                let asker = Asker { client: from, thread, label };
                if self.rules.has_replica {
                    let before = self.copied();
                    self.hear(node, asker, payload, out);
                    if before != self.copied() {
                        self.before = before;
                    }
                } else {
                    self.hear(node, asker, payload, out);
                }
            }
            Wake::Alarm => self.note_expiry(node.now, out),
            Wake::ClockStepped => self.judge_anew(node.now, out),
            Wake::Told { fault } => self.apply_fault(node, fault, out),
            Wake::Crashed => {
                if self.rules.is_in_memory && self.saved != Some(node.now.monotonic) {
                    self.forget(node.settings, GrantEnd::StateLost, out);
                }
            }
            Wake::Restarted | Wake::Timer { .. } | Wake::Step { .. } => {}
        }
    }

    fn holds(&self, node: &Node<'_>, grant: GrantNo) -> bool {
        self.live(node.now).is_some_and(|lease| lease.grant == grant)
    }
}

impl Record {
    pub(super) fn machine(rules_of: fn(&Settings) -> Rules) -> Box<dyn Machine> {
        Box::new(Self {
            rules_of,
            rules: Rules::PLAIN,
            lease: None,
            next_token: FencingToken::default(),
            newest_token: None,
            waiting: Vec::new(),
            before: Copied::default(),
            saved: None,
        })
    }

    /// What is written. That a lease ran out is not.
    fn copied(&self) -> Copied {
        let lease = self.lease.map(|lease| Lease { is_over: false, ..lease });
        Copied { lease, next_token: self.next_token, newest_token: self.newest_token }
    }

    /// What the clock shows by which leases expire.
    fn clock(&self, now: Readings) -> LocalTime {
        match self.rules.clock {
            ClockKind::Monotonic => now.monotonic,
            ClockKind::Wall => now.wall,
        }
    }

    fn when(&self, at: LocalTime) -> When {
        match self.rules.clock {
            ClockKind::Monotonic => When::Monotonic(at),
            ClockKind::Wall => When::Wall(at),
        }
    }

    /// The lease, unless it is over.
    fn live(&self, now: Readings) -> Option<&Lease> {
        let lasts = self.rules.at_expiry == AtExpiry::CanBeTaken;
        self.lease.as_ref().filter(|it| !it.is_over && (lasts || self.is_in_time(now, it)))
    }

    fn is_in_time(&self, now: Readings, lease: &Lease) -> bool {
        lease.expires.is_none_or(|expires| self.clock(now) < expires)
    }

    /// When a lease ends that is granted or renewed now; `wall` is what its client's clock shows.
    fn expiry(&self, now: Readings, ttl: Ttl, wall: LocalTime) -> Option<LocalTime> {
        let from = if self.rules.stamped_by_client { wall } else { self.clock(now) };
        ttl.length().map(|ttl| from + ttl)
    }

    fn hear(&mut self, node: &Node<'_>, asker: Asker, payload: Payload, out: &mut Effects) {
        let now = node.now;
        match payload {
            Payload::Acquire { identity, ttl, watch, wall, .. } => {
                let expires = self.expiry(now, ttl, wall);
                let kind = RequestKind::Acquire;
                self.acquire(node, Request { asker, kind, identity, ttl, expires, watch }, out);
            }
            Payload::Renew { identity, grant, renew_as, ttl, watch, wall } => {
                let expires = self.expiry(now, ttl, wall);
                let kind = RequestKind::Renew;
                let request = Request { asker, kind, identity, ttl, expires, watch };
                match renew_as {
                    RenewAs::Reacquire => self.acquire(node, request, out),
                    RenewAs::Overwrite => self.overwrite(now, request, grant, out),
                    RenewAs::Grant => self.renew(now, request, |it| it.grant == grant, out),
                    RenewAs::Owner => self.renew(now, request, |it| it.identity == identity, out),
                }
            }
            Payload::Release { identity, grant, checks } => {
                let is_named =
                    |lease: &Lease| checks.allow(lease.identity == identity, lease.grant == grant);
                if let Some(lease) =
                    self.live(now).copied().filter(|it| is_named(it) && it.n_holds > 1)
                {
                    self.release_one_hold(now, lease, asker, out);
                } else if self.release(now, asker, is_named, checks, out) {
                    asker.answer(Payload::Released { grant }, out);
                }
            }
            Payload::Check { identity, grant } => {
                let is_named = |lease: &Lease| match self.rules.names_grant {
                    true => lease.grant == grant,
                    false => lease.identity == identity,
                };
                let holds = self.live(now).is_some_and(is_named);
                let client = asker.client;
                out.push(Effect::Note(Note::CheckAnswered { client, holds }));
                asker.answer(Payload::CheckAnswer { holds }, out);
            }
            Payload::AskNewestToken => {
                asker.answer(Payload::NewestToken { token: self.newest_token }, out);
            }
            _ => {}
        }
    }

    fn acquire(&mut self, node: &Node<'_>, request: Request, out: &mut Effects) {
        let Request { asker, kind, identity, expires, .. } = request;
        let mut n_holds = 1;
        if let Some(lease) = self.live(node.now) {
            let is_own = self.rules.is_reentrant && lease.identity == identity && !lease.is_broken;
            if !is_own && self.is_in_time(node.now, lease) {
                self.refuse(node.now, asker, kind, lease.expires, out);
                return;
            }
            n_holds += if is_own && self.rules.counts_holds { lease.n_holds } else { 0 };
            self.end(if is_own { GrantEnd::Reacquired } else { GrantEnd::Takeover }, out);
        } else {
            // Somebody asks: only now does the service notice that a lease ran out.
            self.note_expiry(node.now, out);
        }
        if let Some(lease) = self.lease.as_ref().filter(|lease| lease.client != asker.client) {
            tell_of_loss(lease, out);
        }
        let grant = node.next_grant();
        let token = Some(self.next_token).filter(|_| self.rules.has_tokens);
        self.newest_token = token;
        self.next_token = FencingToken(self.next_token.0.saturating_add(1));
        let client = asker.client;
        self.lease = Some(Lease { n_holds, ..Lease::new(grant, request) });
        self.note_until(Note::Granted { grant, client, token }, expires, out);
        asker.answer(Payload::Granted { grant, token }, out);
    }

    /// Somebody else holds the lease.
    fn refuse(
        &mut self,
        now: Readings,
        asker: Asker,
        request: RequestKind,
        expires: Option<LocalTime>,
        out: &mut Effects,
    ) {
        let (client, why) = (asker.client, Refusal::Held);
        let Some(expires) = expires.filter(|_| self.rules.tells_waiters) else {
            asker.refuse(request, why, out);
            return;
        };
        if !self.waiting.contains(&client) {
            self.waiting.push(client);
        }
        out.push(Effect::Note(Note::Refused { client, request, why }));
        let left = (expires.micros() - self.clock(now).micros()).max(0) as u64;
        asker.answer(Payload::HeldFor { left: Duration::from_micros(left) }, out);
    }

    fn renew(
        &mut self,
        now: Readings,
        request: Request,
        is_named: impl Fn(&Lease) -> bool,
        out: &mut Effects,
    ) {
        let comes_back = self.rules.at_expiry == AtExpiry::CanComeBack;
        let was_live = self.live(now).is_some();
        let renewable = |it: &Lease| is_named(it) && !it.is_broken && (was_live || comes_back);
        let Some(lease) = self.lease.filter(renewable) else {
            request.asker.refuse(request.kind, self.why_not(is_named), out);
            return;
        };
        let grant = lease.grant;
        self.note_expiry(now, out);
        self.lease = Some(Lease { expires: request.expires, is_over: false, ..lease });
        let note = if was_live { Note::Renewed { grant } } else { Note::GrantRevived { grant } };
        self.note_until(note, request.expires, out);
        request.asker.answer(Payload::Renewed { grant }, out);
    }

    /// Writes the record without looking who holds it: the old grant holds again.
    fn overwrite(&mut self, now: Readings, request: Request, grant: GrantNo, out: &mut Effects) {
        let Request { asker, expires, .. } = request;
        let was_live = self.live(now).copied();
        let note = if was_live.is_some_and(|lease| lease.grant == grant) {
            Note::Renewed { grant }
        } else {
            if let Some(lease) = was_live {
                self.end(GrantEnd::Takeover, out);
                tell_of_loss(&lease, out);
            } else {
                self.note_expiry(now, out);
            }
            Note::GrantRevived { grant }
        };
        self.lease = Some(Lease::new(grant, request));
        self.note_until(note, expires, out);
        asker.answer(Payload::Renewed { grant }, out);
    }

    /// Its holder was granted the lock several times, and releases it once. That counts as a renewal.
    fn release_one_hold(&mut self, now: Readings, lease: Lease, asker: Asker, out: &mut Effects) {
        let (grant, token) = (lease.grant, self.newest_token);
        let expires = lease.ttl.length().map(|ttl| self.clock(now) + ttl);
        self.lease = Some(Lease { expires, n_holds: lease.n_holds - 1, ..lease });
        self.note_until(Note::Renewed { grant }, expires, out);
        asker.answer(Payload::StillHeld { grant, token }, out);
    }

    /// Frees the lock, if the one who asks may; false if not, which is told.
    fn release(
        &mut self,
        now: Readings,
        asker: Asker,
        is_named: impl Fn(&Lease) -> bool,
        checks: ReleaseChecks,
        out: &mut Effects,
    ) -> bool {
        if let Some(lease) = self.live(now).copied().filter(&is_named) {
            self.end(GrantEnd::Release, out);
            // Nobody is to be told of its loss later.
            self.lease = None;
            for client in self.waiting.drain(..) {
                tell_client(client, lease.grant.0.get() as u16, Payload::LockFree, out);
            }
            if lease.client != asker.client {
                tell_of_loss(&lease, out);
            }
        } else if self.rules.at_expiry == AtExpiry::CanComeBack
            && self.lease.is_some_and(|it| is_named(&it))
        {
            // It is over, and now it cannot come back.
            self.lease = None;
        } else if checks != ReleaseChecks::Nothing {
            asker.refuse(RequestKind::Release, self.why_not(is_named), out);
            return false;
        }
        // Where nothing is compared, freeing what is free needs no permission.
        true
    }

    /// Why a request is refused that names no live lease.
    fn why_not(&self, is_named: impl Fn(&Lease) -> bool) -> Refusal {
        let is_expired = self.lease.as_ref().is_some_and(is_named);
        if is_expired { Refusal::Expired } else { Refusal::NotHolder }
    }

    /// Notes that the lease is over, if its time is up and that was not noted before.
    fn note_expiry(&mut self, now: Readings, out: &mut Effects) {
        if self.live(now).is_none() {
            let is_broken = self.lease.is_some_and(|lease| lease.is_broken);
            self.end(if is_broken { GrantEnd::AdminRelease } else { GrantEnd::Expiry }, out);
        }
    }

    /// After the wall clock was set, a lease may be over early, or an expired one may hold again.
    fn judge_anew(&mut self, now: Readings, out: &mut Effects) {
        let Some(mut lease) = self.lease.filter(|_| self.rules.clock == ClockKind::Wall) else {
            return;
        };
        if lease.is_over && self.rules.at_expiry == AtExpiry::Vanishes {
            return;
        }
        let is_early = lease.expires.is_none_or(|expires| now.wall < expires);
        match (lease.is_over, is_early) {
            (false, false) => self.end(GrantEnd::Expiry, out),
            (false, true) => self.watch_for(lease.expires, out),
            (true, true) => {
                lease.is_over = false;
                self.lease = Some(lease);
                self.note_until(Note::GrantRevived { grant: lease.grant }, lease.expires, out);
            }
            (true, false) => {}
        }
    }

    /// Ends the lease, if it is not over already. Its record stays.
    fn end(&mut self, by: GrantEnd, out: &mut Effects) {
        if let Some(lease) = self.lease.as_mut().filter(|lease| !lease.is_over) {
            lease.is_over = true;
            out.push(Effect::Note(Note::GrantEnded { grant: lease.grant, by }));
            out.push(Effect::CancelAlarm);
        }
    }

    fn apply_fault(&mut self, node: &Node<'_>, fault: u16, out: &mut Effects) {
        let by = match node.settings.fault(fault) {
            word if word == RESTART_WITHOUT_STATE.word => GrantEnd::StateLost,
            word if word == EVICT.word => GrantEnd::Evicted,
            word if word == ADMIN_RELEASE.word => GrantEnd::AdminRelease,
            word if word == DELETE_RECORD.word => GrantEnd::RecordDeleted,
            word if word == FAILOVER.word => return self.fail_over(node.now, out),
            word if word == BREAK_LEASE.word => return self.break_lease(node, out),
            // A plain restart changes nothing: the record is on disk.
            _ => {
                self.saved = Some(node.now.monotonic);
                return;
            }
        };
        self.forget(node.settings, by, out);
    }

    /// Loses the record, and with some faults the counter.
    fn forget(&mut self, settings: &Settings, by: GrantEnd, out: &mut Effects) {
        let before = self.lease.filter(|lease| !lease.is_over);
        self.end(by, out);
        self.lease = None;
        if matches!(by, GrantEnd::StateLost | GrantEnd::RecordDeleted) {
            self.next_token = settings.first_token;
            self.newest_token = None;
        }
        // What is lost silently is told to nobody.
        if matches!(by, GrantEnd::AdminRelease | GrantEnd::RecordDeleted)
            && let Some(lease) = before
        {
            tell_of_loss(&lease, out);
        }
    }

    /// A replica takes over that does not have the last write.
    fn fail_over(&mut self, now: Readings, out: &mut Effects) {
        self.note_expiry(now, out);
        let was = self.live(now).copied();
        let Copied { lease, next_token, newest_token } = self.before;
        let is_same = |lease: &Lease| was.is_some_and(|was| was.grant == lease.grant);
        if !lease.as_ref().is_some_and(is_same) {
            self.end(GrantEnd::StateLost, out);
        }
        (self.next_token, self.newest_token) = (next_token, newest_token);
        // The end of an older lease was noted before the next one was granted.
        self.lease = lease.map(|lease| Lease { is_over: !is_same(&lease), ..lease });
        match lease.filter(|lease| self.is_in_time(now, lease)) {
            Some(lease) if is_same(&lease) => {
                self.watch_for(lease.expires, out);
            }
            // Its release, or what came after it, is forgotten.
            Some(lease) => {
                self.lease = Some(lease);
                self.note_until(Note::GrantRevived { grant: lease.grant }, lease.expires, out);
            }
            None => self.end(GrantEnd::Expiry, out),
        }
    }

    /// An administrator ends the lease, which takes as long as the system's settings say.
    fn break_lease(&mut self, node: &Node<'_>, out: &mut Effects) {
        let Some(lease) = self.live(node.now) else {
            self.lease = None;
            return;
        };
        let period = match node.settings.value(BREAK_PERIOD) {
            Some(Value::Duration(period)) => Some(self.clock(node.now) + period),
            _ => None,
        };
        let ends = [period, lease.expires].into_iter().flatten().min();
        let expires = ends.or(Some(self.clock(node.now)));
        self.lease = Some(Lease { expires, is_broken: true, ..*lease });
        self.watch_for(expires, out);
        self.note_expiry(node.now, out);
    }

    /// Notes a grant with its expiry, and has that noted too when it comes.
    fn note_until(&self, note: Note, expires: Option<LocalTime>, out: &mut Effects) {
        let expires = expires.filter(|_| self.rules.at_expiry != AtExpiry::CanBeTaken);
        out.push(match expires {
            Some(at) => Effect::NoteUntil(note, self.when(at)),
            None => Effect::Note(note),
        });
        self.watch_for(expires, out);
    }

    fn watch_for(&self, expires: Option<LocalTime>, out: &mut Effects) {
        out.push(match expires {
            Some(at) => Effect::SetAlarm { when: self.when(at) },
            None => Effect::CancelAlarm,
        });
    }
}

/// Tells the client of a lease that is over, if it wants to know.
fn tell_of_loss(lease: &Lease, out: &mut Effects) {
    if lease.watch {
        let (n, payload) = (lease.grant.0.get() as u16, Payload::LeaseLost { grant: lease.grant });
        tell_client(lease.client, n, payload, out);
    }
}

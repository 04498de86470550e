//! Sessions, and one lock that belongs to one of them.
//!
//! A client opens a session when it asks for the lock, keeps it alive while it waits and while it
//! works, and closes it with its release. When the session of a holder ends, the lock goes on to the
//! next; that is always somewhat later than the TTL says. What differs from system to system is in
//! [`Rules`].

use crate::id::{FencingToken, GrantNo, IdentityId};
use crate::kernel::{Effect, Readings, Thread, Wake, When};
use crate::lease::{
    Asker, Effects, FaultEffect, Machine, Node, ServiceFault, Settings, tell_client,
};
use crate::protocol::{GrantEnd, MessageName, Note, Payload, Refusal, RequestKind, Ttl};
use crate::time::{Duration, LocalTime};

pub(super) const LEADER_CHANGE: ServiceFault = ServiceFault {
    word: "leader-change",
    title: "change of the lock service's leader",
    about: "another of its servers becomes the leader, and every session has its whole time again; \
        with `for` there is no leader for so long",
    effect: FaultEffect::Restart,
    forgets_tokens: false,
};

pub(super) const OLD_LEADER: ServiceFault = ServiceFault {
    word: "old-leader",
    title: "old leader that still answers",
    about: "another of its servers becomes the leader, but the old one does not notice: it goes on \
        saying yes to the holder's renewals, which no longer count, until the next `leader-change` \
        or `restart`",
    effect: FaultEffect::Tell,
    forgets_tokens: false,
};

/// What tells one such system from another.
#[derive(Clone, Copy, Debug)]
pub(super) struct Rules {
    /// The shortest and the longest TTL that it gives.
    pub(super) ttl: [Duration; 2],
    /// Its TTLs are multiples of this.
    pub(super) unit: Duration,
    /// How many TTLs after the last renewal a session ends.
    pub(super) lasts: u64,
    /// It looks for sessions to end at the multiples of this.
    pub(super) looks_every: Duration,
    /// It notes by its wall clock when to look for a session, and where that was too early, looks again
    /// after so long. None: it notes that by the clock that is never set.
    pub(super) looks_again: Option<Duration>,
    /// How much longer than usual a session lasts that a new leader has taken over.
    pub(super) extra: Duration,
    /// Whether a renewal still counts between the end of the TTL and that of the session.
    pub(super) renews_after_ttl: bool,
    /// Whether a renewal that comes too late is answered with a yes, though it changes nothing.
    pub(super) says_yes_too_late: bool,
    /// Whether clients get the lock in the order in which they asked. Otherwise all who wait are
    /// told when it is free, and the first to ask has it.
    pub(super) in_line: bool,
    /// For how long nobody gets a lock that its holder has not released.
    pub(super) lock_delay: Duration,
    /// How long it takes until most of its servers have written that a session is over. Only then is
    /// the lock free and a lock-delay known.
    pub(super) writes_for: Duration,
    /// Where its tokens come from.
    pub(super) tokens: Tokens,
    /// Whether the lock's own counter goes with a session that ends while it holds the lock.
    pub(super) deletes_counter: bool,
    /// How often it looks whether the lock is out of use, and then deletes its counter.
    pub(super) tidies_every: Duration,
    /// Whether a client that took the lock several times must release it as often.
    pub(super) counts_holds: bool,
    /// Whether clients that watch their lock take a change of the leader for its loss: the request with
    /// which they watch fails then.
    pub(super) watches_fail: bool,
    /// Whether a new session is a change to the store.
    pub(super) counts_sessions: bool,
    /// Whether a new leader begins to count changes at the next multiple of 2^32.
    pub(super) has_epochs: bool,
}

impl Rules {
    /// The TTL for a client that asks for this one: in whole units, and within the bounds.
    fn gives(&self, asked: Ttl) -> Ttl {
        let Some(asked) = asked.length() else { return asked };
        let [least, most] = self.ttl;
        let unit = self.unit.micros().max(1);
        let whole = Duration::from_micros(asked.micros().div_ceil(unit) * unit);
        Ttl::After(whole.clamp(least, most))
    }
}

/// What a token is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Tokens {
    /// The number of the change to the store that asked for the lock.
    OfStore,
    /// A counter that belongs to the lock, and begins again when that is deleted.
    OfLock,
    /// The same number for everybody.
    Constant,
}

/// One session, and what it has of the lock.
#[derive(Clone, Copy, Debug)]
struct Session {
    identity: IdentityId,
    /// Its client's last request for the lock, which is answered when it is its turn.
    asker: Asker,
    watch: bool,
    ttl: Ttl,
    /// When its client was heard last.
    heard: LocalTime,
    /// When to look whether it is over, where that is noted by the wall clock: the time there, and the
    /// monotonic clock's at which that will come.
    look: [LocalTime; 2],
    part: Part,
    /// Its number in the queue: that of the change that put it there.
    queue_number: u64,
    token: FencingToken,
    grant: Option<GrantNo>,
    /// How often its client took the lock without releasing it.
    n_holds: u32,
    /// A renewal that came too late. It is answered when the session has ended.
    too_late: Option<Asker>,
}

/// What a session has of the lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Part {
    Nothing,
    Waits,
    /// It was told to ask again, and has not done so yet.
    Called,
    /// It asked while the end of the holder's session was being written, and is served after that.
    Behind {
        waits: bool,
    },
    Holds,
}

/// The state machine of such a lock service.
#[derive(Clone, Debug)]
pub(super) struct Sessions {
    usual: &'static Rules,
    /// Changes the usual rules as the scenario's settings say.
    adjust: fn(&Settings, &mut Rules),
    rules: Rules,
    /// In the order in which they were opened.
    sessions: Vec<Session>,
    /// Until when nobody gets the lock.
    delayed_until: Option<LocalTime>,
    /// How many changes there were to the store, also by resources that live in it.
    n_changes: u64,
    /// The lock's own counter.
    n_of_lock: u64,
    newest_token: Option<FencingToken>,
    /// When somebody last had or wanted the lock.
    last_used: LocalTime,
    n_events: u16,
    /// Whether the next leader is the server that led before, and reads its log again.
    is_same_server: bool,
    /// Whose renewals a server answers that was the leader and does not know that it no longer is.
    at_old_leader: Option<GrantNo>,
}

mod slot {
    /// A session is to end.
    pub(super) const END: u8 = 0;
    /// A leader begins its work.
    pub(super) const LEADER: u8 = 1;
}

impl Machine for Sessions {
    fn begin(&mut self, node: &Node<'_>, _: &mut Effects) {
        self.rules = self.rules_with(node.settings);
        self.sessions.clear();
        self.delayed_until = None;
        self.n_of_lock = self.first_of_lock(node);
        // Who gets the first token opens a session before.
        let n_before = u64::from(self.rules.counts_sessions);
        self.n_changes = node.settings.first_token.0.saturating_sub(n_before);
        self.newest_token = None;
        self.last_used = node.now.monotonic;
        self.n_events = 0;
        self.is_same_server = true;
        self.at_old_leader = None;
    }

    fn wake(&mut self, node: &Node<'_>, wake: Wake<Payload>, out: &mut Effects) {
        match wake {
            Wake::Message { from, thread, label, payload } => {
                self.hear(node, Asker { client: from, thread, label }, payload, out);
            }
            Wake::Timer { slot: slot::END } => self.end_the_silent(node, out),
            Wake::Timer { .. } | Wake::Restarted => self.begin_to_lead(node, out),
            Wake::Told { fault } => self.apply_fault(node, node.settings.fault(fault), out),
            Wake::ClockStepped if self.rules.looks_again.is_some() => {
                for session in &mut self.sessions {
                    session.look_at(&self.rules, node.now, session.look[0]);
                }
            }
            Wake::Alarm | Wake::ClockStepped | Wake::Crashed | Wake::Step { .. } => return,
        }
        let ends = self.sessions.iter().filter_map(|session| self.is_over_at(session));
        out.push(match ends.min() {
            Some(at) => timer(slot::END, at),
            None => Effect::CancelTimer { slot: slot::END },
        });
    }

    /// A transaction on the holder's entry. It succeeds as long as that is there, whatever the TTL says.
    fn holds(&self, _: &Node<'_>, grant: GrantNo) -> bool {
        self.holder().is_some_and(|index| self.sessions[index].grant == Some(grant))
    }

    fn store_changed(&mut self) {
        self.change();
    }

    fn gives(&self, settings: &Settings, asked: Ttl) -> Ttl {
        self.rules_with(settings).gives(asked)
    }

    fn frees_after(&self, settings: &Settings, ttl: Duration) -> Duration {
        let rules = self.rules_with(settings);
        let ttl = ttl.clamp(rules.ttl[0], rules.ttl[1]) + rules.unit;
        let late = rules.looks_every + rules.extra + rules.writes_for;
        ttl.times(rules.lasts) + late + rules.lock_delay
    }
}

impl Sessions {
    pub(super) fn machine(
        usual: &'static Rules,
        adjust: fn(&Settings, &mut Rules),
    ) -> Box<dyn Machine> {
        Box::new(Self {
            usual,
            adjust,
            rules: *usual,
            sessions: Vec::new(),
            delayed_until: None,
            n_changes: 0,
            n_of_lock: 0,
            newest_token: None,
            last_used: LocalTime::default(),
            n_events: 0,
            is_same_server: true,
            at_old_leader: None,
        })
    }

    /// The rules of a server with these settings.
    fn rules_with(&self, settings: &Settings) -> Rules {
        let mut rules = *self.usual;
        (self.adjust)(settings, &mut rules);
        rules
    }

    fn holder(&self) -> Option<usize> {
        self.sessions.iter().position(|session| session.part == Part::Holds)
    }

    /// When it is decided that a session ends, if its client stays silent.
    fn ends(&self, session: &Session) -> Option<LocalTime> {
        let length = session.ttl.length()?.times(self.rules.lasts);
        Some(match self.rules.looks_again {
            Some(_) => session.look[1],
            None => (session.heard + length).next_multiple(self.rules.looks_every),
        })
    }

    /// When that is written, and takes effect.
    fn is_over_at(&self, session: &Session) -> Option<LocalTime> {
        Some(self.ends(session)? + self.rules.writes_for)
    }

    /// Where the lock's own counter begins: at 0, if it counts the entries of a folder.
    fn first_of_lock(&self, node: &Node<'_>) -> u64 {
        if self.rules.counts_sessions { 0 } else { node.settings.first_token.0 }
    }

    /// Counts a change to the store, and returns its number.
    fn change(&mut self) -> u64 {
        let number = self.n_changes;
        self.n_changes = number.saturating_add(1);
        number
    }

    fn hear(&mut self, node: &Node<'_>, asker: Asker, payload: Payload, out: &mut Effects) {
        match payload {
            Payload::Acquire { identity, ttl, watch, waits, .. } => {
                let known = self.sessions.iter().position(|it| it.identity == identity);
                let index = known.unwrap_or(self.sessions.len());
                if known.is_none() {
                    let ttl = self.give(asker, ttl, out);
                    if self.rules.counts_sessions {
                        self.change();
                    }
                    let mut session = Session {
                        identity,
                        asker,
                        watch,
                        ttl,
                        heard: LocalTime::default(),
                        look: [LocalTime::default(); 2],
                        part: Part::Nothing,
                        queue_number: 0,
                        token: FencingToken::default(),
                        grant: None,
                        n_holds: 0,
                        too_late: None,
                    };
                    session.hear(&self.rules, node.now);
                    self.sessions.push(session);
                }
                let session = &mut self.sessions[index];
                let before = std::mem::replace(&mut session.asker, asker);
                // A request that is repeated because its answer was lost takes the lock only once.
                let step = |asker: Asker| MessageName::from_label(asker.label).n;
                if session.part == Part::Holds && step(before) != step(asker) {
                    session.n_holds += 1;
                }
                self.acquire(node, index, waits, out);
            }
            // Anything else needs a majority, so the client soon asks another server.
            Payload::Renew { grant, .. } if self.at_old_leader == Some(grant) => {
                asker.answer(Payload::Renewed { grant }, out);
            }
            Payload::Renew { grant, .. } => {
                self.renew(node, asker, self.session_of(grant), false, out);
            }
            Payload::KeepPlace { identity } => {
                self.renew(node, asker, self.last_of(asker, identity), true, out);
            }
            Payload::Withdraw { identity } => {
                if let Some(index) = self.last_of(asker, identity) {
                    self.close(node, index, GrantEnd::Release, out);
                }
            }
            Payload::Release { grant, .. } => {
                if let Some(index) = self.session_of(grant) {
                    let session = &mut self.sessions[index];
                    if self.rules.counts_holds && session.n_holds > 1 {
                        session.n_holds -= 1;
                        let token = Some(session.token);
                        asker.answer(Payload::StillHeld { grant, token }, out);
                        return;
                    }
                    self.close(node, index, GrantEnd::Release, out);
                }
                // It deletes its own entry. Not to find it is no error.
                asker.answer(Payload::Released { grant }, out);
            }
            Payload::Check { grant, .. } => {
                let index = self.session_of(grant);
                let holds = index.is_some_and(|it| self.sessions[it].part == Part::Holds);
                out.push(Effect::Note(Note::CheckAnswered { client: asker.client, holds }));
                asker.answer(Payload::CheckAnswer { holds }, out);
            }
            Payload::AskNewestToken => {
                asker.answer(Payload::NewestToken { token: self.newest_token }, out);
            }
            _ => {}
        }
    }

    /// The session that was given that grant.
    fn session_of(&self, grant: GrantNo) -> Option<usize> {
        self.sessions.iter().position(|session| session.grant == Some(grant))
    }

    /// The last session of a client: one that was restarted does not know those before.
    fn last_of(&self, asker: Asker, identity: IdentityId) -> Option<usize> {
        let is_its = |it: &Session| it.identity == identity && it.asker.client == asker.client;
        self.sessions.iter().rposition(is_its)
    }

    /// The TTL that a client gets, which is told if it is not the one that it asked for.
    fn give(&self, asker: Asker, asked: Ttl, out: &mut Effects) -> Ttl {
        let given = self.rules.gives(asked);
        if given != asked {
            tell_client(asker.client, 0, Payload::TtlGiven { ttl: given }, out);
        }
        given
    }

    fn acquire(&mut self, node: &Node<'_>, index: usize, waits: bool, out: &mut Effects) {
        let now = node.now.monotonic;
        let holder = self.holder();
        let is_held = holder.is_some();
        let is_ending =
            holder.and_then(|it| self.ends(&self.sessions[it])).is_some_and(|at| at <= now);
        let is_delayed = self.delayed_until.is_some_and(|until| now < until);
        let Session { asker, part, grant, token, .. } = self.sessions[index];
        match (part, grant) {
            // It asks again in the same session: the lock is its own already.
            (Part::Holds, Some(grant)) => {
                asker.answer(Payload::Granted { grant, token: Some(token) }, out);
            }
            (Part::Waits, _) => asker.answer(Payload::Queued, out),
            _ if !is_held && !is_delayed => {
                self.enter(now, index);
                self.grant(node, index, out);
            }
            // There is no lock-delay yet, and whether the lock is free is decided when the request is
            // written: after the end of the session.
            _ if is_ending && !is_delayed && !self.rules.in_line => {
                self.sessions[index].queue_number = self.change();
                self.sessions[index].part = Part::Behind { waits };
            }
            _ if !waits => {
                self.sessions.remove(index);
                let why = if is_held { Refusal::Held } else { Refusal::LockDelay };
                asker.refuse(RequestKind::Acquire, why, out);
            }
            _ if is_held => {
                let mut token = None;
                if self.rules.in_line {
                    self.enter(now, index);
                    token = Some(self.sessions[index].token);
                }
                self.sessions[index].part = Part::Waits;
                out.push(Effect::Note(Note::Queued {
                    client: asker.client,
                    token,
                    in_line: self.rules.in_line,
                }));
                asker.answer(Payload::Queued, out);
            }
            _ => {
                // Its client asks again by itself, and so keeps the session alive.
                let session = &mut self.sessions[index];
                session.part = Part::Nothing;
                session.hear(&self.rules, node.now);
                asker.refuse(RequestKind::Acquire, Refusal::LockDelay, out);
            }
        }
    }

    /// Writes a session's entry for the lock: that puts it into the queue, and is its token.
    fn enter(&mut self, now: LocalTime, index: usize) {
        let every = self.rules.tidies_every;
        let is_unused = self.sessions.iter().all(|session| session.part == Part::Nothing);
        if every > Duration::ZERO && is_unused && self.last_used.next_multiple(every) <= now {
            self.n_of_lock = 0;
        }
        let change = self.change();
        let session = &mut self.sessions[index];
        session.queue_number = change;
        session.token = FencingToken(match self.rules.tokens {
            Tokens::OfStore => change,
            Tokens::OfLock => self.n_of_lock,
            Tokens::Constant => 0,
        });
        self.n_of_lock = self.n_of_lock.saturating_add(1);
    }

    fn grant(&mut self, node: &Node<'_>, index: usize, out: &mut Effects) {
        let grant = node.next_grant();
        let session = &mut self.sessions[index];
        (session.part, session.grant, session.n_holds) = (Part::Holds, Some(grant), 1);
        let (client, token) = (session.asker.client, Some(session.token));
        session.note(Note::Granted { grant, client, token }, out);
        session.asker.answer(Payload::Granted { grant, token }, out);
        self.newest_token = token;
    }

    /// Keeps a session alive. Who only keeps its place in the queue hears what it may have missed.
    fn renew(
        &mut self,
        node: &Node<'_>,
        asker: Asker,
        index: Option<usize>,
        keeps_place: bool,
        out: &mut Effects,
    ) {
        let Some(index) = index else {
            asker.refuse(RequestKind::Renew, Refusal::Expired, out);
            return;
        };
        let (now, rules, session) = (node.now.monotonic, self.rules, self.sessions[index]);
        let until = match rules.renews_after_ttl {
            true => self.ends(&session),
            false => session.ttl.length().map(|ttl| session.heard + ttl),
        };
        let session = &mut self.sessions[index];
        if until.is_none_or(|until| now < until) {
            session.hear(&rules, node.now);
        } else if !rules.says_yes_too_late {
            session.too_late = Some(asker);
            return;
        }
        let answer = match (session.part, session.grant) {
            (Part::Waits | Part::Nothing, _) if keeps_place => Payload::Queued,
            (Part::Called, _) => Payload::LockFree,
            (Part::Holds, Some(grant)) if keeps_place => {
                Payload::Granted { grant, token: Some(session.token) }
            }
            (_, Some(grant)) => Payload::Renewed { grant },
            _ => return,
        };
        if let (Part::Holds, Some(grant)) = (session.part, session.grant) {
            session.note(Note::Renewed { grant }, out);
        }
        asker.answer(answer, out);
    }

    /// Ends the sessions whose time is up.
    fn end_the_silent(&mut self, node: &Node<'_>, out: &mut Effects) {
        if let Some(again) = self.rules.looks_again {
            let now = node.now;
            let is_early = |it: &Session| {
                let end = it.ttl.length().map(|ttl| it.heard + ttl);
                it.look[1] <= now.monotonic && end.is_some_and(|end| now.monotonic < end)
            };
            // The look that comes exactly then is not too early.
            let again = again.saturating_sub(Duration::from_micros(1));
            for session in self.sessions.iter_mut().filter(|session| is_early(session)) {
                session.look_at(&self.rules, now, now.wall + again);
            }
        }
        let is_over = |machine: &Self, it: &Session| {
            machine.is_over_at(it).is_some_and(|at| at <= node.now.monotonic)
        };
        // Those who wait come first, so that none of them gets the lock in passing.
        for index in (0..self.sessions.len()).rev() {
            if self.sessions[index].part != Part::Holds && is_over(self, &self.sessions[index]) {
                self.close(node, index, GrantEnd::Expiry, out);
            }
        }
        if let Some(index) = self.holder().filter(|it| is_over(self, &self.sessions[*it])) {
            self.close(node, index, GrantEnd::Expiry, out);
        }
    }

    /// Ends a session. What it had of the lock goes with it.
    fn close(&mut self, node: &Node<'_>, index: usize, by: GrantEnd, out: &mut Effects) {
        let session = self.sessions.remove(index);
        if let Some(asker) = session.too_late {
            asker.refuse(RequestKind::Renew, Refusal::Expired, out);
        }
        match session.part {
            Part::Holds => self.free(node, session, by, out),
            Part::Waits | Part::Called => {
                self.change();
                out.push(Effect::Note(Note::Unqueued { client: session.asker.client }));
            }
            Part::Nothing | Part::Behind { .. } => {}
        }
    }

    /// Notes that a session no longer holds the lock, and gives it on.
    fn free(&mut self, node: &Node<'_>, session: Session, by: GrantEnd, out: &mut Effects) {
        let Some(grant) = session.grant else { return };
        let now = node.now.monotonic;
        out.push(Effect::Note(Note::GrantEnded { grant, by }));
        self.change();
        self.last_used = now;
        let (is_deleted, is_session_over) = (
            by == GrantEnd::RecordDeleted,
            matches!(by, GrantEnd::Expiry | GrantEnd::AdminRelease),
        );
        let is_told = session.watch && self.at_old_leader != Some(grant);
        if is_told && (is_deleted || is_session_over) {
            self.tell(session.asker, Payload::LeaseLost { grant }, out);
        }
        if is_deleted || is_session_over && self.rules.deletes_counter {
            self.n_of_lock = self.first_of_lock(node);
        }
        if is_session_over {
            self.delay(now, out);
        }
        if self.rules.in_line && !is_deleted {
            let waiting = self.sessions.iter().enumerate().filter(|(_, it)| it.part == Part::Waits);
            if let Some((next, _)) = waiting.min_by_key(|(_, it)| it.queue_number) {
                self.grant(node, next, out);
            }
            return;
        }
        self.serve_those_behind(node, out);
        for index in 0..self.sessions.len() {
            if self.sessions[index].part == Part::Waits {
                self.sessions[index].part = Part::Called;
                self.tell(self.sessions[index].asker, Payload::LockFree, out);
            }
        }
    }

    /// Decides about requests that were let through before the session was over. The first of them has
    /// the lock, whatever lock-delay there is by now.
    fn serve_those_behind(&mut self, node: &Node<'_>, out: &mut Effects) {
        let behind = self.sessions.iter().enumerate();
        let behind = behind.filter(|(_, it)| matches!(it.part, Part::Behind { .. }));
        if let Some((first, _)) = behind.min_by_key(|(_, it)| it.queue_number) {
            self.enter(node.now.monotonic, first);
            self.grant(node, first, out);
        }
        for index in (0..self.sessions.len()).rev() {
            if let Part::Behind { waits } = self.sessions[index].part {
                self.sessions[index].part = Part::Nothing;
                self.acquire(node, index, waits, out);
            }
        }
    }

    fn tell(&mut self, asker: Asker, payload: Payload, out: &mut Effects) {
        self.n_events = self.n_events.wrapping_add(1);
        tell_client(asker.client, self.n_events, payload, out);
    }

    /// From now on, nobody gets the lock for a while.
    fn delay(&mut self, now: LocalTime, out: &mut Effects) {
        if self.rules.lock_delay > Duration::ZERO {
            let until = now + self.rules.lock_delay;
            self.delayed_until = Some(until);
            out.push(Effect::NoteUntil(Note::LockDelayed, When::Monotonic(until)));
        }
    }

    /// A leader begins its work: it does not know when the sessions were heard last.
    fn begin_to_lead(&mut self, node: &Node<'_>, out: &mut Effects) {
        let now = node.now.monotonic;
        for session in &mut self.sessions {
            session.hear(&self.rules, node.now);
            session.heard = now + self.rules.extra;
            session.look_at(&self.rules, node.now, session.look[0] + self.rules.extra);
            if let (Part::Holds, Some(grant)) = (session.part, session.grant) {
                session.note(Note::Rearmed { grant }, out);
            }
        }
        let watching = self.sessions.iter().filter(|it| self.rules.watches_fail && it.watch);
        let failed: Vec<_> = watching
            .filter(|it| it.part == Part::Holds)
            .filter_map(|it| Some((it.asker, Payload::WatchFailed { grant: it.grant? })))
            .collect();
        for (asker, payload) in failed {
            self.tell(asker, payload, out);
        }
        if self.rules.has_epochs {
            self.n_changes = ((self.n_changes >> 32) + 1) << 32;
        }
        // Its log says that there was a delay, and not when.
        if std::mem::replace(&mut self.is_same_server, true) && self.delayed_until.is_some() {
            self.delay(now, out);
        }
    }

    fn apply_fault(&mut self, node: &Node<'_>, fault: &str, out: &mut Effects) {
        if fault == "delete-parent" {
            // Somebody opens a session, deletes the folder, makes it anew, and closes the session.
            self.n_changes = self.n_changes.saturating_add(4);
        }
        match (fault, self.holder()) {
            ("restart" | "leader-change" | "old-leader", holder) => {
                self.is_same_server = fault == "restart";
                let at_old_leader = holder.filter(|_| fault == OLD_LEADER.word);
                self.at_old_leader = at_old_leader.and_then(|place| self.sessions[place].grant);
                // If it is down for a while, the work begins after that, and this timer is forgotten.
                out.push(timer(slot::LEADER, node.now.monotonic + Duration::from_micros(1)));
            }
            ("admin-release", Some(index)) => self.close(node, index, GrantEnd::AdminRelease, out),
            ("evict", Some(index)) => self.delete(node, index, GrantEnd::Evicted, out),
            ("delete-record" | "delete-parent", Some(index)) => {
                self.delete(node, index, GrantEnd::RecordDeleted, out);
            }
            ("delete-record" | "delete-parent", None) => {
                self.n_of_lock = self.first_of_lock(node);
            }
            _ => {}
        }
    }

    /// Deletes the holder's entry. Its session lives on.
    fn delete(&mut self, node: &Node<'_>, index: usize, by: GrantEnd, out: &mut Effects) {
        self.sessions[index].part = Part::Nothing;
        self.free(node, self.sessions[index], by, out);
    }
}

impl Session {
    /// Its client was heard: it has its whole time again.
    fn hear(&mut self, rules: &Rules, now: Readings) {
        self.heard = now.monotonic;
        if let Some(ttl) = self.ttl.length() {
            self.look_at(rules, now, now.wall + ttl.times(rules.lasts));
        }
    }

    /// Notes by the wall clock when to look whether it is over.
    fn look_at(&mut self, rules: &Rules, now: Readings, wall: LocalTime) {
        let comes = now.monotonic + wall.since(now.wall);
        self.look = [wall, comes.next_multiple(rules.looks_every)];
    }

    /// Notes something that gives it its whole TTL.
    fn note(&self, note: Note, out: &mut Effects) {
        out.push(match self.ttl.length() {
            Some(ttl) => Effect::NoteUntil(note, When::Monotonic(self.heard + ttl)),
            None => Effect::Note(note),
        });
    }
}

fn timer(slot: u8, at: LocalTime) -> Effect<Payload, Note> {
    Effect::SetTimer { slot, thread: Thread::Any, when: When::Monotonic(at) }
}

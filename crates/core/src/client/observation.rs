//! A lock that clients judge themselves: the lock service only stores its record.
//!
//! A client reads the record, remembers since when it has looked the same, by its own clock, and
//! takes it over when that is a whole lease ago. The holder gives up by its own clock, too.

use crate::client::Client;
use crate::client::state::{Context, Effects, Holding, Pending};
use crate::kernel::{Label, Readings};
use crate::protocol::{JudgesBy, LockRecord, LossSign, Payload, RecordWrite, RenewAs, RequestKind};
use crate::time::LocalTime;

/// The state of the record that a client has seen last.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Sighting {
    version: Option<Label>,
    /// When it saw that state first, on its monotonic clock.
    since: LocalTime,
}

impl Client {
    /// Remembers the record, and says whether this client may write into it. `asked` is when it
    /// asked for it.
    fn may_take(&mut self, ctx: &Context<'_>, asked: Readings, record: LockRecord) -> bool {
        let seen = self.sighting.filter(|seen| seen.version == record.version);
        let seen = seen.unwrap_or(Sighting { version: record.version, since: ctx.now.monotonic });
        self.sighting = Some(seen);
        let lease = &ctx.settings.lease;
        let ttl =
            if lease.ownership.takeover_ttl == JudgesBy::Own { lease.ttl } else { record.ttl };
        let lease_over = ttl.length().is_some_and(|ttl| seen.since + ttl <= asked.monotonic);
        let names_it = record.identity == Some(ctx.identity);
        let is_own = names_it && lease.renewal.mode == RenewAs::Owner;
        record.identity.is_none() || lease_over || is_own
    }

    /// Remembers its own write, if the lock service stores records.
    pub(crate) fn remember_write(&mut self, ctx: &Context<'_>, pending: Pending) {
        if self.sighting.is_some() {
            let version = Some(pending.name.label());
            self.sighting = Some(Sighting { version, since: ctx.now.monotonic });
        }
    }

    fn write_record(&self, ctx: &Context<'_>, renews: Option<&Holding>) -> Payload {
        Payload::WriteRecord(RecordWrite {
            identity: ctx.identity,
            replaces: self.sighting.and_then(|seen| seen.version),
            renews: renews.map(|holding| holding.grant),
            ttl: ctx.settings.lease.ttl,
        })
    }

    /// Wants the lock and has read its record.
    pub(crate) fn hear_record(
        &mut self,
        ctx: &Context<'_>,
        pending: Pending,
        record: LockRecord,
        out: &mut Effects,
    ) {
        if !self.may_take(ctx, pending.sent, record) {
            self.not_granted(ctx, out);
            return;
        }
        let name = self.next_name(ctx, RequestKind::Acquire);
        self.request = Some(ctx.pending(name, 1));
        ctx.send_request(ctx.wiring.service, name, self.write_record(ctx, None), out);
    }

    /// How it renews a lease whose record it keeps. While the lease is good by its own clock, it
    /// writes at once. Afterwards an owner looks first whether the record still names it, and who
    /// renews only its own grant has lost it (none).
    pub(crate) fn record_renewal(&self, ctx: &Context<'_>, holding: &Holding) -> Option<Payload> {
        let clock = ctx.deadline_clock(ctx.now);
        if holding.deadline.is_none_or(|deadline| clock < deadline) {
            return Some(self.write_record(ctx, Some(holding)));
        }
        (ctx.settings.lease.renewal.mode == RenewAs::Owner).then(|| ctx.look())
    }

    /// Hears that the record has changed, or what it says now, and goes on within the same renewal;
    /// false if it has to try again later.
    pub(crate) fn renews_on(
        &mut self,
        ctx: &Context<'_>,
        pending: Pending,
        answer: Payload,
        out: &mut Effects,
    ) -> bool {
        let next = match answer {
            Payload::Record(record) if self.may_take(ctx, pending.sent, record) => {
                let names_it = record.identity == Some(ctx.identity);
                let keeps = names_it || record.version.is_none();
                self.write_record(ctx, self.holding.as_ref().filter(|_| keeps))
            }
            Payload::Record(_) => return false,
            _ if ctx.settings.lease.renewal.mode == RenewAs::Owner => ctx.look(),
            _ => {
                self.keeps_alive = false;
                self.lose_by_reply(ctx, LossSign::RenewalRefused, out);
                return true;
            }
        };
        let mut pending = Pending { sent: ctx.now, ..pending };
        pending.name.attempt += 1;
        self.renewal = Some(pending);
        ctx.send_renewal(pending.name, next, out);
        true
    }
}

impl Context<'_> {
    /// Asks for the record.
    fn look(&self) -> Payload {
        Payload::Acquire {
            identity: self.identity,
            ttl: self.settings.lease.ttl,
            watch: false,
            waits: false,
            wall: self.now.wall,
        }
    }
}

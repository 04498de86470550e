//! One record that the lock service only stores: anybody may read it, and whoever names its present
//! version may replace it. Nothing expires here. Clients judge by what they have seen whether the
//! lock is free.

use crate::id::{FencingToken, GrantNo, IdentityId, ProcessId};
use crate::kernel::{Effect, Label, Wake, When};
use crate::lease::record::{ADMIN_RELEASE, DELETE_RECORD};
use crate::lease::{Asker, Effects, Machine, Node, Settings};
use crate::protocol::{
    GrantEnd, LockRecord, MessageName, Note, Payload, RecordWrite, Refusal, ReleaseChecks,
    RequestKind, Ttl,
};
use crate::time::Duration;

/// What a system makes of its record.
#[derive(Clone, Copy, Debug)]
pub(super) struct Rules {
    /// Lengths are stored in whole ones of these.
    pub(super) unit: Duration,
    /// The token of whoever has just taken the lock.
    pub(super) token: fn(&Settings, Counts) -> Option<FencingToken>,
}

/// What can be counted of a record.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Counts {
    /// How often somebody took it who was not named in it, since it was created.
    pub(super) takeovers: u64,
    /// How many writes there were before this one, also of records that were deleted.
    pub(super) writes: u64,
}

/// Who is named in the record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Holder {
    grant: GrantNo,
    identity: IdentityId,
    client: ProcessId,
    token: Option<FencingToken>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Row {
    version: Label,
    holder: Option<Holder>,
    ttl: Ttl,
    takeovers: u64,
}

impl Row {
    fn names(&self, identity: IdentityId) -> bool {
        self.holder.is_some_and(|holder| holder.identity == identity)
    }
}

/// The state machine of a node that stores one record.
#[derive(Clone, Debug)]
pub(super) struct Stored {
    rules: Rules,
    row: Option<Row>,
    /// The record before it was deleted: its holder may write it back.
    deleted: Option<Row>,
    writes: u64,
}

impl Machine for Stored {
    fn begin(&mut self, _: &Node<'_>, _: &mut Effects) {
        (self.row, self.deleted, self.writes) = (None, None, 0);
    }

    fn wake(&mut self, node: &Node<'_>, wake: Wake<Payload>, out: &mut Effects) {
        match wake {
            Wake::Message { from, thread, label, payload } => {
                self.hear(node, Asker { client: from, thread, label }, payload, out);
            }
            Wake::Told { fault } => self.apply_fault(node.settings.fault(fault), out),
            // The record is on disk, and no clock matters to it.
            _ => {}
        }
    }

    fn holds(&self, _: &Node<'_>, grant: GrantNo) -> bool {
        self.holder().is_some_and(|holder| holder.grant == grant)
    }
}

impl Stored {
    pub(super) fn machine(rules: Rules) -> Box<dyn Machine> {
        Box::new(Self { rules, row: None, deleted: None, writes: 0 })
    }

    fn holder(&self) -> Option<Holder> {
        self.row?.holder
    }

    fn hear(&mut self, node: &Node<'_>, asker: Asker, payload: Payload, out: &mut Effects) {
        match payload {
            Payload::Acquire { ttl, .. } => {
                let record = LockRecord {
                    version: self.row.map(|row| row.version),
                    identity: self.holder().map(|holder| holder.identity),
                    ttl: self.row.map_or(ttl, |row| row.ttl),
                };
                asker.answer(Payload::Record(record), out);
            }
            Payload::WriteRecord(write) => self.write(node, asker, write, out),
            Payload::Release { identity, grant, checks } => {
                let is_named = |holder: Holder| {
                    checks.allow(holder.identity == identity, holder.grant == grant)
                };
                if self.holder().is_some_and(is_named) {
                    self.free(asker.label, GrantEnd::Release, out);
                } else if checks != ReleaseChecks::Nothing {
                    asker.refuse(RequestKind::Release, Refusal::NotHolder, out);
                    return;
                }
                asker.answer(Payload::Released { grant }, out);
            }
            Payload::Check { identity, .. } => {
                let holds = self.holder().is_some_and(|holder| holder.identity == identity);
                out.push(Effect::Note(Note::CheckAnswered { client: asker.client, holds }));
                asker.answer(Payload::CheckAnswer { holds }, out);
            }
            Payload::AskNewestToken => {
                let token = self.holder().and_then(|holder| holder.token);
                asker.answer(Payload::NewestToken { token }, out);
            }
            _ => {}
        }
    }

    /// Replaces the record, if it is still in the state that the writer has seen.
    fn write(&mut self, node: &Node<'_>, asker: Asker, write: RecordWrite, out: &mut Effects) {
        let kind = MessageName::from_label(asker.label).kind;
        if write.replaces != self.row.map(|row| row.version) {
            let why = if write.renews.is_some() { Refusal::NotHolder } else { Refusal::Held };
            asker.refuse(kind, why, out);
            return;
        }
        // A record that its holder finds deleted is written again as it was.
        let before = self.row.or(self.deleted).filter(|row| row.names(write.identity));
        match (write.renews, before) {
            (Some(grant), Some(before)) => self.renew(node, asker, write, grant, before, out),
            _ => self.take(node, asker, write, out),
        }
    }

    fn renew(
        &mut self,
        node: &Node<'_>,
        asker: Asker,
        write: RecordWrite,
        grant: GrantNo,
        before: Row,
        out: &mut Effects,
    ) {
        let note = if self.holder().is_some_and(|holder| holder.grant == grant) {
            Note::Renewed { grant }
        } else {
            // It was deleted, or was written last by another process of the same identity.
            self.end(GrantEnd::Takeover, out);
            Note::GrantRevived { grant }
        };
        let client = asker.client;
        let holder = before.holder.map(|holder| Holder { grant, client, ..holder });
        let row = Row { version: asker.label, holder, ttl: write.ttl, ..before };
        self.store(node, row, note, out);
        asker.answer(Payload::Renewed { grant }, out);
    }

    fn take(&mut self, node: &Node<'_>, asker: Asker, write: RecordWrite, out: &mut Effects) {
        let is_own = self.row.is_some_and(|row| row.names(write.identity));
        self.end(if is_own { GrantEnd::Reacquired } else { GrantEnd::Takeover }, out);
        let takeovers = self.row.map_or(0, |row| row.takeovers + u64::from(!is_own));
        let counts = Counts { takeovers, writes: self.writes };
        let token = (self.rules.token)(node.settings, counts);
        let (grant, client) = (node.next_grant(), asker.client);
        let holder = Some(Holder { grant, identity: write.identity, client, token });
        let row = Row { version: asker.label, holder, ttl: write.ttl, takeovers };
        self.store(node, row, Note::Granted { grant, client, token }, out);
        asker.answer(Payload::Granted { grant, token }, out);
    }

    fn store(&mut self, node: &Node<'_>, row: Row, note: Note, out: &mut Effects) {
        let unit = self.rules.unit.micros();
        let whole = |length: Duration| Duration::from_micros(length.micros() / unit * unit);
        let ttl = row.ttl.length().map(whole);
        self.row = Some(Row { ttl: ttl.map_or(Ttl::Never, Ttl::After), ..row });
        self.deleted = None;
        self.writes += 1;
        // The earliest instant at which somebody else may take it. Nothing happens here then.
        out.push(match ttl {
            Some(ttl) => Effect::NoteUntil(note, When::Monotonic(node.now.monotonic + ttl)),
            None => Effect::Note(note),
        });
    }

    /// Empties the record. The next one may take it without waiting.
    fn free(&mut self, version: Label, by: GrantEnd, out: &mut Effects) {
        self.end(by, out);
        self.writes += 1;
        if let Some(row) = &mut self.row {
            (row.version, row.holder) = (version, None);
        }
    }

    fn end(&self, by: GrantEnd, out: &mut Effects) {
        if let Some(holder) = self.holder() {
            out.push(Effect::Note(Note::GrantEnded { grant: holder.grant, by }));
        }
    }

    fn apply_fault(&mut self, fault: &str, out: &mut Effects) {
        if fault == ADMIN_RELEASE.word {
            // No message has this name.
            self.free(Label(self.writes), GrantEnd::AdminRelease, out);
        } else if fault == DELETE_RECORD.word {
            self.end(GrantEnd::RecordDeleted, out);
            self.deleted = self.row.take();
        }
    }
}

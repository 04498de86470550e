//! A lock service whose nodes know nothing of each other: the client asks all of them and counts.

use crate::client::Client;
use crate::client::state::{Context, Effects, Pending};
use crate::id::{GrantNo, ProcessId};
use crate::kernel::{Effect, Thread};
use crate::protocol::{MessageName, Payload, Refusal, RequestKind};

/// What the nodes have answered to one attempt.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Votes {
    n_yes: u8,
    n_no: u8,
    /// The grant, for observers. Whoever says yes after a majority has said so knows it.
    grant: Option<GrantNo>,
}

impl Context<'_> {
    /// Who gets a request that goes to `to`: each node, if that is the lock service and its client
    /// asks them all.
    pub(crate) fn receivers(&self, to: ProcessId) -> impl Iterator<Item = ProcessId> + use<> {
        let n = if to == self.wiring.service { self.settings.n_asked } else { 1 };
        (to.0..to.0 + n).map(ProcessId)
    }

    /// Counts an answer, and gives what all answers together say once that is certain. Where one
    /// node decides, it is the answer itself.
    #[inline]
    pub(crate) fn count(&self, pending: &mut Pending, answer: Payload) -> Option<Payload> {
        match answer {
            Payload::Yes { .. } | Payload::Refused { .. } => self.count_vote(pending, answer),
            _ => Some(answer),
        }
    }

    fn count_vote(&self, pending: &mut Pending, answer: Payload) -> Option<Payload> {
        let (n, votes) = (self.settings.n_asked, &mut pending.votes);
        let majority = n / 2 + 1;
        match answer {
            Payload::Yes { grant } => {
                votes.n_yes += 1;
                votes.grant = votes.grant.or(grant);
                let grant = votes.grant.filter(|_| votes.n_yes == majority)?;
                Some(match pending.name.kind {
                    RequestKind::Acquire if self.is_too_late(pending) => {
                        Payload::Refused { why: Refusal::Expired }
                    }
                    RequestKind::Acquire => Payload::Granted { grant, token: None },
                    RequestKind::Renew => Payload::Renewed { grant },
                    RequestKind::Check => Payload::CheckAnswer { holds: true },
                    _ => Payload::Released { grant },
                })
            }
            Payload::Refused { .. } if n > 1 => {
                votes.n_no += 1;
                let is_check = pending.name.kind == RequestKind::Check;
                let no = if is_check { Payload::CheckAnswer { holds: false } } else { answer };
                (votes.n_no == n - majority + 1).then_some(no)
            }
            _ => Some(answer),
        }
    }

    /// Whether nothing is left of a lease that was asked for then.
    fn is_too_late(&self, pending: &Pending) -> bool {
        let deadline = self.deadline(None, pending.sent);
        deadline.is_some_and(|deadline| self.deadline_clock(self.now) >= deadline)
    }
}

impl Client {
    /// Some nodes may have said yes to an attempt that failed: none of them is to keep its lock.
    pub(crate) fn take_back(&self, ctx: &Context<'_>, out: &mut Effects) {
        let Some(pending) = self.request.filter(|_| ctx.settings.n_asked > 1) else { return };
        let attempt = pending.name.label();
        let label = MessageName { kind: RequestKind::Event, ..pending.name }.label();
        for to in ctx.receivers(ctx.wiring.service) {
            let payload = Payload::TakeBack { attempt };
            out.push(Effect::Send { to, thread: Thread::Worker, label, payload });
        }
    }
}

//! The events that a program sees through a client library, which hides the individual requests.

use leaseline_engine::Run;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::{BeliefEnd, LossSignal, Note, Outcome};
use leaseline_engine::sim::time::Instant;
use leaseline_engine::trace::RecordKind;

use super::{Arrival, Response, Time};

/// The subject of an event.
#[derive(Clone, Copy, Debug)]
pub enum EventKind {
    /// The program got the lock, or gave up on it.
    Acquire,
    /// The library reported that the lock is lost.
    Loss,
    /// The program asked the library whether it holds the lock.
    Check,
    /// A write was accepted or rejected.
    Write,
}

/// A list of events, named like requests: `A.loss#2` is the second loss that client A saw.
#[derive(Debug, Default)]
pub struct EventLog(Vec<Response>);

impl EventLog {
    /// Appends and returns an event. Each client's events must be appended in order.
    pub fn push(
        &mut self,
        client: &str,
        kind: EventKind,
        answer: &str,
        at: Time,
        token: Option<u64>,
    ) -> &mut Response {
        let kind = format!("{kind:?}").to_lowercase();
        let prefix = format!("{client}.{kind}#");
        let number = 1 + self.0.iter().filter(|event| event.to.starts_with(&prefix)).count();
        let to = format!("{prefix}{number}");
        let answer = answer.to_owned();
        self.0.push_mut(Response { to, answer, at: Arrival::At(at), token, detail: None })
    }

    /// Returns the events, sorted by time.
    pub fn into_responses(mut self) -> Vec<Response> {
        self.0.sort_by_key(|event| event.at.bounds());
        self.0
    }
}

/// What a client is doing, which decides whether its program sees a grant.
#[derive(Clone, Copy, Default)]
struct ClientState {
    /// Whether the current step is an `acquire` or a `try_acquire`.
    is_acquiring: bool,
    /// Whether a release is in progress. Releasing one of several holds is not a new grant.
    is_releasing: bool,
    /// Whether one grant has just replaced another, which a library does without telling anyone.
    is_replacing: bool,
}

impl ClientState {
    /// Returns whether the library tells the program about a grant that arrives now.
    fn sees_grant(self) -> bool {
        let is_hidden = self.is_replacing || self.is_releasing;
        self.is_acquiring || !is_hidden
    }
}

/// Returns the events that the clients of a simulated run would have seen.
pub(super) fn of_run(run: &Run) -> Vec<Response> {
    let info = &run.plan.run_info;
    let mut states = vec![ClientState::default(); info.names.len()];
    let mut log = EventLog::default();
    for record in &run.trace.records {
        let RecordKind::Note { note, .. } = record.kind else { continue };
        let at = Time(record.at.since(Instant::ZERO));
        let mut push = |client: ProcessId, kind, answer, token| {
            log.push(info.name(client), kind, answer, at, token);
        };
        let client = record.process;
        let state = &mut states[client.index()];
        match note {
            Note::StepStarted { .. } | Note::ProgramEnded | Note::Exited { .. } => {
                // The previous step is over. A grant would have cleared this flag.
                if state.is_acquiring {
                    push(client, EventKind::Acquire, "denied", None);
                }
                let next_step = match note {
                    Note::StepStarted { step, .. } => {
                        Some(info.steps[client.index()][step.index()].kind)
                    }
                    _ => None,
                };
                state.is_acquiring = matches!(next_step, Some("acquire" | "try_acquire"));
                state.is_releasing = next_step == Some("release");
            }
            Note::BeliefEnded { reason: BeliefEnd::Replaced, .. } => state.is_replacing = true,
            Note::BeliefStarted { token, .. } => {
                if state.sees_grant() {
                    push(client, EventKind::Acquire, "granted", token.map(|token| token.0));
                }
                *state = ClientState::default();
            }
            // The program draws these conclusions itself, without an event from the library.
            Note::LossDetected {
                signal:
                    LossSignal::WriteRejected | LossSignal::CheckFailed | LossSignal::ReleaseDenied,
                ..
            } => {}
            Note::LossDetected { .. } => push(client, EventKind::Loss, "lost", None),
            Note::Checked { holds, .. } => {
                push(client, EventKind::Check, if holds { "held" } else { "not-held" }, None);
            }
            Note::Decided(decision) if decision.is_write => {
                let is_accepted = decision.outcome == Outcome::Accepted;
                let answer = if is_accepted { "accepted" } else { "rejected" };
                push(decision.client, EventKind::Write, answer, None);
            }
            _ => {}
        }
    }
    log.into_responses()
}

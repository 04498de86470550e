//! How texts name times, processes, causes and events: each is worded once, here.
//!
//! The report, the panels, the drawing and the command line all take their words from here, so
//! that one thing has one name. Apostrophes are plain; the page makes them typographic.

mod event;
mod group;
mod time;

pub use event::{EventWords, belief_end, request, token_of};
pub use time::{TimeFormat, duration, percent, time_of_day};

use crate::id::ProcessId;
use crate::kernel::LossCause;
use crate::kernel::Thread;
use crate::protocol::{ErrorNames, ExitCause, GrantEnd, LossSign, Refusal, SessionNames};
use crate::resource::Check;
use crate::time::{Duration, Offset};
use crate::trace::history::{Activity, Doing, SessionState};
use crate::trace::{PauseInfo, Role, RunInfo};

/// Names as a sentence lists them: "A", "A and B", "A, B and C".
pub fn list<S: AsRef<str>>(names: &[S]) -> String {
    let mut text = String::new();
    for (place, name) in names.iter().enumerate() {
        text.push_str(match place {
            0 => "",
            last if last + 1 == names.len() => " and ",
            _ => ", ",
        });
        text.push_str(name.as_ref());
    }
    text
}

/// A written text, short enough for a sentence.
pub fn quoted(text: &str) -> String {
    const LONGEST: usize = 48;
    let line = text.lines().next().unwrap_or_default();
    let cut: String = line.chars().take(LONGEST).collect();
    let more = if cut.len() < text.len() { "…" } else { "" };
    format!("“{cut}{more}”")
}

/// A text with plain spaces, so that a search for "15.3 s" finds it.
pub fn plain(text: &str) -> String {
    text.replace('\u{a0}', " ")
}

/// The text with a capital letter in front.
pub fn capitalized(text: &str) -> String {
    let mut text = text.to_owned();
    if let Some(first) = text.get_mut(..1) {
        first.make_ascii_uppercase();
    }
    text
}

/// The text with a small letter in front, to follow other words.
pub fn lower_first(text: &str) -> String {
    let mut text = text.to_owned();
    if let Some(first) = text.get_mut(..1) {
        first.make_ascii_lowercase();
    }
    text
}

/// The lock service in the middle of a sentence.
pub fn service(run_info: &RunInfo) -> &'static str {
    run_info.service.unwrap_or("the lock service")
}

/// The lock service as a heading. A name keeps its own spelling.
pub fn service_heading(run_info: &RunInfo) -> String {
    let name = service(run_info);
    name.strip_prefix("the ").map_or_else(|| name.to_owned(), capitalized)
}

/// A process in the middle of a sentence.
pub fn process(run_info: &RunInfo, process: ProcessId) -> &str {
    match run_info.role(process) {
        Role::Service if run_info.n_nodes <= 1 => service(run_info),
        _ => run_info.name(process),
    }
}

/// A process as a heading: clients with one- or two-letter names say what they are.
pub fn heading(run_info: &RunInfo, process: ProcessId) -> String {
    let name = run_info.name(process);
    match run_info.role(process) {
        Role::Client if run_info.clients().all(|it| run_info.name(it).chars().count() <= 2) => {
            format!("Client\u{a0}{name}")
        }
        Role::Client => name.to_owned(),
        Role::Service if run_info.n_nodes <= 1 => service_heading(run_info),
        _ => capitalized(name),
    }
}

/// What a resource checks, as the heading of its lane says it.
pub fn resource_checks(checks: &[Check]) -> String {
    let text = |check: &Check| match *check {
        Check::Token => "fenced by token",
        Check::TokenEqual => "accepts only the first token it saw",
        Check::TokenOneWriter => "fenced by token, one writer for each",
        Check::Version => "compare-and-set",
        Check::IdempotencyKey => "idempotency key",
        Check::LockKey => "guarded by the lock",
        Check::External => "cannot check",
        Check::None => "checks nothing",
    };
    checks.iter().map(text).collect::<Vec<_>>().join(", ")
}

/// What a client does, as a phrase: "working", "frozen: GC pause".
pub fn activity(run_info: &RunInfo, client: ProcessId, activity: Activity) -> String {
    let step = |step: usize| run_info.steps.get(client.index()).and_then(|steps| steps.get(step));
    let doing = match activity.doing {
        Doing::Down => return "down".to_owned(),
        Doing::NotStarted => "not started".to_owned(),
        Doing::WaitsForLock => "waiting for the lock".to_owned(),
        Doing::AwaitsAnswer(kind) => format!("waiting for the answer to its {}", request(kind)),
        Doing::Exited(why) => format!("stopped: {}", exit_cause(why)),
        Doing::Finished => "has taken its last step, and lives on".to_owned(),
        Doing::Step(place) => match step(place.index()).map_or("", |step| step.kind) {
            "work" => "working".to_owned(),
            "wait" | "wait_until" => "waiting".to_owned(),
            kind => kind.replace('_', " "),
        },
    };
    let pause = activity.pause.and_then(|pause| run_info.pauses.get(usize::from(pause)));
    let Some(pause) = pause else { return doing };
    let cause = pause_cause(pause.cause);
    match (pause.slices, pause.scope) {
        (_, Thread::Renewer) => format!("{doing}; renewal thread frozen: {cause}"),
        (Some(_), _) => format!("{doing}, slowed down: {cause}"),
        (None, Thread::Worker) => format!("worker frozen: {cause}"),
        (None, _) => format!("frozen: {cause}"),
    }
}

/// A pause's cause as people say it, from the format's word.
pub fn pause_cause(cause: &str) -> &str {
    match cause {
        "gc" => "GC pause",
        "sigstop" => "SIGSTOP",
        "swap" => "swapping",
        "debugger" => "debugger",
        "disk-stall" => "slow disk",
        "vm-migration" => "VM migration",
        "suspend" => "suspended",
        "cpu-throttle" => "CPU throttling",
        _ => "pause",
    }
}

/// What a pause stops, as the subject of a sentence: "A", "A's worker".
pub fn pause_subject(pause: &PauseInfo, name: &str) -> String {
    match (pause.scope, name) {
        (Thread::Worker, "") => "its worker".to_owned(),
        (Thread::Renewer, "") => "its renewal thread".to_owned(),
        (Thread::Worker, name) => format!("{name}'s worker"),
        (Thread::Renewer, name) => format!("{name}'s renewal thread"),
        (_, name) => name.to_owned(),
    }
}

/// What a pause does to it, after "is" or "was": "frozen for 11.0 s (GC pause)".
pub fn pause_effect(pause: &PauseInfo, length: Duration) -> String {
    let effect = if pause.slices.is_some() { "slowed down" } else { "frozen" };
    let clock = if pause.stops_clock { ", which stops its monotonic clock, too" } else { "" };
    format!("{effect} for {} ({}{clock})", duration(length), pause_cause(pause.cause))
}

/// How a wall clock was set: "back by 20.0 s".
pub fn clock_step(by: Offset) -> String {
    let way = if by.micros() < 0 { "back" } else { "forward" };
    format!("{way} by {}", duration(Duration::from_micros(by.micros().unsigned_abs())))
}

/// Why a message was lost, to stand behind "lost".
pub const fn loss_cause(why: LossCause) -> &'static str {
    match why {
        LossCause::Partition => "because of a partition",
        LossCause::Dropped => "because the network dropped it",
        LossCause::ReceiverDown => "because the receiver was down",
    }
}

/// Why a program ended early, as a clause.
pub const fn exit_cause(why: ExitCause) -> &'static str {
    match why {
        ExitCause::Step => "its program said so",
        ExitCause::CheckFailed => "its check said no",
        ExitCause::NotGranted => "it was not granted the lock",
        ExitCause::GaveUp => "it had waited long enough",
        ExitCause::WriteRefused => "its write was refused",
        ExitCause::Loss => "it had learned that its lease was gone",
    }
}

/// How a program ended, as a verb: "exited because its check said no".
pub fn exited(why: ExitCause) -> String {
    match why {
        ExitCause::Step => "exited".to_owned(),
        why => format!("exited because {}", exit_cause(why)),
    }
}

/// How a client learned that its lease was gone, as a clause.
pub const fn loss_sign(how: LossSign) -> &'static str {
    match how {
        LossSign::RenewalRefused => "its renewal was refused",
        LossSign::CheckFailed => "its check said no",
        LossSign::ReleaseRefused => "its release was refused",
        LossSign::WriteRefused => "its write was refused",
        LossSign::Deadline => "its own deadline had passed",
        LossSign::Silence => "it had heard nothing for too long",
        LossSign::Event => "the lock service told it",
        LossSign::WatchFailed => "the request with which it watched its lock had failed",
    }
}

/// What a client's library calls the state of its session, where that is worth telling.
pub const fn session(names: &SessionNames, state: SessionState) -> &'static str {
    match state {
        SessionState::Connected => "",
        SessionState::InDoubt => names.in_doubt,
        SessionState::Lost => names.lost,
    }
}

/// Why the lock service refused something, as a clause; `holder` is who holds the lease then.
pub fn refusal(errors: &ErrorNames, why: Refusal, holder: Option<&str>) -> String {
    let clause = match why {
        Refusal::Held => format!("{} holds it", holder.unwrap_or("somebody else")),
        Refusal::Expired => "its lease has expired".to_owned(),
        Refusal::NotHolder => "it is not the holder".to_owned(),
        Refusal::LockDelay => "nobody gets the lock yet (lock-delay)".to_owned(),
        Refusal::Disconnected => "the connection was closed".to_owned(),
    };
    clause + &in_brackets(errors.of(why))
}

/// An error's name behind a clause.
pub fn in_brackets(error: &str) -> String {
    if error.is_empty() { String::new() } else { format!(" ({error})") }
}

/// How a lease ended, as a clause about it.
pub const fn grant_end(by: GrantEnd) -> &'static str {
    match by {
        GrantEnd::Expiry => "it expired",
        GrantEnd::Release => "it was released",
        GrantEnd::Reacquired => "the same identity was granted it anew",
        GrantEnd::Takeover => "another client took it over",
        GrantEnd::Disconnected => "its connection was closed",
        GrantEnd::AdminRelease => "an administrator released it",
        GrantEnd::Evicted => "the lock service lost its record",
        GrantEnd::RecordDeleted => "its record was deleted",
        GrantEnd::StateLost => "the lock service lost its state",
    }
}

/// A sentence with typographic apostrophes.
pub fn typeset(text: &str) -> String {
    text.replace('\'', "’")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_listed_as_a_sentence_lists_them() {
        assert_eq!(list(&["A"]), "A");
        assert_eq!(list(&["A", "B"]), "A and B");
        assert_eq!(list(&["A", "B", "C"]), "A, B and C");
    }

    #[test]
    fn long_texts_are_cut() {
        assert_eq!(quoted("short"), "“short”");
        assert_eq!(quoted(&"x".repeat(60)).chars().count(), 51);
        assert_eq!(quoted("two\nlines"), "“two…”");
    }
}

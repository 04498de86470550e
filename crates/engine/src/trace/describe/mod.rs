//! Shared wording for times, processes, causes and events.
//!
//! The report, panels, drawing and CLI all use this module, which keeps their terms consistent.
//! Apostrophes are ASCII; the page converts them with [`typeset`].

mod event;
mod group;

pub use crate::sim::time_format::{TimeFormat, duration, percent, short_duration, time_of_day};
pub use event::{EventFormatter, request, token_of};

use crate::model::resource::Check;
use crate::sim::id::{ProcessId, StepId};
use crate::sim::kernel::{LossCause, Thread};
use crate::sim::protocol::{
    DenialReason, ErrorNames, ExitCause, GrantEnd, LossSignal, SessionNames,
};
use crate::sim::time::{Duration, Instant, Offset};
use crate::trace::history::{Activity, ClientStatus, SessionState};
use crate::trace::{PauseInfo, Role, RunInfo};

/// The name that new scenarios give their resource.
const DEFAULT_RESOURCE: &str = "storage";

/// Joins names into an English list: "A", "A and B", "A, B and C".
pub fn list<S: AsRef<str>>(names: &[S]) -> String {
    let mut text = String::new();
    for (index, name) in names.iter().enumerate() {
        text.push_str(match index {
            0 => "",
            last if last + 1 == names.len() => " and ",
            _ => ", ",
        });
        text.push_str(name.as_ref());
    }
    text
}

/// Joins clauses like [`list`], but with semicolons if a clause has a comma of its own.
pub fn clauses<S: AsRef<str>>(clauses: &[S]) -> String {
    let clauses: Vec<_> = clauses.iter().map(AsRef::as_ref).collect();
    let has_comma = clauses.iter().any(|clause| clause.contains(','));
    match clauses.as_slice() {
        [rest @ .., last] if has_comma && !rest.is_empty() => {
            format!("{}; and {last}", rest.join("; "))
        }
        _ => list(&clauses),
    }
}

/// Names one or two clients, and counts more: "A and B", "three clients".
pub fn clients(names: &[&str]) -> String {
    if names.len() <= 2 { list(names) } else { format!("{} clients", count(names.len())) }
}

/// Quotes the first line of a string, truncated to 48 characters.
pub fn quoted(text: &str) -> String {
    const MAX_CHARS: usize = 48;
    quoted_prefix(text, MAX_CHARS)
}

/// Formats a stored value. Words need quotation marks, but amounts do not.
pub fn value(text: &str) -> String {
    if text.is_empty() || text.contains(char::is_alphabetic) {
        quoted(text)
    } else {
        text.to_owned()
    }
}

/// Quotes the first line of a string, truncated to `max_chars` characters.
pub(crate) fn quoted_prefix(text: &str, max_chars: usize) -> String {
    let line = text.lines().next().unwrap_or_default();
    let prefix: String = line.chars().take(max_chars).collect();
    let ellipsis = if prefix.len() < text.len() { "…" } else { "" };
    format!("“{prefix}{ellipsis}”")
}

/// Formats a count, spelling out numbers below ten.
pub fn count(count: usize) -> String {
    const WORDS: [&str; 10] =
        ["no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine"];
    WORDS.get(count).map_or_else(|| count.to_string(), |word| (*word).to_owned())
}

/// Replaces non-breaking spaces, so that a search for "15.3 s" matches.
pub fn plain(text: &str) -> String {
    text.replace('\u{a0}', " ")
}

/// Puts "the" before the name of a setting, unless the name is code: "the TTL", but "`ttl`".
pub fn with_article(name: &str) -> String {
    if name.starts_with('`') { name.to_owned() } else { format!("the {name}") }
}

/// Converts the first character to uppercase if it is ASCII.
pub fn capitalized(text: &str) -> String {
    let mut text = text.to_owned();
    if let Some(first) = text.get_mut(..1) {
        first.make_ascii_uppercase();
    }
    text
}

/// Returns a process's name for the start of a sentence. Names stay as the user typed them, except
/// for the default resource name, which reads as an ordinary noun.
pub fn leading_name(name: &str) -> String {
    if name == DEFAULT_RESOURCE { capitalized(name) } else { name.to_owned() }
}

/// Turns a clause into a sentence.
pub fn sentence(run_info: &RunInfo, clause: &str) -> String {
    sentence_case(run_info, clause) + "."
}

/// Capitalizes a clause. A name at its start is spelled as in its lane's [`heading`].
pub fn sentence_case(run_info: &RunInfo, clause: &str) -> String {
    let starts_with_name = |name: &str| {
        clause.strip_prefix(name).is_some_and(|rest| rest.starts_with([' ', '\'', '’', ',']))
    };
    let is_noun = |name: &str| {
        is_plain_word(name) && run_info.resources().any(|id| run_info.name(id) == name)
    };
    let mut user_names = run_info.names.iter().filter(|name| !is_noun(name));
    // A product name, such as "etcd", keeps its spelling too.
    let starts_with_product = starts_with_name(&service_heading(run_info));
    if starts_with_product || user_names.any(|name| starts_with_name(name)) {
        clause.to_owned()
    } else {
        capitalized(clause)
    }
}

/// Converts the first character to lowercase if it is ASCII.
pub fn lower_first(text: &str) -> String {
    let mut text = text.to_owned();
    if let Some(first) = text.get_mut(..1) {
        first.make_ascii_lowercase();
    }
    text
}

/// Formats an instant of a run. Raft runs use hundredths of a second, because elections are fast.
pub fn instant(run_info: &RunInfo, at: Instant) -> String {
    let format = run_info.time;
    if run_info.group.is_some() { format.hundredths(at) } else { format.instant(at) }
}

/// Returns the lock service's name for use within a sentence.
pub fn service(run_info: &RunInfo) -> &'static str {
    run_info.service.unwrap_or("the lock service")
}

/// Returns the lock service's name as a heading. Product names keep their spelling.
pub fn service_heading(run_info: &RunInfo) -> String {
    let name = service(run_info);
    name.strip_prefix("the ").map_or_else(|| name.to_owned(), capitalized)
}

/// Returns a process's name for use within a sentence.
pub fn process(run_info: &RunInfo, process: ProcessId) -> &str {
    match run_info.role(process) {
        Role::Service if run_info.node_count <= 1 => service(run_info),
        _ => run_info.name(process),
    }
}

/// Returns a process's name as a heading. Adds "Client" if all client names are single letters.
pub fn heading(run_info: &RunInfo, process: ProcessId) -> String {
    let name = run_info.name(process);
    let is_short = |client| run_info.name(client).chars().count() == 1;
    match run_info.role(process) {
        Role::Client if run_info.clients().all(is_short) => format!("Client\u{a0}{name}"),
        Role::Client => name.to_owned(),
        Role::Service if run_info.node_count <= 1 => service_heading(run_info),
        _ if is_plain_word(name) => capitalized(name),
        _ => name.to_owned(),
    }
}

/// Returns whether a name is an ordinary word, unlike an identifier such as `cloud-api` or `iTop`.
/// A very short name is likely an abbreviation, such as `db` or `api`.
fn is_plain_word(name: &str) -> bool {
    name.len() > 3 && name.chars().all(|c| c.is_ascii_lowercase())
}

/// Summarizes a resource's checks for its lane heading. `token` is the word for a fencing token.
pub fn resource_checks(checks: &[Check], token: &str) -> String {
    let text = |check: &Check| match *check {
        Check::Token => format!("fenced by {token}"),
        Check::TokenEqual => format!("accepts only the first {token} it saw"),
        Check::TokenOneWriter => format!("fenced by {token}, one writer per {token}"),
        Check::Version => "compare-and-set".to_owned(),
        Check::IdempotencyKey => "idempotency key".to_owned(),
        Check::LockKey => "checks the lock".to_owned(),
        Check::External => "cannot check".to_owned(),
        Check::None => "checks nothing".to_owned(),
    };
    checks.iter().map(text).collect::<Vec<_>>().join(", ")
}

/// Describes a client's activity: "working", "paused: GC pause".
pub fn activity(run_info: &RunInfo, client: ProcessId, activity: Activity) -> String {
    let step_kind = |step: StepId| {
        let steps = run_info.steps.get(client.index());
        steps.and_then(|steps| steps.get(step.index())).map_or("", |info| info.kind)
    };
    let status = match activity.status {
        ClientStatus::Down => return "down".to_owned(),
        ClientStatus::NotStarted => "not started".to_owned(),
        ClientStatus::WaitingForLock => "waiting for the lock".to_owned(),
        ClientStatus::AwaitingResponse(kind) => {
            format!("waiting for the response to its {}", request(kind))
        }
        ClientStatus::Exited(reason) => format!("stopped: {}", exit_cause(reason)),
        ClientStatus::Finished => "finished, idle".to_owned(),
        ClientStatus::Step(step) => match step_kind(step) {
            "work" => "working".to_owned(),
            "wait" | "wait_until" => "waiting".to_owned(),
            // Any other step goes by its keyword, as in "try acquire".
            kind => kind.replace('_', " "),
        },
    };

    let pause = activity.pause.and_then(|pause| run_info.pauses.get(usize::from(pause)));
    let Some(pause) = pause else { return status };
    let cause = pause_reason(pause);
    match (pause.slices, pause.scope) {
        (_, Thread::Renewer) => format!("{status}; renewal thread paused: {cause}"),
        (Some(_), _) => format!("{status}, throttled: {cause}"),
        (None, Thread::Worker) => format!("worker paused: {cause}"),
        (None, _) => format!("paused: {cause}"),
    }
}

/// Returns the display name for a pause's `cause` keyword.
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

/// Returns a pause's label, or else the display name of its cause.
pub(crate) fn pause_reason(pause: &PauseInfo) -> &str {
    pause.label.as_deref().unwrap_or(pause_cause(pause.cause))
}

/// Names the paused process or thread: "A", "A's worker".
pub fn pause_subject(pause: &PauseInfo, name: &str) -> String {
    match (pause.scope, name) {
        (Thread::Worker, "") => "its worker".to_owned(),
        (Thread::Renewer, "") => "its renewal thread".to_owned(),
        (Thread::Worker, name) => format!("{name}'s worker"),
        (Thread::Renewer, name) => format!("{name}'s renewal thread"),
        (_, name) => name.to_owned(),
    }
}

/// Describes a pause, as a phrase that follows "is" or "was": "paused for 11.0 s (GC pause)".
pub fn pause_effect(pause: &PauseInfo, span: Duration) -> String {
    let effect = if pause.slices.is_some() { "throttled" } else { "paused" };
    let clock = if pause.stops_clock { ", which also stops its monotonic clock" } else { "" };
    format!("{effect} for {} ({}{clock})", duration(span), pause_reason(pause))
}

/// Describes a jump of a wall clock: "back 20 s".
pub fn clock_step(offset: Offset) -> String {
    let direction = if offset.micros() < 0 { "back" } else { "ahead" };
    let size = Duration::from_micros(offset.micros().unsigned_abs());
    format!("{direction} {}", short_duration(size))
}

/// Describes why a message was lost, starting with "because".
pub(crate) const fn loss_cause(cause: LossCause) -> &'static str {
    match cause {
        LossCause::Partition => "because of a partition",
        LossCause::Dropped => "because the network dropped it",
        LossCause::ReceiverDown => "because the receiver was down",
    }
}

/// Describes why a program exited early.
pub(crate) const fn exit_cause(cause: ExitCause) -> &'static str {
    match cause {
        ExitCause::Step => "it reached an exit step",
        ExitCause::CheckFailed => "its check failed",
        ExitCause::NotGranted => "it was not granted the lock",
        ExitCause::GaveUp => "it gave up waiting",
        ExitCause::WriteRejected => "its write was rejected",
        ExitCause::ReadFailed => "its read failed",
        ExitCause::NoWork => "the job was already done",
        ExitCause::Shutdown => "it was shut down",
        ExitCause::Loss => "it had learned that its lease was gone",
    }
}

/// Describes how a client learned that it had lost its lease.
pub(crate) const fn loss_signal(signal: LossSignal) -> &'static str {
    match signal {
        LossSignal::RenewalDenied => "its renewal was denied",
        LossSignal::CheckFailed => "its check failed",
        LossSignal::ReleaseDenied => "its release was denied",
        LossSignal::WriteRejected => "its request was rejected",
        LossSignal::Deadline => "its own deadline had passed",
        LossSignal::Silence => "it had heard nothing for too long",
        LossSignal::Event => "the lock service notified it",
        LossSignal::WorkLimit => "it had worked too long without polling",
        LossSignal::Revoked => "a rebalance had revoked it",
        LossSignal::Disconnected => "its connection had closed",
        LossSignal::WatchFailed => "its watch on the lock had failed",
    }
}

/// Returns the client library's name for a session state; empty while connected.
pub const fn session(names: &SessionNames, state: SessionState) -> &'static str {
    match state {
        SessionState::Connected => "",
        SessionState::InDoubt => names.in_doubt,
        SessionState::Lost => names.lost,
    }
}

/// Describes why the lock service denied a request. `holder` is the lease holder at the time.
pub(crate) fn denial(errors: &ErrorNames, reason: DenialReason, holder: Option<&str>) -> String {
    let clause = match reason {
        DenialReason::Held => format!("{} holds it", holder.unwrap_or("somebody else")),
        DenialReason::Expired => "its lease has expired".to_owned(),
        DenialReason::NotHolder => "it is not the holder".to_owned(),
        DenialReason::LockDelay => "the lock is not available yet (lock-delay)".to_owned(),
        DenialReason::Disconnected => "the connection was closed".to_owned(),
        DenialReason::Done => "the job is already done".to_owned(),
        DenialReason::TooLong => "its lease cannot be extended any further".to_owned(),
    };
    clause + &parenthesized(errors.for_denial(reason))
}

/// Returns " ({error})", or an empty string if `error` is empty.
pub(crate) fn parenthesized(error: &str) -> String {
    if error.is_empty() { String::new() } else { format!(" ({error})") }
}

/// Describes how a lease ended.
pub const fn grant_end(cause: GrantEnd) -> &'static str {
    match cause {
        GrantEnd::Expiry => "it expired",
        GrantEnd::Release => "it was released",
        GrantEnd::Reacquired => "the same identity acquired it again",
        GrantEnd::Takeover => "a new grant replaced it",
        GrantEnd::Disconnected => "its connection was closed",
        GrantEnd::IdleTimeout => "the server closed its idle connection",
        GrantEnd::WorkLimit => "its holder worked too long without polling",
        GrantEnd::Rebalance => "a rebalance revoked it",
        GrantEnd::AdminRelease => "an administrator released it",
        GrantEnd::Evicted => "the lock service lost its record",
        GrantEnd::RecordDeleted => "its record was deleted",
        GrantEnd::StateLost => "the lock service lost its state",
    }
}

/// Replaces ASCII apostrophes with typographic ones.
pub fn typeset(text: &str) -> String {
    text.replace('\'', "’")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn list_joins_with_commas_and_a_conjunction() {
        assert_eq!(list(&["A"]), "A");
        assert_eq!(list(&["A", "B"]), "A and B");
        assert_eq!(list(&["A", "B", "C"]), "A, B and C");
    }

    #[test]
    fn quoted_truncates_long_strings() {
        assert_eq!(quoted("short"), "“short”");
        assert_eq!(quoted(&"x".repeat(60)), format!("“{}…”", "x".repeat(48)));
        assert_eq!(quoted("two\nlines"), "“two…”");
    }
}

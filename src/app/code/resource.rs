//! A resource's checks as pseudocode.

use leaseline_engine::scenario::Check;
use leaseline_engine::sim::id::ResourceId;
use leaseline_engine::sim::protocol::{Outcome, Reason};
use leaseline_engine::sim::time::Instant;
use leaseline_engine::trace::history::Operation;

use crate::app::describe;
use crate::app::edit::Contents;
use crate::app::run::ShownScenario;

/// One line of a resource's code.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct HandlerLine {
    pub code: &'static str,
    /// The clients whose requests ended at this line.
    pub note: String,
}

/// Returns the words for a check that follow "Rejects".
pub(crate) const fn check_label(check: Check) -> &'static str {
    match check {
        Check::None | Check::IdempotencyKey => "nothing",
        Check::Token => "a lower token (fencing)",
        Check::TokenEqual => "all but the first token",
        Check::Version => "an old version (compare-and-set)",
        Check::TokenOneWriter => "a lower or borrowed token",
        Check::LockKey => "all but the lock’s holder",
        Check::External => "nothing: an external API",
    }
}

/// Returns the code of the resource at `index`, with the requests that it has handled by `now`.
pub(crate) fn write_handler(
    shown: &ShownScenario,
    index: usize,
    now: Option<Instant>,
) -> Vec<HandlerLine> {
    let info = &shown.plan().run_info;
    let history = &shown.run().report.history;
    let settings = &shown.plan().resources[index];
    let checks = settings.checks.as_slice();
    let process = info.resource(ResourceId(index as u8));

    let plain = |code| HandlerLine { code, note: String::new() };
    let exit = |code, operations: &[Operation], ends_here: &dyn Fn(&Operation) -> bool| {
        let mut names = Vec::new();
        for operation in operations.iter().filter(|it| it.resource == process && ends_here(it)) {
            let name = info.name(operation.client);
            if now.is_none_or(|now| operation.decided_at <= now) && !names.contains(&name) {
                names.push(name);
            }
        }
        HandlerLine { code, note: describe::list(&names) }
    };

    let is_fenced_out =
        |it: &Operation| it.resource == process && it.reason == Some(Reason::FencedOut);
    let blocklist = |operations: &[Operation]| {
        operations
            .iter()
            .any(is_fenced_out)
            .then(|| exit("  if sender in fenced_out: reject", operations, &is_fenced_out))
    };

    let mut lines = vec![plain("on write:")];
    lines.extend(blocklist(&history.writes));
    for &check in checks {
        let is_stopped =
            |write: &Operation| checks.iter().find(|it| stops(**it, write)) == Some(&check);
        lines.extend(guard(check).map(|code| exit(code, &history.writes, &is_stopped)));
    }
    lines.extend(checks.iter().filter_map(|check| update(*check)).map(plain));
    let effect = match Contents::of(&shown.scenario, index) {
        Contents::Balance if info.numeric(process).is_some_and(|it| it.is_money()) => {
            "  balance = value"
        }
        Contents::Balance | Contents::Seats => "  count = value",
        Contents::Text if info.keeps_one_value(process) => "  data = value",
        Contents::Text => "  data.append(value)",
        Contents::Charges => "  perform(value)",
    };
    lines.push(exit(effect, &history.writes, &|write| write.outcome == Outcome::Accepted));

    let mut on_read = Vec::from_iter(blocklist(&history.reads));
    if let Some(&fence) = checks.iter().find(|check| check.is_fence() && settings.fence_on_reads) {
        let lacks_token = |read: &Operation| {
            read.resource == process && read.sent_record.is_some() && read.token.is_none()
        };
        if history.reads.iter().any(lacks_token) {
            on_read.push(exit("  if token is none: allow", &history.reads, &lacks_token));
        }
        on_read.extend(
            guard(fence).map(|code| exit(code, &history.reads, &|read| stops(fence, read))),
        );
        on_read.extend(update(fence).map(plain));
    }
    if !on_read.is_empty() {
        lines.push(plain("on read:"));
        lines.extend(on_read);
    }
    lines
}

/// Returns the line with which a check stops a request.
const fn guard(check: Check) -> Option<&'static str> {
    Some(match check {
        Check::None | Check::External => return None,
        Check::Token => "  if token < highest: reject",
        Check::TokenOneWriter => "  if token < highest or borrowed(token): reject",
        Check::TokenEqual => "  if token != first: reject",
        Check::Version => "  if v != version: reject",
        Check::IdempotencyKey => "  if key in seen: skip",
        Check::LockKey => "  if lock_is_lost(): reject",
    })
}

/// Returns the line with which a check remembers an accepted request.
const fn update(check: Check) -> Option<&'static str> {
    match check {
        Check::None | Check::External | Check::TokenEqual | Check::LockKey => None,
        Check::Token | Check::TokenOneWriter => Some("  highest = token"),
        Check::Version => Some("  version += 1"),
        Check::IdempotencyKey => Some("  seen.add(key)"),
    }
}

/// Returns whether `check` accounts for the outcome of an operation that was not applied.
fn stops(check: Check, operation: &Operation) -> bool {
    match operation.reason {
        None => check == Check::IdempotencyKey && operation.outcome == Outcome::Deduplicated,
        Some(Reason::VersionChanged) => check == Check::Version,
        Some(Reason::NotTheHolder) => matches!(check, Check::LockKey | Check::TokenOneWriter),
        Some(Reason::StaleToken | Reason::NoToken | Reason::TokenDiffers) => {
            check.compares_tokens()
        }
        Some(_) => false,
    }
}

//! The keys of the format, object by object, in the order of printing.

use crate::protocol::LeaseChoices;
use crate::scenario::{
    Client, Clock, ClockStep, FollowerStart, Group, GroupStart, Link, Network, Node, Resource,
    Source, Transfer, Write,
};

/// The keys of every kind of object, by the kind's name in the JSON Schema. Beside these, a step
/// and a fault have one of the keys that say what they are, and `expect` has those of every
/// [`crate::property::Metric`].
pub const OBJECTS: &[(&str, &[&str])] = &[
    ("scenario", SCENARIO),
    ("source", Source::KEYS),
    ("service", SERVICE),
    ("node", Node::KEYS),
    ("group", Group::KEYS),
    ("groupStart", GroupStart::KEYS),
    ("followerStart", FollowerStart::KEYS),
    ("transfer", Transfer::KEYS),
    ("clock", Clock::KEYS),
    ("clockStep", ClockStep::KEYS),
    ("resource", Resource::KEYS),
    ("network", Network::KEYS),
    ("link", Link::KEYS),
    ("client", Client::KEYS),
    ("lease", LeaseChoices::KEYS),
    ("pause", PAUSE),
    ("acquire", ACQUIRE),
    ("tryAcquire", TRY_ACQUIRE),
    ("check", CHECK),
    ("read", READ),
    ("write", Write::KEYS),
    ("fenceOut", FENCE_OUT),
    ("repeat", REPEAT),
    ("nothing", NOTHING),
    ("delay", DELAY),
    ("drop", DROP),
    ("duplicate", DUPLICATE),
    ("slow", SLOW),
    ("crash", CRASH),
    ("variant", VARIANT),
    ("expectedGrant", EXPECTED_GRANT),
    ("expectedWrite", EXPECTED_WRITE),
    ("expectedLeader", EXPECTED_LEADER),
    ("expectedRead", EXPECTED_READ),
    ("findings", FINDINGS),
    ("bounds", BOUNDS),
    ("protection", PROTECTION),
    ("lesson", LESSON),
    ("lessonStep", LESSON_STEP),
    ("answer", ANSWER),
    ("task", TASK),
];

pub(super) const SCENARIO: &[&str] = &[
    "leaseline",
    "title",
    "summary",
    "source",
    "began",
    "until",
    "seed",
    "service",
    "group",
    "resources",
    "network",
    "clients",
    "faults",
    "variants",
    "expect",
    "lesson",
];
pub(super) const LESSON: &[&str] = &["rows", "steps"];
pub(super) const LESSON_STEP: &[&str] = &["say", "until", "variant", "ask", "task"];
pub(super) const ANSWER: &[&str] = &["answer", "reply", "right", "variant"];
pub(super) const TASK: &[&str] = &["expect", "answer", "change", "hint", "done"];
/// Beside these, the lock service has the settings of its system.
pub(super) const SERVICE: &[&str] = &["system", "ttl", "first_token", "clock", "nodes"];
pub(super) const PAUSE: &[&str] =
    &["at", "after", "for", "cause", "scope", "clock", "run", "stall"];

/// What a step can do. A step has one of these keys, and perhaps a label.
pub const ACTIONS: &[&str] = &[
    "acquire",
    "try_acquire",
    "work",
    "wait",
    "wait_until",
    "check",
    "read",
    "write",
    "fence_out",
    "release",
    "exit",
    "repeat",
];
pub(super) const ACQUIRE: &[&str] = &["retry_every", "give_up_after"];
pub(super) const TRY_ACQUIRE: &[&str] = &["else"];
pub(super) const CHECK: &[&str] = &["how", "else"];
pub(super) const READ: &[&str] = &["from", "served_by"];
pub(super) const FENCE_OUT: &[&str] = &["client", "from"];
pub(super) const REPEAT: &[&str] = &["times", "every", "steps"];
pub(super) const NOTHING: &[&str] = &[];

/// What a fault can be. A fault has one of these keys.
pub const FAULTS: &[&str] =
    &["delay", "drop", "duplicate", "partition", "slow", "crash", "service"];
pub(super) const DELAY: &[&str] = &["message", "by"];
pub(super) const DROP: &[&str] = &["message"];
pub(super) const DUPLICATE: &[&str] = &["message", "after"];
pub(super) const PARTITION: &[&str] = &["between", "from", "to"];
pub(super) const SLOW: &[&str] = &["between", "one_way"];
pub(super) const CRASH: &[&str] = &["process", "restart_after"];

pub(super) const VARIANT: &[&str] = &["title", "patch", "expect"];
/// The keys of an expectation beside those of every metric.
pub(super) const EXPECT: &[&str] = &[
    "verdict",
    "grants",
    "writes",
    "leaders",
    "reads",
    "data",
    "findings",
    "holder_at",
    "protected",
];
pub(super) const EXPECTED_GRANT: &[&str] = &["client", "token", "at"];
pub(super) const EXPECTED_WRITE: &[&str] =
    &["client", "resource", "value", "outcome", "reason", "at"];
pub(super) const EXPECTED_LEADER: &[&str] = &["replica", "term", "at"];
pub(super) const EXPECTED_READ: &[&str] = &["client", "value", "at"];
pub(super) const FINDINGS: &[&str] = &["has", "lacks"];
pub(super) const BOUNDS: &[&str] = &["min", "max"];
pub(super) const PROTECTION: &[&str] = &["within", "moves"];

//! The behaviors that every client library suite must cover, and the exceptions.

/// The ids of the standard behaviors.
pub const STANDARD_BEHAVIORS: [&str; 13] = [
    "short-pause",
    "long-pause",
    "short-partition",
    "long-partition",
    "waiter-short-partition",
    "waiter-long-partition",
    "lost-reply",
    "late-reply",
    "restart",
    "forced-release",
    "shared-identity",
    "acquire-twice",
    "long-idle",
];

/// The standard behaviors that suites omit, as `(suite, behavior id, reason)`.
pub const EXEMPTIONS: &[(&str, &str, &str)] = &[
    ("dynamodb", "restart", "moto keeps its tables only in memory. The suite stalls it instead."),
    ("job-queue", "forced-release", "Only the receiver has the handle that ends a timeout early."),
    ("job-queue", "shared-identity", "A request for a job does not name the worker."),
    ("kafka-controller", "acquire-twice", "A broker starts its controller only once."),
    ("patroni", "acquire-twice", "Patroni runs its own loop, and has no call that takes the key."),
    ("redisson", "shared-identity", "Each client generates a random id, which cannot be set."),
    ("redsync", "shared-identity", "By default, each call to `Lock` generates a random value."),
];

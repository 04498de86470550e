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

/// A standard behavior that one suite omits.
pub struct Exemption {
    /// The name of the suite's recording.
    pub suite: &'static str,
    /// One of the [`STANDARD_BEHAVIORS`].
    pub behavior: &'static str,
    /// Why the behavior cannot be tested, in full sentences.
    pub reason: &'static str,
}

/// The standard behaviors that suites omit.
pub const EXEMPTIONS: &[Exemption] = &[
    Exemption {
        suite: "bullmq",
        behavior: "forced-release",
        reason: "The simulated queue has no fault that removes a lock.",
    },
    Exemption {
        suite: "bullmq",
        behavior: "shared-identity",
        reason: "Each worker generates a random id, and no option sets it.",
    },
    Exemption {
        suite: "dynamodb",
        behavior: "restart",
        reason: "moto keeps its tables only in memory. The suite stalls it instead.",
    },
    Exemption {
        suite: "job-queue",
        behavior: "forced-release",
        reason: "Only the receiver has the handle that ends a timeout early.",
    },
    Exemption {
        suite: "job-queue",
        behavior: "shared-identity",
        reason: "A request for a job does not name the worker.",
    },
    Exemption {
        suite: "kafka-controller",
        behavior: "acquire-twice",
        reason: "A broker starts its controller only once.",
    },
    Exemption {
        suite: "node-redlock",
        behavior: "shared-identity",
        reason: "Each call to `acquire` generates a random value, which cannot be set.",
    },
    Exemption {
        suite: "patroni",
        behavior: "acquire-twice",
        reason: "Patroni runs its own loop, and has no call that takes the key.",
    },
    Exemption {
        suite: "redisson",
        behavior: "shared-identity",
        reason: "Each client generates a random id, which cannot be set.",
    },
    Exemption {
        suite: "redsync",
        behavior: "shared-identity",
        reason: "By default, each call to `Lock` generates a random value.",
    },
];

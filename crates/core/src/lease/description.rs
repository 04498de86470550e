//! What is to be known of a lock service without running it. Reader, rules, printer, form, menus,
//! JSON Schema and documentation loop over these descriptions and name no system themselves.

use std::fmt;
use std::ops::Deref;

use crate::lease::Machine;
use crate::protocol::{ErrorNames, LeaseSettings, Ttl};
use crate::setting::{Setting, Value, Word};

/// Everything about one lock service. It stands in the system's own file.
pub struct Description {
    /// The format's word for it.
    pub word: &'static str,
    /// Its name in menus.
    pub name: &'static str,
    /// What sentences call it, after "the".
    pub title: &'static str,
    /// What sentences call whoever grants its locks; none: "the lock service".
    pub server: Option<&'static str>,
    /// How it grants, renews and ends leases, for the documentation.
    pub about: &'static str,
    /// The TTL where a scenario names none.
    pub ttl: Ttl,
    /// The first token that it hands out, where a scenario names none.
    pub first_token: u64,
    /// Whether its nodes know nothing of each other, and its client asks all of them.
    pub asks_all_nodes: bool,
    /// Whether a write to its own store can depend on the lock in one transaction: the check
    /// `lock-key`.
    pub guards_own_store: bool,
    /// Whose a lock is, and so whether a client that was restarted still has it.
    pub owner: Owner,
    /// Whether a lock is bound to its holder's connection, so that it hears of a holder's crash.
    pub hears_of_crashes: bool,
    /// What its usual client reports when the answer is no.
    pub errors: ErrorNames,
    /// What its usual client does with the TTL that it is given, which may not be the one that it asked
    /// for: the meaning of every setting that a scenario omits.
    pub usual_client: fn(Ttl) -> LeaseSettings,
    /// What it or its usual client library refuses in a client's settings.
    pub objection: fn(&LeaseSettings) -> Option<Objection>,
    /// The settings only it has, each with its default.
    pub settings: &'static [(Setting, Value)],
    /// The faults only it has.
    pub faults: &'static [ServiceFault],
    /// How many nodes it has where a scenario does not say, and how many it may have.
    pub nodes: (usize, usize),
    /// How it decides about a request for the lease, in a few lines of code.
    pub acquire_code: &'static [CodeLine],
    /// How it decides about a renewal.
    pub renew_code: &'static [CodeLine],
    /// Makes the state machine of one node.
    pub machine: fn() -> Box<dyn Machine>,
}

/// Whose a lock is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Owner {
    /// It belongs to a name, which a client keeps when it is restarted.
    Name,
    /// It belongs to a process: the usual client makes up an id when it starts. If a scenario names the
    /// client's identity, that stays.
    Process,
    /// It belongs to a session or a connection, which a restarted client does not have any more.
    Session,
}

/// Why a lock service, or the library of its usual client, refuses a client's settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Objection {
    /// The keys of the settings that it is about. The first one that the client itself sets is to
    /// blame, or else the TTL of the lock service.
    pub settings: &'static [&'static str],
    /// Its own message, and what was found.
    pub message: String,
}

/// A line of pseudo-code, and what is shown beside it while it is being executed.
#[derive(Clone, Copy, Debug)]
pub struct CodeLine(pub &'static str, pub Option<CodeValue>);

/// What is shown beside a line of code that is being executed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CodeValue {
    /// The request is refused: who holds the lease, and until when.
    HeldBy,
    /// It is granted: to whom, with which token.
    Granted,
    /// It is granted or renewed: when it expires.
    Expires,
    /// A renewal is refused: whose.
    RenewalRefused,
}

/// A fault of the lock service itself.
#[derive(Clone, Copy, Debug)]
pub struct ServiceFault {
    /// The format's word for it.
    pub word: &'static str,
    /// What it is called: "loss of the lease record".
    pub title: &'static str,
    /// What it does, for the documentation.
    pub about: &'static str,
    /// What the simulation does.
    pub effect: FaultEffect,
    /// Whether the tokens begin again afterwards.
    pub forgets_tokens: bool,
}

/// What a fault of the lock service does to a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FaultEffect {
    /// The node is frozen for a while; its clocks run.
    Stall,
    /// Its wall clock is set.
    StepClock,
    /// Its state machine is told; then the node is down for a while, if the scenario says how long.
    Restart,
    /// Its state machine is told, and does the rest.
    Tell,
}

/// The faults that every lock service has.
const COMMON_FAULTS: &[ServiceFault] = &[
    ServiceFault {
        word: "stall",
        title: "stall of the lock service",
        about: "it is frozen; its clocks run",
        effect: FaultEffect::Stall,
        forgets_tokens: false,
    },
    ServiceFault {
        word: "clock-step",
        title: "step of the lock service's clock",
        about: "its wall clock is set, `by` so much",
        effect: FaultEffect::StepClock,
        forgets_tokens: false,
    },
    ServiceFault {
        word: "restart",
        title: "restart of the lock service",
        about: "it restarts and remembers everything; with `for` it is down for so long",
        effect: FaultEffect::Restart,
        forgets_tokens: false,
    },
];

/// A lock service that the simulator has.
#[derive(Clone, Copy)]
pub struct System(pub(super) &'static Description);

impl System {
    /// Everything that can happen to it, in the order of the menu.
    pub fn faults(self) -> impl Iterator<Item = &'static ServiceFault> {
        COMMON_FAULTS.iter().chain(self.0.faults)
    }

    /// The fault of that name.
    pub fn fault(self, word: &str) -> Option<&'static ServiceFault> {
        self.faults().find(|fault| fault.word == word)
    }
}

impl Deref for System {
    type Target = Description;

    fn deref(&self) -> &Description {
        self.0
    }
}

impl PartialEq for System {
    fn eq(&self, other: &Self) -> bool {
        self.word == other.word
    }
}

impl Eq for System {}

impl fmt::Debug for System {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.word)
    }
}

impl Default for System {
    fn default() -> Self {
        Self::ALL[0]
    }
}

impl Word for System {
    const VALUES: &'static [Self] = Self::ALL;

    fn format_word(self) -> &'static str {
        self.word
    }
}

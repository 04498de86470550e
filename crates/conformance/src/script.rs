//! The subset of the scenario format that real processes can execute. Other keys are ignored.

use leaseline_verify::conformance::Time;
use serde::Deserialize;

#[derive(Default, Deserialize)]
#[serde(default)]
pub struct Script {
    pub until: Time,
    pub service: Service,
    pub resources: Vec<Resource>,
    pub clients: Vec<Client>,
    pub faults: Vec<Fault>,
}

/// The union of all systems' settings.
#[derive(Default, Deserialize)]
#[serde(default)]
pub struct Service {
    pub system: String,
    /// Zero if locks never expire.
    pub ttl: Time,
    pub tick: Option<Time>,
    pub lock_delay: Option<String>,
    pub token: String,
    pub sequence: String,
    pub appendonly: String,
}

#[derive(Deserialize)]
pub struct Resource {
    pub check: String,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub struct Client {
    pub name: String,
    pub starts: Time,
    pub lease: Lease,
    pub steps: Vec<Step>,
    pub pauses: Vec<Pause>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub struct Lease {
    pub ttl: Option<Time>,
    pub retry_every: Option<Time>,
    pub renew_every: Interval,
    pub release_checks: String,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Interval {
    #[default]
    Never,
    #[serde(untagged)]
    Every(Time),
}

#[derive(Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Step {
    Wait(Time),
    WaitUntil(Time),
    Acquire {},
    TryAcquire { r#else: Option<String> },
    Release {},
    Write(String),
}

#[derive(Deserialize)]
pub struct Pause {
    pub at: Time,
    pub r#for: Time,
}

#[derive(Deserialize)]
pub struct Fault {
    pub at: Time,
    pub r#for: Option<Time>,
    pub node: Option<String>,
    /// The signed size of a clock step.
    pub by: Option<String>,
    #[serde(flatten)]
    pub kind: FaultKind,
}

#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FaultKind {
    Crash { process: String, restart_after: Option<Time> },
    Partition { between: [String; 2] },
    Service(String),
}

impl Fault {
    /// Returns the name of the affected process, if the fault names one.
    pub fn target(&self) -> Option<&str> {
        match &self.kind {
            FaultKind::Crash { process, .. } => Some(process),
            _ => self.node.as_deref(),
        }
    }

    pub fn duration(&self) -> Option<Time> {
        match self.kind {
            FaultKind::Crash { restart_after, .. } => restart_after,
            _ => self.r#for,
        }
    }
}

#[cfg(test)]
mod tests {
    use leaseline_verify::conformance::Behavior;

    use super::*;

    #[test]
    fn every_behavior_is_executable() {
        for behavior in crate::systems::ALL.iter().flat_map(|system| Behavior::load(system.key)) {
            Script::deserialize(&behavior.scenario).expect(&behavior.id);
        }
    }
}

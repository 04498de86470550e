//! Changes what a resource holds, and converts the reads and writes that go to it.

use leaseline_engine::scenario::{Action, Check, Condition, ResourceKind, Scenario};
use leaseline_engine::sim::setting::keyword_enums;

use crate::app::edit::cure::set_keys;
use crate::app::edit::operation::{for_each_write, neutral_value};
use crate::app::edit::program::{self, outline};
use crate::app::edit::{EditError, not_found};

keyword_enums! {
    /// The kind of data in a resource.
    pub enum Contents {
        /// A number to which each write adds.
        Balance = "balance",
        /// A stock from which each write takes one, if the client saw that one was left.
        Seats = "seats",
        /// Values that are stored as they are.
        Text = "text",
        /// Effects that must happen only once. A client looks first whether one has happened.
        Charges = "charges",
    }
}

impl Contents {
    /// Returns the contents of the resource at `index`.
    pub(crate) fn of(scenario: &Scenario, index: usize) -> Self {
        let resource = &scenario.resources[index];
        if resource.initial.is_some() {
            if resource.unit.as_deref() == Some("seats") { Self::Seats } else { Self::Balance }
        } else if scenario.resource_kind(index) == ResourceKind::Effects {
            Self::Charges
        } else {
            Self::Text
        }
    }

    /// Returns the words that follow "holds".
    pub(crate) const fn label(self) -> &'static str {
        match self {
            Self::Balance => "a balance",
            Self::Seats => "seats",
            Self::Text => "text",
            Self::Charges => "charges",
        }
    }

    pub(super) fn apply(self, scenario: &mut Scenario, index: usize) -> Result<(), EditError> {
        scenario.resources.get(index).ok_or_else(|| not_found("resource"))?;
        let needed_read = Self::of(scenario, index) != Self::Text;
        let resource = &mut scenario.resources[index];

        let checks_keys = resource.checks().contains(&Check::IdempotencyKey);
        let checks_version = resource.checks().contains(&Check::Version);

        resource.initial = match self {
            Self::Balance => Some(100),
            Self::Seats => Some(1),
            Self::Text | Self::Charges => None,
        };
        resource.kind = match self {
            Self::Balance | Self::Seats => None,
            Self::Text => Some(ResourceKind::Register),
            Self::Charges => Some(ResourceKind::Effects),
        };
        resource.unit = match self {
            Self::Balance => Some("$".to_owned()),
            Self::Seats => Some("seats".to_owned()),
            Self::Text => None,
            Self::Charges => Some("charged".to_owned()),
        };

        for client in 0..scenario.clients.len() {
            self.convert_writes(scenario, index, client);
            if self != Self::Text {
                add_read(scenario, index, client)?;
            } else if needed_read && !checks_version {
                remove_reads(scenario, index, client)?;
            }
        }
        if checks_keys {
            set_keys(scenario, index, true)?;
        }
        Ok(())
    }

    fn convert_writes(self, scenario: &mut Scenario, resource: usize, client: usize) {
        let unchanged = scenario.clone();
        let name = &unchanged.clients[client].name;
        // Different amounts show whose deposit is missing. The workers of a queue share one job.
        let is_queue = unchanged.service.is_job_queue();
        let amount = if is_queue { 50 } else { [50, 20, 10, 5][client % 4] };

        let mut count = 0;
        for_each_write(&mut scenario.clients[client].steps, &mut |write| {
            if unchanged.resource_written_by(write) != Some(resource) {
                return;
            }
            write.value = match self {
                Self::Balance | Self::Seats => String::new(),
                Self::Text => neutral_value(&unchanged, write, name, count),
                // The clients bill the same invoices.
                Self::Charges => format!("invoice {}", count + 1),
            };
            write.add = match self {
                Self::Balance => Some(amount),
                Self::Seats => Some(-1),
                Self::Text | Self::Charges => None,
            };
            write.condition = match self {
                Self::Seats => Some(Condition::EnoughLeft),
                Self::Charges => Some(Condition::NotDone),
                Self::Balance | Self::Text => None,
            };
            write.depends_on_read = None;
            write.idempotency_key = None;
            count += 1;
        });
    }
}

fn reads(scenario: &Scenario, action: &Action, resource: usize) -> bool {
    matches!(action, Action::Read { from, .. } if scenario.resource_read_by(from.as_ref()) == Some(resource))
}

fn writes(scenario: &Scenario, action: &Action, resource: usize) -> bool {
    matches!(action, Action::Write(write) if scenario.resource_written_by(write) == Some(resource))
}

/// Makes a client read before the work that leads to its first write, unless it already reads.
pub(super) fn add_read(
    scenario: &mut Scenario,
    resource: usize,
    client: usize,
) -> Result<(), EditError> {
    let steps = outline(&scenario.clients[client].steps);
    let mut unread = steps.iter().take_while(|step| !reads(scenario, step.action, resource));
    let Some(write) = unread.position(|step| writes(scenario, step.action, resource)) else {
        return Ok(());
    };
    let previous =
        steps[..write].last().filter(|it| matches!(it.action, Action::Work(_) | Action::Check(_)));
    let path = previous.unwrap_or(&steps[write]).path.clone();

    let is_default = resource == 0 && scenario.group.is_none();
    let from = (!is_default).then(|| scenario.resources[resource].name.clone());
    program::insert(scenario, client, &path, vec![Action::Read { from, served_by: None }])
}

/// Removes the reads on which a client's additions were based, unless a fault refers to one.
fn remove_reads(scenario: &mut Scenario, resource: usize, client: usize) -> Result<(), EditError> {
    let mut trimmed = scenario.clone();
    let backward = outline(&scenario.clients[client].steps).into_iter().rev();
    for step in backward.skip_while(|step| !writes(scenario, step.action, resource)) {
        if reads(scenario, step.action, resource) {
            program::remove_at(&mut trimmed, client, step.path)?;
        }
    }
    if program::fault_count(&trimmed) == program::fault_count(scenario) {
        *scenario = trimmed;
    }
    Ok(())
}

//! The parts of a scenario that have a lane in the drawing and a tab in the code panel.
//!
//! A *process index* counts the clients first, and then the replicas of a Raft group.

use crate::app::describe;
use crate::app::edit::Path;
use crate::app::run::ShownScenario;
use leaseline_engine::scenario::Scenario;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::trace::Role;
use std::ops::Range;

/// A tab of the code panel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Tab {
    /// A client or a replica. Clients are numbered first.
    Process(usize),
    /// A resource, by index.
    Resource(usize),
    /// The lock service or the Raft group.
    Coordinator,
}

impl Tab {
    /// The first client's tab, which every scenario has.
    pub(crate) const FIRST: Self = Self::Process(0);

    /// Lists a scenario's tabs in order.
    pub(crate) fn all(scenario: &Scenario) -> Vec<Self> {
        let resources = (0..scenario.resources.len()).map(Self::Resource);
        editable_processes(scenario)
            .map(Self::Process)
            .chain(resources)
            .chain([Self::Coordinator])
            .collect()
    }

    /// Returns the tab of a process's lane.
    pub(crate) fn of_lane(shown: &ShownScenario, process: ProcessId) -> Self {
        match shown.plan().run_info.role(process) {
            Role::Resource(resource) => Self::Resource(resource.index()),
            _ if editable_processes(&shown.scenario).contains(&process.index()) => {
                Self::Process(process.index())
            }
            _ => Self::Coordinator,
        }
    }

    /// Returns the process of the tab's lane. A Raft group as a whole has none.
    pub(crate) fn lane(self, shown: &ShownScenario) -> Option<ProcessId> {
        let info = &shown.plan().run_info;
        match self {
            Self::Process(process) => Some(ProcessId(process as u8)),
            Self::Resource(index) => info.resources().nth(index),
            Self::Coordinator => info.group.is_none().then(|| info.service()),
        }
    }

    /// Returns the client's index, if this is the tab of a client.
    pub(crate) fn client(self, scenario: &Scenario) -> Option<usize> {
        match self {
            Self::Process(index) if index < scenario.clients.len() => Some(index),
            _ => None,
        }
    }

    /// Returns whether the tab shows pseudocode, and not only settings.
    pub(crate) fn has_code(self, scenario: &Scenario) -> bool {
        self.client(scenario).is_some() || matches!(self, Self::Resource(_))
    }

    /// Returns the tab's label.
    pub(crate) fn title(self, scenario: &Scenario) -> String {
        match self {
            Self::Process(process) => process_name(scenario, process).to_owned(),
            Self::Resource(index) => describe::leading_name(&scenario.resources[index].name),
            Self::Coordinator if scenario.group.is_some() => "Group".to_owned(),
            Self::Coordinator => "Lock".to_owned(),
        }
    }

    /// Returns the path of the tab's settings in the scenario's JSON.
    pub(crate) fn path(self, scenario: &Scenario) -> Path {
        let root = Path::default();
        match self {
            Self::Process(process) => match process.checked_sub(scenario.clients.len()) {
                None => root.key("clients").item(process),
                Some(replica) => root.key("group").key("replicas").item(replica),
            },
            Self::Resource(index) => root.key("resources").item(index),
            Self::Coordinator if scenario.group.is_some() => root.key("group"),
            Self::Coordinator => root.key("service"),
        }
    }
}

/// Returns the indices of the processes that can be selected and paused: clients, then replicas.
///
/// The nodes of a lock service are edited together, as [`Tab::Coordinator`].
pub(crate) fn editable_processes(scenario: &Scenario) -> Range<usize> {
    0..scenario.clients.len() + scenario.group.as_ref().map_or(0, |group| group.replicas.len())
}

/// Returns the name of a client or node, or an empty string if the index is out of range.
pub(crate) fn process_name(scenario: &Scenario, process: usize) -> &str {
    let clients = scenario.clients.iter().map(|client| client.name.as_str());
    let nodes = scenario.nodes().iter().map(|node| node.name.as_str());
    clients.chain(nodes).nth(process).unwrap_or_default()
}

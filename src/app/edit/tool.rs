//! The tools that place something on a lane, which is the line of one process in the timeline.

use leaseline_draw::view::interaction::gesture::TimelineItem;
use leaseline_engine::model::service::FaultEffect;
use leaseline_engine::scenario::{Fault, Scenario};
use leaseline_engine::trace::describe::{capitalized, lower_first};

use crate::app::run::ShownScenario;

/// The thing that a drag or click on a lane adds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Tool {
    #[default]
    Pause,
    Crash,
    /// Cuts a client off from the lock service, or a member of a Raft group from everyone.
    Partition,
    Write,
    Read,
    SlowLink,
    /// Steps a client's wall clock.
    ClockJump,
    /// Restarts a resource, which forgets its fence.
    ForgetFence,
    /// One of the lock service's own faults, by keyword.
    ServiceFault(&'static str),
    /// Cuts only the link between a follower and the first leader.
    CutFromLeader,
    /// Makes the first leader hand over to a follower.
    Transfer,
}

impl Tool {
    /// Returns whether a drag that starts inside `item` draws with this tool instead of moving the
    /// item. The default tool moves everything, and each tool moves what it draws.
    pub(crate) fn draws_over(self, item: TimelineItem, scenario: &Scenario) -> bool {
        match item {
            TimelineItem::Pause { .. } => self != Self::Pause,
            TimelineItem::Fault(index) => {
                matches!(scenario.faults.get(index), Some(Fault::Partition { .. }))
                    && !matches!(self, Self::Pause | Self::Partition)
            }
            _ => false,
        }
    }

    /// The tools that have their own buttons.
    pub(crate) const MAIN: [Self; 3] = [Self::Pause, Self::Crash, Self::Partition];

    /// Returns the tools of the "More" menu that apply to a scenario.
    pub(crate) fn more(shown: &ShownScenario) -> Vec<Self> {
        let scenario = &shown.scenario;
        let info = &shown.plan().run_info;
        let mut tools = vec![Self::Write, Self::Read, Self::SlowLink];
        match &scenario.group {
            Some(group) if group.start.leader.is_some() => {
                tools.extend([Self::CutFromLeader, Self::Transfer]);
            }
            Some(_) => {}
            None => {
                tools.push(Self::ClockJump);
                let faults = scenario.service.system.faults();
                tools.extend(faults.map(|fault| Self::ServiceFault(fault.keyword)));
            }
        }
        if info.resources().any(|resource| info.compares_tokens(resource)) {
            tools.push(Self::ForgetFence);
        }
        tools
    }

    /// Returns the name that tests use.
    pub(crate) const fn keyword(self) -> &'static str {
        match self {
            Self::Pause => "pause",
            Self::Crash => "crash",
            Self::Partition => "partition",
            Self::Write => "write",
            Self::Read => "read",
            Self::SlowLink => "slow",
            Self::ClockJump => "clock-jump",
            Self::ForgetFence => "forget-fence",
            Self::ServiceFault(keyword) => keyword,
            Self::CutFromLeader => "cut-from-leader",
            Self::Transfer => "transfer",
        }
    }

    /// Returns the label of the tool's button.
    pub(crate) fn label(self, shown: &ShownScenario) -> String {
        capitalized(match self {
            Self::SlowLink => "slow link",
            Self::ClockJump => "clock jump",
            Self::ForgetFence => "restart that erases the fence",
            Self::CutFromLeader => "partition from the leader",
            Self::Transfer => "leader transfer",
            Self::ServiceFault(keyword) => {
                shown.scenario.service.system.fault(keyword).map_or(keyword, |fault| fault.title)
            }
            _ => self.keyword(),
        })
    }

    /// Returns whether the tool works on every lane, because it affects no particular client.
    pub(crate) const fn works_on_any_lane(self) -> bool {
        matches!(self, Self::ServiceFault(_) | Self::ForgetFence)
    }

    /// Returns whether the length of a drag matters.
    pub(crate) fn has_length(self, shown: &ShownScenario) -> bool {
        match self {
            Self::Write | Self::Read | Self::ForgetFence | Self::Transfer => false,
            Self::ServiceFault(keyword) => {
                let fault = shown.scenario.service.system.fault(keyword);
                fault.is_some_and(|fault| fault.effect != FaultEffect::Notify)
            }
            _ => true,
        }
    }

    /// Says how to use the tool.
    pub(crate) fn instruction(self, shown: &ShownScenario) -> String {
        let gesture = if self.has_length(shown) { "Drag along" } else { "Click" };
        let label = lower_first(&self.label(shown));
        let lane = match self {
            _ if self.works_on_any_lane() => return format!("{gesture} any line to add: {label}"),
            Self::CutFromLeader | Self::Transfer => "a follower’s",
            Self::Write | Self::Read => "a client’s",
            _ if shown.scenario.group.is_some() => "a",
            _ => "a client’s",
        };
        format!("{gesture} {lane} line to add a {label}")
    }

    /// Says what the tool does on the lane called `name`, at a place where a click may or may not add
    /// something.
    pub(crate) fn hint(self, shown: &ShownScenario, name: &str, can_click: bool) -> String {
        let gesture = match (can_click, self.has_length(shown)) {
            (true, true) => "Click or drag",
            (true, false) => "Click",
            (false, _) => "Drag",
        };
        let effect = match self {
            Self::Pause => format!("pause {name}"),
            Self::Crash => format!("crash {name}"),
            Self::Partition | Self::CutFromLeader => format!("partition {name}"),
            Self::Write => "write here".to_owned(),
            Self::Read => "read here".to_owned(),
            Self::SlowLink => format!("slow {name}’s link"),
            Self::ClockJump => format!("set {name}’s clock"),
            Self::Transfer => format!("hand over to {name}"),
            Self::ForgetFence | Self::ServiceFault(_) => "add it here".to_owned(),
        };
        format!("{gesture} to {effect}")
    }
}

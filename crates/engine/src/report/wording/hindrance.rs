//! The wording of waits, step-downs and other hindrances.

use crate::check::IdleHolder;
use crate::report::hindrance::{Extension, Hindrance, Outage, StepDown, WaitReason};
use crate::report::wait::{IdleWaiter, WaitState};
use crate::sim::id::ProcessId;
use crate::sim::kernel::Thread;
use crate::sim::protocol::GrantEnd;
use crate::sim::time::Duration;
use crate::trace::RunInfo;
use crate::trace::describe::{self, short_duration};
use crate::trace::history::History;

impl Hindrance {
    /// Says what happened, without the reason.
    pub(super) fn clause(self, run_info: &RunInfo) -> String {
        match self {
            Self::Wait(wait) => wait.length(run_info),
            Self::NoLeader { duration, is_ongoing } => {
                format!("no leader could reach a majority for {}", length(duration, is_ongoing))
            }
            Self::Overdue { holder, .. } => {
                format!("{}'s lease outlived its TTL", run_info.name(holder))
            }
            Self::StepDown(step_down) => step_down.clause(run_info),
            Self::Stopped { client, by } => {
                format!("{} {} while it held the lock", run_info.name(client), by.verb())
            }
        }
    }

    /// Gives the recorded reason, if there is one.
    pub(super) fn reason(self, run_info: &RunInfo, history: &History) -> Option<String> {
        match self {
            Self::Wait(wait) => Some(wait.reason(run_info, history)),
            Self::Overdue { extension, .. } => Some(extension?.clause(run_info)),
            Self::StepDown(StepDown { client, unrenewed, .. }) => {
                let (duration, outage) = unrenewed?;
                let service = describe::service(run_info);
                let outage = match outage.duration {
                    Some(it) => format!("was {} for {}", outage.adjective(), short_duration(it)),
                    None => format!("stayed {}", outage.adjective()),
                };
                let name = run_info.name(client);
                Some(format!(
                    "{name} could not renew for {}; {service} {outage}",
                    short_duration(duration)
                ))
            }
            Self::NoLeader { .. } | Self::Stopped { .. } => None,
        }
    }

    /// Returns the hindrance, and then versions with less and less beside its reason.
    pub(super) fn abridgments(self) -> Vec<Self> {
        let Self::Wait(full) = self else { return vec![self] };
        let mut plain = WaitReason { outage: None, ..full };
        // What is left of the wait has to add up.
        if full.outage.is_some() || full.state != WaitState::LockDelay {
            plain.lock_delay = Duration::ZERO;
            plain.share = full.share_of_whole;
        }
        [full, plain, WaitReason { extension: None, ..plain }].map(Self::Wait).to_vec()
    }
}

impl StepDown {
    pub(super) fn clause(self, run_info: &RunInfo) -> String {
        let verb = if self.gave_up { "gave up" } else { "lost" };
        let adverb = if self.is_needless { " needlessly" } else { "" };
        format!("{} {verb} its lease{adverb}", run_info.name(self.client))
    }
}

impl Outage {
    const fn adjective(self) -> &'static str {
        if self.is_down { "down" } else { "unreachable" }
    }
}

impl Extension {
    fn clause(self, run_info: &RunInfo) -> String {
        match self {
            Self::NoTtl => "the lease has no TTL".to_owned(),
            Self::Renewed => "the lease was still renewed".to_owned(),
            Self::TtlReset => format!("{} restarted the TTL", describe::service(run_info)),
            Self::ClockSetBack { process, by } => {
                let owner = describe::process(run_info, process);
                format!("{owner}'s clock jumped {}", describe::clock_step(by))
            }
        }
    }
}

impl WaitReason {
    fn length(self, run_info: &RunInfo) -> String {
        let Some(duration) = self.duration else { return "the lock is stuck for good".to_owned() };
        if self.state == WaitState::LockDelay {
            let delay = length(self.lock_delay, self.is_ongoing);
            return format!("clients waited out a lock delay of {delay}");
        }

        let total = length(duration, self.is_ongoing);
        let mut parts = Vec::new();
        if self.lock_delay > Duration::ZERO {
            parts.push(format!("{} of lock delay", short_duration(self.lock_delay)));
        }
        if let Some(outage) = self.outage {
            let state = format!("{} was {}", describe::service(run_info), outage.adjective());
            match outage.duration.map(short_duration) {
                Some(part) if part != short_duration(duration) => {
                    parts.push(format!("{part} in which {state}"))
                }
                _ => return format!("no client could work for {total}, while {state}"),
            }
        }
        let including = if parts.is_empty() { "" } else { ", including " };
        format!("no client could work for {total}{including}{}", parts.join(" and "))
    }

    fn reason(self, run_info: &RunInfo, history: &History) -> String {
        let mut clause = match self.state {
            WaitState::Held(holder, state) => self.holder_clause(run_info, history, holder, state),
            // With the time that it took, the whole sentence would be too long.
            WaitState::Free(waiter, state @ IdleWaiter::CutOff) if self.share.is_some() => {
                self.waiter_clause(run_info, waiter, state)
            }
            WaitState::Free(waiter, state) => {
                format!("the lock was free, but {}", self.waiter_clause(run_info, waiter, state))
            }
            WaitState::Uncommitted(client) => {
                format!("{}'s uncommitted lock request blocked the others", run_info.name(client))
            }
            WaitState::LockDelay => self.end_of_session(run_info, history),
        };
        if let Some(extension) = self.extension {
            clause += &format!(", and {}", extension.clause(run_info));
        }
        match self.share {
            Some(share) => format!("for {} of that, {clause}", short_duration(share)),
            None => clause,
        }
    }

    /// Returns the scenario's words for the event that the state's pause stands for.
    fn pause_label(self, run_info: &RunInfo) -> Option<String> {
        run_info.pauses[usize::from(self.pause?)].label.clone()
    }

    fn holder_clause(
        self,
        run_info: &RunInfo,
        history: &History,
        holder: ProcessId,
        state: IdleHolder,
    ) -> String {
        let name = run_info.name(holder);
        let scope = self.pause.map(|pause| run_info.pauses[usize::from(pause)].scope);
        let grant = history.grants.iter().rfind(|it| it.client == holder && it.at <= self.since);
        let knew = history.beliefs().any(|belief| Some(belief.grant) == grant.map(|it| it.id));
        match state {
            IdleHolder::Paused if let Some(label) = self.pause_label(run_info) => label,
            IdleHolder::Paused if scope == Some(Thread::Worker) => {
                format!("{name} held the lock while its worker was paused")
            }
            IdleHolder::Paused => format!("{name} held the lock while paused"),
            IdleHolder::Gone(how) if !knew => {
                format!("{name} had {} without learning that it had the lock", how.verb())
            }
            IdleHolder::Gone(how) => {
                format!("{name} had {} without releasing the lock", how.verb())
            }
            IdleHolder::GaveUp => format!("{name} had given up without releasing the lock"),
            IdleHolder::Releasing => format!("{name}'s release had not arrived"),
            IdleHolder::Unaware => format!("{name} held the lock without knowing"),
        }
    }

    fn waiter_clause(self, run_info: &RunInfo, waiter: ProcessId, state: IdleWaiter) -> String {
        let name = run_info.name(waiter);
        match state {
            IdleWaiter::Asking => format!("{name}'s request had no response yet"),
            IdleWaiter::NotAsking => format!("{name} had not asked again"),
            IdleWaiter::Denied => format!("{name}'s requests were denied"),
            IdleWaiter::CutOff => format!("{name} could not reach {}", describe::service(run_info)),
            IdleWaiter::Paused => {
                self.pause_label(run_info).unwrap_or(format!("{name} was paused"))
            }
        }
    }

    /// Says what ended the grant before a lock delay.
    fn end_of_session(self, run_info: &RunInfo, history: &History) -> String {
        let mut ended = history.grants.iter().filter_map(|it| Some((it.client, it.ended?)));
        let Some((holder, ending)) = ended.rfind(|(_, ending)| ending.at <= self.since) else {
            return "the last lease had ended".to_owned();
        };
        let name = run_info.name(holder);
        let mut faults = run_info.faults.iter().filter(|fault| fault.at == ending.at);
        let last_moment = ending.at - Duration::from_micros(1);
        match ending.cause {
            GrantEnd::Expiry if run_info.is_cut_off(holder, last_moment) => {
                format!(
                    "{name} could not reach {}, and its lease expired",
                    describe::service(run_info)
                )
            }
            GrantEnd::Expiry => format!("{name}'s lease had expired"),
            _ if let Some(label) = faults.find_map(|fault| fault.label.clone()) => label,
            cause => format!("{name}'s lease had ended: {}", describe::grant_end(cause)),
        }
    }
}

/// Formats the length of something that may have outlasted the run.
fn length(duration: Duration, is_ongoing: bool) -> String {
    format!("{}{}", if is_ongoing { "at least " } else { "" }, short_duration(duration))
}

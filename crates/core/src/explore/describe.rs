//! Formats the results of a search as English sentences.

use crate::explore::answer::{Blocked, Cause};
use crate::explore::counterexample::Counterexample;
use crate::explore::moves::{Move, Start};
use crate::explore::remedy::rule_title;
use crate::explore::search::Baseline;
use crate::explore::{Clocks, Coverage};
use crate::id::ProcessId;
use crate::property::{FindingId, RawFinding};
use crate::protocol::{MessageName, ReadMode, RequestKind};
use crate::scenario::{Plan, Scenario};
use crate::time::Duration;
use crate::trace::describe;

/// The context needed to explain an answer.
pub(super) struct Describer<'a> {
    pub(super) scenario: &'a Scenario,
    pub(super) plan: &'a Plan,
    pub(super) coverage: Coverage,
}

impl Describer<'_> {
    fn name(&self, process: ProcessId) -> &str {
        self.plan.run_info.name(process)
    }

    pub(super) fn protected(&self) -> String {
        let (clocks, rules) = (self.clock_caveat(), self.rules_caveat());
        format!("No pause, delay, loss or crash we tried does harm{clocks}.{rules}")
    }

    /// Warns that other workloads may need the disabled safety rules. Quorum reads need none of
    /// them.
    fn rules_caveat(&self) -> String {
        let group = self.plan.coordinator.raft();
        let uses_quorum = |mode| matches!(mode, ReadMode::ReadIndex | ReadMode::Log);
        let rules = group
            .filter(|group| !uses_quorum(group.reads))
            .map_or(&[][..], |group| &group.disabled_rules);
        let rules: Vec<String> =
            rules.iter().map(|rule| describe::lower_first(rule_title(*rule))).collect();
        match rules.is_empty() {
            true => String::new(),
            false => format!(
                " Other workloads may need the disabled safety rules: {}.",
                describe::list(&rules)
            ),
        }
    }

    /// States the clock assumption that a leader lease depends on.
    fn clock_caveat(&self) -> String {
        let group = self.plan.run_info.group.as_ref();
        // A token check at an external resource does not depend on clocks.
        let group =
            group.filter(|group| group.reads == ReadMode::Lease && !group.writes_externally);
        if group.is_none() {
            return String::new();
        }
        let Clocks { drift_ppm, may_stop } = self.coverage.bounds.clocks;
        let allowance = group.map_or(0, |group| group.drift_allowance_ppm);
        let stops = if may_stop { "" } else { " or stops" };
        match drift_ppm {
            0 => ", as long as all clocks run at the same rate".to_owned(),
            // The drift exceeds the allowance, so another workload may be unsafe.
            drift if drift > allowance => ", as long as the clocks run as they do here".to_owned(),
            drift => {
                let max = describe::percent(drift);
                format!(", as long as no clock runs more than {max} % faster than another{stops}")
            }
        }
    }

    pub(super) fn cause(&self, cause: &Cause) -> String {
        let (faults, verb, pronoun) = self.fault_phrase().unwrap_or_default();
        let faults = describe::capitalized(faults);
        match cause {
            Cause::Design(summary) if faults.is_empty() => {
                format!("This happens without any pause or fault: {summary}")
            }
            Cause::Design(summary) => {
                format!(
                    "{faults} {verb} not the cause. It happens without {pronoun}, too: {summary}"
                )
            }
            Cause::OtherHarm(summary) => format!("Even a fault-free run does harm: {summary}"),
            Cause::FaultsAndDrift(replicas) => {
                let clocks: Vec<_> =
                    replicas.iter().map(|name| format!("{name}'s clock")).collect();
                format!(
                    "{faults} and {} are the cause: remove either, and this run does \
                     no harm.",
                    describe::list(&clocks)
                )
            }
            Cause::Faults => {
                format!("{faults} {verb} the cause: without {pronoun}, this run does no harm.")
            }
        }
    }

    /// Returns the noun, verb and pronoun for the scenario's own pauses and faults, if it has any.
    fn fault_phrase(&self) -> Option<(&'static str, &'static str, &'static str)> {
        let scenario = self.scenario;
        let client_pauses = scenario.clients.iter().map(|client| client.pauses.len());
        let node_pauses = scenario.nodes().iter().map(|node| node.pauses.len());
        let pause_count: usize = client_pauses.chain(node_pauses).sum();
        let transfer_count =
            scenario.group.iter().map(|group| group.transfers.len()).sum::<usize>();
        match (pause_count, scenario.faults.len() + transfer_count) {
            (0, 0) => None,
            (1, 0) => Some(("the pause", "is", "it")),
            (0, 1) => Some(("the fault", "is", "it")),
            (_, 0) => Some(("the pauses", "are", "them")),
            (0, _) => Some(("the faults", "are", "them")),
            _ => Some(("the pauses and faults", "are", "them")),
        }
    }

    /// Describes the changes that lead to harm.
    pub(super) fn counterexample(&self, nearest: &Counterexample) -> String {
        let mut changes = Vec::new();
        if let (Baseline::FaultFree, Some((faults, verb, _))) =
            (nearest.baseline, self.fault_phrase())
        {
            changes.push(format!("{faults} {verb} removed"));
        }
        changes.extend(nearest.moves.iter().map(|mv| self.change(mv)));
        let harm = self.harm(&nearest.harm, nearest.moves.last());
        match changes.as_slice() {
            [] => format!(
                "If the run continues until {}, {harm}.",
                self.plan.run_info.time.instant(nearest.harm.at)
            ),
            [change] => format!("If {change}, {harm}."),
            changes => format!("If {}, {harm}.", changes.join(" and ")),
        }
    }

    /// Describes a move as a clause that can follow "if".
    fn change(&self, mv: &Move) -> String {
        let duration = describe::duration(mv.duration().unwrap_or_default());
        let at = |at| self.plan.run_info.time.instant(at);
        match *mv {
            Move::Resize { process, original, duration, .. } => {
                let direction = if duration > original { "longer" } else { "shorter" };
                format!(
                    "{}'s pause is {} {direction}",
                    self.name(process),
                    describe::duration(mv.magnitude())
                )
            }
            Move::Pause { process, start: Start::At(start), .. } => {
                format!("{} pauses for {duration} at {}", self.name(process), at(start))
            }
            Move::Pause { process: client, start: Start::After(step), .. } => {
                let steps = &self.plan.run_info.steps[client.index()];
                let kind = steps.get(step.index()).map_or("step", |step| step.kind);
                let n =
                    steps.iter().take(step.index() + 1).filter(|step| step.kind == kind).count();
                let count = steps.iter().filter(|step| step.kind == kind).count();
                let nth = match (n, count) {
                    (_, 1) => String::new(),
                    (n, count) if n == count => "last ".to_owned(),
                    (1, _) => "first ".to_owned(),
                    (n, _) => format!("{} ", ordinal(n)),
                };
                let kind = kind.replace('_', " ");
                format!("{} pauses for {duration} right after its {nth}{kind}", self.name(client))
            }
            Move::Delay { message, .. } => {
                format!("{} is delayed by {duration}", self.message(message))
            }
            Move::Drop { message } => format!("{} is lost", self.message(message)),
            Move::Duplicate { message, .. } => {
                format!("{} is delivered again after {duration}", self.message(message))
            }
            Move::Crash { process, at: start, restart_after } => {
                let restart = restart_after
                    .map_or(String::new(), |_| format!(" and restarts after {duration}"));
                format!("{} crashes at {}{restart}", self.name(process), at(start))
            }
            Move::Cut { between, at: start, .. } => {
                let [a, b] = between.map(|replica| self.name(replica));
                format!("the link between {a} and {b} is cut for {duration} at {}", at(start))
            }
            Move::Isolate { replica, at: start, .. } => {
                let name = self.name(replica);
                format!("{name} is cut off from the other replicas for {duration} at {}", at(start))
            }
            Move::Suspend { replica, at: start, .. } => {
                let name = self.name(replica);
                format!("{name} and its clock are suspended for {duration} at {}", at(start))
            }
            Move::Drift { replica, rate_ppm, .. } => {
                let percent = describe::percent(rate_ppm.unsigned_abs().next_multiple_of(1000));
                let direction = if rate_ppm < 0 { "slow" } else { "fast" };
                format!("{}'s clock runs {percent} % {direction}", self.name(replica))
            }
            Move::Transfer { at: start, from, to } => {
                format!(
                    "{} transfers leadership to {} at {}",
                    self.name(from),
                    self.name(to),
                    at(start)
                )
            }
            Move::Service { node, at: start, by: Some(by), .. } => {
                let direction = if by.micros() < 0 { "back" } else { "forward" };
                let by = describe::duration(Duration::from_micros(by.micros().unsigned_abs()));
                format!("{}'s clock jumps {direction} by {by} at {}", self.name(node), at(start))
            }
            Move::Service { fault, at: start, duration: downtime, .. } => {
                let system = self.scenario.service.system;
                let title = system.fault(fault).map_or(fault, |fault| fault.title);
                let suffix = downtime.map_or(String::new(), |_| format!(" for {duration}"));
                format!("there is a {title} at {}{suffix}", at(start))
            }
        }
    }

    fn message(&self, name: MessageName) -> String {
        let prefix = if name.reply { "the response to " } else { "" };
        let kind = match name.kind {
            RequestKind::Acquire => "lock request",
            RequestKind::Renew => "renewal",
            kind => kind.keyword(),
        };
        let nth = match name.n {
            1 => String::new(),
            n => format!("{} ", ordinal(n.into())),
        };
        let attempt = match name.attempt {
            1 => String::new(),
            attempt => format!(" (attempt {attempt})"),
        };
        format!("{prefix}{}'s {nth}{kind}{attempt}", self.name(name.client))
    }

    /// Describes the harm, using a pronoun if the `last` move already named the client.
    fn harm(&self, harm: &RawFinding, last: Option<&Move>) -> String {
        let client = harm.clients.iter().next().unwrap_or_default();
        let is_named = matches!(last, Some(
            Move::Pause { process, .. } | Move::Resize { process, .. } | Move::Crash { process, .. }
        ) if *process == client);
        let owner = if is_named { "its".to_owned() } else { format!("{}'s", self.name(client)) };
        match harm.id {
            FindingId::StaleWriteAccepted => format!("{owner} stale write is accepted"),
            FindingId::LostUpdate => format!("{owner} write causes a lost update"),
            FindingId::DuplicateEffect => format!("{owner} write takes effect twice"),
            FindingId::StaleRead => format!("{owner} read is stale"),
            FindingId::WrittenWithoutLock => {
                format!("{owner} write is accepted while another client holds the lock")
            }
            _ => format!("{owner} write does harm"),
        }
    }

    pub(super) fn blocked(&self, blocked: &Blocked) -> String {
        let (clients, goal) = if blocked.starved.lock.is_empty() {
            (blocked.starved.write, "a write accepted")
        } else {
            (blocked.starved.lock, "the lock")
        };
        let names: Vec<_> = clients.iter().map(|client| self.name(client)).collect();
        let verb = if names.len() == 1 { "gets" } else { "get" };
        let condition = blocked
            .after_crash_of
            .map_or(String::new(), |client| format!(" after {} crashes", self.name(client)));
        format!("No harm found, but {} never {verb} {goal}{condition}.", describe::list(&names))
    }

    pub(super) fn not_known(&self) -> String {
        let coverage = self.coverage;
        let n = format_count(coverage.schedules);
        if coverage.truncated > 0 {
            let truncated = format_count(coverage.truncated);
            return format!(
                "None of {n} schedules does harm, but {truncated} of them were too long to finish."
            );
        }
        if coverage.moves >= coverage.bounds.moves {
            let max_duration = describe::duration(coverage.bounds.max_duration);
            return format!(
                "None of {n} schedules does harm, but pauses lasted at most {max_duration}, less than \
                 twice the {}.",
                if coverage.is_raft { "election timeout" } else { "TTL" }
            );
        }
        if coverage.moves == 0 {
            return format!("Too many schedules to try. None of {n} does harm.");
        }
        format!(
            "No single pause, delay, loss or crash does harm. There are too many pairs to try: \
             none of {n} schedules does harm."
        )
    }
}

impl Coverage {
    /// Describes what the search did and did not cover, one item per line.
    pub fn lines(&self) -> Vec<String> {
        let max_duration = describe::duration(self.bounds.max_duration);
        let harmful = match self.harmful {
            0 => "none does harm".to_owned(),
            1 => "1 does harm".to_owned(),
            n => format!("{} do harm", format_count(n)),
        };
        let mut lines = vec![format!("{} schedules: {harmful}", format_count(self.schedules))];
        lines.extend(if self.is_raft {
            self.raft_lines(&max_duration)
        } else {
            lock_lines(&max_duration)
        });
        lines.push(match self.moves {
            0 => "Not all of these were tried".to_owned(),
            1 => "One of these at a time".to_owned(),
            _ => "Up to two of these at a time".to_owned(),
        });
        let excluded = match self.is_raft {
            true if !self.bounds.clocks.may_stop => Some("pauses in which a clock stops"),
            false if !self.bounds.resets_tokens => Some("faults that reset the token counter"),
            _ => None,
        };
        lines.extend(excluded.map(|faults| format!("Not tried: {faults}")));
        lines
    }

    fn raft_lines(&self, max_duration: &str) -> Vec<String> {
        let Clocks { drift_ppm, may_stop } = self.bounds.clocks;
        let mut lines = vec![
            format!("Replica or client pauses at any event, for up to {max_duration}"),
            format!("Partitions between two replicas or around one, for up to {max_duration}"),
            format!("Replica crashes, permanent or for up to {max_duration}"),
            format!("Each client message lost, duplicated, or delayed by up to {max_duration}"),
            "Leader transfers".to_owned(),
            format!("Clock drift of up to {} % between replicas", describe::percent(drift_ppm)),
        ];
        if may_stop {
            lines.push("Pauses in which the replica's clock stops".to_owned());
        }
        lines
    }
}

fn lock_lines(max_duration: &str) -> Vec<String> {
    vec![
        format!("Client pauses at any event or between steps, for up to {max_duration}"),
        format!("Each message lost, duplicated, or delayed by up to {max_duration}"),
        format!("Client crashes, permanent or for up to {max_duration}"),
        "Lock service faults".to_owned(),
    ]
}

/// Formats a number with thousands separators: "2,844".
pub fn format_count(n: u64) -> String {
    let digits = n.to_string();
    let mut text = String::new();
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

fn ordinal(n: usize) -> String {
    let suffix = match (n % 10, n % 100) {
        (_, 11..=13) => "th",
        (1, _) => "st",
        (2, _) => "nd",
        (3, _) => "rd",
        _ => "th",
    };
    format!("{n}{suffix}")
}

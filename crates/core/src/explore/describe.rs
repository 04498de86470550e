//! Formats the results of a search as English sentences.

use crate::explore::answer::{Blocked, Cause};
use crate::explore::counterexample::Counterexample;
use crate::explore::moves::{Move, Start};
use crate::explore::remedy::rule_title;
use crate::explore::search::Baseline;
use crate::explore::{Clocks, Coverage};
use crate::id::ProcessId;
use crate::property::{FindingId, Found};
use crate::protocol::{MessageName, ReadMode, RequestKind};
use crate::scenario::{Plan, Scenario};
use crate::time::Duration;
use crate::trace::describe;

/// The context needed to explain an answer.
pub(super) struct Words<'a> {
    pub(super) scenario: &'a Scenario,
    pub(super) plan: &'a Plan,
    pub(super) coverage: Coverage,
}

impl Words<'_> {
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
        let rules =
            group.filter(|group| !uses_quorum(group.reads)).map_or(&[][..], |group| &group.without);
        let rules: Vec<String> =
            rules.iter().map(|rule| describe::lower_first(rule_title(*rule))).collect();
        match rules.is_empty() {
            true => String::new(),
            false => format!(
                " That holds for these clients. Others may need what is left out here: {}.",
                describe::list(&rules)
            ),
        }
    }

    /// States the clock assumption that a leader lease depends on.
    fn clock_caveat(&self) -> String {
        let group = self.plan.run_info.group.as_ref();
        // A token check at an external resource does not depend on clocks.
        let group = group.filter(|group| group.reads == ReadMode::Lease && !group.writes_outside);
        if group.is_none() {
            return String::new();
        }
        let Clocks { drift_ppm, may_stop } = self.coverage.bounds.clocks;
        let allowance = group.map_or(0, |group| group.drift_allowance_ppm);
        let stops = if may_stop { "" } else { " or stands still" };
        match drift_ppm {
            0 => ", as long as all clocks run equally fast".to_owned(),
            // The drift exceeds the allowance, so another workload may be unsafe.
            drift if drift > allowance => ", as long as the clocks run as they do here".to_owned(),
            drift => {
                let most = describe::percent(drift);
                format!(", as long as no clock gains more than {most} % on another{stops}")
            }
        }
    }

    pub(super) fn cause(&self, cause: &Cause) -> String {
        let (faults, verb, them) = self.own_faults().unwrap_or_default();
        let faults = describe::capitalized(faults);
        match cause {
            Cause::Design(summary) if faults.is_empty() => {
                format!("It needs no pause and no fault: {summary}")
            }
            Cause::Design(summary) => {
                format!("{faults} {verb} not the cause. It happens without {them}, too: {summary}")
            }
            Cause::OtherHarm(summary) => format!("Without {them}, another harm is done: {summary}"),
            Cause::FaultsAndDrift(replicas) => {
                let clocks: Vec<_> =
                    replicas.iter().map(|name| format!("{name}'s clock")).collect();
                format!(
                    "{faults} and {} are the cause: without the one or the other, this run does \
                     no harm.",
                    describe::list(&clocks)
                )
            }
            Cause::Faults => {
                format!("{faults} {verb} the cause: without {them}, this run does no harm.")
            }
        }
    }

    /// Returns the noun, verb and pronoun for the scenario's own pauses and faults, if it has any.
    fn own_faults(&self) -> Option<(&'static str, &'static str, &'static str)> {
        let scenario = self.scenario;
        let of_clients = scenario.clients.iter().map(|client| client.pauses.len());
        let of_nodes = scenario.nodes().iter().map(|node| node.pauses.len());
        let n_pauses: usize = of_clients.chain(of_nodes).sum();
        let n_transfers = scenario.group.iter().map(|group| group.transfers.len()).sum::<usize>();
        match (n_pauses, scenario.faults.len() + n_transfers) {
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
        if let (Baseline::FaultFree, Some((own, ..))) = (nearest.baseline, self.own_faults()) {
            changes.push(format!("take out {own}"));
        }
        changes.extend(nearest.moves.iter().map(|mv| self.change(mv)));
        let harm = self.harm(&nearest.harm, nearest.moves.last());
        match changes.as_slice() {
            [] => format!(
                "Let it run on until {} and {harm}.",
                self.plan.run_info.time.instant(nearest.harm.at)
            ),
            [change] => format!("{} and {harm}.", describe::capitalized(change)),
            more => format!("{}, and {harm}.", describe::capitalized(&more.join(", "))),
        }
    }

    /// Describes a move in the imperative.
    fn change(&self, mv: &Move) -> String {
        let length = describe::duration(mv.length().unwrap_or_default());
        let at = |at| self.plan.run_info.time.instant(at);
        match *mv {
            Move::Resize { process, was, length, .. } => {
                let word = if length > was { "longer" } else { "shorter" };
                format!(
                    "pause {} {} {word}",
                    self.name(process),
                    describe::duration(mv.magnitude())
                )
            }
            Move::Pause { process, start: Start::At(begin), .. } => {
                format!("freeze {} for {length} at {}", self.name(process), at(begin))
            }
            Move::Pause { process: client, start: Start::After(step), .. } => {
                let info = &self.plan.run_info.steps[client.index()];
                let kind = info.get(step.index()).map_or("step", |step| step.kind);
                let n = info.iter().take(step.index() + 1).filter(|step| step.kind == kind).count();
                let last = info.iter().filter(|step| step.kind == kind).count();
                let which = match (n, last) {
                    (_, 1) => String::new(),
                    (n, last) if n == last => "last ".to_owned(),
                    (1, _) => "first ".to_owned(),
                    (n, _) => format!("{} ", ordinal(n)),
                };
                let kind = kind.replace('_', " ");
                format!("freeze {} for {length} right after its {which}{kind}", self.name(client))
            }
            Move::Delay { message, .. } => format!("delay {} by {length}", self.message(message)),
            Move::Drop { message } => format!("lose {}", self.message(message)),
            Move::Duplicate { message, .. } => {
                format!("deliver {} once more after {length}", self.message(message))
            }
            Move::Crash { process, at: begin, restart_after } => {
                let restart = restart_after
                    .map_or(String::new(), |_| format!(" and restart it after {length}"));
                format!("crash {} at {}{restart}", self.name(process), at(begin))
            }
            Move::Cut { between, at: begin, .. } => {
                let [a, b] = between.map(|replica| self.name(replica));
                format!("cut the link between {a} and {b} for {length} at {}", at(begin))
            }
            Move::Isolate { replica, at: begin, .. } => {
                let name = self.name(replica);
                format!("cut {name} off from the other replicas for {length} at {}", at(begin))
            }
            Move::Suspend { replica, at: begin, .. } => {
                let name = self.name(replica);
                format!("suspend {name} and its clock for {length} at {}", at(begin))
            }
            Move::Drift { replica, rate_ppm, .. } => {
                let percent = describe::percent(rate_ppm.unsigned_abs().next_multiple_of(1000));
                let direction = if rate_ppm < 0 { "slow" } else { "fast" };
                format!("let {}'s clock run {percent} % {direction}", self.name(replica))
            }
            Move::Transfer { at: begin, from, to } => {
                format!("have {} hand over to {} at {}", self.name(from), self.name(to), at(begin))
            }
            Move::Service { node, at: begin, by: Some(by), .. } => {
                let way = if by.micros() < 0 { "back" } else { "forward" };
                let by = describe::duration(Duration::from_micros(by.micros().unsigned_abs()));
                format!("set {}'s clock {way} by {by} at {}", self.name(node), at(begin))
            }
            Move::Service { fault, at: begin, length: lasts, .. } => {
                let system = self.scenario.service.system;
                let title = system.fault(fault).map_or(fault, |fault| fault.title);
                let lasts = lasts.map_or(String::new(), |_| format!(" for {length}"));
                format!("add a {title} at {}{lasts}", at(begin))
            }
        }
    }

    fn message(&self, name: MessageName) -> String {
        let answer = if name.reply { "the answer to " } else { "" };
        let kind = match name.kind {
            RequestKind::Acquire => "request for the lock",
            RequestKind::Renew => "renewal",
            kind => kind.word(),
        };
        let which = match name.n {
            1 => String::new(),
            n => format!("{} ", ordinal(n.into())),
        };
        let attempt = match name.attempt {
            1 => String::new(),
            attempt => format!(", attempt {attempt}"),
        };
        format!("{answer}{}'s {which}{kind}{attempt}", self.name(name.client))
    }

    /// Describes the harm, using a pronoun if the `last` move already named the client.
    fn harm(&self, harm: &Found, last: Option<&Move>) -> String {
        let by = harm.clients.iter().next().unwrap_or_default();
        let is_named = matches!(last, Some(
            Move::Pause { process, .. } | Move::Resize { process, .. } | Move::Crash { process, .. }
        ) if *process == by);
        let owner = if is_named { "its".to_owned() } else { format!("{}'s", self.name(by)) };
        match harm.id {
            FindingId::StaleWriteAccepted => format!("{owner} stale write is accepted"),
            FindingId::LostUpdate => format!("{owner} write wipes out an update"),
            FindingId::DuplicateEffect => format!("{owner} write takes effect a second time"),
            FindingId::StaleRead => format!("{owner} read is out of date"),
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
            .map_or(String::new(), |client| format!(" after {} has crashed", self.name(client)));
        format!("No harm found, but {} never {verb} {goal}{condition}.", describe::list(&names))
    }

    pub(super) fn not_known(&self) -> String {
        let coverage = self.coverage;
        let n = grouped(coverage.schedules);
        if coverage.truncated > 0 {
            let cut = grouped(coverage.truncated);
            return format!(
                "None of {n} schedules does harm, but {cut} of them were too long to finish."
            );
        }
        if coverage.moves >= coverage.bounds.moves {
            let longest = describe::duration(coverage.bounds.longest);
            return format!(
                "None of {n} schedules does harm, but pauses were at most {longest} long, less than \
                 twice the {}.",
                if coverage.is_raft { "election timeout" } else { "TTL" }
            );
        }
        if coverage.moves == 0 {
            return format!("Too many schedules to try. None of {n} does harm.");
        }
        format!(
            "No single pause, delay, loss or crash does harm. There are too many pairs to try: none of \
             {n} schedules does harm."
        )
    }
}

impl Coverage {
    /// Describes what the search did and did not cover, one item per line.
    pub fn lines(&self) -> Vec<String> {
        let longest = describe::duration(self.bounds.longest);
        let harmful = match self.harmful {
            0 => "none does harm".to_owned(),
            1 => "1 does harm".to_owned(),
            n => format!("{} do harm", grouped(n)),
        };
        let mut lines = vec![format!("{} schedules: {harmful}", grouped(self.schedules))];
        lines.extend(if self.is_raft { self.of_replicas(&longest) } else { of_clients(&longest) });
        lines.push(match self.moves {
            0 => "Not all of these were tried".to_owned(),
            1 => "One of these at a time".to_owned(),
            _ => "Two of these together".to_owned(),
        });
        let excluded = match self.is_raft {
            true if !self.bounds.clocks.may_stop => Some("pauses in which a clock stands still"),
            false if !self.bounds.resets_tokens => {
                Some("faults after which the lock service's tokens begin again")
            }
            _ => None,
        };
        lines.extend(excluded.map(|faults| format!("Not tried: {faults}")));
        lines
    }

    fn of_replicas(&self, longest: &str) -> Vec<String> {
        let Clocks { drift_ppm, may_stop } = self.bounds.clocks;
        let mut lines = vec![
            format!(
                "Pauses of a replica or a client at anything that happens to it, up to {longest}"
            ),
            format!("The link between two replicas, or all links of one, cut for up to {longest}"),
            format!("Crashes of a replica, for good or for up to {longest}"),
            format!("Each message of a client lost, doubled, or up to {longest} late"),
            "A leader that hands over".to_owned(),
            format!(
                "A clock that gains or loses up to {} % on the others",
                describe::percent(drift_ppm)
            ),
        ];
        if may_stop {
            lines.push("Pauses in which the replica's clock stands still".to_owned());
        }
        lines
    }
}

fn of_clients(longest: &str) -> Vec<String> {
    vec![
        format!(
            "Pauses of a client at anything that happens to it, and between its steps, up to {longest}"
        ),
        format!("Each message lost, doubled, or up to {longest} late"),
        format!("Crashes of a client, for good or for up to {longest}"),
        "Faults of the lock service".to_owned(),
    ]
}

/// Formats a number with thousands separators: "2,844".
pub fn grouped(n: u64) -> String {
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
    let ending = match (n % 10, n % 100) {
        (_, 11..=13) => "th",
        (1, _) => "st",
        (2, _) => "nd",
        (3, _) => "rd",
        _ => "th",
    };
    format!("{n}{ending}")
}

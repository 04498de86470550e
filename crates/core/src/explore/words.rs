//! What an exploration found out, in words.

use crate::explore::answer::Blocked;
use crate::explore::nearest::Nearest;
use crate::explore::remedy::said;
use crate::explore::search::Around;
use crate::explore::{Answer, Clocks, Exploration, Move, Start, Tried};
use crate::id::ProcessId;
use crate::property::{ClientSet, FindingId, Found, Report, Verdict};
use crate::protocol::{MessageName, ReadMode, RequestKind};
use crate::scenario::{Scenario, compile, simulate};
use crate::time::Duration;
use crate::trace::{RunInfo, words};

/// Says what is known.
pub(super) struct Words<'a> {
    pub(super) exploration: &'a Exploration,
}

impl Words<'_> {
    fn run_info(&self) -> &RunInfo {
        &self.exploration.bases[0].plan.run_info
    }

    fn name(&self, process: ProcessId) -> &str {
        self.run_info().name(process)
    }

    /// The answer's reason.
    pub(super) fn sentence(&self, answer: Answer, nearest: Option<&Nearest>) -> String {
        let tried = self.exploration.tried();
        match (answer, nearest) {
            (Answer::Unsafe, Some(nearest)) => self.cause(nearest),
            (Answer::Lucky, Some(nearest)) => self.enough(nearest),
            (Answer::Blocked, _) => match self.exploration.blocked() {
                Some(blocked) => self.blocked(&blocked),
                None => String::new(),
            },
            (Answer::NotKnown, _) => self.not_known(&tried),
            _ => format!(
                "No pause, delay, loss or crash we tried does harm{}.{}",
                self.as_long_as(),
                self.left_out()
            ),
        }
    }

    /// Without a rule of safety, other reads than those of the scenario may come out wrong. Leaders that
    /// ask a majority need none of these rules.
    fn left_out(&self) -> String {
        let group = self.exploration.bases[0].plan.coordinator.raft();
        let asks = |mode| matches!(mode, ReadMode::ReadIndex | ReadMode::Log);
        let rules = group.filter(|it| !asks(it.reads)).map_or(&[][..], |group| &group.without);
        let rules: Vec<String> = rules.iter().map(|rule| words::lower_first(said(*rule))).collect();
        match rules.is_empty() {
            true => String::new(),
            false => format!(
                " That holds for these clients. Others may need what is left out here: {}.",
                words::list(&rules)
            ),
        }
    }

    /// What the answer rests on beside what was tried: a leader's lease, on clocks.
    fn as_long_as(&self) -> String {
        let plan = &self.exploration.bases[0].plan;
        let group = plan.run_info.group.as_ref();
        // What a resource outside refuses by its token, it refuses whatever the clocks do.
        let group = group.filter(|it| it.reads == ReadMode::Lease && !it.writes_outside);
        if group.is_none() {
            return String::new();
        }
        let Clocks { drift_ppm, may_stop } = self.exploration.bounds.clocks;
        let allowance = group.map_or(0, |it| it.drift_allowance_ppm);
        let stops = if may_stop { "" } else { " or stands still" };
        match drift_ppm {
            0 => ", as long as all clocks run equally fast".to_owned(),
            // The lease does not allow for it, and another schedule may need that.
            drift if drift > allowance => ", as long as the clocks run as they do here".to_owned(),
            drift => {
                let most = words::percent(drift);
                format!(", as long as no clock gains more than {most} % on another{stops}")
            }
        }
    }

    /// Whether the scenario's own pauses and faults are the cause of its harm.
    fn cause(&self, nearest: &Nearest) -> String {
        let Some((own, verb, them)) = self.own_disturbances() else {
            return format!("It needs no pause and no fault: {}.", self.story(Around::Shown));
        };
        let cause = words::capitalized(own);
        if nearest.around == Around::Design {
            let story = self.story(Around::Design);
            return format!(
                "{cause} {verb} not the cause. It happens without {them}, too: {story}."
            );
        }
        if self.exploration.undisturbed[1].harm.is_some() {
            let story = self.story(Around::Design);
            return format!("Without {them}, another harm is done: {story}.");
        }
        if let Some(clocks) = self.wrong_clocks() {
            return format!(
                "{cause} and {clocks} are the cause: without the one or the other, this run does no harm."
            );
        }
        format!("{cause} {verb} the cause: without {them}, this run does no harm.")
    }

    /// Whose clocks are wrong in a group of replicas, if the run would do no harm with exact ones.
    fn wrong_clocks(&self) -> Option<String> {
        let mut exact = self.exploration.bases[0].scenario.clone();
        let mut wrong = Vec::new();
        for replica in &mut exact.group.as_mut()?.replicas {
            if replica.clock.rate_ppm.take().is_some_and(|rate| rate != 0) {
                wrong.push(format!("{}'s clock", replica.name));
            }
        }
        let is_cause =
            !wrong.is_empty() && self.report(&exact, Around::Shown)?.verdict != Verdict::Violated;
        is_cause.then(|| words::list(&wrong))
    }

    /// What the scenario's own pauses and faults are called; none: it has none.
    fn own_disturbances(&self) -> Option<(&'static str, &'static str, &'static str)> {
        let scenario = &self.exploration.bases[0].scenario;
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

    /// What happens in the scenario or without its disturbances, as its report says it.
    fn story(&self, around: Around) -> String {
        let report = self.report(&self.exploration.bases[around as usize].scenario, around);
        report.map_or_else(String::new, |it| it.sentence.trim_end_matches('.').to_owned())
    }

    /// The report of a run that is as long as the one around which is searched.
    fn report(&self, scenario: &Scenario, around: Around) -> Option<Report> {
        let mut plan = compile(scenario).ok()?.plan;
        plan.kernel.until = self.exploration.bases[around as usize].plan.kernel.until;
        Some(Report::new(&plan.run_info, &plan.config(), &simulate(&plan)))
    }

    /// The smallest change that is enough for harm.
    fn enough(&self, nearest: &Nearest) -> String {
        let mut changes = Vec::new();
        if let (Around::Design, Some((own, ..))) = (nearest.around, self.own_disturbances()) {
            changes.push(format!("take out {own}"));
        }
        changes.extend(nearest.moves.iter().map(|one| self.change(one)));
        let harm = self.harm(&nearest.harm, nearest.moves.last());
        match changes.as_slice() {
            [] => format!(
                "Let it run on until {} and {harm}.",
                self.run_info().time.instant(nearest.harm.at)
            ),
            [one] => format!("{} and {harm}.", words::capitalized(one)),
            more => format!("{}, and {harm}.", words::capitalized(&more.join(", "))),
        }
    }

    /// A move as something that one can do.
    fn change(&self, one: &Move) -> String {
        let length = words::duration(one.length().unwrap_or_default());
        let at = |at| self.run_info().time.instant(at);
        match *one {
            Move::Resize { process, was, length, .. } => {
                let word = if length > was { "longer" } else { "shorter" };
                format!("pause {} {} {word}", self.name(process), words::duration(one.added()))
            }
            Move::Pause { process, start: Start::At(begin), .. } => {
                format!("freeze {} for {length} at {}", self.name(process), at(begin))
            }
            Move::Pause { process: client, start: Start::After(step), .. } => {
                let info = &self.run_info().steps[client.index()];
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
            Move::Group(one) => one.change(self.run_info()),
            Move::Service { node, at: begin, by: Some(by), .. } => {
                let way = if by.micros() < 0 { "back" } else { "forward" };
                let by = words::duration(Duration::from_micros(by.micros().unsigned_abs()));
                format!("set {}'s clock {way} by {by} at {}", self.name(node), at(begin))
            }
            Move::Service { fault, at: begin, length: lasts, .. } => {
                let system = self.exploration.bases[0].scenario.service.system;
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

    /// What harm is done, after the change that leads to it.
    fn harm(&self, harm: &Found, last: Option<&Move>) -> String {
        let by = harm.clients.iter().next().unwrap_or_default();
        let is_named = matches!(last, Some(
            Move::Pause { process, .. } | Move::Resize { process, .. } | Move::Crash { process, .. }
        ) if *process == by);
        let whose = if is_named { "its".to_owned() } else { format!("{}'s", self.name(by)) };
        match harm.id {
            FindingId::StaleWriteAccepted => format!("{whose} stale write is accepted"),
            FindingId::LostUpdate => format!("{whose} write wipes out an update"),
            FindingId::DuplicateEffect => format!("{whose} write takes effect a second time"),
            FindingId::StaleRead => format!("{whose} read is out of date"),
            FindingId::WrittenWithoutLock => {
                format!("{whose} write is accepted while another client holds the lock")
            }
            _ => format!("{whose} write does harm"),
        }
    }

    fn blocked(&self, blocked: &Blocked) -> String {
        let names = |clients: ClientSet| {
            words::list(&clients.iter().map(|client| self.name(client)).collect::<Vec<_>>())
        };
        let what = if blocked.missing.lock.is_empty() {
            let who = blocked.missing.write;
            let verb = if who.len() == 1 { "never gets" } else { "never get" };
            format!("{} {verb} a write accepted", names(who))
        } else {
            let who = blocked.missing.lock;
            let verb = if who.len() == 1 { "never gets" } else { "never get" };
            format!("{} {verb} the lock", names(who))
        };
        let when = blocked
            .after_crash_of
            .map_or(String::new(), |client| format!(" after {} has crashed", self.name(client)));
        format!("No harm found, but {what}{when}.")
    }

    fn not_known(&self, tried: &Tried) -> String {
        let n = grouped(tried.schedules);
        if tried.cut_short > 0 {
            let cut = grouped(tried.cut_short);
            return format!(
                "None of {n} schedules does harm, but {cut} of them were too long to finish."
            );
        }
        if tried.moves >= tried.bounds.moves {
            let longest = words::duration(tried.bounds.longest);
            return format!(
                "None of {n} schedules does harm, but pauses were at most {longest} long, less than \
                 twice the {}.",
                if tried.of_group { "election timeout" } else { "TTL" }
            );
        }
        if tried.moves == 0 {
            return format!("Too many schedules to try. None of {n} does harm.");
        }
        format!(
            "No single pause, delay, loss or crash does harm. There are too many pairs to try: none of \
             {n} schedules does harm."
        )
    }
}

impl Tried {
    /// What was tried and what was not, one sentence a line.
    pub fn lines(&self) -> Vec<String> {
        let longest = words::duration(self.bounds.longest);
        let harmful = match self.harmful {
            0 => "none does harm".to_owned(),
            1 => "1 does harm".to_owned(),
            n => format!("{} do harm", grouped(n)),
        };
        let mut lines = vec![format!("{} schedules: {harmful}", grouped(self.schedules))];
        lines.extend(if self.of_group { self.of_replicas(&longest) } else { of_clients(&longest) });
        lines.push(match self.moves {
            0 => "Not all of these were tried".to_owned(),
            1 => "One of these at a time".to_owned(),
            _ => "Two of these together".to_owned(),
        });
        let left_out = match self.of_group {
            true if !self.bounds.clocks.may_stop => Some("pauses in which a clock stands still"),
            false if !self.bounds.resets_tokens => {
                Some("faults after which the lock service's tokens begin again")
            }
            _ => None,
        };
        lines.extend(left_out.map(|what| format!("Not tried: {what}")));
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
                words::percent(drift_ppm)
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

/// A number with commas: "2,844".
pub fn grouped(n: u64) -> String {
    let digits = n.to_string();
    let mut text = String::new();
    for (place, digit) in digits.chars().enumerate() {
        if place > 0 && (digits.len() - place).is_multiple_of(3) {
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

//! Formats the results of a search as English sentences.
//!
//! A counterexample consists of injected faults (*moves*) and sometimes a *staged* scenario, in
//! which the search has changed the clients, their start times or a setting. Both become clauses of
//! one sentence: "If B starts at 3 s and A's write is delayed by 12 s, A's stale write is
//! accepted."

use crate::explore::execute::counterexample::Counterexample;
use crate::explore::schedule::injector::Injector;
use crate::explore::schedule::lineup::{has_change, without_faults};
use crate::explore::schedule::moves::{Move, Start};
use crate::explore::search::liveness::Blocked;
use leaseline_engine::check::RawFinding;
use leaseline_engine::model::service::Precondition;
use leaseline_engine::run::Plan;
use leaseline_engine::scenario::{Action, Scenario};
use leaseline_engine::sim::id::{ProcessId, StepId};
use leaseline_engine::sim::protocol::{MessageName, RequestKind};
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::describe;
use leaseline_engine::verdict::FindingId;

/// The context needed to explain an answer.
pub(crate) struct Describer<'a> {
    /// The scenario as written.
    scenario: &'a Scenario,
    /// The version of the scenario that a schedule starts from.
    staged: &'a Scenario,
    /// The plan of `staged`.
    plan: &'a Plan,
    /// Whether the times of a schedule are given without rounding.
    is_exact: bool,
}

impl<'a> Describer<'a> {
    pub(crate) fn new(scenario: &'a Scenario, injector: &'a Injector) -> Self {
        Self { scenario, staged: &injector.scenario, plan: &injector.plan, is_exact: false }
    }

    /// Turns rounding off. The shortest harmful fault is so marginal that a rounded copy may do no harm.
    pub(crate) const fn exact(self) -> Self {
        Self { is_exact: true, ..self }
    }

    fn instant(&self, at: Instant) -> String {
        let format = self.plan.run_info.time;
        if self.is_exact { format.exact(at) } else { format.instant(at) }
    }

    fn duration(&self, duration: Duration) -> String {
        if self.is_exact {
            format!("{}\u{a0}s", duration.seconds())
        } else {
            describe::duration(duration)
        }
    }

    fn name(&self, process: ProcessId) -> &str {
        self.plan.run_info.name(process)
    }

    fn has_wrong_clock(&self) -> bool {
        let mut processes = self.plan.kernel.processes.iter();
        processes.any(|process| {
            process.rate_ppm != 0 || process.offset.micros() != 0 || !process.clock_steps.is_empty()
        })
    }

    /// Describes the changes that lead to harm.
    pub(crate) fn counterexample(&self, example: &Counterexample) -> String {
        let mut changes = self.staging_changes();
        changes.extend(example.moves.iter().map(|mv| self.move_clause(mv)));
        let harm = self.harm(&example.harm, example.moves.last());
        match changes.as_slice() {
            // Nothing differs, so the harm comes after the scenario's own end.
            [] => format!(
                "If the run continues until {}, {harm}.",
                self.plan.run_info.time.instant(example.harm.at)
            ),
            changes => format!("If {}, {harm}.", describe::list(changes)),
        }
    }

    /// Describes how the staged scenario differs from the original, as clauses that can follow
    /// "if".
    fn staging_changes(&self) -> Vec<String> {
        let Self { scenario, staged, .. } = *self;
        let mut changes = Vec::new();
        if *scenario != without_faults(scenario) && *staged == without_faults(staged) {
            changes.push("this run's own pauses and faults are removed".to_owned());
        }

        // Skip clients without steps, such as the placeholders that a `fence_out` step needs.
        for client in staged.clients.iter().filter(|client| !client.steps.is_empty()) {
            let name = &client.name;
            let starts = client.starts.unwrap_or_default();
            let at = self.instant(starts);
            match scenario.clients.iter().find(|original| original.name == *name) {
                None => changes.push(format!("another instance ({name}) starts at {at}")),
                Some(original) if original.starts.unwrap_or_default() == starts => {}
                Some(_) => changes.push(format!("{name} starts at {at}")),
            }
        }

        changes.extend(
            self.shortened_work()
                .map(|work| format!("the work takes at most {}", self.duration(work))),
        );
        changes.extend(self.design_changes());
        changes
    }

    /// Returns the length to which staging has cut the work steps, if it has.
    fn shortened_work(&self) -> Option<Duration> {
        self.staged.clients.iter().find_map(|client| {
            let original = self.scenario.clients.iter().find(|it| it.name == client.name)?;
            client.steps.iter().zip(&original.steps).find_map(|(step, original)| {
                match (&step.action, &original.action) {
                    (Action::Work(work), Action::Work(full)) if work < full => Some(*work),
                    _ => None,
                }
            })
        })
    }

    /// Returns the staging changes that go beyond the clients' start times and number.
    fn design_changes(&self) -> Vec<String> {
        let Self { scenario, staged, .. } = *self;
        let mut changes = Vec::new();
        let has_ids =
            |scenario: &Scenario| scenario.clients.iter().any(|client| client.identity.is_some());
        if has_ids(staged) && !has_ids(scenario) {
            changes.push("clients reuse their owner IDs".to_owned());
        }

        let violations = Precondition::ALL.iter().filter_map(|precondition| precondition.violation);
        for violation in violations {
            if has_change(staged, scenario, violation.change) {
                changes.push(violation.clause.to_owned());
            }
        }

        for (resource, original) in staged.resources.iter().zip(&scenario.resources) {
            if let (Some(retention), None) = (resource.retention, original.retention) {
                let retention = describe::duration(retention);
                changes.push(format!("{} forgets its keys after {retention}", resource.name));
            }
        }

        // The only clock step that staging adds sets a Raft leader's clock back.
        for (node, original) in staged.nodes().iter().zip(scenario.nodes()) {
            if node.clock.steps != original.clock.steps {
                changes.push(format!("{}'s clock is set back", node.name));
            }
        }
        changes
    }

    /// Describes a move as a clause that can follow "if".
    fn move_clause(&self, mv: &Move) -> String {
        let duration = self.duration(mv.duration().unwrap_or_default());
        let time = |at| self.instant(at);
        match *mv {
            Move::Resize { process, original, duration: resized, .. } => {
                let direction = if resized > original { "longer" } else { "shorter" };
                format!(
                    "{}'s pause is {} {direction}",
                    self.name(process),
                    self.duration(mv.magnitude())
                )
            }
            Move::Pause { process, start: Start::At(at), .. } => {
                format!("{} pauses for {duration} at {}", self.name(process), time(at))
            }
            Move::Pause { process: client, start: Start::After(step), .. } => {
                let step = self.step(client, step);
                format!("{} pauses for {duration} right after its {step}", self.name(client))
            }
            Move::Delay { message, .. } => {
                format!("{} is delayed by {duration}", self.message(message))
            }
            Move::Drop { message } => format!("{} is dropped", self.message(message)),
            Move::Duplicate { message, .. } => {
                format!("{} is delivered again after {duration}", self.message(message))
            }
            Move::Crash { process, at, restart_after } => {
                let restart = match restart_after {
                    None => "",
                    Some(downtime) if downtime <= Duration::from_millis(1) => {
                        " and restarts at once"
                    }
                    Some(_) => &format!(" and restarts after {duration}"),
                };
                format!("{} crashes at {}{restart}", self.name(process), time(at))
            }
            Move::Cut { between, at, .. } => {
                let [a, b] = between.map(|process| self.name(process));
                format!("the link between {a} and {b} is cut for {duration} at {}", time(at))
            }
            Move::SlowLink { between, .. } => {
                let [a, b] = between.map(|process| self.name(process));
                format!("messages from {a} to {b} take {duration}")
            }
            Move::ForgetFence { resource, at } => {
                format!("a restart of {} erases its fence at {}", self.name(resource), time(at))
            }
            Move::Isolate { replica, at, .. } => {
                let name = self.name(replica);
                format!("{name} is cut off from the other replicas for {duration} at {}", time(at))
            }
            Move::Suspend { replica, at, .. } => {
                let name = self.name(replica);
                format!("{name} and its clock are suspended for {duration} at {}", time(at))
            }
            Move::Drift { replica, rate_ppm, .. } => {
                // Round up to a tenth of a percent.
                let percent = describe::percent(rate_ppm.unsigned_abs().next_multiple_of(1000));
                let direction = if rate_ppm < 0 { "slow" } else { "fast" };
                format!("{}'s clock runs {percent}% {direction}", self.name(replica))
            }
            Move::Transfer { at, from, to } => {
                format!(
                    "{} transfers leadership to {} at {}",
                    self.name(from),
                    self.name(to),
                    time(at)
                )
            }
            Move::Service { node, at, by: Some(by), .. } => {
                let direction = if by.micros() < 0 { "back" } else { "forward" };
                let by = describe::duration(Duration::from_micros(by.micros().unsigned_abs()));
                format!("{}'s clock jumps {direction} by {by} at {}", self.name(node), time(at))
            }
            Move::Service { fault, at, duration: downtime, .. } => {
                let suffix = downtime.map_or(String::new(), |_| format!(" for {duration}"));
                format!("there is {} at {}{suffix}", self.service_fault(fault), time(at))
            }
        }
    }

    /// Names a fault of the lock service, with an indefinite article.
    fn service_fault(&self, keyword: &str) -> String {
        let system = self.scenario.service.system;
        let title = system.fault(keyword).map_or(keyword, |fault| fault.title);
        let article = if title.starts_with(['a', 'e', 'i', 'o']) { "an" } else { "a" };
        format!("{article} {title}")
    }

    /// Names a step by its kind and, if there are several, its position: "write", "2nd read".
    fn step(&self, client: ProcessId, step: StepId) -> String {
        let steps = &self.plan.run_info.steps[client.index()];
        let kind = steps.get(step.index()).map_or("step", |step| step.kind);
        let position = steps.iter().take(step.index() + 1).filter(|step| step.kind == kind).count();
        let count = steps.iter().filter(|step| step.kind == kind).count();
        let nth = if count == 1 {
            String::new()
        } else if position == count {
            "last ".to_owned()
        } else if position == 1 {
            "first ".to_owned()
        } else {
            format!("{} ", ordinal(position))
        };
        format!("{nth}{}", kind.replace('_', " "))
    }

    /// Names a message: "A's write", "the response to A's 2nd renewal".
    fn message(&self, name: MessageName) -> String {
        let prefix = if name.reply { "the response to " } else { "" };
        let kind = request_noun(name.kind);
        let nth = match name.n {
            1 => String::new(),
            n => format!("{} ", ordinal(n.into())),
        };
        let takes_two_messages = self.scenario.service.features().has_client_side_expiry;
        let attempt = match name.attempt {
            1 => String::new(),
            // Here, one attempt reads the lock's record and then claims it.
            number if name.kind == RequestKind::Acquire && takes_two_messages => {
                format!(" (message {number})")
            }
            attempt => format!(" (attempt {attempt})"),
        };
        format!("{prefix}{}'s {nth}{kind}{attempt}", self.name(name.client))
    }

    /// Describes the harm, using a pronoun if the `last` move already named the client.
    fn harm(&self, harm: &RawFinding, last: Option<&Move>) -> String {
        // The sentence blames the first of the clients involved.
        let client = harm.clients.iter().next().unwrap_or_default();
        let was_just_named = match last {
            Some(
                Move::Pause { process, .. }
                | Move::Resize { process, .. }
                | Move::Crash { process, .. },
            ) => *process == client,
            _ => false,
        };
        let owner =
            if was_just_named { "its".to_owned() } else { format!("{}'s", self.name(client)) };
        match harm.id {
            FindingId::StaleWriteAccepted => format!("{owner} stale write is accepted"),
            FindingId::LostUpdate => format!("{owner} write causes a lost update"),
            FindingId::DuplicateEffect if self.is_addition(harm) => {
                format!("{owner} update is applied twice")
            }
            FindingId::DuplicateEffect => format!("{owner} write repeats an earlier effect"),
            FindingId::OwnWritesReordered => format!("{owner} older write lands after a newer one"),
            FindingId::StaleRead => format!("{owner} read is stale"),
            FindingId::HalfDone => format!("{owner} job is left half done"),
            FindingId::WrittenWithoutLock => {
                format!("{owner} write is accepted while another client holds the lock")
            }
            _ => format!("{owner} write does harm"),
        }
    }

    /// Describes the kind and size of the faults that lead to harm, without their timing. Falls
    /// back on the full description unless one or two short noun phrases say everything.
    pub(crate) fn weakness(&self, example: &Counterexample) -> String {
        self.short_weakness(example).unwrap_or_else(|| self.counterexample(example))
    }

    /// Names the faults of `example` without their timing, if they have a short description.
    pub(crate) fn short_weakness(&self, example: &Counterexample) -> Option<String> {
        if !self.design_changes().is_empty() {
            return None;
        }
        if example.moves.is_empty() {
            let is_calm = *self.staged == without_faults(self.staged) && !self.has_wrong_clock();
            let verb = self.harm_verb(example);
            return (is_calm && example.staged.is_some())
                .then(|| format!("Even without a fault, unlucky timing can {verb}."));
        }
        if example.moves.len() > 2 {
            return Some(format!("Several faults together can {}.", self.harm_verb(example)));
        }
        let faults: Option<Vec<_>> = example.moves.iter().map(|mv| self.fault_noun(mv)).collect();
        let cause = describe::capitalized(&faults?.join(" together with "));
        Some(format!("{cause} can {}.", self.harm_verb(example)))
    }

    /// Says that a drawing of `example` does not show the smallest harmful fault.
    pub(crate) fn caption(&self, example: &Counterexample) -> String {
        match &example.moves[..] {
            [only] if let Some(fault) = self.fault_noun(only) => {
                format!("To be easier to follow, this run has {fault}.")
            }
            _ => "To be easier to follow, this run has larger faults than it needs.".to_owned(),
        }
    }

    /// Describes a move as a noun phrase, unless it takes a whole clause.
    fn fault_noun(&self, mv: &Move) -> Option<String> {
        let duration = describe::short_duration(mv.duration().unwrap_or_default());
        Some(match *mv {
            Move::Pause { .. } | Move::Resize { .. } => format!("a pause of {duration}"),
            Move::Delay { message, .. } => {
                format!("a {} that is delayed by {duration}", message_noun(message))
            }
            Move::Drop { message } => format!("a dropped {}", message_noun(message)),
            Move::Duplicate { message, .. } => {
                format!("a {} that is delivered twice", message_noun(message))
            }
            Move::Crash { restart_after: None, .. } => "a crash".to_owned(),
            Move::Crash { .. } => "a crash and restart".to_owned(),
            Move::Cut { .. } | Move::Isolate { .. } => format!("a partition of {duration}"),
            Move::SlowLink { .. } => format!("a network delay of {duration}"),
            Move::Suspend { .. } => format!("a machine that is suspended for {duration}"),
            Move::Transfer { .. } => "a leadership transfer".to_owned(),
            Move::Service { fault, by: None, .. } => self.service_fault(fault),
            Move::Service { .. } | Move::Drift { .. } | Move::ForgetFence { .. } => return None,
        })
    }

    /// Describes the harm as a verb phrase that can follow "can".
    fn harm_verb(&self, example: &Counterexample) -> &'static str {
        let harm = &example.harm;
        // If the only fault is a late or repeated write, that write is the sentence's subject.
        let is_about_write = matches!(
            example.moves[..],
            [Move::Delay { message, .. } | Move::Duplicate { message, .. }]
                if message.kind == RequestKind::Write && !message.reply
        );
        match harm.id {
            FindingId::StaleWriteAccepted if is_about_write => "overwrite newer data",
            FindingId::DuplicateEffect if example.repeats_write() => "take effect twice",
            FindingId::StaleWriteAccepted => "let a stale write overwrite newer data",
            FindingId::LostUpdate => "lose an update",
            FindingId::DuplicateEffect if self.is_addition(harm) => "apply an update twice",
            FindingId::DuplicateEffect => "make the work happen twice",
            FindingId::OwnWritesReordered => "let an older write land after a newer one",
            FindingId::StaleRead => "make a read stale",
            FindingId::HalfDone => "leave a job half done",
            FindingId::WrittenWithoutLock => {
                "let a write through while another client holds the lock"
            }
            _ => "do harm",
        }
    }

    /// Returns whether the harmful write adds to a number.
    fn is_addition(&self, harm: &RawFinding) -> bool {
        harm.request
            .is_some_and(|write| self.plan.run_info.addition(write.client, write.n).is_some())
    }

    /// Describes the clients that make no progress, as a clause.
    pub(crate) fn blockage(&self, blocked: &Blocked) -> String {
        if let Some(client) = blocked.starved.swallowed.iter().next() {
            return format!(
                "a write by {} never takes effect, because a different write has the same \
                 idempotency key",
                self.name(client)
            );
        }
        let (clients, goal) = if blocked.starved.lock.is_empty() {
            (blocked.starved.write, "a write accepted")
        } else {
            (blocked.starved.lock, "the lock")
        };

        // The crashed holder is among the blocked clients if its successor is a second instance.
        if let Some(holder) = blocked.after_crash_of
            && clients.contains(holder)
        {
            return format!("nobody ever gets the lock after {} crashes", self.name(holder));
        }

        let names: Vec<_> = clients.iter().map(|client| self.name(client)).collect();
        if blocked.is_second_instance
            && let Some(name) = names.first()
        {
            let opening = if blocked.follows_cleanup {
                "once the idle lock has been cleaned up, "
            } else {
                ""
            };
            return format!("{opening}a second instance of {name} never gets {goal}");
        }
        let verb = if names.len() == 1 { "gets" } else { "get" };
        let condition = blocked
            .after_crash_of
            .map_or(String::new(), |client| format!(" after {} crashes", self.name(client)));
        format!("{} never {verb} {goal}{condition}", describe::list(&names))
    }
}

fn request_noun(kind: RequestKind) -> &'static str {
    match kind {
        RequestKind::Acquire => "lock request",
        RequestKind::Renew => "renewal",
        kind => kind.keyword(),
    }
}

fn message_noun(name: MessageName) -> String {
    let request = request_noun(name.kind);
    if name.reply { format!("response to a {request}") } else { request.to_owned() }
}

/// Formats a position: "2nd", "11th", "21st".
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

//! Rules for clients, their programs and their pauses.

use crate::scenario::defaults::{lease_settings, throttle_slices};
use crate::scenario::error::Path;
use crate::scenario::program::{FlatKind, FlatOp, find_step, flatten};
use crate::scenario::validate::Validator;
use crate::scenario::{
    Action, Client, Condition, Pause, PauseStart, ResourceKind, Scenario, ServedBy, Step, Write,
    quoted,
};
use crate::sim::protocol::LeaseOverrides;

/// The deepest nesting of repeats with `every`. Each level adds an operation to every round.
const MAX_REPEAT_DEPTH: usize = 8;

impl Validator<'_> {
    pub(super) fn check_client(&mut self, path: &Path<'_>, client: &Client) {
        self.check_non_empty(&path.key("identity"), client.identity.as_deref());
        self.check_instant(&path.key("starts"), client.starts);
        self.check_clock(&path.key("clock"), &client.clock);
        self.check_node_name(&path.key("connects_to"), client.connects_to.as_deref());
        for setting in LeaseOverrides::SETTINGS {
            self.check_setting(&path.key("lease"), setting, client.lease.get(setting.key));
        }
        self.check_steps(&path.key("steps"), &client.steps, &mut Vec::new());

        if timed_depth(&client.steps) > MAX_REPEAT_DEPTH {
            let message =
                format!("must not nest repeats with \"every\" more than {MAX_REPEAT_DEPTH} deep");
            self.errors.add(path.key("steps"), message);
            return;
        }
        let program = flatten(client);

        for (i, pause) in client.pauses.iter().enumerate() {
            self.check_pause(&path.key("pauses").item(i), pause, client, &program);
        }
        self.check_throttling(&path.key("pauses"), &client.pauses);
    }

    /// Reports the settings of the client at `index` that the real lock service or its client
    /// library would reject.
    pub(super) fn check_system_constraints(&mut self, index: usize) {
        let scenario = self.scenario;
        let Some(SettingsError { key, message }) = settings_error(scenario, index) else { return };
        if let Some(key) = key {
            let clients = Path::Root.key("clients");
            self.errors.add(clients.item(index).key("lease").key(key), message);
            return;
        }

        // The cause is the inherited TTL. Report it only for the first client that inherits it.
        if scenario.clients[..index].iter().any(|other| other.lease.ttl.is_none()) {
            return;
        }
        let path = Path::Root.key("service");
        // Blame the library's own TTL setting, unless the scenario overrides it.
        match scenario.service.setting_name("ttl") {
            Some(name) if scenario.service.ttl.is_none() => {
                self.errors.add(path.key("preset").key(name), message);
            }
            _ => self.errors.add(path.key("ttl"), message),
        }
    }

    /// `read_so_far` collects the indexes of the resources that the program has read.
    fn check_steps(&mut self, path: &Path<'_>, steps: &[Step], read_so_far: &mut Vec<usize>) {
        for (i, step) in steps.iter().enumerate() {
            let path = path.item(i);
            self.check_non_empty(&path.key("label"), step.label.as_deref());
            self.check_action(&path.key(step.action.keyword()), &step.action, read_so_far);
        }
    }

    fn check_action(&mut self, path: &Path<'_>, action: &Action, read_so_far: &mut Vec<usize>) {
        if action.needs_lock_service() {
            self.require_lock_service(path);
        }
        match action {
            Action::Acquire { retry_every, give_up_after } => {
                self.check_positive(&path.key("retry_every"), *retry_every);
                self.check_positive(&path.key("give_up_after"), *give_up_after);
            }
            Action::Work(duration) | Action::Wait(duration) => {
                self.check_duration(path, Some(*duration))
            }
            Action::WaitUntil(at) => self.check_instant(path, Some(*at)),
            Action::Read { from, served_by } => {
                // In a Raft group, a read without `from` goes to the register, which allows no
                // `own-copy`.
                if *served_by == Some(ServedBy::OwnCopy) && from.is_none() {
                    self.require_lock_service(&path.key("served_by"));
                }
                self.check_resource_name(path, "from", from.as_deref());
                read_so_far.extend(self.scenario.resource_read_by(from.as_ref()));
            }
            Action::Write(write) => {
                self.check_write(path, write);
                self.check_condition(&path.key("if"), write, read_so_far);
            }
            Action::FenceOut { client, from } => {
                if self.names.client(client).is_none() {
                    let known: Vec<&str> = self.names.clients().collect();
                    self.report_unknown(&path.key("client"), client, "client", &known);
                }
                self.check_resource_name(path, "from", from.as_deref());
            }
            Action::Repeat { times, every, steps } => {
                if *times == 0 {
                    self.errors.add(path.key("times"), "must be at least 1 (found 0)");
                }
                self.check_positive(&path.key("every"), *every);
                if steps.is_empty() {
                    let message = "must have at least one step (found none)";
                    self.errors.add(path.key("steps"), message);
                }
                self.check_steps(&path.key("steps"), steps, read_so_far);
            }
            Action::TryAcquire { .. } | Action::Check(_) | Action::Release | Action::Exit => {}
        }
    }

    fn check_write(&mut self, path: &Path<'_>, write: &Write) {
        // The short form has no `value` key.
        let is_short = *write == Write { value: write.value.clone(), ..Write::default() };
        let value_path = if is_short { *path } else { path.key("value") };
        self.check_text(&value_path, &write.value);
        if let Some(key) = &write.idempotency_key {
            self.check_text(&path.key("idempotency_key"), key);
        }
        self.check_resource_name(path, "to", write.to.as_deref());
        self.check_addition(path, write);
    }

    fn check_condition(&mut self, path: &Path<'_>, write: &Write, read_so_far: &[usize]) {
        let Some(condition) = write.condition else { return };
        let scenario = self.scenario;
        let target = scenario.resource_written_by(write);
        let has_effects = |index| scenario.resource_kind(index) == ResourceKind::Effects;

        if condition == Condition::EnoughLeft && write.add.is_none() {
            self.errors.add(path, "\"enough-left\" requires \"add\", such as -1 to take one");
        } else if condition == Condition::NotDone && !target.is_some_and(has_effects) {
            self.errors.add(path, "\"not-done\" requires a resource whose \"kind\" is \"effects\"");
        } else if let Some(unread) = target.filter(|index| !read_so_far.contains(index)) {
            let name = quoted(&scenario.resources[unread].name);
            self.errors.add(path, format!("requires an earlier step that reads {name}"));
        }
    }

    /// Checks that the named resource exists, or that there is a default one.
    pub(super) fn check_resource_name(&mut self, path: &Path<'_>, key: &str, name: Option<&str>) {
        let known: Vec<&str> = self.names.resources().collect();
        match name {
            Some(name) if self.names.resource(name).is_none() => {
                self.report_unknown(&path.key(key), name, "resource", &known);
            }
            None if known.is_empty() && !self.has_group => {
                self.errors.add(path, "requires a resource, but the scenario has none");
            }
            _ => {}
        }
    }

    pub(super) fn check_pause_values(&mut self, path: &Path<'_>, pause: &Pause) {
        self.check_positive(&path.key("for"), Some(pause.duration));
        self.check_positive(&path.key("run"), pause.run);
        self.check_positive(&path.key("stall"), pause.stall);
        self.check_label(path, pause.label.as_deref());
    }

    fn check_pause(
        &mut self,
        path: &Path<'_>,
        pause: &Pause,
        client: &Client,
        program: &[FlatOp<'_>],
    ) {
        self.check_pause_values(path, pause);
        match &pause.start {
            PauseStart::At(at) => self.check_instant(&path.key("at"), Some(*at)),
            PauseStart::After(step) if find_step(program, step).is_none() => {
                let path = path.key("after");
                let steps = list_step_names(program);
                let message = format!(
                    "must name a step of {} by its label or by kind and number: {steps} (found {})",
                    quoted(&client.name),
                    quoted(step)
                );
                self.errors.add(path, message);
            }
            PauseStart::After(_) => {}
        }
    }

    /// Limits the number of run/stall periods (slices) in a process's `cpu-throttle` pauses. When
    /// such pauses overlap, the kernel has to step through every slice.
    pub(super) fn check_throttling(&mut self, path: &Path<'_>, pauses: &[Pause]) {
        const MAX_SLICES: u64 = 1_000_000;

        let mut pause_count = 0;
        let mut slice_count = 0_u64;
        for pause in pauses {
            let Some(slices) = throttle_slices(pause) else { continue };
            let period_micros = (slices.run + slices.stall).micros().max(1);
            pause_count += 1;
            slice_count = slice_count.saturating_add(pause.duration.micros() / period_micros + 1);
        }
        // A single pause cannot overlap another.
        if pause_count <= 1 {
            return;
        }

        let max = MAX_SLICES / pause_count;
        if slice_count > max {
            let message = format!(
                "{pause_count} cpu-throttle pauses must have at most {max} slices in total \
                 (found {slice_count}); a single pause has no limit"
            );
            self.errors.add(path, message);
        }
    }
}

/// The reason that a lock service or its client library would reject a client's lease settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SettingsError {
    /// The offending key, or `None` if the cause is the TTL inherited from the service.
    pub key: Option<&'static str>,
    /// The system's own message.
    pub message: String,
}

/// Checks a client's lease settings against the constraints of the real lock service.
pub fn settings_error(scenario: &Scenario, client: usize) -> Option<SettingsError> {
    let overrides = &scenario.clients.get(client)?.lease;
    let lease = lease_settings(scenario, overrides);
    let error = (scenario.service.system.validate)(&lease)?;
    let explicit = error.settings.iter().find(|key| overrides.get(key).is_some());
    Some(SettingsError { key: explicit.copied(), message: error.message })
}

/// Lists the first few step names for an error message.
fn list_step_names(program: &[FlatOp<'_>]) -> String {
    const MAX_NAMES: usize = 12;
    let mut names: Vec<String> = Vec::new();
    let mut kinds_so_far: Vec<&str> = Vec::new();
    for op in program {
        let FlatKind::Step(step) = op.kind else { continue };
        if names.len() == MAX_NAMES {
            names.push("…".into());
            break;
        }

        let kind = step.action.keyword();
        kinds_so_far.push(kind);
        let n = kinds_so_far.iter().filter(|other| **other == kind).count();
        names.push(match &step.label {
            Some(label) => quoted(label),
            None => format!("{kind}#{n}"),
        });
    }
    if names.is_empty() { "it has none".into() } else { names.join(", ") }
}

/// Returns how deeply repeats with `every` are nested.
fn timed_depth(steps: &[Step]) -> usize {
    let depths = steps.iter().map(|step| match &step.action {
        Action::Repeat { every, steps, .. } => usize::from(every.is_some()) + timed_depth(steps),
        _ => 0,
    });
    depths.max().unwrap_or(0)
}

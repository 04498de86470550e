//! Rules for clients, their programs and their pauses.

use crate::client::ROUND_SLOTS;
use crate::protocol::LeaseChoices;
use crate::scenario::compile::defaults::{lease, slices};
use crate::scenario::error::Place;
use crate::scenario::program::{Flat, FlatKind, find, flatten};
use crate::scenario::validate::Rules;
use crate::scenario::{Action, Client, Pause, PauseStart, Scenario, ServedBy, Step, Write, quoted};

impl<'a> Rules<'a> {
    pub(super) fn client(&mut self, place: &Place<'_>, client: &'a Client) {
        self.filled(&place.key("identity"), client.identity.as_deref());
        self.instant(&place.key("starts"), client.starts);
        self.clock(&place.key("clock"), &client.clock);
        self.node(&place.key("connects_to"), client.connects_to.as_deref());
        for setting in LeaseChoices::SETTINGS {
            self.setting(&place.key("lease"), setting, client.lease.get(setting.key));
        }
        self.steps(&place.key("steps"), &client.steps);
        let program = flatten(client);
        let too_deep = |op: &Flat<'_>| matches!(op.what, FlatKind::RoundsBegin { slot } if usize::from(slot) >= ROUND_SLOTS);
        if program.iter().any(too_deep) {
            let message = format!("may nest a repeat with \"every\" at most {ROUND_SLOTS} deep");
            self.errors.add(place.key("steps"), message);
        }
        for (i, pause) in client.pauses.iter().enumerate() {
            self.pause(&place.key("pauses").item(i), pause, client, &program);
        }
        self.throttling(&place.key("pauses"), &client.pauses);
    }

    /// What the lock service or its client library refuses.
    pub(super) fn objection(&mut self, root: &Place<'_>, client: usize, scenario: &Scenario) {
        let Some((key, message)) = objection(scenario, client) else { return };
        match key {
            Some(key) => {
                let clients = root.key("clients");
                self.errors.add(clients.item(client).key("lease").key(key), message);
            }
            // Every client without settings of its own has the same error.
            None if scenario.clients[..client].iter().all(|it| it.lease.ttl.is_some()) => {
                self.errors.add(root.key("service").key("ttl"), message);
            }
            None => {}
        }
    }

    fn steps(&mut self, place: &Place<'_>, steps: &[Step]) {
        for (i, step) in steps.iter().enumerate() {
            let place = place.item(i);
            self.filled(&place.key("label"), step.label.as_deref());
            self.action(&place.key(step.action.word()), &step.action);
        }
    }

    fn action(&mut self, place: &Place<'_>, action: &Action) {
        if action.needs_lock_service() {
            self.require_lock_service(place);
        }
        match action {
            Action::Acquire { retry_every, give_up_after } => {
                self.positive(&place.key("retry_every"), *retry_every);
                self.positive(&place.key("give_up_after"), *give_up_after);
            }
            Action::Work(length) | Action::Wait(length) => self.length(place, Some(*length)),
            Action::WaitUntil(at) => self.instant(place, Some(*at)),
            Action::Read { from, served_by } => {
                if *served_by == Some(ServedBy::OwnCopy) && from.is_none() {
                    self.require_lock_service(&place.key("served_by"));
                }
                self.resource(place, "from", from.as_deref());
            }
            Action::Write(write) => self.write(place, write),
            Action::FenceOut { client, from } => {
                if self.names.client(client).is_none() {
                    let known: Vec<&str> = self.names.clients().collect();
                    self.unknown(&place.key("client"), client, "client", &known);
                }
                self.resource(place, "from", from.as_deref());
            }
            Action::Repeat { times, every, steps } => {
                if *times == 0 {
                    self.errors.add(place.key("times"), "must be at least 1 (found 0)");
                }
                self.positive(&place.key("every"), *every);
                if steps.is_empty() {
                    let message = "must have at least one step (found none)";
                    self.errors.add(place.key("steps"), message);
                }
                self.steps(&place.key("steps"), steps);
            }
            Action::TryAcquire { .. } | Action::Check(_) | Action::Release | Action::Exit => {}
        }
    }

    fn write(&mut self, place: &Place<'_>, write: &Write) {
        // The short form has the text in the place of the object.
        let is_short = *write == Write { value: write.value.clone(), ..Write::default() };
        self.text(&if is_short { *place } else { place.key("value") }, &write.value);
        if let Some(key) = &write.idempotency_key {
            self.text(&place.key("idempotency_key"), key);
        }
        self.resource(place, "to", write.to.as_deref());
    }

    /// A resource that a step names, or the first one where it names none.
    fn resource(&mut self, place: &Place<'_>, key: &str, name: Option<&str>) {
        let known: Vec<&str> = self.names.resources().collect();
        match name {
            Some(name) if self.names.resource(name).is_none() => {
                self.unknown(&place.key(key), name, "resource", &known);
            }
            None if known.is_empty() && !self.has_group => {
                self.errors.add(place, "needs a resource, and the scenario has none");
            }
            _ => {}
        }
    }

    pub(super) fn pause_lengths(&mut self, place: &Place<'_>, pause: &Pause) {
        self.positive(&place.key("for"), Some(pause.length));
        self.positive(&place.key("run"), pause.run);
        self.positive(&place.key("stall"), pause.stall);
    }

    fn pause(&mut self, place: &Place<'_>, pause: &Pause, client: &Client, program: &[Flat<'_>]) {
        self.pause_lengths(place, pause);
        match &pause.start {
            PauseStart::At(at) => self.instant(&place.key("at"), Some(*at)),
            PauseStart::After(step) if find(program, step).is_none() => {
                let place = place.key("after");
                let steps = step_names(program);
                let message = format!(
                    "must name a step of {} by its label or by kind and number: {steps} (found {})",
                    quoted(&client.name),
                    quoted(step)
                );
                self.errors.add(place, message);
            }
            PauseStart::After(_) => {}
        }
    }

    /// Where throttling overlaps, the kernel walks the slices of all of it.
    pub(super) fn throttling(&mut self, place: &Place<'_>, pauses: &[Pause]) {
        const MOST: u64 = 1_000_000;
        let lengths = pauses.iter().filter_map(|pause| Some((pause.length, slices(pause)?)));
        let counts = lengths.map(|(length, (run, stall))| {
            let period = run.micros().saturating_add(stall.micros()).max(1);
            (1, length.micros() / period + 1)
        });
        let (n, found) =
            counts.fold((0, 0_u64), |sum, one| (sum.0 + one.0, sum.1.saturating_add(one.1)));
        if n > 1 && found > MOST / n {
            let most = MOST / n;
            let message = format!(
                "the {n} that are cpu-throttle may have at most {most} slices in all (found {found}); \
                 one alone may have any number"
            );
            self.errors.add(place, message);
        }
    }
}

/// What the lock service or its client library refuses in a client's settings: the key to blame (none:
/// the TTL of the lock service), and its message.
pub fn objection(scenario: &Scenario, client: usize) -> Option<(Option<&'static str>, String)> {
    let chosen = &scenario.clients.get(client)?.lease;
    let objection = (scenario.service.system.objection)(&lease(scenario, chosen))?;
    let own = objection.settings.iter().find(|key| chosen.get(key).is_some());
    Some((own.copied(), objection.message))
}

/// The names of a program's steps, as many as a reader wants to see.
fn step_names(program: &[Flat<'_>]) -> String {
    const SHOWN: usize = 12;
    let mut names: Vec<String> = Vec::new();
    let mut kinds: Vec<&str> = Vec::new();
    for op in program {
        if let FlatKind::Step(step) = op.what {
            let kind = step.action.word();
            kinds.push(kind);
            let n = kinds.iter().filter(|other| **other == kind).count();
            names.push(step.label.as_deref().map_or_else(|| format!("{kind}#{n}"), quoted));
        }
        if names.len() > SHOWN {
            names[SHOWN] = "…".into();
            break;
        }
    }
    if names.is_empty() { "it has none".into() } else { names.join(", ") }
}

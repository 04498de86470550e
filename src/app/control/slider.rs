//! Resolves a JSON Pointer to a slider: a value of the scenario that has a knob in the drawing.
//!
//! The pointer is split into keys, and each level of the scenario matches its own. For example,
//! `/clients/0/pauses/1/for` goes through [`Resolver::client`] and then [`Resolver::pause`].
//! `None` always means that the value has no knob, because it does not exist or is not drawn.

use crate::app::describe::{self, PPM_PER_PERCENT};
use crate::app::edit::group::RateSetting;
use crate::app::edit::is_same_message;
use crate::app::run::ShownScenario;
use leaseline_draw::view::interaction::control::{ENDLESS, Slider, Target};
use leaseline_draw::view::interaction::gesture::{TimelineItem, default_tick};
use leaseline_engine::scenario::{Action, Client, Fault, FaultTime, step_path};
use leaseline_engine::sim::id::{ProcessId, StepId};
use leaseline_engine::sim::time::Duration;
use leaseline_engine::trace::describe::capitalized;

/// Returns the slider for a value, with default limits, or `None` if the value has no handle.
pub(super) fn slider(pointer: &str, shown: &ShownScenario) -> Option<Slider> {
    let info = &shown.plan().run_info;
    let resolver = Resolver { pointer, shown };
    let keys: Vec<_> = pointer.strip_prefix('/')?.split('/').collect();
    match keys.as_slice() {
        ["service", "ttl"] => {
            // The knob sits at the end of the first lease that has the service's TTL.
            let mut holders = shown.run().report.history.grants.iter().map(|grant| grant.client);
            let inherits = |id: &ProcessId| shown.scenario.clients[id.index()].lease.ttl.is_none();
            let target = Target::Ttl(holders.find(inherits)?);
            let name = shown.scenario.service.setting_name("ttl").unwrap_or("Lease end");
            Some(resolver.duration_slider(name.to_owned(), target, shown.ttl().duration()))
        }
        ["clients", index, rest @ ..] => {
            let client = info.clients().nth(parse_index(index)?)?;
            resolver.client(client, rest)
        }
        ["group", "drift_allowance_ppm"] => {
            let ppm = info.group.as_ref()?.drift_allowance_ppm.into();
            let name = "Lease end".to_owned();
            Some(resolver.rate_slider(name, Target::Allowance, RateSetting::Allowance, ppm))
        }
        ["group", "replicas", replica, "clock", "rate_ppm"] => {
            let index = parse_index(replica)?;
            let ppm = *info.group.as_ref()?.rates_ppm.get(index)?;
            let id = info.nodes().nth(index)?;
            let name = format!("Clock rate of {}", info.name(id));
            Some(resolver.rate_slider(
                name,
                Target::ClockRate(id),
                RateSetting::Clock(index),
                ppm.into(),
            ))
        }
        ["group", "replicas", replica, "pauses", pause, key] => {
            let replica = info.nodes().nth(parse_index(replica)?)?;
            resolver.pause(replica, parse_index(pause)?, key)
        }
        ["faults", fault, rest @ ..] => resolver.fault(parse_index(fault)?, rest),
        ["resources", resource, key] => resolver.resource(parse_index(resource)?, key),
        _ => None,
    }
}

/// Returns the list index that a key of a pointer stands for, or `None` if the key is no number.
fn parse_index(key: &str) -> Option<usize> {
    key.parse().ok()
}

/// Builds the slider for `pointer`. The methods that take keys handle the rest of the pointer,
/// below a client, pause, fault or resource.
struct Resolver<'a> {
    pointer: &'a str,
    shown: &'a ShownScenario,
}

impl Resolver<'_> {
    /// Creates a slider that runs from zero to the end of the drawing, in steps that suit the
    /// length of the run. The other kinds of slider adjust its limits.
    fn base_slider(&self, name: String, target: Target, value: i64) -> Slider {
        let pointer = self.pointer.to_owned();
        let step = default_tick(self.shown.plan().until()).micros() as i64;
        Slider { pointer, name, target, value, min: 0, max: None, step, complement: None }
    }

    /// Creates a slider for an instant, or for a duration that may be zero.
    fn time_slider(&self, name: String, target: Target, micros: u64) -> Slider {
        self.base_slider(name, target, micros as i64)
    }

    /// Creates a slider for a duration that cannot be zero. `None` means forever.
    fn duration_slider(&self, name: String, target: Target, duration: Option<Duration>) -> Slider {
        let value = duration.map_or(ENDLESS, |duration| duration.micros() as i64);
        let slider = self.base_slider(name, target, value);
        // The minimum is one step, unless the value is already shorter.
        Slider { min: slider.step.min(value), ..slider }
    }

    /// Creates a slider for a rate in parts per million, which moves in whole percents.
    fn rate_slider(&self, name: String, target: Target, setting: RateSetting, ppm: i64) -> Slider {
        let percents = setting.percent_range();
        let step = i64::from(PPM_PER_PERCENT);
        let min = i64::from(*percents.start()) * step;
        let max = Some(i64::from(*percents.end()) * step);
        Slider { min, max, step, ..self.base_slider(name, target, ppm) }
    }

    fn client(&self, id: ProcessId, keys: &[&str]) -> Option<Slider> {
        let plan = self.shown.plan();
        let client = self.shown.scenario.clients.get(id.index())?;
        let lease = plan.clients.get(id.index())?.lease;
        let name = |noun: &str| format!("{noun} of {}", client.name);
        Some(match keys {
            ["pauses", index, key] => self.pause(id, parse_index(index)?, key)?,
            ["lease", "ttl"] => {
                self.duration_slider(name("Lease end"), Target::Ttl(id), lease.ttl.duration())
            }
            ["lease", "renew_every"] => {
                let service = &self.shown.scenario.service;
                let noun = service.setting_name("renew_every").unwrap_or("Renewals");
                let interval = lease.renew_every?;
                self.duration_slider(name(noun), Target::Renewal(id), Some(interval))
            }
            ["lease", "safety_margin"] => {
                let margin = lease.deadline.safety_margin.micros();
                let slider = self.time_slider(name("Deadline"), Target::Margin(id), margin);
                // The margin must leave at least one step of the lease to work in.
                let ttl = lease.ttl.duration()?.micros() as i64;
                Slider { max: Some((ttl - slider.step).max(0)), ..slider }
            }
            ["clock", "steps", index, "by"] => {
                let jump = client.clock.steps.get(parse_index(index)?)?;
                let target = Target::ClockStep(id, jump.at);
                let slider = self.base_slider(name("Clock step"), target, jump.by.micros());
                // A drag can set the clock back as far as the start of the run.
                let back_to_start = -(jump.at.micros() as i64);
                Slider { min: slider.value.min(back_to_start), ..slider }
            }
            ["steps", index, "work"] => self.work(id, client, parse_index(index)?)?,
            _ => return None,
        })
    }

    /// Returns the slider for the `work` step at `index` in a client's top-level steps. The knob
    /// sits on the first step after the work, and is named after that step.
    fn work(&self, id: ProcessId, client: &Client, index: usize) -> Option<Slider> {
        let Action::Work(work) = client.steps.get(index)?.action else { return None };

        // A `StepId` counts steps with loops unrolled. Its path starts with the top-level index.
        let follows_work =
            |step: &StepId| step_path(client, *step).is_some_and(|path| path[0] > index);
        let unrolled = &self.shown.plan().run_info.steps[id.index()];
        let next = (0..).map(StepId).take(unrolled.len()).find(follows_work)?;

        let noun = capitalized(&unrolled[next.index()].kind.replace('_', " "));
        let name = format!("{noun} of {}", client.name);
        Some(self.time_slider(name, Target::WorkBefore(id, next), work.micros()))
    }

    fn pause(&self, process: ProcessId, index: usize, key: &str) -> Option<Slider> {
        let pause = self.shown.scenario.pauses(process.index()).get(index)?;
        let item = TimelineItem::Pause { process, index };
        let name = format!("{} pause", self.shown.plan().run_info.name(process));
        match key {
            "at" => Some(self.time_slider(name, Target::Start(item), pause.start.at()?.micros())),
            "for" => Some(self.duration_slider(
                name + " end",
                Target::Length(item),
                Some(pause.duration),
            )),
            _ => None,
        }
    }

    fn fault(&self, index: usize, keys: &[&str]) -> Option<Slider> {
        let info = &self.shown.plan().run_info;
        let fault = self.shown.scenario.faults.get(index)?;
        if let (Fault::Delay { message, by, label: None }, ["delay", "by"]) = (fault, keys) {
            return self.delay(message, *by);
        }

        let FaultTime { start, duration } = fault.time()?;
        let item = TimelineItem::Fault(index);
        let name =
            capitalized(&info.faults.iter().rfind(|fault| fault.index == index)?.description);
        match keys {
            ["at"] => Some(self.time_slider(name, Target::Start(item), start.micros())),
            ["for"] | ["crash" | "shutdown", "restart_after"] => {
                Some(self.duration_slider(name + ", end", Target::Length(item), Some(duration?)))
            }
            _ => None,
        }
    }

    /// Returns the slider for the delay of `message`, if the run sends that message.
    fn delay(&self, message: &str, by: Duration) -> Option<Slider> {
        let info = &self.shown.plan().run_info;
        let sent = self.shown.run().report.history.messages.iter().find(|sent| {
            let client = info.name(sent.name.client);
            is_same_message(&sent.name.format(client), message)
        })?;
        let name =
            format!("Arrival of {}", describe::message(info.name(sent.name.client), sent.name));
        Some(self.time_slider(name, Target::Delay(sent.name), by.micros()))
    }

    fn resource(&self, index: usize, key: &str) -> Option<Slider> {
        let plan = self.shown.plan();
        let id = plan.run_info.resources().nth(index)?;
        let settings = plan.resources.get(index)?;
        let name = |noun| format!("{noun} of {}", plan.run_info.name(id));
        match key {
            "retention" => {
                Some(self.duration_slider(name("Keys"), Target::Retention(id), settings.retention))
            }
            // A slider with two positions: 0 if only writes raise the fence, and 1 if reads do too.
            "fence_on" if plan.run_info.compares_tokens(id) => {
                let position = i64::from(settings.fence_on_reads);
                let slider = self.base_slider(name("Fence"), Target::Fence(id), position);
                Some(Slider { max: Some(1), step: 1, ..slider })
            }
            _ => None,
        }
    }
}

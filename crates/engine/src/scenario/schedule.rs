//! The ticks of a cron job: a program that opens with a timed repeat which takes the lock.
//!
//! Such a job ticks whenever its client's wall clock reads a multiple of the period, as Spring's
//! `CronTrigger` does. A correct clock reads zero at the start of the run.

use crate::model::client::WallTick;
use crate::scenario::program::takes_lock;
use crate::scenario::{Action, Client, Clock, Scenario, Step};
use crate::sim::kernel::drifted;
use crate::sim::protocol::OnLoss;
use crate::sim::time::{Duration, Instant, LocalTime};

impl Scenario {
    /// Returns the shortest period of the clients' cron jobs, if there are any.
    pub fn period(&self) -> Option<Duration> {
        self.clients.iter().filter_map(Client::period).min()
    }
}

impl Client {
    /// Returns the time between two ticks, if the program is a cron job.
    pub fn period(&self) -> Option<Duration> {
        let Action::Repeat { every, steps, .. } = &self.steps.first()?.action else { return None };
        every.filter(|every| *every > Duration::ZERO && takes_lock(steps))
    }

    /// Returns whether the program takes the lock in scheduled jobs, and nowhere else.
    pub fn is_scheduled(&self) -> bool {
        let is_timed = |step: &&Step| matches!(step.action, Action::Repeat { every: Some(_), .. });
        let mut others = self.steps.iter().filter(|step| !is_timed(step));
        takes_lock(&self.steps) && !others.any(|step| takes_lock(std::slice::from_ref(step)))
    }

    /// Returns the reaction to a lost lease that stops the work at hand, and nothing more. For a
    /// scheduled job, that is the end of the round.
    pub fn stopping_reaction(&self) -> OnLoss {
        if self.is_scheduled() { OnLoss::Restart } else { OnLoss::Stop }
    }

    /// Returns the steps of one round of a cron job, or else the whole program.
    pub fn job_steps(&self) -> &[Step] {
        match self.steps.first().map(|step| &step.action) {
            Some(Action::Repeat { steps, .. }) if self.period().is_some() => steps,
            _ => &self.steps,
        }
    }

    /// Makes the whole program one round of a job that runs `times` times.
    pub fn schedule(&mut self, every: Duration, times: u32) {
        let steps = std::mem::take(&mut self.steps);
        self.steps.push(Step {
            action: Action::Repeat { times, every: Some(every), steps },
            label: None,
        });
    }

    /// Returns a tick of a cron job. `index` counts the client's own ticks, from 0.
    pub fn tick(&self, index: u16) -> Option<WallTick> {
        let period = self.period()?;
        let starts = self.starts.unwrap_or_default();
        let reading = self.clock.reading(starts).max(0).unsigned_abs();
        let first = match starts {
            // It has been up all along, so a clock that is ahead must not cost it a round.
            Instant::ZERO => reading / period.micros(),
            _ => reading.div_ceil(period.micros()),
        };
        let number = first + u64::from(index);
        let reading = LocalTime::default() + period.times(number);
        let at = self.clock.reaches(reading.micros(), starts);
        Some(WallTick { round: u32::try_from(number + 1).unwrap_or(u32::MAX), reading, at })
    }

    /// Returns the time at which the program's first step is due.
    pub fn first_step_at(&self) -> Instant {
        self.tick(0).map_or(self.starts.unwrap_or_default(), |tick| tick.at)
    }
}

impl Clock {
    /// Returns the wall clock's reading in microseconds.
    fn reading(&self, at: Instant) -> i64 {
        let jumps = self.steps.iter().filter(|step| step.at <= at).map(|step| step.by.micros());
        let error = self.offset.unwrap_or_default().micros() + jumps.sum::<i64>();
        drifted(at, self.rate_ppm.unwrap_or(0).into()).micros() + error
    }

    /// Returns the first time since `from` at which the wall clock reads at least `micros`.
    fn reaches(&self, micros: i64, mut from: Instant) -> Instant {
        let speed_ppm = (1_000_000 + i128::from(self.rate_ppm.unwrap_or(0))).max(1);
        loop {
            let left = i128::from(micros.saturating_sub(self.reading(from)).max(0));
            let at = from + Duration::from_micros((left * 1_000_000 / speed_ppm) as u64);
            let jumps =
                self.steps.iter().map(|step| step.at).filter(|jump| from < *jump && *jump < at);
            let Some(jump) = jumps.min() else { return at };
            from = jump;
        }
    }
}

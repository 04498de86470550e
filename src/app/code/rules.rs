//! The lines below a client's steps: what it does without a step that asks for it.
//!
//! Four settings always have a line. Any other behavior of the library gets one if it acts in this
//! run, so that the code explains the run without listing every setting.

use leaseline_engine::model::client::ClientSettings;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::{
    AfterRestart, ExitCause, LossSignal, MessageName, Note, OnLoss, RenewalMode, RequestError,
    RequestKind, RoundSkip,
};
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::history::ClientNote;
use leaseline_engine::trace::{RecordKind, describe::short_duration};

use crate::app::code::LineNote;
use crate::app::code::program::Printer;
use crate::app::run::{Run, ShownScenario};

/// One line: some text, a setting that can be edited in place, and more text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct RuleLine {
    pub head: String,
    pub setting: Option<RuleSetting>,
    pub tail: String,
    pub note: LineNote,
}

/// A lease setting with its current value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RuleSetting {
    /// The time between renewals, or `None` if the client never renews.
    Renewal(Option<Duration>),
    Margin(Duration),
    Reaction {
        reaction: OnLoss,
        is_scheduled: bool,
    },
    Timeout(Option<Duration>),
}

/// Returns the code for a reaction to a lost lease.
pub(crate) const fn reaction_label(reaction: OnLoss, is_scheduled: bool) -> &'static str {
    match reaction {
        OnLoss::Ignore => "carry on",
        OnLoss::Stop => "quit",
        OnLoss::Restart if is_scheduled => "end the round",
        OnLoss::Restart => "start over",
    }
}

impl RuleLine {
    fn fixed(code: impl Into<String>) -> Self {
        Self { head: code.into(), ..Self::default() }
    }

    fn around(head: &str, setting: RuleSetting, tail: &str, events: Vec<String>) -> Self {
        let note = LineNote { events, ..LineNote::default() };
        Self { head: head.to_owned(), setting: Some(setting), tail: tail.to_owned(), note }
    }

    /// Returns whether the line is commented out, and only there to be edited.
    pub(crate) fn is_off(&self) -> bool {
        self.head.starts_with('#')
    }

    /// Returns the whole line.
    pub(crate) fn text(&self) -> String {
        let value = match self.setting {
            Some(RuleSetting::Renewal(time) | RuleSetting::Timeout(time)) => {
                time.map_or("…".to_owned(), short_duration)
            }
            Some(RuleSetting::Margin(margin)) => short_duration(margin),
            Some(RuleSetting::Reaction { reaction, is_scheduled }) => {
                reaction_label(reaction, is_scheduled).to_owned()
            }
            None => String::new(),
        };
        format!("{}{value}{}", self.head, self.tail)
    }
}

/// Returns a client's rules, with notes up to `playhead` or else for the whole run.
pub(crate) fn rule_lines(
    shown: &ShownScenario,
    index: usize,
    playhead: Option<Instant>,
    shows_tokens: bool,
) -> Vec<RuleLine> {
    let run = shown.run();
    let printer = Printer::new(shown, index, shows_tokens);
    let rules = Rules {
        run,
        client: ProcessId(index as u8),
        settings: &run.plan.clients[index],
        notes: &run.report.history.clients[index].notes,
        now: playhead.unwrap_or(run.report.history.end),
        has_token: printer.has_token,
        is_scheduled: shown.scenario.clients[index].is_scheduled(),
    };

    let mut lines = Vec::new();
    if rules.settings.behavior.acquires {
        lines.extend([rules.renewal(), rules.margin(), rules.reaction()]);
    }
    lines.push(rules.timeout());
    let initial = printer.initial_values();
    lines.extend(
        (!initial.is_empty())
            .then(|| RuleLine::fixed(format!("at launch: {}", initial.join(", ")))),
    );
    lines.extend(rules.recovery());

    for entry in rules.notes {
        let Some([code, event]) = rules.library_action(entry) else { continue };
        let position = lines.iter().position(|line| line.head == code).unwrap_or_else(|| {
            lines.push(RuleLine::fixed(code));
            lines.len() - 1
        });
        lines[position].note.events.extend((entry.at <= rules.now).then(|| event.to_owned()));
    }
    lines
}

struct Rules<'a> {
    run: &'a Run,
    client: ProcessId,
    settings: &'a ClientSettings,
    /// The client's notes in the whole run.
    notes: &'a [ClientNote],
    now: Instant,
    has_token: bool,
    is_scheduled: bool,
}

impl Rules<'_> {
    /// Returns the words for each note up to now that `describe` knows.
    fn events(&self, describe: impl Fn(&ClientNote) -> Option<&'static str>) -> Vec<String> {
        let visible = self.notes.iter().take_while(|entry| entry.at <= self.now);
        visible.filter_map(describe).map(str::to_owned).collect()
    }

    fn renewal(&self) -> RuleLine {
        let records = self.run.trace.records.iter().take_while(|record| record.at <= self.now);
        let results = records.filter_map(|record| {
            let RecordKind::Note { note, .. } = record.kind else { return None };
            match note {
                // The lock service notes this. Some libraries never tell the program.
                Note::Denied { client, request: RequestKind::Renew, .. }
                    if client == self.client =>
                {
                    Some("denied")
                }
                _ if record.process != self.client => None,
                Note::RenewalConfirmed { .. } => Some("renewed"),
                Note::RequestFailed { request, .. } if request.kind == RequestKind::Renew => {
                    Some("no response")
                }
                _ => None,
            }
        });
        let events = results.map(str::to_owned).collect();
        let interval = self.settings.lease.renew_every;
        let head = if interval.is_some() { "every " } else { "# every " };
        RuleLine::around(head, RuleSetting::Renewal(interval), ": renew()", events)
    }

    fn margin(&self) -> RuleLine {
        let ClientSettings { lease, behavior, .. } = self.settings;
        let margin = lease.deadline.safety_margin;
        let mut events = self.events(|entry| match entry.note {
            Note::LossDetected { signal: LossSignal::Deadline, .. } => Some("ran out"),
            Note::Checked { at_service: false, holds: false } if behavior.checks_clock => {
                Some("ran out")
            }
            _ => None,
        });
        if margin > Duration::ZERO && !behavior.consults_deadline {
            events.push("never checked".to_owned());
        }
        let mut tail = match lease.deadline.grace_period {
            Some(Duration::ZERO) => String::new(),
            Some(grace) => format!(" + {}", short_duration(grace)),
            None => " + forever".to_owned(),
        };
        let limit = lease.deadline.renew_deadline.map(short_duration);
        tail.extend(limit.map(|limit| format!(", or {limit} of failed renewals")));
        let is_used = behavior.consults_deadline && lease.ttl.duration().is_some();
        let head = if is_used { "deadline = expiry - " } else { "# deadline = expiry - " };
        RuleLine::around(head, RuleSetting::Margin(margin), &tail, events)
    }

    fn reaction(&self) -> RuleLine {
        let loss = self.settings.lease.loss;
        let mut events = self.events(|entry| match entry.note {
            Note::LossDetected { .. }
                if loss.on_loss == OnLoss::Restart
                    && !self.is_scheduled
                    && self.finishes_after(entry) =>
            {
                Some("noticed only after its last write")
            }
            Note::LossDetected { signal, .. } => Some(signal_label(signal)),
            Note::ProgramRestarted => Some("started over"),
            Note::RoundSkipped { cause: RoundSkip::LeaseLost, .. } => Some("round ended"),
            Note::Exited { reason: ExitCause::Loss } => Some("quit"),
            _ => None,
        });
        if loss.on_loss != OnLoss::Ignore
            && !self.settings.behavior.stops_on_loss
            && events.is_empty()
        {
            events.push("its library never tells it".to_owned());
        }
        let is_delayed = loss.on_loss == OnLoss::Stop && loss.stop_delay > Duration::ZERO;
        let tail =
            if is_delayed { &format!(" after {}", short_duration(loss.stop_delay)) } else { "" };
        let setting =
            RuleSetting::Reaction { reaction: loss.on_loss, is_scheduled: self.is_scheduled };
        RuleLine::around("lease lost: ", setting, tail, events)
    }

    /// Returns whether the program reaches its end after `entry` without starting over.
    fn finishes_after(&self, entry: &ClientNote) -> bool {
        let next = self.notes.partition_point(|it| it.record <= entry.record);
        let mut later = self.notes[next..].iter().map(|it| it.note);
        later.find(|note| matches!(note, Note::ProgramRestarted | Note::ProgramEnded))
            == Some(Note::ProgramEnded)
    }

    fn timeout(&self) -> RuleLine {
        let retry = self.settings.lease.retry;
        let events = self.events(|entry| match entry.note {
            Note::RequestFailed { request, error: RequestError::TimedOut, .. } => {
                match request.kind {
                    RequestKind::Renew => None,
                    RequestKind::Read => Some("read timed out"),
                    RequestKind::Write => Some("write timed out"),
                    RequestKind::Check => Some("check timed out"),
                    _ => Some("timed out"),
                }
            }
            _ => None,
        });
        let tail = match retry.retries {
            0 => ": stop waiting",
            1 => ": retry once",
            count => &format!(": retry up to {count} times"),
        };
        let timeout = RuleSetting::Timeout(retry.timeout_for(RequestKind::Write));
        RuleLine::around("no response in ", timeout, tail, events)
    }

    /// Returns the line for coming back after a crash or a shutdown, if the client does.
    fn recovery(&self) -> Option<RuleLine> {
        let restarts = || self.run.report.history.outages_of(self.client).filter(|it| it.has_ended);
        restarts().next()?;
        let mut line = RuleLine::fixed(match self.settings.lease.loss.after_restart {
            AfterRestart::Forget => "relaunched: rerun unless finished",
            AfterRestart::Believe => "relaunched: keep the lease, rerun unless finished",
        });
        let count = restarts().filter(|outage| outage.range.to <= self.now).count();
        line.note.events = vec!["restarted".to_owned(); count];
        Some(line)
    }

    /// Returns the code and the note for an action that no other line accounts for.
    fn library_action(&self, entry: &ClientNote) -> Option<[&'static str; 2]> {
        Some(match entry.note {
            Note::BeliefStarted { .. } if self.answers_renewal(entry) => {
                let replaces_token = self.has_token
                    && self.settings.lease.renewal.renewal_mode == RenewalMode::Reacquire;
                let code = if replaces_token {
                    "on renewal: token = retake_lock()"
                } else {
                    "in the background: retake_lock()"
                };
                [code, "got the lock again"]
            }
            Note::WriteSkipped => ["read failed: skip what needs it", "skipped"],
            Note::AutoReleaseStarted { .. } => ["past the deadline: release()", "tried"],
            Note::WorkLimitExceeded { .. } => ["too long without a poll: leave", "left"],
            Note::Exited { reason: ExitCause::Shutdown }
                if self.settings.behavior.releases_at_shutdown =>
            {
                ["on shutdown: release(), quit", "quit"]
            }
            Note::Exited { reason: ExitCause::Shutdown } => ["on shutdown: quit", "quit"],
            Note::Exited { reason: ExitCause::GaveUp } => ["no lock in time: quit", "quit"],
            Note::Exited { reason: ExitCause::NoWork } => ["no job left: quit", "quit"],
            _ => return None,
        })
    }

    /// Returns whether a response to the renewal loop led to `entry`, while no step was waiting for
    /// the lock.
    fn answers_renewal(&self, entry: &ClientNote) -> bool {
        let steps = &self.run.report.history.clients[self.client.index()].steps;
        let current = steps[..steps.partition_point(|start| start.record < entry.record)].last();
        if current.is_some_and(|it| self.settings.program[it.step.index()].kind.is_acquire()) {
            return false;
        }

        let trace = &self.run.trace;
        let cause = trace.originating_request(trace.get(entry.record));
        matches!(cause.map(|it| it.kind), Some(RecordKind::Sent { label, .. }) if MessageName::from_label(label).kind == RequestKind::Renew)
    }
}

/// Says in a word or two how a client learned of a loss.
const fn signal_label(signal: LossSignal) -> &'static str {
    match signal {
        LossSignal::RenewalDenied => "renewal denied",
        LossSignal::CheckFailed => "check failed",
        LossSignal::ReleaseDenied => "release denied",
        LossSignal::WriteRejected => "rejected",
        LossSignal::Deadline => "past its deadline",
        LossSignal::Silence => "heard nothing",
        LossSignal::Event => "notified",
        LossSignal::WatchFailed => "watch failed",
        LossSignal::WorkLimit => "polled too late",
        LossSignal::Disconnected => "disconnected",
        LossSignal::Revoked => "revoked",
    }
}

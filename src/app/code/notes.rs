//! What happened to each line of a client's program in a run.
//!
//! A loop or a restart runs a line several times. Each *execution* lasts from the record that
//! starts its step until the client starts another step, stops or crashes.

use leaseline_engine::scenario::step_path;
use leaseline_engine::sim::id::{ProcessId, RecordId};
use leaseline_engine::sim::kernel::Thread;
use leaseline_engine::sim::protocol::{
    MessageName, Note, Outcome, Payload, RequestKind, RoundSkip,
};
use leaseline_engine::sim::time::{Instant, TimeRange};
use leaseline_engine::trace::describe::{self, short_duration};
use leaseline_engine::trace::history::{
    ClientStatus, DeniedRequest, Message, Operation, StepStart,
};
use leaseline_engine::trace::{Record, RecordKind};

use crate::app::edit::program::outline;
use crate::app::run::{Run, ShownScenario};

/// What happened to one line.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct LineNote {
    /// The line's results and pauses in order, a word or two each.
    pub events: Vec<String>,
    /// The cost of the first harm that the line did, such as "$20 lost".
    pub harm: Option<String>,
    pub has_run: bool,
    /// Whether the client is paused here at the playhead or, without one, at any time.
    pub is_paused: bool,
    /// Whether the client is at this line at the playhead.
    pub is_current: bool,
    /// The place of each execution in the drawing.
    pub spots: Vec<Spot>,
}

/// A part of the drawing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Spot {
    /// The lanes between which it extends, which may be the same.
    pub lanes: [ProcessId; 2],
    pub range: TimeRange,
}

impl LineNote {
    /// Returns the events as a short text. A long list keeps its two ends, its harm, and one of each
    /// event that changed the program's course.
    pub(crate) fn text(&self) -> String {
        let with_count = |same: &[String]| match same.len() {
            1 => same[0].clone(),
            count => format!("{} ×{count}", same[0]),
        };
        let parts: Vec<_> = self.events.chunk_by(String::eq).map(with_count).collect();
        let [first, middle @ .., last] = &parts[..] else { return parts.concat() };
        if middle.len() < 2 {
            return parts.join(", ");
        }

        let mut kept = vec![first.as_str()];
        for word in ["skipped:", "started over", "quit"].into_iter().chain(self.harm.as_deref()) {
            if !first.starts_with(word) && !last.starts_with(word) {
                kept.extend(middle.iter().map(String::as_str).find(|part| part.starts_with(word)));
            }
        }
        kept.push(last);
        kept.join(" … ")
    }
}

/// Returns a note for each line of a client's program, up to `playhead` or else for the whole run.
pub(crate) fn line_notes(
    shown: &ShownScenario,
    index: usize,
    playhead: Option<Instant>,
    shows_tokens: bool,
) -> Vec<LineNote> {
    let run = shown.run();
    let history = &run.report.history;
    let program = &shown.scenario.clients[index];
    let client = ProcessId(index as u8);
    let now = playhead.unwrap_or(history.end);
    let lines = outline(&program.steps);
    let mut notes = vec![LineNote::default(); lines.len()];

    let reader = Reader { run, client, now, has_playhead: playhead.is_some(), shows_tokens };
    for start in history.clients[index].steps.iter().take_while(|start| start.at <= now) {
        let Some(path) = step_path(program, start.step) else { continue };
        for (line, note) in lines.iter().zip(&mut notes) {
            // A loop has run if any step of its body has.
            note.has_run |= path.starts_with(&line.path);
            if line.path == path {
                reader.add_execution(note, start, line.action.request());
            }
        }
    }

    if playhead.is_none() {
        let has_stopped = matches!(
            history.activity_at(client, now).status,
            ClientStatus::Exited(_) | ClientStatus::Finished | ClientStatus::Down
        );
        let fate = if has_stopped { "never ran" } else { "not reached" };
        for note in notes.iter_mut().filter(|note| !note.has_run) {
            note.events.push(fate.to_owned());
        }
    }
    notes
}

/// Reads one client's part of a run, up to `now`.
struct Reader<'a> {
    run: &'a Run,
    client: ProcessId,
    now: Instant,
    has_playhead: bool,
    shows_tokens: bool,
}

impl Reader<'_> {
    /// Adds one execution of a line to its note. `request` is the kind of request that it makes.
    fn add_execution(&self, note: &mut LineNote, start: &StepStart, request: Option<RequestKind>) {
        let later = self.run.trace.records[start.record.index() + 1..].iter();
        let visible = later.take_while(|record| record.at <= self.now);
        let earlier_count = note.events.len();
        let mut spot = Spot { lanes: [self.client; 2], range: TimeRange::new(start.at, start.at) };
        let mut end = None;

        for record in visible.filter(|record| record.process == self.client) {
            match record.kind {
                RecordKind::Note {
                    note: Note::StepStarted { .. } | Note::ProgramEnded, ..
                } => end = Some(record.at),
                RecordKind::Note { note: Note::Exited { .. }, .. } => {
                    // A release is the end anyway.
                    if request != Some(RequestKind::Release) || note.events.len() == earlier_count {
                        note.events.push("quit".to_owned());
                    }
                    end = Some(record.at);
                }
                RecordKind::Crashed => {
                    note.events.push("crashed".to_owned());
                    end = Some(record.at);
                }
                RecordKind::Note { note: Note::CacheRead { .. }, .. } => {
                    self.add_result(note, record.number, "cached".to_owned())
                }
                RecordKind::Note { note: event, .. } => {
                    note.events.extend(result(event, request, self.shows_tokens))
                }
                RecordKind::Sent { label, .. }
                    if Some(MessageName::from_label(label).kind) == request =>
                {
                    if let Some(message) = self.run.report.history.message(record.number) {
                        self.add_request(note, &mut spot, message);
                    }
                }
                _ => self.add_pause(note, record),
            }
            if end.is_some() {
                break;
            }
        }

        if end.is_none() {
            note.is_current = self.has_playhead;
            if self.run.report.history.is_waiting_at(self.client, self.now)
                && request == Some(RequestKind::Acquire)
            {
                note.events.push("waiting".to_owned());
            }
        }
        spot.range.to = spot.range.to.max(end.unwrap_or(self.now));
        note.spots.push(spot);
    }

    /// Adds the pause that `record` starts, if it starts one that stops the program.
    fn add_pause(&self, note: &mut LineNote, record: &Record) {
        let mut pauses = self.run.report.history.pauses_of(self.client);
        let Some(pause) = pauses.find(|pause| pause.start_record == record.number) else { return };
        let info = &self.run.plan.run_info.pauses[usize::from(pause.pause)];
        if info.scope != Thread::Renewer {
            let verb = if info.slices.is_some() { "throttled" } else { "paused" };
            note.events.push(format!("{verb} {}", short_duration(pause.ends_at.since(record.at))));
            note.is_paused |= !self.has_playhead || self.now < pause.ends_at;
        }
    }

    /// Adds what became of one attempt of a read or write, even if the client never learned it.
    fn add_request(&self, note: &mut LineNote, spot: &mut Spot, message: &Message) {
        let history = &self.run.report.history;
        let operations = match message.name.kind {
            RequestKind::Read => &history.reads,
            RequestKind::Write => &history.writes,
            _ => return self.add_denial(note, message),
        };
        spot.lanes[1] = message.to;
        match message.arrival.filter(|arrival| arrival.at <= self.now) {
            None => note.events.push("in flight".to_owned()),
            Some(arrival) if arrival.loss.is_some() => note.events.push("dropped".to_owned()),
            Some(_) => {}
        }

        let decided = operations.iter().take_while(|operation| operation.decided_at <= self.now);
        for operation in decided.filter(|operation| self.answers(operation, message)) {
            spot.range.to = spot.range.to.max(operation.decided_at);
            self.add_result(note, operation.record, self.outcome(operation));
        }

        let mut replicated = history.group.iter().flat_map(|group| &group.operations);
        if let Some(operation) = replicated.find(|it| it.sent_record == message.record)
            && operation.completed_at.is_some_and(|at| at <= self.now)
        {
            let outcome =
                if operation.is_write { "accepted".to_owned() } else { quoted(&operation.value) };
            self.add_result(note, operation.sent_record, outcome);
        }
    }

    /// Notes the denial of a release or of a single lock request. The denials during a wait are
    /// routine, and one node of several does not speak for the lock service.
    fn add_denial(&self, note: &mut LineNote, request: &Message) {
        let history = &self.run.report.history;
        let is_single = match request.payload {
            Payload::Acquire { waits, .. } => !waits,
            _ => request.name.kind == RequestKind::Release,
        };
        let is_denial = |denial: &DeniedRequest| {
            let cause = self.run.trace.originating_request(self.run.trace.get(denial.record));
            denial.at <= self.now && cause.is_some_and(|cause| cause.number == request.record)
        };
        if is_single && history.node_keys.is_empty() && history.denials.iter().any(is_denial) {
            note.events.push("denied".to_owned());
        }
    }

    /// Returns whether `operation` is the decision on `request`, which a leader may have forwarded.
    fn answers(&self, operation: &Operation, request: &Message) -> bool {
        if operation.sender == operation.client {
            return operation.sent_record == Some(request.record);
        }
        let forwarded = operation.sent_record.and_then(|it| self.run.report.history.message(it));
        forwarded.is_some_and(|forwarded| forwarded.name == request.name)
    }

    /// Adds the harm that the operation at `record` did, or else its `outcome`.
    fn add_result(&self, note: &mut LineNote, record: RecordId, outcome: String) {
        let harm = self.run.report.harm(record).map(|harm| harm.cost.clone());
        let is_intrusion = self.run.report.is_intrusion(record);
        let harm = harm.or_else(|| is_intrusion.then(|| "late and harmful".to_owned()));
        note.harm = note.harm.take().or(harm.clone());
        note.events.push(harm.unwrap_or(outcome));
    }

    fn outcome(&self, operation: &Operation) -> String {
        match operation.outcome {
            Outcome::Accepted if !operation.is_write => return self.value_read(operation),
            Outcome::Accepted if operation.late => "accepted late",
            Outcome::Accepted => "accepted",
            Outcome::Rejected => "rejected",
            Outcome::Deduplicated => "skipped",
        }
        .to_owned()
    }

    fn value_read(&self, read: &Operation) -> String {
        let history = &self.run.report.history;
        if let Some(numeric) = self.run.plan.run_info.numeric(read.resource)
            && let Some(balance) =
                history.balances(read.resource).iter().rfind(|it| it.write < Some(read.record))
        {
            return numeric.format(balance.actual);
        }
        let latest = history.writes.iter().rfind(|write| {
            write.resource == read.resource
                && write.record < read.record
                && write.outcome == Outcome::Accepted
        });
        quoted(latest.map_or("", |write| &write.value))
    }
}

/// Returns the words for a client's note, if it is the result of a step with this kind of request.
fn result(note: Note, request: Option<RequestKind>, shows_tokens: bool) -> Option<String> {
    // Some libraries take the lock again in the background.
    if matches!(note, Note::BeliefStarted { .. }) && request != Some(RequestKind::Acquire) {
        return Some("got the lock again".to_owned());
    }
    let text = match (note, request?) {
        (Note::BeliefStarted { token: Some(token), .. }, RequestKind::Acquire) if shows_tokens => {
            return Some(token.to_string());
        }
        (Note::BeliefStarted { .. }, RequestKind::Acquire) => "granted",
        (Note::Checked { holds: true, .. }, _) => "passed",
        (Note::Checked { holds: false, .. }, _) => "failed",
        (Note::RoundSkipped { cause: RoundSkip::Denied, .. }, _) => "round skipped",
        (Note::WriteSkipped, _) => "skipped: read failed",
        (Note::WriteNotNeeded { cause, .. }, _) => {
            return Some(format!("skipped: {}", cause.label()));
        }
        (Note::RequestFailed { request, is_final: true, .. }, kind) if request.kind == kind => {
            "no response"
        }
        _ => return None,
    };
    Some(text.to_owned())
}

fn quoted(value: &str) -> String {
    if value.is_empty() { "empty".to_owned() } else { describe::quoted(value) }
}

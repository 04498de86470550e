//! Groups trace records into the rows of the event table and the steps of the playhead.
//!
//! The trace is too detailed to read, so the records of one process at one instant become one
//! [`Row`], which describes only the most important of them. All rows of one instant make one
//! [`Event`], which is one step of the playhead.
//!
//! A *fold* is a series of repeated requests, such as renewals, that the timeline draws as one
//! bracket. [`Events::folded`] lists each fold as one row.

use crate::app::describe;
use leaseline_draw::view::{Fold, FoldKind, FoldMatch, Folds};
use leaseline_engine::report::Report;
use leaseline_engine::sim::id::{ProcessId, RecordId};
use leaseline_engine::sim::protocol::{
    BeliefEnd, MessageName, Note, Payload, RaftMessage, RaftNote, RequestKind,
};
use leaseline_engine::sim::setting::keyword_enums;
use leaseline_engine::sim::time::Instant;
use leaseline_engine::trace::describe::EventFormatter;
use leaseline_engine::trace::{Record, RecordKind, RunInfo, Trace};
use std::collections::BTreeSet;
use std::ops::Range;

/// The maximum number of simultaneous rows in the description of a step.
const MAX_DESCRIBED_ROWS: usize = 20;

/// A row of the event table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Row {
    /// The time of the event.
    pub at: Instant,
    /// The process at which it occurred.
    pub process: ProcessId,
    /// The description, without a final period.
    pub text: String,
    /// Whether a request was granted, denied, decided or lost.
    pub has_decision: bool,
    /// The categories for filtering. Empty if the row only reports a client's progress through its
    /// program.
    pub kinds: Vec<EventKind>,
    /// The first record that the row covers.
    pub first_record: RecordId,
    /// The last record that the row covers.
    pub last_record: RecordId,
    /// Whether it stands for a whole fold.
    pub is_fold: bool,
}

keyword_enums! {
    /// A category in the event table's filter menu.
    pub enum EventKind {
        /// Changes to grants and beliefs.
        Lease = "lease",
        /// Messages that are sent, delivered or lost.
        Messages = "messages",
        /// Operations on resources.
        Storage = "storage",
        /// Pauses, crashes and other faults.
        Pauses = "pauses and faults",
    }
}

/// Everything that happened at one instant: one step of the playhead.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Event {
    /// The time of the event.
    pub at: Instant,
    /// The event's indices in [`Events::rows`].
    pub rows: Range<usize>,
}

/// The event table of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Events {
    /// The rows in chronological order.
    pub rows: Vec<Row>,
    /// The rows grouped by instant.
    pub steps: Vec<Event>,
}

impl Events {
    /// Builds the event table.
    pub(crate) fn new(run_info: &RunInfo, trace: &Trace, report: &Report) -> Self {
        Self::from_rows(all_rows(run_info, trace, report).collect())
    }

    fn from_rows(rows: Vec<Row>) -> Self {
        let mut steps: Vec<Event> = Vec::new();
        for (index, row) in rows.iter().enumerate() {
            match steps.last_mut() {
                Some(step) if step.at == row.at => step.rows.end = index + 1,
                _ => steps.push(Event { at: row.at, rows: index..index + 1 }),
            }
        }
        Self { rows, steps }
    }

    /// Builds the table with repeated requests folded into one row, as in the timeline. It never
    /// holds all rows at once, because hours of polling make tens of thousands.
    pub(crate) fn folded(run_info: &RunInfo, trace: &Trace, report: &Report) -> Self {
        let folds = Folds::new(trace, report);
        let mut listed_folds = BTreeSet::new();
        let mut rows = Vec::new();
        for row in all_rows(run_info, trace, report) {
            let Some(FoldMatch { index, fold }) = fold_of(&row, trace, &folds) else {
                rows.push(row);
                continue;
            };
            // The first row of a fold stands for all of them.
            if listed_folds.insert(index) {
                rows.push(fold_row(run_info, &fold, &row));
            }
        }
        Self::from_rows(rows)
    }

    /// Returns the row that covers a record.
    pub(crate) fn row_of(&self, record: RecordId) -> Option<&Row> {
        self.rows.iter().find(|row| (row.first_record..=row.last_record).contains(&record))
    }

    /// Returns the number of steps at or before `at`.
    pub(crate) fn steps_until(&self, at: Instant) -> usize {
        self.steps.partition_point(|step| step.at <= at)
    }

    /// Returns the latest step at or before `at`.
    pub(super) fn step_at(&self, at: Instant) -> Option<&Event> {
        self.steps[..self.steps_until(at)].last()
    }

    /// Returns the time of the first step after `at`.
    pub(crate) fn next(&self, at: Instant) -> Option<Instant> {
        self.steps.get(self.steps_until(at)).map(|step| step.at)
    }

    /// Returns the time of the last step before `at`.
    pub(crate) fn previous(&self, at: Instant) -> Option<Instant> {
        let before = self.steps.partition_point(|step| step.at < at);
        before.checked_sub(1).map(|index| self.steps[index].at)
    }

    /// Describes the latest step at or before `at`.
    pub(crate) fn describe_step(&self, at: Instant) -> String {
        let Some(step) = self.step_at(at) else {
            return "Nothing has happened yet".to_owned();
        };
        let texts: Vec<_> =
            self.rows[step.rows.clone()].iter().map(|row| row.text.as_str()).collect();
        match texts.len().saturating_sub(MAX_DESCRIBED_ROWS) {
            0 => texts.join("; "),
            omitted => format!("{}; and {omitted} more", texts[..MAX_DESCRIBED_ROWS].join("; ")),
        }
    }
}

/// Describes every event in order, except for a Raft group's heartbeats.
fn all_rows<'a>(
    run_info: &'a RunInfo,
    trace: &'a Trace,
    report: &'a Report,
) -> impl Iterator<Item = Row> {
    let formatter = EventFormatter::new(run_info, &report.history);
    let is_raft = run_info.group.is_some();
    trace
        .records
        .chunk_by(|one, next| one.at == next.at && one.process == next.process)
        .filter(move |records| !(is_raft && records.iter().all(is_heartbeat)))
        .flat_map(move |records| build_rows(&formatter, records))
}

/// Returns the fold that hides all of a row's records.
fn fold_of(row: &Row, trace: &Trace, folds: &Folds) -> Option<FoldMatch> {
    let records = &trace.records[row.first_record.index()..=row.last_record.index()];
    // A renewal may have set the timer at which another client's lease ends.
    let changes_holder = |record: &Record| match record.kind {
        RecordKind::Note { note, .. } => {
            matches!(note, Note::Granted { .. } | Note::GrantEnded { .. } | Note::Dequeued { .. })
        }
        _ => false,
    };
    if records.iter().any(changes_holder) {
        return None;
    }

    let fold_of_record = |record| folds.find(request_of(trace, record)?);
    let found = records.iter().find_map(fold_of_record)?;

    // When a renewal is lost, the client also records notes that belong to no request. Those notes
    // must not keep the row from being folded.
    let allows_notes = found.fold.bracket.result == FoldKind::RenewalLost;
    let is_hidden = records.iter().all(|record| match fold_of_record(record) {
        Some(other) => other.index == found.index,
        None => allows_notes,
    });
    is_hidden.then_some(found)
}

/// Returns the row that stands for a whole fold, given the first row that the fold hides.
fn fold_row(run_info: &RunInfo, fold: &Fold, first: &Row) -> Row {
    let name = describe::process(run_info, fold.bracket.client);
    let count = fold.hidden_count;
    let text = match fold.bracket.result {
        FoldKind::Denied => format!("{name} requests the lock {count} more times and is denied"),
        FoldKind::Renewed => format!("{name} renews its lease {count} more times"),
        FoldKind::RenewalLost => format!("{count} more renewals from {name} are dropped"),
        FoldKind::Written => {
            let to = describe::process(run_info, fold.bracket.to);
            format!("{to} accepts {count} more writes from {name}")
        }
    };
    Row { text: describe::typeset(&text), is_fold: true, ..first.clone() }
}

/// Returns the `Sent` record of the request that `record` belongs to.
fn request_of<'a>(trace: &'a Trace, record: &'a Record) -> Option<&'a Record> {
    let is_response = |record: &Record| match record.kind {
        RecordKind::Sent { label, .. } => MessageName::from_label(label).reply,
        _ => false,
    };
    let sent = match record.kind {
        RecordKind::Sent { .. } if !is_response(record) => return Some(record),
        _ => trace.originating_request(record)?,
    };
    // A record that a response caused is one more step away from the request.
    if is_response(sent) { trace.originating_request(sent) } else { Some(sent) }
}

/// Returns `true` if the record is routine Raft heartbeat traffic.
fn is_heartbeat(record: &Record) -> bool {
    match &record.kind {
        RecordKind::Sent { payload: Payload::Raft(message), .. } => matches!(
            message,
            RaftMessage::AppendEntries { entry: None, .. }
                | RaftMessage::AppendEntriesResponse { success: true, .. }
        ),
        RecordKind::Delivered { label, .. } => {
            MessageName::from_label(*label).kind == RequestKind::Peer
        }
        RecordKind::Note { note: Note::Raft(note), .. } => {
            matches!(note, RaftNote::Promised { .. } | RaftNote::RoundAcked { .. })
        }
        _ => false,
    }
}

/// The importance of a record in the event table.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Importance {
    /// Never shown, because adjacent records carry the same information.
    Redundant,
    /// Shown only if nothing else happened to the process at that instant.
    Minor,
    /// Always shown.
    Major,
}

fn importance(record: &Record) -> Importance {
    match &record.kind {
        RecordKind::Sent { label, .. } if MessageName::from_label(*label).reply => {
            Importance::Minor
        }
        RecordKind::Delivered { .. } => Importance::Minor,
        RecordKind::Note { note, .. } => match note {
            Note::StepStarted { .. } | Note::WaitStarted | Note::WaitEnded => Importance::Redundant,
            Note::BeliefEnded { reason: BeliefEnd::Released | BeliefEnd::Lost(_), .. }
            | Note::ProgramEnded => Importance::Minor,
            // Any other belief ends with an exit, a crash or a new grant, which has its own record.
            Note::BeliefEnded { .. } => Importance::Redundant,
            _ => Importance::Major,
        },
        _ => Importance::Major,
    }
}

/// Builds the rows for one process at one instant. Each row has at most one decision.
fn build_rows(formatter: &EventFormatter<'_>, records: &[Record]) -> Vec<Row> {
    // Only the most important records are described.
    let highest = records.iter().map(importance).max().unwrap_or(Importance::Redundant);
    if highest == Importance::Redundant {
        return Vec::new();
    }
    let is_visible = |record: &Record| importance(record) == highest;

    // Each decision after the first starts a new row.
    let mut rows = Vec::new();
    let mut row_start = 0;
    let mut has_decision = false;
    for (index, record) in records.iter().enumerate() {
        if !is_visible(record) || !is_decision(record) {
            continue;
        }
        if has_decision {
            rows.extend(build_row(formatter, &records[row_start..index], is_visible));
            row_start = index;
        }
        has_decision = true;
    }
    rows.extend(build_row(formatter, &records[row_start..], is_visible));
    rows
}

/// Builds the row for one or more consecutive records, or returns `None` if none is visible.
fn build_row(
    formatter: &EventFormatter<'_>,
    part: &[Record],
    is_visible: impl Fn(&Record) -> bool,
) -> Option<Row> {
    let process = part[0].process;
    let name = describe::process(formatter.run_info, process);
    let mut texts: Vec<String> = Vec::new();
    for record in part.iter().filter(|record| is_visible(record)) {
        let text = describe::typeset(&formatter.clause(record, name));
        if !texts.contains(&text) {
            texts.push(text);
        }
    }
    if texts.is_empty() {
        return None;
    }

    Some(Row {
        at: part[0].at,
        process,
        text: texts.join("; "),
        has_decision: part.iter().any(is_decision),
        kinds: kinds(part),
        first_record: part[0].number,
        last_record: part[part.len() - 1].number,
        is_fold: false,
    })
}

/// Returns whether a record settles what becomes of a request.
const fn is_decision(record: &Record) -> bool {
    match record.kind {
        RecordKind::Note { note, .. } => {
            matches!(note, Note::Granted { .. } | Note::Denied { .. } | Note::Decided(_))
        }
        kind => matches!(kind, RecordKind::Lost { .. }),
    }
}

fn kinds(group: &[Record]) -> Vec<EventKind> {
    let mut kinds: Vec<EventKind> = Vec::new();
    for kind in group.iter().filter_map(EventKind::from_record) {
        if !kinds.contains(&kind) {
            kinds.push(kind);
        }
    }
    kinds
}

impl EventKind {
    fn from_record(record: &Record) -> Option<Self> {
        Some(match record.kind {
            RecordKind::Sent { .. } | RecordKind::Delivered { .. } | RecordKind::Lost { .. } => {
                Self::Messages
            }
            RecordKind::PauseStarted { .. }
            | RecordKind::PauseEnded { .. }
            | RecordKind::Crashed
            | RecordKind::Restarted
            | RecordKind::ClockStepped { .. }
            | RecordKind::FaultStarted { .. }
            | RecordKind::FaultEnded { .. } => Self::Pauses,
            RecordKind::Truncated => return None,
            RecordKind::Note { note, .. } => match note {
                Note::Decided(_) | Note::FencedOut { .. } | Note::CacheRead { .. } => Self::Storage,
                Note::RequestFailed { .. } => Self::Messages,
                Note::StepStarted { .. }
                | Note::ProgramEnded
                | Note::ShutdownStarted
                | Note::Exited { .. }
                | Note::ProgramRestarted => return None,
                _ => Self::Lease,
            },
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::command::Command;
    use crate::app::direction::Direction;
    use crate::app::panels::Filter;
    use crate::app::run::Run;
    use crate::app::state::{App, page};
    use leaseline_draw::view::Folding;
    use leaseline_engine::scenario::Document;

    fn matching_rows(app: &App, filter: &Filter) -> Vec<String> {
        let rows = app.shown().run().events().rows.iter();
        rows.filter(|row| filter.matches(row)).map(|row| row.text.clone()).collect()
    }

    #[test]
    fn filters_by_kind() {
        let app = page("paused-holder");
        let rows_of = |kind| matching_rows(&app, &Filter { kind: Some(kind), ..Filter::default() });
        let all = matching_rows(&app, &Filter::default());
        assert_eq!(rows_of(EventKind::Pauses).len(), 2, "A pauses and resumes");
        assert!(rows_of(EventKind::Lease).iter().any(|text| text.contains("lease expires")));
        assert_eq!(rows_of(EventKind::Storage).len(), 2, "two writes are decided");
        for kind in EventKind::ALL {
            assert!(!rows_of(kind).is_empty() && rows_of(kind).len() < all.len(), "{kind:?}");
        }
    }

    #[test]
    fn filters_by_process_and_text() {
        let app = page("paused-holder");
        let by_text = Filter { text: "LEASE".to_owned(), ..Filter::default() };
        let texts = matching_rows(&app, &by_text);
        assert!(!texts.is_empty());
        assert!(texts.iter().all(|text| text.to_lowercase().contains("lease")), "{texts:?}");

        let by_process = Filter { process: Some(ProcessId(1)), ..Filter::default() };
        let rows = app.shown().run().events().rows.iter();
        let expected = rows.filter(|row| row.process == ProcessId(1)).count();
        assert_eq!(matching_rows(&app, &by_process).len(), expected);
    }

    fn texts(scenario: &str) -> Vec<String> {
        let document = Document::parse(scenario).expect("valid scenario");
        let run = Run::from_scenario(&document.scenario).expect("compiles");
        run.events().rows.iter().map(|row| row.text.clone()).collect()
    }

    #[test]
    fn an_expiry_stays_in_the_table_when_the_lease_is_revived() {
        let texts = texts(
            r#"{
                "leaseline": 1, "title": "", "service": { "ttl": "2s" }, "until": "9s",
                "clients": [{
                    "name": "A",
                    "lease": { "renew_every": "1s", "renewal_mode": "overwrite" },
                    "steps": [{ "acquire": {} }, { "work": "8s" }],
                    "pauses": [{ "at": "500ms", "for": "4s" }]
                }]
            }"#,
        );
        let expires = texts.iter().position(|text| text == "A’s lease expires");
        let revived = texts.iter().position(|text| text.contains("revives"));
        assert!(expires.is_some() && expires < revived, "{texts:?}");
    }

    #[test]
    fn no_grant_is_folded_away() {
        for seed in 0..leaseline_verify::cases(300) {
            let run = leaseline_verify::reasons::crowded_run(seed).run().unwrap();
            let events = Events::folded(&run.plan.run_info, &run.trace, &run.report);
            for grant in &run.report.history.grants {
                let row = events.row_of(grant.record);
                assert!(row.is_some_and(|row| !row.is_fold), "seed {seed}: {grant:?}");
            }
        }
    }

    #[test]
    fn consecutive_denials_fold_into_one_row_and_step() {
        let mut app = page("stop-before-expiry");
        let run = app.shown().run().clone();
        let all = run.events();
        let unfold = false;
        let folded = run.visible_events(unfold);
        let is_fold = |row: &&Row| row.text.contains(" more times and is denied");
        let rows: Vec<_> = folded.rows.iter().filter(is_fold).collect();
        assert!(!rows.is_empty());
        let hidden_rows = all.rows.len() - folded.rows.len();
        assert!(hidden_rows > 50, "only {hidden_rows} rows were folded");
        assert!(folded.rows.iter().any(|row| row.text.contains("accepts")), "other rows are kept");

        // Counts the commands that take the playhead from the first event to the last.
        let count_steps = |app: &mut App, step: fn(Direction) -> Command| {
            app.apply(Command::SetPlayhead(folded.steps[0].at));
            let last_event = folded.steps.last().expect("the run has events").at;
            let mut count = 0;
            while app.viewport.playhead < last_event {
                app.apply(step(Direction::Forward));
                count += 1;
            }
            count
        };
        assert_eq!(count_steps(&mut app, Command::StepEvent), folded.steps.len() - 1);
        assert_eq!(count_steps(&mut app, Command::StepUnfolded), all.steps.len() - 1);
        app.apply(Command::Fold(Folding::Nothing));
        assert_eq!(count_steps(&mut app, Command::StepEvent), all.steps.len() - 1);
    }

    #[test]
    fn rows_for_an_external_api_have_no_tokens() {
        let app = page("billing-twice");
        let rows = &app.shown().run().events().rows;
        let charges = rows.iter().filter(|row| row.text.contains("payments"));
        for row in charges {
            assert!(!row.text.contains("token"), "{}", row.text);
        }
    }
}

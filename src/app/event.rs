//! What happened, as the steps of the playhead and the rows of the event table.

use crate::app::describe;
use leaseline::id::{FencingToken, ProcessId, RecordNo};
use leaseline::property::Report;
use leaseline::protocol::{
    BeliefEnd, MessageName, Note, Outcome, Payload, RaftMessage, RaftNote, RequestKind,
};
use leaseline::setting::word_enums;
use leaseline::time::Instant;
use leaseline::trace::describe::EventWords;
use leaseline::trace::{Record, RunInfo, Trace, What};
use leaseline_draw::view::{FoldedRow, Folding, Folds, Repeated};
use std::ops::Range;

/// One thing that happened to one process, in words.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Row {
    /// When.
    pub at: Instant,
    /// To whom.
    pub process: ProcessId,
    /// What, as a sentence without its full stop.
    pub text: String,
    /// The token it is about.
    pub token: Option<FencingToken>,
    /// What was decided.
    pub decision: Option<Decided>,
    /// What it is about; nothing where a program only goes on.
    pub kinds: Vec<EventKind>,
    /// The first and the last record behind it.
    pub records: (RecordNo, RecordNo),
}

word_enums! {
    /// What an event is about, in the words of the menu.
    pub enum EventKind {
        /// Who holds the lease, and who believes so.
        Lease = "lease",
        /// What is sent, arrives or is lost.
        Messages = "messages",
        /// What resources decide.
        Storage = "storage",
        /// Pauses, crashes and other faults.
        Pauses = "pauses and faults",
    }

    /// What the lock service or a resource decided.
    pub enum Decided {
        /// The lease was granted.
        Granted = "granted",
        /// The lease was refused.
        Refused = "refused",
        /// The write or read was accepted.
        Accepted = "accepted",
        /// The write or read was rejected.
        Rejected = "rejected",
        /// The write was recognized as a repetition.
        Deduplicated = "deduplicated",
        /// The message was lost.
        Lost = "lost",
    }
}

/// Everything that happened at one instant: one step of the playhead.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Event {
    /// When.
    pub at: Instant,
    /// The rows about it.
    pub rows: Range<usize>,
}

/// A run's rows and the steps they make.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Events {
    /// What happened, in order.
    pub rows: Vec<Row>,
    /// By instant.
    pub steps: Vec<Event>,
}

impl Events {
    /// Tells a run.
    pub(crate) fn new(run_info: &RunInfo, trace: &Trace, report: &Report) -> Self {
        let words =
            EventWords { run_info, history: &report.history, time: describe::TimeFormat::instant };
        let groups = trace.records.chunk_by(|a, b| a.at == b.at && a.process == b.process);
        let skips = run_info.group.is_some();
        let groups = groups.filter(|group| !skips || !group.iter().all(is_heartbeat));
        let rows: Vec<Row> = groups.flat_map(|group| rows(&words, group)).collect();
        Self::of_rows(rows)
    }

    fn of_rows(rows: Vec<Row>) -> Self {
        let mut steps: Vec<Event> = Vec::new();
        for (place, row) in rows.iter().enumerate() {
            match steps.last_mut() {
                Some(step) if step.at == row.at => step.rows.end = place + 1,
                _ => steps.push(Event { at: row.at, rows: place..place + 1 }),
            }
        }
        Self { rows, steps }
    }

    /// The same with one row for requests that are refused in a row, as the drawing folds them.
    pub(crate) fn folded(&self, run_info: &RunInfo, trace: &Trace, report: &Report) -> Self {
        let folds = Folds::new(trace, report, Folding::Repeats);
        let mut told = Vec::new();
        let fold = |row: &Row| {
            let records = &trace.records[row.records.0.index()..=row.records.1.index()];
            let places = records.iter().map(|it| folds.row_of(request_of(trace, it)?));
            let places: Vec<_> = places.collect();
            let first = places.iter().flatten().next().copied()?;
            // Who gets no answer notes that, too.
            let may_note = first.1.bracket.result == Repeated::RenewalLost;
            places.iter().all(|it| *it == Some(first) || may_note && it.is_none()).then_some(first)
        };
        let rows = self.rows.iter().filter_map(|row| {
            let Some((place, folded)) = fold(row) else { return Some(row.clone()) };
            if told.contains(&place) {
                return None;
            }
            told.push(place);
            let (text, decision) = repeated(run_info, &folded);
            let decision = decision.or(row.decision);
            Some(Row { text: describe::typeset(&text), decision, ..row.clone() })
        });
        Self::of_rows(rows.collect())
    }

    /// The row that tells of a record.
    pub(crate) fn row_of(&self, record: RecordNo) -> Option<&Row> {
        self.rows.iter().find(|row| row.records.0 <= record && record <= row.records.1)
    }

    /// How many steps lie at or before that instant.
    pub(crate) fn passed(&self, at: Instant) -> usize {
        self.steps.partition_point(|step| step.at <= at)
    }

    /// The instant of the next step after, if any.
    pub(crate) fn next(&self, at: Instant) -> Option<Instant> {
        self.steps.get(self.passed(at)).map(|step| step.at)
    }

    /// The instant of the nearest step before, if any.
    pub(crate) fn previous(&self, at: Instant) -> Option<Instant> {
        let before = self.steps.partition_point(|step| step.at < at);
        before.checked_sub(1).map(|place| self.steps[place].at)
    }

    /// What happens at that instant, or what happened last before it.
    pub(crate) fn sentence(&self, at: Instant) -> String {
        let Some(step) = self.passed(at).checked_sub(1).map(|place| &self.steps[place]) else {
            return "Nothing has happened yet".to_owned();
        };
        let texts: Vec<_> =
            self.rows[step.rows.clone()].iter().map(|row| row.text.as_str()).collect();
        describe::capitalized(&texts.join("; "))
    }
}

/// What came of requests in a row, in one sentence.
fn repeated(run_info: &RunInfo, row: &FoldedRow) -> (String, Option<Decided>) {
    let (who, n) = (describe::process(run_info, row.bracket.client), row.hidden);
    match row.bracket.result {
        Repeated::Refused => (
            format!("{who} asks for the lock {n} more times and is refused"),
            Some(Decided::Refused),
        ),
        Repeated::Renewed => (format!("{who} renews its lease {n} more times"), None),
        Repeated::RenewalLost => (format!("{n} more renewals of {who} are lost"), None),
        Repeated::Written => {
            let to = describe::process(run_info, row.bracket.to);
            (format!("{to} accepts {n} more writes of {who}"), Some(Decided::Accepted))
        }
    }
}

/// The sending of the request that a record is about.
fn request_of<'a>(trace: &'a Trace, record: &'a Record) -> Option<&'a Record> {
    let is_answer = |it: &Record| matches!(it.what, What::Sent { label, .. } if MessageName::from_label(label).reply);
    let sent = match record.what {
        What::Sent { .. } if !is_answer(record) => return Some(record),
        _ => trace.request_behind(record)?,
    };
    if is_answer(sent) { trace.request_behind(sent) } else { Some(sent) }
}

/// Whether a record only says that a leader still leads.
fn is_heartbeat(record: &Record) -> bool {
    match &record.what {
        What::Sent { payload: Payload::Raft(message), .. } => matches!(
            message,
            RaftMessage::AppendEntries { entry: None, .. }
                | RaftMessage::AppendEntriesResponse { success: true, .. }
        ),
        What::Delivered { label, .. } => MessageName::from_label(*label).kind == RequestKind::Peer,
        What::Note { note: Note::Raft(note), .. } => {
            matches!(note, RaftNote::Promised { .. } | RaftNote::RoundAcked { .. })
        }
        _ => false,
    }
}

/// How much a record says to somebody who reads the table.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Weight {
    /// Records beside it say the same.
    Nothing,
    /// It is shown only if nothing else happened to the process at that instant.
    Aside,
    /// It is always shown.
    Event,
}

fn weight(record: &Record) -> Weight {
    match &record.what {
        What::Sent { label, .. } if MessageName::from_label(*label).reply => Weight::Aside,
        What::Delivered { .. } => Weight::Aside,
        What::Note { note, .. } => match note {
            Note::StepBegan { .. } | Note::WaitBegan | Note::WaitEnded => Weight::Nothing,
            Note::BeliefEnded { why: BeliefEnd::Released | BeliefEnd::Lost(_), .. }
            | Note::ProgramEnded => Weight::Aside,
            // The exit, the crash and the new grant have records of their own.
            Note::BeliefEnded { .. } => Weight::Nothing,
            _ => Weight::Event,
        },
        _ => Weight::Event,
    }
}

/// The rows for what happened to one process at one instant: one, or one for each decision.
fn rows<'a>(words: &'a EventWords<'a>, group: &'a [Record]) -> impl Iterator<Item = Row> + 'a {
    let most = group.iter().map(weight).max().filter(|weight| *weight > Weight::Nothing);
    let shown = move |record: &Record| Some(weight(record)) == most;
    let decides = move |record: &Record| shown(record) && decision(record).is_some();
    let mut is_decided = decides(&group[0]);
    // A further decision begins a row of its own.
    let parts = group.chunk_by(move |_, next| {
        let splits = is_decided && decides(next);
        is_decided |= decides(next);
        !splits
    });
    parts.filter_map(move |part| row(words, part, shown))
}

fn row(words: &EventWords<'_>, part: &[Record], shown: impl Fn(&Record) -> bool) -> Option<Row> {
    let process = part[0].process;
    let who = describe::process(words.run_info, process);
    let mut texts: Vec<String> = Vec::new();
    for record in part.iter().filter(|record| shown(record)) {
        let text = describe::typeset(&words.clause(record, who));
        if !texts.contains(&text) {
            texts.push(text);
        }
    }
    let decided = part.iter().find_map(|record| Some((record, decision(record)?)));
    let first = decided.into_iter().map(|(record, _)| record).chain(part);
    (!texts.is_empty()).then(|| Row {
        at: part[0].at,
        process,
        text: texts.join("; "),
        token: first.filter_map(|record| token(words, record)).next(),
        decision: decided.map(|(_, decision)| decision),
        kinds: kinds(part),
        records: (part[0].number, part[part.len() - 1].number),
    })
}

/// What a record says was decided.
const fn decision(record: &Record) -> Option<Decided> {
    Some(match &record.what {
        What::Lost { .. } => Decided::Lost,
        What::Note { note: Note::Granted { .. }, .. } => Decided::Granted,
        What::Note { note: Note::Refused { .. }, .. } => Decided::Refused,
        What::Note { note: Note::Decided(decision), .. } => match decision.outcome {
            Outcome::Accepted => Decided::Accepted,
            Outcome::Rejected => Decided::Rejected,
            Outcome::Deduplicated => Decided::Deduplicated,
        },
        _ => return None,
    })
}

/// The token that a record is about.
fn token(words: &EventWords<'_>, record: &Record) -> Option<FencingToken> {
    let (run_info, history) = (words.run_info, words.history);
    let sees_tokens = |process| run_info.sees_tokens(process);
    match &record.what {
        What::Sent { to, payload, .. } => describe::token_of(payload).filter(|_| sees_tokens(*to)),
        What::Lost { message, .. } => {
            let lost = history.message(*message)?;
            describe::token_of(&lost.payload).filter(|_| sees_tokens(lost.to))
        }
        What::Note { note, .. } => match note {
            Note::Believed { token, .. } | Note::Granted { token, .. } => *token,
            Note::GrantEnded { grant, .. } => history.grant(*grant)?.token,
            Note::Decided(decision) => decision.token.filter(|_| sees_tokens(record.process)),
            _ => None,
        },
        _ => None,
    }
}

fn kinds(group: &[Record]) -> Vec<EventKind> {
    let mut kinds: Vec<EventKind> = Vec::new();
    for kind in group.iter().filter_map(EventKind::of) {
        if !kinds.contains(&kind) {
            kinds.push(kind);
        }
    }
    kinds
}

impl EventKind {
    fn of(record: &Record) -> Option<Self> {
        Some(match record.what {
            What::Sent { .. } | What::Delivered { .. } | What::Lost { .. } => Self::Messages,
            What::PauseBegan { .. }
            | What::PauseEnded { .. }
            | What::Crashed
            | What::Restarted
            | What::ClockStepped { .. }
            | What::FaultBegan { .. }
            | What::FaultEnded { .. } => Self::Pauses,
            What::CutShort => return None,
            What::Note { note, .. } => match note {
                Note::Decided(_) | Note::FencedOut { .. } | Note::OwnCopyRead { .. } => {
                    Self::Storage
                }
                Note::TimedOut { .. } => Self::Messages,
                Note::StepBegan { .. }
                | Note::ProgramEnded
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
    use crate::app::{Address, App, Command, Direction, Filter, Run, page};
    use leaseline::scenario::Document;

    fn shown(app: &App, filter: &Filter) -> Vec<String> {
        let rows = app.shown().run().events().rows.iter();
        rows.filter(|row| filter.matches(row)).map(|row| row.text.clone()).collect()
    }

    #[test]
    fn the_table_shows_one_kind_of_event_on_request() {
        let app = App::new(&Address::default());
        let of = |kind| shown(&app, &Filter { kind: Some(kind), ..Filter::default() });
        let all = shown(&app, &Filter::default());
        assert_eq!(of(EventKind::Pauses).len(), 2, "A stops, and wakes");
        assert!(of(EventKind::Lease).iter().any(|it| it.contains("lease expires")));
        assert_eq!(of(EventKind::Storage).len(), 2, "two writes are decided");
        for kind in EventKind::ALL {
            assert!(!of(kind).is_empty() && of(kind).len() < all.len(), "{kind:?}");
        }
    }

    #[test]
    fn the_table_shows_one_process_and_finds_a_text() {
        let app = App::new(&Address::default());
        let late = Filter { text: "LEASE".to_owned(), ..Filter::default() };
        assert!(shown(&app, &late).iter().all(|it| it.to_lowercase().contains("lease")));
        let one = Filter { process: Some(ProcessId(1)), ..Filter::default() };
        let rows = app.shown().run().events().rows.iter();
        let of_b = rows.filter(|row| row.process == ProcessId(1)).count();
        assert_eq!(shown(&app, &one).len(), of_b);
    }

    fn texts(scenario: &str) -> Vec<String> {
        let document = Document::parse(scenario).expect("it is valid");
        let run = Run::of(&document.scenario).expect("it runs");
        run.events().rows.iter().map(|row| row.text.clone()).collect()
    }

    #[test]
    fn an_expiry_stays_in_the_table_when_the_lease_is_revived() {
        let texts = texts(
            r#"{"leaseline":1,"title":"","service":{"ttl":"2s"},"until":"9s","clients":[{"name":"A",
            "lease":{"renew_every":"1s","renew_as":"overwrite"},"steps":[{"acquire":{}},{"work":"8s"}],
            "pauses":[{"at":"500ms","for":"4s"}]}]}"#,
        );
        let expires = texts.iter().position(|text| text == "A’s lease expires");
        let revived = texts.iter().position(|text| text.contains("hold again"));
        assert!(expires.is_some() && expires < revived, "{texts:?}");
    }

    #[test]
    fn requests_refused_in_a_row_are_one_row_and_one_step() {
        let mut app = page("stop-before-expiry");
        let run = app.shown().run().clone();
        let (all, folded) = (run.events(), run.steps(false));
        let is_fold = |row: &&Row| row.text.contains(" more times and is refused");
        let rows: Vec<_> = folded.rows.iter().filter(is_fold).collect();
        assert!(
            !rows.is_empty() && folded.rows.len() + 50 < all.rows.len(),
            "{}",
            folded.rows.len()
        );
        assert!(
            folded.rows.iter().any(|row| row.decision == Some(Decided::Accepted)),
            "the rest stays"
        );
        let n_steps = |app: &mut App, step: fn(Direction) -> Command| {
            app.apply(Command::SetPlayhead(folded.steps[0].at));
            (1..).find(|_| {
                app.apply(step(Direction::Forward));
                app.viewport.playhead >= folded.steps[folded.steps.len() - 1].at
            })
        };
        assert_eq!(n_steps(&mut app, Command::StepEvent), Some(folded.steps.len() - 1));
        assert_eq!(n_steps(&mut app, Command::StepThrough), Some(all.steps.len() - 1));
        app.apply(Command::Fold(Folding::Nothing));
        assert_eq!(n_steps(&mut app, Command::StepEvent), Some(all.steps.len() - 1));
    }

    #[test]
    fn an_outside_api_is_shown_no_tokens() {
        let app = page("billing-twice");
        let rows = &app.shown().run().events().rows;
        let charges = rows.iter().filter(|row| row.text.contains("payments"));
        for row in charges {
            assert!(row.token.is_none() && !row.text.contains("token"), "{}", row.text);
        }
    }
}

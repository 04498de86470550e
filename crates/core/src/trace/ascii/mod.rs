//! Renders a run as plain text, for terminals and golden tests.
//!
//! Time runs from left to right, one character per cell. Each process has a *lane* of one or more
//! rows. [`LEGEND`] explains the characters.

mod group;

use std::iter;

use unicode_width::{UnicodeWidthChar as _, UnicodeWidthStr as _};

use crate::sim::id::{ProcessId, RecordId};
use crate::sim::protocol::{Note, Outcome, RequestKind};
use crate::sim::sort::SortCompact as _;
use crate::sim::time::{Duration, Instant, TimeRange};
use crate::trace::describe::TimeFormat;
use crate::trace::history::{History, QueueSlot};
use crate::trace::listing::{COLUMNS, MAX_NAME_WIDTH, append_events, lane_name, padded};
use crate::trace::{Role, RunInfo, Trace};

const LEGEND: &str = "
  = believes and holds   ! believes, but its lease ended   . waits for the lease
  # paused   ~ throttled   x crashed or exited   (blank: running or finished)
  a acquire   n renew   c check   r read   w write   l release   t newest token?   f fence out
  [ ) actual holder   + accepted   - rejected   o deduplicated
";
const OVERTIME_LEGEND: &str = "  : still held after its TTL\n";
const LOCK_DELAY_LEGEND: &str = "  % not available yet (lock-delay)\n";

/// The minimum width of the column of lane names.
const MIN_NAME_WIDTH: usize = 4;
/// The number of blank columns between a lane's name and its cells.
const NAME_GAP: usize = 2;
/// Ticks are more than this many columns apart, which leaves room for their labels.
const MIN_TICK_COLUMNS: u64 = 8;
/// The maximum number of rows that show the lock's queue.
const MAX_QUEUE_ROWS: usize = 3;

/// Renders a time axis, one lane per process, a legend and the list of events.
pub fn ascii(run_info: &RunInfo, trace: &Trace, history: &History) -> String {
    let longest_name = run_info.names.iter().map(|name| name.width()).max().unwrap_or(0);
    let label_width = longest_name.clamp(MIN_NAME_WIDTH, MAX_NAME_WIDTH) + NAME_GAP;
    let scale = Scale { end: history.end, width: COLUMNS - label_width };
    let lease = lease_row(run_info, &scale, history);

    let mut text = String::new();
    append_lane(&mut text, "", &axis(&scale, run_info.time), label_width);
    for process in run_info.clients().chain(run_info.nodes()).chain(run_info.resources()) {
        let rows = process_rows(run_info, &scale, history, process, &lease);
        append_lane(&mut text, run_info.name(process), &rows, label_width);

        // The lock's queue goes below the lease.
        if history.group.is_none() && process == run_info.service() {
            for (position, row) in queue_rows(run_info, &scale, history).into_iter().enumerate() {
                let name = if position == 0 { " next" } else { " then" };
                append_lane(&mut text, name, &[row], label_width);
            }
        }
    }

    text.push_str(if history.group.is_some() { group::LEGEND } else { LEGEND });
    // Explain the rare marks only if they occur.
    for (mark, meaning) in [(':', OVERTIME_LEGEND), ('%', LOCK_DELAY_LEGEND)] {
        if lease.cells.contains(&mark) {
            text.push_str(meaning);
        }
    }
    text.push('\n');
    append_events(&mut text, run_info, trace, history, label_width);
    text
}

/// Appends the rows of a lane, with its name next to the first one.
fn append_lane(text: &mut String, name: &str, rows: &[Row], label_width: usize) {
    for (index, row) in rows.iter().enumerate() {
        let label = if index == 0 { lane_name(name) } else { "" };
        let line = padded(label, label_width) + &row.text();
        text.push_str(line.trim_end());
        text.push('\n');
    }
}

/// Draws the lane of one process. `lease` is the row that shows the actual holders.
fn process_rows(
    run_info: &RunInfo,
    scale: &Scale,
    history: &History,
    process: ProcessId,
    lease: &Row,
) -> Vec<Row> {
    let pause_marks = pause_row(run_info, scale, history, process);
    match (run_info.role(process), &history.group) {
        (Role::Client, None) => client_rows(scale, history, process, pause_marks).into(),
        (Role::Client, Some(group)) => {
            vec![group::client_row(scale, history, group, process).over(pause_marks)]
        }
        (Role::Service, Some(group)) => {
            let role = group::role_row(scale, group, process);
            vec![pause_marks.over(role), group::lease_row(scale, group, process)]
        }
        // The lease is drawn once, whichever node granted it.
        (Role::Service, None) if process == run_info.service() => {
            vec![lease.clone().over(pause_marks)]
        }
        (Role::Service, None) => vec![pause_marks],
        (Role::Resource(_), _) => {
            vec![resource_row(run_info, scale, history, process).over(pause_marks)]
        }
    }
}

/// A mapping from instants to columns.
struct Scale {
    end: Instant,
    width: usize,
}

impl Scale {
    fn column(&self, at: Instant) -> usize {
        let last = self.width as u64 - 1;
        (at.micros() * last / self.end.micros().max(1)).min(last) as usize
    }

    /// Returns a round tick interval that leaves room for the labels.
    fn tick_interval(&self) -> Duration {
        /// The longest interval is five times ten to this power, in microseconds.
        const MAX_EXPONENT: u32 = 11;

        let min_micros = self.end.micros() * MIN_TICK_COLUMNS / self.width as u64;
        let mut round_numbers = (0..=MAX_EXPONENT)
            .flat_map(|exponent| [1, 2, 5].map(|digit| digit * 10_u64.pow(exponent)));
        Duration::from_micros(round_numbers.find(|micros| *micros > min_micros).unwrap_or(u64::MAX))
    }
}

/// The cell that the right half of a wide character covers.
const RIGHT_HALF: char = '\0';

fn is_wide(c: char) -> bool {
    c.width() == Some(2)
}

/// Returns whether a label can be written in `width` cells. A combining mark has no cell to go in.
fn fits(label: &str, width: usize) -> bool {
    let mut total = 0;
    for c in label.chars() {
        match c.width() {
            Some(cells @ 1..=2) => total += cells,
            _ => return false,
        }
    }
    total <= width
}

/// One row of cells, each one column wide.
#[derive(Clone)]
struct Row {
    cells: Vec<char>,
}

/// A period in which a process held the lease or the leadership.
struct Band {
    range: TimeRange,
    /// The part of the range that is past the TTL.
    overtime: Option<TimeRange>,
    /// Whether the period ended before the run did.
    has_ended: bool,
}

impl Row {
    fn new(scale: &Scale) -> Self {
        Self { cells: vec![' '; scale.width] }
    }

    /// Marks the cells of `range`, and at least one.
    fn fill(&mut self, scale: &Scale, range: TimeRange, mark: char) {
        let from = scale.column(range.from);
        let to = scale.column(range.to);
        self.cells[from..to.max(from + 1)].fill(mark);
    }

    fn put(&mut self, scale: &Scale, at: Instant, mark: char) {
        self.cells[scale.column(at)] = mark;
    }

    /// Writes `text` starting at `column`, truncating it at the end of the row.
    fn write(&mut self, column: usize, text: &str) {
        let cells =
            text.chars().flat_map(|c| iter::once(c).chain(is_wide(c).then_some(RIGHT_HALF)));
        for (cell, character) in self.cells.iter_mut().skip(column).zip(cells) {
            *cell = character;
        }
    }

    /// Returns the row as text. A wide character that is half covered by a mark becomes a space.
    fn text(&self) -> String {
        let mut text = String::new();
        let mut cells = self.cells.iter().copied().peekable();
        while let Some(c) = cells.next() {
            let is_whole =
                if is_wide(c) { cells.next_if_eq(&RIGHT_HALF).is_some() } else { c != RIGHT_HALF };
            text.push(if is_whole { c } else { ' ' });
        }
        text
    }

    /// Draws a band with the first label that fits. Labels are never truncated, because a partial
    /// token would read as a different number.
    fn band(&mut self, scale: &Scale, band: Band, labels: &[String]) {
        let Band { range, overtime, has_ended } = band;
        let from = scale.column(range.from);
        let to = scale.column(range.to);
        self.fill(scale, range, '=');
        if let Some(overtime) = overtime {
            self.fill(scale, overtime, ':');
        }

        // A band that has ended needs its last cell for the closing parenthesis.
        let width = to.saturating_sub(from + usize::from(has_ended)).max(1);
        let label = labels.iter().find(|text| fits(text, width));
        self.write(from, label.map_or("[", String::as_str));
        if has_ended && to > from {
            self.cells[to - 1] = ')';
        }
    }

    /// Returns whether the `len` cells starting at `column` are blank.
    fn has_room(&self, column: usize, len: usize) -> bool {
        self.cells.get(column..column + len).is_some_and(|cells| cells.iter().all(|c| *c == ' '))
    }

    /// Overlays this row on `under`, which shows through blank cells.
    fn over(mut self, under: Self) -> Self {
        for (cell, character) in self.cells.iter_mut().zip(under.cells) {
            if *cell == ' ' {
                *cell = character;
            }
        }
        self
    }
}

/// Draws the axis labels and ticks.
fn axis(scale: &Scale, time: TimeFormat) -> [Row; 2] {
    let mut numbers = Row::new(scale);
    let mut ticks = Row::new(scale);
    ticks.cells.fill('-');
    let step = scale.tick_interval();
    let mut at = Instant::ZERO;
    while at <= scale.end {
        let number = time.exact(at).replace('\u{a0}', "");
        let column = scale.column(at);
        // Keep a blank column before each label, unless it is at the left edge.
        let margin = column.min(1);
        if numbers.has_room(column - margin, margin + number.chars().count()) {
            numbers.write(column, &number);
        }
        ticks.cells[column] = '|';
        at += step;
    }
    [numbers, ticks]
}

/// Draws a client's beliefs and, below them, its actions on top of `pause_marks`.
fn client_rows(scale: &Scale, history: &History, client: ProcessId, pause_marks: Row) -> [Row; 2] {
    let mut beliefs = Row::new(scale);
    let client_history = &history.clients[client.index()];
    for wait in client_history.waits.iter().filter(|wait| !wait.range.is_empty()) {
        beliefs.fill(scale, wait.range, '.');
    }

    // Wrong beliefs are drawn last, so that they show in a cell that has both kinds.
    let parts: Vec<_> =
        client_history.beliefs.iter().flat_map(|belief| history.belief_parts(belief)).collect();
    for part in parts.iter().filter(|part| part.is_correct) {
        beliefs.fill(scale, part.range, '=');
    }
    for part in parts.iter().filter(|part| !part.is_correct) {
        beliefs.fill(scale, part.range, '!');
    }

    let mut action_row = pause_marks;
    for action in actions(history, client) {
        action_row.put(scale, action.at, action.mark);
    }
    [beliefs, action_row]
}

/// A request or a local event of a client.
struct Action {
    record: RecordId,
    at: Instant,
    mark: char,
}

/// Returns a client's actions in the order of their records.
fn actions(history: &History, client: ProcessId) -> Vec<Action> {
    let mut actions = Vec::new();
    for request in history.messages.iter().filter(|message| message.from == client) {
        if let Some(mark) = request_mark(request.name.kind) {
            actions.push(Action { record: request.record, at: request.sent_at, mark });
        }
    }
    for entry in &history.clients[client.index()].notes {
        let mark = match entry.note {
            Note::Checked { at_service: false, .. } => 'c',
            Note::CacheRead { .. } => 'r',
            Note::Exited { .. } => 'x',
            _ => continue,
        };
        actions.push(Action { record: entry.record, at: entry.at, mark });
    }
    actions.sort_compact_by_key(|action| action.record);
    actions
}

const fn request_mark(kind: RequestKind) -> Option<char> {
    Some(match kind {
        RequestKind::Acquire => 'a',
        RequestKind::Renew => 'n',
        RequestKind::Release => 'l',
        RequestKind::Check => 'c',
        RequestKind::Read => 'r',
        RequestKind::Write => 'w',
        RequestKind::Token => 't',
        RequestKind::FenceOut => 'f',
        RequestKind::Event | RequestKind::Peer => return None,
    })
}

/// Draws a process's pauses and outages.
fn pause_row(run_info: &RunInfo, scale: &Scale, history: &History, process: ProcessId) -> Row {
    let mut row = Row::new(scale);
    let is_throttled = |pause: u16| {
        run_info.pauses.get(usize::from(pause)).is_some_and(|info| info.slices.is_some())
    };

    // A later mark covers an earlier one, so draw the more severe conditions last.
    for span in history.pauses_of(process).filter(|span| is_throttled(span.pause)) {
        row.fill(scale, span.range, '~');
    }
    for span in history.pauses_of(process).filter(|span| !is_throttled(span.pause)) {
        row.fill(scale, span.range, '#');
    }
    for outage in history.outages_of(process) {
        row.fill(scale, outage.range, 'x');
    }
    row
}

/// Draws the actual holders and their tokens.
fn lease_row(run_info: &RunInfo, scale: &Scale, history: &History) -> Row {
    let mut row = Row::new(scale);

    for delay in &history.lock_delays {
        row.fill(scale, TimeRange::new(delay.from, delay.to.min(history.end)), '%');
    }

    for grant in &history.grants {
        let token = grant.token.map_or(String::new(), |token| token.to_string());
        let labels = [format!("[{token} {}", run_info.name(grant.client)), format!("[{token}")];
        // A grant has several periods if it was revived. Only the last can still be open.
        for (index, &range) in grant.held.iter().enumerate() {
            let is_last = index + 1 == grant.held.len();
            let has_ended = !is_last || grant.ended.is_some();
            let overtime = grant.overtime().filter(|overtime| overtime.to == range.to);
            row.band(scale, Band { range, overtime, has_ended }, &labels);
        }
    }
    row
}

/// Draws the lock's queue, one row per position.
fn queue_rows(run_info: &RunInfo, scale: &Scale, history: &History) -> Vec<Row> {
    let row_count = history.max_queue_len().min(MAX_QUEUE_ROWS);
    let mut rows = vec![Row::new(scale); row_count];
    for QueueSlot { position, waiters, range } in history.queue_slots(row_count) {
        let row = &mut rows[position];
        row.fill(scale, range, '.');
        let names: Vec<&str> = waiters.iter().map(|waiter| run_info.name(waiter.client)).collect();
        let from = scale.column(range.from);
        let to = scale.column(range.to);
        let labels = [names.join(", "), format!("+{}", names.len())];
        let width = to.saturating_sub(from).max(1);
        if let Some(text) = labels.iter().find(|text| fits(text, width)) {
            row.write(from, text);
        }
    }
    rows
}

/// Draws a resource's decisions, labeling each token that differs from the last one shown.
fn resource_row(run_info: &RunInfo, scale: &Scale, history: &History, resource: ProcessId) -> Row {
    let mut row = Row::new(scale);
    // A read of a local copy never reaches the resource.
    let reads = history.reads.iter().filter(|read| read.sent_record.is_some());
    let operations = history.writes.iter().chain(reads).filter(|op| op.resource == resource);
    let mut operations: Vec<_> = operations.collect();
    operations.sort_compact_by_key(|op| op.record);

    for operation in &operations {
        let mark = match (operation.outcome, operation.is_write) {
            (Outcome::Accepted, true) => '+',
            (Outcome::Accepted, false) => 'r',
            (Outcome::Rejected, _) => '-',
            (Outcome::Deduplicated, _) => 'o',
        };
        row.put(scale, operation.decided_at, mark);
    }

    // Write the tokens in a second pass, so that they take only cells that no mark needs.
    let mut last_shown = None;
    for operation in operations {
        let token = operation.token.filter(|_| run_info.sees_tokens(resource));
        let text = token.map_or(String::new(), |token| token.to_string());
        let column = scale.column(operation.decided_at) + 1;
        if token != last_shown && row.has_room(column, text.len() + 1) {
            row.write(column, &text);
            last_shown = token;
        }
    }
    row
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ticks_are_round_and_have_room() {
        let tick_interval = |run_millis| {
            let end = Instant::ZERO + Duration::from_millis(run_millis);
            Scale { end, width: 90 }.tick_interval()
        };
        assert_eq!(tick_interval(40), Duration::from_millis(5));
        assert_eq!(tick_interval(5_000), Duration::from_millis(500));
        assert_eq!(tick_interval(22_000), Duration::from_seconds(2));
        assert_eq!(tick_interval(100_000), Duration::from_seconds(10));
    }

    #[test]
    fn wide_characters_take_two_cells() {
        let mut row = Row { cells: vec!['='; 8] };
        row.write(1, "ロック");
        assert_eq!(row.text(), "=ロック=");
        row.cells[2] = '#';
        row.cells[5] = '#';
        assert_eq!(row.text(), "= #ッ# =");
    }

    #[test]
    fn numbers_on_the_axis_never_touch() {
        for end_micros in [40_000, 22_000_000, 100_000_000, 3_700_000_000, 36_000_000_000] {
            let scale = Scale { end: Instant::from_micros(end_micros), width: 90 };
            let [numbers, ticks] = axis(&scale, TimeFormat::default());

            // Labels that touched would merge into one word, leaving fewer words than labels.
            let at_ticks = numbers.cells.iter().zip(&ticks.cells).filter(|(_, tick)| **tick == '|');
            let label_count = at_ticks.filter(|(number, _)| **number != ' ').count();
            let text: String = numbers.cells.iter().collect();
            let words = text.split_whitespace().filter(|word| word.starts_with(char::is_numeric));
            assert!(label_count > 2, "{text}");
            assert_eq!(words.count(), label_count, "{text}");
        }
    }
}

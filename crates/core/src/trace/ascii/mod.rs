//! Renders a run as plain text, for terminals and golden tests.

mod group;

use std::fmt::Write as _;
use std::iter;

use unicode_width::{UnicodeWidthChar as _, UnicodeWidthStr as _};

use crate::sim::id::{ProcessId, RecordId};
use crate::sim::protocol::{Note, Outcome, RequestKind};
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

/// Renders a time axis, one lane per process, a legend and the list of events.
pub fn ascii(run_info: &RunInfo, trace: &Trace, history: &History) -> String {
    let names = run_info.names.iter().map(|name| name.width());
    let label_width = names.max().unwrap_or(0).clamp(4, MAX_NAME_WIDTH) + 2;
    let scale = Scale { end: history.end, width: COLUMNS - label_width };
    let mut text = String::new();
    // A lane's name is written next to its first row.
    let mut lane = |name: &str, rows: &[Row]| {
        for (index, row) in rows.iter().enumerate() {
            let name = if index == 0 { name } else { "" };
            let line = padded(lane_name(name), label_width) + &row.text();
            let _ = writeln!(text, "{}", line.trim_end());
        }
    };
    lane("", &axis(&scale, run_info.time));
    let lease = lease_row(run_info, &scale, history);
    for process in run_info.clients().chain(run_info.nodes()).chain(run_info.resources()) {
        let name = run_info.name(process);
        let pause_marks = pause_row(run_info, &scale, history, process);
        match (run_info.role(process), &history.group) {
            (Role::Client, None) => lane(name, &client_rows(&scale, history, process, pause_marks)),
            (Role::Client, Some(group)) => {
                lane(name, &[group::client_row(&scale, history, group, process).over(pause_marks)]);
            }
            (Role::Service, Some(group)) => {
                let [role, lease] = group::replica_rows(&scale, group, process);
                lane(name, &[pause_marks.over(role), lease]);
            }
            // The lease is drawn once, whichever node granted it.
            (Role::Service, None) if process == run_info.service() => {
                lane(name, &[lease.clone().over(pause_marks)]);
                for (index, row) in queue_rows(run_info, &scale, history).into_iter().enumerate() {
                    lane(if index == 0 { " next" } else { " then" }, &[row]);
                }
            }
            (Role::Service, None) => lane(name, &[pause_marks]),
            (Role::Resource(_), _) => {
                lane(name, &[resource_row(run_info, &scale, history, process).over(pause_marks)]);
            }
        }
    }
    text.push_str(if history.group.is_some() { group::LEGEND } else { LEGEND });
    for (mark, meaning) in [(':', OVERTIME_LEGEND), ('%', LOCK_DELAY_LEGEND)] {
        if lease.0.contains(&mark) {
            text.push_str(meaning);
        }
    }
    text.push('\n');
    append_events(&mut text, run_info, trace, history, label_width);
    text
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
        let min_step = self.end.micros() * 8 / self.width as u64;
        let steps = [1, 2, 5].into_iter().cycle();
        let decades = (0..).flat_map(|power| [10_u64.pow(power); 3]);
        let candidates = steps.zip(decades).map(|(step, decade)| step * decade);
        Duration::from_micros(candidates.take(36).find(|step| *step > min_step).unwrap_or(u64::MAX))
    }
}

/// The cell that the right half of a wide character covers.
const RIGHT_HALF: char = '\0';

fn is_wide(c: char) -> bool {
    c.width() == Some(2)
}

/// Returns whether a label can be written in `width` cells. A combining mark has no cell to go in.
fn fits(label: &str, width: usize) -> bool {
    let widths = label.chars().map(|c| c.width().filter(|width| (1..=2).contains(width)));
    widths.sum::<Option<usize>>().is_some_and(|total| total <= width)
}

/// One row of cells, each one column wide.
#[derive(Clone)]
struct Row(Vec<char>);

impl Row {
    fn new(scale: &Scale) -> Self {
        Self(vec![' '; scale.width])
    }

    fn fill(&mut self, scale: &Scale, range: TimeRange, mark: char) {
        let from = scale.column(range.from);
        let to = scale.column(range.to);
        self.0[from..to.max(from + 1)].fill(mark);
    }

    fn put(&mut self, scale: &Scale, at: Instant, mark: char) {
        self.0[scale.column(at)] = mark;
    }

    /// Writes `text` starting at `column`, truncating it at the end of the row.
    fn write(&mut self, column: usize, text: &str) {
        let cells =
            text.chars().flat_map(|c| iter::once(c).chain(is_wide(c).then_some(RIGHT_HALF)));
        for (cell, character) in self.0.iter_mut().skip(column).zip(cells) {
            *cell = character;
        }
    }

    /// Returns the row as text. A wide character that is half covered by a mark becomes a space.
    fn text(&self) -> String {
        let mut text = String::new();
        let mut cells = self.0.iter().copied().peekable();
        while let Some(c) = cells.next() {
            let is_whole =
                if is_wide(c) { cells.next_if_eq(&RIGHT_HALF).is_some() } else { c != RIGHT_HALF };
            text.push(if is_whole { c } else { ' ' });
        }
        text
    }

    /// Draws a band with the first label that fits. `overtime` is the part past the TTL. Labels are
    /// never truncated, because a partial token would read as a different number.
    fn band(
        &mut self,
        scale: &Scale,
        (range, overtime): (TimeRange, Option<TimeRange>),
        has_ended: bool,
        labels: &[String],
    ) {
        let from = scale.column(range.from);
        let to = scale.column(range.to);
        self.fill(scale, range, '=');
        if let Some(overtime) = overtime {
            self.fill(scale, overtime, ':');
        }
        let width = to.saturating_sub(from + usize::from(has_ended)).max(1);
        let label = labels.iter().find(|text| fits(text, width));
        self.write(from, label.map_or("[", String::as_str));
        if has_ended && to > from {
            self.0[to - 1] = ')';
        }
    }

    /// Returns whether the `len` cells starting at `column` are blank.
    fn has_room(&self, column: usize, len: usize) -> bool {
        self.0.get(column..column + len).is_some_and(|cells| cells.iter().all(|c| *c == ' '))
    }

    /// Overlays this row on `under`, which shows through blank cells.
    fn over(mut self, under: Self) -> Self {
        for (cell, character) in self.0.iter_mut().zip(under.0) {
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
    ticks.0.fill('-');
    let step = scale.tick_interval();
    let mut at = Instant::ZERO;
    while at <= scale.end {
        let number = time.exact(at).replace('\u{a0}', "");
        let column = scale.column(at);
        // Keep a blank column between labels.
        let before = column.saturating_sub(1);
        if numbers.has_room(before, column - before + number.chars().count()) {
            numbers.write(column, &number);
        }
        ticks.0[column] = '|';
        at += step;
    }
    [numbers, ticks]
}

/// Draws a client's beliefs and, below them, its actions.
fn client_rows(scale: &Scale, history: &History, client: ProcessId, mut actions: Row) -> [Row; 2] {
    let mut beliefs = Row::new(scale);
    let client_history = &history.clients[client.index()];
    for wait in client_history.waits.iter().filter(|wait| !wait.range.is_empty()) {
        beliefs.fill(scale, wait.range, '.');
    }
    let parts: Vec<_> =
        client_history.beliefs.iter().flat_map(|belief| history.belief_parts(belief)).collect();
    for (mark, correct) in [('=', true), ('!', false)] {
        for (range, _) in parts.iter().filter(|(_, is_correct)| *is_correct == correct) {
            beliefs.fill(scale, *range, mark);
        }
    }
    let requests = history.messages.iter().filter(|message| message.from == client);
    let mut marks: Vec<(RecordId, _, char)> = requests
        .filter_map(|request| {
            Some((request.record, request.sent_at, request_mark(request.name.kind)?))
        })
        .collect();
    marks.extend(client_history.notes.iter().filter_map(|entry| {
        let mark = match entry.note {
            Note::Checked { at_service: false, .. } => 'c',
            Note::CacheRead { .. } => 'r',
            Note::Exited { .. } => 'x',
            _ => return None,
        };
        Some((entry.record, entry.at, mark))
    }));
    marks.sort_by_key(|(record, ..)| *record);
    for (_, at, mark) in marks {
        actions.put(scale, at, mark);
    }
    [beliefs, actions]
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
    for (mark, throttled) in [('~', true), ('#', false)] {
        for pause in history.pauses_of(process).filter(|span| is_throttled(span.pause) == throttled)
        {
            row.fill(scale, pause.range, mark);
        }
    }
    for outage in history.outages_of(process) {
        row.fill(scale, outage.range, 'x');
    }
    row
}

/// Draws the actual holders and their tokens.
fn lease_row(run_info: &RunInfo, scale: &Scale, history: &History) -> Row {
    let mut row = Row::new(scale);
    let held = history.grants.iter().flat_map(|grant| {
        let last = grant.held.len() - 1;
        let has_ended = move |index| index < last || grant.ended.is_some();
        grant.held.iter().enumerate().map(move |(index, range)| (grant, *range, has_ended(index)))
    });
    for delay in &history.lock_delays {
        row.fill(scale, TimeRange::new(delay.from, delay.to.min(history.end)), '%');
    }
    for (grant, range, has_ended) in held {
        let token = grant.token.map_or(String::new(), |token| token.to_string());
        let labels = [format!("[{token} {}", run_info.name(grant.client)), format!("[{token}")];
        let overtime = grant.overtime().filter(|overtime| overtime.to == range.to);
        row.band(scale, (range, overtime), has_ended, &labels);
    }
    row
}

/// Draws the lock's queue, one row per position.
fn queue_rows(run_info: &RunInfo, scale: &Scale, history: &History) -> Vec<Row> {
    let row_count = history.max_queue_len().min(3);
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
    let reads = history.reads.iter().filter(|read| read.sent_record.is_some());
    let operations = history.writes.iter().chain(reads).filter(|op| op.resource == resource);
    let mut operations: Vec<_> = operations.collect();
    operations.sort_by_key(|op| op.record);
    for operation in &operations {
        let mark = match (operation.outcome, operation.is_write) {
            (Outcome::Accepted, true) => '+',
            (Outcome::Accepted, false) => 'r',
            (Outcome::Rejected, _) => '-',
            (Outcome::Deduplicated, _) => 'o',
        };
        row.put(scale, operation.decided_at, mark);
    }
    let mut last = None;
    for operation in operations {
        let token = operation.token.filter(|_| run_info.sees_tokens(resource));
        let text = token.map_or(String::new(), |token| token.to_string());
        let column = scale.column(operation.decided_at) + 1;
        if token != last && row.has_room(column, text.len() + 1) {
            row.write(column, &text);
            last = token;
        }
    }
    row
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ticks_are_round_and_have_room() {
        let ticks = [(40, 5), (5_000, 500), (22_000, 2_000), (100_000, 10_000)];
        for (until, tick) in ticks.map(|(until, tick)| (until * 1000, tick)) {
            let scale = Scale { end: Instant::from_micros(until), width: 90 };
            assert_eq!(scale.tick_interval(), Duration::from_millis(tick), "{until}");
        }
    }

    #[test]
    fn wide_characters_take_two_cells() {
        let mut row = Row(vec!['='; 8]);
        row.write(1, "ロック");
        assert_eq!(row.text(), "=ロック=");
        row.0[2] = '#';
        row.0[5] = '#';
        assert_eq!(row.text(), "= #ッ# =");
    }

    #[test]
    fn numbers_on_the_axis_never_touch() {
        for until in [40_000, 22_000_000, 100_000_000, 3_700_000_000, 36_000_000_000] {
            let scale = Scale { end: Instant::from_micros(until), width: 90 };
            let [numbers, ticks] = axis(&scale, TimeFormat::default());
            let at_ticks = numbers.0.iter().zip(&ticks.0).filter(|(_, tick)| **tick == '|');
            let label_count = at_ticks.filter(|(number, _)| **number != ' ').count();
            let text: String = numbers.0.iter().collect();
            let words = text.split_whitespace().filter(|word| word.starts_with(char::is_numeric));
            assert!(label_count > 2, "{text}");
            assert_eq!(words.count(), label_count, "{text}");
        }
    }
}

//! A run as plain text: one lane a process, a time axis, and below it what happened, instant by
//! instant. It is what a code review reads, and what golden tests compare.

mod group;

use std::fmt::Write as _;

use crate::id::{ProcessId, RecordNo};
use crate::protocol::{Note, Outcome, RequestKind};
use crate::time::{Duration, Instant, TimeRange};
use crate::trace::describe::TimeFormat;
use crate::trace::history::{History, PlaceInLine};
use crate::trace::listing::{COLUMNS, LONGEST_NAME, events};
use crate::trace::{Role, RunInfo, Trace};

const LEGEND: &str = "
  = believes and holds   ! believes, but its lease is over   . waits for the lease
  # frozen   ~ throttled   x crashed or exited   (nothing: it runs, or has ended)
  a acquire   n renew   c check   r read   w write   l release   t newest token?   f fence out
  [ ) who really holds the lease   + accepted   - refused   o recognized as a repetition
";
const OVERTIME: &str = "  : its TTL is over, and it is still held\n";
const LOCK_DELAY: &str = "  % nobody gets it yet (lock-delay)\n";

/// Paints a run.
pub fn ascii(run_info: &RunInfo, trace: &Trace, history: &History) -> String {
    let names = run_info.names.iter().map(|name| name.chars().count());
    let label = names.max().unwrap_or(0).clamp(4, LONGEST_NAME) + 2;
    let scale = Scale { end: history.end, width: COLUMNS - label };
    let mut text = String::new();
    // A lane's name is written next to its first row.
    let mut lane = |name: &str, rows: &[Row]| {
        for (index, row) in rows.iter().enumerate() {
            let name = if index == 0 { name } else { "" };
            let line = format!("{name:<label$.LONGEST_NAME$}{}", String::from_iter(&row.0));
            let _ = writeln!(text, "{}", line.trim_end());
        }
    };
    lane("", &axis(&scale, run_info.time));
    let lease = lease_row(run_info, &scale, history);
    for process in run_info.clients().chain(run_info.nodes()).chain(run_info.resources()) {
        let (name, paused) = (run_info.name(process), pauses(run_info, &scale, history, process));
        match (run_info.role(process), &history.group) {
            (Role::Client, None) => lane(name, &client_rows(&scale, history, process, paused)),
            (Role::Client, Some(group)) => {
                lane(name, &[group::client_row(&scale, history, group, process).over(paused)]);
            }
            (Role::Service, Some(group)) => {
                let [role, lease] = group::replica_rows(&scale, group, process);
                lane(name, &[paused.over(role), lease]);
            }
            // The lease is drawn once, whichever node granted it.
            (Role::Service, None) if process == run_info.service() => {
                lane(name, &[lease.clone().over(paused)]);
                for (index, row) in queue_rows(run_info, &scale, history).into_iter().enumerate() {
                    lane(if index == 0 { " next" } else { " then" }, &[row]);
                }
            }
            (Role::Service, None) => lane(name, &[paused]),
            (Role::Resource(_), _) => {
                lane(name, &[resource_row(run_info, &scale, history, process).over(paused)]);
            }
        }
    }
    text.push_str(if history.group.is_some() { group::LEGEND } else { LEGEND });
    for (mark, meaning) in [(':', OVERTIME), ('%', LOCK_DELAY)] {
        if lease.0.contains(&mark) {
            text.push_str(meaning);
        }
    }
    text.push('\n');
    events(&mut text, run_info, trace, history, label);
    text
}

/// Which column an instant falls into.
struct Scale {
    end: Instant,
    width: usize,
}

impl Scale {
    fn column(&self, at: Instant) -> usize {
        let last = self.width as u64 - 1;
        (at.micros() * last / self.end.micros().max(1)).min(last) as usize
    }

    /// A round distance between ticks, so that their numbers have room.
    fn tick(&self) -> Duration {
        let least = self.end.micros() * 8 / self.width as u64;
        let steps = [1, 2, 5].into_iter().cycle();
        let decades = (0..).flat_map(|power| [10_u64.pow(power); 3]);
        let rounds = steps.zip(decades).map(|(step, decade)| step * decade);
        Duration::from_micros(rounds.take(36).find(|round| *round > least).unwrap_or(u64::MAX))
    }
}

/// One row of characters.
#[derive(Clone)]
struct Row(Vec<char>);

impl Row {
    fn new(scale: &Scale) -> Self {
        Self(vec![' '; scale.width])
    }

    fn fill(&mut self, scale: &Scale, range: TimeRange, with: char) {
        let (from, to) = (scale.column(range.from), scale.column(range.to));
        self.0[from..to.max(from + 1)].fill(with);
    }

    fn put(&mut self, scale: &Scale, at: Instant, mark: char) {
        self.0[scale.column(at)] = mark;
    }

    /// Writes into the row from a column on, as far as there is room.
    fn write(&mut self, column: usize, text: &str) {
        for (place, letter) in self.0.iter_mut().skip(column).zip(text.chars()) {
            *place = letter;
        }
    }

    /// A stretch, perhaps with one after its TTL, and a text at its beginning: the first that fits. A part of a number would be another
    /// one, so each is written whole or not at all.
    fn band(
        &mut self,
        scale: &Scale,
        (range, after): (TimeRange, Option<TimeRange>),
        is_over: bool,
        texts: &[String],
    ) {
        let (from, to) = (scale.column(range.from), scale.column(range.to));
        self.fill(scale, range, '=');
        if let Some(after) = after {
            self.fill(scale, after, ':');
        }
        let room = to.saturating_sub(from + usize::from(is_over)).max(1);
        let fits = texts.iter().find(|text| text.chars().count() <= room);
        self.write(from, fits.map_or("[", String::as_str));
        if is_over && to > from {
            self.0[to - 1] = ')';
        }
    }

    /// Whether the columns from there on are empty and can take so many characters.
    fn has_room(&self, column: usize, length: usize) -> bool {
        self.0.get(column..column + length).is_some_and(|cells| cells.iter().all(|c| *c == ' '))
    }

    /// This row, where the other is empty.
    fn over(mut self, under: Self) -> Self {
        for (place, letter) in self.0.iter_mut().zip(under.0) {
            if *place == ' ' {
                *place = letter;
            }
        }
        self
    }
}

/// The numbers and the ticks.
fn axis(scale: &Scale, time: TimeFormat) -> [Row; 2] {
    let (mut numbers, mut ticks) = (Row::new(scale), Row::new(scale));
    ticks.0.fill('-');
    let step = scale.tick();
    let mut at = Instant::ZERO;
    while at <= scale.end {
        let number = time.exact(at).replace('\u{a0}', "");
        let column = scale.column(at);
        // A column before it stays empty, or two numbers would read as one.
        let before = column.saturating_sub(1);
        if numbers.has_room(before, column - before + number.chars().count()) {
            numbers.write(column, &number);
        }
        ticks.0[column] = '|';
        at += step;
    }
    [numbers, ticks]
}

/// What a client believes, and what it does.
fn client_rows(scale: &Scale, history: &History, client: ProcessId, mut acts: Row) -> [Row; 2] {
    let mut beliefs = Row::new(scale);
    let own = &history.clients[client.index()];
    for wait in own.waits.iter().filter(|wait| !wait.range.is_empty()) {
        beliefs.fill(scale, wait.range, '.');
    }
    let parts: Vec<_> = own.beliefs.iter().flat_map(|it| history.belief_parts(it)).collect();
    for (mark, shown) in [('=', true), ('!', false)] {
        for (range, _) in parts.iter().filter(|(_, is_right)| *is_right == shown) {
            beliefs.fill(scale, *range, mark);
        }
    }
    let requests = history.messages.iter().filter(|message| message.from == client);
    let mut marks: Vec<(RecordNo, _, char)> =
        requests.filter_map(|it| Some((it.record, it.sent, letter(it.name.kind)?))).collect();
    marks.extend(own.notes.iter().filter_map(|noted| {
        let mark = match noted.note {
            Note::Checked { at_service: false, .. } | Note::OwnCopyRead { .. } => 'c',
            Note::Exited { .. } => 'x',
            _ => return None,
        };
        Some((noted.record, noted.at, mark))
    }));
    marks.sort_by_key(|(record, ..)| *record);
    for (_, at, mark) in marks {
        acts.put(scale, at, mark);
    }
    [beliefs, acts]
}

/// The letter for a request.
const fn letter(kind: RequestKind) -> Option<char> {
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

/// When a process could not run.
fn pauses(run_info: &RunInfo, scale: &Scale, history: &History, process: ProcessId) -> Row {
    let mut row = Row::new(scale);
    let is_throttled = |pause: u16| {
        run_info.pauses.get(usize::from(pause)).is_some_and(|info| info.slices.is_some())
    };
    for (mark, throttled) in [('~', true), ('#', false)] {
        for pause in history.pauses_of(process).filter(|it| is_throttled(it.pause) == throttled) {
            row.fill(scale, pause.range, mark);
        }
    }
    for outage in history.outages_of(process) {
        row.fill(scale, outage.range, 'x');
    }
    row
}

/// Who really holds the lease, and with which token.
fn lease_row(run_info: &RunInfo, scale: &Scale, history: &History) -> Row {
    let mut row = Row::new(scale);
    let held = history.grants.iter().flat_map(|grant| {
        let last = grant.held.len() - 1;
        let is_over = move |place| place < last || grant.ended.is_some();
        grant.held.iter().enumerate().map(move |(place, range)| (grant, *range, is_over(place)))
    });
    for delay in &history.lock_delays {
        row.fill(scale, TimeRange::new(delay.from, delay.to.min(history.end)), '%');
    }
    for (grant, range, is_over) in held {
        let token = grant.token.map_or(String::new(), |token| token.to_string());
        let texts = [format!("[{token} {}", run_info.name(grant.client)), format!("[{token}")];
        let over = grant.overtime().filter(|over| over.to == range.to);
        row.band(scale, (range, over), is_over, &texts);
    }
    row
}

/// Who waits in line: the next one, and those after it.
fn queue_rows(run_info: &RunInfo, scale: &Scale, history: &History) -> Vec<Row> {
    let n_rows = history.longest_line().min(3);
    let mut rows = vec![Row::new(scale); n_rows];
    for PlaceInLine { place, who, range } in history.places_in_line(n_rows) {
        let row = &mut rows[place];
        row.fill(scale, range, '.');
        let names: Vec<&str> = who.iter().map(|it| run_info.name(it.client)).collect();
        let (from, to) = (scale.column(range.from), scale.column(range.to));
        let texts = [names.join(", "), format!("+{}", names.len())];
        let room = to.saturating_sub(from).max(1);
        if let Some(text) = texts.iter().find(|text| text.chars().count() <= room) {
            row.write(from, text);
        }
    }
    rows
}

/// What a resource decided, with the tokens that it was shown where they change.
fn resource_row(run_info: &RunInfo, scale: &Scale, history: &History, resource: ProcessId) -> Row {
    let mut row = Row::new(scale);
    let reads = history.reads.iter().filter(|read| read.sent_record.is_some());
    let operations = history.writes.iter().chain(reads).filter(|it| it.resource == resource);
    let mut operations: Vec<_> = operations.collect();
    operations.sort_by_key(|it| it.record);
    for operation in &operations {
        let mark = match (operation.outcome, operation.is_write) {
            (Outcome::Accepted, true) => '+',
            (Outcome::Accepted, false) => 'r',
            (Outcome::Rejected, _) => '-',
            (Outcome::Deduplicated, _) => 'o',
        };
        row.put(scale, operation.decided, mark);
    }
    let mut last = None;
    for operation in operations {
        let token = operation.token.filter(|_| run_info.sees_tokens(resource));
        let text = token.map_or(String::new(), |token| token.to_string());
        let column = scale.column(operation.decided) + 1;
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
            assert_eq!(scale.tick(), Duration::from_millis(tick), "{until}");
        }
    }

    #[test]
    fn numbers_on_the_axis_never_touch() {
        for until in [40_000, 22_000_000, 100_000_000, 3_700_000_000, 36_000_000_000] {
            let scale = Scale { end: Instant::from_micros(until), width: 90 };
            let [numbers, ticks] = axis(&scale, TimeFormat::default());
            let at_ticks = numbers.0.iter().zip(&ticks.0).filter(|(_, tick)| **tick == '|');
            let shown = at_ticks.filter(|(number, _)| **number != ' ').count();
            let text: String = numbers.0.iter().collect();
            let words = text.split_whitespace().filter(|word| word.starts_with(char::is_numeric));
            assert!(shown > 2, "{text}");
            assert_eq!(words.count(), shown, "{text}");
        }
    }
}

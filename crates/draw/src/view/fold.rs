//! Requests of one kind with one result in a row, drawn as one bracket.

use std::collections::BTreeMap;

use leaseline::id::{ProcessId, RecordNo};
use leaseline::kernel::LossCause;
use leaseline::property::Report;
use leaseline::protocol::{Outcome, Payload, RequestKind};
use leaseline::time::{Duration, Instant, TimeRange};
use leaseline::trace::history::{History, Message};
use leaseline::trace::{Record, Trace};

use super::{
    Area, Canvas, Depth, Figure, Folding, Font, Frame, Label, Look, Px, Shape, Subject, Tone, px,
};

/// From so many on, requests in a row are folded.
const FEWEST: usize = 4;

/// What came of the requests in a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Repeated {
    /// The lock service refused them.
    Refused,
    /// The lease was renewed.
    Renewed,
    /// Renewals that a cut link swallowed.
    RenewalLost,
    /// The resource accepted the writes.
    Written,
}

/// Which requests a bracket stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Bracket {
    pub client: ProcessId,
    /// Who got them.
    pub to: ProcessId,
    pub result: Repeated,
}

/// Requests in a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FoldedRow {
    pub bracket: Bracket,
    /// From the first that is not drawn to the end of the last.
    pub range: TimeRange,
    /// How many are not drawn.
    pub hidden: usize,
    /// The record of the first hidden request.
    pub(super) first: RecordNo,
}

/// The requests that are not drawn one by one.
#[derive(Debug, Default)]
pub struct Folds {
    /// The records of their sending, sorted, with the place of their row.
    hidden: Vec<(RecordNo, usize)>,
    rows: Vec<FoldedRow>,
    /// The bracket whose requests are drawn.
    open: Option<Bracket>,
}

/// A request, what came of it, and when that was known.
type Exchange<'a> = (&'a Message, Repeated, Instant);

/// Finds what came of a client's requests.
struct Results<'a> {
    history: &'a History,
    /// By the request that each of them answers, sorted.
    answers: Vec<(RecordNo, &'a Message)>,
    /// How long a message takes from one process to another, if nothing holds it up.
    usual: BTreeMap<(ProcessId, ProcessId), Duration>,
    /// What the reasons of the verdict name, which is always drawn.
    named: Vec<RecordNo>,
    folding: Folding,
}

impl<'a> Results<'a> {
    fn new(trace: &Trace, report: &'a Report, folding: Folding) -> Self {
        let history = &report.history;
        let mut answers: Vec<_> =
            history.messages.iter().filter_map(|it| Some((it.answers?, it))).collect();
        answers.sort_by_key(|(request, _)| *request);
        let behind = |record| trace.request_behind(trace.get(record)).map(|it| it.number);
        let named = report.chain.iter().filter_map(|link| behind(link.record)).collect();
        let mut usual = BTreeMap::new();
        for message in &history.messages {
            if let Some(takes) = takes(message) {
                let least = usual.entry((message.from, message.to)).or_insert(takes);
                *least = takes.min(*least);
            }
        }
        Self { history, answers, usual, named, folding }
    }

    /// Whether a message took as long as others do.
    fn in_time(&self, message: &Message) -> bool {
        takes(message).as_ref() == self.usual.get(&(message.from, message.to))
    }

    /// What came of a request, if nothing about it is worth a look.
    fn of(&self, request: &'a Message) -> Option<Exchange<'a>> {
        if !request.repeated.is_empty() || self.named.contains(&request.record) {
            return None;
        }
        let all = self.folding != Folding::Refusals;
        let arrival = request.arrival?;
        if let Some(why) = arrival.lost {
            // What is lost by itself has a fault of its own.
            let is_cut = why == LossCause::Partition && all;
            let is_renewal = request.name.kind == RequestKind::Renew;
            return (is_cut && is_renewal).then_some((request, Repeated::RenewalLost, arrival.at));
        }
        let place = self.answers.partition_point(|(it, _)| *it < request.record);
        let (_, answer) = self.answers.get(place).filter(|(it, _)| *it == request.record)?;
        let heard = answer.arrival.filter(|it| it.lost.is_none())?.at;
        let result = match (&answer.payload, request.name.kind) {
            (Payload::Refused { .. }, _) => Repeated::Refused,
            (_, RequestKind::Renew) if all => Repeated::Renewed,
            (Payload::WriteAnswer { outcome: Outcome::Accepted, .. }, _) if all => {
                let mut writes = self.history.writes.iter();
                let write = writes.find(|it| it.sent_record == Some(request.record))?;
                (!write.stale && !write.late).then_some(Repeated::Written)?
            }
            _ => return None,
        };
        (self.in_time(request) && self.in_time(answer)).then_some((request, result, heard))
    }
}

fn takes(message: &Message) -> Option<Duration> {
    Some(message.arrives?.since(message.sent))
}

impl Repeated {
    const ALL: [Self; 4] = [Self::Refused, Self::Renewed, Self::RenewalLost, Self::Written];
}

impl Bracket {
    /// As a text that [`Bracket::parse`] reads, for the document.
    pub fn text(&self) -> String {
        let result = Repeated::ALL.iter().position(|it| *it == self.result);
        format!("{} {} {}", self.client.0, self.to.0, result.unwrap_or_default())
    }

    /// Reads [`Bracket::text`].
    pub fn parse(text: &str) -> Option<Self> {
        let mut parts = text.split(' ').map(|part| part.parse::<u8>().ok());
        let mut next = || parts.next().flatten();
        let (client, to) = (ProcessId(next()?), ProcessId(next()?));
        let result = *Repeated::ALL.get(usize::from(next()?))?;
        Some(Self { client, to, result })
    }
}

impl Folds {
    /// Finds the requests that end in the same way in a row. The first of each row stays, of writes the last,
    /// too, and so does what the reasons of the verdict name.
    pub fn new(trace: &Trace, report: &Report, folding: Folding) -> Self {
        let open = if let Folding::But(bracket) = folding { Some(bracket) } else { None };
        let mut folds = Self { open, ..Self::default() };
        if folding == Folding::Nothing {
            return folds;
        }
        let results = Results::new(trace, report, folding);
        for client in 0..results.history.clients.len() {
            let client = ProcessId(client as u8);
            // Renewals go on while a client writes, so each kind has a row of its own.
            let mut rows: Vec<((RequestKind, ProcessId), Vec<Exchange<'_>>)> = Vec::new();
            let messages = results.history.messages.iter();
            for request in messages.filter(|it| it.from == client && !it.name.reply) {
                let key = (request.name.kind, request.to);
                let place = rows.iter().position(|(of, _)| *of == key).unwrap_or_else(|| {
                    rows.push((key, Vec::new()));
                    rows.len() - 1
                });
                let row = &mut rows[place].1;
                let exchange = results.of(request);
                if row.last().map(|it| it.1) != exchange.map(|it| it.1) {
                    folds.close(row);
                }
                row.extend(exchange);
            }
            rows.iter_mut().for_each(|(_, row)| folds.close(row));
        }
        folds.hidden.sort_by_key(|(record, _)| *record);
        folds
    }

    fn close(&mut self, row: &mut Vec<Exchange<'_>>) {
        let all = std::mem::take(row);
        let Some(&(request, result, _)) = all.first() else { return };
        let bracket = Bracket { client: request.from, to: request.to, result };
        if self.open == Some(bracket) {
            return;
        }
        let n_last = usize::from(result == Repeated::Written);
        let hidden = &all[1..all.len().saturating_sub(n_last).max(1)];
        if let (Some((first, ..)), Some((.., end))) = (hidden.first(), hidden.last())
            && hidden.len() + 1 >= FEWEST
        {
            let place = self.rows.len();
            self.hidden.extend(hidden.iter().map(|(request, ..)| (request.record, place)));
            self.rows.push(FoldedRow {
                bracket,
                range: TimeRange::new(first.sent, *end),
                hidden: hidden.len(),
                first: first.record,
            });
        }
    }

    /// The row in which a request is folded, by the record of its sending, with its place among all rows.
    pub fn row_of(&self, request: &Record) -> Option<(usize, FoldedRow)> {
        let found = self.hidden.binary_search_by_key(&request.number, |(record, _)| *record);
        let (_, place) = self.hidden[found.ok()?];
        Some((place, self.rows[place]))
    }

    /// Whether a request, by the record of its sending, is not drawn by itself.
    pub(super) fn hides(&self, request: RecordNo) -> bool {
        self.hidden.binary_search_by_key(&request, |(record, _)| *record).is_ok()
    }

    /// Whether a client has a bracket of refused requests.
    pub(super) fn refuses(&self, client: ProcessId) -> bool {
        self.rows
            .iter()
            .any(|row| row.bracket.client == client && row.bracket.result == Repeated::Refused)
    }
}

/// Draws the brackets for which `across` returns a position in the current lane.
pub(super) fn draw(
    canvas: &mut Canvas<'_>,
    name: &str,
    across: impl Fn(&Canvas<'_>, &FoldedRow) -> Option<Px>,
) {
    let brackets = |terse| -> Vec<_> {
        let rows = canvas.folds.rows.iter();
        rows.filter_map(|row| bracket(canvas.frame, row, across(canvas, row)?, terse)).collect()
    };
    let preferred = brackets(canvas.metrics.terse);
    let collide = preferred.windows(2).any(|pair| pair[0].0.overlaps(pair[1].0));
    let mut pills = Vec::new();
    for (pill, mut figure) in if collide { brackets(true) } else { preferred } {
        // Requests to several nodes yield coinciding brackets, which need only one button.
        if pills.iter().any(|other| pill.overlaps(*other)) {
            figure.shapes.truncate(1);
        }
        pills.push(pill);
        canvas.placer.block(pill);
        canvas.add(Depth::Folds, figure.test_id(format!("fold-{name}")));
    }
}

/// Returns the area of a bracket's button, and the bracket.
fn bracket(frame: &Frame, row: &FoldedRow, across: Px, terse: bool) -> Option<(Area, Figure)> {
    let middle = frame.area(row.range, (across, across))?.middle();
    let what = match row.bracket.result {
        Repeated::Refused => "requests refused",
        Repeated::Renewed => "renewals",
        Repeated::RenewalLost => "renewals lost",
        Repeated::Written => "writes accepted",
    };
    let (long, look) = (format!("{} more {what}", row.hidden), Look::of(row.bracket.client));
    let fits = frame.plot().x + Font::LABEL.width(&long).half() <= middle.x;
    let text = if terse || !fits { &format!("+{}", row.hidden) } else { &long };
    let pill = Area::centered(middle, Font::LABEL.width(text) + px(18), px(20));
    let figure = Figure::new(vec![
        Shape::lines([frame.line(row.range, across)], look.stroke().with("m")),
        Shape::rounded(pill, px(10), look.stroke()),
        Label::centered(text, middle, Tone::Holder(look.hue)).into(),
    ]);
    let title = format!("{long}, one after the other. Click to see each.");
    Some((pill, figure.class("fold").subject(Subject::Fold(row.bracket)).title(title)))
}

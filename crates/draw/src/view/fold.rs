//! Folds consecutive requests of the same kind and result into one bracket.
//!
//! A bracket is a line that spans the hidden requests, with a button that expands them.

use std::collections::BTreeMap;

use leaseline::report::Report;
use leaseline::sim::id::{ProcessId, RecordId};
use leaseline::sim::kernel::LossCause;
use leaseline::sim::protocol::{Outcome, Payload, RequestKind};
use leaseline::sim::sort::SortCompact as _;
use leaseline::sim::time::{Duration, Instant, TimeRange};
use leaseline::trace::history::{History, Message, Operation};
use leaseline::trace::{Record, Trace};

use super::{
    Appearance, Area, Canvas, Depth, Figure, Folding, Font, Frame, Label, Px, Shape, Sign, Span,
    Subject, Tone, px, size,
};

/// The shortest series that is folded.
const MIN_SERIES_LEN: usize = 4;

/// The result shared by all requests in a fold.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum FoldKind {
    /// The lock service denied the requests.
    Denied,
    /// The lease was renewed.
    Renewed,
    /// The renewals were lost in a partition.
    RenewalLost,
    /// The resource accepted the writes.
    Written,
}

/// The key that identifies a bracket's requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Bracket {
    /// The sender.
    pub client: ProcessId,
    /// The recipient.
    pub to: ProcessId,
    /// The result of each request.
    pub result: FoldKind,
}

/// A series of requests drawn as one bracket.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fold {
    /// The sender, recipient and result.
    pub bracket: Bracket,
    /// The time from the first hidden request until the last one completes.
    pub(crate) range: TimeRange,
    /// The number of hidden requests.
    pub hidden_count: usize,
    /// The record of the first hidden request.
    pub(super) first_request: RecordId,
}

/// The result of [`Folds::find`].
#[derive(Clone, Copy, Debug)]
pub struct FoldMatch {
    /// The position among all folds, which identifies the fold.
    pub index: usize,
    /// The fold that hides the request.
    pub fold: Fold,
}

/// All folds of a run.
#[derive(Debug, Default)]
pub struct Folds {
    /// The hidden requests, sorted by record.
    hidden: Vec<HiddenRequest>,
    folds: Vec<Fold>,
    /// The bracket that the user has expanded.
    expanded: Option<Bracket>,
}

#[derive(Debug)]
struct HiddenRequest {
    sent_record: RecordId,
    fold_index: usize,
}

/// A request that can be folded.
#[derive(Clone, Copy)]
struct Exchange<'a> {
    request: &'a Message,
    result: FoldKind,
    /// The time at which the response arrived or the request was lost.
    completed_at: Instant,
}

/// A client's latest requests of one kind to one recipient, which all had the same result.
struct Series<'a> {
    kind: RequestKind,
    to: ProcessId,
    exchanges: Vec<Exchange<'a>>,
}

/// Decides which requests can be folded.
struct Classifier<'a> {
    history: &'a History,
    report: &'a Report,
    /// Responses, sorted by the record of their request.
    responses: Vec<(RecordId, &'a Message)>,
    /// The first write that each request caused, by the record of the request.
    writes: BTreeMap<RecordId, &'a Operation>,
    /// The lowest latency seen on each link.
    min_latency: BTreeMap<(ProcessId, ProcessId), Duration>,
    /// Requests that the verdict's explanation refers to. These are never folded.
    cited_requests: Vec<RecordId>,
    folding: Folding,
}

impl<'a> Classifier<'a> {
    fn new(trace: &Trace, report: &'a Report, folding: Folding) -> Self {
        let history = &report.history;
        let mut responses: Vec<_> = history
            .messages
            .iter()
            .filter_map(|message| Some((message.in_reply_to?, message)))
            .collect();
        responses.sort_compact_by_key(|(request, _)| *request);

        let request_id =
            |record| trace.originating_request(trace.get(record)).map(|request| request.number);
        let cited_requests =
            report.chain.iter().filter_map(|link| request_id(link.record)).collect();

        let mut min_latency = BTreeMap::new();
        for message in &history.messages {
            if let Some(latency) = latency(message) {
                let min = min_latency.entry((message.from, message.to)).or_insert(latency);
                *min = latency.min(*min);
            }
        }

        let mut writes = BTreeMap::new();
        for write in &history.writes {
            if let Some(request) = write.sent_record {
                writes.entry(request).or_insert(write);
            }
        }
        Self { history, report, responses, writes, min_latency, cited_requests, folding }
    }

    /// Returns whether a message was as fast as the fastest one on its link.
    fn is_on_time(&self, message: &Message) -> bool {
        latency(message).as_ref() == self.min_latency.get(&(message.from, message.to))
    }

    /// Returns whether `next` belongs in the same bracket as `last`. It does not if the bracket
    /// would span a pause or a crash of the sender, or a write that failed at the recipient.
    fn continues(&self, last: Exchange<'_>, next: Exchange<'_>) -> bool {
        let range = TimeRange::new(last.request.sent_at, next.completed_at);
        last.result == next.result
            && !self.is_interrupted(next.request.from, range)
            && !self.has_failed_write(next.request.to, range)
    }

    fn is_interrupted(&self, client: ProcessId, range: TimeRange) -> bool {
        let pauses = self.history.pauses_of(client).map(|pause| pause.range);
        let outages = self.history.outages_of(client).map(|outage| outage.range);
        pauses.chain(outages).any(|gap| gap.from < range.to && range.from < gap.to)
    }

    fn has_failed_write(&self, resource: ProcessId, range: TimeRange) -> bool {
        let writes = &self.history.writes;
        let first = writes.partition_point(|write| write.decided_at < range.from);
        writes[first..]
            .iter()
            .take_while(|write| write.decided_at < range.to)
            .filter(|write| write.resource == resource)
            .any(|write| Sign::from_operation(self.report, write) != Sign::Accepted)
    }

    fn first_response(&self, request: &Message) -> Option<&'a Message> {
        let index = self.responses.partition_point(|(id, _)| *id < request.record);
        let &(id, response) = self.responses.get(index)?;
        (id == request.record).then_some(response)
    }

    /// Returns whether a request caused a write that was neither harmful, stale nor late.
    fn is_uneventful_write(&self, request: &Message) -> bool {
        self.writes.get(&request.record).is_some_and(|write| {
            self.report.harm(write.record).is_none() && !write.stale && !write.late
        })
    }

    /// Returns a request's result, or `None` if the request must be drawn individually.
    fn classify(&self, request: &'a Message) -> Option<Exchange<'a>> {
        if !request.duplicates.is_empty() || self.cited_requests.contains(&request.record) {
            return None;
        }
        let folds_all_kinds = self.folding != Folding::Denials;
        let arrival = request.arrival?;
        if let Some(cause) = arrival.loss {
            // Only renewals lost in a partition are folded. Any other lost request stays visible.
            let is_cut = cause == LossCause::Partition && folds_all_kinds;
            let is_renewal = request.name.kind == RequestKind::Renew;
            let lost =
                Exchange { request, result: FoldKind::RenewalLost, completed_at: arrival.at };
            return (is_cut && is_renewal).then_some(lost);
        }

        // A request is folded only if its response arrived.
        let response = self.first_response(request)?;
        let completed_at = response.arrival.filter(|arrival| arrival.loss.is_none())?.at;
        let result = match (&response.payload, request.name.kind) {
            (Payload::Denied { .. }, RequestKind::Acquire) => FoldKind::Denied,
            // Any other refusal, such as that of a renewal, stays visible.
            (Payload::Denied { .. } | Payload::Vote { grant: None }, _) => return None,
            (_, RequestKind::Renew) if folds_all_kinds => FoldKind::Renewed,
            (Payload::WriteResponse { outcome: Outcome::Accepted, .. }, _)
                if folds_all_kinds && self.is_uneventful_write(request) =>
            {
                FoldKind::Written
            }
            _ => return None,
        };
        let is_on_time = self.is_on_time(request) && self.is_on_time(response);
        is_on_time.then_some(Exchange { request, result, completed_at })
    }
}

fn latency(message: &Message) -> Option<Duration> {
    Some(message.arrives_at?.since(message.sent_at))
}

impl FoldKind {
    const ALL: [Self; 4] = [Self::Denied, Self::Renewed, Self::RenewalLost, Self::Written];
}

impl Bracket {
    /// Serializes the key for the `data-fold` attribute.
    pub(crate) fn encode(&self) -> String {
        let result = FoldKind::ALL.iter().position(|kind| *kind == self.result);
        format!("{} {} {}", self.client.0, self.to.0, result.unwrap_or_default())
    }

    /// Parses a bracket from its attribute in the rendered SVG.
    pub fn parse(text: &str) -> Option<Self> {
        let mut parts = text.split(' ').map(|part| part.parse::<u8>().ok());
        let mut next = || parts.next().flatten();
        let client = ProcessId(next()?);
        let to = ProcessId(next()?);
        let result = *FoldKind::ALL.get(usize::from(next()?))?;
        Some(Self { client, to, result })
    }
}

impl Folds {
    /// Finds series of requests with the same result. The first request of a series stays visible,
    /// as do the last write and any request that the verdict's explanation refers to. A pause, a
    /// crash or a failure ends a series.
    pub fn new(trace: &Trace, report: &Report, folding: Folding) -> Self {
        let expanded = if let Folding::Except(bracket) = folding { Some(bracket) } else { None };
        let mut folds = Self { expanded, ..Self::default() };
        if folding == Folding::Nothing {
            return folds;
        }

        let classifier = Classifier::new(trace, report, folding);
        for client in 0..report.history.clients.len() {
            folds.add_client(&classifier, ProcessId(client as u8));
        }
        folds.hidden.sort_compact_by_key(|hidden| hidden.sent_record);
        folds
    }

    /// Splits a client's requests into series and folds each of them.
    fn add_client(&mut self, classifier: &Classifier<'_>, client: ProcessId) {
        // Renewals interleave with writes, so track one series per kind and recipient.
        let mut open_series: Vec<Series<'_>> = Vec::new();
        let messages = classifier.history.messages.iter();
        for request in messages.filter(|message| message.from == client && !message.name.reply) {
            let kind = request.name.kind;
            let to = request.to;
            let known =
                open_series.iter().position(|series| series.kind == kind && series.to == to);
            let index = known.unwrap_or_else(|| {
                open_series.push(Series { kind, to, exchanges: Vec::new() });
                open_series.len() - 1
            });
            let exchanges = &mut open_series[index].exchanges;

            let exchange = classifier.classify(request);
            let continues = match (exchanges.last(), exchange) {
                (Some(&last), Some(next)) => classifier.continues(last, next),
                _ => false,
            };
            if !continues {
                self.add_series(exchanges);
                exchanges.clear();
            }
            // A request that cannot be folded starts no new series.
            exchanges.extend(exchange);
        }
        for series in &open_series {
            self.add_series(&series.exchanges);
        }
    }

    /// Folds a finished series, unless it is too short or the user has expanded it.
    fn add_series(&mut self, exchanges: &[Exchange<'_>]) {
        let [Exchange { request, result, .. }, rest @ ..] = exchanges else { return };
        let bracket = Bracket { client: request.from, to: request.to, result: *result };
        // The first request stays visible, and so does the last of a series of writes.
        let hidden = match rest {
            [earlier @ .., _last_write] if *result == FoldKind::Written => earlier,
            _ => rest,
        };
        // The first request counts toward the length.
        if self.expanded == Some(bracket) || hidden.len() + 1 < MIN_SERIES_LEN {
            return;
        }
        let [first, .., last] = hidden else { return };

        let fold_index = self.folds.len();
        for exchange in hidden {
            self.hidden.push(HiddenRequest { sent_record: exchange.request.record, fold_index });
        }
        self.folds.push(Fold {
            bracket,
            range: TimeRange::new(first.request.sent_at, last.completed_at),
            hidden_count: hidden.len(),
            first_request: first.request.record,
        });
    }

    /// Returns the fold that hides a request, given its send record.
    pub fn find(&self, request: &Record) -> Option<FoldMatch> {
        let index = self.fold_index(request.number)?;
        Some(FoldMatch { index, fold: self.folds[index] })
    }

    /// Iterates over all folds, client by client.
    pub(super) fn iter(&self) -> impl Iterator<Item = &Fold> {
        self.folds.iter()
    }

    /// Returns whether a request is folded, given its send record.
    pub(super) fn hides(&self, request: RecordId) -> bool {
        self.fold_index(request).is_some()
    }

    fn fold_index(&self, request: RecordId) -> Option<usize> {
        let position = self.hidden.binary_search_by_key(&request, |hidden| hidden.sent_record);
        position.ok().map(|position| self.hidden[position].fold_index)
    }

    /// Returns whether a client has a bracket of denied requests.
    pub(super) fn has_denials(&self, client: ProcessId) -> bool {
        self.folds
            .iter()
            .any(|fold| fold.bracket.client == client && fold.bracket.result == FoldKind::Denied)
    }
}

/// A fold and the position of its bracket across the time axis.
pub(super) struct PlacedFold {
    pub fold: Fold,
    pub across: Px,
}

/// Draws the brackets of the current lane, whose `name` becomes part of their test id.
pub(super) fn draw(canvas: &mut Canvas<'_>, name: &str, folds: &[PlacedFold]) {
    let frame = canvas.frame;
    let lay_out = |wording| -> Vec<BracketLayout> {
        let bracket =
            |placed: &PlacedFold| BracketLayout::new(frame, &placed.fold, placed.across, wording);
        folds.iter().filter_map(bracket).collect()
    };
    let mut brackets = lay_out(if canvas.metrics.terse { Wording::Terse } else { Wording::Full });
    // If any two neighboring buttons collide, all of them get the short text.
    if brackets.windows(2).any(|pair| pair[0].button.overlaps(pair[1].button)) {
        brackets = lay_out(Wording::Terse);
    }

    let mut buttons = Vec::new();
    for BracketLayout { button, mut figure } in brackets {
        // Requests to several nodes yield coinciding brackets, which need only one button. The
        // others keep just their line.
        if buttons.iter().any(|other| button.overlaps(*other)) {
            figure.shapes.truncate(1);
        }
        buttons.push(button);
        canvas.placer.block(button);
        canvas.add(Depth::Folds, figure.test_id(format!("fold-{name}")));
    }
}

/// The text on a bracket's button.
#[derive(Clone, Copy, PartialEq)]
enum Wording {
    /// "4 more renewals", if that fits into the drawing.
    Full,
    /// "+4".
    Terse,
}

struct BracketLayout {
    button: Area,
    /// The line, followed by the button and its text.
    figure: Figure,
}

impl BracketLayout {
    /// Lays out the bracket of a fold, or returns `None` if the fold is out of view.
    fn new(frame: &Frame, fold: &Fold, across: Px, wording: Wording) -> Option<Self> {
        const BUTTON_HEIGHT: Px = px(20);

        let middle = frame.area(fold.range, Span::at(across))?.middle();
        let noun = match fold.bracket.result {
            FoldKind::Denied => "requests denied",
            FoldKind::Renewed => "renewals",
            FoldKind::RenewalLost => "renewals lost",
            FoldKind::Written => "writes accepted",
        };
        let long = format!("{} more {noun}", fold.hidden_count);
        let short = format!("+{}", fold.hidden_count);
        let extent = Span::around(middle.x, Font::LABEL.width(&long).half());
        let fits = frame.plot().x <= extent.start && extent.end + size::GAP_L <= frame.size.x;
        let text = if wording == Wording::Full && fits { &long } else { &short };

        let appearance = Appearance::for_client(fold.bracket.client);
        let button =
            Area::centered(middle, Font::LABEL.width(text) + size::GAP_L * 2, BUTTON_HEIGHT);
        let shapes = vec![
            Shape::lines([frame.line(fold.range, across)], appearance.stroke().with("m")),
            Shape::rounded(button, BUTTON_HEIGHT.half(), appearance.stroke()),
            Label::centered(text, middle, Tone::Holder(appearance.hue)).into(),
        ];
        let figure = Figure::new(shapes)
            .class("fold")
            .subject(Subject::Fold(fold.bracket))
            .title(format!("{long} in a row. Click to expand."));
        Some(Self { button, figure })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view::tests::{run_json, tenths};

    /// Returns the folds of a client that renews every second and pauses at 8.5 s.
    fn folds(pause: &str) -> Vec<Fold> {
        let run = run_json(&format!(
            r#"{{"leaseline":1,"until":"30s","service":{{"ttl":"10s"}},"clients":[{{"name":"A",
            "lease":{{"renew_every":"1s","loss_detection":"never"}},
            "steps":[{{"acquire":{{}}}},{{"work":"30s"}}],
            "pauses":[{{"at":"8.5s","for":"{pause}"}}]}}]}}"#
        ));
        Folds::new(&run.trace, &run.report, Folding::Repeats).folds
    }

    #[test]
    fn a_pause_splits_a_bracket() {
        let [before, after] = folds("3s")[..] else { panic!("expected two brackets") };
        assert!(before.range.to <= tenths(85) && tenths(115) <= after.range.from);
    }

    #[test]
    fn denied_renewals_are_not_folded() {
        let results: Vec<_> = folds("12s").iter().map(|fold| fold.bracket.result).collect();
        assert_eq!(results, [FoldKind::Renewed]);
    }
}

//! Finds series of requests of the same kind and result. The list of events shows each as one row,
//! and they do not count toward the size of a drawing.

use std::collections::BTreeMap;

use leaseline_engine::report::Report;
use leaseline_engine::sim::id::{ProcessId, RecordId};
use leaseline_engine::sim::kernel::LossCause;
use leaseline_engine::sim::protocol::{Outcome, Payload, RequestKind};
use leaseline_engine::sim::sort::SortCompact as _;
use leaseline_engine::sim::time::{Duration, Instant, TimeRange};
use leaseline_engine::trace::history::{History, Message, Operation};
use leaseline_engine::trace::{Record, Trace};

use crate::view::geometry::shape::Sign;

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

/// The key that identifies a fold's requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Bracket {
    /// The sender.
    pub client: ProcessId,
    /// The recipient.
    pub to: ProcessId,
    /// The result of each request.
    pub result: FoldKind,
}

/// A series of requests that count as one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fold {
    /// The sender, recipient and result.
    pub bracket: Bracket,
    /// The number of hidden requests.
    pub hidden_count: usize,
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
    /// Requests behind the report's key records. These are never folded.
    cited_requests: Vec<RecordId>,
}

impl<'a> Classifier<'a> {
    fn new(trace: &Trace, report: &'a Report) -> Self {
        let history = &report.history;
        let mut responses: Vec<_> = history
            .messages
            .iter()
            .filter_map(|message| Some((message.in_reply_to?, message)))
            .collect();
        responses.sort_compact_by_key(|(request, _)| *request);

        let request_id = |record| trace.originating_request(record).map(|request| request.number);
        let cited_requests = report.key_records.iter().filter_map(request_id).collect();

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
        Self { history, report, responses, writes, min_latency, cited_requests }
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
        let arrival = request.arrival?;
        if let Some(cause) = arrival.loss {
            // Only renewals lost in a partition are folded. Any other lost request stays visible.
            let is_cut = cause == LossCause::Partition;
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
            (_, RequestKind::Renew) => FoldKind::Renewed,
            (Payload::WriteResponse { outcome: Outcome::Accepted, .. }, _)
                if self.is_uneventful_write(request) =>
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

impl Folds {
    /// Finds series of requests with the same result. The first request of a series stays visible,
    /// as do the last write and any request behind the report's key records. A pause, a
    /// crash or a failure ends a series.
    pub fn new(trace: &Trace, report: &Report) -> Self {
        let mut folds = Self::default();
        let classifier = Classifier::new(trace, report);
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

    /// Folds a finished series, unless it is too short.
    fn add_series(&mut self, exchanges: &[Exchange<'_>]) {
        let [Exchange { request, result, .. }, rest @ ..] = exchanges else { return };
        let bracket = Bracket { client: request.from, to: request.to, result: *result };
        // The first request stays visible, and so does the last of a series of writes.
        let hidden = match rest {
            [earlier @ .., _last_write] if *result == FoldKind::Written => earlier,
            _ => rest,
        };
        // The first request counts toward the length.
        if hidden.len() + 1 < MIN_SERIES_LEN {
            return;
        }

        let fold_index = self.folds.len();
        for exchange in hidden {
            self.hidden.push(HiddenRequest { sent_record: exchange.request.record, fold_index });
        }
        self.folds.push(Fold { bracket, hidden_count: hidden.len() });
    }

    /// Returns the fold that hides a request, given its send record.
    pub fn find(&self, request: &Record) -> Option<FoldMatch> {
        let index = self.fold_index(request.number)?;
        Some(FoldMatch { index, fold: self.folds[index] })
    }

    fn fold_index(&self, request: RecordId) -> Option<usize> {
        let position = self.hidden.binary_search_by_key(&request, |hidden| hidden.sent_record);
        position.ok().map(|position| self.hidden[position].fold_index)
    }
}

//! The drawing in words, for screen readers.

use super::StageProps;
use crate::app::describe::{self, contents, typeset};
use crate::app::explanation::event::{EventKind, Row};
use crate::app::run::Run;
use leaseline_draw::Shared;
use leaseline_draw::part::part;
use leaseline_draw::view::{Scene, story_range};
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::sort::SortCompact as _;
use leaseline_engine::sim::time::{Instant, TimeRange};
use leaseline_engine::trace::Role;
use yew::prelude::*;

/// The most events to list. The event table has the rest.
const MAX_EVENTS: usize = 200;

/// The part of a run that a drawing shows.
#[derive(Clone, PartialEq)]
pub(super) struct Transcript {
    run: Shared<Run>,
    until: Instant,
    lanes: Vec<ProcessId>,
}

/// A period in which a client wrongly believes that it is the only holder.
struct Mistake {
    range: TimeRange,
    text: String,
}

/// One entry in the list of events.
struct Line {
    at: Instant,
    text: String,
}

impl Transcript {
    pub(super) fn new(props: &StageProps, scene: &Scene) -> Self {
        Self {
            run: props.shown.run().clone(),
            until: scene.frame.until.min(scene.frame.scale.range().to),
            lanes: scene.lanes.iter().map(|lane| lane.process).collect(),
        }
    }

    fn rows(&self) -> impl Iterator<Item = &Row> {
        let info = &self.run.plan.run_info;
        // The nodes of a lock service share one lane.
        let is_drawn = |process| {
            self.lanes.contains(&process)
                || (info.group.is_none() && info.role(process) == Role::Service)
        };
        // A folded row would tell of repeats that are still to come.
        let is_partial = self.until < story_range(&self.run).to;
        let rows = self
            .run
            .visible_events(false)
            .rows
            .iter()
            .filter(move |row| !(is_partial && row.is_fold))
            .filter(|row| !is_plain_message(row));
        rows.take_while(|row| row.at <= self.until).filter(move |row| is_drawn(row.process))
    }

    /// Describes the last instant at or before `at` at which anything happened.
    pub(super) fn event_before(&self, at: Instant) -> Option<AttrValue> {
        let last = self.rows().take_while(|row| row.at <= at).last()?.at;
        let texts: Vec<_> =
            self.rows().filter(|row| row.at == last).map(|row| self.text(row)).collect();
        let beliefs = self.mistakes().into_iter().filter(|mistake| mistake.range.contains(at));
        let texts: Vec<_> = texts.into_iter().chain(beliefs.map(|mistake| mistake.text)).collect();
        Some(texts.join("; ").into())
    }

    /// Returns the periods in which a client is wrong about the lock, which no event tells of.
    fn mistakes(&self) -> Vec<Mistake> {
        let info = &self.run.plan.run_info;
        let report = &self.run.report;
        let unaware = report.history.beliefs().filter_map(|belief| {
            let grant = report.history.grant(belief.grant)?;
            let ended_at = grant.ended_at().filter(|at| belief.range.contains(*at))?;
            let text = format!("{} still thinks it holds the lock", info.name(grant.client));
            Some(Mistake { range: TimeRange::new(ended_at, belief.range.to), text })
        });
        let overlaps = report.overlaps.iter().map(|overlap| {
            let names: Vec<_> = overlap.clients.iter().map(|client| info.name(*client)).collect();
            let quantifier = if names.len() == 2 { "both" } else { "all" };
            let text = format!("{} {quantifier} think they hold the lock", describe::list(&names));
            Mistake { range: overlap.range, text }
        });
        unaware.chain(overlaps).filter(|mistake| mistake.range.from <= self.until).collect()
    }

    /// Describes a row, with what the drawing shows of a read or a write: the data, and any harm.
    fn text(&self, row: &Row) -> String {
        let report = &self.run.report;
        let mut text = row.text.clone();
        let mut operations = report.history.writes.iter().chain(&report.history.reads);
        let records = row.first_record..=row.last_record;
        if !row.is_fold
            && let Some(operation) =
                operations.find(|it| it.resource == row.process && records.contains(&it.record))
        {
            if let Some(harm) = report.harm(operation.record) {
                text += &format!(" ({})", harm.cost);
            }
            if self.run.plan.run_info.keeps_one_value(row.process) {
                text += &format!(". Data: {}", contents(&self.run, row.process, row.at));
            }
        }
        typeset(&text)
    }
}

/// Returns whether a row only tells of a message on its way. Its effect has a row of its own.
fn is_plain_message(row: &Row) -> bool {
    row.kinds == [EventKind::Messages] && !row.has_decision
}

/// Renders the events in order. The list keeps still while the drawing `is_moving`.
#[hook]
pub(super) fn use_transcript(current: &Transcript, is_moving: bool) -> Html {
    let settled = use_mut_ref(|| current.clone());
    if !is_moving {
        settled.replace(current.clone());
    }
    part(settled.borrow().clone(), list)
}

fn list(transcript: &Transcript) -> Html {
    let time = transcript.run.plan.run_info.time;
    let omitted = transcript.rows().skip(MAX_EVENTS).count();
    let rows = transcript.rows().take(MAX_EVENTS);
    let mut lines: Vec<_> =
        rows.map(|row| Line { at: row.at, text: transcript.text(row) }).collect();
    let mistakes = transcript.mistakes().into_iter().take(MAX_EVENTS);
    lines.extend(mistakes.map(|Mistake { range, text }| Line { at: range.from, text }));
    lines.sort_compact_by_key(|line| line.at);
    html! {
        <ol class="hidden" aria-label="Events in the drawing" data-testid="transcript">
            for Line { at, text } in lines {
                <li>{ format!("At {}: {text}.", time.instant(at)) }</li>
            }
            if omitted > 0 { <li>{ format!("And {omitted} more.") }</li> }
        </ol>
    }
}

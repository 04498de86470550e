//! The drawing in words, for screen readers.

use super::StageProps;
use crate::app::Run;
use crate::app::describe::typeset;
use crate::app::explanation::event::Row;
use leaseline::sim::id::ProcessId;
use leaseline::sim::time::Instant;
use leaseline::trace::Role;
use leaseline_draw::Shared;
use leaseline_draw::part::part;
use leaseline_draw::view::{Scene, story_range};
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
        let rows = self.run.visible_events(is_partial).rows.iter();
        rows.take_while(|row| row.at <= self.until).filter(move |row| is_drawn(row.process))
    }

    /// Returns the last event at or before `at`.
    pub(super) fn event_before(&self, at: Instant) -> Option<AttrValue> {
        self.rows().take_while(|row| row.at <= at).last().map(|row| typeset(&row.text).into())
    }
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
    html! {
        <ol class="hidden" aria-label="Events in the drawing" data-testid="transcript">
            for row in transcript.rows().take(MAX_EVENTS) {
                <li>{ format!("At {}: {}.", time.instant(row.at), typeset(&row.text)) }</li>
            }
            if omitted > 0 { <li>{ format!("And {omitted} more.") }</li> }
        </ol>
    }
}

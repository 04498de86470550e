//! The comparison run, shown as outlines in the timeline and as a second timeline below it.

use crate::app::{ComparedRun, Run, ShownScenario, differing_writes};
use crate::ui::explanation::verdict;
use crate::ui::timeline::StageProps;
use leaseline::sim::id::RecordId;
use leaseline::sim::time::Instant;
use leaseline_draw::Shared;
use leaseline_draw::part::part;
use leaseline_draw::render::{TimelineProps, timeline};
use leaseline_draw::view::SceneOptions;
use leaseline_draw::view::{Layout, OriginalOverlay, Scene};
use std::rc::Rc;
use yew::prelude::*;

/// Returns outlines of the other run where it differs from the current one.
#[hook]
pub(super) fn use_outlines(
    props: &StageProps,
    scene: &Rc<Scene>,
    layout: Layout,
) -> Rc<OriginalOverlay> {
    let outlined = props.compared.as_ref().as_ref().map(|other| other.run.clone());
    // Neither the outlined run nor the layout changes during a drag, so this scene is built once.
    let other = use_memo((outlined.clone(), layout), |(outlined, layout)| {
        outlined.as_ref().map(|run| Scene::new(run, layout))
    });
    let inputs = (props.shown.clone(), outlined.clone(), layout);
    let scene = scene.clone();
    use_memo(inputs, move |inputs: &(Shared<ShownScenario>, Option<Shared<Run>>, Layout)| {
        let (Some(run), Some(other)) = (&inputs.1, other.as_ref()) else {
            return OriginalOverlay::default();
        };
        let (_, theirs) = differing_writes(&inputs.0.run().report, &run.report);
        OriginalOverlay::new(&scene, other, &records(run, theirs))
    })
}

/// Returns the record ids of the writes at `indices`.
fn records(run: &Run, indices: Vec<usize>) -> Vec<RecordId> {
    indices.into_iter().map(|index| run.report.history.writes[index].record).collect()
}

/// The other run's scene and two lists of writes whose outcomes differ between the runs: first the
/// current run's records, then the other run's.
pub(super) type Comparison = (Rc<Scene>, Rc<Vec<RecordId>>, Rc<Vec<RecordId>>);

/// Lays out the other run and finds the writes whose outcomes differ.
pub(super) fn lay_out_comparison(
    run: &Run,
    other: &ComparedRun,
    layout: &Layout,
    now: Option<Instant>,
) -> Comparison {
    let (ours, theirs) = differing_writes(&run.report, &other.run.report);
    let now = now.unwrap_or(other.run.plan.until());
    let scene = Rc::new(Scene::at(&other.run, now, layout, SceneOptions::default()));
    (scene, Rc::new(records(run, ours)), Rc::new(records(&other.run, theirs)))
}

/// Renders the other run and its verdict on the same time axis.
pub(super) fn comparison_view(
    compared: &ComparedRun,
    comparison: &Comparison,
    props: &StageProps,
) -> Html {
    let (scene, _, differing) = comparison;
    let picture = TimelineProps {
        playhead: props.playhead,
        differing: differing.clone(),
        ..TimelineProps::picture(scene.clone(), "beside")
    };
    html! {
        <section class="beside" aria-label={compared.title.clone()} data-testid="beside">
            <h3>{ &compared.title }</h3>
            <div class={classes!(props.now.is_some().then_some("is-later"))}>{ part(compared.run.clone(), verdict) }</div>
            { part(picture, timeline) }
        </section>
    }
}

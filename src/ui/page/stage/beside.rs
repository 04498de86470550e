//! Another run, in outlines inside the drawing and as a drawing of its own below.

use crate::app::{Compared, Run, Shown, differing};
use crate::ui::page::stage::StageProps;
use crate::ui::panel::verdict;
use leaseline::id::RecordNo;
use leaseline_draw::Shared;
use leaseline_draw::part::part;
use leaseline_draw::render::{TimelineProps, timeline};
use leaseline_draw::view::{Layout, OriginalOverlay, Scene};
use std::rc::Rc;
use yew::prelude::*;

/// The outlines of the other run, as far as it differs from what is drawn.
#[hook]
pub(super) fn use_outlines(
    props: &StageProps,
    scene: &Rc<Scene>,
    layout: Layout,
) -> Rc<OriginalOverlay> {
    // During a drag neither this run nor the layout changes, so it is laid out once.
    let other = use_memo((props.outlined.clone(), layout), |(outlined, layout)| {
        outlined.as_ref().map(|run| Scene::new(run, layout))
    });
    let marks_decisions = props.lesson.is_none();
    let drawn = (props.shown.clone(), props.outlined.clone(), layout);
    let scene = scene.clone();
    use_memo(drawn, move |drawn: &(Shared<Shown>, Option<Shared<Run>>, Layout)| {
        let (Some(run), Some(other)) = (&drawn.1, other.as_ref()) else {
            return OriginalOverlay::default();
        };
        let (_, there) = differing(&drawn.0.run().report, &run.report);
        let there = if marks_decisions { there } else { Vec::new() };
        OriginalOverlay::new(&scene, other, &records(run, there))
    })
}

/// The records of some writes of a run.
fn records(run: &Run, places: Vec<usize>) -> Vec<RecordNo> {
    places.into_iter().map(|place| run.report.history.writes[place].record).collect()
}

/// The other run's drawing, and the decisions that differ: here and there.
pub(super) type Beside = (Rc<Scene>, Rc<Vec<RecordNo>>, Rc<Vec<RecordNo>>);

/// Lays out the other run and finds the decisions that differ.
pub(super) fn beside(run: &Run, other: &Compared, layout: &Layout) -> Option<Beside> {
    let (here, there) = differing(&run.report, &other.run.report);
    let drawn = Rc::new(Scene::new(&other.run, layout));
    Some((drawn, Rc::new(records(run, here)), Rc::new(records(&other.run, there))))
}

/// The other run with its verdict, on the same axis.
pub(super) fn run_beside(compared: &Compared, drawn: &Beside, props: &StageProps) -> Html {
    let (scene, _, differing) = drawn;
    let picture = TimelineProps {
        playhead: Some(props.playhead),
        hides_future: props.playing,
        differing: differing.clone(),
        ..TimelineProps::picture(scene.clone(), "beside")
    };
    html! {
        <section class="beside" aria-label={compared.title.clone()} data-testid="beside">
            <h3>{ &compared.title }</h3>
            { part(compared.run.clone(), verdict) }
            { part(picture, timeline) }
        </section>
    }
}

//! The two answers, and the counterexample or the assumptions behind the first.
//!
//! The answers are to "Is the data safe?" and "Does work continue?". A design that can do harm gets
//! a picture of a run that does. A protected one gets the list of assumptions that its protection
//! rests on.

use crate::app::command::Command;
use crate::app::describe;
use crate::app::run::Run;
use crate::app::state::App;
use crate::ui::explanation::headline;
use crate::ui::explorer::Reports;
use crate::ui::timeline::{use_scaled_width, use_width};
use crate::ui::widgets::{RELOAD_ADVICE, click, rating_icon, with_code};
use crate::web;
use leaseline_analysis::explore::TestedAssumption;
use leaseline_design::assessment::{Card, DesignReport, Question};
use leaseline_draw::Shared;
use leaseline_draw::render::{self, TimelineProps, timeline};
use leaseline_draw::view::{Layout, Scene};
use leaseline_engine::Rating;
use leaseline_engine::scenario::Scenario;
use std::rc::Rc;
use yew::prelude::*;

/// Renders a card for each of the two answers. `retry` is present if the worker has failed.
pub(super) fn cards(reports: &Reports, retry: Option<&Callback<()>>, can_edit: bool) -> Html {
    let has_failed = retry.is_some();
    let latest = reports.latest.as_ref().filter(|_| !has_failed);
    let cards = match latest {
        Some(shown) => shown.report.cards(),
        None if has_failed => {
            let sentence = format!("The simulation failed to load or crashed. {RELOAD_ADVICE}");
            placeholders(Rating::Unknown.title(), &sentence)
        }
        None => placeholders("Simulating…", ""),
    };
    let is_outdated = latest.is_some_and(|shown| shown.is_outdated);
    let safety_rating = match latest {
        Some(shown) => Some(shown.report.conclusion.rating),
        None => has_failed.then_some(Rating::Unknown),
    };

    let render = |card: &Card| {
        let extras = if card.question == Question::Safety {
            // The attribute stays empty until the rating describes the current design.
            let keyword = safety_rating.filter(|_| !is_outdated).map_or("", Rating::keyword);
            CardExtras {
                testid: "answer",
                rating: safety_rating,
                answer_attribute: Some(keyword),
                retry,
                ..CardExtras::default()
            }
        } else {
            CardExtras {
                testid: "work-answer",
                needs_link: (can_edit && latest.is_some()).then(|| needs_link(reports)),
                ..CardExtras::default()
            }
        };
        summary_card(card, extras)
    };
    html! {
        <div class={classes!("summaries", is_outdated.then_some("is-outdated"))}>
            { for cards.iter().map(render) }
        </div>
    }
}

/// The parts in which the card about safety differs from the card about availability.
#[derive(Default)]
struct CardExtras<'a> {
    testid: &'static str,
    rating: Option<Rating>,
    /// The value of `data-answer`.
    answer_attribute: Option<&'static str>,
    /// Restarts the worker after a failure.
    retry: Option<&'a Callback<()>>,
    needs_link: Option<Html>,
}

fn summary_card(card: &Card, extras: CardExtras<'_>) -> Html {
    let CardExtras { testid, rating, answer_attribute, retry, needs_link } = extras;
    let is_good = rating == Some(Rating::Protected);
    let class = classes!(
        "card",
        "summary-card",
        card.is_bad.then_some("is-bad"),
        is_good.then_some("is-good")
    );
    let icon = rating.map(|rating| rating_icon(Some(rating), 22)).unwrap_or_default();
    html! {
        <section {class} data-testid={testid} data-answer={answer_attribute}>
            <p class="question">
                { card.question.text() }
                if let Some(link) = needs_link { { link } }
            </p>
            <h2>{ icon }{ describe::typeset(&card.title) }</h2>
            <p>{ with_code(&card.sentence) }</p>
            if let Some(retry) = retry {
                <button type="button" class="button" data-testid="search-again"
                    onclick={retry.reform(|_| ())}>
                    { "Try again" }
                </button>
            }
        </section>
    }
}

/// Renders the link to the fields for the user's needs, which appear with the complete report.
fn needs_link(reports: &Reports) -> Html {
    html! {
        <button type="button" class="link" data-testid="to-needs"
            disabled={reports.complete.is_none()} onclick={|_| focus_first_need()}>
            { "I need…" }
        </button>
    }
}

/// Returns the cards to show while there is no report.
fn placeholders(title: &str, sentence: &str) -> [Card; 2] {
    [Question::Safety, Question::Availability].map(|question| Card {
        question,
        title: title.to_owned(),
        sentence: sentence.to_owned(),
        is_bad: false,
        metric: None,
    })
}

/// Brings the figures into view, and moves the focus to the first need.
fn focus_first_need() {
    if let Some(section) = web::find(".availability") {
        section.scroll_into_view();
    }
    if let Some(field) = web::find(".need input") {
        web::focus(&field);
    }
}

/// Renders the user's harmful run, or how the design breaks, or else what its protection assumes.
pub(super) fn evidence(app: &App, report: &DesignReport, dispatch: &Callback<Command>) -> Html {
    let picture = |heading: &'static str, caption: Option<&str>, scenario: &Scenario, command| {
        html! {
            <section data-testid="counterexample">
                <h2>{ heading }</h2>
                if let Some(caption) = caption { <p>{ caption }</p> }
                <Counterexample onopen={click(dispatch, command)}
                    scenario={Rc::new(scenario.clone())} />
            </section>
        }
    };
    if let Some(incident) = &report.incident {
        return picture("Your run", None, &incident.scenario, Command::EditDesign);
    }
    let conclusion = &report.conclusion;
    if let Some(scenario) = &conclusion.counterexample {
        return picture(
            "How it breaks",
            conclusion.caption.as_deref(),
            scenario,
            app.opening_of(scenario),
        );
    }

    let assumptions = conclusion.assumes.iter().map(|entry| assumption(entry, dispatch));
    html! {
        if !conclusion.assumes.is_empty() {
            <section data-testid="assumes">
                <h2>{ "It assumes that" }</h2>
                <ul class="card rows">{ for assumptions }</ul>
            </section>
        }
    }
}

#[derive(PartialEq, Properties)]
struct CounterexampleProps {
    scenario: Rc<Scenario>,
    onopen: Callback<MouseEvent>,
}

/// The picture of a harmful schedule.
#[component]
fn Counterexample(CounterexampleProps { scenario, onopen }: &CounterexampleProps) -> Html {
    let node = use_node_ref();
    let width = use_width(&node);
    let scaled_width = use_scaled_width(width);
    let layout = Layout::full(scaled_width.unwrap_or(width));
    let class = classes!("stage", scaled_width.map(|_| "is-scaled"));
    // The search has produced this scenario, so it is not expected to fail here.
    let run =
        use_memo(scenario.clone(), |scenario| Run::from_scenario(scenario).ok().map(Shared::new));
    let picture = |run: &Run| {
        let scene = Rc::new(Scene::new(run, &layout));
        timeline(&TimelineProps::picture(scene, "harm"))
    };
    let at_end = None;
    let shows_cost = true;
    html! {
        <figure ref={node} class="card">
            if let Some(run) = &*run {
                { render::summary(run, at_end, shows_cost) }
                <div {class}>{ picture(run) }</div>
                <figcaption>
                    { headline(run) }
                    <button type="button" class="button" data-testid="show-harm" onclick={onopen}>
                        { "Open in the playground" }
                    </button>
                </figcaption>
            }
        </figure>
    }
}

/// Renders an assumption with a button that loads a run in which the assumption fails.
fn assumption(assumption: &TestedAssumption, dispatch: &Callback<Command>) -> Html {
    let sentence = describe::typeset(&assumption.sentence);
    let onclick = assumption.counterexample.clone().map(|scenario| {
        let description = format!("This run breaks the assumption that {sentence}.");
        click(dispatch, Command::OpenWorstCase(Rc::new(scenario), description))
    });
    html! {
        <li data-testid={format!("assumption-{}", assumption.id)}>
            <div>{ &sentence }</div>
            if !assumption.is_simulated {
                <small>{ "Not simulated" }</small>
            } else if onclick.is_none() {
                <small>{ "No example" }</small>
            } else {
                <button type="button" class="button" {onclick}
                    title={assumption.consequence.clone()}
                    aria-label={format!("Show why it matters that {sentence}")}>
                    { "Show why" }
                </button>
            }
        </li>
    }
}

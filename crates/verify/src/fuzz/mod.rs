//! A fuzzer for scenario files, links and figures: every input must end in a result or a clear error.
//!
//! The tests check a fixed range of seeds. `./dev fuzz` checks many more and also detects hangs.

mod mutate;

pub use mutate::input;

use std::rc::Rc;

use fastrand::Rng;
use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::{Budget, Options};
use leaseline_course::judge::{WorkBudget, judge_with_budget, verify_lesson_with_budget};
use leaseline_draw::figure::{FigureError, FigureFile, FigureSource};
use leaseline_draw::pictures::Picture;
use leaseline_draw::view::{Layout, Scene};
use leaseline_engine::report::ReportHeader;
use leaseline_engine::run::compare;
use leaseline_engine::scenario::{Expectation, ViewMode, link, print};
use leaseline_engine::trace::listing;
use leaseline_engine::{Document, Run, Scenario};

/// The number of trace records that the search may simulate per phase.
const EXPLORE_BUDGET: u64 = 2_000;
/// The maximum number of SVG elements in a drawing.
const MAX_DRAWING_ELEMENTS: usize = 30_000;
/// The maximum size of a drawing as an SVG file, in bytes.
const MAX_DRAWING_BYTES: usize = 4 << 20;
/// The factor by which a lesson's searches get less than their usual budget.
const LESSON_BUDGET_DIVISOR: u64 = 1000;
/// The maximum work of judging one attempt, in records: the budget, and the run that exceeds it.
const MAX_JUDGING_WORK: u64 = 750_000;

/// The fuzzer's next action. After a hang or crash, the last action reported is the culprit.
#[derive(Clone, Copy, Debug)]
pub enum Progress<'a> {
    /// Parsing this input.
    Input(&'a str),
    /// Passing the last input to this stage.
    Stage(&'static str),
}

/// Parses, prints, runs, explains, draws and explores the input for `seed`.
///
/// Returns the document, or `None` if the input was rejected with a clear error.
///
/// # Panics
///
/// Panics if the input reveals a bug.
pub fn check(seed: u64, progress: &dyn Fn(Progress<'_>)) -> Option<Document> {
    let stage = |name| progress(Progress::Stage(name));
    let parse = |text: &str| {
        progress(Progress::Input(text));
        if text.starts_with('#') {
            ok_or_check_error(link::decode(text))
        } else {
            ok_or_check_error(Document::parse(text))
        }
    };
    let text = input(seed, |candidate| parse(candidate).is_some());
    let document = parse(&text)?;

    stage("judge");
    assert_judges(&document);
    stage("lesson");
    verify_lesson_with_budget(&document, Budget::QUICK.divided_by(LESSON_BUDGET_DIVISOR));

    // The inverted seed makes these choices independent of those that built the input.
    let rng = &mut Rng::with_seed(!seed);
    let chosen = match rng.choice(&document.variants) {
        Some(variant) if rng.bool() => document.variant(&variant.name).expect("a listed variant"),
        _ => document.clone(),
    };

    let Document { scenario, expect, .. } = chosen.clone();

    stage("print");
    assert_round_trips(&scenario);
    stage("run");
    let run = ok_or_check_error(scenario.run())?;

    stage("explain");
    assert_explains(&run, &expect.unwrap_or_default());
    stage("draw");
    draw_in_random_layouts(rng, &scenario, &run);

    // A search is slow, so only one input in four gets one.
    if rng.u8(..4) == 0 {
        stage("explore");
        explore(&scenario);
    }

    stage("figure");
    let mut svg = assert_figure_round_trips(&chosen, &run)?;
    // Damage the source, since the drawing is never read.
    svg.truncate(svg.find("<title>").expect("a title"));
    mutate::corrupt(rng, &mut svg);
    progress(Progress::Input(&svg));
    ok_or_check_error(FigureSource::find(&svg).and_then(|source| source.parse()));
    Some(document)
}

/// Draws a document and its run as a figure, and returns the file unless it is too large.
///
/// # Panics
///
/// Panics if the file is malformed, or does not open as the same scenario.
pub fn assert_figure_round_trips(document: &Document, run: &Run) -> Option<String> {
    let svg = match FigureFile::new(document).picture(run) {
        Err(FigureError::TooLarge) => return None,
        picture => picture.expect("a valid width").to_svg(),
    };
    roxmltree::Document::parse(&svg).expect("the figure is well-formed");
    let source = FigureSource::find(&svg).expect("the figure has a source");
    let opened = source.parse().expect("the source is valid");
    assert!(opened.scenario == document.scenario, "the figure changed the scenario");
    assert!(source.is_drawn_from(&opened), "a new figure is out of date");
    Some(svg)
}

/// Asserts that the verdict has an explanation, and that no text output of the run panics.
fn assert_explains(run: &Run, expect: &Expectation) {
    let Run { plan, trace, report, warnings, .. } = run;
    assert!(!report.headline.outcome.is_empty(), "the verdict has no explanation");

    report.to_json(&plan.run_info, trace, &ReportHeader { title: "", variant: None, warnings });
    listing(&plan.run_info, trace, &report.history);
    compare(expect, report, &plan.run_info);
}

/// Draws a run in a narrow layout, in which time runs down, and in a wide one.
fn draw_in_random_layouts(rng: &mut Rng, scenario: &Scenario, run: &Run) {
    let narrow_width = rng.u32(320..=480);
    let wide_width = rng.u32(641..=1600);
    for width in [narrow_width, wide_width] {
        let layout = if rng.bool() { Layout::full(width) } else { Layout::minimal(width) };
        let view = if rng.bool() { ViewMode::Simple } else { ViewMode::Detailed };
        assert_draws(scenario, run, &Layout { collapse: rng.bool(), ..layout.with_view(view) });
    }
}

/// Discards an error after checking that its message is printable.
fn ok_or_check_error<T>(result: Result<T, impl ToString>) -> Option<T> {
    if let Err(error) = &result {
        let message = error.to_string();
        assert!(!message.trim().is_empty(), "the error has no message");
        let control = message.lines().find(|line| line.contains(char::is_control));
        assert_eq!(control, None, "the error contains a control character");
    }
    result.ok()
}

fn assert_round_trips(scenario: &Scenario) {
    let parsed = Document::from_value(print(scenario)).expect("a printed scenario parses");
    assert!(parsed.scenario == *scenario, "printing changed the scenario");
    if let Some(link) = ok_or_check_error(link::encode(scenario)) {
        let decoded = link::decode(&link).expect("an encoded link decodes");
        assert!(decoded.scenario == *scenario, "the link changed the scenario");
    }
}

/// Judges the start of a lesson's first task, and returns the feedback if it is not solved.
/// Returns `None` if the document has no task.
///
/// # Panics
///
/// Panics if judging takes too much work.
pub fn assert_judges(document: &Document) -> Option<String> {
    let mut steps = document.lesson.iter().flat_map(|lesson| &lesson.steps);
    let step = steps.find(|step| step.task.is_some())?;
    let mut budget = WorkBudget::task();
    let result = judge_with_budget(step.task.as_ref()?, &step.scenario, None, &mut budget);
    assert!(budget.spent() <= MAX_JUDGING_WORK, "judging took {} records", budget.spent());
    result.err().map(|unmet| unmet.feedback)
}

/// Draws a run, and returns the SVG file.
///
/// # Panics
///
/// Panics if the file is malformed or too large.
pub fn assert_draws(scenario: &Scenario, run: &Run, layout: &Layout) -> String {
    let scene = Scene::new(run, layout);
    let picture = Picture::new(Rc::new(scene), &scenario.title, run.description());
    let playhead = run.report.key_records.last().map(|record| record.at);
    let svg = Picture { playhead, ..picture }.to_svg();
    assert!(svg.len() <= MAX_DRAWING_BYTES, "the drawing has {} bytes", svg.len());
    let tree = roxmltree::Document::parse(&svg).expect("the SVG is well-formed");
    let elements = tree.descendants().filter(roxmltree::Node::is_element).count();
    assert!(elements <= MAX_DRAWING_ELEMENTS, "the drawing has {elements} elements");
    svg
}

fn explore(scenario: &Scenario) {
    let budget = Budget { singles: EXPLORE_BUDGET, pairs: EXPLORE_BUDGET, shards: 1 };
    ok_or_check_error(scenario.explore(Options::default().with_budget(budget)));
}

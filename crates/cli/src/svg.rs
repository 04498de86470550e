//! `leaseline svg`: draws the timeline of a scenario.
//!
//! The result is one picture, or with `--story` a series of slides with one picture per event.

use std::path::{Path, PathBuf};
use std::rc::Rc;

use leaseline::Run;
use leaseline::scenario::{self, Scenario};
use leaseline::sim::time::Instant;
use leaseline_draw::Width;
use leaseline_draw::pictures::{self, Picture, Theme};
use leaseline_draw::view::{SceneOptions, Strip, ViewMode};

use crate::input::{Input, ScenarioArgs, keyword};
use crate::output::{Output, create_directory, write_file};
use crate::{Error, Result};

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    #[command(flatten)]
    input: ScenarioArgs,
    /// The color scheme: `auto` follows the viewer's system setting, `print` is black and white.
    #[arg(long, value_parser = keyword::<Theme>(), default_value = "light")]
    theme: Theme,
    /// With `detailed`, also draw the lock's messages, or Raft's.
    #[arg(long, value_parser = keyword::<ViewMode>(), default_value = "simple")]
    view: ViewMode,
    /// The width on paper (12cm, 120mm, 4.8in, 345pt) or in pixels. Labels are at least 8 pt at
    /// this width.
    /// `slide` draws a 16:9 image that fills a slide.
    #[arg(long, default_value = "1034")]
    width: Width,
    /// Leave out the heading, which states the outcome and the final value of the data.
    #[arg(long, conflicts_with = "story")]
    no_heading: bool,
    /// Add a strip that shows the outcome for every position of the end of the first pause.
    #[arg(long, conflicts_with_all = ["at", "story"])]
    strip: bool,
    /// Hide everything after this time: a duration such as 15.3s, a time of day such as 03:00:07 if
    /// the scenario sets `began`, or `verdict` for the deciding moment.
    #[arg(long, value_name = "TIME", value_parser = parse_playhead)]
    at: Option<Playhead>,
    /// Write to this file instead of standard output.
    #[arg(short, long, value_name = "FILE")]
    output: Option<PathBuf>,
    /// Write a captioned image for each event, and one for the outcome, to this directory: 01.svg,
    /// 02.svg and so on. The images line up, for use on slides.
    #[arg(long, value_name = "DIR", conflicts_with_all = ["at", "output"])]
    story: Option<PathBuf>,
}

/// The position of the playhead.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Playhead {
    Verdict,
    At(Instant),
    TimeOfDay(scenario::Timestamp),
}

impl Playhead {
    /// Converts the position to an instant within the run.
    fn resolve(self, scenario: &Scenario, run: &Run) -> Result<Instant> {
        let at = match self {
            Self::Verdict => run.report.initial_instant(),
            Self::At(at) => at,
            Self::TimeOfDay(time) => {
                const NO_START_TIME: &str = "--at: a time of day requires the scenario to set \
                                             `began`; use an offset from the start, such as 15.3s";
                const TOO_EARLY: &str = "--at: that time is before the start of the run";
                let start = scenario.start_time.ok_or_else(|| Error(NO_START_TIME.to_owned()))?;
                time.instant(start).ok_or_else(|| Error(TOO_EARLY.to_owned()))?
            }
        };
        Ok(at.min(run.plan.until()))
    }
}

fn parse_playhead(text: &str) -> Result<Playhead, String> {
    if text == "verdict" {
        return Ok(Playhead::Verdict);
    }
    if let Some(time) = scenario::Timestamp::parse(text) {
        return Ok(Playhead::TimeOfDay(time));
    }
    scenario::parse_duration(text).map(|offset| Playhead::At(Instant::ZERO + offset))
}

pub(crate) fn svg(arguments: &Arguments) -> Result<Output> {
    let Arguments { view, width, theme, at, no_heading, strip, .. } = *arguments;
    let input = arguments.input.load()?;
    if let Some(directory) = &arguments.story {
        return write_story(&input, arguments, directory);
    }
    let style = Style { width, view, theme, has_heading: !no_heading, has_strip: strip };
    let mut output = draw(&input, style, at)?;
    if let Some(file) = &arguments.output {
        write_file(file, &std::mem::take(&mut output.stdout))?;
    }
    Ok(output)
}

/// Writes the slides of a scenario's story, and prints each file's path and caption.
fn write_story(input: &Input<'_>, arguments: &Arguments, directory: &Path) -> Result<Output> {
    let Arguments { view, width, theme, .. } = *arguments;
    let run = input.run(&input.document.scenario)?;
    let slides = width.slides(&run, view);
    create_directory(directory)?;

    let path = |number: usize| directory.join(format!("{number:02}.svg"));
    let mut output = Output::default();
    for (slide, number) in slides.iter().zip(1..) {
        let picture = Picture {
            scene: Rc::clone(&slide.scene),
            playhead: slide.playhead,
            title: &input.title(),
            description: &slide.caption,
            theme,
        };
        write_file(&path(number), &pictures::svg(&picture))?;
        output.push_line(&format!("{}  {}", path(number).display(), slide.caption));
    }

    output.warn(input.name, &run.warnings);
    let width_warning = slides.last().and_then(|slide| width.warning(&slide.scene));
    output.warn(input.name, width_warning.as_slice());
    // An earlier, longer story may have left files in the directory.
    let leftover = path(slides.len() + 1);
    if leftover.exists() {
        let warning =
            format!("{} and any later images are not part of this story", leftover.display());
        output.warn(input.name, &[warning]);
    }
    Ok(output)
}

/// Draws a scenario as the playground first shows it.
pub(crate) fn preview(input: &Input<'_>) -> Result<String> {
    let style = Style {
        width: Width::SCREEN,
        view: ViewMode::Simple,
        theme: Theme::Auto,
        has_heading: true,
        has_strip: false,
    };
    Ok(draw(input, style, None)?.stdout)
}

/// The appearance of a picture.
#[derive(Clone, Copy)]
struct Style {
    width: Width,
    view: ViewMode,
    theme: Theme,
    has_heading: bool,
    has_strip: bool,
}

fn draw(input: &Input<'_>, style: Style, at: Option<Playhead>) -> Result<Output> {
    let Style { width, view, theme, has_heading, has_strip } = style;
    let scenario = &input.document.scenario;
    let run = input.run(scenario)?;
    let playhead = at.map(|at| at.resolve(scenario, &run)).transpose()?;
    if has_strip && run.report.history.pauses.is_empty() {
        return Err(Error("--strip: the run has no pause whose end could move".to_owned()));
    }
    let strip = has_strip.then(|| Strip::of_first_pause(scenario, &run));
    let options = SceneOptions {
        strip: strip.as_ref(),

        shows_summary: has_heading,
        ..SceneOptions::default()
    };
    let scene = width.lay_out_at(&run, playhead.unwrap_or(run.plan.until()), view, options);
    let warning = width.warning(&scene);

    let mut output = Output::text(pictures::svg(&Picture {
        scene: Rc::new(scene),
        playhead,
        title: &input.title(),
        description: &run.report.description(),
        theme,
    }));
    output.warn(input.name, &run.warnings);
    output.warn(input.name, warning.as_slice());
    Ok(output)
}

#[cfg(test)]
mod tests {
    use clap::Parser as _;

    use super::*;

    #[derive(clap::Parser)]
    struct Cli {
        #[command(flatten)]
        arguments: Arguments,
    }

    fn run_svg(args: &[&str]) -> Result<Output> {
        let argv = ["svg"].iter().chain(args);
        let cli = Cli::try_parse_from(argv).map_err(|error| Error(error.to_string()))?;
        svg(&cli.arguments)
    }

    #[test]
    fn variant_name_and_verdict_are_included() {
        let output =
            run_svg(&["paused-holder", "--variant", "fencing off", "--at", "15.3s"]).unwrap();
        let picture = output.stdout;
        assert!(picture.starts_with("<svg xmlns="));
        assert!(picture.contains("<title>Paused holder, late write (fencing off)</title>"));
        assert!(picture.contains("<desc>Unsafe: "));
        assert!(picture.contains(r#"data-testid="write-A-1" data-outcome="accepted""#));
        assert!(picture.contains(r#"data-testid="playhead""#));
    }

    #[test]
    fn a_slide_can_go_without_its_heading() {
        let slide = run_svg(&["paused-holder", "--width", "slide"]).unwrap().stdout;
        assert!(
            slide.contains(r#"width="1280" height="720""#) && slide.contains("picture-summary")
        );
        let bare = run_svg(&["paused-holder", "--width", "slide", "--no-heading"]).unwrap().stdout;
        assert!(!bare.contains("picture-summary"));
    }

    #[test]
    fn output_is_deterministic() {
        let picture = || run_svg(&["paused-holder", "--theme", "print"]).unwrap().stdout;
        assert_eq!(picture(), picture());
        assert!(!picture().contains(r#"data-testid="playhead""#));
    }

    #[test]
    fn the_playhead_accepts_a_time_of_day() {
        let text = r#"{ "leaseline": 1, "began": "2026-12-01T03:00:00Z", "until": "03:00:10",
            "clients": [ { "name": "A", "steps": [ { "acquire": {} } ] } ] }"#;
        let scenario = scenario::Document::parse(text).unwrap().scenario;
        let link = scenario::link::encode(&scenario).unwrap();
        let at = |time: &str| run_svg(&[&format!("#{link}"), "--at", time]).unwrap().stdout;
        assert!(at("03:00:07.5").contains("03:00:07.5"), "the playhead shows the time of day");
        assert_eq!(at("03:00:07.5"), at("7.5s"));
    }

    #[test]
    fn invalid_arguments_are_explained() {
        for (args, reason) in [
            (["paused-holder", "--width", "12"], "must be from 240 to 8000"),
            (["paused-holder", "--at", "15"], "needs a unit"),
            (["paused-holder", "--at", "03:00:07"], "to set `began`"),
            (["paused-holder", "--theme", "pink"], "light, dark, auto, print"),
            (["paused-holder", "--variant", "no such"], "fencing off"),
        ] {
            let Error(message) = run_svg(&args).unwrap_err();
            assert!(message.contains(reason), "{message}");
        }
    }
}

//! `leaseline svg`: draws the timeline of a scenario.

use std::fs::Metadata;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use crate::input::Ran;
use crate::{BadInput, Output, input};
use leaseline::scenario::{self, Scenario};
use leaseline::time::{Duration, Instant};
use leaseline_draw::pictures::{self, Picture, Theme};
use leaseline_draw::view::{GroupRun, Layout, Scene};

/// The usual width, that of the page's timeline on a large screen.
const WIDTH: u32 = 1034;
/// The allowed widths.
const WIDTHS: std::ops::RangeInclusive<u32> = 240..=8000;

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    /// A name of the gallery, a file, a link, or - for standard input.
    scenario: String,
    /// Draw this variant of it.
    #[arg(long, value_name = "NAME")]
    variant: Option<String>,
    /// The colors. auto follows the viewer's system, print is black and white.
    #[arg(long, value_parser = crate::input::keyword::<Theme>(), default_value = "light")]
    theme: Theme,
    /// The width in pixels. Up to 640, time runs from top to bottom.
    #[arg(long, value_name = "PIXELS", default_value_t = WIDTH, value_parser = width)]
    width: u32,
    /// Dim what comes after this time: a duration such as 15.3s, a time of day such as 03:00:07 where
    /// the scenario says when it `began`, or `verdict` for the moment that decides it.
    #[arg(long, value_name = "TIME", value_parser = moment)]
    at: Option<Moment>,
    /// Write to this file instead of standard output.
    #[arg(short, long, value_name = "FILE")]
    output: Option<PathBuf>,
}

/// The position of the playhead.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Moment {
    Verdict,
    At(Instant),
    TimeOfDay(Duration),
}

impl Moment {
    /// The instant in the run of a scenario.
    fn of_run(self, scenario: &Scenario, ran: &Ran) -> Result<Instant, BadInput> {
        let at = match self {
            Self::Verdict => ran.report.opens_at(),
            Self::At(at) => at,
            Self::TimeOfDay(time) => {
                let why = "--at: a time of day needs a scenario that says when it `began`; here, times \
                           count from the beginning, such as 15.3s";
                let began = scenario.began.as_ref().ok_or_else(|| BadInput(why.to_owned()))?;
                let before = "--at: the run had not begun then";
                began.instant(time).ok_or_else(|| BadInput(before.to_owned()))?
            }
        };
        Ok(at.min(ran.config.until))
    }
}

fn width(text: &str) -> Result<u32, String> {
    let width: u32 = text.parse().map_err(|_| "must be a whole number".to_owned())?;
    if WIDTHS.contains(&width) {
        Ok(width)
    } else {
        Err(format!("must be from {} to {}", WIDTHS.start(), WIDTHS.end()))
    }
}

fn moment(text: &str) -> Result<Moment, String> {
    if text == "verdict" {
        return Ok(Moment::Verdict);
    }
    if let Some(time) = scenario::parse_time_of_day(text) {
        return Ok(Moment::TimeOfDay(time));
    }
    scenario::parse_duration(text).map(|it| Moment::At(Instant::ZERO + it))
}

pub(crate) fn svg(arguments: &Arguments) -> Result<Output, BadInput> {
    let name = arguments.scenario.as_str();
    let variant = arguments.variant.as_deref();
    let document = input::variant(name, input::document(name)?, variant)?;
    let ran = input::ran(name, &document.scenario)?;
    let remarks: String =
        ran.warnings.iter().map(|warning| format!("{name}: warning: {warning}\n")).collect();
    let title = title(&document.scenario.title, variant);
    let scene = scene(name, &document.scenario, &ran, &Layout::full(arguments.width))?;
    let at = arguments.at.map(|at| at.of_run(&document.scenario, &ran)).transpose()?;
    let picture = picture(&ran, scene, &title, arguments.theme, at);
    let Some(file) = &arguments.output else {
        return Ok(Output { result: picture, remarks, failed: false });
    };
    write(file, &picture)?;
    Ok(Output { result: String::new(), remarks, failed: false })
}

/// Returns the title of a picture: the scenario's, and the name of the variant.
pub(crate) fn title(scenario: &str, variant: Option<&str>) -> String {
    let title = if scenario.is_empty() { "Leaseline" } else { scenario };
    match variant {
        Some(variant) => format!("{title} ({variant})"),
        None => title.to_owned(),
    }
}

/// Draws a scenario as an SVG file, up to the moment that decides its verdict.
pub(crate) fn decided(title: &str, scenario: &Scenario) -> Result<String, BadInput> {
    let ran = input::ran(title, scenario)?;
    let scene = scene(title, scenario, &ran, &Layout::full(WIDTH))?;
    let at = Moment::Verdict.of_run(scenario, &ran)?;
    Ok(picture(&ran, scene, title, Theme::Auto, Some(at)))
}

/// Lays out a run; with a group of replicas, the same schedule with each read mode, too.
fn scene(name: &str, scenario: &Scenario, ran: &Ran, layout: &Layout) -> Result<Scene, BadInput> {
    fn run(ran: &Ran) -> GroupRun<'_> {
        GroupRun { run_info: &ran.run_info, report: &ran.report }
    }
    let mut others = Vec::new();
    for (mode, other) in scenario.in_every_way_to_read() {
        others.push((mode, input::ran(name, &other)?));
    }
    if others.is_empty() {
        return Ok(Scene::new(&ran.run_info, &ran.config, &ran.trace, &ran.report, layout));
    }
    let others: Vec<_> = others.iter().map(|(mode, ran)| (*mode, run(ran))).collect();
    Ok(Scene::of_group(run(ran), &others, layout))
}

fn picture(ran: &Ran, scene: Scene, title: &str, theme: Theme, at: Option<Instant>) -> String {
    pictures::svg(&Picture {
        scene: Rc::new(scene),
        playhead: at,
        title,
        description: &ran.report.description(),
        theme,
    })
}

/// Writes a file, or says why it cannot be written.
pub(crate) fn write(file: &Path, text: &str) -> Result<(), BadInput> {
    let written = match std::fs::metadata(file) {
        Ok(old) if old.is_file() => replace(file, &old, text),
        _ => std::fs::write(file, text),
    };
    written.map_err(|error| BadInput(format!("{}: cannot be written: {error}", file.display())))
}

/// Replaces a file at once: where there is no room for the new one, the old one stays.
fn replace(file: &Path, old: &Metadata, text: &str) -> std::io::Result<()> {
    // What a link leads to is replaced, not the link.
    let file = file.canonicalize()?;
    let mut name = file.file_name().unwrap_or_default().to_owned();
    name.push(format!(".{}.new", std::process::id()));
    let new = file.with_file_name(name);
    let written = std::fs::write(&new, text)
        .and_then(|()| std::fs::set_permissions(&new, old.permissions()))
        .and_then(|()| std::fs::rename(&new, &file));
    if written.is_err() {
        let _ = std::fs::remove_file(&new);
    }
    written
}

#[cfg(test)]
mod tests {
    use clap::Parser as _;

    use super::*;

    #[derive(clap::Parser)]
    struct Line {
        #[command(flatten)]
        arguments: Arguments,
    }

    fn drawn(line: &[&str]) -> Result<Output, BadInput> {
        let words = ["svg"].iter().chain(line);
        svg(&Line::try_parse_from(words).map_err(|error| BadInput(error.to_string()))?.arguments)
    }

    #[test]
    fn a_variant_is_drawn_under_its_name_with_its_verdict() {
        let output =
            drawn(&["paused-holder", "--variant", "fencing off", "--at", "15.3s"]).unwrap();
        let picture = output.result;
        assert!(picture.starts_with("<svg xmlns="));
        assert!(picture.contains("<title>Paused holder, late write (fencing off)</title>"));
        assert!(picture.contains("<desc>Unsafe: "));
        assert!(picture.contains(r#"data-testid="write-A-1" data-outcome="accepted""#));
        assert!(picture.contains(r#"data-testid="playhead""#));
    }

    #[test]
    fn the_same_scenario_gives_the_same_picture() {
        let picture = || drawn(&["paused-holder", "--theme", "print"]).unwrap().result;
        assert_eq!(picture(), picture());
        assert!(!picture().contains(r#"data-testid="playhead""#));
    }

    #[test]
    fn the_playhead_can_stand_at_a_time_of_day() {
        let text = r#"{ "leaseline": 1, "began": "2026-12-01T03:00:00Z", "until": "03:00:10",
            "clients": [ { "name": "A", "steps": [ { "acquire": {} } ] } ] }"#;
        let scenario = scenario::Document::parse(text).unwrap().scenario;
        let link = scenario::link::encode(&scenario).unwrap();
        let at = |time: &str| drawn(&[&format!("#{link}"), "--at", time]).unwrap().result;
        assert!(at("03:00:07.5").contains("03:00:07.5"), "the playhead says it, too");
        assert_eq!(at("03:00:07.5"), at("7.5s"));
    }

    #[test]
    fn what_cannot_be_drawn_is_refused_with_a_reason() {
        for (line, why) in [
            (["paused-holder", "--width", "12"], "must be from 240 to 8000"),
            (["paused-holder", "--at", "15"], "needs a unit"),
            (["paused-holder", "--at", "03:00:07"], "says when it `began`"),
            (["paused-holder", "--theme", "pink"], "light, dark, auto, print"),
            (["paused-holder", "--variant", "no such"], "fencing off"),
        ] {
            let BadInput(message) = drawn(&line).unwrap_err();
            assert!(message.contains(why), "{message}");
        }
    }
}

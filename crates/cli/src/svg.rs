//! `leaseline svg`: draws the timeline of a scenario.
//!
//! The result is a figure that carries its source, or with `--story` one picture per event.

use std::path::{Path, PathBuf};

use leaseline_draw::Width;
use leaseline_draw::figure::{FigureError, FigureFile, is_svg};
use leaseline_draw::pictures::Picture;
use leaseline_engine::Run;
use leaseline_engine::scenario::{self, FigureOptions, PictureTheme, Scenario, ViewMode};
use leaseline_engine::sim::time::Instant;

use crate::input::{Input, keyword, read_editable};
use crate::output::{FileKind, Output, create_directory, write_file};
use crate::{Error, Result, try_map_all};

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    /// A gallery name, a file, a link, or - for standard input. A figure keeps the options that you
    /// do not override.
    #[arg(required_unless_present = "update")]
    scenario: Option<String>,
    /// Draw this variant.
    #[arg(long, value_name = "NAME")]
    variant: Option<String>,
    /// Redraw these figures from the source that each carries.
    #[arg(long, value_name = "FILE", num_args = 1.., exclusive = true)]
    update: Vec<String>,
    /// The color scheme: `auto` follows the viewer's system setting, `print` is black and white.
    /// [default: light]
    #[arg(long, value_parser = keyword::<PictureTheme>())]
    theme: Option<PictureTheme>,
    /// With `detailed`, also draw the lock's messages, or Raft's. [default: simple]
    #[arg(long, value_parser = keyword::<ViewMode>())]
    view: Option<ViewMode>,
    /// The width on paper (12cm, 120mm, 4.8in, 345pt) or in pixels. Labels are at least 8 pt at
    /// this width. `slide` draws a 16:9 image that fills a slide. [default: 1034]
    #[arg(long, value_parser = |text: &str| text.parse::<Width>().map(|_| text.to_owned()))]
    width: Option<String>,
    /// Leave out the title above the drawing, and the headline below it.
    #[arg(long, conflicts_with = "story")]
    no_heading: bool,
    /// Add a strip that shows the outcome for every position of the pause or fault that matters most.
    #[arg(long, conflicts_with_all = ["at", "story"])]
    strip: bool,
    /// Draw tokens even if nothing checks them, as the playground does.
    #[arg(long)]
    tokens: bool,
    /// Hide everything after this time: a duration such as 15.3s, a time of day such as 03:00:07 if
    /// the scenario sets `began`, or `verdict` for the deciding moment.
    #[arg(long, value_name = "TIME", value_parser = parse_playhead)]
    at: Option<Playhead>,
    /// Write to this file instead of standard output. To be live in your notes, its name must end
    /// in .leaseline.svg.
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
    let Some(source) = &arguments.scenario else { return update(&arguments.update) };
    let variant = arguments.variant.as_deref();
    let base = Input::load(source, None)?;
    let mut figure = match variant {
        Some(name) => {
            FigureFile::of_variant(&base.document, name).map_err(|errors| base.invalid(&errors))?
        }
        None => FigureFile::new(&base.document),
    };
    let input = base.select(variant)?;
    let scenario = &input.document.scenario;
    let run = input.run(scenario)?;
    if arguments.strip && run.report.history.pauses.is_empty() {
        return Err(Error("--strip: the run has no pause whose end could move".to_owned()));
    }

    let stored = figure.options;
    figure.options = FigureOptions {
        width: arguments.width.clone().or(stored.width),
        theme: arguments.theme.or(stored.theme),
        view: arguments.view.or(stored.view),
        heading: arguments.no_heading.then_some(false).or(stored.heading),
        bare: arguments.no_heading.then_some(true).or(stored.bare),
        strip: arguments.strip.then_some(true).or(stored.strip),
        tokens: arguments.tokens.then_some(true).or(stored.tokens),
        at: arguments.at.map(|at| at.resolve(scenario, &run)).transpose()?.or(stored.at),
        ..stored
    };

    let drawing = Drawing { input: &input, figure, run };
    if let Some(directory) = &arguments.story {
        return drawing.write_story(directory);
    }
    let mut output = drawing.draw()?;
    if let Some(file) = &arguments.output {
        FileKind::Picture.check_target(file)?;
        if file.extension().is_some_and(|extension| !extension.eq_ignore_ascii_case("svg")) {
            return Err(Error(format!(
                "{}: must end in .svg. For a PNG, use Share on the page, or convert the figure:\n  \
                 rsvg-convert figure.svg -o figure.png",
                file.display()
            )));
        }
        write_file(file, FileKind::Picture, &std::mem::take(&mut output.stdout))?;
    }
    Ok(output)
}

/// Redraws all figures, or none if any is invalid. Prints the names of those that changed.
fn update(names: &[String]) -> Result<Output> {
    let changes = try_map_all(names, |name| {
        let old = read_editable(name)?;
        if !is_svg(&old) {
            let advice = "to make one, run `leaseline svg SCENARIO -o NAME.leaseline.svg`";
            return Err(Error(format!("{name}: not a figure; {advice}")));
        }
        let new = redraw(&Input::parse(name, &old)?, &old)?;
        Ok((new.stdout != old).then_some(new))
    })?;

    let mut output = Output::default();
    for (name, change) in names.iter().zip(changes) {
        let Some(change) = change else { continue };
        write_file(Path::new(name), FileKind::Picture, &change.stdout)?;
        output.push_line(&format!("updated {name}"));
        output.stderr += &change.stderr;
    }
    Ok(output)
}

/// Draws a figure with its own options, and with the line ends of the `old` file.
pub(crate) fn redraw(input: &Input<'_>, old: &str) -> Result<Output> {
    FileKind::Picture.check_replaceable(input.name, old)?;
    let run = input.run(&input.document.scenario)?;
    let mut output = Drawing { input, figure: FigureFile::new(&input.document), run }.draw()?;
    if old.contains("\r\n") {
        output.stdout = output.stdout.replace('\n', "\r\n");
    }
    Ok(output)
}

/// A figure that is ready to be drawn.
struct Drawing<'a> {
    input: &'a Input<'a>,
    figure: FigureFile,
    run: Run,
}

impl Drawing<'_> {
    fn draw(&self) -> Result<Output> {
        let picture = self.figure.picture(&self.run).map_err(|error| match error {
            FigureError::Width(reason) => self.bad_width(reason),
            FigureError::TooLarge => Error(error.to_string()),
        })?;
        let mut output = Output::text(picture.to_svg());
        self.warn(&picture, &mut output);
        output.warn(self.input.name, self.figure.why_not_live().as_slice());
        Ok(output)
    }

    /// Writes the slides of the story, and prints each file's path and caption.
    fn write_story(&self, directory: &Path) -> Result<Output> {
        let slides = self.figure.story(&self.run).map_err(|reason| self.bad_width(reason))?;
        create_directory(directory)?;

        let path = |number: usize| directory.join(format!("{number:02}.svg"));
        (1..=slides.len()).try_for_each(|number| FileKind::Slide.check_target(&path(number)))?;
        let mut output = Output::default();
        for (slide, number) in slides.iter().zip(1..) {
            write_file(&path(number), FileKind::Slide, &slide.to_svg())?;
            output.push_line(&format!("{}  {}", path(number).display(), slide.description));
        }

        if let Some(last) = slides.last() {
            self.warn(last, &mut output);
        }
        // An earlier, longer story may have left files in the directory.
        let leftover = path(slides.len() + 1);
        if leftover.exists() {
            let warning =
                format!("{} and any later images are not part of this story", leftover.display());
            output.warn(self.input.name, &[warning]);
        }
        Ok(output)
    }

    /// Adds the run's warnings, and one if `picture` is hard to read.
    fn warn(&self, picture: &Picture, output: &mut Output) {
        let too_narrow = self.figure.width().ok().and_then(|width| width.warning(&picture.scene));
        output.warn(self.input.name, &self.run.warnings);
        output.warn(self.input.name, too_narrow.as_slice());
    }

    fn bad_width(&self, reason: &str) -> Error {
        self.input.error(format!("figure.width: {reason}"))
    }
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
        assert!(picture.contains("<desc>Harmful: "));
        assert!(picture.contains(r#"data-testid="write-A-1" data-outcome="accepted""#));
        assert!(picture.contains(r#"data-testid="playhead""#));
    }

    #[test]
    fn a_slide_can_go_without_its_heading() {
        let slide = run_svg(&["paused-holder", "--width", "slide"]).unwrap().stdout;
        assert!(slide.contains(r#"width="1280" height="720""#) && slide.contains("picture-footer"));
        let bare = run_svg(&["paused-holder", "--width", "slide", "--no-heading"]).unwrap().stdout;
        assert!(!bare.contains("picture-footer"));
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

//! `leaseline sweep`: varies a scenario's durations to see where its outcome changes.

mod map;
mod table;

use crate::input::{Input, ScenarioArgs};
use crate::output::Output;
use crate::{Error, Result};
use leaseline::property::{Metric, Verdict};
use leaseline::scenario::{self, Sweep, SweepOutcome};
use leaseline::time::Duration;
use leaseline_draw::pictures::Theme;
use rayon::prelude::*;

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    #[command(flatten)]
    input: ScenarioArgs,
    /// The value to vary: ttl=5s..60s, or ttl=5s..60s/5s with a step. TIME is ttl, pause (its
    /// duration), pause-start, pause:A if there are several pauses, or a JSON Pointer to any time
    /// in the scenario, such as /clients/0/lease/renew_every. May be given twice.
    #[arg(long, required = true, value_name = "TIME=FROM..TO", value_parser = parse_range)]
    over: Vec<Range>,
    #[command(flatten)]
    format: Format,
    /// The color scheme: `auto` follows the viewer's system setting, `print` is black and white.
    #[arg(long, value_parser = crate::input::keyword::<Theme>(), default_value = "light", requires = "svg")]
    theme: Theme,
}

/// The output format.
#[derive(Debug, clap::Args)]
#[group(multiple = false)]
struct Format {
    /// Print every run's metrics as CSV.
    #[arg(long)]
    csv: bool,
    /// Draw a map as an SVG picture.
    #[arg(long)]
    svg: bool,
}

/// A parameter and the range to vary it over.
#[derive(Clone, Debug)]
struct Range {
    name: String,
    from: Duration,
    to: Duration,
    step: Option<Duration>,
}

/// The maximum number of runs. Without a limit, a sweep with a tiny step could take hours.
const MAX_RUNS: usize = 100_000;
/// The maximum numbers of columns and rows if no step is given. A table must fit in a terminal.
const TABLE_SIZE: [u64; 2] = [12, 24];
const MAP_SIZE: [u64; 2] = [64, 48];

/// The outcome of one run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Cell {
    Safe,
    Rejected,
    Degraded,
    Unsafe,
}

/// The results of a sweep. The first parameter varies by column, the second by row.
struct Grid {
    title: String,
    names: Vec<String>,
    /// The scenario's own value of each parameter.
    original: Vec<Option<Duration>>,
    columns: Vec<Duration>,
    /// The values of the second parameter, or a single placeholder if there is only one parameter.
    rows: Vec<Duration>,
    /// The outcomes in row-major order.
    outcomes: Vec<SweepOutcome>,
}

impl Cell {
    const ALL: [Self; 4] = [Self::Safe, Self::Rejected, Self::Degraded, Self::Unsafe];

    fn from_outcome(outcome: &SweepOutcome) -> Self {
        match outcome.verdict {
            Verdict::Violated => Self::Unsafe,
            Verdict::Degraded => Self::Degraded,
            Verdict::Safe if outcome.metrics.get(Metric::StaleWritesRejected) > 0 => Self::Rejected,
            Verdict::Safe => Self::Safe,
        }
    }

    const fn description(self) -> &'static str {
        match self {
            Self::Safe => "no harm",
            Self::Rejected => "no harm, because a stale write was rejected",
            Self::Degraded => "degraded: a client could not make progress",
            Self::Unsafe => "unsafe: harm was done",
        }
    }
}

impl Grid {
    fn cell(&self, column: usize, row: usize) -> Cell {
        Cell::from_outcome(&self.outcomes[row * self.columns.len() + column])
    }

    /// Returns each outcome that occurs, with its description and count.
    fn legend(&self) -> impl Iterator<Item = (Cell, String)> {
        let count = |cell| {
            self.outcomes.iter().filter(|outcome| Cell::from_outcome(outcome) == cell).count()
        };
        let counts = Cell::ALL.into_iter().map(move |cell| (cell, count(cell)));
        counts.filter(|(_, n)| *n > 0).map(|(cell, n)| {
            let runs = if n == 1 { "run" } else { "runs" };
            (cell, format!("{} ({n} {runs})", cell.description()))
        })
    }
}

pub(crate) fn sweep(arguments: &Arguments) -> Result<Output> {
    let input = arguments.input.load()?;
    let ranges = &arguments.over;
    if ranges.len() > 2 {
        return Err(Error(format!(
            "--over: expected at most two parameters (found {})",
            ranges.len()
        )));
    }
    let names: Vec<&str> = ranges.iter().map(|range| range.name.as_str()).collect();
    if let [first, second] = names[..]
        && first == second
    {
        return Err(Error(format!("--over: the parameters must differ (found {first} twice)")));
    }
    let sweep = Sweep::new(&input.document, &names)
        .map_err(|error| input.error(format!("--over {error}")))?;
    let is_table = !arguments.format.csv && !arguments.format.svg;
    let max = match ranges.as_slice() {
        [_] if is_table => [TABLE_SIZE[1]; 2],
        _ if is_table => TABLE_SIZE,
        _ => MAP_SIZE,
    };
    let mut values = ranges.iter().zip(max).map(|(range, max)| range.values(max));
    let columns = values.next().unwrap_or_default();
    let rows = values.next().unwrap_or_else(|| vec![Duration::ZERO]);
    if columns.len().saturating_mul(rows.len()) > MAX_RUNS {
        return Err(Error(format!("--over: more than {MAX_RUNS} runs; use a larger step")));
    }
    let outcomes = run_all(&input, &sweep, &columns, &rows)?;
    let mut warnings = input.run(&input.document.scenario)?.warnings;
    let truncated_count = outcomes.iter().filter(|outcome| outcome.is_cut_short).count();
    if truncated_count > 0 {
        warnings.push(format!(
            "{truncated_count} of the runs reached the record limit and may hide harm"
        ));
    }
    let grid = Grid {
        title: input.title(),
        names: names.into_iter().map(str::to_owned).collect(),
        original: sweep.axes().iter().map(|axis| axis.original).collect(),
        columns,
        rows,
        outcomes,
    };
    let result = match arguments.format {
        Format { csv: true, .. } => table::csv(&grid),
        Format { svg: true, .. } => map::map(&grid, arguments.theme),
        _ => table::table(&grid),
    };
    let mut output = Output::text(result);
    output.warn(input.name, &warnings);
    Ok(output)
}

fn run_all(
    input: &Input<'_>,
    sweep: &Sweep,
    columns: &[Duration],
    rows: &[Duration],
) -> Result<Vec<SweepOutcome>> {
    let runs: Vec<[Duration; 2]> =
        rows.iter().flat_map(|row| columns.iter().map(|column| [*column, *row])).collect();
    let outcomes = runs.par_iter().map(|times| {
        sweep.run(times).map_err(|errors| {
            let axes = sweep.axes().iter().zip(times);
            let values: Vec<_> = axes.map(|(axis, time)| format!("{}={time}", axis.name)).collect();
            Error(format!("with {}:\n{}", values.join(" and "), input.invalid(&errors).0))
        })
    });
    // Collecting straight into a `Result` would report an arbitrary error instead of the first.
    outcomes.collect::<Vec<_>>().into_iter().collect()
}

fn parse_range(text: &str) -> Result<Range, String> {
    let syntax_error = || "must look like ttl=5s..60s, or ttl=5s..60s/5s with a step".to_owned();
    let (name, values) = text.rsplit_once('=').ok_or_else(syntax_error)?;
    let (from, rest) = values.split_once("..").ok_or_else(syntax_error)?;
    let (to, step) = rest.split_once('/').map_or((rest, None), |(to, step)| (to, Some(step)));
    let time =
        |text: &str| scenario::parse_duration(text).map_err(|error| format!("{text:?} {error}"));
    let (from, to, step) = (time(from)?, time(to)?, step.map(time).transpose()?);
    if to < from {
        return Err(format!("must not end before it starts (found {from} to {to})"));
    }
    if step == Some(Duration::ZERO) {
        return Err("must have a step longer than 0s".to_owned());
    }
    Ok(Range { name: name.to_owned(), from, to, step })
}

impl Range {
    /// Returns the range's values. Without an explicit step, there are at most `max` of them.
    fn values(&self, max: u64) -> Vec<Duration> {
        let span = self.to.saturating_sub(self.from).micros();
        let step = self.step.map_or_else(|| round_step(span, max), Duration::micros);
        let n = (span / step).min(MAX_RUNS as u64);
        (0..=n).map(|i| self.from + Duration::from_micros(i * step)).collect()
    }
}

/// Returns the smallest round step that divides `span` microseconds into fewer than `max` parts.
fn round_step(span: u64, max: u64) -> u64 {
    const SECOND: u64 = 1_000_000;
    let subsecond_steps =
        (0..6).flat_map(|decade| [1, 2, 5].map(|factor| factor * 10_u64.pow(decade)));
    let second_steps =
        [1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1200, 1800, 3600, 7200, 14_400, 43_200];
    let mut steps = subsecond_steps.chain(second_steps.map(|seconds| seconds * SECOND));
    steps.find(|step| span / step < max).unwrap_or(86_400 * SECOND)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ranges_default_to_a_round_step() {
        let values = |text: &str, max| {
            let values = parse_range(text).expect("a range").values(max);
            values.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ")
        };
        assert_eq!(values("ttl=5s..30s", 12), "5s 10s 15s 20s 25s 30s");
        assert_eq!(values("ttl=5s..30s/12s", 2), "5s 17s 29s");
        assert_eq!(values("/a=0s..250us", 4), "0s 100us 200us");
        assert_eq!(values("ttl=7s..7s", 12), "7s");
        assert!(values("ttl=0s..720h", 48).ends_with(" 720h"));
    }
}

//! `leaseline sweep`: runs a scenario with other times, to see where its outcome changes.

mod map;
mod table;

use crate::parallel::in_parallel;
use crate::{BadInput, Output, input, svg};
use leaseline::property::{Metric, Verdict};
use leaseline::scenario::{self, Sweep, SweptRun};
use leaseline::time::Duration;
use leaseline_draw::pictures::Theme;

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    /// A name of the gallery, a file, a link, or - for standard input.
    scenario: String,
    /// Use this variant of it.
    #[arg(long, value_name = "NAME")]
    variant: Option<String>,
    /// What differs from run to run: ttl=5s..60s, or ttl=5s..60s/5s with a step. TIME is ttl, pause
    /// (how long it lasts), pause-start, pause:A where there are several, or a JSON Pointer to any
    /// time of the scenario, such as /clients/0/lease/renew_every. Once or twice.
    #[arg(long, required = true, value_name = "TIME=FROM..TO", value_parser = range)]
    over: Vec<Range>,
    #[command(flatten)]
    form: Form,
    /// The colors of the map. auto follows the viewer's system, print is black and white.
    #[arg(long, value_parser = crate::input::keyword::<Theme>(), default_value = "light", requires = "svg")]
    theme: Theme,
}

/// The form of the result.
#[derive(Debug, clap::Args)]
#[group(multiple = false)]
struct Form {
    /// Print a line with every count for each run, separated by commas.
    #[arg(long)]
    csv: bool,
    /// Draw a map as an SVG picture.
    #[arg(long)]
    svg: bool,
}

/// A time and the values that it takes.
#[derive(Clone, Debug)]
struct Range {
    name: String,
    from: Duration,
    to: Duration,
    step: Option<Duration>,
}

/// The most runs of one sweep, so that a step that is too short does not run for hours.
const MOST_RUNS: usize = 100_000;
/// The most values of a range without a step: in a table as many as fit into a terminal.
const IN_TABLE: [u64; 2] = [12, 24];
const ELSEWHERE: [u64; 2] = [64, 48];

/// What a run came to, as a table and a map show it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Cell {
    Safe,
    Refused,
    Degraded,
    Unsafe,
}

/// All runs. The first time differs from column to column, the second from row to row.
struct Grid {
    title: String,
    names: Vec<String>,
    /// What the scenario itself has there.
    own: Vec<Option<Duration>>,
    columns: Vec<Duration>,
    /// One that means nothing where there is no second time.
    rows: Vec<Duration>,
    /// Row by row.
    outcomes: Vec<SweptRun>,
}

impl Cell {
    const ALL: [Self; 4] = [Self::Safe, Self::Refused, Self::Degraded, Self::Unsafe];

    fn of(outcome: &SweptRun) -> Self {
        match outcome.verdict {
            Verdict::Violated => Self::Unsafe,
            Verdict::Degraded => Self::Degraded,
            Verdict::Safe if outcome.metrics.get(Metric::StaleWritesRejected) > 0 => Self::Refused,
            Verdict::Safe => Self::Safe,
        }
    }

    const fn about(self) -> &'static str {
        match self {
            Self::Safe => "no harm",
            Self::Refused => "no harm, because a stale write was refused",
            Self::Degraded => "degraded: somebody could not work",
            Self::Unsafe => "unsafe: harm was done",
        }
    }
}

impl Grid {
    fn cell(&self, column: usize, row: usize) -> Cell {
        Cell::of(&self.outcomes[row * self.columns.len() + column])
    }

    /// What the runs came to, and how many of them.
    fn legend(&self) -> impl Iterator<Item = (Cell, String)> {
        let count = |cell| self.outcomes.iter().filter(|it| Cell::of(it) == cell).count();
        let counts = Cell::ALL.into_iter().map(move |cell| (cell, count(cell)));
        counts.filter(|(_, n)| *n > 0).map(|(cell, n)| {
            let runs = if n == 1 { "run" } else { "runs" };
            (cell, format!("{} ({n} {runs})", cell.about()))
        })
    }
}

pub(crate) fn sweep(arguments: &Arguments) -> Result<Output, BadInput> {
    let name = arguments.scenario.as_str();
    let variant = arguments.variant.as_deref();
    let document = input::variant(name, input::document(name)?, variant)?;
    let ranges = &arguments.over;
    if ranges.len() > 2 {
        return Err(BadInput(format!("--over: at most two times (found {})", ranges.len())));
    }
    let names: Vec<&str> = ranges.iter().map(|range| range.name.as_str()).collect();
    if let [one, other] = names[..]
        && one == other
    {
        return Err(BadInput(format!("--over: two different times (found {one} twice)")));
    }
    let sweep = Sweep::new(&document, &names)
        .map_err(|wrong| BadInput(format!("{}: --over {wrong}", input::shown(name))))?;
    let is_table = !arguments.form.csv && !arguments.form.svg;
    let most = match ranges.as_slice() {
        [_] if is_table => [IN_TABLE[1]; 2],
        _ if is_table => IN_TABLE,
        _ => ELSEWHERE,
    };
    let mut values = ranges.iter().zip(most).map(|(range, most)| range.values(most));
    let columns = values.next().unwrap_or_default();
    let rows = values.next().unwrap_or_else(|| vec![Duration::ZERO]);
    if columns.len().saturating_mul(rows.len()) > MOST_RUNS {
        return Err(BadInput(format!("--over: more than {MOST_RUNS} runs; take a longer step")));
    }
    let outcomes = run_all(name, &sweep, &columns, &rows)?;
    let grid = Grid {
        title: svg::title(&document.scenario.title, variant),
        names: names.into_iter().map(str::to_owned).collect(),
        own: sweep.axes().iter().map(|axis| axis.own).collect(),
        columns,
        rows,
        outcomes,
    };
    let result = match arguments.form {
        Form { csv: true, .. } => table::csv(&grid),
        Form { svg: true, .. } => map::map(&grid, arguments.theme),
        _ => table::table(&grid),
    };
    Ok(Output { result, ..Output::default() })
}

fn run_all(
    name: &str,
    sweep: &Sweep,
    columns: &[Duration],
    rows: &[Duration],
) -> Result<Vec<SweptRun>, BadInput> {
    let runs: Vec<[Duration; 2]> =
        rows.iter().flat_map(|row| columns.iter().map(|column| [*column, *row])).collect();
    let outcomes = in_parallel(&runs, |times| {
        sweep.run(times).map_err(|errors| {
            let axes = sweep.axes().iter().zip(times);
            let with: Vec<String> = axes.map(|(it, time)| format!("{}={time}", it.name)).collect();
            let BadInput(wrong) = input::bad_input(name, &errors);
            BadInput(format!("with {}:\n{wrong}", with.join(" and ")))
        })
    });
    outcomes.into_iter().collect()
}

fn range(text: &str) -> Result<Range, String> {
    let shape = || "must look like ttl=5s..60s, or ttl=5s..60s/5s with a step".to_owned();
    let (name, values) = text.split_once('=').ok_or_else(shape)?;
    let (from, rest) = values.split_once("..").ok_or_else(shape)?;
    let (to, step) = rest.split_once('/').map_or((rest, None), |(to, step)| (to, Some(step)));
    let time =
        |text: &str| scenario::parse_duration(text).map_err(|wrong| format!("{text:?} {wrong}"));
    let (from, to, step) = (time(from)?, time(to)?, step.map(time).transpose()?);
    if to < from {
        return Err(format!("must end after it begins (found {from} to {to})"));
    }
    if step == Some(Duration::ZERO) {
        return Err("must have a step longer than 0s".to_owned());
    }
    Ok(Range { name: name.to_owned(), from, to, step })
}

impl Range {
    /// Its values: those of its step, or else at most so many round ones.
    fn values(&self, most: u64) -> Vec<Duration> {
        let length = self.to.saturating_sub(self.from).micros();
        let step = self.step.map_or_else(|| round_step(length, most), Duration::micros);
        let n = (length / step).min(MOST_RUNS as u64);
        (0..=n).map(|i| self.from + Duration::from_micros(i * step)).collect()
    }
}

/// The shortest round step that divides a length into fewer than `most` parts.
fn round_step(length: u64, most: u64) -> u64 {
    const SECOND: u64 = 1_000_000;
    let below = (0..6).flat_map(|decade| [1, 2, 5].map(|factor| factor * 10_u64.pow(decade)));
    let above = [1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1200, 1800, 3600, 7200, 14_400, 43_200];
    let mut steps = below.chain(above.map(|seconds| seconds * SECOND));
    steps.find(|step| length / step < most).unwrap_or(86_400 * SECOND)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_range_has_round_values_or_those_of_its_step() {
        let values = |text: &str, most| {
            let values = range(text).expect("a range").values(most);
            values.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ")
        };
        assert_eq!(values("ttl=5s..30s", 12), "5s 10s 15s 20s 25s 30s");
        assert_eq!(values("ttl=5s..30s/12s", 2), "5s 17s 29s");
        assert_eq!(values("/a=0s..250us", 4), "0s 100us 200us");
        assert_eq!(values("ttl=7s..7s", 12), "7s");
        assert!(values("ttl=0s..720h", 48).ends_with(" 720h"));
    }
}

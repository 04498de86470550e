//! The `leaseline` command-line tool.
//!
//! A command prints its result to standard output when it is complete, and everything else to
//! standard error. The exit code is 0 on success, 1 if an expectation fails, and 2 for bad input.

mod check;
mod explore;
mod grade;
mod input;
mod link;
mod list;
mod new;
mod output;
mod pictures;
mod progress;
mod run;
mod svg;
mod text;

use std::io::{self, ErrorKind, Write as _};
use std::process::ExitCode;

use clap::{Parser, Subcommand};
use rayon::prelude::*;

const EXIT_SUCCESS: u8 = 0;
const EXIT_FAILED_EXPECTATION: u8 = 1;
const EXIT_BAD_INPUT: u8 = 2;

const EXAMPLES: &str = "\
A SCENARIO is a gallery name (see `leaseline list`), a JSON file, a figure, a
link, or - for standard input.

Examples:
  leaseline run paused-holder
  leaseline explore billing-twice
  leaseline check scenarios/*.json

Exit codes: 0 on success, 1 if `check` finds a failure, 2 for bad input.";

/// Simulate leases, pauses and fencing tokens to see which writes are accepted, and why.
#[derive(Debug, Parser)]
#[command(name = "leaseline", version, after_help = EXAMPLES, term_width = 80)]
struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Create a scenario for your own design from three answers.
    #[command(after_help = "Example:
  leaseline new client-go LeaseDuration=30s --check token -o my-design.json")]
    New(new::Arguments),
    /// Run a scenario and print its writes and its verdict.
    #[command(after_help = "Examples:
  leaseline run paused-holder --variant \"fencing off\"
  leaseline run my-scenario.json --json | jq .verdict")]
    Run(run::Arguments),
    /// Run scenarios and their variants, and check their expectations.
    Check(check::Arguments),
    /// Rerun students' solution links against an exercise, and print a row for each.
    #[command(after_help = "Example:
  leaseline grade exercise.json submissions.txt --csv")]
    Grade(grade::Arguments),
    /// Report whether a design keeps its data safe and its work going, and what would fix it.
    #[command(after_help = "Example:
  leaseline new client-go --work failover | leaseline explore - --outage 60s")]
    Explore(explore::Arguments),
    /// List the scenarios in the gallery.
    List(list::Arguments),
    /// Draw a scenario's timeline as an SVG figure, or redraw figures.
    #[command(after_help = "Examples:
  leaseline svg paused-holder -o paused-holder.leaseline.svg
  leaseline svg --update figs/*.leaseline.svg")]
    Svg(svg::Arguments),
    /// Render the whole gallery into a directory, for the site build.
    #[command(hide = true)]
    Pictures(pictures::Arguments),
    /// Print the link that opens a scenario on the page.
    #[command(after_help = "Example:
  leaseline link my-scenario.json --base https://example.org/v1/")]
    Link(link::LinkArguments),
    /// Print the scenario in a link or a figure as JSON.
    Open(link::OpenArguments),
}

/// An error message for the user.
#[derive(Debug)]
struct Error(String);

type Result<T, E = Error> = std::result::Result<T, E>;

impl Error {
    /// Lists validation errors one per line, each prefixed with the scenario's name.
    fn invalid(name: &str, errors: &impl ToString) -> Self {
        let lines: Vec<_> =
            errors.to_string().lines().map(|error| format!("{name}: {error}")).collect();
        Self(lines.join("\n"))
    }
}

/// Processes scenarios in parallel. Returns all results in order, or else all errors.
fn try_map_all<T: Send>(
    names: &[String],
    process: impl Fn(&str) -> Result<T> + Sync,
) -> Result<Vec<T>> {
    // Scenarios vary widely in cost, so rayon must not batch them.
    let results: Vec<_> = names.par_iter().with_max_len(1).map(|name| process(name)).collect();

    let mut values = Vec::new();
    let mut messages = Vec::new();
    for result in results {
        match result {
            Ok(value) => values.push(value),
            Err(Error(message)) => messages.push(message),
        }
    }
    if messages.is_empty() { Ok(values) } else { Err(Error(messages.join("\n"))) }
}

fn main() -> ExitCode {
    let arguments =
        match Arguments::try_parse_from(new::with_flags_as_settings(std::env::args_os())) {
            Ok(arguments) => arguments,
            Err(error) => {
                // Help goes to standard output, a usage error to standard error.
                let code = if error.use_stderr() { EXIT_BAD_INPUT } else { EXIT_SUCCESS };
                return finish(error.print(), code);
            }
        };

    let result = match &arguments.command {
        Command::New(arguments) => new::new(arguments),
        Command::Run(arguments) => run::run(arguments),
        Command::Check(arguments) => check::check(arguments),
        Command::Grade(arguments) => grade::grade(arguments),
        Command::Explore(arguments) => explore::explore(arguments),
        Command::List(arguments) => list::list(arguments),
        Command::Svg(arguments) => svg::svg(arguments),
        Command::Pictures(arguments) => pictures::pictures(arguments),
        Command::Link(arguments) => link::link(arguments),
        Command::Open(arguments) => link::open(arguments),
    };
    match result {
        Ok(output) if output.has_bad_input => finish(output.print(), EXIT_BAD_INPUT),
        Ok(output) if !output.failures.is_empty() => {
            finish(output.print(), EXIT_FAILED_EXPECTATION)
        }
        Ok(output) => finish(output.print(), EXIT_SUCCESS),
        Err(Error(message)) => {
            finish(writeln!(io::stderr(), "{}", message.trim_end()), EXIT_BAD_INPUT)
        }
    }
}

/// Returns the exit code. A reader that closes the pipe early, such as `head`, is not an error.
fn finish(print_result: io::Result<()>, code: u8) -> ExitCode {
    match print_result {
        Err(error) if error.kind() != ErrorKind::BrokenPipe => {
            // If this fails too, only the exit code is left to report the error.
            let _ = writeln!(io::stderr(), "leaseline: cannot write: {error}");
            ExitCode::from(EXIT_BAD_INPUT)
        }
        _ => ExitCode::from(code),
    }
}

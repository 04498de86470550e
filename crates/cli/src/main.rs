//! The command line.
//!
//! A command prints its result to standard output when it is complete, and everything else to
//! standard error. It exits with 0, with 1 if an expectation fails, and with 2 for bad input.

mod cases;
mod check;
mod explore;
mod input;
mod link;
mod list;
mod parallel;
mod pictures;
mod progress;
mod run;
mod svg;
mod sweep;
mod text;

use std::io::{self, ErrorKind, Write as _};
use std::process::ExitCode;

use clap::{Parser, Subcommand};

const EXAMPLES: &str = "\
A SCENARIO is a name of the gallery (see `leaseline list`), a file, a link, or - for standard
input.

Examples:
  leaseline run paused-holder
  leaseline run paused-holder --variant \"fencing off\"
  leaseline run my-scenario.json --json | jq .verdict
  leaseline check scenarios/*.json
  leaseline explore billing-twice
  leaseline sweep paused-holder --over ttl=5s..60s --over pause=0s..90s
  leaseline svg paused-holder -o paused-holder.svg
  leaseline link my-scenario.json --base https://example.org/v1/

Exit codes: 0, 1 if `check` finds a failed expectation, 2 for bad input.";

/// Leases, pauses and fencing tokens: runs a scenario and says what the storage accepted, and why.
#[derive(Debug, Parser)]
#[command(name = "leaseline", version, after_help = EXAMPLES)]
struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Run a scenario and print what happened.
    Run(run::Arguments),
    /// Run scenarios with all their variants and compare with what they expect.
    Check(check::Arguments),
    /// Try other schedules of a scenario: is its design protected, and what would protect it?
    Explore(explore::Arguments),
    /// Run a scenario with other times, to see where its outcome changes.
    Sweep(sweep::Arguments),
    /// List the scenarios of the gallery.
    List(list::Arguments),
    /// Draw a scenario's timeline as an SVG picture.
    Svg(svg::Arguments),
    /// Draw the whole gallery into a folder, for the page's build.
    #[command(hide = true)]
    Pictures(pictures::Arguments),
    /// Run real incidents and print what came of them, for the page's build.
    #[command(hide = true)]
    Cases(cases::Arguments),
    /// Print the link that opens a scenario on the page.
    Link(link::LinkArguments),
    /// Print the scenario that a link holds, as JSON.
    Open(link::OpenArguments),
}

/// What a command prints.
#[derive(Debug, Default, PartialEq, Eq)]
struct Output {
    /// For standard output.
    result: String,
    /// For standard error.
    remarks: String,
    /// Whether an expectation failed.
    failed: bool,
}

/// What is wrong with the input, for standard error.
#[derive(Debug, PartialEq, Eq)]
struct BadInput(String);

fn main() -> ExitCode {
    let arguments = match Arguments::try_parse() {
        Ok(arguments) => arguments,
        Err(error) => {
            // Help goes to standard output, a usage error to standard error.
            let code = if error.use_stderr() { 2 } else { 0 };
            return finish(error.print(), code);
        }
    };
    let done = match &arguments.command {
        Command::Run(arguments) => run::run(arguments),
        Command::Check(arguments) => check::check(arguments),
        Command::Explore(arguments) => explore::explore(arguments),
        Command::Sweep(arguments) => sweep::sweep(arguments),
        Command::List(arguments) => Ok(list::list(arguments)),
        Command::Svg(arguments) => svg::svg(arguments),
        Command::Pictures(arguments) => pictures::pictures(arguments),
        Command::Cases(arguments) => cases::cases(arguments),
        Command::Link(arguments) => link::link(arguments),
        Command::Open(arguments) => link::open(arguments),
    };
    match done {
        Ok(output) => {
            let printed = print(&output);
            finish(printed, u8::from(output.failed))
        }
        Err(BadInput(message)) => {
            let mut stderr = io::stderr().lock();
            finish(stderr.write_all(with_newline(&message).as_bytes()), 2)
        }
    }
}

fn print(output: &Output) -> io::Result<()> {
    io::stderr().lock().write_all(output.remarks.as_bytes())?;
    let mut stdout = io::stdout().lock();
    stdout.write_all(output.result.as_bytes())?;
    stdout.flush()
}

/// Returns the exit code. A reader that closes the pipe early, such as `head`, is not an error.
fn finish(printed: io::Result<()>, code: u8) -> ExitCode {
    match printed {
        Err(error) if error.kind() != ErrorKind::BrokenPipe => {
            let _ = writeln!(io::stderr(), "leaseline: cannot write: {error}");
            ExitCode::from(2)
        }
        _ => ExitCode::from(code),
    }
}

fn with_newline(message: &str) -> String {
    format!("{}\n", message.trim_end())
}

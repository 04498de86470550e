//! Runs the fuzzer: `./dev fuzz [FIRST_SEED [COUNT [TIMEOUT_SECONDS]]]`.
//!
//! Inputs are checked in a child process, so that fuzzing continues after a panic, a stack overflow
//! or a hang. Failing inputs are saved in `target/fuzz/`.

use std::error::Error;
use std::io::{BufRead as _, BufReader};
use std::ops::Range;
use std::process::{Command, ExitCode, Stdio};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::Duration;
use std::{env, fs, thread};

use leaseline_verify::files;
use leaseline_verify::fuzz::{Progress, check};

type Result<T> = std::result::Result<T, Box<dyn Error>>;

/// The flag that makes this program act as the child process.
const WORKER: &str = "--worker";

fn main() -> Result<ExitCode> {
    let numbers = env::args().skip(1).filter(|arg| arg != WORKER).map(|arg| Ok(arg.parse()?));
    let numbers: Vec<u64> = numbers.collect::<Result<_>>()?;
    let arg = |index: usize, default| numbers.get(index).copied().unwrap_or(default);
    let first_seed = arg(0, 0);
    let count = arg(1, 100_000);
    let timeout = Duration::from_secs(arg(2, 10));
    let mut seeds = first_seed..first_seed + count;

    if env::args().any(|arg| arg == WORKER) {
        seeds.for_each(check_seed);
        return Ok(ExitCode::SUCCESS);
    }

    let mut failures = 0;
    while let Some(failed_seed) = supervise(&seeds, timeout)? {
        failures += 1;
        seeds.start = failed_seed + 1;
        if seeds.is_empty() {
            break;
        }
    }
    println!("{failures} of {count} inputs failed");
    Ok(ExitCode::from(u8::from(failures > 0)))
}

/// Checks one seed and reports progress to the parent. Inputs never contain a line break.
fn check_seed(seed: u64) {
    println!("seed {seed}");
    check(seed, &|progress| match progress {
        Progress::Input(text) => println!("input {text}\nstage parse"),
        Progress::Stage(name) => println!("stage {name}"),
    });
}

/// Runs a worker until a seed fails, and returns that seed. The timeout applies to each stage.
fn supervise(seeds: &Range<u64>, timeout: Duration) -> Result<Option<u64>> {
    let mut worker = Command::new(env::current_exe()?)
        .args([WORKER, &seeds.start.to_string(), &(seeds.end - seeds.start).to_string()])
        .stdout(Stdio::piped())
        .spawn()?;
    let mut lines = BufReader::new(worker.stdout.take().ok_or("no pipe")?).lines();
    // Reading a pipe has no timeout, so a thread forwards the lines to a channel.
    let (sender, receiver) = channel();
    thread::Builder::new().spawn(move || lines.try_for_each(|line| sender.send(line)))?;

    // Track the worker's last report, in the format of `check_seed`. If the worker then hangs or
    // crashes, these say where.
    let mut seed = seeds.start;
    let mut stage = "startup".to_owned();
    let mut input = String::new();
    let failure = loop {
        match receiver.recv_timeout(timeout) {
            Ok(line) => match line?.split_once(' ').unwrap_or_default() {
                ("seed", number) => {
                    seed = number.parse()?;
                    if seed.is_multiple_of(1000) {
                        println!("at seed {seed}");
                    }
                }
                ("input", text) => text.clone_into(&mut input),
                // The only other kind of line is `stage NAME`.
                (_, name) => name.clone_into(&mut stage),
            },
            Err(RecvTimeoutError::Timeout) => break "timed out",
            Err(RecvTimeoutError::Disconnected) if worker.wait()?.success() => return Ok(None),
            Err(RecvTimeoutError::Disconnected) => break "crashed",
        }
    };

    worker.kill()?;
    worker.wait()?;

    let path = save_input(seed, &input)?;
    println!("{path}: {stage} {failure}; reproduce with `./dev fuzz {seed} 1`");
    Ok(Some(seed))
}

/// Saves a failing input, and returns its path relative to the workspace root.
fn save_input(seed: u64, input: &str) -> Result<String> {
    let extension = if input.starts_with('#') { "link" } else { "json" };
    let path = format!("target/fuzz/{seed}.{extension}");
    fs::create_dir_all(files::root().join("target/fuzz"))?;
    fs::write(files::root().join(&path), input)?;
    Ok(path)
}

//! A client of a lock service, as a process of its own, so that it can really be frozen. It takes
//! the steps of a scenario's client and prints every answer that it gets.

use std::io::{Error, Result, Write as _};
use std::thread::sleep;
use std::time::{Duration, Instant, SystemTime};

use serde_json::Value;

use crate::systems::database::Storage;
use crate::systems::{Asked, Client, LOOK_EVERY, named};
use crate::time;

/// The first line of a client that can begin. It then waits to be told when.
pub const READY: &str = "ready";
/// The last line of a client that will not say anything more. It lives on.
pub const DONE: &str = "done";

struct Process<'a> {
    name: &'a str,
    lock: Box<dyn Client>,
    storage: Option<Storage>,
    /// What the resource checks.
    check: &'a str,
    ttl: Duration,
    retry_every: Duration,
    renew_every: Option<Duration>,
    next_renewal: Option<Instant>,
    n_renewals: usize,
    token: Option<u64>,
}

/// Takes the steps, and then lives on until it is killed.
pub fn live(orders: &Value) -> Result<()> {
    let text = |value: &'_ Value| value.as_str().unwrap_or_default().to_owned();
    let (client, lease) = (&orders["client"], &orders["client"]["lease"]);
    let name = text(&client["name"]);
    let addresses: Vec<String> =
        orders["addresses"].as_array().into_iter().flatten().map(text).collect();
    let system = named(&text(&orders["system"])).ok_or_else(|| Error::other("no such system"))?;
    let storage = orders["storage"].as_str().map(Storage::connect).transpose()?;
    let check = text(&orders["check"]);
    let ttl = if lease["ttl"].is_null() { &orders["service"]["ttl"] } else { &lease["ttl"] };
    let length = |key: &str| lease.get(key).filter(|it| *it != "never").map(time).transpose();
    let mut process = Process {
        name: &name,
        lock: (system.connect)(&addresses, &name, &orders["service"]),
        storage,
        check: &check,
        // A lock that never expires has none.
        ttl: if ttl.is_null() { Duration::ZERO } else { time(ttl)? },
        retry_every: length("retry_every")?.unwrap_or(LOOK_EVERY),
        renew_every: length("renew_every")?,
        next_renewal: None,
        n_renewals: 0,
        token: None,
    };
    println!("{READY}");
    let mut start = String::new();
    std::io::stdin().read_line(&mut start)?;
    let start = Duration::from_micros(start.trim().parse().map_err(Error::other)?);
    let start = SystemTime::UNIX_EPOCH + start;
    let start = Instant::now() + start.duration_since(SystemTime::now()).unwrap_or_default();
    let starts = client.get("starts").map(time).transpose()?.unwrap_or_default();
    sleep((start + starts).saturating_duration_since(Instant::now()));
    let mut counts = [("acquire", 0), ("release", 0), ("write", 0)];
    for step in client["steps"].as_array().into_iter().flatten() {
        let (kind, what) = step
            .as_object()
            .and_then(|it| it.iter().next())
            .ok_or_else(|| Error::other("a step"))?;
        let request = if kind == "try_acquire" { "acquire" } else { kind };
        let count = counts.iter_mut().find(|(of, _)| *of == request);
        let number = count.map_or(0, |(_, n)| {
            *n += 1;
            *n
        });
        match kind.as_str() {
            "wait" => process.pass_time(Instant::now() + time(what)?)?,
            "wait_until" => process.pass_time(start + time(what)?)?,
            "acquire" => {
                process.acquire(number, false)?;
            }
            "try_acquire" => {
                if !process.acquire(number, true)? && what["else"] != "continue" {
                    break;
                }
            }
            "release" => process.release(number, lease["release_checks"] == "none")?,
            "write" => process.write(number, &text(what))?,
            _ => return Err(Error::other(format!("a real client cannot `{kind}`"))),
        }
    }
    if process.next_renewal.is_none() {
        process.say(DONE, "")?;
    }
    loop {
        process.pass_time(Instant::now() + Duration::from_secs(3600))?;
    }
}

impl Process<'_> {
    /// Prints an answer at once, with the time: the one who reads it may be late.
    fn say(&self, to: &str, answer: &str) -> Result<()> {
        let now = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
        let mut out = std::io::stdout().lock();
        writeln!(out, "{} {}.{to} {answer}", now.as_micros(), self.name)?;
        out.flush()
    }

    /// Lets time pass, and renews meanwhile when that is due. After a pause of the process, what was
    /// due first comes first.
    fn pass_time(&mut self, until: Instant) -> Result<()> {
        while let Some(due) = self.next_renewal.filter(|due| *due <= until) {
            sleep(due.saturating_duration_since(Instant::now()));
            self.n_renewals += 1;
            // Without an answer it tries again.
            let is_alive = self.lock.renew(self.ttl);
            self.next_renewal = self.renew_every.map(|every| Instant::now() + every);
            let Ok(is_alive) = is_alive else { continue };
            self.say(
                &format!("renew#{}", self.n_renewals),
                if is_alive { "renewed" } else { "refused" },
            )?;
            if !is_alive {
                self.next_renewal = None;
            }
        }
        sleep(until.saturating_duration_since(Instant::now()));
        Ok(())
    }

    /// Asks until granted, or once; whether it was granted.
    fn acquire(&mut self, number: usize, only_once: bool) -> Result<bool> {
        loop {
            // A server that is down does not answer. The client goes on asking.
            let answer = match only_once {
                true => self.lock.try_acquire(self.ttl),
                false => self.lock.acquire(self.ttl),
            };
            if let Ok(Asked::Granted { token }) = answer {
                self.token = token;
                let token = token.map_or(String::new(), |token| token.to_string());
                self.say(&format!("acquire#{number}"), &format!("granted {token}"))?;
                self.next_renewal = self.renew_every.map(|every| Instant::now() + every);
                return Ok(true);
            }
            if only_once && answer.is_ok() {
                return self.say(&format!("acquire#{number}"), "refused").map(|()| false);
            }
            sleep(self.retry_every);
        }
    }

    fn release(&mut self, number: usize, unchecked: bool) -> Result<()> {
        self.next_renewal = None;
        let released =
            if unchecked { self.lock.release_unchecked()? } else { self.lock.release()? };
        self.say(&format!("release#{number}"), if released { "released" } else { "refused" })
    }

    fn write(&mut self, number: usize, value: &str) -> Result<()> {
        let accepted = match &mut self.storage {
            Some(storage) => {
                storage.write(value, self.token.unwrap_or(0), self.check == "token")?
            }
            None => self.lock.write_guarded(value)?,
        };
        self.say(&format!("write#{number}"), if accepted { "accepted" } else { "rejected" })
    }
}

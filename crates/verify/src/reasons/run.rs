//! Checks the causes of a run and the effects of its faults.
//!
//! A check returns `None` if its evidence is missing, which counts as false.

use std::collections::BTreeSet;

use leaseline::report::evidence::{
    Circumstance, Consequence, Event, Flaw, HolderFate, IdleState, Proof, Succession, WriteStatus,
};
use leaseline::report::{Cause, CauseKind};
use leaseline::run::Contrast;
use leaseline::scenario::print;
use leaseline::sim::id::{GrantId, ProcessId, RecordId};
use leaseline::sim::kernel::Hop;
use leaseline::sim::protocol::{
    BeliefEnd, Decision, ExitCause, GrantEnd, MessageName, Note, Outcome, ReplicaRole, RequestKind,
};
use leaseline::sim::time::{Instant, TimeRange};
use leaseline::trace::{Record, RecordKind, WriteStep};
use leaseline::{Run, Scenario, Severity, Verdict};

use super::records::{Entry, entry, life_of, notes, sent_name};
use crate::fixtures::{has_finding, parse};

/// Checks every reason in `run`, which must be the result of explaining `scenario`.
///
/// # Errors
///
/// Returns the first reason that its evidence does not support, with the scenario.
pub fn check_run(scenario: &Scenario, run: &Run) -> Result<(), String> {
    let scenario = &Scenario { until: Some(run.plan.until()), ..scenario.clone() };
    let require = |holds: Option<bool>, claim: String| match holds {
        Some(true) => Ok(()),
        _ => Err(format!("{claim} is false in {}", print(scenario))),
    };
    for fault in &run.report.fault_impacts {
        if let Some(circumstance) = &fault.circumstance {
            let holds = During { run, period: fault.period }.shows(circumstance);
            require(holds, format!("{}: {circumstance:?}", fault.path))?;
        }
        if let Some(consequence) = fault.consequence {
            let rerun = without(scenario, &fault.path).and_then(|changed| changed.run().ok());
            require(
                rerun.and_then(|rerun| differs_by(consequence, run, &rerun)),
                format!("{}: {consequence:?}", fault.path),
            )?;
        }
    }
    run.report.causes.iter().try_for_each(|cause| {
        require(is_proven(cause, scenario, run), format!("{}: “{cause}”", cause.path))
    })
}

fn pointer(path: &str) -> String {
    format!("/{}", path.replace(['.', '['], "/").replace(']', ""))
}

/// Returns whether the two sides of `contrast` differ in what `scenario` has at `path`.
fn differs_in(contrast: &Contrast, scenario: &Scenario, path: &str) -> Option<bool> {
    let [file, with, without] = [scenario, &contrast.with, &contrast.without].map(print);
    let pointer = pointer(path);
    if !path.ends_with(']') {
        let differs = |pointer: &str| with.pointer(pointer) != without.pointer(pointer);
        // A limit that the job exceeded is lifted by a lease setting instead.
        let is_lifted = |limit, key| {
            let name = scenario.service.setting_name(limit).unwrap_or(limit);
            let mut clients = 0..scenario.clients.len();
            (path.ends_with(limit) || path.ends_with(name))
                && clients.any(|client| differs(&format!("/clients/{client}/lease/{key}")))
        };
        return Some(
            differs(&pointer)
                || is_lifted("ttl", "renew_every")
                || is_lifted("idle_timeout", "renew_every")
                || is_lifted("work_limit", "work_limit"),
        );
    }

    // Other items may be missing from both sides, so this one need not be at its index.
    let item = file.pointer(&pointer)?;
    let (list, _) = pointer.rsplit_once('/')?;
    let count = |side: &serde_json::Value| {
        let items = side.pointer(list).and_then(|it| it.as_array());
        items.into_iter().flatten().filter(|other| *other == item).count()
    };
    Some(count(&without) < count(&with))
}

/// Removes the list item at a path such as `clients[0].pauses[1]`.
fn without(scenario: &Scenario, path: &str) -> Option<Scenario> {
    let pointer = pointer(path);
    let (list, index) = pointer.rsplit_once('/')?;
    let mut file = print(scenario);
    file.pointer_mut(list)?.as_array_mut()?.remove(index.parse().ok()?);
    Some(parse(&file))
}

/// A run, and the period of one of its faults.
#[derive(Clone, Copy)]
struct During<'a> {
    run: &'a Run,
    period: TimeRange,
}

impl<'a> During<'a> {
    fn record(self, event: Event) -> Option<&'a Record> {
        Some(self.run.trace.get(event.record)).filter(|record| record.at == event.at)
    }

    fn includes(self, at: Instant) -> bool {
        (self.period.from..=self.period.to).contains(&at)
    }

    fn deliveries(self, sent: RecordId) -> impl Iterator<Item = &'a Record> {
        self.run.trace.records.iter().filter(
            move |it| matches!(it.kind, RecordKind::Delivered { message, .. } if message == sent),
        )
    }

    fn shows(self, circumstance: &Circumstance) -> Option<bool> {
        let Self { run, period } = self;
        let mut records = run.trace.records.iter();
        Some(match *circumstance {
            Circumstance::AfterEnd => records.all(|record| record.at < period.from),
            Circumstance::NeverSent(name) => records.all(|record| sent_name(record) != Some(name)),
            Circumstance::UnusedLinks(ref links) => {
                !records.filter(|it| period.contains(it.at)).any(|record| match record.kind {
                    RecordKind::Sent { to, .. } => {
                        links.contains(&Hop { from: record.process, to })
                    }
                    RecordKind::Lost { from, .. } => {
                        links.contains(&Hop { from, to: record.process })
                    }
                    _ => false,
                })
            }
            Circumstance::Lost { name, sent, retry } => {
                let is_attempt = |other: MessageName| {
                    other == MessageName { attempt: other.attempt, reply: false, ..name }
                };
                let next = records
                    .skip(sent.record.index() + 1)
                    .find(|it| sent_name(it).is_some_and(is_attempt));
                sent_name(self.record(sent)?) == Some(name)
                    && self.deliveries(sent.record).next().is_none()
                    && retry.is_none_or(|retry| {
                        retry.at >= period.from && next.is_some() && self.record(retry) == next
                    })
            }
            Circumstance::Idle { client, state } => self.idle_state(client)? == state,
            Circumstance::Leader { replica, next } => {
                let elected = notes(run)
                    .find(|it| it.at > period.from && it.role() == Some(ReplicaRole::Leader));
                self.leads(replica)
                    && next.map(|it| (it.process, it.event.at))
                        == elected.map(|it| (it.process, it.at))
            }
            Circumstance::Follower(replica) => !self.leads(replica),
            Circumstance::NotHeld(client) => {
                notes(run).filter_map(|it| it.grant_to(client)).all(|grant| {
                    let before = life_of(run, grant).rfind(|it| it.at < period.from);
                    before.is_none_or(|it| it.ends_grant())
                        && !life_of(run, grant).any(|it| period.contains(it.at))
                })
            }
            Circumstance::Holder { client, grant, fate } => {
                life_of(run, grant).next()?.grant_to(Some(client)).is_some()
                    && self.has_fate(client, grant, fate)?
            }
        })
    }

    fn leads(self, replica: ProcessId) -> bool {
        // The first leader's role is noted at time zero.
        let earlier = notes(self.run).filter(|it| {
            it.process == replica && (it.at < self.period.from || it.at == Instant::ZERO)
        });
        let roles: Vec<_> = earlier.filter_map(|it| it.role().map(|role| (role, it.at))).collect();
        roles.last().is_some_and(|&(role, since)| {
            let mut records = self
                .run
                .trace
                .records
                .iter()
                .filter(|it| (since..self.period.from).contains(&it.at));
            role == ReplicaRole::Leader
                && !records.any(|it| it.process == replica && it.kind == RecordKind::Crashed)
        })
    }

    fn idle_state(self, client: ProcessId) -> Option<IdleState> {
        let mut state = Some(IdleState::NotStarted);
        for record in self
            .run
            .trace
            .records
            .iter()
            .filter(|it| it.process == client && it.at < self.period.from)
        {
            state = match entry(record).map(|entry| entry.note) {
                Some(Note::StepStarted { .. }) => None,
                Some(Note::WaitEnded) if state == Some(IdleState::Waiting) => None,
                Some(Note::WaitStarted) => Some(IdleState::Waiting),
                Some(Note::ProgramEnded | Note::Exited { reason: ExitCause::Step }) => {
                    Some(IdleState::Finished)
                }
                Some(Note::Exited { .. }) => Some(IdleState::Quit),
                None if record.kind == RecordKind::Crashed => Some(IdleState::Down),
                None if record.kind == RecordKind::Restarted => None,
                _ => state,
            };
        }
        state
    }

    fn has_fate(self, client: ProcessId, grant: GrantId, fate: HolderFate) -> Option<bool> {
        let Self { run, period } = self;
        let mut life = life_of(run, grant);
        let life_before = |write: RecordId| life_of(run, grant).filter(move |it| it.record < write);
        let mut writes = notes(run)
            .filter(|it| it.decision().is_some_and(|it| it.is_write && it.grant == Some(grant)));
        Some(match fate {
            HolderFate::Replaced(next) => {
                let own = life.next()?.record;
                let granted = notes(run).find(|it| it.record > own && it.grant_to(None).is_some());
                match next {
                    Some(Succession { process, event }) => {
                        granted?.at == event.at && granted?.grant_to(Some(process)).is_some()
                    }
                    None => granted.is_none(),
                }
            }
            HolderFate::KeptAlive { renewal } => {
                let sent = run.trace.get(renewal);
                sent.process == client
                    && sent_name(sent)?.kind == RequestKind::Renew
                    && period.contains(sent.at)
                    && !life.any(|it| it.ends_grant() && period.contains(it.at))
            }
            HolderFate::HadWritten { write } => {
                writes.next_back().is_some_and(|last| last.record == write && last.at < period.from)
            }
            HolderFate::Ended { cause, end, fresh_read } => {
                // The lock service takes a work limit for a release.
                let by = if cause == GrantEnd::WorkLimit { GrantEnd::Release } else { cause };
                let next_write = writes.find(|write| write.at >= period.from);
                let first_read = next_write.and_then(|write| reads_before(run, write).next());
                entry(self.record(end)?)?.note == Note::GrantEnded { grant, by }
                    && self.includes(end.at)
                    && fresh_read.is_none_or(|read| {
                        first_read.is_some_and(|it| it.record == read && it.at >= period.to)
                    })
            }
            HolderFate::GaveUp(record) => {
                let entry = entry(run.trace.get(record))?;
                entry.process == client
                    && self.includes(entry.at)
                    && matches!(entry.note, Note::BeliefEnded { reason: BeliefEnd::Lost(_), .. })
            }
            HolderFate::LateWrite { write, end } => {
                let last = life_before(write.record).next_back()?;
                writes.any(|it| it.at == write.at) && last.ends_grant() && last.at == end.at
            }
            HolderFate::TimelyWrite { write, expiry } => {
                writes.any(|it| it.at == write.at)
                    && write.at < expiry
                    && !life_before(write.record).any(|it| it.ends_grant())
                    && life.rfind(|it| it.at <= write.at && !it.ends_grant())?.expiry
                        == Some(expiry)
            }
            HolderFate::OutlivedTtl { write } => {
                let at = writes.find(|it| it.record == write)?.at;
                let next_times = life_before(write).skip(1).map(|it| it.at).chain([at]);
                !life_before(write).any(|it| it.ends_grant())
                    && life_before(write)
                        .zip(next_times)
                        .any(|(it, next)| it.expiry.is_some_and(|expiry| expiry <= next))
            }
        })
    }
}

/// Returns the earlier reads of the same resource by the client that made `write`.
fn reads_before(run: &Run, write: Entry) -> impl DoubleEndedIterator<Item = Entry> {
    let client = write.decision().map(|decision| decision.client);
    notes(run).filter(move |it| {
        it.process == write.process
            && it.record < write.record
            && it.decision().is_some_and(|read| !read.is_write && Some(read.client) == client)
    })
}

fn step_of(write: Decision) -> Option<WriteStep> {
    write.is_write.then_some(WriteStep { client: write.client, n: write.request.n })
}

fn deliveries(run: &Run, write: WriteStep) -> impl Iterator<Item = Entry> {
    notes(run).filter(move |entry| entry.decision().and_then(step_of) == Some(write))
}

/// Returns a write's status. Whether it was late or harmful is for the monitors to say.
fn status(run: &Run, write: WriteStep) -> WriteStatus {
    let is_late =
        |record| run.report.history.writes.iter().any(|it| it.record == record && it.late);
    let statuses = deliveries(run, write).filter_map(|entry| {
        Some(match entry.decision()?.outcome {
            Outcome::Rejected => WriteStatus::Rejected,
            Outcome::Deduplicated => WriteStatus::Deduplicated,
            Outcome::Accepted if run.report.harm(entry.record).is_some() => WriteStatus::Harmful,
            Outcome::Accepted if is_late(entry.record) => WriteStatus::Late,
            Outcome::Accepted => WriteStatus::InTime,
        })
    });
    statuses.max().unwrap_or(WriteStatus::Missing)
}

fn differs_by(consequence: Consequence, run: &Run, rerun: &Run) -> Option<bool> {
    let does_harm = |run: &Run| run.report.verdict == Verdict::Violated;
    let arrival = |run, write| deliveries(run, write).next().map(|entry| entry.at);
    let landings = |run, write| {
        deliveries(run, write)
            .filter_map(|it| it.decision())
            .filter(|it| it.outcome == Outcome::Accepted)
            .count()
    };
    Some(match consequence {
        Consequence::CausedHarm(id) => has_finding(&run.report, id) && !does_harm(rerun),
        Consequence::PreventedHarm(id) => has_finding(&rerun.report, id) && !does_harm(run),
        Consequence::OtherHarm => {
            let harms = |run: &Run| {
                let findings = run.report.findings.iter().map(|finding| finding.id);
                let writes = notes(run).filter_map(|it| step_of(it.decision()?));
                (
                    BTreeSet::from_iter(findings.filter(|id| id.severity() == Severity::Harm)),
                    BTreeSet::from_iter(
                        writes.filter(|it| status(run, *it) == WriteStatus::Harmful),
                    ),
                )
            };
            does_harm(run) && does_harm(rerun) && harms(run) != harms(rerun)
        }
        Consequence::Write { write, actual, otherwise } => {
            actual != otherwise && status(run, write) == actual && status(rerun, write) == otherwise
        }
        Consequence::Hindrance(id) => {
            has_finding(&run.report, id) && rerun.report.verdict == Verdict::Safe
        }
        Consequence::Repeat { write, is_caused: true } => {
            landings(run, write) > landings(rerun, write)
        }
        Consequence::Repeat { write, is_caused: false } => {
            landings(run, write) < landings(rerun, write)
        }
        Consequence::Timing { write, by, is_later: true } => {
            arrival(run, write)? == arrival(rerun, write)? + by
        }
        Consequence::Timing { write, by, is_later: false } => {
            arrival(run, write)? + by == arrival(rerun, write)?
        }
        Consequence::OtherVerdict(verdict) => {
            rerun.report.verdict == verdict && run.report.verdict != verdict
        }
        Consequence::Nothing => {
            let fate = |run, write| (status(run, write), arrival(run, write), landings(run, write));
            let mut writes =
                notes(run).chain(notes(rerun)).filter_map(|it| step_of(it.decision()?));
            run.report.verdict == rerun.report.verdict
                && writes.all(|write| fate(run, write) == fate(rerun, write))
        }
    })
}

fn is_proven(cause: &Cause, scenario: &Scenario, run: &Run) -> Option<bool> {
    match cause.proof.as_ref()? {
        Proof::Rerun { finding, client, contrast } => {
            let contrast = run.contrasts.get(*contrast)?;
            let Contrast { with, without } = contrast;
            let size = |scenario: &Scenario| {
                let mut findings = scenario.run().ok()?.report.findings;
                findings.retain(|it| {
                    it.id == *finding && client.is_none_or(|client| it.clients.contains(&client))
                });
                Some((findings.iter().filter_map(|it| it.duration).max(), findings.len()))
            };
            // A setting must matter in the user's own run. A fault may be one of several that suffice.
            let is_relevant = cause.kind == CauseKind::Fault || with == scenario;
            Some(
                is_relevant
                    && differs_in(contrast, scenario, &cause.path)?
                    && size(without)? < size(with)?,
            )
        }
        Proof::Flaw { flaw, write } => has_flaw(run, *flaw, entry(run.trace.get(*write))?),
    }
}

fn has_flaw(run: &Run, flaw: Flaw, write: Entry) -> Option<bool> {
    let decision = write.decision().filter(|decision| decision.is_write)?;
    let sent = run.trace.records.iter().find(|it| sent_name(it) == Some(decision.request))?;
    Some(match flaw {
        Flaw::NoLock => decision.grant.is_none(),
        Flaw::EarlyRelease => {
            let release = Note::BeliefEnded { grant: decision.grant?, reason: BeliefEnd::Released };
            notes(run).any(|it| it.note == release && it.record < sent.number)
        }
        Flaw::EarlyRead => {
            let granted = life_of(run, decision.grant?).next()?.record;
            !reads_before(run, write).any(|read| (granted..sent.number).contains(&read.record))
        }
        Flaw::SameWork { rival } => {
            let mut others =
                notes(run).filter(|it| it.process == write.process).filter_map(|it| it.decision());
            let is_same = |it: Decision| {
                it.value == decision.value || (it.key.is_some() && it.key == decision.key)
            };
            others.any(|it| {
                it.client == rival && it.is_write && it.outcome == Outcome::Accepted && is_same(it)
            })
        }
    })
}

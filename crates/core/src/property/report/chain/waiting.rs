//! Why others waited too long.

use crate::id::ProcessId;
use crate::property::report::chain::grants::granted;
use crate::property::report::chain::loss::ended;
use crate::property::report::chain::overlap::stopped;
use crate::property::report::chain::{Chain, Weight};
use crate::property::report::facts::{Facts, WaitCause};
use crate::property::{FindingId, Found};
use crate::protocol::{Note, RequestKind};
use crate::time::{Instant, TimeRange};
use crate::trace::history::Grant;

/// Who held, why it could not work, who waited since when, and how it ended.
pub(crate) fn about_waiting(facts: &Facts<'_>, chain: &mut Chain, found: &Found) {
    let range = found.range();
    for grant in holders(facts, range).take(2) {
        granted(facts, chain, Weight::Needed, grant);
        frozen(facts, chain, grant.client, range);
        gone(facts, chain, grant, range);
        renewed(facts, chain, grant, range);
        if found.id == FindingId::HeldWithoutKnowing && found.clients.contains(grant.client) {
            unknowing(facts, chain, grant, range);
        }
        ended(facts, chain, Weight::Aside, grant, "");
    }
    if let (FindingId::Unavailability, WaitCause::FrozenItself(client)) =
        (found.id, facts.wait_cause(found))
    {
        frozen(facts, chain, client, range);
    }
    faults(facts, chain, range);
    waiters(facts, chain, range);
    ending(facts, chain, range);
}

/// The grants that held at some time in the interval.
fn holders<'a>(facts: &Facts<'a>, range: TimeRange) -> impl Iterator<Item = &'a Grant> {
    facts.history.grants.iter().filter(move |grant| {
        grant.held.iter().any(|held| held.from < range.to && held.to > range.from)
    })
}

/// The first pause that kept a client from working in the interval.
fn frozen(facts: &Facts<'_>, chain: &mut Chain, client: ProcessId, range: TimeRange) {
    if let Some(pause) = facts.pause_within(client, range) {
        let sentence = format!("{}.", pause.clause(facts.run_info.time, facts.name(client)));
        chain.add(Weight::Needed, pause.span.range.from, pause.span.began, sentence);
    }
}

/// Adds that the holder crashed or exited.
fn gone(facts: &Facts<'_>, chain: &mut Chain, grant: &Grant, range: TimeRange) {
    let name = facts.name(grant.client);
    let deaths = facts.deaths(grant.client, grant.at, range.to);
    if let Some((record, at, how)) = deaths.min_by_key(|(record, ..)| *record) {
        let sentence = format!(
            "At {} {name} {how}, and did not release the lease.",
            facts.run_info.time.instant(at)
        );
        chain.add(Weight::Needed, at, record, sentence);
    }
}

/// Adds that the lease was still renewed for a worker that could not work.
fn renewed(facts: &Facts<'_>, chain: &mut Chain, grant: &Grant, range: TimeRange) {
    let mut within = grant.renewals.iter().filter(|(at, _)| range.contains(*at));
    let Some(&(first, record)) = within.next() else { return };
    let n = 1 + within.count();
    let times = if n == 1 { "once".to_owned() } else { format!("{n} times") };
    let name = facts.name(grant.client);
    let sentence = format!(
        "From {} on, {name}'s renewal thread, which was still running, renewed the lease {times}.",
        facts.run_info.time.instant(first)
    );
    chain.add(Weight::Helpful, first, record, sentence);
}

/// Adds why the holder did not know that it held the lease: it no longer believed so, or had given
/// up asking before it was granted.
fn unknowing(facts: &Facts<'_>, chain: &mut Chain, grant: &Grant, range: TimeRange) {
    let beliefs = facts.history.beliefs().filter(|belief| belief.grant == grant.ordinal);
    if let Some(belief) = beliefs.max_by_key(|belief| belief.began) {
        stopped(facts, chain, Weight::Needed, belief);
        return;
    }
    let notes = facts.notes_between(grant.client, Instant::ZERO, range.to);
    let given_up = notes.filter(|noted| {
        matches!(noted.note, Note::TimedOut { request, .. } if request.kind == RequestKind::Acquire)
    });
    if let Some(noted) = given_up.last() {
        let (at, name) = (facts.run_info.time.instant(noted.at), facts.name(grant.client));
        let sentence = format!("At {at} {name} stopped waiting for the answer to its request.");
        chain.add(Weight::Needed, noted.at, noted.record, sentence);
    }
}

/// Partitions, slow periods and stalls during that time.
fn faults(facts: &Facts<'_>, chain: &mut Chain, range: TimeRange) {
    for fault in facts.history.faults.iter().take_while(|fault| fault.at < range.to) {
        // A crash has a sentence of its own.
        let crash = facts.history.outages_of(fault.process).any(|it| it.range.from == fault.at);
        let Some(info) = facts.run_info.faults.get(usize::from(fault.fault)) else { continue };
        if !crash {
            let at = facts.run_info.time.instant(fault.at);
            let sentence = format!("At {at} a fault began: {}.", info.phrase);
            chain.add(Weight::Helpful, fault.at, fault.began, sentence);
        }
    }
}

/// Who waited, since when.
fn waiters(facts: &Facts<'_>, chain: &mut Chain, range: TimeRange) {
    let clients = facts.run_info.clients().zip(&facts.history.clients);
    let waits = clients.flat_map(|(id, client)| client.waits.iter().map(move |wait| (id, wait)));
    let meanwhile = waits.filter(|(_, wait)| {
        wait.range.from < range.to && (wait.range.to > range.from || !wait.is_over)
    });
    if let Some((client, wait)) = meanwhile.min_by_key(|(_, wait)| wait.began) {
        let at = wait.range.from;
        let name = facts.name(client);
        let sentence =
            format!("From {} on, {name} waited for the lock.", facts.run_info.time.instant(at));
        chain.add(Weight::Needed, at, wait.began, sentence);
    }
}

/// How the waiting ended: with a grant, or with the run.
fn ending(facts: &Facts<'_>, chain: &mut Chain, range: TimeRange) {
    let next = facts.history.grants.iter().find(|grant| grant.at >= range.to);
    match next {
        Some(next) => granted(facts, chain, Weight::Helpful, next),
        None => still_waiting(facts, chain, facts.history.end),
    }
}

fn still_waiting(facts: &Facts<'_>, chain: &mut Chain, end: Instant) {
    let Some(last) = facts.trace.records.last() else { return };
    let sentence = format!(
        "When the run ended at {}, nobody else had been granted the lease.",
        facts.run_info.time.instant(end)
    );
    chain.add(Weight::Helpful, end, last.number, sentence);
}

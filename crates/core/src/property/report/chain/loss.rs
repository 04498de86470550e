//! How a holder lost its lease, and why it did not notice: the pause, the delay or the fault that
//! made the difference.

use crate::id::RecordNo;
use crate::property::report::chain::grants::end_of;
use crate::property::report::chain::{Chain, Weight};
use crate::property::report::facts::{Facts, Pause};
use crate::protocol::{GrantEnd, LossSign, Note, RequestKind};
use crate::time::Instant;
use crate::trace::history::{Grant, Operation};
use crate::trace::words;

/// How the lease was lost before the operation was decided.
pub(crate) fn loss(facts: &Facts<'_>, chain: &mut Chain, grant: &Grant, operation: &Operation) {
    let Some((over, by)) = grant.ended else { return };
    let learned = loss_learned(facts, grant, operation.sent_record.unwrap_or(operation.record));
    let mut is_explained = true;
    let unnoticed = if operation.sent < over {
        under_way(facts, chain, operation, over)
    } else if let Some(pause) = decisive_pause(facts, grant, over, operation.sent) {
        paused(facts, chain, Weight::Needed, grant, &pause);
        match pause.stops_worker_at(over) {
            true => format!("; {} was frozen and could not notice", facts.name(grant.client)),
            false if learned.is_some() => String::new(),
            false => busy(facts, grant, over),
        }
    } else if learned.is_some() {
        String::new()
    } else {
        is_explained = false;
        busy(facts, grant, over)
    };
    if let Some((at, how, record)) = learned {
        let sentence = format!(
            "At {} {} learned that its lease was gone ({}), and went on.",
            facts.run_info.time.instant(at),
            facts.name(grant.client),
            words::loss_sign(how)
        );
        chain.add(Weight::Helpful, at, record, sentence);
    }
    is_explained |= clock_steps(facts, chain, grant, operation.sent);
    if let Some((at, record, sentence)) = renewal_trouble(facts, grant, over) {
        let weight = if is_explained { Weight::Aside } else { Weight::Helpful };
        chain.add(weight, at, record, sentence);
    }
    others_release(facts, chain, grant, by);
    // A client that released its own lease knows.
    let own = by == GrantEnd::Release
        && facts.ended_by_request(grant).is_none_or(|sent| sent.process == grant.client);
    ended(facts, chain, Weight::Needed, grant, if own { "" } else { &unnoticed });
}

/// "At 10.5 s A's lease expired", with a clause behind.
pub(crate) fn ended(
    facts: &Facts<'_>,
    chain: &mut Chain,
    weight: Weight,
    grant: &Grant,
    unnoticed: &str,
) {
    if let (Some((at, by)), Some(record)) = (grant.ended, grant.end_record) {
        let what = end_of(facts, grant, at, by);
        chain.add(
            weight,
            at,
            record,
            format!("At {} {what}{unnoticed}.", facts.run_info.time.instant(at)),
        );
    }
}

/// What the holder was doing when its lease ended without its notice.
fn busy(facts: &Facts<'_>, grant: &Grant, over: Instant) -> String {
    let name = facts.name(grant.client);
    let begun = facts.history.clients[grant.client.index()].steps.iter();
    let step = begun.rev().find(|step| step.at <= over).filter(|step| step.at >= grant.at);
    let steps = facts.run_info.steps.get(grant.client.index());
    match step.and_then(|begun| Some((begun.step.index(), steps?.get(begun.step.index())?))) {
        Some((place, info)) => {
            format!("; {name} was at its step {} ({}), and nothing told it", place + 1, info.kind)
        }
        None => format!("; nothing told {name}"),
    }
}

/// Where an operation was that was sent in time and decided too late.
fn under_way(facts: &Facts<'_>, chain: &mut Chain, operation: &Operation, over: Instant) -> String {
    let (resource, noun) = (facts.name(operation.resource), facts.noun(operation));
    let decided = facts.trace.get(operation.record);
    let arrived = decided.cause.map(|cause| facts.trace.get(cause)).map(|cause| cause.at);
    let stalled = facts.pauses(operation.resource).find(|pause| {
        let range = pause.span.range;
        arrived.is_some_and(|at| range.contains(at)) && range.to <= operation.decided
    });
    if let Some(pause) = stalled {
        let at = pause.span.range.from;
        chain.add(
            Weight::Needed,
            at,
            pause.span.began,
            format!("{}.", pause.clause(facts.run_info.time, resource)),
        );
        return format!("; {resource} was frozen, and the {noun} waited there");
    }
    if operation.decided == over {
        return format!("; at the same instant the {noun} arrived");
    }
    let took = words::duration(operation.decided.since(operation.sent));
    format!("; the {noun} was under way, and the network took {took} to deliver it")
}

/// The pause that made the difference: the one in which the lease ended, or else the longest.
pub(crate) fn decisive_pause<'a>(
    facts: &Facts<'a>,
    grant: &Grant,
    over: Instant,
    until: Instant,
) -> Option<Pause<'a>> {
    let within = || {
        let all = facts.pauses(grant.client);
        all.filter(|it| it.span.range.to > grant.at && it.span.range.from < until)
    };
    let at_the_end = |it: &Pause<'_>| it.span.range.contains(over) && it.holds_up_worker();
    let longest = |it: &Pause<'_>| (it.span.range.length(), it.span.range.from);
    within().find(at_the_end).or_else(|| within().max_by_key(longest))
}

/// "At 4.2 s A was frozen for 11.0 s (GC pause)."
pub(crate) fn paused(
    facts: &Facts<'_>,
    chain: &mut Chain,
    weight: Weight,
    grant: &Grant,
    pause: &Pause<'_>,
) {
    let at = pause.span.range.from;
    // The point of many scenarios: the check said yes, and then the pause began.
    let checked = facts.notes_between(grant.client, at, at).any(|noted| {
        noted.record < pause.span.began && matches!(noted.note, Note::Checked { holds: true, .. })
    });
    let after = if checked { ", just after its check had said that it held the lease" } else { "" };
    let sentence =
        format!("{}{after}.", pause.clause(facts.run_info.time, facts.name(grant.client)));
    chain.add(weight, at, pause.span.began, sentence);
}

/// When and how the holder had learned that its lease was gone before the record `before`, with
/// the record of it.
pub(crate) fn loss_learned(
    facts: &Facts<'_>,
    grant: &Grant,
    before: RecordNo,
) -> Option<(Instant, LossSign, RecordNo)> {
    let notes = facts.history.clients[grant.client.index()].notes.iter();
    notes.take_while(|noted| noted.record < before).find_map(|noted| match noted.note {
        Note::LossLearned { grant: lost, how } if lost == grant.ordinal => {
            Some((noted.at, how, noted.record))
        }
        _ => None,
    })
}

/// Adds steps of the holder's wall clock while it held the lease or thought so; returns whether
/// there were any.
fn clock_steps(facts: &Facts<'_>, chain: &mut Chain, grant: &Grant, until: Instant) -> bool {
    let name = facts.name(grant.client);
    let mut any = false;
    let steps = facts.history.clock_steps.iter().filter(|step| step.process == grant.client);
    for step in steps.filter(|step| grant.at <= step.at && step.at <= until) {
        any = true;
        let at = facts.run_info.time.instant(step.at);
        let sentence =
            format!("At {at} {name}'s wall clock was set {}.", words::clock_step(step.by));
        chain.add(Weight::Helpful, step.at, step.record, sentence);
    }
    any
}

/// The first message of a renewal that was lost after the last renewal that worked.
fn renewal_trouble(
    facts: &Facts<'_>,
    grant: &Grant,
    over: Instant,
) -> Option<(Instant, RecordNo, String)> {
    let last = grant.renewals.last().map_or(grant.record, |(_, record)| *record);
    let own = facts.history.messages.iter().filter(|message| {
        message.name.kind == RequestKind::Renew && message.name.client == grant.client
    });
    let lost = own.flat_map(|message| {
        message.arrivals().filter_map(|arrival| Some((arrival, arrival.lost?)))
    });
    let lost = lost.filter(|(arrival, _)| arrival.record > last && arrival.at <= over);
    let (arrival, why) = lost.min_by_key(|(arrival, _)| arrival.record)?;
    let why = words::loss_cause(why);
    let (at, name) = (facts.run_info.time.instant(arrival.at), facts.name(grant.client));
    let sentence = format!("At {at} a message of {name}'s renewal was lost {why}.");
    Some((arrival.at, arrival.record, sentence))
}

/// A release that freed another client's lease: why it was sent so late.
fn others_release(facts: &Facts<'_>, chain: &mut Chain, grant: &Grant, by: GrantEnd) {
    if by != GrantEnd::Release {
        return;
    }
    let sent = facts.ended_by_request(grant).filter(|sent| sent.process != grant.client);
    let Some(sent) = sent else { return };
    let mut own = facts.history.grants.iter().rev().filter(|own| own.client == sent.process);
    let own = own.find(|own| own.at < sent.at);
    let over = own.and_then(|own| own.ended).map(|(over, _)| over).filter(|over| *over < sent.at);
    let name = facts.name(sent.process);
    let although = over.map_or(String::new(), |over| {
        format!(", although its own lease had ended at {}", facts.run_info.time.instant(over))
    });
    let sentence =
        format!("At {} {name} sent its release{although}.", facts.run_info.time.instant(sent.at));
    chain.add(Weight::Helpful, sent.at, sent.number, sentence);
}

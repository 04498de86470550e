//! Finds the event that each knob is attached to, such as a lease's expiry for the TTL.
//!
//! A *knob* is the draggable handle of a [`Slider`]. Its event gives it a position on the time
//! axis, and the event's [`Motion`] converts a new position back into a value.

use leaseline_engine::sim::id::{ProcessId, StepId};
use leaseline_engine::sim::kernel::{Thread, readings_at};
use leaseline_engine::sim::protocol::{
    CountedFrom, GrantEnd, LossSignal, Note, Outcome, Payload, RequestKind,
};
use leaseline_engine::sim::time::{Duration, Instant, TimeRange};
use leaseline_engine::trace::history::{Grant, History};

use crate::view::canvas::Canvas;
use crate::view::geometry::px::{Area, Px};
use crate::view::interaction::control::{
    ENDLESS, Emphasis, FENCE_ON_READS, Motion, Slider, Target, lease_countdown_start, micros,
};
use crate::view::interaction::gesture::TimelineItem;

/// The line along which a knob slides. A lane sets the rail when it draws the slider's target.
#[derive(Clone, Copy)]
pub(crate) struct Rail {
    pub target: Target,
    /// The vertical position.
    pub y: Px,
    /// For a clock rate, the bar at whose end the knob sits.
    pub bar: Option<RateBar>,
}

/// A lease or promise whose length depends on a clock rate.
#[derive(Clone, Copy)]
pub(crate) struct RateBar {
    pub process: ProcessId,
    pub range: TimeRange,
}

/// The event to which a knob is attached.
pub(crate) struct Event {
    pub process: ProcessId,
    /// The time of the event, which may lie outside the visible range.
    pub at: Instant,
    pub motion: Motion,
    /// The area of the event's drag handle, if it has one.
    pub area: Option<Area>,
}

impl Event {
    const fn new(process: ProcessId, at: Instant, motion: Motion) -> Self {
        Self { process, at, motion, area: None }
    }

    /// Creates the event that happens `value` microseconds after `origin`.
    fn after(process: ProcessId, origin: Instant, value: i64) -> Self {
        let at = micros(origin).saturating_add(value).clamp(0, micros(Instant::MAX));
        Self::new(process, Instant::from_micros(at as u64), Motion::Since(micros(origin)))
    }
}

/// Returns the slider's event, or `None` if the value has no effect that could be drawn.
pub(crate) fn find(canvas: &Canvas<'_>, slider: &Slider) -> Option<Event> {
    let history = canvas.history;
    let value = slider.value;
    let duration = Duration::from_micros(value.clamp(0, micros(Instant::MAX)) as u64);
    // Attaches an event to its item's handle, if the item is visible.
    let on_item = |item, event: Event| match canvas.find_handle(item) {
        Some((process, handle)) => Event { process, area: Some(handle.area), ..event },
        None => event,
    };

    Some(match slider.target {
        Target::Start(item) => {
            on_item(item, Event::after(affected_process(canvas, item)?, Instant::ZERO, value))
        }
        Target::Length(item) => {
            let (process, handle) = canvas.find_handle(item)?;
            on_item(item, Event::after(process, handle.range.from, value))
        }
        Target::Delay(name) => {
            let message = history.messages.iter().find(|message| message.name == name)?;
            let undelayed_arrival = message.arrives_at? - duration;
            let event = Event::after(message.to, undelayed_arrival, value);
            on_item(TimelineItem::Message(name), event)
        }
        Target::WorkBefore(client, step) => step_start(canvas, client, step)?,
        Target::Ttl(client) => lease_end(canvas, client, value)?,
        Target::Renewal(client) => first_renewal(canvas, client, value)?,
        Target::Margin(client) => {
            let at = deadline(canvas, client)?;
            // Without a margin, the deadline would be `duration` later.
            Event::new(client, at, Motion::Until(at + duration))
        }
        // A quiet knob has no place if the clock shows a time before the run.
        Target::ClockStep(_, at)
            if micros(at) < value.saturating_neg()
                && canvas.options.emphasis == Emphasis::Quiet =>
        {
            return None;
        }
        Target::ClockStep(client, at) => Event::after(client, at, value),
        Target::ClockRate(_) | Target::Allowance => {
            let RateBar { process, range } = canvas.find_rail(slider.target)?.bar?;
            Event::new(process, range.to, Motion::Rate(range))
        }
        Target::Retention(resource) => {
            let mut writes = history.writes.iter().filter(|write| write.resource == resource);
            let first_write = writes.find(|write| write.outcome == Outcome::Accepted)?;
            Event::after(resource, first_write.decided_at, value)
        }
        Target::Fence(resource) => {
            let on_reads = value == FENCE_ON_READS;
            fence_rise(canvas, resource, on_reads)?
        }
    })
}

/// Returns the process on whose lane a pause or fault belongs: the one that is paused, crashed or
/// cut off, or else the lock service.
fn affected_process(canvas: &Canvas<'_>, item: TimelineItem) -> Option<ProcessId> {
    if let TimelineItem::Pause { process, .. } = item {
        return Some(process);
    }
    let fault = canvas.info.faults.iter().find(|fault| TimelineItem::Fault(fault.index) == item)?;
    let cut_off = fault.cuts.first().map(|link| link.from);
    Some(fault.crashed.or(cut_off).unwrap_or(canvas.info.service()))
}

/// Returns the start of a step, which moves with the work before it.
fn step_start(canvas: &Canvas<'_>, client: ProcessId, step: StepId) -> Option<Event> {
    let Canvas { history, info, .. } = *canvas;
    let steps = &history.clients.get(client.index())?.steps;
    let at = steps.iter().find(|start| start.step == step)?.at;

    // Collect the pauses that stop the work, and trim them so that none overlap.
    let mut pauses = Vec::<TimeRange>::new();
    for pause in history.pauses_of(client) {
        let stops_work = info.pauses[usize::from(pause.pause)].scope != Thread::Renewer;
        let from = pauses.last().map_or(pause.range.from, |last| last.to.max(pause.range.from));
        if stops_work && from < pause.range.to {
            pauses.push(TimeRange::new(from, pause.range.to));
        }
    }
    Some(Event::new(client, at, Motion::RunningTime { origin: at, pauses }))
}

/// Returns the first renewal of the client's first lease, which is due `interval` microseconds
/// after the client learns of its grant.
fn first_renewal(canvas: &Canvas<'_>, client: ProcessId, interval: i64) -> Option<Event> {
    let history = canvas.history;
    let belief = history.clients.get(client.index())?.beliefs.first()?;
    let learned_at = belief.range.from;

    // The timeline marks the arrival of a renewal, with a notch on the lock's bar. Assume that
    // the renewal travels as long as the grant did.
    let grant = history.grants.iter().find(|grant| grant.id == belief.grant)?;
    let latency = learned_at.since(grant.at);
    Some(Event::after(canvas.info.service(), learned_at + latency, interval))
}

/// Returns the expiry of the client's first lease. For a lease that did not expire, returns the end
/// of its last countdown.
fn lease_end(canvas: &Canvas<'_>, client: ProcessId, ttl: i64) -> Option<Event> {
    let duration = (ttl != ENDLESS).then(|| Duration::from_micros(ttl as u64));
    let start = lease_countdown_start(canvas.run, client, duration)?;
    let grant = canvas.history.grants.iter().find(|grant| grant.client == client)?;
    if has_unused_ttl(canvas.history, grant) && canvas.options.emphasis == Emphasis::Quiet {
        return None;
    }
    // If the server's clock is ahead, the countdown seems to have started before the run did.
    if let Some(end) = grant.ended.filter(|end| end.cause == GrantEnd::Expiry)
        && duration.is_some()
        && start == Instant::ZERO
        && micros(end.at) < ttl
    {
        let motion = Motion::Since(micros(end.at) - ttl);
        return Some(Event::new(canvas.info.service(), end.at, motion));
    }
    Some(Event::after(canvas.info.service(), start, ttl))
}

/// Returns whether a lease was released after a renewal, or to be acquired again. Its last countdown
/// would lie over the next lease, and seem to be about that one.
pub(crate) fn has_unused_ttl(history: &History, grant: &Grant) -> bool {
    let next = history.grants.iter().find(|next| next.at > grant.at);
    let is_reacquired = next.is_some_and(|next| next.client == grant.client);
    grant.end_cause() == Some(GrantEnd::Release) && (!grant.renewals.is_empty() || is_reacquired)
}

/// Returns the instant at which the client's deadline passed. If the client never noticed a
/// deadline, returns the deadline that follows from the last renewal of its first lease.
fn deadline(canvas: &Canvas<'_>, client: ProcessId) -> Option<Instant> {
    let history = canvas.history;
    // A deadline that is noticed at the end of a pause passed at some earlier time.
    let detection = history.clients.get(client.index())?.notes.iter().find(|note| {
        matches!(note.note, Note::LossDetected { signal: LossSignal::Deadline, .. })
            && history.pauses_of(client).all(|pause| pause.range.to != note.at)
    });
    match detection {
        Some(note) => Some(note.at),
        None => computed_deadline(canvas, client),
    }
}

/// Derives the client's deadline from the last expiry of its first lease. Returns `None` if the
/// lease never expires or the client keeps no deadline.
fn computed_deadline(canvas: &Canvas<'_>, client: ProcessId) -> Option<Instant> {
    let history = canvas.history;
    let grant = history.grants.iter().find(|grant| grant.client == client)?;
    let settings = canvas.run.plan.clients.get(client.index())?.lease.deadline;
    let grace_period = settings.grace_period?;
    let deadline_for = |expiry: Instant| expiry + grace_period - settings.safety_margin;

    // The first lock request stands for the latency of all messages.
    let mut requests = history.messages.iter().filter(|message| message.from == client);
    let request = requests.find(|message| message.name.kind == RequestKind::Acquire)?;
    let latency = request.arrives_at?.since(request.sent_at);

    // The lock service counts from the request's arrival, one latency after the request was sent
    // and one before the reply arrives.
    let by_service = deadline_for(grant.expires_at?);
    Some(match settings.counted_from {
        CountedFrom::Request | CountedFrom::FirstRequest => by_service - latency,
        CountedFrom::Reply | CountedFrom::Renewal => by_service + latency,
        CountedFrom::Timestamp => {
            stamped_expiry(canvas, grant).map_or(by_service - latency, deadline_for)
        }
    })
}

/// Returns the instant at which the holder's wall clock reaches the last expiry that it was told.
fn stamped_expiry(canvas: &Canvas<'_>, grant: &Grant) -> Option<Instant> {
    let run = canvas.run;
    let response = canvas.history.messages.iter().rfind(|message| {
        matches!(message.payload, Payload::Granted { grant: id, .. }
            | Payload::Renewed { grant: id, .. } if id == grant.id)
    })?;

    // A holder whose clock is behind the timestamp reaches the expiry that much later.
    let holder_clocks =
        readings_at(&run.plan.kernel, &run.trace.records, grant.client, response.sent_at);
    let holder_lag = response.payload.stamped_at()?.micros() - holder_clocks.wall.micros();
    let ttl = run.plan.clients.get(grant.client.index())?.lease.ttl.duration()?;
    let expiry = (response.sent_at + ttl).micros().saturating_add_signed(holder_lag);
    Some(Instant::from_micros(expiry))
}

/// Returns the event that raises the fence above the lowest written token: the next holder's read
/// if `on_reads` is true, or else its write. With only one token, uses that token's holder.
fn fence_rise(canvas: &Canvas<'_>, resource: ProcessId, on_reads: bool) -> Option<Event> {
    let history = canvas.history;
    let writes = history.writes.iter().filter(|write| write.resource == resource);
    let lowest = writes.clone().filter_map(|write| write.token).min()?;

    let successors = writes.clone().filter(|write| write.token > Some(lowest));
    let write = successors
        .min_by_key(|write| write.token)
        .or_else(|| writes.clone().find(|write| write.token.is_some()))?;
    let read = history.reads.iter().find(|read| {
        read.resource == resource && read.grant == write.grant && read.decided_at < write.decided_at
    })?;

    // The knob jumps between the read and the write when it passes the midpoint.
    let read_at = read.decided_at;
    let write_at = write.decided_at;
    let motion = Motion::Threshold(read_at + write_at.since(read_at).divided_by(2));
    Some(Event::new(resource, if on_reads { read_at } else { write_at }, motion))
}

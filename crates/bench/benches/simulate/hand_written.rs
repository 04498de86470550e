//! A hard-coded event loop for `paused-holder`, used as a baseline for the simulator. It models the
//! same clients, delays, retries, pause and fence, but cannot run any other scenario.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// A millisecond. All times are in microseconds.
const MS: u64 = 1000;

// The clients, as indexes into the arrays below.
const A: usize = 0;
pub(super) const B: usize = 1;

// The values in `scenarios/paused-holder.json`.
const TTL: u64 = 10_000 * MS;
const UNTIL: u64 = 22_000 * MS;
const FIRST_TOKEN: u64 = 33;
const STARTS: [u64; 2] = [400 * MS, 1_700 * MS];
const ONE_WAY_DELAY: [u64; 2] = [100 * MS, 300 * MS];
const WORK: [u64; 2] = [3_400 * MS, 400 * MS];
const RETRY_EVERY: u64 = 3_000 * MS;
/// The time that A waits between its check and its write. B does neither.
const WAIT_AFTER_CHECK: u64 = 4_800 * MS;
/// The start of A's pause.
const PAUSE_START: u64 = 4_200 * MS;
const PAUSE_END: u64 = 15_200 * MS;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Event {
    Start,
    AcquireArrives,
    Granted { token: u64 },
    Denied,
    Retry,
    WorkDone,
    CheckArrives,
    CheckResponse { holds: bool },
    WaitDone,
    WriteArrives { token: u64 },
    WriteResponse { is_accepted: bool },
}

impl Event {
    /// Returns whether the lock service or the storage handles the event, rather than the client.
    fn is_at_server(self) -> bool {
        matches!(self, Self::AcquireArrives | Self::CheckArrives | Self::WriteArrives { .. })
    }
}

/// An event in the queue, which is ordered by time and then by the order of scheduling.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Scheduled {
    time: u64,
    sequence: u32,
    /// The client that handles the event, or whose request it is.
    client: usize,
    event: Event,
}

#[derive(Clone, Copy, Default)]
struct Client {
    token: u64,
    requested_at: u64,
}

/// The state of the run, with a reusable queue.
#[derive(Default)]
pub(super) struct HandWritten {
    queue: BinaryHeap<Reverse<Scheduled>>,
    /// The number of events scheduled so far.
    event_count: u32,
    /// The clients whose writes the storage accepted, in order.
    pub(super) accepted: Vec<usize>,
    pub(super) rejected_count: u32,
}

impl HandWritten {
    fn schedule(&mut self, time: u64, client: usize, event: Event) {
        self.event_count += 1;
        self.queue.push(Reverse(Scheduled { time, sequence: self.event_count, client, event }));
    }

    /// Runs the scenario. Returns the number of events handled.
    pub(super) fn run(&mut self) -> u32 {
        self.queue.clear();
        self.accepted.clear();
        self.event_count = 0;
        self.rejected_count = 0;

        let mut clients = [Client::default(); 2];
        // The state of the lock service.
        let mut holder = None;
        let mut expires = 0;
        let mut next_token = FIRST_TOKEN;
        // The fence of the storage.
        let mut highest_token = FIRST_TOKEN - 1;

        let mut handled_count = 0;
        self.schedule(STARTS[A], A, Event::Start);
        self.schedule(STARTS[B], B, Event::Start);
        while let Some(Reverse(Scheduled { time: now, client, event, .. })) = self.queue.pop() {
            if now > UNTIL {
                break;
            }
            // Defer a paused client's events until it resumes.
            if client == A && !event.is_at_server() && PAUSE_START < now && now < PAUSE_END {
                self.schedule(PAUSE_END, client, event);
                continue;
            }

            handled_count += 1;
            // The time at which a request or response that is sent now arrives.
            let arrival = now + ONE_WAY_DELAY[client];
            match event {
                Event::Start | Event::Retry => {
                    clients[client].requested_at = now;
                    self.schedule(arrival, client, Event::AcquireArrives);
                }
                Event::AcquireArrives => {
                    if holder.is_some_and(|held_by| held_by != client) && now < expires {
                        self.schedule(arrival, client, Event::Denied);
                    } else {
                        holder = Some(client);
                        expires = now + TTL;
                        self.schedule(arrival, client, Event::Granted { token: next_token });
                        next_token += 1;
                    }
                }
                Event::Denied => {
                    let retry_at = (clients[client].requested_at + RETRY_EVERY).max(now);
                    self.schedule(retry_at, client, Event::Retry);
                }
                Event::Granted { token } => {
                    clients[client].token = token;
                    self.schedule(now + WORK[client], client, Event::WorkDone);
                }
                Event::WorkDone if client == A => {
                    self.schedule(arrival, client, Event::CheckArrives);
                }
                Event::WorkDone | Event::WaitDone => {
                    let token = clients[client].token;
                    self.schedule(arrival, client, Event::WriteArrives { token });
                }
                Event::CheckArrives => {
                    let holds = holder == Some(client) && now < expires;
                    self.schedule(arrival, client, Event::CheckResponse { holds });
                }
                Event::CheckResponse { holds: true } => {
                    self.schedule(now + WAIT_AFTER_CHECK, client, Event::WaitDone);
                }
                Event::WriteArrives { token } => {
                    let is_accepted = token >= highest_token;
                    if is_accepted {
                        highest_token = token;
                        self.accepted.push(client);
                    } else {
                        self.rejected_count += 1;
                    }
                    self.schedule(arrival, client, Event::WriteResponse { is_accepted });
                }
                // The client's program ends.
                Event::CheckResponse { holds: false } | Event::WriteResponse { .. } => {}
            }
        }
        handled_count
    }
}

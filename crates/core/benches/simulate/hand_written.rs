//! A hard-coded event loop for `paused-holder`, used as a baseline for the simulator. It models the
//! same clients, delays, retries, pause and fence, but cannot run any other scenario.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

const MS: u64 = 1000;
const TTL: u64 = 10_000 * MS;
const UNTIL: u64 = 22_000 * MS;
const PAUSE: (u64, u64) = (4_200 * MS, 15_200 * MS);

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Event {
    Start,
    AcquireArrives,
    Granted(u64),
    Denied,
    Retry,
    WorkDone,
    CheckArrives,
    CheckResponse(bool),
    WaitDone,
    WriteArrives(u64),
    WriteResponse(bool),
}

#[derive(Clone, Copy, Default)]
struct Client {
    token: u64,
    requested_at: u64,
}

/// The state of the run, with a reusable queue.
#[derive(Default)]
pub(super) struct HandWritten {
    queue: BinaryHeap<Reverse<(u64, u32, usize, Event)>>,
    event_count: u32,
    /// The clients whose writes the storage accepted, in order.
    pub(super) accepted: Vec<usize>,
    pub(super) rejected_count: u32,
}

impl HandWritten {
    fn schedule(&mut self, time: u64, client: usize, event: Event) {
        self.event_count += 1;
        self.queue.push(Reverse((time, self.event_count, client, event)));
    }

    /// Runs the scenario. Returns the number of events.
    pub(super) fn run(&mut self) -> u32 {
        self.queue.clear();
        self.accepted.clear();
        self.event_count = 0;
        self.rejected_count = 0;
        let mut clients = [Client::default(); 2];
        let delay = [100 * MS, 300 * MS];
        let work = [3_400 * MS, 400 * MS];
        let mut holder = None;
        let mut expires = 0;
        let mut next_token = 33;
        let mut highest = 32;
        let mut handled = 0;
        self.schedule(400 * MS, 0, Event::Start);
        self.schedule(1_700 * MS, 1, Event::Start);
        while let Some(Reverse((now, _, client, event))) = self.queue.pop() {
            if now > UNTIL {
                break;
            }
            let for_client = !matches!(
                event,
                Event::AcquireArrives | Event::CheckArrives | Event::WriteArrives(_)
            );
            // Defer a paused client's events until it resumes.
            if client == 0 && for_client && PAUSE.0 < now && now < PAUSE.1 {
                self.schedule(PAUSE.1, client, event);
                continue;
            }
            handled += 1;
            let arrival = now + delay[client];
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
                        self.schedule(arrival, client, Event::Granted(next_token));
                        next_token += 1;
                    }
                }
                Event::Denied => {
                    let retry_at = (clients[client].requested_at + 3_000 * MS).max(now);
                    self.schedule(retry_at, client, Event::Retry);
                }
                Event::Granted(token) => {
                    clients[client].token = token;
                    self.schedule(now + work[client], client, Event::WorkDone);
                }
                Event::WorkDone if client == 0 => {
                    self.schedule(arrival, client, Event::CheckArrives)
                }
                Event::WorkDone | Event::WaitDone => {
                    self.schedule(arrival, client, Event::WriteArrives(clients[client].token));
                }
                Event::CheckArrives => {
                    let holds = holder == Some(client) && now < expires;
                    self.schedule(arrival, client, Event::CheckResponse(holds));
                }
                Event::CheckResponse(true) => {
                    self.schedule(now + 4_800 * MS, client, Event::WaitDone)
                }
                Event::CheckResponse(false) => {}
                Event::WriteArrives(token) => {
                    let passes = token >= highest;
                    if passes {
                        highest = token;
                        self.accepted.push(client);
                    } else {
                        self.rejected_count += 1;
                    }
                    self.schedule(arrival, client, Event::WriteResponse(passes));
                }
                Event::WriteResponse(_) => {}
            }
        }
        handled
    }
}

//! Whether what clients were told of a register could have happened one after the other: each read and
//! write at some instant between its request and its answer.
//!
//! Every write has a number of its own, and every read says which write it saw. The operations that
//! name one write belong together. Two such groups contradict each other exactly if one had an answer
//! before an operation of the other was asked for, and the other way round: then each write would have
//! to come before the other. (Gibbons and Korach, "Testing shared memories", 1997.)

use crate::id::RecordNo;
use crate::trace::history::{GroupHistory, RegisterOperation};

/// Returns whether the operations on a Raft group's register are linearizable.
pub fn is_linearizable(group: &GroupHistory) -> bool {
    counterexample(group).is_empty()
}

/// Returns a minimal set of operations that is not linearizable; empty if there is none.
pub(crate) fn counterexample(group: &GroupHistory) -> Vec<RegisterOperation> {
    let applied = group.operations.iter().filter_map(|op| {
        let (asked, answered) = (op.sent_record, op.answer_record);
        Some((op, RegisterCall { asked, answered, is_write: op.is_write, write: op.version? }))
    });
    let (operations, calls): (Vec<&RegisterOperation>, Vec<_>) = applied.unzip();
    contradiction(&calls).into_iter().flatten().map(|index| operations[index].clone()).collect()
}

/// One operation. Records are numbered in the order in which things happened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct RegisterCall {
    asked: RecordNo,
    /// None: no answer has come, and whether it was done is not known.
    answered: Option<RecordNo>,
    is_write: bool,
    /// Which write it is, or saw; 0 is what the register held at first.
    write: u32,
}

/// What is known of the operations that name one write.
#[derive(Clone, Copy, Debug)]
struct Cluster {
    write: u32,
    /// The operation that was answered first; none: what the register held at first was always there.
    first_answer: Option<(RecordNo, usize)>,
    /// The operation that was asked for last.
    last_asked: Option<(RecordNo, usize)>,
}

/// The shortest part of a history that is not linearizable: the places of its operations, in the order
/// in which they were asked for. None: the history is linearizable.
fn contradiction(calls: &[RegisterCall]) -> Option<Vec<usize>> {
    let clusters = clusters(calls);
    let mut shortest: Option<Vec<usize>> = None;
    for (place, one) in clusters.iter().enumerate() {
        for other in &clusters[place + 1..] {
            if !contradict(one, other) {
                continue;
            }
            let ends = [one.first_answer, one.last_asked, other.first_answer, other.last_asked];
            let writes = calls.iter().enumerate().filter(|(_, call)| {
                call.is_write && (call.write == one.write || call.write == other.write)
            });
            let mut part: Vec<usize> = ends.iter().flatten().map(|(_, place)| *place).collect();
            part.extend(writes.map(|(place, _)| place));
            part.sort_unstable_by_key(|place| calls[*place].asked);
            part.dedup();
            let part = shortened(calls, part);
            if shortest.as_ref().is_none_or(|shortest| part.len() < shortest.len()) {
                shortest = Some(part);
            }
        }
    }
    shortest
}

/// The same part without what it does not need. A write that a read has seen stays.
fn shortened(calls: &[RegisterCall], mut part: Vec<usize>) -> Vec<usize> {
    for place in part.clone() {
        let rest: Vec<usize> = part.iter().copied().filter(|it| *it != place).collect();
        let left: Vec<RegisterCall> = rest.iter().map(|it| calls[*it]).collect();
        let one = calls[place];
        let is_seen = one.is_write && left.iter().any(|it| !it.is_write && it.write == one.write);
        if !is_seen && has_contradiction(&left) {
            part = rest;
        }
    }
    part
}

fn has_contradiction(calls: &[RegisterCall]) -> bool {
    let clusters = clusters(calls);
    let mut all = clusters.iter().enumerate();
    all.any(|(place, one)| clusters[place + 1..].iter().any(|other| contradict(one, other)))
}

/// Whether each of two writes would have to come before the other.
fn contradict(one: &Cluster, other: &Cluster) -> bool {
    one.is_before(other) && other.is_before(one)
}

impl Cluster {
    /// Whether this write was done before an operation of the other was asked for.
    fn is_before(&self, other: &Self) -> bool {
        match (self.first_answer, other.last_asked) {
            (Some((answer, _)), Some((asked, _))) => answer < asked,
            (None, Some(_)) => self.write == 0,
            _ => false,
        }
    }
}

fn clusters(calls: &[RegisterCall]) -> Vec<Cluster> {
    let mut clusters = vec![Cluster { write: 0, first_answer: None, last_asked: None }];
    for (place, call) in calls.iter().enumerate() {
        // A read without an answer has seen nothing.
        if !call.is_write && call.answered.is_none() {
            continue;
        }
        let known = clusters.iter().position(|cluster| cluster.write == call.write);
        let known = known.unwrap_or_else(|| {
            clusters.push(Cluster { write: call.write, first_answer: None, last_asked: None });
            clusters.len() - 1
        });
        let cluster = &mut clusters[known];
        if let Some(answer) = call.answered.filter(|_| call.write != 0)
            && cluster.first_answer.is_none_or(|(first, _)| answer < first)
        {
            cluster.first_answer = Some((answer, place));
        }
        if cluster.last_asked.is_none_or(|(last, _)| call.asked > last) {
            cluster.last_asked = Some((call.asked, place));
        }
    }
    clusters
}

#[cfg(all(test, not(target_arch = "wasm32")))]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn call(asked: u32, answered: Option<u32>, is_write: bool, write: u32) -> RegisterCall {
        let (asked, answered) = (RecordNo::after(asked), answered.map(RecordNo::after));
        RegisterCall { asked, answered, is_write, write }
    }

    #[test]
    fn a_read_behind_a_confirmed_write_must_see_it() {
        let fresh = [call(1, Some(2), true, 1), call(3, Some(4), false, 1)];
        assert_eq!(contradiction(&fresh), None);
        let stale = [call(1, Some(2), true, 1), call(3, Some(4), false, 0)];
        assert_eq!(contradiction(&stale), Some(vec![0, 1]));
        let early = [call(1, Some(3), true, 1), call(2, Some(4), false, 0)];
        assert_eq!(contradiction(&early), None, "it was asked for before the write was confirmed");
    }

    #[test]
    fn what_one_has_seen_the_next_one_sees() {
        let calls = [
            call(1, None, true, 1),
            call(2, Some(3), false, 1),
            call(4, Some(5), false, 0),
            call(6, Some(7), false, 1),
        ];
        assert_eq!(contradiction(&calls), Some(vec![0, 1, 2]));
    }

    /// Tries every order of the operations that respects who had an answer before whom.
    fn some_order_fits(calls: &[RegisterCall], done: &mut Vec<usize>, holds: u32) -> bool {
        let is_open = |place: usize, done: &[usize]| !done.contains(&place);
        if (0..calls.len()).all(|it| !is_open(it, done) || calls[it].answered.is_none()) {
            return true;
        }
        for place in 0..calls.len() {
            let call = calls[place];
            let waits = (0..calls.len()).any(|other| {
                is_open(other, done) && calls[other].answered.is_some_and(|it| it < call.asked)
            });
            let fits = call.is_write || call.write == holds;
            if !is_open(place, done) || waits || !fits {
                continue;
            }
            done.push(place);
            let holds = if call.is_write { call.write } else { holds };
            let found = some_order_fits(calls, done, holds);
            done.pop();
            if found {
                return true;
            }
        }
        false
    }

    proptest! {
        #[test]
        fn finds_what_trying_every_order_finds(
            drawn in proptest::collection::vec((0_u32..12, 1_u32..8, any::<bool>(), 0_u32..4), 1..6),
        ) {
            let n_writes = drawn.iter().filter(|it| it.2).count() as u32;
            let mut n_seen = 0;
            let calls: Vec<_> = drawn.iter().enumerate().map(|(place, (asked, lasts, is_write, saw))| {
                // No two things happen at the same time.
                let (asked, lasts) = (asked * 6 + place as u32, lasts * 6 + 3);
                n_seen += u32::from(*is_write);
                let write = if *is_write { n_seen } else { saw % (n_writes + 1) };
                call(asked, Some(asked + lasts * 6), *is_write, write)
            }).collect();
            // A read that saw a write before that was asked for is no history of a register at all.
            let writes = |write| calls.iter().find(move |it| it.is_write && it.write == write);
            let is_possible = |it: &RegisterCall| {
                writes(it.write).is_none_or(|write| it.answered > Some(write.asked))
            };
            prop_assume!(calls.iter().all(is_possible));
            let fits = some_order_fits(&calls, &mut Vec::new(), 0);
            prop_assert_eq!(contradiction(&calls).is_none(), fits, "{:?}", calls);
        }
    }
}

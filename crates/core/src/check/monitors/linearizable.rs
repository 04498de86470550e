//! A linearizability checker for a register: every operation must appear to take effect at some
//! instant between its request and its response.
//!
//! Writes have unique versions, so each write forms a cluster with the reads that saw it. Two
//! clusters conflict if each has an operation that returned before an operation of the other was
//! invoked, because each write would then have to precede the other. See Gibbons and Korach,
//! "Testing shared memories", 1997.

use crate::sim::id::RecordId;
use crate::sim::sort::SortCompact as _;
use crate::trace::history::{GroupHistory, RegisterOperation};

/// Returns whether the operations on a Raft group's register are linearizable.
pub fn is_linearizable(group: &GroupHistory) -> bool {
    counterexample(group).is_empty()
}

/// Returns a minimal set of operations that is not linearizable; empty if there is none.
pub(crate) fn counterexample(group: &GroupHistory) -> Vec<RegisterOperation> {
    let applied = group.operations.iter().filter_map(|op| {
        let invoked = op.sent_record;
        let returned = op.response_record;
        Some((op, RegisterCall { invoked, returned, is_write: op.is_write, version: op.version? }))
    });
    let (operations, calls): (Vec<&RegisterOperation>, Vec<_>) = applied.unzip();
    minimal_violation(&calls).into_iter().flatten().map(|index| operations[index].clone()).collect()
}

/// One operation. Record ids serve as timestamps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct RegisterCall {
    invoked: RecordId,
    /// `None` if no response arrived, so the outcome is unknown.
    returned: Option<RecordId>,
    is_write: bool,
    /// The version written or read; 0 is the initial value.
    version: u32,
}

/// A write and the reads that saw it.
#[derive(Clone, Copy, Debug)]
struct Cluster {
    version: u32,
    /// The earliest response and the index of its call. Always `None` for the initial value.
    first_return: Option<(RecordId, usize)>,
    /// The latest request and the index of its call.
    last_invocation: Option<(RecordId, usize)>,
}

/// Returns the indices of a minimal non-linearizable subset in invocation order, or `None` if the
/// history is linearizable.
fn minimal_violation(calls: &[RegisterCall]) -> Option<Vec<usize>> {
    let clusters = clusters(calls);
    let mut shortest: Option<Vec<usize>> = None;
    for (index, cluster) in clusters.iter().enumerate() {
        for other in &clusters[index + 1..] {
            if !are_in_conflict(cluster, other) {
                continue;
            }
            let ends = [
                cluster.first_return,
                cluster.last_invocation,
                other.first_return,
                other.last_invocation,
            ];
            let writes = calls.iter().enumerate().filter(|(_, call)| {
                call.is_write && (call.version == cluster.version || call.version == other.version)
            });
            let mut subset: Vec<usize> = ends.iter().flatten().map(|(_, index)| *index).collect();
            subset.extend(writes.map(|(index, _)| index));
            subset.sort_compact_by_key(|index| calls[*index].invoked);
            subset.dedup();
            let subset = minimize(calls, subset);
            if shortest.as_ref().is_none_or(|shortest| subset.len() < shortest.len()) {
                shortest = Some(subset);
            }
        }
    }
    shortest
}

/// Removes the calls that the violation does not need, except writes that a read saw.
fn minimize(calls: &[RegisterCall], mut subset: Vec<usize>) -> Vec<usize> {
    for index in subset.clone() {
        let rest: Vec<usize> = subset.iter().copied().filter(|other| *other != index).collect();
        let remaining_calls: Vec<RegisterCall> = rest.iter().map(|other| calls[*other]).collect();
        let candidate = calls[index];
        let is_seen = candidate.is_write
            && remaining_calls
                .iter()
                .any(|call| !call.is_write && call.version == candidate.version);
        if !is_seen && has_violation(&remaining_calls) {
            subset = rest;
        }
    }
    subset
}

fn has_violation(calls: &[RegisterCall]) -> bool {
    let clusters = clusters(calls);
    let mut all = clusters.iter().enumerate();
    all.any(|(index, cluster)| {
        clusters[index + 1..].iter().any(|other| are_in_conflict(cluster, other))
    })
}

/// Returns whether each of two writes must precede the other.
fn are_in_conflict(cluster: &Cluster, other: &Cluster) -> bool {
    cluster.is_before(other) && other.is_before(cluster)
}

impl Cluster {
    /// Returns whether this write took effect before some operation of `other` was invoked.
    fn is_before(&self, other: &Self) -> bool {
        match (self.first_return, other.last_invocation) {
            (Some((returned, _)), Some((invoked, _))) => returned < invoked,
            (None, Some(_)) => self.version == 0,
            _ => false,
        }
    }
}

fn clusters(calls: &[RegisterCall]) -> Vec<Cluster> {
    let mut clusters = vec![Cluster { version: 0, first_return: None, last_invocation: None }];
    for (index, call) in calls.iter().enumerate() {
        // A read without a response imposes no constraint.
        if !call.is_write && call.returned.is_none() {
            continue;
        }
        let position = clusters.iter().position(|cluster| cluster.version == call.version);
        let position = position.unwrap_or_else(|| {
            clusters.push(Cluster {
                version: call.version,
                first_return: None,
                last_invocation: None,
            });
            clusters.len() - 1
        });
        let cluster = &mut clusters[position];
        if let Some(returned) = call.returned.filter(|_| call.version != 0)
            && cluster.first_return.is_none_or(|(first, _)| returned < first)
        {
            cluster.first_return = Some((returned, index));
        }
        if cluster.last_invocation.is_none_or(|(last, _)| call.invoked > last) {
            cluster.last_invocation = Some((call.invoked, index));
        }
    }
    clusters
}

#[cfg(all(test, not(target_arch = "wasm32")))]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn call(invoked: u32, returned: Option<u32>, is_write: bool, version: u32) -> RegisterCall {
        let invoked = RecordId::after(invoked);
        let returned = returned.map(RecordId::after);
        RegisterCall { invoked, returned, is_write, version }
    }

    #[test]
    fn read_after_a_confirmed_write_must_see_it() {
        let fresh = [call(1, Some(2), true, 1), call(3, Some(4), false, 1)];
        assert_eq!(minimal_violation(&fresh), None);
        let stale = [call(1, Some(2), true, 1), call(3, Some(4), false, 0)];
        assert_eq!(minimal_violation(&stale), Some(vec![0, 1]));
        let early = [call(1, Some(3), true, 1), call(2, Some(4), false, 0)];
        assert_eq!(
            minimal_violation(&early),
            None,
            "the read was sent before the write was confirmed"
        );
    }

    #[test]
    fn reads_are_monotonic() {
        let calls = [
            call(1, None, true, 1),
            call(2, Some(3), false, 1),
            call(4, Some(5), false, 0),
            call(6, Some(7), false, 1),
        ];
        assert_eq!(minimal_violation(&calls), Some(vec![0, 1, 2]));
    }

    /// Tries every order of the calls that is consistent with real time.
    fn has_linearization(calls: &[RegisterCall], done: &mut Vec<usize>, current: u32) -> bool {
        let is_pending = |index: usize, done: &[usize]| !done.contains(&index);
        if (0..calls.len()).all(|index| !is_pending(index, done) || calls[index].returned.is_none())
        {
            return true;
        }
        for index in 0..calls.len() {
            let call = calls[index];
            let is_blocked = (0..calls.len()).any(|other| {
                is_pending(other, done) && calls[other].returned.is_some_and(|at| at < call.invoked)
            });
            let is_legal = call.is_write || call.version == current;
            if !is_pending(index, done) || is_blocked || !is_legal {
                continue;
            }
            done.push(index);
            let current = if call.is_write { call.version } else { current };
            let found = has_linearization(calls, done, current);
            done.pop();
            if found {
                return true;
            }
        }
        false
    }

    proptest! {
        #[test]
        fn agrees_with_brute_force(
            ops in proptest::collection::vec((0_u32..12, 1_u32..8, any::<bool>(), 0_u32..4), 1..6),
        ) {
            let write_count = ops.iter().filter(|op| op.2).count() as u32;
            let mut version = 0;
            let calls: Vec<_> = ops.iter().enumerate().map(|(i, (start, len, is_write, saw))| {
                // Keep timestamps distinct.
                let start = start * 6 + i as u32;
                let len = len * 6 + 3;
                version += u32::from(*is_write);
                let write = if *is_write { version } else { saw % (write_count + 1) };
                call(start, Some(start + len * 6), *is_write, write)
            }).collect();
            // Skip histories in which a read returns a value before its write is invoked.
            let writes = |write| calls.iter().find(move |op| op.is_write && op.version == write);
            let is_possible = |op: &RegisterCall| {
                writes(op.version).is_none_or(|write| op.returned > Some(write.invoked))
            };
            prop_assume!(calls.iter().all(is_possible));
            let fits = has_linearization(&calls, &mut Vec::new(), 0);
            prop_assert_eq!(minimal_violation(&calls).is_none(), fits, "{:?}", calls);
        }
    }
}

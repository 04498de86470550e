//! A linearizability checker for a register: every operation must appear to take effect at some
//! instant between its request and its response.
//!
//! Writes have unique versions, so each write forms a cluster with the reads that saw it. Two
//! clusters conflict if each has an operation that returned before an operation of the other was
//! invoked, because each write would then have to precede the other. See Gibbons and Korach,
//! "Testing shared memories", 1997.

use crate::sim::id::RecordId;
use crate::sim::sort::SortCompact as _;
use crate::trace::history::GroupHistory;

/// Returns whether the operations on a Raft group's register are linearizable.
pub fn is_linearizable(group: &GroupHistory) -> bool {
    let mut calls = Vec::new();
    for operation in &group.operations {
        // An operation without a version never took effect.
        let Some(version) = operation.version else { continue };
        calls.push(RegisterCall {
            invoked: operation.sent_record,
            returned: operation.response_record,
            is_write: operation.is_write,
            version,
        });
    }
    minimal_violation(&calls).is_none()
}

/// The version of the register before any write.
const INITIAL_VERSION: u32 = 0;

/// One operation. Record ids serve as timestamps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct RegisterCall {
    invoked: RecordId,
    /// `None` if no response arrived, so the outcome is unknown.
    returned: Option<RecordId>,
    is_write: bool,
    /// The version written or read.
    version: u32,
}

/// A write and the reads that saw it.
#[derive(Clone, Copy, Debug)]
struct Cluster {
    version: u32,
    /// The earliest response. Always `None` for the initial value.
    first_return: Option<CallEvent>,
    /// The latest request.
    last_invocation: Option<CallEvent>,
}

/// The request or the response of a call.
#[derive(Clone, Copy, Debug)]
struct CallEvent {
    at: RecordId,
    /// The index of the call.
    call: usize,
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
            let subset = minimize(calls, witnesses(calls, cluster, other));
            if shortest.as_ref().is_none_or(|shortest| subset.len() < shortest.len()) {
                shortest = Some(subset);
            }
        }
    }
    shortest
}

/// Returns the indices of the calls that prove a conflict between two clusters, in invocation
/// order: their writes, and the calls with their first responses and their last requests.
fn witnesses(calls: &[RegisterCall], cluster: &Cluster, other: &Cluster) -> Vec<usize> {
    let events =
        [cluster.first_return, cluster.last_invocation, other.first_return, other.last_invocation];
    let mut indices: Vec<usize> = events.iter().flatten().map(|event| event.call).collect();
    for (index, call) in calls.iter().enumerate() {
        if call.is_write && (call.version == cluster.version || call.version == other.version) {
            indices.push(index);
        }
    }

    indices.sort_compact_by_key(|index| calls[*index].invoked);
    indices.dedup();
    indices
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
            (Some(returned), Some(invoked)) => returned.at < invoked.at,
            // The initial value precedes every operation.
            (None, Some(_)) => self.version == INITIAL_VERSION,
            _ => false,
        }
    }
}

/// Groups the calls by version, starting with the initial value.
fn clusters(calls: &[RegisterCall]) -> Vec<Cluster> {
    let mut clusters =
        vec![Cluster { version: INITIAL_VERSION, first_return: None, last_invocation: None }];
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
        if let Some(returned) = call.returned.filter(|_| call.version != INITIAL_VERSION)
            && cluster.first_return.is_none_or(|first| returned < first.at)
        {
            cluster.first_return = Some(CallEvent { at: returned, call: index });
        }
        if cluster.last_invocation.is_none_or(|last| call.invoked > last.at) {
            cluster.last_invocation = Some(CallEvent { at: call.invoked, call: index });
        }
    }
    clusters
}

#[cfg(all(test, not(target_arch = "wasm32")))]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// Returns a read of `version`, given the timestamps of its request and its response.
    fn read(invoked: u32, returned: Option<u32>, version: u32) -> RegisterCall {
        let invoked = RecordId::after(invoked);
        let returned = returned.map(RecordId::after);
        RegisterCall { invoked, returned, is_write: false, version }
    }

    fn write(invoked: u32, returned: Option<u32>, version: u32) -> RegisterCall {
        RegisterCall { is_write: true, ..read(invoked, returned, version) }
    }

    #[test]
    fn read_after_a_confirmed_write_must_see_it() {
        let fresh = [write(1, Some(2), 1), read(3, Some(4), 1)];
        assert_eq!(minimal_violation(&fresh), None);
        let stale = [write(1, Some(2), 1), read(3, Some(4), 0)];
        assert_eq!(minimal_violation(&stale), Some(vec![0, 1]));
        let early = [write(1, Some(3), 1), read(2, Some(4), 0)];
        assert_eq!(
            minimal_violation(&early),
            None,
            "the read was sent before the write was confirmed"
        );
    }

    #[test]
    fn reads_are_monotonic() {
        let calls =
            [write(1, None, 1), read(2, Some(3), 1), read(4, Some(5), 0), read(6, Some(7), 1)];
        assert_eq!(minimal_violation(&calls), Some(vec![0, 1, 2]));
    }

    /// Tries every order of the calls that is consistent with real time. `done` has the indices of
    /// the calls that are already ordered, which leave the register at version `current`.
    fn has_linearization(calls: &[RegisterCall], done: &mut Vec<usize>, current: u32) -> bool {
        let remaining: Vec<usize> =
            (0..calls.len()).filter(|index| !done.contains(index)).collect();
        // A call without a response need not take effect at all.
        let Some(first_return) = remaining.iter().filter_map(|index| calls[*index].returned).min()
        else {
            return true;
        };

        for index in remaining {
            let call = calls[index];
            let must_follow_another = first_return < call.invoked;
            let is_legal = call.is_write || call.version == current;
            if must_follow_another || !is_legal {
                continue;
            }

            done.push(index);
            // A write leaves the register at its version, and a legal read has found it there.
            let found = has_linearization(calls, done, call.version);
            done.pop();
            if found {
                return true;
            }
        }
        false
    }

    /// The shape of a random call, before it gets its timestamps and version.
    #[derive(Clone, Copy, Debug)]
    struct Draft {
        start: u32,
        length: u32,
        is_write: bool,
        /// For a read, selects the version that it sees.
        seen: u32,
    }

    const MAX_CALLS: u32 = 5;

    prop_compose! {
        fn draft()(
            start in 0_u32..12,
            length in 1_u32..16,
            is_write in any::<bool>(),
            seen in 0_u32..4,
        ) -> Draft {
            Draft { start, length, is_write, seen }
        }
    }

    fn history(drafts: &[Draft]) -> Vec<RegisterCall> {
        let write_count = drafts.iter().filter(|draft| draft.is_write).count() as u32;
        let mut version = 0;
        let mut calls = Vec::new();
        for (index, draft) in (0..).zip(drafts) {
            // Each call has its own remainder, so no two timestamps are equal.
            let invoked = draft.start * MAX_CALLS + index;
            let returned = Some(invoked + draft.length * MAX_CALLS);
            if draft.is_write {
                version += 1;
                calls.push(write(invoked, returned, version));
            } else {
                calls.push(read(invoked, returned, draft.seen % (write_count + 1)));
            }
        }
        calls
    }

    proptest! {
        #[test]
        fn agrees_with_brute_force(
            drafts in proptest::collection::vec(draft(), 1..=MAX_CALLS as usize),
        ) {
            let calls = history(&drafts);
            // Skip histories in which a read returns a value before its write is invoked.
            let write_of =
                |version| calls.iter().find(move |op| op.is_write && op.version == version);
            let is_possible = |op: &RegisterCall| {
                write_of(op.version).is_none_or(|write| op.returned > Some(write.invoked))
            };
            prop_assume!(calls.iter().all(is_possible));
            let fits = has_linearization(&calls, &mut Vec::new(), INITIAL_VERSION);
            prop_assert_eq!(minimal_violation(&calls).is_none(), fits, "{:?}", calls);
        }
    }
}

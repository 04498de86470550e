//! Assigns the faults of a Raft group to the lanes of its clients and replicas.

use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::kernel::Hop;
use leaseline_engine::trace::Role;

use super::{Replica, Row};
use crate::view::canvas::Canvas;
use crate::view::geometry::px::{Px, Span};
use crate::view::geometry::size;
use crate::view::lanes::clock;
use crate::view::lanes::fault::{self, Fault, Slot};

impl Row {
    /// Returns the place of the faults of the client in this row.
    pub(super) fn fault_slot(self, client: ProcessId) -> Slot {
        let row = Span::with_length(self.lane.start, size::GAP_S);
        Slot { process: client, bar: Span::around(self.line, size::SIGN), row }
    }
}

impl Replica {
    /// Returns the place of the replica's faults, `lift` before the end of the gap before its bars.
    fn fault_slot(&self, lift: Px) -> Slot {
        let end = self.link.end - size::GAP_XS - lift;
        let thickness =
            if self.link.length() > size::TEXT_BOX { size::TEXT_BOX } else { size::GAP_S };
        Slot { process: self.process, bar: self.role_bar, row: Span::new(end - thickness, end) }
    }
}

/// Draws each fault on the client that it involves, or else at each follower that it cuts off from
/// the old leader, or else at one replica. The old leader is the first of `replicas`.
///
/// `lift` returns the room that other things need right before the bars of the nth replica.
pub(super) fn draw(
    canvas: &mut Canvas<'_>,
    clients: &[Slot],
    replicas: &[Replica],
    lift: impl Fn(usize) -> Px,
) {
    let info = canvas.info;
    let Some(leader) = replicas.first() else { return };
    let is_hidden = |process| canvas.options.hidden_lanes.contains(&process);
    // A resource draws its own faults.
    let faults =
        fault::find(canvas, |span, _| !matches!(info.role(span.process), Role::Resource(_)));

    let hosts = |fault: &Fault<'_>| -> Vec<ProcessId> {
        let cuts = &fault.info.cuts;
        if let Some(crashed) = fault.info.crashed {
            return vec![crashed];
        }
        let cuts_only = |client| !cuts.is_empty() && cuts.iter().all(|link| link.touches(client));
        if let Some(slot) = clients.iter().find(|slot| cuts_only(slot.process)) {
            return vec![slot.process];
        }
        let is_cut_off = |to: &ProcessId| cuts.contains(&Hop { from: leader.process, to: *to });
        let mut cut_off: Vec<_> = replicas.iter().map(|it| it.process).filter(is_cut_off).collect();
        // One cut right after the leader's lane names everyone behind it.
        let is_two_way = cuts.iter().all(|link| cuts.contains(&link.reversed()));
        let is_leaders = is_two_way && cuts.iter().all(|link| link.touches(leader.process));
        let is_unreachable = |follower: &Replica| {
            let link = Hop { from: leader.process, to: follower.process };
            faults
                .iter()
                .any(|other| other.coincides_with(fault) && other.info.cuts.contains(&link))
        };
        if is_leaders && !cut_off.is_empty() && replicas[1..].iter().all(is_unreachable) {
            cut_off = vec![replicas[1].process];
        }
        let is_invisible =
            !cuts.is_empty() && cuts.iter().all(|link| is_hidden(link.from) || is_hidden(link.to));
        if !cut_off.is_empty() || is_invisible {
            return cut_off;
        }
        let has_lane = replicas.iter().any(|replica| replica.process == fault.process);
        vec![if has_lane { fault.process } else { leader.process }]
    };

    let assignments: Vec<_> = faults.iter().map(hosts).collect();
    let replica_slots = replicas.iter().enumerate().map(|(row, it)| it.fault_slot(lift(row)));
    for slot in clients.iter().copied().chain(replica_slots) {
        let own =
            faults.iter().zip(&assignments).filter(|(_, hosts)| hosts.contains(&slot.process));
        canvas.select_lane(Some(slot.process));
        fault::draw(canvas, &Vec::from_iter(own.map(|(fault, _)| *fault)), slot);
        clock::draw_server_jumps(canvas, slot.process, slot.bar);
    }
}

//! Where everything lies across time: the confirmed value, clients, replicas. On narrow screens time
//! runs down, and the same bands stand beside each other.

use crate::view::{Density, Layout, Orientation, Plane, Px};

/// The bands of one drawing.
#[derive(Clone, Copy, Debug)]
pub(super) struct Bands {
    pub(super) plane: Plane,
    /// Along time: where names end and the time axis begins.
    pub(super) names: Px,
    /// Across time: where the first band begins.
    pub(super) edge: Px,
    /// The confirmed value: from its edge, and how thick.
    pub(super) strip: (Px, Px),
    /// The line of the first client, and how far it is to the next.
    clients: (Px, Px),
    /// Where clients end and replicas begin.
    pub(super) replicas: Px,
    /// Where replicas end, and what is outside the group begins.
    pub(super) end: Px,
    /// Where everything ends.
    pub(super) bottom: Px,
    /// How thick the bar is that says what a replica is, and a scale.
    pub(super) bar: Px,
    pub(super) scale: Px,
    /// Before the first bar stands for how long nobody else can lead.
    head: Px,
    /// From one replica to the next.
    apart: Px,
    /// Between the leader's bar and its lease, and between a promise and its follower's bar.
    gaps: (Px, Px),
}

/// The least room for a client where time runs down: its marks.
const LEAST_CLIENT: i32 = 44;
/// How wide the band of what is outside the group is where time runs down.
const OUTSIDE_DOWN: i32 = 52;

impl Bands {
    /// `has_outside`: leaders write to a resource outside the group, which has a band of its own then.
    pub(super) fn new(
        layout: &Layout,
        (n_clients, n_replicas): (usize, usize),
        has_outside: bool,
    ) -> Self {
        let (n_clients, n_replicas) = (n_clients as i32, n_replicas as i32);
        let outside = |thick| if has_outside { thick } else { 0 };
        // No value is confirmed then, and its strip is left out.
        let gone = outside(22);
        let (bands, outside) = match (layout.orientation, layout.density) {
            (Orientation::Down, _) => {
                let room = layout.width as i32 - outside(OUTSIDE_DOWN) + gone;
                (Self::down(room, n_clients, n_replicas), outside(OUTSIDE_DOWN))
            }
            (Orientation::Across, Density::Full) if !layout.low => {
                (Self::across(n_clients, n_replicas), outside(96))
            }
            (Orientation::Across, _) => (Self::low(n_clients, n_replicas), outside(54)),
        };
        let gone = Px::whole(gone);
        Self {
            clients: (bands.clients.0 - gone, bands.clients.1),
            replicas: bands.replicas - gone,
            end: bands.end - gone,
            bottom: bands.end - gone + Px::whole(outside),
            ..bands
        }
    }

    fn across(n_clients: i32, n_replicas: i32) -> Self {
        let replicas = 50 + 26 * n_clients;
        Self {
            plane: Plane(Orientation::Across),
            names: Px::whole(150),
            edge: Px::ZERO,
            strip: (Px::whole(10), Px::whole(22)),
            clients: (Px::whole(50), Px::whole(26)),
            replicas: Px::whole(replicas),
            end: Px::whole(replicas + 30 + 82 * n_replicas),
            bottom: Px::ZERO,
            bar: Px::whole(26),
            scale: Px::whole(20),
            head: Px::whole(30),
            apart: Px::whole(82),
            gaps: (Px::whole(9), Px::whole(4)),
        }
    }

    /// As [`Bands::across`], for frames of the usual height.
    fn low(n_clients: i32, n_replicas: i32) -> Self {
        let replicas = 36 + 22 * n_clients;
        Self {
            strip: (Px::whole(5), Px::whole(19)),
            clients: (Px::whole(38), Px::whole(22)),
            replicas: Px::whole(replicas),
            end: Px::whole(replicas + 22 + 59 * n_replicas),
            bar: Px::whole(19),
            scale: Px::whole(16),
            head: Px::whole(22),
            apart: Px::whole(59),
            gaps: (Px::whole(3), Px::whole(2)),
            ..Self::across(n_clients, n_replicas)
        }
    }

    fn down(width: i32, n_clients: i32, n_replicas: i32) -> Self {
        let (edge, strip, head, apart) = (34, 18, 18, 50);
        let of_replicas = head + apart * n_replicas;
        let first = edge + strip + 4;
        // What is left goes to the clients, whose answers are written beside their marks.
        let each = ((width - first - of_replicas) / n_clients.max(1)).clamp(LEAST_CLIENT, 130);
        let replicas = first + each * n_clients;
        Self {
            plane: Plane(Orientation::Down),
            names: Px::whole(40),
            edge: Px::whole(edge),
            strip: (Px::whole(edge + 2), Px::whole(strip)),
            clients: (Px::whole(first + 10), Px::whole(each)),
            replicas: Px::whole(replicas),
            end: Px::whole(replicas + of_replicas),
            bottom: Px::ZERO,
            bar: Px::whole(22),
            scale: Px::whole(18),
            head: Px::whole(head),
            apart: Px::whole(apart),
            gaps: (Px::whole(2), Px::whole(2)),
        }
    }

    /// The line of the client at that place.
    pub(super) const fn client(&self, place: usize) -> Px {
        Px(self.clients.0.0 + self.clients.1.0 * place as i32)
    }

    /// How far it is from one client to the next.
    pub(super) const fn client_room(&self) -> Px {
        self.clients.1
    }

    /// Where the bar of the replica at that place begins. The leader's scale comes after its bar, the
    /// others' come before theirs, so that lease and promise face each other.
    pub(super) fn bar_at(&self, place: usize) -> Px {
        let first = self.replicas + self.head + Px(self.apart.0 * place as i32);
        if place == 0 { first } else { first + self.scale + self.gaps.1 + self.gaps.1 }
    }

    /// Where the leader's lease or a follower's promise begins.
    pub(super) fn scale_at(&self, place: usize) -> Px {
        let bar = self.bar_at(place);
        if place == 0 { bar + self.bar + self.gaps.0 } else { bar - self.scale - self.gaps.1 }
    }

    /// The free room before a follower's promise, in which the link to its leader is drawn.
    pub(super) fn link_at(&self, place: usize) -> (Px, Px) {
        let before = place.saturating_sub(1);
        let ends = if before == 0 {
            self.scale_at(0) + self.scale
        } else {
            self.bar_at(before) + self.bar
        };
        (ends, self.scale_at(place))
    }

    /// Everything that belongs to the replica at that place, so that all of it can be pointed at.
    pub(super) fn lane(&self, place: usize, n_replicas: usize) -> (Px, Px) {
        let middle = |(from, to): (Px, Px)| Px((from + to).0 / 2);
        let from = if place == 0 { self.replicas } else { middle(self.link_at(place)) };
        let is_last = place + 1 == n_replicas;
        (from, if is_last { self.end } else { middle(self.link_at(place + 1)) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn three_replicas_and_two_clients_fit_on_a_phone() {
        let bands = Bands::new(&Layout::full(390), (2, 3), false);
        assert!(bands.bottom <= Px::whole(390), "{:?}", bands.bottom);
        assert!(bands.client_room() >= Px::whole(70), "{:?}", bands.client_room());
        let bands = Bands::new(&Layout::full(390), (2, 3), true);
        assert!(bands.bottom <= Px::whole(390), "with storage: {:?}", bands.bottom);
    }

    #[test]
    fn replicas_share_their_room_without_gaps() {
        for layout in [Layout::full(390), Layout::full(1300), Layout::min(800)] {
            let bands = Bands::new(&layout, (1, 3), false);
            let lanes = [0, 1, 2].map(|place| bands.lane(place, 3));
            assert_eq!((lanes[0].0, lanes[2].1), (bands.replicas, bands.end));
            assert!(lanes.windows(2).all(|pair| pair[0].1 == pair[1].0), "{lanes:?}");
            for (place, (from, to)) in lanes.into_iter().enumerate() {
                let (bar, scale) = (bands.bar_at(place), bands.scale_at(place));
                assert!(from <= bar.min(scale) && bar.max(scale) + bands.scale <= to, "{place}");
            }
        }
    }
}

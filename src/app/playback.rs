//! Playback of a run.

use leaseline::time::{Duration, Instant};

/// The playback speed in quarters of real time: `Speed(4)` plays at 1×.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Speed(u32);

/// The playback state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Playback {
    /// Whether the playhead is advancing.
    pub playing: bool,
    /// The playback speed.
    pub speed: Speed,
}

impl Default for Speed {
    fn default() -> Self {
        Self(4)
    }
}

impl Speed {
    /// The speeds in the menu.
    pub(crate) const ALL: [Self; 5] = [Self(1), Self(2), Self(4), Self(8), Self(40)];

    /// Returns the menu label.
    pub(crate) const fn label(self) -> &'static str {
        match self.0 {
            1 => "¼×",
            2 => "½×",
            4 => "1×",
            8 => "2×",
            _ => "10×",
        }
    }

    /// Converts wall-clock time to simulated time.
    pub(crate) const fn to_simulated(self, elapsed: Duration) -> Duration {
        Duration::from_micros(elapsed.micros() * self.0 as u64 / 4)
    }
}

/// Returns the playhead's position after `elapsed` wall-clock time, and whether playback continues.
pub(crate) fn advance(
    at: Instant,
    speed: Speed,
    elapsed: Duration,
    until: Instant,
) -> (Instant, bool) {
    let next = at + speed.to_simulated(elapsed);
    (next.min(until), next < until)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn playing_stops_at_the_end_of_the_run() {
        let at = |seconds: u64| Instant::from_micros(seconds * 1_000_000);
        let second = Duration::from_seconds(1);
        assert_eq!(advance(at(3), Speed::default(), second, at(22)), (at(4), true));
        assert_eq!(advance(at(3), Speed(8), second, at(22)), (at(5), true));
        assert_eq!(advance(at(21), Speed(40), second, at(22)), (at(22), false));
    }
}

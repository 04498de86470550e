//! Zooming and panning.

use crate::app::state::App;
use leaseline::time::{Instant, TimeRange};
use leaseline_draw::view::{Px, TimeScale};

impl App {
    /// Zooms in (above 1) or out around the playhead.
    pub(super) fn zoom(&mut self, factor: f64) {
        let around = self.scale().x_clamped(self.playhead).get();
        self.show(self.scale().zoomed(around, factor, self.whole()));
    }

    /// Moves the drawn time range by this multiple of its length, if zoomed in.
    pub(super) fn pan(&mut self, share: f64) {
        if self.window.is_some() {
            let scale = self.scale();
            let pixels = share * (scale.end() - scale.start()).get();
            self.show(scale.panned(pixels, self.whole()));
        }
    }

    fn whole(&self) -> TimeRange {
        TimeRange::new(Instant::ZERO, self.until())
    }

    /// The drawn time range on an axis of an arbitrary length.
    fn scale(&self) -> TimeScale {
        TimeScale::new(self.window().unwrap_or(self.whole()), Px::ZERO, Px::whole(1000))
    }

    fn show(&mut self, range: TimeRange) {
        self.window = (range != self.whole()).then_some(range);
    }
}

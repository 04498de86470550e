//! Reports a search's progress: in place on a terminal, and as occasional lines in a log.

use std::io::{self, IsTerminal as _, Write as _};
use std::sync::atomic::{AtomicU64, Ordering};

use leaseline_analysis::explore::format_count;

/// Returns to the start of the line and clears it.
const CLEAR: &str = "\r\u{1b}[K";

/// The number of schedules between log lines: a few seconds' work.
const LOG_INTERVAL: u64 = 1_000_000;

/// A progress counter that writes to standard error.
pub(crate) struct Progress {
    is_terminal: bool,
    label: &'static str,
    count: AtomicU64,
}

impl Progress {
    pub(crate) fn new(label: &'static str) -> Self {
        Self { is_terminal: io::stderr().is_terminal(), label, count: AtomicU64::new(0) }
    }

    /// Adds `delta` schedules to the count.
    pub(crate) fn add(&self, delta: u64) {
        let count = self.count.fetch_add(delta, Ordering::Relaxed) + delta;
        if self.is_terminal {
            self.write(&format!("{CLEAR}{}", self.line(count)));
        } else if let Some(milestone) = milestone(count - delta, count) {
            eprintln!("{}", self.line(milestone));
        }
    }

    fn line(&self, count: u64) -> String {
        let noun = if count == 1 { "schedule" } else { "schedules" };
        format!("{}… {} {noun} so far", self.label, format_count(count))
    }

    fn write(&self, text: &str) {
        if self.is_terminal {
            // Progress output is best effort.
            let _ = io::stderr().lock().write_all(text.as_bytes());
        }
    }
}

/// Returns the latest multiple of [`LOG_INTERVAL`] that the count has just passed, if any.
fn milestone(before: u64, after: u64) -> Option<u64> {
    let intervals = after / LOG_INTERVAL;
    (intervals > before / LOG_INTERVAL).then_some(intervals * LOG_INTERVAL)
}

impl Drop for Progress {
    fn drop(&mut self) {
        self.write(CLEAR);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn line_shows_the_label_and_the_total() {
        let progress = Progress::new("Trying remedies");
        progress.add(1000);
        progress.add(234);
        let count = progress.count.load(Ordering::Relaxed);
        assert_eq!(progress.line(count), "Trying remedies… 1,234 schedules so far");
    }

    #[test]
    fn logs_once_per_million_schedules() {
        assert_eq!(milestone(0, 999_999), None);
        assert_eq!(milestone(999_999, 1_000_001), Some(1_000_000));
        assert_eq!(milestone(1_000_001, 1_999_999), None);
        assert_eq!(milestone(1_999_999, 4_500_000), Some(4_000_000));
    }
}

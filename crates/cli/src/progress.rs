//! Says how far a long search is: in one line on a terminal, and now and then a line elsewhere, so that
//! nobody who reads a log takes the search for stuck.

use std::io::{self, IsTerminal as _, Write as _};
use std::sync::atomic::{AtomicU64, Ordering};

use leaseline::explore::grouped;

/// Goes back to the line's beginning and clears it.
const CLEAR: &str = "\r\u{1b}[K";

/// After so many schedules a line is due where there is no terminal: some seconds.
const LINE_EVERY: u64 = 1_000_000;

/// How far a search is. It is written to standard error.
pub(crate) struct Progress {
    is_watched: bool,
    what: &'static str,
    n: AtomicU64,
}

impl Progress {
    /// Nothing was tried yet.
    pub(crate) fn new(what: &'static str) -> Self {
        Self { is_watched: io::stderr().is_terminal(), what, n: AtomicU64::new(0) }
    }

    /// Counts so many schedules more.
    pub(crate) fn add(&self, more: u64) {
        let n = self.n.fetch_add(more, Ordering::Relaxed) + more;
        if self.is_watched {
            self.write(&format!("{CLEAR}{}", self.line(n)));
        } else if let Some(due) = line_due(n - more, n) {
            eprintln!("{}", self.line(due));
        }
    }

    fn line(&self, n: u64) -> String {
        format!("{}… {} schedules so far", self.what, grouped(n))
    }

    fn write(&self, text: &str) {
        if self.is_watched {
            // A line that cannot be written is not worth an error.
            let _ = io::stderr().lock().write_all(text.as_bytes());
        }
    }
}

/// The number of schedules that a log is told of when so many were tried before, and so many now.
fn line_due(before: u64, now: u64) -> Option<u64> {
    let whole = now / LINE_EVERY;
    (whole > before / LINE_EVERY).then_some(whole * LINE_EVERY)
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
    fn the_line_says_what_is_done_and_how_much_was_tried() {
        let progress = Progress::new("Trying remedies");
        progress.add(1000);
        progress.add(234);
        let n = progress.n.load(Ordering::Relaxed);
        assert_eq!(progress.line(n), "Trying remedies… 1,234 schedules so far");
    }

    #[test]
    fn a_log_has_a_line_for_each_million() {
        assert_eq!(line_due(0, 999_999), None);
        assert_eq!(line_due(999_999, 1_000_001), Some(1_000_000));
        assert_eq!(line_due(1_000_001, 1_999_999), None);
        assert_eq!(line_due(1_999_999, 4_500_000), Some(4_000_000));
    }
}

//! Formats the answer to "Does work continue?".

use std::fmt::Write as _;

use serde_json::{Value, json};

use leaseline::availability::{Availability, Figure};
use leaseline::time::Duration;
use leaseline::trace::describe;

/// Returns a section with two lines for each figure.
pub(crate) fn text(availability: &Availability) -> String {
    let mut text = "\nDoes work continue?\n".to_owned();
    for figure in &availability.figures {
        let _ = write!(text, "  {:<26} {}", figure.metric.label(), figure.text());
        if figure.schedule.is_some() {
            let _ = write!(text, " (--why {})", figure.metric.keyword());
        }
        let _ = writeln!(text, "\n    {}", figure.sentence);
    }
    text
}

/// Returns an object with a key for each figure.
pub(crate) fn to_json(availability: &Availability) -> Value {
    let entry = |figure: &Figure| {
        let value = json!({
            "value": figure.value.keyword(),
            "time_us": figure.value.duration().map(Duration::micros),
            "sentence": describe::plain(&figure.sentence),
            "schedule": figure.schedule,
        });
        (figure.metric.keyword(), value)
    };
    availability.figures.iter().map(entry).collect()
}

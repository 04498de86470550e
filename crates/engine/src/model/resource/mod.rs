//! The resources that leases protect.

mod check;
mod machine;

pub use check::{Check, Checks};
pub use machine::ResourceMachine;

use crate::sim::id::FencingToken;
use crate::sim::setting::keyword_enums;
use crate::sim::time::Duration;

keyword_enums! {
    /// The data model of a resource.
    pub enum ResourceKind {
        /// Keeps only the last value.
        Register = "register",
        /// Appends every value.
        Log = "log",
        /// Performs an action for every write, such as a charge or an email. The written value
        /// identifies the action, which must happen at most once.
        Effects = "effects",
    }
}

/// The settings of a register that holds a number.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Numeric {
    /// The number before the first write.
    pub initial: i64,
    /// The unit for display, which may be empty.
    pub unit: String,
}

impl Numeric {
    /// Parses a written value, with or without the unit. The number must fit in 32 bits.
    pub(crate) fn parse(&self, value: &str) -> Option<i64> {
        value.replacen(&self.unit, "", 1).trim().parse::<i32>().ok().map(i64::from)
    }

    /// Returns whether the unit is a currency sign.
    pub fn is_money(&self) -> bool {
        matches!(self.unit.as_str(), "$" | "€" | "£" | "¥" | "₹")
    }

    /// Returns the word for the number. Only money has a balance.
    pub fn noun(&self) -> &'static str {
        if self.is_money() { "balance" } else { "count" }
    }

    /// Formats an amount. A currency sign precedes the digits (`-$20`), and any other unit follows
    /// them (`20 seats`, `1 seat`).
    pub fn format(&self, amount: i64) -> String {
        let sign = if amount < 0 { "-" } else { "" };
        let unit = &self.unit;
        if unit.is_empty() || self.is_money() {
            format!("{sign}{unit}{}", amount.unsigned_abs())
        } else if amount == 1 {
            singular(unit).map_or(amount.to_string(), |unit| format!("{amount} {unit}"))
        } else {
            format!("{amount} {unit}")
        }
    }
}

/// Returns the singular of a unit such as "seats" or "pairs of shoes", or `None` if its spelling does
/// not tell: compare "copies" with "cookies".
fn singular(unit: &str) -> Option<String> {
    let mut words: Vec<_> = unit.split(' ').collect();
    // Neither "ms" nor "glass" is a plural.
    let is_plural = |word: &str| word.len() > 2 && word.ends_with('s') && !word.ends_with("ss");
    if let Some(word) = words.iter_mut().find(|word| is_plural(word)) {
        let ends_with = |endings: &[&str]| endings.iter().any(|ending| word.ends_with(ending));
        if ends_with(&["ies", "ves", "oes", "uses", "zes", "us"]) {
            return None;
        }
        let suffix = if ends_with(&["xes", "sses", "shes", "ches"]) { "es" } else { "s" };
        *word = word.strip_suffix(suffix)?;
    }
    Some(words.join(" "))
}

/// One resource's settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ResourceSettings {
    /// The checks applied to each write.
    pub checks: Checks,
    /// The data model.
    pub kind: ResourceKind,
    /// The initial value of the highest token seen.
    pub highest_token: FencingToken,
    /// The time for which idempotency keys are kept. `None` keeps them forever.
    pub retention: Option<Duration>,
    /// Whether reads that carry a token are checked and raise the highest token seen, like writes.
    pub fence_on_reads: bool,
}

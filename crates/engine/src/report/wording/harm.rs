//! The cost of each harmful operation.
//!
//! A drawing labels each such operation with what it did: an amount if the resource holds
//! a number, and otherwise the kind of harm.

use std::collections::BTreeMap;

use crate::check::Monitors;
use crate::report::subject::drawn_record;
use crate::report::table::Table;
use crate::sim::id::RecordId;
use crate::trace::RunInfo;
use crate::trace::history::{Balance, History};
use crate::verdict::FindingId;

/// The harm that one read or write did.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Harm {
    /// The record of the operation. For a Raft group's register, the record of its first request.
    pub record: RecordId,
    /// The most specific of the operation's findings: a lost update rather than a stale write.
    pub finding: FindingId,
    /// A short label for a drawing, such as "$20 lost" or "done twice".
    pub cost: String,
}

/// Returns one entry for each harmful operation, ordered by record.
pub(crate) fn harms(
    run_info: &RunInfo,
    history: &History,
    monitors: &Monitors,
    table: &Table,
) -> Vec<Harm> {
    let mut findings: BTreeMap<RecordId, FindingId> = BTreeMap::new();
    // The harm of a half-done job is the write that is missing.
    for finding in monitors.harms().filter(|it| it.id != FindingId::HalfDone) {
        let Some(record) = drawn_record(history, finding) else { continue };
        // Consequences come later in `FindingId` than their causes.
        let id = findings.entry(record).or_insert(finding.id);
        *id = finding.id.max(*id);
    }

    let mut amounts = balance_errors(run_info, history, table);
    let mut harms = Vec::new();
    for (record, finding) in findings {
        // A log or a list of effects loses nothing.
        let only_grows =
            history.operation(record).is_some_and(|it| !run_info.keeps_one_value(it.resource));
        let general_label = match finding {
            FindingId::LostUpdate if only_grows => "based on an old read",
            FindingId::LostUpdate => "update lost",
            FindingId::DuplicateEffect => "done twice",
            FindingId::StaleRead => "stale read",
            FindingId::WrittenWithoutLock => "written without the lock",
            // The only other harm is a stale write.
            _ if only_grows => "out of order",
            _ => "overwrites newer data",
        };
        let cost = amounts.remove(&record).unwrap_or_else(|| general_label.to_owned());
        harms.push(Harm { record, finding, cost });
    }
    harms
}

/// Labels each write that lost an amount, or that added an amount a second time.
fn balance_errors(
    run_info: &RunInfo,
    history: &History,
    table: &Table,
) -> BTreeMap<RecordId, String> {
    let shortfall = |balance: Balance| balance.expected - balance.actual;
    // The amount that each write erased for good.
    let mut losses = BTreeMap::<RecordId, i64>::new();
    for erasure in &table.erasures {
        *losses.entry(erasure.by).or_default() += erasure.update.amount.unwrap_or(0);
    }
    let erased_amounts: BTreeMap<_, _> = (table.rows.iter())
        .filter_map(|row| Some((row.record, row.data.as_ref()?.newly_erased)))
        .collect();
    let mut labels = BTreeMap::new();
    for (resource, numeric) in &run_info.numeric {
        let is_oversold = history.oversale(run_info, *resource, history.end).is_some();
        for &[before, after] in history.balances(*resource).array_windows() {
            let Some(write) = after.write else { continue };
            // This is negative if the write added too much.
            let change = shortfall(after) - shortfall(before);
            let loss = losses.get(&write).copied();
            let repeat = history.operation(write).filter(|operation| operation.is_redundant);
            let label = match repeat.and_then(|operation| operation.addition) {
                Some(addition) if loss.is_none() && change == -addition.amount => {
                    format!("{} added twice", numeric.format(addition.amount))
                }
                _ if let Some(loss @ 1..) = loss => format!("{} lost", numeric.format(loss)),
                // A later write brings the amount back.
                _ if loss.is_none()
                    && let Some(&erased @ 1..) = erased_amounts.get(&write) =>
                {
                    format!("erases {}", numeric.format(erased))
                }
                _ if loss.is_none() && change != 0 => "erases an update".to_owned(),
                _ if is_oversold && after.expected < 0 => {
                    if numeric.is_money() { "overdrawn" } else { "oversold" }.to_owned()
                }
                _ => continue,
            };
            labels.insert(write, label);
        }
    }
    labels
}

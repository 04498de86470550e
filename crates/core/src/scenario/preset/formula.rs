//! Evaluates the formulas in preset files. Users cannot write formulas, so a malformed formula is
//! a bug and panics.
//!
//! ```text
//! comparison = formula ("<" | "<=" | ">" | ">=" | "==" | "!=") formula
//! formula    = sum | "max(" sum ", " sum ")"
//! sum        = product {"+" product}
//! product    = atom {("*" | "/") integer}
//! atom       = setting | duration | integer | "never" | keyword
//! ```
//!
//! Operators are surrounded by spaces. `never` is longer than every duration.

use crate::scenario::parse_duration;
use crate::sim::setting::SettingValue;
use crate::sim::time::Duration;

/// Returns the value of the setting with a name, if there is such a setting.
type Lookup<'a> = &'a dyn Fn(&str) -> Option<SettingValue>;

pub(super) fn evaluate(formula: &'static str, lookup: Lookup<'_>) -> SettingValue {
    let operand = |formula| magnitude(evaluate(formula, lookup));
    let arguments = formula.strip_prefix("max(").and_then(|rest| rest.strip_suffix(')'));
    let micros = if let Some((left, right)) = arguments.and_then(|list| list.split_once(", ")) {
        operand(left).max(operand(right))
    } else if let Some((left, right)) = formula.split_once(" + ") {
        let sum = operand(left).saturating_add(operand(right));
        if let SettingValue::Number(_) = evaluate(left, lookup) {
            return SettingValue::Number(sum);
        }
        sum
    } else if let Some((rest, right)) = formula.rsplit_once(' ') {
        let (left, operator) = rest.rsplit_once(' ').expect("an operator has two operands");
        match (operand(left), operator) {
            (u64::MAX, _) => u64::MAX,
            (left, "*") => left.saturating_mul(operand(right)),
            // A positive interval must not round down to zero.
            (left, "/") => (left / operand(right)).max(left.min(1)),
            _ => panic!("unknown operator in {formula}"),
        }
    } else {
        return lookup(formula).unwrap_or_else(|| literal(formula));
    };
    if micros == u64::MAX {
        SettingValue::Never
    } else {
        SettingValue::Duration(Duration::from_micros(micros))
    }
}

pub(super) fn holds(comparison: &'static str, lookup: Lookup<'_>) -> bool {
    let (operator, (left, right)) = [" < ", " <= ", " > ", " >= ", " == ", " != "]
        .into_iter()
        .find_map(|operator| Some((operator.trim(), comparison.split_once(operator)?)))
        .expect("a comparison has an operator");
    let left = evaluate(left, lookup);
    let right = evaluate(right, lookup);
    match operator {
        "==" => left == right,
        "!=" => left != right,
        "<" => magnitude(left) < magnitude(right),
        "<=" => magnitude(left) <= magnitude(right),
        ">" => magnitude(left) > magnitude(right),
        _ => magnitude(left) >= magnitude(right),
    }
}

/// Splits a formula or a comparison into words, which include the names of its settings.
pub(super) fn words(formula: &str) -> impl Iterator<Item = &str> {
    formula.split([' ', '(', ')', ','])
}

fn literal(text: &'static str) -> SettingValue {
    if text == "never" {
        SettingValue::Never
    } else if let Ok(number) = text.parse() {
        SettingValue::Number(number)
    } else {
        parse_duration(text).map_or(SettingValue::Keyword(text), SettingValue::Duration)
    }
}

fn magnitude(value: SettingValue) -> u64 {
    match value {
        SettingValue::Duration(duration) => duration.micros(),
        SettingValue::Number(number) => number,
        SettingValue::Never => u64::MAX,
        SettingValue::Keyword(keyword) => panic!("{keyword} is neither a duration nor a count"),
    }
}

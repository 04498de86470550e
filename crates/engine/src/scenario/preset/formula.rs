//! Evaluates the formulas in preset files. Users cannot write formulas, so a malformed formula is
//! a bug and panics.
//!
//! ```text
//! comparison = formula ("<" | "<=" | ">" | ">=" | "==" | "!=") formula
//! formula    = sum | "max(" sum ", " sum ")"
//! sum        = product {("+" | "-") product}
//! product    = atom {("*" | "/") integer}
//! atom       = setting | duration | integer | "never" | keyword
//! ```
//!
//! Operators are surrounded by spaces. `never` is longer than every duration. A difference is
//! never less than zero.

use crate::scenario::parse_duration;
use crate::sim::setting::SettingValue;
use crate::sim::time::Duration;

/// Returns the value of the setting with a name, if there is such a setting.
type Lookup<'a> = &'a dyn Fn(&str) -> Option<SettingValue>;

/// The magnitude of `never`, which exceeds that of every duration.
const NEVER: u64 = u64::MAX;

/// Evaluates a formula. Operators with the lowest precedence are split off first.
///
/// Arithmetic works on *magnitudes*: plain numbers that stand for a count, for microseconds or, as
/// [`NEVER`], for `never`.
pub(super) fn evaluate(formula: &'static str, lookup: Lookup<'_>) -> SettingValue {
    let operand = |formula| magnitude(evaluate(formula, lookup));

    let arguments = formula.strip_prefix("max(").and_then(|rest| rest.strip_suffix(')'));
    if let Some((left, right)) = arguments.and_then(|list| list.split_once(", ")) {
        return duration(operand(left).max(operand(right)));
    }

    // A sum is a count or a duration, depending on its first operand. It is left-associative, so
    // split it at its last operator.
    if let Some(index) = formula.rfind(" + ").max(formula.rfind(" - ")) {
        let (left, rest) = formula.split_at(index);
        let (operator, right) = rest.split_at(" + ".len());
        let sum = match (operand(left), operator) {
            (NEVER, _) => NEVER,
            (left, " + ") => left.saturating_add(operand(right)),
            (left, _) => left.saturating_sub(operand(right)),
        };
        return match evaluate(left, lookup) {
            SettingValue::Number(_) => SettingValue::Number(sum),
            _ => duration(sum),
        };
    }

    // A product is left-associative, so split it at its last operator.
    if let Some((rest, right)) = formula.rsplit_once(' ') {
        let (left, operator) = rest.rsplit_once(' ').expect("an operator has two operands");
        return duration(match (operand(left), operator) {
            (NEVER, _) => NEVER,
            (left, "*") => left.saturating_mul(operand(right)),
            (0, "/") => 0,
            // A positive interval must not round down to zero.
            (left @ 1.., "/") => (left / operand(right)).max(1),
            _ => panic!("unknown operator in {formula}"),
        });
    }

    lookup(formula).unwrap_or_else(|| literal(formula))
}

/// Returns whether a comparison is true.
pub(super) fn holds(comparison: &'static str, lookup: Lookup<'_>) -> bool {
    let operator = [" < ", " <= ", " > ", " >= ", " == ", " != "]
        .into_iter()
        .find(|operator| comparison.contains(operator))
        .expect("a comparison has an operator");
    let (left, right) = comparison.split_once(operator).expect("the operator was just found");
    let left = evaluate(left, lookup);
    let right = evaluate(right, lookup);
    match operator.trim() {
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

/// Converts a magnitude back to a duration.
fn duration(micros: u64) -> SettingValue {
    if micros == NEVER {
        SettingValue::Never
    } else {
        SettingValue::Duration(Duration::from_micros(micros))
    }
}

/// Returns a count as it is, or a duration in microseconds.
fn magnitude(value: SettingValue) -> u64 {
    match value {
        SettingValue::Duration(duration) => duration.micros(),
        SettingValue::Number(number) => number,
        SettingValue::Never => NEVER,
        SettingValue::Keyword(keyword) => panic!("{keyword} is neither a duration nor a count"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn subtracts_from_left_to_right_and_stops_at_zero() {
        for (formula, expected) in [
            ("10s - 3s - 2s", "5s"),
            ("10s - 4s / 2 + 1s", "9s"),
            ("1s - 3s", "0s"),
            ("5 - 2", "3"),
            ("never - 1s", "never"),
        ] {
            assert_eq!(evaluate(formula, &|_| None).to_string(), expected, "{formula}");
        }
    }
}

//! Structure-aware mutation of scenario files.
//!
//! Most mutations keep the file's shape valid, so that the input reaches the simulator. A typical
//! mutation splices in a *donor*, which is another file's value for the same key, or replaces a
//! value with an extreme of the same type.
//!
//! In the lists of options, an option that appears several times is that much more likely.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use fastrand::Rng;
use leaseline_engine::scenario::parse_duration;
use serde_json::{Map, Value, json};

use crate::random::{self, Coordinator};
use crate::{files, hostile_links};

/// Durations at and beyond the limits of the format, separated by spaces.
const DURATIONS: &str = "0s 0s 1us 1us 2us 1ms 1s 10s 1h 24h 359h 720h 720h 721h -1us -720h never \
    0.0000001s 18446744073709551615us -9223372036854775808us 23:59:59 9999-12-31T23:59:59Z";
/// Numbers at and beyond the limits of the format and of integer types, separated by spaces.
const NUMBERS: &str = "0 1 2 64 255 256 999 1000 65535 65536 500000 -500000 1000000 -1 -2147483648 \
    4294967295 9007199254740991 18446744073709551615 -9223372036854775808 0.5 1e300";
/// Strings that are hard to print, or that the format gives a meaning, separated by `|`.
const STRINGS: &str = "| |\n|\t|\0|\u{1b}[31m|\u{202e}|\u{ffff}|\u{fffe}|\u{2028}|e\u{301}|ß|İ|𝔸|漢字|🙂|\
    <a b=\"&'|]]>|service|node-1|A|-|#|.|/|~|*|[|[x](grant#0)|[x](A.pause#0)|write#0|A.write#65536|\
    A.renew#1.try65535.reply|/clients|/clients/0/steps/-";
/// Fragments that break the syntax of a file or a link, separated by spaces.
const SYNTAX: &str = "{ } [ ] : , \" \\ \\u \\ud800 0 - 1e9 . null % # \u{feff} é";

/// The first seed that may start from an expensive file. The tests use the seeds before it.
const FIRST_EXPENSIVE_SEED: u64 = 200;
/// From [`FIRST_EXPENSIVE_SEED`] on, every this many seeds start from an expensive file.
const EXPENSIVE_SEED_INTERVAL: u64 = 16;
/// The size beyond which [`grow`] adds no more items. It is a little above the limit for a file.
const MAX_ARRAY_BYTES: usize = 300_000;

static CORPUS: LazyLock<Corpus> = LazyLock::new(Corpus::load);

/// The valid files from which inputs are made.
struct Corpus {
    /// Everything in `scenarios/`.
    files: Vec<Value>,
    /// The values found in each [`context`].
    donors: BTreeMap<String, Vec<Value>>,
}

impl Corpus {
    fn load() -> Self {
        let paths = files::walk("scenarios").into_iter().filter(|path| path.ends_with(".json"));
        let parse = |path: String| serde_json::from_str(&files::read(&path)).expect("valid JSON");
        let files: Vec<Value> = paths.map(parse).collect();
        let generated: Vec<_> = (0..100).map(|seed| generate(&mut Rng::with_seed(seed))).collect();

        let mut donors = BTreeMap::<_, Vec<_>>::new();
        for Descendant { pointer, value } in files.iter().chain(&generated).flat_map(descendants) {
            donors.entry(context(&pointer)).or_default().push(value.clone());
        }
        Self { files, donors }
    }
}

/// Generates a file or a link. The same `seed`, `is_valid` and `scenarios/` give the same result.
///
/// Mutations accumulate as long as `is_valid` accepts them. Only the last one may break the file.
pub fn input(seed: u64, is_valid: impl Fn(&str) -> bool) -> String {
    let rng = &mut Rng::with_seed(seed);
    let mut file = starting_file(rng, seed);
    if rng.bool()
        && let Some(map) = file.as_object_mut()
    {
        // These keys refer to parts of the scenario, and most mutations would break the references.
        map.retain(|key, _| !["variants", "lesson", "expect"].contains(&key.as_str()));
    }

    for remaining in (0..rng.u8(1..12)).rev() {
        let mut mutant = file.clone();
        if one_in(rng, 8) {
            distort_time(rng, &mut mutant)
        } else {
            mutate(rng, &mut mutant)
        }
        let is_last = remaining == 0;
        if is_last || is_valid(&mutant.to_string()) {
            file = mutant;
        }
    }

    let mut text = file.to_string();
    if one_in(rng, 10) {
        // Test the file as a link.
        text = hostile_links::pack(text.as_bytes());
    }
    if one_in(rng, 10) {
        corrupt(rng, &mut text);
    }
    text
}

/// Picks the file to mutate: an expensive one, a lesson, any shipped file, or a random scenario.
fn starting_file(rng: &mut Rng, seed: u64) -> Value {
    let roll = rng.u8(..8);
    if seed >= FIRST_EXPENSIVE_SEED && seed.is_multiple_of(EXPENSIVE_SEED_INTERVAL) {
        return expensive_file(rng);
    }
    match roll {
        0 => pick(rng, CORPUS.files.iter().filter(|file| file["lesson"].is_object())).clone(),
        1..=3 => pick(rng, &CORPUS.files).clone(),
        _ => generate(rng),
    }
}

/// Picks a valid file that asks for more work than the page can do.
fn expensive_file(rng: &mut Rng) -> Value {
    let files = hostile_links::long_runs().into_iter().chain(hostile_links::long_tasks());
    let mut file = pick(rng, files).json;
    if rng.bool() {
        file["until"] = json!("1h");
    }
    file
}

/// Generates a random valid scenario file.
fn generate(rng: &mut Rng) -> Value {
    let choices: Vec<_> = (0..rng.usize(..500)).map(|_| rng.u32(..)).collect();
    random::document(pick(rng, [Coordinator::Lock, Coordinator::Raft]), &choices).value
}

fn pick<T>(rng: &mut Rng, options: impl IntoIterator<Item = T>) -> T {
    rng.choice(Vec::from_iter(options)).expect("at least one option")
}

/// Returns true once in `n` calls on average.
fn one_in(rng: &mut Rng, n: u8) -> bool {
    rng.u8(..n) == 0
}

/// A value somewhere in a file.
struct Descendant<'a> {
    /// The value's JSON Pointer.
    pointer: String,
    value: &'a Value,
}

/// Returns `root` and every value inside it.
fn descendants(root: &Value) -> Vec<Descendant<'_>> {
    let mut found = Vec::new();
    let mut stack = vec![Descendant { pointer: String::new(), value: root }];
    while let Some(parent) = stack.pop() {
        let Descendant { pointer, value } = &parent;
        for (index, item) in value.as_array().into_iter().flatten().enumerate() {
            stack.push(Descendant { pointer: format!("{pointer}/{index}"), value: item });
        }
        for (key, item) in value.as_object().into_iter().flatten() {
            let escaped_key = key.replace('~', "~0").replace('/', "~1");
            stack.push(Descendant { pointer: format!("{pointer}/{escaped_key}"), value: item });
        }
        found.push(parent);
    }
    found
}

/// Returns the role of a value: `steps` for `/clients/0/steps`, and `steps[]` for its items.
fn context(pointer: &str) -> String {
    match pointer.rsplit_once('/').unwrap_or_default() {
        (parent, index) if index.parse::<usize>().is_ok() => context(parent) + "[]",
        (_, key) => key.to_owned(),
    }
}

/// Returns a value that some file has in `context`, or `null` if there is none.
fn donor(rng: &mut Rng, context: &str) -> Value {
    CORPUS.donors.get(context).and_then(|values| rng.choice(values)).cloned().unwrap_or_default()
}

/// Changes one random value.
fn mutate(rng: &mut Rng, file: &mut Value) {
    let pointer = pick(rng, descendants(file)).pointer;
    let context = context(&pointer);
    let value = value_at(file, &pointer);

    // A quarter of the rolls replace the value with a donor, whatever its type.
    match rng.u8(..20) {
        0 => {
            let unrelated_context = pick(rng, CORPUS.donors.keys());
            *value = donor(rng, unrelated_context);
        }
        1..=4 => *value = donor(rng, &context),
        roll => match value {
            Value::Array(_) if context == "steps" && roll <= 9 => nest_in_repeats(rng, value),
            Value::Array(items) => match roll {
                5..=11 if !items.is_empty() => grow(rng, items),
                12..=13 => items.truncate(rng.usize(..=items.len())),
                _ => insert_donor(rng, items, &context),
            },
            Value::Object(map) => match roll {
                5..=7 => map.retain(|_, _| !one_in(rng, 4)),
                _ => merge_donor(rng, map, &context),
            },
            Value::String(text) if parse_duration(text.trim_start_matches('-')).is_ok() => {
                *value = json!(pick(rng, DURATIONS.split(' ')));
            }
            Value::String(_) => {
                // Replace every occurrence, so that references to a renamed process stay valid.
                let old = value.clone();
                replace_all(file, &old, &awkward_string(rng));
            }
            Value::Bool(flag) => *flag = !*flag,
            Value::Number(_) | Value::Null => {
                *value = pick(rng, NUMBERS.split(' ')).parse().expect("a JSON number");
            }
        },
    }
}

/// Inserts an item that some file has in a list with the same `context`.
fn insert_donor(rng: &mut Rng, items: &mut Vec<Value>, context: &str) {
    let position = rng.usize(..=items.len());
    items.insert(position, donor(rng, &format!("{context}[]")));
}

/// Copies about half of the keys of an object that some file has in the same `context`.
fn merge_donor(rng: &mut Rng, map: &mut Map<String, Value>, context: &str) {
    if let Value::Object(other) = donor(rng, context) {
        map.extend(other.into_iter().filter(|_| rng.bool()));
    }
}

/// Returns one of the [`STRINGS`], which is sometimes repeated to make it very long.
fn awkward_string(rng: &mut Rng) -> Value {
    let text = pick(rng, STRINGS.split('|'));
    let count = pick(rng, [1, 1, 1, 40, 1000]);
    json!(text.repeat(count))
}

/// Wraps a list of steps, or sometimes an empty list, in one or more `repeat` steps.
fn nest_in_repeats(rng: &mut Rng, steps: &mut Value) {
    let times = pick(rng, [1, 2, 30, 1000]);
    if one_in(rng, 4) {
        *steps = json!([]);
    }
    let depth = pick(rng, [1, 1, 2, 6, 50]);
    for _ in 0..depth {
        *steps = json!([{ "repeat": { "times": times, "steps": steps.take() } }]);
    }
}

fn replace_all(file: &mut Value, old: &Value, new: &Value) {
    for Descendant { pointer, value } in descendants(&file.clone()) {
        if value == old {
            *value_at(file, &pointer) = new.clone();
        }
    }
}

/// Sets many durations to valid extremes, because a single extreme rarely causes an overflow.
fn distort_time(rng: &mut Rng, file: &mut Value) {
    let rarity = rng.u8(1..6);
    for Descendant { pointer, value } in descendants(&file.clone()) {
        let is_duration = value.as_str().is_some_and(|text| parse_duration(text).is_ok());
        if is_duration && one_in(rng, rarity) {
            *value_at(file, &pointer) =
                json!(pick(rng, ["1us", "1us", "3us", "1ms", "100h", "720h"]));
        }
    }
    if file.is_object() {
        // Without an explicit end, the run would exceed the time limit.
        file["until"] = json!(pick(rng, ["5ms", "5s", "30s", "720h"]));
    }
}

fn value_at<'a>(file: &'a mut Value, pointer: &str) -> &'a mut Value {
    file.pointer_mut(pointer).expect("the pointer is valid")
}

/// Copies one item until the array is near one of the format's size limits.
fn grow(rng: &mut Rng, items: &mut Vec<Value>) {
    let item = pick(rng, &*items).clone();
    let wanted_len = pick(rng, [items.len() + 1, 7, 8, 64, 65, 250, 900]);
    let max_len = MAX_ARRAY_BYTES / item.to_string().len();
    for index in items.len()..wanted_len.min(max_len) {
        items.push(item.clone());
        // A duplicate name would make the file invalid.
        if let Some(name) = items[index].get_mut("name") {
            *name = json!(format!("copy{index}"));
        }
    }
}

/// Damages the syntax of a file or a link.
pub(super) fn corrupt(rng: &mut Rng, text: &mut String) {
    let start = text.floor_char_boundary(rng.usize(..=text.len()));
    let end = text.floor_char_boundary(rng.usize(start..=text.len()));
    match rng.u8(..4) {
        0 => text.truncate(start),
        1 => text.replace_range(start..end, ""),
        // Repeats the range.
        2 => *text = [&text[..end], &text[start..]].concat(),
        _ => {
            let fragment = pick(rng, SYNTAX.split(' '));
            let count = pick(rng, [1, 1, 10_000]);
            text.insert_str(start, &fragment.repeat(count));
        }
    }
}

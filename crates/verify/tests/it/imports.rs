//! Enforces the layering of modules within a crate. Test code is exempt.
//!
//! In the engine, a *layer* is a top-level module, or a child of one of the [`GROUPS`]. For
//! example, `trace` and `sim::kernel` are the layers `trace` and `kernel`.

use leaseline_verify::files;
use regex::Regex;

/// The modules that every layer above them may use, lowest first.
const BASE: [&str; 10] = [
    "sort",
    "codec",
    "time",
    "time_format",
    "id",
    "copy",
    "setting",
    "kernel",
    "protocol",
    "verdict",
];

/// The models of the simulated processes.
const MODELS: [&str; 4] = ["client", "service", "raft", "resource"];

/// Matches the folders of the engine whose children are layers of their own.
const GROUPS: &str = "sim|model";

/// Returns whether one layer of the engine may use another.
fn may_use(module: &str, dependency: &str) -> bool {
    if let Some(index) = BASE.iter().position(|base| *base == module) {
        return BASE[..index].contains(&dependency);
    }
    match module {
        // These modules share only `BASE`, so a simulated process cannot inspect another's state.
        _ if MODELS.contains(&module) => BASE.contains(&dependency),
        // A trace describes each resource's checks.
        "trace" => BASE.contains(&dependency) || dependency == "resource",
        // Findings come from the trace, never from the state of a process.
        "check" => may_use("trace", dependency) || dependency == "trace",
        "report" => may_use("check", dependency) || dependency == "check",
        // A scenario knows nothing of traces and reports, and they know nothing of it.
        "scenario" => BASE.contains(&dependency) || MODELS.contains(&dependency),
        "run" => true,
        _ => panic!("add the module `{module}` to the layers in {}", file!()),
    }
}

/// Patterns for the source text that the scanner skips. The first one that matches wins.
const IGNORED: [&str; 5] = [
    // A comment.
    r"//.*",
    // An indented `use super::`. It is in an inline module, so it stays within the file.
    r"^ +use super::",
    // The character literal of a double quote, which does not start a string.
    r#"'\\?"'"#,
    // A string.
    r#"(?s:"(\\.|[^"\\])*")"#,
    // A test-only item. It ends with `;` on its first line, or with an unindented `}`.
    r"^#\[cfg\((all\()?test\b.*\n(.*;$|(?s:.*?)^\})",
];

/// Finds paths that start at the crate root, in source code formatted by rustfmt.
struct Scanner {
    /// Matches any of [`IGNORED`].
    ignored: Regex,
    /// Matches `crate::`, or a chain of `super::`.
    prefix: Regex,
    /// Matches a word or a single punctuation mark.
    token: Regex,
}

impl Scanner {
    fn new() -> Self {
        let regex = |pattern: &str| Regex::new(pattern).expect("a valid pattern");
        Self {
            ignored: regex(&format!("(?m){}", IGNORED.join("|"))),
            prefix: regex(r"\bcrate::|\b(super::)+"),
            token: regex(r"\w+|\S"),
        }
    }

    /// Returns the top-level names used by a module that is `depth` levels below the crate root.
    fn imports(&self, source: &str, depth: usize) -> Vec<String> {
        let code = self.ignored.replace_all(source, "");
        let roots = ["crate::", &"super::".repeat(depth)];
        let prefixes = self.prefix.find_iter(&code).filter(|hit| roots.contains(&hit.as_str()));
        prefixes.flat_map(|prefix| self.first_segments(&code[prefix.end()..])).collect()
    }

    /// Returns the first segment of each path at the start of `code`: `a` for `a::b`, or `a` and
    /// `d` for `{a::{b, c}, d}`.
    fn first_segments(&self, code: &str) -> Vec<String> {
        let mut segments = Vec::new();
        let mut open_braces = 0;
        let mut starts_path = true;
        for token in self.token.find_iter(code).map(|hit| hit.as_str()) {
            match token {
                "{" => open_braces += 1,
                "}" => open_braces -= 1,
                _ if starts_path && open_braces <= 1 => segments.push(token.to_owned()),
                _ => {}
            }
            if open_braces == 0 {
                break;
            }
            starts_path = matches!(token, "{" | ",");
        }
        segments
    }
}

/// Returns the path of a file's module, starting at its layer: `["kernel", "queue"]` for
/// `sim/kernel/queue.rs`. Returns `None` unless the file is production code within a layer.
fn module_path(file: &str) -> Option<Vec<&str>> {
    let stem = file.strip_suffix(".rs")?;
    let mut path: Vec<_> = stem.trim_end_matches("/mod").split('/').collect();
    if GROUPS.split('|').any(|group| group == path[0]) {
        path.remove(0);
    }

    let is_root = path.is_empty() || path == ["lib"];
    let is_test = path
        .iter()
        .any(|module| module.ends_with("tests") || ["trace_builder", "fixtures"].contains(module));
    (!is_root && !is_test).then_some(path)
}

/// Asserts that each layer under the directory `src` imports only what `may_use` allows.
fn assert_layers(src: &str, may_use: impl Fn(&str, &str) -> bool) {
    let scanner = Scanner::new();
    let group_prefix = Regex::new(&format!(r"\b({GROUPS})::")).expect("a valid pattern");

    let mut violations = Vec::new();
    for file in files::walk(src) {
        let Some(path) = module_path(&file[src.len()..]) else { continue };
        let layer = path[0];

        // Read the file as if the children of each group were at the root of the crate.
        let source = files::read(&file);
        let flattened = group_prefix.replace_all(&source, "");
        for dependency in scanner.imports(&flattened, path.len()) {
            if dependency != layer && !may_use(layer, &dependency) {
                violations.push(format!("{file}: `{layer}` must not use `{dependency}`"));
            }
        }
    }
    assert!(violations.is_empty(), "\n{}", violations.join("\n"));
}

#[test]
fn the_engine_uses_only_lower_layers() {
    assert_layers("crates/engine/src/", may_use);
}

#[test]
fn only_the_search_uses_another_analysis() {
    assert_layers("crates/analysis/src/", |module, dependency| {
        module == "explore" && ["cause", "guarantee"].contains(&dependency)
    });
}

/// Cargo rules out a circle, but not a shortcut such as the drawing's use of the report on a design.
#[test]
fn each_crate_depends_only_on_its_lower_floors() {
    for (name, allowed) in [
        ("engine", ""),
        ("analysis", "engine"),
        ("leaseline", "analysis engine"),
        ("course", "analysis engine"),
        ("design", "analysis engine"),
        ("draw", "analysis engine"),
        ("worker", "analysis course design engine"),
    ] {
        let manifest = files::read(&format!("crates/{name}/Cargo.toml"));
        let shipped = manifest.split("[dev-dependencies]").next().unwrap_or_default();
        let used =
            shipped.lines().filter_map(|it| it.strip_prefix("leaseline-")?.split('.').next());
        assert_eq!(used.collect::<Vec<_>>().join(" "), allowed, "{name}");
    }
}

/// Asserts that each child of the module in the directory `dir` imports only from the children that
/// come before it in `order`. `path` is the module's path within its crate.
fn assert_order(dir: &str, path: &str, order: &[&str]) {
    let scanner = Scanner::new();

    let mut violations = Vec::new();
    for file in files::walk(dir) {
        let Some(module) = module_path(&file[dir.len()..]).filter(|it| *it != ["mod"]) else {
            continue;
        };
        let position = order.iter().position(|it| *it == module[0]);
        let position = position.unwrap_or_else(|| panic!("add {file} to the list in {}", file!()));

        // Read the file as if the module were the whole crate. A name that comes through the module's
        // own `mod.rs` is not in the list, so it fails too.
        let source = files::read(&file).replace(&format!("crate::{path}::"), "ROOT::");
        let source = source.replace("crate::", "other::").replace("ROOT::", "crate::");
        for dependency in scanner.imports(&source, module.len()) {
            if !order[..=position].contains(&&*dependency) {
                violations.push(format!("{file} must not use `{dependency}`"));
            }
        }
    }
    assert!(violations.is_empty(), "\n{}", violations.join("\n"));
}

#[test]
fn the_facts_of_a_report_come_before_their_wording() {
    const REPORT: &str = "crates/engine/src/report/";
    let facts = [
        "answer",
        "warning",
        "evidence",
        "cause",
        "finding",
        "facts",
        "raft",
        "missing",
        "tally",
        "table",
        "wait",
        "cut_off",
        "hindrance",
        "subject",
        "key_records",
        "outcome",
        "circumstance",
        "summary",
    ];
    let words = ["wording", "story", "run", "json"];
    assert_order(REPORT, "report", &[&facts[..], &words].concat());
    let table = ["row", "fold", "ledger", "resource", "group"];
    assert_order(&format!("{REPORT}table/"), "report::table", &table);
    let wording = [
        "evidence",
        "harm",
        "finding",
        "stop",
        "table",
        "hindrance",
        "outcome",
        "circumstance",
        "headline",
    ];
    assert_order(&format!("{REPORT}wording/"), "report::wording", &wording);

    for file in files::walk(REPORT) {
        let is_fact = module_path(&file[REPORT.len()..]).is_some_and(|it| facts.contains(&it[0]));
        assert!(!is_fact || !files::read(&file).contains("describe::"), "{file} has wording");
    }
}

#[test]
fn the_exploration_has_floors_and_no_circle() {
    const EXPLORE: &str = "crates/analysis/src/explore/";
    assert_order(EXPLORE, "explore", &["schedule", "execute", "search", "minimize", "answer"]);

    let assert_floor = |floor: &str, files: &[&str]| {
        assert_order(&format!("{EXPLORE}{floor}/"), &format!("explore::{floor}"), files);
    };
    assert_floor("schedule", &["moves", "lineup", "strategy", "injector", "design", "options"]);
    assert_floor("execute", &["event_order", "injection_points", "runner", "counterexample"]);
    assert_floor(
        "search",
        &[
            "task",
            "raft_moves",
            "candidates",
            "durations",
            "race",
            "fuzzer",
            "liveness",
            "waiter",
            "systematic",
        ],
    );
    assert_floor("minimize", &["shortest", "illustration"]);
    assert_floor(
        "answer",
        &["wording", "coverage", "assumption", "conclusion", "explorer", "trial"],
    );
}

#[test]
fn the_drawing_uses_only_lower_floors() {
    let floors = ["geometry", "interaction", "scene", "canvas", "lanes", "compose", "story"];
    assert_order("crates/draw/src/view/", "view", &floors);
}

#[test]
fn the_app_uses_only_lower_floors() {
    let floors: [&[&str]; 6] = [
        &["direction", "describe", "explanation", "run", "status"],
        &["edit", "control", "code"],
        &["document"],
        &["place", "lesson", "report", "route", "share"],
        &["panels", "command", "playground", "search", "examples"],
        &["playback", "viewport", "state"],
    ];
    assert_order("src/app/", "app", &floors.concat());
}

#[test]
fn the_components_use_only_lower_floors() {
    let floors: [&[&str]; 4] = [
        &["screen", "window", "pending", "worker", "request", "explorer"],
        &["widgets", "explanation", "navigation", "dialogs", "context"],
        &["teacher", "lesson", "timeline", "report", "playground", "examples"],
        &["shell"],
    ];
    assert_order("src/ui/", "ui", &floors.concat());
}

#[test]
fn the_app_is_implemented_in_one_folder() {
    let mut others = files::walk("src/");
    others.retain(|file| !file.starts_with("src/app/state/") && file.ends_with(".rs"));
    others.retain(|file| files::read(file).contains("impl App {"));
    assert!(others.is_empty(), "{others:?}");
}

#[test]
fn app_state_does_not_depend_on_the_browser() {
    assert_layers("src/", |module, dependency| {
        module != "app" || !matches!(dependency, "ui" | "web")
    });
}

#[test]
fn the_scanner_finds_every_import_outside_tests() {
    let source = r#"
#[cfg(test)]
mod tests;
use crate::time::{Duration, Instant}; // crate::comment
use crate::{client, kernel::{Setup, record::{A, B}}, trace};
#[cfg(test)]
mod inline {
    use crate::scenario;
}
fn f(_: super::Sibling) { g('"', "crate::string"); mycrate::other(); super::super::lease::h(); }
"#;
    let depth = 2;
    assert_eq!(
        Scanner::new().imports(source, depth),
        ["time", "client", "kernel", "trace", "lease"]
    );
}

//! Enforces the layering of modules within a crate. Test code is exempt.

use leaseline_verify::files;
use regex::Regex;

/// The modules that every layer above them may use, lowest first.
const BASE: [&str; 9] =
    ["csv", "sort", "codec", "time", "id", "copy", "setting", "kernel", "protocol"];

/// Matches the folders of the core crate whose children are layers of their own.
const GROUPS: &str = "sim|model|analysis|course";

/// Returns whether one layer of the core crate may use another.
fn may_use(module: &str, dependency: &str) -> bool {
    if let Some(index) = BASE.iter().position(|base| *base == module) {
        return BASE[..index].contains(&dependency);
    }
    match module {
        "assessment" => true,
        _ if dependency == "assessment" => false,
        "judge" | "questionnaire" => true,
        _ if matches!(dependency, "judge" | "questionnaire") => false,
        // These modules share only `BASE`, so a simulated process cannot inspect another's state.
        "client" | "service" | "raft" | "resource" => BASE.contains(&dependency),
        // A trace describes each resource's checks.
        "trace" => BASE.contains(&dependency) || dependency == "resource",
        // Findings come from the trace, never from the state of a process.
        "check" => may_use("trace", dependency) || dependency == "trace",
        "report" => may_use("check", dependency) || dependency == "check",
        "gallery" => false,
        "scenario" => may_use("run", dependency) && dependency != "run",
        "run" => !["availability", "cause", "guarantee", "explore"].contains(&dependency),
        "availability" | "cause" | "guarantee" => dependency != "explore",
        "explore" => true,
        _ => panic!("add the module `{module}` to the layers in {}", file!()),
    }
}

/// Finds paths that start at the crate root, in source code formatted by rustfmt.
struct Scanner {
    /// Comments, strings, test-only items, and `use super::` in inline modules.
    ignored: Regex,
    prefix: Regex,
    token: Regex,
}

impl Scanner {
    fn new() -> Self {
        let regex = |pattern| Regex::new(pattern).expect("a valid pattern");
        Self {
            ignored: regex(
                r#"(?m)//.*|^ +use super::|'\\?"'|(?s:"(\\.|[^"\\])*")|^#\[cfg\((all\()?test\b.*\n(.*;$|(?s:.*?)^\})"#,
            ),
            prefix: regex(r"\bcrate::|\b(super::)+"),
            token: regex(r"\w+|\S"),
        }
    }

    /// Returns the top-level names used by a module that is `depth` levels below the crate root.
    fn imports(&self, source: &str, depth: usize) -> Vec<String> {
        let code = self.ignored.replace_all(source, "");
        let roots = ["crate::", &"super::".repeat(depth)];
        let mut names = Vec::new();
        for prefix in self.prefix.find_iter(&code).filter(|hit| roots.contains(&hit.as_str())) {
            let mut braces = 0;
            let mut previous = ",";
            for token in self.token.find_iter(&code[prefix.end()..]).map(|hit| hit.as_str()) {
                match token {
                    "{" => braces += 1,
                    "}" => braces -= 1,
                    _ if braces <= 1 && matches!(previous, "{" | ",") => names.push(token.into()),
                    _ => {}
                }
                if braces == 0 {
                    break;
                }
                previous = token;
            }
        }
        names
    }
}

fn assert_layers(src: &str, may_use: impl Fn(&str, &str) -> bool) {
    let scanner = Scanner::new();
    let group = Regex::new(&format!(r"\b({GROUPS})::")).expect("a valid pattern");
    let mut violations = Vec::new();
    for file in files::walk(src) {
        let Some(path) = file[src.len()..].strip_suffix(".rs") else { continue };
        let mut path: Vec<_> = path.trim_end_matches("/mod").split('/').collect();
        // Read the crate as if the children of each group were at its root.
        if GROUPS.split('|').any(|group| group == path[0]) {
            path.remove(0);
        }
        let source = files::read(&file);
        let source = group.replace_all(&source, "");
        let is_test =
            path.iter().any(|module| module.ends_with("tests") || *module == "trace_builder");
        if path.is_empty() || path == ["lib"] || is_test {
            continue;
        }
        for dependency in scanner.imports(&source, path.len()) {
            if dependency != path[0] && !may_use(path[0], &dependency) {
                violations.push(format!("{file}: `{}` must not use `{dependency}`", path[0]));
            }
        }
    }
    assert!(violations.is_empty(), "\n{}", violations.join("\n"));
}

#[test]
fn core_modules_use_only_lower_layers() {
    assert_layers("crates/core/src/", may_use);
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
    assert_eq!(Scanner::new().imports(source, 2), ["time", "client", "kernel", "trace", "lease"]);
}

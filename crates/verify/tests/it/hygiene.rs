//! Checks the repository for forbidden strings. Each pattern is split in two so that this file does
//! not match it.

use leaseline_engine::model::service::System;
use leaseline_verify::files;
use regex::Regex;
use std::collections::BTreeMap;

const GENERATED_FILES: [&str; 2] = ["Cargo.lock", "package-lock.json"];

/// Asserts that no file selected by `include` contains any of `patterns`.
fn assert_absent(include: impl Fn(&str) -> bool, patterns: &[String], reason: &str) {
    let mut violations = Vec::new();
    for file in files::walk("").iter().filter(|file| include(file)) {
        let Some(text) = files::read_text(file) else { continue };
        for (line, content) in (1..).zip(text.lines()) {
            for pattern in patterns.iter().filter(|pattern| content.contains(pattern.as_str())) {
                violations.push(format!("{file}:{line}: {pattern}"));
            }
        }
    }
    assert!(violations.is_empty(), "{reason}:\n{}", violations.join("\n"));
}

/// Puts the patterns back together.
fn join_halves(parts: &[(&str, &str)]) -> Vec<String> {
    parts.iter().map(|(head, tail)| format!("{head}{tail}")).collect()
}

#[test]
fn no_file_hardcodes_a_package_registry() {
    let hosts = join_halves(&[
        ("static.rust-", "lang.org"),
        ("index.crates", ".io"),
        ("static.crates", ".io"),
        ("registry.npm", "js.org"),
        ("registry.yarn", "pkg.com"),
        ("py", "pi.org"),
        ("files.python", "hosted.org"),
        ("deb.deb", "ian.org"),
        ("proxy.go", "lang.org"),
    ]);
    let reason = "hardcoded registry (for npm, set omit-lockfile-registry-resolved)";
    assert_absent(|_| true, &hosts, reason);
    let resolved = join_halves(&[("\"resolved", "\":")]);
    assert_absent(|file| file == "package-lock.json", &resolved, reason);
}

#[test]
fn no_file_contains_a_machine_specific_path() {
    let dirs = join_halves(&[
        ("/ro", "ot/"),
        ("/ho", "me/"),
        ("/Us", "ers/"),
        ("/tm", "p/"),
        ("/wo", "rk/"),
        ("C:", "\\Users"),
    ]);
    let reason = "machine-specific path";
    assert_absent(|file| !GENERATED_FILES.contains(&file), &dirs, reason);
}

#[test]
fn no_stubs_or_disabled_tests() {
    let rust = join_halves(&[("todo", "!("), ("unimplemented", "!("), ("#[ign", "ore")]);
    assert_absent(|file| file.ends_with(".rs"), &rust, "stub or disabled test");
    let script = join_halves(&[(".on", "ly("), (".sk", "ip("), ("waitFor", "Timeout(")]);
    let is_test = |file: &str| file.starts_with("e2e/");
    assert_absent(is_test, &script, "focused test, skipped test or fixed sleep");
}

#[test]
fn no_source_file_is_too_long() {
    const MAX_LINES: usize = 900;
    let is_source =
        |file: &String| [".rs", ".mjs", ".js"].iter().any(|extension| file.ends_with(extension));
    let mut long_files = Vec::new();
    for file in files::walk("").into_iter().filter(is_source) {
        let line_count = files::read(&file).lines().count();
        if line_count > MAX_LINES {
            long_files.push(format!("{file} ({line_count})"));
        }
    }
    assert!(long_files.is_empty(), "split these files of over {MAX_LINES} lines: {long_files:?}");
}

/// Other modules must use a system's properties instead of its name, so that adding a lock service
/// stays a local change.
#[test]
fn lock_services_are_named_only_in_the_service_module() {
    let names = System::ALL.iter().flat_map(|system| [system.keyword, system.name, system.title]);
    let names: Vec<_> = names.collect();
    // These crates compare the models with the real systems, which they have to name.
    let is_exempt = |file: &str| {
        let exempt = ["bench", "compare-raft", "conformance", "verify"];
        exempt.iter().any(|name| file.starts_with(&format!("crates/{name}/")))
    };
    let mut sources = files::walk("crates");
    sources.retain(|file| file.contains("/src/") && !is_exempt(file));
    sources.extend(files::walk("src"));

    let mut violations = Vec::new();
    for file in sources {
        if !file.ends_with(".rs") || file.starts_with("crates/engine/src/model/service/") {
            continue;
        }
        for (line, content) in (1..).zip(files::read(&file).lines()) {
            // Check string literals only. Comments are exempt.
            let code = content.split("//").next().unwrap_or_default();
            // Splitting at quotes leaves the literals at the odd positions.
            let mut literals = code.split('"').skip(1).step_by(2);
            let names_system = |text: &str| names.iter().any(|name| has_word(text, name));
            if literals.any(names_system) {
                violations.push(format!("{file}:{line}: {}", content.trim()));
            }
        }
    }
    assert!(violations.is_empty(), "move these to the system's module:\n{}", violations.join("\n"));
}

/// A search for a type's name should find one type, and importing two should need no alias.
#[test]
fn no_two_public_types_of_the_engine_share_a_name() {
    let declaration =
        Regex::new(r"(?m)^ *pub (?:struct|enum|trait|type) (\w+)").expect("a valid pattern");
    let mut files_by_name = BTreeMap::new();
    for file in ["crates/engine/src/", "crates/analysis/src/"].into_iter().flat_map(files::walk) {
        for captures in declaration.captures_iter(&files::read(&file)) {
            let name = &captures[1];
            let other = files_by_name.insert(name.to_owned(), file.clone());
            assert_eq!(other, None, "{file} declares a second `{name}`");
        }
    }
    assert!(files_by_name.contains_key("Scenario"), "the pattern finds no types");
}

/// Returns whether `text` contains `word` as a whole word.
fn has_word(text: &str, word: &str) -> bool {
    let is_word_char = |c: char| c.is_alphanumeric() || c == '-' || c == '_';
    text.match_indices(word).any(|(at, _)| {
        !text[..at].ends_with(is_word_char) && !text[at + word.len()..].starts_with(is_word_char)
    })
}

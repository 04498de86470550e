//! The documents are correct: their links lead to files, and their commands work.

use leaseline_verify::files;

const DOCUMENTS: [&str; 3] = ["README.md", "ARCHITECTURE.md", "CONTRIBUTING.md"];

fn documents() -> Vec<String> {
    let mut documents: Vec<_> = DOCUMENTS.map(str::to_owned).into();
    documents.extend(files::below("docs").into_iter().filter(|file| file.ends_with(".md")));
    documents
}

#[test]
fn links_between_documents_lead_to_files() {
    for document in documents() {
        let text = files::read(&document);
        let folder = document.rsplit_once('/').map_or("", |(folder, _)| folder);
        for (_, rest) in text.match_indices("](").map(|(at, _)| text.split_at(at + 2)) {
            let target = rest.split([')', '#']).next().unwrap_or_default();
            if target.is_empty() || target.contains("://") {
                continue;
            }
            let path = if folder.is_empty() { target.into() } else { format!("{folder}/{target}") };
            assert!(files::exists(&path), "{document} links to {target}, which is not there");
        }
    }
}

/// ARCHITECTURE.md's table names only files that exist, and every module of `src`.
#[test]
fn the_map_of_the_code_is_true() {
    let text = files::read("ARCHITECTURE.md");
    for row in text.lines().filter(|line| line.starts_with("| `")) {
        let places = row.split('|').nth(1).unwrap_or_default();
        for place in places.split('`').skip(1).step_by(2) {
            assert!(files::exists(place), "ARCHITECTURE.md shows {place}, which is not there");
        }
    }
    for file in files::below("src") {
        let mut parts = file.split('/').skip(1);
        let (Some(name), inside) = (parts.next(), parts.next()) else { continue };
        let shown = match (name, inside) {
            ("lib.rs", _) => continue,
            ("bin", Some(binary)) => format!("`src/bin/{binary}`"),
            (folder, Some(_)) => format!("`src/{folder}/`"),
            (file, None) => format!("`src/{file}`"),
        };
        assert!(text.contains(&shown), "ARCHITECTURE.md does not show {shown}");
    }
}

/// The README's picture is up to date.
#[test]
fn the_readmes_picture_is_what_the_command_prints() {
    use std::process::Command;

    const PICTURE: &str = "docs/paused-holder.svg";
    assert!(files::read("README.md").contains(&format!("]({PICTURE})")), "README.md shows it");
    let output = Command::new(env!("CARGO_BIN_EXE_leaseline"))
        .args(["svg", "paused-holder", "--theme", "auto", "--at", "verdict"])
        .output()
        .expect("the binary runs");
    // `assert_eq` would print both pictures.
    let same = output.status.success() && output.stdout == files::read(PICTURE).into_bytes();
    assert!(same, "{PICTURE} is an older drawing: run ./dev images and look at it");
}

/// Runs the README's commands as they are written.
#[test]
fn the_readmes_commands_work() {
    use std::process::Command;

    let readme = files::read("README.md");
    let commands: Vec<_> =
        readme.lines().filter_map(|line| line.strip_prefix("    cargo run -- ")).collect();
    assert!(!commands.is_empty(), "README.md shows no command");
    for command in commands {
        let command = command.split(" #").next().unwrap_or_default().trim();
        let mut arguments = Vec::new();
        for (place, piece) in command.split('"').enumerate() {
            // Every second piece was in quotes.
            if place % 2 == 1 {
                arguments.push(piece.to_owned());
                continue;
            }
            for word in piece.split_whitespace() {
                match word {
                    "scenarios/*.json" => {
                        let all = files::below("scenarios").into_iter();
                        arguments.extend(all.filter(|file| file.ends_with(".json")));
                    }
                    word => arguments.push(word.to_owned()),
                }
            }
        }
        // Pictures go into the folder for test files.
        if let Some(file) = arguments.iter().position(|word| word == "-o") {
            arguments[file + 1] =
                format!("{}/{}", env!("CARGO_TARGET_TMPDIR"), arguments[file + 1]);
        }
        let output = Command::new(env!("CARGO_BIN_EXE_leaseline"))
            .args(&arguments)
            .current_dir(files::root())
            .output()
            .expect("the binary runs");
        let errors = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "leaseline {command}: {errors}");
    }
}

/// Runs the script of docs/ci.md in a folder with one scenario, whose outcome then changes.
#[cfg(unix)]
#[test]
fn the_script_for_ci_works_as_it_is_written() {
    use std::path::Path;
    use std::process::Command;
    use std::{env, fs};

    let text = files::read("docs/ci.md");
    let (_, script) = text.split_once("```sh\n").expect("a script");
    let (script, _) = script.split_once("```").expect("its end");
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("ci");
    let file = folder.join("leases/incident.json");
    fs::create_dir_all(folder.join("leases")).expect("a writable folder");
    let binary = Path::new(env!("CARGO_BIN_EXE_leaseline"));
    let usual = env::var_os("PATH").unwrap_or_default();
    let folders = binary.parent().map(Path::to_owned).into_iter().chain(env::split_paths(&usual));
    let path = env::join_paths(folders).expect("a path");
    let run = |command: &str| {
        let mut shell = Command::new("sh");
        shell.args(["-c", command]).current_dir(&folder).env("PATH", &path);
        shell.output().expect("it runs").status.code()
    };
    let scenario = files::read("scenarios/paused-holder.json");
    fs::write(&file, &scenario).expect("a writable folder");
    assert_eq!(run("leaseline check --write leases/incident.json"), Some(0));
    assert_eq!(run(script), Some(0));
    let written = fs::read_to_string(&file).expect("the file");
    let changed = written.replace(r#""check": "token""#, r#""check": "none""#);
    fs::write(&file, changed).expect("a writable folder");
    assert_eq!(run(script), Some(1));
}

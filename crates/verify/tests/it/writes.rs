//! The table of writes can be replayed from its text alone, and the headline sums it up.

use std::collections::{BTreeMap, BTreeSet};

use leaseline_analysis::Analyze as _;
use leaseline_analysis::sweep::RunOutcome;
use leaseline_engine::model::resource::ResourceKind;
use leaseline_engine::report::Cells;
use leaseline_engine::scenario::print;
use leaseline_engine::table::{Length, Line, Row};
use leaseline_engine::trace::describe::plain;
use leaseline_engine::{Duration, FindingId, Instant, ProcessId, Run, Scenario, Severity, Verdict};
use leaseline_verify::cases;
use leaseline_verify::files::walk;
use leaseline_verify::fixtures::{load, parse, versions};
use leaseline_verify::reasons::{check_run, crowded_run, random_run};
use regex::Regex;
use serde_json::json;

const DIRECTORY: &str = "crates/verify/tests/it/writes";

/// The ways in which a headline counts rows.
const COUNTS: [&str; 6] = [
    r"(?:[Oo]f|accepted all|rejected all) (\d+) writes",
    r"rejected (?:all )?(\d+)\b|(\d+) (?:writes |of \d+ writes |late writes by \S+ )?(?:was|were) rejected",
    r"(\d+) updates were lost",
    r"accepted (\d+) late|(\d+) late writes? \w+ accepted",
    r"(\d+) stale writes",
    r"(\d+) reads returned",
];

fn example(name: &str) -> Scenario {
    load(&format!("{DIRECTORY}/{name}.json")).scenario
}

/// Returns what a reader sees of a row, with ordinary spaces.
fn cells(run: &Run, row: &Row) -> Cells {
    let cells = row.cells(&run.plan.run_info);
    Cells { action: plain(&cells.action), lease: plain(&cells.lease), ..cells }
}

pub(crate) fn line(run: &Run, row: &Row) -> String {
    let Cells { time, client, action, lease, decision, because, data, remark, .. } =
        cells(run, row);
    let columns = [time, client + &action, lease, decision.to_owned(), because, data, remark];
    plain(columns.join(" | ").trim_end_matches([' ', '|']))
}

fn ensure(holds: bool, law: &str) -> Result<(), String> {
    if holds { Ok(()) } else { Err(format!("violated: {law}")) }
}

/// Reads a table as a careful user would.
struct Reader {
    comparison: Regex,
    sum: Regex,
    amount: Regex,
    /// The patterns of [`COUNTS`].
    counts: [Regex; COUNTS.len()],
    /// The kinds of decisions, comparisons and counts that the runs have had.
    seen: BTreeSet<String>,
}

/// What the reader knows about one resource.
#[derive(Default)]
struct Account {
    data: Option<String>,
    /// The values of the accepted writes.
    values: Vec<String>,
    /// The amount of each step that adds, by its client and its number.
    additions: BTreeMap<(ProcessId, u16), i64>,
    has_sets: bool,
    remark: String,
}

fn number(text: &str) -> i64 {
    let digits: String = text.chars().filter(|c| c.is_ascii_digit() || *c == '-').collect();
    digits.parse().unwrap_or_else(|_| panic!("no number in {text:?}"))
}

impl Reader {
    fn new() -> Self {
        let regex = |pattern| Regex::new(pattern).expect("a valid pattern");
        Self {
            comparison: regex(
                r"^(?:token|term|version) (\d+) ([<≥=≠]) (?:fence )?(\d+)(?: \(after a restart\))?$",
            ),
            sum: regex(r"^ (?:writes|retries) (-?\$?\d+) ([+−]) \$?(\d+)"),
            amount: regex(r"(?:'s |\()([−+]?)\$?(\d+)"),
            counts: COUNTS.map(regex),
            seen: BTreeSet::new(),
        }
    }

    /// Returns the decision that follows from one clause of the column "Because".
    fn decision_for(&mut self, clause: &str) -> Result<&'static str, String> {
        if let Some(parts) = self.comparison.captures(clause) {
            let [left, right] = [number(&parts[1]), number(&parts[3])];
            let (is_true, decision) = match &parts[2] {
                "<" => (left < right, "Rejected"),
                "≥" => (left >= right, "Accepted"),
                "=" => (left == right, "Accepted"),
                _ => (left != right, "Rejected"),
            };
            self.seen.insert(parts[2].to_owned());
            return ensure(is_true, clause).map(|()| decision);
        }
        let has = |phrases: &[&str]| phrases.iter().any(|phrase| clause.contains(phrase));
        if has(&["was seen before"]) {
            Ok("Skipped")
        } else if has(&[
            "no token",
            "no term",
            "has used",
            "check failed",
            "holds the lock",
            "fenced out",
        ]) {
            Ok("Rejected")
        } else if has(&[
            "checks nothing",
            "is the first",
            "is new",
            "has expired",
            "no key",
            "majority",
        ]) || has(&["as its holder", "a member", "no successor"])
        {
            Ok("Accepted")
        } else {
            Err(format!("no decision follows from “{clause}”"))
        }
    }

    fn replay(&mut self, run: &Run) -> Result<(), String> {
        let mut accounts = BTreeMap::<ProcessId, Account>::new();
        for row in &run.report.table.rows {
            let cells = cells(run, row);
            self.seen.insert(cells.decision.to_owned());
            ensure(!cells.because.is_empty(), "every row has a reason")?;
            if ["Accepted", "Rejected", "Skipped"].contains(&cells.decision) {
                // A key may contain a comma.
                let unquoted: String = cells.because.split(['“', '”']).step_by(2).collect();
                // What follows "but" is about the response, not about the decision.
                for clause in unquoted.split(", ").take_while(|it| !it.starts_with("but ")) {
                    ensure(self.decision_for(clause)? == cells.decision, "a comparison decides")?;
                }
            }
            if !row.is_read() && !cells.data.is_empty() {
                self.follow(run, row, &cells, accounts.entry(row.resource).or_default())?;
            }
        }
        for resource in run.plan.run_info.resources() {
            self.check_final_data(run, resource, accounts.remove(&resource).unwrap_or_default())?;
        }

        let rows = &run.report.table.rows;
        let is_unsafe = run.report.verdict == Verdict::Harmful;
        // The harm of a half-done job is a write that was not accepted.
        let mut findings = run.report.findings.iter().map(|finding| finding.id);
        let has_harmful_write =
            findings.any(|id| id.severity() == Severity::Harm && id != FindingId::HalfDone);
        let has_harm_row = rows.iter().any(Row::is_harmful);
        ensure(has_harm_row == has_harmful_write, "harm has a row")?;
        let says_missing = rows.iter().any(|row| cells(run, row).remark.contains(" missing"));
        ensure(!says_missing || is_unsafe, "a missing update is harm")?;
        for write in run.writes() {
            let row =
                rows.iter().find(|row| row.record == write.record).ok_or("a write has no row")?;
            ensure(row.is_late() == write.late, "the lease is that of the monitors")?;
        }
        self.check_counts(run)
    }

    /// Applies a write to its account, and compares the result with the row's data.
    fn follow(
        &self,
        run: &Run,
        row: &Row,
        cells: &Cells,
        account: &mut Account,
    ) -> Result<(), String> {
        let info = &run.plan.run_info;
        let is_accepted = cells.decision == "Accepted";
        let is_register =
            info.resources().all(|it| it != row.resource) || info.keeps_one_value(row.resource);
        if is_accepted && let Some(sum) = self.sum.captures(&cells.action) {
            let amount = if &sum[2] == "+" { number(&sum[3]) } else { -number(&sum[3]) };
            ensure(number(&cells.data) == number(&sum[1]) + amount, "a sum is stored")?;
            account.additions.insert((row.client, row.request.map_or(0, |it| it.n)), amount);
        } else if is_accepted {
            account.has_sets = true;
            let value = cells.action.split(['“', '”']).nth(1).unwrap_or_default();
            account.values.push(value.to_owned());
        } else if is_register && let Some(before) = &account.data {
            ensure(*before == cells.data, "only an accepted write changes the data")?;
        }
        if cells.data.contains("entr") && !is_register {
            ensure(number(&cells.data) == account.values.len() as i64, "a log grows by one")?;
        }
        account.data = Some(cells.data.clone());
        account.remark.clone_from(&cells.remark);
        Ok(())
    }

    fn check_final_data(
        &mut self,
        run: &Run,
        resource: ProcessId,
        account: Account,
    ) -> Result<(), String> {
        let info = &run.plan.run_info;
        let stored = run.report.history.data_at(resource, Instant::MAX);
        let Some(numeric) = info.numeric(resource) else {
            let is_register = info.kinds[info.resource_index(resource)] == ResourceKind::Register;
            let skipped = if is_register { account.values.len().saturating_sub(1) } else { 0 };
            let values = &account.values[skipped..];
            // A cell quotes only words, and only their beginning.
            let is_shown =
                |(cell, value): (&String, &String)| value.starts_with(cell.trim_end_matches('…'));
            return ensure(
                values.len() == stored.len() && values.iter().zip(&stored).all(is_shown),
                "the rows give the values",
            );
        };
        let Some(data) = &account.data else { return Ok(()) };
        ensure(stored == [data.clone()], "the rows give the number")?;

        // The workers of a queue share their additions, which the rows do not show.
        let is_shared = run.plan.run_info.service.is_some_and(|name| name.contains("queue"));
        if account.has_sets || is_shared || account.remark.contains("more than once") {
            return Ok(());
        }
        let mut total = numeric.initial + account.additions.values().sum::<i64>();
        for clause in account.remark.split("; ") {
            let factor = match clause.rsplit_once(" counted ") {
                Some((_, "twice")) => 1,
                Some((_, times)) => number(times) - 1,
                None => -1,
            };
            for amount in self.amount.captures_iter(clause) {
                total += factor
                    * if &amount[1] == "−" { -number(&amount[2]) } else { number(&amount[2]) };
                self.seen.insert(format!("factor {factor}"));
            }
        }
        ensure(total == number(data), "the balance adds up")
    }

    /// Checks each number of writes in the headline, and that several failures are counted.
    fn check_counts(&mut self, run: &Run) -> Result<(), String> {
        let rows = &run.report.table.rows;
        let count =
            |is_match: &dyn Fn(&Row) -> bool| rows.iter().filter(|row| is_match(row)).count();
        let is_sent = |row: &Row| !row.is_read() && row.sent_record.is_some();
        let decided = |decision: &str| count(&|row| is_sent(row) && row.decision() == decision);
        let mut last_data = BTreeMap::new();
        last_data.extend(rows.iter().filter_map(|row| Some((row.resource, row.data.as_ref()?))));
        let missing_count = last_data.values().map(|data| data.missing.count).sum();
        let with_finding =
            |id: &str| count(&|row| row.finding.is_some_and(|it| it.keyword() == id));

        let headline = plain(&format!(" {}", run.report.headline))
            .replace("both writes", "2 of 2 writes")
            .replace("'s and", " 2 updates were lost ")
            .replace("'s update was lost", " 1 updates were lost");
        let expected = [
            count(&is_sent),
            decided("Rejected"),
            missing_count,
            count(&|row| row.decision() == "Accepted" && row.is_late()),
            with_finding("stale-write-accepted"),
            with_finding("stale-read"),
        ];
        for (pattern, expected) in self.counts.iter().zip(expected) {
            let Some(found) = pattern.captures(&headline) else { continue };
            let claimed = found.iter().skip(1).flatten().next().map_or(0, |it| number(it.as_str()));
            ensure(claimed == expected as i64, pattern.as_str())?;
            self.seen.insert(pattern.to_string());
        }

        let is_about_more =
            run.report.verdict == Verdict::Harmful || headline.contains("duplicate");
        let is_counted = self.counts[1].is_match(&headline) || run.report.is_unfinished();
        ensure(decided("Rejected") < 2 || is_about_more || is_counted, "rejections are counted")
    }
}

#[test]
fn the_rows_alone_give_each_decision_the_data_and_the_headlines_counts() {
    let mut scenarios = Vec::from_iter((0..cases(2000)).map(crowded_run));
    // These use every key of the format, and some have a Raft group.
    scenarios.extend((0..cases(300)).map(|seed: u64| random_run(4 * seed)));
    for path in walk("scenarios").iter().filter(|path| path.ends_with(".json")) {
        scenarios.extend(versions(&load(path)).map(|version| version.scenario.clone()));
    }

    let mut reader = Reader::new();
    for scenario in scenarios {
        let run = scenario.run().unwrap();
        if let Err(problem) = reader.replay(&run) {
            let lines: Vec<_> = run.report.table.rows.iter().map(|row| line(&run, row)).collect();
            panic!(
                "{problem}\n{}\n{}\n{}",
                run.report.headline,
                lines.join("\n"),
                print(&scenario)
            );
        }
    }
    let decisions = ["Accepted", "Rejected", "Skipped", "Dropped", "Not sent", "Answered"];
    let comparisons = ["<", "≥", "=", "≠", "factor -1", "factor 1"];
    // Few headlines count stale reads.
    let counts = COUNTS.into_iter().filter(|it| !it.contains("reads"));
    for kind in decisions.into_iter().chain(comparisons).chain(counts) {
        assert!(reader.seen.contains(kind), "no run had {kind}");
    }
}

#[test]
fn a_headline_blames_only_a_fault_that_is_needed_and_enough() {
    let mut blame_count = 0;
    for seed in 0..cases(500) {
        let scenario = crowded_run(seed);
        let run = scenario.explain().unwrap();
        check_run(&scenario, &run).unwrap_or_else(|claim| panic!("{claim}"));
        blame_count += usize::from(run.report.headline != scenario.run().unwrap().report.headline);
    }
    assert!(blame_count > cases(25), "only {blame_count} headlines named a cause");
}

#[test]
fn the_runs_that_were_once_told_wrongly() {
    let mut lines = Vec::new();
    for path in walk(DIRECTORY) {
        let run = load(&path).scenario.explain().unwrap();
        let report = &run.report;
        lines.push(format!("{}: {}", &path[DIRECTORY.len() + 1..], report.headline));
        lines.extend(report.table.rows.iter().map(|row| format!("  {}", line(&run, row))));
        lines.extend(report.causes.iter().map(|cause| format!("  Cause: {cause}")));
        lines.extend(run.warnings.iter().map(|warning| format!("  Warning: {warning}")));
        let story = run.story();
        lines.extend(story.iter().map(|event| format!("    {}  {}", event.time, event.text)));
    }
    insta::assert_snapshot!(plain(&lines.join("\n")));
}

#[test]
fn a_write_that_restores_one_deposit_and_erases_another_is_labeled_with_the_erased_one() {
    let run = example("restart-blamed").run().unwrap();
    let costs: Vec<_> = run.report.harms.iter().map(|harm| &harm.cost).collect();
    assert_eq!(costs, ["erases $10", "erases $50", "$30 lost", "$10 lost"]);
}

#[test]
fn the_strip_tells_a_clients_own_rejection_from_those_of_others() {
    let outcome = |pause_seconds| {
        let mut scenario = example("five-fenced");
        scenario.clients[3].pauses[0].duration = Duration::from_seconds(pause_seconds);
        RunOutcome::of(&scenario.run().unwrap(), Some(ProcessId(3))).unwrap()
    };
    assert_eq!(outcome(2).label, "2 of 5 deposits landed");
    assert_eq!(outcome(11).label, "1 of 5 deposits landed");

    let mut scenario = example("five-fenced");
    scenario.clients[1..].iter_mut().for_each(|client| client.pauses.clear());
    let short_label =
        |subject| RunOutcome::of(&scenario.run().unwrap(), Some(subject)).unwrap().short_label;
    assert_eq!(short_label(ProcessId(0)), "rejected");
    assert_eq!(short_label(ProcessId(3)), "A: rejected");
}

/// Returns a run in which A writes `count` times, and is too late from the third on. B writes once.
fn long_run(count: usize) -> Run {
    let round = json!([{ "write": "a" }, { "work": "6s" }]);
    let file = json!({
        "leaseline": 1,
        "resources": [{ "name": "storage", "check": "token" }],
        "clients": [
            { "name": "A", "steps": [{ "acquire": {} }, { "repeat": { "times": count, "steps": round } }] },
            { "name": "B", "starts": "11s", "steps": [{ "acquire": {} }, { "write": "b" }] },
            { "name": "C", "starts": "40s", "steps": [{ "acquire": {} }, { "write": "c" }] },
        ],
    });
    parse(&file).run().expect("a valid scenario")
}

#[test]
fn a_long_table_is_bounded_and_shows_the_few_writes_that_got_in() {
    for count in [10, 11, 40, 400] {
        let run = long_run(count);
        let rows = &run.report.table.rows;
        let lines = Length::Summary.lines(rows);
        let mut unfolded = Vec::new();
        let mut accepted_count = 0;
        for line in &lines {
            match line {
                Line::Row(row) => {
                    accepted_count += usize::from(row.decision() == "Accepted");
                    unfolded.push(Row::clone(row));
                }
                Line::Fold(hidden) => unfolded.extend_from_slice(hidden),
            }
        }
        assert_eq!(&unfolded, rows);
        assert!(accepted_count >= 3, "{count}: {accepted_count}");
        assert!(lines.len() <= 49 && Length::Full.lines(rows).len() <= 401);
        assert!(rows.len() > 12 || lines.len() == rows.len());
    }
}

#[test]
fn an_uneventful_stretch_is_folded() {
    let run = parse(&json!({
        "leaseline": 1,
        "resources": [{ "name": "storage" }],
        "clients": [{ "name": "A", "steps": [{ "repeat": { "times": 13, "steps": [{ "write": "a" }] } }] }],
    }));
    let run = run.run().unwrap();
    let table = &run.report.table;
    let [Line::Row(_), Line::Fold(hidden), Line::Row(_)] = Length::Summary.lines(&table.rows)[..]
    else {
        panic!("the first and the last row should remain");
    };
    assert_eq!(Row::summary(hidden), "11 more, all accepted");
    assert_eq!(table.rows[0].lease, None, "nobody takes the lock");
}

//! Generates `docs/evidence/conformance.md` from the recordings and the models.

use super::pauses::{BillingRun, BillingTrial, PauseResult, PauseTrial};
use super::{EXEMPTIONS, Exemption, Probe, Recording, Response, Snippet, recorded_systems};

const METHOD: &str = "
`./dev conformance` starts these servers on loopback and runs each client of a scenario as a real
process. The model runs the same scenario. Two results match if their outcomes and token order agree
and their times are within the tolerance set in `crates/conformance/behaviors/`. Each matching row
also has a test that removes the rule behind it from the model and expects a mismatch.
[corrections.md](corrections.md) lists common assumptions that proved wrong.

**With a client library,** the comparison covers what the program sees: grants, reported losses,
checks and writes. A pause is SIGSTOP. A partition is real packet loss on the client's TCP
connections. A lost message silences its connection in that direction, and a late one is held by a
relay. A server that is down refuses connections. A library's random delays cannot be reproduced, so
the model may use any of 32 seeds. The code on the cards is part of these clients.

The `counterexample` row replays, against PostgreSQL, the schedule that the search finds for an
unfenced design. The `remedy` row repeats it with the first remedy applied. The pause is a few
seconds longer than the shortest harmful one, because real timing varies. The `failover` row replays
the worst crash.

**With raw requests,** the comparison covers every response of the server, including responses that
a library would hide. The Python examples for these systems are paused before each line while a
rival takes over. The Go database example is paused between its read and its write.

An emulator or a compatible server shows how the client library behaves, but the hosted service may
differ. The Raft models are compared with raft-rs instead, by `./dev raft-rs`.

Times are measured from the start of the run. A range gives the minimum and maximum over several
rounds. The full scenarios and results are in `crates/conformance/answers/`. Run the suite on an
idle machine. Under load, late responses are reported as differences.
";

/// Renders the document.
pub fn document() -> String {
    let mut summary = "# Models and real servers\n\n\
        | System | Server | Client | Behaviors compared | Differences |\n|---|---|---|--:|--:|\n"
        .to_owned();
    let mut sections = String::new();
    for key in recorded_systems() {
        let recording = Recording::load(&key);
        let Section { text, difference_count } = section(&key, &recording);
        let Recording { system, version, client, behaviors, .. } = &recording;
        let client = client.as_deref().unwrap_or("raw requests");
        let count = behaviors.len();
        summary += &format!(
            "| [{key}](#{key}) | {system} {version} | {client} | {count} | {difference_count} |\n"
        );
        sections += &text;
    }
    summary + METHOD + &exemptions() + &real_pauses() + &sections
}

fn real_pauses() -> String {
    let mut text = "
## The report's code under real pauses

`./dev conformance pauses` cuts the code out of a report's Markdown, and runs it unchanged in two
workers that add to a counter in PostgreSQL or ZooKeeper. The first worker gets SIGSTOP until the
second has finished. The four counters are for a stop before the read, before the write, after the
write, and between sending the write and reading its response.

| Design | Run with | Fix | Should be | With it | Without it |
|---|---|---|--:|---|---|
"
    .to_owned();
    let results = PauseResult::load_all();
    let list = |counters: &[i64]| Vec::from_iter(counters.iter().map(i64::to_string)).join(", ");
    for PauseTrial { name, settings, job_count, .. } in PauseTrial::ALL {
        let Some(PauseResult { client, server, day, fix, control, fixed, .. }) = results.get(name)
        else {
            continue;
        };
        text += &format!(
            "| `{name} {settings}` | {client}, {server}, {day} | {fix} | {job_count} | {} | {} |\n",
            list(fixed),
            list(control)
        );
    }
    text + &billing()
}

fn billing() -> String {
    let mut text = format!(
        "
The billing job runs under `{}`. The first worker is stopped between its look and its
charge while the second waits, for 0.8 or 1.2 times the pause that the report names.

| Pause | Idempotency key | Requests | Charges |
|--:|---|--:|--:|
",
        BillingTrial::LOCK
    );
    for BillingRun { pause_millis, has_key, requests, charges, .. } in BillingTrial::recorded() {
        let key = if has_key { "yes" } else { "no" };
        text += &format!("| {pause_millis} ms | {key} | {requests} | {charges} |\n");
    }
    text
}

fn exemptions() -> String {
    let mut text = "\nEvery client library is tested on the same \
        [standard behaviors](../../crates/conformance/libraries/README.md#behaviors),\n\
        except for these:\n\n| System | Behavior | Reason |\n|---|---|---|\n"
        .to_owned();
    for Exemption { suite, behavior, reason } in EXEMPTIONS {
        text += &format!("| [{suite}](#{suite}) | `{behavior}` | {reason} |\n");
    }
    text
}

/// The part of the document about one recording.
struct Section {
    text: String,
    /// The number of behaviors in which the model differs from the recording.
    difference_count: usize,
}

fn section(key: &str, recording: &Recording) -> Section {
    let Recording { system, version, client, day, behaviors, found, snippets } = recording;
    let anchor = |id: &str| format!("<a id=\"{key}-{id}\"></a>");
    let client = client.as_deref().unwrap_or("raw requests");
    let mut text =
        format!("\n## {key}\n\n{system} {version} with {client}, last recorded on {day}.\n\n");

    text += "| Behavior | Observed | Model | Verdict |\n|---|---|---|---|\n";
    let mut difference_count = 0;
    for observation in behaviors {
        // An invalid scenario shows as a difference. `model_differences` reports its errors.
        let responses = recording.simulate(observation).unwrap_or_default();
        let verdict = if observation.differences(&responses).is_empty() {
            "same".to_owned()
        } else {
            difference_count += 1;
            format!("**differs.** {}", observation.not_modeled.as_deref().unwrap_or_default())
        };
        let title = anchor(&observation.id) + &observation.title;
        let observed = cell(&observation.answers);
        let model = cell(&responses);
        text += &format!("| {title} | {observed} | {model} | {verdict} |\n");
    }

    for Probe { id, title } in found {
        text += &format!("\n{}{title}.\n", anchor(id));
    }

    if !snippets.is_empty() {
        text += "\n| Example | Client | Result |\n|---|---|---|\n";
    }
    for Snippet { title, language, client, result, .. } in snippets {
        text += &format!("| {title} | {language}, {client} | {result} |\n");
    }
    Section { text, difference_count }
}

/// Formats responses as a table cell, each preceded by the name of its client.
fn cell(responses: &[Response]) -> String {
    let with_client = |response: &Response| {
        // The name of a request starts with its client, as in `A.acquire#1`.
        let client = response.to.split('.').next().unwrap_or_default();
        format!("{client} {response}")
    };
    responses.iter().map(with_client).collect::<Vec<_>>().join("; ")
}

//! `docs/conformance.md`, written from the recorded answers and the models.

use super::{Answer, Probe, RECORDED, Recording, Snippet, model_answers};

const HEAD: &str = "# Models and real servers

Leaseline simulates lock services. This page compares its models with the real ones: `./dev conformance`
starts the servers on this machine, lets real processes take the steps of a scenario, freezes them with
SIGSTOP, kills servers, sets their clocks, and writes down what every client was answered. The model gets
the same steps. An answer counts as the same if it says the same, with a fencing token in the same order, at
the same time within the tolerance that stands in `crates/conformance/behaviors/`. The code that the page shows for a
system was run, too. [corrections.md](corrections.md) lists what is often believed and was wrong.

A time is how long after the beginning the answer came; two times are the first and the last of several
rounds. Every scenario with all answers is in `crates/conformance/answers/`.

Run it while the machine has nothing else to do: on a busy one, answers come too late and count as others.
";

const NOT_RUN: &str = "
## Not run

These systems are modeled from their sources and documentation. No server was asked.

| System | Source |
|---|---|
| Kubernetes Lease | <https://github.com/kubernetes/client-go/blob/master/tools/leaderelection/leaderelection.go> |
| Kafka producer epochs | <https://kafka.apache.org/documentation/#semantics> |
| Kafka controller | <https://kafka.apache.org/protocol.html#protocol_error_codes>, <https://github.com/apache/kafka/pull/5101> |
| Kafka consumer group | <https://kafka.apache.org/documentation/#consumerconfigs_session.timeout.ms> |
| DynamoDB lock client | <https://github.com/awslabs/amazon-dynamodb-lock-client> |
| Azure Blob lease | <https://learn.microsoft.com/rest/api/storageservices/lease-blob> |
| Redisson | <https://github.com/redisson/redisson> |
| Raft | <https://raft.github.io/raft.pdf> |
";

/// Renders the document.
pub fn document() -> String {
    [HEAD, &RECORDED.map(section).concat(), NOT_RUN].concat()
}

fn section(key: &str) -> String {
    let Recording { system, version, day, behaviors, found, snippets } = Recording::load(key);
    let anchor = |id: &str| format!("<a id=\"{key}-{id}\"></a>");
    let mut text = format!("\n## {system} {version}\n\nAsked on {day}.\n\n");
    text += "| Behavior | Server | Model | Verdict |\n|---|---|---|---|\n";
    for observed in behaviors {
        let (model, verdict) = match model_answers(&observed.scenario) {
            Err(_) => ("cannot do this".to_owned(), "not compared"),
            Ok(model) if observed.differences(&model).is_empty() => (cell(&model), "same"),
            Ok(model) => (cell(&model), "**differs**"),
        };
        let (title, server) = (anchor(&observed.id) + &observed.title, cell(&observed.answers));
        text += &format!("| {title} | {server} | {model} | {verdict} |\n");
    }
    for Probe { id, title } in found {
        text += &format!("\n{}{title}.\n", anchor(&id));
    }
    if !snippets.is_empty() {
        text += "\n| Code | With | What it did |\n|---|---|---|\n";
    }
    for Snippet { title, language, client, result, .. } in snippets {
        text += &format!("| {title} | {language}, {client} | {result} |\n");
    }
    text
}

fn cell(answers: &[Answer]) -> String {
    let with_client =
        |answer: &Answer| format!("{} {answer}", answer.to.split('.').next().unwrap_or_default());
    answers.iter().map(with_client).collect::<Vec<_>>().join("; ")
}

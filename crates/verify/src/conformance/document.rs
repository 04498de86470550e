//! `docs/conformance.md`, written from the recorded answers and the models.

use serde_json::Value;

use super::{Answer, differences, is_modeled, of_model, recorded, within};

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

/// The document; `systems` are the contents of `crates/conformance/answers/`, with the format's words.
pub fn document(systems: &[(&str, Value)]) -> String {
    let mut text = HEAD.to_owned();
    for (word, answers) in systems {
        let told = |key: &str| answers[key].as_str().unwrap_or_default().to_owned();
        let (name, version, day) = (told("system"), told("version"), told("day"));
        text += &format!("\n## {name} {version}\n\nAsked on {day}.\n\n");
        text += "| Behavior | Server | Model | Verdict |\n|---|---|---|---|\n";
        for behavior in answers["behaviors"].as_array().into_iter().flatten() {
            let title = behavior["title"].as_str().unwrap_or_default();
            let real = recorded(behavior);
            let (model, verdict) = match of_model(&behavior["scenario"]) {
                _ if !is_modeled(word) => ("none".to_owned(), "not compared"),
                Err(_) => ("cannot do this".to_owned(), "not compared"),
                Ok(model) if differences(&real, &model, within(behavior)).is_empty() => {
                    (told_answers(&model), "same")
                }
                Ok(model) => (told_answers(&model), "**differs**"),
            };
            let anchor = anchor(word, behavior);
            text +=
                &format!("| {anchor}{title} | {} | {model} | {verdict} |\n", told_answers(&real));
        }
        text += &found_and_shown(word, answers);
    }
    text + NOT_RUN
}

/// A mark that links lead to: `conformance.md#etcd-expiry`.
fn anchor(word: &str, behavior: &Value) -> String {
    format!("<a id=\"{word}-{}\"></a>", behavior["id"].as_str().unwrap_or_default())
}

/// What was found out without a scenario, and the code that was run.
fn found_and_shown(word: &str, answers: &Value) -> String {
    let mut text = String::new();
    let list = |key: &str| answers[key].as_array().into_iter().flatten();
    for found in list("found") {
        let title = found["title"].as_str().unwrap_or_default();
        text += &format!("\n{}{title}.\n", anchor(word, found));
    }
    if list("snippets").next().is_some() {
        text += "\n| Code | With | What it did |\n|---|---|---|\n";
    }
    for snippet in list("snippets") {
        let told = |key: &str| snippet[key].as_str().unwrap_or_default();
        let (language, client) = (told("language"), told("client"));
        text += &format!("| {} | {language}, {client} | {} |\n", told("title"), told("result"));
    }
    text
}

fn told_answers(answers: &[Answer]) -> String {
    let tell = |it: &Answer| format!("{} {it}", it.to.split('.').next().unwrap_or_default());
    answers.iter().map(tell).collect::<Vec<_>>().join("; ")
}

//! Generates `docs/conformance.md` from the recordings and the models.

use super::{Probe, RECORDED_SYSTEMS, Recording, Response, Snippet, model_responses};

const INTRO: &str = "# Models and real servers

This page compares Leaseline's models with the real lock services. `./dev conformance` starts local
servers and runs each client of a scenario as a real process. It pauses processes with SIGSTOP,
kills servers, shifts their clocks, and records every response. The model runs the same scenario.
Two responses match if their results and token order agree and their times are within the tolerance
set in `crates/conformance/behaviors/`. The suite also runs the example code for these systems.
The Python examples that get a token, or that write to PostgreSQL or Redis, are paused before each
line while a rival takes over. The Go database example is paused between its read and its write.
[corrections.md](corrections.md) lists common assumptions that proved wrong.

Times are measured from the start of the run. A range gives the minimum and maximum over several
rounds. The full scenarios and responses are in `crates/conformance/answers/`.

Run the suite on an idle machine. Under load, late responses are reported as differences.
";

const NOT_RUN: &str = "
## Not run

These models are based on source code and documentation. They were not tested against a server.

| System | Source |
|---|---|
| Kubernetes Lease | <https://github.com/kubernetes/client-go/blob/master/tools/leaderelection/leaderelection.go> |
| Kafka producer epochs | <https://kafka.apache.org/documentation/#semantics> |
| Kafka controller | <https://kafka.apache.org/protocol.html#protocol_error_codes>, <https://github.com/apache/kafka/pull/5101> |
| Kafka consumer group | <https://kafka.apache.org/documentation/#consumerconfigs_session.timeout.ms> |
| DynamoDB lock client | <https://github.com/awslabs/amazon-dynamodb-lock-client> |
| Azure Blob lease | <https://learn.microsoft.com/rest/api/storageservices/lease-blob> |
| Object store lock file | <https://docs.aws.amazon.com/AmazonS3/latest/userguide/conditional-writes.html> |
| Job queue | <https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/sqs-visibility-timeout.html> |
| Redisson | <https://github.com/redisson/redisson> |
| Raft | <https://raft.github.io/raft.pdf> |
";

/// Renders the document.
pub fn document() -> String {
    [INTRO, &RECORDED_SYSTEMS.map(section).concat(), NOT_RUN].concat()
}

fn section(key: &str) -> String {
    let Recording { system, version, day, behaviors, found, snippets } = Recording::load(key);
    let anchor = |id: &str| format!("<a id=\"{key}-{id}\"></a>");
    let mut text = format!("\n## {system} {version}\n\nRecorded on {day}.\n\n");
    text += "| Behavior | Server | Model | Verdict |\n|---|---|---|---|\n";
    for observation in behaviors {
        let (model, verdict) = match model_responses(&observation.scenario) {
            Err(_) => ("unsupported".to_owned(), "not compared"),
            Ok(model) if observation.differences(&model).is_empty() => (cell(&model), "same"),
            Ok(model) => (cell(&model), "**differs**"),
        };
        let (title, server) =
            (anchor(&observation.id) + &observation.title, cell(&observation.answers));
        text += &format!("| {title} | {server} | {model} | {verdict} |\n");
    }
    for Probe { id, title } in found {
        text += &format!("\n{}{title}.\n", anchor(&id));
    }
    if !snippets.is_empty() {
        text += "\n| Example | Client | Result |\n|---|---|---|\n";
    }
    for Snippet { title, language, client, result, .. } in snippets {
        text += &format!("| {title} | {language}, {client} | {result} |\n");
    }
    text
}

fn cell(responses: &[Response]) -> String {
    let with_client = |response: &Response| {
        format!("{} {response}", response.to.split('.').next().unwrap_or_default())
    };
    responses.iter().map(with_client).collect::<Vec<_>>().join("; ")
}

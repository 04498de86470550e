//! JSON Patch (RFC 6902) for scenarios, with bounded work and size.

use json_patch::jsonptr::PointerBuf;
use json_patch::{
    AddOperation, CopyOperation, MoveOperation, PatchErrorKind, PatchOperation, RemoveOperation,
    ReplaceOperation, TestOperation,
};
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::Value;

use crate::codec::quoted;
use crate::scenario::error::Path;
use crate::scenario::json::MAX_FILE_BYTES;
use crate::scenario::{Errors, Scenario, print};
use crate::sim::setting::keyword_enums;

/// The maximum number of operations in a patch.
const MAX_OPERATIONS: usize = 256;
/// The number of bytes that all operations of a patch may insert together.
const MAX_INSERTED_BYTES: usize = 2 * MAX_FILE_BYTES;
/// The maximum nesting depth, as in serde_json's parser.
const MAX_DEPTH: usize = 127;
const TOO_LARGE: &str = "makes the scenario too large or too deep";
/// The keys of a file that are not part of its scenario.
const DOCUMENT_KEYS: [&str; 4] = ["variants", "expect", "lesson", "figure"];

keyword_enums! {
    /// The kind of a [`PatchStep`].
    pub enum PatchOp {
        /// Inserts a value.
        Add = "add",
        /// Removes the target.
        Remove = "remove",
        /// Replaces the target.
        Replace = "replace",
        /// Moves the source to the target.
        Move = "move",
        /// Copies the source to the target.
        Copy = "copy",
        /// Fails unless the target equals the value.
        Test = "test",
    }
}

/// One operation of a JSON Patch. Unknown keys are ignored, as RFC 6902 requires.
// `PatchOperation` could be deserialized directly, but its errors lack a path and name Rust types.
#[derive(Clone, Debug, PartialEq, Deserialize, JsonSchema)]
pub struct PatchStep {
    /// The kind of operation.
    pub op: PatchOp,
    /// A JSON Pointer to the target.
    pub path: String,
    /// For `move` and `copy`, a JSON Pointer to the source.
    pub from: Option<String>,
    /// For `add`, `replace` and `test`, the value.
    pub value: Option<Value>,
}

impl PatchStep {
    /// Converts the step to the `json_patch` crate's type. Errors are reported under `location`.
    fn compile(&self, location: &Path<'_>) -> Result<PatchOperation, Errors> {
        let missing = |key| Errors::single(location.key(key), "is missing");
        let pointer = |key, text: &str| {
            PointerBuf::parse(text).map_err(|_| {
                let message = "must be a JSON Pointer, such as \"/clients/0/pauses\", with ~1 for \
                               a slash and ~0 for a tilde in a name";
                Errors::single(location.key(key), format!("{message} (found {})", quoted(text)))
            })
        };

        let path = pointer("path", &self.path)?;
        let from = || pointer("from", self.from.as_ref().ok_or_else(|| missing("from"))?);
        let value = || self.value.clone().ok_or_else(|| missing("value"));
        Ok(match self.op {
            PatchOp::Add => PatchOperation::Add(AddOperation { path, value: value()? }),
            PatchOp::Remove => PatchOperation::Remove(RemoveOperation { path }),
            PatchOp::Replace => PatchOperation::Replace(ReplaceOperation { path, value: value()? }),
            PatchOp::Move => PatchOperation::Move(MoveOperation { path, from: from()? }),
            PatchOp::Copy => PatchOperation::Copy(CopyOperation { path, from: from()? }),
            PatchOp::Test => PatchOperation::Test(TestOperation { path, value: value()? }),
        })
    }

    /// Applies the `compiled` form of this operation, and takes the inserted bytes out of `budget`.
    pub(super) fn apply(
        &self,
        compiled: PatchOperation,
        scenario: &mut Value,
        budget: &mut usize,
        location: &Path<'_>,
    ) -> Result<(), Errors> {
        // Each `copy` can double the scenario's size, so check the budget first.
        let remaining = self.cost(scenario).and_then(|cost| budget.checked_sub(cost));
        *budget = remaining.ok_or_else(|| Errors::single(location, TOO_LARGE))?;
        // "Unsafe" only means that a failed patch is not rolled back.
        json_patch::patch_unsafe(scenario, &[compiled])
            .map_err(|error| Errors::single(location, self.explain(&error.kind, scenario)))
    }

    /// Returns `from`. Compiling the step has checked that a `move` or `copy` has one.
    fn source(&self) -> &str {
        self.from.as_deref().unwrap_or_default()
    }

    /// Returns the size of the inserted value, or `None` if it would nest too deeply.
    fn cost(&self, scenario: &Value) -> Option<usize> {
        let inserted = match self.op {
            PatchOp::Move | PatchOp::Copy => scenario.pointer(self.source()),
            _ => self.value.as_ref(),
        };
        let target_depth = self.path.matches('/').count();
        let remaining_depth = MAX_DEPTH.saturating_sub(target_depth);
        inserted.map_or(Some(0), |value| size(value, remaining_depth))
    }

    /// Returns whether this is an `add` that would work if its parent were added first.
    fn is_add_below_missing_parent(&self, scenario: &Value) -> bool {
        let parent = self.path.rsplit_once('/').map_or("", |(parent, _)| parent);
        self.op == PatchOp::Add && scenario.pointer(parent).is_none()
    }

    /// Formats the error message for this step's failure.
    fn explain(&self, error: &PatchErrorKind, scenario: &Value) -> String {
        let path = &self.path;
        let from = self.source();
        match error {
            PatchErrorKind::TestFailed => {
                format!("the test failed: {} has a different value", quoted(path))
            }
            PatchErrorKind::CannotMoveInsideItself => {
                format!("cannot move {} into itself", quoted(from))
            }
            PatchErrorKind::InvalidFromPointer => not_found(scenario, from),
            _ if self.op == PatchOp::Replace || self.is_add_below_missing_parent(scenario) => {
                format!("{}; use \"add\" with this path to create it", not_found(scenario, path))
            }
            _ => not_found(scenario, path),
        }
    }
}

/// Names the shortest prefix of `path` that does not exist.
fn not_found(scenario: &Value, path: &str) -> String {
    let mut prefixes = path.match_indices('/').map(|(end, _)| &path[..end]);
    let missing = prefixes.find(|prefix| scenario.pointer(prefix).is_none());
    format!("the scenario has no {}", quoted(missing.unwrap_or(path)))
}

/// Checks that a patch is well formed. Errors are reported under `location`.
pub(super) fn compile(
    patch: &[PatchStep],
    location: &Path<'_>,
) -> Result<Vec<PatchOperation>, Errors> {
    if patch.len() > MAX_OPERATIONS {
        let message =
            format!("must have at most {MAX_OPERATIONS} operations (found {})", patch.len());
        return Err(Errors::single(location, message));
    }
    patch.iter().enumerate().map(|(i, step)| step.compile(&location.item(i))).collect()
}

/// Applies a patch to `file`, after stripping its variants, expectation and lesson.
pub(super) fn apply(
    file: &Value,
    patch: &[PatchStep],
    location: &Path<'_>,
) -> Result<Value, Errors> {
    let mut scenario: Value = file
        .as_object()
        .into_iter()
        .flatten()
        .filter(|(key, _)| !DOCUMENT_KEYS.contains(&key.as_str()))
        .map(|(key, value)| (key, value.clone()))
        .collect();

    let operations = compile(patch, location)?;
    let mut budget = MAX_INSERTED_BYTES;
    for (i, (step, operation)) in patch.iter().zip(operations).enumerate() {
        step.apply(operation, &mut scenario, &mut budget, &location.item(i))?;
    }

    if size(&scenario, MAX_DEPTH).is_none_or(|size| size > MAX_FILE_BYTES) {
        return Err(Errors::single(location, TOO_LARGE));
    }
    if DOCUMENT_KEYS.iter().any(|key| scenario.get(key).is_some()) {
        return Err(Errors::single(
            location,
            "must change the scenario, not its variants or expectations",
        ));
    }
    Ok(scenario)
}

impl Scenario {
    /// Estimates the size of the scenario's JSON in bytes. Editing it takes proportional time.
    pub fn printed_size(&self) -> usize {
        size(&print(self), MAX_DEPTH).unwrap_or(MAX_FILE_BYTES)
    }
}

/// Estimates the serialized size in bytes. Returns `None` if the value nests deeper than `depth`.
fn size(value: &Value, depth: usize) -> Option<usize> {
    const QUOTE_BYTES: usize = 2;
    /// The quotes around a key, a colon and a comma.
    const ENTRY_PUNCTUATION_BYTES: usize = 4;
    const TYPICAL_SCALAR_BYTES: usize = 4;

    let inner_depth = depth.checked_sub(1)?;
    match value {
        Value::String(text) => Some(text.len() + QUOTE_BYTES),
        Value::Array(items) => {
            let mut bytes = "[]".len();
            for item in items {
                bytes += size(item, inner_depth)? + ",".len();
            }
            Some(bytes)
        }
        Value::Object(map) => {
            let mut bytes = "{}".len();
            for (key, item) in map {
                bytes += key.len() + size(item, inner_depth)? + ENTRY_PUNCTUATION_BYTES;
            }
            Some(bytes)
        }
        Value::Null | Value::Bool(_) | Value::Number(_) => Some(TYPICAL_SCALAR_BYTES),
    }
}

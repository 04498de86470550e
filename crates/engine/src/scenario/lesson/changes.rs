//! Edits that a lesson makes to a scenario, such as a task's answer or an attack.

use std::collections::BTreeMap;

use json_patch::jsonptr::Pointer;
use schemars::JsonSchema;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer};
use serde_json::Value;

use crate::codec::{describe_value, quoted};
use crate::scenario::error::Path;
use crate::scenario::format::decode;
use crate::scenario::{Document, ErrorKind, Errors, PatchOp, PatchStep, Scenario, patch, print};

/// The maximum number of keys in a JSON Pointer whose missing parents are created.
const MAX_DEPTH: usize = 64;
/// The number of bytes that a patch may copy, move or replace. The page applies the changes of
/// every switch option to find the selected one, so a few `copy` operations must not make them
/// expensive.
const MAX_PATCH_BYTES: usize = 8 * 1024;

/// Edits to a scenario: new values by JSON Pointer, or a JSON Patch.
#[derive(Clone, Debug, PartialEq, JsonSchema)]
#[schemars(untagged)]
pub enum Changes {
    /// New values by JSON Pointer. Missing parents are created, and `null` removes a value.
    Values(#[schemars(with = "BTreeMap<String, Value>")] Vec<(String, Value)>),
    /// A JSON Patch.
    Patch(Vec<PatchStep>),
}

impl<'de> Deserialize<'de> for Changes {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        match Value::deserialize(deserializer)? {
            Value::Object(values) => Ok(Self::Values(values.into_iter().collect())),
            list @ Value::Array(_) => {
                decode(&list, &Path::Root, None).map(Self::Patch).map_err(D::Error::custom)
            }
            other => Err(D::Error::custom(format!(
                "must be an object of values by JSON Pointer, or a JSON Patch (found {})",
                describe_value(&other)
            ))),
        }
    }
}

impl Changes {
    /// Returns the change that sets one value.
    pub fn single(pointer: impl Into<String>, value: Value) -> Self {
        Self::Values(vec![(pointer.into(), value)])
    }

    /// Returns the changes that set each of `pointers` to its value in `source`.
    pub fn copied_from<'a>(source: &Scenario, pointers: impl Iterator<Item = &'a str>) -> Self {
        let json = print(source);
        let value = |pointer| json.pointer(pointer).cloned().unwrap_or_default();
        Self::Values(pointers.map(|pointer| (pointer.to_owned(), value(pointer))).collect())
    }

    /// Returns the JSON Pointers of the changed values.
    pub fn paths(&self) -> Vec<&str> {
        match self {
            Self::Values(values) => values.iter().map(|(path, _)| path.as_str()).collect(),
            Self::Patch(patch) => patch.iter().map(|operation| operation.path.as_str()).collect(),
        }
    }

    /// Returns a changed copy of a scenario.
    ///
    /// # Errors
    ///
    /// Fails if a pointer leads nowhere or the changed scenario is invalid.
    pub fn apply(&self, scenario: &Scenario) -> Result<Scenario, Errors> {
        let mut json = print(scenario);
        match self {
            Self::Values(values) => {
                for (pointer, value) in values {
                    set(&mut json, pointer, value)?;
                }
            }
            Self::Patch(patch) => apply_patch(&mut json, patch)?,
        }
        // An empty patch drops a nested lesson and enforces the size limit.
        let json = patch::apply(&json, &[], &Path::Root)?;
        Ok(Document::from_value(json)?.scenario)
    }

    /// Returns whether a scenario already has these changes.
    pub fn is_applied_to(&self, scenario: &Scenario) -> bool {
        self.apply(scenario).is_ok_and(|changed| changed == *scenario)
    }

    /// Fails if a JSON Pointer has an unknown key or an index that a scenario has no place for.
    pub fn check_target(pointer: &str, scenario: &Scenario) -> Result<(), Errors> {
        // Defaults are not printed, so write an arbitrary value and ignore errors about its type.
        let mut json = print(scenario);
        set(&mut json, pointer, &Value::Bool(true))?;
        let mut errors = Document::from_value(json).err().unwrap_or_default();
        errors.0.retain(|error| error.kind == ErrorKind::UnknownKey);
        errors.into_result(())
    }

    /// Reports malformed pointers and operations.
    pub(super) fn validate(&self, path: &Path<'_>, errors: &mut Errors) {
        match self {
            Self::Values(values) => {
                values.iter().for_each(|(pointer, _)| validate_pointer(pointer, path, errors));
            }
            Self::Patch(patch) => {
                // Compile the patch only for its errors.
                errors.ok_or_append(patch::compile(patch, path));
            }
        }
    }
}

/// Applies a JSON Patch to a printed scenario.
fn apply_patch(json: &mut Value, patch: &[PatchStep]) -> Result<(), Errors> {
    let operations = patch::compile(patch, &Path::Root)?;
    let mut budget = MAX_PATCH_BYTES;
    for (index, (step, operation)) in patch.iter().zip(operations).enumerate() {
        // The patch may target a default value that is in the file but is not printed.
        let is_printed = json.pointer(&step.path).is_some();
        match (step.op, &step.value) {
            (PatchOp::Add | PatchOp::Replace, Some(value)) if !is_printed => {
                set(json, &step.path, value)?;
            }
            _ => step.apply(operation, json, &mut budget, &Path::Root.item(index))?,
        }
    }
    Ok(())
}

pub(super) fn validate_pointer(pointer: &str, path: &Path<'_>, errors: &mut Errors) {
    if Pointer::parse(pointer).is_err() {
        let found = quoted(pointer);
        errors.add(
            path,
            format!("must use a JSON Pointer, such as \"/service/ttl\" (found {found})"),
        );
    }
}

/// Sets the value at a JSON Pointer, creating any missing parents. `null` removes the value.
fn set(json: &mut Value, path: &str, value: &Value) -> Result<(), Errors> {
    let error = || Errors::single("", format!("the scenario has no place for {}", quoted(path)));
    let pointer = Pointer::parse(path).map_err(|_| error())?;
    if pointer.count() > MAX_DEPTH {
        return Err(error());
    }

    if !value.is_null() {
        pointer.assign(json, value.clone()).map_err(|_| error())?;
    } else if json.pointer(path).is_some() {
        pointer.delete(json);
    }
    Ok(())
}

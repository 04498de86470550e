//! Scenario files: a scenario with its variants, expectations and lesson.

use serde_json::Value;

use crate::codec::quoted;
use crate::scenario::error::Path;
use crate::scenario::format::{File, VariantKeys, decode};
use crate::scenario::{
    Errors, Expectation, FigureOptions, Lesson, PatchStep, Scenario, json, lesson, patch, validate,
};

/// The maximum number of variants in a file.
pub(super) const MAX_VARIANTS: usize = 64;
/// The maximum size of the scenarios of all variants together, and likewise of all steps of a
/// lesson, in bytes. Each is a copy of the base scenario, so a short file could fill the memory.
pub(super) const MAX_COPIED_BYTES: usize = 1 << 20;

/// A valid scenario file.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Document {
    /// The JSON of the file.
    pub value: Value,
    /// The base scenario.
    pub scenario: Scenario,
    /// The variants, in file order.
    pub variants: Vec<Variant>,
    /// The expected outcome of the base scenario.
    pub expect: Option<Expectation>,
    /// The lesson, if any.
    pub lesson: Option<Lesson>,
    /// The options of the figure, if the file is the source of one.
    pub figure: Option<FigureOptions>,
}

/// A modified version of the base scenario.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Variant {
    /// The name that selects the variant.
    pub name: String,
    /// The title that readers see instead of the name.
    pub title: Option<String>,
    /// The JSON Patch to apply to the base scenario.
    pub patch: Vec<PatchStep>,
    /// The expected outcome.
    pub expect: Option<Expectation>,
    /// The patched scenario.
    pub scenario: Scenario,
}

impl Document {
    /// Parses and validates a scenario file.
    ///
    /// # Errors
    ///
    /// Returns the first syntax error, unknown key or type error. If there is none, returns all
    /// validation errors. Each error has a path and a byte range in `text`.
    ///
    /// # Examples
    ///
    /// ```
    /// use leaseline_engine::{Document, ErrorKind};
    ///
    /// let text = r#"{ "leaseline": 1, "service": { "tll": "10s" }, "clients": [] }"#;
    /// let errors = Document::parse(text).unwrap_err();
    /// assert_eq!(errors.0[0].kind, ErrorKind::UnknownKey);
    /// ```
    pub fn parse(text: &str) -> Result<Self, Errors> {
        let json::Parsed { value, position, errors } = json::parse(text)?;
        Self::decode_and_validate(value, errors).map_err(|mut errors| {
            for error in &mut errors.0 {
                error.range = Some(position.find(&error.path));
            }
            errors
        })
    }

    /// Deserializes and validates JSON that is already parsed.
    ///
    /// # Errors
    ///
    /// Fails like [`Document::parse`], but the errors have no byte ranges.
    pub fn from_value(value: Value) -> Result<Self, Errors> {
        Self::decode_and_validate(value, Errors::default())
    }

    /// Deserializes and validates a file. `errors` holds any errors from the JSON parser.
    fn decode_and_validate(mut value: Value, mut errors: Errors) -> Result<Self, Errors> {
        let Some(file) = errors.ok_or_append(File::from_value(&value)) else { return Err(errors) };
        let File { scenario, variants, expect, lesson, figure, .. } = file;

        // Without `began`, the start is inferred from the earliest time of day. Record it, so that
        // a variant which moves an event does not move the start.
        if let Some(start) = scenario.start_time
            && value.get("began").is_none()
        {
            value["began"] = start.to_string().into();
        }

        errors.0.extend(validate::check(&scenario).0);
        if let Some(expect) = &expect {
            validate::expectation(expect, &Path::Root.key("expect"), &scenario, &mut errors);
        }
        let variants = resolve_variants(variants, &value, &mut errors);
        let lesson =
            lesson.map(|lesson| lesson::resolve(lesson, &scenario, &variants, &mut errors));
        errors.into_result(Self { value, scenario, variants, expect, lesson, figure })
    }

    /// Returns the number of tasks and questions in the lesson.
    pub fn task_count(&self) -> usize {
        let steps = self.lesson.iter().flat_map(|lesson| &lesson.steps);
        steps.map(lesson::LessonStep::task_count).sum()
    }

    /// Returns a variant and its expectation as a standalone document.
    ///
    /// # Errors
    ///
    /// Fails if no variant is called `name`.
    pub fn variant(&self, name: &str) -> Result<Self, Errors> {
        let Some(variant) = self.variants.iter().find(|variant| variant.name == name) else {
            return Err(self.unknown_variant(name));
        };

        let variants = Path::Root.key("variants");
        let path = variants.key(name);
        let mut value = patch::apply(&self.value, &variant.patch, &path.key("patch"))?;
        let expect = self.value["variants"][name].get("expect");
        if let (Value::Object(map), Some(expect)) = (&mut value, expect) {
            map.insert("expect".to_owned(), expect.clone());
        }
        Ok(Self {
            value,
            scenario: variant.scenario.clone(),
            variants: Vec::new(),
            expect: variant.expect.clone(),
            lesson: None,
            figure: None,
        })
    }

    fn unknown_variant(&self, name: &str) -> Errors {
        let names: Vec<_> = self.variants.iter().map(|variant| quoted(&variant.name)).collect();
        let hint = if names.is_empty() {
            "the scenario has no variants".into()
        } else {
            format!("the variants are {}", names.join(", "))
        };
        Errors::single("", format!("there is no variant {}; {hint}", quoted(name)))
    }
}

/// Applies each variant's patch to `file` and validates the result.
fn resolve_variants(
    declared: Vec<(String, VariantKeys)>,
    file: &Value,
    errors: &mut Errors,
) -> Vec<Variant> {
    let list = Path::Root.key("variants");
    let mut variants = Vec::new();
    if declared.len() > MAX_VARIANTS {
        let count = declared.len();
        errors.add(list, format!("must have at most {MAX_VARIANTS} variants (found {count})"));
        return variants;
    }

    let base_errors = errors.clone();
    let mut copied_bytes = 0;
    for (name, VariantKeys { title, patch, expect }) in declared {
        if errors.is_full() {
            break;
        }
        let path = list.key(&name);
        validate::text(&path.key("title"), title.as_deref().unwrap_or_default(), errors);
        validate::text(&path, &name, errors);
        let Some(patched) = errors.ok_or_append(patch::apply(file, &patch, &path.key("patch")))
        else {
            continue;
        };

        copied_bytes += patched.to_string().len();
        if copied_bytes > MAX_COPIED_BYTES {
            let message = format!(
                "must have at most {MAX_COPIED_BYTES} bytes in total, counting a copy of the \
                 scenario for each variant"
            );
            errors.add("variants", message);
            break;
        }

        let Some(scenario) = decode_variant(&patched, &path, &base_errors, errors) else {
            continue;
        };

        let expect_path = path.key("expect");
        let expect = expect
            .and_then(|json| errors.ok_or_append(decode(&json, &expect_path, scenario.start_time)));
        if let Some(expect) = &expect {
            validate::expectation(expect, &expect_path, &scenario, errors);
        }
        variants.push(Variant { name, title, patch, expect, scenario });
    }
    variants
}

/// Deserializes and validates the `patched` file of the variant at `path`. Returns `None` only if
/// it cannot be deserialized.
fn decode_variant(
    patched: &Value,
    path: &Path<'_>,
    base_errors: &Errors,
    errors: &mut Errors,
) -> Option<Scenario> {
    // A variant inherits the base scenario's errors, which have already been reported.
    let mut report_new = |found: Errors| {
        for error in found.0.into_iter().filter(|error| !base_errors.0.contains(error)) {
            errors.add(format!("{path}, patched: {}", error.path), error.message);
        }
    };
    match File::from_value(patched) {
        Ok(file) => {
            report_new(validate::check(&file.scenario));
            Some(file.scenario)
        }
        Err(decode_errors) => {
            report_new(decode_errors);
            None
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::resource::Check;

    const BASE: &str = r#"{
        "leaseline": 1,
        "resources": [ { "name": "storage", "check": "token" } ],
        "clients": [ { "name": "A", "steps": [ { "acquire": {} }, { "write": "x" } ] } ],
        "variants": VARIANTS,
        "expect": { "verdict": "harmless", "progress": true }
    }"#;

    fn with_variants(variants: &str) -> Result<Document, Errors> {
        Document::parse(&BASE.replace("VARIANTS", variants))
    }

    #[track_caller]
    fn assert_errors(variants: &str, errors: &str) {
        assert_eq!(with_variants(variants).unwrap_err().to_string(), errors);
    }

    #[test]
    fn duplicate_key_does_not_hide_other_errors() {
        let invalid = r#"{ "leaseline": 1,
            "clients": [ { "name": "A", "name": "B", "steps": [ { "work": 5 } ] } ] }"#;
        let errors = Document::parse(invalid).unwrap_err().to_string();
        for path in ["clients[0].name: duplicate key", "clients[0].steps[0].work"] {
            assert!(errors.contains(path), "{path} in {errors}");
        }
    }

    #[test]
    fn non_object_gives_a_single_error() {
        for invalid in ["null", "[]", "7"] {
            assert_eq!(Document::parse(invalid).unwrap_err().0.len(), 1, "{invalid}");
        }
    }

    #[test]
    fn a_variant_is_the_base_with_its_patch_and_its_own_expectation() {
        let document = with_variants(
            r#"{ "fencing off": { "patch": [
                { "op": "replace", "path": "/resources/0/check", "value": "none" } ],
                "expect": { "stale_writes_accepted": 0 } },
              "as it is": { "title": "As it is", "patch": [] } }"#,
        )
        .unwrap();

        let variant = document.variant("fencing off").unwrap();
        assert_eq!(variant.scenario.resources[0].check, Some(Check::None.into()));
        assert_eq!(variant.expect.as_ref().unwrap().verdict, None);
        assert_eq!(variant.value["expect"]["stale_writes_accepted"], 0);
        assert!(variant.variants.is_empty() && variant.value.get("variants").is_none());
        assert_eq!(Document::from_value(variant.value.clone()), Ok(variant));

        assert_eq!(document.variant("as it is").unwrap().expect, None);

        let error = document.variant("fencing of").unwrap_err().to_string();
        assert_eq!(
            error,
            r#"there is no variant "fencing of"; the variants are "fencing off", "as it is""#
        );
    }

    #[test]
    fn patch_errors_have_paths() {
        assert_errors(
            r#"{ "fencing off": { "patch": [ { "op": "remove", "path": "/nothing" } ] } }"#,
            r#"variants["fencing off"].patch[0]: the scenario has no "/nothing""#,
        );
        assert_errors(
            r#"{ "x": { "patch": [ { "op": "frobnicate", "path": "/a" }, 3 ] }, "y": {} }"#,
            "variants.x.patch[0].op: must be \"add\", \"remove\", \"replace\", \"move\", \"copy\" \
             or \"test\" (found \"frobnicate\")",
        );
        assert_errors(
            r#"{ "x": { "patch": [ { "op": "move", "path": "" } ] } }"#,
            "variants.x.patch[0].from: is missing",
        );
        assert_errors(
            r#"{ "x": { "patch": [
                { "op": "add", "path": "/network/one_way", "value": null, "note": 1 } ] } }"#,
            "variants.x.patch[0]: the scenario has no \"/network\"; use \"add\" with this path to \
             create it",
        );
        assert_errors(
            r#"{ "x": { "patch": [ { "op": "add", "path": "/expect", "value": {} } ] } }"#,
            "variants.x.patch: must change the scenario, not its variants or expectations",
        );
        // Suggesting `add` would be circular here.
        assert_errors(
            r#"{ "x": { "patch": [ { "op": "add", "path": "/clients/5", "value": {} } ] } }"#,
            "variants.x.patch[0]: the scenario has no \"/clients/5\"",
        );
    }

    #[test]
    fn variant_is_validated_after_patching() {
        assert_errors(
            r#"{ "x": { "patch": [ { "op": "remove", "path": "/resources/0" } ] } }"#,
            "variants.x, patched: clients[0].steps[1].write: requires a resource, but the scenario \
             has none",
        );
    }

    #[test]
    fn variants_do_not_repeat_the_errors_of_the_scenario() {
        let text = BASE.replace("VARIANTS", r#"{ "x": { "patch": [] }, "y": { "patch": [] } }"#);
        let error = Document::parse(&text.replace("\"token\"", "[]")).unwrap_err();
        assert_eq!(error.0.len(), 1, "{error}");
    }

    #[test]
    fn patched_size_is_limited() {
        // Each copy doubles the size of the list.
        let copies = r#"{ "op": "copy", "from": "/clients", "path": "/clients/-" },"#;
        let patch = format!(
            r#"{{ "x": {{ "patch": [ {}
                {{ "op": "test", "path": "/leaseline", "value": 1 }} ] }} }}"#,
            copies.repeat(60)
        );
        let error = with_variants(&patch).unwrap_err().to_string();
        assert!(error.contains("too large"), "{error}");
    }
}

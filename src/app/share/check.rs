//! Exports a scenario as a check for `leaseline check`, and names exported files.
//!
//! A check is a scenario file with an `expect` section. It can require the current outcome, the
//! user's *needs* (limits on availability, such as the failover time), and a protected design.

use crate::app::document::version::Version;
use leaseline_analysis::Analyze as _;
use leaseline_engine::run::write_outcome;
use leaseline_engine::scenario::json::pretty_print;
use leaseline_engine::scenario::{Errors, Protection, print};
use leaseline_engine::sim::sort::SortCompact as _;
use serde_json::{Value, json};

impl Version {
    /// Serializes the scenario with its current outcome in `expect`, in addition to the
    /// [requirements on its design](Self::to_design_check).
    ///
    /// Fails if the result exceeds the size limit of a file.
    fn to_regression_check(&self, is_protected: bool) -> Result<String, Errors> {
        let file = self.with_requirements(self.to_json(), is_protected)?;
        write_outcome(&format!("{file:#}"))
    }

    /// Serializes the scenario with its needs as limits on its availability. With `is_protected`,
    /// the design must also stay protected without any new assumption. The check allows every other
    /// change, so without either requirement it falls back to the current outcome.
    pub(crate) fn to_design_check(&self, is_protected: bool) -> Result<String, Errors> {
        if !is_protected && self.scenario.needs.is_empty() {
            return self.to_regression_check(is_protected);
        }
        let file = self.with_requirements(print(&self.scenario), is_protected)?;
        let indent = 0;
        let first_column = 0;
        Ok(pretty_print(&file, indent, first_column) + "\n")
    }

    /// Adds the scenario's needs to the `expect` section of `file`, and with `is_protected` the
    /// assumptions that its protection may rely on.
    fn with_requirements(&self, mut file: Value, is_protected: bool) -> Result<Value, Errors> {
        if is_protected {
            let assumptions = self.scenario.guarantee()?.assumptions;
            let mut ids: Vec<_> = assumptions.iter().map(|assumption| assumption.id).collect();
            ids.sort_compact();
            ids.dedup();
            let assumes = Some(ids.into_iter().map(str::to_owned).collect());
            file["expect"]["protected"] = json!(Protection { assumes, ..Protection::default() });
        }

        let needs = json!(self.scenario.needs);
        for (metric, limit) in needs.as_object().into_iter().flatten() {
            file["expect"]["availability"][metric] = limit.clone();
        }
        Ok(file)
    }

    /// Returns the file name without an extension.
    pub(crate) fn file_name(&self) -> String {
        let document = &self.source.document;
        let mut originals =
            document.variants.iter().map(|it| &it.scenario).chain([&document.scenario]);
        if let Some(name) = self.source.lesson_name().or(self.source.name.as_deref())
            && originals.any(|original| original.title == self.scenario.title)
        {
            return name.to_owned();
        }
        let name = slug(&self.scenario.title);
        if name.is_empty() { "scenario".to_owned() } else { name }
    }
}

/// Joins the first words of a text with hyphens, in lowercase.
pub(super) fn slug(text: &str) -> String {
    const MAX_CHARS: usize = 50;
    let text = text.to_lowercase();
    let words = text.split(|character: char| !character.is_alphanumeric());
    let mut name = String::new();
    for word in words.filter(|word| !word.is_empty()) {
        if name.chars().count() + word.chars().count() > MAX_CHARS {
            break;
        }
        name.push_str(if name.is_empty() { "" } else { "-" });
        name.push_str(word);
    }
    name
}

#[cfg(test)]
mod tests {
    use crate::app::command::Command;
    use crate::app::document::version::Version;
    use crate::app::report::DesignForm;
    use crate::app::state::page;
    use leaseline_design::availability::AvailabilityMetric;
    use leaseline_design::questionnaire::Work;
    use leaseline_engine::scenario::Document;
    use leaseline_engine::sim::time::Duration;
    use serde_json::json;
    use std::rc::Rc;

    #[test]
    fn protected_design_is_expected_to_stay_protected() {
        let version = page("paused-holder").document.version().clone();
        let expect = |is_protected| {
            let text = version.to_regression_check(is_protected).expect("serializable");
            Document::parse(&text).expect("valid scenario").expect.expect("has `expect`")
        };
        let protection = expect(true).protected.expect("expects protection");
        assert_eq!((protection.moves, protection.within), (None, None));
        assert!(protection.assumes.expect("a list").contains(&"durable-fence".to_owned()));
        assert_eq!(expect(false).protected, None);
    }

    #[test]
    fn needs_survive_a_change_of_design_and_become_the_limits_of_the_check() {
        let mut app = page("paused-holder");
        app.apply(Command::Answer(Rc::default()));
        let minute = Some(Duration::from_seconds(60));
        app.apply(Command::Edit(app.need_edit(AvailabilityMetric::OutageTolerance, minute)));
        let form = DesignForm { work: Work::Failover, ..DesignForm::default() };
        app.apply(Command::Answer(Rc::new(form)));

        let is_protected = false;
        let text = app.document.version().to_design_check(is_protected).expect("serializable");
        let expect = Document::parse(&text).expect("valid scenario").expect.expect("has `expect`");
        assert_eq!(expect.availability.outage_tolerance, minute);
        assert_eq!(expect.grants, None, "other settings may change the run");
    }

    #[test]
    fn a_check_that_is_too_large_is_an_error() {
        // The file fits the size limit only as long as it is not indented.
        let mut steps = vec![json!({ "acquire": {} })];
        steps.extend(vec![json!({ "write": "x".repeat(245) }); 990]);
        let file = json!({
            "leaseline": 1,
            "resources": [{ "name": "storage" }],
            "clients": [{ "name": "A", "steps": steps }]
        });
        let document = Document::parse(&file.to_string()).unwrap();
        let version = Version::from_document(document).unwrap();
        let is_protected = false;
        assert!(version.to_regression_check(is_protected).is_err());
    }

    #[test]
    fn file_is_named_after_its_scenario() {
        let mut app = page("paused-holder");
        assert_eq!(app.document.version().file_name(), "paused-holder");
        let with_title = |title: &str| {
            format!(r#"{{ "leaseline": 1, "title": "{title}", "clients": [{{ "name": "A" }}] }}"#)
        };
        for (title, name) in
            [("Billing: charged twice (again)!", "billing-charged-twice-again"), ("…", "scenario")]
        {
            app.apply(Command::Load(with_title(title)));
            assert_eq!(app.document.version().file_name(), name);
        }
    }
}

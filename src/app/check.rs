//! Exports a scenario as a regression check that expects its current outcome.

use std::collections::BTreeSet;

use crate::app::Version;
use leaseline::property::Protection;
use leaseline::scenario::write_outcome;

impl Version {
    /// Serializes the scenario with its current outcome in `expect`. With `is_protected`, the check
    /// also requires the design to stay protected without any new assumption.
    pub(crate) fn to_regression_check(&self, is_protected: bool) -> Option<String> {
        let mut value = self.to_json();
        if is_protected {
            let assumptions = self.scenario.guarantee().ok()?.assumptions;
            let ids: BTreeSet<_> = assumptions.iter().map(|assumption| assumption.id).collect();
            let assumes = Some(ids.into_iter().map(str::to_owned).collect());
            let protection = Protection { assumes, ..Protection::default() };
            value["expect"]["protected"] = serde_json::to_value(protection).ok()?;
        }
        // The scenario is known to run, so this fails only if the file exceeds the size limit.
        write_outcome(&serde_json::to_string_pretty(&value).ok()?).ok()
    }

    /// Returns the file name without an extension.
    pub(crate) fn file_name(&self) -> String {
        if let Some(name) = self.source.lesson_name().or(self.source.name.as_deref()) {
            return name.to_owned();
        }
        let title = self.scenario.title.to_lowercase();
        let words = title.split(|character: char| !character.is_alphanumeric());
        let mut name = String::new();
        for word in words.filter(|word| !word.is_empty()) {
            if name.chars().count() + word.chars().count() > 50 {
                break;
            }
            name.push_str(if name.is_empty() { "" } else { "-" });
            name.push_str(word);
        }
        if name.is_empty() { "scenario".to_owned() } else { name }
    }
}

#[cfg(test)]
mod tests {
    use crate::app::{Command, page};
    use leaseline::scenario::Document;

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

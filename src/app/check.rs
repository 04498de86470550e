//! The scenario as a check that can be kept: with what it comes to now as its expectation.

use crate::app::Version;
use leaseline::property::Protection;
use leaseline::scenario::write_outcome;

impl Version {
    /// The scenario's text with its present outcome in `expect`. A protected design is to stay so: every
    /// single disturbance is tried again whenever the check runs.
    pub(crate) fn as_check(&self, is_protected: bool) -> Option<String> {
        let mut value = self.written();
        if is_protected {
            let protection = Protection { moves: Some(1), ..Protection::default() };
            value["expect"]["protected"] = serde_json::to_value(protection).ok()?;
        }
        // What is displayed runs, so all that can fail is that the file becomes too long.
        write_outcome(&serde_json::to_string_pretty(&value).ok()?).ok()
    }

    /// What its file is called, without the ending.
    pub(crate) fn file_name(&self) -> String {
        if let Some(name) = &self.source.name {
            return name.clone();
        }
        let title = self.scenario.title.to_lowercase();
        let words = title.split(|letter: char| !letter.is_alphanumeric());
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
    fn a_protected_design_is_checked_for_staying_so() {
        let version = page("paused-holder").document.version().clone();
        let expect = |is_protected| {
            let text = version.as_check(is_protected).expect("it can be written");
            Document::parse(&text).expect("it is valid").expect.expect("it expects something")
        };
        assert_eq!(expect(true).protected.and_then(|it| it.moves), Some(1));
        assert_eq!(expect(false).protected, None);
    }

    #[test]
    fn a_file_is_called_like_its_scenario() {
        let mut app = page("paused-holder");
        assert_eq!(app.document.version().file_name(), "paused-holder");
        let named = |title: &str| {
            format!(r#"{{ "leaseline": 1, "title": "{title}", "clients": [{{ "name": "A" }}] }}"#)
        };
        for (title, name) in
            [("Billing: charged twice (again)!", "billing-charged-twice-again"), ("…", "scenario")]
        {
            app.apply(Command::Load(named(title)));
            assert_eq!(app.document.version().file_name(), name);
        }
    }
}

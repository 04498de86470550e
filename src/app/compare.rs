//! The run that the one on display is compared with.

use crate::app::document::OpenDocument;
use crate::app::panels::Compare;
use crate::app::run::Run;
use crate::app::version::Version;
use leaseline::property::Report;
use leaseline::trace::describe::capitalized;
use leaseline::trace::history::Operation;
use leaseline_draw::Shared;

/// Another run, drawn below the one on display and in outlines inside it.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Compared {
    /// What it is.
    pub title: String,
    /// The run.
    pub run: Shared<Run>,
}

impl OpenDocument {
    /// What the run on display can be compared with, with the menu's words for it.
    pub(crate) fn comparisons(&self) -> Vec<(Compare, String)> {
        let version = self.version();
        let mut all = vec![(Compare::Nothing, "nothing".to_owned())];
        if let Some(on) = self.shown().fencing() {
            let other = if on { "off" } else { "on" };
            all.push((Compare::Fencing, format!("the same with fencing {other}")));
        }
        if self.history().can_undo() {
            all.push((Compare::Before, "what was shown before".to_owned()));
        }
        let variants = version.source.document.variants.iter().map(|it| {
            (Some(it.name.clone()), format!("variant: {}", it.title.as_ref().unwrap_or(&it.name)))
        });
        for (name, label) in [(None, "as written".to_owned())].into_iter().chain(variants) {
            match (name == version.variant, version.edited) {
                (true, false) => {}
                (true, true) => all.push((Compare::Variant(name), "the original".to_owned())),
                (false, _) => all.push((Compare::Variant(name), label)),
            }
        }
        all
    }

    /// The run to draw below.
    pub(crate) fn compared(&self, compare: &Compare) -> Option<Compared> {
        let (_, title) = self.comparisons().into_iter().find(|(it, _)| it == compare)?;
        let scenario = match compare {
            Compare::Nothing => return None,
            Compare::Fencing => {
                let run = self.shown().what_if()?.clone();
                return Some(Compared { title: capitalized(&title), run });
            }
            Compare::Before => self.history().before()?.scenario.clone(),
            Compare::Variant(name) => {
                Version::of(self.version().source.clone(), name.clone()).ok()?.scenario
            }
        };
        Some(Compared { title: capitalized(&title), run: Shared::new(Run::of(&scenario).ok()?) })
    }
}

/// The operations of each run that went another way than in the other one, or that the other one
/// has not; by the place in the report's list of writes.
pub(crate) fn differing(one: &Report, other: &Report) -> (Vec<usize>, Vec<usize>) {
    let [one, other] = [one, other].map(|report| &report.history.writes[..]);
    (only_in(one, other), only_in(other, one))
}

fn only_in(one: &[Operation], other: &[Operation]) -> Vec<usize> {
    // A client's n-th write is compared with its n-th write.
    let nth = |list: &[Operation], place: usize| {
        let client = list[place].client;
        list[..place].iter().filter(|it| it.client == client).count()
    };
    let same = |place: &usize| {
        let mut others = other.iter().filter(|it| it.client == one[*place].client);
        let other = others.nth(nth(one, *place));
        let faults = |it: &Operation| (it.outcome, it.stale, it.token, it.value.clone());
        other.is_some_and(|it| faults(it) == faults(&one[*place]))
    };
    (0..one.len()).filter(|place| !same(place)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::{Address, App, Command, Edit, PanelState};

    fn comparing(compare: Compare) -> App {
        let mut app = App::new(&Address::default());
        app.apply(Command::SetPanels(PanelState { compare, ..PanelState::default() }));
        app
    }

    #[test]
    fn a_variant_differs_where_its_writes_went_another_way() {
        let app = comparing(Compare::Variant(Some("fencing off".to_owned())));
        let other =
            app.document.compared(&app.panels.layout.compare).expect("there is such a variant");
        let (here, there) = differing(&app.shown().run().report, &other.run.report);
        let client = |report: &Report, place: usize| report.history.writes[place].client.0;
        assert_eq!((here.len(), there.len()), (1, 1));
        assert_eq!(client(&app.shown().run().report, here[0]), 0, "A's late write");
        assert_eq!(client(&other.run.report, there[0]), 0);
    }

    #[test]
    fn an_edited_run_is_compared_with_its_original() {
        let mut app = comparing(Compare::Variant(None));
        assert_eq!(app.document.compared(&app.panels.layout.compare), None, "it is what is shown");
        app.apply(Command::Edit(Edit::Fencing(false)));
        assert!(
            app.document
                .compared(&app.panels.layout.compare)
                .is_some_and(|it| it.title == "The original")
        );
    }

    #[test]
    fn what_was_shown_before_can_be_another_document() {
        let mut app = comparing(Compare::Before);
        assert_eq!(app.document.compared(&app.panels.layout.compare), None, "nothing came before");
        app.apply(Command::Edit(Edit::Fencing(false)));
        let (here, _) = differing(
            &app.shown().run().report,
            &app.document.compared(&app.panels.layout.compare).expect("before").run.report,
        );
        assert_eq!(here.len(), 1);
        app.apply(Command::SelectScenario("tokens-33-34".to_owned()));
        assert!(app.document.compared(&app.panels.layout.compare).is_some());
    }
}

//! The scenario on display with another lock service.

use crate::app::describe;
use crate::app::document::OpenDocument;
use crate::app::edit::{Edit, hands_out_tokens};
use crate::app::run::Run;
use leaseline::lease::System;
use leaseline::protocol::LeaseChoices;
use leaseline::resource::Check;
use leaseline::scenario::{Fault, Scenario};
use leaseline_draw::Shared;
use std::rc::Rc;

/// The same clients and pauses with one lock service.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Replay {
    /// The lock service.
    pub system: System,
    /// The scenario with it.
    pub scenario: Rc<Scenario>,
    /// Its run; or why there is none.
    pub run: Result<Shared<Run>, String>,
}

impl Replay {
    /// Runs a scenario with that lock service.
    pub(crate) fn new(scenario: &Scenario, system: System) -> Self {
        let mut scenario = scenario.clone();
        // As it is, where nothing changes.
        if scenario.service.system != system {
            let _ = Edit::System(system).apply(&mut scenario);
        }
        let run = Run::of(&scenario).map(Shared::new).map_err(|errors| errors.to_string());
        Self { system, scenario: Rc::new(scenario), run }
    }
}

impl OpenDocument {
    /// Has resources check tokens again that stopped only because the lock service before had none.
    pub(super) fn check_tokens_again(&self, scenario: &mut Scenario) {
        let has_tokens = |scenario: &Scenario| {
            Run::of(scenario).is_ok_and(|run| hands_out_tokens(&run) == Some(true))
        };
        if has_tokens(&self.version().scenario) || !has_tokens(scenario) {
            return;
        }
        let mut past = self.history().past().map(|version| &version.scenario);
        let Some(old) = past.find(|it| has_tokens(it)) else { return };
        let mut without = Scenario::clone(old);
        let _ = Edit::Fencing(false).apply(&mut without);
        let all = scenario.resources.iter_mut().zip(&without.resources).zip(&old.resources);
        for ((now, without), old) in all {
            if now == without {
                now.clone_from(old);
            }
        }
    }

    /// If the newest change was another lock service: what has changed beside it, in a sentence.
    pub(crate) fn changed_with_system(&self) -> Option<String> {
        let (before, now) = (&self.history().before()?.scenario, &self.version().scenario);
        let is_change = before.service.system != now.service.system
            && before.clients.iter().map(|it| &it.steps).eq(now.clients.iter().map(|it| &it.steps));
        (is_change && !self.is_previewing()).then(|| what_else(before, now))
    }
}

/// Every difference beside the name that matters to the run, a sentence each.
fn what_else(before: &Scenario, now: &Scenario) -> String {
    let name = now.service.system.name;
    let (Ok(was), Ok(is)) = (Run::of(before), Run::of(now)) else { return String::new() };
    let mut said = Vec::new();
    let tokens = |run: &Run| hands_out_tokens(run).unwrap_or(true);
    match (tokens(&was), tokens(&is)) {
        (true, false) => {
            let storage = now.resources.first().map_or("storage", |resource| &resource.name);
            said.push(format!("{name} has no token: {storage} has nothing to check."));
        }
        (false, true) => {
            let checks = &is.plan.run_info.checks;
            let unchecked =
                now.resources.iter().zip(checks).find(|(_, it)| !it.contains(&Check::Token));
            said.push(match (unchecked, now.resources.first()) {
                (Some((it, _)), _) => {
                    format!("{name} hands out tokens, but {} does not check them.", it.name)
                }
                (None, Some(it)) => {
                    format!("{name} hands out tokens, and {} checks them.", it.name)
                }
                (None, None) => format!("{name} hands out tokens."),
            });
        }
        _ => {}
    }
    let faults = lost_faults(before, now).join(", ");
    if !faults.is_empty() {
        said.push(format!("Faults removed, because {name} does not have them: {faults}."));
    }
    let settings = lost_settings(before, now).join(", ");
    if !settings.is_empty() {
        said.push(format!(
            "Back to {name}'s defaults, because it does not allow what was set: {settings}."
        ));
    }
    if was.plan.ttl != is.plan.ttl {
        let ttl = is.plan.ttl.map_or_else(
            || "never ends".to_owned(),
            |it| format!("ends after {}", describe::duration(it)),
        );
        said.push(format!("With {name}, a lease that is not renewed {ttl}."));
    }
    let renewals = |run: &Run| run.plan.clients.first().and_then(|client| client.lease.renew_every);
    match (renewals(&was), renewals(&is)) {
        (before, Some(every)) if before != Some(every) => {
            let every = describe::duration(every);
            said.push(format!("The usual client of {name} renews every {every}."));
        }
        (Some(_), None) => said.push(format!("The usual client of {name} does not renew.")),
        _ => {}
    }
    if said.is_empty() { "Nothing else has changed.".to_owned() } else { said.join(" ") }
}

/// What the faults are called that the new lock service does not have.
fn lost_faults(before: &Scenario, now: &Scenario) -> Vec<&'static str> {
    let mut titles = Vec::new();
    for fault in &before.faults {
        let Fault::Service { fault, .. } = fault else { continue };
        let title = before.service.system.fault(fault).map(|it| it.title);
        let is_lost = now.service.system.fault(fault).is_none();
        titles.extend(title.filter(|title| is_lost && !titles.contains(title)));
    }
    titles
}

/// The keys of what was set before and is now left to the lock service or its usual client.
fn lost_settings(before: &Scenario, now: &Scenario) -> Vec<&'static str> {
    let (was, is) = (&before.service, &now.service);
    let mut keys = Vec::new();
    keys.extend((was.ttl.is_some() && is.ttl.is_none()).then_some("TTL"));
    keys.extend((was.nodes.len() > is.nodes.len()).then_some("nodes"));
    let stays = |key: &str| is.settings.iter().any(|(it, _)| *it == key);
    keys.extend(was.settings.iter().map(|(key, _)| *key).filter(|key| !stays(key)));
    for (was, is) in before.clients.iter().zip(&now.clients) {
        let is_lost = |key: &&str| was.lease.get(key).is_some() && is.lease.get(key).is_none();
        for key in LeaseChoices::KEYS.iter().copied().filter(is_lost) {
            if !keys.contains(&key) {
                keys.push(key);
            }
        }
    }
    keys
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::{Command, page};
    use leaseline::scenario::{Document, gallery};
    use leaseline::setting::Value;
    use leaseline_draw::view::{Layout, Scene};

    fn system(is_it: impl Fn(&Run) -> bool) -> System {
        let scenario = page("paused-holder").scenario().clone();
        let found = System::ALL
            .iter()
            .skip(1)
            .find(|system| Replay::new(&scenario, **system).run.is_ok_and(|run| is_it(&run)));
        *found.expect("there is such a lock service")
    }

    #[test]
    fn clients_and_pauses_stay_and_one_undo_takes_the_choice_back() {
        let mut app = page("paused-holder");
        let before = app.scenario().clone();
        assert_eq!(app.document.changed_with_system(), None);
        app.apply(Command::Edit(Edit::System(system(|run| hands_out_tokens(run) == Some(true)))));
        let now = app.scenario();
        assert_eq!(now.clients, before.clients);
        assert_eq!(now.resources, before.resources);
        assert!(app.document.changed_with_system().is_some());
        app.apply(Command::Undo);
        assert_eq!(*app.scenario(), before);
    }

    #[test]
    fn without_a_token_storage_has_nothing_to_check() {
        let mut app = page("paused-holder");
        app.apply(Command::Edit(Edit::System(system(|run| hands_out_tokens(run) == Some(false)))));
        let said = app.document.changed_with_system().unwrap_or_default();
        assert!(said.contains(" has no token: storage has nothing to check."), "{said}");
        assert_eq!(app.shown().fencing(), None, "nothing to switch on");
        let why = app.shown().why_no_fencing().unwrap_or_default();
        assert!(why.ends_with(" hands out no token that storage could check."), "{why}");
    }

    #[test]
    fn back_from_a_service_without_tokens_storage_checks_them_if_it_did_before() {
        for (fenced, says) in [(true, "and storage checks"), (false, "but storage does not")] {
            let mut app = page("paused-holder");
            let first = app.scenario().service.system;
            app.apply(Command::Edit(Edit::Fencing(fenced)));
            let before = app.scenario().resources.clone();
            let without = system(|run| hands_out_tokens(run) == Some(false));
            app.apply(Command::Edit(Edit::System(without)));
            app.apply(Command::Edit(Edit::System(first)));
            assert_eq!(app.scenario().resources, before);
            let said = app.document.changed_with_system().unwrap_or_default();
            assert!(said.contains("hands out tokens, ") && said.contains(says), "{said}");
        }
    }

    /// What is said of a change from one lock service to another; `settings` are the first one's.
    fn said(from: System, settings: &str, lease: &str, to: System) -> String {
        let text = format!(
            r#"{{ "leaseline": 1, "until": "1m", "service": {{ "system": "{}" {settings} }},
                "clients": [ {{ "name": "A", "lease": {{ {lease} }}, "steps": [ {{ "acquire": {{}} }} ] }} ],
                "faults": [ {{ "at": "5s", "service": "leader-change" }} ] }}"#,
            from.word
        );
        let before = Document::parse(&text).unwrap_or_else(|errors| panic!("{errors}")).scenario;
        let mut now = before.clone();
        let _ = Edit::System(to).apply(&mut now);
        what_else(&before, &now)
    }

    #[test]
    fn everything_that_changes_is_said() {
        let has_leaders = |it: &System| it.fault("leader-change").is_some();
        let with_a_word = |it: &System| match it.settings {
            [(setting, Value::Word(word)), ..] if has_leaders(it) => {
                Some((*it, setting.key, *word))
            }
            _ => None,
        };
        let (from, key, word) = System::ALL.iter().find_map(with_a_word).expect("there is one");
        let to = system(|run| {
            hands_out_tokens(run) == Some(false)
                && !has_leaders(&run.plan.coordinator.lock().unwrap().system)
        });
        let said = said(from, &format!(r#", "{key}": "{word}""#), "", to);
        let parts = [" has no token", "change of the lock service's leader", key];
        for part in parts {
            assert!(said.contains(part), "{part}: {said}");
        }
    }

    #[test]
    fn a_client_s_setting_that_the_new_one_refuses_is_named() {
        let from = *System::ALL.iter().find(|it| it.fault("leader-change").is_some()).expect("one");
        let lease = r#""ttl": "10s", "renew_every": "10s""#;
        let said = System::ALL.iter().map(|to| said(from, "", lease, *to));
        let said: Vec<_> = said.filter(|it| it.contains("renew_every")).collect();
        assert!(!said.is_empty());
    }

    #[test]
    fn what_became_of_a_late_write_comes_first_and_a_lease_that_outlives_its_ttl_is_explained() {
        let scenario = page("paused-holder").scenario().clone();
        let reports = System::ALL.iter().filter_map(|it| Replay::new(&scenario, *it).run.ok());
        let reports: Vec<_> = reports.map(|run| run.report.clone()).collect();
        let accepted = |sentence: &str| sentence.contains("after A's lease ended; no later holder");
        assert!(reports.iter().any(|it| accepted(&it.sentence)));
        let outlives = |sentence: &str| sentence.contains(", but let it go on, and renewed it at ");
        assert!(reports.iter().any(|it| it.chain.iter().any(|link| outlives(&link.sentence))));
    }

    #[test]
    fn in_small_pictures_folded_requests_stand_apart_and_names_are_whole() {
        let scenario = page("paused-holder").scenario().clone();
        for run in System::ALL.iter().filter_map(|it| Replay::new(&scenario, *it).run.ok()) {
            let scene = Scene::new(&run, &Layout::min(520));
            for lane in &scene.lanes {
                let areas: Vec<_> = lane.labels().map(|label| label.area()).collect();
                assert!(areas.windows(2).all(|pair| !pair[0].overlaps(pair[1])), "{}", lane.name);
            }
            let storage = scene.lanes.last().and_then(|lane| lane.labels().next());
            assert_eq!(storage.map(|it| it.text.as_str()), Some("Storage"));
        }
    }

    #[test]
    fn every_scenario_of_the_gallery_can_be_run_with_every_lock_service() {
        for entry in gallery() {
            let scenario = page(entry.name).scenario().clone();
            // Replicas take the place of a lock service.
            if scenario.group.is_some() {
                continue;
            }
            for system in System::ALL {
                let replay = Replay::new(&scenario, *system);
                let run = replay.run.map(|_| ());
                assert_eq!(run, Ok(()), "{} with {}", entry.name, system.name);
            }
        }
    }
}

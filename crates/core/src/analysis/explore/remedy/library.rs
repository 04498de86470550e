//! Keeps a change within what the user's client library allows, and words it in the library's terms.

use crate::analysis::explore::remedy::catalog::Candidate;
use crate::analysis::explore::remedy::editor::Editor;
use crate::scenario::{PresetRemedy, Scenario};
use crate::sim::protocol::LeaseOverrides;

/// Applies a change and returns its title. Returns `None` if the change does not apply, or if the
/// scenario's preset does not allow it. The caller must then discard the edited scenario.
pub(super) fn apply(candidate: &Candidate, editor: &mut Editor<'_>) -> Option<String> {
    let before = editor.scenario.clone();
    let Some(preset) = before.service.preset.as_ref().map(|library| library.preset) else {
        return (candidate.apply)(editor);
    };
    let entry = preset.remedy(candidate.id);
    if entry.is_some_and(|entry| entry.limit.is_some()) {
        return None;
    }
    let mut title = (candidate.apply)(editor)?;
    if let Some(entry) = entry {
        if !entry.sets.is_empty() {
            *editor.scenario = with_settings(&before, entry)?;
            return Some(reword(entry, title, editor));
        }
        title = reword(entry, title, editor);
    }
    let folded = editor.scenario.fold_into_preset(&before);
    let is_possible = !candidate.needs_library
        || entry.is_some()
        || changes_only_settings(&before, editor.scenario);
    let unstated = folded.iter().filter(|(name, _)| editor.stated_setting != Some(name));
    let library = editor.scenario.service.preset.as_ref()?;
    let settings: Vec<_> = unstated.filter_map(|(name, _)| library.assignment(name)).collect();
    if !settings.is_empty() {
        title = format!("{title} ({})", settings.join(", "));
    }
    is_possible.then_some(title)
}

/// Replaces the general wording with that of the preset, and returns the title.
fn reword(entry: &'static PresetRemedy, general_title: String, editor: &mut Editor<'_>) -> String {
    if let Some(note) = &entry.note {
        editor.note = Some(note.clone());
    }
    if !entry.snippets.is_empty() {
        editor.snippets = entry.snippets.iter().map(String::as_str).collect();
    }
    entry.title.clone().unwrap_or(general_title)
}

/// Returns the scenario with the entry's settings, or `None` if it already has them.
fn with_settings(scenario: &Scenario, entry: &PresetRemedy) -> Option<Scenario> {
    let mut changed = scenario.clone();
    let library = changed.service.preset.as_mut()?;
    let mut is_changed = false;
    for (name, text) in &entry.sets {
        let old = library.get_or_default(name);
        library.set(name, text).expect("a preset's remedies have valid settings");
        is_changed |= library.get_or_default(name) != old;
    }
    is_changed.then_some(changed)
}

/// Returns whether an edit changes only the library's settings, and the general settings that the
/// user has already overridden.
fn changes_only_settings(before: &Scenario, after: &Scenario) -> bool {
    let adds_override = |old: &LeaseOverrides, new: &LeaseOverrides| {
        LeaseOverrides::KEYS.iter().any(|key| old.get(key).is_none() && new.get(key).is_some())
    };
    let mut clients = before.clients.iter().zip(&after.clients);
    clients.all(|(old, new)| old.steps == new.steps && !adds_override(&old.lease, &new.lease))
        && before.resources == after.resources
        && before.service.settings == after.service.settings
        && before.service.ttl.is_some() >= after.service.ttl.is_some()
}

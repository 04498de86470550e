//! Keeps a change within what the user's client library allows, and words it in its terms.
//!
//! A *preset* describes a client library: its own settings, and how they map onto the general ones.
//! A preset can have an *entry* for a remedy, which may rule the remedy out, reword it, or replace
//! its edit with values for the library's settings.

use leaseline_engine::scenario::{PresetRemedy, Scenario};
use leaseline_engine::sim::protocol::LeaseOverrides;

use crate::remedy::catalog::Candidate;
use crate::remedy::editor::Editor;

/// Applies a change and returns its title. Returns `None` if the change does not apply, or if the
/// scenario's preset does not allow it. The caller must then discard the edited scenario.
pub(super) fn apply(candidate: &Candidate, editor: &mut Editor<'_>) -> Option<String> {
    let Some(preset) = editor.scenario.service.preset.as_ref().map(|library| library.preset) else {
        return (candidate.apply)(editor);
    };
    let entry = preset.remedy(candidate.id);
    let is_ruled_out = entry.is_some_and(|entry| entry.limit.is_some());
    if is_ruled_out {
        return None;
    }

    let before = editor.scenario.clone();
    let mut title = (candidate.apply)(editor)?;
    if let Some(entry) = entry {
        title = reword(entry, title, editor);
        // The library has settings for this change, which replace the general edit.
        if !entry.sets.is_empty() {
            *editor.scenario = with_settings(&before, entry)?;
            return Some(title);
        }
    }

    // Express the general edit in the library's own settings, where it has them.
    let changed_settings = editor.scenario.fold_into_preset(&before);
    // A change that needs the library's support is possible only if the preset has an entry for it,
    // or if existing settings can express it.
    let is_possible = !candidate.needs_library
        || entry.is_some()
        || changes_only_settings(&before, editor.scenario);
    if !is_possible {
        return None;
    }

    // List the library's settings that changed, except one that the title already states.
    let library = editor.scenario.service.preset.as_ref()?;
    let names = changed_settings.into_iter().map(|(name, _value)| name);
    let unstated = names.filter(|name| editor.stated_setting != Some(name));
    let assignments: Vec<_> = unstated.filter_map(|name| library.assignment(name)).collect();
    if !assignments.is_empty() {
        title = format!("{title} ({})", assignments.join(", "));
    }
    Some(title)
}

/// Replaces the general wording with that of the preset, and returns the title.
fn reword(entry: &'static PresetRemedy, general_title: String, editor: &mut Editor<'_>) -> String {
    if let Some(note) = &entry.note {
        editor.note = Some(note.clone());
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
    let keeps_clients =
        clients.all(|(old, new)| old.steps == new.steps && !adds_override(&old.lease, &new.lease));
    let adds_ttl = before.service.ttl.is_none() && after.service.ttl.is_some();
    keeps_clients
        && !adds_ttl
        && before.resources == after.resources
        && after.service.settings.iter().all(|it| before.service.settings.contains(it))
}

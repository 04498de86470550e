//! Moves values between a library's settings and the general settings of a scenario.
//!
//! A library has its *own* settings, such as client-go's `RenewDeadline`. Its preset derives
//! Leaseline's *general* settings, such as `renew_deadline`, from them. A *holder* is a client
//! whose program requests the lock.

use super::Library;
use crate::scenario::program::takes_lock;
use crate::scenario::{Client, Scenario, Service};
use crate::sim::protocol::Ttl;
use crate::sim::setting::{SettingType as _, SettingValue};

impl From<Library> for Service {
    fn from(library: Library) -> Self {
        Self { system: library.preset.system, preset: Some(library), ..Self::default() }
    }
}

impl Service {
    /// Returns the preset's name for the general setting `key`, if the library has that setting.
    pub fn setting_name(&self, key: &str) -> Option<&'static str> {
        self.preset.as_ref()?.name_of(key)
    }
}

impl Scenario {
    /// Restates an edit in the library's terms. Each general setting that was unset `before` and
    /// now applies to every holder becomes a setting of the preset, if the library has such a
    /// setting. The values that the library derives from that setting change too, as they would in
    /// reality.
    ///
    /// Returns the library's settings that changed.
    pub fn fold_into_preset(&mut self, before: &Self) -> Vec<(&'static str, SettingValue)> {
        let mut changes: Vec<(&str, SettingValue)> = Vec::new();
        let Some(mut library) = self.service.preset.clone() else { return changes };
        let keys: Vec<_> = library.formulas().iter().map(|formula| formula.setting.key).collect();
        for key in keys {
            let Some(value) = self.shared_value(key) else { continue };
            let predates_edit = before.shared_value(key).is_some();
            if predates_edit {
                continue;
            }

            if library.general_value(key) != Some(value) {
                // If the library cannot express the value, it stays a general setting.
                let Some((name, changed)) = library.solve(key, value) else { continue };
                // One setting of a library can stand for several general settings. Changing it a
                // second time would undo the first change.
                if changes.iter().any(|(other, _)| *other == name) {
                    continue;
                }
                changes.extend(changed.get(name).map(|value| (name, value)));
                library = changed;
            }

            // The library now gives this value, so the general setting is redundant.
            self.clear_shared_value(key);
        }
        self.service.preset = Some(library);
        changes
    }

    /// Removes a general setting from the service and from every holder.
    fn clear_shared_value(&mut self, key: &str) {
        if key == "ttl" {
            self.service.ttl = None;
            return;
        }
        self.service.settings.retain(|(other, _)| *other != key);
        for holder in self.clients.iter_mut().filter(|client| client.acquires()) {
            holder.lease.clear(key);
        }
    }

    /// Returns the value of a general setting, if the service or every holder sets it explicitly.
    fn shared_value(&self, key: &str) -> Option<SettingValue> {
        if key == "ttl" {
            return self.service.ttl.map(Ttl::to_value);
        }
        if let Some(value) = self.service.explicit(key) {
            return Some(value);
        }
        let mut holders = self.clients.iter().filter(|client| client.acquires());
        let value = holders.next()?.lease.get(key)?;
        holders.all(|client| client.lease.get(key) == Some(value)).then_some(value)
    }
}

impl Library {
    /// Changes one setting so that the general setting `key` gets `value`. Returns the name of that
    /// setting and the changed library.
    fn solve(&self, key: &str, value: SettingValue) -> Option<(&'static str, Self)> {
        // Try the setting that stands for `key`, then every choice of every keyword setting.
        let direct = self.name_of(key).map(|name| (name, value.to_string()));
        let choices = self.preset.settings.iter().flat_map(|setting| {
            setting.choices.iter().map(|choice| (setting.name.as_str(), choice.clone()))
        });
        for (name, text) in direct.into_iter().chain(choices) {
            let mut changed = self.clone();
            if changed.set(name, &text).is_ok() && changed.general_value(key) == Some(value) {
                return Some((name, changed));
            }
        }
        None
    }
}

impl Client {
    /// Returns whether the client's program has a step that requests the lock.
    pub fn acquires(&self) -> bool {
        takes_lock(&self.steps)
    }
}

//! Rules for the lock service, its nodes and table-driven settings.

use crate::model::service::SystemSetting;
use crate::scenario::error::Path;
use crate::scenario::names::{NODE_NAMES, SERVICE};
use crate::scenario::validate::{MAX_NAME_CHARS, Validator, too_large};
use crate::scenario::{Node, PauseStart, Service, quoted};
use crate::sim::protocol::Ttl;
use crate::sim::setting::{Setting, SettingKind, SettingValue};
use crate::sim::time::Duration;

impl Validator<'_> {
    pub(super) fn check_service(&mut self, path: &Path<'_>, service: &Service) {
        self.check_positive(&path.key("ttl"), service.ttl.and_then(Ttl::duration));
        self.check_token(&path.key("first_token"), service.first_token);
        self.check_clock(&path.key("clock"), &service.clock);
        for SystemSetting { setting, .. } in service.system.settings {
            self.check_setting(path, setting, service.explicit(setting.key));
        }
        self.check_service_nodes(&path.key("nodes"), service);
        self.check_preset(path, service);
    }

    fn check_preset(&mut self, path: &Path<'_>, service: &Service) {
        let Some(library) = &service.preset else { return };
        let preset = library.preset;
        if preset.system != service.system {
            let expected = quoted(preset.system.keyword);
            let name = quoted(&preset.name);
            let found = quoted(service.system.keyword);
            let message = format!("must be {expected} for the preset {name} (found {found})");
            self.errors.add(path.key("system"), message);
        } else if let Some((name, message)) = library.with_ttl(service.effective_ttl()).error() {
            // An explicit `ttl` stands in for the library's own setting, so it gets the error.
            if service.ttl.is_some() && service.setting_name("ttl") == Some(name) {
                self.errors.add(path.key("ttl"), message);
            } else {
                self.errors.add(path.key("preset").key(name), message);
            }
        }
    }

    fn check_service_nodes(&mut self, path: &Path<'_>, service: &Service) {
        let count = service.nodes.len();
        let max = service.system.nodes.max.min(NODE_NAMES.len());
        if count > max {
            let title = service.system.title;
            let nodes = if max == 1 { "one node".to_owned() } else { format!("{max} nodes") };
            let message = format!("must have at most {nodes} for the {title} (found {count})");
            self.errors.add(path, message);
        }
        self.check_nodes(path, &service.nodes);
    }

    pub(super) fn check_nodes(&mut self, path: &Path<'_>, nodes: &[Node]) {
        for (i, node) in nodes.iter().enumerate() {
            let path = path.item(i);
            self.check_clock(&path.key("clock"), &node.clock);

            let pauses_path = path.key("pauses");
            self.check_throttling(&pauses_path, &node.pauses);
            for (n, pause) in node.pauses.iter().enumerate() {
                let path = pauses_path.item(n);
                self.check_pause_values(&path, pause);
                match &pause.start {
                    PauseStart::At(at) => self.check_instant(&path.key("at"), Some(*at)),
                    PauseStart::After(_) => {
                        let message = "is not allowed because a node has no steps; use \"at\"";
                        self.errors.add(path.key("after"), message);
                    }
                }
            }
        }
    }

    /// Checks that the named node exists.
    pub(super) fn check_node_name(&mut self, path: &Path<'_>, name: Option<&str>) {
        let Some(name) = name.filter(|name| self.names.node(name).is_none()) else { return };
        let known: Vec<&str> = self.names.nodes().collect();
        self.report_unknown(path, name, "node", &known);
    }

    /// Checks a value against the setting's declared range. `path` points to the enclosing object.
    pub(super) fn check_setting(
        &mut self,
        path: &Path<'_>,
        setting: &Setting,
        value: Option<SettingValue>,
    ) {
        let path = path.key(setting.key);
        match (setting.kind, value) {
            (SettingKind::Duration { allow_zero, .. }, Some(SettingValue::Duration(duration))) => {
                self.check_duration(&path, Some(duration));
                if duration == Duration::ZERO && !allow_zero {
                    self.errors.add(path, "must be longer than 0s (found \"0s\")");
                }
            }
            (SettingKind::Number(max), Some(SettingValue::Number(number))) if number > max => {
                self.errors.add(path, too_large(max, number));
            }
            _ => {}
        }
    }
}

/// Returns whether a character would make references ambiguous, or disturb the text around a name.
fn is_forbidden_in_name(c: char) -> bool {
    // Line and paragraph separators, and the controls that change the direction of text.
    let is_layout_control = matches!(c, '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    c == '#' || c.is_control() || is_layout_control || matches!(c, '\u{fffe}' | '\u{ffff}')
}

/// Returns an error message if `name` is not a valid process name.
pub(super) fn name_error(name: &str) -> Option<String> {
    let found = quoted(name);
    if name.is_empty() {
        return Some("must not be empty".to_owned());
    }
    if name.trim() != name {
        return Some(format!("must not start or end with a space (found {found})"));
    }
    if name.contains(is_forbidden_in_name) {
        return Some(format!(
            "may contain any text except control characters and \"#\", which numbers messages as \
             in \"A.write#1\" (found {found})"
        ));
    }
    let char_count = name.chars().count();
    if char_count > MAX_NAME_CHARS {
        return Some(format!("must have at most {MAX_NAME_CHARS} characters (found {char_count})"));
    }
    let message = "must not be \"service\", which is reserved for the lock service";
    (name == SERVICE).then(|| message.to_owned())
}

//! Replaces former names with the current ones, so that old files and links keep working.

use serde_json::{Map, Value};

/// The former and the current name of each renamed lease setting.
const LEASE_KEYS: [(&str, &str); 10] = [
    ("doubts_after", "doubt_timeout"),
    ("judges_by", "takeover_ttl"),
    ("learns_of_loss", "loss_detection"),
    ("looks_every", "poll_interval"),
    ("overtime", "grace_period"),
    ("reconnects_after", "reconnect_timeout"),
    ("renew_as", "renewal_mode"),
    ("renew_retry", "renewal_timeout"),
    ("renews_for", "renewal_window"),
    ("stop_after", "stop_delay"),
];

/// The former and the current id of each renamed finding.
const FINDINGS: [(&str, &str); 7] = [
    ("held-by-a-stuck-worker", "stuck-holder"),
    ("held-by-the-dead", "orphaned-lock"),
    ("held-without-knowing", "unaware-holder"),
    ("lease-came-back", "lease-resurrected"),
    ("rightful-write-refused", "valid-write-rejected"),
    ("run-cut-short", "run-truncated"),
    ("write-swallowed", "key-collision"),
];

/// The former and the current name of each renamed metric.
const METRICS: [(&str, &str); 1] = [("rightful_writes_refused", "valid_writes_rejected")];

/// Returns the current name, if `name` is one of the former ones.
fn current(names: &[(&str, &'static str)], name: &str) -> Option<&'static str> {
    names.iter().find(|(former, _)| *former == name).map(|(_, current)| *current)
}

/// Upgrades a file, including its variants, its lesson and their JSON Pointers.
pub(super) fn upgrade(file: &mut Value) {
    visit(file, "");
}

/// Upgrades a value. `place` is its key, or the JSON Pointer at which it will be put. A name is
/// replaced only in its proper place, because users can give anything the name "overtime".
fn visit(value: &mut Value, place: &str) {
    let key = place.rsplit('/').next().unwrap_or(place);
    match value {
        Value::String(text) => {
            let upgraded = match key {
                // The lists of findings in an expectation.
                "has" | "lacks" => current(&FINDINGS, text).map(str::to_owned),
                // The keys of patches, controls and lessons that hold JSON Pointers.
                "path" | "from" | "keep" | "change" => upgraded_pointer(text),
                _ => None,
            };
            if let Some(upgraded) = upgraded {
                *text = upgraded;
            }
        }
        Value::Array(items) => items.iter_mut().for_each(|item| visit(item, place)),
        Value::Object(map) => {
            rename_keys(map, |name| match key {
                "lease" => current(&LEASE_KEYS, name).map(str::to_owned),
                "expect" | "run" => current(&METRICS, name).map(str::to_owned),
                // A lesson's changes use JSON Pointers as keys.
                _ => upgraded_pointer(name),
            });

            // A patch or a control puts its values at its `path`, and so do a control's options.
            let path = map.get("path").and_then(Value::as_str).unwrap_or(place).to_owned();
            for (name, child) in map {
                let is_payload = matches!(name.as_str(), "value" | "options");
                visit(child, if is_payload { &path } else { name });
            }
        }
        _ => {}
    }
}

/// Returns the current form of a JSON Pointer to a renamed lease setting.
fn upgraded_pointer(pointer: &str) -> Option<String> {
    let (parent, key) = pointer.rsplit_once("/lease/")?;
    Some(format!("{parent}/lease/{}", current(&LEASE_KEYS, key)?))
}

/// Renames keys in place. A key whose new name is taken stays, and is reported as unknown later.
fn rename_keys(map: &mut Map<String, Value>, new_name: impl Fn(&str) -> Option<String>) {
    // Most objects have nothing to rename, so avoid copying their keys.
    if map.keys().all(|name| new_name(name).is_none()) {
        return;
    }
    let names: Vec<String> = map.keys().cloned().collect();
    for (index, former) in names.iter().enumerate() {
        if let Some(current) = new_name(former)
            && !map.contains_key(&current)
            && let Some(value) = map.shift_remove(former)
        {
            map.shift_insert(index, current, value);
        }
    }
}

#[cfg(test)]
mod tests {
    use base64::Engine as _;
    use base64::engine::general_purpose::URL_SAFE_NO_PAD;
    use miniz_oxide::deflate::compress_to_vec;
    use serde_json::json;

    use super::*;
    use crate::scenario::{Document, link};

    /// Returns a file that uses a setting in every place where one can be named.
    fn file(key: &str, finding: &str, metric: &str) -> Value {
        let pointer = format!("/clients/0/lease/{key}");
        json!({
            "leaseline": 1,
            "clients": [
                { "name": "overtime", "lease": { key: "1s" }, "steps": [{ "acquire": {} }] },
            ],
            "expect": { "findings": { "lacks": [finding] }, metric: 0 },
            "variants": {
                "overtime": { "patch": [{ "op": "replace", "path": pointer, "value": "2s" }] },
                "whole": { "patch": [
                    { "op": "add", "path": "/clients/0/lease", "value": { key: "3s" } },
                ] },
            },
            "lesson": { "steps": [{
                "say": "Try it.",
                "set": { &pointer: "4s" },
                "task": {
                    "expect": { metric: 0 },
                    "controls": [{ "path": pointer, "min": "1s", "max": "9s" }],
                    "answer": { "/clients/0/lease": { key: "5s" } },
                },
            }] },
        })
    }

    #[test]
    fn former_names_are_replaced_wherever_they_are_names_of_the_format() {
        let (former_metric, metric) = METRICS[0];
        // There are fewer findings than lease settings, so reuse them to cover both lists.
        let findings = FINDINGS.into_iter().cycle();
        for ((former_key, key), (former_id, id)) in LEASE_KEYS.into_iter().zip(findings) {
            let mut old = file(former_key, former_id, former_metric);
            upgrade(&mut old);
            assert_eq!(old.to_string(), file(key, id, metric).to_string());
        }
    }

    #[test]
    fn an_old_file_and_its_link_open_like_a_new_one() {
        let old = file("overtime", "held-by-the-dead", "rightful_writes_refused");
        let new = file("grace_period", "orphaned-lock", "valid_writes_rejected");
        let expected = Document::from_value(new).unwrap();
        assert_eq!(Document::parse(&old.to_string()).unwrap(), expected);

        // `link::encode` would print the current names, so build the link by hand.
        let compression_level = 6;
        let deflated = compress_to_vec(old.to_string().as_bytes(), compression_level);
        let old_link = format!("#1.{}", URL_SAFE_NO_PAD.encode(deflated));
        assert_eq!(link::decode(&old_link).unwrap(), expected);
    }

    #[test]
    fn every_current_name_exists() {
        use crate::check::FindingId;
        use crate::sim::protocol::LeaseOverrides;
        use crate::sim::setting::Keyword as _;

        assert!(LEASE_KEYS.iter().all(|(_, key)| LeaseOverrides::KEYS.contains(key)));
        assert!(FINDINGS.iter().all(|(_, id)| FindingId::from_keyword(id).is_some()));
    }
}

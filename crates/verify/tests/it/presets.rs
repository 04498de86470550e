//! Tests the preset files and their translation into general settings.

use leaseline_engine::run::compile;
use leaseline_engine::scenario::{CodeBlock, Preset, PresetSetting, print};
use leaseline_engine::sim::protocol::{LeaseOverrides, OnDoubt, Ttl};
use leaseline_engine::sim::setting::SettingValue;
use leaseline_engine::sim::time::Duration;
use leaseline_engine::{Document, Errors, Scenario};
use leaseline_verify::advice::{NO_SEARCH, changes};
use leaseline_verify::conformance::pauses::{BillingTrial, PauseResult, PauseTrial};
use leaseline_verify::conformance::{TemplateCheck, TemplateResult};
use leaseline_verify::files;
use serde_json::{Value, json};

use crate::availability::openshift;
use crate::documents::{assert_up_to_date, replace_section, wrap};

/// Parses a scenario in which two clients of `service` each write once.
fn parse(service: &Value) -> Result<Scenario, Errors> {
    let clients = ["A", "B"].map(|name| {
        let steps =
            json!([{ "acquire": {} }, { "work": "1s" }, { "write": name }, { "release": {} }]);
        json!({ "name": name, "steps": steps })
    });
    let resources = json!([{ "name": "storage" }]);
    let file =
        json!({ "leaseline": 1, "service": service, "resources": resources, "clients": clients });
    Document::from_value(file).map(|document| document.scenario)
}

fn with_preset(preset: &Value) -> Scenario {
    parse(&json!({ "preset": preset })).unwrap_or_else(|errors| panic!("{preset}: {errors}"))
}

/// Returns the first client's lease settings, with all defaults filled in.
fn lease(scenario: &Scenario) -> LeaseOverrides {
    compile(scenario).expect("a valid scenario").plan.clients[0].lease.into()
}

/// Returns the compiled plan in a form that can be compared.
fn plan_text(scenario: &Scenario) -> String {
    format!("{:?}", compile(scenario).expect("a valid scenario").plan)
}

fn warnings(scenario: &Scenario) -> String {
    let warnings = compile(scenario).expect("a valid scenario").warnings;
    Vec::from_iter(warnings.iter().map(ToString::to_string)).join("\n")
}

#[test]
fn every_file_is_listed_under_its_name() {
    let mut listed: Vec<_> =
        Preset::names().iter().map(|name| format!("crates/engine/presets/{name}.json")).collect();
    listed.push("crates/engine/presets/presets.in".to_owned());
    listed.sort();
    assert_eq!(listed, files::walk("crates/engine/presets"));
}

/// Returns the preset with the values that the library needs before it accepts `setting`.
fn prerequisites(preset: &Preset, setting: &PresetSetting) -> Value {
    match (preset.name.as_str(), setting.name.as_str()) {
        ("redis-py", "reacquire") => json!({ "name": preset.name, "timeout": "30s" }),
        _ => json!({ "name": preset.name }),
    }
}

/// Returns the preset `base` with a valid value for `setting` that is not the default.
fn with_other_value(base: &Value, setting: &'static PresetSetting) -> Scenario {
    // A setting without choices accepts at least one of the extra values.
    let mut values = setting.choices.iter().map(String::as_str).chain(["7s", "40s", "2m", "7"]);
    let is_granted = |scenario: &Scenario| !warnings(scenario).contains("the server changes it");
    let scenario = values.find_map(|value| {
        let mut service = json!({ "preset": base });
        service["preset"][&setting.name] = json!(value);
        parse(&service).ok().filter(|scenario| value != setting.default && is_granted(scenario))
    });
    scenario.unwrap_or_else(|| panic!("no valid value for {}", setting.name))
}

#[test]
fn every_setting_takes_effect_or_is_reported_as_not_modeled() {
    for preset in Preset::all() {
        assert_eq!(warnings(&with_preset(&json!(preset.name))), "", "{preset:?}");
        for setting in &preset.settings {
            let base = prerequisites(preset, setting);
            let changed = with_other_value(&base, setting);

            // A setting that does not change the plan must be declared as not modeled.
            if plan_text(&changed) == plan_text(&with_preset(&base)) {
                assert!(warnings(&changed).contains("has no effect"), "{}", setting.name);
                assert!(preset.not_modeled.contains(&setting.name), "{}", setting.name);
            }
            assert_eq!(Document::from_value(print(&changed)).unwrap().scenario, changed);

            // A preset computes lease settings with formulas. Each result must reach the client,
            // which it would not if it had the wrong type.
            let actual = lease(&changed);
            for key in LeaseOverrides::KEYS {
                let wanted = changed.service.preset_value(key);
                assert!(wanted.is_none() || wanted == actual.get(key), "{preset:?}: {key}");
            }
        }
    }
}

/// Renders the templates of a scenario's preset.
fn configuration(scenario: &Scenario) -> Vec<CodeBlock> {
    let blocks = scenario.service.preset.as_ref().expect("a preset").configuration(&[]);
    assert!(!blocks.is_empty(), "{:?} has no template", scenario.service.preset);
    for CodeBlock { code, .. } in &blocks {
        // A comment may use the word.
        let mut statements = code.lines().flat_map(|line| line.split("# ").next());
        assert!(!code.contains("{{") && !statements.any(|text| text.contains("never")), "{code}");
    }
    blocks
}

#[test]
fn every_setting_changes_the_code_of_the_templates() {
    for preset in Preset::all() {
        configuration(&with_preset(&json!(preset.name)));
        for setting in &preset.settings {
            let mut base = prerequisites(preset, setting);
            // The group's timeout applies only under the new protocol.
            if setting.name == "consumer.session.timeout.ms" {
                base["group.protocol"] = json!("consumer");
            }
            assert_ne!(
                configuration(&with_other_value(&base, setting)),
                configuration(&with_preset(&base)),
                "{preset:?}: {}",
                setting.name
            );
        }
    }
}

#[test]
fn the_templates_are_those_that_were_run() {
    let results = TemplateResult::load_all();
    let checks = TemplateCheck::load_all();
    for check @ TemplateCheck { name, .. } in &checks {
        assert_eq!(
            results.get(name).map(|result| &result.fingerprint),
            Some(&check.fingerprint()),
            "run `./dev conformance templates {name}`"
        );
    }
    assert_eq!(results.len(), checks.len(), "a result has no check");
    for preset in Preset::all() {
        assert!(results.contains_key(&preset.name), "{} has no check", preset.name);
    }
}

#[test]
fn the_code_in_the_reports_is_that_which_survived_real_pauses() {
    let results = PauseResult::load_all();
    for trial in PauseTrial::ALL {
        let result = &results[trial.name];
        assert_eq!(
            result.fingerprint,
            trial.code().fingerprint(),
            "run `./dev conformance pauses`"
        );
        assert!(trial.is_passed_by(result), "{result:?}");
    }
    assert_eq!(BillingTrial::recorded(), BillingTrial::from_report().predicted());
}

#[test]
fn a_real_setting_that_is_not_simulated_is_kept_with_a_warning() {
    for preset in Preset::all() {
        for name in &preset.ignored_settings {
            let scenario = with_preset(&json!({ "name": preset.name, name: 3 }));
            assert!(
                scenario.run().unwrap().warnings.iter().any(|it| it.path.contains(name)),
                "{name}"
            );
            assert_eq!(json!(scenario)["service"]["preset"][name], "3");
            assert!(
                leaseline_engine::scenario::Library::new(preset)
                    .set(&format!("{name}x"), "3")
                    .is_err()
            );
        }
    }
}

#[test]
fn settings_are_accepted_as_people_write_them() {
    for (written, canonical) in [
        (
            json!({ "name": "client-go", "--leader-elect-lease-duration": "1 min" }),
            json!({ "name": "client-go", "LeaseDuration": "60s" }),
        ),
        (
            json!({ "name": "shedlock", "defaultLockAtLeastFor": "5s", "lock-at-most-for": "1d" }),
            json!({ "name": "shedlock", "lockAtLeastFor": "5s", "lockAtMostFor": "24h" }),
        ),
        (
            json!({
                "name": "curator",
                "connectionStateErrorPolicy": "SessionConnectionStateErrorPolicy",
            }),
            json!({ "name": "curator", "connectionStateErrorPolicy": "session" }),
        ),
    ] {
        assert_eq!(with_preset(&written), with_preset(&canonical));
    }
}

#[test]
fn every_name_of_a_setting_finds_that_setting() {
    for preset in Preset::all() {
        for setting in &preset.settings {
            for name in setting.aliases.iter().chain([&setting.name]) {
                let found = preset.find_setting(name).map(|found| &found.name);
                assert_eq!(found, Some(&setting.name), "{preset:?}: {name}");
            }
        }
    }
}

#[test]
fn extreme_values_round_trip_or_give_an_error_at_the_preset() {
    for preset in Preset::all() {
        for setting in &preset.settings {
            for value in
                [json!(0), json!(-1), json!(u64::MAX), json!("720h"), json!("never"), json!([])]
            {
                match parse(&json!({ "preset": { "name": preset.name, &setting.name: value } })) {
                    Ok(scenario) => drop(Document::from_value(print(&scenario)).unwrap()),
                    Err(errors) => {
                        assert!(errors.0[0].path.starts_with("service.preset"), "{errors}")
                    }
                }
            }
        }
    }
}

#[test]
fn derived_values_follow_the_librarys_settings() {
    struct Case {
        preset: Value,
        /// A general lease setting.
        key: &'static str,
        expected: &'static str,
    }

    let cases = [
        Case { preset: openshift("client-go"), key: "retry_jitter", expected: "31.2s" },
        Case { preset: openshift("client-go"), key: "request_timeout", expected: "53.5s" },
        Case {
            preset: json!({ "name": "client-go", "RenewDeadline": 1.5, "RetryPeriod": 1 }),
            key: "request_timeout",
            expected: "1s",
        },
        Case {
            preset: json!({ "name": "redisson", "lockWatchdogTimeout": 9000 }),
            key: "renew_every",
            expected: "3s",
        },
        Case {
            preset: json!({ "name": "redisson", "leaseTime": "30s" }),
            key: "renew_every",
            expected: "never",
        },
        // The server limits the session to 20 ticks.
        Case {
            preset: json!({ "name": "curator", "sessionTimeoutMs": "5m" }),
            key: "grace_period",
            expected: "40s",
        },
    ];

    for Case { preset, key, expected } in cases {
        assert_eq!(
            lease(&with_preset(&preset)).get(key).unwrap().to_string(),
            expected,
            "{preset}"
        );
    }
}

#[test]
fn errors_and_warnings_use_the_librarys_names_and_rules() {
    let messages = [
        json!({ "preset": "clientgo" }),
        json!({ "preset": { "LeaseDuration": "8s" } }),
        json!({ "preset": "client-go", "system": "redis" }),
        json!({ "preset": "client-go", "ttl": "8s" }),
        json!({ "preset": { "name": "client-go", "LeaseDuraton": "8s" } }),
        json!({ "preset": { "name": "client-go", "LeaseDuration": "8s" } }),
        json!({ "preset": { "name": "client-go", "LeaseDuration": "20s" }, "ttl": "30s" }),
        json!({ "preset": { "name": "client-go", "RetryPeriod": "9s" } }),
        json!({ "preset": { "name": "patroni", "ttl": 25 } }),
        json!({ "preset": { "name": "consul-session", "SessionTTL": "5s" } }),
        json!({ "preset": { "name": "consul-session", "LockDelay": "5m" } }),
        json!({ "preset": { "name": "curator", "tickTime": 2000 } }),
        json!({ "preset": { "name": "kafka-consumer", "heartbeat.interval.ms": 45000 } }),
        json!({ "preset": { "name": "shedlock", "lockAtLeastFor": "1h", "usingDbTime": true } }),
        json!({ "preset": { "name": "redis-py", "sleep": 0 } }),
        json!({ "preset": { "name": "redis-py", "reacquire": "5s" } }),
        json!({ "preset": { "name": "curator", "maxSessionTimeout": 5000 } }),
        json!({ "preset": { "name": "sqs", "VisibilityTimeout": 1.5 } }),
    ]
    .map(|service| {
        parse(&service).map_or_else(|errors| errors.to_string(), |valid| warnings(&valid))
    });
    insta::assert_snapshot!(messages.join("\n"));
}

#[test]
fn an_edit_becomes_a_library_setting_once_it_applies_to_every_holder() {
    // `fold_into_preset` turns the edits since `before` into settings of the library, and returns
    // those settings.
    let before = with_preset(&json!("curator"));
    let mut edited = before.clone();
    edited.clients[0].lease.on_doubt = Some(OnDoubt::Ignore);
    assert_eq!(edited.fold_into_preset(&before), []);

    edited.clients[1].lease.on_doubt = Some(OnDoubt::Ignore);
    edited.set_ttl(Ttl::After(Duration::from_seconds(30)));
    assert_eq!(edited.clone().fold_into_preset(&edited), [], "the author's own overrides stay");

    edited.fold_into_preset(&before);
    let expected = json!({
        "name": "curator",
        "sessionTimeoutMs": 30000,
        "connectionStateErrorPolicy": "session",
    });
    assert_eq!(edited, with_preset(&expected));
}

#[test]
fn remedies_use_the_librarys_names() {
    let remedies = changes(&with_preset(&json!("redisson")), NO_SEARCH);
    let longer = remedies.iter().find(|remedy| remedy.id == "longer-ttl").unwrap();
    assert!(longer.title.starts_with("Raise `lockWatchdogTimeout`"), "{}", longer.title);
    let expected = with_preset(&json!({ "name": "redisson", "lockWatchdogTimeout": "2m" }));
    assert_eq!(longer.scenario.service, expected.service);
}

#[test]
fn the_reference_is_up_to_date() {
    const FILE: &str = "docs/reference/presets.md";
    let sections: Vec<_> = Preset::all().iter().map(section).collect();
    assert_up_to_date(FILE, &replace_section(&files::read(FILE), "presets", &sections.join("\n")));
}

/// Renders a preset's section of the reference.
fn section(preset: &'static Preset) -> String {
    let Preset { name, title, version, source, summary, not_modeled, .. } = preset;
    let url = source.url.as_ref().expect("a preset links to its source");
    let mut text = format!("### {title} (`{name}`)\n\n{}\n\n", wrap(summary));
    text += "| Setting | Meaning | Default | Unit |\n|---|---|---|---|\n";
    for setting @ PresetSetting { name, description, default, unit, .. } in &preset.settings {
        let is_time =
            matches!(setting.default_value(), SettingValue::Duration(_) | SettingValue::Never);
        let unit = if is_time { unit.as_deref().unwrap_or("s") } else { "" };
        text += &format!("| `{name}` | {description} | `{default}` | {unit} |\n");
    }

    let formulas = |sets: &[(String, String)]| {
        sets.iter()
            .map(|(key, formula)| format!("`{key} = {formula}`"))
            .collect::<Vec<_>>()
            .join(", ")
    };
    text += &format!("\n- Sets {} on `{}`.\n", formulas(&preset.sets), preset.system.keyword);
    for case in &preset.cases {
        text += &format!("- If `{}`, sets {}.\n", case.when, formulas(&case.sets));
    }
    for rule in &preset.rules {
        let condition = rule.when.as_ref().map(|when| format!(" if `{when}`")).unwrap_or_default();
        text += &format!("- Requires `{}`{condition}.\n", rule.requires);
    }
    text + &format!(
        "- Not modeled: {not_modeled}\n- Source: [{}]({url}), {version}.\n",
        source.label
    )
}

#[test]
fn values_can_use_the_librarys_notation() {
    struct Case {
        preset: &'static str,
        key: &'static str,
        /// The value as the library writes it.
        theirs: &'static str,
        /// The same value in the scenario format.
        ours: &'static str,
    }

    let cases = [
        Case { preset: "shedlock", key: "lockAtMostFor", theirs: "PT1M30S", ours: "90s" },
        Case { preset: "redis-py", key: "timeout", theirs: "None", ours: "never" },
        Case { preset: "redisson", key: "leaseTime", theirs: "-1", ours: "never" },
        Case { preset: "node-redlock", key: "retryCount", theirs: "-1", ours: "never" },
    ];

    for Case { preset, key, theirs, ours } in cases {
        let with = |value| with_preset(&json!({ "name": preset, key: value }));
        assert_eq!(with(theirs), with(ours));
    }
}

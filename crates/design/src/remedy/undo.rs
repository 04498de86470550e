//! Undoes the setting that the headline of the user's own run blames.

use leaseline_analysis::Analyze as _;
use leaseline_analysis::cause::{BlamedSetting, blamed_setting};
use leaseline_engine::scenario::defaults::lease_settings;
use leaseline_engine::sim::protocol::LeaseOverrides;
use leaseline_engine::{Scenario, Verdict};

use crate::remedy::editor::{Editor, holders};

/// The identifier of [`undo_blamed_setting`].
pub(super) const ID: &str = "undo-setting";

/// Returns the identifiers of the changes that may undo the setting `key`, best first.
pub(super) fn remedies_for(key: &str) -> impl Iterator<Item = &'static str> {
    let specific: &[_] = match key {
        "after_restart" => &["forget-lease"],
        "auto_release" => &["no-auto-release"],
        "clock" => &["server-clock"],
        "connects_to" => &["one-server"],
        "fence_on" => &["fence-reads"],
        "grace_period" => &["shorter-deadline"],
        "identity" => &["own-identity"],
        "in_flight" | "loss_detection" | "on_denied_renewal" | "on_loss" => &[ID, "cancel"],
        "reads" => &["read-index"],
        "release_checks" => &["release-own"],
        "renew_deadline" => &["longer-deadline"],
        "renew_every" => &["renew-more-often"],
        "renewal_mode" => &["renew-own"],
        "renewed_by" => &["renew-in-background"],
        "renews_until" => &["stop-renewing"],
        "request_timeout" => &["add-timeout", "shorter-timeout"],
        "retention" => &["keep-keys"],
        "without" => &["check-each-read", "every-rule"],
        _ => &[],
    };
    specific.iter().copied().chain([ID, "reset-option"])
}

/// Gives the blamed setting the value with which a rerun avoided the problem.
pub(super) fn undo_blamed_setting(editor: &mut Editor<'_>) -> Option<String> {
    let original = editor.original;
    let BlamedSetting { key, repaired } = blamed_setting(&original.explain().ok()?)?;
    if repaired.service != original.service {
        editor.scenario.service = repaired.service;
        return Some(format!("Leave `{key}` at its default"));
    }

    let value_in =
        |lease: &LeaseOverrides| LeaseOverrides::from(lease_settings(original, lease)).get(key);
    let (old, new) =
        original.clients.iter().zip(&repaired.clients).find(|(old, new)| old != new)?;
    let safer = new.lease.get(key)?;
    // Any client with the same value can do the same harm.
    for client in holders(editor.scenario) {
        if value_in(&client.lease) == value_in(&old.lease) {
            client.lease.set(key, safer);
        }
    }

    let title = match (key, safer.to_string().as_str()) {
        ("counted_from", _) => "Count the deadline from the request that succeeded",
        ("deadline_clock", _) => "Measure the deadline with a monotonic clock",
        ("grace_period", _) => "Drop the grace period",
        ("in_flight", _) => "Cancel the work in progress when the lease is lost",
        ("local_check", _) => "Read the clock when checking the lease",
        ("loss_detection", "deadline") => "Stop when no renewal has succeeded in time",
        ("loss_detection", _) => "Watch for the loss of the lease",
        ("on_denied_renewal", _) => "Treat a denied renewal as a lost lease",
        ("on_doubt", "ignore") => "Keep working while the session is only suspended",
        ("on_doubt", _) => "Stop working while the lease is in doubt",
        ("on_loss", _) => "Stop working when the lease is lost",
        ("poll_interval", _) => "Watch the deadline with a timer, instead of polling",
        ("release_checks", _) => "Release only the client's own grant",
        ("renewed_by", "worker") => "Renew from the thread that does the work",
        ("safety_margin", _) => "Drop the safety margin",
        ("stop_delay", _) => "Stop without delay when the lease is lost",
        ("takeover_ttl", _) => "Judge a lease by its holder's TTL",
        _ => return None,
    };
    Some(title.to_owned())
}

/// Resets an option of the library without which the run does no harm. The blamed setting may be
/// fixed in the library, and matter only because of that option.
pub(super) fn reset_option(editor: &mut Editor<'_>) -> Option<String> {
    let does_harm = |it: &Scenario| it.run().map(|run| run.report.verdict == Verdict::Harmful);
    let original = editor.original;
    let library = original.service.preset.as_ref().filter(|_| does_harm(original) == Ok(true))?;
    let mut options = library.preset.settings.iter().filter(|it| !it.choices.is_empty());
    options.find_map(|option| {
        let mut reset = library.clone();
        reset.replace(&option.name, None);
        editor.scenario.service.preset = Some(reset);
        let title = format!("Set `{}` back to `{}`", option.name, option.default);
        (does_harm(editor.scenario) == Ok(false)).then_some(title)
    })
}

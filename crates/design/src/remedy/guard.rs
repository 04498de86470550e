//! Remedies that add a check to a resource, or supply something that a check relies on.
//!
//! Each remedy edits the scenario in an [`Editor`] and returns its title for the user, or returns
//! `None` if it does not apply. The caller then discards the edit, so a remedy may give up halfway.
//!
//! A write is *blind* if its value does not depend on an earlier read. The *vocabulary* holds the
//! lock service's own terms and settings.

use std::collections::{BTreeMap, BTreeSet};
use std::iter;

use leaseline_analysis::Analyze as _;
use leaseline_analysis::guarantee::Breach;
use leaseline_engine::model::client::{Else, TokenChoice};
use leaseline_engine::model::resource::{Check, ResourceKind};
use leaseline_engine::model::service::Vocabulary;
use leaseline_engine::run::compile;
use leaseline_engine::scenario::{
    Action, Client, FenceOn, Resource, Scenario, ServedBy, Step, Write, WriteElse,
};
use leaseline_engine::trace::describe::leading_name;
use leaseline_engine::trace::{AdditionInfo, WriteStep};
use leaseline_engine::verdict::FindingId;

use crate::remedy::editor::{
    Editor, Target, all_steps, any_step, checks, holders, is_acquire, is_blind, remove_checks,
    uses_lock,
};

/// Describes what a check makes a resource do, or returns `None` if it offers no protection.
pub(super) fn check_title(
    resource: &Resource,
    check: Check,
    vocabulary: Vocabulary,
) -> Option<String> {
    let phrase = match check {
        Check::Token | Check::TokenOneWriter => "checks the token",
        Check::Version => &format!("compares the {} that the writer read", vocabulary.version),
        Check::IdempotencyKey => "detects duplicates by idempotency key",
        Check::LockKey => "accepts writes only from the lock holder",
        Check::None | Check::External | Check::TokenEqual => return None,
    };
    Some(format!("{} {phrase}", leading_name(&resource.name)))
}

/// Adds a check to the resource and returns `title`, or `None` if it already has that check.
pub(super) fn add_check(editor: &mut Editor<'_>, check: Check, title: String) -> Option<String> {
    // A token check that blocks clients would still block them after the new check is added.
    // A key can take its place only where duplicates are the only harm.
    let can_replace =
        check != Check::IdempotencyKey || editor.kind() == Some(ResourceKind::Effects);
    let replaces_token = editor.is_blocked && editor.checks_tokens() && can_replace;
    let resource = editor.resource()?;
    if checks(resource).contains(&check) {
        return None;
    }

    if replaces_token {
        remove_checks(resource, Check::compares_tokens);
    }
    let kept = checks(resource).iter().copied().filter(|check| !check.is_noop());
    resource.check = Some(kept.chain([check]).collect::<Vec<_>>().into());
    Some(if replaces_token { format!("{title}, instead of checking the token") } else { title })
}

/// Makes the resource check a fencing token, if the lock service issues one.
pub(super) fn check_token(editor: &mut Editor<'_>) -> Option<String> {
    let token = editor.vocabulary().token?;
    if !editor.can_add_checks() || !uses_lock(editor.scenario) || editor.checks_tokens() {
        return None;
    }

    let reads_first = editor.writes().iter().any(|write| !is_blind(write));
    let requests = if reads_first { "read and write" } else { "write" };
    let title = format!("Send a fencing token with every {requests}{}", editor.destination());
    let title = add_check(editor, Check::Token, title)?;
    // A token on writes alone does not reveal that the read before the write is stale.
    fence_reads(editor);
    editor.scenario.service.configure(token.settings);

    editor.note = token.name.map(|name| format!("Use {name}."));
    Some(title)
}

/// Switches an existing token check to the lock service's recommended source of tokens.
pub(super) fn use_best_token(editor: &mut Editor<'_>) -> Option<String> {
    let token = editor.vocabulary().token.filter(|_| editor.checks_tokens())?;
    let name = token.name?;
    editor.scenario.service.configure(token.settings).then(|| format!("Use {name} as the token"))
}

/// Extends a token check to reads, if any write depends on a read.
pub(super) fn fence_reads(editor: &mut Editor<'_>) -> Option<String> {
    if !editor.checks_tokens() || editor.writes().iter().all(|write| is_blind(write)) {
        return None;
    }
    let old = editor.resource()?.fence_on.replace(FenceOn::ReadsAndWrites);
    (old != Some(FenceOn::ReadsAndWrites)).then(|| "Check the token on reads too".to_owned())
}

/// Replaces a check for an equal token, which locks out every later holder.
pub(super) fn accept_newer_tokens(editor: &mut Editor<'_>) -> Option<String> {
    let resource =
        editor.resource().filter(|resource| checks(resource).contains(&Check::TokenEqual))?;
    let relax = |check| if check == Check::TokenEqual { Check::Token } else { check };
    resource.check = Some(checks(resource).iter().copied().map(relax).collect::<Vec<_>>().into());
    Some(format!("Have {} accept newer tokens too", resource.name))
}

/// Adds a version check, if every write already depends on a read.
pub(super) fn compare_and_set(editor: &mut Editor<'_>) -> Option<String> {
    if !editor.can_add_checks() || editor.writes().iter().any(|write| is_blind(write)) {
        return None;
    }
    add_version_check(editor)
}

fn add_version_check(editor: &mut Editor<'_>) -> Option<String> {
    let version = editor.vocabulary().version;
    let title = format!("Write{} with the {version} that you read", editor.destination());
    editor.note = Some("The target rejects the write if anyone wrote in between.".to_owned());
    add_check(editor, Check::Version, title)
}

/// Applies compare-and-set to blind writes. The check alone would not protect them, because a
/// former holder can read the current version and then write its old value.
pub(super) fn rewrite_for_compare_and_set(editor: &mut Editor<'_>) -> Option<String> {
    const REWRITE: &str = "Compute every write from a read";
    if !editor.can_add_checks() {
        return None;
    }
    let had_blind_writes = editor.target()?.base_writes_on_reads(editor.scenario);
    if !had_blind_writes {
        return None;
    }
    Some(match add_version_check(editor) {
        Some(check_title) => format!("{REWRITE}. {check_title}"),
        None => REWRITE.to_owned(),
    })
}

/// Moves the data into the lock service's own store, where a write can check the lock atomically.
pub(super) fn keep_in_lock_store(editor: &mut Editor<'_>) -> Option<String> {
    let has_store = editor.scenario.service.system.supports_lock_key;
    if !has_store || !editor.can_add_checks() || !uses_lock(editor.scenario) {
        return None;
    }
    let vocabulary = editor.vocabulary();
    let is_reconfigured = editor.scenario.service.configure(vocabulary.own_store_settings);
    let title = vocabulary.own_store_advice.to_owned();
    // If the resource already has the check, stricter settings alone are a remedy too.
    add_check(editor, Check::LockKey, title.clone()).or(is_reconfigured.then_some(title))
}

/// Makes the resource apply each piece of work once, by checking idempotency keys.
pub(super) fn use_idempotency_keys(editor: &mut Editor<'_>) -> Option<String> {
    let kind = editor.kind()?;
    let checks_keys = checks(editor.resource()?).contains(&Check::IdempotencyKey);
    if kind == ResourceKind::Register && editor.additions_need_keys() {
        return key_additions(editor);
    }

    let must_happen_once = match kind {
        ResourceKind::Effects => true,
        // A key on a log entry declares that a second copy of the entry is harmful.
        ResourceKind::Log => editor.writes().iter().any(|write| write.idempotency_key.is_some()),
        ResourceKind::Register => false,
    };
    if !checks_keys && !must_happen_once {
        return None;
    }

    if !has_usable_keys(editor, kind) {
        return key_by_value(editor);
    }
    // Only the check can be missing.
    let title =
        format!("Have {} detect duplicates by their idempotency key", editor.resource()?.name);
    add_check(editor, Check::IdempotencyKey, title)
}

/// Returns whether every write has a key that stands for one piece of work, and no value is sent
/// under two keys.
fn has_usable_keys(editor: &mut Editor<'_>, kind: ResourceKind) -> bool {
    let has_coarse_key = editor.has_coarse_key();
    let writes = editor.writes();
    let usage = KeyUsage::of(&writes);

    let keys_name_work = match kind {
        // A write without a key, or a key with two values, would make for an extra pair.
        ResourceKind::Register => usage.key_count == usage.pair_count,
        // On effects and logs, clients may send different values for the work that a key names.
        ResourceKind::Effects | ResourceKind::Log => {
            !has_coarse_key && writes.iter().all(|write| write.idempotency_key.is_some())
        }
    };
    let has_one_key_per_value = usage.value_count == usage.pair_count;
    keys_name_work && has_one_key_per_value
}

/// Uses the value of each write as its idempotency key, and has the resource check the keys.
fn key_by_value(editor: &mut Editor<'_>) -> Option<String> {
    let writes = editor.writes();
    // An addition has no value that could name the work.
    if writes.iter().any(|write| write.value.is_empty()) {
        return None;
    }
    for write in writes {
        write.idempotency_key = Some(write.value.clone());
    }

    let title = format!("Send an idempotency key that names the work{}", editor.destination());
    // The new keys are a remedy even if the resource already has the check.
    let title = add_check(editor, Check::IdempotencyKey, title.clone()).unwrap_or(title);
    editor.note = Some("Every retry and every successor must send the same key.".to_owned());
    Some(title)
}

/// The number of distinct values and idempotency keys among a resource's writes.
struct KeyUsage {
    value_count: usize,
    key_count: usize,
    /// The number of distinct combinations of a value and a key, or a value and no key.
    pair_count: usize,
}

impl KeyUsage {
    fn of(writes: &[&mut Write]) -> Self {
        let values: BTreeSet<_> = writes.iter().map(|write| &write.value).collect();
        let keys: BTreeSet<_> =
            writes.iter().filter_map(|write| write.idempotency_key.as_ref()).collect();
        let pairs: BTreeSet<_> =
            writes.iter().map(|write| (&write.value, &write.idempotency_key)).collect();
        Self { value_count: values.len(), key_count: keys.len(), pair_count: pairs.len() }
    }
}

/// Gives each deposit a key of its own.
fn key_additions(editor: &mut Editor<'_>) -> Option<String> {
    if !editor.can_add_checks() {
        return None;
    }
    let is_queue = editor.scenario.service.is_job_queue();
    let plan = compile(editor.scenario).ok()?.plan;
    let is_consumer =
        plan.coordinator.lock().is_some_and(|it| it.promises().redelivers_uncommitted);
    *editor.scenario = with_keyed_additions(editor.scenario, editor.resource)?;

    // The key goes first, so that a retry gets the original result instead of a rejection.
    let resource = editor.resource()?;
    let others = checks(resource)
        .iter()
        .copied()
        .filter(|check| !check.is_noop() && *check != Check::IdempotencyKey);
    resource.check =
        Some(iter::once(Check::IdempotencyKey).chain(others).collect::<Vec<_>>().into());
    let shares_rounds = plan.run_info.additions.values().any(|it| it.deposit.round.is_some());
    let work = if shares_rounds {
        "round"
    } else if is_queue {
        "job"
    } else if is_consumer {
        "record"
    } else {
        "update"
    };
    let title = format!("Send an idempotency key that names the {work}{}", editor.destination());
    let mut note = String::from(if shares_rounds {
        "Every node must send the same key, so build it from the time at which the round was due."
    } else {
        "Every attempt sends the same key, but each separate update has its own."
    });
    if editor.scenario.guarantee().is_ok_and(|it| it.has_jobs()) {
        note += " Keys only make a rerun safe: someone must still rerun each unfinished job.";
    }
    editor.note = Some(note);
    Some(title)
}

/// Returns a copy in which each addition to the resource at `index` has an idempotency key. Clients
/// that share an addition send the same key. Returns `None` if the copy would be invalid.
pub fn with_keyed_additions(scenario: &Scenario, index: usize) -> Option<Scenario> {
    let target = Target::new(scenario, index)?;
    let mut keyed = scenario.clone();
    for client in &mut keyed.clients {
        client.steps = unroll_writes(&client.steps, &target);
    }

    let run_info = compile(&keyed).ok()?.plan.run_info;
    let resource = run_info.resources().nth(index)?;
    let mut job_numbers = BTreeMap::new();
    for (id, client) in run_info.clients().zip(&mut keyed.clients) {
        // A key gets its round's number in the run, so a step needs only the key of its first round.
        let compiled = run_info.programs[id.index()].writes.iter();
        let first_rounds = compiled.filter(|write| write.resource == resource && write.round == 0);
        for (write, info) in target.writes_in(&mut client.steps).into_iter().zip(first_rounds) {
            let step = WriteStep { client: id, n: info.n };
            let Some(AdditionInfo { deposit, .. }) = run_info.additions.get(&step) else {
                continue;
            };
            write.idempotency_key = Some(if deposit.owner.is_some() {
                format!("{} {}", client.name, deposit.index + 1)
            } else {
                let period = deposit.round.map(|round| round.period);
                let next = job_numbers.len() + 1;
                format!("job {}", job_numbers.entry((period, deposit.index)).or_insert(next))
            });
        }
    }
    Some(keyed)
}

/// Writes out the rounds of each untimed loop that writes to `target`, so that each can have its
/// own key.
fn unroll_writes(steps: &[Step], target: &Target) -> Vec<Step> {
    let mut unrolled = Vec::new();
    for mut step in steps.iter().cloned() {
        if let Action::Repeat { times, every, steps: body } = &mut step.action
            && any_step(body, &|step| target.is_written_by(step))
        {
            *body = unroll_writes(body, target);
            if every.is_none() {
                (0..*times).for_each(|_| unrolled.extend_from_slice(body));
                continue;
            }
        }
        unrolled.push(step);
    }
    unrolled
}

/// Adds a late, undisturbed copy of each client whose job is left half done. That is safe only if
/// the job's writes have idempotency keys.
pub(super) fn rerun_jobs(editor: &mut Editor<'_>) -> Option<String> {
    let guarantee = editor.scenario.guarantee().ok()?;
    if !guarantee.broken.iter().any(|assumption| assumption.breach == Breach::JobAbandoned) {
        return None;
    }

    let run = editor.scenario.run().ok()?;
    let mut starts = run.report.history.end;
    for finding in run.report.findings.iter().filter(|it| it.id == FindingId::HalfDone) {
        let client = &editor.scenario.clients[finding.clients.first()?.index()];
        let rerun = Client {
            name: format!("{} again", client.name).as_str().into(),
            starts: Some(starts),
            steps: client.steps.clone(),
            lease: client.lease,
            ..Client::default()
        };
        editor.scenario.clients.push(rerun);
        starts += editor.scenario.longest_job();
    }
    editor.scenario.until = None;
    Some("Run an unfinished job again, with the same keys".to_owned())
}

/// Makes a client read and write again when a version check rejects its write.
pub(super) fn redo_rejected(editor: &mut Editor<'_>) -> Option<String> {
    let has_version = checks(editor.resource()?).contains(&Check::Version);
    let mut changed = false;
    for write in editor.writes() {
        changed |= write.on_failure.replace(WriteElse::Again) != Some(WriteElse::Again);
    }
    (has_version && changed).then(|| "After a rejection, read and write again".to_owned())
}

/// Removes the limit on how long the resource remembers idempotency keys.
pub(super) fn keep_keys(editor: &mut Editor<'_>) -> Option<String> {
    let resource =
        editor.resource().filter(|resource| checks(resource).contains(&Check::IdempotencyKey))?;
    resource.retention.take()?;
    Some(format!("Have {} keep its idempotency keys forever", resource.name))
}

/// Makes each write carry its client's own token, which is the default.
pub(super) fn send_own_token(editor: &mut Editor<'_>) -> Option<String> {
    let mut changed = false;
    for write in editor.writes() {
        changed |= write.token.take_if(|token| *token != TokenChoice::Own).is_some();
    }
    (changed && editor.can_add_checks())
        .then(|| "Send the token that came with the lock".to_owned())
}

/// Removes explicit owner IDs, so that no two processes share one.
pub(super) fn use_own_identities(editor: &mut Editor<'_>) -> Option<String> {
    let mut changed = false;
    for client in holders(editor.scenario) {
        changed |= client.identity.take().is_some();
    }
    changed.then(|| "Give each process its own identity".to_owned())
}

/// Connects every holder to the default node, because nodes may count tokens separately.
pub(super) fn use_one_node(editor: &mut Editor<'_>) -> Option<String> {
    let mut changed = false;
    for client in holders(editor.scenario) {
        changed |= client.connects_to.take().is_some();
    }
    changed.then(|| "Take every lock on the same server".to_owned())
}

/// Makes a client exit when its `try_acquire` fails, which is the default.
pub(super) fn exit_if_denied(editor: &mut Editor<'_>) -> Option<String> {
    let mut changed = false;
    for step in all_steps(editor.scenario) {
        if let Action::TryAcquire { on_failure } = &mut step.action {
            changed |= on_failure.take_if(|on_failure| *on_failure == Else::Continue).is_some();
        }
    }
    changed.then(|| "Skip the work if the lock is not granted".to_owned())
}

/// Makes each writer acquire the lock before its first write and release it after its last.
pub(super) fn write_under_lock(editor: &mut Editor<'_>) -> Option<String> {
    let target = editor.target().filter(|_| uses_lock(editor.scenario))?;
    let mut changed = false;
    for client in &mut editor.scenario.clients {
        changed |= hold_lock_for_writes(&mut client.steps, &target);
    }
    changed.then(|| "Hold the lock for every write".to_owned())
}

/// Adds an acquire and a release to a program that has no acquire, or else postpones a release that
/// precedes the last write. Returns whether anything changed.
fn hold_lock_for_writes(steps: &mut Vec<Step>, target: &Target) -> bool {
    let contains_write =
        |step: &Step| any_step(std::slice::from_ref(step), &|step| target.is_written_by(step));
    let Some(last_write) = steps.iter().rposition(contains_write) else { return false };

    if let Action::Repeat { steps: round, .. } = &mut steps[last_write].action
        && any_step(round, &is_acquire)
    {
        return hold_lock_for_writes(round, target);
    }
    if !any_step(steps, &is_acquire) {
        let acquire = Action::Acquire { retry_every: None, give_up_after: None };
        steps.insert(last_write + 1, Step { label: None, action: Action::Release });
        steps.insert(0, Step { label: None, action: acquire });
        return true;
    }

    let is_release = |step: &Step| step.action == Action::Release;
    let Some(release) = steps[..last_write].iter().rposition(is_release) else { return false };
    let after_release = &mut steps[release..=last_write];
    // A program that acquires the lock again already holds it for its last write.
    if any_step(after_release, &is_acquire) {
        return false;
    }
    // This moves the release from the first position to the last.
    after_release.rotate_left(1);
    true
}

/// Makes each holder whose writes depend on a read repeat that read after it acquires the lock.
pub(super) fn read_under_lock(editor: &mut Editor<'_>) -> Option<String> {
    let target = editor.target()?;
    let mut changed = false;
    for client in holders(editor.scenario) {
        let needs_read = |write: &&mut Write| !is_blind(write) || write.condition.is_some();
        if target.writes_in(&mut client.steps).iter().any(needs_read) {
            changed |= target.insert_reads(&mut client.steps);
        }
    }
    changed.then(|| "Read after acquiring the lock".to_owned())
}

/// Sends reads of a local copy to the resource instead.
pub(super) fn bypass_cache(editor: &mut Editor<'_>) -> Option<String> {
    let target = editor.target()?;
    let mut changed = false;
    for step in all_steps(editor.scenario).filter(|step| target.is_read_by(step)) {
        if let Action::Read { served_by, .. } = &mut step.action {
            changed |= served_by.take_if(|source| *source == ServedBy::OwnCopy).is_some();
        }
    }
    let name = &editor.resource()?.name;
    changed.then(|| format!("Read from {name}, not from a local copy"))
}

//! Unrolls a client's repeats and resolves references to its steps.
//!
//! Unrolling turns the nested steps of a scenario into a flat list of *operations*. A repeat with
//! `every` also gets *timing operations*, one before each round. For example, two rounds of a read
//! and a write become `AwaitRound, read#1, write#1, AwaitRound, read#2, write#2`.

use std::ops::ControlFlow;

use crate::model::client::TimedRound;
use crate::scenario::names::parse_ordinal;
use crate::scenario::{Action, Client, PauseStart, Step};
use crate::sim::id::{Round, StepId};
use crate::sim::protocol::RequestKind;

/// One operation of an unrolled program.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FlatOp<'a> {
    pub(crate) kind: FlatKind<'a>,
    /// The 1-based number among requests of the same kind, or 0 if this is not a request.
    pub(crate) n: u16,
    /// The index of the top-level step that produced the operation.
    pub(crate) source: u16,
    /// The innermost round of a repeat that contains the operation.
    pub(crate) round: Option<Round>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum FlatKind<'a> {
    /// A step other than a repeat.
    Step(&'a Step),
    /// Waits until a round of a repeat with `every` is due.
    AwaitRound(TimedRound),
}

impl Action {
    /// Returns the action's keyword in the file format.
    pub(crate) const fn keyword(&self) -> &'static str {
        match self {
            Self::Acquire { .. } => "acquire",
            Self::TryAcquire { .. } => "try_acquire",
            Self::Work(_) => "work",
            Self::Wait(_) => "wait",
            Self::WaitUntil(_) => "wait_until",
            Self::Check(_) => "check",
            Self::Read { .. } => "read",
            Self::Write(_) => "write",
            Self::FenceOut { .. } => "fence_out",
            Self::Release => "release",
            Self::Exit => "exit",
            Self::Repeat { .. } => "repeat",
        }
    }

    pub(crate) const fn needs_lock_service(&self) -> bool {
        match self {
            Self::Acquire { .. } | Self::TryAcquire { .. } | Self::Check(_) | Self::Release => true,
            Self::Work(_)
            | Self::Wait(_)
            | Self::WaitUntil(_)
            | Self::Read { .. }
            | Self::Write(_)
            | Self::FenceOut { .. }
            | Self::Exit
            | Self::Repeat { .. } => false,
        }
    }

    /// Returns the request kind under which the action's messages are numbered.
    pub const fn request(&self) -> Option<RequestKind> {
        match self {
            Self::Acquire { .. } | Self::TryAcquire { .. } => Some(RequestKind::Acquire),
            Self::Check(_) => Some(RequestKind::Check),
            Self::Read { .. } => Some(RequestKind::Read),
            Self::Write(_) => Some(RequestKind::Write),
            Self::FenceOut { .. } => Some(RequestKind::FenceOut),
            Self::Release => Some(RequestKind::Release),
            _ => None,
        }
    }
}

impl Client {
    /// Pins each pause that came just before a write in `old` before that write again. Both clients
    /// must have the same pauses and writes.
    pub fn keep_pauses_before_writes(&mut self, old: &Self) {
        let old_program = flatten(old);
        let program = flatten(self);
        let write_number = |op: &FlatOp<'_>| match op.kind {
            FlatKind::Step(Step { action: Action::Write(_), .. }) => Some(op.n),
            _ => None,
        };
        let new_start = |start: &PauseStart| {
            let PauseStart::After(name) = start else { return None };
            let n = write_number(old_program.get(find_step(&old_program, name)? + 1)?)?;
            let write = program.iter().position(|op| write_number(op) == Some(n))?;
            step_name(&program, write.checked_sub(1)?).map(PauseStart::After)
        };

        let mut pauses = old.pauses.clone();
        for pause in &mut pauses {
            if let Some(start) = new_start(&pause.start) {
                pause.start = start;
            }
        }
        self.pauses = pauses;
    }
}

/// Counts the steps of a program with its repeats unrolled.
///
/// An empty round counts as one step, so that the count also bounds the work of unrolling.
pub fn step_count(steps: &[Step]) -> u64 {
    steps.iter().fold(0, |sum: u64, step| {
        sum.saturating_add(match &step.action {
            Action::Repeat { times, steps, .. } => {
                step_count(steps).max(1).saturating_mul(u64::from(*times).max(1))
            }
            _ => 1,
        })
    })
}

/// Unrolls a client's program. The caller must first check that [`step_count`] is within limits.
pub(crate) fn flatten(client: &Client) -> Vec<FlatOp<'_>> {
    let mut flat = Vec::new();
    for (source, step) in client.steps.iter().enumerate() {
        unroll_step(&mut flat, step, source as u16);
    }

    // Number the requests of each kind separately. The table is indexed by kind, and no step sends
    // a kind that is declared after `Event`.
    let mut counts = [0_u16; RequestKind::Event as usize + 1];
    for op in &mut flat {
        if let FlatKind::Step(step) = op.kind
            && let Some(kind) = step.action.request()
        {
            counts[kind as usize] += 1;
            op.n = counts[kind as usize];
        }
    }
    flat
}

/// Appends the operations of `step`.
fn unroll_step<'a>(flat: &mut Vec<FlatOp<'a>>, step: &'a Step, source: u16) {
    let op = |kind| FlatOp { kind, n: 0, source, round: None };
    let Action::Repeat { times, every, steps } = &step.action else {
        return flat.push(op(FlatKind::Step(step)));
    };

    let repeat = flat.len() as u16;
    let is_scheduled = takes_lock(steps);
    for index in 0..*times as u16 {
        let timed = every.map(|every| TimedRound {
            repeat,
            index,
            end: 0,
            every,
            is_scheduled,
            periods_before: 0,
            tick: None,
        });
        flat.extend(timed.map(|round| op(FlatKind::AwaitRound(round))));

        let start = flat.len();
        for step in steps {
            unroll_step(flat, step, source);
        }
        let end = flat.len();
        for op in &mut flat[start..] {
            op.round.get_or_insert(Round { start, end });
        }
        if let Some(round) = timed {
            flat[start - 1].kind = FlatKind::AwaitRound(TimedRound { end: end as u16, ..round });
        }
    }
}

/// Returns whether any of the steps, or of those that they repeat, requests the lock.
pub(crate) fn takes_lock(steps: &[Step]) -> bool {
    steps.iter().any(|step| match &step.action {
        Action::Repeat { steps, .. } => takes_lock(steps),
        action => action.request() == Some(RequestKind::Acquire),
    })
}

/// Maps an unrolled step back to the scenario: its top-level index, then its index in each nested
/// repeat. Returns `None` if `step` is out of range or is a repeat's timing operation.
pub fn step_path(client: &Client, step: StepId) -> Option<Vec<usize>> {
    let mut remaining = step.index();
    find_path(&client.steps, &mut remaining).break_value()?
}

/// Skips `remaining` operations, counting it down, and breaks with the path of the next one.
fn find_path(steps: &[Step], remaining: &mut usize) -> ControlFlow<Option<Vec<usize>>> {
    for (index, step) in steps.iter().enumerate() {
        let Action::Repeat { times, every, steps: round } = &step.action else {
            if *remaining == 0 {
                return ControlFlow::Break(Some(vec![index]));
            }
            *remaining -= 1;
            continue;
        };
        for _ in 0..*times {
            // With `every`, each round starts with a timing operation.
            // If that is the operation to find, it has no path.
            if every.is_some() {
                let Some(rest) = remaining.checked_sub(1) else { return ControlFlow::Break(None) };
                *remaining = rest;
            }
            find_path(round, remaining).map_break(|inner| Some([vec![index], inner?].concat()))?;
        }
    }
    ControlFlow::Continue(())
}

/// Returns the index of the step that `reference` names by label or kind, as in `write#2`. The
/// number defaults to 1.
pub(crate) fn find_step(program: &[FlatOp<'_>], reference: &str) -> Option<usize> {
    let by_label =
        |label: &str, n| nth_matching_step(program, n, |step| step.label.as_deref() == Some(label));

    // A label can itself look like `write#2`, and then takes precedence.
    if let Some(index) = by_label(reference, 1) {
        return Some(index);
    }

    let (name, n) = match reference.rsplit_once('#') {
        Some((name, number)) => (name, parse_ordinal(number)?),
        None => (reference, 1),
    };
    let by_kind = nth_matching_step(program, n, |step| is_kind(&step.action, name));
    by_kind.or_else(|| by_label(name, n))
}

/// Returns the name that a pause's `after` can use for each unrolled step. An entry is `None` for
/// a repeat's timing operation, or if another step's label shadows the name.
pub fn step_names(client: &Client) -> Vec<Option<String>> {
    let program = flatten(client);
    (0..program.len()).map(|index| step_name(&program, index)).collect()
}

/// Returns the first of `label`, `label#n` and `kind#n` that refers to the step at `index`.
fn step_name(program: &[FlatOp<'_>], index: usize) -> Option<String> {
    let FlatKind::Step(step) = program[index].kind else { return None };
    let steps_so_far = program[..=index].iter().filter_map(|op| match op.kind {
        FlatKind::Step(step) => Some(step),
        _ => None,
    });

    let mut candidates = Vec::new();
    if let Some(label) = &step.label {
        let n = steps_so_far.clone().filter(|other| other.label == step.label).count();
        candidates.extend([label.clone(), format!("{label}#{n}")]);
    }
    let keyword = step.action.keyword();
    let n = steps_so_far.filter(|other| is_kind(&other.action, keyword)).count();
    candidates.push(format!("{keyword}#{n}"));

    candidates.into_iter().find(|name| find_step(program, name) == Some(index))
}

/// Returns whether `action` is of the named kind. As in message names, `try_acquire` also counts
/// as `acquire`.
fn is_kind(action: &Action, name: &str) -> bool {
    action.keyword() == name || (name == "acquire" && matches!(action, Action::TryAcquire { .. }))
}

/// Returns the index of the `n`th step that satisfies `predicate`, counting from 1.
fn nth_matching_step(
    program: &[FlatOp<'_>],
    n: u16,
    predicate: impl Fn(&Step) -> bool,
) -> Option<usize> {
    let matching = program.iter().enumerate().filter(|(_, op)| match op.kind {
        FlatKind::Step(step) => predicate(step),
        _ => false,
    });
    matching.map(|(index, _)| index).nth(usize::from(n) - 1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::time::Duration;

    /// Builds a client from steps of the form `keyword` or `label:keyword`.
    fn program(steps: &[&str]) -> Client {
        let step = |text: &&str| {
            let (label, keyword) = match text.rsplit_once(':') {
                Some((label, keyword)) => (Some(label), keyword),
                None => (None, *text),
            };
            let action = match keyword {
                "acquire" => Action::Acquire { retry_every: None, give_up_after: None },
                "try_acquire" => Action::TryAcquire { on_failure: None },
                "release" => Action::Release,
                _ => Action::Work(Duration::from_seconds(1)),
            };
            Step { label: label.map(str::to_owned), action }
        };
        Client { steps: steps.iter().map(step).collect(), ..Default::default() }
    }

    /// Asserts that `steps` get the `expected` names, and that each name leads back to its step.
    #[track_caller]
    fn assert_names(steps: &[&str], expected: &[&str]) {
        let client = program(steps);
        let names: Vec<_> = step_names(&client).into_iter().flatten().collect();
        assert_eq!(names, expected);

        let flat = flatten(&client);
        for (index, name) in names.iter().enumerate() {
            assert_eq!(find_step(&flat, name), Some(index), "{name}");
        }
    }

    #[test]
    fn steps_are_named_by_kind_and_number() {
        // The `try_acquire` also counts as the second `acquire`.
        assert_names(
            &["acquire", "try_acquire", "acquire", "work", "work"],
            &["acquire#1", "try_acquire#1", "acquire#3", "work#1", "work#2"],
        );
    }

    #[test]
    fn labels_take_precedence_over_kinds() {
        assert_names(
            &["a:work", "work", "a:work", "acquire:try_acquire", "acquire#1:acquire"],
            &["a", "work#2", "a#2", "acquire", "acquire#1"],
        );

        // The second step's label takes the only name that the first step could have.
        let names = step_names(&program(&["work", "work#1:release"]));
        assert_eq!(names, [None, Some("work#1".to_owned())]);
    }

    /// Follows a path of indexes through nested repeats.
    fn step_at<'a>(steps: &'a [Step], path: &[usize]) -> &'a Step {
        let step = &steps[path[0]];
        match &step.action {
            Action::Repeat { steps: round, .. } if path.len() > 1 => step_at(round, &path[1..]),
            _ => step,
        }
    }

    #[test]
    fn unrolled_steps_map_back_to_their_paths() {
        let work = |n| Step { action: Action::Work(Duration::from_seconds(n)), label: None };
        let repeat = |times, every: Option<u64>, steps| Step {
            action: Action::Repeat { times, every: every.map(Duration::from_seconds), steps },
            label: None,
        };
        let inner = repeat(2, None, vec![work(3), work(4)]);
        let steps = vec![work(1), repeat(3, Some(9), vec![work(2), inner]), work(5)];
        let client = Client { steps, ..Default::default() };

        for (n, op) in flatten(&client).iter().enumerate() {
            let path = step_path(&client, StepId(n as u16));
            let FlatKind::Step(step) = op.kind else {
                assert_eq!(path, None, "{n}");
                continue;
            };
            let path = path.expect("every step has a path");
            assert_eq!(step_at(&client.steps, &path), step, "{n}");
        }
        assert_eq!(step_path(&client, StepId(99)), None);
    }
}

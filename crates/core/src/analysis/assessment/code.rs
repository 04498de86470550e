//! Chooses the code that a user can paste for a design, or for a change to it.
//!
//! A library's settings come from its preset's templates. The code for a check comes from the
//! tested snippets of the lock service's card, or else from examples that suit any library.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use crate::analysis::explore::remedy::{any_step, is_blind};
use crate::model::resource::{Check, ResourceKind};
use crate::model::service::Vocabulary;
use crate::scenario::{Action, CodeBlock, FenceOn, Library, Resource, Scenario, Step};
use crate::sim::time::Duration;

/// Returns the code for a design's checks, and for its settings unless they are the defaults.
pub(super) fn design_code(scenario: &Scenario) -> Vec<CodeBlock> {
    let library = scenario.service.preset.as_ref();
    let defaults = library.map(|library| Library::new(library.preset).configuration());
    let mut blocks = all_code(scenario);
    blocks.retain(|block| !defaults.iter().flatten().any(|default| default == block));
    blocks
}

/// Returns the code that `changed` has and `original` does not.
pub(super) fn change_code(original: &Scenario, changed: &Scenario) -> Vec<CodeBlock> {
    let unchanged = all_code(original);
    let mut blocks = all_code(changed);
    blocks.retain(|block| !unchanged.contains(block));
    blocks
}

fn all_code(scenario: &Scenario) -> Vec<CodeBlock> {
    let library = scenario.service.preset.as_ref();
    let mut blocks = library.map(Library::configuration).unwrap_or_default();
    for (index, resource) in scenario.resources.iter().enumerate() {
        let checks = resource.check.iter().flat_map(|checks| checks.as_slice());
        for check in checks.filter(|check| is_as_in_code(scenario, resource, **check)) {
            let code = check_code(scenario, *check, scenario.resource_kind(index));
            for block in code.into_iter().map(|block| flag_example_ttl(scenario, block)) {
                if !blocks.contains(&block) {
                    blocks.push(block);
                }
            }
        }
    }
    blocks
}

/// Returns whether a design makes `check` in the way that the code does, which is the most reliable
/// way. For a weaker variant, the code would show a better design than the user has.
fn is_as_in_code(scenario: &Scenario, resource: &Resource, check: Check) -> bool {
    let vocabulary = scenario.service.system.vocabulary;
    let has_settings = |settings| !scenario.service.clone().configure(settings);
    if check == Check::LockKey {
        return has_settings(vocabulary.own_store_settings);
    }
    if !check.is_fence() {
        return true;
    }
    let is_update = |step: &Step| matches!(&step.action, Action::Write(write) if !is_blind(write));
    let needs_fenced_reads =
        scenario.clients.iter().any(|client| any_step(&client.steps, &is_update));
    vocabulary.token.is_none_or(|token| has_settings(token.settings))
        && (resource.fence_on == Some(FenceOn::ReadsAndWrites) || !needs_fenced_reads)
}

fn check_code(scenario: &Scenario, check: Check, kind: ResourceKind) -> Vec<CodeBlock> {
    let card = Card::of(scenario);
    match check {
        _ if check.is_fence() && kind != ResourceKind::Effects => {
            card.library_choice("token").unwrap_or_else(|| {
                let fence = card
                    .in_own_language(Vocabulary::CHECK_TOKEN_SNIPPET)
                    .unwrap_or_else(shared_fence);
                card.in_any_language(Vocabulary::GET_TOKEN_SNIPPET)
                    .into_iter()
                    .chain([fence])
                    .collect()
            })
        }
        Check::LockKey => card.library_choice("lock-store").unwrap_or_else(|| {
            let Some(check) = scenario.service.system.vocabulary.own_store_snippet else {
                return Vec::new();
            };
            let titles = [Vocabulary::TAKE_LOCK_SNIPPET, check].into_iter();
            titles.filter_map(|title| card.in_any_language(title)).collect()
        }),
        Check::IdempotencyKey if kind == ResourceKind::Effects => vec![shared_request()],
        Check::IdempotencyKey if kind == ResourceKind::Log => {
            Vec::from_iter(card.in_any_language(Vocabulary::CHECK_KEY_SNIPPET))
        }
        Check::IdempotencyKey => vec![CodeBlock::new(
            "Record the key with the write",
            "sql",
            include_str!("../../../snippets/applied.sql"),
        )],
        _ => Vec::new(),
    }
}

/// Adds a warning to the title of a snippet that sets another TTL than the design's. The snippets
/// were tested with 30 s.
fn flag_example_ttl(scenario: &Scenario, mut block: CodeBlock) -> CodeBlock {
    let mut numbers = block.code.split(|character: char| !character.is_ascii_digit());
    let sets_ttl = numbers.any(|number| ["30", "30000"].contains(&number));
    if sets_ttl && scenario.service.effective_ttl().duration() != Some(Duration::from_seconds(30)) {
        block.title += " (replace its 30 s with your own TTL)";
    }
    block
}

/// The tested snippets for a design's lock service.
struct Card<'a> {
    snippets: &'static [CodeBlock],
    library: Option<&'a Library>,
}

impl<'a> Card<'a> {
    fn of(scenario: &'a Scenario) -> Self {
        /// The snippets by lock service. `./dev docs` copies them from the recordings.
        static CARDS: LazyLock<BTreeMap<String, Vec<CodeBlock>>> = LazyLock::new(|| {
            let file = include_str!("../../../snippets/cards.json");
            serde_json::from_str(file).expect("the snippets are valid")
        });
        let service = &scenario.service;
        let snippets = CARDS.get(service.system.keyword).map_or(&[][..], Vec::as_slice);
        Self { snippets, library: service.preset.as_ref() }
    }

    /// Returns the snippets that the library's preset names for a remedy, if it names any.
    fn library_choice(&self, remedy: &str) -> Option<Vec<CodeBlock>> {
        let titles = &self.library?.preset.remedy(remedy)?.snippets;
        let snippet = |title: &String| {
            if title == Vocabulary::CHECK_TOKEN_SNIPPET {
                return self.in_own_language(title).or_else(|| Some(shared_fence()));
            }
            self.in_any_language(title)
        };
        (!titles.is_empty()).then(|| titles.iter().filter_map(snippet).collect())
    }

    fn in_own_language(&self, title: &str) -> Option<CodeBlock> {
        let language = &self.library?.preset.templates.first()?.language;
        let mut snippets = self.snippets.iter();
        snippets.find(|snippet| snippet.title == title && snippet.language == *language).cloned()
    }

    fn in_any_language(&self, title: &str) -> Option<CodeBlock> {
        let first = || self.snippets.iter().find(|snippet| snippet.title == title).cloned();
        self.in_own_language(title).or_else(first)
    }
}

fn shared_fence() -> CodeBlock {
    CodeBlock::new(
        Vocabulary::CHECK_TOKEN_SNIPPET,
        "sql",
        include_str!("../../../snippets/fence.sql"),
    )
}

fn shared_request() -> CodeBlock {
    let code = include_str!("../../../snippets/idempotency-key.http");
    CodeBlock::new("Send the key to the provider", "http", code)
}

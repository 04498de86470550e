//! Sharing a scenario: links, embed snippets, checks for CI and the single HTML file.

pub(super) mod check;
pub(super) mod link;
pub(crate) mod snippet;
#[cfg(test)]
mod snippet_tests;
pub(super) mod standalone;

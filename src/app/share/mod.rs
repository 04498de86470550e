//! Sharing a scenario: links, embed snippets, checks for CI and the single HTML file.

pub(super) mod check;
pub(crate) mod figure;
pub(super) mod link;
pub(crate) mod snippet;
pub(super) mod standalone;

//! Sharing a scenario: links, embed snippets, checks for CI and the single HTML file.

pub(super) mod check;
pub(crate) mod figure;
mod lesson;
mod link;
pub(crate) mod options;
pub(crate) mod snippet;
pub(crate) mod standalone;

//! Drives the searches, and turns what they find into a rating with its reason.

pub(super) mod assumption;
pub(super) mod conclusion;
pub(super) mod coverage;
pub(super) mod explorer;
pub(super) mod trial;
mod wording;

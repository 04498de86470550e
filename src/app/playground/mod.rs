//! The model behind the playground: what presses and drags do, the strip of outcomes, Attack, and
//! comparisons with other runs.

pub(crate) mod attack;
#[cfg(test)]
mod drawn_tests;
#[cfg(test)]
mod gesture_tests;
pub(crate) mod group;
pub(crate) mod intent;
pub(crate) mod placement;
pub(crate) mod shortfall;
pub(crate) mod snapping;
pub(crate) mod strip;
pub(crate) mod subject;

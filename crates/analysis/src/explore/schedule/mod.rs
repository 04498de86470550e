//! What a schedule is: a design, its clients and a few moves.

pub(super) mod design;
pub(super) mod injector;
pub(super) mod lineup;
pub(super) mod moves;
pub(super) mod options;
pub(super) mod strategy;

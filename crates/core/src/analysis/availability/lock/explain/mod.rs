//! Explains each figure by the settings that determine it.

mod failover;
mod tolerance;

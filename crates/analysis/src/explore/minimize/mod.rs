//! Makes a counterexample as small, or as easy to read, as possible.

mod illustration;
mod shortest;

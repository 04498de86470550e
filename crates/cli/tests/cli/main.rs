//! End-to-end tests of the `leaseline` binary.

mod commands;
mod docs;
mod figures;
mod grade;
mod guarantees;
mod new;

//! The Leaseline web app.
//!
//! [`app`] holds the state and needs no browser, [`ui`] renders it with Yew, and [`web`] connects
//! both to the URL, the session history and local storage.

pub mod app;
pub mod ui;
pub mod web;

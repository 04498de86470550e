//! The Leaseline web app.
//!
//! `app` holds the state and needs no browser, `web` connects it to the URL, the session history
//! and storage, and `ui` renders it with Yew.

pub mod app;
pub mod ui;
pub mod web;

/// Mounts the page.
///
/// # Panics
///
/// Panics if the document has no `#app` element.
pub fn start() {
    web::install_panic_hook();
    web::install_idle(|| ui::is_idle() && web::session::is_flushed());
    yew::Renderer::<ui::Page>::with_root(web::mount().expect("index.html has #app")).render();
}

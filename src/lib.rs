//! The Leaseline web app.
//!
//! `app` holds the state and needs no browser, `web` connects it to the URL, the session history
//! and storage, and `ui` renders it with Yew.

mod app;
#[cfg(not(target_arch = "wasm32"))]
mod chapter;
mod ui;
mod web;

pub use app::route::{Settings, Ui};
// Used by the build scripts.
#[cfg(not(target_arch = "wasm32"))]
pub use {
    chapter::write_chapter,
    ui::lesson::{first_step, write_previews},
};

/// Mounts the page.
///
/// # Panics
///
/// Panics if the document has no `#app` element.
pub fn start() {
    web::install_panic_hook();
    web::install_idle_hook(|| ui::is_idle() && web::session::is_flushed());
    yew::Renderer::<ui::Page>::with_root(web::mount_point().expect("index.html has #app")).render();
}

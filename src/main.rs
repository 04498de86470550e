//! Starts the page.

use leaseline_web::app::{App, Shared};
use leaseline_web::ui::{Page, PageProps, is_idle};
use leaseline_web::web;

fn main() {
    web::catch_failures();
    web::install_idle(|| is_idle() && web::is_settled());
    web::write_address_on_leaving();
    let app = App::visit(&web::address(), web::kept_draft().as_deref());
    let props = PageProps {
        app: Shared::new(app),
        onrequest: web::handle.into(),
        home: web::home().into(),
    };
    match web::mount() {
        Some(root) => yew::Renderer::<Page>::with_root_and_props(root, props).render(),
        None => yew::Renderer::<Page>::with_props(props).render(),
    };
}

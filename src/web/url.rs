//! Converts between the page's URL and its state.

use crate::app::snippet::LinkTarget;
use crate::app::{App, Route};
use web_sys::{UrlSearchParams, window};

/// Parses the current URL.
pub(crate) fn parse() -> Route {
    let Some(location) = window().map(|window| window.location()) else {
        return Route::default();
    };
    let query = location.search().and_then(|query| UrlSearchParams::new_with_str(&query)).ok();
    let link = location.hash().ok().filter(|fragment| fragment.len() > 1);
    Route { link, ..Route::from_query(|name| query.as_ref()?.get(name)) }
}

/// Returns the URL for `app`, keeping the current display options.
///
/// A scenario that is too large for a link is left out. Only its draft can restore it.
pub(super) fn format(app: &App) -> Option<String> {
    let location = window()?.location();
    let query = UrlSearchParams::new_with_str(&location.search().ok()?).ok()?;
    for key in ["scenario", "variant", "lesson", "step"] {
        query.delete(key);
    }
    match app.settings.view_parameter() {
        Some(view) => query.set("view", view),
        None => query.delete("view"),
    }
    let mut fragment = String::new();
    match app.link_target() {
        Ok(LinkTarget::Lesson((name, step))) => {
            query.set("lesson", &name);
            query.set("step", &step.to_string());
        }
        Ok(LinkTarget::Gallery { name, variant }) => {
            query.set("scenario", &name);
            if let Some(variant) = variant {
                query.set("variant", &variant);
            }
        }
        Ok(LinkTarget::Link(link)) => {
            fragment = format!("#{link}");
            if let Some(lesson) = app.lesson() {
                query.set("step", &lesson.route().1.to_string());
            }
        }
        Err(_) => {}
    }
    let query = query.to_string().as_string()?;
    let query = if query.is_empty() { query } else { format!("?{query}") };
    Some(format!("{}{query}{fragment}", location.pathname().ok()?))
}

pub(super) fn href() -> String {
    window().and_then(|window| window.location().href().ok()).unwrap_or_default()
}

/// Returns the URL of the page's directory, with a trailing slash.
pub(crate) fn base_url() -> String {
    let href = href();
    let path = href.split(['?', '#']).next().unwrap_or_default();
    path.rsplit_once('/').map_or_else(String::new, |(directory, _)| format!("{directory}/"))
}

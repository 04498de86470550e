//! Converts between the page's URL and its state.

use crate::app::share::snippet::LinkTarget;
use crate::app::{App, LessonPosition, Place, Route};
use crate::web::{is_standalone, ok_or_log, standalone};
use web_sys::{Location, UrlSearchParams, window};

/// Parses the current URL.
pub(crate) fn parse() -> Route {
    let Some(location) = window().map(|window| window.location()) else {
        return Route::default();
    };
    let query = query_of(&location);
    // A fragment includes its `#`.
    let link = ok_or_log("read the URL", location.hash()).filter(|fragment| fragment.len() > 1);
    let mut route = Route { link, ..Route::from_query(|name| query.as_ref()?.get(name)) };

    let Some(saved) = saved_route() else { return route };
    let url_sets_view = query.is_some_and(|query| query.has("view"));
    if !url_sets_view {
        route.settings.view = saved.settings.view;
    }
    route.in_file(saved)
}

/// Returns the route that a single HTML file was saved with, or `None` on a hosted site.
fn saved_route() -> Option<Route> {
    let query = parse_query(&standalone::query()?)?;
    Some(Route { document: standalone::scenario(), ..Route::from_query(|name| query.get(name)) })
}

fn query_of(location: &Location) -> Option<UrlSearchParams> {
    parse_query(&ok_or_log("read the URL", location.search())?)
}

fn parse_query(query: &str) -> Option<UrlSearchParams> {
    ok_or_log("parse the URL", UrlSearchParams::new_with_str(query))
}

/// Returns the URL for `app`, keeping the current display options.
///
/// A scenario that is too large for a link is left out. Only its draft can restore it.
/// A single file keeps its URL, because a learning platform may have signed that URL.
pub(super) fn format(app: &App) -> Option<String> {
    if is_standalone() {
        return None;
    }

    let location = window()?.location();
    let query = query_of(&location)?;
    for key in ["page", "scenario", "variant", "lesson", "step"] {
        query.delete(key);
    }
    match app.settings.view_parameter() {
        Some(view) => query.set("view", view),
        None => query.delete("view"),
    }
    if let Some(page) = app.place().parameter() {
        query.set("page", page);
    }

    let mut fragment = String::new();
    match app.link_target() {
        _ if app.place() == Place::Examples => {}
        Ok(LinkTarget::Lesson(LessonPosition { name, step })) => {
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
                let step_number = lesson.index() + 1;
                query.set("step", &step_number.to_string());
            }
        }
        Err(_) => {}
    }

    let query = query.to_string().as_string()?;
    let query = if query.is_empty() { query } else { format!("?{query}") };
    let path = ok_or_log("read the URL", location.pathname())?;
    Some(format!("{path}{query}{fragment}"))
}

/// Returns the page's full URL.
pub(super) fn href() -> String {
    window()
        .and_then(|window| ok_or_log("read the URL", window.location().href()))
        .unwrap_or_default()
}

/// Returns the URL of the page's directory, with a trailing slash, or the URL of a single file.
///
/// For a local file, returns only its name, so that links do not disclose the user's directories.
pub(crate) fn base_url() -> String {
    let href = href();
    let path = href.split(['?', '#']).next().unwrap_or_default();
    match path.rsplit_once('/') {
        Some((directory, _)) if !is_standalone() => format!("{directory}/"),
        Some(_) if path.starts_with("http") => path.to_owned(),
        Some((_, name)) if path.starts_with("file:") => name.to_owned(),
        _ => String::new(),
    }
}

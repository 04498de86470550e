//! The fixes, the changes that are not enough, and the safeguards that a protected design has.
//!
//! The report tries changes to the design. The best of those that work are *offered* in two lists.
//! The others, and the changes that are not enough, are folded away. A *safeguard* is something
//! that the design already has, and its button shows what happens without it.

use super::code::{change_code, show_applied_change};
use crate::app::command::Command;
use crate::app::describe;
use crate::app::edit::Edit;
use crate::app::state::App;
use crate::ui::widgets::{rating_icon, with_code};
use leaseline_design::assessment::{DesignReport, Fix, FixGroup, FixList};
use leaseline_design::remedy::READ_FIRST_ID;
use leaseline_engine::Rating;
use yew::prelude::*;

/// Renders the two lists of fixes, and one line for the changes that are not enough.
pub(super) fn fixes(app: &App, report: &DesignReport, dispatch: &Callback<Command>) -> Html {
    let Some(advice) = &report.advice else { return Html::default() };
    let rows = Rows { app, dispatch };
    html! {
        <div class="remedies" data-testid="fixes">
            { for advice.lists().map(|list| rows.list(&list)) }
            { for advice.insufficient_groups().map(|group| rows.folded("no-remedy", group)) }
        </div>
    }
}

/// Renders the safeguards that a protected design depends on, in a closed section.
pub(super) fn safeguards(app: &App, report: &DesignReport, dispatch: &Callback<Command>) -> Html {
    let safeguards = report.advice.as_ref().map_or(&[][..], |advice| &advice.safeguards);
    let rows = Rows { app, dispatch };
    let items = safeguards.iter().map(|fix| rows.safeguard(fix));
    html! {
        <div class="remedies">
            if !safeguards.is_empty() {
                <details data-testid="safeguards">
                    <summary>{ "What the protection depends on" }</summary>
                    <ul class="card rows">{ for items }</ul>
                </details>
            }
        </div>
    }
}

/// A renderer of the rows that describe design changes.
struct Rows<'a> {
    app: &'a App,
    dispatch: &'a Callback<Command>,
}

impl Rows<'_> {
    fn list(&self, list: &FixList<'_>) -> Html {
        let offered = list.offered.iter().map(|fix| self.change(fix));
        let limits = list.limits.iter().map(|limit| {
            html! { <li data-testid="fix-limit"><div>{ with_code(&limit.text) }</div></li> }
        });
        html! {
            <section aria-label={list.heading} data-testid={list.id}>
                <h2>{ list.heading }</h2>
                <ul class="card rows">{ for offered.chain(limits) }</ul>
                { self.folded("more-fixes", list.others) }
            </section>
        }
    }

    /// Renders changes behind a line that names them, if there are any.
    fn folded(&self, testid: &'static str, group: FixGroup<'_>) -> Html {
        let changes = group.changes.iter().map(|fix| self.change(fix));
        html! {
            if let Some(line) = group.line() {
                <details data-testid={testid}>
                    <summary>{ with_code(&line) }</summary>
                    <ul class="card rows">{ for changes }</ul>
                </details>
            }
        }
    }

    fn change(&self, fix: &Fix) -> Html {
        let icon = if fix.adds_protection {
            rating_icon(Some(Rating::Protected), 16)
        } else {
            html! { <i class="no-sign" /> }
        };
        html! {
            <li data-testid={format!("remedy-{}", fix.id)} data-answer={fix.rating.keyword()}>
                { icon }
                <div>
                    <b>{ with_code(&fix.title) }</b>
                    <span>{ with_code(&fix.explanation()) }</span>
                </div>
                { self.apply_button(fix, "Apply", plain(&fix.title)) }
                { change_code(&fix.code) }
            </li>
        }
    }

    /// Renders a safeguard. Its `Fix` holds the design without that safeguard.
    fn safeguard(&self, fix: &Fix) -> Html {
        let button = match fix.id.as_str() {
            // This safeguard is that the clients do not read, so removing it adds reads.
            READ_FIRST_ID => {
                self.apply_button(fix, "Add reads", "Every client reads before writing".to_owned())
            }
            _ => self.apply_button(fix, "Turn off", format!("Turned off: {}", fix.title)),
        };
        html! {
            <li data-testid={format!("remedy-{}", fix.id)} data-answer={fix.rating.keyword()}>
                { rating_icon(Some(Rating::Protected), 16) }
                <div><b>{ with_code(&fix.title) }</b><span>{ &fix.effect }</span></div>
                { button }
            </li>
        }
    }

    /// Renders the button that makes a change. `description` names the change for Undo.
    fn apply_button(&self, fix: &Fix, label: &'static str, description: String) -> Html {
        let name = format!("{label}: {}", plain(&fix.title));
        let edit = Edit::Replace(self.app.with_own_needs(&fix.scenario), description);
        let has_code = !fix.code.is_empty();
        let onclick = self.dispatch.reform(move |_| {
            show_applied_change(has_code);
            Command::Edit(edit.clone())
        });
        html! {
            <button type="button" class="button" {onclick} aria-label={name}>{ label }</button>
        }
    }
}

/// Typesets Markdown as plain text, without its backticks.
pub(super) fn plain(text: &str) -> String {
    describe::typeset(&text.replace('`', ""))
}

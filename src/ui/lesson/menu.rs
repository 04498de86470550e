//! The list of lessons.

use crate::app::{
    App, Card, Command, LESSONS, LessonCommand, OpenLesson, PanelState, gallery_titles,
};
use crate::ui::panel::{Picture, icon};
use leaseline_draw::part::part;
use yew::prelude::*;

#[derive(PartialEq)]
struct MenuProps {
    label: String,
    panels: Option<PanelState>,
    act: Callback<Command>,
}

/// A button that opens the list of lessons. The browser opens and closes it. While a lesson is open,
/// `panels` are given, and it can be presented and embedded from here.
pub(crate) fn lesson_menu(
    label: String,
    panels: Option<&PanelState>,
    act: &Callback<Command>,
) -> Html {
    part(MenuProps { label, panels: panels.cloned(), act: act.clone() }, menu)
}

fn menu(props: &MenuProps) -> Html {
    let titles = gallery_titles();
    let each = LESSONS.iter().filter_map(|name| titles.iter().find(|(it, _)| it == name));
    let each = each.enumerate().map(|(n, (name, title))| {
        let open = LessonCommand::Open(Some((*name).to_owned()), 0);
        let onclick = props.act.reform(move |_: MouseEvent| Command::Lesson(open.clone()));
        html! {
            <li key={*name}>
                <button type="button" class="plain" popovertarget="lesson-list" {onclick}>
                    <span class="number">{ n + 1 }</span>{ crate::app::describe::typeset(title) }
                </button>
            </li>
        }
    });
    html! {
        <>
            <button type="button" class="quiet-button" popovertarget="lesson-list" data-testid="lessons">{ &props.label }</button>
            <div id="lesson-list" popover="auto" class="card lesson-list">
                <ol>{ for each }</ol>
                { for props.panels.iter().map(|panels| for_teachers(panels, &props.act)) }
            </div>
        </>
    }
}

fn for_teachers(panels: &PanelState, act: &Callback<Command>) -> Html {
    let present = panels.arrange(|panels| panels.presenting = true);
    let embed = panels.arrange(|panels| panels.card = Some(Card::Embed));
    let button = |testid: &'static str, picture: Picture, label: &str, command: Command| {
        let onclick = act.reform(move |_: MouseEvent| command.clone());
        html! {
            <button type="button" class="plain" popovertarget="lesson-list" data-testid={testid} {onclick}>
                { icon(picture) }{ label }
            </button>
        }
    };
    html! {
        <div class="for-teachers">
            { button("present-lesson", Picture::PRESENT, "Present this lesson", present) }
            { button("embed-lesson", Picture::EMBED, "Put it into course notes", embed) }
        </div>
    }
}

/// A button that opens the lesson of the scenario on display, where it has one, or leads back to the
/// step at which it was left.
pub(crate) fn lesson_link(app: &App, act: &Callback<Command>) -> Html {
    let source = &app.document.version().source;
    if source.document.lesson.is_none() {
        return Html::default();
    }
    let left = app.left_lesson().map(OpenLesson::place);
    let open = LessonCommand::Open(source.name.clone(), left.unwrap_or(0));
    let label = match left {
        Some(place) => format!("Back to the lesson, step {}", place + 1),
        None => "Open the lesson".to_owned(),
    };
    let onclick = act.reform(move |_: MouseEvent| Command::Lesson(open.clone()));
    html! {
        <button type="button" class="quiet-button lesson-link" data-testid="open-lesson" {onclick}>
            { label }<span aria-hidden="true">{ " →" }</span>
        </button>
    }
}

//! Messages as arrows.

use yew::{Html, classes, html};

use crate::view::{Fate, MessageMark, Px};

use super::svg::{cross, line, path, tip};

/// All messages of a lane that go to or come from a resource, or all others.
pub(super) fn messages(list: &[MessageMark], to_resource: bool) -> Html {
    let of = |it: &&MessageMark| it.to_resource == to_resource;
    let mut halo = String::new();
    for message in list.iter().filter(of) {
        line(&mut halo, message.from, tip(message.from, message.to).1);
    }
    if halo.is_empty() {
        return html! {};
    }
    html! {
        <>
            <path class="m-halo" d={halo} />
            { for list.iter().filter(of).map(message) }
        </>
    }
}

fn message(message: &MessageMark) -> Html {
    let hue = message.look.hue;
    let (head, back) = tip(message.from, message.to);
    let to = if message.fate == Fate::Arrived { back } else { message.to };
    let class = classes!(
        format!("m h{hue}-line"),
        message.to_resource.then_some("op"),
        message.name.reply.then_some("reply"),
        message.bad.then_some("bad"),
    );
    let tip_class = if message.bad { "tip bad".to_owned() } else { format!("h{hue}-tip") };
    let again = if message.again { ".again" } else { "" };
    html! {
        <g class={message.pale.then_some("pale")} data-testid={format!("message-{}{again}", message.id)} data-record={message.record.to_string()}>
            <title>{ message.title.clone() }</title>
            <path class={class} d={path(&[(message.from, to)])} />
            { match message.fate {
                Fate::Arrived => html! { <path class={tip_class} d={head} /> },
                Fate::Lost => html! { <path class="lost" d={cross(message.to, Px::whole(4))} /> },
                Fate::UnderWay => html! {},
            } }
        </g>
    }
}

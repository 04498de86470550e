//! Pseudocode for the lock service, a client and the storage.

use crate::app::Run;
use crate::app::explanation::code::{Code, code};
use leaseline::sim::time::Instant;
use leaseline_draw::Shared;
use yew::prelude::*;

/// Properties of [`code_cards`].
#[derive(PartialEq)]
pub(crate) struct CodeCardsProps {
    pub run: Shared<Run>,
    pub at: Instant,
}

/// Renders each process's pseudocode, highlighting the active lines and their values.
pub(crate) fn code_cards(CodeCardsProps { run, at }: &CodeCardsProps) -> Html {
    code(run, *at).iter().map(card).collect()
}

fn card(code: &Code) -> Html {
    let lines = code.lines.iter().map(|line| {
        html! {
            <li class={if line.values.is_some() { "lit" } else { "" }}>
                <code>{ &line.text }</code>
                if let Some(values) = &line.values { <span class="values">{ values }</span> }
            </li>
        }
    });
    html! {
        <div class="code" data-testid="code">
            <h3>{ &code.title }</h3>
            <div class="lines" tabindex="0" role="region"
                aria-label={format!("Code: {}", code.title)}>
                <ol>{ for lines }</ol>
            </div>
        </div>
    }
}

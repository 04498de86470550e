//! Code that the user can paste, with a button that copies it.

use crate::ui::dialogs::copy;
use crate::web;
use leaseline_engine::scenario::CodeBlock;
use yew::prelude::*;

/// Renders the code for a change in a closed section, if there is any.
pub(super) fn change_code(blocks: &[CodeBlock]) -> Html {
    html! {
        if !blocks.is_empty() {
            <details class="code" data-testid="fix-code">
                <summary>{ "Code" }</summary>
                { listings(blocks) }
            </details>
        }
    }
}

/// Renders the code for the design as it is. The section exists even without any, so that
/// [`show_applied_change`] can open it before the new report arrives.
pub(super) fn design_code(blocks: &[CodeBlock]) -> Html {
    html! {
        <details class="code design-code" data-testid="design-code" hidden={blocks.is_empty()}>
            <summary>{ "Code for this design" }</summary>
            { listings(blocks) }
        </details>
    }
}

/// Brings the new answers into view, with the code of the change that was just applied.
pub(super) fn show_applied_change(has_code: bool) {
    if let Some(section) = web::find(".design-code").filter(|_| has_code) {
        // The name is valid, so this cannot fail.
        let _ = section.set_attribute("open", "");
    }
    super::scroll_to_findings();
}

fn listings(blocks: &[CodeBlock]) -> Html {
    let listing = |block: &CodeBlock| {
        html! { <Listing key={block.code.as_str()} block={block.clone()} /> }
    };
    blocks.iter().map(listing).collect()
}

#[derive(PartialEq, Properties)]
struct ListingProps {
    block: CodeBlock,
}

#[component]
fn Listing(ListingProps { block }: &ListingProps) -> Html {
    // Whether the last copy succeeded. The button says so until it loses the focus.
    let is_copied = use_state(|| None::<bool>);
    let onclick = {
        let code = block.code.clone();
        let is_copied = is_copied.setter();
        let on_result = Callback::from(move |succeeded| is_copied.set(Some(succeeded)));
        move |_| copy(code.clone(), on_result.clone())
    };
    let onblur = {
        let is_copied = is_copied.clone();
        move |_| is_copied.set(is_copied.filter(|succeeded| !succeeded))
    };
    html! {
        <div class="listing">
            <p>
                <span>{ &block.title }</span>
                <button type="button" class="button" data-testid="copy-code" {onclick} {onblur}>
                    <span aria-live="polite">
                        { if *is_copied == Some(true) { "Copied" } else { "Copy" } }
                    </span>
                    <span class="hidden">{ format!(": {}", block.title) }</span>
                </button>
            </p>
            if *is_copied == Some(false) {
                <p class="error" role="alert">
                    { "The browser blocked clipboard access. Select the code and copy it manually." }
                </p>
            }
            <pre translate="no" tabindex="0"><code translate="no">{ &block.code }</code></pre>
        </div>
    }
}

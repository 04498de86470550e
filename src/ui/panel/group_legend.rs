//! What the marks mean in the drawing of a group of replicas.

use leaseline::protocol::Outcome;
use leaseline_draw::render::sign_icon;
use leaseline_draw::view::Sign;
use yew::prelude::*;

/// The marks and their meanings; with `writes_outside`, what a resource outside the group does, and else what
/// readers are told.
pub fn group_legend(writes_outside: bool) -> Html {
    let item = |mark: Html, meaning: &str| html! { <li>{ mark }{ meaning }</li> };
    let sign = |what, meaning| item(sign_icon(what), meaning);
    html! {
        <ul class="legend" aria-label="Legend">
            { item(swatch(html! {
                <><rect class="h0-tint" x="0.5" y="3" width="23" height="8" /><path class="post h0-line" d="M24 1v12" /></>
            }), "the leader's lease, on its own clock") }
            { item(swatch(html! {
                <><rect class="promise" x="0.5" y="3" width="23" height="8" /><path class="post" d="M24 1v12" /></>
            }), "votes for nobody else, on its own clock") }
            { item(swatch(html! {
                <rect class="bare" x="0.5" y="3" width="25" height="8" fill="url(#ll-late)" />
            }), "the lease is relied on for too long") }
            { item(swatch(html! {
                <><rect class="alone" x="0" y="1" width="25" height="12" /><path class="wall" d="M25 1v12" /></>
            }), "nobody else can lead") }
            { item(swatch(html! {
                <>
                    <rect class="wash" x="0" y="1" width="26" height="12" />
                    <path class="wash-edge" d="M0.5 1v12M25.5 1v12" />
                </>
            }), "two leaders would answer") }
            { item(swatch(html! {
                <><path class="beat h0-line" d="M4 1l1 12M12 1l1 12" /><path class="beat counted h0-line" d="M20 1l1 12" /></>
            }), "heartbeats; the lease counts from the thick one") }
            { item(swatch(html! {
                <><path class="beat unheard" d="M6 1v6M19 1v6" /><path class="cut" d="M0 10h26" /></>
            }), "lost heartbeats; a link that is cut") }
            { item(swatch(html! {
                <rect class="pause" x="0.5" y="1.5" width="25" height="11" rx="2" fill="url(#ll-pause)" />
            }), "pause") }
            if writes_outside {
                { sign(Sign::Decided(Outcome::Accepted), "write accepted") }
                { sign(Sign::Decided(Outcome::Rejected), "write refused") }
                { sign(Sign::Harmful, "late write accepted") }
                { item(swatch(html! {
                    <><rect x="0" y="3" width="26" height="11" fill="url(#ll-fence)" /><path class="step" d="M0 3h26" /></>
                }), "lower terms are refused") }
            } else {
                { sign(Sign::Decided(Outcome::Accepted), "fresh read, or a write") }
                { sign(Sign::Harmful, "stale read") }
                { sign(Sign::OldButAllowed, "old but allowed: the read was sent before the newer value was known") }
            }
        </ul>
    }
}

/// A small picture of a mark.
fn swatch(inside: Html) -> Html {
    html! {
        <svg class="ll" width="26" height="14" viewBox="0 0 26 14" aria-hidden="true">{ inside }</svg>
    }
}

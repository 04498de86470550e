//! The Examples page: pictures with titles, grouped and searchable.

use crate::app::describe::typeset;
use crate::app::{Command, Example, PanelState};
use crate::ui::RELOAD_ADVICE;
use crate::ui::navigation::follow;
use crate::ui::pending::Pending;
use crate::ui::widgets::input_text;
use crate::web;
use js_sys::Array;
use leaseline_draw::render::{TimelineProps, timeline};
use leaseline_draw::view::{Layout, Scene};
use std::rc::Rc;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::spawn_local;
use web_sys::{Element, IntersectionObserver, IntersectionObserverEntry, IntersectionObserverInit};
use yew::prelude::*;

/// The incidents' scenario files. The build collects them, to keep them out of the module.
const INCIDENTS_URL: &str = "incidents.json";

/// The layout of a card's picture.
const PICTURE: Layout = Layout::minimal(420);

/// The state of the download of the incidents.
enum Incidents {
    Loading,
    Failed,
    Loaded(Vec<Rc<Example>>),
}

#[derive(PartialEq, Properties)]
pub(super) struct ExamplesProps {
    pub panels: PanelState,
    pub dispatch: Callback<Command>,
}

/// The Examples page.
#[component]
pub(super) fn Examples(ExamplesProps { panels, dispatch }: &ExamplesProps) -> Html {
    let gallery = use_memo((), |()| Example::gallery());
    let incidents = use_incidents();
    let query = &panels.search;
    let panels = panels.clone();
    let oninput = dispatch.reform(move |event: InputEvent| {
        let search = input_text(event);
        panels.update(|panels| panels.search = search)
    });

    let loaded = if let Incidents::Loaded(loaded) = &*incidents { loaded.as_slice() } else { &[] };
    let found: Vec<_> =
        gallery.iter().chain(loaded).filter(|example| example.matches(query)).collect();
    let groups = found.chunk_by(|one, next| one.group == next.group).map(|examples| {
        let group = examples[0].group.as_str();
        let cards = examples.iter().map(|example| {
            html! {
                <ExampleCard key={example.id.as_str()} example={Rc::clone(example)} {dispatch} />
            }
        });
        html! { <section key={group}><h2>{ typeset(group) }</h2><ul>{ for cards }</ul></section> }
    });

    let status = match &*incidents {
        Incidents::Loading => "Loading the incidents…".to_owned(),
        Incidents::Failed => {
            format!("The incidents could not be loaded. {RELOAD_ADVICE}")
        }
        Incidents::Loaded(_) if found.is_empty() => {
            format!("No example mentions “{}”.", query.trim())
        }
        Incidents::Loaded(_) => String::new(),
    };
    html! {
        <main class="examples" data-testid="examples">
            <header>
                <h1>{ "Examples" }</h1>
                <input type="search" class="text-box"
                    placeholder="Search: a system, a fault, “incident”…"
                    aria-label="Search the examples" data-testid="search" value={query.clone()}
                    {oninput} />
            </header>
            <div>{ for groups }</div>
            <p class="none" role="status">{ status }</p>
        </main>
    }
}

/// Downloads the incidents. A single HTML file has none.
#[hook]
fn use_incidents() -> UseStateHandle<Incidents> {
    let incidents = use_state(|| {
        if web::is_standalone() { Incidents::Loaded(Vec::new()) } else { Incidents::Loading }
    });
    let setter = incidents.setter();
    use_effect_with((), move |()| {
        if web::is_standalone() {
            return;
        }
        let pending = Pending::start();
        spawn_local(async move {
            let loaded = web::fetch_text(INCIDENTS_URL).await.and_then(|json| {
                web::ok_or_log("read the incidents", Example::incidents(&json).map_err(Into::into))
            });
            setter.set(loaded.map_or(Incidents::Failed, Incidents::Loaded));
            drop(pending);
        });
    });
    incidents
}

#[derive(PartialEq, Properties)]
struct CardProps {
    example: Rc<Example>,
    dispatch: Callback<Command>,
}

/// A link to an example. Its run is simulated and drawn when it is about to scroll into view.
#[component]
fn ExampleCard(CardProps { example, dispatch }: &CardProps) -> Html {
    let node = use_node_ref();
    let scenario = &example.scenario;
    let is_near = use_is_near(&node);
    // An example that cannot run just has no picture.
    let run = if is_near { scenario.run().ok() } else { None };
    let picture = run.map(|run| {
        let scene = Rc::new(Scene::new(&run, &PICTURE));
        timeline(&TimelineProps::picture(scene, example.id.clone()))
    });
    let onclick = follow(dispatch, example.command.clone());
    html! {
        <li ref={node}>
            <a class="card" href={example.url.clone()} title={scenario.summary.clone()}
                data-testid={format!("example-{}", example.id)} {onclick}>
                <span class="picture" aria-hidden="true">{ picture }</span>
                <b>{ typeset(&scenario.title) }</b>
                if let Some(source) = &scenario.source { <small>{ &source.label }</small> }
            </a>
        </li>
    }
}

/// Returns whether an element has come close to the visible part of the page.
#[hook]
fn use_is_near(node: &NodeRef) -> bool {
    let is_near = use_state_eq(|| false);
    let node = node.clone();
    let setter = is_near.setter();
    use_effect_with((), move |()| {
        let callback = Closure::<dyn Fn(Array)>::new(move |entries: Array| {
            let mut entries = entries.iter().map(IntersectionObserverEntry::unchecked_from_js);
            if entries.any(|entry| entry.is_intersecting()) {
                setter.set(true);
            }
        });
        let options = IntersectionObserverInit::new();
        options.set_root_margin("400px");
        let observer =
            IntersectionObserver::new_with_options(callback.as_ref().unchecked_ref(), &options);
        let observer = web::ok_or_log("observe an example", observer);
        if let Some(observer) = &observer
            && let Some(element) = node.cast::<Element>()
        {
            observer.observe(&element);
        }

        move || {
            if let Some(observer) = observer {
                observer.disconnect();
            }
            drop(callback);
        }
    });
    *is_near
}

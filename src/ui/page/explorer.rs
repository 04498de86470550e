//! Asks the program that tries other schedules about the scenario on display.

use crate::app::{Answered, App, DesignState, MapQuestion, MapSpot, Question, SafetyMap};
use js_sys::{Function, Reflect};
use leaseline::scenario::Scenario;
use leaseline_draw::Shared;
use std::cell::RefCell;
use std::rc::Rc;
use wasm_bindgen::prelude::*;
use yew::prelude::*;

/// What was found out so far.
pub(super) struct Explored {
    /// About the scenario on display; none until something is known.
    pub(super) design: Option<Rc<DesignState>>,
    /// The newest safety map. While something is dragged it may lag behind.
    pub(super) map: Option<Shared<SafetyMap>>,
    /// Begins anew; none as long as nothing has gone wrong.
    pub(super) again: Option<Callback<MouseEvent>>,
}

/// What was asked last, each with its number.
#[derive(Default)]
struct Asked {
    /// Sends a question; none: nothing was asked yet.
    post: Option<Function>,
    number: u32,
    design: Option<(u32, Rc<Scenario>)>,
    map: Option<(u32, MapQuestion)>,
    rests: bool,
    /// What was answered about the design while something was dragged: the page must not grow under
    /// the pointer.
    late: Option<Known>,
}

/// A scenario, and a map of one of its pauses.
type Wanted = (Rc<Scenario>, Option<MapQuestion>);

/// What is known about a scenario's design.
type Known = (Rc<Scenario>, Rc<DesignState>);

/// What is known about the scenario on display. Only the workbench shows it, so only there is it asked.
#[hook]
pub(super) fn use_explorer(app: &App) -> Explored {
    let asked = use_mut_ref(Asked::default);
    let design = use_state(|| None::<Known>);
    let map = use_state(|| None::<Shared<SafetyMap>>);
    let failed = use_state(|| None::<Rc<Scenario>>);
    let scenario = app.document.version().scenario.clone();
    let is_shown =
        app.lesson().is_none() && !app.settings.embedded() && !app.panels.layout.presenting;
    let wanted = is_shown.then(|| (scenario.clone(), MapSpot::new(app).map(|spot| spot.question)));
    let rests = app.document.is_previewing() || app.viewport.playback.playing;
    // The other thread can begin while this one draws.
    asked.borrow_mut().ask(wanted.as_ref(), rests);
    let setters = Setters { design: design.setter(), map: map.setter(), failed: failed.setter() };
    use_effect_with((wanted, rests, failed.clone()), move |(wanted, rests, failed)| {
        let Some((scenario, _)) = wanted else { return };
        if let Some(late) = asked.borrow_mut().late.take_if(|_| !*rests) {
            setters.design.set(Some(late));
        }
        if asked.borrow().post.is_none() && failed.as_ref() != Some(scenario) {
            let failed = setters.failed.clone();
            let post = connect(asked.clone(), setters);
            if post.is_none() {
                // Its script was not loaded.
                failed.set(Some(scenario.clone()));
            }
            let mut asked = asked.borrow_mut();
            asked.post = post;
            asked.ask(wanted.as_ref(), *rests);
        }
    });
    let known = design.as_ref().filter(|(of, _)| *of == scenario);
    let setter = failed.setter();
    let again = Callback::from(move |_| setter.set(None));
    Explored {
        design: known.map(|(_, state)| state.clone()),
        map: (*map).clone(),
        again: (failed.as_ref() == Some(&scenario)).then_some(again),
    }
}

struct Setters {
    design: UseStateSetter<Option<Known>>,
    map: UseStateSetter<Option<Shared<SafetyMap>>>,
    /// The scenario about which nothing can be found out.
    failed: UseStateSetter<Option<Rc<Scenario>>>,
}

/// Starts the program (`www/explorer.js`). Returns the function that sends it a question.
fn connect(asked: Rc<RefCell<Asked>>, setters: Setters) -> Option<Function> {
    let answered = Closure::<dyn Fn(Option<String>)>::new(move |text: Option<String>| {
        let mut asked = asked.borrow_mut();
        let Some(text) = text else {
            let of = std::mem::take(&mut *asked).design;
            setters.failed.set(of.map(|(_, scenario)| scenario));
            return;
        };
        match Answered::from_text(&text) {
            Some((number, Answered::Design(state))) => {
                let of = asked.design.as_ref().filter(|(newest, _)| *newest == number);
                let known = of.map(|(_, scenario)| (scenario.clone(), Rc::new(state)));
                if asked.rests {
                    asked.late = known;
                } else if known.is_some() {
                    setters.design.set(known);
                }
            }
            Some((number, Answered::Map(cells))) => {
                let of = asked.map.as_ref().filter(|(newest, _)| *newest == number);
                if let Some((_, question)) = of {
                    setters
                        .map
                        .set(Some(Shared::new(SafetyMap { question: question.clone(), cells })));
                }
            }
            None => {}
        }
    });
    let begin = Reflect::get(&js_sys::global(), &"leaselineExplorer".into()).ok()?;
    let post = begin.dyn_into::<Function>().ok()?.call1(&JsValue::NULL, &answered.into_js_value());
    post.ok()?.dyn_into().ok()
}

impl Asked {
    /// Asks what was not asked yet, once there is somebody to ask. Without a question the search waits, and
    /// so it does while something is dragged or played.
    fn ask(&mut self, wanted: Option<&Wanted>, rests: bool) {
        if self.post.is_none() {
            return;
        }
        self.rest(rests || wanted.is_none());
        let Some((scenario, map)) = wanted else { return };
        if self.design.as_ref().is_none_or(|(_, known)| known != scenario) {
            self.design = Some((self.post(&Question::Design(scenario.clone())), scenario.clone()));
        }
        let Some(map) = map else { return };
        if self.map.as_ref().is_none_or(|(_, known)| known != map) {
            self.map = Some((self.post(&Question::Map(map.clone())), map.clone()));
        }
    }

    /// Lets the search wait, or go on.
    fn rest(&mut self, rests: bool) {
        if self.rests != rests {
            self.rests = rests;
            self.post(&Question::Rest(rests));
        }
    }

    /// Sends a question, and returns its number.
    fn post(&mut self, question: &Question) -> u32 {
        self.number += 1;
        if let Some(post) = &self.post {
            let _ = post.call1(&JsValue::NULL, &question.to_text(self.number).into());
        }
        self.number
    }
}

//! The lock service: which one, how long its leases last, and the settings only it has.

use crate::app::describe;
use crate::app::{App, Command, Edit, Path, Shown, ValueEdit};
use crate::ui::control::drop_down::drop_down;
use crate::ui::control::{Choice, TimeField, menu, time_field, word_menu};
use crate::ui::panel::click;
use leaseline::lease::System;
use leaseline::protocol::Ttl;
use leaseline::scenario::Scenario;
use leaseline::setting::{Kind, Setting, Typed as _, Value};
use leaseline::time::Duration;
use std::rc::Rc;
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// The slider ends here, or at the TTL where that is longer.
const SLIDER_END: Duration = Duration::from_seconds(30);
/// One step of the slider, and the shortest TTL it gives.
const SLIDER_STEP: Duration = Duration::from_millis(500);

pub(super) fn fields(app: &App, act: &Callback<Command>) -> Html {
    let shown = app.shown();
    let system = shown.scenario.service.system;
    let choose = act.reform(|system| Command::Edit(Edit::System(system)));
    let panels = &app.panels.layout;
    let about = panels.arrange(|panels| panels.about_system = !panels.about_system);
    let more = html! {
        <div class="card">
            { renewal_field(shown, act) }
            { for system.settings.iter().map(|(setting, default)| own_field(shown, setting, *default, act)) }
        </div>
    };
    html! {
        <>
            { word_menu("system", "service", system, |system: System| system.name.to_owned(), choose) }
            { ttl_field(shown, act) }
            { drop_down("more-settings", "More…", more) }
            <button type="button" class="button" data-testid="about-system" onclick={click(act, about)}
                aria-expanded={if panels.about_system { "true" } else { "false" }}>{ format!("About {}", system.name) }</button>
        </>
    }
}

/// What the choice of the lock service has changed beside it.
pub(super) fn changed(app: &App) -> Html {
    app.document.changed_with_system().map_or_else(Html::default, |said| {
        html! { <p class="changed" role="status" data-testid="changed">{ describe::typeset(&said) }</p> }
    })
}

fn ttl_field(shown: &Shown, act: &Callback<Command>) -> Html {
    let service = &shown.scenario.service;
    let default = describe::default(service.system.ttl.to_value());
    let (value, ttl) = (service.ttl.and_then(Ttl::length), shown.ttl().length());
    let preview = act.reform(|ttl| Command::Preview(Edit::Ttl(Ttl::After(ttl))));
    let end = ttl.unwrap_or_default().max(SLIDER_END);
    let steps = |length: Duration| (length.micros() / SLIDER_STEP.micros()).to_string();
    let oninput = preview.reform(|event: InputEvent| {
        let value = event.target_unchecked_into::<HtmlInputElement>().value();
        SLIDER_STEP.times(value.parse().unwrap_or(1))
    });
    let spoken = ttl.map_or_else(|| "never expires".to_owned(), describe::spoken);
    let placeholder = match service.ttl {
        Some(Ttl::Never) => "never".to_owned(),
        _ => default.clone(),
    };
    let field = TimeField {
        placeholder,
        min: Duration::from_millis(1),
        step: SLIDER_STEP,
        // Left alone, it is the system's own.
        clears: service
            .ttl
            .map(|_| Edit::Value(Path::default().key("service").key("ttl"), ValueEdit::Remove)),
        ..TimeField::new("TTL", "ttl", value)
    };
    html! {
        <div class="ttl">
            { time_field(field, preview, act) }
            if service.ttl.is_some() { <span class="default">{ default }</span> }
            <input type="range" aria-label="TTL" aria-valuetext={spoken} min="1"
                max={steps(end)} value={ttl.map(steps)} {oninput}
                onchange={act.reform(|_: Event| Command::Commit)} />
        </div>
    }
}

/// How often the clients renew, for all of them together.
fn renewal_field(shown: &Shown, act: &Callback<Command>) -> Html {
    let scenario = shown.scenario.clone();
    let usual = scenario.service.usual_client(shown.ttl()).renew_every.to_value();
    let mut chosen = scenario.clients.iter().map(|client| client.lease.renew_every);
    let first = chosen.next().flatten();
    let is_one = chosen.all(|other| other == first);
    let field = TimeField {
        placeholder: if is_one { describe::default(usual) } else { "differs".to_owned() },
        min: Duration::from_millis(1),
        ..TimeField::new("Clients renew every", "all-renew", first.flatten().filter(|_| is_one))
    };
    let preview = act.reform(move |every: Duration| {
        let mut scenario = Scenario::clone(&scenario);
        scenario.clients.iter_mut().for_each(|it| it.lease.renew_every = Some(Some(every)));
        let what = format!("The clients renew every {}", describe::duration(every));
        Command::Preview(Edit::Whole(Rc::new(scenario), what))
    });
    time_field(field, preview, act)
}

/// A setting that only this lock service has.
fn own_field(shown: &Shown, setting: &Setting, default: Value, act: &Callback<Command>) -> Html {
    let service = &shown.scenario.service;
    let chosen = service.settings.iter().find(|(key, _)| *key == setting.key).map(|(_, it)| *it);
    let path = Path::default().key("service").key(setting.key);
    let label = describe::capitalized(&setting.key.replace('_', " "));
    let usual = describe::default(default);
    match setting.kind {
        Kind::Word(all) => {
            let now = chosen.unwrap_or(default).to_string();
            let choices = all().into_iter().map(|word| {
                let note = if Value::Word(word) == default { " (default)" } else { "" };
                Choice::new(word, format!("{}{note}", word.replace('-', " ")))
            });
            let choose = act.reform(move |word: String| {
                Command::Edit(Edit::Value(path.clone(), ValueEdit::Put(word.into())))
            });
            menu(label, setting.key, &now, choices.collect(), choose)
        }
        Kind::Duration { .. } => {
            let length = chosen.and_then(Duration::from_value);
            let field = TimeField {
                label: label.into(),
                placeholder: usual,
                clears: length.map(|_| Edit::Value(path.clone(), ValueEdit::Remove)),
                ..TimeField::new("", setting.key, length)
            };
            let preview = act.reform(move |length: Duration| {
                let put = ValueEdit::Put(length.to_string().into());
                Command::Preview(Edit::Value(path.clone(), put))
            });
            time_field(field, preview, act)
        }
        Kind::Number(_) => {
            html! { <span>{ label }{ " " }<span class="default">{ usual }</span></span> }
        }
    }
}

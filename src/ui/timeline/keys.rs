//! The timeline's key bindings.

use crate::app::{Command, Direction};
use leaseline::sim::time::{Duration, Instant};
use leaseline_draw::view::Orientation;
use leaseline_draw::view::control::{Knob, Slider};
use leaseline_draw::view::gesture::{Change, Grip, Part, Precision};
use yew::prelude::KeyboardEvent;

/// Maps a key to its effect on the focused item.
pub(super) fn item_key(event: &Key, grip: Grip, until: Instant) -> Option<Change> {
    let normal = if event.shift { Precision::Coarse } else { Precision::Normal };
    let nudged = |ticks, precision| Some(grip.nudged(ticks, precision));
    let end = Grip { part: Part::End, ..grip };
    match event.name.as_str() {
        "ArrowLeft" | "ArrowDown" => nudged(-1, normal),
        "ArrowRight" | "ArrowUp" => nudged(1, normal),
        "PageDown" => nudged(-1, Precision::Coarse),
        "PageUp" => nudged(1, Precision::Coarse),
        "Home" => Some(grip.moved(f64::MIN, Precision::Fine)),
        "End" => Some(move_to_end(grip, until)),
        "," if event.shortcuts => nudged(-1, Precision::Fine),
        "." if event.shortcuts => nudged(1, Precision::Fine),
        "[" if event.shortcuts => Some(end.nudged(-1, Precision::Normal)),
        "]" if event.shortcuts => Some(end.nudged(1, Precision::Normal)),
        _ => None,
    }
}

/// Maps a key to the new value of the focused knob. The arrows along the time axis move the knob in
/// their direction, even if that lowers the value. The other arrows raise and lower the value.
pub(super) fn knob_key(event: &Key, knob: &Knob, orientation: Orientation) -> Option<Slider> {
    let step_count = if event.shift { 10 } else { 1 };
    let (right, up) = match orientation {
        Orientation::Horizontal => (step_count * knob.direction(), step_count),
        Orientation::Vertical => (step_count, -step_count * knob.direction()),
    };
    Some(knob.stepped(match event.name.as_str() {
        "ArrowLeft" => -right,
        "ArrowRight" => right,
        "ArrowDown" => -up,
        "ArrowUp" => up,
        "PageDown" => -10,
        "PageUp" => 10,
        "Home" => i64::MIN,
        "End" => i64::MAX,
        _ => return None,
    }))
}

/// Maps a key to a command while the playhead has focus.
pub(super) fn playhead_key(event: &Key, at: Instant, until: Instant) -> Option<Command> {
    let second = Duration::from_seconds(1);
    let nudge = if event.shift { second } else { Duration::from_millis(100) };
    Some(match event.name.as_str() {
        "ArrowLeft" | "ArrowDown" => Command::SetPlayhead(at - nudge),
        "ArrowRight" | "ArrowUp" => Command::SetPlayhead(at + nudge),
        "PageDown" => Command::SetPlayhead(at - second),
        "PageUp" => Command::SetPlayhead(at + second),
        "Home" => Command::SetPlayhead(Instant::ZERO),
        "End" => Command::SetPlayhead(until),
        "," | "<" if event.shortcuts => event.step(Direction::Back),
        "." | ">" if event.shortcuts => event.step(Direction::Forward),
        _ => return None,
    })
}

/// Maps a key to a command that applies anywhere in the timeline.
pub(super) fn timeline_key(event: &Key, playing: bool) -> Option<Command> {
    Some(match event.name.as_str() {
        " " => Command::Play(!playing),
        "k" | "K" if event.shortcuts => Command::Play(!playing),
        "j" | "J" if event.shortcuts => event.step(Direction::Back),
        "l" | "L" if event.shortcuts => event.step(Direction::Forward),
        "+" | "=" if event.shortcuts => Command::Zoom(2.0),
        "-" if event.shortcuts => Command::Zoom(0.5),
        "0" if event.shortcuts => Command::SetWindow(None),
        "PageUp" => Command::Pan(-0.5),
        "PageDown" => Command::Pan(0.5),
        _ => return None,
    })
}

/// Returns the change that moves `grip` as late as the run allows.
fn move_to_end(grip: Grip, until: Instant) -> Change {
    let end = grip.start + grip.duration;
    let max_offset = match grip.part {
        Part::Start => grip.duration,
        Part::Body | Part::End => until.since(end),
    };
    grip.moved(max_offset.micros() as f64, Precision::Fine)
}

/// A pressed key.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Key {
    pub(super) name: String,
    pub(super) shift: bool,
    /// Whether single-key shortcuts are enabled.
    pub(super) shortcuts: bool,
}

impl Key {
    /// Returns the key, or `None` if Ctrl, Meta or Alt makes it a browser shortcut.
    pub(super) fn from_event(event: &KeyboardEvent, shortcuts: bool) -> Option<Self> {
        let has_modifier = event.ctrl_key() || event.meta_key() || event.alt_key();
        (!has_modifier).then(|| Self { name: event.key(), shift: event.shift_key(), shortcuts })
    }

    /// Returns the command that steps the playhead. With Shift, the playhead also stops at each of
    /// the repeated requests that the timeline folds into a bracket.
    const fn step(&self, direction: Direction) -> Command {
        if self.shift { Command::StepUnfolded(direction) } else { Command::StepEvent(direction) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use leaseline::sim::id::ProcessId;
    use leaseline_draw::view::gesture::TimelineItem;

    const fn at(millis: u64) -> Instant {
        Instant::from_micros(millis * 1000)
    }

    /// Returns a grip on an 11 s pause that starts at 4.2 s.
    fn grip(part: Part) -> Grip {
        let duration = Duration::from_seconds(11);
        let item = TimelineItem::Pause { process: ProcessId(0), index: 0 };
        Grip { item, part, start: at(4200), duration, tick: Duration::from_millis(100) }
    }

    #[track_caller]
    fn check(name: &str, shift: bool, part: Part, start: u64, end: u64) {
        let key = Key { name: name.to_owned(), shift, shortcuts: true };
        let Some(change) = item_key(&key, grip(part), at(22_000)) else {
            panic!("{name} does nothing");
        };
        assert_eq!((change.start, change.start + change.duration), (at(start), at(end)), "{name}");
    }

    #[test]
    fn keys_move_the_focused_item() {
        check("ArrowLeft", false, Part::Body, 4100, 15_100);
        check("ArrowRight", true, Part::End, 4200, 16_000);
        check("PageUp", false, Part::Start, 5000, 15_200);
        check(".", false, Part::End, 4200, 15_210);
        check("[", false, Part::Start, 4200, 15_100);
        check("Home", false, Part::Body, 0, 11_000);
        check("Home", false, Part::End, 4200, 4210);
        check("End", false, Part::Body, 11_000, 22_000);
        check("End", false, Part::Start, 15_190, 15_200);
    }

    #[test]
    fn shift_steps_through_a_bracket() {
        let key = |name: &str, shift| Key { name: name.to_owned(), shift, shortcuts: true };
        let on_playhead = |name, shift| playhead_key(&key(name, shift), at(0), at(22_000));
        let elsewhere = |name, shift| timeline_key(&key(name, shift), false);
        let forward = Direction::Forward;
        assert_eq!(elsewhere("l", false), Some(Command::StepEvent(forward)));
        assert_eq!(elsewhere("L", true), Some(Command::StepUnfolded(forward)));
        assert_eq!(on_playhead(".", false), Some(Command::StepEvent(forward)));
        assert_eq!(on_playhead(">", true), Some(Command::StepUnfolded(forward)));
        assert_eq!(on_playhead("<", true), Some(Command::StepUnfolded(Direction::Back)));
    }

    #[test]
    fn arrow_keys_work_with_shortcuts_disabled() {
        let key = |name: &str| Key { name: name.to_owned(), shift: false, shortcuts: false };
        assert_eq!(item_key(&key("]"), grip(Part::Body), at(22_000)), None);
        assert_eq!(timeline_key(&key("k"), false), None);
        assert!(item_key(&key("ArrowLeft"), grip(Part::Body), at(22_000)).is_some());
    }
}

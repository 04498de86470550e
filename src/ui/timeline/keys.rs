//! The timeline's key bindings.
//!
//! A *knob* is the handle of one value, such as a TTL. A *grip* is the focused part (start, body or
//! end) of an item such as a pause. Times snap to the grip's tick, which `Precision` makes larger
//! or smaller. `until` is the end of the run.

use crate::app::command::Command;
use crate::app::direction::Direction;
use crate::ui::widgets::{PAN_EARLIER, PAN_LATER, ZOOM_IN, ZOOM_OUT};
use crate::web;
use leaseline_draw::view::interaction::control::{Knob, Slider};
use leaseline_draw::view::interaction::gesture::{Change, Grip, Part, Precision};
use leaseline_engine::sim::time::{Duration, Instant};
use yew::prelude::KeyboardEvent;

/// The number of steps by which a knob moves with Shift, Page Up or Page Down.
const LARGE_STEP_COUNT: i64 = 10;

/// Maps a key to its effect on the focused item.
pub(super) fn item_key(key: &Key, grip: Grip, until: Instant) -> Option<Change> {
    let arrow_precision = if key.shift { Precision::Coarse } else { Precision::Normal };
    let nudged = |ticks, precision| Some(grip.nudged(ticks, precision));
    let end = Grip { part: Part::End, ..grip };
    match key.name.as_str() {
        "ArrowLeft" | "ArrowDown" => nudged(-1, arrow_precision),
        "ArrowRight" | "ArrowUp" => nudged(1, arrow_precision),
        "PageDown" => nudged(-1, Precision::Coarse),
        "PageUp" => nudged(1, Precision::Coarse),
        // The move is clamped, so this goes as early as possible.
        "Home" => Some(grip.moved(f64::MIN, Precision::Fine)),
        "End" => Some(move_to_end(grip, until)),
        "," if key.shortcuts => nudged(-1, Precision::Fine),
        "." if key.shortcuts => nudged(1, Precision::Fine),
        "[" if key.shortcuts => Some(end.nudged(-1, Precision::Normal)),
        "]" if key.shortcuts => Some(end.nudged(1, Precision::Normal)),
        _ => None,
    }
}

/// Maps a key to the new value of the focused knob. The arrows along the time axis move the knob in
/// their direction, even if that lowers the value. The other arrows raise and lower the value.
pub(super) fn knob_key(key: &Key, knob: &Knob) -> Option<Slider> {
    let step_count = if key.shift { LARGE_STEP_COUNT } else { 1 };
    // `direction` is 1 if a later time raises the value, and -1 if it lowers it.
    let steps_right = step_count * knob.direction();
    let steps = match key.name.as_str() {
        "ArrowLeft" => -steps_right,
        "ArrowRight" => steps_right,
        "ArrowDown" => -step_count,
        "ArrowUp" => step_count,
        "PageDown" => -LARGE_STEP_COUNT,
        "PageUp" => LARGE_STEP_COUNT,
        // The value is clamped to the knob's range.
        "Home" => i64::MIN,
        "End" => i64::MAX,
        _ => return None,
    };
    Some(knob.stepped(steps))
}

/// Maps a key to a command while the playhead has focus.
pub(super) fn playhead_key(key: &Key, at: Instant, until: Instant) -> Option<Command> {
    let second = Duration::from_seconds(1);
    let nudge = if key.shift { second } else { Duration::from_millis(100) };
    Some(match key.name.as_str() {
        "ArrowLeft" | "ArrowDown" => Command::SetPlayhead(at - nudge),
        "ArrowRight" | "ArrowUp" => Command::SetPlayhead(at + nudge),
        "PageDown" => Command::SetPlayhead(at - second),
        "PageUp" => Command::SetPlayhead(at + second),
        "Home" => Command::SetPlayhead(Instant::ZERO),
        "End" => Command::SetPlayhead(until),
        "," | "<" if key.shortcuts => key.step(Direction::Back),
        "." | ">" if key.shortcuts => key.step(Direction::Forward),
        _ => return None,
    })
}

/// Maps a key to a command that applies anywhere in the timeline.
pub(super) fn timeline_key(key: &Key, playing: bool) -> Option<Command> {
    Some(match key.name.as_str() {
        " " => Command::Play(!playing),
        "k" | "K" if key.shortcuts => Command::Play(!playing),
        "j" | "J" if key.shortcuts => key.step(Direction::Back),
        "l" | "L" if key.shortcuts => key.step(Direction::Forward),
        "+" | "=" if key.shortcuts => ZOOM_IN,
        "-" if key.shortcuts => ZOOM_OUT,
        "0" if key.shortcuts => Command::SetWindow(None),
        "PageUp" => PAN_EARLIER,
        "PageDown" => PAN_LATER,
        _ => return None,
    })
}

/// Returns the change that moves `grip` as late as the run allows.
fn move_to_end(grip: Grip, until: Instant) -> Change {
    let end = grip.start + grip.duration;
    let max_offset = match grip.part {
        // The start can move only as far as the item's own end.
        Part::Start => grip.duration,
        Part::Body | Part::End => until.since(end),
    };
    grip.moved(max_offset.micros() as f64, Precision::Fine)
}

/// A pressed key.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Key {
    /// The key's value in the browser's `KeyboardEvent`, such as `ArrowLeft` or `k`.
    pub(super) name: String,
    pub(super) shift: bool,
    /// Whether single-key shortcuts are enabled.
    pub(super) shortcuts: bool,
}

impl Key {
    /// Returns the key, or `None` if Ctrl, Meta or Alt makes it a browser shortcut.
    pub(super) fn from_event(event: &KeyboardEvent, shortcuts: bool) -> Option<Self> {
        if web::has_shortcut_modifier(event) {
            return None;
        }
        Some(Self { name: event.key(), shift: event.shift_key(), shortcuts })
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
    use leaseline_draw::view::interaction::gesture::TimelineItem;
    use leaseline_engine::sim::id::ProcessId;
    use std::ops::Range;

    const fn at(millis: u64) -> Instant {
        Instant::from_micros(millis * 1000)
    }

    /// Returns a grip on an 11 s pause that starts at 4.2 s.
    fn grip(part: Part) -> Grip {
        let duration = Duration::from_seconds(11);
        let item = TimelineItem::Pause { process: ProcessId(0), index: 0 };
        Grip { item, part, start: at(4200), duration, tick: Duration::from_millis(100) }
    }

    const UNTIL: Instant = at(22_000);

    fn key(name: &str) -> Key {
        Key { name: name.to_owned(), shift: false, shortcuts: true }
    }

    fn shift(name: &str) -> Key {
        Key { shift: true, ..key(name) }
    }

    /// Presses a key on a part of the pause, and returns the pause's new extent in milliseconds.
    #[track_caller]
    fn pause_after(key: &Key, part: Part) -> Range<u64> {
        let change = item_key(key, grip(part), UNTIL).expect("key should move the pause");
        let end = change.start + change.duration;
        let millis = |instant: Instant| {
            assert_eq!(instant.micros() % 1000, 0, "{instant:?} should be a whole millisecond");
            instant.micros() / 1000
        };
        millis(change.start)..millis(end)
    }

    #[test]
    fn keys_move_the_focused_item() {
        // The pause covers 4200..15_200. A normal step is 100 ms, and a fine one is 10 ms.
        assert_eq!(pause_after(&key("ArrowLeft"), Part::Body), 4100..15_100);
        assert_eq!(pause_after(&key("."), Part::End), 4200..15_210);

        // A coarse step snaps to whole seconds.
        assert_eq!(pause_after(&shift("ArrowRight"), Part::End), 4200..16_000);
        assert_eq!(pause_after(&key("PageUp"), Part::Start), 5000..15_200);

        // A bracket key moves the end, whichever part has the focus.
        assert_eq!(pause_after(&key("["), Part::Start), 4200..15_100);

        // Home and End stop at the edges of the run, or when the pause is 10 ms long.
        assert_eq!(pause_after(&key("Home"), Part::Body), 0..11_000);
        assert_eq!(pause_after(&key("Home"), Part::End), 4200..4210);
        assert_eq!(pause_after(&key("End"), Part::Body), 11_000..22_000);
        assert_eq!(pause_after(&key("End"), Part::Start), 15_190..15_200);
    }

    #[test]
    fn shift_also_stops_at_folded_requests() {
        let playing = false;
        let on_playhead = |key: Key| playhead_key(&key, at(0), UNTIL);
        let elsewhere = |key: Key| timeline_key(&key, playing);

        assert_eq!(elsewhere(key("l")), Some(Command::StepEvent(Direction::Forward)));
        assert_eq!(elsewhere(shift("L")), Some(Command::StepUnfolded(Direction::Forward)));
        assert_eq!(on_playhead(key(".")), Some(Command::StepEvent(Direction::Forward)));
        assert_eq!(on_playhead(shift(">")), Some(Command::StepUnfolded(Direction::Forward)));
        assert_eq!(on_playhead(shift("<")), Some(Command::StepUnfolded(Direction::Back)));
    }

    #[test]
    fn arrow_keys_work_with_shortcuts_disabled() {
        let playing = false;
        let without_shortcuts = |name| Key { shortcuts: false, ..key(name) };

        assert_eq!(item_key(&without_shortcuts("]"), grip(Part::Body), UNTIL), None);
        assert_eq!(timeline_key(&without_shortcuts("k"), playing), None);
        assert!(item_key(&without_shortcuts("ArrowLeft"), grip(Part::Body), UNTIL).is_some());
    }
}

//! Small parts that every place uses: buttons, icons, menus, fields and switches.

mod announcer;
mod button;
mod dialog;
mod field;
mod filter;
mod icon;
mod menu;
mod notice;
mod playback;
mod preset;
mod switch;
mod table;
mod tabs;

pub(crate) use announcer::{Announcer, STATUS_ID};
pub(crate) use button::{click, close_button, icon_button, show_record};
pub(crate) use dialog::{CLOSE_BUTTON_ID, close_dialog, dialog};
pub(crate) use field::{
    TimeField, focused_text, input_text, mark_unit, restore_on_blur, time_field,
};
pub(crate) use filter::event_filter;
pub(crate) use icon::{Icon, icon, logo, rating_icon, verdict_glyph};
pub(crate) use menu::{Choice, compact_menu, keyword_menu, menu, view_menu};
pub(crate) use notice::{RELOAD_ADVICE, notice_bar, unsaved_warning};
pub(crate) use playback::{
    CurrentEventProps, PAN_EARLIER, PAN_LATER, ZOOM_IN, ZOOM_OUT, caption, current_event,
    play_button, playback_controls, step_buttons, view_controls,
};
pub(crate) use preset::{preset_notes, with_code};
pub(crate) use switch::{Switch, SwitchButton, messages_switch, option_switch, toggle};
pub(crate) use table::table_head;
pub(crate) use tabs::{TabButton, tab_list};

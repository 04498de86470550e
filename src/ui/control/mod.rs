//! Controls that several places share: menus, fields, switches and dialogs.

mod dialog;
mod export;
mod field;
mod figure;
mod filter;
mod header;
mod help;
mod menu;
mod nav;
mod playback;
mod share;
mod standalone;
mod switch;
mod systems;
mod text;

pub(crate) use dialog::{CLOSE_BUTTON_ID, dialog};
pub(crate) use export::{blocked_download_notice, ci_card, data_url, export_card};
pub(crate) use field::{TimeField, focused_text, restore_on_blur, time_field};
pub(crate) use filter::event_filter;
pub(crate) use header::{HeaderProps, header};
pub(crate) use help::help;
pub(crate) use menu::{Choice, compact_menu, filtered_keyword_menu, keyword_menu, menu, on_select};
pub(crate) use nav::{follow, places};
pub(crate) use playback::{
    CurrentEventProps, caption, current_event, play_button, playback_controls, step_buttons,
};
pub(crate) use share::{copy, embed_card, select_on_focus, share_card, student_link_card};
pub(crate) use standalone::standalone_card;
pub(crate) use switch::{fencing_switch, option_switch, view_switch};
pub(crate) use systems::{preset_notes, system_card, system_comparison, with_code};
pub(crate) use text::{TEXT_FIELD_ID, problem_item, text_editor};

//! Controls: menus, fields, switches and the bars that hold them.

mod availability;
mod compare;
mod design;
mod dialog;
mod drop_down;
mod export;
mod field;
mod figure;
mod filter;
mod group;
mod header;
mod help;
mod inspector;
mod map;
mod menu;
mod playback;
mod questionnaire;
mod share;
mod standalone;
mod switch;
mod systems;
mod text;
mod truncation;

pub(crate) use availability::{AvailabilityResults, availability_panel, worst_case_bar};
pub(crate) use compare::compare_menu;
pub(crate) use design::{answer_icon, checklist, design_panel};
pub(crate) use dialog::{CLOSE_BUTTON_ID, dialog};
pub(crate) use export::{data_url, export_card};
pub(crate) use field::{TimeField, time_field};
pub(crate) use filter::event_filter;
pub(crate) use group::{group_fields, read_modes};
pub(crate) use header::{header, scenario_menus};
pub(crate) use help::help;
pub(crate) use inspector::inspector;
pub(crate) use map::safety_map;
pub(crate) use menu::{Choice, compact_menu, filtered_keyword_menu, keyword_menu, menu, on_select};
pub(crate) use playback::{
    CurrentEventProps, current_event, play_button, playback_controls, view_menu,
};
pub(crate) use questionnaire::{check_design_button, questionnaire_card};
pub(crate) use share::{copy, embed_card, select_on_focus, share_card, student_link_card};
pub(crate) use standalone::standalone_card;
pub(crate) use switch::{fencing_switch, option_switch, view_switch};
pub(crate) use systems::{system_card, system_comparison};
pub(crate) use text::{TEXT_FIELD_ID, problem_item, text_card};
pub(crate) use truncation::cut_off_notice;

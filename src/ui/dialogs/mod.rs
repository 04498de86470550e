//! The dialogs: share, embed, export, help, the lock services and the text editor.

mod export;
mod figure;
mod help;
mod share;
mod standalone;
mod systems;
mod text;

pub(crate) use export::{blocked_download_notice, ci_card, data_url, export_card};
pub(crate) use help::help;
pub(crate) use share::{copy, embed_card, select_on_focus, share_card, student_link_card};
pub(crate) use standalone::standalone_card;
pub(crate) use systems::{preset_notes, system_card, system_comparison, with_code};
pub(crate) use text::{TEXT_FIELD_ID, problem_item, text_editor};

//! The model behind "Check my design": its form, checklist and worst cases.

pub(super) mod checklist;
mod form;
mod worst_case;

pub(crate) use form::{Basic, DesignForm, Extras, Lock};
pub(crate) use worst_case::WorstCase;

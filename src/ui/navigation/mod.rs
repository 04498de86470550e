//! The header, which links the four places of the page.

mod header;
mod nav;

pub(crate) use header::{HeaderProps, header};
pub(crate) use nav::{follow, places};

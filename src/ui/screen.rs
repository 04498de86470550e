//! Positions on the screen.

use web_sys::MouseEvent;

/// A position in CSS pixels, measured from the top left corner of the window.
#[derive(Clone, Copy)]
pub(super) struct ScreenPoint {
    pub x: f64,
    pub y: f64,
}

impl ScreenPoint {
    /// Returns the position of the pointer.
    pub(super) fn of(event: &MouseEvent) -> Self {
        Self { x: f64::from(event.client_x()), y: f64::from(event.client_y()) }
    }
}

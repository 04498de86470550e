//! Fits a drawing to a 16:9 slide.
//!
//! The lanes determine the height of a drawing, but its time axis can have any length. So the axis
//! is stretched until the drawing has the shape of the slide, and the result is magnified.

use crate::view::geometry::layout::Layout;
use crate::view::geometry::px::{Point, Px, px};
use crate::view::scene::Scene;

/// The least space above and below the drawing, together.
const VERTICAL_MARGINS: Px = px(12);

/// An area of 16 by 9 units in the coordinates of a drawing.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Widescreen {
    /// The length of a unit in pixels.
    unit: i32,
    /// The space above the drawing, which centers it.
    pub(crate) top_margin: Px,
}

impl Widescreen {
    /// The width of the image in pixels. At 96 pixels per inch, it is that of a PowerPoint slide.
    pub(crate) const WIDTH: u32 = 1280;
    const HEIGHT: u32 = 720;
    /// The smallest area. A narrower drawing would be laid out for a phone.
    const SMALLEST: Self = Self { unit: 36, top_margin: Px::ZERO };

    /// Returns an area that a drawing fills. `measure` returns the drawing's size in a given area.
    pub(crate) fn around(measure: impl Fn(Self) -> Point) -> Self {
        let estimate = Self::SMALLEST.grown_to(measure(Self::SMALLEST));
        // A wider drawing can have another height, as when a caption needs fewer lines.
        let size = measure(estimate);
        let area = estimate.grown_to(size);
        Self { top_margin: (area.size().y - size.y).half(), ..area }
    }

    /// Returns the layout that fills the area's width.
    pub(crate) fn layout(self) -> Layout {
        let layout = Layout::full(Self::WIDTH);
        Layout { width: (16 * self.unit * layout.zoom() / 100) as u32, ..layout }
    }

    /// Extends a scene to the whole area, and magnifies it to the size of a slide.
    pub(crate) fn apply(self, scene: &mut Scene) {
        // Never crop a drawing that turned out larger than it was measured. The scene already has
        // its top margin, so cancel the margins that `grown_to` adds.
        let content = scene.frame.size.shifted(Px::ZERO, -VERTICAL_MARGINS);
        scene.frame.size = self.grown_to(content).size();
        scene.frame.fixed_size = Some(Point::new(px(Self::WIDTH as i32), px(Self::HEIGHT as i32)));
    }

    const fn size(self) -> Point {
        Point::new(px(16 * self.unit), px(9 * self.unit))
    }

    /// Returns the smallest area that contains both this area and a drawing with its margins.
    fn grown_to(self, drawing: Point) -> Self {
        let for_width = (drawing.x.get() / 16.0).ceil() as i32;
        let for_height = ((drawing.y + VERTICAL_MARGINS).get() / 9.0).ceil() as i32;
        Self { unit: self.unit.max(for_width).max(for_height), ..self }
    }
}

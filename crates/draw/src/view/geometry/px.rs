//! Fixed-point coordinates, points and rectangles.

use std::fmt;
use std::ops::{Add, AddAssign, Div, Mul, Neg, Sub};

/// A coordinate or a length. Create one with [`px`].
///
/// It counts whole tenths of a pixel. Integers make scenes comparable for equality, and keep float
/// formatting code out of the binary.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Px(i32);

/// A point in screen coordinates.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Point {
    /// The distance from the left edge of the drawing.
    pub x: Px,
    /// The distance from the top edge of the drawing.
    pub y: Px,
}

/// An axis-aligned rectangle.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Area {
    /// The left edge.
    pub x: Px,
    /// The top edge.
    pub y: Px,
    /// The width.
    pub w: Px,
    /// The height.
    pub h: Px,
}

/// An interval of x or of y.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Span {
    /// The left or top edge, unless the span gives the direction of a line.
    pub start: Px,
    /// The opposite edge.
    pub end: Px,
}

/// Converts whole pixels to [`Px`].
pub const fn px(pixels: i32) -> Px {
    Px(pixels * 10)
}

impl Px {
    /// Zero.
    pub const ZERO: Self = Self(0);

    /// Creates a value from tenths of a pixel.
    pub const fn from_tenths(tenths: i32) -> Self {
        Self(tenths)
    }

    /// Returns the value in tenths of a pixel.
    pub const fn tenths(self) -> i32 {
        self.0
    }

    /// Rounds `pixels` to the nearest tenth.
    pub fn nearest(pixels: f64) -> Self {
        Self((pixels * 10.0).round() as i32)
    }

    /// Returns the value in pixels.
    pub fn get(self) -> f64 {
        f64::from(self.0) / 10.0
    }

    /// Returns the value in whole pixels, rounding toward zero.
    pub(crate) const fn whole_pixels(self) -> i32 {
        self.0 / 10
    }

    /// Divides by two, rounding toward zero.
    pub(crate) const fn half(self) -> Self {
        Self(self.0 / 2)
    }

    /// Interpolates linearly between `self` (at 0) and `other` (at 1).
    pub(crate) fn lerp(self, other: Self, fraction: f64) -> Self {
        Self::nearest(self.get() + (other.get() - self.get()) * fraction)
    }
}

impl Span {
    /// Returns the ends of the horizontal line that covers this range of x.
    pub(crate) const fn horizontal_at(self, y: Px) -> (Point, Point) {
        (Point::new(self.start, y), Point::new(self.end, y))
    }

    /// Returns the ends of the vertical line that covers this range of y.
    pub(crate) const fn vertical_at(self, x: Px) -> (Point, Point) {
        (Point::new(x, self.start), Point::new(x, self.end))
    }

    /// Creates a span from its edges.
    pub const fn new(start: Px, end: Px) -> Self {
        Self { start, end }
    }

    /// Creates a span that extends `radius` to each side of `middle`.
    pub fn around(middle: Px, radius: Px) -> Self {
        Self::new(middle - radius, middle + radius)
    }

    pub(crate) fn with_length(start: Px, length: Px) -> Self {
        Self::new(start, start + length)
    }

    /// Creates a span of zero length.
    pub(crate) const fn at(position: Px) -> Self {
        Self::new(position, position)
    }

    pub(crate) fn length(self) -> Px {
        self.end - self.start
    }

    pub(crate) fn contains(self, position: Px) -> bool {
        (self.start..=self.end).contains(&position)
    }

    pub(crate) fn is_empty(self) -> bool {
        self.end <= self.start
    }

    pub(crate) fn center(self) -> Px {
        (self.start + self.end).half()
    }

    /// Returns the span with a margin added at both edges.
    pub fn grown(self, margin: Px) -> Self {
        Self::new(self.start - margin, self.end + margin)
    }

    /// Returns the span with a margin removed at both edges.
    pub(crate) fn shrunk(self, margin: Px) -> Self {
        self.inset(margin, margin)
    }

    /// Returns the span with a different margin removed at each edge.
    pub(crate) fn inset(self, at_start: Px, at_end: Px) -> Self {
        Self::new(self.start + at_start, self.end - at_end)
    }

    /// Returns the smallest span that covers both spans.
    pub(crate) fn union(self, other: Self) -> Self {
        Self::new(self.start.min(other.start), self.end.max(other.end))
    }

    pub(crate) const fn reversed(self) -> Self {
        Self::new(self.end, self.start)
    }
}

impl Point {
    /// Moves the point by `pixels` toward `target`, but not past the target.
    pub(crate) fn toward(self, target: Self, pixels: f64) -> Self {
        self.lerp(target, pixels / self.distance(target).max(pixels))
    }

    /// Creates a point.
    pub const fn new(x: Px, y: Px) -> Self {
        Self { x, y }
    }

    /// Interpolates linearly between `self` (at 0) and `other` (at 1).
    pub fn lerp(self, other: Self, fraction: f64) -> Self {
        Self::new(self.x.lerp(other.x, fraction), self.y.lerp(other.y, fraction))
    }

    /// Returns the point moved right by `dx` and down by `dy`.
    pub fn shifted(self, dx: Px, dy: Px) -> Self {
        Self::new(self.x + dx, self.y + dy)
    }

    /// Returns the nearest point of the segment from `a` to `b`.
    pub(crate) fn projected(self, a: Self, b: Self) -> Self {
        let dx = (b.x - a.x).get();
        let dy = (b.y - a.y).get();
        let dot_product = (self.x - a.x).get() * dx + (self.y - a.y).get() * dy;
        let squared_length = dx * dx + dy * dy;
        if dot_product <= 0.0 {
            a
        } else if dot_product >= squared_length {
            b
        } else {
            a.lerp(b, dot_product / squared_length)
        }
    }

    /// Returns the distance to `other`, in pixels.
    pub fn distance(self, other: Self) -> f64 {
        (other.x - self.x).get().hypot((other.y - self.y).get())
    }
}

impl Area {
    /// Creates the rectangle that covers a range of x and a range of y.
    pub fn from_spans(x: Span, y: Span) -> Self {
        Self::between(Point::new(x.start, y.start), Point::new(x.end, y.end))
    }

    /// Returns the extent from the left edge to the right edge.
    pub fn x_span(self) -> Span {
        Span::new(self.x, self.right())
    }

    /// Returns the extent from the top to the bottom.
    pub fn y_span(self) -> Span {
        Span::new(self.y, self.bottom())
    }

    /// Creates a rectangle from two opposite corners, in any order.
    pub fn between(a: Point, b: Point) -> Self {
        let x = a.x.min(b.x);
        let y = a.y.min(b.y);
        Self { x, y, w: a.x.max(b.x) - x, h: a.y.max(b.y) - y }
    }

    /// Creates a square that extends `radius` to each side of `middle`.
    pub fn around(middle: Point, radius: Px) -> Self {
        Self { x: middle.x - radius, y: middle.y - radius, w: radius + radius, h: radius + radius }
    }

    /// Returns a rectangle of the given size, centered on `middle`.
    pub(crate) fn centered(middle: Point, w: Px, h: Px) -> Self {
        Self { x: middle.x - w.half(), y: middle.y - h.half(), w, h }
    }

    /// Returns the rectangle with a margin added on every side.
    pub fn grown(self, margin: Px) -> Self {
        Self {
            x: self.x - margin,
            y: self.y - margin,
            w: self.w + margin + margin,
            h: self.h + margin + margin,
        }
    }

    /// Returns the smallest rectangle that covers both rectangles.
    pub fn union(self, other: Self) -> Self {
        let start = Point::new(self.x.min(other.x), self.y.min(other.y));
        let end = Point::new(self.right().max(other.right()), self.bottom().max(other.bottom()));
        Self::between(start, end)
    }

    /// Returns the right edge.
    pub fn right(self) -> Px {
        self.x + self.w
    }

    /// Returns the bottom edge.
    pub fn bottom(self) -> Px {
        self.y + self.h
    }

    /// Returns the center.
    pub fn middle(self) -> Point {
        Point::new(self.x + self.w.half(), self.y + self.h.half())
    }

    /// Returns the point of the rectangle that is nearest to `point`.
    pub fn nearest_point(self, point: Point) -> Point {
        Point::new(point.x.max(self.x).min(self.right()), point.y.max(self.y).min(self.bottom()))
    }

    pub(crate) fn corners(self) -> [Point; 4] {
        let corner = Point::new;
        let right = self.right();
        let bottom = self.bottom();
        [
            corner(self.x, self.y),
            corner(right, self.y),
            corner(right, bottom),
            corner(self.x, bottom),
        ]
    }

    /// Returns whether the rectangles overlap. A shared edge does not count.
    pub fn overlaps(self, other: Self) -> bool {
        self.x < other.right()
            && other.x < self.right()
            && self.y < other.bottom()
            && other.y < self.bottom()
    }

    /// Returns whether `other` lies entirely inside this rectangle.
    pub fn covers(self, other: Self) -> bool {
        self.x <= other.x
            && self.y <= other.y
            && other.right() <= self.right()
            && other.bottom() <= self.bottom()
    }

    /// Returns whether the segment from `a` to `b` touches the rectangle.
    pub fn intersects_line(self, a: Point, b: Point) -> bool {
        self.clip_line(a, b).is_some()
    }

    /// Returns the fractions of the segment from `a` to `b` at which it enters and leaves the
    /// rectangle, or `None` if it misses (Liang-Barsky clipping).
    pub(crate) fn clip_line(self, a: Point, b: Point) -> Option<(f64, f64)> {
        let mut entry = 0.0_f64;
        let mut exit = 1.0_f64;
        // For each dimension: the segment's start and end, then the rectangle's two edges. The
        // segment is inside the rectangle where it is between the edges in both dimensions.
        let sides = [(a.x, b.x, self.x, self.right()), (a.y, b.y, self.y, self.bottom())];
        for (from, to, low, high) in sides {
            let delta = (to - from).get();
            if delta == 0.0 {
                // The segment is parallel to these edges.
                if from < low || from > high {
                    return None;
                }
                continue;
            }
            let t_low = (low - from).get() / delta;
            let t_high = (high - from).get() / delta;
            entry = entry.max(t_low.min(t_high));
            exit = exit.min(t_low.max(t_high));
        }
        (entry <= exit).then_some((entry, exit))
    }
}

impl Add for Px {
    type Output = Self;
    fn add(self, rhs: Self) -> Self {
        Self(self.0 + rhs.0)
    }
}

impl AddAssign for Px {
    fn add_assign(&mut self, rhs: Self) {
        self.0 += rhs.0;
    }
}

impl Sub for Px {
    type Output = Self;
    fn sub(self, rhs: Self) -> Self {
        Self(self.0 - rhs.0)
    }
}

impl Mul<i32> for Px {
    type Output = Self;
    fn mul(self, rhs: i32) -> Self {
        Self(self.0 * rhs)
    }
}

impl Div<i32> for Px {
    type Output = Self;
    fn div(self, rhs: i32) -> Self {
        Self(self.0 / rhs)
    }
}

impl Neg for Px {
    type Output = Self;
    fn neg(self) -> Self {
        Self(-self.0)
    }
}

impl fmt::Display for Px {
    /// Formats the value in pixels, as an SVG number: `12`, `-0.5`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0 < 0 {
            f.write_str("-")?;
        }
        let whole = self.0.unsigned_abs() / 10;
        let tenth = self.0.unsigned_abs() % 10;
        if tenth == 0 { write!(f, "{whole}") } else { write!(f, "{whole}.{tenth}") }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn coordinates_format_as_svg_numbers() {
        let format = |tenths| Px(tenths).to_string();
        assert_eq!([format(0), format(5), format(-5), format(120)], ["0", "0.5", "-0.5", "12"]);
        assert_eq!(Px::nearest(7.24), Px(72));
    }

    #[test]
    fn line_intersection() {
        let corner = |x, y| Point::new(px(x), px(y));
        let area = Area::between(corner(10, 10), corner(20, 20));
        assert!(area.intersects_line(corner(0, 0), corner(30, 30)));
        assert!(area.intersects_line(corner(15, 0), corner(15, 40)));
        assert!(!area.intersects_line(corner(0, 0), corner(5, 5)), "the segment stops short");
        assert!(!area.intersects_line(corner(0, 15), corner(30, 45)), "the segment misses");
    }
}

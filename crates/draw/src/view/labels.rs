//! Labels and their placement.
//!
//! A request lists alternative texts and positions, best first. The [`Placer`] serves requests in
//! order and drops those that do not fit; the tooltip of the labeled figure has the same content.

use super::{Area, Class, Font, Point, Px, px};

const LINE_HEIGHT: Px = px(14);

/// What a text is about, which decides its color and weight.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Tone {
    #[default]
    Plain,
    /// Less important than plain.
    Faint,
    /// An important statement.
    Strong,
    /// About a holder; the number is its hue.
    Holder(u8),
    /// Something wrong.
    Bad,
    /// Something wrong, emphasized.
    Outcome,
    /// About the fence.
    Fence,
    /// The fence, emphasized.
    FenceStrong,
    /// The name of a lane.
    Name,
    /// A number of the token axis or of the time axis.
    Number,
    /// On a pause.
    Pause,
}

/// Which point of a text its place names.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Anchor {
    #[default]
    Start,
    Middle,
    End,
}

/// A positioned text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Label {
    pub text: String,
    /// The anchor point on the first baseline.
    pub at: Point,
    pub anchor: Anchor,
    pub tone: Tone,
    pub class: Class,
    /// Whether the text is rotated clockwise by 90° around its anchor.
    pub rotated: bool,
    /// The complete text, if `text` is abbreviated.
    pub full: Option<String>,
}

/// A candidate position for a label.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Place {
    pub at: Point,
    pub anchor: Anchor,
    /// A line from the labeled point to the label.
    pub leader: Option<(Point, Point)>,
}

/// The alternatives for one label, best first. Texts may contain line breaks.
pub(super) struct LabelRequest {
    pub texts: Vec<String>,
    pub tone: Tone,
    pub places: Vec<Place>,
    pub within: Area,
    /// The number of lines that may cross the label.
    pub crossings: usize,
}

impl Tone {
    pub(super) const fn font(self) -> Font {
        match self {
            Self::Strong | Self::FenceStrong => Font::STRONG,
            Self::Outcome => Font::OUTCOME,
            Self::Name => Font::NAME,
            Self::Number => Font::SMALL,
            Self::Pause => Font::PAUSE,
            _ => Font::LABEL,
        }
    }
}

impl Label {
    pub(super) fn new(text: &str, at: Point, anchor: Anchor, tone: Tone) -> Self {
        let (text, class) = (text.to_owned(), Class::default());
        Self { text, at, anchor, tone, class, rotated: false, full: None }
    }

    pub(super) fn centered(text: &str, middle: Point, tone: Tone) -> Self {
        Self::new(text, middle.shifted(Px::ZERO, px(4)), Anchor::Middle, tone)
    }

    /// Creates a label that is truncated to `width`.
    pub(super) fn shortened(text: &str, at: Point, tone: Tone, width: Px) -> Self {
        let short = tone.font().shortened(text, width);
        let full = (short != text).then(|| text.to_owned());
        Self { full, ..Self::new(&short, at, Anchor::Start, tone) }
    }

    pub(super) fn with_class(self, class: impl Into<Class>) -> Self {
        Self { class: class.into(), ..self }
    }

    /// Splits the label at its line breaks, which SVG ignores.
    pub(super) fn lines(&self) -> impl Iterator<Item = Self> {
        self.text.lines().zip(0..).map(|(line, n)| {
            let at = self.at.shifted(Px::ZERO, Px(LINE_HEIGHT.0 * n));
            Self { text: line.to_owned(), at, full: self.full.clone(), ..*self }
        })
    }

    /// Returns the bounding box.
    pub fn area(&self) -> Area {
        let Point { x, y } = self.at;
        let area = anchored(measure(&self.text, self.tone.font()), self.at, self.anchor);
        if !self.rotated {
            return area;
        }
        Area { x: x + y - area.bottom(), y: y + area.x - x, w: area.h, h: area.w }
    }
}

impl LabelRequest {
    /// Creates a request that two lines may cross.
    pub(super) const fn new(
        texts: Vec<String>,
        tone: Tone,
        places: Vec<Place>,
        within: Area,
    ) -> Self {
        Self { texts, tone, places, within, crossings: 2 }
    }
}

impl Place {
    /// Returns the position `dx` pixels to the right of `at` and `dy` pixels below it.
    pub(super) fn near(at: Point, dx: i32, dy: i32, anchor: Anchor) -> Self {
        Self { at: at.shifted(px(dx), px(dy)), anchor, leader: None }
    }

    pub(super) const fn with_leader(self, from: Point, to: Point) -> Self {
        Self { leader: Some((from, to)), ..self }
    }
}

/// Returns the bounding box of a text whose first baseline starts at the origin.
fn measure(text: &str, font: Font) -> Area {
    let w = text.lines().map(|line| font.width(line)).max().unwrap_or_default();
    let (ascent, descent) = (Px(font.size.0 * 8 / 10), Px(font.size.0 / 4));
    let extra_lines = Px(LINE_HEIGHT.0 * text.matches('\n').count() as i32);
    Area { x: Px::ZERO, y: -ascent, w, h: ascent + descent + extra_lines }
}

/// Moves a measured text to its anchor.
fn anchored(text: Area, at: Point, anchor: Anchor) -> Area {
    let x = match anchor {
        Anchor::Start => at.x,
        Anchor::Middle => at.x - text.w.half(),
        Anchor::End => at.x - text.w,
    };
    Area { x, y: at.y + text.y, ..text }
}

/// Finds room for labels among what is drawn already.
pub(super) struct Placer {
    bounds: Area,
    columns: i32,
    taken: Vec<Vec<Area>>,
    lines: Vec<Vec<(Point, Point)>>,
}

/// How much more room a label keeps to its sides than above and below.
const APART: Px = px(5);

/// The size of the cells by which the placer looks things up.
const CELL: Px = px(48);

impl Placer {
    /// A placer for a drawing that fills `bounds`.
    pub(super) fn new(bounds: Area) -> Self {
        let columns = (bounds.w.0 / CELL.0 + 1).max(1);
        let cells = (columns * (bounds.h.0 / CELL.0 + 1).max(1)) as usize;
        Self { bounds, columns, taken: vec![Vec::new(); cells], lines: vec![Vec::new(); cells] }
    }

    /// Keeps this rectangle free of labels.
    pub(super) fn block(&mut self, area: Area) {
        for cell in self.cells(area) {
            self.taken[cell].push(area);
        }
    }

    /// Makes labels avoid this line where they can.
    pub(super) fn line(&mut self, a: Point, b: Point) {
        for cell in self.cells(Area::between(a, b)) {
            let here = Area {
                x: self.bounds.x + Px(cell as i32 % self.columns * CELL.0),
                y: self.bounds.y + Px(cell as i32 / self.columns * CELL.0),
                w: CELL,
                h: CELL,
            };
            if here.meets_line(a, b) {
                self.lines[cell].push((a, b));
            }
        }
    }

    /// Whether this rectangle is free and inside the drawing.
    pub(super) fn is_free(&self, area: Area) -> bool {
        self.bounds.covers(area)
            && self.cells(area).all(|cell| !self.taken[cell].iter().any(|it| it.overlaps(area)))
    }

    /// Finds room for a label and takes it.
    pub(super) fn place(&mut self, request: LabelRequest) -> Option<(Label, Place)> {
        let font = request.tone.font();
        let mut best: Option<(usize, usize, Place, Area)> = None;
        for (n, text) in request.texts.iter().enumerate() {
            let size = measure(text, font);
            for (m, place) in request.places.iter().enumerate() {
                let cost = n * 8 + m;
                if best.is_some_and(|(least, ..)| least <= cost) {
                    break;
                }
                let area = anchored(size, place.at, place.anchor);
                let lead = place.leader.map(|(from, to)| Area::between(from, to).grown(px(1)));
                let blocked = |area| !request.within.covers(area) || !self.is_free(area);
                if blocked(area) || lead.is_some_and(|lead| !self.is_free(lead)) {
                    continue;
                }
                let crossed = self.crossed(area);
                let cost = cost + crossed * 10;
                if crossed <= request.crossings && best.is_none_or(|(least, ..)| cost < least) {
                    best = Some((cost, n, *place, area));
                }
            }
        }
        let (_, n, place, area) = best?;
        // Side by side, two texts with a narrow gap read as one.
        let around = area.grown(px(2));
        self.block(Area { x: around.x - APART, w: around.w + APART + APART, ..around });
        if let Some((from, to)) = place.leader {
            self.block(Area::between(from, to).grown(px(1)));
        }
        let full = (n > 0).then(|| request.texts[0].clone());
        let label = Label::new(&request.texts[n], place.at, place.anchor, request.tone);
        Some((Label { full, ..label }, place))
    }

    /// Takes the first free one of some rectangles.
    pub(super) fn place_area(&mut self, mut choices: impl Iterator<Item = Area>) -> Option<Area> {
        let found = choices.find(|&area| self.is_free(area))?;
        self.block(found.grown(px(1)));
        Some(found)
    }

    /// Returns the number of lines that cross an area.
    pub(super) fn crossed(&self, area: Area) -> usize {
        let mut seen: Vec<(Point, Point)> = Vec::new();
        for cell in self.cells(area) {
            for &(a, b) in &self.lines[cell] {
                if area.meets_line(a, b) && !seen.contains(&(a, b)) {
                    seen.push((a, b));
                }
            }
        }
        seen.len()
    }

    fn cells(&self, area: Area) -> impl Iterator<Item = usize> + use<> {
        let rows = self.taken.len() as i32 / self.columns;
        let span = |low: Px, length: Px, most: i32| {
            let first = (low.0.div_euclid(CELL.0)).clamp(0, most - 1);
            let last = ((low + length).0.div_euclid(CELL.0)).clamp(0, most - 1);
            first..=last
        };
        let across = span(area.x - self.bounds.x, area.w, self.columns);
        let down = span(area.y - self.bounds.y, area.h, rows);
        let columns = self.columns;
        down.flat_map(move |row| {
            across.clone().map(move |column| (row * columns + column) as usize)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(x: i32, y: i32) -> Point {
        Point::new(px(x), px(y))
    }

    fn request(texts: &[&str], places: &[(i32, i32)]) -> LabelRequest {
        let texts = texts.iter().map(|&text| text.to_owned()).collect();
        let places =
            places.iter().map(|&(x, y)| Place::near(at(x, y), 0, 0, Anchor::Start)).collect();
        LabelRequest {
            texts,
            tone: Tone::Plain,
            places,
            within: Area::between(at(0, 0), at(400, 200)),
            crossings: 1,
        }
    }

    fn placer() -> Placer {
        Placer::new(Area::between(at(0, 0), at(400, 200)))
    }

    #[test]
    fn a_label_gives_way_to_one_that_is_there() {
        let mut placer = placer();
        let first = placer.place(request(&["refused"], &[(10, 50)])).unwrap().0;
        let second = placer.place(request(&["granted"], &[(20, 50), (20, 80)])).unwrap().0;
        assert_eq!(second.at, at(20, 80));
        assert!(!first.area().overlaps(second.area()));
        assert!(placer.place(request(&["late"], &[(15, 48)])).is_none(), "no room, no label");
    }

    #[test]
    fn labels_side_by_side_do_not_read_as_one() {
        let mut placer = placer();
        let first = placer.place(request(&["first"], &[(10, 20)])).unwrap().0.area();
        let second = |x| request(&["second"], &[(x, 20)]);
        let end = (first.x + first.w).0 / 10;
        assert!(placer.place(second(end + 5)).is_none());
        assert!(placer.place(second(end + 9)).is_some());
    }

    #[test]
    fn a_label_says_less_where_there_is_less_room() {
        let mut placer = placer();
        placer.block(Area::between(at(60, 0), at(400, 200)));
        let label =
            placer.place(request(&["refused: A holds it", "refused"], &[(10, 50)])).unwrap().0;
        assert_eq!(label.text, "refused");
        assert_eq!(label.full.as_deref(), Some("refused: A holds it"));
    }

    #[test]
    fn a_label_avoids_lines_but_stands_on_one_rather_than_nowhere() {
        let mut placer = placer();
        placer.line(at(30, 0), at(30, 200));
        let beside = placer.place(request(&["granted"], &[(10, 50), (40, 50)])).unwrap().0;
        assert_eq!(beside.at, at(40, 50));
        assert!(placer.place(request(&["granted"], &[(10, 90)])).is_some());
    }

    #[test]
    fn nothing_is_placed_outside_the_drawing() {
        let mut placer = placer();
        assert!(placer.place(request(&["a label at the edge"], &[(390, 50), (-20, 50)])).is_none());
    }
}

//! Labels and their placement.
//!
//! A request lists alternative texts and positions, best first. The [`Placer`] serves requests in
//! order and drops those that do not fit. A dropped label's information is still available in the
//! tooltip of its figure.
//!
//! A label that describes a [`Mark`] must be clearly nearer to it than to any other mark of its
//! kind. Otherwise it needs a leader line, which only important labels get.

use crate::view::geometry::mark::{Mark, MarkKind, Outline};
use crate::view::geometry::px::{Area, Point, Px, px};
use crate::view::geometry::shape::Class;
use crate::view::geometry::size;
use crate::view::geometry::text::Font;

/// The distance between the baselines of a label.
pub(crate) const LINE_HEIGHT: Px = px(14);
/// The distance from the visual center of a line of text down to its baseline.
pub(crate) const CENTER_TO_BASELINE: Px = px(4);

/// The role of a label, which determines its color and font.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Tone {
    /// Ordinary text.
    #[default]
    Plain,
    /// Secondary text.
    Faint,
    /// Emphasized text.
    Strong,
    /// Text in a holder's color, given as a hue index.
    Holder(u8),
    /// A fault or problem.
    Bad,
    /// An emphasized fault or problem.
    BadStrong,
    /// A label on the fence.
    Fence,
    /// An emphasized label on the fence.
    FenceStrong,
    /// A prominent value, such as a balance.
    Value,
    /// The name of a lane.
    Name,
    /// An axis label.
    Number,
    /// A label on a pause.
    Pause,
}

/// Text alignment, as in SVG's `text-anchor`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Anchor {
    /// The text starts at the anchor point.
    #[default]
    Start,
    /// The text is centered on the anchor point.
    Middle,
    /// The text ends at the anchor point.
    End,
}

/// Text with a position and style.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Label {
    /// The displayed text.
    pub text: String,
    /// The anchor point on the first baseline.
    pub(crate) at: Point,
    /// The alignment relative to `at`.
    pub(crate) anchor: Anchor,
    /// The color and font.
    pub(crate) tone: Tone,
    /// Additional CSS classes.
    pub(crate) class: Class,
    /// The complete text, if `text` is abbreviated.
    pub(crate) full: Option<String>,
    /// The text of all lines together, if `text` is one line of a wrapped label.
    pub(crate) unwrapped: Option<String>,
}

/// A candidate position for a label.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Placement {
    pub at: Point,
    pub anchor: Anchor,
    /// A line from the labeled point to the label.
    pub connector: Option<(Point, Point)>,
}

/// The alternatives for one label, best first. Texts may contain line breaks.
pub(crate) struct LabelRequest {
    pub texts: Vec<String>,
    pub tone: Tone,
    pub placements: Vec<Placement>,
    /// The area that the label must not leave.
    pub within: Area,
    /// The number of lines that may cross the label.
    pub max_crossings: usize,
}

/// The mark that a label describes, and how far the label may stray from it.
#[derive(Clone, Copy)]
pub(crate) struct Owner {
    pub mark: Mark,
    /// The number of rows on each side of the mark in which the label may stand with a leader line.
    pub leader_rows: i32,
    /// The area that a label with a leader line must not leave.
    pub leader_bounds: Area,
    /// Whether to drop the label if it or its leader line would cross anything.
    pub is_optional: bool,
}

impl Tone {
    pub(crate) const fn font(self) -> Font {
        match self {
            Self::Strong | Self::BadStrong | Self::FenceStrong => Font::STRONG,
            Self::Value => Font::VALUE,
            Self::Name => Font::NAME,
            Self::Number => Font::SMALL,
            Self::Pause => Font::PAUSE,
            _ => Font::LABEL,
        }
    }
}

impl Label {
    pub(crate) fn new(text: &str, at: Point, anchor: Anchor, tone: Tone) -> Self {
        let text = text.to_owned();
        let class = Class::default();
        Self { text, at, anchor, tone, class, full: None, unwrapped: None }
    }

    pub(crate) fn centered(text: &str, middle: Point, tone: Tone) -> Self {
        Self::new(text, middle.shifted(Px::ZERO, CENTER_TO_BASELINE), Anchor::Middle, tone)
    }

    /// Creates a label that is truncated to `width`.
    pub(crate) fn truncated(text: &str, at: Point, tone: Tone, width: Px) -> Self {
        let short = tone.font().truncate(text, width);
        let full = (short != text).then(|| text.to_owned());
        Self { full, ..Self::new(&short, at, Anchor::Start, tone) }
    }

    pub(crate) fn with_class(self, class: impl Into<Class>) -> Self {
        Self { class: class.into(), ..self }
    }

    /// Splits the label at its line breaks, which SVG ignores.
    pub(crate) fn lines(&self) -> impl Iterator<Item = Self> {
        self.text.lines().zip(0..).map(|(line, n)| {
            let at = self.at.shifted(Px::ZERO, LINE_HEIGHT * n);
            let unwrapped = (line != self.text).then(|| self.text.replace('\n', " "));
            Self { text: line.to_owned(), at, full: self.full.clone(), unwrapped, ..*self }
        })
    }

    /// Returns the text, together with the other lines if it is part of a wrapped label.
    pub fn whole_text(&self) -> &str {
        self.unwrapped.as_ref().unwrap_or(&self.text)
    }

    /// Returns the bounding box.
    pub fn area(&self) -> Area {
        anchored(measure(&self.text, self.tone.font()), self.at, self.anchor)
    }
}

impl LabelRequest {
    pub(crate) const DEFAULT_MAX_CROSSINGS: usize = 2;

    /// Creates a request that allows [`Self::DEFAULT_MAX_CROSSINGS`] lines to cross the label.
    pub(crate) const fn new(
        texts: Vec<String>,
        tone: Tone,
        placements: Vec<Placement>,
        within: Area,
    ) -> Self {
        Self { texts, tone, placements, within, max_crossings: Self::DEFAULT_MAX_CROSSINGS }
    }

    /// Rules out the positions at which a line would cross the label.
    pub(crate) fn uncrossed(self) -> Self {
        Self { max_crossings: 0, ..self }
    }
}

impl Placement {
    /// Returns the position `dx` pixels to the right of `at` and `dy` pixels below it.
    pub(crate) fn near(at: Point, dx: i32, dy: i32, anchor: Anchor) -> Self {
        Self { at: at.shifted(px(dx), px(dy)), anchor, connector: None }
    }

    /// Returns the positions `dx` pixels to the right and left of `at`, and `dy` pixels below it.
    pub(crate) fn either_side(at: Point, dx: i32, dy: i32) -> [Self; 2] {
        [Self::near(at, dx, dy, Anchor::Start), Self::near(at, -dx, dy, Anchor::End)]
    }

    /// Returns the space that the connector takes up.
    fn connector_area(&self) -> Option<Area> {
        self.connector.map(|(from, to)| Area::between(from, to).grown(px(1)))
    }
}

/// Returns the bounding box of `text` when its first baseline starts at the origin.
fn measure(text: &str, font: Font) -> Area {
    let w = text.lines().map(|line| font.width(line)).max().unwrap_or_default();
    // Letters rise about 80% of the font size above the baseline, and drop 25% below it.
    let ascent = font.size * 8 / 10;
    let descent = font.size / 4;
    let extra_lines = LINE_HEIGHT * text.matches('\n').count() as i32;
    Area { x: Px::ZERO, y: -ascent, w, h: ascent + descent + extra_lines }
}

/// Moves a bounding box from the origin to its anchor.
fn anchored(text: Area, at: Point, anchor: Anchor) -> Area {
    let x = match anchor {
        Anchor::Start => at.x,
        Anchor::Middle => at.x - text.w.half(),
        Anchor::End => at.x - text.w,
    };
    Area { x, y: at.y + text.y, ..text }
}

/// A spatial index of obstacles, used to find free space for labels.
///
/// The drawing is divided into square cells, so that a query looks only at nearby obstacles. A
/// label never covers a blocked area, whereas crossing a line merely makes a position more costly.
pub(crate) struct Placer {
    bounds: Area,
    /// The number of cells in each row of the index.
    columns: i32,
    /// The blocked areas that touch each cell, row by row.
    occupied: Vec<Vec<Area>>,
    /// The lines that pass through each cell, row by row.
    lines: Vec<Vec<Line>>,
    marks: Vec<Mark>,
    /// The labels placed so far.
    labels: Vec<PlacedLabel>,
}

/// A line that labels avoid.
#[derive(Clone, Copy, PartialEq)]
struct Line {
    from: Point,
    to: Point,
    /// Whether it only makes a position more costly, and never rules one out.
    is_faint: bool,
}

struct PlacedLabel {
    area: Area,
    tone: Tone,
}

/// A text and a position that fit.
#[derive(Clone, Copy)]
struct Candidate {
    /// The distance from the request's first choice. Each later position adds 1.
    cost: usize,
    text_index: usize,
    placement: Placement,
    area: Area,
}

/// The cost of falling back to the next text.
const TEXT_COST: usize = 8;
/// The cost of each line that crosses a label.
const CROSSING_COST: usize = 10;
/// The cost of a leader line, apart from its length.
const LEADER_COST: usize = 12;

/// The greatest distance between a mark and a label without a leader line.
const MAX_DISTANCE: Px = px(20);
/// The distance by which a label must be nearer to its own mark than to a rival.
const MIN_LEAD: Px = px(14);
/// The distance below which two labels in the same color read as one sentence.
const WORD_DISTANCE: Px = px(20);

/// The extra margin to the left and right of a label.
const SIDE_MARGIN: Px = px(5);

/// The cell size of the spatial index.
const CELL: Px = px(48);

impl Placer {
    /// Creates a placer for an empty drawing.
    pub(crate) fn new(bounds: Area) -> Self {
        let columns = (bounds.w.tenths() / CELL.tenths() + 1).max(1);
        let rows = (bounds.h.tenths() / CELL.tenths() + 1).max(1);
        let cells = (columns * rows) as usize;
        Self {
            bounds,
            columns,
            occupied: vec![Vec::new(); cells],
            lines: vec![Vec::new(); cells],
            marks: Vec::new(),
            labels: Vec::new(),
        }
    }

    /// Keeps labels off a mark, and the labels of similar marks away from it.
    pub(crate) fn add_mark(&mut self, mark: Mark) {
        match mark.outline {
            Outline::Line { from, to } => self.avoid_line(from, to),
            outline => self.block(outline.bounds()),
        }
        self.marks.push(mark);
    }

    /// Keeps this rectangle free of labels.
    pub(crate) fn block(&mut self, area: Area) {
        for cell in self.cells(area) {
            self.occupied[cell].push(area);
        }
    }

    /// Makes labels avoid this line where they can.
    pub(crate) fn avoid_line(&mut self, from: Point, to: Point) {
        self.add_line(Line { from, to, is_faint: false });
    }

    /// Like [`Self::avoid_line`], but a label that has no other position stays on the line.
    pub(crate) fn avoid_faint_line(&mut self, from: Point, to: Point) {
        self.add_line(Line { from, to, is_faint: true });
    }

    fn add_line(&mut self, line: Line) {
        for cell in self.cells(Area::between(line.from, line.to)) {
            let column = cell as i32 % self.columns;
            let row = cell as i32 / self.columns;
            let x = self.bounds.x + CELL * column;
            let y = self.bounds.y + CELL * row;
            let cell_area = Area { x, y, w: CELL, h: CELL };
            if cell_area.intersects_line(line.from, line.to) {
                self.lines[cell].push(line);
            }
        }
    }

    /// Returns whether `area` is unoccupied and inside the drawing.
    pub(crate) fn is_free(&self, area: Area) -> bool {
        let is_blocked = |cell: usize| self.occupied[cell].iter().any(|other| other.overlaps(area));
        self.bounds.covers(area) && !self.cells(area).any(is_blocked)
    }

    /// Picks the best text and position that fit, and reserves the space.
    pub(crate) fn place(
        &mut self,
        request: LabelRequest,
        owner: Option<Owner>,
    ) -> Option<(Label, Placement)> {
        let mut best = self.best_candidate(&request, owner.map(|owner| owner.mark));
        if let Some(owner) = owner {
            best = self.best_with_leader(&request, owner, best);
        }
        let Candidate { text_index, placement, area, .. } = best?;

        // Without a margin, adjacent labels would read as one.
        let padded = area.grown(size::GAP_XS);
        self.block(Area { x: padded.x - SIDE_MARGIN, w: padded.w + SIDE_MARGIN * 2, ..padded });
        self.labels.push(PlacedLabel { area, tone: request.tone });
        if let Some((from, to)) = placement.connector {
            self.block_line(from, to);
        }

        let text = &request.texts[text_index];
        let full = (text_index > 0).then(|| request.texts[0].clone());
        let label = Label::new(text, placement.at, placement.anchor, request.tone);
        Some((Label { full, ..label }, placement))
    }

    /// Keeps labels off a line. Short pieces follow a slanted line more closely than one box does.
    fn block_line(&mut self, from: Point, to: Point) {
        let count = (from.distance(to) / size::GAP_M.get()).ceil() as i32;
        let point = |n| from.lerp(to, f64::from(n) / f64::from(count));
        for n in 0..count {
            self.block(Area::between(point(n), point(n + 1)).grown(px(1)));
        }
    }

    /// Returns the cheapest of the request's texts and positions. The earlier one wins a tie.
    fn best_candidate(&self, request: &LabelRequest, mark: Option<Mark>) -> Option<Candidate> {
        let mut best: Option<Candidate> = None;
        for (text_index, text) in request.texts.iter().enumerate() {
            let size = measure(text, request.tone.font());
            for (placement_index, &placement) in request.placements.iter().enumerate() {
                let base_cost = text_index * TEXT_COST + placement_index;
                if best.is_some_and(|best| best.cost <= base_cost) {
                    // The remaining positions cost even more.
                    break;
                }

                let area = anchored(size, placement.at, placement.anchor);
                let fits = request.within.covers(area)
                    && self.is_free(area)
                    && placement.connector_area().is_none_or(|connector| self.is_free(connector))
                    && !self.continues_sentence(area, request.tone)
                    && mark.is_none_or(|mark| self.belongs_to(area, mark));
                if !fits {
                    continue;
                }

                let lines = self.lines_through(area);
                let crossings = lines.iter().filter(|line| !line.is_faint).count();
                let cost = base_cost + lines.len() * CROSSING_COST;
                if crossings <= request.max_crossings && best.is_none_or(|best| cost < best.cost) {
                    best = Some(Candidate { cost, text_index, placement, area });
                }
            }
        }
        best
    }

    /// Looks for a position with a leader line that is cheaper than `best`, in ever more distant
    /// rows above and below the mark.
    fn best_with_leader(
        &self,
        request: &LabelRequest,
        owner: Owner,
        mut best: Option<Candidate>,
    ) -> Option<Candidate> {
        let bounds = owner.mark.outline.bounds();
        let limits = owner.leader_bounds;
        for (text_index, text) in request.texts.iter().enumerate() {
            let size = measure(text, request.tone.font());
            for row in 0..owner.leader_rows {
                let base_cost = text_index * TEXT_COST + LEADER_COST + 2 * row as usize;
                if best.is_some_and(|best| best.cost <= base_cost) {
                    break;
                }

                let rise = size::GAP_XL + size::GAP_L * row;
                let tops = [bounds.y - rise - size.h, bounds.bottom() + rise];
                // The label is centered on the mark, or extends to one side of it.
                let aside = size.w.half() + size::GAP_L;
                let far = aside + rise * 2;
                let shifts = [Px::ZERO, aside, -aside, aside + rise, -aside - rise, far, -far];
                for (y, shift) in tops.into_iter().flat_map(|y| shifts.map(|shift| (y, shift))) {
                    let x = bounds.middle().x + shift - size.w.half();
                    let area = Area { x: x.min(limits.right() - size.w).max(limits.x), y, ..size };
                    if !limits.covers(area)
                        || !self.is_free(area)
                        || self.continues_sentence(area, request.tone)
                    {
                        continue;
                    }
                    let gap = owner.mark.outline.gap_to(area);
                    let leader = (gap.on_mark, gap.on_label);
                    let obstacles = 2 * self.lines_through(area).len()
                        + self.leader_obstacles(leader, owner.mark);
                    if owner.is_optional && obstacles > 0 {
                        continue;
                    }
                    let cost = base_cost + obstacles * CROSSING_COST;
                    if best.is_none_or(|best| cost < best.cost) {
                        // Lines of unequal length align toward the leader, so that it touches one.
                        let (x, anchor) = match gap.on_label.x {
                            x if x == area.x => (x, Anchor::Start),
                            x if x == area.right() => (x, Anchor::End),
                            _ => (area.middle().x, Anchor::Middle),
                        };
                        let at = Point::new(x, area.y - size.y);
                        let placement = Placement { at, anchor, connector: Some(leader) };
                        best = Some(Candidate { cost, text_index, placement, area });
                    }
                }
            }
        }
        best
    }

    /// Counts the labels and the marks that a leader line from `own` would pass through. Each counts
    /// three times, because it is worse than a line across the text. An arrow counts twice.
    fn leader_obstacles(&self, (from, to): (Point, Point), own: Mark) -> usize {
        let marks = self.marks.iter().filter(|mark| **mark != own);
        let crosses = |mark: &&Mark| match mark.outline {
            Outline::Line { from: tail, to: head } => {
                Area::between(from, to).intersects_line(tail, head)
            }
            _ => false,
        };
        // A sign has its own arrow next to it, and so has a tag.
        let has_arrow = matches!(own.kind, MarkKind::Outcome | MarkKind::Request);
        let arrow_count = if has_arrow { 0 } else { marks.clone().filter(crosses).count() };

        let solid = marks.filter(|mark| !matches!(mark.outline, Outline::Line { .. }));
        let areas =
            solid.map(|mark| mark.outline.bounds()).chain(self.labels.iter().map(|it| it.area));
        let reach = Area::between(from, to).grown(px(1));
        let struck = areas.filter(|area| area.overlaps(reach) && area.intersects_line(from, to));
        3 * struck.count() + 2 * arrow_count
    }

    /// Returns whether a label in `area` is near `own`, and clearly farther from its rivals.
    fn belongs_to(&self, area: Area, own: Mark) -> bool {
        let gap = own.outline.gap_to(area);
        let reach = area.grown(MAX_DISTANCE + MIN_LEAD);
        let is_rival = |mark: &&Mark| {
            own.kind.can_be_confused_with(mark.kind)
                && **mark != own
                && mark.outline.bounds().grown(px(1)).overlaps(reach)
        };
        let is_clearly_farther = |rival: &Mark| {
            let other = rival.outline.gap_to(area);
            // A rival that is right behind the mark cannot be much farther away than the mark.
            let margin = (gap.on_mark.distance(other.on_mark) / 2.0).min(MIN_LEAD.get());
            other.length() >= gap.length() + margin
        };
        gap.length() <= MAX_DISTANCE.get()
            && self.marks.iter().filter(is_rival).all(is_clearly_farther)
    }

    /// Returns whether a label in `area` would seem to be part of its neighbor.
    fn continues_sentence(&self, area: Area, tone: Tone) -> bool {
        let row = Area { x: area.x - WORD_DISTANCE, w: area.w + WORD_DISTANCE * 2, ..area };
        self.labels.iter().any(|label| label.tone == tone && label.area.overlaps(row))
    }

    /// Reserves and returns the first of `choices` that is free.
    pub(crate) fn place_area(&mut self, mut choices: impl Iterator<Item = Area>) -> Option<Area> {
        let found = choices.find(|&area| self.is_free(area))?;
        self.block(found.grown(px(1)));
        Some(found)
    }

    /// Returns the number of requests whose arrows cross an area.
    pub(crate) fn arrows_through(&self, area: Area) -> usize {
        let crosses = |mark: &&Mark| match mark.outline {
            Outline::Line { from, to } => area.intersects_line(from, to),
            _ => false,
        };
        self.marks.iter().filter(|mark| mark.kind == MarkKind::Request).filter(crosses).count()
    }

    /// Returns the number of lines that cross an area, apart from faint ones.
    pub(crate) fn crossings(&self, area: Area) -> usize {
        self.lines_through(area).iter().filter(|line| !line.is_faint).count()
    }

    fn lines_through(&self, area: Area) -> Vec<Line> {
        // A line is listed in every cell that it passes through, but must count only once.
        let mut seen = Vec::new();
        for cell in self.cells(area) {
            for line in &self.lines[cell] {
                if area.intersects_line(line.from, line.to) && !seen.contains(line) {
                    seen.push(*line);
                }
            }
        }
        seen
    }

    /// Returns the indexes of the cells that an area touches. An area outside the drawing maps to
    /// the nearest cells.
    fn cells(&self, area: Area) -> impl Iterator<Item = usize> + use<> {
        let column_count = self.columns;
        let row_count = self.occupied.len() as i32 / column_count;
        let touched = |offset: Px, length: Px, count: i32| {
            let index_at =
                |position: Px| position.tenths().div_euclid(CELL.tenths()).clamp(0, count - 1);
            index_at(offset)..=index_at(offset + length)
        };
        let columns = touched(area.x - self.bounds.x, area.w, column_count);
        let rows = touched(area.y - self.bounds.y, area.h, row_count);
        rows.flat_map(move |row| {
            columns.clone().map(move |column| (row * column_count + column) as usize)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view::geometry::mark::MarkKind;

    fn at(x: i32, y: i32) -> Point {
        Point::new(px(x), px(y))
    }

    /// Returns a request with the given alternative texts and (x, y) positions.
    fn request(texts: &[&str], placements: &[(i32, i32)]) -> LabelRequest {
        let texts = texts.iter().map(|&text| text.to_owned()).collect();
        let placements = placements
            .iter()
            .map(|&(x, y)| Placement::near(at(x, y), 0, 0, Anchor::Start))
            .collect();
        LabelRequest {
            texts,
            tone: Tone::Plain,
            placements,
            within: Area::between(at(0, 0), at(400, 200)),
            max_crossings: 1,
        }
    }

    fn place(placer: &mut Placer, request: LabelRequest) -> Option<(Label, Placement)> {
        placer.place(request, None)
    }

    fn placer() -> Placer {
        Placer::new(Area::between(at(0, 0), at(400, 200)))
    }

    #[test]
    fn labels_avoid_earlier_labels() {
        let mut placer = placer();
        let (first, _) = place(&mut placer, request(&["denied"], &[(10, 50)])).unwrap();
        let (second, _) = place(&mut placer, request(&["granted"], &[(20, 50), (20, 80)])).unwrap();
        assert_eq!(second.at, at(20, 80));
        assert!(!first.area().overlaps(second.area()));
        assert!(place(&mut placer, request(&["late"], &[(15, 48)])).is_none(), "no room, no label");
    }

    #[test]
    fn adjacent_labels_keep_a_margin() {
        let mut placer = placer();
        let (first, _) = place(&mut placer, request(&["first"], &[(10, 20)])).unwrap();
        let second = |x| request(&["second"], &[(x, 20)]);
        let end = first.area().right().whole_pixels();
        assert!(place(&mut placer, second(end + 15)).is_none());
        assert!(place(&mut placer, second(end + 22)).is_some());
    }

    #[test]
    fn shorter_text_is_used_when_space_is_tight() {
        let mut placer = placer();
        placer.block(Area::between(at(60, 0), at(400, 200)));
        let (label, _) =
            place(&mut placer, request(&["denied: A holds it", "denied"], &[(10, 50)])).unwrap();
        assert_eq!(label.text, "denied");
        assert_eq!(label.full.as_deref(), Some("denied: A holds it"));
    }

    #[test]
    fn labels_cross_lines_only_as_a_last_resort() {
        let mut placer = placer();
        placer.avoid_line(at(30, 0), at(30, 200));
        let (beside, _) = place(&mut placer, request(&["granted"], &[(10, 50), (40, 50)])).unwrap();
        assert_eq!(beside.at, at(40, 50));
        assert!(place(&mut placer, request(&["granted"], &[(10, 90)])).is_some());
    }

    #[test]
    fn a_label_beside_another_mark_needs_a_leader_line() {
        let sign = |x| Mark {
            kind: MarkKind::Outcome,
            outline: Outline::Disc { center: at(x, 50), radius: size::SIGN },
        };
        let label = |leader_rows| {
            let mut placer = placer();
            placer.add_mark(sign(50));
            placer.add_mark(sign(120));
            let owner = Owner {
                mark: sign(50),
                leader_rows,
                leader_bounds: placer.bounds,
                is_optional: false,
            };
            placer.place(request(&["rejected"], &[(63, 54)]), Some(owner))
        };
        assert!(label(0).is_none());
        assert!(label(3).is_some_and(|(_, placement)| placement.connector.is_some()));
    }

    #[test]
    fn nothing_is_placed_outside_the_drawing() {
        let mut placer = placer();
        assert!(
            place(&mut placer, request(&["a label at the edge"], &[(390, 50), (-20, 50)]))
                .is_none()
        );
    }
}

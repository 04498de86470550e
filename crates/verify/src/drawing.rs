//! Checks that a drawing does not mislead.
//!
//! The checks see what a reader sees: shapes and texts. They know nothing of how the drawing code
//! ties labels to marks, and tell what a label describes from its words.

use leaseline_draw::view::{
    Area, Arrow, Delivery, Label, Layout, Point, Px, Scene, Shape, Sign, Subject, px,
};
use leaseline_engine::Run;
use leaseline_engine::scenario::ViewMode;
use leaseline_engine::sim::id::RecordId;
use leaseline_engine::sim::protocol::RequestKind;
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::history::Operation;

/// The layouts of a laptop's playground, of an embed and of a phone.
pub fn layouts(view: ViewMode) -> [Layout; 3] {
    let steady = |width| Layout { steady: true, ..Layout::full(width) };
    [steady(1284), Layout::minimal(700), steady(390)].map(|layout| layout.with_view(view))
}

/// Describes each way in which the drawing of a run misleads.
pub fn defects(run: &Run, scene: &Scene) -> Vec<String> {
    let picture = Picture::new(scene);
    let mut defects = picture.stacked_symbols();
    defects.extend(picture.stray_labels());
    defects.extend(picture.stray_crosses());
    defects.extend(picture.overlapping_labels());
    defects.extend(picture.missing_labels(run));
    defects.extend(picture.missing_values(run));
    defects.extend(picture.missing_causes(run));
    defects
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Glyph {
    Sign(Sign),
    Diamond,
    Crash,
    /// The ring of a write that was never sent.
    Unsent,
    /// The grip at an end of a pause.
    Grip,
}

#[derive(Clone, Copy)]
struct Symbol {
    glyph: Glyph,
    center: Point,
    radius: Px,
}

impl Symbol {
    /// Returns the distance in pixels from the rim to an area.
    fn distance_to(&self, area: Area) -> f64 {
        self.center.distance(area.nearest_point(self.center)) - self.radius.get()
    }

    /// Returns whether a label for `glyph` could be taken for this symbol's.
    fn is_like(&self, glyph: Glyph) -> bool {
        // The ring hangs from the cross of the crash that stopped the write.
        (self.glyph == Glyph::Unsent && glyph == Glyph::Crash)
            || std::mem::discriminant(&self.glyph) == std::mem::discriminant(&glyph)
    }
}

struct Picture<'a> {
    scene: &'a Scene,
    symbols: Vec<Symbol>,
    /// Each leader line, from its mark to its label.
    leaders: Vec<(Point, Point)>,
}

impl<'a> Picture<'a> {
    fn new(scene: &'a Scene) -> Self {
        let mut symbols = Vec::new();
        let mut leaders = Vec::new();
        for shape in scene.shapes() {
            match shape {
                // The small warning beside a tally marks no operation.
                Shape::Sign { at, radius, sign }
                    if at.x < scene.frame.size.x - px(18) || *radius > px(6) =>
                {
                    symbols.push(Symbol {
                        glyph: Glyph::Sign(*sign),
                        center: *at,
                        radius: *radius,
                    });
                }
                Shape::Polyline { points, class, .. }
                    if class.to_string().starts_with("diamond") =>
                {
                    let center = points[0].lerp(points[2], 0.5);
                    symbols.push(Symbol { glyph: Glyph::Diamond, center, radius: px(8) });
                }
                Shape::Lines { lines, class } => match (class.to_string().as_str(), &lines[..]) {
                    ("lead", _) => leaders.extend(lines),
                    ("lost crash", [(from, to), _]) => {
                        let center = from.lerp(*to, 0.5);
                        symbols.push(Symbol { glyph: Glyph::Crash, center, radius: px(7) });
                    }
                    _ => {}
                },
                _ => {}
            }
        }

        for figure in scene.figures() {
            if let Subject::Unsent(center, _) = figure.subject {
                symbols.push(Symbol { glyph: Glyph::Unsent, center, radius: px(5) });
            }
        }
        for pause in scene.lanes.iter().flat_map(|lane| lane.pauses()) {
            let x_span = pause.area.x_span();
            let y = pause.area.middle().y;
            symbols.extend([x_span.start, x_span.end].map(|edge| Symbol {
                glyph: Glyph::Grip,
                center: Point::new(edge, y),
                radius: px(4),
            }));
        }
        Self { scene, symbols, leaders }
    }

    fn stacked_symbols(&self) -> Vec<String> {
        let mut defects = Vec::new();
        for (index, one) in self.symbols.iter().enumerate() {
            for other in &self.symbols[..index] {
                let overlap = (one.radius + other.radius).get() - one.center.distance(other.center);
                // The grips of a short pause overlap each other, but hide nothing.
                if overlap > 1.0 && [one.glyph, other.glyph] != [Glyph::Grip; 2] {
                    defects.push(format!("{:?} is stacked on {:?}", one.glyph, other.glyph));
                }
            }
        }
        defects
    }

    /// Returns the symbol that a reader takes a label to describe, among those like `glyph`: the
    /// one at the end of its leader line, or else the nearest.
    fn apparent_owner(&self, label: &Label, glyph: Glyph) -> Option<&Symbol> {
        // The lines of a wrapped label are read together.
        let is_same = |other: &&Label| {
            other.whole_text() == label.whole_text()
                && other.area().grown(px(4)).overlaps(label.area())
        };
        let area =
            self.scene.labels().filter(is_same).map(Label::area).fold(label.area(), Area::union);
        let touches = |end: Point| area.nearest_point(end).distance(end) < 1.0;
        let leader = self.leaders.iter().find(|(_, end)| touches(*end));
        let origin = leader.map_or(area, |(start, _)| Area::around(*start, Px::ZERO));
        let candidates = self.symbols.iter().filter(|symbol| symbol.is_like(glyph));
        let nearest =
            candidates.min_by(|a, b| a.distance_to(origin).total_cmp(&b.distance_to(origin)));
        nearest.filter(|symbol| symbol.distance_to(origin) < 24.0)
    }

    /// Returns whether a label stands in a box on a resource's lane. It then describes that box.
    fn is_in_cell(&self, label: &Label) -> bool {
        let is_cell = |area: &Area| {
            let mut crossed =
                self.scene.lanes.iter().filter(|it| (area.y..area.bottom()).contains(&it.line));
            // The background of a lane starts at the drawing's edge.
            area.x > Px::ZERO && crossed.next().is_some_and(|lane| !lane.can_pause)
        };
        self.scene.shapes().any(|shape| {
            matches!(shape, Shape::Rect { area, .. } if area.covers(label.area()) && is_cell(area))
        })
    }

    fn stray_labels(&self) -> Vec<String> {
        let mut defects = Vec::new();
        for label in self.scene.labels() {
            let Some(glyph) = described_glyph(&label.text) else { continue };
            let owner = self.apparent_owner(label, glyph).map(|symbol| symbol.glyph);
            if owner != Some(glyph) && !self.is_in_cell(label) {
                defects.push(format!("“{}” seems to describe {owner:?}", label.text));
            }
        }
        defects
    }

    /// Checks that the cross of a lost read or write does not look like another client's crash.
    fn stray_crosses(&self) -> Vec<String> {
        let mut defects = Vec::new();
        for figure in self.scene.figures() {
            let Subject::Message(Arrow { name, to, delivery: Delivery::Lost, .. }) = figure.subject
            else {
                continue;
            };
            let is_operation = matches!(name.kind, RequestKind::Read | RequestKind::Write);
            let others =
                self.scene.lanes.iter().filter(|it| it.can_pause && it.process != name.client);
            for lane in others.filter(|it| is_operation && (it.line - to.y).get().abs() < 6.0) {
                defects.push(format!("{name:?} is lost on the line of {}", lane.name));
            }
        }
        defects
    }

    fn overlapping_labels(&self) -> Vec<String> {
        let labels: Vec<_> = self.scene.labels().map(|label| (&label.text, label.area())).collect();
        let mut defects = Vec::new();
        for (index, (text, area)) in labels.iter().enumerate() {
            let covered = labels[..index].iter().filter(|(_, other)| other.overlaps(*area));
            defects.extend(covered.map(|(other, _)| format!("“{text}” overlaps “{other}”")));
        }
        defects
    }

    /// Checks that the headline's write has its sign and its label, and that every other write has
    /// a mark.
    fn missing_labels(&self, run: &Run) -> Vec<String> {
        let mut defects = Vec::new();
        let writes = &run.report.history.writes;
        // A run that is too long to draw is cut short.
        for write in writes.iter().filter(|write| self.is_visible(write.decided_at)) {
            if self.position(write.record).is_none() {
                defects.push(format!("the write of record {} has no mark", write.record));
            }
        }

        let Some(write) = headline_write(run) else { return defects };
        let Some(center) = self.position(write.record) else { return defects };
        let glyph = Glyph::Sign(Sign::from_operation(&run.report, write));
        let is_own = |label: &Label| {
            self.apparent_owner(label, glyph).is_some_and(|symbol| symbol.center == center)
        };
        // However much it is shortened, the label keeps the decision.
        let describes = |label: &&Label| label.whole_text().contains(write.outcome.keyword());
        if !self.scene.labels().filter(describes).any(is_own) {
            defects.push(format!("the headline's write ({glyph:?}) has no label"));
        }
        defects
    }

    /// Checks that the balances written by the headline's operations are visible.
    fn missing_values(&self, run: &Run) -> Vec<String> {
        let report = &run.report;
        let mut defects = Vec::new();
        for write in report.history.writes.iter().filter(|it| report.focus.contains(it.record)) {
            let Some(numeric) = run.plan.run_info.numeric(write.resource) else { continue };
            let balances = report.history.balances(write.resource);
            let balance = balances.iter().find(|balance| balance.write == Some(write.record));
            let Some(balance) = balance.filter(|it| self.is_visible(it.since)) else { continue };
            let text = numeric.format(balance.actual);
            if !self.mentions(&[&text]) {
                defects.push(format!("the headline's value {text} is missing"));
            }
        }
        defects
    }

    /// Checks that each pause and fault that the headline blames has a label.
    fn missing_causes(&self, run: &Run) -> Vec<String> {
        let report = &run.report;
        let info = &run.plan.run_info;
        let first_word = |text: &str| text.split([' ', ',']).next().unwrap_or(text).to_owned();
        let mut defects = Vec::new();

        for span in report.history.pauses.iter().filter(|span| report.blames(span.start_record)) {
            let stand_in = info.pauses[usize::from(span.pause)].label.as_deref().map(first_word);
            let is_labeled = match &stand_in {
                Some(word) => self.mentions(&[word]),
                None => self.mentions(&["paused", "throttled", "clock stopped"]),
            };
            if self.is_visible(span.range.from) && !is_labeled {
                defects.push("the pause that the headline blames has no label".to_owned());
            }
        }

        for span in report.history.faults.iter().filter(|span| report.blames(span.start_record)) {
            let Some(fault) = info.faults.get(usize::from(span.fault)) else { continue };
            let word = first_word(fault.label.as_ref().unwrap_or(&fault.short_description));
            let synonyms: &[&str] = match fault.crashed {
                Some(_) => &["crash", "shut"],
                None if !fault.cuts.is_empty() => &["partition"],
                None => &[],
            };
            if self.is_visible(fault.at) && !self.mentions(&[&word]) && !self.mentions(synonyms) {
                defects.push(format!("the blamed fault ({}) has no label", fault.description));
            }
        }
        defects
    }

    fn is_visible(&self, at: Instant) -> bool {
        // A run that is cut short at zero still gets an axis of 1 µs.
        at + Duration::from_micros(1) < self.scene.frame.scale.range().to
    }

    /// Returns whether any label contains any of `words`.
    fn mentions(&self, words: &[&str]) -> bool {
        self.scene.labels().any(|label| words.iter().any(|word| label.whole_text().contains(word)))
    }

    /// Returns the center of an operation's mark.
    fn position(&self, record: RecordId) -> Option<Point> {
        self.scene.figures().find_map(|figure| match figure.subject {
            Subject::Operation { at, .. } if figure.record == Some(record) => Some(at),
            _ => None,
        })
    }
}

/// Returns the symbol that a text describes, if its words give that away.
fn described_glyph(text: &str) -> Option<Glyph> {
    const HARMS: [&str; 6] = [
        "update lost",
        "overwrites newer data",
        "out of order",
        "added twice",
        "all stale",
        "stale read",
    ];

    // A rejection may name its resource.
    let text = text.find("rejected by ").map_or(text, |start| &text[..start + "rejected".len()]);
    let is_lost_amount =
        text.strip_suffix(" lost").is_some_and(|rest| rest.ends_with(char::is_numeric));
    let is_repeat =
        text == "again" || text.ends_with("done again") || text.ends_with("charged again");
    // A sentence names its own subject, and stands beside no mark.
    let is_sentence = [" are ", " was ", " were "].iter().any(|verb| text.contains(verb));
    if text.starts_with("still mine?") {
        Some(Glyph::Diamond)
    } else if text.starts_with("crashes") {
        Some(Glyph::Crash)
    } else if text.ends_with("rejected") && !is_sentence {
        Some(Glyph::Sign(Sign::Rejected))
    } else if is_lost_amount || is_repeat || HARMS.iter().any(|harm| text.ends_with(harm)) {
        Some(Glyph::Sign(Sign::Harmful))
    } else {
        None
    }
}

/// Returns the harmful or rejected write that the headline is about.
fn headline_write(run: &Run) -> Option<&Operation> {
    let report = &run.report;
    let main = report.focus.main?;
    let write = report.history.writes.iter().find(|write| write.record == main)?;
    matches!(Sign::from_operation(report, write), Sign::Harmful | Sign::Rejected).then_some(write)
}

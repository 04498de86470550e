//! What a scene is made of: plain data, comparable lane by lane.

use crate::view::gesture::{ScaleEnd, TimelineItem};
use crate::view::{Area, Bracket, Label, Plane, Point};
use leaseline::id::{FencingToken, GrantNo, ProcessId, RecordNo, StepNo};
use leaseline::kernel::Thread;
use leaseline::protocol::{MessageName, Outcome, RequestKind};
use leaseline::time::{Duration, Instant, TimeRange};

/// How a holder looks: a hue and a badge, so that color is never the only difference.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Look {
    /// 0 is amber, 1 is blue; up to [`Look::HUES`].
    pub hue: u8,
    /// 0 square, 1 circle, 2 triangle, 3 diamond, 4 house, 5 hexagon.
    pub badge: u8,
}

/// One process's part of the drawing.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Lane {
    pub process: ProcessId,
    pub name: String,
    pub kind: LaneKind,
    /// From edge to edge of the drawing.
    pub area: Area,
    /// What the lane is, for screen readers.
    pub summary: String,
    pub badge: Option<(Look, Point)>,
    pub heading: Vec<Label>,
    pub activity: Vec<Stroke>,
    /// Where it sends something.
    pub sends: Vec<Point>,
    pub steps: Vec<StepMark>,
    pub crashes: Vec<Point>,
    pub beliefs: Vec<BeliefBand>,
    /// When its client was not sure of its session.
    pub doubts: Vec<SessionDoubt>,
    pub pauses: Vec<PauseMark>,
    pub faults: Vec<FaultBar>,
    /// Of a replica: the end of its lease or promise.
    pub scale_end: Option<ScaleMark>,
    pub messages: Vec<MessageMark>,
    pub folds: Vec<FoldMark>,
    pub tags: Vec<Tag>,
    /// Dotted lines from the end of a lease to the belief that outlasts it.
    pub guides: Vec<(Point, Point)>,
    pub leases: Vec<LeaseBar>,
    pub delays: Vec<DelayBar>,
    pub queue: Vec<QueueBar>,
    pub refusals: Vec<RefusalMark>,
    pub chart: Option<Chart>,
    /// What a resource held, and when.
    pub values: Vec<ValueBand>,
    pub operations: Vec<OperationMark>,
    pub labels: Vec<Label>,
}

/// What kind of process a lane shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum LaneKind {
    Client(Look),
    #[default]
    Service,
    Resource,
}

/// A piece of a client's line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stroke {
    pub from: Point,
    pub to: Point,
    pub kind: StrokeKind,
}

/// What a client does during it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StrokeKind {
    Runs,
    Works,
    /// Its program is over, or has not begun.
    Idle,
}

/// The beginning of a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StepMark {
    pub step: StepNo,
    pub at: Point,
    pub begins: Instant,
    /// From its beginning to the next step's.
    pub reach: Area,
    pub sends: bool,
    pub record: RecordNo,
    pub title: String,
}

/// An interval in which a client believes that it holds the lease.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BeliefBand {
    pub look: Look,
    pub area: Area,
    /// After the lease ended.
    pub late: bool,
    pub range: TimeRange,
    pub record: RecordNo,
    pub title: String,
}

/// A part of a belief in which the client had heard nothing for too long.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SessionDoubt {
    pub area: Area,
    pub title: String,
}

/// A pause, with what is needed to move it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PauseMark {
    pub process: ProcessId,
    /// Its place in that process's own list in the scenario, from 0.
    pub place: usize,
    pub record: RecordNo,
    pub range: TimeRange,
    /// Its whole length, even if the run ends earlier.
    pub lasts: Duration,
    /// Whether the run ended before it did.
    pub cut: bool,
    /// Whether it is pinned to a step and moves with it.
    pub pinned: bool,
    /// What it freezes: "process", "worker", "renewer".
    pub scope: Thread,
    pub throttled: bool,
    pub area: Area,
    /// Where its two handles are.
    pub start: Point,
    pub end: Point,
    /// Steps that were due while it lasted.
    pub due: Vec<(Point, Point)>,
    /// The place of the pause sign; none where there is no room.
    pub sign: Option<Point>,
    pub labels: Vec<Label>,
    /// Whether they are written downwards, along a narrow bar.
    pub turned: bool,
    pub title: String,
}

/// A fault with an instant, or a leader's handing over.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FaultBar {
    pub item: TimelineItem,
    /// Whether the lane marks it with a cross, as it does where a client crashes.
    pub has_cross: bool,
    pub record: RecordNo,
    /// What it is, in a few words.
    pub name: String,
    pub begins: Instant,
    /// How long it lasts; none: to the end of the run, or only an instant.
    pub lasts: Option<Duration>,
    pub area: Area,
    pub title: String,
}

/// The end of a lease or promise, which can be moved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScaleMark {
    pub end: ScaleEnd,
    /// From where to where the scale goes.
    pub range: TimeRange,
    /// Around its end.
    pub area: Area,
    pub title: String,
}

/// A message on its way.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MessageMark {
    pub name: MessageName,
    /// Its name in the format's notation.
    pub id: String,
    pub look: Look,
    pub from: Point,
    pub to: Point,
    /// When it arrives, or would if it were not lost.
    pub arrives: Option<Instant>,
    pub fate: Fate,
    /// Whether it goes to or comes from a resource.
    pub to_resource: bool,
    /// Whether it tells of a refusal by a resource.
    pub bad: bool,
    /// A second arrival of a message that was drawn already.
    pub again: bool,
    /// Whether it is drawn pale, because others matter now.
    pub pale: bool,
    pub record: RecordNo,
    pub title: String,
}

/// Requests in a row that are drawn as one bracket.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FoldMark {
    pub bracket: Bracket,
    pub look: Look,
    pub line: (Point, Point),
    /// Around its label, which can be clicked.
    pub pill: Area,
    pub label: Label,
    pub title: String,
}

/// What became of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    Arrived,
    Lost,
    /// The drawing ends before.
    UnderWay,
}

/// A token in its box, travelling with a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tag {
    pub look: Look,
    pub area: Area,
    pub text: String,
}

/// A grant, for as long as it held.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LeaseBar {
    pub grant: GrantNo,
    pub token: Option<FencingToken>,
    pub look: Look,
    pub area: Area,
    /// Its last part, after the end of the TTL.
    pub overtime: Option<Area>,
    pub badge: Option<Point>,
    /// Written on the bar.
    pub labels: Vec<Label>,
    pub record: RecordNo,
    pub title: String,
}

/// A lock-delay: nobody holds the lock, and nobody gets it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DelayBar {
    pub area: Area,
    pub title: String,
}

/// A place in the line for the lock, for as long as one client had it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QueueBar {
    /// Of that client; none: of several, for whom there are no rows.
    pub look: Option<Look>,
    pub area: Area,
    pub badge: Option<Point>,
    pub title: String,
}

/// A request that the lock service refused.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RefusalMark {
    pub at: Point,
    pub record: RecordNo,
    pub title: String,
}

/// A resource's chart of tokens over time; empty where it is shown no tokens.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Chart {
    /// Whether tokens are checked at all.
    pub fenced: bool,
    /// The highest token seen, or (unfenced) accepted; corner points from left to right.
    pub line: Vec<Point>,
    /// The lower edge of what the fence refuses.
    pub foot: Vec<Point>,
    /// Places of the levels.
    pub levels: Vec<(Point, Point)>,
    pub numbers: Vec<Label>,
    /// When the fence was raised for the last time to what it is at the end.
    pub raised: Vec<Instant>,
}

/// A value, for as long as a resource held it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ValueBand {
    /// Of the client that wrote it.
    pub look: Look,
    pub area: Area,
    /// The value, in one or several lines; none where there is no room.
    pub labels: Vec<Label>,
    pub title: String,
}

/// An operation as its resource decided it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OperationMark {
    pub id: String,
    pub kind: RequestKind,
    pub client: ProcessId,
    pub look: Look,
    pub at: Point,
    pub decided: Instant,
    pub outcome: Outcome,
    pub stale: bool,
    pub late: bool,
    pub record: RecordNo,
    pub title: String,
}

/// An interval in which several clients believe that they hold the lease.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OverlapArea {
    pub area: Area,
    /// Its two edges in time.
    pub edges: [(Point, Point); 2],
    /// Dimension arrows on both sides of the label.
    pub arrows: Vec<(Point, Point)>,
    /// How long, in one or several lines.
    pub labels: Vec<Label>,
    pub lasts: Duration,
    /// How many clients believe.
    pub clients: usize,
    pub title: String,
}

/// The time axis and the grid.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Axis {
    pub line: (Point, Point),
    /// From edge to edge of the plot, at every number.
    pub grid: Vec<(Point, Point)>,
    /// Short lines at the axis.
    pub ticks: Vec<(Point, Point)>,
    pub numbers: Vec<Label>,
    /// Where the time axis skips a stretch, and how long it is.
    pub breaks: Vec<(Area, Label)>,
    /// Between lanes.
    pub separators: Vec<(Point, Point)>,
    /// All lanes over the whole time axis.
    pub plot: Area,
}

impl Chart {
    /// Whether the fence refuses what lies at a point.
    pub(super) fn refuses(&self, plane: Plane, at: Point) -> bool {
        let along = plane.along(at);
        let here = |it: &&Point| plane.along(**it) <= along;
        let Some(line) = self.line.iter().rev().find(here) else { return false };
        let (line, at) = (plane.across(*line), plane.across(at));
        self.fenced && if plane.is_down() { at < line } else { at > line }
    }
}

impl Look {
    /// How many hues there are.
    pub const HUES: u8 = 6;

    /// The look of the n-th client; 36 of them differ.
    pub const fn of(client: ProcessId) -> Self {
        let n = client.0;
        Self { hue: n % Self::HUES, badge: (n + n / Self::HUES) % Self::HUES }
    }
}

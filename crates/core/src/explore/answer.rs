//! What an exploration found out, and what it tried.

use crate::explore::bounds::yardstick;
use crate::explore::nearest::Nearest;
use crate::explore::runner::Missing;
use crate::explore::search::Around;
use crate::explore::words::Words;
use crate::explore::{Bounds, Exploration};
use crate::id::ProcessId;
use crate::property::Found;
use crate::scenario::Scenario;
use crate::setting::word_enums;

word_enums! {
    /// Whether a design is protected.
    pub enum Answer {
        /// No schedule within the bounds does harm.
        Protected = "protected",
        /// The scenario does no harm, but a schedule near it does.
        Lucky = "lucky",
        /// The scenario does harm.
        Unsafe = "unsafe",
        /// No schedule does harm, but only because somebody can never work.
        Blocked = "blocked",
        /// Not everything was tried, and no harm was found so far.
        NotKnown = "not-known",
    }
}

/// What is known about a scenario.
#[derive(Clone, Debug, PartialEq)]
pub struct Conclusion {
    pub answer: Answer,
    /// Why, in one or two sentences.
    pub sentence: String,
    pub tried: Tried,
    /// The nearest schedule that does harm, as a scenario that one can open.
    pub nearest: Option<Scenario>,
}

/// What was tried.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tried {
    /// How many schedules.
    pub schedules: u64,
    /// How many of them do harm.
    pub harmful: u64,
    /// Every schedule with up to so many moves was tried.
    pub moves: u8,
    /// How many were too long to be run to their end.
    pub cut_short: u64,
    pub bounds: Bounds,
    /// Whether the scenario has a group of replicas.
    pub of_group: bool,
}

/// Why nobody did harm.
#[derive(Clone, Copy, Debug)]
pub(super) struct Blocked {
    pub(super) missing: Missing,
    /// Who had crashed before; none: nobody needs to.
    pub(super) after_crash_of: Option<ProcessId>,
}

impl Answer {
    /// What people read.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Protected => "Protected",
            Self::Lucky => "Lucky",
            Self::Unsafe => "Unsafe",
            Self::Blocked => "Blocked",
            Self::NotKnown => "Not known",
        }
    }
}

impl Exploration {
    /// What was tried so far.
    pub fn tried(&self) -> Tried {
        Tried {
            schedules: self.known.n_schedules,
            harmful: self.known.n_harmful,
            moves: self.known.complete,
            cut_short: self.known.n_cut,
            bounds: self.bounds,
            of_group: self.bases[0].scenario.group.is_some(),
        }
    }

    /// What can be said so far.
    pub fn answer(&self) -> Answer {
        let known = &self.known;
        if self.harm_shown().is_some() {
            Answer::Unsafe
        } else if known.nearest.is_some() {
            Answer::Lucky
        } else if known.complete < self.bounds.moves || known.n_cut > 0 {
            Answer::NotKnown
        } else if self.blocked().is_some() {
            Answer::Blocked
        } else if self.is_within_two_ttls() {
            Answer::NotKnown
        } else {
            Answer::Protected
        }
    }

    /// What can be said so far, with its reason. It may take a few runs.
    pub fn conclusion(&mut self) -> Conclusion {
        let answer = self.answer();
        let nearest = self.worth_showing();
        let sentence = Words { exploration: self }.sentence(answer, nearest.as_ref());
        let nearest = nearest.map(|nearest| {
            let base = &mut self.bases[nearest.around as usize];
            nearest.scenario(base)
        });
        Conclusion { answer, sentence, tried: self.tried(), nearest }
    }

    /// The harm that the scenario does as it is.
    pub(super) fn harm_shown(&self) -> Option<Found> {
        self.undisturbed[0].harm.filter(|harm| harm.at <= self.bases[0].ends)
    }

    /// The schedule that says most: that harm is done even without the scenario's own pauses and
    /// faults, or else the nearest one.
    fn worth_showing(&self) -> Option<Nearest> {
        let shown = self.harm_shown();
        let same = |harm: &Found| shown.is_none_or(|shown| shown.id == harm.id);
        let design = self.undisturbed[1].harm.filter(same).filter(|_| shown.is_some());
        let without =
            design.map(|harm| Nearest { around: Around::Design, moves: Vec::new(), harm });
        without.filter(|_| self.is_disturbed()).or_else(|| self.known.nearest.clone())
    }

    /// Who can never work, if that is why no harm was found.
    pub(super) fn blocked(&self) -> Option<Blocked> {
        let design = self.undisturbed[1].missing;
        if !self.known.all_worked && !design.anything().is_empty() {
            return Some(Blocked { missing: design, after_crash_of: None });
        }
        let (missing, client) = self.known.stuck?;
        Some(Blocked { missing, after_crash_of: Some(client) })
    }

    /// Whether the pauses that were tried are too short to say that a lease is protected.
    pub(super) fn is_within_two_ttls(&self) -> bool {
        yardstick(&self.bases[0].plan).is_some_and(|length| self.bounds.longest < length.times(2))
    }
}

//! The two answers at the top of a report.

use leaseline_engine::Rating;
use leaseline_engine::trace::describe;

use crate::assessment::{DesignReport, Incident};
use crate::availability::{AvailabilityMetric, Figure, FigureValue};

/// One of the two questions that a report answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Question {
    /// "Is the data safe?"
    Safety,
    /// "Does work continue?"
    Availability,
}

impl Question {
    /// Returns the question as a sentence.
    pub const fn text(self) -> &'static str {
        match self {
            Self::Safety => "Is the data safe?",
            Self::Availability => "Does work continue?",
        }
    }
}

/// The answer to one question.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Card {
    /// The question.
    pub question: Question,
    /// The answer, in a few words.
    pub title: String,
    /// The reason for the answer, in one or two sentences.
    pub sentence: String,
    /// Whether the answer is a problem.
    pub is_bad: bool,
    /// The figure that the answer is about, if any.
    pub metric: Option<AvailabilityMetric>,
}

impl DesignReport {
    /// Returns both answers. A design without writes leads with availability.
    pub fn cards(&self) -> [Card; 2] {
        let rating = self.conclusion.rating;
        let safety = Card {
            question: Question::Safety,
            title: rating.title().to_owned(),
            sentence: self.safety_sentence(),
            is_bad: matches!(rating, Rating::Unprotected | Rating::Blocked),
            metric: None,
        };
        let mut availability = self.problem().unwrap_or_else(|| self.failover_card());
        // A more urgent problem must not hide this one, unless it is the same.
        let stuck = self.figure(AvailabilityMetric::StuckLock).filter(|figure| figure.is_bad());
        // A failover that never happens is the same problem.
        let told = availability.metric.and_then(|metric| self.figure(metric));
        let is_told = told.is_some_and(|figure| figure.is_bad() && !figure.metric.is_tolerance());
        if stuck.is_some() && !is_told {
            availability.sentence += " The lock can also get stuck.";
        }
        let has_data = self.conclusion.data_rating != Rating::NoData;
        if has_data { [safety, availability] } else { [availability, safety] }
    }

    /// Returns the reason for the rating. The user's own run is the best evidence, unless the
    /// rating says more about that run.
    fn safety_sentence(&self) -> String {
        match &self.incident {
            Some(incident) if !self.conclusion.needs_no_fault && !self.explains(incident) => {
                format!("Your run shows it. {}", incident.headline)
            }
            _ => self.conclusion.sentence.clone(),
        }
    }

    fn explains(&self, incident: &Incident) -> bool {
        self.conclusion.counterexample.as_ref() == Some(&incident.scenario)
    }

    /// Returns the exact timing of the counterexample, as a sentence or two.
    pub(super) fn timing(&self) -> Option<String> {
        let timing = self.conclusion.timing.as_ref()?;
        let lead = if self.incident.is_some() { "Another run does harm too. " } else { "" };
        Some(format!("{lead}{timing}"))
    }

    /// Returns the most urgent problem with availability: one that needs no fault, then an unmet
    /// need, then a waiter that gives up, then a lock that can get stuck.
    pub(super) fn problem(&self) -> Option<Card> {
        let card = |title: &str, sentence: &str| Card {
            question: Question::Availability,
            title: title.to_owned(),
            sentence: sentence.to_owned(),
            is_bad: true,
            metric: None,
        };
        if let Some(sentence) = &self.missed_rounds {
            let lost_lease = self
                .figure(AvailabilityMetric::PauseTolerance)
                .filter(|pause| pause.value == FigureValue::Never && !pause.needs_longer_job());
            let reason = lost_lease.map_or("", |pause| &pause.sentence);
            return Some(card(
                "Rounds are missed without any fault",
                format!("{sentence} {reason}").trim_end(),
            ));
        }
        if let Some(sentence) = &self.starvation {
            return Some(card("Work stops without any fault", sentence));
        }
        let pause = self.figure(AvailabilityMetric::PauseTolerance)?;
        if pause.value == FigureValue::Never {
            // Some leases end only in a takeover, for which such a waiter does not stay.
            let failover = self.figure(AvailabilityMetric::Failover)?;
            if let Some(sentence) = &self.impatience
                && failover.value == FigureValue::Never
            {
                return Some(card("A waiter gives up too soon", sentence));
            }
            let title = if pause.needs_longer_job() {
                "A longer job would lose its lease"
            } else {
                "The lease is lost without any fault"
            };
            return Some(card(title, &pause.sentence));
        }
        if self.conclusion.rating == Rating::Blocked && self.conclusion.needs_no_fault {
            let sentence = "Even without a fault, some writes never take effect.";
            return Some(card("Some work is never done", sentence));
        }
        for figure in &self.figures {
            if let Some(need) = figure.metric.need(&self.needs)
                && figure.meets(&self.needs) == Some(false)
            {
                if figure.outlasts_waiter() && figure.value.duration() <= Some(need) {
                    return Some(card("A waiter gives up too soon", &figure.sentence));
                }
                let need = describe::short_duration(need);
                let sentence = format!("{} You need {need}.", figure.sentence);
                return Some(Card {
                    metric: Some(figure.metric),
                    ..card(&headline(figure), &sentence)
                });
            }
        }
        let stuck = self.figure(AvailabilityMetric::StuckLock).filter(|figure| figure.is_bad());
        let is_needed = stuck.is_some_and(|figure| figure.meets(&self.needs) == Some(false));
        if !is_needed && let Some(sentence) = &self.impatience {
            return Some(card("A waiter gives up too soon", sentence));
        }
        let stuck = stuck?;
        Some(Card {
            metric: Some(stuck.metric),
            ..card("The lock can get stuck", &stuck.consequence)
        })
    }

    fn failover_card(&self) -> Card {
        let failover = self.figure(AvailabilityMetric::Failover);
        // The price of a quick failover is a holder that a short fault replaces.
        let tolerances =
            [AvailabilityMetric::OutageTolerance, AvailabilityMetric::PauseTolerance].into_iter();
        let limit = tolerances
            .filter_map(|metric| self.figure(metric))
            .find(|figure| figure.value.duration().is_some());
        let sentence = match limit {
            // Such a failover time holds only if the connection closes, as its sentence says.
            Some(limit) if !self.ends_with_connection => &limit.consequence,
            _ => failover.map_or("", |figure| &figure.sentence),
        };
        Card {
            question: Question::Availability,
            title: failover.map(headline).unwrap_or_default(),
            sentence: sentence.to_owned(),
            is_bad: failover.is_some_and(Figure::is_bad),
            metric: Some(AvailabilityMetric::Failover),
        }
    }
}

/// States a figure in a few words.
fn headline(figure: &Figure) -> String {
    let text = figure.text();
    match (figure.metric, figure.value) {
        (_, FigureValue::Unknown) => "Unknown".to_owned(),
        (_, FigureValue::NotApplicable) => "No lock to wait for".to_owned(),
        (AvailabilityMetric::Failover, FigureValue::Time(_)) => format!("Failover takes {text}"),
        (AvailabilityMetric::CleanFailover, FigureValue::Time(_)) => {
            format!("Failover after a shutdown takes {text}")
        }
        _ if figure.blocks_only_waiters() => "A waiter never takes over".to_owned(),
        (AvailabilityMetric::Failover, _) => "Nobody takes over after a crash".to_owned(),
        (AvailabilityMetric::CleanFailover, _) => "Nobody takes over after a shutdown".to_owned(),
        (AvailabilityMetric::OutageTolerance, _) if figure.is_bad() => {
            "Survives no outage".to_owned()
        }
        (AvailabilityMetric::PauseTolerance, _) if figure.is_bad() => {
            "Survives no pause".to_owned()
        }
        (metric, _) => format!("{} only {text}", metric.label()),
    }
}

//! The second sentence of a headline, if it is a recorded fact.

use crate::report::circumstance::Circumstance;
use crate::report::cut_off::CutOff;
use crate::report::missing::Stop;
use crate::report::table::Ground;
use crate::report::wording::outcome::{names, quoted_value};
use crate::report::wording::table::token_noun;
use crate::sim::time::Duration;
use crate::trace::describe::{self, short_duration};
use crate::trace::{RunInfo, WriteStep};

impl Circumstance {
    /// Returns `None` if the outcome says all that is known.
    #[expect(clippy::too_many_lines, reason = "one arm for each circumstance")]
    pub(super) fn clause(&self, run_info: &RunInfo) -> Option<String> {
        let name = |process| run_info.name(process);
        let token = token_noun(run_info);
        let service = describe::service(run_info);
        Some(match *self {
            Self::CutOff(CutOff::Truncated) => "the run was too long to finish".to_owned(),
            Self::CutOff(CutOff::Before(ref clients)) => {
                format!("the run ended before {} finished", names(run_info, clients))
            }

            Self::Unchecked { count: 1 } => format!("nothing checked its {token}"),
            Self::Unchecked { .. } => format!("nothing checked their {token}s"),
            Self::BorrowedToken(client) => {
                format!("{} sent the newest token instead of its own", name(client))
            }
            Self::SameOwner(client) => format!("{}'s owner ID held the lock again", name(client)),
            Self::Retaken(client) => {
                format!("a renewal took the lock again after {} had read", name(client))
            }
            Self::UncheckedSale => "a write never checked what was left".to_owned(),
            Self::Denied(client) => format!("{} was denied the lock, but continued", name(client)),
            Self::RequestLost(client) => format!("{}'s lock request never arrived", name(client)),
            Self::Duplicated { count: 1 } => "the network duplicated the write".to_owned(),
            Self::Duplicated { .. } => "the network duplicated the writes".to_owned(),
            Self::Repeated { by, after, .. } if by == after => {
                format!("{} repeated its own work", name(by))
            }
            Self::Repeated { by, after, .. } => {
                format!("{} redid {}'s work", name(by), name(after))
            }
            Self::AskedAfterRelease { by, after } => {
                format!("{} had already released the lock when {} asked", name(after), name(by))
            }
            Self::Rerun { client, after } => {
                format!(
                    "{} {}, and ran its job again after the restart",
                    name(client),
                    after.verb()
                )
            }
            Self::JobProgress { jobs, landed, planned } => {
                let whose = if jobs == 1 { "its" } else { "their" };
                format!("only {landed} of {whose} {planned} writes landed")
            }
            Self::KeyReused { count: 1 } => "a different write had used the same key".to_owned(),
            Self::KeyReused { .. } => "different writes had used the same keys".to_owned(),
            Self::KeyKnown { count: 1 } => "it recognized the idempotency key".to_owned(),
            Self::KeyKnown { .. } => "it recognized the idempotency keys".to_owned(),
            Self::SameLease => {
                "both came from one lease, so fencing cannot prevent that".to_owned()
            }

            Self::Rejection { sender, ground: Ground::NotHolder(holder) }
                if holder != Some(sender) =>
            {
                format!("{} was not the lock's holder", name(sender))
            }
            Self::Rejection { sender, ground } => rejection(ground, name(sender), token)?,
            Self::Rejections(ground) => match ground {
                Ground::Fence { .. } => format!("each had an old {token}"),
                Ground::FirstToken { .. } => format!("only the first {token} is accepted"),
                Ground::NoToken => format!("they had no {token}"),
                Ground::Version { .. } => "each had an old version".to_owned(),
                _ => return None,
            },
            Self::StoppedWaiting(client) => {
                format!("{} stopped waiting, and never heard an answer", name(client))
            }
            Self::VersionTaken(by) => format!("{}'s late write had changed the version", name(by)),
            Self::Redone(client) => format!("{} tried again and succeeded", name(client)),
            Self::FaultFree => "no write was accepted, even without a fault".to_owned(),
            Self::NotReadYet(client) => format!("{} had not read yet", name(client)),
            Self::ReadNewerData(client) => {
                format!("{} had read the newer data first", name(client))
            }
            Self::NoNewerWrite => "no newer write had arrived".to_owned(),

            Self::Lost { loss, count } => {
                loss.clause_about(run_info, if count == 1 { "it" } else { "them" })
            }
            Self::Stopped { client, stop } => stop.detail(run_info, client)?,
            Self::Takeover { successor, delay: Duration::ZERO } => {
                format!("{} had already taken over", name(successor))
            }
            Self::Takeover { successor, delay } => {
                format!("{} took over {} later", name(successor), short_duration(delay))
            }
            Self::GaveUp { client, signal } => {
                Stop::GaveUpLease(signal).detail(run_info, client)?
            }
            Self::Overlap(ref clients) => {
                format!("then {} each believed they held it", names(run_info, clients))
            }
            Self::SteppedDown(client) => format!("{} stepped down early", name(client)),
            Self::Reachable => format!("{service} was reachable before the lease ran out"),

            Self::Skipped { client, cause } => {
                format!("{} saw that {}", name(client), cause.clause())
            }
            Self::IdlePause { client, state } => state.pause_clause(name(client)),
            Self::Margin { write: WriteStep { client, n }, left } => {
                let write = match n {
                    // Nobody counts arrows much further.
                    ..=5 => format!("{}'s {}", name(client), run_info.write_noun(client, n)),
                    _ => format!("one of {}'s writes", name(client)),
                };
                format!("{write} arrived with {} of its lease left", short_duration(left))
            }
            Self::RepeatedValue => "the same value was written more than once".to_owned(),
            Self::AllFromHolder => "every write came from the lock's holder".to_owned(),

            Self::Concurrent(ref value) => {
                format!("the read was sent before {} was confirmed", quoted_value(value))
            }
            Self::Quorum => "a majority had confirmed its leadership".to_owned(),
            Self::Exclusive => "no newer leader could be elected during that read".to_owned(),
            Self::NoNewerValue => "no newer value had been confirmed".to_owned(),
            Self::Unreachable { client, replica } => {
                format!("{} could not reach {}", name(client), name(replica))
            }
            Self::NoMajority(leader) => format!("{} could not reach a majority", name(leader)),
        })
    }
}

/// Says which check a request failed. `noun` is the word for a token.
fn rejection(ground: Ground, sender: &str, noun: &str) -> Option<String> {
    Some(match ground {
        Ground::Fence { token, highest, .. } => format!("{noun} {token} is lower than {highest}"),
        Ground::FirstToken { first, .. } => format!("it accepts only {noun} {}", first?),
        Ground::SharedToken(token) => format!("another client had already used {noun} {token}"),
        Ground::NoToken => format!("the request carried no {noun}"),
        Ground::Version { .. } => "the version had changed".to_owned(),
        Ground::NotHolder(_) => "the lock check failed".to_owned(),
        Ground::FencedOut => format!("{sender} had been fenced out"),
        _ => return None,
    })
}

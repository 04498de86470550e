//! Edits to the network faults of one message.

use crate::app::describe;
use crate::app::edit::EditError;
use leaseline_engine::scenario::{Fault, MAX_FAULTS, Scenario};
use leaseline_engine::sim::protocol::MessageName;
use leaseline_engine::sim::time::{Duration, HORIZON};

/// A change to the faults of one message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum MessageEdit {
    /// Sets the delay on top of the normal latency.
    Delay(Duration),
    /// Sets whether the message is dropped.
    Lost(bool),
    /// Delivers a duplicate after the given delay. `None` removes the duplicate.
    Duplicate(Option<Duration>),
}

/// The faults of one message.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct MessageFaults {
    /// The delay on top of the normal latency.
    pub delay: Duration,
    /// Whether the message is dropped.
    pub lost: bool,
    /// The delay of the duplicate, if there is one.
    pub duplicate_after: Option<Duration>,
}

/// Returns the message's name in a scenario file, or `None` if faults cannot target it.
pub(super) fn name(scenario: &Scenario, message: MessageName) -> Option<String> {
    let client = scenario.clients.get(message.client.index())?;
    message.is_addressable().then(|| message.format(&client.name))
}

/// Returns the faults of a message.
pub(crate) fn message_faults(scenario: &Scenario, message: MessageName) -> MessageFaults {
    let mut faults = MessageFaults::default();
    let Some(name) = name(scenario, message) else { return faults };
    for fault in &scenario.faults {
        match fault {
            Fault::Delay { message, by, .. } if is_same_message(message, &name) => {
                faults.delay += *by;
            }
            Fault::Drop { message, .. } if is_same_message(message, &name) => faults.lost = true,
            Fault::Duplicate { message, after, .. } if is_same_message(message, &name) => {
                faults.duplicate_after = Some(*after);
            }
            _ => {}
        }
    }
    faults
}

/// Returns the positions of a message's faults in the scenario's list.
pub(crate) fn message_fault_indexes(scenario: &Scenario, message: MessageName) -> Vec<usize> {
    let Some(name) = name(scenario, message) else { return Vec::new() };
    let is_on_message = |index: &usize| match &scenario.faults[*index] {
        Fault::Delay { message, .. }
        | Fault::Drop { message, .. }
        | Fault::Duplicate { message, .. } => is_same_message(message, &name),
        _ => false,
    };
    (0..scenario.faults.len()).filter(is_on_message).collect()
}

impl MessageEdit {
    pub(crate) fn apply(self, scenario: &mut Scenario, id: MessageName) -> Result<(), EditError> {
        let Some(message) = name(scenario, id) else {
            return Err(EditError("faults cannot target this message".to_owned()));
        };
        let is_replaced = |fault: &Fault| match (self, fault) {
            (Self::Delay(_), Fault::Delay { message: target, .. })
            | (Self::Lost(_), Fault::Drop { message: target, .. })
            | (Self::Duplicate(_), Fault::Duplicate { message: target, .. }) => {
                is_same_message(target, &message)
            }
            _ => false,
        };

        // An updated fault keeps its label and its position in the list.
        let index = scenario.faults.iter().position(is_replaced).unwrap_or(scenario.faults.len());
        let label = scenario.faults.get(index).and_then(Fault::label).map(str::to_owned);
        scenario.faults.retain(|fault| !is_replaced(fault));

        let new = match self {
            Self::Delay(by) if by > Duration::ZERO => {
                Some(Fault::Delay { message, by: by.min(HORIZON), label })
            }
            Self::Lost(true) => Some(Fault::Drop { message, label }),
            Self::Duplicate(Some(after)) => Some(Fault::Duplicate { message, after, label }),
            // These only remove the old fault.
            Self::Delay(_) | Self::Lost(false) | Self::Duplicate(None) => None,
        };
        if let Some(fault) = new {
            if scenario.faults.len() >= MAX_FAULTS {
                return Err(EditError(format!("at most {MAX_FAULTS} faults are allowed")));
            }
            scenario.faults.insert(index.min(scenario.faults.len()), fault);
        }
        Ok(())
    }
}

/// Returns `true` if two names refer to the same message. A first attempt can be named with or
/// without `.try1`.
pub(crate) fn is_same_message(one: &str, other: &str) -> bool {
    fn request(name: &str) -> &str {
        let request = name.strip_suffix(".reply").unwrap_or(name);
        request.strip_suffix(".try1").unwrap_or(request)
    }
    one.ends_with(".reply") == other.ends_with(".reply") && request(one) == request(other)
}

/// Describes a message edit in one sentence.
pub(super) fn describe_message_edit(name: &str, edit: MessageEdit) -> String {
    match edit {
        MessageEdit::Delay(Duration::ZERO) => format!("{name} is not delayed."),
        MessageEdit::Delay(by) => format!("{name} is delayed by {}.", describe::duration(by)),
        MessageEdit::Lost(true) => format!("{name} is dropped."),
        MessageEdit::Lost(false) => format!("{name} is not dropped."),
        MessageEdit::Duplicate(Some(after)) => {
            format!("{name} arrives again {} later.", describe::duration(after))
        }
        MessageEdit::Duplicate(None) => format!("{name} arrives once."),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use leaseline_engine::scenario::Client;
    use leaseline_engine::sim::id::ProcessId;
    use leaseline_engine::sim::protocol::RequestKind;

    const WRITE: MessageName = MessageName {
        client: ProcessId(0),
        kind: RequestKind::Write,
        n: 1,
        attempt: 1,
        reply: false,
    };

    fn scenario() -> Scenario {
        Scenario {
            clients: vec![Client { name: "A".into(), ..Default::default() }],
            ..Default::default()
        }
    }

    fn seconds(n: u64) -> Duration {
        Duration::from_seconds(n)
    }

    #[test]
    fn delay_is_updated_in_place_and_removed_at_zero() {
        let mut scenario = scenario();
        let delay = |by, scenario: &mut Scenario| {
            MessageEdit::Delay(by).apply(scenario, WRITE).expect("applies");
        };
        delay(seconds(2), &mut scenario);
        MessageEdit::Lost(true).apply(&mut scenario, WRITE.response()).expect("applies");
        delay(seconds(3), &mut scenario);
        let message = "A.write#1".to_owned();
        assert_eq!(scenario.faults[0], Fault::Delay { message, by: seconds(3), label: None });
        assert_eq!(scenario.faults.len(), 2);
        assert_eq!(message_faults(&scenario, WRITE).delay, seconds(3));
        delay(Duration::ZERO, &mut scenario);
        assert_eq!(message_faults(&scenario, WRITE), MessageFaults::default());
        assert!(message_faults(&scenario, WRITE.response()).lost, "the response is unaffected");
    }

    #[test]
    fn first_attempt_matches_with_or_without_try1() {
        let mut scenario = scenario();
        let message = "A.write#1.try1.reply".to_owned();
        scenario.faults.push(Fault::Duplicate { message, after: seconds(1), label: None });
        assert_eq!(message_faults(&scenario, WRITE.response()).duplicate_after, Some(seconds(1)));
        MessageEdit::Duplicate(None).apply(&mut scenario, WRITE.response()).expect("applies");
        assert!(scenario.faults.is_empty());
    }

    #[test]
    fn rejects_a_message_that_faults_cannot_target() {
        let token = MessageName { kind: RequestKind::Token, ..WRITE };
        assert!(MessageEdit::Lost(true).apply(&mut scenario(), token).is_err());
    }
}

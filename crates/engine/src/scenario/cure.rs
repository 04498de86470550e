//! The cure that a design can use, whether it is on, and the same design without it.

use crate::model::resource::{Check, Checks, ResourceKind};
use crate::model::service::Tokens;
use crate::scenario::model::{Resource, Scenario, Service};
use crate::sim::protocol::ReadMode;

/// A standard remedy for a holder that acts after its lease has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cure {
    /// The storage rejects the requests of an earlier holder.
    Fencing,
    /// An API that cannot check tokens skips an effect that it has already applied.
    IdempotencyKeys,
    /// A Raft leader confirms with a quorum that it still leads before it answers a read.
    ReadIndex,
}

impl Cure {
    /// Returns the label of its switch.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Fencing => "Fencing",
            Self::IdempotencyKeys => "Idempotency keys",
            Self::ReadIndex => "ReadIndex",
        }
    }

    /// Returns its name in a phrase such as "without keys".
    pub const fn noun(self) -> &'static str {
        match self {
            Self::Fencing => "fencing",
            Self::IdempotencyKeys => "keys",
            Self::ReadIndex => "ReadIndex",
        }
    }
}

impl Service {
    /// Returns the check that fences this lock's holders, or `None` if it issues no tokens. A token
    /// that the application never sees, such as Kafka's producer epoch, is checked by the service.
    pub fn fencing_check(&self) -> Option<Check> {
        if self.system.vocabulary.token.is_some() {
            return Some(Check::Token);
        }
        let has_tokens = !matches!(self.resolved().promises().tokens, Tokens::Absent);
        (has_tokens && self.system.supports_lock_key).then_some(Check::LockKey)
    }

    /// Returns whether `check` counts as fencing with this lock.
    fn is_fenced_by(&self, check: Check) -> bool {
        check.compares_tokens() || (check == Check::LockKey && self.fencing_check() == Some(check))
    }
}

impl Resource {
    /// Returns the checks in their order. An omitted `check` counts as [`Check::None`].
    pub fn checks(&self) -> &[Check] {
        self.check.as_ref().map_or(&[Check::None], Checks::as_slice)
    }

    /// Returns whether one of the checks compares fencing tokens.
    pub fn compares_tokens(&self) -> bool {
        self.checks().iter().any(|check| check.compares_tokens())
    }

    /// Returns whether the resource could have a check, but has none.
    pub fn is_unchecked(&self) -> bool {
        self.checks() == [Check::None]
    }
}

impl Scenario {
    /// Returns the cure that this design can use. Turning it on or off does not change the answer.
    pub fn cure(&self) -> Cure {
        let can_be_fenced = |resource: &Resource| {
            resource
                .checks()
                .iter()
                .any(|check| *check == Check::None || self.service.is_fenced_by(*check))
        };
        if self.group.is_some() && self.resources.is_empty() {
            Cure::ReadIndex
        } else if !self.resources.iter().any(can_be_fenced) && !self.apis().is_empty() {
            Cure::IdempotencyKeys
        } else {
            Cure::Fencing
        }
    }

    /// Returns the design's cure, if it is on.
    pub fn active_cure(&self) -> Option<Cure> {
        let cure = self.cure();
        let is_on = match cure {
            Cure::Fencing => self.is_fenced(),
            Cure::IdempotencyKeys => self
                .apis()
                .iter()
                .all(|api| self.resources[*api].checks().contains(&Check::IdempotencyKey)),
            Cure::ReadIndex => {
                let reads = self.group.as_ref()?.reads.unwrap_or_default();
                matches!(reads, ReadMode::ReadIndex | ReadMode::Log)
            }
        };
        is_on.then_some(cure)
    }

    /// Turns the design's cure off.
    pub fn remove_cure(&mut self) {
        match self.cure() {
            Cure::Fencing => self.remove_fences(),
            Cure::IdempotencyKeys => {
                for api in self.apis() {
                    self.resources[api].check = Some(Check::External.into());
                    self.resources[api].retention = None;
                }
            }
            Cure::ReadIndex => self.set_read_mode(Some(ReadMode::Lease)),
        }
    }

    /// Sets how a Raft group serves reads. Does nothing to a scenario with a lock service.
    pub fn set_read_mode(&mut self, mode: Option<ReadMode>) {
        if let Some(group) = &mut self.group {
            group.reads = mode;
        }
    }

    /// Returns the indexes of the resources whose effects cannot check a token, only a key.
    pub fn apis(&self) -> Vec<usize> {
        let is_api = |index: &usize| {
            let mut checks = self.resources[*index].checks().iter();
            checks.all(|check| matches!(check, Check::External | Check::IdempotencyKey))
                && self.resource_kind(*index) == ResourceKind::Effects
        };
        (0..self.resources.len()).filter(is_api).collect()
    }

    /// Returns whether fencing is on: a resource checks tokens, and every other resource either has
    /// another check or cannot have one.
    pub fn is_fenced(&self) -> bool {
        let mut checks = self.resources.iter().flat_map(Resource::checks);
        checks.any(|check| self.service.is_fenced_by(*check))
            && !self.resources.iter().any(Resource::is_unchecked)
    }

    /// Removes every token check, and keeps the other checks.
    pub fn remove_fences(&mut self) {
        for index in 0..self.resources.len() {
            let resource = &mut self.resources[index];
            let mut others = resource.checks().to_vec();
            others.retain(|check| !self.service.is_fenced_by(*check));
            if others == resource.checks() {
                continue;
            }
            resource.check =
                Some(if others.is_empty() { Checks::default() } else { others.clone().into() });
            resource.fence_on = None;

            // An explicit `none` records that the resource could check tokens.
            if self.cure() != Cure::Fencing {
                others.insert(0, Check::None);
                self.resources[index].check = Some(others.into());
            }
        }
    }
}

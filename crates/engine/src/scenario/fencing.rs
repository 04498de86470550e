//! Whether a scenario has fencing, and the same scenario without it.

use crate::model::resource::{Check, Checks};
use crate::scenario::model::{Resource, Scenario};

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

    /// Removes the checks that compare tokens, and keeps the others.
    pub fn remove_fence(&mut self) {
        if !self.compares_tokens() {
            return;
        }
        let mut others = self.checks().to_vec();
        others.retain(|check| !check.compares_tokens());
        self.check = Some(if others.is_empty() { Checks::default() } else { others.into() });
        self.fence_on = None;
    }
}

impl Scenario {
    /// Returns whether fencing is on: a resource checks tokens, and every other resource either has
    /// another check or cannot have one.
    pub fn is_fenced(&self) -> bool {
        self.resources.iter().any(Resource::compares_tokens)
            && !self.resources.iter().any(Resource::is_unchecked)
    }

    /// Removes every token check.
    pub fn remove_fences(&mut self) {
        self.resources.iter_mut().for_each(Resource::remove_fence);
    }
}

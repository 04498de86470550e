//! The ground truth: the state of every grant according to the lock service.

use crate::check::ClientSet;
use crate::sim::copy::clone_in_place;
use crate::sim::id::{FencingToken, GrantId, ProcessId, RecordId};

/// One grant as the lock service sees it now.
#[derive(Clone, Copy, Debug)]
pub(crate) struct GrantState {
    pub(crate) client: ProcessId,
    pub(crate) is_active: bool,
    /// The record that created the grant.
    pub(crate) record: RecordId,
    pub(crate) end_record: Option<RecordId>,
}

/// A token and the record of the grant that came with it.
#[derive(Clone, Copy, Debug)]
struct IssuedToken {
    token: FencingToken,
    record: RecordId,
}

/// All grants so far. Grant `n` is at index `n - 1`.
#[derive(Debug, Default)]
pub(crate) struct GrantTable {
    grants: Vec<GrantState>,
    /// The number of active grants per client. It exceeds one if mutual exclusion fails.
    held_counts: Vec<u16>,
    /// The clients with at least one active grant.
    pub(crate) holders: ClientSet,
    highest_token: Option<IssuedToken>,
}

clone_in_place!(GrantTable { grants, held_counts, holders, highest_token });

impl GrantTable {
    pub(crate) fn reset(&mut self, client_count: usize) {
        self.grants.clear();
        self.held_counts.clear();
        self.held_counts.resize(client_count, 0);
        self.holders = ClientSet::EMPTY;
        self.highest_token = None;
    }

    pub(crate) fn get(&self, grant: GrantId) -> Option<&GrantState> {
        self.grants.get(grant.index())
    }

    pub(crate) fn is_active(&self, grant: GrantId) -> bool {
        self.get(grant).is_some_and(|state| state.is_active)
    }

    /// Returns the latest active grant of any other client.
    pub(crate) fn held_by_another(&self, client: ProcessId) -> Option<&GrantState> {
        if self.holders.difference(ClientSet::only(client)).is_empty() {
            return None;
        }
        self.grants.iter().rev().find(|grant| grant.is_active && grant.client != client)
    }

    /// Returns the first later grant to a different client.
    pub(crate) fn successor(&self, grant: GrantId) -> Option<&GrantState> {
        let client = self.get(grant)?.client;
        self.grants.iter().skip(grant.index() + 1).find(|state| state.client != client)
    }

    /// Adds a grant. If an earlier token is at least as high as `token`, returns the record of the
    /// grant with the highest token.
    pub(crate) fn add(
        &mut self,
        client: ProcessId,
        token: Option<FencingToken>,
        record: RecordId,
    ) -> Option<RecordId> {
        self.grants.push(GrantState { client, is_active: true, record, end_record: None });
        self.add_holder(client);

        let token = token?;
        match self.highest_token {
            Some(highest) if token <= highest.token => Some(highest.record),
            _ => {
                self.highest_token = Some(IssuedToken { token, record });
                None
            }
        }
    }

    pub(crate) fn end(&mut self, grant: GrantId, record: RecordId) {
        let Some(state) = self.grants.get_mut(grant.index()).filter(|state| state.is_active) else {
            return;
        };
        state.is_active = false;
        state.end_record = Some(record);

        let client = state.client;
        self.held_counts[client.index()] -= 1;
        if self.held_counts[client.index()] == 0 {
            self.holders.remove(client);
        }
    }

    /// Reactivates an ended grant. Returns its previous state.
    pub(crate) fn revive(&mut self, grant: GrantId) -> Option<GrantState> {
        let state = self.grants.get_mut(grant.index()).filter(|state| !state.is_active)?;
        let ended = *state;
        state.is_active = true;
        state.end_record = None;
        self.add_holder(ended.client);
        Some(ended)
    }

    fn add_holder(&mut self, client: ProcessId) {
        self.held_counts[client.index()] += 1;
        self.holders.insert(client);
    }
}

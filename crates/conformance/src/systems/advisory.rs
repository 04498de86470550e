//! PostgreSQL's advisory lock, which is held until its connection closes.

use std::time::Duration;

use anyhow::Result;

use crate::systems::database::{self, Session, connect};
use crate::systems::{Acquisition, Client, System};

pub(super) const SYSTEM: System = System {
    key: "advisory-lock",
    name: "PostgreSQL's advisory lock",
    connect: |addresses, _, service| {
        let session = Session::new(&addresses[0]);
        Box::new(LockClient { session, uses_sequence: service.sequence == "yes" })
    },
    is_ready: |address| {
        (database::SYSTEM.is_ready)(address)?;
        Ok(connect(address)?.batch_execute("CREATE SEQUENCE IF NOT EXISTS fence")?)
    },
    // Ends the holder's connection, whatever the fault.
    inject: |addresses, _| {
        let sql = "SELECT pg_terminate_backend(pid) FROM pg_locks
            WHERE locktype = 'advisory' AND granted";
        Ok(connect(&addresses[0])?.batch_execute(sql)?)
    },
    ..database::SYSTEM
};

/// An SQL condition that is true if this connection holds the lock.
const HOLDS_LOCK: &str = "EXISTS (SELECT FROM pg_locks
    WHERE locktype = 'advisory' AND granted AND pid = pg_backend_pid())";

struct LockClient {
    session: Session,
    uses_sequence: bool,
}

impl LockClient {
    /// Returns the grant, with a token from the sequence if the client uses one.
    fn finish_acquire(&mut self) -> Result<Acquisition> {
        let sql = "SELECT nextval('fence')";
        let token = if self.uses_sequence { self.session.query_token(sql, &[])? } else { None };
        Ok(Acquisition::Granted { token })
    }
}

// The lock's key is 1. `SELECT WHERE condition` returns a row only if the condition is true.
//
// The lock ends with its connection, so after a grant, a connection error counts as a lost lock.
impl Client for LockClient {
    fn acquire(&mut self, _: Duration) -> Result<Acquisition> {
        self.session.matches_row("SELECT pg_advisory_lock(1)", &[])?;
        self.finish_acquire()
    }

    fn try_acquire(&mut self, _: Duration) -> Result<Acquisition> {
        let is_granted = self.session.matches_row("SELECT WHERE pg_try_advisory_lock(1)", &[])?;
        if is_granted { self.finish_acquire() } else { Ok(Acquisition::Denied) }
    }

    fn renew(&mut self, _: Duration) -> Result<bool> {
        Ok(self.session.matches_row(&format!("SELECT WHERE {HOLDS_LOCK}"), &[]).unwrap_or(false))
    }

    fn release(&mut self) -> Result<bool> {
        Ok(self.session.matches_row("SELECT WHERE pg_advisory_unlock(1)", &[]).unwrap_or(false))
    }

    fn write_guarded(&mut self, value: &str) -> Result<bool> {
        let sql = format!("UPDATE data SET value = $1 WHERE {HOLDS_LOCK}");
        Ok(self.session.matches_row(&sql, &[&value]).unwrap_or(false))
    }
}

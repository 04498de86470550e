//! PostgreSQL's advisory lock: it belongs to a connection, and ends with that.

use std::io::Result;
use std::time::Duration;

use crate::systems::database::SYSTEM as DATABASE;
use crate::systems::{Asked, Client, LOOK_EVERY, System};
use crate::wire::postgres::{Answer, Postgres};

pub(super) const SYSTEM: System = System {
    word: "advisory-lock",
    name: "PostgreSQL's advisory lock",
    version: DATABASE.version,
    nodes: DATABASE.nodes,
    is_ready: |address| {
        (DATABASE.is_ready)(address)?;
        let statement = "CREATE SEQUENCE IF NOT EXISTS fence";
        Postgres::connect(address)?.ask(statement).map(|_| ())
    },
    leader: DATABASE.leader,
    connect: |addresses, _, service| {
        let (address, counts) = (addresses[0].clone(), service["sequence"] == "yes");
        Box::new(Holder { address, counts, session: None, waits: false })
    },
    delete: |addresses, _| {
        let statement = "SELECT pg_terminate_backend(pid) FROM pg_locks
            WHERE locktype = 'advisory' AND granted";
        Postgres::connect(&addresses[0])?.ask(statement).map(|_| ())
    },
};

#[derive(Debug)]
struct Holder {
    address: String,
    /// Whether it takes a token from a sequence.
    counts: bool,
    session: Option<Postgres>,
    /// Whether it has asked for the lock and stands in line.
    waits: bool,
}

impl Holder {
    /// Does something in its session, or in a new one if it has none. After a failure there is none.
    fn with<T>(&mut self, ask: impl FnOnce(&mut Postgres) -> Result<T>) -> Result<T> {
        let mut session = match self.session.take() {
            Some(session) => session,
            None => {
                self.waits = false;
                Postgres::connect(&self.address)?
            }
        };
        let answer = ask(&mut session)?;
        self.session = Some(session);
        Ok(answer)
    }

    /// Asks something about its lock, which is gone if its session is.
    fn still(&mut self, statement: &str) -> Option<Answer> {
        let mut session = self.session.take()?;
        let answer = session.ask(statement).ok()?;
        self.session = Some(session);
        Some(answer)
    }

    fn granted(&mut self) -> Result<Asked> {
        if !self.counts {
            return Ok(Asked::Granted { token: None });
        }
        let token = self.with(|session| session.ask("SELECT nextval('fence')"))?.value;
        Ok(Asked::Granted { token: token.and_then(|token| token.parse().ok()) })
    }
}

impl Client for Holder {
    fn acquire(&mut self, _: Duration) -> Result<Asked> {
        let waits = self.waits && self.session.is_some();
        let answer = self.with(|session| {
            if !waits {
                session.begin("SELECT pg_advisory_lock(1)")?;
            }
            session.answer_within(LOOK_EVERY)
        })?;
        self.waits = answer.is_none();
        if self.waits { Ok(Asked::Refused) } else { self.granted() }
    }

    fn try_acquire(&mut self, _: Duration) -> Result<Asked> {
        let answer = self.with(|session| session.ask("SELECT pg_try_advisory_lock(1)"))?;
        if answer.value.as_deref() == Some("t") { self.granted() } else { Ok(Asked::Refused) }
    }

    fn renew(&mut self, _: Duration) -> Result<bool> {
        Ok(self.still("SELECT").is_some())
    }

    fn release(&mut self) -> Result<bool> {
        let answer = self.still("SELECT pg_advisory_unlock(1)");
        Ok(answer.is_some_and(|answer| answer.value.as_deref() == Some("t")))
    }

    fn write_guarded(&mut self, value: &str) -> Result<bool> {
        let answer = self.still(&format!(
            "UPDATE data SET value = '{value}' WHERE EXISTS (SELECT FROM pg_locks
                 WHERE locktype = 'advisory' AND granted AND pid = pg_backend_pid())"
        ));
        Ok(answer.is_some_and(|answer| answer.n_rows == 1))
    }
}

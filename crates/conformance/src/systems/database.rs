//! PostgreSQL: a row with a holder, a version, and an expiry checked against `clock_timestamp()`.

use std::path::Path;
use std::process::Command;
use std::time::Duration;

use anyhow::{Result, ensure};
use postgres::types::ToSql;

use crate::net::TIMEOUT;
use crate::script::Service;
use crate::server::{Node, free_port, in_new_session};
use crate::systems::{Acquisition, Client, System};

const TABLES: &str = "
    CREATE TABLE IF NOT EXISTS lease
        (id int PRIMARY KEY, holder text, expires timestamptz, version bigint);
    CREATE TABLE IF NOT EXISTS data (id int PRIMARY KEY, value text, fence bigint);
    INSERT INTO data VALUES (1, '', 0) ON CONFLICT DO NOTHING";

pub const SYSTEM: System = System {
    key: "database",
    name: "PostgreSQL",
    version: || super::version_of(&binary_path("postgres")?, &["--version"], "(PostgreSQL) "),
    nodes,
    is_ready: |address| Ok(connect(address)?.batch_execute(TABLES)?),
    leader: |_| Ok(0),
    connect: |addresses, name, _| {
        Box::new(LockClient {
            session: Session::new(&addresses[0]),
            name: name.to_owned(),
            version: 0,
        })
    },
    // Deletes the lease row, whatever the fault.
    inject: |addresses, _| Ok(connect(&addresses[0])?.batch_execute("DELETE FROM lease")?),
};

/// Returns the path of a server binary, which Debian installs in a versioned directory off `PATH`.
fn binary_path(name: &str) -> Result<String> {
    let mut versions: Vec<_> = std::fs::read_dir("/usr/lib/postgresql")?
        .filter_map(|entry| Some(entry.ok()?.path()))
        .collect();
    // Compare the numbers, because "9.6" sorts after "15" as text.
    versions.sort_by_key(|path| path.file_stem()?.to_str()?.parse::<u32>().ok());
    let newest = versions.pop().unwrap_or_default();
    Ok(newest.join("bin").join(name).to_string_lossy().into_owned())
}

fn nodes(dir: &Path, _: usize, _: &Service) -> Result<Vec<Node>> {
    // PostgreSQL refuses to run as root.
    let as_owner = ["--reuid", "postgres", "--regid", "postgres", "--clear-groups"];
    let chown = Command::new("chown").arg("postgres").arg(dir).status()?;
    ensure!(chown.success(), "cannot give {} to the user postgres", dir.display());

    let mut init = Command::new("setpriv");
    init.args(as_owner).arg(binary_path("initdb")?).args(["-A", "trust", "--no-sync", "-D"]);
    let output = init.arg(dir.join("db")).current_dir(dir).output()?;
    ensure!(output.status.success(), "initdb failed: {}", String::from_utf8_lossy(&output.stderr));

    let port = free_port().to_string();
    let mut command = in_new_session("setpriv");
    // Changing the user clears the signal that kills the server with its parent, so set it again.
    command.args(as_owner).args(["--pdeathsig", "KILL"]);
    command.arg(binary_path("postgres")?).args(["-h", "127.0.0.1", "-p", &port, "-k", ".."]);
    command
        .args(["-c", "max_connections=100", "-c", "shared_buffers=16MB", "-D"])
        .arg(dir.join("db"));
    let mut node = Node::new(format!("127.0.0.1:{port}"), command, dir)?;
    // SIGTERM would wait for all clients to disconnect.
    node.stop_signal = "INT";
    Ok(vec![node])
}

pub(super) fn connect(address: &str) -> Result<postgres::Client> {
    let mut config: postgres::Config = format!("postgres://postgres@{address}").parse()?;
    Ok(config.connect_timeout(TIMEOUT).connect(postgres::NoTls)?)
}

/// Creates the tables that the drivers in `libraries/` write to.
pub fn create_driver_tables(address: &str) -> Result<()> {
    Ok(connect(address)?.batch_execute(
        "CREATE TABLE report (id text PRIMARY KEY, body text DEFAULT '', fence bigint DEFAULT 0);
        CREATE TABLE charge (key text PRIMARY KEY, note text)",
    )?)
}

type Params<'a> = &'a [&'a (dyn ToSql + Sync)];

/// A connection that is opened on first use and again after an error.
pub(super) struct Session {
    address: String,
    connection: Option<postgres::Client>,
}

impl Session {
    pub fn new(address: &str) -> Self {
        Self { address: address.to_owned(), connection: None }
    }

    /// Runs a statement. If it fails, the connection is dropped, and the next call reconnects.
    fn with_connection<T>(
        &mut self,
        run: impl FnOnce(&mut postgres::Client) -> Result<T, postgres::Error>,
    ) -> Result<T> {
        let mut connection = self.connection.take().map_or_else(|| connect(&self.address), Ok)?;
        let result = run(&mut connection)?;
        self.connection = Some(connection);
        Ok(result)
    }

    /// Executes a statement and returns whether it selected or changed a row.
    pub fn matches_row(&mut self, sql: &str, params: Params) -> Result<bool> {
        Ok(self.with_connection(|db| db.execute(sql, params))? == 1)
    }

    /// Executes a statement that returns at most one `bigint`.
    pub fn query_token(&mut self, sql: &str, params: Params) -> Result<Option<u64>> {
        let row = self.with_connection(|db| db.query_opt(sql, params))?;
        Ok(row.map(|row| row.get::<_, i64>(0) as u64))
    }
}

struct LockClient {
    session: Session,
    name: String,
    /// The version of the row at this client's latest grant.
    version: i64,
}

impl Client for LockClient {
    fn acquire(&mut self, ttl: Duration) -> Result<Acquisition> {
        // Create the row, or take it over if it has expired or is already ours. Its version is the
        // token.
        let sql =
            "INSERT INTO lease VALUES (1, $1, clock_timestamp() + make_interval(secs => $2), 1)
            ON CONFLICT (id) DO UPDATE SET holder = excluded.holder, expires = excluded.expires,
                version = lease.version + 1
            WHERE lease.expires <= clock_timestamp() OR lease.holder = excluded.holder
            RETURNING version";
        let token = self.session.query_token(sql, &[&self.name, &ttl.as_secs_f64()])?;
        let Some(version) = token else { return Ok(Acquisition::Denied) };
        self.version = version as i64;
        Ok(Acquisition::Granted { token })
    }

    fn renew(&mut self, ttl: Duration) -> Result<bool> {
        let sql = "UPDATE lease SET expires = clock_timestamp() + make_interval(secs => $1)
            WHERE version = $2 AND expires > clock_timestamp()";
        self.session.matches_row(sql, &[&ttl.as_secs_f64(), &self.version])
    }

    fn release(&mut self) -> Result<bool> {
        let sql = "UPDATE lease SET expires = '-infinity'
            WHERE holder = $1 AND version = $2 AND expires > clock_timestamp()";
        self.session.matches_row(sql, &[&self.name, &self.version])
    }

    fn write_guarded(&mut self, value: &str) -> Result<bool> {
        let sql = "UPDATE data SET value = $1 WHERE EXISTS (SELECT FROM lease
            WHERE holder = $2 AND version = $3 AND expires > clock_timestamp())";
        self.session.matches_row(sql, &[&value, &self.name, &self.version])
    }
}

/// A resource outside the lock service: a row with a value and the token of its last write.
pub struct Storage {
    connection: postgres::Client,
    checks_token: bool,
}

impl Storage {
    pub fn connect(address: &str, checks_token: bool) -> Result<Self> {
        Ok(Self { connection: connect(address)?, checks_token })
    }

    /// Writes a value. Returns `false` if it is rejected as stale.
    pub fn write(&mut self, value: &str, token: u64) -> Result<bool> {
        let sql = "UPDATE data SET value = $1, fence = $2 WHERE fence <= $2 OR NOT $3";
        Ok(self.connection.execute(sql, &[&value, &(token as i64), &self.checks_token])? == 1)
    }
}

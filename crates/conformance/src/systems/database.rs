//! PostgreSQL: a row with holder, expiry and version, judged by `clock_timestamp()`.

use std::io::Result;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use serde_json::Value;

use crate::server::{Node, free_port, own_session};
use crate::systems::{Asked, Client, System};
use crate::wire::postgres::{Answer, Postgres};

const TABLES: &str = "
    CREATE TABLE lease (id int PRIMARY KEY, holder text, expires timestamptz, version bigint);
    CREATE TABLE data (id int PRIMARY KEY, value text, fence bigint);
    INSERT INTO data VALUES (1, '', 0)";

pub const SYSTEM: System = System {
    word: "database",
    name: "PostgreSQL",
    version: || super::version_of(&program("postgres")?, &["--version"], "(PostgreSQL) "),
    nodes,
    is_ready: |address| {
        let mut session = Postgres::connect(address)?;
        match session.ask("SELECT FROM lease") {
            Ok(_) => Ok(()),
            Err(_) => session.ask(TABLES).map(|_| ()),
        }
    },
    leader: |_| Ok(0),
    connect: |addresses, name, _| {
        let (address, name) = (addresses[0].clone(), name.to_owned());
        Box::new(Holder { address, name, session: None, version: 0 })
    },
    delete: |addresses, _| Postgres::connect(&addresses[0])?.ask("DELETE FROM lease").map(|_| ()),
};

/// Debian keeps the server's programs off the path, in a folder for each version.
fn program(name: &str) -> Result<String> {
    let mut versions: Vec<_> = std::fs::read_dir("/usr/lib/postgresql")?
        .filter_map(|entry| Some(entry.ok()?.path()))
        .collect();
    versions.sort();
    let newest = versions.pop().unwrap_or_default();
    Ok(newest.join("bin").join(name).to_string_lossy().into_owned())
}

fn nodes(folder: &Path, _: usize, _: &Value) -> Result<Vec<Node>> {
    // It refuses to run as root.
    let as_owner = ["--reuid", "postgres", "--regid", "postgres", "--clear-groups"];
    Command::new("chown").arg("postgres").arg(folder).status()?;
    let mut init = Command::new("setpriv");
    init.args(as_owner).arg(program("initdb")?).args(["-A", "trust", "--no-sync", "-D"]);
    init.arg(folder.join("db")).current_dir(folder).output()?;
    let port = free_port().to_string();
    let mut command = own_session("setpriv");
    command.args(as_owner).args(["--pdeathsig", "KILL"]);
    command.arg(program("postgres")?).args(["-h", "127.0.0.1", "-p", &port, "-k", ".."]);
    command
        .args(["-c", "max_connections=20", "-c", "shared_buffers=16MB", "-D"])
        .arg(folder.join("db"));
    let mut node = Node::new(format!("127.0.0.1:{port}"), command, folder)?;
    // Otherwise it would wait until all clients have left.
    node.stops_at = "INT";
    Ok(vec![node])
}

#[derive(Debug)]
struct Holder {
    address: String,
    name: String,
    session: Option<Postgres>,
    version: u64,
}

impl Holder {
    /// Sends a statement. After a failure the next one begins a new session.
    fn ask(&mut self, statement: &str) -> Result<Answer> {
        let mut session = match self.session.take() {
            Some(session) => session,
            None => Postgres::connect(&self.address)?,
        };
        let answer = session.ask(statement)?;
        self.session = Some(session);
        Ok(answer)
    }
}

impl Client for Holder {
    fn acquire(&mut self, ttl: Duration) -> Result<Asked> {
        let (name, ttl) = (&self.name, ttl.as_millis());
        let answer = self.ask(&format!(
            "INSERT INTO lease VALUES (1, '{name}', clock_timestamp() + '{ttl} ms', 1)
             ON CONFLICT (id) DO UPDATE SET holder = excluded.holder, expires = excluded.expires,
                 version = lease.version + 1
             WHERE lease.expires <= clock_timestamp() OR lease.holder = excluded.holder
             RETURNING version"
        ))?;
        let token = answer.value.and_then(|version| version.parse().ok());
        self.version = token.unwrap_or(self.version);
        Ok(if token.is_some() { Asked::Granted { token } } else { Asked::Refused })
    }

    fn renew(&mut self, ttl: Duration) -> Result<bool> {
        let (version, ttl) = (self.version, ttl.as_millis());
        let answer = self.ask(&format!(
            "UPDATE lease SET expires = clock_timestamp() + '{ttl} ms'
             WHERE version = {version} AND expires > clock_timestamp()"
        ))?;
        Ok(answer.n_rows == 1)
    }

    fn release(&mut self) -> Result<bool> {
        let (name, version) = (&self.name, self.version);
        let answer = self.ask(&format!(
            "UPDATE lease SET expires = '-infinity' WHERE holder = '{name}' AND version = {version}
                 AND expires > clock_timestamp()"
        ))?;
        Ok(answer.n_rows == 1)
    }

    fn write_guarded(&mut self, value: &str) -> Result<bool> {
        let (name, version) = (&self.name, self.version);
        let answer = self.ask(&format!(
            "UPDATE data SET value = '{value}' WHERE EXISTS (SELECT FROM lease
                 WHERE holder = '{name}' AND version = {version} AND expires > clock_timestamp())"
        ))?;
        Ok(answer.n_rows == 1)
    }
}

/// The resource that a lease protects, outside of the lock service: a row with the highest token
/// seen. It looks at that only if the scenario says so.
#[derive(Debug)]
pub struct Storage(Postgres);

impl Storage {
    pub fn connect(address: &str) -> Result<Self> {
        Postgres::connect(address).map(Self)
    }

    /// Writes a value; false: refused as stale.
    pub fn write(&mut self, value: &str, token: u64, checks_token: bool) -> Result<bool> {
        let guard = if checks_token { format!("AND fence <= {token}") } else { String::new() };
        let statement =
            format!("UPDATE data SET value = '{value}', fence = {token} WHERE id = 1 {guard}");
        Ok(self.0.ask(&statement)?.n_rows == 1)
    }
}

//! Writes a target's checks as SQL for PostgreSQL.
//!
//! The read and the write are one statement each, whatever the checks. A client that paused inside a
//! transaction would keep its row lock, and block its successor.

use leaseline_engine::scenario::{CodeBlock, Preset};

/// The way in which a language's PostgreSQL driver marks parameters.
#[derive(Clone, Copy, Default)]
pub(super) enum Placeholders {
    /// `$1`, as in Go, JavaScript and PostgreSQL itself.
    #[default]
    Numbered,
    /// `%(id)s`, as in psycopg.
    Named,
    /// `?`, as in JDBC.
    Positional,
}

struct Parameter<'a> {
    name: &'static str,
    meaning: &'a str,
}

const ID: Parameter<'_> = Parameter { name: "id", meaning: "the row's ID" };

impl Placeholders {
    /// Returns the style for the language of a library's own code.
    pub(super) fn of(preset: &Preset) -> Self {
        let style = preset.templates.iter().find_map(|template| match template.language.as_str() {
            "python" => Some(Self::Named),
            "java" | "properties" => Some(Self::Positional),
            _ => None,
        });
        style.unwrap_or_default()
    }

    /// Returns a comment for each parameter that `statement` has as `:name`, and then the statement
    /// in this style.
    fn bind(self, statement: &str, parameters: &[Parameter<'_>]) -> Vec<String> {
        let mut lines = Vec::new();
        let mut bound = statement.to_owned();
        for Parameter { name, meaning } in parameters {
            let uses = statement.split(':').enumerate().filter(|(_, rest)| rest.starts_with(name));
            let positions: Vec<_> = uses.map(|(position, _)| position.to_string()).collect();
            if positions.is_empty() {
                continue;
            }
            let placeholder = match self {
                Self::Numbered => format!("${}", lines.len() + 1),
                Self::Named => format!("%({name})s"),
                Self::Positional => "?".to_owned(),
            };
            let label = match self {
                Self::Numbered => &placeholder,
                Self::Named => *name,
                Self::Positional => &positions.join(" and "),
            };
            lines.push(format!("-- {label}: {meaning}"));
            bound = bound.replace(&format!(":{name}"), &placeholder);
        }
        if matches!(self, Self::Positional) {
            lines.sort();
            // JDBC would run a comment after the semicolon as a second statement.
            bound.retain(|character| character != ';');
        }
        lines.push(bound);
        lines
    }
}

/// The table that stands for a resource.
pub(super) struct Table<'a> {
    pub(super) name: String,
    /// The name of the resource.
    pub(super) resource: &'a str,
    /// The source of the fencing token, if the table checks one.
    pub(super) token: Option<&'static str>,
    /// What the report calls the version, if the table compares one.
    pub(super) version: Option<&'static str>,
    /// Whether the table records an idempotency key with each write.
    pub(super) has_key: bool,
    /// Whether the nodes of a cron job write to it.
    pub(super) is_scheduled: bool,
    pub(super) placeholders: Placeholders,
    /// Whether the library is for Go.
    pub(super) is_for_go: bool,
}

impl Table<'_> {
    /// Returns the schema, the read and the write, or nothing if the table makes no check.
    pub(super) fn code(&self) -> Vec<CodeBlock> {
        if self.token.is_none() && self.version.is_none() && !self.has_key {
            return Vec::new();
        }
        let block =
            |title: String, lines: Vec<String>| CodeBlock::new(&title, "sql", &lines.join("\n"));
        let resource = self.resource;
        vec![
            block(format!("Run once to set up {resource}"), self.schema()),
            block(format!("Read from {resource}"), self.read()),
            block(format!("Write to {resource}"), self.write()),
        ]
    }

    fn schema(&self) -> Vec<String> {
        let name = &self.name;
        let add_column = |column| {
            format!("ALTER TABLE {name} ADD IF NOT EXISTS {column} bigint NOT NULL DEFAULT 0;")
        };
        let mut lines = vec![
            format!("-- For PostgreSQL with autocommit. {name} is your table. The row must exist."),
            format!("CREATE TABLE IF NOT EXISTS {name} (id text PRIMARY KEY, body text);"),
            format!(
                "INSERT INTO {name} (id, body) VALUES ('example', '0') ON CONFLICT DO NOTHING;"
            ),
        ];
        lines.extend(self.token.map(|_| add_column("fence")));
        if let Some(version) = self.version {
            if version != "version" {
                lines
                    .push(format!("-- In SQL, a version column takes the place of the {version}."));
            }
            lines.push(add_column("version"));
        }
        if self.has_key {
            let columns = "id text, key text, PRIMARY KEY (id, key)";
            lines.push(format!("CREATE TABLE IF NOT EXISTS {name}_applied ({columns});"));
        }
        lines
    }

    fn read(&self) -> Vec<String> {
        let name = &self.name;
        let columns = if self.version.is_some() { "body, version" } else { "body" };
        let Some(source) = self.token else {
            let select = format!("SELECT {columns} FROM {name} WHERE id = :id;");
            return self.placeholders.bind(&select, &[ID]);
        };

        let update = format!(
            "UPDATE {name} SET fence = :token WHERE id = :id AND fence <= :token RETURNING {columns};"
        );
        let token = Parameter { name: "token", meaning: &format!("the token ({source})") };
        let mut lines = self.placeholders.bind(&update, &[ID, token]);
        lines.extend([
            "-- This raises the fence, so no earlier holder can write after your read.".to_owned(),
            "-- 0 rows: a later holder took over. Take the lock again, for a new token.".to_owned(),
        ]);
        lines
    }

    fn write(&self) -> Vec<String> {
        let name = &self.name;
        let mut conditions = "id = :id".to_owned();
        let mut assignments = "body = :body".to_owned();
        if self.token.is_some() {
            conditions += " AND fence <= :token";
            assignments += ", fence = :token";
        }
        if self.version.is_some() {
            conditions += " AND version = :version";
            assignments += ", version = version + 1";
        }

        let update = format!("UPDATE {name} SET {assignments} WHERE {conditions}");
        let statement = if self.has_key {
            format!(
                "WITH written AS (\n  {update}\n  RETURNING id)\n\
                 INSERT INTO {name}_applied SELECT id, :key FROM written;"
            )
        } else {
            format!("{update};")
        };
        let key = if self.is_scheduled {
            "the job and the time at which its round was due; the same on every node"
        } else {
            "unique to this job, and the same on every attempt"
        };
        let parameters = [
            ID,
            Parameter { name: "body", meaning: "the new body" },
            Parameter { name: "token", meaning: "the token" },
            Parameter { name: "version", meaning: "the version that you read" },
            Parameter { name: "key", meaning: key },
        ];
        let mut lines = self.placeholders.bind(&statement, &parameters);
        lines.extend(self.outcomes().into_iter().map(|outcome| format!("-- {outcome}")));
        lines
    }

    /// Says what to do when a write does not plainly succeed.
    fn outcomes(&self) -> Vec<&'static str> {
        let mut outcomes = Vec::new();
        if self.version.is_some() {
            outcomes
                .push("0 rows: someone wrote first. Unless the lock is lost, read and try again.");
        } else if self.token.is_some() {
            outcomes.push("0 rows: a later holder took over. Take the lock again, and start over.");
        }
        if self.has_key {
            outcomes.push("Unique violation (23505): it was done before, so report success.");
        } else {
            outcomes
                .push("An error: it may have been applied, so do not resend it or redo the job.");
            outcomes.push("Read the row to find out, or add an idempotency key to make it safe.");
            if self.is_for_go {
                outcomes.push("lib/pq resends it by itself. Use db.Conn with ExecContext, or pgx.");
            }
        }
        outcomes
    }
}

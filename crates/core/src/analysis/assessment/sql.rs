//! Writes a target's checks as SQL for PostgreSQL.
//!
//! The read and the write are one statement each, whatever the checks. A client that paused inside a
//! transaction would keep its row lock, and block its successor.

use crate::scenario::CodeBlock;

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
            format!("-- For PostgreSQL. {name} stands for your own table. The row must exist."),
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
        let mut lines = vec!["-- Use autocommit. $1: the row's ID".to_owned()];
        let Some(source) = self.token else {
            lines.push(format!("SELECT {columns} FROM {name} WHERE id = $1;"));
            return lines;
        };

        let update = format!("UPDATE {name} SET fence = $2 WHERE id = $1 AND fence <= $2");
        lines.extend([
            format!("-- $2: the token ({source})"),
            "-- This raises the fence, so no earlier holder can write after your read.".to_owned(),
            format!("{update} RETURNING {columns};"),
            "-- 0 rows: a later holder took over. Take the lock again, for a new token.".to_owned(),
        ]);
        lines
    }

    fn write(&self) -> Vec<String> {
        let name = &self.name;
        let mut lines = Vec::new();
        // The first lines describe one parameter each.
        let mut parameter = |meaning: &str| {
            let placeholder = format!("${}", lines.len() + 1);
            lines.push(format!("-- {placeholder}: {meaning}"));
            placeholder
        };

        let mut conditions = format!("id = {}", parameter("the row's ID"));
        let mut assignments = format!("body = {}", parameter("the new body"));
        if self.token.is_some() {
            let token = parameter("the token");
            conditions += &format!(" AND fence <= {token}");
            assignments += &format!(", fence = {token}");
        }
        if self.version.is_some() {
            conditions += &format!(" AND version = {}", parameter("the version that you read"));
            assignments += ", version = version + 1";
        }

        let update = format!("UPDATE {name} SET {assignments} WHERE {conditions}");
        if self.has_key {
            let key =
                parameter("a key that only this job has, and that is the same on every attempt");
            lines.push(format!("WITH written AS (\n  {update}\n  RETURNING id)"));
            lines.push(format!("INSERT INTO {name}_applied SELECT id, {key} FROM written;"));
        } else {
            lines.push(format!("{update};"));
        }
        lines.extend(self.outcomes().into_iter().map(|outcome| format!("-- {outcome}")));
        lines
    }

    /// Says what to do when a write does not plainly succeed.
    fn outcomes(&self) -> Vec<&'static str> {
        let mut outcomes = Vec::new();
        if self.version.is_some() {
            outcomes
                .push("0 rows: someone wrote first. Read again, recompute the body, and retry.");
        } else if self.token.is_some() {
            outcomes.push("0 rows: a later holder took over. Take the lock again, and start over.");
        }
        if self.has_key {
            outcomes.push("Unique violation (23505): it was done before, so report success.");
        } else {
            outcomes.push("No response: it may have been applied, so do not simply redo the job.");
        }
        outcomes
    }
}

//! PostgreSQL's protocol, simple queries only.

use std::io::{Error, ErrorKind, Read as _, Result, Write as _};
use std::net::TcpStream;
use std::time::Duration;

/// What a statement came to.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Answer {
    /// The first column of the first row.
    pub value: Option<String>,
    /// How many rows were returned or changed.
    pub n_rows: u64,
}

/// A session.
#[derive(Debug)]
pub struct Postgres(TcpStream);

impl Postgres {
    /// Begins a session. The server must trust whoever connects.
    pub fn connect(address: &str) -> Result<Self> {
        let mut stream = super::connect(address)?;
        let mut hello = 196_608_i32.to_be_bytes().to_vec();
        hello.extend_from_slice(b"user\0postgres\0database\0postgres\0\0");
        stream.write_all(&(hello.len() as i32 + 4).to_be_bytes())?;
        stream.write_all(&hello)?;
        let mut session = Self(stream);
        session.read_answer()?;
        Ok(session)
    }

    pub fn ask(&mut self, statement: &str) -> Result<Answer> {
        self.begin(statement)?;
        self.read_answer()
    }

    /// Sends a statement whose answer may take long.
    pub fn begin(&mut self, statement: &str) -> Result<()> {
        let mut query = vec![b'Q'];
        query.extend_from_slice(&(statement.len() as i32 + 5).to_be_bytes());
        query.extend_from_slice(statement.as_bytes());
        query.push(0);
        self.0.write_all(&query)
    }

    /// The answer, if it begins to come within that time.
    pub fn answer_within(&mut self, time: Duration) -> Result<Option<Answer>> {
        let patience = self.0.read_timeout()?;
        self.0.set_read_timeout(Some(time))?;
        let first = self.0.peek(&mut [0]);
        self.0.set_read_timeout(patience)?;
        match first {
            Err(error) if matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::TimedOut) => {
                Ok(None)
            }
            Err(error) => Err(error),
            Ok(_) => self.read_answer().map(Some),
        }
    }

    /// Reads messages until the server is ready for the next statement.
    fn read_answer(&mut self) -> Result<Answer> {
        let mut answer = Answer::default();
        let mut failure = None;
        loop {
            let mut head = [0; 5];
            self.0.read_exact(&mut head)?;
            let length = i32::from_be_bytes([head[1], head[2], head[3], head[4]]);
            let mut body = vec![0; length as usize - 4];
            self.0.read_exact(&mut body)?;
            match head[0] {
                b'D' if answer.value.is_none() => answer.value = first_column(&body),
                b'C' => {
                    // "UPDATE 1", "SELECT 1"
                    let tag = String::from_utf8_lossy(&body);
                    let count = tag.trim_end_matches('\0').rsplit(' ').next();
                    answer.n_rows = count.and_then(|count| count.parse().ok()).unwrap_or(0);
                }
                b'E' => failure = Some(String::from_utf8_lossy(&body).replace('\0', " ")),
                b'Z' => break,
                _ => {}
            }
            // An error before the session began is the server's last word.
            if let Some(failure) = failure.as_ref().filter(|it| it.contains("FATAL")) {
                return Err(Error::other(failure.clone()));
            }
        }
        failure.map_or(Ok(answer), |failure| Err(Error::other(failure)))
    }
}

fn first_column(row: &[u8]) -> Option<String> {
    let length = i32::from_be_bytes(row.get(2..6)?.try_into().ok()?);
    let text = row.get(6..6 + usize::try_from(length).ok()?)?;
    Some(String::from_utf8_lossy(text).into_owned())
}

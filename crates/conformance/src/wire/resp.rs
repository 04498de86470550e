//! Redis's protocol: a command is a list of texts.

use std::io::{BufRead as _, BufReader, Error, Read as _, Result, Write as _};
use std::net::TcpStream;

/// What Redis answers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply {
    Nothing,
    Number(i64),
    Text(String),
}

/// A connection.
#[derive(Debug)]
pub struct Redis(BufReader<TcpStream>);

impl Redis {
    pub fn connect(address: &str) -> Result<Self> {
        super::connect(address).map(BufReader::new).map(Self)
    }

    pub fn ask(&mut self, command: &[&str]) -> Result<Reply> {
        let mut request = format!("*{}\r\n", command.len());
        for part in command {
            request += &format!("${}\r\n{part}\r\n", part.len());
        }
        self.0.get_mut().write_all(request.as_bytes())?;
        let mut line = String::new();
        self.0.read_line(&mut line)?;
        let line = line.trim_end();
        let number = || line[1..].parse::<i64>().map_err(Error::other);
        match line.chars().next() {
            Some('+') => Ok(Reply::Text(line[1..].to_owned())),
            Some(':') => Ok(Reply::Number(number()?)),
            Some('$') => {
                let Ok(length) = usize::try_from(number()?) else { return Ok(Reply::Nothing) };
                let mut text = vec![0; length + 2];
                self.0.read_exact(&mut text)?;
                text.truncate(length);
                Ok(Reply::Text(String::from_utf8_lossy(&text).into_owned()))
            }
            _ => Err(Error::other(format!("Redis: {line:?}"))),
        }
    }
}

//! HTTP with JSON. As version 1.0: the server closes the connection after its answer, so there are
//! no chunks to put together.

use std::io::{Error, Read as _, Result, Write as _};

use serde_json::Value;

/// Sends a request; the answer's status and its body, null if that is not JSON.
pub fn ask(address: &str, method: &str, path: &str, body: &str) -> Result<(u16, Value)> {
    let mut stream = super::connect(address)?;
    write!(
        stream,
        "{method} {path} HTTP/1.0\r\nHost: {address}\r\nContent-Type: application/json\r\n\
         Content-Length: {}\r\n\r\n{body}",
        body.len()
    )?;
    let mut answer = String::new();
    stream.read_to_string(&mut answer)?;
    let (head, body) = answer.split_once("\r\n\r\n").ok_or_else(|| Error::other("no answer"))?;
    let status = head.split(' ').nth(1).and_then(|status| status.parse().ok()).unwrap_or(0);
    Ok((status, serde_json::from_str(body).unwrap_or_default()))
}

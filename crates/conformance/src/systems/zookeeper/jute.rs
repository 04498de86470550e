//! The part of ZooKeeper's wire protocol that a lock needs.
//!
//! A session outlives its connections. Until the session expires, a client can resume it with the
//! session ID and password.

use std::io::{Read as _, Write as _};
use std::net::TcpStream;
use std::time::Duration;

use anyhow::{Context as _, Result};

use crate::net::TIMEOUT;

const CREATE: i32 = 1;
const DELETE: i32 = 2;
const EXISTS: i32 = 3;
const SET_DATA: i32 = 5;
const GET_CHILDREN: i32 = 8;
const PING: i32 = 11;
const CHECK: i32 = 13;
const MULTI: i32 = 14;
const CLOSE: i32 = -11;

// Modes for `create`.
pub const PERSISTENT: i32 = 0;
pub const EPHEMERAL_SEQUENTIAL: i32 = 3;

/// An error from the server: -101 is "no node", -110 "node exists".
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ErrorCode(pub i32);

type Response<T> = Result<std::result::Result<T, ErrorCode>>;

fn open_stream(address: &str) -> Result<TcpStream> {
    let stream = TcpStream::connect_timeout(&address.parse()?, TIMEOUT)?;
    stream.set_read_timeout(Some(TIMEOUT))?;
    stream.set_nodelay(true)?;
    Ok(stream)
}

/// Sends an administrative command, such as `srvr`, and returns its output.
pub fn four_letter_word(address: &str, command: &str) -> Result<String> {
    let mut stream = open_stream(address)?;
    stream.write_all(command.as_bytes())?;
    Ok(std::io::read_to_string(stream)?)
}

/// A serialized request.
#[derive(Default)]
struct Frame(Vec<u8>);

impl Frame {
    fn int(mut self, value: i32) -> Self {
        self.0.extend_from_slice(&value.to_be_bytes());
        self
    }

    fn long(mut self, value: i64) -> Self {
        self.0.extend_from_slice(&value.to_be_bytes());
        self
    }

    fn flag(mut self, value: bool) -> Self {
        self.0.push(value.into());
        self
    }

    fn bytes(mut self, value: &[u8]) -> Self {
        self = self.int(value.len() as i32);
        self.0.extend_from_slice(value);
        self
    }
}

/// Consumes `N` bytes.
fn take<const N: usize>(input: &mut &[u8]) -> Result<[u8; N]> {
    let (head, rest) = input.split_at_checked(N).context("truncated response")?;
    *input = rest;
    Ok(head.try_into()?)
}

fn take_string(input: &mut &[u8]) -> Result<String> {
    let length = i32::from_be_bytes(take(input)?) as usize;
    let (head, rest) = input.split_at_checked(length).context("truncated response")?;
    *input = rest;
    Ok(String::from_utf8_lossy(head).into_owned())
}

/// A session and its current connection.
#[derive(Debug)]
pub struct Session {
    stream: TcpStream,
    id: i64,
    password: Vec<u8>,
    /// The timeout that the server negotiated.
    pub timeout: Duration,
    request_count: i32,
}

impl Session {
    /// Opens a session.
    pub fn open(address: &str, timeout: Duration) -> Result<Self> {
        Self::connect(address, timeout, 0, &[0; 16])
    }

    /// Resumes the session on a new connection. Returns `None` if the session has expired.
    pub fn resume(&self, address: &str) -> Result<Option<Self>> {
        let resumed = Self::connect(address, self.timeout, self.id, &self.password)?;
        Ok((!resumed.timeout.is_zero()).then_some(resumed))
    }

    fn connect(address: &str, timeout: Duration, id: i64, password: &[u8]) -> Result<Self> {
        let stream = open_stream(address)?;
        let hello = Frame::default().int(0).long(0).int(timeout.as_millis() as i32).long(id);
        let mut session =
            Self { stream, id, password: Vec::new(), timeout: Duration::ZERO, request_count: 0 };
        session.send(&hello.bytes(password).flag(false))?;
        let response = session.receive()?;
        let mut rest = &response[4..];
        let timeout_ms = i32::from_be_bytes(take(&mut rest)?);
        session.timeout = Duration::from_millis(timeout_ms.max(0) as u64);
        session.id = i64::from_be_bytes(take(&mut rest)?);
        let length = i32::from_be_bytes(take(&mut rest)?) as usize;
        session.password = rest.get(..length).context("truncated response")?.to_vec();
        Ok(session)
    }

    fn send(&mut self, frame: &Frame) -> Result<()> {
        let mut bytes = (frame.0.len() as i32).to_be_bytes().to_vec();
        bytes.extend_from_slice(&frame.0);
        Ok(self.stream.write_all(&bytes)?)
    }

    fn receive(&mut self) -> Result<Vec<u8>> {
        let mut length = [0; 4];
        self.stream.read_exact(&mut length)?;
        let mut frame = vec![0; i32::from_be_bytes(length) as usize];
        self.stream.read_exact(&mut frame)?;
        Ok(frame)
    }

    /// Sends a request and returns the body of the response.
    fn request(&mut self, opcode: i32, body: Frame) -> Response<Vec<u8>> {
        self.request_count += 1;
        let request_xid = if opcode == PING { -2 } else { self.request_count };
        let mut request = Frame::default().int(request_xid).int(opcode);
        request.0.extend_from_slice(&body.0);
        self.send(&request)?;
        loop {
            let response = self.receive()?;
            let mut rest = response.as_slice();
            let xid = i32::from_be_bytes(take(&mut rest)?);
            take::<8>(&mut rest)?;
            let code = i32::from_be_bytes(take(&mut rest)?);
            if xid == request_xid {
                let error = Err(ErrorCode(code));
                return Ok(if code == 0 { Ok(rest.to_vec()) } else { error });
            }
        }
    }

    /// Sends a heartbeat.
    pub fn ping(&mut self) -> Result<()> {
        self.request(PING, Frame::default()).map(|_| ())
    }

    /// Creates a node and returns its path.
    pub fn create(&mut self, path: &str, data: &str, mode: i32) -> Response<String> {
        let body = Frame::default().bytes(path.as_bytes()).bytes(data.as_bytes());
        // The open ACL.
        let body = body.int(1).int(31).bytes(b"world").bytes(b"anyone").int(mode);
        let response = self.request(CREATE, body)?;
        response.map_or_else(|code| Ok(Err(code)), |path| take_string(&mut path.as_slice()).map(Ok))
    }

    pub fn delete(&mut self, path: &str) -> Response<()> {
        let body = Frame::default().bytes(path.as_bytes()).int(-1);
        Ok(self.request(DELETE, body)?.map(|_| ()))
    }

    /// Returns the ID of the transaction that created a node.
    pub fn czxid(&mut self, path: &str) -> Response<i64> {
        let response = self.request(EXISTS, Frame::default().bytes(path.as_bytes()).flag(false))?;
        let parse_czxid =
            |stat: Vec<u8>| take(&mut stat.as_slice()).map(i64::from_be_bytes).map(Ok);
        response.map_or_else(|code| Ok(Err(code)), parse_czxid)
    }

    pub fn children(&mut self, path: &str) -> Response<Vec<String>> {
        let response =
            self.request(GET_CHILDREN, Frame::default().bytes(path.as_bytes()).flag(false))?;
        let Ok(list) = response else { return Ok(Err(response.unwrap_err())) };
        let mut rest = list.as_slice();
        let count = i32::from_be_bytes(take(&mut rest)?);
        (0..count).map(|_| take_string(&mut rest)).collect::<Result<_>>().map(Ok)
    }

    /// Sets a node's data. With `guard`, atomically checks first that the guard node exists.
    pub fn set_data(&mut self, path: &str, data: &str, guard: Option<&str>) -> Response<()> {
        let write = |frame: Frame| frame.bytes(path.as_bytes()).bytes(data.as_bytes()).int(-1);
        let Some(guard) = guard else {
            return Ok(self.request(SET_DATA, write(Frame::default()))?.map(|_| ()));
        };
        let op_header = |frame: Frame, opcode| frame.int(opcode).flag(false).int(-1);
        let body = op_header(Frame::default(), CHECK).bytes(guard.as_bytes()).int(-1);
        let body = write(op_header(body, SET_DATA)).int(-1).flag(true).int(-1);
        let response = self.request(MULTI, body)?;
        // If the transaction failed, the first result has type -1.
        let failed = |results: &Vec<u8>| results.starts_with(&(-1_i32).to_be_bytes());
        Ok(response
            .and_then(|results| if failed(&results) { Err(ErrorCode(-101)) } else { Ok(()) }))
    }

    /// Ends the session.
    pub fn close(&mut self) -> Result<()> {
        self.request(CLOSE, Frame::default()).map(|_| ())
    }
}

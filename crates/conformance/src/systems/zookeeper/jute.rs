//! The part of ZooKeeper's wire protocol that a lock needs. Jute is its serialization format.
//!
//! A session outlives its connections. Until the session expires, a client can resume it with the
//! session ID and password.
//!
//! Each message is a *frame*: a length, followed by big-endian fields. An `xid` matches a response
//! to its request, and a `zxid` is the ID of a transaction on the server.

use std::io::{Read as _, Write as _};
use std::net::TcpStream;
use std::time::Duration;

use anyhow::{Context as _, Result};

use crate::net::TIMEOUT;

// Opcodes.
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

const PROTOCOL_VERSION: i32 = 0;
const PASSWORD_BYTES: usize = 16;
/// The request ID (`xid`) that is reserved for heartbeats.
const PING_XID: i32 = -2;
/// The version that matches every version of a node.
const ANY_VERSION: i32 = -1;
/// The permissions to read, write, create, delete and administer.
const ALL_PERMISSIONS: i32 = 31;
/// The flag of a read that sets no watch.
const NO_WATCH: bool = false;
/// The opcode that marks an error or the end of the list in a transaction.
const NO_OPCODE: i32 = -1;

/// An error from the server: -101 is "no node", -110 "node exists".
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ErrorCode(pub i32);

const NO_NODE: ErrorCode = ErrorCode(-101);

/// The outer error is a failure to get a response. The inner error is the server's response.
type Response<T> = Result<std::result::Result<T, ErrorCode>>;

/// Parses the body of a successful response, and passes on an error code.
fn parse_body<T>(
    response: std::result::Result<Vec<u8>, ErrorCode>,
    parse: impl FnOnce(&mut &[u8]) -> Result<T>,
) -> Response<T> {
    match response {
        Ok(body) => Ok(Ok(parse(&mut body.as_slice())?)),
        Err(code) => Ok(Err(code)),
    }
}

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

    fn string(self, value: &str) -> Self {
        self.bytes(value.as_bytes())
    }

    /// Appends the header of an operation in a transaction. [`NO_OPCODE`] ends the transaction.
    fn multi_header(self, opcode: i32) -> Self {
        let is_done = opcode == NO_OPCODE;
        let unused_error_code = -1;
        self.int(opcode).flag(is_done).int(unused_error_code)
    }
}

/// Consumes `N` bytes.
fn take<const N: usize>(input: &mut &[u8]) -> Result<[u8; N]> {
    let (head, rest) = input.split_at_checked(N).context("truncated response")?;
    *input = rest;
    Ok(head.try_into()?)
}

fn take_int(input: &mut &[u8]) -> Result<i32> {
    take(input).map(i32::from_be_bytes)
}

fn take_long(input: &mut &[u8]) -> Result<i64> {
    take(input).map(i64::from_be_bytes)
}

/// Consumes a length, followed by that many bytes.
fn take_bytes<'a>(input: &mut &'a [u8]) -> Result<&'a [u8]> {
    let length = take_int(input)? as usize;
    let (head, rest) = input.split_at_checked(length).context("truncated response")?;
    *input = rest;
    Ok(head)
}

fn take_string(input: &mut &[u8]) -> Result<String> {
    Ok(String::from_utf8_lossy(take_bytes(input)?).into_owned())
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
        // An ID of zero asks for a new session.
        Self::connect(address, timeout, 0, &[0; PASSWORD_BYTES])
    }

    /// Resumes the session on a new connection. Returns `None` if the session has expired.
    pub fn resume(&self, address: &str) -> Result<Option<Self>> {
        let resumed = Self::connect(address, self.timeout, self.id, &self.password)?;
        // The server reports an expired session with a timeout of zero.
        Ok((!resumed.timeout.is_zero()).then_some(resumed))
    }

    fn connect(address: &str, timeout: Duration, id: i64, password: &[u8]) -> Result<Self> {
        let stream = open_stream(address)?;
        let mut session =
            Self { stream, id, password: Vec::new(), timeout: Duration::ZERO, request_count: 0 };

        let last_seen_zxid = 0;
        let allows_read_only = false;
        let request = Frame::default()
            .int(PROTOCOL_VERSION)
            .long(last_seen_zxid)
            .int(timeout.as_millis() as i32)
            .long(id)
            .bytes(password)
            .flag(allows_read_only);
        session.send(&request)?;

        let response = session.receive()?;
        let mut rest = response.as_slice();
        let _protocol_version = take_int(&mut rest)?;
        let timeout_ms = take_int(&mut rest)?;
        session.timeout = Duration::from_millis(timeout_ms.max(0) as u64);
        session.id = take_long(&mut rest)?;
        session.password = take_bytes(&mut rest)?.to_vec();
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
        let request_xid = if opcode == PING { PING_XID } else { self.request_count };
        let mut request = Frame::default().int(request_xid).int(opcode);
        request.0.extend_from_slice(&body.0);
        self.send(&request)?;

        // Skip any frames that are not the response to this request.
        loop {
            let response = self.receive()?;
            let mut rest = response.as_slice();
            let xid = take_int(&mut rest)?;
            let _zxid = take_long(&mut rest)?;
            let code = take_int(&mut rest)?;
            if xid == request_xid {
                return Ok(if code == 0 { Ok(rest.to_vec()) } else { Err(ErrorCode(code)) });
            }
        }
    }

    /// Sends a heartbeat.
    pub fn ping(&mut self) -> Result<()> {
        self.request(PING, Frame::default()).map(|_| ())
    }

    /// Creates a node and returns its path.
    pub fn create(&mut self, path: &str, data: &str, mode: i32) -> Response<String> {
        // The access control list has one entry, which lets anyone do anything.
        let acl_length = 1;
        let body = Frame::default()
            .string(path)
            .string(data)
            .int(acl_length)
            .int(ALL_PERMISSIONS)
            .string("world")
            .string("anyone")
            .int(mode);
        parse_body(self.request(CREATE, body)?, take_string)
    }

    pub fn delete(&mut self, path: &str) -> Response<()> {
        let body = Frame::default().string(path).int(ANY_VERSION);
        Ok(self.request(DELETE, body)?.map(|_| ()))
    }

    /// Returns the ID of the transaction that created a node.
    pub fn czxid(&mut self, path: &str) -> Response<i64> {
        let body = Frame::default().string(path).flag(NO_WATCH);
        // The response is the node's metadata, which starts with this ID.
        parse_body(self.request(EXISTS, body)?, take_long)
    }

    /// Returns the names of a node's children.
    pub fn children(&mut self, path: &str) -> Response<Vec<String>> {
        let body = Frame::default().string(path).flag(NO_WATCH);
        parse_body(self.request(GET_CHILDREN, body)?, |list| {
            let count = take_int(list)?;
            (0..count).map(|_| take_string(list)).collect()
        })
    }

    /// Sets a node's data in a transaction that first checks that the node `guard` exists.
    pub fn set_data_guarded(&mut self, path: &str, data: &str, guard: &str) -> Response<()> {
        let check = Frame::default().multi_header(CHECK).string(guard).int(ANY_VERSION);
        let check_and_set = check.multi_header(SET_DATA).string(path).string(data).int(ANY_VERSION);
        let response = self.request(MULTI, check_and_set.multi_header(NO_OPCODE))?;

        // If the transaction failed, its first result is an error.
        Ok(response.and_then(|results| {
            let has_failed = results.starts_with(&NO_OPCODE.to_be_bytes());
            if has_failed { Err(NO_NODE) } else { Ok(()) }
        }))
    }

    /// Ends the session.
    pub fn close(&mut self) -> Result<()> {
        self.request(CLOSE, Frame::default()).map(|_| ())
    }
}

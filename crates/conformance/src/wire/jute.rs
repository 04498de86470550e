//! ZooKeeper's protocol. A session outlives its connections: whoever shows its number and password
//! goes on with it, unless it has expired.

use std::io::{Error, ErrorKind, Read as _, Result, Write as _};
use std::net::TcpStream;
use std::time::Duration;

const CREATE: i32 = 1;
const DELETE: i32 = 2;
const EXISTS: i32 = 3;
const SET_DATA: i32 = 5;
const GET_CHILDREN: i32 = 8;
const PING: i32 = 11;
const CHECK: i32 = 13;
const MULTI: i32 = 14;
const CLOSE: i32 = -11;

/// What a node is: a flag of `create`.
pub const PERSISTENT: i32 = 0;
pub const EPHEMERAL_SEQUENTIAL: i32 = 3;

/// A refusal in the server's words: -101 is "no node", -110 "node exists".
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Refusal(pub i32);

type Answer<T> = Result<std::result::Result<T, Refusal>>;

/// Bytes as the protocol writes them.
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

/// Takes so many bytes off the front.
fn take<const N: usize>(from: &mut &[u8]) -> Result<[u8; N]> {
    let (head, rest) = from.split_at_checked(N).ok_or(ErrorKind::UnexpectedEof)?;
    *from = rest;
    head.try_into().map_err(Error::other)
}

fn take_text(from: &mut &[u8]) -> Result<String> {
    let length = i32::from_be_bytes(take(from)?) as usize;
    let (head, rest) = from.split_at_checked(length).ok_or(ErrorKind::UnexpectedEof)?;
    *from = rest;
    Ok(String::from_utf8_lossy(head).into_owned())
}

/// A session and its present connection.
#[derive(Debug)]
pub struct Session {
    stream: TcpStream,
    id: i64,
    password: Vec<u8>,
    /// What the server gave, which may not be what was asked for.
    pub timeout: Duration,
    n_requests: i32,
}

impl Session {
    /// Opens a session.
    pub fn open(address: &str, timeout: Duration) -> Result<Self> {
        Self::connect(address, timeout, 0, &[0; 16])
    }

    /// Goes on with the session over a new connection; none if it has expired.
    pub fn resume(&self, address: &str) -> Result<Option<Self>> {
        let resumed = Self::connect(address, self.timeout, self.id, &self.password)?;
        Ok((!resumed.timeout.is_zero()).then_some(resumed))
    }

    fn connect(address: &str, timeout: Duration, id: i64, password: &[u8]) -> Result<Self> {
        let stream = super::connect(address)?;
        let hello = Frame::default().int(0).long(0).int(timeout.as_millis() as i32).long(id);
        let mut session =
            Self { stream, id, password: Vec::new(), timeout: Duration::ZERO, n_requests: 0 };
        session.send(&hello.bytes(password).flag(false))?;
        let answer = session.receive()?;
        let mut rest = &answer[4..];
        let given = i32::from_be_bytes(take(&mut rest)?);
        session.timeout = Duration::from_millis(given.max(0) as u64);
        session.id = i64::from_be_bytes(take(&mut rest)?);
        let length = i32::from_be_bytes(take(&mut rest)?) as usize;
        session.password = rest.get(..length).ok_or(ErrorKind::UnexpectedEof)?.to_vec();
        Ok(session)
    }

    fn send(&mut self, frame: &Frame) -> Result<()> {
        let mut bytes = (frame.0.len() as i32).to_be_bytes().to_vec();
        bytes.extend_from_slice(&frame.0);
        self.stream.write_all(&bytes)
    }

    fn receive(&mut self) -> Result<Vec<u8>> {
        let mut length = [0; 4];
        self.stream.read_exact(&mut length)?;
        let mut frame = vec![0; i32::from_be_bytes(length) as usize];
        self.stream.read_exact(&mut frame)?;
        Ok(frame)
    }

    /// Sends a request and returns what follows the answer's head.
    fn ask(&mut self, kind: i32, body: Frame) -> Answer<Vec<u8>> {
        self.n_requests += 1;
        let number = if kind == PING { -2 } else { self.n_requests };
        let mut request = Frame::default().int(number).int(kind);
        request.0.extend_from_slice(&body.0);
        self.send(&request)?;
        loop {
            let answer = self.receive()?;
            let mut rest = answer.as_slice();
            let of = i32::from_be_bytes(take(&mut rest)?);
            take::<8>(&mut rest)?;
            let refusal = i32::from_be_bytes(take(&mut rest)?);
            if of == number {
                let refused = Err(Refusal(refusal));
                return Ok(if refusal == 0 { Ok(rest.to_vec()) } else { refused });
            }
        }
    }

    /// Tells the server that the client lives.
    pub fn ping(&mut self) -> Result<()> {
        self.ask(PING, Frame::default()).map(|_| ())
    }

    /// Creates a node and returns its path.
    pub fn create(&mut self, path: &str, data: &str, kind: i32) -> Answer<String> {
        let body = Frame::default().bytes(path.as_bytes()).bytes(data.as_bytes());
        // Everybody may do everything.
        let body = body.int(1).int(31).bytes(b"world").bytes(b"anyone").int(kind);
        let answer = self.ask(CREATE, body)?;
        answer.map_or_else(|no| Ok(Err(no)), |path| take_text(&mut path.as_slice()).map(Ok))
    }

    pub fn delete(&mut self, path: &str) -> Answer<()> {
        let body = Frame::default().bytes(path.as_bytes()).int(-1);
        Ok(self.ask(DELETE, body)?.map(|_| ()))
    }

    /// The number of the transaction that created a node.
    pub fn czxid(&mut self, path: &str) -> Answer<i64> {
        let answer = self.ask(EXISTS, Frame::default().bytes(path.as_bytes()).flag(false))?;
        let number = |stat: Vec<u8>| take(&mut stat.as_slice()).map(i64::from_be_bytes).map(Ok);
        answer.map_or_else(|no| Ok(Err(no)), number)
    }

    pub fn children(&mut self, path: &str) -> Answer<Vec<String>> {
        let answer = self.ask(GET_CHILDREN, Frame::default().bytes(path.as_bytes()).flag(false))?;
        let Ok(list) = answer else { return Ok(Err(answer.unwrap_err())) };
        let mut rest = list.as_slice();
        let n = i32::from_be_bytes(take(&mut rest)?);
        (0..n).map(|_| take_text(&mut rest)).collect::<Result<_>>().map(Ok)
    }

    /// Writes; with `guard`, only if that node exists, in one transaction.
    pub fn set_data(&mut self, path: &str, data: &str, guard: Option<&str>) -> Answer<()> {
        let write = |frame: Frame| frame.bytes(path.as_bytes()).bytes(data.as_bytes()).int(-1);
        let Some(guard) = guard else {
            return Ok(self.ask(SET_DATA, write(Frame::default()))?.map(|_| ()));
        };
        let part = |frame: Frame, kind| frame.int(kind).flag(false).int(-1);
        let body = part(Frame::default(), CHECK).bytes(guard.as_bytes()).int(-1);
        let body = write(part(body, SET_DATA)).int(-1).flag(true).int(-1);
        let answer = self.ask(MULTI, body)?;
        // The parts' results follow; the first one's kind is -1 where the transaction failed.
        let failed = |parts: &Vec<u8>| parts.starts_with(&(-1_i32).to_be_bytes());
        Ok(answer.and_then(|parts| if failed(&parts) { Err(Refusal(-101)) } else { Ok(()) }))
    }

    /// Ends the session.
    pub fn close(&mut self) -> Result<()> {
        self.ask(CLOSE, Frame::default()).map(|_| ())
    }
}

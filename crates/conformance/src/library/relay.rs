//! A TCP relay between one client and the server, which injects network faults.
//!
//! A partition is real packet loss. A socket filter makes the kernel discard the packets that reach
//! the relay, so the sender's TCP stack retransmits them with its usual backoff.
//!
//! An *interception* loses or delays a single message. The relay cannot parse the protocol, so it
//! picks the next request that contains given bytes, or the next response after that request.

use std::io::{self, Read as _, Write as _};
use std::net::{Ipv4Addr, Shutdown, SocketAddr, TcpListener, TcpStream};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Mutex, MutexGuard};
use std::thread::{self, sleep};
use std::time::Duration;

use anyhow::Result;
use socket2::{SockFilter, SockRef};

/// The BPF instruction `ret #0`, which accepts no bytes of any packet.
const DROP_ALL: SockFilter = SockFilter::new(0x06, 0, 0, 0);
/// The maximum number of connections that wait to be accepted.
const BACKLOG: i32 = 128;
const BUFFER_BYTES: usize = 16 * 1024;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Direction {
    Request,
    Response,
}

/// A fault that affects the next matching request, or the response to it.
pub struct Interception {
    pub direction: Direction,
    /// Bytes that the request must contain.
    pub pattern: Vec<u8>,
    pub treatment: Treatment,
}

/// What happens to intercepted bytes.
#[derive(Clone, Copy)]
pub enum Treatment {
    /// They are forwarded after this delay.
    Delay(Duration),
    /// They are lost, and the connection delivers nothing more in that direction.
    Lose,
}

/// A relay for one client and one server. Dropping it closes all connections.
pub struct Relay {
    pub address: SocketAddr,
    state: Arc<State>,
}

/// The state that the relay shares with its threads.
struct State {
    listener: TcpListener,
    links: Mutex<Links>,
}

/// The open connections, and the faults that currently apply to them.
#[derive(Default)]
struct Links {
    /// The socket that receives each direction of each connection.
    sockets: Vec<(Direction, Arc<TcpStream>)>,
    /// The directions in which packets are discarded.
    partitioned: Vec<Direction>,
    /// The interception that is waiting for its request.
    interception: Option<Interception>,
}

impl Relay {
    /// Listens on `host` and forwards to the same port on 127.0.0.1. Keeping the port lets a driver
    /// redirect a server that advertises its own address, by overriding name resolution.
    pub fn start(host: Ipv4Addr, port: u16) -> Result<Self> {
        let address = SocketAddr::from((host, port));
        let listener = TcpListener::bind(address)?;
        let state = Arc::new(State { listener, links: Mutex::default() });
        let relay = Self { address, state };
        relay.listen()?;
        Ok(relay)
    }

    /// Accepts connections until [`Self::refuse_connections`] is called.
    pub fn listen(&self) -> Result<()> {
        SockRef::from(&self.state.listener).listen(BACKLOG)?;
        let acceptor = Arc::clone(&self.state);
        let port = self.address.port();
        thread::spawn(move || {
            for client in acceptor.listener.incoming().map_while(Result::ok) {
                // If the server is unreachable, the client sees its connection close.
                let _ = acceptor.connect(client, port);
            }
        });
        Ok(())
    }

    /// Refuses new connections, like the host of a server that is down.
    pub fn refuse_connections(&self) -> Result<()> {
        Ok(SockRef::from(&self.state.listener).shutdown(Shutdown::Both)?)
    }

    /// Discards all packets in the given directions, and none in the others.
    pub fn partition(&self, directions: &[Direction]) -> Result<()> {
        let mut links = self.state.links();
        links.partitioned = directions.to_vec();
        // A connection attempt is a packet in the direction of a request.
        set_filter(SockRef::from(&self.state.listener), directions.contains(&Direction::Request))?;
        Ok(links.apply_filters()?)
    }

    pub fn intercept(&self, interception: Interception) {
        self.state.links().interception = Some(interception);
    }

    /// Returns whether an interception is still waiting for its request.
    pub fn is_armed(&self) -> bool {
        self.state.links().interception.is_some()
    }
}

impl Drop for Relay {
    /// Ends the relay's threads.
    fn drop(&mut self) {
        // These calls fail if a socket is already shut down, which is the goal anyway.
        let _ = self.refuse_connections();
        for (_, socket) in &self.state.links().sockets {
            let _ = socket.shutdown(Shutdown::Both);
        }
    }
}

impl Links {
    fn apply_filters(&self) -> io::Result<()> {
        self.sockets.iter().try_for_each(|(direction, socket)| {
            set_filter(SockRef::from(&**socket), self.partitioned.contains(direction))
        })
    }
}

/// Attaches the filter that drops all packets, or detaches it if the socket has one.
fn set_filter(socket: SockRef<'_>, drops_packets: bool) -> io::Result<()> {
    if drops_packets {
        return socket.attach_filter(&[DROP_ALL]);
    }
    match socket.detach_filter() {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        result => result,
    }
}

impl State {
    fn links(&self) -> MutexGuard<'_, Links> {
        self.links.lock().expect("a relay thread panicked")
    }

    /// Connects to the server on behalf of `client`, and starts a thread for each direction.
    fn connect(self: &Arc<Self>, client: TcpStream, port: u16) -> io::Result<()> {
        let server = Arc::new(TcpStream::connect((Ipv4Addr::LOCALHOST, port))?);
        let client = Arc::new(client);
        client.set_nodelay(true)?;
        server.set_nodelay(true)?;

        let mut links = self.links();
        // The forwarding threads of a closed connection have dropped their references.
        links.sockets.retain(|(_, socket)| Arc::strong_count(socket) > 1);
        links.sockets.push((Direction::Request, Arc::clone(&client)));
        links.sockets.push((Direction::Response, Arc::clone(&server)));
        links.apply_filters()?;

        // The request thread sees the match, and tells the thread of the affected direction.
        let (for_requests, request_treatments) = channel();
        let (for_responses, response_treatments) = channel();
        thread::spawn({
            let state = Arc::clone(self);
            let client = Arc::clone(&client);
            let server = Arc::clone(&server);
            let inspect = move |bytes: &[u8]| state.inspect(bytes, &for_requests, &for_responses);
            move || forward(&client, &server, &request_treatments, inspect)
        });
        thread::spawn(move || forward(&server, &client, &response_treatments, |_| {}));
        Ok(())
    }

    /// Triggers the interception if `request` matches it.
    fn inspect(&self, request: &[u8], requests: &Sender<Treatment>, responses: &Sender<Treatment>) {
        let matches = |Interception { pattern, .. }: &mut Interception| {
            pattern.is_empty() || request.windows(pattern.len()).any(|window| window == pattern)
        };
        if let Some(interception) = self.links().interception.take_if(matches) {
            let sender = match interception.direction {
                Direction::Request => requests,
                Direction::Response => responses,
            };
            // Sending fails only if that direction is already closed.
            let _ = sender.send(interception.treatment);
        }
    }
}

/// Copies bytes until `from` closes. Shows each chunk to `inspect`, and then applies a pending
/// treatment to it, if there is one.
fn forward(
    mut from: &TcpStream,
    mut to: &TcpStream,
    treatments: &Receiver<Treatment>,
    inspect: impl Fn(&[u8]),
) {
    let mut buffer = [0; BUFFER_BYTES];
    while let Ok(length @ 1..) = from.read(&mut buffer) {
        inspect(&buffer[..length]);
        match treatments.try_recv() {
            Ok(Treatment::Delay(delay)) => sleep(delay),
            Ok(Treatment::Lose) => {
                // TCP cannot skip bytes, so everything after a lost message is lost too. An error
                // only means that the connection has ended.
                let _ = io::copy(&mut from, &mut io::sink());
                return;
            }
            // No treatment is pending.
            Err(_) => {}
        }
        if to.write_all(&buffer[..length]).is_err() {
            break;
        }
    }
    // Pass on the end of the stream, unless the peer has already gone.
    let _ = to.shutdown(Shutdown::Write);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn refuses_connections_until_it_listens_again() -> Result<()> {
        let server = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        let relay = Relay::start(Ipv4Addr::new(127, 0, 1, 2), server.local_addr()?.port())?;
        relay.refuse_connections()?;
        let error = TcpStream::connect(relay.address).err().map(|error| error.kind());
        assert_eq!(error, Some(io::ErrorKind::ConnectionRefused));
        relay.listen()?;
        let _client = TcpStream::connect(relay.address)?;
        server.accept()?;
        Ok(())
    }

    #[test]
    fn only_the_response_to_the_matching_request_is_lost() -> Result<()> {
        let server = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        let relay = Relay::start(Ipv4Addr::new(127, 0, 1, 1), server.local_addr()?.port())?;
        relay.intercept(Interception {
            direction: Direction::Response,
            pattern: b"renew".to_vec(),
            treatment: Treatment::Lose,
        });
        let mut client = TcpStream::connect(relay.address)?;
        let (mut connection, _) = server.accept()?;
        let mut buffer = [0; 5];

        client.write_all(b"hello")?;
        connection.read_exact(&mut buffer)?;
        connection.write_all(b"first")?;
        client.read_exact(&mut buffer)?;
        assert_eq!(&buffer, b"first");
        assert!(relay.is_armed());

        client.write_all(b"renew")?;
        connection.read_exact(&mut buffer)?;
        assert_eq!(&buffer, b"renew");
        connection.write_all(b"later")?;
        drop(connection);
        // Once both ends have closed, the relay has seen the response.
        client.shutdown(Shutdown::Write)?;
        while relay.state.links().sockets.iter().any(|(_, socket)| Arc::strong_count(socket) > 1) {
            thread::yield_now();
        }
        drop(relay);
        assert_eq!(client.read(&mut buffer)?, 0);
        Ok(())
    }
}

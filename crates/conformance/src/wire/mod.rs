//! As much of each server's protocol as a lock needs.

pub mod http;
pub mod jute;
pub mod postgres;
pub mod resp;

use std::io::{Error, Read as _, Result, Write as _};
use std::net::{SocketAddr, TcpStream};
use std::time::Duration;

/// How long a client waits for an answer. A frozen server is as good as none.
const PATIENCE: Duration = Duration::from_secs(1);

/// Connects, and gives up on later silence after [`PATIENCE`].
fn connect(address: &str) -> Result<TcpStream> {
    let address: SocketAddr = address.parse().map_err(Error::other)?;
    let stream = TcpStream::connect_timeout(&address, PATIENCE)?;
    stream.set_read_timeout(Some(PATIENCE))?;
    stream.set_nodelay(true)?;
    Ok(stream)
}

/// Tries each server, the one that answered last first.
pub fn any_of<T>(addresses: &mut [String], ask: impl Fn(&str) -> Result<T>) -> Result<T> {
    let mut failure = Error::other("no server");
    for place in 0..addresses.len() {
        match ask(&addresses[place]) {
            Ok(answer) => {
                addresses.swap(0, place);
                return Ok(answer);
            }
            Err(error) => failure = error,
        }
    }
    Err(failure)
}

/// Sends one of ZooKeeper's four-letter words and returns the answer.
pub fn four_letters(address: &str, word: &str) -> Result<String> {
    let mut stream = connect(address)?;
    stream.write_all(word.as_bytes())?;
    let mut answer = String::new();
    stream.read_to_string(&mut answer)?;
    Ok(answer)
}

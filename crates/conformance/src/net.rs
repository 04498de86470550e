//! Network helpers shared by the clients.

use std::time::Duration;

use anyhow::{Result, anyhow};
use serde_json::Value;
use ureq::{Agent, http::Request};

/// The timeout after which a client treats a server as unreachable.
pub const TIMEOUT: Duration = Duration::from_secs(1);

/// Sends a request to each server until one responds, and moves that server to the front.
pub fn with_failover<T>(addresses: &mut [String], send: impl Fn(&str) -> Result<T>) -> Result<T> {
    let mut result = Err(anyhow!("no server"));
    for index in 0..addresses.len() {
        result = send(&addresses[index]);
        if result.is_ok() {
            addresses.swap(0, index);
            break;
        }
    }
    result
}

/// The response to an HTTP request.
pub struct HttpResponse {
    pub status: u16,
    /// The body, or `null` if it is not JSON.
    pub body: Value,
}

/// Sends a request on a new connection. An error status is a response like any other.
pub fn http(address: &str, method: &str, path: &str, body: &str) -> Result<HttpResponse> {
    let config = Agent::config_builder().proxy(None).http_status_as_error(false);
    let agent = config.timeout_global(Some(TIMEOUT)).build().new_agent();

    let request = Request::builder().method(method).uri(format!("http://{address}{path}"));
    let mut response = if body.is_empty() {
        agent.run(request.body(())?)?
    } else {
        agent.run(request.body(body)?)?
    };

    let json = response.body_mut().read_to_string()?.parse().unwrap_or_default();
    Ok(HttpResponse { status: response.status().as_u16(), body: json })
}

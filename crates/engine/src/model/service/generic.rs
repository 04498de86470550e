//! The textbook lock service: a holder, an expiry and a counter. It does not model a real product.

use crate::model::service::lease::LeaseServer;
use crate::model::service::lease::faults::{
    ADMIN_RELEASE, DELETE_RECORD, EVICT, RESTART_WITHOUT_STATE,
};
use crate::model::service::lease::rules::Rules;
use crate::model::service::promises::{ComparedValue, Promises, Tokens};
use crate::model::service::timestamp::{COMPARED_BY, SERVER_CLOCK_SETTINGS, STAMPED_BY};
use crate::model::service::{ClusterSize, Description, Owner, Vocabulary};
use crate::sim::protocol::{ErrorNames, LeaseSettings, Transport, Ttl};
use crate::sim::time::Duration;

pub(super) const DESCRIPTION: Description = Description {
    keyword: "generic",
    name: "Generic",
    title: "generic lock service",
    server: None,
    description: "The service stores a holder, an expiry time and a counter. A lease expires when \
        the service's monotonic clock reaches that time, but nothing happens until the next \
        request. Each grant gets the next token. A holder that requests the lock again gets a new \
        grant with a new token. A renewal keeps the token, and is denied once the lease has \
        expired. If clients stamp or compare the expiry, it is a time of day on wall clocks \
        instead.",
    ttl: Ttl::After(Duration::from_seconds(10)),
    first_token: 1,
    needs_client_quorum: false,
    supports_lock_key: true,
    promises: |_| Promises::new(Tokens::Counter, ComparedValue::Grant),
    owner: Owner::Name,
    releases_on_disconnect: false,
    errors: ErrorNames::NONE,
    client_defaults: |ttl| {
        let mut lease = LeaseSettings::plain(ttl);
        lease.retry.transport = Transport::Datagram;
        lease
    },
    validate: |_| None,
    settings: &[STAMPED_BY, COMPARED_BY],
    faults: &[RESTART_WITHOUT_STATE, EVICT, ADMIN_RELEASE, DELETE_RECORD],
    nodes: ClusterSize::ONE,
    machine: || LeaseServer::machine(|settings| Rules::DEFAULT.with_timestamp(settings)),
    vocabulary: Vocabulary { server_clock_settings: SERVER_CLOCK_SETTINGS, ..Vocabulary::DEFAULT },
};

//! The textbook lock service: a holder, an expiry and a counter. It does not model a real product.

use crate::lease::record::{
    ADMIN_RELEASE, DELETE_RECORD, EVICT, RESTART_WITHOUT_STATE, Record, Rules,
};
use crate::lease::{CodeLine, CodeValue, Description, Owner};
use crate::protocol::{ErrorNames, LeaseSettings, Ttl};
use crate::time::Duration;

pub(super) const DESCRIPTION: Description = Description {
    word: "generic",
    name: "Generic",
    title: "generic lock service",
    server: None,
    about: "It has one holder, an expiry and a counter. A lease is over once the service's \
        monotonic clock shows its expiry, not before; nothing happens then until somebody asks. \
        Each grant takes the next token. A holder that asks again is granted again, with a new \
        token. A renewal keeps the token, and is refused once the lease is over.",
    ttl: Ttl::After(Duration::from_seconds(10)),
    first_token: 1,
    asks_all_nodes: false,
    guards_own_store: true,
    owner: Owner::Name,
    hears_of_crashes: false,
    errors: ErrorNames::NONE,
    usual_client: LeaseSettings::plain,
    objection: |_| None,
    settings: &[],
    faults: &[RESTART_WITHOUT_STATE, EVICT, ADMIN_RELEASE, DELETE_RECORD],
    nodes: (1, 1),
    acquire_code: &[
        CodeLine("fn acquire(client) {", None),
        CodeLine("    if held && now < expires { return Refused }", Some(CodeValue::HeldBy)),
        CodeLine("    token += 1; holder = client;", Some(CodeValue::Granted)),
        CodeLine("    expires = now + ttl;", Some(CodeValue::Expires)),
        CodeLine("    return Granted(token)", None),
        CodeLine("}", None),
    ],
    renew_code: &[
        CodeLine("fn renew(lease) {", None),
        CodeLine(
            "    if !held || lease != current { return Refused }",
            Some(CodeValue::RenewalRefused),
        ),
        CodeLine("    expires = now + ttl; return Renewed", Some(CodeValue::Expires)),
        CodeLine("}", None),
    ],
    machine: || Record::machine(|_| Rules::PLAIN),
};

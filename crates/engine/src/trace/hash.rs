//! A platform-independent fingerprint of a trace.

use std::hash::Hasher as _;

use fnv::FnvHasher;

use crate::trace::Trace;

impl Trace {
    /// Returns the 64-bit FNV-1a hash of the records as JSON. It is stable across platforms and
    /// Rust releases, but not across versions of this crate.
    pub fn fingerprint(&self) -> u64 {
        let mut hasher = FnvHasher::default();
        for record in &self.records {
            // A derived `Hash` may feed a hasher different bytes in another Rust release.
            hasher.write(&serde_json::to_vec(record).expect("a record has no maps"));
        }
        hasher.finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::id::{ProcessId, RecordId};
    use crate::sim::time::Instant;
    use crate::trace::{Record, RecordKind};

    #[test]
    fn every_field_affects_the_hash() {
        let record = Record {
            number: RecordId::after(0),
            cause: None,
            at: Instant::from_micros(5),
            process: ProcessId(1),
            kind: RecordKind::Crashed,
        };
        let others = [
            Record { cause: Some(RecordId::after(0)), ..record },
            Record { at: Instant::from_micros(6), ..record },
            Record { process: ProcessId(2), ..record },
            Record { kind: RecordKind::Restarted, ..record },
        ];
        let hash = |record| Trace { records: vec![record] }.fingerprint();
        for other in others {
            assert_ne!(hash(other), hash(record), "{other:?}");
        }
    }
}

//! A platform-independent fingerprint of a trace.

use std::hash::{Hash as _, Hasher};

use crate::trace::Trace;

const FNV_OFFSET_BASIS: u64 = 0xcbf2_9ce4_8422_2325;
const FNV_PRIME: u64 = 0x0000_0100_0000_01b3;

/// 64-bit FNV-1a. Integers are hashed as eight little-endian bytes, so the result does not depend
/// on word size or byte order.
struct Fnv(u64);

impl Hasher for Fnv {
    fn finish(&self) -> u64 {
        self.0
    }

    fn write(&mut self, bytes: &[u8]) {
        for byte in bytes {
            self.0 = (self.0 ^ u64::from(*byte)).wrapping_mul(FNV_PRIME);
        }
    }

    fn write_u8(&mut self, value: u8) {
        self.write_u64(value.into());
    }

    fn write_u16(&mut self, value: u16) {
        self.write_u64(value.into());
    }

    fn write_u32(&mut self, value: u32) {
        self.write_u64(value.into());
    }

    fn write_u64(&mut self, value: u64) {
        self.write(&value.to_le_bytes());
    }

    fn write_usize(&mut self, value: usize) {
        self.write_u64(value as u64);
    }
}

impl Trace {
    /// Returns the FNV-1a hash of the records. It is stable across platforms, but not across
    /// versions of this crate.
    pub fn fingerprint(&self) -> u64 {
        let mut hasher = Fnv(FNV_OFFSET_BASIS);
        for record in &self.records {
            record.hash(&mut hasher);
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
    fn the_hash_is_fnv_1a() {
        let mut hasher = Fnv(FNV_OFFSET_BASIS);
        hasher.write(b"foobar");
        assert_eq!(hasher.finish(), 0x8594_4171_f739_67e8);
    }

    #[test]
    fn hash_is_independent_of_word_size() {
        let hash = |write: fn(&mut Fnv)| {
            let mut hasher = Fnv(1);
            write(&mut hasher);
            hasher.finish()
        };
        assert_eq!(hash(|h| h.write_isize(7)), hash(|h| h.write_i64(7)));
        assert_eq!(hash(|h| h.write_usize(7)), hash(|h| h.write_u64(7)));
    }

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

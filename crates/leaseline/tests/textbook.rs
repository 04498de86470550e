//! The edges of the textbook's two rules.

use std::time::Duration;

use leaseline::textbook::{Denial, FencingToken, LockService, StaleToken, Storage};

const TTL: Duration = Duration::from_secs(10);

#[test]
fn a_lease_ends_exactly_at_its_expiry() {
    let mut lock = LockService::new(FencingToken(1));
    let token = lock.acquire("A", TTL, Duration::ZERO).unwrap();
    let expiry = TTL;

    let just_before = expiry - Duration::from_micros(1);
    assert_eq!(lock.acquire("B", TTL, just_before), Err(Denial::Held));
    assert_eq!(lock.renew(token, TTL, expiry), Err(Denial::Expired));
    assert_eq!(lock.acquire("B", TTL, expiry), Ok(FencingToken(2)));
    assert_eq!(lock.release(token, expiry), Err(Denial::NotHolder));
}

#[test]
fn a_lease_lasts_for_its_ttl_whatever_the_clock_reads() {
    let unix_time = Duration::from_micros(1_790_000_000_000_000);
    for ttl in [TTL, Duration::from_secs(u64::MAX)] {
        let mut lock = LockService::new(FencingToken(1));
        lock.acquire("A", ttl, unix_time).unwrap();
        assert_eq!(lock.acquire("B", ttl, unix_time), Err(Denial::Held));
    }
}

#[test]
#[should_panic = "the tokens have run out"]
fn a_token_is_never_repeated() {
    let _ = LockService::new(FencingToken(u64::MAX)).acquire("A", TTL, Duration::ZERO);
}

#[test]
fn a_fence_passes_an_equal_token_and_rejects_a_lower_one() {
    let mut storage = Storage::with_fencing();
    let highest = FencingToken(34);
    assert_eq!(storage.write(highest, "first"), Ok(()));
    assert_eq!(storage.write(highest, "second"), Ok(()));
    assert_eq!(storage.write(FencingToken(33), "late"), Err(StaleToken { highest }));
    assert_eq!(storage.data(), ["first", "second"]);
}

//! Stateless pseudorandom numbers, so that an extra draw never changes the results of other draws.

/// Returns output number `index`, counting from 0, of the SplitMix64 generator with this `seed`.
pub const fn splitmix64(seed: u64, index: u64) -> u64 {
    let mut state = seed.wrapping_add((index + 1).wrapping_mul(0x9e37_79b9_7f4a_7c15));
    state = (state ^ (state >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    state = (state ^ (state >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    state ^ (state >> 31)
}

/// Maps consecutive seeds to unrelated numbers. The default seed, 0, maps to itself.
pub(crate) const fn scramble_seed(seed: u64) -> u64 {
    splitmix64(seed, 0) ^ splitmix64(0, 0)
}

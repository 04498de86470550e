//! Stable sorting that keeps the page's download small.
//!
//! The standard sort is monomorphized for each element type and each closure, and every copy adds
//! about 4 kB to a WebAssembly module. There, [`SortCompact`] sorts indices with one shared copy
//! and then moves the elements. On other targets it calls the standard sort directly.

use std::cmp::Ordering;

/// Replacements for the slice methods `sort`, `sort_by` and `sort_by_key`, with the same results.
///
/// In WebAssembly they allocate, so the simulator's hot loops should use the standard methods.
pub trait SortCompact<T> {
    /// Sorts by a comparison. Equal elements keep their order.
    fn sort_compact_by(&mut self, compare: impl Fn(&T, &T) -> Ordering);

    /// Sorts by a key. Elements with equal keys keep their order.
    fn sort_compact_by_key<K: Ord>(&mut self, key: impl Fn(&T) -> K) {
        self.sort_compact_by(|one, other| key(one).cmp(&key(other)));
    }

    /// Sorts in ascending order. Equal elements keep their order.
    fn sort_compact(&mut self)
    where
        T: Ord,
    {
        self.sort_compact_by(T::cmp);
    }
}

impl<T> SortCompact<T> for [T] {
    fn sort_compact_by(&mut self, compare: impl Fn(&T, &T) -> Ordering) {
        if cfg!(target_arch = "wasm32") {
            sort_through_indices(self, compare);
        } else {
            self.sort_by(compare);
        }
    }
}

fn sort_through_indices<T>(items: &mut [T], compare: impl Fn(&T, &T) -> Ordering) {
    let order = sorted_indices(items.len(), &|one, other| compare(&items[one], &items[other]));
    permute(order, &mut |one, other| items.swap(one, other));
}

/// Sorts `0..len`. The trait object keeps this function from being generic.
fn sorted_indices(len: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut indices: Vec<usize> = (0..len).collect();
    indices.sort_by(|one, other| compare(*one, *other));
    indices
}

/// Brings the element at `order[i]` to position `i`, by following each cycle of the permutation.
fn permute(mut order: Vec<usize>, swap: &mut dyn FnMut(usize, usize)) {
    for start in 0..order.len() {
        let mut position = start;
        loop {
            // A finished position points to itself, so that its cycle is not followed again.
            let source = std::mem::replace(&mut order[position], position);
            if source == start {
                break;
            }
            swap(position, source);
            position = source;
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn sorting_through_indices_matches_the_standard_stable_sort(keys in vec(0..8_u8, 0..60)) {
            let mut actual: Vec<_> = keys.into_iter().enumerate().collect();
            let mut expected = actual.clone();
            sort_through_indices(&mut actual, |(_, one), (_, other)| one.cmp(other));
            expected.sort_by_key(|(_, key)| *key);
            prop_assert_eq!(actual, expected);
        }
    }
}

//! Cloning that reuses allocations.

/// Implements `Clone` with a field-by-field `clone_from`.
///
/// The derived `clone_from` drops the target's buffers, which is too slow for a search that
/// restores a snapshot before every run.
#[macro_export]
macro_rules! clone_in_place {
    ($name:ident $(<$param:ident>)? { $($field:ident),* $(,)? }) => {
        impl $(<$param: Copy>)? Clone for $name $(<$param>)? {
            fn clone(&self) -> Self {
                Self { $($field: Clone::clone(&self.$field)),* }
            }

            #[inline]
            fn clone_from(&mut self, other: &Self) {
                $(self.$field.clone_from(&other.$field);)*
            }
        }
    };
}
pub use clone_in_place;

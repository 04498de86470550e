//! Copies of what a run consists of, so that one beginning serves many runs.

/// Implements `Clone` so that `clone_from` keeps the memory that the copy has already. What is derived
/// throws it away, and a copy is made for each of a million runs.
macro_rules! clone_in_place {
    ($name:ident $(<$of:ident>)? { $($field:ident),* $(,)? }) => {
        impl $(<$of: Copy>)? Clone for $name $(<$of>)? {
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
pub(crate) use clone_in_place;

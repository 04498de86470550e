//! The unit in which a search is sliced and distributed.

/// A unit of work that is independent of the other tasks in its phase.
pub trait SearchTask: Send {
    /// Simulates about `records` more records. The time taken is roughly proportional.
    fn step(&mut self, records: u64);

    /// Returns whether the task has finished or used up its budget.
    fn is_done(&self) -> bool;

    /// Returns the number of schedules checked so far.
    fn schedules(&self) -> u64;
}

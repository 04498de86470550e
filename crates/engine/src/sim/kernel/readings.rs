//! Clock readings reconstructed from a trace.

use crate::sim::id::ProcessId;
use crate::sim::kernel::process::Process;
use crate::sim::kernel::{KernelRecord, KernelRecordKind, Readings, Setup};
use crate::sim::time::Instant;

/// Returns a process's clock readings after all records up to and including `at`.
///
/// This replays pauses and clock steps through the simulator's own clock code. An unknown process
/// reads zero.
pub fn readings_at<P, N>(
    setup: &Setup,
    records: &[KernelRecord<P, N>],
    process: ProcessId,
    at: Instant,
) -> Readings {
    let Some(process_setup) = setup.processes.get(process.index()) else {
        return Readings::default();
    };
    let mut clocks = Process::new(process_setup);
    let past_records = records.iter().take_while(|record| record.at <= at);
    for record in past_records.filter(|record| record.process == process) {
        match record.kind {
            KernelRecordKind::PauseStarted { pause, .. } => {
                if let Some(pause) = setup.pauses.get(usize::from(pause)) {
                    clocks.pause(record.at, pause);
                }
            }
            KernelRecordKind::Crashed => clocks.end_own_pauses(record.at),
            KernelRecordKind::ClockStepped { by } => clocks.wall_offset += by.micros(),
            _ => {}
        }
    }
    clocks.readings(at)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::id::RecordId;
    use crate::sim::kernel::{PauseSetup, ProcessSetup, Thread};
    use crate::sim::time::{Duration, LocalTime, Offset};

    const fn seconds(n: u64) -> Instant {
        Instant::from_micros(n * 1_000_000)
    }

    #[test]
    fn replays_suspensions_and_clock_steps() {
        let suspend = PauseSetup {
            process: ProcessId(0),
            at: Some(seconds(2)),
            duration: Duration::from_seconds(3),
            scope: Thread::Any,
            stops_clock: true,
            survives_crash: true,
            slices: None,
        };
        let setup = Setup {
            processes: vec![ProcessSetup { rate_ppm: 100_000, ..ProcessSetup::default() }],
            pauses: vec![suspend],
            ..Setup::default()
        };
        let record = |n, at, kind: KernelRecordKind<(), ()>| KernelRecord {
            number: RecordId::after(n),
            cause: None,
            at,
            process: ProcessId(0),
            kind,
        };
        let records = [
            record(0, seconds(2), KernelRecordKind::PauseStarted { pause: 0, until: seconds(5) }),
            record(
                1,
                seconds(8),
                KernelRecordKind::ClockStepped { by: Offset::from_micros(-500_000) },
            ),
        ];
        let readings_after = |n| readings_at(&setup, &records, ProcessId(0), seconds(n));
        let millis = |monotonic: i64, wall: i64| Readings {
            monotonic: LocalTime::from_micros(monotonic * 1000),
            wall: LocalTime::from_micros(wall * 1000),
        };
        assert_eq!(readings_after(1), millis(1100, 1100), "both clocks are 10% fast");
        assert_eq!(readings_after(4), millis(2200, 4400), "the monotonic clock is stopped");
        assert_eq!(readings_after(7), millis(4400, 7700));
        assert_eq!(readings_after(10), millis(7700, 10_500), "the wall clock was set back");
    }
}

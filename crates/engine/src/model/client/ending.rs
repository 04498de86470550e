//! Orderly ends of the program: an `exit` step and a clean shutdown.
//!
//! The client may release the lock first. That release runs like a release step, with the same
//! checks, timeouts and retries.

use crate::model::client::Client;
use crate::model::client::context::Context;
use crate::model::client::program::{Ending, Phase};
use crate::sim::kernel::{Effect, Thread};
use crate::sim::protocol::{AutoRelease, BeliefEnd, ExitCause, Note, Payload};

impl Client {
    /// Stops the work. A release in progress continues, but any other request is abandoned.
    pub(super) fn start_shutdown(&mut self, cx: &mut Context<'_>) {
        if self.program.phase() == Phase::Ending(Ending::Shutdown) {
            return;
        }

        cx.note(Note::ShutdownStarted);
        if self.program.is_acquiring(cx) {
            self.acquisition.withdraw(cx, &mut self.program);
        }
        let may_be_queued = self.renewal.stop_reacquiring();
        if may_be_queued {
            self.send_event(cx, Thread::Worker, Payload::Withdraw { identity: cx.identity });
        }
        if !self.program.is_releasing(cx) {
            self.cancel_step(cx);
        }
        self.program.start_ending(Ending::Shutdown);
    }

    /// Starts the final release if one is due, and ends the program once no release is in progress.
    pub(super) fn continue_ending(&mut self, cx: &mut Context<'_>, ending: Ending) {
        let should_release = match ending {
            Ending::Shutdown => cx.settings.behavior.releases_at_shutdown,
            Ending::ExitStep => cx.lease().ownership.auto_release == AutoRelease::OnStop,
        };
        // A reentrant lock needs one release for each hold. Each release either drops a hold or
        // waits for a response, which ends the loop.
        while should_release && self.lease.is_believed() && !self.program.is_busy() {
            let name = self.next_auto_release_name(cx);
            self.program.start_final_release(name);
            self.release(cx);
        }
        if self.program.is_busy() {
            return;
        }

        // An `exit` step ends only the program. A shutdown also takes the process down.
        match ending {
            Ending::ExitStep => self.exit(cx, ExitCause::Step),
            Ending::Shutdown => {
                self.lease.end_belief(cx, BeliefEnd::Exited);
                self.program.exit(cx, ExitCause::Shutdown);
                self.forget_process();
                cx.out.push(Effect::Exit);
            }
        }
    }
}

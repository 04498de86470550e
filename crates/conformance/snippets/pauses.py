"""Tests a snippet by pausing its client before each line while a rival takes over."""

import sys
from concurrent.futures import Future
from itertools import count
from threading import Event, Thread

# A client that makes no progress for this many seconds is blocked by the paused client.
TIMEOUT = 20


class Paused:
    """Runs a function until it has executed `lines` lines of the main program, or has returned."""

    def __init__(self, function, lines):
        self.lines = lines
        self.stopped, self.resumed, self.result = Event(), Event(), Future()
        Thread(target=self._run, args=[function], daemon=True).start()
        assert self.stopped.wait(TIMEOUT), "a paused client blocks its successor"
        self.ran_to_end = self.result.done()

    def finish(self):
        """Resumes the function and returns its result."""
        self.resumed.set()
        return self.result.result(TIMEOUT)

    def _run(self, function):
        sys.settrace(self._trace)
        try:
            self.result.set_result(function())
        except Exception as error:
            self.result.set_exception(error)
        self.stopped.set()

    def _trace(self, frame, event, _):
        if frame.f_globals.get("__name__") != "__main__":
            return None
        if event == "line":
            if self.lines == 0:
                self.stopped.set()
                self.resumed.wait()
            self.lines -= 1
        return self._trace


def races(reset, first, second):
    """Yields the results of two clients for every pair of lines at which they can be paused.
    The first client starts first and resumes first."""
    for first_lines in count():
        for second_lines in count():
            reset()
            old, new = Paused(first, first_lines), Paused(second, second_lines)
            yield old.finish(), new.finish()
            if new.ran_to_end:
                break
        if old.ran_to_end:
            return


def check_tokens(first, second, expire):
    """Checks that a client whose lock expires during a pause never outranks its successor.
    `first` and `second` return a token or None, and `expire` frees the lock."""
    for lines in count():
        old = Paused(first, lines)
        expire()
        new_token = Paused(second, 0).finish()
        old_token = old.finish()
        expire()
        assert new_token is not None, "the successor was denied"
        assert old_token is None or old_token < new_token, (lines, old_token, new_token)
        if old.ran_to_end:
            return


def check_updates(reset, first, second, read):
    """Checks that no update is lost. `first` appends "a" to the data, and its successor `second`
    appends "b". Both return whether their write was applied."""
    for old_wrote, new_wrote in races(reset, first, second):
        assert new_wrote, "the successor's write was rejected"
        assert read() == ("ab" if old_wrote else "b"), (old_wrote, read())

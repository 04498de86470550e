"""The loops that a program needs around an SDK that neither waits for a lease nor renews it."""

import os
import threading
import time

from driver import report, seconds, settings


class PollingClient:
    """A subclass provides `try_acquire()` and `renew()`, which return the reason for a denial or
    None, and `give_back()`."""

    token = None

    def __init__(self, retry_every, renew_every):
        self.retry_every = retry_every
        self.renew_every = seconds("renew_every", renew_every)
        self.is_released = threading.Event()

    def acquire(self, waits):
        while True:
            next_attempt = time.monotonic() + self.retry_every
            denial = self.try_acquire()
            if denial is None:
                break
            if not waits:
                return f"denied # {denial}"
            time.sleep(max(next_attempt - time.monotonic(), 0))
        self.is_released.set()
        self.is_released = threading.Event()
        if self.renew_every:
            threading.Thread(target=self.keep_alive, args=[self.is_released], daemon=True).start()
        return "granted" if self.token is None else f"granted {self.token}"

    def keep_alive(self, is_released):
        while not is_released.wait(self.renew_every):
            if denial := self.renew():
                report(f"event lost # {denial}")
                return self.on_loss()

    def on_loss(self):
        if settings.get("on_loss") != "ignore":
            os._exit(0)

    def release(self):
        self.is_released.set()
        self.give_back()

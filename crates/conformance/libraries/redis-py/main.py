"""The driver for redis-py's `Lock`."""

from contextlib import suppress

import redis

import driver
from driver import seconds, settings

WRITE_IF_OWNER = """if redis.call('GET', KEYS[1]) == ARGV[1] then
    return redis.call('SET', KEYS[2], ARGV[2]) end"""


class Client:
    token = None

    def __init__(self):
        self.redis = redis.Redis.from_url(f"redis://{settings['address']}")
        self.redis.ping()
        self.lock = self.redis.lock(settings["lock"], timeout=seconds("timeout", None))

    def acquire(self, waits):
        token = settings["identity"] if settings.get("acquire_token") == "fixed" else None
        try:
            return "granted" if self.lock.acquire(blocking=waits, token=token) else "denied"
        except redis.RedisError as error:
            return f"denied # {type(error).__name__}"

    def is_held(self):
        return self.lock.owned()

    def release(self):
        with suppress(redis.exceptions.LockNotOwnedError):
            self.lock.release()

    def write_guarded(self, value, sends_token):
        keys = [self.lock.name, f"data:{self.lock.name}"]
        is_written = self.redis.eval(WRITE_IF_OWNER, 2, *keys, self.lock.local.token, value)
        return "accepted" if is_written else "rejected"

    def inject(self, fault):
        assert fault == "evict", fault
        self.redis.delete(self.lock.name)


driver.serve(Client())

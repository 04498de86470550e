"""The driver for a lock file that boto3 creates with conditional writes."""

import json
import uuid
from email.utils import parsedate_to_datetime

from botocore.exceptions import ClientError

import aws
import driver
from driver import seconds, settings
from polling import PollingClient

s3 = aws.client("s3")
LOCK = {"Bucket": "leaseline", "Key": f"{settings['lock']}.lock"}
STATE = {"Bucket": "leaseline", "Key": settings["lock"]}
HAS_EPOCH = settings.get("epoch") == "yes"


# snippet: Take the lock
def create_lock(lock, body):
    """Returns the ETag to pass as IfMatch when deleting the file.
    `body` must contain a nonce, because the same bytes have the same ETag."""
    try:
        return s3.put_object(**lock, Body=body, IfNoneMatch="*")["ETag"]
    except ClientError:
        # After a lost response, the SDK's retry fails on our own file.
        file = s3.get_object(**lock)
        if file["Body"].read() != body:
            raise
        return file["ETag"]
# end


# snippet: Compare the data's own ETag
def replace(state, etag, body):
    """Returns False if the object has changed since get_object returned `etag`."""
    try:
        s3.put_object(**state, Body=body, IfMatch=etag)
        return True
    except ClientError as error:
        if error.response["Error"]["Code"] != "PreconditionFailed":
            raise
        return False
# end


def contents(epoch, owner=settings["identity"]):
    # Without a nonce, the ETag identifies only the owner.
    nonce = None if settings.get("release_checks") == "owner" else uuid.uuid4().hex
    return json.dumps({"owner": owner, "epoch": epoch, "nonce": nonce}).encode()


def denial(operation):
    """Returns the result of `operation`, or the error code if the lock file is not as expected."""
    try:
        return operation()
    except ClientError as error:
        if aws.error_code(error) not in ("PreconditionFailed", "NoSuchKey"):
            raise
        return aws.error_code(error)


class Client(PollingClient):
    def __init__(self):
        super().__init__(retry_every=0.5, renew_every=None)
        self.ttl = seconds("ttl", None)
        s3.put_object(**STATE, Body=b"")

    def try_acquire(self):
        reason = denial(self.create)
        if reason and (self.ttl or HAS_EPOCH):
            reason = denial(self.take_over)
        self.token = self.epoch if HAS_EPOCH and not reason else None
        return reason

    def create(self):
        if settings.get("unknown_acquire") == "adopt":
            self.etag = create_lock(LOCK, contents(1))
        else:
            self.etag = s3.put_object(**LOCK, Body=contents(1), IfNoneMatch="*")["ETag"]
        self.epoch = 1

    def take_over(self):
        file = s3.get_object(**LOCK)
        old = json.load(file["Body"])
        now = parsedate_to_datetime(file["ResponseMetadata"]["HTTPHeaders"]["date"])
        is_expired = self.ttl and (now - file["LastModified"]).total_seconds() >= self.ttl
        if old["owner"] and not is_expired:
            return "held"
        self.rewrite(file["ETag"], contents(old["epoch"] + 1))
        self.epoch = old["epoch"] + 1

    def rewrite(self, etag, body):
        self.etag = s3.put_object(**LOCK, Body=body, IfMatch=etag)["ETag"]

    def renew(self):
        return denial(lambda: self.rewrite(self.etag, contents(self.epoch)))

    def give_back(self):
        if HAS_EPOCH:
            denial(lambda: self.rewrite(self.etag, contents(self.epoch, owner=None)))
        else:
            denial(lambda: s3.delete_object(**LOCK, IfMatch=self.etag))

    def read(self):
        self.state_etag = s3.get_object(**STATE)["ETag"]

    def write_guarded(self, value, sends_token):
        return "accepted" if replace(STATE, self.state_etag, value) else "rejected"

    def inject(self, fault):
        assert fault == "delete-record", fault
        s3.delete_object(**LOCK)


driver.serve(Client())

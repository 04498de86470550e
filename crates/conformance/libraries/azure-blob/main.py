"""The driver for blob leases in azure-storage-blob."""

import os
import uuid
from contextlib import suppress

from azure.core.exceptions import HttpResponseError, ResourceExistsError
from azure.storage.blob import BlobLeaseClient, ContainerClient

import driver
from driver import seconds, settings
from polling import PollingClient


# snippet: Check it in Azure Blob itself
def write(blob, lease, body):
    """Returns False if the lease is lost. Get each lease from blob.acquire_lease(),
    which makes a new id, and call lease.renew() yourself: the SDK does not."""
    try:
        blob.upload_blob(body, overwrite=True, lease=lease)
        return True
    except HttpResponseError as error:
        if error.status_code != 412:
            raise
        return False
# end


def conflict(operation, *arguments):
    """Returns the error code if a lease operation is denied."""
    try:
        operation(*arguments)
    except HttpResponseError as error:
        if error.status_code != 409:
            raise
        return error.response.headers["x-ms-error-code"]


class Client(PollingClient):
    def __init__(self):
        super().__init__(retry_every=0.5, renew_every=seconds("renew", None))
        credential = {"account_name": "leaseline", "account_key": os.environ["ACCOUNT_KEY"]}
        container = ContainerClient(f"http://{settings['address']}/leaseline", "reports", credential)
        self.blob = container.get_blob_client(settings["lock"])
        with suppress(ResourceExistsError):
            container.create_container()
        with suppress(ResourceExistsError):
            self.blob.upload_blob(b"")
        self.lease = BlobLeaseClient(self.blob, str(uuid.uuid5(uuid.NAMESPACE_OID, settings["identity"])))

    def try_acquire(self):
        return conflict(self.lease.acquire, int(seconds("lease_duration", None) or -1))

    def renew(self):
        return conflict(self.lease.renew)

    def give_back(self):
        conflict(self.lease.release)

    def write_guarded(self, value, sends_token):
        return "accepted" if write(self.blob, self.lease if sends_token else None, value) else "rejected"

    def inject(self, fault):
        assert fault == "break-lease", fault
        self.lease.break_lease()


driver.serve(Client())

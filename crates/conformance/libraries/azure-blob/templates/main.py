import os
import sys
import time
from unittest import mock

import requests
from azure.core.exceptions import HttpResponseError
from azure.storage.blob import ContainerClient

connection_string = (
    f"BlobEndpoint=http://{sys.argv[1]}/leaseline;AccountName=leaseline;AccountKey={os.environ['ACCOUNT_KEY']}")
container = ContainerClient.from_connection_string(connection_string, "locks")
container.create_container()
observer = container.upload_blob("report", b"")
# The template must wait for this lease to end.
observer.acquire_lease().break_lease(lease_break_period=2)
# The server does not report the duration of a lease, so this records the requests.
send = mock.patch.object(requests.Session, "request", autospec=True, side_effect=requests.Session.request).start()


def run_job(lease):
    request = send.call_args_list[0].kwargs
    print("lease duration", request["headers"]["x-ms-lease-duration"])
    print("read timeout", request["timeout"][1])
    print("retries", blob._config.retry_policy.total_retries)
    time.sleep(17)
    print("after 17 s:", observer.get_blob_properties().lease.state)
    # with: lock-key
    write(b"new")
    print("holder writes True")
    lease.break_lease(lease_break_period=0)
    try:
        write(b"old")
    except HttpResponseError as error:
        print("former holder gets", error.status_code)
    # end


# template: Take the lease
print("after the job:", observer.get_blob_properties().lease.state)

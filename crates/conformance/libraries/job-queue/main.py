"""The driver for one job in a queue, through boto3."""

from botocore.exceptions import ClientError

import aws
import driver
from driver import seconds, settings
from polling import PollingClient

sqs = aws.client("sqs")


# snippet: Extend the timeout, then acknowledge
def receive(queue):
    """Returns a job or None. The job stays hidden for the queue's timeout, 30 s by default."""
    return next(iter(sqs.receive_message(QueueUrl=queue).get("Messages", [])), None)

def extend(queue, job):
    """Call this every 10 s while working: the SDK does not."""
    sqs.change_message_visibility(
        QueueUrl=queue, ReceiptHandle=job["ReceiptHandle"], VisibilityTimeout=30)

def acknowledge(queue, job):
    """Another worker may have run the job too, so its effects need idempotency keys."""
    sqs.delete_message(QueueUrl=queue, ReceiptHandle=job["ReceiptHandle"])
# end


class Client(PollingClient):
    def __init__(self):
        super().__init__(retry_every=1, renew_every=seconds("ChangeMessageVisibility", None))
        self.queue = sqs.create_queue(QueueName=settings["lock"])["QueueUrl"]
        if settings["identity"] == "A":
            sqs.send_message(QueueUrl=self.queue, MessageBody="job")

    def try_acquire(self):
        if not (job := receive(self.queue)):
            return "no messages"
        self.job = job

    def renew(self):
        return self.call(extend)

    def give_back(self):
        self.call(acknowledge)

    def call(self, operation):
        try:
            operation(self.queue, self.job)
        except ClientError as error:
            return aws.error_code(error)

    def on_loss(self):
        """A failed extension does not interrupt the handler."""


driver.serve(Client())

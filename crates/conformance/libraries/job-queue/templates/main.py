import time

import boto3

rival = boto3.client("sqs")
# With the queue's own timeout, a received message would not be hidden at all.
url = rival.create_queue(QueueName="report", Attributes={"VisibilityTimeout": "0"})["QueueUrl"]
rival.send_message(QueueUrl=url, MessageBody="job")
timeouts = set()
boto3.DEFAULT_SESSION.events.register(
    "provide-client-params.sqs", lambda params, **_: timeouts.add(params.get("VisibilityTimeout")))


def run_job(message):
    time.sleep(4)
    print("hidden after 4 s", not rival.receive_message(QueueUrl=url).get("Messages"))


# template: Receive the job
print("timeouts sent", *timeouts - {None})
print("read timeout", sqs.meta.config.read_timeout)
names = ["ApproximateNumberOfMessages", "ApproximateNumberOfMessagesNotVisible"]
counts = rival.get_queue_attributes(QueueUrl=url, AttributeNames=names)["Attributes"]
print("messages left", sum(int(counts[name]) for name in names))

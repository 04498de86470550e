"""A boto3 client for a local server, which accepts any key unless its suite has set one."""

import os
import secrets

import boto3

from driver import settings


def client(service):
    key = os.environ.get("SERVER_KEY", secrets.token_hex())
    return boto3.client(
        service, endpoint_url=f"http://{settings['address']}", region_name="us-east-1",
        aws_access_key_id="leaseline", aws_secret_access_key=key)


def error_code(error):
    return error.response["Error"]["Code"]

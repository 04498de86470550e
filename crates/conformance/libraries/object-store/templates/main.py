import json
import os
import subprocess
import sys
from pathlib import Path

import boto3

BACKEND = """
# template: Configure the backend
"""

endpoint = f"http://{sys.argv[1]}"
os.chdir(Path(__file__).parent)
Path("main.tf").write_text(BACKEND)
Path("local.tfbackend").write_text(f"""
    endpoints = {{ s3 = "{endpoint}" }}
    use_path_style = true
    skip_credentials_validation = true
    skip_requesting_account_id = true
    """)
s3 = boto3.client("s3", endpoint_url=endpoint, region_name="us-east-1")
s3.create_bucket(Bucket="example-state")


def terraform(*arguments):
    """Returns the first line of the error, if there is one."""
    # Terraform would otherwise look online for a newer version.
    result = subprocess.run(["terraform", *arguments, "-no-color", "-input=false"], text=True,
                            capture_output=True, env={**os.environ, "CHECKPOINT_DISABLE": "1"})
    print(result.stderr, file=sys.stderr)
    if result.returncode == 0:
        return "ok"
    return next(line for line in result.stderr.splitlines() if line.startswith("Error:"))


print("init:", terraform("init", "-backend-config=local.tfbackend"))
print("max_retries", json.loads(Path(".terraform/terraform.tfstate").read_text())["backend"]["config"]["max_retries"])
print("plan:", terraform("plan"))
s3.put_object(Bucket="example-state", Key="report.tflock", Body=b'{"ID": "rival"}')
print("plan while locked:", terraform("plan"))

"""s3_client.py URL: stores and fetches objects with boto3's defaults. Over HTTPS, it uploads them without a length."""

import io
import json
import random
import sys
import uuid

import boto3

MIB = 1024 * 1024


def client(service, key="none", secret="none"):
    return boto3.client(
        service,
        "us-east-1",
        verify=False,
        endpoint_url=sys.argv[1],
        aws_access_key_id=key,
        aws_secret_access_key=secret,
    )


# The server admits three calls without a user, and then verifies each signature, which covers Host.
iam = client("iam")
iam.create_user(UserName="alice")
policy = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "s3:*", "Resource": "*"}]}
iam.put_user_policy(UserName="alice", PolicyName="all", PolicyDocument=json.dumps(policy))
access = iam.create_access_key(UserName="alice")["AccessKey"]

s3, bucket = client("s3", access["AccessKeyId"], access["SecretAccessKey"]), str(uuid.uuid4())
s3.create_bucket(Bucket=bucket)
for size in 0, 200_000, 20 * MIB:  # the last is sent in concurrent parts of 8 MiB
    sent, received = random.Random(size).randbytes(size), io.BytesIO()
    s3.upload_fileobj(io.BytesIO(sent), bucket, f"files/{size}")
    s3.download_fileobj(bucket, f"files/{size}", received)
    assert received.getvalue() == sent, size

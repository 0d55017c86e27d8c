"""The subcommands of `tern backup` that need no machine, and the habits of real buckets."""

import json
import os
import subprocess

import pytest

from cluster import ROOT, Cluster, tern_binary
from memory_bucket import MemoryBucket
from polling import eventually

pytestmark = pytest.mark.tern

PASSPHRASE = "--passphrase-file=passphrase"


@pytest.fixture
def tern(tmp_path):
    (tmp_path / "passphrase").write_text("correct horse")

    def run(*words, **environment):
        command = [os.path.abspath(tern_binary()), *words]
        return subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True)

    return run


@pytest.fixture
def bucket(tmp_path):
    with MemoryBucket(tmp_path) as bucket:
        yield bucket


@pytest.mark.parametrize("words", ["ls", "lsit", "verfy", "STATUS", "--output json list"])
def test_a_word_that_looks_like_a_subcommand_names_no_file(tern, words):
    done = tern("backup", *words.split())

    assert done.returncode == 64 and f"write ./{words.split()[-1]}" in done.stderr


def test_a_drill_takes_a_moment_as_date_prints_it_and_leaves_nothing(tern, tmp_path):
    url = f"file://{ROOT}/Tests/Compatibility/formats/archive-1"
    flags = [PASSPHRASE, "--work-dir=.", "--output=json", "--to=Fri Jan 15 16:00:01.5 CST 2027"]

    done = tern("backup", "verify", url, *flags, TZ="CST-8")

    assert done.returncode == 0, done.stderr
    assert json.loads(done.stdout).items() >= {"revision": 7, "keys": 3}.items()
    assert [path.name for path in tmp_path.iterdir()] == ["passphrase"]


def test_a_profile_is_sent_without_its_comments(tern, bucket):
    keys = "aws_access_key_id = a\naws_secret_access_key = b\n"
    bucket.credentials.write_text(
        f"[default]\n{keys}[work]\n{keys}; aws_session_token = old\naws_session_token = new # until May\n"
    )
    bucket.token = "new"
    command = ["backup", "list", "s3://bucket", *bucket.flags]

    assert (
        tern(*command, "--s3-profile=work").returncode == tern(*command, AWS_PROFILE="work").returncode == 0
    )
    assert "--s3-credentials-file" in tern(*command).stderr


def test_a_redirect_names_the_buckets_region(tern, bucket):
    bucket.region = "eu-west-1"
    command = ["backup", "list", "s3://bucket", *bucket.flags]

    assert "Pass --s3-region eu-west-1" in tern(*command).stderr
    assert tern(*command, "--s3-region=eu-west-1").returncode == 0


def test_a_bucket_with_object_lock_takes_backups_through_a_renewal_of_the_token(bucket):
    keys = bucket.credentials.read_text()

    def renew(token):
        bucket.credentials.write_text(f"{keys}AWS_SESSION_TOKEN={token}\n")
        bucket.token = token

    renew("first")
    with Cluster(size=1, config='[limits]\nlog-segment-bytes = "8MiB"') as cluster:
        (cluster.directory / "passphrase").write_text("correct horse")
        command = [cluster.binary, "snapshot", "archive", "s3://bucket", *bucket.flags, PASSPHRASE]
        with subprocess.Popen([*command, "--every=1s"], cwd=cluster.directory) as archiver:
            try:
                eventually(bucket.backups, 120)

                renew("second")

                # One upload may have begun with the first token.
                count = len(bucket.backups()) + 2
                eventually(lambda: len(bucket.backups()) >= count, 120)
            finally:
                archiver.kill()

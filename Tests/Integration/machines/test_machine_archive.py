"""`tern backup --schedule` and `tern init --restore URL`, with SeaweedFS on the hosts' switch."""

import contextlib
import datetime
import json
import subprocess
import time

import pytest

from machine_cluster import ADMIN_KUBECONFIG, ETCDCTL, MachineCluster
from namespace_hosts import network_of
from object_store import SECRET_KEY, WEED, SeaweedFS
from polling import eventually

pytestmark = [
    pytest.mark.real_nodes,
    pytest.mark.slow,
    pytest.mark.timeout(1800),
    pytest.mark.skipif(not WEED.exists(), reason="needs SeaweedFS, which scripts/setup installs"),
]

ENCRYPTION = "/var/lib/tern/encryption.yaml"
WRITER = f"""
    for n in $(seq 100000); do
      if kubectl --kubeconfig {ADMIN_KUBECONFIG} create configmap w$n; then
        echo w$n $(date +%s.%N) >>written
      fi
    done >/dev/null 2>&1
"""


def finding(cluster):
    report = json.loads(
        cluster.hosts.run(cluster.masters[:1], "tern doctor --output json 2>doctor.log || true")
    )
    return "".join(
        f"{each['severity']}: {each['problem']}" for each in report["findings"] if each["check"] == "archive"
    )


def test_a_cluster_that_loses_all_masters_under_writes_is_restored_to_its_end_and_to_before_a_deletion(
    tmp_path, monkeypatch
):
    monkeypatch.setenv("NO_PROXY", "*")
    with MachineCluster(masters=3) as cluster, contextlib.ExitStack() as stack:
        hosts = cluster.hosts
        with network_of(hosts.switch.pid):
            bucket = stack.enter_context(SeaweedFS(tmp_path / "seaweedfs", "10.0.0.1"))
        location = f"s3://bucket/cluster --s3-endpoint {bucket.endpoint} --s3-credentials-file credentials"
        flags = f"{location} --passphrase-file passphrase"

        def run_with_secrets(host, script):
            (hosts.directory / host / "home/credentials").write_text(bucket.credentials.read_text())
            (hosts.directory / host / "home/passphrase").write_text("correct horse")
            return hosts.run([host], script, timeout=900)

        def periods():
            return json.loads(
                run_with_secrets(cluster.masters[0], f"tern snapshot list {location} --output json")
            )["periods"]

        def archive_for(seconds):
            end = time.time() + seconds
            eventually(
                lambda: datetime.datetime.fromisoformat(periods()[-1]["to"]).timestamp() > end,
                180,
                interval=1,
            )

        def restore_on(host, extra=""):
            for master in list(cluster.masters):
                cluster.destroy(master)
            cluster.add_host(host)
            run_with_secrets(host, f"tern init --restore {flags} {extra}")
            cluster.masters.append(host)

        run_with_secrets("master-1", f"tern backup --schedule {flags}; tern snapshot save snapshot")
        assert SECRET_KEY[-8:].encode() not in (hosts.directory / "master-1/home/snapshot").read_bytes()
        assert "status 404" in cluster.refusal(
            "master-1", f"tern backup --schedule {flags.replace('//bucket', '//none')}"
        )
        eventually(lambda: finding(cluster).startswith("ok"), 180, lambda: finding(cluster), interval=2)
        writer = hosts.start("master-1", WRITER)
        stack.callback(writer.wait)
        stack.callback(writer.kill)
        hosts.run(cluster.masters, f"printf '\\n# edited after the full backup\\n' >>{ENCRYPTION}")
        cluster.kubectl("create namespace shop")
        cluster.kubectl("--namespace shop create secret generic kept --from-literal word=swordfish")
        archive_for(3)
        moment = datetime.datetime.now(datetime.UTC).isoformat()
        cluster.kubectl("delete namespace shop")
        archive_for(15)
        written, end = hosts.run(["master-1"], "cat written").splitlines(), time.time()

        restore_on("master-4")

        due = {f"configmap/{name}" for name, at in map(str.split, written) if float(at) < end - 10}
        assert due and due <= set(cluster.kubectl("get configmaps --output name").split())
        assert "shop" not in cluster.kubectl("get namespaces")
        assert "edited after the full backup" in hosts.run(["master-4"], f"cat {ENCRYPTION}")
        assert "no longer scheduled" in finding(cluster)
        run_with_secrets("master-4", f"tern backup --schedule {flags}")
        eventually(lambda: len({each["timeline"] for each in periods()}) == 2, 180, interval=1)
        hosts.run(["master-4"], "tern backup --unschedule")
        assert finding(cluster) == ""

        restore_on("master-5", f"--to {moment}")

        assert "edited after the full backup" in hosts.run(["master-5"], f"cat {ENCRYPTION}")
        assert (
            cluster.kubectl("--namespace shop get secret kept --template '{{.data.word | base64decode}}'")
            == "swordfish"
        )


def test_an_archiver_that_hangs_is_replaced_and_unschedule_waits_for_one_that_is_slow(tmp_path):
    with MachineCluster(masters=1, floating=False) as cluster:
        hosts, pid_file = cluster.hosts, "/run/tern-machine/archiver.pid"
        log = hosts.path("master-1", "/var/log/tern.log").read_text
        schedule = f"tern backup --schedule file://{tmp_path} --passphrase-file passphrase"
        hosts.run(["master-1"], f"echo correct horse >passphrase; {schedule}")
        eventually(lambda: "full backup verified" in log(), 120)

        hosts.run(["master-1"], f"kill -STOP $(cat {pid_file})")

        eventually(lambda: "archiving" in log().partition("archiver hangs")[2], 180, interval=1)

        # Without a lease, the key stands for an archiver that has yet to learn of the end.
        hosts.run(["master-1"], f"{ETCDCTL} put /tern/archive/holder slow")
        command = hosts.start("master-1", "tern backup --unschedule")
        with pytest.raises(subprocess.TimeoutExpired):
            command.wait(40)
        hosts.run(["master-1"], f"{ETCDCTL} del /tern/archive/holder")

        assert "no backups are scheduled" in command.communicate(timeout=120)[0]
        assert not hosts.path("master-1", pid_file).exists()


def test_unschedule_ends_at_a_new_schedule_and_a_late_standby_does_not_outlast_it(tmp_path):
    with MachineCluster(masters=1, floating=False) as cluster:
        hosts, pid_file = cluster.hosts, "/run/tern-machine/archiver.pid"
        schedule = f"tern backup --schedule file://{tmp_path} --passphrase-file passphrase"
        # The key stands for another master's archiver.
        hosts.run(["master-1"], f"{ETCDCTL} put /tern/archive/holder other; echo correct horse >passphrase")
        command = hosts.start("master-1", "tern backup --unschedule")
        assert "waiting for the active archiver" in command.stdout.readline()

        hosts.run(["master-1"], schedule)

        assert "scheduled again" in command.communicate(timeout=120)[0] and command.returncode != 0

        eventually(lambda: list(hosts.path("master-1", "/var/lib/tern-node/archiver").glob("spool-*")), 120)
        hosts.run(["master-1"], f"kill -STOP $(cat {pid_file}); {ETCDCTL} del /tern/archive/holder")

        hosts.run(["master-1"], f"tern backup --unschedule; kill -CONT $(cat {pid_file})")

        eventually(lambda: not hosts.path("master-1", pid_file).exists(), 120)
        assert "archiving" not in hosts.path("master-1", "/var/log/tern.log").read_text()
        assert finding(cluster) == ""

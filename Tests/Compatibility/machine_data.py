"""The fixtures of a master that `tern init` has set up, with a floating address and pods of its own.

`machine` has all of Tern's files with their owners and modes, and nothing of containerd's. A start from it is
therefore a reboot after which the runtime has lost its state. From 0.4.0 on, the master has add-ons and
scheduled backups. `archive` has those backups, and `recovery` what an interrupted `tern recover` has added.
From 0.5.0 on, the master has gone back in time once, so its archive has two timelines.
"""

import hashlib
import json
import shutil
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import archives
import certificates
import interface
from machine_cluster import ETCDCTL, MachineCluster
from node_data import BOOT_ID, NO_BOOT_ID, PROJECTED_FILES, WRITTEN_FILES
from polling import eventually

MASTER = "master-1"
INIT = "tern init --address 10.0.0.10 --load-balancer-pool 10.0.0.192/27"
PATHS = "etc/tern/machine.yaml etc/tern/store.conf etc/tern/addons etc/cni/net.d"
PATHS += " var/lib/tern* var/lib/kubelet var/log/pods"
TARBALL = "/run/data.tar.xz"
ARCHIVE = "/run/archive"
PASSPHRASE_FILE = "/run/passphrase"
ARCHIVE_ARGUMENTS = f"file://{ARCHIVE} --passphrase-file {PASSPHRASE_FILE}"
RECOVERY_RECORD = "/var/lib/tern-node/recovery.json"
CA_RECORD = "/tern/cluster/cas"
ADDON_FOLDER = "/etc/tern/addons"
# Each is the file NAME.yaml, with a ConfigMap of that name.
ADDONS = ["kept", "removed"]
ADDON = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: NAME}\ndata: {addon: NAME}\n"
# It is the file namespace=NAME/NAME.yaml.
NAMESPACED_ADDON = "shop"
# Only the archive's first timeline has this ConfigMap.
ABANDONED = "abandoned"
KINDS = "secrets,services,networkpolicies,persistentvolumes,controllerrevisions,nodes,pods"
POLICY = """apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: db}
spec: {podSelector: {matchLabels: {app: db}}, ingress: [{ports: [{port: 8080}]}]}
"""


def add_machine(cluster: Any) -> None:
    cluster.add_host(MASTER)
    cluster.masters.append(MASTER)


def observe(cluster: Any) -> dict[str, Any]:
    """What a restart with another binary must leave as it is."""
    items = json.loads(cluster.kubectl(f"get {KINDS} --output=json"))["items"]
    state = cluster.hosts.path(MASTER, "/var/lib/tern")
    keys = [*state.rglob("*.key"), state / "encryption.yaml"]
    settings = json.loads(cluster.hosts.run([MASTER], "tern settings"))
    files = " ".join(WRITTEN_FILES + PROJECTED_FILES)
    return {
        **{f"{item['kind']}/{item['metadata']['name']}": item["metadata"]["uid"] for item in items},
        **{str(key.relative_to(state)): hashlib.sha256(key.read_bytes()).hexdigest()[:16] for key in keys},
        **{f"settings.{key}": value for key, value in settings.items()},
        "volumes": cluster.kubectl(f"exec db-0 -- grep '' {files}").splitlines(),
        "load balancer": cluster.kubectl("get service db -o jsonpath='{.status.loadBalancer.ingress[0].ip}'"),
    }


def observe_restorable(cluster: Any) -> dict[str, Any]:
    """What a restore of the archive and a recovery must bring back."""
    items = json.loads(cluster.kubectl("get configmaps,secrets,services,statefulsets --output=json"))["items"]
    return {
        **{
            f"{item['kind']}/{item['metadata']['name']}": [item["metadata"]["uid"], item.get("data")]
            for item in items
            if item["metadata"]["name"] != "kube-root-ca.crt"
        },
        **{f"{name}.yaml": cluster.hosts.run([MASTER], f"tern addon show {name}.yaml") for name in ADDONS},
    }


def report(cluster: Any, command: str) -> Any:
    return json.loads(cluster.hosts.run([MASTER], f"tern {command} --output json 2>>/var/log/commands.log"))


def addon_states(cluster: Any) -> dict[str, str]:
    return {addon["name"]: addon["state"] for addon in report(cluster, "addon list")["addons"]}


def periods(cluster: Any) -> Any:
    """Those that the archive can restore."""
    return report(cluster, f"snapshot list file://{ARCHIVE}")["periods"]


def describe(cluster: Any) -> Iterator[str]:
    """The reports of a master's commands, and its roles, as facts of interface.py."""
    backup = ("backup /run/backup", "backup verify /run/backup")
    for command in ("certs", *backup, "reset --dry-run", "addon list"):
        yield from interface.json_keys(command.split()[0], report(cluster, command))
    for file in cluster.hosts.run([MASTER], "ls /run/tern-machine/*.pid").split():
        yield f"file {file}"


def save(fixture: Path, cluster: Any, paths: str, expected: object) -> None:
    """`paths` are patterns of the shell, relative to the master's root."""
    cluster.hosts.run(
        [MASTER], f"cd /; tar --mtime=@0 --exclude='*.pid' --exclude=lock.mdb -cJf {TARBALL} {paths}"
    )
    archives.save_expectation(fixture, expected)
    shutil.copyfile(cluster.hosts.path(MASTER, TARBALL), fixture / "data.tar.xz")


def extract(fixture: Path, cluster: Any) -> None:
    shutil.copyfile(fixture / "data.tar.xz", cluster.hosts.path(MASTER, TARBALL))
    cluster.hosts.run([MASTER], f"tar -C / -xf {TARBALL}")


def renew_certificates(cluster: Any, validity: bytes | None = None) -> None:
    directories = (cluster.hosts.path(MASTER, f"/var/lib/{name}") for name in ("tern", "tern-node"))
    certificates.renew(*directories, validity=validity)


def install(release: Path, cluster: Any) -> None:
    """Gives a new machine the master's files and its archive, with certificates that are valid now."""
    add_machine(cluster)
    extract(release / "machine", cluster)
    if (release / "archive").exists():
        extract(release / "archive", cluster)
    renew_certificates(cluster)


def lengthen_cas(cluster: Any) -> None:
    """A test cannot renew the CAs inside an encrypted archive, so they get a long validity beforehand."""
    cluster.hosts.run([MASTER], "systemctl stop tern")
    renew_certificates(cluster, certificates.LONG_VALIDITY)
    cluster.hosts.run([MASTER], "systemctl start tern")
    eventually(lambda: cluster.kubectl("get --raw /readyz"), 120, interval=1, ignoring=(AssertionError,))
    # Without a record of the CAs in the store, the master writes one from its files.
    cluster.hosts.run([MASTER], f"{ETCDCTL} del {CA_RECORD}")
    eventually(lambda: cluster.hosts.run([MASTER], f"{ETCDCTL} get --keys-only {CA_RECORD}"), 120, interval=1)


def schedule_backups(cluster: Any) -> None:
    """Returns after the full backup."""
    script = f"""
        mkdir {ARCHIVE}
        (umask 077; echo 'a fixture, not a secret' >{PASSPHRASE_FILE})
        tern backup --schedule {ARCHIVE_ARGUMENTS}
    """
    cluster.hosts.run([MASTER], script)
    eventually(lambda: periods(cluster), 120, interval=1)


def go_back(cluster: Any) -> None:
    """Returns after the new timeline's full backup, so that the archive has later writes only as changes."""
    cluster.hosts.run([MASTER], "tern backup save /run/earlier.backup")
    revision = cluster.kubectl(f"create configmap {ABANDONED} -o jsonpath={{.metadata.resourceVersion}}")
    eventually(lambda: periods(cluster)[0]["lastRevision"] >= int(revision), 120, interval=1)
    script = """
        systemctl stop tern
        tern recover --yes --snapshot /run/earlier.backup
        rm /var/lib/tern/*recovery-*.backup
    """
    cluster.hosts.run([MASTER], script)
    eventually(lambda: len(periods(cluster)) == 2, 120, interval=1)
    assert cluster.hosts.run([MASTER], f"ls {ARCHIVE}/*.branch")


def create_objects(cluster: Any) -> None:
    folder = cluster.hosts.path(MASTER, ADDON_FOLDER)
    folder.mkdir(exist_ok=True)
    for name in ADDONS:
        (folder / f"{name}.yaml").write_text(ADDON.replace("NAME", name))
    namespaced = folder / f"namespace={NAMESPACED_ADDON}"
    namespaced.mkdir()
    (namespaced / f"{NAMESPACED_ADDON}.yaml").write_text(ADDON.replace("NAME", NAMESPACED_ADDON))
    cluster.kubectl("create -f -", Path(__file__).with_name("node.yaml").read_text() + "---\n" + POLICY)
    cluster.kubectl("create service loadbalancer db --tcp=80:8080")
    # A restore has to replay a deletion too.
    cluster.kubectl("create configmap deleted")
    cluster.kubectl("wait job/finished --for=condition=Complete --timeout=3m")
    cluster.kubectl("rollout status statefulset/db --timeout=3m")
    cluster.kubectl("wait service/db --for=condition=tern.dev/AddressHeld --timeout=3m")
    cluster.kubectl("delete configmap deleted")
    for file in WRITTEN_FILES:
        cluster.kubectl(f"exec db-0 -- sh -c 'echo written to {file} >{file}'")
    applied = ["applied"] * (len(ADDONS) + 1)
    eventually(lambda: list(addon_states(cluster).values()) == applied, 120, interval=1)


def interrupt_recovery(cluster: Any) -> str:
    """Kills `tern recover` before it has restored the store. Returns the path of the backup that it made."""
    script = f"""
        tern recover --yes --force &
        until test -e {RECOVERY_RECORD}; do kill -0 $!; done
        kill -KILL $!
    """
    cluster.hosts.run([MASTER], script)
    stored = json.loads(cluster.hosts.path(MASTER, RECOVERY_RECORD).read_text())
    assert not stored["restored"], "the recovery was killed too late; record again"
    return str(stored["backup"])


def record(release: Path) -> None:
    with MachineCluster(masters=0) as cluster:
        add_machine(cluster)
        hosts = cluster.hosts
        hosts.path(MASTER, "/etc/tern/store.conf").write_text('[limits]\nlog-segment-bytes = "4MiB"\n')
        hosts.run([MASTER], INIT)
        lengthen_cas(cluster)
        schedule_backups(cluster)
        go_back(cluster)
        create_objects(cluster)
        now = datetime.now(UTC)
        expected = {"state": observe(cluster), "interface": sorted(set(describe(cluster)))}
        state, addons = observe_restorable(cluster), addon_states(cluster)
        eventually(lambda: datetime.fromisoformat(periods(cluster)[-1]["to"]) > now, 120, interval=1)
        # The pods still run, so their mounts are detached as a reboot would.
        script = f"""
            systemctl stop tern
            findmnt --raw --noheadings --output TARGET | grep ^/var/lib/kubelet/pods/ | xargs umount --lazy
            sed -i s/{BOOT_ID}/{NO_BOOT_ID}/ /var/lib/kubelet/pods/*/ready/*
        """
        hosts.run([MASTER], script)
        save(release / "machine", cluster, PATHS, expected)
        archived = {"state": state, "periods": periods(cluster), "addons": addons}
        save(release / "archive", cluster, f".{ARCHIVE} .{PASSPHRASE_FILE}", archived)
        backup = interrupt_recovery(cluster)
        save(
            release / "recovery", cluster, f".{RECOVERY_RECORD} .{backup}", {"state": state, "backup": backup}
        )

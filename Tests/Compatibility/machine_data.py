"""The fixture of a master that `tern init` has set up, with a floating address and pods of its own.

It has all of Tern's files with their owners and modes, and nothing of containerd's. A start from it is
therefore a reboot after which the runtime has lost its state.
"""

import hashlib
import json
import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import archives
import certificates
import interface
from machine_cluster import MachineCluster
from node_data import BOOT_ID, NO_BOOT_ID, PROJECTED_FILES, WRITTEN_FILES

MASTER = "master-1"
INIT = "tern init --address 10.0.0.10 --load-balancer-pool 10.0.0.192/27"
PATHS = "etc/tern/machine.yaml etc/tern/store.conf etc/cni/net.d var/lib/tern* var/lib/kubelet var/log/pods"
ARCHIVE = "/run/data.tar.xz"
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


def describe(cluster: Any) -> Iterator[str]:
    """The reports of a master's commands, and its roles, as facts of interface.py."""
    for command in ("certs", "backup /run/backup", "reset --dry-run"):
        report = cluster.hosts.run([MASTER], f"tern {command} --output json 2>>/var/log/commands.log")
        yield from interface.json_keys(command.split()[0], json.loads(report))
    for file in cluster.hosts.run([MASTER], "ls /run/tern-machine/*.pid").split():
        yield f"file {file}"


def install(fixture: Path, cluster: Any) -> None:
    """Gives a new machine the fixture's files, with certificates that are valid now."""
    add_machine(cluster)
    shutil.copyfile(fixture / "data.tar.xz", cluster.hosts.path(MASTER, ARCHIVE))
    cluster.hosts.run([MASTER], f"tar -C / -xf {ARCHIVE}")
    certificates.renew(*(cluster.hosts.path(MASTER, f"/var/lib/{name}") for name in ("tern", "tern-node")))


def record(fixture: Path) -> None:
    with MachineCluster(masters=0) as cluster:
        add_machine(cluster)
        hosts = cluster.hosts
        hosts.path(MASTER, "/etc/tern/store.conf").write_text('[limits]\nlog-segment-bytes = "4MiB"\n')
        hosts.run([MASTER], INIT)
        cluster.kubectl("create -f -", Path(__file__).with_name("node.yaml").read_text() + "---\n" + POLICY)
        cluster.kubectl("create service loadbalancer db --tcp=80:8080")
        cluster.kubectl("wait job/finished --for=condition=Complete --timeout=3m")
        cluster.kubectl("rollout status statefulset/db --timeout=3m")
        cluster.kubectl("wait service/db --for=condition=tern.dev/AddressHeld --timeout=3m")
        for file in WRITTEN_FILES:
            cluster.kubectl(f"exec db-0 -- sh -c 'echo written to {file} >{file}'")
        expected = {"state": observe(cluster), "interface": sorted(set(describe(cluster)))}
        # The pods still run, so their mounts are detached as a reboot would.
        script = f"""
            systemctl stop tern
            findmnt --raw --noheadings --output TARGET | grep ^/var/lib/kubelet/pods/ | xargs umount --lazy
            sed -i s/{BOOT_ID}/{NO_BOOT_ID}/ /var/lib/kubelet/pods/*/ready/*
            cd /
            tar --mtime=@0 --exclude='*.pid' --exclude=lock.mdb -cJf {ARCHIVE} {PATHS}
        """
        hosts.run([MASTER], script)
        archives.save_expectation(fixture, expected)
        shutil.copyfile(hosts.path(MASTER, ARCHIVE), fixture / "data.tar.xz")

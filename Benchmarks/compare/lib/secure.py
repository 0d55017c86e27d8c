"""Clusters with TLS on the client and peer ports, and a user whose role covers only the keys of the load."""

import contextlib
import os
import pathlib
import subprocess
from collections.abc import Iterator, Sequence

import clusters
import executables
from clusters import NAMES, Cluster, Failure, Member

USER = "bench:secret"
# The load connects a hundred times, and each connection logs in. Logins are not what is measured.
BCRYPT_COST = 4
SETUP = [
    "user add root:secret",
    "role add root",
    "user grant-role root root",
    f"user add {USER}",
    "role add bench",
    "role grant-permission bench --prefix readwrite bench/",
    "user grant-role bench bench",
    "auth enable",
]


def run(*command: str) -> None:
    done = subprocess.run(command, capture_output=True, text=True, env={**os.environ, "ETCDCTL_API": "3"})
    if done.returncode:
        raise Failure(f"`{' '.join(command)}` failed: {done.stderr.strip()}")


def etcd_cluster(executable: str, directory: pathlib.Path, certs: pathlib.Path) -> Cluster:
    ports = clusters.free_ports(9)
    peers = ",".join(f"{name}=https://127.0.0.1:{port}" for name, port in zip(NAMES, ports[3:6], strict=True))
    directory.mkdir()
    members = []
    for name, client, peer, metrics in zip(NAMES, ports[:3], ports[3:6], ports[6:], strict=True):
        flags = {
            "name": name,
            "data-dir": directory / name,
            "initial-cluster": peers,
            "listen-metrics-urls": f"http://127.0.0.1:{metrics}",
            "bcrypt-cost": BCRYPT_COST,
        }
        flags |= dict.fromkeys(["listen-client-urls", "advertise-client-urls"], f"https://127.0.0.1:{client}")
        flags |= dict.fromkeys(
            ["listen-peer-urls", "initial-advertise-peer-urls"], f"https://127.0.0.1:{peer}"
        )
        for prefix, stem in (("", name), ("peer-", f"{name}-peer")):
            flags[f"{prefix}cert-file"] = certs / f"{stem}.crt"
            flags[f"{prefix}key-file"] = certs / f"{stem}.key"
            flags[f"{prefix}trusted-ca-file"] = certs / "ca.crt"
            flags[f"{prefix}client-cert-auth"] = "true"
        command = [executable, *(f"--{flag}={value}" for flag, value in flags.items())]
        members.append(Member(name, command, directory / name, client, metrics))
    return Cluster("etcd", "", members)


@contextlib.contextmanager
def started(
    tern: str, etcd: str | None, names: Sequence[str], directory: pathlib.Path
) -> Iterator[list[Cluster]]:
    """Both sides use the same certificates, which `tern certs` makes."""
    etcdctl = executables.etcdctl()
    certs = directory / "certs"
    ours = clusters.tern(tern, directory / "tern")
    configuration = directory / "tern/cluster.conf"
    with configuration.open("a") as file:
        file.write(f'[tls]\ndirectory = "{certs}"\n[auth]\nbcrypt-cost = {BCRYPT_COST}\n')
    run(tern, "certs", "--config", str(configuration))
    sides = [ours] if "tern" in names else []
    if etcd:
        sides.append(etcd_cluster(etcd, directory / "etcd", certs))
    files = {"cacert": certs / "ca.crt", "cert": certs / "client.crt", "key": certs / "client.key"}
    kill = clusters.end_with(*sides)
    try:
        for side in sides:
            side.start()
            flags = [f"--{flag}={file}" for flag, file in files.items()]
            for step in SETUP:
                run(etcdctl, f"--endpoints=https://{side.members[0].endpoint}", *flags, *step.split())
            side.access = {**files, "user": USER}
        yield sides
    finally:
        kill()

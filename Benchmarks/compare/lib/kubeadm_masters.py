"""Upstream's highly available control plane: kubeadm's stacked etcd, behind haproxy and keepalived.

kubeadm writes the certificates and the static pods, whose commands run here as plain processes. The
timeouts of haproxy and keepalived are those of kubeadm's "High Availability Considerations".
"""

import json
import os
import shlex
import ssl
from typing import Any

import yaml

import executables
import polling
from api_clients import FAILURES, Server, call

API = "kubeadm.k8s.io/v1beta4"
PKI = "/etc/kubernetes/pki"
PROGRAMS = os.environ.get("KUBERNETES_BIN") or str(executables.ROOT / ".build-tools/kubernetes/bin")

HAPROXY = """
defaults
  mode tcp
  option redispatch
  retries 1
  timeout queue 20s
  timeout connect 5s
  timeout client 20s
  timeout server 20s
  timeout check 10s
listen api
  bind :{port}
  balance roundrobin
  option httpchk GET /healthz
  default-server check check-ssl verify none
{servers}
"""

KEEPALIVED = """
vrrp_script api {{
  script "/usr/bin/curl --silent --fail --insecure --max-time 2 https://localhost:{port}/healthz"
  user root
  interval 3
  weight -2
  fall 10
  rise 2
}}
vrrp_instance api {{
  state {state}
  priority {priority}
  interface eth0
  virtual_router_id 51
  virtual_ipaddress {{
    {address}
  }}
  track_script {{
    api
  }}
}}
"""


def configuration(hosts: Any, host: str, endpoint: str, etcd_version: str) -> str:
    version = hosts.run([host], f"{PROGRAMS}/kubeadm version -o short").strip()
    members = ",".join(f"{name}=https://{address}:2380" for name, address in hosts.addresses.items())
    etcd = {"imageTag": etcd_version, "extraArgs": [{"name": "initial-cluster", "value": members}]}
    documents = [
        {"kind": "InitConfiguration", "localAPIEndpoint": {"advertiseAddress": hosts.addresses[host]}},
        {
            "kind": "ClusterConfiguration",
            "kubernetesVersion": version.partition("-")[0],
            "controlPlaneEndpoint": endpoint,
            "etcd": {"local": etcd},
        },
    ]
    return "\n---\n".join(json.dumps({"apiVersion": API, **document}) for document in documents)


def start(hosts: Any, host: str, name: str, command: list[str]) -> None:
    hosts.run([host], f"setsid {shlex.join(command)} </dev/null >/var/log/{name}.log 2>&1 &")


def start_balancer(hosts: Any, host: str, address: str, port: int) -> None:
    servers = "\n".join(f"  server {name} {each}:6443" for name, each in hosts.addresses.items())
    hosts.path(host, "/etc/haproxy.cfg").write_text(HAPROXY.format(port=port, servers=servers))
    start(hosts, host, "haproxy", ["haproxy", "-f", "/etc/haproxy.cfg"])
    state, priority = ("MASTER", 101) if host == "master-1" else ("BACKUP", 100)
    text = KEEPALIVED.format(address=address, port=port, state=state, priority=priority)
    hosts.path(host, "/etc/keepalived.conf").write_text(text)
    start(hosts, host, "keepalived", ["keepalived", "--dont-fork", "-l", "-f", "/etc/keepalived.conf"])


def deploy(hosts: Any, api: tuple[str, int]) -> ssl.SSLContext:
    """Starts everything, and returns an administrator's TLS context."""
    etcd, etcd_version = executables.etcd()
    shared = "ca.* sa.* front-proxy-ca.* etcd/ca.*"
    for host in hosts.addresses:
        text = configuration(hosts, host, f"{api[0]}:{api[1]}", etcd_version)
        hosts.path(host, "/etc/kubeadm.yaml").write_text(text)
        if host != "master-1":
            hosts.run(
                ["master-1"], f"cd {PKI}; tar -c {shared} | ssh {host} 'mkdir -p {PKI}; tar -C {PKI} -x'"
            )
        for phase in "certs all", "kubeconfig all", "etcd local", "control-plane all":
            hosts.run([host], f"{PROGRAMS}/kubeadm init phase {phase} --config /etc/kubeadm.yaml")
    for host in hosts.addresses:
        start_balancer(hosts, host, *api)
        # Benchmarks find its process by name, and the variable ETCD may name a file that has another.
        hosts.run([host], f"ln -s {shlex.quote(etcd)} /run/bin/etcd")
        for manifest in hosts.path(host, "/etc/kubernetes/manifests").iterdir():
            name, *arguments = yaml.safe_load(manifest.read_text())["spec"]["containers"][0]["command"]
            # The kubelet restarts a scheduler or controller manager that exits on losing its Lease.
            restarting = ["sh", "-c", 'while true; do "$@"; sleep 1; done', "sh"]
            program = "/run/bin/etcd" if name == "etcd" else f"{PROGRAMS}/{name}"
            start(hosts, host, name, [*restarting, program, *arguments])
    hosts.run(
        ["master-1"],
        "sed -n 's/.*client-.*-data: //p' /etc/kubernetes/super-admin.conf | base64 -d >/etc/admin.pem",
    )
    context = ssl.create_default_context(cafile=hosts.path("master-1", f"{PKI}/ca.crt"))
    context.load_cert_chain(hosts.path("master-1", "/etc/admin.pem"))
    return context


def add_node(api: Server) -> None:
    """A Node without a kubelet is enough for the scheduler, if pods tolerate its taints."""
    room = {"cpu": "4", "memory": "8Gi", "pods": "110"}
    node = {"metadata": {"name": "node-1"}, "status": {"capacity": room, "allocatable": room}}
    polling.eventually(
        lambda: call(api.connection(), "POST", "/api/v1/nodes", node)[0] in (201, 409),
        180,
        "kube-apiserver is ready",
        interval=1,
        ignoring=FAILURES,
    )

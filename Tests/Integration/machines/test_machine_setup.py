"""`tern init` and `tern join`, on hosts that are namespaces."""

import base64
import contextlib
import json
import os
import re
import signal
import subprocess
import sys
import time

import pytest

from cluster import ROOT
from machine_cluster import INSTALL, MachineCluster, address_of
from namespace_hosts import Hosts
from node_faults import dropping
from polling import eventually
from steady_requests import deploy_service, steady_requests

pytestmark = [pytest.mark.real_nodes, pytest.mark.timeout(900)]

MASTERS, NODES = ["master-1", "master-2", "master-3"], ["node-1", "node-2"]
PLACES = {
    "every machine": MASTERS + NODES,
    "master-1": MASTERS[:1],
    "master-2 and master-3": MASTERS[1:],
    "node-1 and node-2": NODES,
}
ETCDCTL = (
    "ETCDCTL_API=3 etcdctl --endpoints https://10.0.0.11:2379 --cacert /var/lib/tern/certs/ca.crt"
    " --cert /var/lib/tern/certs/client.crt --key /var/lib/tern/certs/client.key"
)
# It annotates each Deployment with the name of the pod that it runs in.
WEBHOOK = """
import base64, http.server, json, socket, socketserver, ssl

class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        review = json.loads(self.rfile.read(int(self.headers["content-length"])))
        patch = [{"op": "add", "path": "/metadata/annotations", "value": {"seen-by": socket.gethostname()}}]
        review["response"] = {"uid": review.pop("request")["uid"], "allowed": True, "patchType": "JSONPatch"}
        review["response"]["patch"] = base64.b64encode(json.dumps(patch).encode()).decode()
        body = json.dumps(review).encode()
        self.send_response(200)
        self.send_header("content-type", "application/json")
        self.send_header("content-length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain("/hook/tls.crt", "/hook/tls.key")
server = socketserver.ThreadingTCPServer(("", 8443), Handler)
server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
server.serve_forever()
"""


def documented_blocks():
    """Each block of the guide's first section, with the hosts that its comments name."""
    page = (ROOT / "docs/start/high-availability.md").read_text()
    scripts = "".join(re.findall(r"```sh\n(.*?)```", page.split("\n## ")[1], re.DOTALL))
    blocks = re.findall(r"^# On (.*)\n((?:[^#\n].*\n)+)", scripts, re.MULTILINE)
    return [(PLACES[place], script) for place, script in blocks]


def deploy_webhook(hosts, directory):
    """No registry is in reach, so the pod mounts this machine's Python."""
    request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out tls.crt"
    names = "-subj /CN=hook -addext subjectAltName=DNS:hook.default.svc"
    subprocess.run(["openssl", *f"{request} {names}".split()], cwd=directory, check=True, capture_output=True)
    (directory / "hook.py").write_text(WEBHOOK)
    paths = dict(enumerate(sorted({"/usr", "/lib", "/lib64", sys.base_prefix})))
    container = {
        "name": "hook",
        "image": "localhost/tern-demo",
        "imagePullPolicy": "Never",
        "command": [f"{sys.base_prefix}/bin/python3", "/hook/hook.py"],
        "readinessProbe": {"tcpSocket": {"port": 8443}, "periodSeconds": 1},
        "volumeMounts": [{"name": "hook", "mountPath": "/hook"}]
        + [{"name": f"host-{key}", "mountPath": path, "readOnly": True} for key, path in paths.items()],
    }
    volumes = [{"name": "hook", "secret": {"secretName": "hook"}}]
    volumes += [{"name": f"host-{key}", "hostPath": {"path": path}} for key, path in paths.items()]
    pod = {"metadata": {"name": "hook", "labels": {"app": "hook"}}, "apiVersion": "v1", "kind": "Pod"}
    pod["spec"] = {"containers": [container], "volumes": volumes}
    webhook = {
        "name": "hook.example.com",
        "admissionReviewVersions": ["v1"],
        "sideEffects": "None",
        "clientConfig": {
            "service": {"namespace": "default", "name": "hook", "port": 8443},
            "caBundle": base64.b64encode((directory / "tls.crt").read_bytes()).decode(),
        },
        "rules": [
            {
                "apiGroups": ["apps"],
                "apiVersions": ["v1"],
                "operations": ["CREATE"],
                "resources": ["deployments"],
            }
        ],
    }
    configuration = {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "MutatingWebhookConfiguration"}
    configuration |= {"metadata": {"name": "hook"}, "webhooks": [webhook]}
    (directory / "objects").write_text(json.dumps(pod) + json.dumps(configuration))
    script = f"""
        cd {directory}
        kubectl create secret generic hook --from-file=tls.crt,tls.key,hook.py
        kubectl create -f objects
        kubectl expose pod hook --port=8443
        kubectl wait pod/hook --for=condition=Ready --timeout=3m
    """
    hosts.run(["master-1"], script)


def refusal(hosts, host, script):
    process = hosts.start(host, script)
    output = process.communicate(timeout=300)[0]
    assert process.returncode == 1, output
    return output


def tokens_of(command):
    return re.search(r"--token (\S+)", command)[1]


def drain_the_first_master(hosts):
    """test_machine_drain.py has this in depth, on a cluster of its own."""
    api_server = hosts.path("master-1", "/run/tern-machine/apiserver.pid")
    cordoned = "kubectl get nodes --field-selector spec.unschedulable=true --output name"

    assert "master-1 is drained, and can be switched off" in hosts.run(["master-1"], "tern drain")

    assert not api_server.exists()
    assert hosts.run(["master-1"], cordoned).split() == ["node/master-1"]
    hosts.run(["master-2"], "tern undrain master-1")
    assert api_server.exists() and hosts.run(["master-1"], cordoned) == ""


def refuse_recovery_behind_a_firewall(hosts):
    """test_partly_silent_masters.py has this in depth, on a cluster of its own."""
    store = "tcp dport { 2379, 2380 }"

    with dropping(hosts, "master-3", f"iifname eth0 {store} drop; oifname eth0 {store}"):
        read = "kubectl --server https://127.0.0.1:6443 get namespace default"
        hosts.run(MASTERS[:2], f"until {read}; do sleep 0.2; done", timeout=120)

        assert "has a quorum, as the API server" in refusal(hosts, "master-3", "tern recover --yes --force")


def test_five_commands_give_a_cluster_that_serves_behind_a_webhook(tmp_path, record_property):
    install, init, join_masters, join_nodes, workload = documented_blocks()
    with Hosts({name: address_of(name) for name in MASTERS + NODES}) as hosts:
        hosts.run(*install)
        start = time.monotonic()

        # The guide abbreviates the commands that `tern init` prints.
        printed = hosts.run(*init)
        master_command, node_command = re.findall(r"^ +(sudo tern join .*)$", printed, re.MULTILINE)
        for command, (_, documented) in ((master_command, join_masters), (node_command, join_nodes)):
            assert re.fullmatch(re.escape(documented.strip()).replace("…", r"\S+"), command)
        expiring = hosts.run(["master-1"], "tern token create --master --ttl 1s --output json")
        hosts.run(join_masters[0], master_command)

        for command, tokens, cause in [
            (master_command, tokens_of(master_command), "was already used by master-"),
            (master_command, tokens_of(json.loads(expiring)["joinCommand"]), "expired at"),
            (master_command, tokens_of(node_command), "is for a node"),
            (node_command, tokens_of(master_command).split(",")[0], "is for a master"),
            (node_command, "abcdef.0123456789abcdef", "is not known"),
        ]:
            assert cause in refusal(hosts, "node-2", command.replace(tokens_of(command), tokens))
        hosts.run(join_nodes[0], node_command)

        taints = "kubectl get nodes -o jsonpath='{.items[*].spec.taints[*].key}'"
        eventually(lambda: hosts.run(["master-1"], taints).count("control-plane") == 3, 120, interval=0.5)
        deploy_webhook(hosts, tmp_path)
        # Each master reaches the pod. An API server learns of a webhook and its endpoints a moment later.
        probe = (
            "kubectl --server https://127.0.0.1:6443 create deployment x --image=x --dry-run=server -o yaml"
        )
        hosts.run(MASTERS, f"until {probe} | grep 'seen-by: hook'; do sleep 0.2; done", timeout=120)
        served = hosts.run(*workload)
        record_property("seconds", round(time.monotonic() - start))
        print(f"from `tern init` to a served Deployment: {time.monotonic() - start:.0f} s")

        assert re.search(r"^web-\w+-\w+$", served, re.MULTILINE), served
        assert "seen-by: hook" in hosts.run(["master-1"], "kubectl get deployment web -o yaml")
        placed = hosts.run(["master-1"], "kubectl get pods -o jsonpath='{.items[*].spec.nodeName}'")
        assert set(placed.split()) <= set(NODES)
        stored = hosts.run(["master-1"], f"{ETCDCTL} get /registry/secrets/default/hook | tr -cd '[:print:]'")
        assert "k8s:enc:secretbox:" in stored and "PRIVATE KEY" not in stored
        assert hosts.run(["master-1"], f"{ETCDCTL} member list").count(", false\n") == 3
        secrets = re.findall(r"\.([a-z0-9]{16})\b", f"{tokens_of(master_command)},{tokens_of(node_command)}")
        search = f"grep -rlF -e {' -e '.join(secrets)} /etc/tern /var/lib/tern /var/lib/tern-node /var/log"
        assert hosts.run(MASTERS + NODES, f"{search} 2>/dev/null || true") == ""
        assert "already the master master-1" in refusal(hosts, "master-1", init[1])
        drain_the_first_master(hosts)
        refuse_recovery_behind_a_firewall(hosts)


def kill_command(hosts, host):
    """Without a shell on the host, which on a busy machine starts only after several more steps."""
    pid = int(hosts.path(host, "/run/command.pid").read_text())
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        process = os.open(hosts.path(host, f"/proc/{pid}"), os.O_DIRECTORY)
        try:
            signal.pidfd_send_signal(process, signal.SIGKILL)
        finally:
            os.close(process)


def kill_at_each_step(hosts, host, command):
    """Kills the command at each line of progress that is new, and returns the output of the run that ends."""
    seen = set()
    while True:
        process = hosts.start(host, f"echo $$ >/run/command.pid; exec {command}")
        lines = []
        for line in process.stdout:
            lines.append(line)
            if line.startswith("This machine is"):
                break
            if re.match(r" *[A-Z]\w+(ing|ed) ", line) and line not in seen:
                seen.add(line)
                kill_command(hosts, host)
                break
        # Not `communicate`, which drops what the loop has buffered.
        with process:
            output = "".join(lines) + process.stdout.read()
        if "This machine is" in output:
            assert len(seen) >= 5, seen
            return output
        assert process.returncode == -signal.SIGKILL % 256, output


@pytest.mark.slow
def test_init_and_join_are_killed_at_each_step_and_end_well():
    with MachineCluster(masters=0) as cluster:
        for name in ("master-1", "master-2", "node-1"):
            cluster.add_host(name)
        cluster.masters.append("master-1")

        printed = kill_at_each_step(cluster.hosts, "master-1", "sudo tern init --address 10.0.0.10")
        # With one token, which all attempts have to share.
        joined = kill_at_each_step(cluster.hosts, "master-2", cluster.join_command(master=True))
        kill_at_each_step(cluster.hosts, "node-1", re.findall(r"sudo tern join .*", printed)[-1])

        assert "Two masters tolerate no failure" in joined
        assert cluster.ready_nodes() == ["master-1", "master-2", "node-1"]
        assert voters(cluster) == ["master-1", "master-2"]
        assert "The masters are master-1, master-2." in cluster.add_master("master-2")
        cluster.add_host("master-3")
        taken = cluster.refusal("master-3", cluster.join_command(master=True) + " --name node-1")
        assert "has a ready node named node-1" in taken


def voters(cluster):
    rows = [row.split(", ") for row in cluster.hosts.run(["master-1"], f"{ETCDCTL} member list").splitlines()]
    assert all(row[-1] == "false" for row in rows), rows
    return sorted(row[2] for row in rows)


@pytest.mark.slow
def test_one_command_replaces_a_dead_master_and_never_a_live_one():
    with MachineCluster(masters=3, floating=False) as cluster:
        cluster.add_host("master-4")
        command = cluster.join_command(master=True)
        # Only the new machine cannot reach master-3, which is therefore not dead.
        cluster.hosts.run(["master-4"], "ip route add unreachable 10.0.0.13")
        assert "master-3 is running" in cluster.refusal("master-4", f"{command} --replace master-3")
        assert "master-2 is running" in cluster.refusal("master-4", f"{command} --name master-2")
        cluster.hosts.run(["master-4"], "ip route delete unreachable 10.0.0.13")

        cluster.destroy("master-3")
        other_name = cluster.hosts.run(["master-4"], f"{command} --name master-4", timeout=900)

        assert "Removed master-3" in other_name
        assert voters(cluster) == cluster.ready_nodes() == ["master-1", "master-2", "master-4"]
        assert "master-3" not in cluster.kubectl("get nodes")

        # The founder's successor must not start a cluster of its own.
        cluster.destroy("master-1")
        same_name = cluster.add_master("master-1")

        assert "Removed master-1" in same_name
        assert voters(cluster) == cluster.ready_nodes() == ["master-1", "master-2", "master-4"]


@pytest.mark.slow
def test_no_request_fails_while_a_dead_master_and_then_a_live_one_are_replaced():
    with MachineCluster(masters=3, nodes=1) as cluster:
        hosts = cluster.hosts
        service = deploy_service(hosts, "master-1")
        # The death of a server breaks the writes that are under way, so the clients begin afterwards.
        cluster.destroy("master-3")

        with steady_requests(hosts, ["master-2"], node="node-1", service=service):
            assert "Removed master-3" in cluster.add_master("master-4")
            cluster.add_master("master-5")
            assert "10.0.0.10/" in hosts.run(["master-1"], "ip -brief address")
            hosts.run(["master-1"], "tern reset --yes")
            cluster.destroy("master-1")

        assert cluster.ready_nodes() == ["master-2", "master-4", "master-5", "node-1"]


@pytest.mark.slow
def test_an_abandoned_join_blocks_no_other_and_can_be_resumed():
    with MachineCluster(masters=1, floating=False) as cluster:
        cluster.add_host("master-2")
        command = cluster.join_command(master=True)
        process = cluster.hosts.start("master-2", f"echo $$ >/run/command.pid; exec {command}")
        assert any("Starting tern.service" in line for line in process.stdout)
        cluster.hosts.run(["master-2"], "kill -KILL $(cat /run/command.pid)")
        process.communicate()
        cluster.hosts.run(["master-2"], "systemctl start tern")
        eventually(lambda: "master-2" in cluster.hosts.run(["master-1"], f"{ETCDCTL} member list"), 120)
        cluster.hosts.run(["master-2"], "systemctl kill --signal=KILL tern")

        third = cluster.add_master("master-3")
        resumed = cluster.hosts.run(["master-2"], command, timeout=900)

        assert "Removed master-2: its join was abandoned" in third
        assert "starts afresh" in resumed
        assert voters(cluster) == cluster.ready_nodes() == MASTERS


CLAIM_AND_POD = """
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: web, labels: {app: web}}
spec:
  containers: [{name: web, image: localhost/tern-demo, volumeMounts: [{name: data, mountPath: /data}]}]
  volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
"""


@pytest.mark.slow
def test_init_alone_runs_a_pod_with_dns_a_claim_and_metrics():
    with Hosts({"master-1": "10.0.0.11"}) as hosts:
        user = "useradd --create-home --no-log-init --home-dir /var/lib/alice alice; chmod 755 /var/lib"
        hosts.run(["master-1"], f"{INSTALL}\n{user}")
        planned = hosts.run(
            ["master-1"], "tern init --dry-run; ls /var/lib/tern; test ! -e /etc/tern/machine.yaml"
        )
        assert "Nothing was changed" in planned

        hosts.run(["master-1"], "SUDO_UID=$(id -u alice) tern init")

        script = f"""
            test "$(stat -c '%U %a' /var/lib/alice/.kube/config)" = 'alice 600'
            export KUBECONFIG=/var/lib/alice/.kube/config
            echo '{CLAIM_AND_POD}' | kubectl create -f -
            kubectl expose pod web --name=site --port=80 --target-port=8080
            kubectl wait pod/web --for=condition=Ready --timeout=3m
        """
        hosts.run(["master-1"], script)

        def output(arguments):
            command = f"kubectl --kubeconfig /var/lib/alice/.kube/config {arguments}"
            return eventually(
                lambda: hosts.run(["master-1"], command), 120, interval=1, ignoring=(AssertionError,)
            )

        assert output("exec web -- sh -c 'wget -qO /data/page http://site && cat /data/page'") == "web\n"
        assert "Mi" in output("top pod web")
        assert "Mi" in output("top node master-1")
        page = output("get --raw /api/v1/nodes/master-1/proxy/metrics")
        assert "\nkubelet_certificate_manager_client_ttl_seconds " in page
        for name, port in [("kube-scheduler", 10259), ("kube-controller-manager", 10257)]:
            fields = "jsonpath='{.endpoints[0].addresses[0]}:{.ports[0].port}'"
            assert (
                output(f"-n kube-system get endpointslice {name}-master-1 -o {fields}") == f"10.0.0.11:{port}"
            )
            assert output(f"exec web -- sh -c 'nc 10.0.0.11 {port} </dev/null && echo open'") == "open\n"

        # kubectl rewrites the whole file when it changes a context.
        output("config set-context --current --namespace=kube-system")
        copy = hosts.path("master-1", "/var/lib/alice/.kube/config")
        before = copy.read_text()
        hosts.run(["master-1"], "tern certs --renew")
        eventually(lambda: copy.read_text() != before, 120, "the user's kubeconfig is renewed", interval=1)
        assert "kube-dns" in output("get services") and copy.stat().st_uid != 0

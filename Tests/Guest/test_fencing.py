"""A node fences itself with softdog. The steps build on each other.

Only that node is a guest, and only it has a watchdog. Its witnesses, a master and a node, are namespaces.
"""

import json
import time

from guest import guest_on
from guest_clocks import PATIENCE, Clock
from guest_cluster import container, join, wait_for
from machine_cluster import MachineCluster
from polling import eventually

TIMEOUT = 20
PROMISE = "tern.dev/fencing-promise"
# With these tolerations only the out-of-service taint evicts it, however slow the guest is.
STATEFUL_SET = """
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      tolerations:
      - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute}
      - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute}
      volumes: [{name: record, hostPath: {path: /var/lib/db, type: DirectoryOrCreate}}]
      containers:
      - name: main
        image: localhost/tern-demo:latest
        command: [sh, -c, "echo started >>/record/log; exec httpd -fp 8080 -h /www"]
        volumeMounts: [{name: record, mountPath: /record}]
"""


def get(cluster, what):
    return json.loads(cluster.kubectl(f"get {what} --output json"))


def annotations(cluster):
    return get(cluster, "node guest")["metadata"]["annotations"]


def is_fenced(cluster):
    taints = get(cluster, "node guest")["spec"].get("taints", [])
    return any(taint["key"] == "node.kubernetes.io/out-of-service" for taint in taints)


def running_on(cluster):
    pod = get(cluster, "pod db-0")
    return pod["spec"]["nodeName"] if container(pod).get("ready") else None


def watchdog_state(guest):
    return guest.run("cat /sys/class/watchdog/watchdog0/state").strip()


def await_promise(cluster, guest):
    boot = guest.await_boot().strip()
    wait_for(lambda: boot in annotations(cluster).get(PROMISE, ""), "this boot has promised")


def set_up(cluster, guest, deb):
    join(guest, deb, cluster)
    cluster.kubectl("cordon master-1 node-2")
    cluster.kubectl("create -f -", STATEFUL_SET)
    wait_for(lambda: running_on(cluster) == "guest", "the pod runs on the guest")
    cluster.kubectl("uncordon node-2")
    guest.run(f"echo TERN_WATCHDOG_FLAGS=--timeout-seconds={TIMEOUT} >/etc/tern/watchdog.env")
    guest.run("systemctl enable --now tern-watchdog")
    await_promise(cluster, guest)


def lose_masters(cluster, guest):
    with cluster.hosts.cut_off("master-1"):
        time.sleep(3 * TIMEOUT)
        assert guest.process.poll() is None and watchdog_state(guest) == "active"

    wait_for(lambda: len(cluster.ready_nodes()) == 3, "all nodes are ready")
    assert not is_fenced(cluster)
    # Otherwise it might be replacing its promise, for a witness that was not ready, when it is cut off.
    guest.run("systemctl restart tern-watchdog")
    await_promise(cluster, guest)


def isolate(cluster, guest):
    def is_reset():
        is_moving = is_fenced(cluster) or get(cluster, "pods")["items"][0]["spec"].get("nodeName") != "guest"
        is_off = guest.process.poll() is not None
        assert is_off or not is_moving, "the pod moves while its node runs"
        return is_off

    guest.run("sync")
    guest.control("set_link", {"name": "n", "up": False})

    eventually(is_reset, PATIENCE, "the watchdog has fired", interval=1)
    assert "softdog: Initiating system reboot" in guest.console()
    wait_for(lambda: running_on(cluster) == "node-2", "the pod runs elsewhere")
    assert is_fenced(cluster)


def come_back(cluster, guest):
    guest.disconnect()
    guest.power_on()

    wait_for(lambda: "guest" in cluster.ready_nodes() and not is_fenced(cluster), "the node is in service")
    await_promise(cluster, guest)
    assert guest.run("cat /var/lib/db/log").split() == ["started"]


def reset(cluster, guest):
    guest.run("tern reset --yes")

    assert watchdog_state(guest) == "inactive" and PROMISE not in annotations(cluster)


def test_a_node_fences_itself_only_when_it_is_cut_off(deb, tmp_path):
    with MachineCluster(floating=False) as cluster:
        # The guest has the address of node-1.
        cluster.add_node("node-2")
        with guest_on(cluster.hosts, "containerd-1", tmp_path, Clock()) as guest:
            guest.stops_at_reset = True
            guest.power_on()
            set_up(cluster, guest, deb)
            lose_masters(cluster, guest)
            isolate(cluster, guest)
            come_back(cluster, guest)
            reset(cluster, guest)

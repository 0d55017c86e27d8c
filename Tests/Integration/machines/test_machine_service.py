"""tern.service on hosts that are namespaces. The tests share a cluster, which grows from one to the next."""

import json
import re

import pytest

from machine_cluster import API_ADDRESS, MachineCluster
from polling import eventually
from steady_requests import deploy_service, steady_requests

pytestmark = [pytest.mark.slow, pytest.mark.real_nodes, pytest.mark.timeout(900)]

FIRST = "master-1"
SERVERS = ["master", "apiserver", "balance", "scheduler", "controller-manager", "cloud-controller-manager"]
ROLES = [*SERVERS, "node"]
FLOATING = "--server https://{}:{} --request-timeout 5s".format(*API_ADDRESS)
CONTROL_PLANE = "node-role.kubernetes.io/control-plane"


@pytest.fixture(scope="module")
def cluster():
    with MachineCluster(masters=1) as cluster:
        cluster.service = deploy_service(cluster.hosts, FIRST)
        yield cluster


def until(condition, what=""):
    """Commands fail, and files are missing, while a role restarts."""
    return eventually(condition, 120, what, interval=0.3, ignoring=(AssertionError, OSError))


def read(cluster, path, host=FIRST):
    return cluster.hosts.path(host, path).read_text()


def processes(cluster, host=FIRST, roles=ROLES):
    return {role: int(read(cluster, f"/run/tern-machine/{role}.pid", host)) for role in roles}


def is_tainted(cluster, name):
    node = json.loads(cluster.kubectl(f"get node {name} --output json"))
    assert CONTROL_PLANE in node["metadata"]["labels"]
    return any(taint["key"] == CONTROL_PLANE for taint in node["spec"].get("taints", []))


def wait_until_served(cluster):
    until(lambda: cluster.kubectl("get --raw /readyz") == "ok")
    until(lambda: cluster.kubectl("exec deployment/steady -- timeout 5 wget -qO- http://steady"))


def container(cluster):
    path = "{.items[0].status.containerStatuses[0].containerID}"
    return cluster.kubectl(f"get pods --selector app=steady --output jsonpath='{path}'")


def test_servers_run_without_privileges_and_name_their_role_in_the_log(cluster):
    user = cluster.hosts.run([FIRST], "id -u tern").strip()

    for role, process in processes(cluster, roles=SERVERS).items():
        status = dict(re.findall(r"^(\w+):\s*(.*?)\s*$", read(cluster, f"/proc/{process}/status"), re.M))
        assert status["Uid"].split() == [user] * 4 and status["NoNewPrivs"] == "1"
        assert int(status["CapEff"], 16) == int(status["CapBnd"], 16) == (0x3000 if role == "balance" else 0)
    names = set(re.findall(r"^\S+Z \w+ (\S+):", read(cluster, "/var/log/tern.log"), re.M))
    assert {"machine", "master", "apiserver", "balancer", "scheduler", "kubelet"} <= names


def test_every_thread_of_the_roles_comes_before_the_pods(cluster):
    if cluster.hosts.run([FIRST], "nice; nice -n -15 nice 2>/dev/null").split() != ["0", "-15"]:
        pytest.skip("the tests have a nice value, or may not raise their priority")

    def nice_values(stat):
        return {int(line.rpartition(")")[2].split()[16]) for line in stat.splitlines()}

    for role, process in processes(cluster).items():
        threads = cluster.hosts.run([FIRST], f"cat /proc/{process}/task/*/stat 2>/dev/null || true")
        assert -15 in nice_values(threads) and max(nice_values(threads)) <= -5, role
    assert nice_values(cluster.kubectl("exec deployment/steady -- cat /proc/1/stat /proc/self/stat")) == {0}


@pytest.mark.parametrize("role", ROLES)
def test_a_role_that_is_killed_returns_and_takes_no_other_along(cluster, role):
    before = processes(cluster)

    cluster.hosts.run([FIRST], f"kill -KILL {before[role]}")

    after = until(lambda: (now := processes(cluster))[role] != before[role] and now)
    wait_until_served(cluster)
    assert processes(cluster) == before | {role: after[role]}


def test_roles_end_with_a_killed_supervisor_and_containers_do_not(cluster):
    before, running = processes(cluster), container(cluster)

    cluster.hosts.run([FIRST], "systemctl kill --signal=KILL tern")

    until(lambda: not any(cluster.hosts.path(FIRST, f"/proc/{pid}").exists() for pid in before.values()))
    cluster.hosts.run([FIRST], "systemctl start tern")
    wait_until_served(cluster)
    assert container(cluster) == running


def test_roles_stop_in_order_and_an_invalid_one_gets_its_earlier_arguments(cluster):
    original, start = read(cluster, "/etc/tern/machine.yaml"), len(read(cluster, "/var/log/tern.log"))
    configuration = cluster.hosts.path(FIRST, "/etc/tern/machine.yaml")
    configuration.write_text(original + "arguments: {scheduler: [--no-such-flag]}\n")

    cluster.hosts.run([FIRST], "systemctl restart tern")

    wait_until_served(cluster)
    log = until(lambda: "has refused" in (log := read(cluster, "/var/log/tern.log")[start:]) and log)
    assert re.search(
        "machine: /etc/tern/machine.yaml:4: scheduler has refused its arguments.*--no-such-flag", log
    )
    stopped = re.findall(r"machine: (\S+) stopped$", log, re.M)
    assert (stopped[:2], stopped[5:]) == (["balance", "node"], ["apiserver", "master"])
    configuration.write_text(original)
    cluster.hosts.run([FIRST], "systemctl restart tern")
    wait_until_served(cluster)


def test_the_only_member_does_not_start_a_second_cluster_after_losing_its_data(cluster):
    data, start = f"/var/lib/tern/{FIRST}", len(read(cluster, "/var/log/tern.log"))

    cluster.hosts.run([FIRST], f"systemctl stop tern; mv {data} {data}.kept; systemctl start tern")

    until(lambda: "master: waiting to join" in read(cluster, "/var/log/tern.log")[start:])
    cluster.refusal(FIRST, "timeout 5 tern settings")
    cluster.hosts.run(
        [FIRST],
        f"systemctl kill --signal=KILL tern; rm -r {data}; mv {data}.kept {data}; systemctl start tern",
    )
    wait_until_served(cluster)


def test_the_taint_follows_the_nodes_and_the_settings(cluster):
    assert not is_tainted(cluster, FIRST)

    cluster.add_node("node-1")
    until(lambda: is_tainted(cluster, FIRST))

    for value, expected in [("always", False), ("auto", True)]:
        cluster.hosts.run([FIRST], f"tern settings --pods-on-masters {value}")
        until(lambda expected=expected: is_tainted(cluster, FIRST) == expected)


def test_a_new_pool_serves_load_balancers(cluster):
    cluster.kubectl(
        "expose deployment steady --name=outside --port=80 --target-port=8080 --type=LoadBalancer"
    )
    assert "--load-balancer-pool" in cluster.refusal(FIRST, "tern settings --load-balancer-pool 10.0.0")

    cluster.hosts.run([FIRST], "tern settings --load-balancer-pool 10.0.0.200")

    until(lambda: cluster.hosts.run(["node-1"], "curl --silent --fail --max-time 3 http://10.0.0.200"))


def test_masters_join_without_a_restart_and_everyone_learns_of_them(cluster):
    before = processes(cluster)

    with steady_requests(cluster.hosts, [FIRST]):
        for name in ("master-2", "master-3"):
            cluster.add_master(name)

    assert processes(cluster) == before
    until(lambda: re.search("balancer: the API servers.*10.0.0.13", read(cluster, "/var/log/tern.log")))
    until(lambda: "10.0.0.13:6443" in read(cluster, "/var/lib/tern-node/node.conf", "node-1"))
    until(lambda: is_tainted(cluster, "master-3"))
    # This goes from the API server to the pod's own address, as the call of a webhook does.
    proxy = "--server https://10.0.0.13:6443 get --raw /api/v1/namespaces/default/services/steady:80/proxy/"
    until(lambda: cluster.kubectl(proxy))
    until(lambda: cluster.hosts.run(["master-3"], f"curl -sf --max-time 3 http://{cluster.service[0]}"))


def test_the_address_and_the_node_outlast_its_holder(cluster):
    until(lambda: cluster.ready_nodes() == [*cluster.masters, "node-1"])
    (holder,) = (
        name for name in cluster.masters if API_ADDRESS[0] in cluster.hosts.run([name], "ip address")
    )

    cluster.destroy(holder)

    until(lambda: cluster.kubectl(f"{FLOATING} create configmap after --dry-run=server"))
    cluster.kubectl("run late --image=localhost/tern-demo")
    cluster.kubectl("wait --for=condition=Ready pod/late --timeout=2m")

"""How long requests to an application fail when a node falls silent, beside upstream's components.

docs/benchmarks/failover.md has the method. It needs root. The variables TERN and KUBERNETES_BIN name the
programs.
"""

import argparse
import os
import sys
import time
from typing import Any

import application_paths
import machine_cluster
import polling
import routed_cluster
from application_paths import Application, Prober
from kubeadm_masters import PROGRAMS, start
from machine_clusters import POOL_FLAG
from machine_loss import Gaps, print_table

THREE = {"master-1": "10.0.0.11", "master-2": "10.0.0.12", "master-3": "10.0.0.13"}
SYSTEMS = {
    "three": ("Tern, three machines", THREE),
    "five": ("Tern, five in two subnets", THREE | {"node-1": "10.0.1.21", "node-2": "10.0.1.22"}),
    "upstream": ("Upstream's components, three machines", THREE),
}
# In seconds. A path has recovered once no request that began within this time has failed.
QUIET = 4
# In seconds. An outage that lasts longer is reported with this length.
LONGEST_OUTAGE = 180
STORE = (
    "etcdctl --cacert /var/lib/tern/certs/ca.crt --cert /var/lib/tern/certs/client.crt "
    "--key /var/lib/tern/certs/client.key"
)

# Tern's controller manager cannot be left out, so it gets no Lease and next to nothing to do.
WITHOUT_TERNS_COMPONENTS = """
cat >>/etc/tern/machine.yaml <<END
arguments:
  node: ["--without=kubelet,proxy"]
END
hostname | grep -q ^node- || cat >>/etc/tern/machine.yaml <<END
  controller-manager: [--controllers=cluster-dns-controller, --leader-elect=false]
END
systemctl restart tern
tern proxy --cleanup
# The kubelet would change these for the whole machine.
for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \\
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
  file=$(mktemp -p /run)
  echo "${setting#*=}" >"$file"
  mount --bind "$file" "/proc/sys/${setting%=*}"
done
"""
# None of these affects a timeout. They leave the settings of the machine that runs the benchmark alone.
UPSTREAM_FLAGS = {
    "kube-controller-manager": "--secure-port=0",
    "kubelet": "--root-dir=/var/lib/upstream --fail-swap-on=false --protect-kernel-defaults "
    "--oom-score-adj=0 --image-gc-high-threshold=100 --eviction-hard= "
    "--cluster-dns=10.96.0.10 --cluster-domain=cluster.local "
    "--container-runtime-endpoint=unix:///run/containerd/containerd.sock",
    "kube-proxy": "--proxy-mode=nftables --cluster-cidr=10.244.0.0/16 --oom-score-adj=0 "
    "--conntrack-max-per-core=0 --conntrack-tcp-timeout-established=0 --conntrack-tcp-timeout-close-wait=0",
}
# This stands in for systemd's restarts. A shell's loop would end when the machine has no process ID left.
RESTART_LOOP = ["perl", "-e", "while (1) { system @ARGV; sleep 1 }"]


def use_upstream(machines: Any) -> None:
    kubeconfig = machines.hosts.path("master-1", machine_cluster.ADMIN_KUBECONFIG).read_text()
    for host in machines.masters + machines.nodes:
        machines.hosts.path(host, "/etc/upstream.conf").write_text(kubeconfig)
        machines.hosts.run([host], WITHOUT_TERNS_COMPONENTS)
        for name, flags in UPSTREAM_FLAGS.items():
            if host in machines.masters or name != "kube-controller-manager":
                command = [f"{PROGRAMS}/{name}", "--kubeconfig=/etc/upstream.conf", *flags.split()]
                start(machines.hosts, host, name, [*RESTART_LOOP, *command])
    version = machines.hosts.run(["master-1"], f"{PROGRAMS}/kubelet --version").split()[-1]
    machines.kubectl(
        f"wait nodes --all --for=jsonpath={{.status.nodeInfo.kubeletVersion}}={version} --timeout=2m"
    )


def lead_store(machines: Any, master: str) -> None:
    endpoints = ",".join(f"https://{machines.hosts.addresses[name]}:2379" for name in machines.masters)
    store = f"{STORE} --endpoints {endpoints}"
    machines.hosts.run([master], f"{store} move-leader $({store} member list | grep {master} | cut -d, -f1)")


def active_master(machines: Any, role: str) -> str:
    """The machine that has the role's Lease. Empty while it is released."""
    lease = machines.get(f"lease --namespace=kube-system kube-{role}")
    return str(lease["spec"].get("holderIdentity") or "").partition("_")[0]


def choose_victim(machines: Any, number: int) -> str:
    """Every other round takes the active controller manager's machine, and makes it lead the store."""
    names: list[str] = machines.masters + machines.nodes
    if number % 2:
        return names[number // 2 % len(names)]
    victim = active_master(machines, "controller-manager")
    lead_store(machines, victim)
    return victim


def wait_until_quiet(probers: dict[str, Prober]) -> None:
    began = time.monotonic()

    def failing() -> dict[str, str]:
        since = time.monotonic() - QUIET
        return {row: each.error for row, each in probers.items() if max([began, *each.failures]) > since}

    polling.eventually(lambda: not failing(), LONGEST_OUTAGE, lambda: f"requests succeed: {failing()}")


def play_round(application: Application, number: int) -> dict[str, float]:
    machines = application.machines
    polling.eventually(application.is_whole, 180, "all machines are in use", ignoring=(AssertionError,))
    victim = choose_victim(machines, number)
    with application.probed(victim) as probers:
        wait_until_quiet(probers)
        fault = time.monotonic()
        with machines.hosts.cut_off(victim):
            try:
                wait_until_quiet(probers)
            except polling.WaitTimeoutError as error:
                print(f"round {number + 1} is cut short, and gives lower bounds: {error}", file=sys.stderr)
            gaps = {row: max([fault, *each.failures]) - fault for row, each in probers.items()}
    print(f"round {number + 1}, {victim}:", *(f"{gap:.2f}" for gap in gaps.values()), file=sys.stderr)
    return gaps


def measure(system: str, rounds: int) -> Gaps:
    gaps: Gaps = {}
    flags = f"--address 10.0.0.10 --pods-on-masters always {POOL_FLAG}"
    # Upstream's clients back off for minutes after a long outage, which would count against the next round.
    for numbers in [[each] for each in range(rounds)] if system == "upstream" else [list(range(rounds))]:
        with routed_cluster.RoutedCluster(SYSTEMS[system][1], flags) as machines:
            if system == "upstream":
                use_upstream(machines)
            application = Application(machines)
            for number in numbers:
                for row, gap in play_round(application, number).items():
                    gaps.setdefault(row, []).append(gap)
    return gaps


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=20, help="upstream gets half as many, at most four")
    parser.add_argument("--quick", action="store_const", const=2, dest="rounds", help="two rounds")
    parser.add_argument("--only", nargs="+", choices=SYSTEMS, default=list(SYSTEMS))
    arguments = parser.parse_args()
    if os.geteuid() != 0:
        print("node_loss: skipped, because namespaces need root", file=sys.stderr)
        return
    if not application_paths.TRAEFIK.exists():
        print("Traefik's row is left out; `scripts/setup bench` installs it with micromamba", file=sys.stderr)
    columns, upstream_rounds = {}, min((arguments.rounds + 1) // 2, 4)
    for system in arguments.only:
        title = SYSTEMS[system][0]
        if system == "upstream" and not os.path.exists(f"{PROGRAMS}/kubelet"):
            print(f"{title}: skipped, because {PROGRAMS} has no kubelet", file=sys.stderr)
            continue
        print(title, file=sys.stderr)
        columns[title] = measure(system, upstream_rounds if system == "upstream" else arguments.rounds)
    print_table(columns)


if __name__ == "__main__":
    main()

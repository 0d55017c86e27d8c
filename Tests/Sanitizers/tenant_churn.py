"""Checks that no Kubernetes role grows while tenants come and go, some with pods on a real node.

Usage: `tenant_churn.py TENANTS`, as root, with the binary in TERN. A first round of that many tenants fills
pools and caches, and a second one must add almost nothing. The store keeps history by design, and is left
to soak.py.
"""

import re
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "Integration/harness"))

from polling import eventually  # noqa: E402
from real_nodes import DEMO, RealCluster, obstacle  # noqa: E402
from tenants import Tenant, families, remove  # noqa: E402

ROLES = {"apiserver", "controller-manager", "scheduler", "kubelet", "proxy", "dns", "node-network"}
# This many tenants exist at a time, and one of them runs a pod.
BATCH = 10
# Watch caches keep past events for 75 s, and jemalloc keeps free pages for 10 s more.
REST_SECONDS = 100
MAX_GROWTH_MIB = 2


def heap_sizes(cluster: RealCluster) -> dict[tuple[str, str], float]:
    """MiB of anonymous memory, by role and process ID."""
    sizes = {}
    for process in Path(f"/proc/{cluster.host.pid}/root/proc").glob("[0-9]*"):
        try:
            arguments = (process / "cmdline").read_text().split("\0")
            size = re.search(r"RssAnon:\s+(\d+)", (process / "status").read_text())
        except (FileNotFoundError, ProcessLookupError):
            continue
        if size and len(arguments) > 1 and arguments[1] in ROLES:
            sizes[arguments[1], process.name] = int(size[1]) / 1024
    assert {role for role, _ in sizes} == ROLES, f"some roles do not run, only these: {sizes}"
    return sizes


def churn(cluster: RealCluster, numbers: range) -> None:
    for first in range(0, len(numbers), BATCH):
        tenants = [Tenant(cluster.api, number) for number in numbers[first : first + BATCH]]
        for tenant in tenants:
            tenant.arrive()
        tenants[0].deploy(DEMO)
        eventually(tenants[0].is_serving, 120, f"the pod of {tenants[0].name} is ready", interval=0.2)
        remove(tenants)
    time.sleep(REST_SECONDS)


def main(count: int) -> int:
    if reason := obstacle():
        print(f"tenant churn: skipped, because {reason}")
        return 0
    with RealCluster(nodes=1) as cluster:
        churn(cluster, range(count))
        before = heap_sizes(cluster)
        churn(cluster, range(count, 2 * count))
        after = heap_sizes(cluster)
        kubelet = [
            f"/api/v1/nodes/node-1/proxy/metrics{page}" for page in ["", "/probes", "/resource", "/cadvisor"]
        ]
        left = {path: families(cluster.get(path)) for path in ["/metrics", *kubelet]}
    failures = [f"{path} still names tenants in {sorted(names)}" for path, names in left.items() if names]
    for (role, process), size in sorted(before.items()):
        if (role, process) not in after:
            failures.append(f"{role} has restarted")
            continue
        growth = after[role, process] - size
        print(f"tenant churn: {role} has {size:.1f} MiB after {count} tenants, and then {growth:+.1f}")
        if growth > MAX_GROWTH_MIB:
            failures.append(f"{role} grew by more than {MAX_GROWTH_MIB} MiB")
    for failure in failures:
        print(f"tenant churn: {failure}")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main(int(sys.argv[1])))

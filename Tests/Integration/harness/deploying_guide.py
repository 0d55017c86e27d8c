"""The cluster of docs/etcd/separate-units.md, built by its commands as they are written."""

import re

from cluster import ROOT
from namespace_hosts import Hosts

MASTERS = {f"master-{number}": f"10.0.0.1{number}" for number in (1, 2, 3)}
NODES = {f"node-{number}": f"10.0.0.2{number}" for number in (1, 2)}
API_ADDRESS = ("10.0.0.10", 8443)
PLACES = {"each master": list(MASTERS), "each node": list(NODES), "master-1": ["master-1"]}


def deploy(hosts: Hosts) -> list[str]:
    """Runs each block where its first line says, and returns their outputs."""
    page = (ROOT / "docs/etcd/separate-units.md").read_text()
    section = page.split("\n## Three masters and some nodes\n")[1].split("\n## ")[0]
    scripts = re.findall(r"```sh\n(.*?)```", section, re.DOTALL)
    return [hosts.run(PLACES[script.split("\n")[0].removeprefix("# On ")], script) for script in scripts]

"""A cluster on the hosts of namespace_hosts.py, built by `tern init` and `tern join`.

    with MachineCluster(masters=3, nodes=1, init_flags="--certificate-lifetime 10m") as cluster:
        cluster.kubectl("get nodes")
        cluster.hosts.run(["master-2"], "tern doctor")
        cluster.destroy("master-3")
        cluster.add_master("master-4")

`master-N` has the address 10.0.0.1N, `node-N` 10.0.0.2N, and `arbiter-N` 10.0.0.3N.
The API is at `API_ADDRESS`, unless `floating` is false.
Every machine is a ready node when the block begins. With `masters=0` there is no machine yet.
A host's /var/log/tern.log has the log of its tern.service. Tests need the marker `real_nodes`.
"""

import contextlib
import json
from collections.abc import Sequence
from typing import Any, Self

from namespace_hosts import Hosts

API_ADDRESS = ("10.0.0.10", 8443)
ADMIN_KUBECONFIG = "/var/lib/tern/kubernetes/admin.conf"
INSTALL = "sudo apt install ./tern_*.deb"
# For a script on master-1.
ETCDCTL = (
    "ETCDCTL_API=3 etcdctl --endpoints https://10.0.0.11:2379 --cacert /var/lib/tern/certs/ca.crt"
    " --cert /var/lib/tern/certs/client.crt --key /var/lib/tern/certs/client.key"
)
FIRST_ADDRESSES = {"master": 10, "arbiter": 30}


def address_of(name: str) -> str:
    kind, number = name.split("-")
    return f"10.0.0.{FIRST_ADDRESSES.get(kind, 20) + int(number)}"


class MachineCluster:
    def __init__(
        self,
        masters: int = 1,
        nodes: int = 0,
        init_flags: str = "",
        floating: bool = True,
        arbiter: bool = False,
    ) -> None:
        self.arbiters = ["arbiter-1"] if arbiter else []
        self.masters = [f"master-{number + 1}" for number in range(masters)]
        self.nodes = [f"node-{number + 1}" for number in range(nodes)]
        self.init_flags = f"--address {API_ADDRESS[0]} {init_flags}" if floating else init_flags
        self.hosts = Hosts({name: address_of(name) for name in self.masters + self.arbiters + self.nodes})
        # What `tern init --output json` has printed.
        self.report: dict[str, Any] = {}

    def __enter__(self) -> Self:
        with contextlib.ExitStack() as stack:
            stack.enter_context(self.hosts)
            self.hosts.run(self.masters + self.arbiters + self.nodes, INSTALL)
            if self.masters:
                self.build()
            self.stack = stack.pop_all()
        return self

    def __exit__(self, *details: Any) -> None:
        self.stack.__exit__(*details)

    def build(self) -> None:
        script = f"sudo tern init {self.init_flags} --output json >init.json"
        self.hosts.run(self.masters[:1], script, timeout=900)
        self.report = json.loads(self.hosts.run(self.masters[:1], "cat init.json"))
        self.hosts.run(self.masters[1:3], self.report["joinMaster"]["command"], timeout=900)
        for name in self.masters[3:]:
            self.hosts.run([name], self.join_command(master=True), timeout=900)
        for name in self.arbiters:
            self.add_arbiter(name)
        self.hosts.run(self.nodes, self.report["joinNode"]["command"], timeout=900)

    def add_host(self, name: str, address: str | None = None) -> None:
        """A machine that has the package, and belongs to no cluster."""
        self.hosts.add(name, address or address_of(name))
        self.hosts.run([name], INSTALL)

    def join_command(self, master: bool = False, flags: str = "") -> str:
        """With a new token. `flags` are for `tern token create`."""
        flags += f" --kubeconfig {ADMIN_KUBECONFIG} --output json{' --master' if master else ''}"
        invitation = json.loads(self.hosts.run(self.masters[:1], f"tern token create {flags}"))
        return str(invitation["joinCommand"])

    def add_master(self, name: str, address: str | None = None, flags: str = "") -> str:
        """Creates the machine unless it exists. Returns the output of `tern join`."""
        return self.join(name, address, f"{self.join_command(master=True)} {flags}", self.masters)

    def add_arbiter(self, name: str, address: str | None = None, flags: str = "") -> str:
        return self.join(name, address, f"{self.join_command(flags='--arbiter')} {flags}", self.arbiters)

    def add_node(self, name: str, address: str | None = None, flags: str = "") -> str:
        return self.join(name, address, f"{self.join_command()} {flags}", self.nodes)

    def join(self, name: str, address: str | None, command: str, group: list[str]) -> str:
        if name not in self.hosts.addresses:
            self.add_host(name, address)
        output = self.hosts.run([name], command, timeout=900)
        if name not in group:
            group.append(name)
        return output

    def destroy(self, name: str) -> None:
        """The machine is lost for good, and the cluster is not told."""
        self.hosts.destroy(name)
        for group in (self.masters, self.arbiters, self.nodes):
            if name in group:
                group.remove(name)

    def renumber(self, host: str, address: str) -> None:
        """As a new lease of DHCP does, under the running service."""
        script = f"ip address flush dev eth0; ip address add {address}/24 dev eth0"
        self.hosts.run([host], f"{script}; ip route add default via 10.0.0.1")
        self.hosts.addresses[host] = address

    def add_clone(self, name: str, original: str, address: str | None = None) -> None:
        """It lacks the member's data, which cannot be copied while the member runs."""
        self.add_host(name, address)
        files = f"--exclude=var/lib/tern/{original} --exclude=var/lib/tern/snapshots etc/tern var/lib/tern*"
        self.hosts.run([name], f"ssh {original} 'cd /; tar -c {files}' | tar -C / -x")

    def errors(self, host: str) -> list[dict[str, Any]]:
        """The findings of `tern doctor` that are errors."""
        output = self.hosts.run([host], "tern doctor --output json 2>doctor.log || true")
        assert output, self.hosts.run([host], "cat doctor.log")
        return [each for each in json.loads(output)["findings"] if each["severity"] == "error"]

    def kubectl(self, arguments: str, stdin: str | None = None, on: str | None = None) -> str:
        """Runs on the first master. A shell reads `arguments`. It has to succeed.

        Only standard output is returned: kubectl logs the attempts that failed before it succeeded.
        """
        document = "" if stdin is None else f" <<'END_OF_INPUT'\n{stdin}\nEND_OF_INPUT"
        script = f"kubectl --kubeconfig {ADMIN_KUBECONFIG} {arguments}{document}"
        return self.hosts.standard_output(on or self.masters[0], script)

    def get(self, arguments: str) -> Any:
        return json.loads(self.kubectl(f"get {arguments} --output json"))

    def refusal(self, host: str, script: str) -> str:
        """Runs a script that has to fail, and returns its output."""
        process = self.hosts.start(host, script)
        output = process.communicate(timeout=300)[0]
        assert process.returncode != 0, f"on {host}, this has succeeded:\n{script}\n{output}"
        return output

    def ready_nodes(self) -> Sequence[str]:
        """Their names, in order."""
        return sorted(
            node["metadata"]["name"]
            for node in json.loads(self.kubectl("get nodes --output json"))["items"]
            for condition in node["status"].get("conditions", [])
            if (condition["type"], condition["status"]) == ("Ready", "True")
        )

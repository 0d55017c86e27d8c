"""Machines for tests of deployment: sets of namespaces on a bridge for each subnet, with no way out.

Each has its own /etc, /run, /var/lib, /var/log, home directory and cgroups. `host_tools.py` stands in for the
programs that need a real machine.
"""

import contextlib
import ctypes
import ipaddress
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Self

from barrier import DELAY_ENVIRONMENT
from cluster import ROOT, tern_binary
from kube import KUBECTL
from polling import eventually

UNPACKED = ROOT / ".build-tools/usr"
TOOLS = Path(__file__).with_name("host_tools.py")

# Process 1 of a host. Arguments: its directory, its name, and the mounts of the cgroup hierarchies.
HOST_INIT = """
set -e
cd "$1"
hostname "$2"
mount -t tmpfs -o mode=755 tmpfs /run
mkdir -p /run/bin /run/etc/upper /run/etc/work lib log home
for program in tern kubectl; do
  touch /run/bin/$program && mount --bind "$(readlink -f ../$program)" /run/bin/$program
done
for tool in apt ssh sudo systemctl; do
  printf '#!/bin/sh\\nexec "$PYTHON" "$HOST_TOOLS" %s "$@"\\n' $tool >/run/bin/$tool
  chmod +x /run/bin/$tool
done
mount -t overlay -o lowerdir=/etc,upperdir=/run/etc/upper,workdir=/run/etc/work overlay /etc
[ -d /usr/lib/cni ] || mount -t overlay -o "lowerdir=$UNPACKED/lib:/usr/lib" overlay /usr/lib
rm -f /etc/resolv.conf /etc/machine-id /etc/cni/net.d/*
tr -d - </proc/sys/kernel/random/uuid >/etc/machine-id
touch /etc/resolv.conf
mount --bind lib /var/lib
mount --bind log /var/log
umount -l /sys
mount -t sysfs sysfs /sys
eval "$3"
mount --make-rshared /
ip link set lo up
export HOME="$PWD/home"
# The shell stays, and reaps orphans.
"$PYTHON" "$HOST_TOOLS" sshd
exit
"""


def hierarchies() -> list[tuple[Path, str, Path]]:
    """For each cgroup hierarchy its mount point, its controllers (none for v2), and this process's cgroup."""
    mounts = [line.split() for line in Path("/proc/self/mounts").read_text().splitlines()]
    found = []
    for line in Path("/proc/self/cgroup").read_text().splitlines():
        _, controllers, path = line.split(":", 2)
        for _, point, kind, options, *_ in mounts:
            has_controllers = set(controllers.split(",")) <= set(options.split(","))
            if (kind == "cgroup" and has_controllers) if controllers else kind == "cgroup2":
                found.append((Path(point), controllers, Path(point + path)))
    return found


@contextlib.contextmanager
def network_of(process: int) -> Iterator[None]:
    """Moves this thread into the process's network namespace. What it starts meanwhile stays there."""

    def enter(namespace: int) -> None:
        if ctypes.CDLL(None, use_errno=True).setns(namespace, 0) != 0:
            raise OSError(ctypes.get_errno(), "cannot enter the network namespace")

    with open("/proc/thread-self/ns/net") as own, open(f"/proc/{process}/ns/net") as other:
        enter(other.fileno())
        try:
            yield
        finally:
            enter(own.fileno())


def cgroup_name(host: str) -> str:
    return f"tern-host-{os.getpid()}-{host}"


def cgroup_file(host: str, *names: str) -> Path:
    """The first that exists, because cgroup v1 and v2 differ in their names."""
    for _, _, parent in hierarchies():
        for name in names:
            if (file := Path(parent, cgroup_name(host), name)).exists():
                return file
    raise FileNotFoundError(
        f"the cgroups of {host} have no {names[0]}. Enable its controller in their parent"
    )


def remove_cgroup(cgroup: Path) -> None:
    """Processes that were killed take a moment to leave."""

    def remove() -> bool:
        for directory, _, _ in os.walk(cgroup, topdown=False):
            os.rmdir(directory)
        return True

    eventually(remove, 30, f"{cgroup} is removed", interval=0.1, ignoring=(OSError,))


def ipv6_of(address: str) -> str:
    """10.0.1.22 becomes fd00:0:0:1::22."""
    return str(ipaddress.ip_address("fd00:0:0:{}::{}".format(*address.split(".")[2:])))


class Hosts:
    """`addresses` has each host's address in a subnet 10.0.N.0/24, whose bridge brN has the first address.

    The switch routes between the subnets, and knows no other route. With 6 among `families` hosts have the
    address of `ipv6_of`, and without 4 only that.
    """

    def __init__(self, addresses: Mapping[str, str], families: Sequence[int] = (4,)) -> None:
        self.families, self.subnets = families, set[int]()
        self.directory, self.addresses = Path(tempfile.mkdtemp(prefix="tern-hosts-")), dict(addresses)
        # Process 1 of each host, by its ID on this machine.
        self.processes: dict[str, int] = {}
        self.lifetimes: dict[str, contextlib.ExitStack] = {}
        self.environment = {
            "PATH": f"/run/bin:{UNPACKED}/bin:/usr/sbin:/usr/bin:/sbin:/bin",
            "UNPACKED": str(UNPACKED),
            "HOSTS": str(self.directory),
            "PYTHON": sys.executable,
            "HOST_TOOLS": str(TOOLS),
            "PACKAGING": str(ROOT / "packaging"),
            **DELAY_ENVIRONMENT,
        }

    def __enter__(self) -> Self:
        with contextlib.ExitStack() as stack:
            if "TERN_KEEP" not in os.environ:
                # All mounts are in the hosts' namespaces, which are gone by then.
                stack.callback(shutil.rmtree, self.directory)
            (self.directory / "tern").symlink_to(os.path.abspath(tern_binary()))
            (self.directory / "kubectl").symlink_to(KUBECTL)
            self.switch = self.hold(stack, ["unshare", "--net", "sh", "-c", "echo ready; exec cat"])
            self.configure(self.switch.pid, "link set lo up")
            self.bridge_of("10.0.0.1")
            for name in self.addresses:
                self.create(name, stack)
            self.stack = stack.pop_all()
        return self

    def __exit__(self, kind: object, *_: object) -> None:
        for log in sorted(self.directory.glob("*/log/*.log")) if kind else []:
            print(f"--- {log}", *log.read_text(errors="replace").splitlines()[-15:], sep="\n")
        self.stack.close()

    def start(self, host: str, script: str, stderr: int = subprocess.STDOUT) -> subprocess.Popen[str]:
        """Runs a script as root, in the host's home directory."""
        command = [sys.executable, str(TOOLS), "ssh", host, "set -e\n" + script]
        streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": stderr}
        return subprocess.Popen(command, env=self.environment, text=True, **streams)

    def run(self, hosts: Sequence[str], script: str, timeout: float = 300) -> str:
        """Runs it on all of them at once, and returns their output. It has to succeed."""
        outputs = []
        for host, process in [(host, self.start(host, script)) for host in hosts]:
            outputs.append(process.communicate(timeout=timeout)[0])
            assert process.returncode == 0, f"on {host}:\n{script}\n{outputs[-1]}"
        return "".join(outputs)

    def standard_output(self, host: str, script: str) -> str:
        """Like `run` on one host, but what the script writes to standard error appears only if it fails."""
        process = self.start(host, script, stderr=subprocess.PIPE)
        output, errors = process.communicate(timeout=300)
        assert process.returncode == 0, f"on {host}:\n{script}\n{output}{errors}"
        return output

    def add(self, name: str, address: str) -> None:
        """A new machine, which may have the name and the address of one that was destroyed."""
        self.addresses[name] = address
        self.create(name, self.stack)

    def destroy(self, name: str) -> None:
        """The machine vanishes without a word to the others. Only its logs stay."""
        self.configure(self.switch.pid, f"link delete {name}")
        self.lifetimes.pop(name).close()
        (self.directory / name).rename(self.directory / f"{name}-destroyed-{self.processes.pop(name)}")
        del self.addresses[name]

    def path(self, host: str, path: str) -> Path:
        """Where this machine sees a file of the host."""
        return Path(f"/proc/{self.processes[host]}/root{path}")

    @contextlib.contextmanager
    def cut_off(self, host: str) -> Iterator[None]:
        """The switch drops the host's packets. Its link stays up, so nobody is told."""
        bridge = self.bridge_of(self.addresses[host])
        # With ARP on, the switch's own kernel would still respond on the port.
        self.configure(self.switch.pid, f"link set {host} arp off nomaster")
        try:
            yield
        finally:
            self.configure(self.switch.pid, f"link set {host} arp on master {bridge}")

    def cut_off_for(self, host: str, seconds: float) -> None:
        """Returns at once. The kernel ends the outage, so a busy machine cannot stretch it."""
        rules = f"""
            add table bridge outage-{host}
            delete table bridge outage-{host}
            table bridge outage-{host} {{
                set ports {{ type ifname; timeout {round(seconds * 1000)}ms; elements = {{ "{host}" }}; }}
                chain sent {{ type filter hook prerouting priority -300; iifname @ports drop; }}
                chain received {{ type filter hook postrouting priority -300; oifname @ports drop; }}
            }}
        """
        command = ["nsenter", f"--target={self.switch.pid}", "--net", "nft", "-f", "-"]
        subprocess.run(command, input=rules, text=True, check=True, env=self.environment)

    @contextlib.contextmanager
    def paused(self, host: str) -> Iterator[None]:
        """None of its processes runs, and its kernel responds to nothing, as during a live migration."""
        with self.cut_off(host), self.frozen(host):
            yield

    @contextlib.contextmanager
    def frozen(self, host: str) -> Iterator[None]:
        """None of its processes runs."""
        cgroups = {controllers: parent / cgroup_name(host) for _, controllers, parent in hierarchies()}
        if "freezer" in cgroups:
            file, frozen, thawed = cgroups["freezer"] / "freezer.state", "FROZEN", "THAWED"
        else:
            file, frozen, thawed = cgroups[""] / "cgroup.freeze", "1", "0"
        file.write_text(frozen)
        try:
            yield
        finally:
            file.write_text(thawed)

    def hold(self, stack: contextlib.ExitStack, command: list[str]) -> subprocess.Popen[bytes]:
        """The process ends when its input does, so also if this one is killed."""
        process = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=self.environment
        )
        stack.enter_context(process)
        assert process.stdout and process.stdout.readline() == b"ready\n"
        return process

    def configure(self, process: int, *lines: str) -> None:
        command = ["nsenter", f"--target={process}", "--net", "ip", "-batch", "-"]
        subprocess.run(command, input="\n".join(lines), text=True, check=True, env=self.environment)

    def create(self, name: str, all_hosts: contextlib.ExitStack) -> None:
        stack = self.lifetimes[name] = all_hosts.enter_context(contextlib.ExitStack())
        directory = self.directory / name
        # A host that boots again has its disk already.
        directory.mkdir(exist_ok=True)
        enter, mounts = self.create_cgroups(name, stack)
        namespaces = (
            "--net --mount --propagation private --uts --ipc --pid --cgroup --kill-child --mount-proc"
        )
        init = ["unshare", *namespaces.split(), "sh", "-c", HOST_INIT, "sh", str(directory), name, mounts]
        outer = self.hold(stack, ["sh", "-c", f'{enter}\nexec "$@"', "sh", *init])
        process = int(Path(f"/proc/{outer.pid}/task/{outer.pid}/children").read_text())
        self.processes[name] = process
        self.configure(
            self.switch.pid,
            f"link add {name} type veth peer eth0 netns {process}",
            f"link set {name} master {self.bridge_of(self.addresses[name])} up",
        )
        address = self.addresses[name]
        gateway = address.rpartition(".")[0] + ".1"
        self.assign(process, "eth0", address)
        self.configure(process, *(f"route add default via {each}" for each in self.of_families(gateway)))

    def of_families(self, address: str) -> list[str]:
        return [address if family == 4 else ipv6_of(address) for family in self.families]

    def assign(self, process: int, link: str, address: str) -> None:
        if 6 in self.families:
            # Until duplicate detection has ended for the link-local address, no neighbor can be found.
            with network_of(process):
                Path(f"/proc/sys/net/ipv6/conf/{link}/accept_dad").write_text("0")
        networks = [f"{each}/64 nodad" if ":" in each else f"{each}/24" for each in self.of_families(address)]
        self.configure(
            process, *(f"address add {each} dev {link}" for each in networks), f"link set {link} up"
        )

    def bridge_of(self, address: str) -> str:
        """Creates it for the first address of a subnet."""
        subnet = int(address.split(".")[2])
        if subnet in self.subnets:
            return f"br{subnet}"
        self.subnets.add(subnet)
        # Otherwise the bridge has the lowest address of its ports, which changes when one is cut off.
        self.configure(
            self.switch.pid, f"link add br{subnet} address 02:00:00:00:{subnet:02x}:01 type bridge"
        )
        self.assign(self.switch.pid, f"br{subnet}", f"10.0.{subnet}.1")
        with network_of(self.switch.pid):
            for setting in ("ipv4/ip_forward", "ipv6/conf/all/forwarding") if subnet else ():
                Path("/proc/sys/net", setting).write_text("1")
        return f"br{subnet}"

    def create_cgroups(self, name: str, stack: contextlib.ExitStack) -> tuple[str, str]:
        """Returns the commands that enter the host's cgroups, and those that mount them as the roots."""
        enter, mounts = [], ["mount -t tmpfs tmpfs /sys/fs/cgroup"]
        for point, controllers, parent in hierarchies():
            cgroup = parent / cgroup_name(name)
            cgroup.mkdir()
            stack.callback(remove_cgroup, cgroup)
            for file in ("cpuset.cpus", "cpuset.mems") if "cpuset" in controllers else ():
                (cgroup / file).write_text((parent / file).read_text())
            enter.append(f"echo $$ >{cgroup}/cgroup.procs")
            kind = f"cgroup -o {controllers}" if controllers else "cgroup2"
            mounts.append(f"mkdir -p {point} && mount -t {kind} cgroup {point}")
        return "\n".join(enter), "\n".join(mounts)

"""A `MachineCluster` whose hosts reboot and power off when `systemctl` says so.

    with PoweredCluster(masters=3, nodes=2) as cluster:
        cluster.hosts.run(["master-1"], "tern shutdown --yes")
        cluster.wait_until_off(cluster.machines)
        cluster.power_on("node-1")

A host that goes off loses its namespaces: all processes and containers, its mounts, its network and /run.
It keeps /etc, /var/lib, /var/log and its home directory. Each boot has an ID of its own.
"""

import contextlib
import subprocess
import threading
from collections.abc import Iterable
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any, Self

from machine_cluster import MachineCluster
from polling import eventually

BOOT_ID = "/proc/sys/kernel/random/boot_id"
FIRMWARE = f"""
    cat /proc/sys/kernel/random/uuid >/run/boot-id
    mount --bind /run/boot-id {BOOT_ID}
    touch /run/powered
"""
START = """
    cd /etc/systemd/system/multi-user.target.wants
    if [ -L containerd.service ]; then systemctl start containerd; fi
    if [ -L tern.service ]; then systemctl start tern; fi
"""
# In the order of the units. The first line is what tern-shutdown.service does.
STOP = """
    (cd /run/tern-shutdown && touch requested && flock --timeout "$(cat lock)" lock true) || true
    systemctl stop tern-watchdog tern containerd
"""
# The changes to /etc are in /run. A character device there stands for a file that was removed.
SAVE_ETC = "cd /run/etc/upper; find . ! -type c | tar -cf ~/../etc.tar --no-recursion -T -"
RESTORE_ETC = "tar -C /etc -xpf ~/../etc.tar"


class PoweredCluster(MachineCluster):
    def __init__(self, *arguments: Any, **options: Any) -> None:
        super().__init__(*arguments, **options)
        self.machines = self.masters + self.arbiters + self.nodes
        # What has happened, in order: "reboot", "poweroff", "off" or "on", and the host.
        self.events: list[tuple[str, str]] = []
        # The hosts that do not return from a reboot.
        self.broken: set[str] = set()
        # By host, a script that runs at its next boot, before the services.
        self.at_boot: dict[str, str] = {}
        self.off: set[str] = set()
        self.hardware_addresses: dict[str, str] = {}
        # Guards `hosts`, which is not made for threads.
        self.lock = threading.Lock()
        self.ending = threading.Event()

    def build(self) -> None:
        self.hosts.run(self.machines, FIRMWARE)
        super().build()

    def __enter__(self) -> Self:
        super().__enter__()
        pool = self.stack.enter_context(ThreadPoolExecutor(len(self.machines)))
        self.watchers: list[Future[None]] = [pool.submit(self.watch, host) for host in self.machines]
        self.stack.callback(self.ending.set)
        return self

    def __exit__(self, *details: Any) -> None:
        super().__exit__(*details)
        for watcher in self.watchers:
            watcher.result()

    def watch(self, host: str) -> None:
        while not self.ending.wait(0.1):
            for verb in ("reboot", "poweroff"):
                if (word := self.hosts.directory / host / verb).exists():
                    self.events.append((verb, host))
                    self.hosts.run([host], STOP)
                    word.unlink()
                    self.cut_power(host)
                    if verb == "reboot" and host not in self.broken:
                        self.power_on(host)

    def cut_power(self, host: str) -> None:
        self.hosts.run([host], SAVE_ETC)
        self.hardware_addresses[host] = self.hosts.run([host], "cat /sys/class/net/eth0/address").strip()
        with self.lock:
            self.hosts.configure(self.hosts.switch.pid, f"link delete {host}")
            lifetime = self.hosts.lifetimes.pop(host)
        lifetime.close()
        (self.hosts.directory / host / "ssh").unlink()
        self.events.append(("off", host))
        self.off.add(host)

    def power_on(self, host: str) -> None:
        assert host in self.off, f"{host} is on"
        with self.lock:
            self.hosts.create(host, self.hosts.stack)
        link = f"ip link set eth0 address {self.hardware_addresses[host]}"
        self.hosts.run([host], "\n".join([link, RESTORE_ETC, FIRMWARE, self.at_boot.pop(host, ""), START]))
        self.events.append(("on", host))
        self.off.remove(host)

    def wait_until_off(self, hosts: Iterable[str], timeout: float = 240) -> None:
        wanted = set(hosts)
        eventually(lambda: wanted <= self.off, timeout, lambda: self.events, interval=0.2)

    def asked(self, verb: str) -> list[str]:
        """The hosts that have called systemctl with it, in order."""
        return [host for event, host in self.events if event == verb]

    def kill(self, host: str, command: subprocess.Popen[str]) -> None:
        """Kills a command that was started as `echo $$ >pid; exec ...`."""
        with contextlib.suppress(AssertionError):
            self.hosts.run([host], "kill -KILL $(cat pid)")
        command.communicate()

"""Faults of a machine of `Hosts` that it survives, and that must cost it no pod and no connection."""

import contextlib
import time
from collections.abc import Callable, Iterator

from namespace_hosts import Hosts


@contextlib.contextmanager
def dropping(hosts: Hosts, host: str, match: str, hooks: str = "prerouting postrouting") -> Iterator[None]:
    """The host drops the packets that match this expression of nftables."""
    chains = "".join(
        f"chain {hook} {{ type filter hook {hook} priority -400; {match} drop; }}\n" for hook in hooks.split()
    )
    hosts.run([host], f"echo 'table inet fault {{\n{chains}}}' | nft -f -")
    try:
        yield
    finally:
        hosts.run([host], "nft delete table inet fault")


def pause(hosts: Hosts, host: str) -> None:
    """Neighbors ping the kernel, so a late thaw does not lengthen the silence."""
    hosts.cut_off_for(host, 1.5)
    with hosts.frozen(host):
        time.sleep(1.5)


def lose_packets(hosts: Hosts, host: str) -> None:
    """A fifth of them, in each direction."""
    rules = "iifname eth0 numgen random mod 5 == 0 drop; oifname eth0 numgen random mod 5 == 0"
    with dropping(hosts, host, rules):
        time.sleep(15)


def take_cpu(hosts: Hosts, host: str) -> None:
    """With the priority of Tern's own processes."""
    hosts.run(
        [host], "for _ in $(seq 16); do timeout 10 nice -n -15 sh -c 'while :; do :; done' & done; wait"
    )


def restart_tern(hosts: Hosts, host: str) -> None:
    hosts.run([host], "systemctl restart tern")


HARMLESS: list[Callable[[Hosts, str], None]] = [pause, lose_packets, take_cpu, restart_tern]

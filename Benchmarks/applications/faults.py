"""How each kind of fault is caused. None reaches beyond the namespaces and cgroups of the test's hosts."""

import contextlib
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

import namespace_hosts  # type: ignore[import-not-found]
import node_faults  # type: ignore[import-not-found]
from namespace_hosts import cgroup_file

from .schedule import Fault, Kind
from .testbed import Testbed

# Which of the packets that the victim sends, and which of those for it, the switch drops. These are matches
# of nftables, so an empty one takes all. $peer has the addresses of another victim and of its pods.
DROPS: dict[Kind, tuple[str | None, str | None]] = {
    Kind.OUTAGE: ("", ""),
    Kind.PAUSE: ("", ""),
    Kind.LINK: ("ip daddr $peer", "ip saddr $peer"),
    Kind.PACKET_LOSS: ("numgen random mod 5 == 0", "numgen random mod 5 == 0"),
    Kind.INCOMING: (None, ""),
    Kind.OUTGOING: ("", None),
    Kind.API_PORTS: ("tcp dport { 6443, 8443 }", "tcp dport { 6443, 8443 }"),
    Kind.KUBELET_PORT: (None, "tcp dport 10250"),
    Kind.ICMP: ("ip protocol icmp", "ip protocol icmp"),
    Kind.TCP: ("ip protocol tcp", "ip protocol tcp"),
    Kind.UDP: ("ip protocol udp", "ip protocol udp"),
}


def drop_packets(testbed: Testbed, fault: Fault) -> None:
    """Returns at once. The kernel ends the fault, so a busy machine cannot stretch it."""
    hosts, (sent, received) = testbed.hosts, DROPS[fault.kind]
    peer = testbed.victims[testbed.victims.index(fault.host) - 1]
    chains = "\n".join(
        f"chain {hook} {{ type filter hook {hook} priority -300; {port} @victim {match} drop; }}"
        for hook, port, match in (("prerouting", "iifname", sent), ("postrouting", "oifname", received))
        if match is not None
    )
    rules = f"""
        define peer = {{ {hosts.addresses[peer]}, {testbed.get(f"nodes/{peer}")["spec"]["podCIDR"]} }}
        add table bridge applications
        delete table bridge applications
        table bridge applications {{
            set victim {{ type ifname; timeout {fault.seconds}s; elements = {{ "{fault.host}" }}; }}
            {chains}
        }}
    """
    with namespace_hosts.network_of(hosts.switch.pid):
        subprocess.run(["nft", "-f", "-"], input=rules, text=True, check=True, env=hosts.environment)


@contextlib.contextmanager
def hanging(testbed: Testbed, host: str, role: str) -> Iterator[None]:
    """Stops a subcommand of `tern`, or the program that does its work."""
    found = [
        process.name
        for process, (program, *arguments) in testbed.processes(host, "cmdline").items()
        if Path(program).name.removeprefix("kube-") == role or arguments[:1] == [role]
    ]
    assert found, f"{host} runs no {role}"
    testbed.hosts.run([host], f"kill -STOP {' '.join(found)}")
    try:
        yield
    finally:
        # Tern's supervisor may have replaced the process.
        testbed.hosts.run([host], f"kill -CONT {' '.join(found)} || true")


@contextlib.contextmanager
def overwritten(file: Path, value: str) -> Iterator[None]:
    original = file.read_text()
    file.write_text(value)
    try:
        yield
    finally:
        file.write_text(original)


@contextlib.contextmanager
def ipv4_settings(testbed: Testbed, host: str, **settings: str) -> Iterator[None]:
    with namespace_hosts.network_of(testbed.hosts.processes[host]), contextlib.ExitStack() as stack:
        for name, value in settings.items():
            stack.enter_context(overwritten(Path("/proc/sys/net/ipv4", name), value))
        yield


def inflict(testbed: Testbed, fault: Fault) -> None:
    """Returns when the fault has ended."""
    hosts, host = testbed.hosts, fault.host
    if fault.kind in DROPS:
        drop_packets(testbed, fault)
    with contextlib.ExitStack() as stack:
        match fault.kind:
            case Kind.PAUSE:
                stack.enter_context(hosts.frozen(host))
            case Kind.KUBELET | Kind.PROXY | Kind.CONTAINERD | Kind.APISERVER:
                stack.enter_context(hanging(testbed, host, fault.kind.value))
            case Kind.CPU_QUOTA:
                # The host gets 1 ms of each 100.
                stack.enter_context(overwritten(cgroup_file(host, "cpu.max", "cpu.cfs_quota_us"), "1000"))
            case Kind.PID_LIMIT:
                # A service may crash for lack of a thread, and the hosts have no systemd to restart it.
                stack.callback(hosts.run, [host], "systemctl start containerd tern")
                stack.enter_context(overwritten(cgroup_file(host, "pids.max"), "1"))
            case Kind.PORT_RANGE:
                stack.enter_context(ipv4_settings(testbed, host, ip_local_port_range="40000 40001"))
            case Kind.ICMP_RATE:
                # The lowest bit of the mask stands for echo replies.
                stack.enter_context(ipv4_settings(testbed, host, icmp_ratemask="1", icmp_ratelimit="3000"))
            case Kind.CONNTRACK:
                # All namespaces share nf_conntrack_max, so a rule drops new flows as a full table would.
                stack.enter_context(node_faults.dropping(hosts, host, "ct state new", "input postrouting"))
            case _:
                assert fault.kind in DROPS
        time.sleep(fault.seconds)

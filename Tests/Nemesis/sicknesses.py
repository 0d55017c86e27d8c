"""The ways in which one member of three can be unable to serve.

Each is a context manager. It yields the time of the member's first failed or stalled operation, as soon as
the sickness is established. After the block it asserts that the sickness took hold, and cures it.
"""

import concurrent.futures
import contextlib
import dataclasses
import re
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path

from network import run
from polling import eventually
from sickness_testbed import PEER_PORT, Host, Testbed

# What Tern says when its log or a checkpoint needs space, and what etcd says before it exits.
NO_SPACE = re.compile(r"no disk space|(fatal|panic|\bC \|).*no space left on device")
NO_DESCRIPTORS = re.compile(r"too many open files", re.IGNORECASE)
# A member that lags by so many megabytes needs over 30 s to fetch them at this rate.
BACKLOG, CATCH_UP_RATE = 6, "1500kbit"
# More megabytes than the log of a new cluster has prepared, and than a leader sends unacknowledged.
BUFFERED = 20


def addresses(hosts: Sequence[Host]) -> str:
    return "{ " + ", ".join(host.address for host in hosts) + " }"


@contextlib.contextmanager
def dropping(host: Host, *, sources: Sequence[Host] = (), targets: Sequence[Host] = ()) -> Iterator[None]:
    """The packets of peer connections from `sources` to the host, and from it to `targets`, are lost.

    They are dropped where they arrive, because a sender would get an error from its own firewall.
    """
    receivers = [(target, [host]) for target in targets] + ([(host, list(sources))] if sources else [])
    with contextlib.ExitStack() as stack:
        for receiver, senders in receivers:
            match = f"ip saddr {addresses(senders)} tcp"
            rules = "; ".join(f"{match} {end} {PEER_PORT} counter drop" for end in ("sport", "dport"))
            chain = f"chain input {{ type filter hook input priority -300; {rules}; }}"
            receiver.run(f"nft 'table ip sickness {{ {chain}; }}'")
            stack.callback(receiver.run, "nft delete table ip sickness")
        yield
        tables = "".join(receiver.run("nft list table ip sickness") for receiver, _ in receivers)
        assert re.search(r"counter packets [1-9]", tables), "no packet was dropped"


def cut_off(testbed: Testbed, host: Host) -> contextlib.AbstractContextManager[None]:
    return dropping(host, sources=testbed.others(host), targets=testbed.others(host))


@contextlib.contextmanager
def throttled(sender: Host, receiver: Host) -> Iterator[None]:
    """Only what the sender's member sends to the receiver's. The short queue keeps the link's delay small."""
    match = f"tc filter add dev eth0 parent 1: protocol ip u32 match ip dst {receiver.address}/32 match ip"
    sender.run(f"""
        tc qdisc add dev eth0 root handle 1: htb
        tc class add dev eth0 parent 1: classid 1:1 htb rate {CATCH_UP_RATE}
        tc qdisc add dev eth0 parent 1:1 tbf rate {CATCH_UP_RATE} burst 16k latency 50ms
        {match} sport {PEER_PORT} 0xffff flowid 1:1
        {match} dport {PEER_PORT} 0xffff flowid 1:1""")
    try:
        yield
    finally:
        sender.run("tc qdisc delete dev eth0 root")


def received_bytes(host: Host) -> int:
    """On its peer connections."""
    sockets = host.run(f"ss -Htni '( sport = :{PEER_PORT} or dport = :{PEER_PORT} )'")
    return sum(map(int, re.findall(r"bytes_received:(\d+)", sockets)))


def write_until(testbed: Testbed, host: Host, logged: re.Pattern[str], megabytes: int) -> float | None:
    """Writes through the other members until the host's member logs this. Returns when it did, if so."""
    start, is_over = len(host.log()), threading.Event()

    def write() -> None:
        for _ in range(megabytes):
            if not is_over.is_set():
                testbed.put_filler(testbed.others(host))

    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        writing = pool.submit(write)
        try:
            eventually(lambda: logged.search(host.log(), start) or writing.done(), 300, interval=0.02)
            return time.monotonic() if logged.search(host.log(), start) else None
        finally:
            is_over.set()


def use_up_buffers(testbed: Testbed, host: Host) -> None:
    for _ in range(BUFFERED):
        if not testbed.put_filler(testbed.others(host)):
            return


def thread_states(host: Host) -> str:
    """A letter for each thread, as `ps` shows it."""
    states = ""
    for file in Path(f"/proc/{host.pid()}/task").glob("*/stat"):
        with contextlib.suppress(OSError):
            states += file.read_text().rpartition(") ")[2][0]
    return states


def dead(testbed: Testbed, host: Host) -> Iterator[float]:
    with host.down():
        yield time.monotonic()
        assert host.pid() is None, "the member runs"


def catching_up(testbed: Testbed, host: Host) -> Iterator[float]:
    others = testbed.others(host)
    with contextlib.ExitStack() as stack:
        with host.down():
            onset = time.monotonic()
            for _ in range(BACKLOG):
                eventually(lambda: testbed.put_filler(others), 30, "the others take writes")
            for other in others:
                stack.enter_context(throttled(other, host))
        eventually(lambda: received_bytes(host) > 100_000, 30, "the member fetches entries", interval=0.2)
        yield onset
        assert host.pid() and not testbed.takes_writes([host], 0.5), "the member has caught up"


def restarted_and_cut_off(testbed: Testbed, host: Host) -> Iterator[float]:
    with contextlib.ExitStack() as stack:
        with host.down():
            onset = time.monotonic()
            stack.enter_context(cut_off(testbed, host))
        eventually(lambda: host.run(f"ss -Htln sport = :{PEER_PORT}"), 30, "the member listens", interval=0.2)
        yield onset
        assert host.pid(), "the member has ended"


def full_disk(testbed: Testbed, host: Host) -> Iterator[float]:
    host.disk.fill()
    try:
        # The member notices only when it has used up the files that it had prepared.
        onset = write_until(testbed, host, NO_SPACE, 300)
        assert onset, f"the member never lacked space:\n{host.log()[-2000:]}"
        yield onset
    finally:
        host.disk.free()


def frozen_disk(testbed: Testbed, host: Host) -> Iterator[float]:
    with host.disk.frozen():
        yield time.monotonic()
        assert "D" in thread_states(host), "no thread waits for the disk"


def read_only_disk(testbed: Testbed, host: Host) -> Iterator[float]:
    start = len(host.log())
    try:
        # What ext4 does after an error in its own structures.
        host.run(f"mount -o remount,abort $(findmnt -no TARGET -S {host.disk.device} | head -n 1)")
        yield time.monotonic()
        assert re.search("read-only file system|input/output error", host.log()[start:], re.IGNORECASE)
    finally:
        host.remount()


def stalled_applier(testbed: Testbed, host: Host) -> Iterator[float]:
    with host.stalled_applier():
        yield time.monotonic()
        assert host.pid() and not testbed.takes_writes([host], 0.5), "the member applies entries"


def unheard(testbed: Testbed, host: Host) -> Iterator[float]:
    with dropping(host, targets=testbed.others(host)):
        yield time.monotonic()


def deaf(testbed: Testbed, host: Host) -> Iterator[float]:
    with dropping(host, sources=testbed.others(host)):
        yield time.monotonic()


def one_way_link(testbed: Testbed, host: Host) -> Iterator[float]:
    """The link is that between the leader and a follower. Both still reach the third member."""
    leader = testbed.leader()
    with dropping(host, targets=[testbed.others(host)[0] if leader is host else leader]):
        yield time.monotonic()


def no_descriptors(testbed: Testbed, host: Host) -> Iterator[float]:
    pid, start = host.pid(), len(host.log())
    owner = Path(f"/proc/{pid}").stat()
    # Root may lack the capability to change the limits of another user's process.
    prlimit = ["setpriv", f"--reuid={owner.st_uid}", f"--regid={owner.st_gid}", "--clear-groups"]
    prlimit += ["prlimit", f"--pid={pid}"]
    usual = run(*prlimit, "--nofile", "--noheadings", "--output=SOFT").strip()
    run(*prlimit, "--nofile=3:")
    try:
        onset = time.monotonic()
        # Its open files and connections still work, so it is made to need a new file.
        use_up_buffers(testbed, host)
        yield onset
        is_closed = not testbed.takes_writes([host], 0.5)
        assert is_closed or NO_DESCRIPTORS.search(host.log(), start), "the member accepts connections"
    finally:
        subprocess.run([*prlimit, f"--nofile={usual}:"], capture_output=True, check=False)


def reissue(host: Host, directory: Path, seconds: int) -> Path:
    """The member's peer certificate with the same key and names, but valid for only so much longer."""
    (directory / "index").touch()
    (directory / "ca.conf").write_text(
        f"[ca]\ndefault_ca = own\n[own]\ndatabase = {directory}/index\nnew_certs_dir = {directory}\n"
        "rand_serial = yes\ndefault_md = sha256\ncopy_extensions = copyall\npolicy = names\n"
        "[names]\ncommonName = supplied\n"
    )
    stem, ca = host.certs / f"{host.name}-peer", host.certs / "ca"
    request, certificate = directory / "request", directory / "peer.crt"
    copy = f"-x509toreq -copy_extensions copyall -in {stem}.crt -key {stem}.key -out {request}"
    run("openssl", "x509", *copy.split())
    start, end = (time.strftime("%y%m%d%H%M%SZ", time.gmtime(time.time() + at)) for at in (-3600, seconds))
    sign = f"-batch -notext -config {directory}/ca.conf -cert {ca}.crt -keyfile {ca}.key -in {request}"
    run("openssl", "ca", *sign.split(), "-startdate", start, "-enddate", end, "-out", str(certificate))
    certificate.chmod(0o644)
    return certificate


def expired_certificate(testbed: Testbed, host: Host) -> Iterator[float]:
    file = host.own_certs / f"{host.name}-peer.crt"
    starts = [len(each.log()) for each in testbed.hosts]
    with tempfile.TemporaryDirectory(prefix="tern-expiry-") as directory:
        # A member reloads the file within a second. A mount keeps a master from renewing it.
        certificate = reissue(host, Path(directory), seconds=3)
        host.run(f"mount --bind {certificate} {file}")
        try:
            check = ["openssl", "x509", "-in", str(certificate), "-checkend", "0"]
            eventually(lambda: subprocess.run(check, capture_output=True).returncode, 10, interval=0.5)
            # Validity includes its last second. And a certificate matters only to a new connection.
            time.sleep(1)
            host.run(f"ss -HK state established '( sport = :{PEER_PORT} or dport = :{PEER_PORT} )'")
            yield time.monotonic()
            logs = "".join(each.log()[start:] for each, start in zip(testbed.hosts, starts, strict=True))
            assert re.search("expired", logs, re.IGNORECASE), "no member has refused the certificate"
        finally:
            host.run(f"umount {file}")


def removed(testbed: Testbed, host: Host) -> Iterator[float]:
    """A member that hears of its removal exits, so this one is cut off first."""
    member_id, others = testbed.member_id(host), testbed.etcdctl(testbed.others(host), 2)

    def is_removed() -> bool:
        others.run("member", "remove", member_id)
        listed = others.run("member", "list")
        return bool(listed.code == 0 and len(listed.lines) == 2)

    with cut_off(testbed, host):
        onset = time.monotonic()
        eventually(is_removed, 60, "the member is removed", interval=0.2)
        yield onset
        assert host.pid(), "the member has ended"
    testbed.rejoin(host)


@dataclasses.dataclass(frozen=True)
class Sickness:
    name: str
    steps: Callable[[Testbed, Host], Iterator[float]]
    # A pattern for the cause that `tern status` and the doctor have to give.
    cause: str
    # A follower of Tern whose log is stuck still applies what the leader sends ahead. So that this hides
    # nothing, the trial calls `use_up_buffers` once a leader has had time to hand over.
    blocks_log: bool = False
    # Whether a process is killed or exits. It is chance whether a call is in flight there at that moment.
    ends_process: bool = False
    # Whether the member may serve again before the cure, because its supervisor has restarted it.
    may_recover: bool = False
    # A pattern for what the doctor has to find on the sick master, if the others cannot see the cause.
    local_cause: str | None = None

    def afflict(self, testbed: Testbed, host: Host) -> contextlib.AbstractContextManager[float]:
        return contextlib.contextmanager(self.steps)(testbed, host)


NO_RESPONSE = "unreachable|no response"
SICKNESSES = {
    sickness.name: sickness
    for sickness in [
        Sickness("dead", dead, NO_RESPONSE, ends_process=True),
        Sickness("catching-up", catching_up, "starting", ends_process=True),
        Sickness("cut-off", restarted_and_cut_off, "starting|no leader", ends_process=True),
        Sickness("full-disk", full_disk, "disk full", blocks_log=True),
        Sickness("frozen-disk", frozen_disk, "log stalled", blocks_log=True),
        # A failed write is final, so the member exits.
        Sickness("read-only-disk", read_only_disk, NO_RESPONSE, ends_process=True, local_cause="read-only"),
        Sickness("stalled-applier", stalled_applier, "applier stalled"),
        Sickness("unheard", unheard, "no leader"),
        Sickness("deaf", deaf, "no leader"),
        Sickness("one-way-link", one_way_link, "no leader"),
        # It cannot accept the connection of whoever asks it.
        Sickness(
            "no-descriptors",
            no_descriptors,
            NO_RESPONSE,
            ends_process=True,
            may_recover=True,
            local_cause="out of file descriptors",
        ),
        Sickness("expired-certificate", expired_certificate, "no leader", local_cause="expired"),
        Sickness("removed", removed, "not a member|no member"),
    ]
}
ROLES = ("leader", "follower")
# With these the sick member cannot acknowledge entries, so the loss of a second one stops all writes.
LOSES_QUORUM = {("full-disk", "follower"), ("frozen-disk", "follower"), ("cut-off", "follower")}

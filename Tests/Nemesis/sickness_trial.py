"""Plays one sickness while clients run, and judges the outcome.

The rule: while two members are healthy, no call fails that was begun more than `GRACE` seconds after the sick
member's first failed or stalled operation, and no watch stays behind.
"""

import abc
import concurrent.futures
import contextlib
import dataclasses
import datetime
import re
import time
from collections.abc import Iterator

from polling import WaitTimeoutError, eventually
from sickness_clients import Clients
from sickness_testbed import Host, Testbed
from sicknesses import Sickness, use_up_buffers

GRACE = 3
# For so many seconds after that, the clients go on writing. The watches then get as long to catch up.
WINDOW = 4


@dataclasses.dataclass(frozen=True)
class Diagnosis:
    """What `tern status` or `tern doctor` has said."""

    tool: str
    exit_code: int
    # One for each member or finding.
    statements: list[str]

    def names(self, host: Host, cause: str) -> bool:
        member = rf"(^|[ ,]){re.escape(host.name)}\b|{re.escape(host.address)}\b"
        return any(re.search(member, each) and re.search(cause, each) for each in self.statements)


@dataclasses.dataclass(frozen=True)
class Failure:
    # In seconds since the onset of the sickness.
    began: float
    description: str

    def __str__(self) -> str:
        return f"at {self.began:.1f} s: {self.description}"


@dataclasses.dataclass
class Outcome:
    # Both count what was begun after the onset.
    calls: int = 0
    failures: list[Failure] = dataclasses.field(default_factory=list)
    # The watches that stayed behind. A Service that has not followed its pod is one.
    behind: list[str] = dataclasses.field(default_factory=list)
    # What Tern's tools have got wrong.
    misdiagnoses: list[str] = dataclasses.field(default_factory=list)
    # What the sick member logged until its cure.
    log: str = ""
    # The time of day, in UTC.
    onset: str = ""

    @property
    def late_failures(self) -> list[Failure]:
        return [failure for failure in self.failures if failure.began > GRACE]

    @property
    def violations(self) -> list[str]:
        return [*map(str, self.late_failures), *self.behind, *self.misdiagnoses]

    def is_worse_than(self, peer: "Outcome", sickness: Sickness) -> bool:
        allowed = len(peer.failures) + (1 if sickness.ends_process else 0)
        return len(self.failures) > allowed or len(self.behind) > len(peer.behind)

    def report(self) -> str:
        lines = [f"{len(self.failures)} of {self.calls} calls failed", *map(str, self.failures)]
        # Of the lines that differ only in their numbers, the first.
        logged: dict[str, str] = {}
        for line in self.log.splitlines():
            logged.setdefault(re.sub(r"\d+", "", line), line)
        lines += [*self.behind, *self.misdiagnoses, f"--- the member's log; onset at {self.onset}"]
        lines += list(logged.values())[:60]
        return "\n".join(line[:600] for line in lines)


class ObservedTestbed(Testbed):
    @abc.abstractmethod
    def choose(self, role: str) -> Host:
        """The member that is to be sick."""

    @abc.abstractmethod
    def start_clients(self, stack: contextlib.ExitStack) -> Clients: ...

    @abc.abstractmethod
    def diagnose(self, healthy: Host) -> list[Diagnosis]:
        """Runs Tern's tools there."""

    def diagnose_locally(self, sick: Host) -> list[Diagnosis]:
        """Runs the tools that examine the machine itself."""
        return []

    def exercise(self) -> list[str]:
        """What else is done while the member is sick. Returns what has stayed behind."""
        return []


def misdiagnoses(testbed: ObservedTestbed, sickness: Sickness, host: Host, pid: int | None) -> Iterator[str]:
    """The tools have to name each member through which no write succeeds.

    That need not be the afflicted one: a lost link harms whichever of its ends does not lead.
    `pid` is the process that was afflicted.
    """
    with concurrent.futures.ThreadPoolExecutor(len(testbed.hosts)) as pool:
        results = list(pool.map(lambda each: testbed.takes_writes([each], 2), testbed.hosts))
    unable = [each for each, result in zip(testbed.hosts, results, strict=True) if not result]
    if len(unable) > 1:
        yield f"no write succeeds through {' or '.join(each.name for each in unable)}"
        return
    if not unable:
        if not sickness.may_recover:
            yield "writes succeed through all members, so there is nothing to diagnose"
        return
    for diagnosis in testbed.diagnose(testbed.others(unable[0])[0]):
        if not diagnosis.names(unable[0], sickness.cause):
            yield f"{diagnosis.tool} lacks '{sickness.cause}' for {unable[0].name}: {diagnosis.statements}"
    if cause := sickness.local_cause:
        diagnoses = testbed.diagnose_locally(host)
        # The cause has ended with the process, even if its successor does not serve yet.
        if sickness.may_recover and host.pid() != pid:
            return
        for diagnosis in diagnoses:
            if not any(re.search(cause, each) for each in diagnosis.statements):
                yield f"{diagnosis.tool} on {host.name} lacks '{cause}': {diagnosis.statements}"


def misdiagnoses_without_quorum(testbed: ObservedTestbed, host: Host) -> Iterator[str]:
    """A member that still logs, such as one whose applier is stalled, may keep the quorum."""
    with testbed.without_quorum(host) as survivor:
        if not testbed.takes_writes([survivor], GRACE):
            content = [each for each in testbed.diagnose(survivor) if each.exit_code == 0]
            if content and not testbed.takes_writes([survivor], GRACE):
                for each in content:
                    yield f"{each.tool} exits with 0 although no write succeeds: {each.statements}"


def play(
    testbed: ObservedTestbed,
    sickness: Sickness,
    role: str,
    loses_quorum: bool = False,
    catch_up: int = WINDOW,
) -> Outcome:
    """Asserts that the sickness took hold, and that the member serves again after the cure.

    With `loses_quorum`, a second member is killed for a while after the clients have finished.
    The watches get `catch_up` seconds after the last write.
    """
    outcome = Outcome()
    with contextlib.ExitStack() as stack:
        clients = testbed.start_clients(stack)
        eventually(lambda: all(each.has_events() for each in clients.watches), 60, "all watches have events")
        host = testbed.choose(role)
        start, pid = len(host.log()), host.pid()
        with sickness.afflict(testbed, host) as onset:
            # These are the durations of the experiment, and no waits for a condition.
            time.sleep(max(0, onset + GRACE - time.monotonic()))
            if sickness.blocks_log:
                use_up_buffers(testbed, host)
            end = time.monotonic() + WINDOW
            outcome.behind += testbed.exercise()
            time.sleep(max(0, end - time.monotonic()))
            clients.stop_writing()
            with contextlib.suppress(WaitTimeoutError):
                eventually(lambda: not clients.behind(), catch_up)
            outcome.behind += clients.behind()
            stack.close()
            outcome.misdiagnoses += misdiagnoses(testbed, sickness, host, pid)
            outcome.log = host.log()[start:]
            if loses_quorum:
                outcome.misdiagnoses += misdiagnoses_without_quorum(testbed, host)
    for each in testbed.hosts:
        testbed.wait_until_serving(each)
    calls = [
        (writer.title, call) for writer in clients.writers for call in writer.calls if call.began >= onset
    ]
    outcome.calls = len(calls)
    moment = datetime.datetime.fromtimestamp(time.time() - time.monotonic() + onset, datetime.timezone.utc)
    outcome.onset = moment.time().isoformat("milliseconds")
    outcome.failures = [
        Failure(call.began - onset, f"{title} failed after {call.ended - call.began:.1f} s: {call.error}")
        for title, call in sorted(calls, key=lambda each: each[1].began)
        if call.error
    ]
    return outcome

"""One fault, while all applications are under load."""

import concurrent.futures
import contextlib
import json
import subprocess
import time
from collections.abc import Sequence
from typing import Any

import polling  # type: ignore[import-not-found]

from .faults import inflict
from .installation import Installation
from .outcome import Outcome, decode_outcome
from .schedule import Fault
from .testbed import Testbed

# In seconds, for pods to get ready, and again for their application to work.
START_TIMEOUT = 300
# The processes that keep connections between members. Sentinel itself closes its own after 6 s of silence.
SERVERS = {"postgres": "postgres", "rabbitmq": "beam.smp", "sentinel": "redis-server"}


class Observation:
    """One application during one fault. It leads the steps of pods/agent.py."""

    def __init__(self, installation: Installation, stack: contextlib.ExitStack) -> None:
        self.installation = installation
        self.require(self.wait_for_pods(START_TIMEOUT))
        # `kubectl exec` would tie the agent to the API server and the kubelet, which are under test.
        namespaces = installation.client_process() / "ns"
        command = ["nsenter", f"--net={namespaces}/net", f"--mount={namespaces}/mnt", "/usr/bin/python3"]
        self.agent = subprocess.Popen(
            [*command, "-m", "pods.agent", installation.name, str(len(installation.hosts))],
            env={"PATH": "/bin:/usr/bin", "PYTHONPATH": "/code"},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        )
        stack.enter_context(self.agent)
        stack.callback(self.agent.kill)
        self.send(START_TIMEOUT)

    def begin(self) -> None:
        self.pods, self.connections = self.owners(), self.peer_connections()
        self.send(None)

    def finish(self, deadline: float) -> Outcome:
        problem = self.wait_for_pods(deadline - time.monotonic())
        self.send(deadline - time.monotonic())
        fields, pods = self.receive(), self.owners()
        has_failed_over = fields.pop("has_failed_over")
        fields["problem"] = problem or fields["problem"]
        fields["replaced_pods"] = [kind for uid, kind in self.pods.items() if uid not in pods]
        fields["broken_peer_connections"] = len(self.connections - self.peer_connections())
        outcome = decode_outcome(fields)
        self.installation.is_pristine = not (has_failed_over or outcome.problem or outcome.replaced_pods)
        return outcome

    def require(self, problem: str) -> None:
        name = self.installation.name
        assert not problem, f"{name} does not work before the fault: {problem}{self.installation.logs()}"

    def send(self, timeout: float | None) -> None:
        print(json.dumps(timeout), file=self.agent.stdin, flush=True)

    def receive(self) -> Any:
        assert self.agent.stdout
        line = self.agent.stdout.readline()
        assert line, f"the clients of {self.installation.name} have crashed; see above"
        return json.loads(line)

    def wait_for_pods(self, timeout: float) -> str:
        """Returns the problem that remains, if any."""
        try:
            polling.eventually(lambda: not self.installation.problem(), timeout, interval=1)
        except polling.WaitTimeoutError:
            return self.installation.problem()
        return ""

    def owners(self) -> dict[str, str]:
        """The kind of each pod's controller, by the pod's UID."""
        pods = self.installation.pods()
        alive = (pod["metadata"] for pod in pods if "deletionTimestamp" not in pod["metadata"])
        return {each["uid"]: each["ownerReferences"][0]["kind"] for each in alive}

    def peer_connections(self) -> set[frozenset[str]]:
        server = SERVERS.get(self.installation.name)
        return self.installation.testbed.peer_connections(server) if server else set()


def play(
    testbed: Testbed, installations: Sequence[Installation], fault: Fault, recovery_timeout: float
) -> dict[str, Outcome]:
    """It ends as soon as all applications have recovered. Raises AssertionError if one fails beforehand."""
    with concurrent.futures.ThreadPoolExecutor() as pool, contextlib.ExitStack() as stack:
        observations = [Observation(each, stack) for each in installations]
        for each in observations:
            each.require(each.receive())
        for each in observations:
            each.begin()
        inflict(testbed, fault)
        deadline = time.monotonic() + recovery_timeout
        return dict(pool.map(lambda each: (each.installation.name, each.finish(deadline)), observations))

"""Usage: python3 -m pods.agent APPLICATION MEMBERS

Runs an application's clients during one fault. Three lines of JSON on the standard input lead it:

1. The seconds in which the application must work. It responds with what is wrong, or with an empty string.
2. `null`, when the fault begins.
3. After the fault, the seconds that are left for recovery. It responds with its counts.
"""

import dataclasses
import importlib
import json
import sys
import threading
import time
from collections.abc import Callable

from .load import TIMEOUT, Client, Route, Traffic, within
from .workload import PermanentError, Workload

# For how many seconds all requests must have succeeded, before and after the fault.
WARM_UP, QUIET = 1, 3


def retry(action: Callable[[], object], deadline: float) -> str:
    """Returns an empty text once it succeeds, or else its last error."""
    pause = 0.25
    while True:
        try:
            within(TIMEOUT, action)
            return ""
        except Exception as error:
            if time.monotonic() > deadline or isinstance(error, PermanentError):
                return " ".join(str(error).split()) if isinstance(error, AssertionError) else repr(error)
        time.sleep(pause)
        pause = min(pause * 1.1, 2)


class Agent:
    def __init__(self, workload: Workload) -> None:
        self.workload, self.stopping = workload, threading.Event()
        self.clients: list[Client] = []
        self.lost_commits = 0

    def start(self, deadline: float) -> str:
        if problem := retry(self.prepare, deadline):
            return problem
        self.threads = [
            threading.Thread(target=each.run, args=[self.stopping], daemon=True) for each in self.clients
        ]
        for thread in self.threads:
            thread.start()
        return self.wait_for_health(WARM_UP, deadline)

    def prepare(self) -> None:
        self.primary = self.first_primary = self.workload.primary()
        self.clients = self.workload.clients()

    def begin(self) -> None:
        self.began = time.monotonic()
        for client in self.clients:
            client.traffic, client.failures = Traffic(client.traffic.route), []

    def wait_for_health(self, quiet: float, deadline: float) -> str:
        began = time.monotonic()

        def check() -> None:
            for each in self.clients:
                moment, text = each.failures[-1] if each.failures else (began, "no response yet")
                is_quiet = each.due > max(began, moment) + quiet
                assert is_quiet, f"requests on {Route(each.traffic.route).value} fail: {text}"
            self.primary = self.workload.primary()

        time.sleep(quiet)
        return retry(check, max(deadline, time.monotonic() + quiet))

    def audit(self) -> None:
        keys = {key for client in self.clients for key in client.acknowledged}
        self.lost_commits = len(self.workload.missing(keys))
        assert not self.workload.orphans(), "a session whose client has gone still holds its locks"

    def finish(self, deadline: float) -> dict[str, object]:
        problem = self.wait_for_health(QUIET, deadline)
        self.stopping.set()
        for thread in self.threads:
            thread.join()
        leftover = retry(self.audit, max(deadline, time.monotonic() + QUIET))
        failures = sorted(
            (moment - self.began, number, text)
            for number, client in enumerate(self.clients)
            for moment, text in client.failures
        )
        return {
            "traffic": [dataclasses.asdict(client.traffic) for client in self.clients],
            "lost_commits": self.lost_commits,
            "problem": problem or leftover,
            "failures": ["{:.1f} s, client {}: {}".format(*each) for each in failures],
            "has_failed_over": self.primary != self.first_primary,
        }


def main(application: str, members: str) -> None:
    # Only this application's library needs to be installed.
    agent = Agent(importlib.import_module(f"pods.{application}").Application(int(members)))
    print(json.dumps(agent.start(float(input()) + time.monotonic())), flush=True)
    input()
    agent.begin()
    print(json.dumps(agent.finish(float(input()) + time.monotonic())), flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])

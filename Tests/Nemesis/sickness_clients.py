"""The clients that run while a member is sick. They record each call, and what each watch has seen."""

import collections
import contextlib
import dataclasses
import http.client
import itertools
import json
import select
import socket
import ssl
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any, Protocol

from sickness_testbed import Testbed

# In seconds. It is etcdctl's default.
TIMEOUT = 5
FAILURES = (OSError, http.client.HTTPException)
# An API server has one watch of the store for each resource. With so many, one is likely on the sick member.
RESOURCES = ("configmaps", "secrets", "serviceaccounts", "endpoints", "limitranges", "podtemplates")
POD = {"spec": {"containers": [{"name": "main", "image": "none"}]}}
PREFIX = "sickness-"
NUMBERS = itertools.count()


@dataclasses.dataclass(frozen=True)
class Call:
    # The key or object that it writes.
    name: str
    began: float
    ended: float
    error: str | None


class Writer:
    """Begins calls at a fixed rate, whether or not the earlier ones have ended."""

    def __init__(
        self, title: str, rate: float, write: Callable[[str], str | None], kinds: tuple[str, ...]
    ) -> None:
        """`write` gets a name of the form KIND/NAME, and returns an error or None."""
        self.title, self.rate, self.write, self.kinds = title, rate, write, kinds
        self.calls: list[Call] = []
        self.stopping = threading.Event()
        self.thread = threading.Thread(target=self.run, daemon=True)

    def run(self) -> None:
        threads = []
        for kind in itertools.cycle(self.kinds):
            if self.stopping.wait(1 / self.rate):
                break
            name = f"{kind}/{PREFIX}{next(NUMBERS)}"
            threads.append(threading.Thread(target=self.call, args=[name], daemon=True))
            threads[-1].start()
        for thread in threads:
            thread.join()

    def call(self, name: str) -> None:
        began = time.monotonic()
        try:
            error = self.write(name)
        except Exception as failure:
            error = repr(failure)
        self.calls.append(Call(name, began, time.monotonic(), error))

    def acknowledged(self, kind: str) -> set[str]:
        return {call.name for call in list(self.calls) if not call.error and call.name.startswith(f"{kind}/")}

    @contextlib.contextmanager
    def running(self) -> Iterator["Writer"]:
        self.thread.start()
        try:
            yield self
        finally:
            self.stopping.set()
            self.thread.join()


class Watch(Protocol):
    @property
    def title(self) -> str: ...

    def missing(self) -> set[str]:
        """The acknowledged writes of which it has had no event."""

    def has_events(self) -> bool: ...


def etcdctl_writer(testbed: Testbed) -> Writer:
    """Each put is a new process. It gets all three endpoints, with each in turn as the first."""
    hosts, turns = list(testbed.hosts), itertools.count()

    def put(key: str) -> str | None:
        first = next(turns) % len(hosts)
        result = testbed.etcdctl(hosts[first:] + hosts[:first], TIMEOUT).run("put", key, "")
        return f"exit code {result.code}: {result.err}" if result.code else None

    return Writer("etcdctl put", 4, put, ("keys",))


class EtcdctlWatch:
    """One process of `etcdctl watch`, which resumes by itself or not at all."""

    def __init__(self, title: str, background: Any, writer: Writer) -> None:
        self.name, self.background, self.writer = title, background, writer

    @property
    def title(self) -> str:
        if self.background.process.poll() is None:
            return self.name
        return f"{self.name}, which has exited with {self.background.lines[-2:]},"

    def missing(self) -> set[str]:
        return self.writer.acknowledged("keys") - set(self.background.lines)

    def has_events(self) -> bool:
        return "PUT" in self.background.lines


@dataclasses.dataclass(frozen=True)
class API:
    """Each request gets a new connection."""

    host: str
    port: int
    context: ssl.SSLContext

    def connection(self) -> http.client.HTTPSConnection:
        return http.client.HTTPSConnection(self.host, self.port, context=self.context, timeout=TIMEOUT)

    def borrow(self) -> contextlib.AbstractContextManager[http.client.HTTPSConnection]:
        return contextlib.closing(self.connection())

    def call(self, method: str, path: str, body: Any = None) -> tuple[int, bytes]:
        """Like client-go, it repeats only a request that got Retry-After."""
        deadline = time.monotonic() + TIMEOUT
        while True:
            with self.borrow() as connection:
                headers = {"Content-Type": "application/json"}
                connection.request(method, path, body and json.dumps(body), headers)
                response = connection.getresponse()
                content, pause = response.read(), response.getheader("Retry-After")
            if not pause or time.monotonic() + int(pause) >= deadline:
                return response.status, content
            time.sleep(int(pause))


class KeptConnections(API):
    """Requests take turns on connections that stay open, which a balancer cannot move to another server."""

    def __init__(self, api: API, count: int) -> None:
        super().__init__(api.host, api.port, api.context)
        self.idle = collections.deque(self.connection() for _ in range(count))

    @contextlib.contextmanager
    def borrow(self) -> Iterator[http.client.HTTPSConnection]:
        try:
            connection = self.idle.popleft()
        except IndexError:
            connection = self.connection()
        # Go's transport notices that an idle connection was closed.
        if connection.sock and select.select([connection.sock], [], [], 0)[0]:
            connection.close()
        with contextlib.ExitStack() as on_failure:
            on_failure.callback(connection.close)
            yield connection
            on_failure.pop_all()
        self.idle.append(connection)

    def close(self) -> None:
        for connection in self.idle:
            connection.close()


def collection(resource: str) -> str:
    return f"/api/v1/namespaces/kube-public/{resource}"


def api_writer(api: API, title: str = "API create") -> Writer:
    def create(path: str) -> str | None:
        resource, name = path.split("/")
        body = {"metadata": {"name": name}, **({"template": POD} if resource == "podtemplates" else {})}
        status, content = api.call("POST", collection(resource), body)
        return None if status == http.HTTPStatus.CREATED else f"{status} {content[:300]!r}"

    return Writer(title, 7, create, RESOURCES)


class APIWatch:
    """Like an informer, it resumes a watch that has ended, and starts over after an error."""

    def __init__(self, api: API, resource: str, writer: Writer) -> None:
        self.title, self.api, self.resource, self.writer = f"API watch of {resource}", api, resource, writer
        self.seen: set[str] = set()
        self.version = ""
        self.stopping = threading.Event()
        self.connection = api.connection()

    def missing(self) -> set[str]:
        return self.writer.acknowledged(self.resource) - set(self.seen)

    def has_events(self) -> bool:
        return bool(self.seen & self.writer.acknowledged(self.resource))

    def follow(self) -> None:
        self.connection.request(
            "GET", f"{collection(self.resource)}?watch=true&resourceVersion={self.version}"
        )
        response = self.connection.getresponse()
        if self.connection.sock:
            self.connection.sock.settimeout(None)
        while (
            not self.stopping.is_set()
            and response.status == http.HTTPStatus.OK
            and (line := response.readline())
        ):
            event = json.loads(line)
            if event["type"] == "ERROR":
                self.version = ""
                return
            metadata = event["object"]["metadata"]
            self.seen.add(f"{self.resource}/{metadata['name']}")
            # The events that a watch without a version begins with are not in the order of their versions.
            self.version = str(max(int(self.version or 0), int(metadata["resourceVersion"])))

    def run(self) -> None:
        while not self.stopping.wait(0.2):
            with contextlib.suppress(*FAILURES, json.JSONDecodeError), contextlib.closing(self.connection):
                self.follow()

    @contextlib.contextmanager
    def running(self) -> Iterator["APIWatch"]:
        threading.Thread(target=self.run, daemon=True).start()
        try:
            yield self
        finally:
            self.stopping.set()
            with contextlib.suppress(OSError, AttributeError):
                self.connection.sock.shutdown(socket.SHUT_RDWR)


@dataclasses.dataclass
class Clients:
    writers: list[Writer] = dataclasses.field(default_factory=list)
    watches: list[Watch] = dataclasses.field(default_factory=list)

    def add_api(self, api: API, stack: contextlib.ExitStack) -> None:
        writer = stack.enter_context(api_writer(api).running())
        self.writers.append(writer)
        self.watches += [stack.enter_context(APIWatch(api, each, writer).running()) for each in RESOURCES]

    def stop_writing(self) -> None:
        """Waits for the calls that are in flight, which a cure might otherwise save."""
        for writer in self.writers:
            writer.stopping.set()
        for writer in self.writers:
            writer.thread.join()

    def behind(self) -> list[str]:
        return [f"{each.title} lacks {len(lack)} events" for each in self.watches if (lack := each.missing())]

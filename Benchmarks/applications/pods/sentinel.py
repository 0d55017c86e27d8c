"""Redis with Sentinel. The client asks the Sentinels' Service for the primary, and connects to that pod."""

from typing import Any

import redis  # type: ignore[import-not-found]

from .load import DEADLINE, Client, Route
from .workload import Workload

SENTINEL_PORT = 26379


def call(host: str, command: str, *arguments: str, port: int = 6379) -> Any:
    with redis.Redis(host, port, socket_timeout=DEADLINE, decode_responses=True) as server:
        return server.execute_command(command, *arguments)


def primary_by(sentinel: str) -> Any:
    return call(sentinel, "SENTINEL MASTER", "main", port=SENTINEL_PORT)


class Writer:
    """It has a bare connection, because the library's pool would replace a broken one unnoticed."""

    def __init__(self) -> None:
        self.connection = redis.Connection(primary_by("sentinel")["ip"], socket_connect_timeout=DEADLINE)
        self.connection.connect()

    def request(self, key: int) -> None:
        self.connection.send_command("SADD", "ledger", key)
        self.connection.read_response()

    def close(self) -> None:
        self.connection.disconnect()


class Application(Workload):
    def clients(self) -> list[Client]:
        call(self.primary(), "DEL", "ledger")
        return [Client(Route.POD, Writer)]

    def primary(self) -> str:
        views, others = [primary_by(each) for each in self.members], len(self.members) - 1
        primary: str = views[0]["ip"]
        offset = call(primary, "INFO", "replication")["master_repl_offset"]
        for member, view in zip(self.members, views, strict=True):
            assert (view["ip"], view["flags"]) == (primary, "master"), f"{member}'s Sentinel doubts {primary}"
            known = min(view["num-slaves"], view["num-other-sentinels"])
            assert known >= others, f"{member}'s Sentinel does not know all members"
            state = call(member, "INFO", "replication")
            is_following = state.get("master_link_status") == "up" and state["slave_repl_offset"] >= offset
            assert member == primary or is_following, f"{member} does not follow the primary"
        return primary

    def missing(self, keys: set[int]) -> set[int]:
        return keys - set(map(int, call(primary_by("sentinel")["ip"], "SMEMBERS", "ledger")))

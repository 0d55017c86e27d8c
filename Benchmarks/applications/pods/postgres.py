"""PostgreSQL under Patroni. One pgbench uses the primary's Service, and one the members' own names."""

import contextlib
import functools
import subprocess
from pathlib import Path
from typing import Any

import psycopg2  # type: ignore[import-untyped]

from .load import DEADLINE, Client, Route
from .workload import Workload

OPTIONS = f"user=postgres connect_timeout={DEADLINE}"
SCRIPT = Path("/tmp/pgbench.sql")
# pgbench reads each transaction's key from its input and reports the commit, so that its requests count like
# all others. The advisory lock lasts as long as the session, and so shows one that outlives its client.
TRANSACTION = r"""
\setshell key read key && echo $key
BEGIN;
SELECT pg_advisory_lock_shared(1);
INSERT INTO ledger VALUES (:key);
COMMIT;
\shell echo committed
"""


def query(host: str, statement: str) -> list[Any]:
    """The first column of the result."""
    with contextlib.closing(psycopg2.connect(f"host={host} {OPTIONS}")) as connection:
        connection.autocommit = True
        cursor = connection.cursor()
        cursor.execute(statement)
        return [row[0] for row in cursor] if cursor.description else []


class Pgbench:
    def __init__(self, hosts: str) -> None:
        program = max(Path("/usr/lib/postgresql").glob("*/bin/pgbench"))
        database = f"host={hosts} {OPTIONS} target_session_attrs=read-write"
        self.process = subprocess.Popen(
            [program, "--no-vacuum", "--time=86400", f"--file={SCRIPT}", database],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            bufsize=0,
        )

    def request(self, key: int) -> None:
        assert self.process.stdin and self.process.stdout
        self.process.stdin.write(b"%d\n" % key)
        errors = []
        for line in self.process.stdout:
            if line == b"committed\n":
                return
            errors += [line.decode()] if b"error" in line else []
        raise ConnectionError(*errors[:1])

    def close(self) -> None:
        assert self.process.stdin
        self.process.kill()
        self.process.stdin.close()
        self.process.wait()


class Application(Workload):
    def clients(self) -> list[Client]:
        SCRIPT.write_text(TRANSACTION)
        query("postgres", "CREATE TABLE IF NOT EXISTS ledger (key integer); TRUNCATE ledger")
        routes = {Route.SERVICE: "postgres", Route.POD: ",".join(self.members)}
        return [Client(route, functools.partial(Pgbench, hosts)) for route, hosts in routes.items()]

    def primary(self) -> str:
        primaries = [each for each in self.members if query(each, "SELECT pg_is_in_recovery()") == [False]]
        assert len(primaries) == 1, f"there are {len(primaries)} primaries"
        (position,) = query(primaries[0], "SELECT pg_current_wal_flush_lsn()")
        # Only a replica that has got the latest commits proves that its connection works.
        statement = f"SELECT status = 'streaming' AND flushed_lsn >= '{position}' FROM pg_stat_wal_receiver"
        for each in self.members:
            assert each in primaries or query(each, statement) == [True], (
                f"{each} does not follow the primary"
            )
        return primaries[0]

    def missing(self, keys: set[int]) -> set[int]:
        return keys - set(query("postgres", "SELECT key FROM ledger"))

    def orphans(self) -> int:
        return len(query("postgres", "SELECT pid FROM pg_locks WHERE locktype = 'advisory'"))

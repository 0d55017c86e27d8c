"""The fixture of the formats that hold users, alarms and changed members. This program records it.

    export TERN=/path/to/tern PYTHONPATH=Tests/Integration/harness
    .build-venv/bin/python Tests/Compatibility/system_data.py

Never record it again: a later format gets a fixture of its own.
"""

import contextlib
import json
from pathlib import Path
from typing import Any

import archives
import membership
from etcd_rpc import Client
from polling import eventually
from stored_data import stopped_cluster

FIXTURE = Path(__file__).parent / "formats/keyspace-3"
ROOT_LOGIN = {"name": "root", "password": "secret"}


def contents(member: Any) -> dict[str, Any]:
    """What the member serves of users, roles, alarms, members and keys."""
    eventually(lambda: is_ready(member))
    with member.channel() as channel:
        client = Client(channel)
        token = client.call("Authenticate", ROOT_LOGIN)["token"]

        def get(method: str, **request: Any) -> Any:
            response = client.call(method, request, token)
            return {name: value for name, value in response.items() if name != "header"}

        members = get("MemberList", linearizable=True)["members"]
        reader = client.call("Authenticate", {"name": "logged", "password": "late"})["token"]
        served = {
            "auth": get("AuthStatus"),
            "users": {name: get("UserGet", name=name) for name in get("UserList")["users"]},
            "roles": {name: get("RoleGet", role=name) for name in get("RoleList")["roles"]},
            "alarms": get("Alarm"),
            "members": {member["name"]: member["ID"] for member in members},
            "permitted": client.call("Range", {"key": b"app/key"}, reader)["kvs"],
            "denied": client.call("Range", {"key": b"other"}, reader).message,
        }
    return dict(json.loads(json.dumps(served, default=repr)))


def is_ready(member: Any) -> bool:
    assert member.is_running, member.log_tail()
    with contextlib.suppress(OSError):
        return "true" in member.get("/health?exclude=NOSPACE")
    return False


def record() -> None:
    with stopped_cluster() as cluster:
        cluster.start()
        membership.join(membership.new_member(cluster, "d"))
        membership.remove(cluster.members[2])
        for step in (
            "user add root:secret",
            "user grant-role root root",
            "user add certified --no-password",
            "role add app",
            "role grant-permission app --prefix read app/",
            "role grant-permission app --from-key write z",
            "auth enable",
        ):
            cluster.etcdctl()(*step.split())
        # A clean stop writes a checkpoint. What follows is only in the log of the members that are killed.
        assert [member.stop() for member in cluster.members] == [0, 0, 0]
        cluster.start()
        for step in ("user add logged:late", "user grant-role logged app", "put app/key value"):
            cluster.etcdctl()("--user=root:secret", *step.split())
        with cluster.members[0].channel() as channel:
            client = Client(channel)
            token = client.call("Authenticate", ROOT_LOGIN)["token"]
            assert client.call("Alarm", {"action": 1, "memberID": 1, "alarm": 1}, token)["alarms"]
        expected = [contents(member) for member in cluster.members]
        assert expected[0] == expected[1] == expected[2]
        for member in cluster.members[:2]:
            member.kill()
        assert cluster.members[2].stop() == 0
        assert not FIXTURE.exists()
        archives.save(FIXTURE, cluster.directory / "data", expected[0])


if __name__ == "__main__":
    record()

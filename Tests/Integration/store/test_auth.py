"""Authentication: every call as every kind of caller, tokens, open streams, etcdctl, and the logs."""

import base64
import contextlib
import dataclasses
import json
import re
import subprocess
import time
import urllib.error
import urllib.request

import pytest

from cluster import Cluster
from etcd_rpc import Client, Failure, grpc
from etcdctl import Etcdctl

pytestmark = pytest.mark.tern

NO_USER = Failure("INVALID_ARGUMENT", "etcdserver: user name is empty")
BAD_TOKEN = Failure("UNAUTHENTICATED", "etcdserver: invalid auth token")
DENIED = Failure("PERMISSION_DENIED", "etcdserver: permission denied")
UNKNOWN_USER = Failure("FAILED_PRECONDITION", "etcdserver: user name not found")
WRONG_PASSWORD = Failure("INVALID_ARGUMENT", "etcdserver: authentication failed, invalid user ID or password")
CANCEL_REASONS = {
    "rpc error: code = InvalidArgument desc = etcdserver: user name is empty": NO_USER,
    "rpc error: code = Unauthenticated desc = etcdserver: invalid auth token": BAD_TOKEN,
    "rpc error: code = PermissionDenied desc = etcdserver: permission denied": DENIED,
}

# From the tests of Go's bcrypt.
GO_PASSWORD, GO_HASH = "allmine", b"$2a$10$XajjQvNhvvRt5GSeFk1xFeyqRrsxkhBkUiQeg0dt.wU1qD4aFDcga"
APP = {"key": b"/app/", "range_end": b"/app0"}
KEY = {"key": b"/app/key"}
LEASE, EMPTY_LEASE, LOCK_LEASE, NO_LEASE = 1, 2, 3, 4


class Store:
    """A cluster with authentication on, which accepts plain connections beside those with certificates."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.connect()
        self.tokens = {}
        self.secrets = set()
        self.root("UserAdd", name="root", password="secret-of-root")
        self.root("UserGrantRole", user="root", role="root")
        self.enable()

    def connect(self):
        # A shared connection would go on backing off after a member has restarted.
        options = [("grpc.use_local_subchannel_pool", 1)]
        self.clients = [Client(grpc.insecure_channel(m.endpoint, options)) for m in self.cluster.members]
        self.client = self.clients[0]

    def root(self, method, **request):
        response = self.client.call(method, request, self.tokens.get("root"))
        assert not isinstance(response, Failure), (method, response)
        return response

    def enable(self):
        self.root("AuthEnable")
        for name in {"root", *self.tokens}:
            self.tokens[name] = self.login(name)

    def login(self, name, password=None):
        password = password or f"secret-of-{name}"
        self.secrets.add(password)
        response = self.client.call("Authenticate", {"name": name, "password": password})
        if isinstance(response, Failure):
            return response
        self.secrets.add(response["token"])
        return response["token"]

    def add_user(self, name, *permissions):
        """Returns the token of a new user with a role of the same name."""
        self.root("UserAdd", name=name, password=f"secret-of-{name}")
        if permissions:
            self.root("RoleAdd", name=name)
            self.root("UserGrantRole", user=name, role=name)
        for permission in permissions:
            self.root("RoleGrantPermission", name=name, perm=permission)
        return self.login(name)


@contextlib.contextmanager
def running_store(size, auth=""):
    cluster = Cluster(
        size, config=f"[auth]\nbcrypt-cost = 4\n{auth}\n[tls.client]\nmode = 'preferred'", tls=True
    )
    command = cluster.command
    cluster.command = lambda member: [*command(member), "--log-level", "trace"]
    with cluster:
        store = Store(cluster)
        yield store
        for member in cluster.members:
            log = member.log.read_text(errors="replace")
            assert not [secret for secret in store.secrets if secret in log]
            assert not re.search(r"\$2[aby]\$|JDJ[hi]J", log), "a hash, as it is or in base64"


@pytest.fixture(scope="module")
def store():
    with running_store(3) as store:
        store.tokens |= {
            "no role": store.add_user("no role"),
            "reader": store.add_user("reader", {"permType": "READ", **APP}),
            "writer": store.add_user("writer", {"permType": "WRITE", **APP}),
            "editor": store.add_user("editor", {"permType": "READWRITE", **APP}),
            "other range": store.add_user(
                "other range", {"permType": "READWRITE", "key": b"/b", "range_end": b"/c"}
            ),
        }
        for lease in LEASE, EMPTY_LEASE, LOCK_LEASE:
            store.root("LeaseGrant", ID=lease, TTL=3600)
        store.root("Put", key=b"/app/leased", lease=LEASE)
        yield store


# --- the matrix

ADMINS = {"root", "certificate root"}
EDITORS = ADMINS | {"editor", "certificate editor"}
READERS = EDITORS | {"reader"}
WRITERS = EDITORS | {"writer"}
USERS = READERS | WRITERS | {"no role", "other range", "certificate stranger"}
ANYONE = USERS | {"none", "bad token"}


@dataclasses.dataclass
class Row:
    method: str
    request: dict
    allowed: set
    # Part of the error that an allowed caller gets. Some requests are made to fail, to change nothing.
    error: str = ""
    # Whether the call asks for the root role, which an unknown common name fails in a way of its own.
    is_admin: bool = False


def admin(method, request=None, error="", also=frozenset()):
    return Row(method, request or {}, ADMINS | also, error, is_admin=True)


def nested(**operation):
    """A txn with the operation two levels down, in branches that are not taken."""
    return {"failure": [{"request_txn": {"failure": [operation]}}]}


OUTSIDE = {"key": b"/app/", "range_end": b"/app1"}
OTHER_KEY = {"key": b"/b", "lease": LEASE}
LEADER = {"name": b"/app/office", "key": b"/app/office/none", "rev": 1, "lease": NO_LEASE}
MATRIX = [
    Row("Range", KEY, READERS),
    Row("Range", {**APP, "serializable": True, "count_only": True}, READERS),
    Row("Range", OUTSIDE, ADMINS),
    Row("Range", {**KEY, "range_end": b"\0"}, ADMINS),
    Row("Range", {}, ANYONE, "key is not provided"),
    Row("RangeStream", APP, READERS),
    Row("RangeStream", OUTSIDE, ADMINS),
    Row("Put", KEY, WRITERS),
    Row("Put", {**KEY, "prev_kv": True}, EDITORS),
    Row("Put", {**OTHER_KEY, "ignore_value": True}, ADMINS, "key not found"),
    Row("DeleteRange", KEY, WRITERS),
    Row("DeleteRange", {**KEY, "prev_kv": True}, EDITORS),
    Row("Txn", {}, USERS),
    Row("Txn", {"compare": [KEY]}, READERS),
    Row("Txn", {"compare": [OUTSIDE]}, ADMINS),
    Row("Txn", {"compare": [KEY], "success": [{"request_put": KEY}]}, EDITORS),
    Row("Txn", nested(request_range=APP), READERS),
    Row("Txn", nested(request_put=KEY), WRITERS),
    Row("Txn", nested(request_put={**KEY, "prev_kv": True}), EDITORS),
    Row("Txn", nested(request_put=OTHER_KEY), ADMINS),
    Row("Txn", nested(request_delete_range={**KEY, "prev_kv": True}), EDITORS),
    admin("Compact", {"revision": 1 << 40}, "future revision"),
    Row("Watch", {"create_request": APP}, READERS),
    Row("Watch", {"create_request": OUTSIDE}, ADMINS),
    Row("LeaseGrant", {"TTL": 3600}, USERS),
    Row("LeaseRevoke", {"ID": NO_LEASE}, USERS, "lease not found"),
    Row("LeaseRevoke", {"ID": LEASE}, WRITERS),
    Row("LeaseKeepAlive", {"ID": LEASE}, WRITERS),
    Row("LeaseKeepAlive", {"ID": EMPTY_LEASE}, USERS),
    Row("LeaseTimeToLive", {"ID": LEASE}, USERS),
    Row("LeaseTimeToLive", {"ID": LEASE, "keys": True}, READERS),
    Row("LeaseLeases", {}, READERS),
    Row("Lock", {"name": b"/app/lock", "lease": LOCK_LEASE}, EDITORS),
    Row("Unlock", {"key": b"/app/lock/none"}, WRITERS),
    Row("Campaign", {"name": b"/app/office", "lease": LOCK_LEASE}, EDITORS),
    Row("Proclaim", {"leader": LEADER}, EDITORS, "not leader"),
    Row("Leader", {"name": b"/app/office"}, READERS),
    Row("Observe", {"name": b"/app/office"}, READERS),
    Row("Resign", {"leader": LEADER}, EDITORS),
    Row("MemberList", {}, USERS),
    admin("MemberAdd", {"peerURLs": ["not a URL"]}, "URLs are invalid"),
    admin("MemberRemove", {"ID": 1}, "member not found"),
    admin("MemberUpdate", {"ID": 1, "peerURLs": ["not a URL"]}, "URLs are invalid"),
    admin("MemberPromote", {"ID": 1}, "member not found"),
    Row("Status", {}, USERS),
    Row("Alarm", {"action": "GET"}, USERS),
    admin("Alarm", {"action": "DEACTIVATE", "memberID": 1, "alarm": "NOSPACE"}),
    admin("Alarm", {"action": "ACTIVATE", "memberID": 1, "alarm": "NONE"}),
    admin("Defragment"),
    admin("Hash"),
    admin("HashKV"),
    admin("Snapshot"),
    admin("MoveLeader", {"targetID": 1}, " leader"),
    admin("Downgrade", {"action": "CANCEL"}),
    Row("Authenticate", {"name": "reader", "password": "secret-of-reader"}, ANYONE),
    Row("AuthStatus", {}, ANYONE - {"bad token"}),
    admin("AuthEnable"),
    admin("AuthDisable"),
    admin("UserAdd", {"name": "reader"}, "already exists"),
    admin("UserGet", {"name": "editor"}, also=EDITORS),
    admin("UserList"),
    admin("UserDelete", {"name": "root"}, "invalid auth management"),
    admin("UserChangePassword", {"name": "nobody", "password": "x"}, "user name not found"),
    admin("UserGrantRole", {"user": "reader", "role": "nothing"}, "role name not found"),
    admin("UserRevokeRole", {"name": "reader", "role": "editor"}, "not granted"),
    admin("RoleAdd", {"name": "reader"}, "already exists"),
    admin("RoleGet", {"role": "editor"}, also=EDITORS),
    admin("RoleList"),
    admin("RoleDelete", {"role": "nothing"}, "role name not found"),
    admin("RoleGrantPermission", {"name": "reader"}, "permission not given"),
    admin("RoleRevokePermission", {"role": "reader", "key": b"none"}, "not granted"),
]


def first_response(client, method, request, token):
    with client.stream(method, token) as stream:
        stream.send(request)
        stream.end()
        response = stream.receive()
    if isinstance(response, dict) and response.get("canceled"):
        return CANCEL_REASONS[response["cancel_reason"]]
    return response


def refusal(caller, row):
    special = {"none": NO_USER, "bad token": BAD_TOKEN, "certificate stranger": row.is_admin and UNKNOWN_USER}
    return special.get(caller) or DENIED


def test_the_matrix_has_a_row_for_every_call(store):
    assert {row.method for row in MATRIX} == set(store.client.methods)


@pytest.mark.parametrize("caller", sorted(ANYONE))
def test_every_call_as(store, caller):
    client = store.client
    if caller.startswith("certificate "):
        client = Client(store.cluster.members[0].channel(user=caller.split()[1]), client.methods)
    store.root("Campaign", name=b"/app/office", lease=LOCK_LEASE)
    wrong = []
    for row in MATRIX:
        token = "AAAA.AAAA" if caller == "bad token" else store.tokens.get(caller)
        response = first_response(client, row.method, row.request, token)
        if caller not in row.allowed:
            is_right = response == refusal(caller, row)
        elif row.error:
            is_right = isinstance(response, Failure) and row.error in response.message
        else:
            is_right = isinstance(response, dict)
        if not is_right:
            wrong.append((row.method, row.request, str(response)[:200]))

        if row.method == "AuthDisable" and isinstance(response, dict):
            store.enable()
        if row.method == "LeaseRevoke" and isinstance(response, dict):
            store.root("LeaseGrant", ID=LEASE, TTL=3600)
            store.root("Put", key=b"/app/leased", lease=LEASE)
    assert not wrong


def test_a_token_takes_precedence_over_a_certificate(store):
    client = Client(store.cluster.members[0].channel(), store.client.methods)
    assert client.call("UserList", token=store.tokens["reader"]) == DENIED
    assert client.call("UserList", token="expired") == BAD_TOKEN


def test_the_gateway_takes_a_token_and_never_a_certificate(store):
    def post(scheme, **headers):
        url = f"{scheme}://{store.cluster.members[0].endpoint}/v3/auth/user/list"
        request = urllib.request.Request(url, b"{}", headers)
        try:
            return urllib.request.urlopen(request, timeout=30, context=store.cluster.ssl_context()).status
        except urllib.error.HTTPError as error:
            return error.code

    assert post("http", Authorization=f"Bearer {store.tokens['root']}") == 200
    assert post("http", Authorization=store.tokens["reader"]) == 403
    assert post("https") == 400


def test_the_certificate_of_a_json_proxy_names_no_user(store):
    call = store.cluster.members[0].channel().unary_unary("/etcdserverpb.Auth/UserList")
    assert b"root" in call(b"", timeout=30)
    with pytest.raises(grpc.RpcError, match="user name is empty"):
        call(b"", timeout=30, metadata=[("grpcgateway-accept", "*/*")])


# --- passwords and tokens


def test_a_token_works_on_every_member_until_the_password_changes(store):
    token = store.add_user("carol", {"permType": "READ", **APP})
    assert all(
        "header" in client.call("Range", {**KEY, "serializable": True}, token) for client in store.clients
    )

    store.root("UserChangePassword", name="carol", password="a-newer-secret")

    assert [client.call("Range", KEY, token) for client in store.clients] == [BAD_TOKEN] * 3
    assert store.login("carol") == WRONG_PASSWORD
    assert "header" in store.clients[2].call("Range", KEY, store.login("carol", "a-newer-secret"))


def test_a_token_outlives_the_leader_that_issued_it(store):
    leader = store.cluster.leader()
    login = {"name": "editor", "password": "secret-of-editor"}
    token = store.clients[store.cluster.members.index(leader)].call("Authenticate", login)["token"]
    store.secrets.add(token)
    survivor = next(c for m, c in zip(store.cluster.members, store.clients, strict=True) if m is not leader)

    leader.kill()

    store.cluster.leader()
    assert "header" in survivor.call("Put", KEY, token)
    leader.start()
    store.cluster.wait_healthy()
    store.connect()
    assert all("header" in client.call("Put", KEY, token) for client in store.clients)


def test_a_supplied_hash_is_used_unless_it_is_too_expensive(store):
    store.root("UserAdd", name="dave", hashedPassword=base64.b64encode(GO_HASH))
    expensive = {"name": "dave", "hashedPassword": base64.b64encode(GO_HASH.replace(b"$10$", b"$31$"))}

    assert (
        "use at most 15" in store.client.call("UserChangePassword", expensive, store.tokens["root"]).message
    )
    assert store.client.call("Authenticate", {"name": "dave"}) == WRONG_PASSWORD
    assert isinstance(store.login("dave", GO_PASSWORD), str)


def test_a_user_without_a_password_cannot_log_in(store):
    store.root("UserAdd", name="erin", options={"no_password": True})
    store.root("UserChangePassword", name="erin", password="secret-of-erin")
    assert "no password user" in store.login("erin").message


def test_guessing_is_slowed_down_without_locking_the_user_out(store):
    store.add_user("frank")
    assert {store.login("frank", f"wrong-guess-{n}") for n in range(10)} == {WRONG_PASSWORD}

    began = time.monotonic()
    store.login("frank", "one-more-guess")
    assert isinstance(store.login("frank"), str)
    assert time.monotonic() - began > 0.9


def test_json_web_tokens_survive_a_restart(tmp_path):
    key = tmp_path / "jwt.key"
    subprocess.run(["openssl", "genpkey", "-algorithm", "ed25519", "-out", key], check=True)
    with running_store(1, f"token = 'jwt'\njwt-method = 'EdDSA'\njwt-private-key-file = '{key}'") as store:
        token = store.add_user("grace", {"permType": "READ", **APP})
        header, claims, signature = token.split(".")
        assert json.loads(base64.urlsafe_b64decode(claims + "==")).keys() == {"username", "revision", "exp"}

        store.cluster.members[0].kill()
        store.cluster.start()
        store.connect()

        client = store.client
        assert "header" in client.call("Range", KEY, token)
        assert client.call("Range", KEY) == NO_USER
        assert (
            client.call("Range", KEY, f"{header}.{store.tokens['root'].split('.')[1]}.{signature}")
            == BAD_TOKEN
        )


# --- open streams


@pytest.mark.parametrize(
    ("name", "change", "request_", "expected"),
    [
        ("w1", "RoleRevokePermission", {"role": "w1", **APP}, DENIED),
        ("w2", "UserRevokeRole", {"name": "w2", "role": "w2"}, DENIED),
        ("w3", "UserDelete", {"name": "w3"}, BAD_TOKEN),
        ("w4", "UserChangePassword", {"name": "w4", "password": "a-newer-secret"}, BAD_TOKEN),
    ],
)
def test_open_streams_end_with_their_permission(store, name, change, request_, expected):
    token = store.add_user(name, {"permType": "READWRITE", **APP})
    client = store.clients[1]
    with client.stream("Watch", token) as watch, client.stream("LeaseKeepAlive", token) as renewals:
        watch.send({"create_request": KEY})
        renewals.send({"ID": LEASE})
        assert "canceled" not in watch.receive() and renewals.receive()["TTL"] == 3600

        store.root(change, **request_)
        store.root("Put", **KEY)

        response = watch.receive()
        assert "events" not in response and CANCEL_REASONS[response["cancel_reason"]] == expected
        renewals.send({"ID": LEASE})
        assert renewals.receive() == expected


def test_a_revocation_spares_the_other_watches_of_a_stream(store):
    token = store.add_user("heidi", {"permType": "READ", **KEY}, {"permType": "READ", "key": b"/lost"})
    with store.client.stream("Watch", token) as watch:
        for watch_id, key in (1, KEY["key"]), (2, b"/lost"):
            watch.send({"create_request": {"key": key, "watch_id": watch_id}})
            assert "canceled" not in watch.receive()

        store.root("RoleRevokePermission", role="heidi", key=b"/lost")
        store.root("Put", **KEY)

        assert [(r["watch_id"], "events" in r) for r in (watch.receive(), watch.receive())] == [
            (2, False),
            (1, True),
        ]


def test_enabling_cancels_only_the_watches_without_credentials(store):
    store.root("AuthDisable")
    certified = Client(store.cluster.members[0].channel(user="editor"), store.client.methods)
    with store.client.stream("Watch") as anonymous, certified.stream("Watch") as known:
        for watch in anonymous, known:
            watch.send({"create_request": KEY})
            assert "canceled" not in watch.receive()

        store.enable()
        store.root("Put", **KEY)

        assert CANCEL_REASONS[anonymous.receive()["cancel_reason"]] == NO_USER
        assert "events" in known.receive()


# --- etcdctl


def test_etcdctl_manages_users_and_roles(store):
    root = Etcdctl(store.cluster.endpoints, ["--user", "root:secret-of-root"])
    ivan = Etcdctl(store.cluster.endpoints, ["--user", "ivan:a-newer-secret"])
    root("user", "add", "ivan:secret-of-ivan")
    root("user", "passwd", "ivan", "--interactive=false", stdin="a-newer-secret\n")
    root("role", "add", "web")
    root("role", "grant-permission", "web", "readwrite", "/web/", "--prefix")
    root("user", "grant-role", "ivan", "web")

    assert "ivan" in root("user", "list") and "web" in root("role", "list")
    assert ivan("user", "get", "ivan") == ["User: ivan", "Roles: web"]
    assert "\t[/web/, /web0) (prefix /web/)" in ivan("role", "get", "web")
    assert ivan("put", "/web/a", "1") == ["OK"]

    root("role", "revoke-permission", "web", "/web/", "--prefix")
    assert "permission denied" in ivan.fails("get", "/web/a")
    root("user", "revoke-role", "ivan", "web")
    root("role", "delete", "web")
    root("user", "delete", "ivan")
    assert "authentication failed" in ivan.fails("get", "/web/a")

    assert root("auth", "disable") == ["Authentication Disabled"]
    assert ivan("get", "/web/a") == ["/web/a", "1"]
    assert root("auth", "enable") == ["Authentication Enabled"]
    store.tokens["root"] = store.login("root")
    store.enable()

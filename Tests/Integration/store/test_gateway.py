"""The JSON gateway on the client port."""

import base64
import contextlib
import hashlib
import http.client
import json
import socket
import subprocess

import pytest

from cluster import Cluster
from etcd_rpc import Client
from polling import eventually

etcd3gw = pytest.importorskip("etcd3gw", reason="needs `pip install -r requirements.txt`")
pytestmark = pytest.mark.tern

TIMEOUT = 60
PAGE = "https://console.example"


@pytest.fixture(scope="module")
def member():
    config = f'[gateway]\nallowed-origins = ["{PAGE}"]\nallowed-hosts = ["127.0.0.1"]'
    with Cluster(1, config=config) as cluster:
        yield cluster.members[0]
        assert cluster.members[0].is_running, cluster.members[0].log_tail()


def b64(text):
    return base64.b64encode(text.encode()).decode()


def connect(member):
    return contextlib.closing(http.client.HTTPConnection(member.address, member.client, timeout=TIMEOUT))


def post(member, path, body, headers=(), method="POST"):
    with connect(member) as connection:
        connection.request(method, path, json.dumps(body) if isinstance(body, dict) else body, dict(headers))
        response = connection.getresponse()
        return response.status, response.read().decode()


def put(member, key, value):
    assert post(member, "/v3/kv/put", {"key": b64(key), "value": b64(value)})[0] == 200


def metric(member, name):
    return next(
        float(line.split()[1]) for line in member.get("/metrics").splitlines() if line.startswith(name)
    )


def test_one_connection_serves_requests_in_the_json_of_etcd(member):
    with connect(member) as connection:
        connection.request(
            "POST", "/v3/kv/put", json.dumps({"key": b64("a"), "value": b64("b"), "new": [{}]})
        )
        revision = json.load(connection.getresponse())["header"]["revision"]
        first_socket = connection.sock
        connection.request(
            "POST", "/v3beta/kv/range", iter([b'{"key":"YQ","sortOr', b'der":"ASCEND","limit":"1"}'])
        )
        response = json.load(connection.getresponse())
        assert connection.sock is first_socket

    stored = {
        "key": "YQ==",
        "create_revision": revision,
        "mod_revision": revision,
        "version": "1",
        "value": "Yg==",
    }
    assert (response["kvs"], response["count"]) == ([stored], "1")


@pytest.mark.parametrize(
    ("path", "body", "status", "code", "message"),
    [
        ("kv/range", "", 400, 3, "etcdserver: key is not provided"),
        ("kv/range", '{"key":"YQ==","revision":99999}', 400, 11, "future revision"),
        ("kv/lease/revoke", '{"ID":"1"}', 404, 5, "etcdserver: requested lease not found"),
        ("kv/none", "{}", 404, 5, "Not Found"),
        ("kv/range", '{"key":', 400, 3, "unexpected EOF"),
        ("kv/range", '{"key":"not base64!"}', 400, 3, "base64"),
        ("kv/range", "[]", 400, 3, "JSON object"),
        ("kv/range", '{"a":' + "[" * 100_000, 400, 3, "nested too deeply"),
        ("kv/txn", '{"success":[{"request_txn":' * 60 + "{}" + "}]}" * 60, 400, 3, "TxnRequest"),
        ("kv/put", '{"key":"YQ==","value":"' + "A" * 2_900_000 + '"}', 429, 8, "larger than max"),
        ("kv/put", '{"value":"' + "A" * 4_300_000, 429, 8, "bytes of JSON"),
    ],
    ids=lambda value: str(value)[:12],
)
def test_errors(member, path, body, status, code, message):
    actual, text = post(member, f"/v3/{path}", body)

    assert (actual, json.loads(text)["code"]) == (status, code)
    assert message in json.loads(text)["message"]


@pytest.mark.parametrize(
    ("method", "headers", "status"),
    [
        ("POST", {"Origin": "https://other.example"}, 403),
        ("POST", {"Origin": "null"}, 403),
        ("POST", {"Host": "rebound.example:2379"}, 421),
        ("GET", {}, 501),
        ("OPTIONS", {"Origin": PAGE}, 200),
    ],
)
def test_a_web_page_cannot_write(member, method, headers, status):
    assert post(member, "/v3/kv/put", {"key": b64("page")}, headers, method)[0] == status
    assert "kvs" not in post(member, "/v3/kv/range", {"key": b64("page")})[1]


def test_an_allowed_page_can_read_the_response(member):
    with connect(member) as connection:
        connection.request("POST", "/v3/maintenance/status", headers={"Origin": PAGE})
        response = connection.getresponse()

    assert (response.status, response.headers["Access-Control-Allow-Origin"]) == (200, PAGE)


def test_a_client_that_expects_100_continue_gets_it_and_may_pipeline(member):
    head = b"POST /v3/lease/leases HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 2\r\n"
    with socket.create_connection((member.address, member.client), TIMEOUT) as connection:
        responses = connection.makefile("rb")
        connection.sendall(head + b"Expect: 100-continue\r\n\r\n")
        assert responses.readline() == b"HTTP/1.1 100 Continue\r\n"

        connection.sendall(b"{}" + head + b"\r\n{}" + head + b"Connection: close\r\n\r\n{}")

        assert responses.read().count(b"HTTP/1.1 200 OK") == 3


def test_a_watch_takes_requests_while_it_streams_and_ends_with_its_connection(member):
    with connect(member) as connection:

        def send(request):
            data = json.dumps(request).encode()
            connection.send(b"%x\r\n%s\r\n" % (len(data), data))

        connection.putrequest("POST", "/v3/watch")
        connection.putheader("Transfer-Encoding", "chunked")
        connection.endheaders()
        send({"create_request": {"key": b64("first")}})
        with connection.getresponse() as lines:
            assert json.loads(lines.readline())["result"]["created"]
            send({"create_request": {"key": b64("second")}})
            assert json.loads(lines.readline())["result"]["watch_id"] == "1"
            put(member, "second", "v")
            assert json.loads(lines.readline())["result"]["events"][0]["kv"]["value"] == b64("v")

    eventually(lambda: metric(member, "etcd_debugging_mvcc_watcher_total") == 0)


def test_a_slow_watcher_holds_its_events_back_and_loses_none(member):
    count, sent = 50, "etcd_debugging_mvcc_events_total"
    before = metric(member, sent)
    with connect(member) as connection:
        connection.connect()
        connection.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 65536)
        connection.request("POST", "/v3/watch", json.dumps({"create_request": {"key": b64("slow")}}))
        with connection.getresponse() as lines:
            lines.readline()
            with member.channel() as channel:
                client = Client(channel)
                for _ in range(count):
                    client.call("Put", {"key": b"slow", "value": bytes(200_000)})
            assert metric(member, sent) - before < count
            assert metric(member, "etcd_debugging_mvcc_slow_watcher_total") == 1

            versions = []
            while len(versions) < count:
                versions += [
                    int(event["kv"]["version"]) for event in json.loads(lines.readline())["result"]["events"]
                ]

    assert versions == list(range(1, count + 1))


def test_a_client_that_disconnects_leaves_the_queue_of_a_lock(member):
    def candidates():
        return json.loads(post(member, "/v3/kv/range", {"key": b64("l/"), "range_end": b64("l0")})[1])[
            "count"
        ]

    assert post(member, "/v3/lock/lock", {"name": b64("l")})[0] == 200
    with connect(member) as connection:
        connection.request("POST", "/v3/lock/lock", json.dumps({"name": b64("l")}))
        eventually(lambda: candidates() == "2")

    eventually(lambda: candidates() == "1")


def test_a_stream_reports_an_error_in_its_last_line(member):
    post(member, "/v3/lease/grant", {"ID": 7, "TTL": 600})

    status, text = post(member, "/v3/lease/keepalive", '{"ID":7} {"ID":"8"}')
    assert (status, [json.loads(line)["result"].get("TTL") for line in text.splitlines()]) == (
        200,
        ["600", None],
    )

    watch = {"create_request": {"key": b64("a")}}
    status, text = post(
        member, "/v3/watch", watch, {"Grpc-Timeout": "200m", "Grpc-Metadata-HasLeader": "true"}
    )
    assert json.loads(text.splitlines()[-1])["error"]["code"] == 4


def test_a_snapshot_and_a_large_range_arrive_whole_over_http2(member):
    def curl(path, body):
        command = [
            "curl",
            "-sSf",
            "--noproxy",
            "*",
            "--http2-prior-knowledge",
            "-d",
            "@-",
            f"{member.url}/v3/{path}",
        ]
        return subprocess.run(command, input=body, stdout=subprocess.PIPE, text=True, check=True).stdout

    value = b64("x" * 500_000)
    curl("kv/put", json.dumps({"key": b64("large"), "value": value}))
    assert json.loads(curl("kv/range", json.dumps({"key": b64("large")})))["kvs"][0]["value"] == value

    lines = curl("maintenance/snapshot", "").splitlines()
    snapshot = b"".join(base64.b64decode(json.loads(line)["result"]["blob"]) for line in lines)
    assert hashlib.sha256(snapshot[:-32]).digest() == snapshot[-32:]


def gateway_client(cluster):
    ca, certificate, key = cluster.client_files()
    member = cluster.members[0]
    client = etcd3gw.client(member.address, member.client, ca, key, certificate, TIMEOUT, "https")
    client.session.trust_env = False
    return client


def test_etcd3gw_works_with_tls_and_authentication():
    with Cluster(
        1, tls=True, config="[tls.client]\nclient-cert-auth = false\n[auth]\nbcrypt-cost = 4"
    ) as cluster:
        client = gateway_client(cluster)
        for path, request in [
            ("user/add", {"name": "root", "password": "secret"}),
            ("user/grant", {"user": "root", "role": "root"}),
            ("user/add", {"name": "app", "password": "secret"}),
            ("role/add", {"name": "app"}),
            (
                "role/grant",
                {"name": "app", "perm": {"permType": "READWRITE", "key": b64("/"), "range_end": b64("0")}},
            ),
            ("user/grant", {"user": "app", "role": "app"}),
            ("enable", {}),
        ]:
            client.post(client.get_url(f"/auth/{path}"), json=request)
        with pytest.raises(etcd3gw.exceptions.Etcd3Exception) as refusal:
            client.get("/a")
        assert "user name is empty" in refusal.value.detail_text
        with pytest.raises(etcd3gw.exceptions.Etcd3Exception) as refusal:
            client.transaction({"success": "not decoded" * 5000})
        assert "user name is empty" in refusal.value.detail_text

        login = client.post(client.get_url("/auth/authenticate"), json={"name": "app", "password": "secret"})
        client.session.headers["Authorization"] = login["token"]
        events, cancel = client.watch_prefix("/", start_revision=1)
        lease = client.lease(600)
        assert client.create("/a", "1", lease)
        assert client.replace("/a", "1", "2")
        assert [next(events)["kv"]["value"] for _ in range(2)] == [b"1", b"2"]
        cancel()
        assert client.put("/large", "x" * 50_000)
        assert (client.get("/a"), lease.refresh(), len(client.members())) == ([b"2"], 600, 1)
        with client.lock("job") as lock:
            assert lock.is_acquired()
        with pytest.raises(etcd3gw.exceptions.Etcd3Exception) as refusal:
            client.put("outside", "1")
        assert "permission denied" in refusal.value.detail_text


def test_a_certificate_does_not_authenticate_a_client_of_the_gateway():
    with Cluster(1, tls=True, config="[auth]\nbcrypt-cost = 4") as cluster:
        client, etcdctl = gateway_client(cluster), cluster.etcdctl()
        assert client.put("a", "1")
        etcdctl("user", "add", "root:secret")
        etcdctl("auth", "enable")

        with pytest.raises(etcd3gw.exceptions.Etcd3Exception) as refusal:
            client.get("a")

        assert "CommonName" in refusal.value.detail_text


def test_the_requests_of_patroni(member):
    def call(path, **body):
        status, text = post(member, f"/v3/{path}", body, {"Content-Type": "application/json"})
        assert status == 200, text
        return json.loads(text)

    assert json.loads(post(member, "/version", {}, method="GET")[1])["etcdcluster"].startswith("3.")
    assert call("cluster/member/list")["members"][0]["clientURLs"]
    lease = call("lease/grant", TTL=300)["ID"]
    key = b64("/service/pg/leader")
    take = {
        "compare": [{"key": key, "target": "CREATE", "create_revision": "0"}],
        "success": [{"request_put": {"key": key, "value": b64("pg1"), "lease": lease}}],
    }
    assert [call("kv/txn", **take).get("succeeded") for _ in range(2)] == [True, None]
    assert call("lease/keepalive", ID=lease)["result"]["TTL"] == "300"
    scope = {"key": b64("/service/pg/"), "range_end": b64("/service/pg0")}
    (leader,) = call("kv/range", **scope, serializable=True)["kvs"]
    with connect(member) as connection:
        watch = {"create_request": {**scope, "start_revision": leader["mod_revision"], "filters": []}}
        connection.request("POST", "/v3/watch", json.dumps(watch))
        lines = connection.getresponse()
        assert json.loads(lines.readline())["result"]["created"]
        assert json.loads(lines.readline())["result"]["events"] == [{"kv": leader}]


def test_the_kernel_probes_a_quiet_client_within_15_seconds(member):
    def keepalive_timers(port):
        with open("/proc/net/tcp") as table:
            timers = [row[5] for row in map(str.split, table) if row[2].endswith(f":{port:04X}")]
        return [int(timer[3:], 16) / 100 for timer in timers if timer.startswith("02:")]

    with socket.create_connection((member.address, member.client)) as client:
        assert max(eventually(lambda: keepalive_timers(client.getsockname()[1]))) <= 15

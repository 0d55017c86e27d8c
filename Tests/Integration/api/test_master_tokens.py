"""`tern token create --master`, and the route that gives a new master the cluster's keys."""

import base64
import json
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest

from cluster import tern_binary
from kube import Kube, trusting
from polling import eventually
from upstream import Client

pytestmark = pytest.mark.tern

JOIN = "/tern/v1/join"
SECRETS = "/api/v1/namespaces/kube-system/secrets"
KEYS = [
    "certs/ca.crt",
    "certs/ca.key",
    "kubernetes/ca.crt",
    "kubernetes/ca.key",
    "kubernetes/sa.key",
    "cluster.key",
]


def encoded(text):
    return base64.b64encode(text.encode()).decode()


@pytest.fixture(scope="module")
def kube(tmp_path_factory):
    state = tmp_path_factory.mktemp("state")
    for path in [*KEYS, "kubernetes/admin.key"]:
        (state / path).parent.mkdir(exist_ok=True)
        (state / path).write_text(f"content of {path}")
    (state / "cluster.json").write_text('{"name": "test"}')
    policy = {"apiVersion": "audit.k8s.io/v1", "kind": "Policy"}
    (state / "policy").write_text(
        json.dumps({**policy, "rules": [{"level": "RequestResponse", "nonResourceURLs": [JOIN]}]})
    )
    options = ["--no-controllers", "--enable-bootstrap-token-auth", f"--master-join-dir={state}"]
    options += [f"--audit-policy-file={state}/policy", f"--audit-log-path={state}/audit.log"]
    with Kube(options=options) as kube:
        kube.state = state
        yield kube


def token(kube, *arguments, code=0):
    command = [tern_binary(), "token", *arguments, f"--kubeconfig={kube.kubeconfig}", "--output=json"]
    done = subprocess.run(command, capture_output=True, text=True, timeout=90)
    assert done.returncode == code, done.stderr
    return done.stderr if code else json.loads(done.stdout)


def anonymous(kube):
    return Client(kube.replicas[0], trusting(kube.credentials))


def join(kube, tokens, name="m2", client=None):
    body = {"role": "master", "tokens": tokens, "name": name, "claim": encoded(name * 16)}
    return (client or anonymous(kube)).send("POST", JOIN, body)


def refusal(response):
    assert response["code"] == 403, response
    return response["body"]["message"]


def expire(kube, name, time):
    Client(kube.replicas[0]).done("PATCH", f"{SECRETS}/{name}", {"data": {"expiration": encoded(time)}})


def test_each_token_gives_the_keys_to_one_machine_and_no_log_has_a_secret(kube):
    made = token(kube, "create", "--master", "--count=2")
    tokens, names = made["tokens"], ["m2", "m3", "m4", "m5"]
    arguments = f"{','.join(made['servers'])} --token {','.join(tokens)} --ca-hash {made['caHash']}"
    assert made["command"] == f"sudo tern join --master {arguments}"

    with ThreadPoolExecutor(len(names)) as pool:
        responses = dict(zip(names, pool.map(lambda name: join(kube, tokens, name), names), strict=True))

    admitted = [name for name in names if responses[name]["code"] == 200]
    assert len(admitted) == 2
    keys = {path: encoded(f"content of {path}") for path in KEYS}
    for name in names:
        if name in admitted:
            assert responses[name]["body"] == {"settings": {"name": "test"}, "keys": keys}
        else:
            assert "was already used by" in refusal(responses[name])
    assert join(kube, tokens, admitted[0])["body"]["keys"] == keys
    listed = {each["id"]: each.get("usedBy") for each in token(kube, "list")["tokens"]}
    assert sorted(listed[each[:6]] for each in tokens) == admitted

    def audit():
        return (kube.state / "audit.log").read_text()

    eventually(lambda: audit().count("tern.dev/master-token-id") == 3, 60, "the admissions are audited")
    written = audit() + kube.replicas[0].log_tail(1000) + json.dumps(Client(kube.replicas[0]).read(SECRETS))
    assert "sent the cluster's keys to a new master" in written
    for secret in [*keys.values(), *(each[7:] for each in tokens), encoded(admitted[0] * 16)]:
        assert secret not in written


def test_nothing_but_a_valid_token_of_a_master_gives_the_keys(kube):
    master, node = token(kube, "create", "--master")["token"], token(kube, "create")["token"]
    wrong = f"{master[:6]}.{'0' * 16}"
    kube.barrier()

    def ask(token):
        return anonymous(kube).send("POST", JOIN, {"role": "node", "tokens": [token]})

    assert "is not known" in refusal(join(kube, [wrong], client=Client(kube.replicas[0])))
    assert "is for a node" in refusal(join(kube, [node]))
    assert "is for a master" in refusal(ask(master))
    assert ask(node)["body"] == {}
    assert anonymous(kube).send("GET", "/api", headers={"Authorization": f"Bearer {master}"})["code"] == 401
    assert anonymous(kube).send("POST", JOIN, b" " * 5000)["code"] == 413
    assert "must expire" in token(kube, "create", "--master", "--ttl=0", code=64)

    (kube.state / "cluster.json").rename(kube.state / "moved")
    assert join(kube, [master])["code"] == 500
    (kube.state / "moved").rename(kube.state / "cluster.json")
    assert [each.get("usedBy") for each in token(kube, "list")["tokens"] if each["id"] == master[:6]] == [
        None
    ]

    token(kube, "delete", master)
    assert "is not known" in refusal(join(kube, [master]))


def test_an_expired_token_is_called_so_for_a_day_and_then_deleted(kube):
    master, node = token(kube, "create", "--master")["token"], token(kube, "create")["token"]
    secrets = [f"master-token-{master[:6]}", f"bootstrap-token-{node[:6]}"]
    admin = Client(kube.replicas[0])
    for name in secrets:
        expire(kube, name, admin.read(f"{SECRETS}/{name}")["metadata"]["creationTimestamp"])

    assert "expired at" in refusal(join(kube, [master]))
    assert "expired at" in refusal(anonymous(kube).send("POST", JOIN, {"role": "node", "tokens": [node]}))

    for name in secrets:
        admin.send("PATCH", f"{SECRETS}/{name}", {"data": {"expiration": encoded("2020-01-01T00:00:00Z")}})
    eventually(
        lambda: all(admin.send("GET", f"{SECRETS}/{name}")["code"] == 404 for name in secrets),
        60,
        "they are deleted",
    )

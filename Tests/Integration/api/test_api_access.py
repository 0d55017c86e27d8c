"""OIDC issuers, token and authorization webhooks and front proxies, beside a real kube-apiserver."""

import concurrent.futures
import contextlib
import hashlib
import json
import subprocess
import time

import pytest
import yaml

from cluster import tern_binary
from identity_provider import SigningKey, encoded, openssl
from isolation import own
from kube import Kube, trusting
from polling import eventually
from upstream import Client, binary, real_apiserver
from webhook_server import WebhookServer

WHOAMI = "/apis/authentication.k8s.io/v1/selfsubjectreviews"
REVIEWS = "/apis/authorization.k8s.io/v1"
RBAC = "/apis/rbac.authorization.k8s.io/v1"
MAPS = "/api/v1/namespaces/default/configmaps"
KEYS = {"rsa": "RS256", "p256": "ES256", "p384": "ES384", "p521": "ES512", "next": "ES256"}

pytestmark = pytest.mark.skipif(not binary("kube-apiserver"), reason="needs kube-apiserver")


def review_token(call):
    """Accepts `user-NAME`, and `for-AUDIENCE` for that audience alone."""
    kind, _, name = call.body["spec"]["token"].partition("-")
    user = {"username": name, "uid": "7", "groups": ["hooked"], "extra": {"example.com/via": ["hook"]}}
    status = {
        "user": {"authenticated": True, "user": user},
        "for": {"authenticated": True, "user": user, "audiences": [name]},
        "error": {"error": "the directory is down"},
    }.get(kind, {"authenticated": False, "user": user})
    return {**call.body, "status": status}


def review_access(call):
    """Decides by the user's name."""
    spec = call.body["spec"]
    verb = spec.get("resourceAttributes", {}).get("verb")
    if spec["user"] == "unlucky":
        return 400, b"no"
    allowed, denied = (
        {"allowed": True, "reason": "why not"},
        {"allowed": False, "denied": True, "reason": "no"},
    )
    status = {
        "friend": allowed,
        "foe": denied,
        "both": {"allowed": True, "denied": True},
        "modest": denied if verb in ("escalate", "bind") else allowed,
    }.get(spec["user"], {"allowed": False, "reason": "who?"})
    return {**call.body, "status": status}


class World:
    """One process plays the issuers `/a` and `/b` and all webhooks. Tern and upstream get the same flags."""

    def __init__(self, directory):
        self.directory = directory
        self.keys = {name: SigningKey(directory, name, algorithm) for name, algorithm in KEYS.items()}
        self.publish("rsa", "p256", "p384", "p521")
        self.server = WebhookServer(
            {
                "/a/.well-known/openid-configuration": lambda call: self.discovery(call, "a"),
                "/elsewhere": lambda call: self.discovery(call, "b"),
                "/keys/": lambda _: json.loads((directory / "keys.json").read_text()),
                "/tokens": review_token,
                "/first": review_access,
                "/last": review_access,
            }
        )

    def discovery(self, call, name):
        url = f"https://{call.headers['host']}"
        return {"issuer": f"{url}/{name}", "jwks_uri": f"{url}/keys/"}

    def write(self, name, content):
        (self.directory / "next").write_text(content if isinstance(content, str) else yaml.safe_dump(content))
        return (self.directory / "next").rename(self.directory / name)

    def publish(self, *names):
        self.write("keys.json", json.dumps({"keys": [self.keys[name].jwk for name in names]}))

    def token(self, issuer="a", key="p256", header=(), **claims):
        usual = {"iss": f"{self.server.url}/{issuer}", "aud": "tern", "sub": "ann", "exp": 4_000_000_000}
        return self.keys[key].token({**usual, "team": "dev", **claims}, **dict(header))

    def issuer(self, name, **fields):
        ca = self.server.ca_file.read_text()
        return {
            "url": f"{self.server.url}/{name}",
            "certificateAuthority": ca,
            "audiences": ["tern"],
            **fields,
        }

    def authentication(self):
        by_claims = {
            "issuer": self.issuer("a", audiences=["other", "tern"], audienceMatchPolicy="MatchAny"),
            "claimValidationRules": [{"claim": "team", "requiredValue": "dev"}],
            "claimMappings": {
                "username": {"claim": "sub", "prefix": "a:"},
                "groups": {"claim": "groups", "prefix": "g:"},
                "uid": {"claim": "team"},
            },
        }
        by_expressions = {
            "issuer": self.issuer("b", discoveryURL=f"{self.server.url}/elsewhere"),
            "claimValidationRules": [
                {"expression": "claims.?level.orValue(3.0) / 2.0 > 1", "message": "low"}
            ],
            "claimMappings": {
                "username": {"expression": "claims.sub.lowerAscii()"},
                "groups": {"expression": "claims.?roles.orValue('').split(',').map(role, role)"},
                "uid": {"expression": "claims.?org.unit__dot__id.orValue(claims.?org.a__id__c.orValue(''))"},
                "extra": [{"key": "example.com/tenant", "valueExpression": "claims.?tenant.orValue(null)"}],
            },
            "userValidationRules": [{"expression": "!user.groups.exists(g, g.startsWith('system:'))"}],
        }
        down = {**by_claims, "issuer": self.issuer("down")}
        anonymous = {"enabled": True, "conditions": [{"path": "/livez"}, {"path": "/api"}]}
        return self.configuration(
            "Authentication", jwt=[by_claims, by_expressions, down], anonymous=anonymous
        )

    def webhook(self, name, *conditions, **fields):
        settings = {
            "timeout": "20s",
            "failurePolicy": "Deny",
            "subjectAccessReviewVersion": "v1",
            "matchConditionSubjectAccessReviewVersion": "v1",
            "connectionInfo": {
                "type": "KubeConfigFile",
                "kubeConfigFile": str(self.server.kubeconfig(f"/{name}")),
            },
            "matchConditions": [{"expression": text} for text in ("'hooked' in request.groups", *conditions)],
        }
        return {"type": "Webhook", "name": name, "webhook": {**settings, **fields}}

    def authorization(self, *first):
        first = first or [self.webhook("first", "request.resourceAttributes.namespace == 'default'")]
        last = self.webhook(
            "last",
            failurePolicy="NoOpinion",
            subjectAccessReviewVersion="v1beta1",
            cacheAuthorizedRequests=False,
        )
        return self.configuration(
            "Authorization", authorizers=[*first, {"type": "RBAC", "name": "rbac"}, last]
        )

    def configuration(self, kind, **fields):
        return {"apiVersion": "apiserver.config.k8s.io/v1", "kind": f"{kind}Configuration", **fields}

    def certificate(self, name, *signer):
        stem = f"{name}-by-{signer[0].stem}" if signer else name
        files = (self.directory / f"{stem}.crt", self.directory / f"{stem}.key")
        request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1".split()
        by = ["-CA", signer[0], "-CAkey", signer[1]] if signer else []
        openssl(*request, "-subj", f"/CN={name}", "-out", files[0], "-keyout", files[1], *by)
        return files

    @contextlib.contextmanager
    def serving(self, flags, real_flags=()):
        """Starts both API servers. `real_flags` are for upstream in place of `flags`."""
        flags = [*flags, f"--authentication-token-webhook-config-file={self.server.kubeconfig('/tokens')}"]
        with Kube(options=["--no-controllers", *flags]) as kube:
            real = real_apiserver(kube, "/real", flags=[*flags, *real_flags])
            if any(flag.startswith("--authorization-") for flag in flags):
                real.arguments = [flag for flag in real.arguments if flag != "--authorization-mode=Node,RBAC"]
            with real:
                kube.wait_ready(real, timeout=180)
                self.kube, self.tern, self.real = kube, kube.replicas[0], real
                # Upstream rejects an issuer's tokens until it has read the discovery document.
                eventually(lambda: self.send(real, self.token(), "GET", "/version")["code"] != 401, 60)
                yield self

    def send(self, server, token, method, path, body=None, certificate=(), headers=()):
        client = Client(server, trusting(self.kube.credentials, *certificate))
        authorization = {"Authorization": f"Bearer {token}"} if token else {}
        with contextlib.closing(client.connection):
            return client.send(method, path, body, headers={**authorization, **dict(headers)})

    def both(self, *request, part=lambda response: response["code"], **options):
        """That part of Tern's response, which must equal upstream's."""
        real, tern = (part(self.send(server, *request, **options)) for server in (self.real, self.tern))
        assert tern == real
        return tern

    def whoami(self, token, **options):
        def user(response):
            return response["body"]["status"]["userInfo"] if response["code"] == 201 else response["code"]

        return self.both(token, "POST", WHOAMI, {}, part=user, **options)

    def review(self, path, spec):
        """The status of a review by the administrator. The texts of errors and the order of rules differ."""

        def status(response):
            found = response["body"]["status"]
            for key in found:
                if key.endswith("Rules"):
                    found[key] = sorted(json.dumps(rule, sort_keys=True) for rule in found[key])
            return {
                key: True if key in ("error", "evaluationError") else value for key, value in found.items()
            }

        admin = (self.kube.credentials / "admin.crt", self.kube.credentials / "admin.key")
        return self.both(None, "POST", path, {"spec": spec}, part=status, certificate=admin)

    def metrics(self):
        return Client(self.tern).read("/metrics").decode()


@pytest.fixture(scope="module")
def world(tmp_path_factory):
    world = World(tmp_path_factory.mktemp("access"))
    world.proxy_ca = world.certificate("proxy-ca")
    with world.server:
        files = {"authentication": world.authentication(), "authorization": world.authorization()}
        flags = [f"--{name}-config={world.write(name, content)}" for name, content in files.items()]
        copies = [
            f"--{name}-config={world.write('real-' + name, content)}" for name, content in files.items()
        ]
        proxies = (
            "allowed-names=proxy username-headers=X-Remote-User,X-User uid-headers=X-Remote-Uid "
            "group-headers=X-Remote-Group extra-headers-prefix=X-Remote-Extra- "
            f"client-ca-file={world.proxy_ca[0]}"
        )
        with world.serving(flags + [f"--requestheader-{flag}" for flag in proxies.split()], copies):
            yield world


def test_claims_become_users(world):
    assert world.whoami(world.token(groups=["x", "y"], jti="1")) == {
        "username": "a:ann",
        "uid": "dev",
        "groups": ["g:x", "g:y", "system:authenticated"],
        "extra": {"authentication.kubernetes.io/credential-id": ["JTI=1"]},
    }
    accepted = [
        *({"key": key} for key in ("rsa", "p384", "p521")),
        *({"key": "rsa", "header": {"alg": name}} for name in ("RS512", "PS256", "PS384")),
        {"header": {"kid": ...}},
        {"aud": ["else", "other"]},
        {"groups": "one"},
        {"groups": None},
        {"exp": "4000000000"},
        {"exp": 4e9, "nbf": time.time() + 30},
        {"issuer": "b", "sub": "Bob"},
        {"issuer": "b", "level": 3, "roles": "x,,y", "org": {"unit.id": "9"}, "tenant": ["t", ""]},
    ]
    for claims in accepted:
        assert world.whoami(world.token(**claims)) != 401, claims
    assert world.whoami(world.token(issuer="b", org={"a__id__c": "7"}))["uid"] == "7"


def test_bad_tokens_are_rejected(world):
    rejected = [
        *({name: ...} for name in ("sub", "aud", "exp", "team")),
        {"aud": "else"},
        {"exp": time.time() - 1},
        {"nbf": time.time() + 600},
        {"sub": 7},
        {"team": "ops"},
        {"groups": [1]},
        {"issuer": "unknown"},
        {"issuer": "down"},
        {"issuer": "b", "level": 2},
        {"issuer": "b", "sub": ""},
        {"issuer": "b", "roles": "system:masters"},
        {"issuer": "b", "tenant": 7},
    ]
    for claims in rejected:
        assert world.whoami(world.token(**claims)) == 401, claims
    header, claims, signature = world.token().split(".")
    assert world.whoami(f"{encoded({'alg': 'none'})}.{claims}.") == 401
    assert world.whoami(f"{header}.{world.token(sub='bob').split('.')[1]}.{signature}") == 401


def test_token_webhook_and_token_reviews(world):
    assert world.whoami("user-ann")["groups"] == ["hooked", "system:authenticated"]
    for token in ("wrong", "error", "for-vault"):
        assert world.whoami(token) == 401
    before = len(world.server.calls("/tokens"))
    assert [world.send(world.tern, token, "GET", "/version")["code"] for token in ("wrong", "for-vault")] == [
        401
    ] * 2
    assert len(world.server.calls("/tokens")) == before
    reviews = "/apis/authentication.k8s.io/v1/tokenreviews"
    for token, audiences, is_valid in [
        (world.token(), [], True),
        (world.token(), ["tern"], False),
        ("user-ann", [], True),
        ("user-ann", ["vault"], False),
        ("for-vault", ["else", "vault"], True),
    ]:
        assert (
            world.review(reviews, {"token": token, "audiences": audiences}).get("authenticated", False)
            == is_valid
        )


def test_anonymous_paths(world):
    codes = {path: world.both(None, "GET", path) for path in ("/livez", "/readyz", "/api", "/version")}
    assert codes == {"/livez": 200, "/readyz": 401, "/api": 403, "/version": 401}


def test_front_proxy(world):
    proxy, other = (world.certificate(name, *world.proxy_ca) for name in ("proxy", "other"))
    keys = world.kube.credentials
    user = world.certificate("proxy", keys / "ca.crt", keys / "ca.key")
    headers = {
        "X-User": "eve",
        "X-Remote-Uid": "5",
        "X-Remote-Group": "a,b",
        "X-Remote-Extra-Ex.com%2fK": "v",
    }
    # Each certificate is used in both roles twice, since verifications are cached.
    for _ in range(2):
        assert world.whoami(None, certificate=proxy, headers=headers) == {
            "username": "eve",
            "uid": "5",
            "groups": ["a,b", "system:authenticated"],
            "extra": {"ex.com/k": ["v"]},
        }
        assert world.whoami(None, certificate=proxy) == 401
        assert world.whoami(None, certificate=user)["username"] == "proxy"
        assert world.whoami(None, certificate=user, headers=headers)["username"] == "proxy"
    assert world.whoami(None, certificate=other, headers=headers) == 401
    assert world.whoami("user-ann", headers=headers)["username"] == "ann"


def test_authorizers_decide_in_order(world):
    for server in (world.real, world.tern):
        role = {"kind": "ClusterRole", "name": "cluster-admin"}
        subjects = [{"kind": "User", "name": name} for name in ("foe", "unlucky", "trusted")]
        admin = Client(server)
        admin.create(f"{RBAC}/clusterrolebindings", "users", roleRef=role, subjects=subjects)
        admin.after_barrier(lambda at=server: world.send(at, "user-trusted", "GET", MAPS)["code"] == 200, 60)
    # The first webhook is asked about the namespace default, and its condition fails for other paths.
    paths = (MAPS, "/api/v1/nodes", "/version")
    expected = {
        "friend": [200, 200, 500],
        "foe": [403, 200, 500],
        "unlucky": [500, 200, 500],
        "stranger": [403, 403, 500],
        "both": [500, 500, 500],
    }
    assert {
        name: [world.both(f"user-{name}", "GET", path) for path in paths] for name in expected
    } == expected
    world.both("user-stranger", "GET", MAPS, part=lambda response: response["body"])
    for name in expected:
        for namespace in ("default", "other"):
            attributes = {"verb": "get", "resource": "pods", "namespace": namespace}
            spec = {"user": name, "groups": ["hooked"], "resourceAttributes": attributes}
            world.review(f"{REVIEWS}/subjectaccessreviews", spec)
    rules = world.review(f"{REVIEWS}/selfsubjectrulesreviews", {"namespace": "default"})
    assert rules["incomplete"] and rules["evaluationError"]


def test_webhooks_get_upstreams_reviews(world):
    query = "?labelSelector=b,a+in+(x,y),c>1,!d,e!=f&fieldSelector=metadata.name=n"
    for hook, path, calls in (("/first", MAPS, 2), ("/last", "/api/v1/nodes", 4)):
        before = len(world.server.calls(hook))
        for _ in range(2):
            assert world.both("user-friend", "GET", path + query) == 200
        real, tern, *repeated = (call.body for call in world.server.calls(hook)[before:])
        assert (tern["apiVersion"], tern["spec"]) == (real["apiVersion"], real["spec"])
        assert 2 + len(repeated) == calls


def test_escalation_and_impersonation_ask_the_webhooks(world):
    role = {"metadata": {"name": "all"}, "rules": [{"verbs": ["*"], "apiGroups": ["*"], "resources": ["*"]}]}
    binding = {"metadata": {"name": "all"}, "roleRef": {"kind": "ClusterRole", "name": "cluster-admin"}}
    for token, is_allowed in (("user-modest", False), ("user-friend", True)):
        for resource, body in (("roles", role), ("rolebindings", binding)):
            code = world.both(token, "POST", f"{RBAC}/namespaces/default/{resource}", body)
            assert code == (201 if is_allowed else 403)
    assert world.whoami("user-friend", headers={"Impersonate-User": "ann"})["username"] == "ann"
    for token in ("user-stranger", "user-both"):
        assert world.whoami(token, headers={"Impersonate-User": "ann"}) == 403


@own("world")
def test_key_rotation_and_its_rate_limit(world):
    def code(token):
        return world.send(world.tern, token, "GET", "/version")["code"]

    forged = [world.token(key="next", jti=str(index)) for index in range(8)]
    before, began = len(world.server.calls("/keys/")), time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        assert set(pool.map(code, forged)) == {401}
    assert len(world.server.calls("/keys/")) - before <= 1 + time.monotonic() - began
    world.publish("next", "p256")
    assert code(forged[0]) == 200
    world.server.stop()
    try:
        assert code(world.token(jti="while the issuer is down")) == 200
        assert code(world.token(key="rsa", jti="withdrawn")) == 401
    finally:
        world.server.start()


@own("world")
def test_files_are_reloaded_unless_they_are_bad(world):
    def reloads(status):
        lines = world.metrics().splitlines()
        return sum("automatic_reloads_total{" in line and status in line for line in lines)

    def state():
        user = world.send(world.tern, token, "POST", WHOAMI, {})["body"]["status"]["userInfo"]
        return user["username"], world.send(world.tern, "user-foe", "GET", "/api/v1/nodes")["code"]

    token = world.token(jti="reloaded")
    authentication = world.authentication()
    authentication["jwt"][0]["claimMappings"]["username"]["prefix"] = "new:"
    world.write("authentication", authentication)
    world.write("authorization", world.authorization(world.webhook("first")))
    eventually(lambda: reloads("success") == 2, 60)
    assert state() == ("new:ann", 403)
    authentication["jwt"][0]["issuer"]["discoveryURL"] = f"{world.server.url}/typo"
    world.write("authentication", authentication)
    world.write("authorization", world.authorization(world.webhook("first", timeout="soon")))
    eventually(lambda: reloads("failure") == 2, 60)
    assert state() == ("new:ann", 403)
    assert f"{world.directory}/authorization: authorizers[0].webhook.timeout" in world.tern.log_tail()
    (lease,) = Client(world.tern).read(
        "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases?labelSelector=apiserver.kubernetes.io/identity"
    )["items"]
    server_id = hashlib.sha256(lease["metadata"]["name"].encode()).hexdigest()
    assert f'reloads_total{{apiserver_id_hash="sha256:{server_id}"' in world.metrics()
    assert (
        'apiserver_authorization_decisions_total{decision="denied",name="first",type="Webhook"}'
        in world.metrics()
    )


@pytest.mark.parametrize(
    "flags, message",
    [
        ("--authentication-config=/dev/null", "--authentication-config: /dev/null: the file is empty"),
        ("--oidc-issuer-url=http://127.0.0.1 --oidc-client-id=x", "--oidc-issuer-url: must be an https URL"),
        ("--authorization-mode=Webhook", "--authorization-webhook-config-file and the mode Webhook"),
        ("--requestheader-client-ca-file=CA --client-ca-file=CA", "--requestheader-allowed-names must be"),
    ],
)
def test_bad_settings_stop_the_start(world, flags, message):
    keys = world.kube.credentials
    command = [
        tern_binary(),
        "apiserver",
        f"--etcd-servers={world.kube.masters.endpoints}",
        "--secure-port=0",
    ]
    command += [f"--tls-cert-file={keys}/apiserver.crt", f"--tls-private-key-file={keys}/apiserver.key"]
    command += flags.replace("CA", f"{keys}/ca.crt").split()
    done = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
    assert done.returncode != 0 and message in done.stderr, done.stderr


@pytest.mark.slow
def test_flags_in_place_of_files(tmp_path):
    world = World(tmp_path)
    with world.server:
        oidc = (
            f"issuer-url={world.server.url}/a client-id=tern ca-file={world.server.ca_file} "
            "signing-algs=ES256,PS256 groups-claim=groups groups-prefix=g: required-claim=team=dev"
        )
        flags = [f"--oidc-{flag}" for flag in oidc.split()] + [
            "--authorization-mode=AlwaysDeny,RBAC,Webhook",
            f"--authorization-webhook-config-file={world.server.kubeconfig('/last')}",
            "--authentication-token-webhook-version=v1",
        ]
        with world.serving(flags):
            assert world.whoami(world.token(groups=["x"]))["username"] == f"{world.server.url}/a#ann"
            assert [world.whoami(world.token(**claims)) for claims in ({"key": "rsa"}, {"team": "ops"})] == [
                401
            ] * 2
            for name, code in (("friend", 200), ("foe", 403), ("stranger", 403)):
                assert world.both(f"user-{name}", "GET", MAPS) == code
            world.both("user-stranger", "GET", MAPS, part=lambda response: response["body"])
            assert world.both("user-unlucky", "GET", MAPS) == 500
            assert {call.body["apiVersion"] for call in world.server.calls("/tokens")} == {
                "authentication.k8s.io/v1"
            }


@pytest.mark.slow
def test_servers_that_never_respond(tmp_path):
    world = World(tmp_path)
    with world.server, WebhookServer({"*": lambda _: time.sleep(600)}) as silent:
        authentication = world.authentication()
        authentication["jwt"][2]["issuer"].update(
            url=silent.url, certificateAuthority=silent.ca_file.read_text()
        )
        connection = {"type": "KubeConfigFile", "kubeConfigFile": str(silent.kubeconfig("/silent"))}
        hook = world.webhook("first", timeout="200ms", failurePolicy="NoOpinion", connectionInfo=connection)
        flags = [
            f"--authentication-config={world.write('authentication', authentication)}",
            f"--authorization-config={world.write('authorization', world.authorization(hook))}",
            f"--authentication-token-webhook-config-file={world.server.kubeconfig('/tokens')}",
        ]
        with Kube(options=["--no-controllers", *flags]) as world.kube:
            world.tern = world.kube.replicas[0]
            assert world.send(world.tern, "user-friend", "GET", MAPS)["code"] == 200
            assert world.send(world.tern, "user-stranger", "GET", MAPS)["code"] == 500
            assert 'fail_open_total{name="first",result="timeout"} 2' in world.metrics()
            world.tern.process.terminate()
            assert world.tern.process.wait(timeout=60) == 0

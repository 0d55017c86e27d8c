"""A real kube-apiserver beside Tern's, on the same masters, and what is needed to compare their answers."""

import http.client
import json
import os
import re
import shutil

import yaml

from cluster import DATA, free_ports
from kube import Replica, administrator
from polling import eventually

MERGE, STRATEGIC = "application/merge-patch+json", "application/strategic-merge-patch+json"
JSON_PATCH, APPLY = "application/json-patch+json", "application/apply-patch+yaml"
PROTOBUF = "application/vnd.kubernetes.protobuf"
CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
TABLE = "application/json;as=Table;v=v1;g=meta.k8s.io"

# Each with the path of its collection.
OBJECTS = [
    (path.replace("~", "namespaces/test"), body)
    for path, bodies in yaml.safe_load((DATA / "upstream.yaml").read_text()).items()
    for body in bodies]


def binary(name):
    return shutil.which(name, path=os.environ.get("KUBERNETES_BIN"))


def named(name, body={}, **metadata):
    return {**body, "metadata": {**body.get("metadata", {}), "name": name, **metadata}}


class Component(Replica):
    """One of upstream's programs, in the directory of a Kube."""

    is_tern = False

    def __init__(self, kube, name, *arguments, port=0):
        self.directory, self.credentials, self.arguments = kube.directory, kube.credentials, arguments
        super().__init__(self, name, port)

    def command(self, _):
        return [binary(self.name), f"--secure-port={self.port}", *self.arguments]

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *_):
        self.kill()


def real_apiserver(kube, prefix, modes="Node,RBAC", flags=()):
    keys = kube.credentials
    return Component(
        kube, "kube-apiserver", f"--etcd-servers={kube.masters.endpoints}", f"--etcd-prefix={prefix}",
        "--bind-address=127.0.0.1", "--advertise-address=192.0.2.1", f"--authorization-mode={modes}",
        f"--tls-cert-file={keys}/apiserver.crt", f"--tls-private-key-file={keys}/apiserver.key",
        f"--client-ca-file={keys}/ca.crt", f"--service-account-key-file={keys}/sa.key",
        f"--service-account-signing-key-file={keys}/sa.key", "--service-cluster-ip-range=10.96.0.0/12",
        "--service-account-issuer=https://kubernetes.default.svc.cluster.local", "--allow-privileged",
        "--enable-admission-plugins=NodeRestriction", *flags,
        port=free_ports(1)[0])


class Client:
    """The administrator, or whoever a TLS context stands for. `answers` has what the server said to each call,
    under a name made of the request."""

    def __init__(self, server, context=None):
        context = context or administrator(server.cluster.credentials)
        self.connection = http.client.HTTPSConnection("127.0.0.1", server.port, context=context, timeout=30)
        self.server = server
        self.answers = {}

    def barrier(self) -> None:
        """The barrier of the server's cluster. For kube-apiserver it does nothing: see `after_barrier`."""
        if self.server.is_tern:
            self.server.cluster.barrier()

    def after_barrier(self, condition, timeout: float = 40):
        """Returns the result of a condition that depends only on the server's caches, informers or discovery.

        With Tern it must hold right after the barrier. With kube-apiserver it is polled.
        """
        self.barrier()
        return eventually(condition, 0 if self.server.is_tern else timeout, "the condition holds after the barrier")

    def wait_until_served(self, crd: str, *paths: str, timeout: float = 40) -> None:
        """Waits until the CRD of that name is established and in discovery, and these paths can be read."""

        def is_established():
            conditions = self.read(f"{CRDS}/{crd}").get("status", {}).get("conditions") or []
            return any(c["type"] == "Established" and c["status"] == "True" for c in conditions)

        eventually(is_established, timeout, f"{crd} is established")
        self.after_barrier(lambda: all(self.send("GET", path)["code"] == 200 for path in paths), timeout)

    def send(self, method, path, body=None, type=None, accept="application/json", headers={}):
        """Off the record."""
        type = type or (MERGE if method == "PATCH" else "application/json")
        self.connection.request(
            method, path, body if body is None or isinstance(body, bytes) else json.dumps(body).encode(),
            {"Content-Type": type, "Accept": accept, "User-Agent": "tester", **headers})
        response = self.connection.getresponse()
        content, type = response.read(), response.headers.get("Content-Type", "")
        if type.startswith("application/json") and "watch=" in path and response.status == 200:
            content = [json.loads(line) for line in content.splitlines()]
        elif type.startswith(("application/json", "application/yaml")) and content:
            content = (json.loads if "json" in type else yaml.safe_load)(content)
        warnings = sorted(response.headers.get_all("Warning", []))
        return {"code": response.status, "type": type, "warnings": warnings, "body": content}

    def read(self, path, **options):
        return self.send("GET", path, **options)["body"]

    def done(self, *request, codes=(200, 201)):
        """The body of an answer that must be a success. Off the record."""
        answer = self.send(*request)
        assert answer["code"] in codes, answer
        return answer["body"]

    def create(self, path, name, labels={}, **body):
        return self.done("POST", path, {"metadata": {"name": name, "labels": labels}, **body}, codes=[201])

    def __call__(self, method, path, body=None, type=None, why=None, **options):
        answer = self.send(method, path, body, type, **options)
        if why is None:
            why = " ".join(json.dumps(normal(part))[:200] for part in (type, body, options) if part)
        self.note(f"{method} {re.sub(r'(continue|resourceVersion)=[^&]{2,}', 'at', path)} {why}", answer)
        return answer["body"]

    def note(self, name, value):
        while name in self.answers:
            name += " again"
        self.answers[name] = normal(value)


# What differs from one run to the next. Times that the tests send are of 2001, and stay.
CHANCE = re.compile(
    r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|20[2-9]\d-\d\d-\d\dT[\d:]{8}|(?<=kube-api-access-)\w{5}"
    r"|(?<=generated-)\w{5}|\b10\.(9[6-9]|1[01]\d)\.\d+\.\d+|^(\d+m)?\d+s$|^eyJ.*")


def without_whole_minutes(table: dict) -> dict:
    """An age of "2m0s" is printed as "2m", which only its column tells from a quantity."""
    ages = {at for at, column in enumerate(table["columnDefinitions"]) if column["name"] == "Age"}

    def cells(row: dict) -> list:
        return ["*" if at in ages and re.fullmatch(r"\d+m", str(it)) else it for at, it in enumerate(row["cells"])]

    return table | {"rows": [row | {"cells": cells(row)} for row in table["rows"]]}


def normal(value, key=None):
    """Without what is chance, and with those lists as maps whose order is."""
    if isinstance(value, dict):
        if value.get("columnDefinitions") and value.get("rows"):
            value = without_whole_minutes(value)
        return {normal(name): normal(member, name) for name, member in value.items()}
    if key == "managedFields" and value:
        return {" ".join(e.get(k, "") for k in ("manager", "operation", "subresource")): normal(e) for e in value}
    if key == "causes":
        return {f"{cause.get('field')} {cause.get('reason')}": {"message": cause.get("message")} for cause in value}
    if isinstance(value, list):
        return [normal(item) for item in value]
    if key in ("resourceVersion", "nodePort", "healthCheckNodePort") and value:
        return "*"
    if isinstance(value, bytes):
        return repr(value[:4])
    return CHANCE.sub("*", value) if isinstance(value, str) else value


def differences(real, tern, path=""):
    if isinstance(real, dict) and isinstance(tern, dict):
        if not path and real.get("code") != tern.get("code"):
            said = [isinstance(a["body"], dict) and a["body"].get("message") or "" for a in (real, tern)]
            yield f".code: real {real['code']} {said[0]!r:.400}, tern {tern['code']} {said[1]!r:.400}"
            return
        for key in {**real, **tern}:
            yield from differences(real.get(key, ...), tern.get(key, ...), f"{path}.{key}")
    elif isinstance(real, list) and isinstance(tern, list) and len(real) == len(tern):
        for index, pair in enumerate(zip(real, tern)):
            yield from differences(*pair, f"{path}[{index}]")
    elif real != tern:
        yield f"{path}: real {real!r:.400}, tern {tern!r:.400}".replace("Ellipsis", "nothing")


def mutations(value, path=""):
    """JSON patches, each of which takes one part away or gives it another value."""
    if path:
        yield {"op": "remove", "path": path}
        others = {str: ["", "other", "No Good!"], int: [0, -1, 70000], bool: [not value], list: [[]], dict: [{}]}
        yield from ({"op": "replace", "path": path, "value": v} for v in others.get(type(value), []) if v != value)
    if isinstance(value, list) and value:
        yield {"op": "add", "path": f"{path}/-", "value": value[0]}
    if isinstance(value, (dict, list)):
        for key, member in value.items() if isinstance(value, dict) else enumerate(value):
            yield from mutations(member, f"{path}/{str(key).replace('/', '~1')}")


def mutated(value, mutation):
    place = value = json.loads(json.dumps(value))
    *way, last = [int(s) if s.isdigit() else s.replace("~1", "/") for s in mutation["path"].split("/")[1:]]
    for step in way:
        place = place[step]
    if mutation["op"] == "remove":
        del place[last]
    elif mutation["op"] == "add":
        place.append(mutation["value"])
    else:
        place[last] = mutation["value"]
    return value

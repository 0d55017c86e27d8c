"""Seeded sequences of writes by several field managers, and what a server makes of each write."""

import copy
import dataclasses
import json
import random
import re
from collections.abc import Callable, Iterator
from typing import Any

from accepted_differences import comparable
from upstream import APPLY, CRDS, MERGE, STRATEGIC, Client, differences, normal

JSON = dict[str, Any]

GROUP = "sequences.example.com"
MANAGERS = ["ann", "bob", "cy"]


@dataclasses.dataclass
class Always:
    """In a shape, a member that is never left out."""

    shape: Any


def instance(shape: Any, rng: random.Random, oddness: float) -> Any:
    """Of a dict some members, of a list some elements in any order, and of a tuple one.

    `oddness` is the chance that a member is null or empty instead."""
    if isinstance(shape, Always):
        return instance(shape.shape, rng, oddness)
    if isinstance(shape, tuple):
        return instance(rng.choice(shape), rng, oddness)
    if isinstance(shape, list):
        return [instance(item, rng, oddness) for item in rng.sample(shape, rng.randint(1, len(shape)))]
    if not isinstance(shape, dict):
        return shape
    members = {}
    for name, inner in shape.items():
        if isinstance(inner, Always):
            members[name] = instance(inner, rng, oddness)
        elif rng.random() < min(0.7, 2.5 / len(shape)):
            value = instance(inner, rng, oddness)
            empty = type(value)() if isinstance(value, dict | list) else None
            members[name] = rng.choice([None, empty]) if rng.random() < oddness else value
    return members


def keyed(key: str, names: Any, **members: Any) -> list[Any]:
    return [{key: Always(name), **members} for name in names]


TEXT, NUMBER, FLAG = ("x", "y"), (1, 2), (True, False)
MAP = {"a": TEXT, "b": TEXT}
METADATA = {
    "labels": MAP,
    "annotations": MAP,
    "finalizers": ["example.com/a", "example.com/b"],
    "ownerReferences": keyed("uid", "12", apiVersion=Always("v1"), kind=Always("Node"), name=Always(TEXT)),
}
CONDITIONS = keyed("type", "AB", status=Always(("True", "False")), reason=TEXT)
# Go writes a missing time as null, and Tern leaves it out.
TIMES = dict.fromkeys(["lastUpdateTime", "lastTransitionTime"], Always("2001-01-01T00:00:00Z"))
CONTAINERS = keyed(
    "name",
    "cd",
    image=Always(TEXT),
    args=["p", "q"],
    env=keyed("name", "EFGHE", value=TEXT),
    ports=keyed("containerPort", [80, 81], protocol=("TCP", "UDP")),
    resources={"limits": {"cpu": ("1", "2"), "memory": ("1Gi", "2Gi")}},
    securityContext={"runAsUser": NUMBER, "capabilities": {"add": ["CHOWN", "KILL"]}},
    tty=FLAG,
)
POD = {
    "containers": Always(CONTAINERS),
    "nodeSelector": MAP,
    "tolerations": keyed("key", "st", value=TEXT),
    "volumes": keyed("name", "vw", emptyDir={"medium": "Memory"}),
    "securityContext": {"fsGroup": NUMBER},
}
OWN = {"app": Always("a")}
WORKLOAD = {
    "selector": Always({"matchLabels": Always(OWN)}),
    "template": Always({"metadata": Always({"labels": Always(OWN | MAP)}), "spec": Always(POD)}),
    "replicas": NUMBER,
    "minReadySeconds": NUMBER,
    "strategy": {"type": "RollingUpdate", "rollingUpdate": {"maxSurge": (1, "50%")}},
}
FREE = {"a": (1, "x", MAP, ["p", "q"]), "b": {"c": MAP, "d": NUMBER}}
WIDGET = {
    "text": TEXT,
    "replicas": NUMBER,
    "mode": TEXT,
    "optional": (None, "x"),
    "either": (1, "x"),
    "map": MAP,
    "atomicMap": MAP,
    "struct": MAP,
    "defaults": MAP,
    "structs": {"m": MAP, "n": MAP},
    "list": ["p", "q", "r"],
    "set": ["p", "q", "r"],
    "parts": keyed("name", "efg", text=TEXT, set=["p", "q"], struct=MAP),
    "ports": keyed("port", [1, 2], protocol=("TCP", "UDP"), text=TEXT),
    "atoms": keyed("name", "ef", text=TEXT, more=TEXT),
    "free": FREE,
    "embedded": {"apiVersion": Always("v1"), "kind": Always("Any"), "metadata": {"labels": MAP}, "data": MAP},
}


def widget_definition(plural: str = "widgets", kind: str = "Widget") -> JSON:
    def struct(more: JSON | None = None, /, **properties: JSON) -> JSON:
        return {"type": "object", "properties": properties, **(more or {})}

    def mapped(items: JSON, *keys: str) -> JSON:
        listed = {"x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": keys}
        return {"type": "array", "items": items | {"required": keys[:1]}, **listed}

    text, number = {"type": "string"}, {"type": "integer"}
    atomic = {"x-kubernetes-map-type": "atomic"}
    texts = {"type": "array", "items": text}
    unique, pair = texts | {"x-kubernetes-list-type": "set"}, struct(a=text, b=text)
    free = {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
    spec = struct(
        text=text,
        replicas=number,
        mode=text | {"default": "x"},
        optional=text | {"nullable": True},
        either={"x-kubernetes-int-or-string": True},
        map={"type": "object", "additionalProperties": text},
        atomicMap={"type": "object", "additionalProperties": text, **atomic},
        struct=pair,
        defaults=struct(a=text | {"default": "x"}, b=text),
        structs={"type": "object", "additionalProperties": pair},
        list=texts,
        set=unique,
        parts=mapped(struct(name=text, text=text, set=unique, struct=pair), "name"),
        ports=mapped(struct(port=number, protocol=text | {"default": "TCP"}, text=text), "port", "protocol"),
        atoms=mapped(struct(atomic, name=text, text=text, more=text), "name"),
        free=free,
        embedded=free | {"x-kubernetes-embedded-resource": True},
    )
    status = struct(replicas=number, conditions=mapped(struct(type=text, status=text, reason=text), "type"))
    scale = {"specReplicasPath": ".spec.replicas", "statusReplicasPath": ".status.replicas"}
    version = {
        "served": True,
        "schema": {"openAPIV3Schema": struct(spec=spec, status=status)},
        "subresources": {"status": {}, "scale": scale},
    }
    return {
        "metadata": {"name": f"{plural}.{GROUP}"},
        "spec": {
            "group": GROUP,
            "scope": "Namespaced",
            "names": {"plural": plural, "kind": kind},
            "versions": [version | {"name": name, "storage": name == "v1"} for name in ("v1", "v2")],
        },
    }


def define_widgets(api: Client) -> None:
    api.done("POST", CRDS, widget_definition())
    api.wait_until_served(f"widgets.{GROUP}", *(f"/apis/{v}/widgets" for v in KINDS["widgets"].versions))


@dataclasses.dataclass
class Kind:
    name: str
    versions: list[str]
    shape: JSON
    subresources: tuple[str, ...] = ()
    # The members that one version has in place of those of `shape`.
    variants: dict[str, JSON] = dataclasses.field(default_factory=dict)


STATUS = {"replicas": NUMBER, "conditions": CONDITIONS}
RULES = [{"verbs": Always(["get", "list"]), "apiGroups": Always([""]), "resources": Always(["pods"])}]
# Each write has a target: see the test of a dropped one in test_languages_upstream.py.
AUTOSCALER = {
    "scaleTargetRef": Always({"apiVersion": Always("apps/v1"), "kind": Always("Any"), "name": Always(TEXT)}),
    "maxReplicas": Always((3, 4)),
    "minReplicas": NUMBER,
}
USAGE = {
    "name": Always("cpu"),
    "target": Always({"type": Always("Utilization"), "averageUtilization": Always(NUMBER)}),
}
KINDS = {
    "horizontalpodautoscalers": Kind(
        "HorizontalPodAutoscaler",
        ["autoscaling/v1", "autoscaling/v2"],
        {
            "spec": Always(
                AUTOSCALER | {"metrics": Always([{"type": Always("Resource"), "resource": Always(USAGE)}])}
            )
        },
        variants={
            "autoscaling/v1": {
                "spec": Always(AUTOSCALER | {"targetCPUUtilizationPercentage": Always(NUMBER)})
            }
        },
    ),
    "configmaps": Kind("ConfigMap", ["v1"], {"data": MAP | {"c": TEXT}, "binaryData": {"d": "eA=="}}),
    # An update's `rules: []` has no owner in Tern: see accepted_differences.py.
    "roles": Kind("Role", ["rbac.authorization.k8s.io/v1"], {"rules": Always((RULES, RULES, None))}),
    "services": Kind(
        "Service",
        ["v1"],
        {
            "spec": Always(
                {
                    "clusterIP": Always("None"),
                    "selector": MAP,
                    "ports": [
                        {"port": Always(port), "name": Always(f"p{port}"), "targetPort": (8, "x")}
                        for port in (80, 81)
                    ],
                    "publishNotReadyAddresses": FLAG,
                }
            )
        },
    ),
    "deployments": Kind(
        "Deployment",
        ["apps/v1"],
        {"spec": Always(WORKLOAD), "status": STATUS | {"conditions": [it | TIMES for it in CONDITIONS]}},
        ("status", "scale"),
    ),
    "widgets": Kind(
        "Widget",
        [f"{GROUP}/v1", f"{GROUP}/v2"],
        {"spec": Always(WIDGET), "status": STATUS},
        ("status", "scale"),
    ),
}

# What a client may do to `managedFields`, given the entries in the order of their managers.
EDITS: dict[str, Callable[[list[JSON]], list[JSON]]] = {
    "reset": lambda entries: [{}],
    "empty": lambda entries: [],
    "drop": lambda entries: entries[1:],
    "rename": lambda entries: [entry | {"manager": "cy"} for entry in entries[:1]] + entries[1:],
    "convert": lambda entries: [entry | {"operation": "Apply"} for entry in entries],
    "no version": lambda entries: [entry | {"apiVersion": ""} for entry in entries],
    "no type": lambda entries: [entry | {"fieldsType": ""} for entry in entries],
    "gone version": lambda entries: (
        [entry | {"apiVersion": entry["apiVersion"] + "0"} for entry in entries[:1]] + entries[1:]
    ),
}


@dataclasses.dataclass
class Write:
    # "apply", "force", "put", "merge", "strategic", or one of EDITS.
    verb: str
    manager: str
    version: str
    subresource: str
    body: JSON
    # Whether a "put" sends the status back as it is, if there are managers of other versions.
    keeps_status: bool = False


def sequence(resource: str, seed: int, length: int = 10) -> list[Write]:
    rng, kind = random.Random(f"{resource} {seed}"), KINDS[resource]
    oddness = rng.choice([0, 0, 0.15])
    shape = kind.shape | {"metadata": METADATA}
    if resource == "widgets":
        # Managers meet more often in a few fields.
        shape["spec"] = Always(dict(rng.sample(sorted(WIDGET.items()), 4)))
    verbs = (
        ["apply"] * 4 + ["force"] * 4 + ["put", "merge", "merge"] + ["strategic"] * (resource != "widgets")
    )
    versions = rng.choice([kind.versions, kind.versions[:1]])
    writes: list[Write] = []
    for _ in range(length):
        verb = rng.choice(sorted(EDITS) if rng.random() < 0.08 else verbs)
        subresource = rng.choice([""] * 6 + list(kind.subresources)) if writes else ""
        version = rng.choice(versions)
        body = instance(shape | kind.variants.get(version, {}), rng, oddness)
        if subresource == "scale":
            body = {"spec": {"replicas": rng.choice(NUMBER)}}
        elif resource == "widgets" and len(versions) > 1:
            # See "a discarded part" in test_languages_upstream.py.
            body = {name: part for name, part in body.items() if (name == "status") == bool(subresource)}
        if resource == "widgets" and subresource:
            # See "the metadata of a status" there.
            body.pop("metadata", None)
            verb = "merge" if verb == "put" and subresource == "status" else verb
        if resource == "widgets" and subresource == "scale" and verb in ("apply", "force"):
            # The kube-apiserver under test fails to convert a custom resource's applied Scale.
            verb = "put"
        if resource == "widgets" and verb == "gone version":
            # See the test of a removed version there.
            verb = "drop"
        # See the test of an omitted status there.
        keeps_status = resource == "widgets" and verb == "put" and not subresource
        writes.append(Write(verb, rng.choice(MANAGERS), version, subresource, body, keeps_status))
    return writes


def perform(api: Client, resource: str, name: str, write: Write) -> JSON:
    """The answer to a write, with the whole object in place of a subresource's."""
    root = "/api" if write.version == "v1" else "/apis"
    collection = f"{root}/{write.version}/namespaces/default/{resource}"
    url, query = f"{collection}/{name}", f"?fieldManager={write.manager}"
    target = f"{url}/{write.subresource}".rstrip("/") + query
    body: JSON = {"apiVersion": write.version, "kind": KINDS[resource].name} | write.body
    if write.subresource == "scale":
        body |= {"apiVersion": "autoscaling/v1", "kind": "Scale"}
    body["metadata"] = (body.get("metadata") or {}) | {"name": name}
    if write.verb in ("apply", "force"):
        answer = api.send("PATCH", target + "&force=true" * (write.verb == "force"), body, APPLY)
    elif (live := api.send("GET", url))["code"] == 404:
        answer = api.send("POST", collection + query, body)
    elif write.verb == "put":
        body["metadata"]["resourceVersion"] = live["body"]["metadata"]["resourceVersion"]
        entries = live["body"]["metadata"].get("managedFields", [])
        if write.keeps_status and any(entry["apiVersion"] != write.version for entry in entries):
            body |= {name: part for name, part in live["body"].items() if name == "status"}
        answer = api.send("PUT", target, body)
    elif write.verb in EDITS:
        entries = sorted(live["body"]["metadata"].get("managedFields", []), key=identity)
        answer = api.send("PATCH", url + query, {"metadata": {"managedFields": EDITS[write.verb](entries)}})
    else:
        answer = api.send("PATCH", target, body, MERGE if write.verb == "merge" else STRATEGIC)
    if write.subresource == "scale" and answer["code"] == 200:
        # Only kube-apiserver repeats the warnings about the rest of the object.
        answer |= {"body": api.read(url), "warnings": []}
    if write.subresource == "scale" and answer["code"] == 409:
        # It also names the version of the Scale in place of the manager's.
        answer = json.loads(re.sub(r" using [\w./]+", "", json.dumps(answer)))
    return settled(answer)


def identity(entry: JSON) -> str:
    return " ".join(entry.get(key, "") for key in ("manager", "operation", "apiVersion", "subresource"))


def settled(answer: JSON) -> JSON:
    """Without the entries' times, and the order that follows from them or from Go's maps."""
    body = answer["body"]
    if body.get("message", "").startswith("failed to create typed patch object"):
        # This mistake of a client gets 400 from Tern, and 500 from kube-apiserver.
        return {"code": 400, "body": {"message": body["message"]}}
    if entries := body.get("metadata", {}).pop("managedFields", None):
        body["managers"] = {identity(entry): entry.get("fieldsV1") for entry in entries}
    if body.get("message", "").startswith("Apply failed"):
        body["message"] = sorted(body["message"].split(": ", 1)[1].splitlines())
        body["details"] = sorted(
            f"{cause['field']} {cause['message']}" for cause in body["details"]["causes"]
        )
    return dict(normal(answer))


def first_difference(real: Client, tern: Client, resource: str, name: str, writes: list[Write]) -> list[str]:
    """How the answers to the first write differ that has different ones. The objects then differ, too."""
    managers: JSON = {}
    for index, write in enumerate(writes):
        owners = [who for who, fields in managers.items() if "f:replicas" in fields.get("f:spec", {})]
        if write.subresource == "scale" and {tuple(who.split()[1:3]) for who in owners} != {
            ("Apply", write.version)
        }:
            # kube-apiserver loses track of other owners of the replicas. See "replicas that nobody owns" in
            # test_languages_upstream.py. It also splits an updater's entry in two, of which it keeps one.
            continue
        is_apply_to_status = write.subresource == "status" and write.verb in ("apply", "force")
        if resource == "widgets" and is_apply_to_status and not managers:
            # See the test of a first apply to the status there.
            continue
        answers = [perform(api, resource, name, write) for api in (real, tern)]
        if lines := list(differences(*comparable(*answers))):
            return [f"write {index}: {line}" for line in lines]
        if answers[0]["code"] < 300:
            managers = answers[0]["body"].get("managers", {})
    return []


def smaller(writes: list[Write]) -> Iterator[list[Write]]:
    """The sequences that lack one write, or one part of a write."""

    def reduced(value: Any) -> Iterator[Any]:
        for key in list(value) if isinstance(value, dict) else range(len(value)):
            less = copy.copy(value)
            del less[key]
            yield less
            for inner in reduced(value[key]) if isinstance(value[key], dict | list) else ():
                less = copy.copy(value)
                less[key] = inner
                yield less

    for at in reversed(range(len(writes))):
        yield writes[:at] + writes[at + 1 :]
    for at, write in enumerate(writes):
        for body in reduced(write.body):
            yield [*writes[:at], dataclasses.replace(write, body=body), *writes[at + 1 :]]

"""Seeded selectors and JSONPaths, and what a server makes of them."""

import random
from collections.abc import Iterable, Sequence
from typing import Any
from urllib.parse import urlencode

from upstream import CRDS, TABLE, Client, named

JSON = dict[str, Any]

GROUP = "languages.example.com"
SECRETS = "/api/v1/namespaces/default/secrets"

LABELS: list[JSON] = [
    {},
    {"a": "x"},
    {"a": "y", "b": ""},
    {"a": "1", "in": "notin"},
    {"a": "07", "b": "x", "example.com/c": "10"},
]
KEYS = ["a", "a", "b", "in", "notin", "example.com/c"]
VALUES = ["x", "y", "", "1", "7", "notin", "in"]
LABEL_NOISE = [*"=!(),<> \t\x01/-é", "==", "!=", " in ", "-1", "a", "9" * 19, "x" * 64]
FIELDS = ["metadata.name", "metadata.namespace", "type"]
FIELD_VALUES = ["s0", "s1", "default", "", "Opaque", r"a\,b\=c\\"]
FIELD_NOISE = [*"=!,\\ é", "==", "!=", "type", ",=", ",!="]


def disturbed(parts: list[str], noise: Sequence[str], rng: random.Random) -> str:
    """Half of the texts are as the grammar made them. The others have parts added, replaced or removed."""
    for _ in range(rng.choice([0, 0, 0, 1, 1, 2])):
        at = rng.randint(0, len(parts))
        parts[at : at + rng.randint(0, 1)] = rng.choice([[], [rng.choice(noise)], [rng.choice(noise)]])
    return "".join(parts)


def listed(items: Iterable[list[str]]) -> list[str]:
    return [part for item in items for part in [",", *item]][1:]


def label_selector(rng: random.Random) -> str:
    def requirement() -> list[str]:
        key, operator = rng.choice(KEYS), rng.choice(["", "!", "=", "==", "!=", "<", ">", " in ", " notin "])
        if operator in ("", "!"):
            return [operator, key]
        if "in" in operator:
            return [key, operator, "(", *listed([rng.choice(VALUES)] for _ in range(rng.randint(0, 3))), ")"]
        return [key, operator, rng.choice(VALUES)]

    return disturbed(listed(requirement() for _ in range(rng.randint(1, 2))), LABEL_NOISE, rng)


def field_selector(rng: random.Random) -> str:
    terms = (
        [rng.choice(FIELDS), rng.choice(["=", "==", "!="]), rng.choice(FIELD_VALUES)]
        for _ in range(rng.randint(1, 3))
    )
    return disturbed(listed(terms), FIELD_NOISE, rng)


def create_secrets(api: Client) -> None:
    for index, labels in enumerate(LABELS):
        api.create(SECRETS, f"s{index}", labels, type="a,b=c\\" if index % 2 else "Opaque")


def selection(api: Client, path: str, **query: str) -> list[str] | str:
    """The names of the selected objects, or the refusal."""
    body = api.read(f"{path}?{urlencode(query)}")
    if "items" in body:
        return [item["metadata"]["name"] for item in body["items"]]
    return f"{body['code']} {body['message']}"


def structured_selector(rng: random.Random) -> tuple[JSON, JSON]:
    """A `LabelSelector`, and labels that it selects."""
    labels = {key: rng.choice(VALUES) for key in rng.sample(sorted(set(KEYS)), rng.randint(0, 3))}
    expressions = []
    for key in rng.choices(KEYS, k=rng.randint(0, 3)):
        others = rng.choices(["q", "Q", "p", "10", "9"], k=rng.randint(1, 3))
        choices: list[JSON] = [{"operator": "NotIn", "values": others}]
        if key in labels:
            choices += [{"operator": "Exists"}, {"operator": "In", "values": [*others, labels[key]]}]
        else:
            choices += [{"operator": "DoesNotExist"}]
        expressions.append({"key": key} | rng.choice(choices))
    matched = {key: value for key, value in labels.items() if rng.random() < 0.6}
    return {"matchLabels": matched, "matchExpressions": expressions}, labels


def spellings(api: Client, name: str, selector: JSON, labels: JSON) -> JSON:
    """How tables and the scale subresource write a selector."""
    template = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "c", "image": "i"}]}}
    workload = {"selector": selector, "template": template}
    result = {}
    for group, resource, spec in [
        ("apps", "deployments", workload),
        ("apps", "replicasets", workload),
        ("apps", "statefulsets", workload),
        ("apps", "daemonsets", workload),
        ("networking.k8s.io", "networkpolicies", {"podSelector": selector}),
    ]:
        path = f"/apis/{group}/v1/namespaces/default/{resource}"
        result[resource] = [api.send("POST", path, named(name, {"spec": spec}))["code"]]
        if result[resource] != [201]:
            continue
        table = api.read(f"{path}/{name}", accept=TABLE)
        columns = (column["name"] for column in table["columnDefinitions"])
        cells = zip(columns, table["rows"][0]["cells"], strict=True)
        result[resource] += [cell for column, cell in cells if "Selector" in column]
        result[resource] += [api.read(f"{path}/{name}/scale").get("status")]
    return result


# No object that a wildcard or a descent can reach has two members, which Go would visit in any order.
SUBJECT = {
    "text": "a <b> & é",
    "time": "2001-01-01T00:00:00Z",
    "none": None,
    "numbers": [3, -1, 2.5, 1e21, 1e-7, 9007199254740993, 100000000.5],
    "lists": [[], [1, 2], None, [[3]], ["x"]],
    "dotted": {"a.b/c": {"d": [True, False]}},
    "items": [
        {"type": "A", "n": 1, "on": True, "tags": []},
        {"type": "B", "n": 2, "on": False, "tags": ["x", "<y>"], "in": {"n": 1.5}},
        {"type": 'C)"', "n": 3, "tags": ["z"], "in": None},
    ],
}
INDICES = ["0", "1", "-1", "9", "*", ":", "1:", ":-1", "0:0", "::2", "2:1", "0,1", "1, 0", ""]
OPERANDS = ["@", "@.type", "@.n", "@.on", "@.tags[0]", "@.tags[*]", "@.in.n", "@.in", "@.absent", "@[0]"]
CONSTANTS = ['"A"', "'B'", r'"C)\""', "1", "2", "-1", "1.5", "true", "'x'", "A", "@.n"]
PATH_NOISE = [*"[]()'\"\\@$ ,}{?-1é", "}x{.spec", " range", " end", " 'x'", " true", "[?(", "=="]
COLUMN_TYPES = ["string"] * 4 + ["integer", "number", "boolean", "date"]


def json_path(rng: random.Random) -> str:
    def index() -> list[str]:
        return ["[", rng.choice(INDICES), "]"]

    def condition() -> list[str]:
        sign = rng.choice(["==", "==", " == ", "!=", "<", "<=", ">", ">=", "=", ""])
        return ["[?(", rng.choice(OPERANDS), sign, rng.choice(CONSTANTS) if sign else "", ")]"]

    def member() -> list[str]:
        name = rng.choice(["type", "n", "on", "tags", "in"])
        return rng.choice(
            [[".", name], [".", name], ["[", f"'{name}'", "]"], ["['absent',", f"'{name}'", "]"]]
        )

    start = rng.choice([*SUBJECT, "items", "items", "items", "lists", "numbers"])
    parts = [start]
    if start == "dotted":
        parts += [rng.choice([r".a\.b/c", r"['a\.b/c']", "['a.b/c']", ".*", "..", "..d"])]
        parts += rng.choice([[], [".d"], [".d", *index()], [".*"]])
    elif start in ("items", "lists", "numbers") or rng.random() < 0.3:
        parts += rng.choice([index, condition])()
        parts += member() if start == "items" and rng.random() < 0.8 else []
        parts += rng.choice([index, index, condition])() if rng.random() < 0.35 else []
    return ".spec." + disturbed(parts, PATH_NOISE, rng)


def definition(name: str, versions: Sequence[JSON], spec: JSON | None = None) -> JSON:
    """A CRD whose versions v1, v2 and so on have these members."""
    spec = spec or {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
    common = {"served": True, "schema": {"openAPIV3Schema": {"type": "object", "properties": {"spec": spec}}}}
    return {
        "metadata": {"name": f"{name}.{GROUP}"},
        "spec": {
            "group": GROUP,
            "scope": "Cluster",
            "names": {"plural": name, "kind": f"Of{name}"},
            "versions": [
                common | {"name": f"v{at + 1}", "storage": at == 0} | more for at, more in enumerate(versions)
            ],
        },
    }


def cells(api: Client, name: str, columns: Sequence[tuple[str, str]], subject: object = SUBJECT) -> list[Any]:
    """For each path and type, a list with its cell. It is empty if the path cannot be read.

    Such a path also hides the columns after it, so each column has a version of the CRD to itself."""
    result: list[Any] = []
    api.done("POST", CRDS, definition(name, [{}]))
    api.wait_until_served(f"{name}.{GROUP}", f"/apis/{GROUP}/v1/{name}")
    kind = {"apiVersion": f"{GROUP}/v1", "kind": f"Of{name}"}
    api.done("POST", f"/apis/{GROUP}/v1/{name}", named("it", kind | {"spec": subject}))
    versions = [{"additionalPrinterColumns": [{"name": "C", "jsonPath": p, "type": t}]} for p, t in columns]
    api.done("PATCH", f"{CRDS}/{name}.{GROUP}", definition(name, [{}, *versions]))
    api.wait_until_served(f"{name}.{GROUP}", f"/apis/{GROUP}/v{len(versions) + 1}/{name}")
    for at in range(len(columns)):
        result.append(api.read(f"/apis/{GROUP}/v{at + 2}/{name}/it", accept=TABLE)["rows"][0]["cells"][1:])
    api.done("DELETE", f"{CRDS}/{name}.{GROUP}")
    return result


FIELD_SCHEMA = {
    "type": "object",
    "properties": {
        "text": {"type": "string"},
        "count": {"type": "integer"},
        "ratio": {"type": "number"},
        "a.b": {"type": "boolean"},
        "list": {"type": "array", "items": {"type": "string"}},
        "map": {"type": "object", "additionalProperties": {"type": "string"}},
    },
}


def field_path(rng: random.Random) -> str:
    """For a CRD's selectable fields and its scale subresource."""
    parts = [".", rng.choice(["spec"] * 4 + ["status", "metadata"])]
    for name in rng.choices([*FIELD_SCHEMA["properties"], "name"], k=rng.choice([0, 1, 1, 1, 2])):
        parts += rng.choice([[".", name]] * 4 + [["[", f"'{name}'", "]"]])
    return disturbed(parts, [*".[]'\\ $*", "[0]"], rng)


def path_refusals(api: Client, path: str) -> JSON:
    """The causes for which a CRD is refused that has this path wherever one can stand."""
    scale = dict.fromkeys(["specReplicasPath", "statusReplicasPath", "labelSelectorPath"], path)
    version = {
        "subresources": {"scale": scale},
        "selectableFields": [{"jsonPath": path}],
        "additionalPrinterColumns": [{"name": "C", "type": "string", "jsonPath": path}],
    }
    body = api.send("POST", f"{CRDS}?dryRun=All", definition("paths", [version], FIELD_SCHEMA))["body"]
    return {cause["field"]: cause["message"] for cause in body.get("details", {}).get("causes", [])}

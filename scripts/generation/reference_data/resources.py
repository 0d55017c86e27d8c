"""Derives resources.json from the discovery documents, and from the test of etcd's keys."""

import re
from collections.abc import Iterator

from .checkout import Checkout, CheckoutError, JSONObject

STORAGE_TEST = "test/integration/etcd/data.go"
THREE_STRINGS = r'\("([^"]*)", "([^"]*)", "([^"]*)"\)'
STORAGE_ENTRY = re.compile(rf"^(\t+)gvr{THREE_STRINGS}: \{{$(.*?)^\1\}}", re.MULTILINE | re.DOTALL)


def resources(checkout: Checkout) -> list[JSONObject]:
    stored = storage(checkout)
    return [
        {**resource, **stored.get((resource["group"], resource["version"], resource["resource"]), {})}
        for resource in [*named_group_resources(checkout), *core_resources(checkout)]
    ]


def named_group_resources(checkout: Checkout) -> Iterator[JSONObject]:
    for group in checkout.json("api/discovery/aggregated_v2.json")["items"]:
        for version in group["versions"]:
            for entry in version["resources"]:
                subresources = [
                    subresource(sub["subresource"], sub["responseKind"], sub["verbs"])
                    for sub in entry.get("subresources", [])
                ]
                yield {
                    "group": group["metadata"]["name"],
                    "version": version["version"],
                    "resource": entry["resource"],
                    "singular": entry["singularResource"],
                    "kind": entry["responseKind"]["kind"],
                    "namespaced": entry["scope"] == "Namespaced",
                    **lists(entry, subresources),
                }


def core_resources(checkout: Checkout) -> Iterator[JSONObject]:
    """The core group has only the older form of document, which lists `pods/log` beside `pods`."""
    entries = checkout.json("api/discovery/api__v1.json")["resources"]
    for entry in entries:
        if "/" in entry["name"]:
            continue
        prefix = entry["name"] + "/"
        subresources = [
            subresource(sub["name"].removeprefix(prefix), sub, sub["verbs"])
            for sub in entries
            if sub["name"].startswith(prefix)
        ]
        yield {
            "group": "",
            "version": "v1",
            "resource": entry["name"],
            "singular": entry["singularName"],
            "kind": entry["kind"],
            "namespaced": entry["namespaced"],
            **lists(entry, subresources),
        }


def subresource(name: str, kind: JSONObject, verbs: list[str]) -> JSONObject:
    group, version = kind.get("group", ""), kind.get("version", "")
    return {"name": name, "kind": kind["kind"], "group": group, "version": version, "verbs": verbs}


def lists(entry: JSONObject, subresources: list[JSONObject]) -> JSONObject:
    """Returns a resource's lists that are not empty."""
    found = {key: entry.get(key) for key in ("verbs", "shortNames", "categories")}
    return {key: value for key, value in {**found, "subresources": subresources}.items() if value}


def storage(checkout: Checkout) -> dict[tuple[str, str, str], JSONObject]:
    """Returns a sample key of each resource, and the kind that it is stored as if that is another."""
    found = {}
    for _, group, version, resource, body in STORAGE_ENTRY.findall(checkout.text(STORAGE_TEST)):
        key = re.search(r'ExpectedEtcdPath:\s*"([^"]*)"', body.replace('" + namespace + "', "{namespace}"))
        if not key:
            raise CheckoutError(f"{checkout.root / STORAGE_TEST} gives no key for {resource}")
        facts: JSONObject = {"path": key[1]}
        if kind := re.search(rf"ExpectedGVK:\s*gvkP{THREE_STRINGS}", body):
            facts["storedAs"] = list(kind.groups())
        found[group, version, resource] = facts
    if not found:
        raise CheckoutError(f"{checkout.root / STORAGE_TEST} lists no resources")
    return found

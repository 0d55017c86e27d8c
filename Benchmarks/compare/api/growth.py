#!/usr/bin/env python3
"""Whether the API server's time grows with a request's length and no faster. Bodies that are made to be hard go through
a real replica as dry runs, at one size and at eight times that. Fails where the time grows more than 24-fold: linear
is 8, quadratic 64."""

import http.client
import json
import sys
import time

import clusters
import executables
from apiserver import Replica

SMALL, FACTOR, BOUND = 1200, 8, 24
MAPS, PODS = "/api/v1/namespaces/default/configmaps", "/api/v1/namespaces/default/pods"
DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
JSON, YAML, PROTOBUF = "application/json", "application/yaml", "application/vnd.kubernetes.protobuf"
OPERATIONS, MERGE = "application/json-patch+json", "application/merge-patch+json"
STRATEGIC, APPLY = "application/strategic-merge-patch+json", "application/apply-patch+yaml"
QUERY = "no body, but the query of a list"
HEAD = "metadata: {name: new}\n"
# Each unknown member is told of in a header.
http.client._MAXHEADERS = 1000


def keys(n):
    return {f"k{i}": "v" for i in range(n)}


def lines(n, form):
    return "".join(form.replace("#", str(i)) for i in range(n))


def named(n):
    return [{"name": f"v{i}"} for i in range(n)]


def pod(name, volumes=(), **container):
    return {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name},
            "spec": {"volumes": volumes, "containers": [{"name": "c", "image": "i", **container}]}}


def field(number, content):
    head, length = [number << 3 | 2], len(content)
    while length >= 0x80:
        head, length = head + [length & 0x7F | 0x80], length >> 7
    return bytes(head + [length]) + content


def message(*fields):
    return b"k8s\0" + field(2, field(1, field(1, b"new")) + b"".join(fields))


def add(path, value):
    return {"op": "add", "path": path, "value": value}


def moves(n, there):
    back_and_forth = [{"op": "move", "from": "/data", "path": there}, {"op": "move", "from": there, "path": "/data"}]
    return [add("/data", keys(n))] + back_and_forth * (n // 2)


CASES = [
    ("JSON: members", MAPS, JSON, lambda n: {"metadata": {"name": "new"}, "data": keys(n)}),
    ("JSON: unknown members", MAPS, JSON, lambda n: {"metadata": {"name": "new"}, **keys(n)}),
    ("JSON: one member again and again", MAPS, JSON, lambda n: "{" + '"data":{},' * n + '"metadata":{"name":"new"}}'),
    ("JSON: invalid labels", MAPS, JSON, lambda n: {"metadata": {"labels": {f"-{i}": "-" for i in range(n)}}}),
    ("JSON: owners that all control", MAPS, JSON, lambda n: {
        "metadata": {"ownerReferences": [{"uid": k, "controller": True} for k in keys(n)]}}),
    ("JSON: duplicates below a long name", MAPS, JSON, lambda n: (
        '{"a":' * (n // 40) + '{"' + "k" * n * 100 + '":{' + '"x":0,' * 100 + '"x":0}}' + "}" * (n // 40))),
    ("JSON: unknown members below a long name", DEFINITIONS, JSON, lambda n: {
        "spec": {"versions": [{"schema": {"openAPIV3Schema": {"properties": {"k" * n * 100: keys(n)}}}}]}}),
    ("JSON: variables", PODS, JSON, lambda n: pod("new", env=named(n))),
    ("JSON: volumes and mounts", PODS, JSON, lambda n: pod(
        "new", named(n), volumeMounts=[{**it, "mountPath": "/" + it["name"]} for it in named(n)])),
    ("JSON: node ports", "/api/v1/namespaces/default/services", JSON, lambda n: {"metadata": {"name": "new"}, "spec": {
        "type": "NodePort", "ports": [{"name": f"p{i}", "port": i + 1} for i in range(n)]}}),
    ("YAML: members", MAPS, YAML, lambda n: HEAD + "data:\n" + lines(n, "  k#: v\n")),
    ("YAML: anchors and aliases", MAPS, YAML, lambda n: HEAD + "data:\n" + lines(n, "  k#: &a# v\n  l#: *a#\n")),
    ("YAML: depth behind quoted brackets", MAPS, YAML, lambda n: "a: " + '["]",' * n * 10),
    ("YAML: directives", MAPS, YAML, lambda n: lines(n, "%TAG !t#! x\n") + "---\n" + HEAD),
    ("protobuf: entries", MAPS, PROTOBUF, lambda n: message(*(field(2, field(1, k.encode())) for k in keys(n)))),
    ("protobuf: elements", PODS, PROTOBUF, lambda n: message(
        field(2, field(2, field(1, b"c") + field(2, b"i") + field(4, b"x") * n * 10)))),
    ("JSON patch: members", MAPS, OPERATIONS, lambda n: [add("/data/" + k, "v") for k in keys(n)]),
    ("JSON patch: elements", MAPS, OPERATIONS, lambda n: [add("/x", [])] + [add("/x/-", "v")] * n),
    ("JSON patch: removals", MAPS, OPERATIONS, lambda n: [add("/data", keys(n))] + [
        {"op": "remove", "path": "/data/" + k} for k in keys(n)]),
    ("JSON patch: moves", MAPS, OPERATIONS, lambda n: moves(n, "/x")),
    ("JSON patch: moves downwards", MAPS, OPERATIONS, lambda n: moves(n, "/metadata/x")),
    ("merge patch: members", MAPS, MERGE, lambda n: {"data": keys(n)}),
    ("strategic patch: elements in another order", PODS, STRATEGIC, lambda n: {
        "spec": {"volumes": named(n), "$setElementOrder/volumes": named(n)}}),
    ("strategic patch: one element again and again", PODS, STRATEGIC, lambda n: {
        "spec": {"containers": [{"name": "c", "env": [it]} for it in named(n)]}}),
    ("strategic patch: a long name behind many", PODS, STRATEGIC, lambda n: {"spec": {"containers": [
        {"name": "c", "env": before + [{"name": "k" * n * 20}]} for before in (named(n), [])]}}),
    ("apply: elements", PODS, APPLY, lambda n: pod("old", env=named(n))),
    ("JSON: tiny quantities", PODS, JSON, lambda n: pod("new", resources={
        "limits": {key: f"1e-{n * 10}" for key in keys(n)}})),
    ("label selector: commas", MAPS, QUERY, lambda n: "labelSelector=" + "," * n * 5),
    ("label selector: values", MAPS, QUERY, lambda n: f"labelSelector=a+in+({','.join(keys(n))})"),
    ("label selector: keys", MAPS, QUERY, lambda n: "labelSelector=" + ",".join(keys(n))),
    ("field selector: terms", MAPS, QUERY, lambda n: "fieldSelector=" + lines(n // 4, "metadata.name!=#,")),
]


def send(replica, path, media, body, query="?dryRun=All&fieldManager=growth"):
    """Seconds, and the answer's status."""
    connection = http.client.HTTPSConnection("127.0.0.1", replica.client, context=replica.tls(), timeout=120)
    connection.connect()
    method, path = ("PATCH", path + "/old") if "patch" in media else ("POST", path)
    data = body if isinstance(body, (str, bytes)) else json.dumps(body)
    if media == QUERY:
        method, query, data = "GET", "?" + body, None
    began = time.monotonic()
    connection.request(method, path + query, data, {"Content-Type": media})
    answer = connection.getresponse()
    answer.read()
    return time.monotonic() - began, answer.status


def main():
    tern, is_linear = executables.tern(), True
    with clusters.scratch(executables.BENCHMARKS / ".build", False) as directory:
        masters = clusters.tern(tern, directory / "tern")
        replica = Replica.of_tern(tern, masters, directory)
        kill = clusters.end_with(masters, clusters.Cluster("replica", "", [replica]))
        try:
            masters.start()
            replica.start()
            send(replica, MAPS, JSON, {"metadata": {"name": "old"}, "data": {"a": "b"}}, "")
            send(replica, PODS, JSON, pod("old"), "")
            for name, path, media, make in CASES:
                (small, _), (large, status) = (
                    min(send(replica, path, media, make(n)) for _ in range(3)) for n in (SMALL, SMALL * FACTOR))
                is_linear &= large <= small * BOUND
                print(f"{name:46} {status} {small * 1e3:7.1f} ms {large * 1e3:8.1f} ms {large / small:5.1f} ×", flush=True)
        finally:
            kill()
    return 0 if is_linear else f"growth: some time grew more than {BOUND}-fold"


if __name__ == "__main__":
    sys.exit(main())

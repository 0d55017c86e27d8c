"""Real add-ons install, and custom resources of their CRDs get the verdicts that a real kube-apiserver gives.

The add-ons are the Lists in samples/addons of the reference data, or in the directory that TERN_ADDONS names.
TERN_SEED selects other random objects.
"""

import gzip
import json
import os
import pathlib

import pytest
import yaml

from cluster import DATA
from kube import Kube
from reference_data.location import reference_folder
from schema_samples import Samples
from upstream import Client, binary, real_apiserver

REFERENCE_DATA = reference_folder()
FOLDER = pathlib.Path(os.environ.get("TERN_ADDONS", REFERENCE_DATA / "samples/addons"))
ADDONS = sorted(file.name.removesuffix(".json.gz") for file in FOLDER.glob("*.json.gz"))
CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
POLICY_BINDINGS = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings"
RULE_CASES = yaml.safe_load((DATA / "validation_rules.yaml").read_text())

needs_addons = pytest.mark.skipif(
    not ADDONS, reason=f"no add-ons in {FOLDER}" if REFERENCE_DATA.is_dir() else "no reference data"
)


def objects(addon):
    return json.loads(gzip.decompress((FOLDER / f"{addon}.json.gz").read_bytes()))["items"]


def is_crd(item):
    return item["kind"] == "CustomResourceDefinition"


def crds(addon):
    return list(filter(is_crd, objects(addon)))


def addons(*quick):
    """Never empty, so that `needs_addons` gives the reason for a skip."""
    return [pytest.param(name, marks=[] if name in quick else [pytest.mark.slow]) for name in ADDONS or quick]


@pytest.fixture(scope="module")
def kube():
    with Kube() as kube:
        yield kube


@pytest.fixture(scope="module")
def real(kube):
    if not binary("kube-apiserver"):
        pytest.skip("no kube-apiserver in KUBERNETES_BIN or PATH")
    with real_apiserver(kube, "/real") as server:
        kube.wait_ready(server, timeout=150)
        yield server


@pytest.fixture
def servers(kube, real):
    return Client(real), Client(kube.replicas[0])


def written(item):
    """What an apply may change: not the status, which the server's controllers write."""
    managers = [
        entry for entry in item["metadata"].get("managedFields", []) if entry.get("subresource") != "status"
    ]
    metadata = {**item["metadata"], "resourceVersion": None, "managedFields": managers}
    return {**item, "metadata": metadata, "status": None}


@needs_addons
@pytest.mark.parametrize("addon", addons("ingress-nginx", "karpenter"))
def test_an_addon_is_accepted_and_a_second_apply_changes_nothing(kube, addon):
    items = objects(addon)
    api = Client(kube.replicas[0])
    for name in {item["metadata"].get("namespace") or "default" for item in items}:
        api.done("POST", "/api/v1/namespaces", {"metadata": {"name": name}}, codes=[201, 409])
    # The webhooks have no pods, and the Gateway API's policy refuses the version of its own CRDs.
    gates = [item for item in items if item["kind"].endswith(("WebhookConfiguration", "PolicyBinding"))]

    for stage in filter(None, ([item for item in items if item not in gates], gates)):
        check_two_applies(kube, api, stage)

    for gate in gates:
        kube.kubectl("delete", gate["kind"], gate["metadata"]["name"])


def check_two_applies(kube, api, items):
    manifest = json.dumps({"apiVersion": "v1", "kind": "List", "items": items})

    def apply():
        arguments = ["apply", "--server-side", "-f", "-", "-o", "json", "--show-managed-fields"]
        result = json.loads(kube.kubectl(*arguments, input=manifest, timeout=150))
        return result.get("items", [result])

    first = apply()
    latest = {item["metadata"]["uid"]: item for item in first}
    for crd in filter(is_crd, first):
        api.wait_until_served(crd["metadata"]["name"])
        latest[crd["metadata"]["uid"]] = api.read(f"{CRDS}/{crd['metadata']['name']}")
    second = apply()

    assert len(second) == len(items)
    for before, after in zip(first, second, strict=True):
        assert written(after) == written(before)
        known = latest[after["metadata"]["uid"]]
        if after.get("status") == known.get("status"):
            assert after["metadata"]["resourceVersion"] == known["metadata"]["resourceVersion"], after["kind"]


@needs_addons
@pytest.mark.slow
def test_the_policy_of_the_gateway_api_refuses_its_own_crds_alike(kube, real, servers):
    """The sample has the version v0.0.0-dev, and its policy forbids those before v1.5.0."""
    items = objects("gateway-api")
    manifest = json.dumps({"apiVersion": "v1", "kind": "List", "items": items})
    crd, refusals = crds("gateway-api")[0], []
    path = f"{CRDS}/{crd['metadata']['name']}?dryRun=All"
    for server, api in zip((real, kube.replicas[0]), servers, strict=True):
        apply = [f"--server=https://127.0.0.1:{server.port}", "apply", "--server-side", "-f", "-"]
        binding = f"{POLICY_BINDINGS}/{items[-1]['metadata']['name']}"
        kube.kubectl(*apply, input=manifest, timeout=150)
        api.after_barrier(lambda api=api: api.send("PATCH", path, {})["code"] == 422)

        second = kube.run(*apply, input=manifest, timeout=150)

        refusals.append((second.returncode, second.stdout, second.stderr))
        api.done("DELETE", binding)
    assert refusals[1] == refusals[0]
    assert refusals[0][2].count("before v1.5.0 is prohibited") == len(crds("gateway-api"))


def crd_of(group, schema, subresources=None):
    """A CRD whose version `lax` takes anything, so that `v1` can update invalid objects."""
    anything = {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
    strict = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": schema}}
    lax = {"name": "lax", "served": True, "storage": False, "schema": {"openAPIV3Schema": anything}}
    names = {"plural": "things", "kind": "Thing"}
    versions = [{**strict, "subresources": subresources}, lax]
    spec = {"group": group, "scope": "Cluster", "names": names, "versions": versions}
    return {"metadata": {"name": f"things.{group}"}, "spec": spec}


def verdict(response):
    """The code, the reasons and paths of errors, the paths of warnings, and what would have been stored."""
    body = response["body"]
    causes = sorted({(c.get("field"), c.get("reason")) for c in body.get("details", {}).get("causes", [])})
    warnings = sorted({text.split(": ")[0] for text in response["warnings"]})
    content = {key: body[key] for key in body if key != "metadata"} if response["code"] < 300 else None
    return response["code"], causes, warnings, content


class Comparison:
    """The same writes of one CRD's objects to both servers."""

    def __init__(self, servers, group):
        self.servers, self.group, self.count = servers, group, 0
        self.differences, self.responses = [], []

    def install(self, schema, subresources=None):
        for api in self.servers:
            api.done("POST", CRDS, crd_of(self.group, schema, subresources))
        for api in self.servers:
            api.wait_until_served(f"things.{self.group}", f"/apis/{self.group}/lax/things", timeout=60)

    def write(self, new, old=None, subresource=""):
        self.count += 1
        name, results = f"thing-{self.count}", []
        for api in self.servers:
            method, path, metadata = "POST", f"/apis/{self.group}/v1/things", {"name": name}
            if old is not None:
                stored = api.done("POST", f"/apis/{self.group}/lax/things", self.whole(old, "lax", metadata))
                metadata["resourceVersion"] = stored["metadata"]["resourceVersion"]
                method, path = "PUT", f"{path}/{name}{subresource}"
            results.append(api.send(method, path + "?dryRun=All", self.whole(new, "v1", metadata)))
        self.responses.append(results[0])
        # Beyond some 4 KiB, warnings are cut, and which of them is chance.
        if sum(map(len, results[0]["warnings"])) > 3000:
            results = [{**result, "warnings": []} for result in results]
        if verdict(results[0]) != verdict(results[1]):
            real, tern = (r["body"].get("message") or r["warnings"] or r["body"] for r in results)
            sent = f"{json.dumps(new)}\n  old: {json.dumps(old)}"
            self.differences.append(f"{self.group}{subresource}: {sent}\n  real: {real}\n  tern: {tern}")

    def whole(self, content, version, metadata):
        return {"apiVersion": f"{self.group}/{version}", "kind": "Thing", "metadata": metadata, **content}


def compare_random_objects(servers, group, version, rounds):
    schema, subresources = version["schema"]["openAPIV3Schema"], version.get("subresources", {})
    comparison = Comparison(servers, group)
    comparison.install(schema, subresources)
    samples = Samples(schema, os.environ.get("TERN_SEED", "") + group)
    for _ in range(rounds + min(len(samples.routes), 2 * rounds)):
        value = samples.new()
        comparison.write(value)
        comparison.write(samples.changed(value))
        comparison.write(samples.changed(value), old=value)
        if "status" in subresources and "status" in value:
            comparison.write(samples.changed(value), old=value, subresource="/status")
    return comparison


@needs_addons
@pytest.mark.slow
def test_random_routes_get_the_same_verdicts(servers):
    (crd,) = [crd for crd in crds("gateway-api") if crd["spec"]["names"]["kind"] == "HTTPRoute"]

    comparison = compare_random_objects(servers, "routes.example.com", crd["spec"]["versions"][0], 4)

    assert not comparison.differences, "\n".join(comparison.differences[:5])
    assert {200, 201, 422} <= {response["code"] for response in comparison.responses}
    # Only a rule that is ratcheted gives a warning.
    assert any(response["warnings"] for response in comparison.responses)


@needs_addons
@pytest.mark.slow
@pytest.mark.timeout(1800)
@pytest.mark.parametrize("addon", ADDONS)
def test_random_objects_of_every_crd_get_the_same_verdicts(servers, addon):
    differences, seen = [], []
    for crd in crds(addon):
        for version in crd["spec"]["versions"]:
            if version["schema"] not in seen:
                seen.append(version["schema"])
                group = f"{crd['spec']['names']['plural']}.{version['name']}.{addon}.example.com"
                differences += compare_random_objects(servers, group, version, 12).differences
    assert not differences, f"{len(differences)} differences:\n" + "\n".join(differences[:20])


def with_spec(schema):
    return {"type": "object", "properties": {"spec": schema}}


def test_rules_of_every_kind_give_the_same_verdicts(servers):
    comparison = Comparison(servers, "rules.example.com")
    cases = RULE_CASES["accepted"]
    properties = {name: case["schema"] for name, case in cases.items()}
    comparison.install(with_spec({"type": "object", "properties": properties}))

    for name, case in cases.items():
        for value in case["values"]:
            comparison.write({"spec": {name: value}})
            for old in case["values"] if case.get("updates") else []:
                comparison.write({"spec": {name: value}}, old={"spec": {name: old}})

    assert not comparison.differences, "\n".join(comparison.differences)


def test_crds_with_bad_rules_are_refused_alike(servers):
    for schema in RULE_CASES["refused"]:
        crd = crd_of("refused.example.com", with_spec(schema))

        real, tern = (api.send("POST", CRDS + "?dryRun=All", crd) for api in servers)

        assert real["code"] == 422, schema
        assert verdict(tern) == verdict(real), tern["body"].get("message")
        if "exceeds budget" in real["body"]["message"]:
            assert tern["body"]["message"] == real["body"]["message"]


def test_rules_work_in_the_deepest_schema(kube):
    rules = {"x-kubernetes-validations": [{"rule": "self > 0"}]}
    schema, value = {"type": "integer", **rules}, 0
    for _ in range(240):
        schema, value = {"type": "array", "maxItems": 1, "items": schema}, [value]
    api = Client(kube.replicas[0])
    api.done("POST", CRDS, crd_of("deep.example.com", with_spec(schema)))

    body = {"apiVersion": "deep.example.com/v1", "kind": "Thing", "metadata": {"name": "a"}, "spec": value}
    response = api.send("POST", "/apis/deep.example.com/v1/things", body)

    assert response["code"] == 422 and "failed rule: self > 0" in response["body"]["message"]

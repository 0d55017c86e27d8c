"""How request bodies are read: YAML, quantities, strict decoding and server-side apply."""

import pytest

from kube import Kube
from upstream import APPLY, JSON_PATCH, MERGE, Client

pytestmark = pytest.mark.tern

YAML = "application/yaml"
MAPS = "/api/v1/namespaces/default/configmaps"
JUGS = "/apis/example.com/v1/namespaces/default/jugs"
MAP_HEAD = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: m}\n"
STRING = {"type": "string"}
SPEC = {
    "size": {"type": "integer"},
    "lid": {"type": "object"},
    "tags": {"type": "object", "additionalProperties": STRING},
    "anything": {"type": "object", "additionalProperties": True},
    "open": {
        "type": "object",
        "x-kubernetes-preserve-unknown-fields": True,
        "properties": {"closed": {"type": "object", "properties": {"known": STRING}}},
    },
    "template": {
        "type": "object",
        "x-kubernetes-embedded-resource": True,
        "x-kubernetes-preserve-unknown-fields": True,
    },
    "steps": {"type": "array", "items": {"type": "object", "properties": {"name": STRING}}},
    "ports": {
        "type": "array",
        "x-kubernetes-list-type": "map",
        "x-kubernetes-list-map-keys": ["name"],
        "items": {"type": "object", "required": ["name"], "properties": {"name": STRING, "note": STRING}},
    },
}


@pytest.fixture(scope="module")
def server():
    with Kube(options=["--no-controllers"]) as kube:
        yield kube.replicas[0]


@pytest.fixture(scope="module")
def api(server):
    api = Client(server)
    schema = {"type": "object", "properties": {"spec": {"type": "object", "properties": SPEC}}}
    spec = {
        "group": "example.com",
        "scope": "Namespaced",
        "names": {"plural": "jugs", "kind": "Jug"},
        "versions": [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": schema}}],
    }
    api.create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", "jugs.example.com", spec=spec)
    api.wait_until_served("jugs.example.com", JUGS)
    return api


def post_map(api, body, type=YAML, validation="Warn"):
    body = body if isinstance(body, bytes) else body.encode()
    return api.send("POST", f"{MAPS}?dryRun=All&fieldValidation={validation}", body, type)


def apply_jug(api, name, query="dryRun=All&fieldManager=a", **fields):
    body = {"apiVersion": "example.com/v1", "kind": "Jug", "metadata": {"name": name}, **fields}
    return api.send("PATCH", f"{JUGS}/{name}?{query}", body, APPLY)


@pytest.mark.parametrize("encoding", ["utf-8", "utf-16-le", "utf-16-be"])
def test_yaml_is_read_in_the_encoding_of_its_byte_order_mark(api, encoding):
    text = "\ufeff" + MAP_HEAD + "data: {word: grüß 😀}\n"
    assert post_map(api, text.encode(encoding))["body"]["data"] == {"word": "grüß 😀"}


def test_yaml_keys_tags_and_merges_are_resolved(api):
    text = "data: {on: a, 0x10: b, 1.50: c, bin: !!binary aGk=, str: !!str 5, first: x, <<: {first: z}}"
    data = post_map(api, MAP_HEAD + text)["body"]["data"]
    assert data == {"true": "a", "16": "b", "1.5": "c", "bin": "hi", "str": "5", "first": "z"}


@pytest.mark.parametrize("is_apply", [False, True])
def test_a_repeated_yaml_key_is_ignored_warned_of_or_refused(api, is_apply):
    def send(validation):
        body = (MAP_HEAD + "data:\n  size: small\n  size: large\n").encode()
        if not is_apply:
            return post_map(api, body, validation=validation)
        path = f"{MAPS}/m?dryRun=All&fieldManager=a&fieldValidation={validation}"
        return api.send("PATCH", path, body, APPLY)

    ignored, warned, refused = send("Ignore"), send("Warn"), send("Strict")

    assert ignored["body"]["data"] == warned["body"]["data"] == {"size": "large"}
    assert ignored["warnings"] == []
    assert warned["warnings"] == ['299 - "line 6: key \\"size\\" already set in map"']
    assert refused["code"] == 400
    assert refused["body"]["message"].endswith('unmarshal errors:\n  line 6: key "size" already set in map')


def test_strings_survive_a_yaml_1_1_reader(api):
    texts = ["9:30", "-1_0:20:30.5", "2024-3-5", "2024-03-05 10:11:12", "on", "0o17", "a\r\nb", "word " * 40]
    data = {f"k{index}": text for index, text in enumerate(texts)}
    body = {"metadata": {"name": "m"}, "data": data}
    assert api.send("POST", MAPS + "?dryRun=All", body, accept=YAML)["body"]["data"] == data


def test_quantities_come_back_as_kubernetes_spells_them(api):
    spellings = {
        " 1Gi ": "1Gi",
        "1024Mi": "1Gi",
        "+5": "+5",
        "12E6": "12E6",
        "1.500": "1.500",
        "1.5": "1500m",
        "1e100": "10e99",
        "99999999999999999999": "99999999999999999999",
        "16Ei": "9223372036854775807",
        "Mi": "0",
    }
    for sent, expected in spellings.items():
        node = {"metadata": {"name": "n"}, "status": {"capacity": {"memory": sent}}}
        assert api.done("POST", "/api/v1/nodes?dryRun=All", node)["status"]["capacity"]["memory"] == expected


@pytest.mark.parametrize(
    ("fields", "findings"),
    [
        (
            '"z":1,"data":{"a":"","a":""},"b":1',
            'unknown field "z", duplicate field "data.a", unknown field "b"',
        ),
        ('"data":{},"data":{"a":"","a":""}', 'duplicate field "data", duplicate field "data.a"'),
        ('"z":{"a":1,"a":2},"z":1', 'unknown field "z"'),
        (
            '"metadata":{"y":1},"z":1',
            'duplicate field "metadata", unknown field "metadata.y", unknown field "z"',
        ),
    ],
)
def test_strict_findings_in_json_follow_the_text(api, fields, findings):
    response = post_map(api, '{"metadata":{"name":"m"},' + fields + "}", "application/json", "Strict")
    assert response["body"]["message"].endswith("strict decoding error: " + findings)


def test_a_repeated_json_object_adds_to_the_first(api):
    body = '{"metadata":{"name":"m"},"data":{"a":"1","b":"1"},"data":{"b":"2"}}'
    assert post_map(api, body, "application/json")["body"]["data"] == {"a": "1", "b": "2"}


def test_strict_findings_in_yaml_and_patches_are_sorted(api):
    api.create(MAPS, "patched")

    def patch(body, type):
        return api.send("PATCH", f"{MAPS}/patched?fieldValidation=Strict", body, type)["body"]["message"]

    in_yaml = post_map(api, MAP_HEAD + "z: 1\nb: 1\n", validation="Strict")["body"]["message"]
    assert in_yaml.endswith('unknown field "b", unknown field "z"')
    in_merge_patch = patch(b'{"z":1,"b":1,"data":{},"data":{}}', MERGE)
    assert in_merge_patch.endswith('duplicate field "data", unknown field "b", unknown field "z"')
    in_json_patch = patch(b'[{"op":"add","x":1,"path":"/z","path":"/b","value":1}]', JSON_PATCH)
    assert in_json_patch.endswith(
        'json patch unknown field "[0].x", json patch duplicate field "[0].path", unknown field "b"'
    )


@pytest.mark.parametrize(
    ("spec", "message"),
    [
        ({"colour": "red"}, ".spec.colour: field not declared in schema"),
        ({"steps": [{}, {"x": 1}]}, ".spec.steps[1].x: field not declared in schema"),
        ({"ports": [{"name": "a", "x": 1}]}, '.spec.ports[name="a"].x: field not declared in schema'),
        ({"template": {"metadata": {"x": 1}}}, ".spec.template.metadata.x: field not declared in schema"),
        ({"ports": [{"name": "a"}] * 2}, '.spec.ports: duplicate entries for key [name="a"]'),
        (
            {"ports": [{"note": "a"}]},
            ".spec.ports: element 0: associative list with keys has an element that",
        ),
        ({"size": "big"}, ".spec.size: expected numeric (int or float), got "),
        ({"tags": []}, ".spec.tags: expected map, got "),
    ],
)
def test_apply_refuses_what_the_schema_cannot_type(api, spec, message):
    response = apply_jug(api, "j", "dryRun=All&fieldManager=a&fieldValidation=Ignore", spec=spec)
    assert f"typed patch object (/j; example.com/v1, Kind=Jug): {message}" in response["body"]["message"]


def test_apply_prunes_where_the_schema_takes_any_field(api):
    spec = {"lid": {"a": {"b": 1}}, "open": {"kept": 1, "closed": {"known": "k", "other": 1}}}

    response = apply_jug(api, "j", "dryRun=All&fieldManager=a&fieldValidation=Strict", spec=spec)

    assert response["body"]["spec"] == {"lid": {}, "open": {"kept": 1, "closed": {"known": "k"}}}
    assert response["warnings"] == []


def test_an_applied_null_is_invalid_for_a_scalar_and_leaves_the_entries_of_others(api):
    assert apply_jug(api, "nulls", "fieldManager=a", spec={"size": 1, "tags": {"a": "1"}})["code"] == 201

    assert apply_jug(api, "nulls", "fieldManager=b", spec={"size": None})["code"] == 409
    assert apply_jug(api, "nulls", "fieldManager=a", spec={"size": None})["code"] == 422
    assert apply_jug(api, "nulls", "fieldManager=b", spec={"tags": None})["body"]["spec"]["tags"] == {
        "a": "1"
    }


@pytest.mark.parametrize(("name", "first", "second"), [("grow", 3, {"y": 1}), ("shrink", {"y": 1}, 3)])
def test_applying_another_type_to_a_free_field_conflicts(api, name, first, second):
    apply_jug(api, name, "fieldManager=a", spec={"open": {"x": first}})

    assert apply_jug(api, name, "fieldManager=b", spec={"open": {"x": second}})["code"] == 409
    forced = apply_jug(api, name, "fieldManager=b&force=true", spec={"open": {"x": second}})["body"]
    assert [entry["manager"] for entry in forced["metadata"]["managedFields"]] == ["b"]


def test_applying_pruned_fields_again_changes_nothing(api):
    first, second = (
        apply_jug(api, "same", "fieldManager=a", spec={"lid": {"a": 1}})["body"] for _ in range(2)
    )
    assert first["metadata"]["resourceVersion"] == second["metadata"]["resourceVersion"]

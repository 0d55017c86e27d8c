"""scripts/derive-reference-data, on a tiny checkout of an invented API."""

import json
import os
import subprocess
import sys

import pytest

from cluster import ROOT
from reference_data import fixtures, protobuf
from reference_data.location import reference_folder

STAGING = "staging/src/k8s.io"
VERSION_FILE = f"{STAGING}/component-base/version/base.go"
PRINTERS = "pkg/printers/internalversion/printers.go"
STORAGE = "test/integration/etcd/data.go"
PART = {"$ref": "#/components/schemas/toys.Part"}

TOY = {
    "description": "A toy.",
    "type": "object",
    "required": ["description"],
    "properties": {
        "description": {"type": "string", "default": "", "description": "Prose."},
        "body": {"allOf": [PART], "default": {}},
        "parts": {
            "type": "array",
            "items": {"allOf": [PART], "default": {}},
            "x-kubernetes-list-type": "set",
        },
        "spares": {"type": "object", "additionalProperties": PART},
    },
}
TOY_PATH = {
    "parameters": [{"name": "name", "in": "path"}, {"name": "pretty", "in": "query"}],
    "put": {
        "x-kubernetes-action": "put",
        "parameters": [{"name": "dryRun", "in": "query"}],
        "requestBody": {"content": {"*/*": {}}},
        "responses": {"401": {}, "200": {"content": {"application/json": {}}}},
    },
}
TOYS = {
    "resource": "toys",
    "singularResource": "toy",
    "responseKind": {"kind": "Toy"},
    "scope": "Namespaced",
    "verbs": ["get"],
    "shortNames": ["ty"],
}
CHECKOUT = {
    VERSION_FILE: 'DefaultKubeBinaryVersion = "1.36"',
    "api/openapi-spec/v3/toys.json": {
        "components": {"schemas": {"toys.Toy": TOY}},
        "paths": {"/toys/{name}": TOY_PATH},
    },
    "api/discovery/aggregated_v2.json": {
        "items": [{"metadata": {"name": "play"}, "versions": [{"version": "v1", "resources": [TOYS]}]}]
    },
    "api/discovery/api__v1.json": {
        "resources": [
            {"name": "boxes", "singularName": "box", "kind": "Box", "namespaced": False, "verbs": ["get"]},
            {"name": "boxes/size", "kind": "Size", "group": "play", "version": "v1", "verbs": ["update"]},
        ]
    },
    STORAGE: """
\t\tgvr("play", "v1", "toys"): {
\t\t\tStub: `{"spec": {}}`,
\t\t\tExpectedEtcdPath: "/registry/toys/" + namespace + "/top",
\t\t\tExpectedGVK: gvkP("play", "v2", "Toy"),
\t\t},
\t\tgvr("", "v1", "boxes"): {
\t\t\tExpectedEtcdPath: "/registry/crates/big",
\t\t},
""",
    PRINTERS: """
        toyColumns := []metav1.TableColumnDefinition{
            {Name: "Name", Type: "string", Format: "name", Description: "Not Priority: 7"},
        }
        toyColumns = append(toyColumns, []metav1.TableColumnDefinition{
            {Name: "Parts", Type: "integer", Priority: 1, Description: docs["parts"]},
        }...)
        _ = h.TableHandler(toyColumns, printToy)
    """,
    f"{STAGING}/api/play/v1/generated.proto": """
        syntax = "proto2"; /* message Hidden {} */
        package play.v1;
        option go_package = "https://example.com/play";
        message Toy {
          // A comment; with { braces }.
          optional .meta.v1.Name name = 1;
          map<string, Part> spares = 2;
        }
    """,
    f"{STAGING}/cri-api/pkg/apis/runtime/v1/api.proto": """
        package runtime.v1;
        service Winder { rpc Wind(Key) returns (stream Key) {} }
        message Key {
          enum Turn { LEFT = 0; RIGHT = 1; }
          reserved 1;
          repeated Turn turns = 2 [deprecated=true];
        }
    """,
    f"{fixtures.POLICY}/roles.yaml": "items: []",
    **{
        f"{fixtures.GOLDENS}/{name}.{extension}": f"{extension} of {name}"
        for name in fixtures.golden_names()
        for extension in ("json", "pb", "yaml")
    },
}


def derive(folder, files):
    for path, content in files.items():
        if content is not None:
            file = folder / "checkout" / path
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(content if isinstance(content, str) else json.dumps(content))
    command = [sys.executable, ROOT / "scripts/derive-reference-data", folder / "checkout", folder / "out"]
    return subprocess.run(command, capture_output=True, text=True)


@pytest.fixture(scope="module")
def derived(tmp_path_factory):
    folder = tmp_path_factory.mktemp("reference")
    done = derive(folder, CHECKOUT)
    assert done.returncode == 0, done.stderr
    return folder / "out"


def facts(derived, name):
    return json.loads((derived / f"facts/kubernetes-1.36/{name}.json").read_text())


def test_types_keep_their_structure_and_lose_their_prose(derived):
    fields = {
        "description": {"type": "string", "default": ""},
        "body": {"ref": "toys.Part", "default": {}},
        "parts": {"type": "array", "items": {"ref": "toys.Part"}, "list-type": "set"},
        "spares": {"type": "object", "values": {"ref": "toys.Part"}},
    }
    assert facts(derived, "types") == {
        "toys.Toy": {"type": "object", "required": ["description"], "fields": fields}
    }


def test_an_operation_has_the_query_parameters_of_its_path_too(derived):
    put = {"action": "put", "consumes": ["*/*"], "produces": ["application/json"]}
    put |= {"query": ["dryRun", "pretty"], "statuses": ["200", "401"]}
    assert facts(derived, "paths") == {"/toys/{name}": {"put": put}}


def test_resources_of_both_discovery_documents_get_their_keys(derived):
    toys = {"group": "play", "version": "v1", "resource": "toys", "singular": "toy", "kind": "Toy"}
    toys |= {"namespaced": True, "verbs": ["get"], "shortNames": ["ty"]}
    toys |= {"path": "/registry/toys/{namespace}/top", "storedAs": ["play", "v2", "Toy"]}
    size = {"name": "size", "kind": "Size", "group": "play", "version": "v1", "verbs": ["update"]}
    boxes = {"group": "", "version": "v1", "resource": "boxes", "singular": "box", "kind": "Box"}
    boxes |= {"namespaced": False, "verbs": ["get"], "subresources": [size], "path": "/registry/crates/big"}
    assert facts(derived, "resources") == [toys, boxes]


def test_columns_include_appended_ones(derived):
    name = {"name": "Name", "type": "string", "format": "name"}
    assert facts(derived, "columns") == {"Toy": [name, {"name": "Parts", "type": "integer", "priority": 1}]}


def test_messages_are_read_past_comments_and_options(derived):
    fields = [
        {"label": "optional", "name": "name", "number": 1, "type": "meta.v1.Name"},
        {"name": "spares", "number": 2, "type": "map<string,Part>"},
    ]
    assert facts(derived, "proto") == {"play.v1": {"messages": {"Toy": {"fields": fields}}}}


def test_the_runtime_interface_has_services_and_nested_enums(derived):
    wind = {"name": "Wind", "request": "Key", "response": "Key", "serverStreaming": True}
    turns = {"label": "repeated", "name": "turns", "number": 2, "type": "Turn"}
    key = {"fields": [turns], "enums": {"Turn": {"LEFT": 0, "RIGHT": 1}}}
    assert json.loads((derived / "facts/cri-v1/api.json").read_text()) == {
        "runtime.v1": {"services": {"Winder": [wind]}, "messages": {"Key": key}}
    }


def test_fixtures_are_copied_unchanged(derived):
    goldens = derived / "goldens/kubernetes-1.36"
    assert (goldens / "core.v1.Pod.pb").read_text() == "pb of core.v1.Pod"
    assert len(list(goldens.iterdir())) == 2 * len(fixtures.golden_names())
    assert (derived / "facts/kubernetes-1.36/rbac/roles.yaml").read_text() == "items: []"


@pytest.mark.parametrize(
    ("path", "content", "message"),
    [
        (VERSION_FILE, None, "base.go: No such file"),
        (VERSION_FILE, 'DefaultKubeBinaryVersion = "1.35"', "is Kubernetes 1.35"),
        ("api/openapi-spec/v3/toys.json", None, "no file matches"),
        ("api/discovery/api__v1.json", "{", "api__v1.json is not JSON"),
        (STORAGE, "package etcd", "lists no resources"),
        (PRINTERS, "_ = h.TableHandler(unknown, printToy)", "has no columns for Toy"),
        (f"{fixtures.GOLDENS}/core.v1.Pod.pb", None, "core.v1.Pod.pb: No such file"),
    ],
)
def test_a_faulty_checkout_is_explained_and_nothing_is_written(tmp_path, path, content, message):
    done = derive(tmp_path, {**CHECKOUT, path: content})
    assert done.returncode == 1
    assert message in done.stderr and "Traceback" not in done.stderr
    assert not (tmp_path / "out").exists()


@pytest.mark.parametrize(
    "source", ["message A { oneof b { bool c = 1; } }", "message A { bool c; }", "message A {", "}"]
)
def test_protobuf_that_is_not_understood_is_refused(source):
    with pytest.raises(ValueError, match="cannot parse|no closing brace"):
        protobuf.parse(f"package a; {source}")


@pytest.mark.parametrize(
    ("value", "folder"), [("", ROOT.parent / "shared"), ("here", ROOT / "here"), ("/there", "/there")]
)
def test_the_environment_names_the_folder(monkeypatch, value, folder):
    monkeypatch.setenv("TERN_REFERENCE_DATA", value)
    assert os.path.normpath(reference_folder()) == str(folder)

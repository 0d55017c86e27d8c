"""StorageVersionMigrations rewrite what the store holds, through a controller manager with its own rights."""

import subprocess

import pytest

from control_plane import ControlPlane, has_condition
from polling import eventually

pytestmark = pytest.mark.tern

MIGRATIONS = "/apis/storagemigration.k8s.io/v1beta1/storageversionmigrations"
DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
DEFINITION = f"{DEFINITIONS}/widgets.example.com"
WIDGETS = "/apis/example.com/v1/namespaces/default/widgets"


def versions(stored):
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    return [
        {"name": name, "served": True, "storage": name == stored, "schema": schema} for name in ("v1", "v2")
    ]


def stored_in(plane, version):
    command = [
        "etcdctl",
        f"--endpoints={plane.masters.endpoints}",
        "get",
        "--prefix",
        "/registry/example.com/",
    ]
    return subprocess.run(command, capture_output=True, check=True).stdout.count(
        f'"apiVersion":"example.com/{version}","kind"'.encode()
    )


def test_custom_objects_move_to_the_new_storage_version_and_the_old_one_can_be_removed():
    with ControlPlane(components=None, nodes=0) as plane:
        plane.start_controller_manager("tern")
        spec = {
            "group": "example.com",
            "scope": "Namespaced",
            "names": {"plural": "widgets", "kind": "Widget"},
        }
        plane.api.create(DEFINITIONS, "widgets.example.com", spec={**spec, "versions": versions("v1")})
        plane.kube.wait_until_served("widgets.example.com")
        for number in range(40):
            plane.api.create(
                WIDGETS, f"widget-{number}", apiVersion="example.com/v1", kind="Widget", size=number
            )
        plane.api.done("PATCH", DEFINITION, {"spec": {"versions": versions("v2")}})
        plane.barrier()
        assert stored_in(plane, "v1") == 40

        plane.api.create(
            MIGRATIONS, "widgets", spec={"resource": {"group": "example.com", "resource": "widgets"}}
        )
        eventually(
            lambda: plane.api.read(DEFINITION)["status"]["storedVersions"] == ["v2"], 90, "v1 is forgotten"
        )

        assert has_condition(plane.api.read(f"{MIGRATIONS}/widgets"), "Succeeded")
        assert (stored_in(plane, "v1"), stored_in(plane, "v2")) == (0, 40)
        assert sorted(widget["size"] for widget in plane.items(WIDGETS)) == list(range(40))
        assert {len(widget["metadata"]["managedFields"]) for widget in plane.items(WIDGETS)} == {1}
        plane.api.done("PATCH", DEFINITION, {"spec": {"versions": versions("v2")[1:]}})
        assert (
            plane.api.send("PATCH", f"{MIGRATIONS}/widgets/status", {"status": {"conditions": []}})["code"]
            == 422
        )

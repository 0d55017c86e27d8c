"""scripts/generation/features.txt accounts for all of Kubernetes' kinds, fields and gates."""

import subprocess

import pytest

from cluster import ROOT
from feature_table import coverage, table, upstream


@pytest.fixture
def data():
    return upstream.read()


def problems(data):
    return coverage.problems(table.parse(table.PATH.read_text()), data)


def test_the_table_is_complete_and_its_outputs_are_current():
    done = subprocess.run([ROOT / "scripts/generate-features", "--check"], capture_output=True, text=True)

    assert done.returncode == 0, done.stderr


def test_a_new_kind_and_a_new_gate_are_named(data):
    data.kinds["Toy"] = True
    data.gates["Toys"] = False

    assert problems(data) == ["the kind Toy is new", "the gate Toys is new"]


def test_a_new_field_is_named(data):
    [mount] = [each for each in data.types if each.name == "core.v1.VolumeMount"]
    mount.fields.append(upstream.Field("toy", 99, ("toy",), None))

    assert problems(data) == ["the field core.v1.VolumeMount.toy is new, with the number 99"]


def test_a_gate_that_upstream_turns_on_is_named(data):
    name = next(
        row.names[0] for row in table.parse(table.PATH.read_text()).rows["gates"] if row.state == "off"
    )
    data.gates[name] = True

    assert problems(data) == [f"{name} is no longer off"]

"""Kubernetes' kinds, fields and gates, from files that are committed."""

import dataclasses
import re
from collections.abc import Iterator
from pathlib import Path

from reference_data.checkout import VERSION, Checkout, CheckoutError

GATES = Path(__file__).with_name("gates.txt")
TABLES = Path(__file__).resolve().parents[3] / "Sources/Kubernetes/KubeSchema/Generated"


@dataclasses.dataclass(frozen=True)
class Field:
    name: str
    number: int
    # The steps of a path that it adds: none if it is inlined, and `*` for each level of lists and maps.
    steps: tuple[str, ...]
    # The index of its type, if that has fields.
    target: int | None


@dataclasses.dataclass(frozen=True)
class Type:
    name: str
    fields: list[Field]

    def name_of(self, field: Field) -> str:
        return f"{self.name.rpartition('.')[2]}.{field.name}"


@dataclasses.dataclass
class Upstream:
    types: list[Type]
    # Kinds and subresources, such as Pod and Pod/log, and whether Tern serves them.
    kinds: dict[str, bool]
    # The types of the served kinds, by group and kind.
    served: dict[str, list[int]]
    # The types of subresources and of the options of requests.
    requests: list[int]
    # Whether each gate is on by default.
    gates: dict[str, bool]


def lines(name: str) -> Iterator[list[str]]:
    """The form of these tables is described in generate-kube-tables."""
    return (line[2:].split("\t") for line in (TABLES / name).read_text().splitlines() if "\t" in line)


def read() -> Upstream:
    gates = [line.split() for line in GATES.read_text().splitlines() if not line.startswith("#")]
    data = Upstream([], {}, {}, [], {name: state == "on" for name, state in gates})
    indexes: dict[str, int] = {}
    for words in lines("TypesTable.swift"):
        if words[0] == "T":
            indexes |= dict.fromkeys(words[2:], len(data.types))
            if re.search(r"\.(core|meta)\.v1\.\w+Options$", words[1]):
                data.requests.append(len(data.types))
            data.types.append(Type(re.sub(r"^api\.|^.*\.apis\.", "", words[1]), []))
        elif words[0] not in ("kind", "apiVersion") or words[1] != "0":
            levels, _, target = words[2].partition("@")
            steps = () if "I" in words[3:] else (words[0], *"*" * len(re.findall(r"[\[{(]", levels)))
            data.types[-1].fields.append(
                Field(words[0], int(words[1]), steps, int(target) if target else None)
            )
    read_resources(data, indexes)
    return data


def read_resources(data: Upstream, indexes: dict[str, int]) -> None:
    """What is served follows ServedCatalog.usual."""
    resources = list(lines("ResourcesTable.swift"))
    stable = {re.sub(r"/v\d+/", "/", words[1]) for words in resources if words[0] == "R"}
    group, version, kind, is_served = "", "", "", False
    for words in resources:
        if words[0] == "R":
            (group, version, plural), kind = words[1].split("/"), words[3]
            is_served = "alpha" not in version and (
                "beta" not in version or f"{group}/{plural}" not in stable
            )
            name = kind
            if is_served:
                data.served.setdefault(f"{group}/{kind}", []).append(indexes[f"{group}/{version}/{kind}"])
        else:
            name, body = f"{kind}/{words[1]}", f"{words[3] or f'{group}/{version}'}/{words[2]}"
            if is_served and body in indexes:
                data.requests.append(indexes[body])
            if words[1] == "status" or not is_served:
                continue
        data.kinds[name] = data.kinds.get(name, False) or is_served


def derive_gates(checkout: Checkout) -> str:
    """Returns the content of gates.txt."""
    checkout.check_version()
    path = "test/compatibility_lifecycle/reference/versioned_feature_list.yaml"
    release = [int(part) for part in VERSION.split(".")]
    gates = []
    for entry in re.split(r"(?m)^- name: ", checkout.text(path))[1:]:
        specs = re.findall(r'(?s)- default: (\w+).*?version: "(\d+)\.(\d+)"', entry)
        if not specs:
            raise CheckoutError(f"{checkout.root / path} has no default for {entry.split()[0]}")
        if defaults := [default for default, major, minor in specs if [int(major), int(minor)] <= release]:
            gates.append(f"{entry.split()[0]} {'on' if defaults[-1] == 'true' else 'off'}\n")
    heading = f"# The gates of Kubernetes {VERSION}. Made by generate-features --checkout. Do not edit.\n"
    return heading + "".join(sorted(gates))

"""The manual's page and the API server's table of warnings."""

import json
from collections.abc import Iterator

from reference_data.checkout import VERSION

from .table import STATES, Row, Table
from .upstream import Upstream

PAGE = """\
<!-- Made by scripts/generate-features from scripts/generation/features.txt. Do not edit. -->

# Kinds, fields and feature gates

What Tern does with each kind, field and feature gate of Kubernetes {version}.
[Differences](differences.md) has the details of behaviour, and [Limits](limits.md) says what is tested.

| State | Meaning |
|---|---|
| Refused | The request, flag or setting gets an error |
| Warned | It is accepted and not acted on. The client gets a warning, or for a setting the log does |
| Differs | It works, but not quite as upstream |
| No effect | It is accepted, and nothing depends on it |
| In force | It is implemented, and no difference is known beyond those in [Differences](differences.md) |
| Off | It is off, as it is upstream by default, and cannot be turned on |

## Kinds

A `status` subresource goes with its kind.

{kinds}
## Fields

These are the exceptions among the fields of the served kinds. A warned field is stored, also where upstream
drops it by default, so that other components can use it. The warning comes with the write that first sets it,
but never with an update of a Pod or a Lease. An empty value and `false` get none.

{fields}
## Feature gates

The controller manager's `--feature-gates` has one gate, `MaxUnavailableStatefulSet`, and refuses all others.
The kubelet's `featureGates` can turn off `ImageVolume` and `UserNamespacesSupport`. It refuses to change some
gates that would restrict pods or clients, and warns of the others.
Of the {count} gates, upstream has {on} on by default. The rest are in *italics*.

{gates}"""

SWIFT = """\
// Made by scripts/generate-features from scripts/generation/features.txt. Do not edit.
// swift-format-ignore-file

internal import KubeObject

private let notes: [String] = [
{notes}]

/// By group and kind.
let unusedFieldsTable: [String: [UnusedField]] = [
{kinds}]
"""


def files(table: Table, data: Upstream) -> dict[str, str]:
    return {
        "docs/reference/features.md": page(table, data),
        "Sources/APIServer/Strategies/Generated/UnusedFieldsTable.swift": swift(table, data),
    }


def page(table: Table, data: Upstream) -> str:
    def cell(section: str, row: Row, name: str) -> str:
        if name in row.harmless:
            return f"{name} other than `{row.harmless[name]}`"
        return f"*{name}*" if section == "gates" and not data.gates[name] else name

    sections = {
        section: f"| {section.capitalize()} | State | Notes |\n|---|---|---|\n"
        + "".join(
            f"| {', '.join(cell(section, row, name) for name in row.names)} "
            f"| {row.state.capitalize()} | {row.note} |\n"
            for row in sorted(rows, key=lambda row: STATES.index(row.state))
        )
        for section, rows in table.rows.items()
    }
    return PAGE.format(version=VERSION, count=len(data.gates), on=sum(data.gates.values()), **sections)


def swift(table: Table, data: Upstream) -> str:
    kinds, fields = (
        {name: row for name, row in table.by_name(section).items() if row.state == "warned"}
        for section in ("kinds", "fields")
    )
    idle = {name for name, row in table.by_name("fields").items() if row.state == "no effect"}
    notes = list(dict.fromkeys(row.note for row in [*kinds.values(), *fields.values()]))

    def entries(index: int, path: tuple[str, ...], above: frozenset[int]) -> Iterator[str]:
        owner = data.types[index]
        for field in owner.fields:
            if row := fields.get(name := owner.name_of(field)):
                harmless = f", harmless: {row.harmless[name]}" if name in row.harmless else ""
                yield f'"{".".join((*path, field.name))}", notes[{notes.index(row.note)}]{harmless}'
            elif name in idle:
                continue
            # Only subresources write these two.
            elif field.target is not None and field.name not in ("status", "ephemeralContainers"):
                if field.target not in above:
                    yield from entries(field.target, path + field.steps, above | {field.target})

    text = ""
    for kind, indexes in sorted(data.served.items()):
        found = [entry for index in indexes for entry in entries(index, (), frozenset())]
        if whole := kinds.get(kind.partition("/")[2]):
            found = [f'"", notes[{notes.index(whole.note)}]']
        if found:
            text += (
                f'  "{kind}": [\n'
                + "".join(f"    UnusedField({e}),\n" for e in dict.fromkeys(found))
                + "  ],\n"
            )
    warnings = [json.dumps(note.replace("`", "")) for note in notes]
    return SWIFT.format(notes="".join(f"  {warning},\n" for warning in warnings), kinds=text)

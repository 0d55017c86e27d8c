"""Compares the table with Kubernetes' data."""

from collections import Counter
from collections.abc import Collection, Iterator

from .table import Table
from .upstream import Type, Upstream


def problems(table: Table, data: Upstream) -> list[str]:
    types = reachable(table, data)
    found = [
        *compare("kind", table.by_name("kinds"), data.kinds),
        *compare("gate", table.by_name("gates"), data.gates),
        *compare_fields(table, types),
    ]
    for rows in table.rows.values():
        counts = Counter(name for row in rows for name in row.names)
        found += [f"{name} is listed twice" for name, count in counts.items() if count > 1]
    for section, defaults in [("kinds", data.kinds), ("gates", data.gates)]:
        rows_by_name = table.by_name(section).items()
        found += [
            f"{name} is no longer off"
            for name, row in rows_by_name
            if row.state == "off" and defaults.get(name)
        ]
    return found


def compare(what: str, listed: Collection[str], actual: Collection[str]) -> list[str]:
    new, gone = sorted(set(actual) - set(listed)), sorted(set(listed) - set(actual))
    return [f"the {what} {name} is new" for name in new] + [f"the {what} {name} is gone" for name in gone]


def reachable(table: Table, data: Upstream) -> list[Type]:
    """The types that requests can have. A field that Tern does nothing with stands for all below it."""
    unused = {
        name for name, row in table.by_name("fields").items() if row.state not in ("differs", "in force")
    }
    pending = data.requests + [index for indexes in data.served.values() for index in indexes]
    seen = set()
    while pending:
        if (index := pending.pop()) not in seen:
            seen.add(index)
            owner = data.types[index]
            pending += [
                f.target for f in owner.fields if f.target is not None and owner.name_of(f) not in unused
            ]
    return [data.types[index] for index in sorted(seen)]


def compare_fields(table: Table, types: list[Type]) -> Iterator[str]:
    yield from compare("type", table.types, [each.name for each in types])
    for each in types:
        known = table.types.get(each.name, set())
        for field in each.fields:
            if field.number not in known:
                yield f"the field {each.name}.{field.name} is new, with the number {field.number}"
        for number in sorted(known - {field.number for field in each.fields}):
            yield f"the field {number} of {each.name} is gone"
    names = {each.name_of(field) for each in types for field in each.fields}
    yield from (f"the field {name} is gone" for name in table.by_name("fields") if name not in names)

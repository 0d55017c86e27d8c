"""The hand-written table, whose first lines describe its form."""

import dataclasses
import re
from pathlib import Path

PATH = Path(__file__).resolve().parents[1] / "features.txt"
STATES = ["refused", "warned", "differs", "no effect", "in force", "off"]


class TableError(Exception):
    """A row does not have the table's form."""


@dataclasses.dataclass(frozen=True)
class Row:
    state: str
    names: list[str]
    note: str
    # By name, a value that asks for what Tern does anyway, as JSON.
    harmless: dict[str, str]


@dataclasses.dataclass
class Table:
    rows: dict[str, list[Row]]
    # The numbers of each type's known fields, by its full name.
    types: dict[str, set[int]]

    def by_name(self, section: str) -> dict[str, Row]:
        return {name: row for row in self.rows[section] for name in row.names}


def parse(text: str) -> Table:
    table = Table({"kinds": [], "fields": [], "gates": []}, {})
    section = ""
    for line in re.sub(r"\n +", " ", re.sub(r"(?m)^#.*\n", "", text)).splitlines():
        cells = [cell.strip() for cell in line.split("|")]
        if heading := re.fullmatch(r"\[(\w+)\]", line):
            section = heading[1]
        elif section == "types" and len(cells) == 2:
            for word in cells[1].split():
                name, _, ranges = word.partition(":")
                table.types[f"{cells[0]}.{name}"] = parse_ranges(ranges)
        elif section in table.rows and len(cells) == 3 and cells[0] in STATES and cells[2]:
            words = [word.partition("!=") for word in cells[1].split()]
            harmless = {name: value for name, _, value in words if value}
            table.rows[section].append(Row(cells[0], [word[0] for word in words], cells[2], harmless))
        elif line:
            raise TableError(f"{PATH.name}: expected STATE | NAMES | NOTE in [{section}], but found: {line}")
    return table


def parse_ranges(text: str) -> set[int]:
    ranges = re.findall(r"(\d+)(?:-(\d+))?", text)
    return {number for first, last in ranges for number in range(int(first), int(last or first) + 1)}

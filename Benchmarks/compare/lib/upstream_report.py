"""A table of Tern's figures beside those of upstream's components."""

import dataclasses
import datetime
import sys

from result_files import save_json


@dataclasses.dataclass
class Row:
    name: str
    tern: float
    upstream: float | None = None
    target: str = ""

    def cells(self) -> list[str]:
        def text(value: float) -> str:
            return f"{value:,.0f}" if value >= 100 or value == int(value) else f"{value:.3g}"

        beside = [text(self.upstream), f"{self.tern / self.upstream:.2f}"] if self.upstream else ["", ""]
        return [self.name, text(self.tern), *beside, self.target]


class Report:
    def __init__(self) -> None:
        self.rows: list[Row] = []
        self.started = datetime.datetime.now()

    def add(self, row: Row) -> None:
        self.rows.append(row)
        print("  ".join(filter(None, row.cells())), file=sys.stderr, flush=True)

    def table(self) -> str:
        cells = [["", "Tern", "upstream", "ratio", "target"], *(row.cells() for row in self.rows)]
        widths = [max(map(len, column)) for column in zip(*cells, strict=True)]
        return "\n".join(
            "  ".join([name.ljust(widths[0]), *map(str.rjust, rest, widths[1:])]).rstrip()
            for name, *rest in cells
        )

    def save(self, script: str, **others: object) -> None:
        """The file has the list of rows, or with `others` an object that has it as `rows`."""
        rows = [dataclasses.asdict(row) for row in self.rows]
        print()
        save_json(script, self.started, {"rows": rows, **others} if others else rows)

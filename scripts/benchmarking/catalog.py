"""The benchmarks in Benchmarks/compare, and the arguments that each gets in a run of several."""

import ast
import dataclasses
import re
from collections.abc import Mapping, Sequence
from pathlib import Path

# In the order of a run. Those at the end need root. Every Python file in these folders is a benchmark.
FOLDERS = ("store", "api", "control-plane", "nodes", "machines")
# These take an hour, or need valgrind or 20 GiB of disk, or answer a question of design.
ON_REQUEST = frozenset({"api_cores", "counts", "growth", "large", "small_machines", "stability", "steady"})
SHARED_OPTIONS = ("--quick", "--keep")


class SelectionError(Exception):
    pass


@dataclasses.dataclass(frozen=True)
class Benchmark:
    file: Path

    @property
    def name(self) -> str:
        return self.file.stem

    @property
    def folder(self) -> str:
        return self.file.parent.name

    def summary(self) -> str:
        """The first sentence of the program's description."""
        description = ast.get_docstring(ast.parse(self.file.read_text())) or ""
        return re.split(r"(?<=\.) ", " ".join(description.split()))[0]

    def is_usual(self, variables: Mapping[str, str]) -> bool:
        """Whether it runs without being named."""
        if self.name == "grpc_go":
            return bool(variables.get("ETCD_BENCHMARK"))
        return self.name not in ON_REQUEST

    def arguments_from(self, variables: Mapping[str, str]) -> list[str]:
        if self.name == "grpc_go" and (tool := variables.get("ETCD_BENCHMARK")):
            return [tool]
        if self.name == "large_cluster" and (baseline := variables.get("BASELINE")):
            return [f"--baseline={baseline}"]
        return []

    def share_of(self, options: Sequence[str]) -> list[str]:
        """The options that it takes, of those that were given for several benchmarks."""
        takes = {
            "--quick": self.name not in ON_REQUEST - {"steady"},
            "--keep": self.folder == "store" or self.name == "apiserver",
        }
        return [option for option in options if takes.get(option, self.name == "compare")]


def find_benchmarks(root: Path) -> list[Benchmark]:
    folders = (root / "Benchmarks/compare" / name for name in FOLDERS)
    return [Benchmark(file) for folder in folders for file in sorted(folder.glob("*.py"))]


def plan(
    known: Sequence[Benchmark], words: Sequence[str], variables: Mapping[str, str]
) -> dict[Benchmark, list[str]]:
    """The selected benchmarks with their arguments. `words` has names, and then options."""
    by_name = {each.name: each for each in known}
    count = next((index for index, word in enumerate(words) if word.startswith("-")), len(words))
    names, options = words[:count], list(words[count:])
    if unknown := [name for name in names if name not in (*by_name, *FOLDERS)]:
        raise SelectionError(
            f"'{unknown[0]}' is neither a benchmark nor a folder. `scripts/bench --list` shows them. "
            "Put `--` before an argument that is meant for a benchmark."
        )
    if options[:1] == ["--"]:
        del options[0]
    if len(names) == 1 and (single := by_name.get(names[0])):
        return {single: single.arguments_from(variables) + options}
    folders = names or FOLDERS
    chosen = [
        each for each in known if each.name in names or (each.folder in folders and each.is_usual(variables))
    ]
    if by_name.get("compare") not in chosen and (others := [o for o in options if o not in SHARED_OPTIONS]):
        raise SelectionError(f"{others[0]} cannot be given to several benchmarks. Name a single one.")
    return {each: each.arguments_from(variables) + each.share_of(options) for each in chosen}

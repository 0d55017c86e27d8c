#!/usr/bin/env python3
"""What the dashboard costs the put benchmark, and how fast its page responds with many simulated nodes.

Prints one table for each part. It needs `scripts/setup browser`. TERN in the environment names the program's
file, and CHROMIUM the browser's.
"""

import argparse
import contextlib
import dataclasses
import datetime
import json
import os
import statistics
import sys
import time
from collections.abc import Callable, Iterator
from typing import Any

from workloads import ROOT

# isort: split
# Importing `workloads` has put Tests/Integration on the path.
import browser  # type: ignore[import-not-found]
import up_cluster  # type: ignore[import-not-found]

PARTS = ("puts", "nodes")
SIDES = ("no dashboard", "page closed", "page open")
RATE = "puts/s"
# Playwright's own waits poll, which would add to the times.
WAIT_FOR_TEXT = """([selector, text]) => new Promise((resolve, reject) => {
    const check = () => {
        if (!document.querySelector(selector)?.textContent.includes(text)) return;
        observer.disconnect();
        requestAnimationFrame(resolve);
    };
    const observer = new MutationObserver(check);
    observer.observe(document.body, { subtree: true, childList: true, characterData: true });
    setTimeout(() => reject(new Error(`${selector} did not show "${text}" in 5 minutes`)), 300_000);
    check();
})"""
# The values of each round, by the names of their rows, which include the unit.
Figures = dict[str, list[float]]


@dataclasses.dataclass
class Viewer:
    """A browser with the page open."""

    page: Any
    session: Any

    def cpu_seconds(self) -> float:
        processes = self.session.send("SystemInfo.getProcessInfo")["processInfo"]
        return float(sum(process["cpuTime"] for process in processes))

    def wait_for(self, selector: str, text: str) -> None:
        self.page.evaluate(WAIT_FOR_TEXT, [selector, text])


@contextlib.contextmanager
def new_viewer() -> Iterator[Viewer]:
    with browser.chromium() as chromium:
        page = chromium.new_page(viewport={"width": 1440, "height": 900})
        yield Viewer(page, chromium.new_browser_cdp_session())


def dashboard_cpu_seconds(cluster: Any) -> float:
    """By the process's CPU clock, which is finer than the ticks in /proc (clock_getcpuclockid(3))."""
    process = int((cluster.data / "dashboard/tern.pid").read_text())
    return time.clock_gettime((~process << 3) | 2)


@contextlib.contextmanager
def cpu_use(figures: Figures, cluster: Any, viewer: Viewer | None) -> Iterator[None]:
    """Adds the CPU time that the dashboard and the browser take during the block."""
    clocks: dict[str, Callable[[], float]] = {}
    if cluster.dashboard:
        clocks["the dashboard's CPU, millicores"] = lambda: dashboard_cpu_seconds(cluster)
    if viewer:
        clocks["Chromium's CPU, millicores"] = viewer.cpu_seconds
    started, before = time.monotonic(), {row: clock() for row, clock in clocks.items()}
    yield
    for row, clock in clocks.items():
        figures.setdefault(row, []).append(1000 * (clock() - before[row]) / (time.monotonic() - started))


def put_round(figures: Figures, side: str, given: argparse.Namespace) -> None:
    """Each load has a new cluster, so that none pays for the history of another."""
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(up_cluster.up(*(["--dashboard=off"] if side == SIDES[0] else [])))
        viewer = stack.enter_context(new_viewer()) if side == SIDES[2] else None
        if viewer:
            viewer.page.goto(cluster.dashboard)
            viewer.wait_for("#summary", "nodes ready")
        time.sleep(given.rest)
        load = ["--clients=64", "--connections=64", "--warmup=0.5", f"--duration={given.seconds}"]
        with cpu_use(figures, cluster, viewer):
            output = cluster.tern(
                "bench", "put", f"--endpoints={cluster.masters.endpoints}", "--output=json", *load
            )
        report = json.loads(output)
        if report["errors"]:
            print(f"! puts failed with {side}: {report['errors']}")
        figures.setdefault(RATE, []).append(report["operationsPerSecond"])
        figures.setdefault("put p99, ms", []).append(report["latencies"][0]["p99"] / 1000)


def measure_puts(given: argparse.Namespace) -> dict[str, Figures]:
    sides: dict[str, Figures] = {side: {} for side in SIDES}
    for index in range(given.rounds):
        for side in SIDES if index % 2 == 0 else SIDES[::-1]:
            put_round(sides[side], side, given)
            progress = f"round {index + 1}/{given.rounds}, {side}: {sides[side][RATE][-1]:,.0f} {RATE}"
            print(progress, file=sys.stderr, flush=True)
    for side in SIDES[1:]:
        rates = zip(sides[side][RATE], sides[SIDES[0]][RATE], strict=True)
        sides[side]["% of the same round's puts/s without"] = [100 * rate / plain for rate, plain in rates]
    return sides


def measure_nodes(given: argparse.Namespace) -> dict[str, Figures]:
    figures: Figures = {}

    @contextlib.contextmanager
    def timed(row: str) -> Iterator[None]:
        started = time.monotonic()
        yield
        figures.setdefault(row, []).append(1000 * (time.monotonic() - started))

    with up_cluster.up(nodes=3) as cluster, new_viewer() as viewer:
        cluster.add_nodes(4, given.nodes, lease="40s")
        page, total = viewer.page, f"{given.nodes:,}"
        cluster.kubectl("create", "deployment", "web", "--image=nginx", f"--replicas={given.nodes}")
        cluster.kubectl("rollout", "status", "deployment/web")
        with timed("first visit, until all nodes and pods are counted, ms"):
            page.goto(cluster.dashboard)
            viewer.wait_for("#totals", f"of {total} ready · {total} of")
        time.sleep(given.rest)
        with cpu_use(figures, cluster, viewer):
            time.sleep(given.seconds)
        polls = page.evaluate("performance.getEntriesByType('resource').map((entry) => entry.toJSON())")
        polls = [poll for poll in polls if poll["initiatorType"] == "fetch"]
        figures["a poll, ms"] = [poll["duration"] for poll in polls]
        figures["its response, KiB"] = [poll["decodedBodySize"] / 1024 for poll in polls]
        for _ in range(given.rounds):
            with timed("reload, ms"):
                page.reload()
                viewer.wait_for("#pager", f"1 to 24 of {total}")
            with timed("next page of nodes, ms"):
                page.get_by_role("button", name="Next").click()
                viewer.wait_for("#pager", "25 to 48")
            with timed("filter, with its 150 ms wait for more typing, ms"):
                page.get_by_label("Filter nodes").fill(f"node-{given.nodes}")
                viewer.wait_for("[data-node]:only-child", f"node-{given.nodes}")
    return {f"{total} nodes and pods": figures}


def table(columns: dict[str, Figures]) -> str:
    def text(value: float) -> str:
        return f"{value:,.0f}" if value >= 1000 else f"{value:.1f}"

    def cell(values: list[float]) -> str:
        spread = f" ({text(min(values))} to {text(max(values))})" if len(values) > 1 else ""
        return text(statistics.median(values)) + spread if values else "–"

    names = dict.fromkeys(row for figures in columns.values() for row in figures)
    rows = [["median (range)", *columns]]
    rows += [[name, *(cell(figures.get(name, [])) for figures in columns.values())] for name in names]
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    return "\n".join(
        "  ".join([name.ljust(widths[0]), *map(str.rjust, rest, widths[1:])]) for name, *rest in rows
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add("parts", nargs="*", metavar="PART", help=f"of {', '.join(PARTS)} (default: all)")
    add("--rounds", type=int, default=7, help="how often each side is measured (default %(default)s)")
    add("--seconds", type=float, default=10, help="length of each measurement (default %(default)s)")
    add(
        "--rest",
        type=float,
        default=12,
        help="seconds before it, for start-up to end and the page to become idle (default %(default)s)",
    )
    add("--nodes", type=int, default=5000, help="simulated nodes, at least 48 (default %(default)s)")
    add("--quick", action="store_true", help="one short round at a small size, to see that it works")
    if parser.parse_args().quick:
        parser.set_defaults(rounds=1, seconds=2, rest=1, nodes=50)
    given = parser.parse_args()
    if unknown := set(given.parts) - set(PARTS):
        parser.error(f"no such part: {', '.join(sorted(unknown))}")
    if given.rounds < 1 or given.nodes < 48:
        parser.error("it takes at least 1 round and 48 nodes")
    started, results = datetime.datetime.now(), {}
    print(
        f"`tern up` with three masters and one API server, and headless Chromium, on {os.cpu_count()} cores"
    )
    for part in given.parts or PARTS:
        results[part] = measure_puts(given) if part == "puts" else measure_nodes(given)
        print(f"\n{table(results[part])}", flush=True)
    file = ROOT / f"Benchmarks/results/dashboard-{started:%Y%m%d-%H%M%S}.json"
    file.parent.mkdir(exist_ok=True)
    file.write_text(json.dumps({"options": vars(given), **results}, indent=1))
    print(f"\nwritten: {os.path.relpath(file)}")


if __name__ == "__main__":
    main()

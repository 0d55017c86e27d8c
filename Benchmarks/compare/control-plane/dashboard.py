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
import random
import signal
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from typing import Any

import browser
import etcd_rpc
import process_usage
import up_cluster
from result_files import save_json

PARTS = ("puts", "pauses", "nodes")
SIDES = ("no dashboard", "page closed", "page open")
# What the pauses alone seem to cost.
CONTROL = "no dashboard, blank page"
RATE = "puts/s"
LOAD = ("--clients=64", "--connections=64", "--warmup=0.5")
SLICE_SECONDS = 0.1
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

    def processes(self) -> list[dict[str, Any]]:
        return list(self.session.send("SystemInfo.getProcessInfo")["processInfo"])

    def cpu_seconds(self) -> float:
        return float(sum(process["cpuTime"] for process in self.processes()))

    def open(self, cluster: Any) -> None:
        self.page.goto(cluster.dashboard)
        self.wait_for("#summary", "nodes ready")

    def wait_for(self, selector: str, text: str) -> None:
        self.page.evaluate(WAIT_FOR_TEXT, [selector, text])


@contextlib.contextmanager
def new_viewer() -> Iterator[Viewer]:
    with browser.chromium() as chromium:
        page = chromium.new_page(viewport={"width": 1440, "height": 900})
        yield Viewer(page, chromium.new_browser_cdp_session())


def dashboard_process(cluster: Any) -> int:
    return int((cluster.data / "dashboard/tern.pid").read_text())


@contextlib.contextmanager
def cpu_use(figures: Figures, cluster: Any, viewer: Viewer | None) -> Iterator[None]:
    """Adds the CPU time that the dashboard and the browser take during the block."""
    clocks: dict[str, Callable[[], float]] = {}
    if cluster.dashboard:
        clocks["the dashboard's CPU, millicores"] = lambda: process_usage.cpu_seconds(
            dashboard_process(cluster)
        )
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
            viewer.open(cluster)
        time.sleep(given.rest)
        load = [*LOAD, f"--duration={given.seconds}"]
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


def paired_rates(
    revision: Callable[[], int], processes: list[int], seconds: float
) -> list[tuple[float, float]]:
    """The writes a second in pairs of neighbouring slices: with `processes` running, and with them paused."""
    state = signal.SIGCONT

    def enter(wanted: signal.Signals) -> None:
        nonlocal state
        for process in processes if wanted != state else []:
            os.kill(process, wanted)
        state = wanted

    def rate(wanted: signal.Signals) -> float:
        before, started = revision(), time.monotonic()
        enter(wanted)
        time.sleep(SLICE_SECONDS)
        return (revision() - before) / (time.monotonic() - started)

    pairs, deadline = [], time.monotonic() + seconds
    try:
        while time.monotonic() < deadline:
            # In random order, so that nothing periodic in the members falls on one side.
            rates = {side: rate(side) for side in random.sample([signal.SIGCONT, signal.SIGSTOP], 2)}
            pairs.append((rates[signal.SIGCONT], rates[signal.SIGSTOP]))
    finally:
        enter(signal.SIGCONT)
    return pairs


def pause_round(figures: Figures, side: str, given: argparse.Namespace) -> list[tuple[float, float]]:
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(up_cluster.up(*(["--dashboard=off"] if side == CONTROL else [])))
        viewer = stack.enter_context(new_viewer())
        leader = next(member for member in cluster.masters.members if member.is_leader())
        store = etcd_rpc.Client(stack.enter_context(leader.channel()))
        if cluster.dashboard:
            viewer.open(cluster)
        time.sleep(given.rest)
        command = [cluster.masters.binary, "bench", "put", f"--endpoints={cluster.masters.endpoints}", *LOAD]
        command += ["--output=json", f"--duration={given.paired_seconds + 5}"]
        load = stack.enter_context(
            subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        )
        time.sleep(2)
        processes = [process["id"] for process in viewer.processes()]
        processes += [dashboard_process(cluster)] if cluster.dashboard else []
        with cpu_use(figures, cluster, viewer):
            pairs = paired_rates(
                lambda: int(store.call("Status")["header"]["revision"]), processes, given.paired_seconds
            )
        if load.poll() is not None:
            sys.exit("the load ended before the measurement")
        if cluster.dashboard and not viewer.page.inner_text("#writes-now").strip("0.,–"):
            sys.exit("the page does not show the load")
        if errors := json.loads(load.communicate()[0])["errors"]:
            sys.exit(f"puts failed: {errors}")
        return pairs


def measure_pauses(given: argparse.Namespace) -> dict[str, Figures]:
    """Whole runs differ by more than the dashboard costs, but thousands of neighbouring slices can show it.

    A pause is shorter than any period of the dashboard or the page, so it delays their work and saves none.
    The loss is therefore that of all slices together against the paused ones.
    """
    sides: dict[str, Figures] = {SIDES[2]: {}, CONTROL: {}}
    pairs: dict[str, list[tuple[float, float]]] = {side: [] for side in sides}
    for index in range(given.rounds):
        for side, figures in sides.items():
            pairs[side] += pause_round(figures, side, given)
            print(f"round {index + 1}/{given.rounds} of pauses, {side}", file=sys.stderr, flush=True)
    return {side: mean_loss(pairs[side]) | figures for side, figures in sides.items()}


def mean_loss(pairs: list[tuple[float, float]]) -> Figures:
    plain = statistics.mean(paused for _, paused in pairs)
    losses = [100 * (paused - (running + paused) / 2) / plain for running, paused in pairs]
    return {
        "pairs of slices": [len(pairs)],
        "mean puts/s while paused": [plain],
        "mean loss, %": [statistics.mean(losses)],
        "its margin at 95 % confidence, %": [1.96 * statistics.stdev(losses) / len(losses) ** 0.5],
    }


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
    add("--paired-seconds", type=float, default=45, help="length of a round of pauses (default %(default)s)")
    add("--nodes", type=int, default=5000, help="simulated nodes, at least 48 (default %(default)s)")
    add("--quick", action="store_true", help="one short round at a small size, to see that it works")
    if parser.parse_args().quick:
        parser.set_defaults(rounds=1, seconds=2, rest=1, paired_seconds=2, nodes=50)
    given = parser.parse_args()
    if unknown := set(given.parts) - set(PARTS):
        parser.error(f"no such part: {', '.join(sorted(unknown))}")
    if given.rounds < 1 or given.paired_seconds < 1 or given.nodes < 48:
        parser.error("it takes at least 1 round, 1 paired second and 48 nodes")
    started, results = datetime.datetime.now(), {}
    print(
        f"`tern up` with three masters and one API server, and headless Chromium, on {os.cpu_count()} cores"
    )
    for part in given.parts or PARTS:
        results[part] = {"puts": measure_puts, "pauses": measure_pauses, "nodes": measure_nodes}[part](given)
        print(f"\n{table(results[part])}", flush=True)
    print()
    save_json("dashboard", started, {"options": vars(given), **results})


if __name__ == "__main__":
    main()

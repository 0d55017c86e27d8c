"""`tern check history` accepts what clients saw of a real cluster, and rejects it once it is doctored."""

import json

import pytest

from checked_load import CheckedLoad, check_history
from cluster import SYSTEM, Cluster
from load import ENOUGH_WRITES, wait_for_progress

pytestmark = pytest.mark.skipif(SYSTEM != "tern", reason="about Tern alone")


@pytest.fixture(scope="module")
def recorded():
    """The text of a history that the checkers have accepted."""
    with Cluster(size=1) as cluster, CheckedLoad(cluster, clients=3, watchers=2) as load:
        wait_for_progress(load, timeout=60, writes=2 * ENOUGH_WRITES)
        load.stop()
        load.check()
        return load.history.read_text()


def read_nothing(lines):
    read = next(line["ok"] for line in lines if line.get("ok", {}).get("range", {}).get("kvs"))
    read["range"] = {}


def lose_write(lines):
    put = next(line for line in lines if "put" in line.get("ok", {}))
    put["do"]["put"]["v"] = "never stored"


def skip_event(lines):
    lines.remove(next(line for line in lines if line["t"] == "msg" and "events" in line))


def repeat_event(lines):
    message = next(line for line in lines if line["t"] == "msg" and "events" in line)
    lines.insert(lines.index(message), message)


@pytest.mark.parametrize(
    "doctor, checker",
    [
        (read_nothing, "Linearizability."),
        (lose_write, "Linearizability."),
        (skip_event, "Watch."),
        (repeat_event, "Watch.Unique"),
    ],
)
def test_a_doctored_history_is_rejected(recorded, tmp_path, doctor, checker):
    lines = [json.loads(line) for line in recorded.splitlines()]
    doctor(lines)
    path = tmp_path / "history.jsonl"
    path.write_text("".join(json.dumps(line) + "\n" for line in lines))

    result = check_history(path)

    assert result.returncode == 1, result.stdout + result.stderr
    assert checker in result.stdout


def test_a_file_that_is_no_history_is_refused(tmp_path):
    path = tmp_path / "history.jsonl"
    path.write_text('{"t":"start","rev":1}\nnonsense\n')

    result = check_history(path)

    assert result.returncode == 1
    assert "line 2" in result.stderr

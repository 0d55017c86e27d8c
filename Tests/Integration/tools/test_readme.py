"""Follows the README in its order, with its commands and keys, in terminals of 80x24.

The user is not root, and the configuration is the default. The test's folder keeps the screenshots.
"""

import re

import pytest

from cluster import ROOT, tern_binary
from dashboard_client import Dashboard
from polling import eventually
from sudo_user import ID, sudo_user
from terminal import SHELL, terminal

pytestmark = [pytest.mark.tern, pytest.mark.failover, pytest.mark.timeout(900)]

README = (ROOT / "README.md").read_text()
HEALTHY = r"3 of 3 members healthy · leader (\w)"


def count(text):
    return int(text.replace(",", ""))


def checked(view):
    found = view.wait_for(r"([\d,]+) acknowledged writes checked, ([\d,]+) lost")
    assert found[2] == "0", view.text
    return count(found[1])


def wait_for_more_writes(view):
    before = checked(view)
    eventually(lambda: checked(view) > before + 500, 60, lambda: view.text)


def load(view, key):
    view.press(key)
    wait_for_more_writes(view)


def fail_over(view, key, cause):
    old = view.wait_for(HEALTHY)[1]
    view.press(key)
    steps = view.wait_for(rf"^  {cause} +{old} → [^{old}]" + r" +([\d.]+ m?s)" * 3).groups()
    times = [float(step.split()[0]) * (1 if step.endswith("ms") else 1000) for step in steps]
    assert times == sorted(times)
    wait_for_more_writes(view)


def benchmark(view, key):
    view.press(key)
    view.wait_for(r"│ +1,000 +[1-9][\d,]* ", 120)


# By the words of the README's table.
ACTIONS = {
    "A load starts": load,
    "The leader is killed": lambda view, key: fail_over(view, key, "kill -9"),
    "The leader is frozen": lambda view, key: fail_over(view, key, "freeze"),
    "A benchmark": benchmark,
}


@pytest.mark.parametrize("prefix", ["", pytest.param("sudo ", marks=pytest.mark.slow)], ids=["user", "sudo"])
def test_three_masters_a_failover_and_the_write_rate(prefix, tmp_path):
    start = re.search(r"```sh\n(.*?) +#", README)[1]
    keys = re.findall(r"^\| `(\w)` \| (.*) \|$", README, re.MULTILINE)
    failover, bench = re.findall(r"^\$ (.*)", README, re.MULTILINE)
    assert len(keys) == len(ACTIONS)

    with (
        sudo_user(tern_binary()) as user,
        terminal(user.command(*SHELL)) as view,
        terminal(user.command(*SHELL)) as second,
    ):
        view.start(prefix + start)
        view.wait_for(HEALTHY, 120)
        dashboard = Dashboard(view.wait_for("dashboard: http.*")[0])
        view.screenshot(tmp_path / "start.svg")

        for key, effect in keys:
            (action,) = (action for words, action in ACTIONS.items() if effect.startswith(words))
            action(view, key)
            view.screenshot(tmp_path / f"after-{key}.svg")
        dashboard.wait_healthy()

        # A reader may also try `k`, which leaves a member down.
        view.press("k")
        view.wait_for("2 of 3 members healthy")
        assert " 0 lost, 0 out of order" in second.run(failover, 300)
        second.screenshot(tmp_path / "failover.svg")
        assert re.search(r"^ +1,000 .* [1-9][\d,]* ", second.run(bench, 300), re.MULTILINE)
        second.screenshot(tmp_path / "bench.svg")

        view.wait_for(HEALTHY)
        wait_for_more_writes(view)
        view.press(re.search(r"Quit with `(\w)`", README)[1])
        assert view.wait_for_prompt() == 0 and "checked, 0 lost" in view.text
        assert view.screen.broken_lines == second.screen.broken_lines == 0
        assert {path.stat().st_uid for path in (user.checkout / "data").rglob("*")} == {ID}

"""The live view of `up`, in a terminal of 80x24."""

import contextlib
import os
import pathlib
import re
import signal
import subprocess

import pytest

from cluster import Cluster, free_ports
from local_commands import process_id, state
from polling import eventually
from terminal import terminal
from up_cluster import UpCluster

pytestmark = pytest.mark.tern

SMALL_LOG = 'limits.log-segment-bytes = "4MiB"\n'
CHECKED = r"([\d,]+) acknowledged writes checked, ([\d,]+) lost"


@contextlib.contextmanager
def live_view(config=SMALL_LOG, program="tern-masters", arguments="", size=3):
    up = UpCluster(Cluster(size=size, config=config))
    up.program = str(pathlib.Path(up.masters.binary).with_name(program))
    try:
        with terminal(cwd=up.masters.directory) as view:
            view.start(f"{up.program} up {arguments}")
            view.wait_for("dashboard: ", 120)
            yield up, view
    finally:
        up.run(up.masters.binary, "down")
        up.masters.close()


def leader(view):
    return view.wait_for(r"3 of 3 members healthy · leader (\w)")[1]


def checked(view):
    return int(view.wait_for(CHECKED)[1].replace(",", ""))


def test_the_released_keys_act_on_the_selected_member_which_begins_as_the_leader():
    with live_view() as (up, view):
        first = leader(view)
        before = {name: process_id(up.masters, name) for name in "abc"}
        view.wait_for(rf"^ ›\d {first} +LEADER")

        view.press("k")
        view.wait_for(rf"^ ›\d {first} +killed \(9\)")
        view.wait_for(rf"kill -9  {first} → \w .* no load")
        view.press("r")
        leader(view)
        assert [name for name in before if process_id(up.masters, name) != before[name]] == [first]

        view.press("2p")
        view.wait_for(r"^ ›2 b +paused")
        view.press("p")
        leader(view)

        view.press("q")
        assert view.wait_for_prompt() == 0 and "all stopped" in view.text


def test_the_load_counts_the_writes_that_a_store_has_lost_and_not_those_that_a_user_deletes():
    with live_view(size=1) as (up, view):
        member = up.masters.members[0]
        view.press("l")
        eventually(lambda: checked(view) > 0)
        assert up.masters.etcdctl()("del", "--prefix", "dashboard-load/") != ["0"]
        before = checked(view)
        eventually(lambda: checked(view) > before + 200)
        assert view.wait_for(CHECKED)[2] == "0"

        # The only member gets an older copy of its data, as if its disk had lied about its syncs.
        view.press("k")
        view.wait_for(r"a +killed")
        up.output("cp", "-a", member.data, "older")
        view.press("r")
        before = checked(view)
        eventually(lambda: checked(view) > before + 200)
        view.press("k")
        view.wait_for(r"a +killed")
        up.output("sh", "-c", f"rm -r {member.data} && mv older {member.data}")
        view.press("r")

        eventually(lambda: int(view.wait_for(CHECKED)[2].replace(",", "")) > 100)


def test_after_the_loss_of_all_data_it_counts_the_writes_and_finds_the_new_leader():
    with live_view(size=1) as (up, view):
        view.press("lr")
        view.wait_for("leader in term [2-9]")
        before = checked(view)
        eventually(lambda: checked(view) > before + 200)

        view.press("k")
        view.wait_for(r"a +killed")
        up.output("rm", "-r", up.masters.members[0].data)
        view.press("r")

        eventually(lambda: int(view.wait_for(CHECKED)[2].replace(",", "")) > 200, what=lambda: view.text)
        view.wait_for("1 of 1 members healthy · leader a")


def test_a_frozen_leader_is_resumed_if_the_view_is_killed():
    with live_view() as (up, view):
        frozen = leader(view)
        view.press("f")
        view.wait_for(rf"{frozen} +paused")

        os.kill(int((up.data / "tern.up").read_text().split()[1]), signal.SIGKILL)

        eventually(lambda: state(up.masters, frozen) == "running")


def test_ctrl_z_gives_the_terminal_back_and_leaves_no_leader_frozen():
    with live_view() as (up, view):
        frozen = leader(view)
        process = int((up.data / frozen / "tern.pid").read_text())

        view.press("f")
        view.wait_for(rf"{frozen} +paused")
        view.press("\x1a")

        assert view.wait_for_prompt() == 128 + signal.SIGTSTP and not view.screen.cursor.hidden
        assert "State:\tT" not in pathlib.Path(f"/proc/{process}/status").read_text()
        view.start("fg")
        leader(view)
        view.press("h")
        view.wait_for("h back")


def test_a_closed_terminal_stops_the_masters():
    with live_view() as (up, view):
        view.press("lf")
        view.wait_for("paused")

        view.process.send_signal(signal.SIGHUP)

        eventually(lambda: not (up.data / "tern.up").exists())
        assert [(member.data / "tern.pid").read_text().strip() for member in up.masters.members] == [""] * 3


def test_its_hints_can_be_pasted_with_tls_and_a_space_in_a_path():
    with live_view(SMALL_LOG + 'tls.directory = "my certs"', arguments='--data-dir "it\'s data"') as (
        up,
        view,
    ):
        try:
            leader(view)
            view.press("h")
            view.wait_for("h back")
            failover, bench, etcdctl = re.findall(r"try: ((?:.*\\\n)*.*)", view.text)

            assert up.output("sh", "-c", etcdctl) == "OK\n"
            assert "1,000" in up.output("sh", "-c", f"{bench} --total=50 --warmup=0")
            assert " 0 lost" in up.output("sh", "-c", f"{failover} --rounds=1 --mode=kill")
            assert view.screen.broken_lines == 0
        finally:
            view.press("q")
            view.wait_for_prompt()


def test_it_shows_members_that_need_a_user_and_says_why_the_load_fails():
    with live_view() as (up, view):
        etcdctl = up.masters.etcdctl()
        etcdctl("user", "add", "root:secret")
        etcdctl("auth", "enable")
        old = leader(view)

        view.press("xl")

        view.wait_for(rf"3 of 3 members healthy · leader [^{old}]")
        view.wait_for("user name is empty")
        view.wait_for("Times need a user")
        view.press("q")
        assert view.wait_for_prompt() == 0
        assert "the cluster is ready" in up.output(up.program, "up", "--detach")


def test_it_keeps_the_kubeconfig_at_any_size():
    balancer, server = (f"127.0.0.1:{port}" for port in free_ports(2))
    config = f"""{SMALL_LOG}
        kubernetes = {{ address = "{balancer}", replicas = ["{server}"] }}
        nodes = {{ count = 3, runtime = "simulated", lease-duration = "40s" }}
        """
    with live_view(config, program="tern") as (up, view):
        view.wait_for(r"node-3 +ready", 120)
        view.press("3k")
        view.wait_for(r"c +killed")

        for columns, rows in [(80, 24), (60, 15), (40, 10), (132, 50)]:
            view.resize(columns, rows)
            view.wait_for(rf"\A(.*\n){{{rows - 1}}}.*q quit\Z")
            export = view.wait_for(r"try: (export(?:.*\\\n)*.*namespaces)")[1]
            shown = subprocess.check_output(
                ["sh", "-c", f"kubectl() {{ echo $KUBECONFIG; }}; {export}"], text=True
            )
            assert shown.strip() == str(up.kubeconfig.resolve())

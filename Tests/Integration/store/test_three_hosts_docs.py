"""Runs docs/start/three-hosts.md as written on hosts that are namespaces, and then with mistakes."""

import os
import re
import subprocess
from typing import NamedTuple

import pytest

from cluster import ROOT
from namespace_hosts import Hosts
from polling import eventually

pytestmark = pytest.mark.tern

PAGE = (ROOT / "docs/start/three-hosts.md").read_text()
ADDRESSES = {f"host-{name}": f"10.0.0.1{number}" for number, name in enumerate("abcd", 1)}
A, B, C, D = ADDRESSES
DESCRIBE, COPY, START = (
    "1. Describe the cluster",
    "2. Create and copy the certificates",
    "3. Start the members",
)


class Step(NamedTuple):
    host: str
    script: str
    shown: str


def steps_by_section():
    block = r"```sh\n# On (\S+)\n(.*?)```\n(?:\n```text\n(.*?)```)?"
    sections = (section.split("\n", 1) for section in PAGE.split("\n## "))
    return {title: [Step(*each) for each in re.findall(block, text, re.DOTALL)] for title, text in sections}


STEPS = steps_by_section()


def shape(text):
    """Leaves out what differs between runs: IDs, figures with their units, and the widths of columns."""
    text = re.sub(r"\b[0-9a-f]{12,}\b|\b\d[\d.,]*( ?(ms|µs|s|[kKMG]i?B|B)\b)?", "0", text)
    return [" ".join(line.split()) for line in text.splitlines() if line.strip()]


def has_lines(output, shown):
    """In the page, three dots stand for any text."""
    patterns = [".*".join(map(re.escape, line.split("..."))) for line in shape(shown)]
    return all(any(re.fullmatch(pattern, line) for line in shape(output)) for pattern in patterns)


def attempt(hosts, host, script):
    process = hosts.start(host, script)
    output = process.communicate(timeout=60)[0]
    return subprocess.CompletedProcess(script, process.returncode, output)


def perform(hosts, step):
    """A reader repeats a command whose output the page shows, until the cluster has got that far."""
    if not step.shown:
        hosts.run([step.host], step.script)
        return
    attempts = []

    def shows_it():
        attempts.append(attempt(hosts, step.host, step.script))
        return attempts[-1].returncode == 0 and has_lines(attempts[-1].stdout, step.shown)

    eventually(shows_it, 60, lambda: f"{step.script}{attempts[-1].stdout}", interval=0.3)


def follow(hosts, *sections):
    for section in sections:
        for step in STEPS[section]:
            perform(hosts, step)


def write_names(hosts, host, without=()):
    """As on Debian, a host's own name is on loopback."""
    lines = [
        f"{'127.0.1.1' if name == host else ip} {name}"
        for name, ip in ADDRESSES.items()
        if name not in without
    ]
    hosts.run(
        [host], "rm /etc/hosts; printf '%s\\n' '127.0.0.1 localhost' '" + "' '".join(lines) + "' >/etc/hosts"
    )


def log(hosts, host):
    file = hosts.directory / host / "home/tern.log"
    return file.read_text() if file.exists() else ""


def wait_for_log(hosts, host, pattern):
    eventually(lambda: re.search(pattern, log(hosts, host)), what=lambda: f"{pattern} in\n{log(hosts, host)}")


def start(hosts, *names):
    for host in names:
        hosts.run([host], f"nohup tern master --name {host[-1]} >>tern.log 2>&1 &")


def wait_until_all_serve(hosts):
    perform(hosts, STEPS[START][-1])


@pytest.fixture
def hosts():
    if os.geteuid() != 0:
        pytest.skip("needs root for namespaces")
    with Hosts(ADDRESSES) as hosts:
        for host in ADDRESSES:
            write_names(hosts, host)
        yield hosts
        for host in ADDRESSES:
            assert not re.search("force-new-cluster|data is.* lost", log(hosts, host)), log(hosts, host)


def test_the_page_fits_80_columns_and_all_its_commands_are_run():
    assert [line for line in PAGE.splitlines() if len(line) > 80] == []
    assert PAGE.count("```sh") == sum(map(len, STEPS.values()))


def test_the_commands_work_as_written(hosts):
    follow(hosts, *STEPS)
    assert hosts.run(list(ADDRESSES), "ss -Hltn") == ""

    follow(hosts, DESCRIBE, COPY, START)

    assert hosts.run([B, C, D], "find . -name ca.key") == ""


def test_a_start_that_cannot_work_names_its_cause_and_leaves_nothing(hosts):
    def refusal(host, name, code):
        done = attempt(hosts, host, f"tern master --name {name}")
        assert done.returncode == code, done.stdout
        assert not (hosts.directory / host / "home/data").exists()
        return done.stdout

    follow(hosts, DESCRIBE, COPY)

    assert "It has the address of b, so check --name" in refusal(B, "c", 1)

    hosts.run([B], "rm certs/b-peer.key")
    assert re.search("cannot set up TLS.*certs/b-peer.key", refusal(B, "b", 78))

    write_names(hosts, C, without=[C])
    assert "the name host-c does not resolve" in refusal(C, "c", 1)

    hosts.run([A], "sed -i '/tls/d; /directory/d' cluster.conf")
    assert "host-a resolves to the loopback address 127.0.1.1" in refusal(A, "a", 78)


def test_without_tls_members_listen_only_on_the_addresses_of_their_names(hosts):
    follow(hosts, DESCRIBE)
    hosts.run([A], "sed -i '/tls/d; /directory/d' cluster.conf")
    for host in (A, B, C):
        hosts.run([host], f"echo {ADDRESSES[host]} {host} >>/etc/hosts; echo multi on >/etc/host.conf")
        hosts.run([A], f"[ {host} = {A} ] || tar -c cluster.conf | ssh {host} tar -x")

    start(hosts, A, B, C)

    wait_until_all_serve(hosts)
    listeners = {line.split()[3].split(":")[0] for line in hosts.run([A], "ss -Hltn").splitlines()}
    assert listeners - {"127.0.1.1"} == {ADDRESSES[A]}


def test_members_say_whom_they_wait_for_and_go_on_once_the_way_is_open(hosts):
    follow(hosts, DESCRIBE, COPY)
    write_names(hosts, A, without=[C])
    rules = "add table inet f; add chain inet f c { type filter hook input priority 0; }"
    hosts.run([C], f"nft '{rules}; add rule inet f c tcp dport 2380 drop'")

    start(hosts, A, B, C)

    wait_for_log(hosts, A, "c at host-c:2380: the name does not resolve")
    wait_for_log(hosts, B, "c at host-c:2380: .*behind a firewall")
    wait_for_log(hosts, C, "no firewall blocks its peer port|host-a.*does not name the address")

    write_names(hosts, A)
    hosts.run([C], "nft delete table inet f")
    wait_until_all_serve(hosts)


@pytest.mark.parametrize(
    ("mistake", "cause"),
    [
        ("rm -r certs; tern certs create", "cannot establish a TLS connection.*CA"),
        ('sed -i \'s/"tern"/"other"/\' cluster.conf', "check the cluster name in cluster.conf"),
        ('sed -i \'s/"a"/"x"/\' cluster.conf', "peer rejected the connection.*cluster.conf"),
    ],
    ids=["a CA of its own", "another cluster name", "another member name"],
)
def test_a_host_that_differs_from_the_others_names_the_cause(hosts, mistake, cause):
    follow(hosts, DESCRIBE, COPY)
    hosts.run([B], mistake)

    start(hosts, A, B)

    for host in (A, B):
        wait_for_log(hosts, host, cause)

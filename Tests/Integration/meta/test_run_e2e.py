"""scripts/run-e2e, with shell scripts in place of e2e.test and kubectl."""

import json
import signal
import subprocess
import sys

import pytest

from cluster import ROOT

SET_UP = '<testcase name="[SynchronizedBeforeSuite]"/>'
BROKEN_SET_UP = '<testcase name="[SynchronizedBeforeSuite]"><failure/></testcase>'
PASSED = '<testcase name="[It] passes"/>'
FAILED = '<testcase name="[It] fails"><failure/></testcase>'
INTERRUPTED = '<testcase name="[It] is interrupted"><error/></testcase>'
SKIPPED = '<testcase name="[It] skips"><skipped message="skipped - needs 3 nodes"/></testcase>'
NOT_BEGUN = '<testcase name="[It] is left out"><skipped message="skipped"/></testcase>'
WRITE_REPORT = "cp prepared.xml out/junit_01.xml"


class Suite:
    def __init__(self, folder):
        self.folder = folder
        (folder / "admin.conf").touch()
        self.program("kubectl", "echo node/node-1")
        self.prepare(1, [SET_UP, PASSED, NOT_BEGUN])

    def program(self, name, body):
        (self.folder / name).write_text(f"#!/bin/sh\n{body}\n", encoding="utf-8")
        (self.folder / name).chmod(0o755)

    def prepare(self, selected, cases, status=0, output=""):
        report = f"<testsuites><testsuite>{''.join(cases)}</testsuite></testsuites>"
        (self.folder / "prepared.xml").write_text(report)
        lines = ["printf '%s\\n' \"$@\" >arguments", f"echo 'Will run {selected} of 9 specs\n{output}'"]
        self.program("e2e.test", "\n".join([*lines, WRITE_REPORT, f"exit {status}"]))

    def start(self, *options, preexec_fn=None):
        command = [sys.executable, ROOT / "scripts/run-e2e", "e2e.test", "admin.conf", "--report-dir=out"]
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
        return subprocess.Popen(
            [*command, *options], cwd=self.folder, text=True, preexec_fn=preexec_fn, **pipes
        )

    def run(self, *options):
        process = self.start(*options)
        stdout, stderr = process.communicate()
        return subprocess.CompletedProcess(process.args, process.returncode, stdout, stderr)

    def arguments(self):
        return (self.folder / "arguments").read_text().splitlines()


@pytest.fixture
def suite(tmp_path):
    return Suite(tmp_path)


def test_the_conformance_tests_run_by_default(suite):
    done = suite.run()
    assert done.returncode == 0
    assert done.stdout == "Of 1 tests, 1 passed, 0 failed, 0 skipped. The log is out/e2e.log.\n"
    assert {
        r"--ginkgo.focus=\[Conformance\]",
        "--ginkgo.timeout=24h",
        f"--kubeconfig={suite.folder}/admin.conf",
        f"--kubectl-path={suite.folder}/kubectl",
        f"--report-dir={suite.folder}/out",
    } <= set(suite.arguments())


def test_options_and_further_arguments_reach_the_binary(suite):
    assert suite.run("--focus", "a b", "--skip", "Slow", "--", "--ginkgo.seed=1", "--output").returncode == 0
    assert {"--ginkgo.focus=a b", "--ginkgo.skip=Slow"} <= set(suite.arguments())
    assert suite.arguments()[-2:] == ["--ginkgo.seed=1", "--output"]


def test_failures_are_counted_as_they_happen_and_named_at_the_end(suite):
    output = "•\n• [FAILED] [0.100 seconds]\n  • quoted in a log\n• [2.000 seconds]"
    suite.prepare(4, [SET_UP, PASSED, FAILED, PASSED, SKIPPED, NOT_BEGUN], status=1, output=output)
    done = suite.run()
    assert done.returncode == 1
    assert done.stderr.endswith("3 of 4 tests finished, 1 failed\n")
    assert done.stdout.startswith("SKIPPED skips\nFAILED  fails\nOf 4 tests, 2 passed, 1 failed, 1 skipped.")
    assert output in (suite.folder / "out/e2e.log").read_text(encoding="utf-8")


def test_the_summary_as_json(suite):
    suite.prepare(4, [PASSED, FAILED, SKIPPED, NOT_BEGUN], status=1)
    counts = {"selected": 4, "passed": 1, "failed": 1, "skipped": 1, "notRun": 1}
    names = {"failures": ["fails"], "skips": ["skips"], "errors": []}
    summary = json.loads(suite.run("--output", "json").stdout)
    assert summary == {"succeeded": False, **counts, **names, "log": "out/e2e.log"}


@pytest.mark.parametrize(
    ("cases", "status", "message"),
    [
        ([BROKEN_SET_UP], 1, "ERROR   [SynchronizedBeforeSuite] failed"),
        ([PASSED], 3, "ERROR   e2e.test exited with status 3"),
        ([NOT_BEGUN], 0, "1 not run"),
    ],
)
def test_a_run_can_fail_without_a_failed_test(suite, cases, status, message):
    suite.prepare(1, cases, status)
    done = suite.run()
    assert done.returncode == 1 and message in done.stdout


def test_an_interrupted_run_is_summarized(suite):
    suite.prepare(3, [PASSED, INTERRUPTED, NOT_BEGUN])
    trap = f"trap '{WRITE_REPORT}; exit 1' INT"
    suite.program(
        "e2e.test", f"{trap}\necho 'Will run 3 of 9 specs'\nwhile kill -0 $PPID; do sleep 0.1; done"
    )
    # As a shell starts a background job.
    process = suite.start(preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_IGN))
    next(line for line in process.stderr if "0 of 3" in line)
    process.send_signal(signal.SIGTERM)
    assert "1 passed, 1 failed, 0 skipped, 1 not run" in process.communicate(timeout=60)[0]
    assert process.returncode == 1


def test_the_report_of_an_earlier_run_is_not_used(suite):
    assert suite.run().returncode == 0
    suite.program("e2e.test", "exit 0")
    done = suite.run()
    assert done.returncode == 2 and "no complete report. See out/e2e.log" in done.stderr


def test_a_focus_that_selects_nothing_is_an_error(suite):
    suite.prepare(0, [NOT_BEGUN])
    done = suite.run("--focus", "typo")
    assert done.returncode == 2 and "no test is selected by 'typo'" in done.stderr


@pytest.mark.parametrize(
    ("name", "body", "message"),
    [
        ("e2e.test", None, "e2e.test is not an executable file"),
        ("admin.conf", None, "no kubeconfig at admin.conf"),
        ("kubectl", None, "cannot find ./kubectl"),
        ("kubectl", "echo refused >&2; exit 1", "Is the cluster up? kubectl says: refused"),
        ("kubectl", "true", "has no nodes"),
    ],
)
def test_what_is_missing_is_named_before_the_run(suite, name, body, message):
    if body:
        suite.program(name, body)
    else:
        (suite.folder / name).unlink()
    done = suite.run("--kubectl", "./kubectl")
    assert done.returncode == 2 and message in done.stderr
    assert not (suite.folder / "arguments").exists()

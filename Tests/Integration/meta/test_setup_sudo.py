"""The scripts of an ordinary user's build, with the real sudo and stand-ins for apt-get and Swift."""

import os
import pty
import shutil
import subprocess

import pytest

from cluster import ROOT
from sudo_user import ID, sudo_user

SWIFT = """#!/bin/sh
[ "$1" != --version ] || exec echo 'Swift version 6.2'
[ "$1" != -print-target-info ] || exec echo '"runtimeResourcePath": "/toolchain/lib/swift"'
[ "$1" != build ] || touch .build/object
"""
ADVICE = "sudo apt-get install -y libnothing-dev"


@pytest.fixture
def user():
    with sudo_user("/bin/sh") as user:
        shutil.copytree(ROOT / "scripts", user.checkout / "scripts", symlinks=True, dirs_exist_ok=True)
        shutil.copy(ROOT / "Package.swift", user.checkout)
        (user.checkout / "Sources").mkdir()
        user.write_script(user.home / "toolchain/swift", SWIFT)
        # Neither the machine's Swift nor its apt-get is on a PATH.
        tools = user.home / "bin"
        user.write_script(tools / "apt-get", f'#!/bin/sh\necho "$(id -u) $*" >>{user.home}/apt.log\n')
        for program in os.scandir("/usr/bin"):
            if program.name not in ("swift", "apt-get"):
                (tools / program.name).symlink_to(program.path)
        user.secure_path = str(tools)
        user.allow_sudo("NOPASSWD: ALL")
        user.environment["PATH"] = f"{user.home}/toolchain:{tools}"
        yield user


@pytest.fixture
def lacking_user(user):
    setup = user.checkout / "scripts/setup"
    setup.write_text(setup.read_text().replace("\nneed tzdata", "\nneed libnothing-dev false\nneed tzdata"))
    return user


def test_only_missing_packages_take_sudo(user):
    user.allow_sudo(None)

    assert user.output("scripts/setup && scripts/setup nodes") == ""


def test_setup_says_what_it_runs_with_sudo(lacking_user):
    install = "install -y --no-install-recommends libnothing-dev"

    assert lacking_user.output("scripts/setup") == f"setup: running sudo apt-get {install}\n"
    assert (lacking_user.home / "apt.log").read_text() == f"0 update\n0 {install}\n"


@pytest.mark.parametrize("commands", ["ALL", None], ids=["password", "no sudoer"])
def test_without_a_terminal_setup_says_what_to_run(lacking_user, commands):
    lacking_user.allow_sudo(commands)

    refusal = lacking_user.run("scripts/setup")

    assert (refusal.returncode, refusal.stdout) == (1, "") and ADVICE in refusal.stderr
    assert not (lacking_user.home / "apt.log").exists()


def test_at_a_terminal_sudo_asks_for_the_password(lacking_user):
    lacking_user.allow_sudo("ALL")
    keyboard, device = pty.openpty()
    command = ["setsid", "--ctty", "--wait", *lacking_user.command("scripts/setup")]

    with subprocess.Popen(command, stdin=device, stdout=device, stderr=subprocess.PIPE) as setup:
        os.close(device)
        shown = b""
        while b"password for" not in shown:
            shown += os.read(keyboard, 4096)
        # The end of the input, in place of a password.
        os.write(keyboard, b"\x04")
        errors = setup.stderr.read().decode()
    os.close(keyboard)

    assert shown.startswith(b"setup: running sudo apt-get install")
    assert setup.returncode == 1 and ADVICE in errors


@pytest.mark.parametrize("profile", [".profile", ".bashrc"])
def test_sudo_builds_with_the_swift_in_the_users_home(user, profile):
    user.write_script(user.home / profile, "PATH=$HOME/toolchain:$PATH\n")
    assert user.run("sudo sh -c 'command -v swift'").returncode != 0

    user.output("sudo TERN_BUILD_JOBS=1 scripts/build tern-masters")

    assert (user.checkout / ".build/object").stat().st_uid == ID

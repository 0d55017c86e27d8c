"""An ordinary user who may use the real sudo, with a small checkout for `make masters` and `make up`.

The user exists only in the mount namespace of each command, so this machine's accounts and sudoers stay
as they are. Commands share the test's network and processes.
"""

import contextlib
import os
import shutil
import signal
import socket
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest

from cluster import ROOT

NAME = "newcomer"
ID = 23457
SYSTEM_PATH = "/usr/local/bin:/usr/bin:/bin"
# Debian's.
SECURE_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
SUDOERS = """Defaults env_reset, use_pty, secure_path="{path}"
Defaults !fqdn, !syslog, !lecture, !admin_flag, timestamp_timeout=0
root ALL=(ALL:ALL) ALL
"""
# Arguments: the folder of the files for /etc, the folder of the programs under test, where the user sees
# those, and the command. The user may have no way to the programs' own folder.
ENTER = """
for file in "$1"/*; do mount --bind "$file" "/etc/${file##*/}"; done
mount --bind -o ro "$2" "$3"
shift 3
exec "$@"
"""
BUILD = """#!/bin/sh
[ -x ".build/release/${1:-tern}" ] || { echo "build: ${1:-tern} is not under test" >&2; exit 1; }
"""


class SudoUser:
    """`checkout` has the Makefile, and stand-ins for scripts/build and scripts/setup, which do nothing.

    Its .build/release has the programs under test, but only for commands that run through this object.
    """

    def __init__(self, directory: Path, programs: Path) -> None:
        self.etc, self.home, self.programs = directory / "etc", directory / "home", programs
        self.checkout = self.home / "tern"
        self.environment = {"PATH": SYSTEM_PATH, "HOME": str(self.home), "USER": NAME, "LOGNAME": NAME}
        self.environment |= {"SHELL": "/bin/bash", "TERM": "xterm-256color", "LANG": "C.UTF-8"}
        # `allow_sudo` puts it into effect.
        self.secure_path = SECURE_PATH
        directory.chmod(0o755)
        self.etc.mkdir()
        for file, entry in (("passwd", f"x:{ID}:{ID}::{self.home}:/bin/bash"), ("group", f"x:{ID}:")):
            (self.etc / file).write_text(f"{Path('/etc', file).read_text()}{NAME}:{entry}\n")
        (self.etc / "shadow").write_text(f"root:*:20000::::::\n{NAME}:*:20000::::::\n")
        # sudo looks the machine's name up.
        (self.etc / "hosts").write_text(f"127.0.0.1 localhost {socket.gethostname()}\n")
        self.allow_sudo("NOPASSWD: ALL")

        (self.checkout / ".build/release").mkdir(parents=True)
        for file in ("Makefile", "cluster.conf.example"):
            shutil.copy(ROOT / file, self.checkout)
        self.write_script(self.checkout / "scripts/build", BUILD)
        self.write_script(self.checkout / "scripts/setup", "#!/bin/sh\n")

    def allow_sudo(self, commands: str | None) -> None:
        """`commands` is the end of the user's line in sudoers, or None for no such line."""
        line = f"{NAME} ALL=(ALL:ALL) {commands}\n" if commands else ""
        sudoers = self.etc / "sudoers"
        sudoers.write_text(SUDOERS.format(path=self.secure_path) + line)
        sudoers.chmod(0o440)

    def write_script(self, path: Path, text: str) -> None:
        """Also gives the user all that root has put into the home directory."""
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(0o755)
        subprocess.run(["chown", "-hR", f"{ID}:{ID}", self.home], check=True)

    def command(self, *arguments: str) -> list[str]:
        """What runs `arguments` as the user, in the checkout, with `environment`. It does not fork."""
        mounts = [str(self.etc), str(self.programs), str(self.checkout / ".build/release")]
        variables = [f"{name}={value}" for name, value in self.environment.items()]
        return [
            *("unshare", "--mount", "--propagation=private", "sh", "-ec", ENTER, "-", *mounts),
            *("setpriv", f"--reuid={ID}", f"--regid={ID}", "--init-groups"),
            *("env", "-i", f"--chdir={self.checkout}", *variables, *arguments),
        ]

    def run(self, line: str) -> subprocess.CompletedProcess[str]:
        """Runs a line of the shell, without a terminal."""
        return subprocess.run(
            self.command("sh", "-c", line),
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=300,
            start_new_session=True,
        )

    def output(self, line: str) -> str:
        done = self.run(line)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def stop_processes(self) -> None:
        """Stops the cluster, and kills whatever else still works in the checkout."""
        self.allow_sudo("NOPASSWD: ALL")
        self.run("sudo .build/release/tern down || sudo .build/release/tern-masters down")
        for process in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if (process / "cwd").samefile(self.checkout):
                    os.kill(int(process.name), signal.SIGKILL)


@contextlib.contextmanager
def sudo_user(binary: str | Path) -> Iterator[SudoUser]:
    """`binary` is `tern` or `tern-masters`; the user gets both from its folder."""
    if os.geteuid() != 0 or not shutil.which("sudo"):
        pytest.skip("needs root, and sudo, which `scripts/setup nemesis` installs")
    # Another user cannot enter pytest's own directories.
    with tempfile.TemporaryDirectory(prefix="tern-") as directory:
        user = SudoUser(Path(directory), Path(binary).resolve().parent)
        try:
            yield user
        finally:
            user.stop_processes()

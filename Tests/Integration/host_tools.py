"""Stand-ins for apt, ssh, sudo and systemctl on the hosts of namespace_hosts.py.

Usage: host_tools.py TOOL ARGUMENT...

systemctl starts the real units of packaging/systemd with their user, capabilities, environment files and
command line. It applies neither their sandbox nor their restart policy.
"""

import contextlib
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import threading
import time
from pathlib import Path

HOSTS, PACKAGING = Path(os.environ["HOSTS"]), Path(os.environ["PACKAGING"])
# A file of each package. The real machine has it installed, or scripts/setup has unpacked it.
PACKAGES = {
    "busybox-static": "busybox",
    "containerd": "containerd",
    "containernetworking-plugins": "/usr/lib/cni/bridge",
    "iproute2": "ip",
    "iptables": "iptables",
    "nftables": "nft",
}


def sshd() -> None:
    """Runs the commands of `ssh` with its standard streams, until the standard input ends."""

    def serve(connection: socket.socket) -> None:
        with connection:
            script, streams, _, _ = socket.recv_fds(connection, 1 << 16, 3)
            stdin, stdout, stderr = streams
            code = subprocess.call(
                ["sh", "-c", script], stdin=stdin, stdout=stdout, stderr=stderr, cwd=Path.home()
            )
            for stream in streams:
                os.close(stream)
            connection.send(str(code).encode())

    def accept() -> None:
        while True:
            threading.Thread(target=serve, args=[listener.accept()[0]], daemon=True).start()

    listener = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    listener.bind(str(HOSTS / socket.gethostname() / "ssh"))
    listener.listen()
    threading.Thread(target=accept, daemon=True).start()
    print("ready", flush=True)
    sys.stdin.read()


def ssh(host: str, *words: str) -> None:
    with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as connection:
        connection.connect(str(HOSTS / host / "ssh"))
        socket.send_fds(connection, [" ".join(words).encode()], [0, 1, 2])
        sys.exit(int(connection.recv(16)))


def as_user(user: str) -> list[str]:
    return ["setpriv", f"--reuid={user}", f"--regid={user}", "--clear-groups"]


def sudo(*words: str) -> None:
    command = [*as_user(words[1]), *words[2:]] if words[0] == "-u" else list(words)
    os.chdir("/")
    os.execvp(command[0], command)


def apt(verb: str, *packages: str) -> None:
    assert verb == "install"
    for package in packages:
        if package.endswith(".deb"):
            shutil.copytree(PACKAGING / "etc", "/etc/tern", dirs_exist_ok=True)
            script = "id tern || useradd --system --no-log-init tern; "
            script += "install -d -o tern -g tern -m 700 /var/lib/tern"
            subprocess.run(script, shell=True, check=True, capture_output=True)
        else:
            assert shutil.which(PACKAGES[package]), f"install {package} on this machine"
    if "containerd" in packages:
        os.makedirs("/etc/containerd", exist_ok=True)


def command_of(unit: str) -> list[str]:
    template, _, instance = unit.partition("@")
    text = (PACKAGING / f"systemd/{template}{'@' if instance else ''}.service").read_text()
    text = text.replace("\\\n", " ").replace("@TERN@", "tern").replace("%i", instance)
    settings = dict(re.findall(r"^(\w+)=(.*)$", text, re.MULTILINE))
    assignments = Path(settings["EnvironmentFile"].removeprefix("-")).read_text().replace("\\\n", "")
    variables = dict(re.findall(r'^(\w+)="(.*?)"', assignments, re.MULTILINE | re.DOTALL))
    line = re.sub(r"\$(\w+)", lambda match: variables[match[1]], settings["ExecStart"])
    capabilities = settings.get("AmbientCapabilities", "").lower().replace("cap_", "+").replace(" ", ",")
    grants = [f"--inh-caps={capabilities}", f"--ambient-caps={capabilities}"] if capabilities else []
    return [*as_user(settings.get("User", "root")), *grants, *line.split()]


def systemctl(verb: str, *words: str) -> None:
    """`stop` kills, as a crash would."""
    assert verb in ("restart", "stop") or (verb, words[0]) == ("enable", "--now")
    for unit in (word for word in words if word != "--now"):
        pid_file = Path(f"/run/{unit}.pid")
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            process = int(pid_file.read_text())
            while True:
                os.kill(process, signal.SIGKILL)
                time.sleep(0.05)
        if verb == "stop":
            continue
        command = ["containerd"] if unit == "containerd" else command_of(unit)
        with open(f"/var/log/{unit}.log", "a") as log:
            started = subprocess.Popen(
                command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd="/", start_new_session=True
            )
        pid_file.write_text(str(started.pid))
        # containerd's unit is of the type notify.
        while unit == "containerd" and subprocess.run(["ctr", "version"], capture_output=True).returncode:
            assert started.poll() is None, "containerd has exited"


if __name__ == "__main__":
    tools = {tool.__name__: tool for tool in (apt, ssh, sshd, sudo, systemctl)}
    tools[sys.argv[1]](*sys.argv[2:])

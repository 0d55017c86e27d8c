"""Stand-ins for apt, ssh, sudo and systemctl on the hosts of namespace_hosts.py.

Usage: host_tools.py TOOL ARGUMENT...

systemctl starts the real units of packaging/systemd with their user, capabilities, environment files and
command line. It applies neither their sandbox nor their restart policy. `reboot` and `poweroff` only
leave word for powered_cluster.py, and fail on the hosts of other clusters.
"""

import fcntl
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
    "wireguard-tools": "wg",
}
# Debian's, but for the OOM score, which root may not lower where the tests run in a container.
CONTAINERD_CONFIGURATION = """version = 2
[plugins."io.containerd.grpc.v1.cri"]
  restrict_oom_score_adj = true
[plugins."io.containerd.grpc.v1.cri".cni]
  bin_dir = "/usr/lib/cni"
  conf_dir = "/etc/cni/net.d"
[plugins."io.containerd.internal.v1.opt"]
  path = "/var/lib/containerd/opt"
"""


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


def apt(verb: str, *words: str) -> None:
    """The .deb recommends containerd, which starts when it is installed."""
    assert verb == "install"
    packages = [word for word in words if not word.startswith("-")]
    if "--no-install-recommends" not in words and any(name.endswith(".deb") for name in packages):
        packages.append("containerd")
    for package in packages:
        if package.endswith(".deb"):
            shutil.copytree(PACKAGING / "etc", "/etc/tern", dirs_exist_ok=True)
            script = "id tern || useradd --system --no-log-init tern; "
            script += "install -d -o tern -g tern -m 700 /var/lib/tern"
            subprocess.run(script, shell=True, check=True, capture_output=True)
        else:
            assert shutil.which(PACKAGES[package]), f"install {package} on this machine"
    if "containerd" in packages and not os.path.exists("/run/containerd.installed"):
        os.makedirs("/etc/containerd", exist_ok=True)
        Path("/etc/containerd/config.toml").write_text(CONTAINERD_CONFIGURATION)
        Path("/run/containerd.installed").touch()
        systemctl("enable", "--now", "containerd")


def command_of(unit: str) -> list[str]:
    template, _, instance = unit.partition("@")
    text = (PACKAGING / f"systemd/{template}{'@' if instance else ''}.service").read_text()
    text = text.replace("\\\n", " ").replace("@TERN@", "tern").replace("%i", instance)
    settings = dict(re.findall(r"^(\w+)=(.*)$", text, re.MULTILINE))
    file = settings.get("EnvironmentFile", os.devnull).removeprefix("-")
    assignments = Path(file).read_text().replace("\\\n", "")
    variables = dict(re.findall(r'^(\w+)="(.*?)"', assignments, re.MULTILINE | re.DOTALL))
    line = re.sub(r"\$(\w+)", lambda match: variables[match[1]], settings["ExecStart"])
    capabilities = settings.get("AmbientCapabilities", "").lower().replace("cap_", "+").replace(" ", ",")
    grants = [f"--inh-caps={capabilities}", f"--ambient-caps={capabilities}"] if capabilities else []
    return [*as_user(settings.get("User", "root")), *grants, *line.split()]


class Unit:
    """A service, of which only the main process is known."""

    def __init__(self, name: str) -> None:
        self.name = name.removesuffix(".service")
        self.pid_file = Path(f"/run/{self.name}.pid")
        self.link = Path(f"/etc/systemd/system/multi-user.target.wants/{self.name}.service")

    def send(self, number: int) -> bool:
        """Returns whether the process exists."""
        try:
            os.kill(int(self.pid_file.read_text()), number)
        except (FileNotFoundError, ProcessLookupError, ValueError):
            return False
        return True

    def stop(self, number: int = signal.SIGTERM) -> None:
        self.send(number)
        deadline = time.monotonic() + 180
        while self.send(0 if time.monotonic() < deadline else signal.SIGKILL):
            time.sleep(0.05)
        self.pid_file.unlink(missing_ok=True)

    def start(self) -> None:
        if self.send(0):
            return
        command = ["containerd"] if self.name == "containerd" else command_of(self.name)
        with open(f"/var/log/{self.name}.log", "a") as log:
            started = subprocess.Popen(
                command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd="/", start_new_session=True
            )
        self.pid_file.write_text(str(started.pid))
        # containerd's unit is of the type notify.
        while (
            self.name == "containerd" and subprocess.run(["ctr", "version"], capture_output=True).returncode
        ):
            assert started.poll() is None, "containerd has exited"

    def enable(self) -> None:
        self.link.parent.mkdir(parents=True, exist_ok=True)
        if not self.link.is_symlink():
            self.link.symlink_to(f"/usr/lib/systemd/system/{self.name}.service")


def systemctl(*words: str) -> None:
    """`kill --signal=KILL` is a crash, and returns when the process is gone."""
    flags = {word for word in words if word.startswith("-")}
    verb, *names = (word for word in words if word not in flags)
    if verb in ("reboot", "poweroff"):
        if not os.path.exists("/run/powered"):
            sys.exit(f"Call to {verb} failed: Operation not supported")
        (HOSTS / socket.gethostname() / verb).touch()
        return
    units = [Unit(name) for name in names]
    if verb in ("is-active", "is-enabled"):
        states = [unit.send(0) if verb == "is-active" else unit.link.is_symlink() for unit in units]
        yes, no = ("active", "inactive") if verb == "is-active" else ("enabled", "disabled")
        if "--quiet" not in flags:
            print(*(yes if state else no for state in states), sep="\n")
        sys.exit(0 if any(states) else 3 if verb == "is-active" else 1)
    known = ("start", "stop", "restart", "enable", "disable", "daemon-reload", "reset-failed")
    assert verb in known or (verb, flags) == ("kill", {"--signal=KILL"}), words
    with open("/run/systemctl.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        action = {"enable": "start", "disable": "stop"}.get(verb) if "--now" in flags else verb
        for unit in units:
            if verb == "enable":
                unit.enable()
            if verb == "disable":
                unit.link.unlink(missing_ok=True)
            if action in ("stop", "restart", "kill"):
                unit.stop(signal.SIGKILL if action == "kill" else signal.SIGTERM)
            if action in ("start", "restart"):
                unit.start()


if __name__ == "__main__":
    tools = {tool.__name__: tool for tool in (apt, ssh, sshd, sudo, systemctl)}
    tools[sys.argv[1]](*sys.argv[2:])

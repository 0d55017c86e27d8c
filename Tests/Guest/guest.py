"""A Debian guest with systemd and cgroup v2, on a bridge with no way out. See scripts/building/build-guest.

The CPU is emulated: /dev/kvm can exist and still be useless, as in a machine that is itself virtual.
"""

import contextlib
import json
import os
import socket
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from cluster import ROOT
from guest_clocks import PATIENCE, Clock, InstructionClock
from kube import KUBECTL
from namespace_hosts import Hosts
from polling import eventually

IMAGES = Path(os.environ.get("TERN_GUEST_IMAGES", ROOT / ".build-tools/guest"))
ADDRESS = "10.0.0.21"
# The emulator translates code once for each address. With `norandmaps`, Tern's processes share that work.
KERNEL_ARGUMENTS = (
    "root=/dev/nvme0n1 rootwait rw console=ttyS0 quiet mitigations=off norandmaps "
    f"systemd.default_timeout_start_sec={PATIENCE} systemd.default_device_timeout_sec={PATIENCE}"
)


class Guest:
    def __init__(self, directory: Path, switch: int, name: str, address: str, clock: Clock) -> None:
        self.directory, self.name, self.address, self.clock = directory, name, address, clock
        self.inside = ["nsenter", f"--target={switch}", "--net"]
        # systemd makes a network file of `ip=`.
        network = f"net.ifnames=0 ip={address}::10.0.0.1:255.255.255.0::eth0:off"
        self.kernel_arguments = f"{KERNEL_ARGUMENTS} systemd.hostname={name} {network}"
        self.stops_at_reset = False
        self.server = f"{address}:6443"
        self.process: subprocess.Popen[bytes] | None = None

    def power_on(self) -> None:
        self.start_emulator()
        self.await_boot()

    def start_emulator(self) -> None:
        # With two CPUs, the emulator races with the kernel's code patching.
        machine = "-accel tcg -cpu Nehalem -smp 1 -m 2048 -nodefaults -display none -device virtio-rng-pci"
        disk = "-drive file=disk.qcow2,if=none,id=d -device nvme,drive=d,serial=d"
        tap = f"-netdev tap,id=n,ifname={self.name},script=no,downscript=no"
        network = f"{tap} -device virtio-net-pci,netdev=n,mac=52:54:{socket.inet_aton(self.address).hex(':')}"
        console = "-chardev file,id=c,path=console.log,append=on -serial chardev:c"
        monitor = "-qmp unix:qmp,server=on,wait=off"
        kernel = ["-kernel", str(IMAGES / "vmlinuz"), "-append", self.kernel_arguments]
        reset = "-no-reboot" if self.stops_at_reset else ""
        options = f"{machine} {reset} {disk} {network} {console} {monitor}".split()
        command = ["setpriv", "--pdeathsig=KILL", *self.clock.emulator(), *options, *kernel]
        self.process = subprocess.Popen([*self.inside, *command], cwd=self.directory)

    def lose_power(self) -> None:
        if self.process:
            self.process.kill()
            self.process.wait()
        self.disconnect()

    def reboot(self) -> None:
        boot = self.await_boot()
        self.ssh("systemctl reboot")
        self.disconnect()
        self.await_boot(after=boot)

    def control(self, command: str, arguments: dict[str, Any]) -> None:
        """Runs a command of the QEMU Machine Protocol. It has to succeed."""
        with socket.socket(socket.AF_UNIX) as monitor, monitor.makefile() as lines:
            monitor.settimeout(self.clock.patience)
            # The whole path may be too long for a socket.
            with contextlib.chdir(self.directory):
                monitor.connect("qmp")
            responses = (each for each in map(json.loads, lines) if each.keys() & {"return", "error"})
            for request in {"execute": "qmp_capabilities"}, {"execute": command, "arguments": arguments}:
                monitor.sendall(json.dumps(request).encode())
                response = next(responses)
                assert "return" in response, f"{request}: {response}"

    def attach_disk(self, name: str) -> None:
        """Plugs in the file NAME.img as /dev/disk/by-id/virtio-NAME, until the power is lost."""
        self.control("blockdev-add", {"driver": "file", "filename": f"{name}.img", "node-name": name})
        self.control("device_add", {"driver": "virtio-blk-pci", "drive": name, "serial": name})
        self.run(f"udevadm wait /dev/disk/by-id/virtio-{name}")

    def resize_disk(self, name: str, size: int) -> None:
        self.control("block_resize", {"node-name": name, "size": size})

    @contextlib.contextmanager
    def without_carrier(self) -> Iterator[None]:
        self.control("set_link", {"name": "n", "up": False})
        try:
            yield
        finally:
            self.control("set_link", {"name": "n", "up": True})

    def console(self) -> str:
        return (self.directory / "console.log").read_text(errors="replace")

    def await_boot(self, after: str = "") -> str:
        def new_boot() -> str:
            assert self.process and self.process.poll() is None, "qemu has exited"
            boot = self.ssh("cat /proc/sys/kernel/random/boot_id").stdout
            if boot == after:
                self.disconnect()
            return "" if boot == after else boot

        return eventually(new_boot, self.clock.patience, "the guest has booted", interval=3)

    def disconnect(self) -> None:
        self.ssh("", "-O", "exit")

    def ssh(
        self, script: str, *flags: str, stdin: Any = subprocess.DEVNULL
    ) -> subprocess.CompletedProcess[str]:
        settings = (
            "BatchMode=yes StrictHostKeyChecking=no UserKnownHostsFile=/dev/null LogLevel=ERROR "
            "ConnectTimeout=60 IdentitiesOnly=yes "
            "ServerAliveInterval=30 ControlMaster=auto ControlPersist=yes ControlPath=ssh"
        )
        options = ["-F", os.devnull, "-i", str(IMAGES / "key"), *(f"-o{each}" for each in settings.split())]
        target = [f"root@{self.address}", *([script] if script else [])]
        command = [*self.inside, "ssh", *options, *flags, *target]
        patience = self.clock.patience
        return subprocess.run(
            command, cwd=self.directory, stdin=stdin, capture_output=True, text=True, timeout=patience
        )

    def run(self, script: str) -> str:
        """Runs a script as root, and returns its output. It has to succeed."""
        done = self.ssh("exec 2>&1; set -e\n" + script)
        assert done.returncode == 0, f"{script}\n{done.stdout}{done.stderr}"
        return done.stdout

    def upload(self, file: Path, path: str) -> None:
        with file.open("rb") as source:
            self.ssh(f"cat >{path}", stdin=source).check_returncode()

    def kubectl(self, *words: str, manifest: str | None = None) -> str:
        """It runs outside the guest, with the file `kubeconfig` of the guest's directory."""
        connection = [f"--kubeconfig={self.directory}/kubeconfig", f"--server=https://{self.server}"]
        command = [*self.inside, KUBECTL, *connection, f"--cache-dir={self.directory}/cache", *words]
        done = subprocess.run(
            command, input=manifest, capture_output=True, text=True, timeout=self.clock.patience
        )
        assert done.returncode == 0, f"kubectl {words}: {done.stderr}"
        return done.stdout

    def get(self, path: str) -> Any:
        return json.loads(self.kubectl("get", "--raw", path))


@contextlib.contextmanager
def new_guest(image: str, directory: Path) -> Iterator[Guest]:
    with Hosts({}) as hosts, guest_on(hosts, image, directory, InstructionClock()) as guest:
        yield guest


@contextlib.contextmanager
def guest_on(
    hosts: Hosts, image: str, directory: Path, clock: Clock, name: str = "guest", address: str = ADDRESS
) -> Iterator[Guest]:
    """It is not powered on yet. Its disk records only what differs from the image."""
    backing = ["-b", str(IMAGES / f"{image}.img"), "-F", "raw"]
    subprocess.run(
        ["qemu-img", "create", "-q", "-f", "qcow2", *backing, directory / "disk.qcow2"], check=True
    )
    hosts.configure(hosts.switch.pid, f"tuntap add {name} mode tap", f"link set {name} master br0 up")
    guest = Guest(directory, hosts.switch.pid, name, address, clock)
    try:
        yield guest
    except BaseException:
        print(guest.ssh("journalctl --no-pager --lines 150").stdout)
        raise
    finally:
        guest.lose_power()

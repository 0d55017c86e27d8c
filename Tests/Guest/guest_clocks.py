"""How time passes in an emulated guest, whose CPU is many times slower than a real one."""

import time

FAKETIME = "/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1"
# The host's seconds for any one step. An emulated guest on a busy host is very slow.
PATIENCE = 600


class Clock:
    """Real time, for a guest that must keep pace with machines in namespaces."""

    patience = PATIENCE

    def emulator(self) -> list[str]:
        """The first words of the command, for an emulator that starts now."""
        return ["qemu-system-x86_64"]


class InstructionClock(Clock):
    """While the CPU is busy, this clock counts 2 ns an instruction.

    So the guest is like a slow real machine, however slow the emulator is, and whatever else the host runs.
    """

    def emulator(self) -> list[str]:
        return [*super().emulator(), "-icount", "shift=1"]


class SlowClock(Clock):
    """One time for several guests, which passes `factor` times slower than the host's.

    Clocks that count instructions would drift apart. With this one, all timeouts and periods in the guests
    are longer by the same factor, so Tern needs no setting. libfaketime shows it to the emulator.
    """

    def __init__(self, factor: int) -> None:
        self.factor, self.start = factor, time.monotonic()
        self.patience = max(PATIENCE, 120 * factor)

    def emulator(self) -> list[str]:
        lag = (time.monotonic() - self.start) * (1 - 1 / self.factor)
        settings = [f"FAKETIME=-{lag:.2f} x{1 / self.factor}", "FAKETIME_DONT_FAKE_MONOTONIC=0"]
        return ["env", f"LD_PRELOAD={FAKETIME}", *settings, *super().emulator()]

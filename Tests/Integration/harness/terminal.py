"""An interactive shell in an emulated terminal, which shows what a user would see."""

import contextlib
import fcntl
import html
import itertools
import os
import pty
import re
import signal
import struct
import subprocess
import termios
import threading
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

import pyte

from polling import eventually

# It has job control, and its prompt has the exit code of the last command.
SHELL = ["env", "PS1=[$?]$ ", "TERM=xterm", "HISTFILE=/dev/null", "bash", "--norc", "--noprofile", "-i"]
PROMPT = re.compile(r"\[(\d+)\]\$$")
COLORS = {"default": "#d8dee9", "red": "#f47067", "green": "#6bc46d", "brown": "#e3b341", "cyan": "#56d4dd"}
BARS = " ▁▂▃▄▅▆▇█"
CELL_WIDTH, CELL_HEIGHT = 9, 19


class Screen(pyte.Screen):  # type: ignore[misc]  # Lint runs without pyte.
    """Adds what the live view uses and pyte lacks, and counts the lines that the terminal had to break."""

    broken_lines = 0

    def select_graphic_rendition(self, *attributes: int) -> None:
        # pyte has no faint text, so italics stand for it.
        super().select_graphic_rendition(*(3 if each == 2 else each for each in attributes))

    def set_mode(self, *modes: int, **options: bool) -> None:
        if 1049 in modes:
            self.erase_in_display(2)
        super().set_mode(*modes, **options)

    def reset_mode(self, *modes: int, **options: bool) -> None:
        if 1049 in modes:
            self.erase_in_display(2)
            self.cursor_position()
        super().reset_mode(*modes, **options)

    def draw(self, data: str) -> None:
        self.broken_lines += self.cursor.x + len(data) > self.columns
        super().draw(data)


class Terminal:
    def __init__(
        self, command: Sequence[str], cwd: Path | None, environment: Mapping[str, str] | None
    ) -> None:
        self.keyboard, device = pty.openpty()
        self.screen = Screen(80, 24)
        self.lock = threading.Lock()
        # All output since the last command began, which may be more than the screen holds.
        self.output = b""
        self.resize(80, 24)
        # With -c, the terminal becomes the shell's own, and so sends it signals.
        self.process = subprocess.Popen(
            ["setsid", "-c", *command], stdin=device, stdout=device, stderr=device, cwd=cwd, env=environment
        )
        os.close(device)
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()

    def read(self) -> None:
        stream, rest = pyte.ByteStream(self.screen), b""
        with contextlib.suppress(OSError):
            while data := os.read(self.keyboard, 65536):
                # A frame of a live view is shown whole, as a user would see it.
                data, begun = rest + data, (rest + data).rfind(b"\x1b[H")
                is_partial = begun >= 0 and not re.search(rb"\x1b\[2?J", data[begun:])
                data, rest = (data[:begun], data[begun:]) if is_partial else (data, b"")
                with self.lock:
                    self.output += data
                    stream.feed(data)

    def resize(self, columns: int, rows: int) -> None:
        with self.lock:
            self.screen.resize(rows, columns)
        fcntl.ioctl(self.keyboard, termios.TIOCSWINSZ, struct.pack("HHHH", rows, columns, 0, 0))

    @property
    def text(self) -> str:
        with self.lock:
            return "\n".join(line.rstrip() for line in self.screen.display).rstrip()

    def press(self, keys: str) -> None:
        os.write(self.keyboard, keys.encode())

    def wait_for(self, pattern: str, timeout: float = 60) -> re.Match[str]:
        return eventually(lambda: re.search(pattern, self.text, re.MULTILINE), timeout, lambda: self.text)

    def wait_for_prompt(self, timeout: float = 60) -> int:
        """Returns the exit code of the last command."""
        return int(eventually(lambda: PROMPT.search(self.text), timeout, lambda: self.text)[1])

    def start(self, line: str) -> None:
        self.wait_for_prompt()
        with self.lock:
            self.screen.reset()
            self.output = b""
        self.press(line + "\n")

    def run(self, line: str, timeout: float = 60) -> str:
        """Returns all that a command has shown. It must succeed."""
        self.start(line)
        code = self.wait_for_prompt(timeout)
        shown = re.sub(r"\x1b\[[0-9;?]*[a-zA-Z]", "", self.output.decode(errors="replace"))
        lines = [line.rpartition("\r")[2] for line in shown.split("\r\n")]
        assert code == 0, shown
        return "\n".join(lines[1:-1])

    def screenshot(self, path: Path) -> None:
        """Writes an SVG, in which each character has its place whatever the viewer's fonts are."""
        with self.lock:
            rows = [
                [self.screen.buffer[y][x] for x in range(self.screen.columns)]
                for y in range(self.screen.lines)
            ]
        width, height = len(rows[0]) * CELL_WIDTH + 16, len(rows) * CELL_HEIGHT + 24
        parts = [
            f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" '
            f'viewBox="0 0 {width} {height}" font-size="15" '
            'font-family="Menlo,Consolas,DejaVu Sans Mono,monospace">',
            f'<rect width="{width}" height="{height}" rx="8" fill="#14181f"/>',
            *(element for y, row in enumerate(rows) for element in elements(row, 12 + y * CELL_HEIGHT)),
            "</svg>\n",
        ]
        path.write_text("\n".join(parts))


def elements(row: Sequence[pyte.screens.Char], top: int) -> Iterator[str]:
    """Bars are rectangles, since fonts leave gaps between those of two lines."""
    for (color, is_bold, is_faint), run in itertools.groupby(
        enumerate(row), lambda cell: (cell[1].fg, cell[1].bold, cell[1].italics)
    ):
        fill = "#8590a0" if is_faint else COLORS[color]
        cells = [(8 + x * CELL_WIDTH, cell.data) for x, cell in run if cell.data != " "]
        bars = [(x, BARS.index(data) * CELL_HEIGHT / 8) for x, data in cells if data in BARS]
        if outline := "".join(f"M{x} {top + CELL_HEIGHT}v-{height:g}h8v{height:g}z" for x, height in bars):
            yield f'<path fill="{fill}" d="{outline}"/>'
        if letters := [(x, data) for x, data in cells if data not in BARS]:
            places, text = " ".join(str(x) for x, _ in letters), "".join(data for _, data in letters)
            weight = ' font-weight="bold"' if is_bold else ""
            yield f'<text x="{places}" y="{top + 14}" fill="{fill}"{weight}>{html.escape(text)}</text>'


@contextlib.contextmanager
def terminal(
    command: Sequence[str] = SHELL, cwd: Path | None = None, environment: Mapping[str, str] | None = None
) -> Iterator[Terminal]:
    """`command` must end in `SHELL`. At the end the terminal hangs up, as when its window is closed."""
    opened = Terminal(command, cwd, environment)
    try:
        yield opened
    finally:
        opened.process.send_signal(signal.SIGHUP)
        opened.process.wait(60)
        opened.reader.join(60)
        os.close(opened.keyboard)

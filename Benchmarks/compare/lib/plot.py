"""Line charts as SVG, with a logarithmic x axis.

The sides differ in marker and dash as well as in colour, and each line has its name at its end. A chart has
its own background, so it is readable on any page, and it follows the reader's dark mode."""

import dataclasses
import math
from collections.abc import Sequence
from html import escape

PANEL_WIDTH, HEIGHT = 410, 290
# The plotting area within a panel. The names of the lines are to its right.
LEFT, RIGHT, TOP, BOTTOM = 62, 335, 58, 245
LABEL_HEIGHT = 13
COLORS = {"tern": "#0b62b0", "etcd": "#a84b00"}
DARK_STYLE = (
    "@media(prefers-color-scheme:dark){.page{fill:#0d1117}text{fill:#e6edf3}.grid{stroke:#30363d}"
    ".tern{color:#6cb6ff}.etcd{color:#f0a35e}}"
)


@dataclasses.dataclass
class Series:
    side: str
    label: str
    values: Sequence[float]
    # A secondary line is thin, and its markers are hollow.
    is_secondary: bool = False


@dataclasses.dataclass
class Panel:
    title: str
    series: Sequence[Series]
    is_logarithmic: bool = False

    def ticks(self) -> list[float]:
        """Round values that enclose all others: powers of ten, or even steps from zero."""
        values = [value for series in self.series for value in series.values]
        if self.is_logarithmic:
            low = math.floor(math.log10(min(values)))
            return [10.0**power for power in range(low, math.floor(math.log10(max(values))) + 2)]
        unit = 10.0 ** math.floor(math.log10(max(values) / 5))
        step = next(unit * factor for factor in (1, 2, 5, 10) if unit * factor * 5 >= max(values))
        return [step * index for index in range(math.ceil(max(values) / step) + 1)]


def text(x: float, y: float, content: str, anchor: str = "start", extra: str = "") -> str:
    return f'<text x="{x:.0f}" y="{y:.0f}" text-anchor="{anchor}"{extra}>{escape(content)}</text>'


def line(series: Series, points: Sequence[tuple[float, float]]) -> list[str]:
    dash = ' stroke-dasharray="6 4"' if series.side == "etcd" else ""
    fill = "none" if series.is_secondary else "currentColor"
    path = " ".join(f"{x:.0f},{y:.0f}" for x, y in points)
    markers = [
        f'<rect x="{x - 3:.0f}" y="{y - 3:.0f}" width="6" height="6"/>'
        if series.side == "etcd"
        else f'<circle cx="{x:.0f}" cy="{y:.0f}" r="3.5"/>'
        for x, y in points
    ]
    return [
        f'<g class="{series.side}" color="{COLORS[series.side]}" stroke="currentColor" fill="{fill}">',
        f'<polyline points="{path}" fill="none" stroke-width="{1 if series.is_secondary else 2}"{dash}/>',
        "".join(markers) + "</g>",
    ]


def draw(panel: Panel, xs: Sequence[int], x_title: str) -> list[str]:
    ticks = panel.ticks()

    def scale(value: float) -> float:
        return math.log(value) if panel.is_logarithmic else value

    def y_of(value: float) -> float:
        share = (scale(value) - scale(ticks[0])) / (scale(ticks[-1]) - scale(ticks[0]))
        return BOTTOM - (BOTTOM - TOP) * share

    def x_of(value: float) -> float:
        return LEFT + (RIGHT - LEFT) * math.log(value / xs[0]) / (math.log(xs[-1] / xs[0]) or 1)

    parts = [text(LEFT, TOP - 12, panel.title), text((LEFT + RIGHT) / 2, BOTTOM + 35, x_title, "middle")]
    for tick in ticks:
        parts.append(f'<path class="grid" d="M{LEFT} {y_of(tick):.0f}H{RIGHT}" stroke="#d8dee4"/>')
        parts.append(text(LEFT - 8, y_of(tick) + 4, f"{tick:,.10g}", "end"))
    parts += [text(x_of(x), BOTTOM + 18, f"{x:,}", "middle") for x in xs]
    label_y = 0.0
    for series in sorted(panel.series, key=lambda series: -series.values[-1]):
        parts += line(series, [(x_of(x), y_of(y)) for x, y in zip(xs, series.values, strict=True)])
        # Names that would overlap move down.
        label_y = max(y_of(series.values[-1]) + 4, label_y + LABEL_HEIGHT)
        parts.append(text(RIGHT + 9, label_y, series.label))
    return parts


def svg(title: str, xs: Sequence[int], x_title: str, panels: Sequence[Panel]) -> str:
    """The panels side by side. `xs` ascend, and each series has a positive value for each."""
    width = PANEL_WIDTH * len(panels)
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{HEIGHT}" '
        f'viewBox="0 0 {width} {HEIGHT}" role="img" font-family="sans-serif" font-size="12" fill="#1f2328">',
        f"<title>{escape(title)}</title><style>{DARK_STYLE}</style>",
        f'<rect class="page" width="{width}" height="{HEIGHT}" fill="#fff"/>',
        text(LEFT, 22, title, extra=' font-size="14" font-weight="bold"'),
    ]
    for index, panel in enumerate(panels):
        parts += [f'<g transform="translate({PANEL_WIDTH * index})">', *draw(panel, xs, x_title), "</g>"]
    return "\n".join([*parts, "</svg>"]) + "\n"

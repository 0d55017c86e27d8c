"""Reads a page in the text format of Prometheus."""

import re


def parse_series(page):
    """A function from a name and some labels to the labels and values of the matching series."""
    lines = [line for line in page.splitlines() if not line.startswith("#")]
    parsed = [re.fullmatch(r"(\w+)(?:\{(.*)\})? (\S+)( \d+)?", line).groups() for line in lines]
    assert len({each[:2] for each in parsed}) == len(parsed), "a series appears twice"
    series = [
        (name, dict(re.findall(r'(\w+)="(.*?)"', text or "")), value) for name, text, value, _ in parsed
    ]
    return lambda wanted, **selector: [
        (labels, float(value))
        for name, labels, value in series
        if name == wanted and selector.items() <= labels.items()
    ]

"""Derives columns.json, the columns that `kubectl get` shows, from the Go source of the printers."""

import re

from .checkout import Checkout, CheckoutError, JSONObject

PRINTERS = "pkg/printers/internalversion/printers.go"
# These match single lines, as gofmt writes them.
LIST_START = re.compile(r"(\w+) (?::= |= append\(\1, )\[\]metav1\.TableColumnDefinition\{$")
COLUMN = re.compile(r'\{Name: "')
HANDLER = re.compile(r"h\.TableHandler\((\w+), print(\w+)\)")
# A description is matched as an attribute, so that its text is not taken for others.
ATTRIBUTE = re.compile(r'(\w+): (?:"((?:[^"\\]|\\.)*)"|(\d+))')


def columns(checkout: Checkout) -> dict[str, list[JSONObject]]:
    """Returns the columns by the name of their print function, which is mostly that of the kind."""
    variables: dict[str, list[JSONObject]] = {}
    current: list[JSONObject] = []
    found = {}
    for line in map(str.strip, checkout.text(PRINTERS).splitlines()):
        if start := LIST_START.match(line):
            current = variables.setdefault(start[1], [])
        elif COLUMN.match(line):
            current.append(column(line))
        elif handler := HANDLER.search(line):
            if not variables.get(handler[1]):
                raise CheckoutError(f"{checkout.root / PRINTERS} has no columns for {handler[2]}")
            found[handler[2]] = variables[handler[1]]
    if not found:
        raise CheckoutError(f"{checkout.root / PRINTERS} registers no printers")
    return found


def column(line: str) -> JSONObject:
    values = {name.lower(): int(number) if number else text for name, text, number in ATTRIBUTE.findall(line)}
    return {key: values[key] for key in ("name", "type", "format", "priority") if values.get(key)}

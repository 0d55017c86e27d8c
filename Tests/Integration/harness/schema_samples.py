"""Random values for the schema of a CRD. They nearly fit it, so that they reach its validation rules."""

import copy
import random
import re
from collections.abc import Iterator
from re import _constants as op
from re import _parser as patterns
from typing import Any

Schema = dict[str, Any]
# The names of properties, and "*" for an element or the value of a map.
Route = tuple[str, ...]

RULES = "x-kubernetes-validations"
WORDS = [
    "a",
    "b",
    "web",
    "example.com",
    "*.example.com",
    "/",
    "/a//b",
    "10s",
    "1h",
    "5",
    "10.0.0.1",
    "",
    "No Good!",
]
FORMATS = {"date-time": "2001-02-03T04:05:06Z", "date": "2001-02-03", "byte": "YQ==", "duration": "90s"}
WRONG: list[Any] = [None, "", "No Good!", "x" * 300, -1, 0, 70000, 1.5, True, [], {}]
CHARACTERS = "abcxyzABZ0189-._/:*%+ "
CLASSES = {op.CATEGORY_DIGIT: r"\d", op.CATEGORY_WORD: r"\w", op.CATEGORY_SPACE: r"\s"}


def children(schema: Schema) -> dict[str, Schema]:
    inner = schema.get("items") or schema.get("additionalProperties")
    return {"*": inner} if isinstance(inner, dict) else schema.get("properties", {})


def routes_to_rules(schema: Schema, route: Route = ()) -> Iterator[Route]:
    if RULES in schema:
        yield route
    for name, inner in children(schema).items():
        yield from routes_to_rules(inner, (*route, name))


class Samples:
    def __init__(self, schema: Schema, seed: str) -> None:
        self.schema = schema
        self.random = random.Random(seed)
        self.routes = list(routes_to_rules(schema)) or [("spec",)]

    def new(self) -> Any:
        """An object without type and metadata. It has a value where one of the rules is."""
        value = self._value(self.schema, self.random.choice(self.routes), "", 0)
        return {name: value[name] for name in value if name not in ("apiVersion", "kind", "metadata")}

    def changed(self, value: Any) -> Any:
        """A copy in which one part is gone, new, repeated, moved or wrong."""
        value = copy.deepcopy(value)
        places = list(self._places(value, self.schema, ""))
        if not places:
            return self.new()
        parent, key, schema, rules = self.random.choice(places)
        choice = self.random.random()
        if choice < 0.15:
            del parent[key]
        elif choice < 0.3:
            parent[key] = copy.deepcopy(self.random.choice(WRONG))
        elif choice < 0.45 and isinstance(parent, list):
            parent.insert(0, copy.deepcopy(parent[key]) if choice < 0.38 else parent.pop(key))
        else:
            parent[key] = self._value(schema, None, rules, 4)
        return value

    def _places(self, value: Any, schema: Schema, rules: str) -> Iterator[tuple[Any, Any, Schema, str]]:
        if not isinstance(value, (dict, list)):
            return
        rules += " ".join(rule["rule"] for rule in schema.get(RULES, []))
        known = children(schema)
        for key in list(value) if isinstance(value, dict) else range(len(value)):
            if inner := known.get("*") or known.get(key):
                yield value, key, inner, rules
                yield from self._places(value[key], inner, rules)

    def _value(self, schema: Schema, route: Route | None, rules: str, depth: int) -> Any:
        """`route` leads to what must be there. `rules` has the text of the rules around the value."""
        rules += " ".join(rule["rule"] for rule in schema.get(RULES, []))
        kind = schema.get("type")
        if schema.get("x-kubernetes-int-or-string"):
            kind = self.random.choice(["integer", "string"])
        if "enum" in schema:
            return self.random.choice(schema["enum"])
        if kind in ("integer", "number"):
            low, high = schema.get("minimum", -1), schema.get("maximum", 70000)
            return self.random.choice([n for n in (low, high, 0, 1, 2, 80, 443) if low <= n <= high])
        if kind == "boolean":
            return self.random.random() < 0.5
        if kind == "string":
            return self._text(schema, rules)
        known = children(schema)
        if "*" not in known:
            return self._object(schema, route, rules, depth)
        suffix = "Items" if kind == "array" else "Properties"
        count = max(
            self.random.choice([1, 1, 2, 3] if route else [0, 1, 1, 2]), schema.get("min" + suffix, 0)
        )
        count = min(count, schema.get("max" + suffix, count))
        values = [self._value(known["*"], route and route[1:], rules, depth + 1) for _ in range(count)]
        return values if kind == "array" else {self._text({}, rules): value for value in values}

    def _object(self, schema: Schema, route: Route | None, rules: str, depth: int) -> dict[str, Any]:
        needed = {*schema.get("required", []), *(route or ())[:1]}
        if alternatives := schema.get("oneOf") or schema.get("anyOf"):
            needed |= set(self.random.choice(alternatives).get("required", []))
        value = {}
        for name, inner in children(schema).items():
            chance = 0.5 if route == () and name in rules else 0.2 if name in rules else 0.3 / (depth + 1)
            if name in needed or self.random.random() < chance:
                below = route[1:] if route and route[0] == name else None
                value[name] = self._value(inner, below, rules, depth + 1)
        return value

    def _text(self, schema: Schema, rules: str) -> str:
        if schema.get("format") in FORMATS:
            return FORMATS[schema["format"]]
        literals = [one or other for one, other in re.findall(r"'([\w./*%-]*)'|\"([\w./*%-]*)\"", rules)]
        try:
            pattern = re.compile(schema.get("pattern", ""))
        except re.error:
            # RE2 has syntax that Python lacks.
            pattern = re.compile("")
        low, high = schema.get("minLength", 0), schema.get("maxLength", 1000)
        words = literals if literals and self.random.random() < 0.6 else WORDS
        candidates = [*words, *(self._match(patterns.parse(pattern.pattern)) for _ in range(3))]
        fitting = [text for text in candidates if low <= len(text) <= high and pattern.search(text)]
        return self.random.choice(fitting or ["a" * max(low, 1)])

    def _match(self, pattern: Any) -> str:
        text = ""
        for kind, argument in pattern:
            if kind == op.LITERAL:
                text += chr(argument)
            elif kind == op.IN:
                text += self.random.choice([c for c in CHARACTERS if self._is_in(c, argument)] or ["a"])
            elif kind in (op.ANY, op.NOT_LITERAL):
                text += "a"
            elif kind == op.BRANCH:
                text += self._match(self.random.choice(argument[1]))
            elif kind == op.SUBPATTERN:
                text += self._match(argument[3])
            elif kind in (op.MAX_REPEAT, op.MIN_REPEAT):
                low, high, inner = argument
                text += "".join(
                    self._match(inner) for _ in range(self.random.randint(low, min(high, low + 2)))
                )
        return text

    @staticmethod
    def _is_in(character: str, members: list[tuple[Any, Any]]) -> bool:
        found = any(
            (kind == op.LITERAL and ord(character) == argument)
            or (kind == op.RANGE and argument[0] <= ord(character) <= argument[1])
            or (kind == op.CATEGORY and re.match(CLASSES.get(argument, "."), character))
            for kind, argument in members
        )
        return found != (members[0][0] == op.NEGATE)

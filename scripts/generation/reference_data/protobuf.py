"""Derives the messages, enums and services of .proto files.

This reads the part of the language that Kubernetes uses, and refuses the rest, such as `oneof`.
"""

import dataclasses
import re
from collections.abc import Iterable

from .checkout import STAGING, Checkout, CheckoutError, JSONObject

# Strings are matched too, because they may contain what looks like a comment.
COMMENT_OR_STRING = re.compile(r'//[^\n]*|/\*.*?\*/|"[^"\n]*"', re.DOTALL)
# A method may end with a pair of braces instead of a semicolon.
METHOD_BODY = re.compile(r"\)\s*\{\s*\}")
HEADER = re.compile(r"(message|enum|service) (\w+)")
FIELD = re.compile(r"(?:(optional|repeated|required) )?(map ?<[^>]+>|[\w.]+) (\w+) ?= ?(\d+)(?: ?\[.*\])?")
ENUM_VALUE = re.compile(r"(\w+) ?= ?(-?\d+)(?: ?\[.*\])?")
METHOD = re.compile(r"rpc (\w+) ?\( ?(stream )?([\w.]+) ?\) ?returns ?\( ?(stream )?([\w.]+) ?\)")
PACKAGE = re.compile(r"package ([\w.]+)")
IGNORED = re.compile(r"(syntax|import|option|reserved)\b")


def api_packages(checkout: Checkout) -> JSONObject:
    return packages(checkout, checkout.glob(f"{STAGING}/**/generated.proto"))


def cri_packages(checkout: Checkout) -> JSONObject:
    return packages(checkout, [f"{STAGING}/cri-api/pkg/apis/runtime/v1/api.proto"])


def packages(checkout: Checkout, paths: Iterable[str]) -> JSONObject:
    found: JSONObject = {}
    for path in paths:
        try:
            name, content = parse(checkout.text(path))
        except ValueError as error:
            raise CheckoutError(f"{checkout.root / path}: {error}") from error
        found[name] = content
    return found


@dataclasses.dataclass
class Block:
    """A file, or a declaration in braces."""

    keyword: str
    name: str
    statements: list[str] = dataclasses.field(default_factory=list)
    blocks: list["Block"] = dataclasses.field(default_factory=list)

    def matches(self, form: re.Pattern[str]) -> list[re.Match[str]]:
        matches = []
        for statement in self.statements:
            if match := form.fullmatch(statement):
                matches.append(match)
            elif not IGNORED.match(statement):
                raise ValueError(f"cannot parse '{statement[:80]}'")
        return matches


def parse(source: str) -> tuple[str, JSONObject]:
    """Returns the name of a file's package, and its declarations."""
    file = split(METHOD_BODY.sub(");", COMMENT_OR_STRING.sub(" ", source)))
    names = file.matches(PACKAGE)
    if len(names) != 1:
        raise ValueError(f"expected one package, found {len(names)}")
    return names[0][1], declarations(file)


def split(source: str) -> Block:
    open_blocks = [Block("file", "")]
    for words, delimiter in re.findall(r"([^{};]*)([{};]|$)", source):
        text = " ".join(words.split())
        if delimiter == "{" and (header := HEADER.fullmatch(text)):
            block = Block(header[1], header[2])
            open_blocks[-1].blocks.append(block)
            open_blocks.append(block)
        elif delimiter == "}" and not text and len(open_blocks) > 1:
            open_blocks.pop()
        elif delimiter == ";" and text:
            open_blocks[-1].statements.append(text)
        elif text or delimiter in ("{", "}"):
            raise ValueError(f"cannot parse '{text[:80]} {delimiter}'")
    if len(open_blocks) > 1:
        raise ValueError(f"{open_blocks[-1].name} has no closing brace")
    return open_blocks[0]


def declarations(parent: Block) -> JSONObject:
    content: JSONObject = {}
    for block in parent.blocks:
        facts: object
        if block.keyword == "message":
            facts = {"fields": [field(match) for match in block.matches(FIELD)], **declarations(block)}
        elif block.keyword == "enum":
            facts = {match[1]: int(match[2]) for match in block.matches(ENUM_VALUE)}
        else:
            facts = [method(match) for match in block.matches(METHOD)]
        content.setdefault(f"{block.keyword}s", {})[block.name] = facts
    return content


def field(match: re.Match[str]) -> JSONObject:
    label, type_name, name, number = match.groups()
    facts = {"name": name, "number": int(number), "type": type_name.replace(" ", "").removeprefix(".")}
    return {**facts, "label": label} if label else facts


def method(match: re.Match[str]) -> JSONObject:
    name, client_stream, request, server_stream, response = match.groups()
    facts: JSONObject = {"name": name, "request": request, "response": response}
    if client_stream:
        facts["clientStreaming"] = True
    if server_stream:
        facts["serverStreaming"] = True
    return facts

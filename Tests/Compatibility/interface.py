"""Describes what a binary offers to scripts and operators, as a set of one-line facts.

A later version may add facts but must keep those of every release. Help and log texts are not facts.
"""

import contextlib
import json
import re
import ssl
import subprocess
import urllib.error
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from cluster import free_ports
from kube import administrator
from local_cluster import LocalCluster
from polling import eventually

MASTER_ROUTES = ["/health", "/livez", "/readyz", "/readyz/non_learner", "/version", "/metrics"]
COMPONENT_ROUTES = ["/healthz", "/livez", "/readyz", "/metrics"]
API_SERVER_ROUTES = [
    "/",
    "/.well-known/openid-configuration",
    "/api",
    "/api/v1",
    "/apis",
    "/flagz",
    "/healthz",
    "/livez",
    "/metrics",
    "/metrics/slis",
    "/openapi/v2",
    "/openapi/v3",
    "/openid/v1/jwks",
    "/readyz",
    "/readyz/etcd",
    "/statusz",
    "/version",
]
# Keys that a report leaves out when the run happened not to observe the event.
OPTIONAL_KEYS = re.compile(
    r"json failover .*\.(suspected|elected|newLeader) |json simulate \.faults\."
    r"|json top \.(failovers|marks|prefixes|series|watchers)\[\]|json status \.components\[\]\.state = "
)
# Keys whose strings are enumerated values.
ENUMERATED_KEYS = {"role", "state", "fault", "workload", "consistency", "keyDistribution", "health"}


def describe(binary: str, checkout: Path, configuration: str, directory: Path) -> set[str]:
    """Runs a cluster with that configuration in the directory, and asks it and the binary."""
    cluster = LocalCluster(binary, directory)
    facts = {*make_targets(checkout)}
    facts.update(commands(json.loads(cluster.tern("--experimental-dump-help"))["command"], "tern"))
    with cluster.running(configuration):
        # In this order: some metrics appear only after requests, and a failover resets them.
        facts.update(reports(cluster))
        # Release 0.1.0 had neither TLS nor the subcommands that these ask.
        if "[tls]" in configuration:
            facts.update(administration_reports(cluster))
            facts.update(components(cluster))
        facts.update(masters(cluster))
        facts.update(api_server(cluster))
        facts.update(files(cluster))
        facts.update(exit_codes(cluster))
        facts.update(report(cluster, "failover", "--rounds=1", "--mode=term"))
    return {fact for fact in facts if not OPTIONAL_KEYS.match(fact)}


def incompatibilities(released: set[str], current: set[str]) -> list[str]:
    """Requirements go the other way than the other facts: they may be dropped, but not added to a command."""
    lost = [f"lost: {fact}" for fact in released - current if not fact.startswith("required ")]
    demanded = [
        f"new: {fact}"
        for fact in current - released
        if (match := re.match("required (.*): ", fact)) and f"command {match[1]}" in released
    ]
    return sorted(lost + demanded)


def make_targets(checkout: Path) -> Iterator[str]:
    # With a goal that is up to date, make prints its rules and runs nothing.
    rules = subprocess.check_output(
        ["make", "--no-print-directory", "-C", checkout, "-pRrn", "Makefile"], text=True
    )
    for rule in rules.split("\n\n"):
        # Being listed in .PHONY alone also makes an entry, but one without a recipe or prerequisites.
        target = re.search(r"^(?!make:)([a-z][\w-]*):( \S|$(?s:.*)^\t)", rule, re.MULTILINE)
        if target:
            yield f"make {target[1]}"


def commands(command: dict[str, Any], path: str) -> Iterator[str]:
    yield f"command {path}"
    arguments = list(command.get("arguments", []))
    for subcommand in command.get("subcommands", []):
        # Its arguments are taken without its name.
        if subcommand["commandName"] == command.get("defaultSubcommand"):
            arguments += subcommand["arguments"]
    for argument in arguments:
        if argument["kind"] == "positional":
            names = ["ARGUMENT"]
        else:
            names = [("--" if name["kind"] == "long" else "-") + name["name"] for name in argument["names"]]
        for name in names:
            shape = f"flag {path} {name}" + (" VALUE" if argument["kind"] == "option" else "")
            yield shape
            if not argument["isOptional"]:
                yield f"required {path}: {name}"
            if argument["isRepeating"]:
                yield f"{shape} repeatable"
            for value in argument.get("allValues", []):
                yield f"{shape} = {value}"
    for subcommand in command.get("subcommands", []):
        for name in [subcommand["commandName"], *subcommand.get("aliases", [])]:
            yield from commands(subcommand, f"{path} {name}")


def json_keys(source: str, value: object, path: str = "") -> Iterator[str]:
    if isinstance(value, dict):
        for key, field in value.items():
            yield from json_keys(source, field, f"{path}.{key}")
    elif isinstance(value, list):
        yield f"json {source} {path or '.'} array"
        # Lists of errors and the like are empty in most runs.
        for element in value:
            if isinstance(element, dict):
                yield from json_keys(source, element, f"{path}[]")
    elif isinstance(value, str):
        yield f"json {source} {path} string"
        if path.rpartition(".")[2] in ENUMERATED_KEYS:
            yield f"json {source} {path} = {value}"
    elif value is not None:
        yield f"json {source} {path} {'boolean' if isinstance(value, bool) else 'number'}"


def report(cluster: LocalCluster, command: str, *arguments: str) -> Iterator[str]:
    return json_keys(command, json.loads(cluster.tern(*command.split(), *arguments, "--output=json")))


def reports(cluster: LocalCluster) -> Iterator[str]:
    load = [f"--endpoints={cluster.endpoints}", "--warmup=0", "--keys=10", "--watchers=1"]
    yield from report(cluster, "status", "--timeout=30")
    yield from report(cluster, "bench", "put", *load, "--duration=1.2", "--rate=50")
    yield from report(cluster, "bench", "mixed", *load, "--total=20")
    yield from report(cluster, "bench", "watch", *load, "--total=20")
    kubeconfig = f"--kubeconfig={cluster.credentials}/admin.conf"
    yield from report(
        cluster, "bench-api", "watch", kubeconfig, "--duration=2", "--clients=1", "--watchers=1"
    )
    yield from report(cluster, "simulate", "--seeds=1", "--duration=1", "--members=3", "--jobs=1")
    log = (cluster.directory / "data/b/tern.log").read_text().splitlines()
    entries = [json.loads(line) for line in log if line.startswith("{")]
    for key in set.intersection(*map(set, entries)):
        yield f"json log .{key}"


def administration_reports(cluster: LocalCluster) -> Iterator[str]:
    kubeconfig = f"--kubeconfig={cluster.credentials}/admin.conf"
    yield from report(cluster, "certs")
    yield from report(cluster, "credentials", "--cert-dir=other-credentials")
    yield from report(cluster, "member list")
    yield from report(cluster, "snapshot save", "saved.db")
    yield from report(cluster, "snapshot status", "saved.db")
    yield from report(cluster, "snapshot restore", "saved.db", "--name=b", "--data-dir=restored")
    yield from report(cluster, "token create", kubeconfig)
    yield from report(cluster, "token list", kubeconfig)
    yield from report(cluster, "top", "--once")
    yield from report(cluster, "bench-scheduler", "--nodes=2", "--pods=2")


def components(cluster: LocalCluster) -> Iterator[str]:
    """Those of `tern up` listen on no port, so this starts a standby of each."""
    context = ssl.create_default_context()
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    for name, port in zip(("scheduler", "controller-manager"), free_ports(2), strict=True):
        command = [cluster.binary, name, f"--kubeconfig={cluster.credentials}/admin.conf"]
        url = f"https://127.0.0.1:{port}"

        def is_ready(url: str = url) -> bool:
            with contextlib.suppress(OSError):
                return get(f"{url}/readyz", context)[0] == 200
            return False

        with subprocess.Popen([*command, "--bind-address=127.0.0.1", f"--secure-port={port}"]) as process:
            try:
                eventually(is_ready)
                for route in COMPONENT_ROUTES:
                    status, media_type, _ = get(url + route, context)
                    yield f"route {name} {route} {status} {media_type}"
                yield from metrics(name, get(f"{url}/metrics", context)[2])
            finally:
                process.kill()


def get(url: str, context: ssl.SSLContext | None = None) -> tuple[int, str, str]:
    """The status, media type and body of the response."""
    try:
        with urllib.request.urlopen(url, timeout=60, context=context) as response:
            return response.status, response.headers.get_content_type(), response.read().decode()
    except urllib.error.HTTPError as error:
        return error.code, error.headers.get_content_type(), ""


def metrics(source: str, page: str) -> Iterator[str]:
    types = dict(re.findall(r"^# TYPE (\S+) (\S+)$", page, re.MULTILINE))
    buckets: dict[str, set[float]] = {}
    for name, kind in types.items():
        yield f"metric {source} {name} {kind}"
    for name, text in re.findall(r"^(\w+)\{(.*)\} ", page, re.MULTILINE):
        family = name if name in types else name.rpartition("_")[0]
        for label, value in re.findall(r'(\w+)="((?:[^"\\]|\\.)*)"', text):
            yield f"metric {source} {family} label {label}"
            if label == "le":
                buckets.setdefault(family, set()).add(float(value))
    for family, bounds in buckets.items():
        yield f"metric {source} {family} buckets " + " ".join(f"{bound:g}" for bound in sorted(bounds))


def masters(cluster: LocalCluster) -> Iterator[str]:
    for listener in ("client", "metrics"):
        for address in cluster.addresses(listener):
            for route in MASTER_ROUTES:
                status, media_type, body = get(f"http://{address}{route}")
                yield f"route master-{listener} {route} {status} {media_type}"
                if route == "/metrics":
                    yield from metrics("master", body)
                elif media_type == "application/json":
                    yield from json_keys(f"master{route}", json.loads(body))


def api_server(cluster: LocalCluster) -> Iterator[str]:
    url = "https://" + cluster.addresses("address")[0]
    context = administrator(cluster.credentials)
    for route in API_SERVER_ROUTES:
        status, media_type, _ = get(url + route, context)
        yield f"route apiserver {route} {status} {media_type}"
    yield from json_keys("apiserver/version", json.loads(get(f"{url}/version", context)[2]))
    groups = json.loads(get(f"{url}/apis", context)[2])["groups"]
    for path in ["/api/v1", *(f"/apis/{v['groupVersion']}" for group in groups for v in group["versions"])]:
        for resource in json.loads(get(url + path, context)[2])["resources"]:
            yield f"resource {path}/{resource['name']}"
    # The gauge of long-running requests has labels only once there has been one.
    with urllib.request.urlopen(f"{url}/api/v1/namespaces?watch=1", timeout=60, context=context) as watch:
        watch.readline()
        yield from metrics("apiserver", get(f"{url}/metrics", context)[2])


def files(cluster: LocalCluster) -> Iterator[str]:
    for pattern in ("data/*", "*/tern.*", "data/*/tern.*", "data/kubernetes/*"):
        for path in cluster.directory.glob(pattern):
            yield f"file {path.relative_to(cluster.directory)}"


def exit_codes(cluster: LocalCluster) -> Iterator[str]:
    for arguments in ("master", "master --name=unknown", "master --name=b", "check data --name=b"):
        yield f"exit tern {arguments}: {cluster.run(*arguments.split()).returncode}"

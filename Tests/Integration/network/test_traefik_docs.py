"""docs/start/https.md, and Ingress and Gateway API in docs/use/exposing-applications.md, work as written.

The image is made of conda-forge's program, an earlier patch release.
The Gateway API's CRDs are those of the reference data.
"""

import re
import shutil
from pathlib import Path

import pytest

from cluster import ROOT
from namespace_hosts import Hosts
from node_images import Image
from reference_data.location import reference_folder

TRAEFIK = ROOT / ".build-tools/traefik/bin/traefik"
GATEWAY_API = reference_folder() / "samples/addons/gateway-api.json.gz"
# It stands in for the downloads, which fail until the file is there, and then have the wrong checksum.
CURL = """#!/bin/sh
case "$*" in *github*) exec gzip -dc /run/gateway-api.json.gz; esac
exec {curl} "$@"
"""

pytestmark = [pytest.mark.real_nodes, pytest.mark.slow, pytest.mark.timeout(600)]


def traefik_image():
    """The program needs no library, but names the dynamic loader."""
    program = TRAEFIK.read_bytes()
    loader = re.search(rb"/lib[^\0]*/ld-[^\0]+", program[:4096])[0].decode()
    return Image([], {"traefik": program, loader: Path(loader).read_bytes()}, Entrypoint=["/traefik"])


def blocks(text):
    return re.findall(r"```sh\n(.*?)```", text, re.DOTALL)


@pytest.fixture(scope="module")
def machine():
    """One host with one address and no way out, after the commands of the page. Also yields their output."""
    if not TRAEFIK.exists():
        pytest.skip(f"needs {TRAEFIK}")
    page = (ROOT / "docs/start/https.md").read_text()
    (name,) = re.findall(r"image=(docker.io/library/traefik:\S+)", page)
    script = blocks(page)[0]
    assert len(re.sub(r"<<'END'.*?\nEND", "", script, flags=re.DOTALL).splitlines()) <= 5
    with Hosts({"vm": "10.0.0.11"}) as hosts:
        hosts.path("vm", "/var/lib/tern-images").mkdir()
        hosts.path("vm", "/var/lib/tern-images/traefik.tar").write_bytes(traefik_image().oci_archive(name))
        wrapper = hosts.path("vm", "/run/bin/curl")
        wrapper.write_text(CURL.format(curl=hosts.run(["vm"], "command -v curl").strip()))
        wrapper.chmod(0o755)
        yield hosts, hosts.run(["vm"], script, timeout=500)


def pod_of(hosts, application):
    return hosts.run(["vm"], f"kubectl get pods -l app={application} -o jsonpath={{.items[0].metadata.name}}")


def test_the_package_leads_to_an_application_over_https(machine):
    hosts, output = machine

    assert output.split()[-1] == pod_of(hosts, "site")


def test_an_ingress_gets_the_owners_certificate(machine):
    hosts, _ = machine
    create = "openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out chain.pem -subj /CN=site"
    hosts.run(["vm"], f"{create} -addext subjectAltName=DNS:www.example.com")

    hosts.run(["vm"], blocks((ROOT / "docs/start/https.md").read_text())[1])

    curl = "curl -sf --retry 8 --retry-all-errors --cacert chain.pem --resolve www.example.com:443:10.0.0.11"
    assert hosts.run(["vm"], f"{curl} https://www.example.com").split() == [pod_of(hosts, "site")]


@pytest.mark.skipif(not GATEWAY_API.exists(), reason=f"needs {GATEWAY_API}")
def test_traefik_serves_an_ingress_and_a_gateway(machine):
    hosts, _ = machine
    page = (ROOT / "docs/use/exposing-applications.md").read_text()
    install, use = blocks(page.split("\n## Ingress and Gateway API\n")[1].split("\n## ")[0])
    assert "fetch the file yourself" in machine[1]
    # Until the new routes are in force, the site would respond for their hosts.
    hosts.run(["vm"], "rm /etc/tern/addons/site.yaml; kubectl wait ingress/site --for=delete --timeout=2m")
    shutil.copy(GATEWAY_API, hosts.path("vm", "/run"))
    assert "another file" in hosts.run(["vm"], install + "test ! -e /etc/tern/addons/gateway-api.yaml")
    shutil.copy(GATEWAY_API, hosts.path("vm", "/etc/tern/addons"))

    output = hosts.run(["vm"], use, timeout=400)

    assert output.split()[-2:] == [pod_of(hosts, "web")] * 2
    assert "Gateway API are there already" in hosts.run(["vm"], install)

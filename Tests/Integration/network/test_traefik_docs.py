"""The commands for Ingress and Gateway API in docs/use/exposing-applications.md work as written.

The image is made of conda-forge's program, and the Gateway API's CRDs are those of the reference data.
"""

import gzip
import json
import os
import re
from pathlib import Path

import pytest

from cluster import ROOT
from kube import KUBECTL
from node_images import Image
from real_nodes import RealCluster

TRAEFIK = ROOT / ".build-tools/traefik/bin/traefik"
GATEWAY_API = (
    ROOT / (os.environ.get("TERN_REFERENCE_DATA") or "../shared") / "samples/addons/gateway-api.json.gz"
)

pytestmark = [pytest.mark.real_nodes, pytest.mark.slow, pytest.mark.timeout(600)]


def traefik_image():
    """The program needs no library, but names the dynamic loader."""
    program = TRAEFIK.read_bytes()
    loader = re.search(rb"/lib[^\0]*/ld-[^\0]+", program[:4096])[0].decode()
    return Image([], {"traefik": program, loader: Path(loader).read_bytes()}, Entrypoint=["/traefik"])


@pytest.mark.skipif(
    not TRAEFIK.exists() or not GATEWAY_API.exists(), reason=f"needs {TRAEFIK} and {GATEWAY_API}"
)
def test_traefik_serves_an_ingress_and_a_gateway():
    page = (ROOT / "docs/use/exposing-applications.md").read_text()
    section = page.split("\n## Ingress and Gateway API\n")[1].split("\n## ")[0]
    script = "".join(re.findall(r"```sh\n(.*?)```", section, re.DOTALL))
    (name,) = re.findall(r"image: (\S*traefik\S*)", script)
    items = json.loads(gzip.decompress(GATEWAY_API.read_bytes()))["items"]
    crds = [item for item in items if item["kind"] == "CustomResourceDefinition"]
    with RealCluster(nodes=1, settings='lease-duration = "40s"') as cluster:
        cluster.import_image(name, traefik_image())
        cluster.kubectl(
            "create", "-f", "-", input=json.dumps({"apiVersion": "v1", "kind": "List", "items": crds})
        )
        cluster.kubectl("wait", "crd", "--all", "--for=condition=Established")

        output = cluster.output("sh", "-ec", f'kubectl() {{ {KUBECTL} "$@"; }}\n{script}', timeout=400)

        (pod,) = cluster.get("pods")["items"]
        assert output.split()[-2:] == [pod["metadata"]["name"]] * 2

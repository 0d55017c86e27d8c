"""A release's life with the real Helm, which is client-go and applies on the server."""

import json
import os
import subprocess

import pytest

from kube import Kube
from upstream import binary

pytestmark = [
    pytest.mark.tern, pytest.mark.skipif(not binary("helm"), reason="no helm in KUBERNETES_BIN or PATH")]


def test_a_chart_is_installed_upgraded_rolled_back_and_uninstalled(tmp_path):
    with Kube() as kube:
        def helm(*arguments):
            done = subprocess.run(
                [binary("helm"), *arguments, "-n", "shop"], cwd=tmp_path, capture_output=True, text=True,
                env={**os.environ, "KUBECONFIG": str(kube.kubeconfig), "HOME": str(tmp_path)}, timeout=60)
            assert done.returncode == 0, done.stderr
            return done.stdout

        def objects():
            found = kube.get("all,ingress,serviceaccounts", "-l", "helm.sh/chart", "-n", "shop")["items"]
            return {item["kind"]: item for item in found}

        def image():
            return objects()["Deployment"]["spec"]["template"]["spec"]["containers"][0]["image"]

        helm("create", "shop")
        values = "--set=ingress.enabled=true,autoscaling.enabled=true,image.tag=one"
        helm("install", "shop", "./shop", "--create-namespace", values)
        installed = objects()
        assert set(installed) == {"Deployment", "Service", "ServiceAccount", "Ingress", "HorizontalPodAutoscaler"}

        helm("upgrade", "shop", "./shop", values)
        assert objects() == installed

        helm("upgrade", "shop", "./shop", "--set=image.tag=two")
        assert (image(), set(objects())) == ("nginx:two", {"Deployment", "Service", "ServiceAccount"})

        helm("rollback", "shop", "1")
        assert (image(), set(objects())) == ("nginx:one", set(installed))
        history = json.loads(helm("history", "shop", "-o", "json"))
        assert [revision["status"] for revision in history] == [*["superseded"] * 3, "deployed"]

        helm("uninstall", "shop", "--wait")
        assert objects() == {}
